package suite_test

import (
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/takeover/pack"
)

const keysEnv = "BRANCHES_TEST_KEYS"

// killWave sets up a centre that gets SIGKILL at the commit of its second batch.
func killWave(cfg *central.Config, round int) {
	cfg.OfficeClock = func() time.Time { return time.Now().Add(time.Duration(round+1) * time.Hour) } // past the last lease
	cfg.RegionKeys = map[string]string{"north": os.Getenv(keysEnv)}
	var batches atomic.Int64
	cfg.Database.BeforeCommit = func(name string, _ int) error {
		if name == "jobs.step" && testkit.CalledFrom("(*loader).batch") && batches.Add(1) == 2 {
			testkit.KillAtCommit(round)
		}
		return nil
	}
}

//meridian:deep
func TestDeepAKilledWaveContinuesWithoutDuplicates(t *testing.T) {
	const subscribers = 1300 // two partitions, eight batches
	var leaveJobs atomic.Bool
	c := testkit.Start(t, func(cfg *central.Config) {
		cfg.Database.BeforeCommit = func(name string, _ int) error {
			if name == "jobs.claim" && leaveJobs.Load() {
				return errors.New("the job is for the victims")
			}
			return nil
		}
	})
	t.Setenv(keysEnv, c.Config.RegionKeys["north"])
	f := newBranch(t, c.Centre, "killed")
	rows := [][]any{{pack.Payment{ID: "stray", Account: "nobody", Time: time.Now(), Amount: eur}}}
	for i := range subscribers { // the payments run backwards
		rows = append(rows, append(subscriber(fmt.Sprint("k", i), eur),
			pack.Payment{ID: fmt.Sprint(i), Account: fmt.Sprint("k", subscribers-1-i), Time: time.Now(), Amount: eur}))
	}
	f.take(time.Now(), rows...)
	leaveJobs.Store(true)
	var wave branches.Run
	f.Post(f.path+"/waves", branches.WaveRequest{Count: subscribers, HoldBack: true, Override: "test"}, &wave)
	c.Server.Close()
	for round := range 3 {
		c.RunVictim("wave", round)
	}

	leaveJobs.Store(false)
	c.Pass(5 * time.Hour)
	f.Centre = testkit.Serve(t, c.Config)
	wave = f.await(wave)
	f.Equal("counts", wave.Result.Counts, "map[equal:1300 warnings:1]")
	f.Equal("balances", total(wave, "balances"), "1300/1300 1300.00/1300.00")
	for _, table := range []string{"customers", "accounts", "subscriptions", "payments", "branch_history", "branch_lines WHERE class = 'equal'"} {
		f.Equal(table, f.query(`SELECT count(*) FROM `+table), subscribers)
	}
	f.Equal("rolled back", total(f.run("/waves/1/roll-back", `{"reason":"test"}`), "reversed"), "1300/1300 1300.00/1300.00")
	f.verify()
}
