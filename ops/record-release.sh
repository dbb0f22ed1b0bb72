#!/bin/bash
# Records a release (see docs/development/releases.md). It needs root, and the programs of make setup.
# - Its compatibility tests write its public surfaces to internal/testkit/compat/testdata/COMMIT.
# - Its program writes a small installation to internal/testkit/acceptance/testdata/releases.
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

"${GO:-go}" build -C "$tree" -trimpath -buildvcs=false -o meridian ./cmd/meridian
"${GO:-go}" test ./internal/testkit/acceptance -tags upgrade -count=1 -vet=off -run '^TestRecordFixture$' \
	-from "$tree/meridian" -record-as "$(<"$tree/cmd/meridian/cli/VERSION")"
