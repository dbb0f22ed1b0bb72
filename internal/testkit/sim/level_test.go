package sim

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"meridian/edge/command"
	"meridian/edge/fsm"
)

var recordLogs = flag.Bool("record-log", false, "TestLogsOfOldLevelsDoTheSame writes the logs that this version's feature level does not have")

// recorded are the runs whose logs are kept, by name. Between them they have what
// commands do: sessions, feed, orders, leases, moves, epochs, budgets, transfers, days.
var recorded = map[string]func() Config{
	"busy":      func() Config { return Default(3) },
	"days":      func() Config { return Default(6) },
	"budget":    func() Config { return Budgets(1) },
	"moves":     func() Config { return Homes(1) },
	"calls":     func() Config { return Calls(2) },
	"transfers": func() Config { return Transfers(1) },
	"details":   func() Config { return Detailed(3) },
	"pauses":    func() Config { return Pauses(1) },
	"restore":   func() Config { return Calamities(3) },
}

// stateEach is after how many log entries the whole state counts, besides after the last:
// nodes compare it, and send it to each other.
const stateEach = 64

// outcome is the state machine's answer to a log so far: a hash over all ledger entries
// that it wrote, and over the state now and then.
type outcome struct {
	state *fsm.State
	sum   [sha256.Size]byte
	log   int // entries of the log
	count int // of the ledger
}

func (o *outcome) apply(raw []byte, last bool) error {
	commands, err := command.DecodeBatch(raw)
	if err != nil {
		return err
	}
	for _, c := range commands {
		o.state.Apply(c)
	}
	for _, e := range o.state.TakeEntries() {
		o.sum = sha256.Sum256(append(o.sum[:], e.Raw...))
		o.count++
	}
	if o.log++; last || o.log%stateEach == 0 {
		h := o.state.Hash()
		o.sum = sha256.Sum256(append(o.sum[:], h[:]...))
	}
	return nil
}

// TestLogsOfOldLevelsDoTheSame: nodes of two versions apply one log while a region is
// upgraded, so what a command did at a feature level it does for ever. docs/development/recipes.md says
// what to do when it does not.
func TestLogsOfOldLevelsDoTheSame(t *testing.T) {
	for name, cfg := range recorded {
		path := filepath.Join("testdata", fmt.Sprintf("level-%d-%s.log.gz", command.Level, name))
		if _, err := os.Stat(path); err == nil {
			continue
		}
		if !*recordLogs {
			t.Errorf("%s is missing: record it by -record-log", path)
			continue
		}
		recordLog(t, path, cfg())
	}
	files, err := filepath.Glob("testdata/level-*.log.gz")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range files {
		t.Run(filepath.Base(path), func(t *testing.T) { sameAsThen(t, path) })
	}
}

// A recorded log is a gzip of: the length of a batch of commands (uvarint), the batch,
// and the first 8 octets of the outcome's hash after it.
func sameAsThen(t *testing.T, path string) {
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	log, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	o := outcome{state: fsm.New()}
	for len(log) > 0 {
		size, n := binary.Uvarint(log)
		if n <= 0 || uint64(len(log)-n) < size+8 {
			t.Fatalf("entry %d: the file is cut", o.log+1)
		}
		raw, want := log[n:n+int(size)], log[n+int(size):n+int(size)+8]
		log = log[n+int(size)+8:]
		if err := o.apply(raw, len(log) == 0); err != nil {
			t.Fatalf("entry %d: %v", o.log+1, err)
		}
		if !bytes.Equal(o.sum[:8], want) {
			commands, _ := command.DecodeBatch(raw)
			which := ""
			if len(log) == 0 || o.log%stateEach == 0 { // the state counts here
				which = fmt.Sprintf(", or one of the %d before it,", stateEach)
			}
			t.Fatalf("entry %d of the log%s does something else than it did (docs/development/recipes.md says what to do): %T %+v", o.log, which, commands[0], commands[0])
		}
	}
	if o.count < 50 {
		t.Errorf("the log made %d ledger entries only", o.count)
	}
}

func recordLog(t *testing.T, path string, cfg Config) {
	w := newWorld(cfg)
	if err := w.open(); err != nil {
		t.Fatal(err)
	}
	w.runUntil(cfg.Duration)
	w.days()
	w.settle()
	n := slices.MaxFunc(w.regions[0].nodes, func(a, b *replica) int { return a.commit - b.commit })
	log := slices.DeleteFunc(slices.Clone(n.log[:n.commit]), func(r record) bool { return r.raw == nil })
	var out bytes.Buffer
	z, err := gzip.NewWriterLevel(&out, gzip.BestCompression)
	if err != nil {
		t.Fatal(err)
	}
	o := outcome{state: fsm.New()}
	for i, rec := range log {
		if err := o.apply(rec.raw, i == len(log)-1); err != nil {
			t.Fatal(err)
		}
		z.Write(append(append(binary.AppendUvarint(nil, uint64(len(rec.raw))), rec.raw...), o.sum[:8]...))
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll("testdata", 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, out.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Logf("%s: %d log entries, %d ledger entries, %d octets", path, o.log, o.count, out.Len())
}
