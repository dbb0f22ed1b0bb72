package bank_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/bank"
	"meridian/central/office/db"
	"meridian/central/office/officetest"
	"meridian/central/store"
	"meridian/replication/identity"
)

const victimEnv = "BANK_TEST_VICTIM" // "<round> <data key file> <database URL>"

// victim is a centre that gets SIGKILL at a job step's commit, once it has credited something: in even rounds just
// before the commit, and in odd ones while it is under way.
func victim(spec string) error {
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
	cfg.OfficeClock = func() time.Time { return time.Now().Add(time.Duration(round+1) * time.Hour) } // past the last lease
	var steps atomic.Int64
	kill := func() { _ = syscall.Kill(os.Getpid(), syscall.SIGKILL) }
	cfg.Database.BeforeCommit = func(name string, _ int) error {
		stack := make([]byte, 1<<16)
		switch {
		case name != "jobs.step" || !strings.Contains(string(stack[:runtime.Stack(stack, false)]), "runImport") || steps.Add(1) != 2:
		case round%2 == 0:
			kill()
		default:
			time.AfterFunc(100*time.Microsecond, kill)
		}
		return nil
	}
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
	return errors.New("the import never ran")
}

func TestDeepKillingTheCentreDuringAnImport(t *testing.T) {
	const transactions = 1500
	var stopped atomic.Bool
	f := start(t, func(c *central.Config) { // this server must leave the job to the victims
		c.Database.BeforeCommit = func(name string, _ int) error {
			if name == "jobs.claim" && !stopped.Load() {
				return errors.New("not yet")
			}
			return nil
		}
	})
	var rows []string
	for i := range transactions {
		if i < 10 {
			f.account(fmt.Sprint(50000000+i), "Customer", "EUR")
		}
		rows = append(rows, fmt.Sprintf("2027-02-01,1.00,Payer,,account %d", 50000000+i%10))
	}
	var i bank.Import
	in := upload(csv(rows...))
	in.Start = true
	f.Post("/v1/bank/imports", in, &i)
	f.Server.Close()

	for round := range 4 {
		cmd := exec.CommandContext(t.Context(), os.Args[0])
		cmd.Env = append(os.Environ(), fmt.Sprintf("%s=%d %s %s", victimEnv, round, f.Config.DataKeyFile, f.Config.StoreURL))
		out, _ := cmd.CombinedOutput()
		if status, _ := cmd.ProcessState.Sys().(syscall.WaitStatus); status.Signal() != syscall.SIGKILL {
			t.Fatalf("round %d: the centre ended with %v: %s", round, cmd.ProcessState, out)
		}
	}

	// A second import of the same file races the rest of the first.
	stopped.Store(true)
	f.Config.OfficeClock = func() time.Time { return time.Now().Add(5 * time.Hour) }
	f.Centre = officetest.Serve(t, f.Config)
	var second bank.Import
	f.Post("/v1/bank/imports", in, &second)
	credited := 0
	for _, id := range []string{i.ID, second.ID} {
		officetest.Eventually(t, "the import is done", func() bool {
			f.Get("/v1/bank/imports/"+id, &i)
			return i.State == bank.Done
		})
		for _, total := range i.Totals {
			if total.State == bank.Credited {
				credited += total.Count
			}
		}
	}
	paid, err := store.Read(t.Context(), f.Env.DB, "test", func(ctx context.Context, tx store.Tx) (int, error) {
		return db.Value[int](ctx, tx, "test", `SELECT count(*) FROM payments`)
	})
	if must(t, err); paid != transactions || credited != transactions {
		t.Errorf("%d payments were made, and the imports count %d", paid, credited)
	}
	f.wantBalances("50000000", "150.00", "50000009", "150.00")
}
