#!/usr/bin/env bash
# Builds bin/meridian, and shows how many packages are left to compile. Run it through make, which sets the flags.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

GO=${GO:-go}
if ! command -v "$GO" >/dev/null; then
	echo "build: $GO was not found in PATH. Install Go 1.26 or newer from https://go.dev/dl/" >&2
	exit 3
fi

mkdir -p bin
total=$("$GO" list -deps -f '{{if .Stale}}x{{end}}' ./cmd/meridian | wc -l)

# go build -v prints a package's path when it begins to compile it. All other lines are errors.
begun=0 shown=0
"$GO" build -v -o bin/meridian ./cmd/meridian 2>&1 | while IFS= read -r line; do
	if [[ ! $line =~ ^[[:alnum:]_./~-]+$ ]]; then
		echo "$line" >&2
		continue
	fi
	begun=$((begun + 1))
	if ((SECONDS - shown >= 10)); then
		shown=$SECONDS
		echo "build: compiling package $begun of $total after $SECONDS s"
	fi
done
echo "build: bin/meridian is ready after $SECONDS s"
