package plant

import (
	"errors"

	"meridian/cmd/meridian/cli/exitcode"
)

// StateOf reads a demo's directory for commands that work on one.
func StateOf(dir string) (State, error) {
	s, err := LoadState(dir)
	if errors.Is(err, ErrNoPlant) {
		return s, exitcode.Missing("%w", err)
	}
	if err != nil {
		return s, exitcode.Misuse("%w", err)
	}
	return s, nil
}
