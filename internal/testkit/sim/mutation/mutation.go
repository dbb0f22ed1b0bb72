// Package mutation proves that the simulator bites: a table of small mistakes in
// Meridian's own rules, each with the seed whose run finds it.
//
// It owns the table and the patching. A mutation is text put in the place of
// other text within a function. One build by go's -overlay has all of them in it
// (see Overlay): product code knows nothing of it. A mutation that no seed finds means that the
// simulator is too weak there; then the auditor or the faults get stronger, never
// the mutation weaker.
package mutation

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Edit puts New in the place of Old, which must stand exactly once in File (a
// path from the root of the repository).
type Edit struct{ File, Old, New string }

// Worlds beside sim.Default.
const (
	Disks = "disks" // regions lose their disks
	Homes = "homes" // subscribers leave and move
	Gifts = "gifts" // regions share a promotion's budget
	Trade = "trade" // accounts send each other money, payments bring a bonus, packs are sold
	Alone = "alone" // regions are isolated for long, and overrun has its bound
)

// Mutation is a mistake and what must find it.
type Mutation struct {
	Name   string
	Breaks string // the rule that does not hold any more
	Seed   uint64 // of the run that finds it
	Caught string // a part of what the run must say
	World  string // of the run: "" = sim.Default, Disks = sim.Calamities, Homes = sim.Homes, Gifts = sim.Budgets, Trade = sim.Transfers, Alone = sim.Isolation
	Edits  []Edit
}

// Apply returns the patched text of each file of the mutation, by its path.
// Errors: a file that cannot be read; an Old that does not stand there once.
func (m *Mutation) Apply(root string) (map[string]string, error) {
	out := map[string]string{}
	for _, e := range m.Edits {
		text, ok := out[e.File]
		if !ok {
			b, err := os.ReadFile(filepath.Join(root, e.File))
			if err != nil {
				return nil, fmt.Errorf("mutation %s: %w", m.Name, err)
			}
			text = string(b)
		}
		if n := strings.Count(text, e.Old); n != 1 {
			return nil, fmt.Errorf("mutation %s: %q stands %d times in %s: rewrite the edit for the rule as it is now", m.Name, e.Old, n, e.File)
		}
		out[e.File] = strings.Replace(text, e.Old, e.New, 1)
	}
	return out, nil
}

// Build compiles a command of the repository at root to binary, with other text in the
// place of some files. Nothing of the repository is changed.
func Build(ctx context.Context, root string, files map[string]string, command, binary string) error {
	dir, err := os.MkdirTemp("", "meridian-overlay-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for file, text := range files {
		to := filepath.Join(dir, strings.ReplaceAll(file, "/", "_"))
		if err := os.WriteFile(to, []byte(text), 0o600); err != nil {
			return err
		}
		overlay.Replace[filepath.Join(root, file)] = to
	}
	b, err := json.Marshal(overlay)
	if err != nil {
		return err
	}
	list := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(list, b, 0o600); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-overlay", list, "-o", binary, command)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s with other rules: %w\n%s", command, err, out)
	}
	return nil
}
