package acceptance

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// freeze sends SIGSTOP and waits until every thread has stopped. Until then a process can still answer a request.
func freeze(t *testing.T, pid int) {
	t.Helper()
	if pid == 0 || syscall.Kill(pid, syscall.SIGSTOP) != nil {
		t.Fatalf("cannot stop process %d", pid)
	}
	eventually(t, patience, func() error {
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", pid))
		for _, file := range threads {
			if status, _ := os.ReadFile(file); !bytes.Contains(status, []byte("\nState:\tT")) {
				return fmt.Errorf("%s is not stopped", file)
			}
		}
		return nil
	})
}
