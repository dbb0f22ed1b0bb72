package plant

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheCentreIsAwaitedWhileMigrationsAdvance(t *testing.T) {
	notReady := errors.New("not ready")
	for name, c := range map[string]struct {
		advancing, readyAt, exitsAt int // in waits
		waits                       int
		want                        error
	}{
		"they end":         {advancing: 4, readyAt: 5, waits: 5},
		"they stall":       {advancing: 3, waits: 4, want: notReady},
		"they never start": {waits: 1, want: notReady},
		"the centre exits": {advancing: 9, exitsAt: 2, waits: 2, want: notReady},
	} {
		proc := &Process{log: filepath.Join(t.TempDir(), "centre.log"), done: make(chan struct{})}
		waits := 0
		err := whileMigrating(t.Context(), proc, func() error {
			waits++
			log := strings.Repeat("migrating the schema\n", min(waits, c.advancing)) + strings.Repeat("something else\n", waits)
			if err := os.WriteFile(proc.log, []byte(log), 0o600); err != nil {
				t.Fatal(err)
			}
			switch waits {
			case c.readyAt:
				return nil
			case c.exitsAt:
				close(proc.done)
			}
			return notReady
		})
		if waits != c.waits || !errors.Is(err, c.want) {
			t.Errorf("%s: %d waits and %v, want %d and %v", name, waits, err, c.waits, c.want)
		}
	}
}
