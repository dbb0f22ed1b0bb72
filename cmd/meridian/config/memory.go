package config

import (
	"math"
	"runtime/debug"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// LimitMemory makes the garbage collector keep the process within its share of memory, unless GOMEMLIMIT is set.
func LimitMemory() {
	if share := memoryShare(); share > 0 && debug.SetMemoryLimit(-1) == math.MaxInt64 {
		debug.SetMemoryLimit(int64(min(share, math.MaxInt64)))
	}
}

// memoryShare is three quarters of what a process on this machine may have, in octets: of
// its cgroup's limit or of the machine's memory, whichever is less. 0 when neither is told.
func memoryShare() (most uint64) {
	for _, of := range [...]memlimit.Provider{memlimit.FromCgroup, memlimit.FromSystem} {
		if n, err := of(); err == nil && (most == 0 || n < most) {
			most = n
		}
	}
	return most / 4 * 3
}
