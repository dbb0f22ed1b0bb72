package serve

import (
	"os"
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

const (
	kernelSlack = 50 * time.Microsecond // what Linux gives a process unless somebody says otherwise
	nodeSlack   = 500 * time.Microsecond
)

// SlackenTimers lets the kernel end a node's sleeps up to nodeSlack late (PR_SET_TIMERSLACK in prctl(2)). After
// each packet or sync the Go runtime's monitor looks around every 20 µs, for milliseconds: on a virtual machine that
// is a twentieth of a busy node's CPU. Its own timers go by milliseconds anyway.
//
// Only a thread itself can ask for that without privilege, and the monitor's runs before main does. So the
// program is executed anew, as the same process: call it before anything else. Any other slack than the
// kernel's stays (systemd's TimerSlackNSec=), and so does that where a step fails.
func SlackenTimers() {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if unix.Gettid() != os.Getpid() || timerSlack() != kernelSlack { // another thread lacks the signal for the parent's death
		return
	}
	program, err := os.Executable()
	if err != nil {
		return
	}
	if _ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(nodeSlack), 0, 0, 0); timerSlack() == nodeSlack {
		_ = unix.Exec(program, os.Args, os.Environ())
	}
}

// timerSlack is this thread's; negative when it is not known.
func timerSlack() time.Duration {
	ns, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	if err != nil {
		return -1
	}
	return time.Duration(ns)
}
