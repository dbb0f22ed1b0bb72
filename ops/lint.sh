#!/usr/bin/env bash
# Runs golangci-lint on the Go files that were added after the first release.
# ops/unlinted.txt lists the older ones. Usage: ops/lint.sh [PACKAGE...]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

version=2.12.2
tools="${XDG_CACHE_HOME:-$HOME/.cache}/meridian/golangci-lint-$version"
linter="$tools/bin/golangci-lint"

if [[ ! -x $linter ]]; then
	echo "lint: installing golangci-lint $version in $tools"
	# conda-forge has a ready binary; building from source takes a few minutes.
	if ! { command -v micromamba >/dev/null && micromamba create -q -y -p "$tools" -c conda-forge "golangci-lint=$version"; }; then
		GOBIN="$tools/bin" go install "github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v$version" || exit 3
	fi
fi

sources() { git ls-files --cached --others --exclude-standard -- '*.go' ':!*/testdata/*'; }
if gone=$(grep -v '^#' ops/unlinted.txt | grep -vxFf <(sources)); then
	printf 'lint: correct or remove these paths in ops/unlinted.txt:
%s
' "$gone" >&2
	exit 1
fi
mapfile -t added < <(sources | grep -vxFf ops/unlinted.txt)

# The linter lll would miss templates, and files with build tags. A tab counts as four columns.
mapfile -t templates < <(git ls-files --cached --others --exclude-standard -- '*.templ')
perl -CSD -ne '
	chomp; s/\t/    /g;
	my $exempt = $ARGV =~ /(_templ|\.pb)\.go$/ || /`(\w+:"(\\.|[^"])*" *)+`/; # a struct tag cannot be wrapped
	if (length > 160 && !$exempt) { print STDERR "$ARGV:$.: longer than 160 columns: split the line\n"; $long = 1 }
	close ARGV if eof;
	END { $? = 1 if $long }
' "${added[@]}" "${templates[@]}"

patch=$(mktemp)
trap 'rm -f "$patch"' EXIT
for file in "${added[@]}"; do
	git diff --no-index --no-color /dev/null "$file" || [[ $? == 1 ]] # 1 means that the files differ
done >"$patch"

packages=("$@")
if ((${#packages[@]} == 0)); then
	mapfile -t packages < <(dirname "${added[@]/#/./}" | sort -u)
fi
# Cached findings hold absolute paths, so a cache shared with another checkout would hide them.
export GOLANGCI_LINT_CACHE="$PWD/bin/lint-cache"
# Collecting less garbage makes it faster.
GOGC=400 GOMEMLIMIT=8GiB "$linter" run --allow-serial-runners --new-from-patch "$patch" "${packages[@]}"
