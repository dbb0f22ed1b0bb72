package suite_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/payments/bank"
	"meridian/central/office/testkit"
)

// killedImport sets up a centre that gets SIGKILL at a job step's commit, once it has credited something.
func killedImport(cfg *central.Config, round int) {
	cfg.OfficeClock = func() time.Time { return time.Now().Add(time.Duration(round+1) * time.Hour) } // past the last lease
	var steps atomic.Int64
	cfg.Database.BeforeCommit = func(name string, _ int) error {
		if name == "jobs.step" && testkit.CalledFrom("runImport") && steps.Add(1) == 2 {
			testkit.KillAtCommit(round)
		}
		return nil
	}
}

//meridian:deep
func TestDeepKillingTheCentreDuringAnImport(t *testing.T) {
	const transactions = 1500
	var stopped atomic.Bool
	f := startBank(t, func(c *central.Config) { // this server must leave the job to the victims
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
		rows = append(rows, fmt.Sprintf("2026-02-01,1.00,Payer,,account %d", 50000000+i%10))
	}
	var i bank.Import
	in := upload(csv(rows...))
	in.Start = true
	f.Post("/v1/bank/imports", in, &i)
	f.Server.Close()

	for round := range 4 {
		f.RunVictim("import", round)
	}

	// A second import of the same file races the rest of the first.
	stopped.Store(true)
	f.Pass(5 * time.Hour)
	f.Centre = testkit.Serve(t, f.Config)
	var second bank.Import
	f.Post("/v1/bank/imports", in, &second)
	credited := 0
	for _, id := range []string{i.ID, second.ID} {
		testkit.Eventually(t, "the import is done", func() bool {
			f.Get("/v1/bank/imports/"+id, &i)
			return i.State == bank.Done
		})
		for _, total := range i.Totals {
			if total.State == bank.Credited {
				credited += total.Count
			}
		}
	}
	if paid := f.Number(`SELECT count(*) FROM payments`); paid != transactions || credited != transactions {
		t.Errorf("%d payments were made, and the imports count %d", paid, credited)
	}
	f.wantBalance("50000000", "150.00", "50000009", "150.00")
}
