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

# The generated code names its template relative to the folder in which templ runs.
without_folder() { sed -E 's|FileName: `[^`]*/|FileName: `|'; }

status=0
while read -r template; do
	[[ -e $template ]] || continue
	code=$("$tools/templ" generate -f "$PWD/$template" -stdout | without_folder)
	[[ $code ]] || { echo "templ generated nothing from $template" >&2 && exit 1; }
	target="${template%.templ}_templ.go"
	if [[ -e $target && $code == "$(without_folder <"$target")" ]]; then
		continue
	elif [[ ${1:-} == --check ]]; then
		echo "$target is not current: run make generate" >&2
		status=1
	else
		printf '%s\n' "$code" >"$target"
	fi
done < <(git ls-files --cached --others --exclude-standard '*.templ')
exit $status
