package testkit

import (
	"path/filepath"
	"testing"
	"time"

	"meridian/central"
	"meridian/internal/process/clockfile"
)

// SandboxAt makes a centre a sandbox whose clock starts at an instant.
func SandboxAt(t testing.TB, start time.Time) func(*central.Config) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "clock")
	Must(t, clockfile.Create(path, start))
	clock, err := clockfile.Open(path)
	Must(t, err)
	t.Cleanup(func() { Must(t, clock.Close()) })
	return func(c *central.Config) { c.Sandbox = clock }
}

// AdvanceUntil moves a sandbox's clock to a date or an instant, and waits until all that was due has happened.
func (w *World) AdvanceUntil(to string) {
	w.T.Helper()
	w.Post("/v1/clock/advance", map[string]string{"to": to}, nil)
	w.Await("the clock at "+to, func() bool {
		var clock struct{ Advance struct{ State string } }
		w.Get("/v1/clock", &clock)
		return clock.Advance.State == "done"
	})
}
