package acceptance

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// patience is how long a step may take on a busy machine.
const patience = 90 * time.Second

// longPatience bounds work that takes minutes on an idle machine, such as a simulated year. It only ends a hang.
const longPatience = 40 * time.Minute

// host is a machine for a test: a network namespace and a working directory, with
// meridian on its PATH.
type host struct {
	t   *testing.T
	pid string // of the process that holds the namespace
	dir string
	env string // shell lines that precede every command
}

func newHost(t *testing.T) *host {
	t.Helper()
	holder := startBuild(t, "unshare", "-n", "sh", "-c", "ip link set lo up && echo isolated && exec sleep infinity")
	holder.prints(t, "isolated", patience)
	return &host{t: t, pid: strconv.Itoa(holder.cmd.Process.Pid), dir: t.TempDir()}
}

// newLAN returns a function that plugs a host into a private switch.
func newLAN(t *testing.T) func(h *host, address string) *host {
	hub := newHost(t)
	hub.run("ip link add lan type bridge; ip link set lan up")
	return func(h *host, address string) *host {
		hub.run(fmt.Sprintf("ip link add p%[1]s type veth peer name eth0 netns %[1]s; ip link set p%[1]s master lan up", h.pid))
		h.run("ip addr add " + address + "/24 dev eth0; ip link set eth0 up")
		return h
	}
}

func (h *host) arguments(script string) []string {
	prelude := fmt.Sprintf("cd '%s'\nPATH='%s':$PATH:/usr/sbin:/sbin\n%s\n", h.dir, filepath.Dir(binary), h.env)
	return []string{"-t", h.pid, "-n", "bash", "-e", "-o", "pipefail", "-c", prelude + script}
}

// try runs a shell script and returns its standard output.
func (h *host) try(script string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "nsenter", h.arguments(script)...)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &out, &errs, time.Second
	if err := cmd.Run(); err != nil {
		return out.String(), fmt.Errorf("%s\n%w\n%s%s", script, err, &out, &errs)
	}
	return out.String(), nil
}

func (h *host) run(script string) string {
	h.t.Helper()
	out, err := h.try(script)
	if err != nil {
		h.t.Fatal(err)
	}
	return out
}

// decode runs a command that prints JSON.
func (h *host) decode(command string, into any) error {
	out, err := h.try(command)
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(out), into)
}

// refuses requires a command to fail with a message.
func (h *host) refuses(command, message string) {
	h.t.Helper()
	if _, err := h.try(command); err == nil || !strings.Contains(strings.TrimPrefix(err.Error(), command), message) {
		h.t.Fatalf("%s: want a failure with %q, got %v", command, message, err)
	}
}

// start runs one command in the background until the test ends.
func (h *host) start(command string) *process {
	h.t.Helper()
	p := startBuild(h.t, "nsenter", h.arguments("exec "+command)...)
	h.t.Cleanup(func() {
		p.signal(syscall.SIGTERM)
		select {
		case <-p.done:
		case <-time.After(patience):
		}
	})
	return p
}

// serve starts meridian up or join, and waits until it is ready.
func (h *host) serve(command string) *process {
	h.t.Helper()
	p := h.start(command)
	p.prints(h.t, "Meridian is ready", patience)
	return p
}

// serveNew creates the installation billing and runs it. Its database is a copy of a migrated one.
func (h *host) serveNew(flags ...string) *process {
	h.t.Helper()
	emptyDatabase.CopyTo(h.t, filepath.Join(h.dir, "billing"))
	return h.serve("meridian up --dir billing " + strings.Join(flags, " "))
}

func (h *host) write(name, content string) {
	h.t.Helper()
	if err := os.WriteFile(filepath.Join(h.dir, name), []byte(content), 0o600); err != nil {
		h.t.Fatal(err)
	}
}

// inside calls open in the host's namespace. Sockets that it opens stay there.
func (h *host) inside(open func() error) {
	h.t.Helper()
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread ends with the goroutine
		namespace, err := os.Open("/proc/" + h.pid + "/ns/net")
		if err == nil {
			defer namespace.Close()
			err = unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET)
		}
		if err == nil {
			err = open()
		}
		done <- err
	}()
	if err := <-done; err != nil {
		h.t.Fatal(err)
	}
}

// shellBlocks returns the ```sh blocks of a page of the manual.
func shellBlocks(t *testing.T, page string) (blocks []string) {
	t.Helper()
	for _, rest := range strings.Split(readFile(t, "../../..", page), "```sh\n")[1:] {
		block, _, _ := strings.Cut(rest, "\n```")
		blocks = append(blocks, block)
	}
	if len(blocks) == 0 {
		t.Fatalf("%s has no commands", page)
	}
	return blocks
}

// statementIs waits until a subscriber's statement at the centre shows these amounts.
func (h *host) statementIs(login, charges, closing string) {
	h.t.Helper()
	eventually(h.t, patience, func() error {
		var s struct{ Charges, Closing string }
		if err := h.decode("meridian ctl account statement --login "+login, &s); err != nil {
			return err
		}
		if s.Charges != charges || s.Closing != closing {
			return fmt.Errorf("%s was charged %s and has %s, want %s and %s", login, s.Charges, s.Closing, charges, closing)
		}
		return nil
	})
}
