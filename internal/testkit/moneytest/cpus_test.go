package moneytest

import (
	"errors"
	"os/exec"
	"runtime"
	"sync"

	"golang.org/x/sys/unix"
)

// cpuShare puts each sandbox on one CPU. A sandbox's centre and database work by turns, and waking each other on
// another CPU costs more than it gains.
type cpuShare struct {
	mu        sync.Mutex
	sandboxes map[int]int // by CPU
}

var cpus = cpuShare{sandboxes: map[int]int{}}

// start starts a program on the CPU that has the fewest. Call ended when it has ended.
func (c *cpuShare) start(cmd *exec.Cmd) (ended func(), _ error) {
	runtime.LockOSThread() // a child inherits the CPUs of the thread that starts it
	defer runtime.UnlockOSThread()
	var allowed, one unix.CPUSet
	if err := unix.SchedGetaffinity(0, &allowed); err != nil {
		return nil, err
	}
	cpu := c.take(&allowed)
	one.Set(cpu)
	if err := unix.SchedSetaffinity(0, &one); err != nil {
		return nil, err
	}
	return func() { c.release(cpu) }, errors.Join(cmd.Start(), unix.SchedSetaffinity(0, &allowed))
}

func (c *cpuShare) take(allowed *unix.CPUSet) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	best := -1
	for cpu, left := 0, allowed.Count(); left > 0; cpu++ {
		if !allowed.IsSet(cpu) {
			continue
		}
		if left--; best < 0 || c.sandboxes[cpu] < c.sandboxes[best] {
			best = cpu
		}
	}
	c.sandboxes[best]++
	return best
}

func (c *cpuShare) release(cpu int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sandboxes[cpu]--
}
