#!/usr/bin/env bash
# Builds earlier commits, and checks that this tree opens their directories. From the last release it also takes over
# a running system, because only that release may run beside this tree.
# Usage: ops/test-upgrade.sh [COMMIT...]. The default is every release.
#
# Exit statuses: 0 done, 1 a check failed, 3 a commit is missing or does not build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

releases=(b42dbaf c652989c 2e536df6 de1c600b 32284e87) # 0.1.0, 0.2.0 and so on
GO="${GO:-go}"

(($#)) || set -- "${releases[@]}"
for commit in "$@" "${releases[@]}"; do
	if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
		echo "test-upgrade: commit $commit is not in this checkout: correct FROM, or run git fetch --unshallow" >&2
		exit 3
	fi
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

failed=()
for commit in "$@"; do
	echo "test-upgrade: from $commit"
	old=$(mktemp -d -p "$work")
	git archive "$commit" | tar -x -C "$old"
	"$GO" build -C "$old" -trimpath -buildvcs=false -o meridian ./cmd/meridian || exit 3

	minor=0
	for release in "${releases[@]}"; do
		if git merge-base --is-ancestor "$release" "$commit"; then
			minor=$((minor + 1))
		fi
	done

	tests='TestReopenDemo'
	((minor < 3)) || tests+='|TestReopenSandbox'
	((minor < 4)) || tests+='|TestReopenContracts'
	((minor != 5)) || tests+='|TestReopenMistakes'
	((minor < ${#releases[@]})) || tests+='|TestRollingUpgrade|TestWayBack'
	"$GO" test ./internal/testkit/acceptance -tags upgrade -vet=off -count=1 -timeout 60m -v -run "^($tests)\$" \
		-from "$old/meridian" -from-minor "$minor" || failed+=("$commit")
done

if ((${#failed[@]})); then
	echo "test-upgrade: FAILED from ${failed[*]}" >&2
	exit 1
fi
echo "test-upgrade: passed from $*"
