#!/usr/bin/env bash
# Generates X_templ.go from each X.templ, with the version of templ in go.mod.
# With --check it changes nothing, and fails if a generated file is not current.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

version=$(awk '$1 == "github.com/a-h/templ" {print $2}' go.mod)
tools="${XDG_CACHE_HOME:-$HOME/.cache}/meridian/templ-$version"
if [[ ! -x $tools/templ ]]; then
	echo "templ: installing $version in $tools"
	GOBIN="$tools" go install "github.com/a-h/templ/cmd/templ@$version" || exit 3
fi

copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
mapfile -t templates < <(find central edge internal -name '*.templ')
cp --parents "${templates[@]}" "$copy"
"$tools/templ" generate -log-level error -path "$copy"

# The generated code names its template relative to the folder in which templ ran.
without_folder() { sed -E 's|FileName: `[^`]*/|FileName: `|' "$1"; }

status=0
for template in "${templates[@]}"; do
	target="${template%.templ}_templ.go"
	if [[ -e $target ]] && cmp -s <(without_folder "$copy/$target") <(without_folder "$target"); then
		continue
	elif [[ ${1:-} == --check ]]; then
		echo "$target is not current: run make generate" >&2
		status=1
	else
		without_folder "$copy/$target" >"$target"
	fi
done
exit $status
