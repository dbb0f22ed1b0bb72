package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"meridian/cmd/meridian/install"
)

const (
	// pauseFile exists while a backup holds the node still.
	pauseFile = "backup.paused"
	// maxPause is the time after which the supervisor resumes the node, even if the backup fails for it.
	maxPause = 10 * time.Second
)

// findNode returns the id of the process that runs the directory's node, or 0.
func findNode(d *install.Dir) int {
	config, err := os.Stat(d.Resolve(install.NodeConfig))
	if err != nil {
		return 0
	}
	processes, _ := filepath.Glob("/proc/[0-9]*") // the pattern is valid
	for _, dir := range processes {
		command, _ := os.ReadFile(dir + "/cmdline") //nolint:gosec // the process may have ended
		args := strings.Split(string(command), "\x00")
		if len(args) < 4 || args[1] != "edge" || args[2] != "--config" {
			continue
		}
		if its, err := os.Stat(dir + "/root" + args[3]); err == nil && os.SameFile(config, its) { //nolint:gosec // only compares the file's identity
			pid, _ := strconv.Atoi(filepath.Base(dir))
			return pid
		}
	}
	return 0
}

// isPaused reports whether all threads of a process have stopped, so that none is in a write.
func isPaused(pid int) bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", pid)) // the pattern is valid
	for _, file := range threads {
		if status, _ := os.ReadFile(file); !bytes.Contains(status, []byte("\nState:\tT")) { //nolint:gosec // the thread may have ended
			return false
		}
	}
	return len(threads) > 0
}

// whilePaused calls do while the node is stopped by SIGSTOP. Requests wait in its sockets.
func whilePaused(ctx context.Context, d *install.Dir, pid int, do func() error) (err error) {
	marker := d.Resolve(pauseFile)
	if err := os.WriteFile(marker, []byte("a backup has paused the node\n"), 0o600); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, syscall.Kill(pid, syscall.SIGCONT), os.RemoveAll(marker)) }()
	if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil {
		return fmt.Errorf("pause the node: %w", err)
	}
	for began := time.Now(); !isPaused(pid); time.Sleep(time.Millisecond) {
		if ctx.Err() != nil || time.Since(began) > maxPause {
			return errors.New("the node did not pause: check its disk, and try again")
		}
	}
	if err := do(); err != nil {
		return err
	}
	if !isPaused(pid) {
		return fmt.Errorf("the node's newest files were not copied within %s: try again when the disk is less busy", maxPause)
	}
	return nil
}

// guardPause resumes a node that a killed or stalled backup has left paused, until ctx ends.
func guardPause(ctx context.Context, d *install.Dir) {
	for sleep(ctx, time.Second) {
		nodes, _ := d.LocalNodes() // else the next round tries again
		for _, node := range nodes {
			resumeIfStalled(node)
		}
	}
}

func resumeIfStalled(d *install.Dir) {
	marker := d.Resolve(pauseFile)
	if info, err := os.Stat(marker); err != nil || time.Since(info.ModTime()).Abs() < maxPause {
		return
	}
	if pid := findNode(d); pid == 0 || syscall.Kill(pid, syscall.SIGCONT) == nil {
		_ = os.Remove(marker) // else the next round tries again
	}
}

// sleep returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
