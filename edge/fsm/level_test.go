//meridian:norace

package fsm

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/canon"
)

var recordLog = flag.Bool("record-log", false, "write down what this package's tests have regions do, when this version's feature level has no such file")

// scriptsMost bounds the commands that are kept of a test with all its cases: what has more is
// about speed and chance.
const scriptsMost = 600

// script is what a test had a region do, and after each command two octets of a hash over the
// ledger and the state.
type script struct {
	test     string
	commands [][]byte
	sums     []byte
}

// recorded are the scripts of the tests that ran.
var recorded struct {
	sync.Mutex
	list []script
}

func TestMain(m *testing.M) {
	debug.SetGCPercent(800) // states are small and many
	code := m.Run()
	if *recordLog && code == 0 {
		if err := writeScripts(fmt.Sprintf("testdata/level-%d.scripts.gz", command.Level)); err != nil {
			fmt.Fprintln(os.Stderr, "record scripts:", err)
			code = 1
		}
	}
	os.Exit(code)
}

// note keeps a command of a test. What the test does to the state by other ways is left out.
func (r *region) note(c command.Command) {
	if !*recordLog || r.unrecorded {
		return
	}
	if r.log == nil {
		r.t.Cleanup(func() {
			recorded.Lock()
			defer recorded.Unlock()
			recorded.list = append(recorded.list, script{test: r.t.Name(), commands: r.log})
		})
	}
	r.log = append(r.log, command.Encode(c))
}

// sum plays a script.
func (s *script) sum() (sums []byte, err error) {
	state := New()
	var sum [sha256.Size]byte
	for _, raw := range s.commands {
		c, err := command.Decode(raw)
		if err != nil {
			return nil, err
		}
		state.Apply(c)
		for _, e := range state.TakeEntries() {
			sum = sha256.Sum256(append(sum[:], e.Raw...))
		}
		h := state.Hash()
		sum = sha256.Sum256(append(sum[:], h[:]...))
		sums = append(sums, sum[:2]...)
	}
	return sums, nil
}

func writeScripts(path string) error {
	if _, err := os.Stat(path); err == nil {
		return nil // what a level does, it does for ever
	}
	slices.SortStableFunc(recorded.list, func(a, b script) int { return cmp.Compare(a.test, b.test) })
	kept := map[string]int{}
	recorded.list = slices.DeleteFunc(recorded.list, func(s script) bool {
		test, _, _ := strings.Cut(s.test, "/")
		more := kept[test]+len(s.commands) > scriptsMost
		if !more {
			kept[test] += len(s.commands)
		}
		return more
	})
	var w canon.Writer
	w.Uvarint(uint64(len(recorded.list)))
	for _, s := range recorded.list {
		sums, err := s.sum()
		if err != nil {
			return fmt.Errorf("%s: %w", s.test, err)
		}
		w.String(s.test)
		w.Bytes(sums)
		for _, c := range s.commands {
			w.Bytes(c)
		}
	}
	var out bytes.Buffer
	z, err := gzip.NewWriterLevel(&out, gzip.BestCompression)
	if err != nil {
		return err
	}
	if _, err := z.Write(w.B); err != nil {
		return err
	}
	if err := z.Close(); err != nil {
		return err
	}
	return os.WriteFile(path, out.Bytes(), 0o644)
}

func readScripts(path string) (list []script, err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	z, err := gzip.NewReader(f)
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(z)
	if err != nil {
		return nil, err
	}
	r := canon.NewReader(b)
	list = make([]script, r.Count(2))
	for i := range list {
		s := &list[i]
		s.test, s.sums = r.String(), r.Bytes()
		for range len(s.sums) / 2 {
			s.commands = append(s.commands, r.Bytes())
		}
	}
	return list, r.Close()
}

// TestScriptsOfOldLevelsDoTheSame: what this package's tests had regions do at a feature level
// comes to the same ledger and state for ever, whatever the tests want by now. docs/development/recipes.md
// says what to do when it does not.
//
//meridian:deep
func TestScriptsOfOldLevelsDoTheSame(t *testing.T) {
	own := fmt.Sprintf("testdata/level-%d.scripts.gz", command.Level)
	files, err := filepath.Glob("testdata/level-*.scripts.gz")
	if err != nil || !slices.Contains(files, own) && !*recordLog {
		t.Fatalf("%s is missing (%v): record it by -record-log", own, err)
	}
	for _, path := range files {
		var level uint64
		if _, err := fmt.Sscanf(path, "testdata/level-%d.", &level); err != nil {
			t.Fatal(err)
		}
		scripts, err := readScripts(path)
		if err != nil || len(scripts) < 100 {
			t.Fatalf("%s has %d scripts: %v", path, len(scripts), err)
		}
		for _, s := range scripts {
			sums, err := s.sum()
			if err != nil {
				t.Errorf("%s, %s: %v", path, s.test, err)
				continue
			}
			for i := range s.commands {
				c, _ := command.Decode(s.commands[i])
				if to, is := c.(*command.SetLevel); is && to.Level > level {
					break // what a later level does was not known then
				}
				if !bytes.Equal(sums[2*i:2*i+2], s.sums[2*i:2*i+2]) {
					t.Errorf("%s, %s: command %d does something else than it did: %T %+v", path, s.test, i+1, c, c)
					break
				}
			}
		}
	}
}
