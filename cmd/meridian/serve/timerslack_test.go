package serve

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func TestMain(m *testing.M) {
	if os.Getenv("MERIDIAN_SLACK") != "" {
		slackChild()
		return
	}
	os.Exit(m.Run())
}

// slackChild is a node's start, and says what another thread than the first has then.
func slackChild() {
	SlackenTimers()
	runtime.LockOSThread()
	slack := make(chan time.Duration)
	go func() { slack <- timerSlack() }()
	fmt.Print(<-slack, os.Args[1:])
}

func TestNodesSlackenTheirTimers(t *testing.T) {
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	runtime.LockOSThread() // a child inherits from its thread, which ends with the test
	for given, want := range map[time.Duration]time.Duration{kernelSlack: nodeSlack, time.Microsecond: time.Microsecond} {
		if err := unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(given), 0, 0, 0); err != nil {
			t.Fatal(err)
		}
		child := exec.Command(program, "edge", "--found")
		child.Env = slices.Concat(os.Environ(), []string{"MERIDIAN_SLACK=1"})
		if out, err := child.Output(); err != nil || string(out) != fmt.Sprint(want, child.Args[1:]) {
			t.Errorf("started with %s: %s, %v", given, out, err)
		}
	}
}
