package demo

import (
	"testing"
	"time"
)

func TestWhichNewDirectoriesAreSandboxes(t *testing.T) {
	now := time.Date(2027, time.July, 15, 8, 30, 0, 0, time.UTC)
	past := time.Date(2026, time.July, 1, 10, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		cfg        Config
		start, end time.Time
	}{
		"the default":             {Config{}, past, now},
		"--no-story":              {Config{NoStory: true}, past, now},
		"--once":                  {cfg: Config{Once: true}},
		"--no-showcase":           {cfg: Config{NoShowcase: true}},
		"--sandbox=false":         {cfg: Config{Sandbox: new(false)}},
		"--sandbox --no-showcase": {cfg: Config{Sandbox: new(true), NoShowcase: true}, start: now},
	} {
		if got := c.cfg.plantAt(now); !got.SandboxStart.Equal(c.start) || !got.HistoryEnd.Equal(c.end) {
			t.Errorf("%s: it begins at %s, and its history ends at %s", name, got.SandboxStart, got.HistoryEnd)
		}
	}
}
