#!/usr/bin/env bash
# Runs a command with two settings that save the tests CPU time, above all in a virtual machine.
# Both apply to this command and its children alone. Usage: ops/test-env.sh COMMAND [ARGUMENT...]
set -euo pipefail

# A timer may fire a millisecond late, so that the many waiting processes wake up less often.
{ echo 1000000 >/proc/$$/timerslack_ns; } 2>/dev/null || true

# Databases and logs go into memory, if 8 GiB are free for them and programs may run there. Set TMPDIR to use a disk.
has_room() {
	local free available
	free=$(df --output=avail -k "$1" | tail -n 1)
	available=$(awk '$1 == "MemAvailable:" {print $2}' /proc/meminfo)
	((free >= 8 << 20 && available >= 12 << 20))
}
memory=/dev/shm
if [[ -z ${TMPDIR:-} && -w $memory ]] && has_room $memory && ! grep -q " $memory .*noexec" /proc/mounts; then
	export TMPDIR=$memory
fi

exec "$@"
