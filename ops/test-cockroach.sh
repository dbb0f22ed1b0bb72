#!/usr/bin/env bash
# Runs the central suite, the migrations and the demo on the CockroachDB that
# COCKROACH_BINARY names, as a single node. All of it runs, whatever fails; the
# last lines say what did.
#
# Exit statuses: 0 done, 1 a check failed, 3 there is no such binary.
set -euo pipefail
cd "$(dirname "$0")/.."

missing() {
	echo "test-cockroach: $1" >&2
	echo "Get a cockroach binary (v25.4 or v26) and run: make test-cockroach COCKROACH_BINARY=/path/to/cockroach" >&2
	exit 3
}

[[ -n "${COCKROACH_BINARY:-}" ]] || missing "COCKROACH_BINARY is not set."
[[ -f "$COCKROACH_BINARY" && -x "$COCKROACH_BINARY" ]] || missing "COCKROACH_BINARY=$COCKROACH_BINARY is not an executable file: correct the path."
COCKROACH_BINARY="$(realpath "$COCKROACH_BINARY")"
export COCKROACH_BINARY
version="$("$COCKROACH_BINARY" version 2>/dev/null)" || missing "COCKROACH_BINARY=$COCKROACH_BINARY does not answer 'version': is it a cockroach for this machine?"
version="$(head -n 1 <<<"$version")"
[[ "$version" == "Build Tag:"* ]] || missing "COCKROACH_BINARY=$COCKROACH_BINARY says '$version' for its version, not 'Build Tag: v…': it is no cockroach."
echo "test-cockroach: $version"

GO="${GO:-go}"
ops/setup.sh
mkdir -p bin
"$GO" build -o bin/testrun ./internal/testkit/testrun
"$GO" build -o bin/meridian ./cmd/meridian

failed=()
# One package at a time: each has a server of its own.
bin/testrun -- -count=1 -p 1 -timeout 60m ./central/... -- -count=1 -timeout 20m -run SQL ./internal/testkit/sim || failed+=("tests, named above")
bin/meridian demo --once || failed+=("meridian demo --once, exit status $?")
if ((${#failed[@]})); then
	printf 'test-cockroach: FAILED on %s: %s\n' "$version" "${failed[@]}" >&2
	exit 1
fi
echo "test-cockroach: all passed on $version"
