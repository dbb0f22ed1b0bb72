package testkit

import (
	"context"
	"os"
	"testing"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
)

const victimNameEnv = "FIXTURE_VICTIM"

// Victims are the centres that a suite kills, by name. Each edits the configuration in the victim's process, so that it
// comes to call KillAtCommit.
type Victims map[string]func(cfg *central.Config, round int)

// Main runs a suite's tests and stops the database server. Call it from TestMain. victims may be nil.
func Main(m *testing.M, victims Victims) { mainWithVictim(m, victims[os.Getenv(victimNameEnv)]) }

// RunVictim runs a named victim on the world's database in another process, and expects it to end by SIGKILL.
// It then forgets the jobs' earlier crashes, as a retry does, so that many rounds park nothing.
// A test that calls it cannot be parallel.
func (w *World) RunVictim(name string, round int) {
	w.T.Helper()
	w.T.Setenv(victimNameEnv, name)
	w.Centre.RunVictim(round)
	database, err := cockroach.Open(w.T.Context(), w.Config.StoreURL, cockroach.DefaultConfig())
	Must(w.T, err)
	defer database.Close()
	Must(w.T, database.Do(w.T.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "forget crashes", `UPDATE jobs SET crashes = 0 WHERE crashes > 0`)
		return err
	}))
}
