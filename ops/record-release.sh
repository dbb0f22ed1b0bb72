#!/bin/bash
# Records the public surfaces of a commit in internal/testkit/compat/testdata/COMMIT (see docs/admin/compatibility.md).
# It unpacks the commit, and runs its compatibility tests with -record.
set -euo pipefail

cd "$(dirname "$0")/.."
if [ $# -ne 1 ] || [[ ! $1 =~ ^[A-Za-z0-9][A-Za-z0-9._-]*$ ]] || ! git cat-file -e "$1^{commit}"; then
	echo "usage: ops/record-release.sh COMMIT (a hash or a tag)" >&2
	exit 2
fi
release=$1
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT

git archive "$release" | tar -x -C "$tree"

"${GO:-go}" test -C "$tree" -count=1 -vet=off -run '^TestCompatibilityOf' ./internal/testkit/compat ./cmd/meridian \
	-record "$release"
rm -rf "internal/testkit/compat/testdata/$release"
cp -r "$tree/internal/testkit/compat/testdata/$release" internal/testkit/compat/testdata/
chmod -R a+rX "internal/testkit/compat/testdata/$release"
