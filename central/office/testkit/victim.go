package testkit

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/database/testdb"
	"meridian/replication/identity"
)

const victimEnv = "OFFICETEST_VICTIM" // "<round> <data key file> <database URL>"

// mainWithVictim is Main for a package that calls RunVictim. In the victim's process, arm edits the centre's
// configuration so that it comes to call KillAtCommit.
func mainWithVictim(m *testing.M, arm func(cfg *central.Config, round int)) {
	if spec := os.Getenv(victimEnv); spec != "" {
		fmt.Fprintln(os.Stderr, serveVictim(spec, arm))
		os.Exit(1)
	}
	testdb.Main(m)
}

// RunVictim runs a centre on c's database in another process, and expects it to end by SIGKILL.
func (c *Centre) RunVictim(round int) {
	c.t.Helper()
	self, err := os.Executable()
	Must(c.t, err)
	cmd := exec.CommandContext(c.t.Context(), self)
	cmd.Env = append(os.Environ(), fmt.Sprintf("%s=%d %s %s", victimEnv, round, c.Config.DataKeyFile, c.Config.StoreURL))
	out, err := cmd.CombinedOutput()
	if status, _ := cmd.ProcessState.Sys().(syscall.WaitStatus); status.Signal() != syscall.SIGKILL {
		c.t.Fatalf("round %d: the centre ended with %v: %s", round, err, out)
	}
}

// KillAtCommit sends SIGKILL to this process from Database.BeforeCommit: in even rounds before the commit, and in odd
// ones while it is under way.
func KillAtCommit(round int) {
	kill := func() { _ = syscall.Kill(os.Getpid(), syscall.SIGKILL) }
	if round%2 == 0 {
		kill()
	}
	time.AfterFunc(100*time.Microsecond, kill)
}

// CalledFrom reports whether a function with this name is on the goroutine's stack.
func CalledFrom(function string) bool {
	stack := make([]byte, 1<<16)
	return bytes.Contains(stack[:runtime.Stack(stack, false)], []byte(function))
}

func serveVictim(spec string, arm func(*central.Config, int)) error {
	var round int
	cfg := central.DefaultConfig()
	if _, err := fmt.Sscan(spec, &round, &cfg.DataKeyFile, &cfg.StoreURL); err != nil {
		return err
	}
	ca, err := identity.NewCA("test", time.Now(), time.Hour)
	if err != nil {
		return err
	}
	bundle, err := ca.Issue(identity.Centre(), time.Now(), time.Hour)
	if err != nil {
		return err
	}
	if cfg.LinkTLS, err = bundle.TLS(identity.AnyRegion()); err != nil {
		return err
	}
	cfg.Cluster, cfg.HTTPListen, cfg.LinkListen, cfg.Logger = "test", "127.0.0.1:0", "127.0.0.1:0", slog.New(slog.DiscardHandler)
	cfg.Installation = api.Installation{Currency: "EUR", Zone: "UTC"}
	arm(&cfg, round)
	server, err := central.New(cfg)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	if err := server.Start(ctx); err != nil {
		return err
	}
	<-ctx.Done()
	return errors.New("the commit at which it was to die never came")
}
