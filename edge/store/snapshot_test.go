package store

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

// disked is a node's state and segments without raft: the entries are made by number, the
// snapshots lie where raft puts them.
type disked struct {
	t testing.TB
	*adapter
	ledger    *[]mark // of all nodes: the hash at each entry, the first at 0
	snapshots int
	first     int // snapshot that the log leads on from
}

func newDisked(t testing.TB, dir string, ledger *[]mark) *disked {
	t.Helper()
	d := &disked{t: t, ledger: ledger}
	d.adapter = &adapter{dir: dir, retained: 2, levels: levels{1, 9}, state: fsm.New(), writing: new(atomic.Bool), hurt: func(error) {}, changed: func(bool, bool) {}, snapshotFailed: func(error) {}}
	d.state.Epoch, d.first = 1, 1
	d.held = &holdMeter{guard: d.mu.RLocker(), most: new(atomic.Int64)}
	d.open()
	return d
}

func (d *disked) open() {
	d.t.Helper()
	var err error
	if d.segments, err = openTestSegments(d.t, filepath.Join(d.dir, "segments"), 400); err != nil {
		d.t.Fatal(err)
	}
}

// write makes the ledger's entries up to seq, as the log does again after a restart.
func (d *disked) write(seq uint64) {
	d.t.Helper()
	for n := uint64(len(*d.ledger)); n <= seq; n++ {
		*d.ledger = append(*d.ledger, (*d.ledger)[n-1].next(rawEntries(n, n)[0].Raw))
	}
	if seq > d.state.Seq {
		mustAppend(d.t, d.segments, d.state.Seq+1, seq)
		d.state.Seq, d.state.Head = seq, (*d.ledger)[seq].hash
	}
}

func (d *disked) ack(seq uint64) {
	d.t.Helper()
	d.state.Acked, d.state.AckedHash = seq, (*d.ledger)[seq].hash
	d.segments.trim(1, seq)
}

// sink is a snapshot on its way to where raft keeps it; two are retained.
type sink struct {
	bytes.Buffer
	d *disked
}

func (s *sink) ID() string    { return "" }
func (s *sink) Cancel() error { return nil }
func (s *sink) Close() error  { return s.d.store(s.Bytes()) }

func (d *disked) path(n int) string {
	return filepath.Join(d.dir, "snapshots", fmt.Sprint(n), "state.bin")
}

func (d *disked) store(b []byte) error {
	d.snapshots++
	path := d.path(d.snapshots)
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, b, 0o600), os.RemoveAll(filepath.Dir(d.path(d.snapshots-2))))
}

func (d *disked) snapshot() error {
	s, err := d.Snapshot()
	if err != nil {
		return err
	}
	defer s.Release()
	return s.Persist(&sink{d: d})
}

// restore restores a snapshot that lies here, as a start does.
func (d *disked) restoreFrom(n int) error {
	f, err := os.Open(d.path(n))
	if err != nil {
		return err
	}
	return d.Restore(f)
}

// whole is a snapshot as another node is sent it. It checks the length that was said.
func (d *disked) whole(n int) ([]byte, error) {
	d.t.Helper()
	own, err := os.ReadFile(d.path(n))
	if err != nil {
		return nil, err
	}
	before, size, err := d.carried(bytes.NewReader(own))
	if err != nil || before == nil {
		return own, err
	}
	b, err := io.ReadAll(before)
	if err == nil && int64(len(b)) != size {
		d.t.Errorf("%d octets came before a snapshot, %d were said to", len(b), size)
	}
	return append(b, own...), errors.Join(err, before.Close())
}

func (d *disked) mustHold() {
	d.t.Helper()
	want := d.state.Acked + 1
	for _, seq := range readAll(d.t, d.segments, want) {
		if seq != want {
			d.t.Fatalf("entry %d in the place of %d", seq, want)
		}
		want++
	}
	if want <= d.state.Seq {
		d.t.Fatalf("the segments end at %d, the state at %d", want-1, d.state.Seq)
	}
}

// Whatever is written, acknowledged and trimmed between: each snapshot that is retained
// brings a node back, from its own segments, and any other node, which is sent the
// entries, empty or with some of its own.
func TestSnapshotsFindTheirEntries(t *testing.T) {
	for seed := range uint64(12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 0))
			ledger := []mark{{}}
			nodes := []*disked{newDisked(t, t.TempDir(), &ledger), newDisked(t, t.TempDir(), &ledger)}
			for range 60 {
				d, other := nodes[0], nodes[1]
				switch rng.IntN(8) {
				case 0, 1:
					d.write(d.state.Seq + 1 + rng.Uint64N(20))
				case 2:
					d.ack(d.state.Acked + rng.Uint64N(d.state.Seq-d.state.Acked+1))
				case 3:
					if err := d.snapshot(); err != nil {
						t.Fatal(err)
					}
				case 4: // a crash; the log leads on from either snapshot
					if d.snapshots == 0 {
						continue
					}
					seq, acked := d.state.Seq, d.state.Acked
					if err := d.segments.abandon(); err != nil {
						t.Fatal(err)
					}
					d.open()
					if err := d.restoreFrom(max(d.first, d.snapshots-rng.IntN(2))); err != nil {
						t.Fatal(err)
					}
					d.write(seq)
					d.ack(acked)
				case 5: // the other node lags, or is new
					if d.snapshots == 0 || d.named.end().seq < other.state.Seq || d.named.after.seq < other.state.Acked {
						continue
					}
					b, err := d.whole(d.snapshots)
					if err == nil {
						err = errors.Join(other.store(b), other.restoreFrom(other.snapshots))
						other.first = other.snapshots
					}
					if err != nil {
						t.Fatal(err)
					}
				default:
					slices.Reverse(nodes)
				}
				for _, d := range nodes {
					d.mustHold()
				}
			}
			for _, d := range nodes {
				if err := d.segments.close(); err != nil || d.segments.pins != 0 {
					t.Error(err, d.segments.pins)
				}
			}
		})
	}
}

// A node that was sent a snapshot starts from it until it has written its own, also when
// entries that came before it are acknowledged, and another epoch has begun.
func TestSentSnapshotOutlivesItsEpoch(t *testing.T) {
	ledger := []mark{{}}
	lead, sent := newDisked(t, t.TempDir(), &ledger), newDisked(t, t.TempDir(), &ledger)
	defer lead.segments.close()
	lead.write(60)
	if err := lead.snapshot(); err != nil {
		t.Fatal(err)
	}
	b, err := lead.whole(1)
	if err := errors.Join(err, sent.store(b), sent.restoreFrom(1)); err != nil {
		t.Fatal(err)
	}
	sent.ack(50)
	if err := errors.Join(sent.segments.append([]verify.RawEntry{{Epoch: 2, Seq: 1, Raw: []byte("begins")}}), sent.segments.close()); err != nil {
		t.Fatal(err)
	}
	sent.open()
	defer sent.segments.close()
	if err := sent.restoreFrom(1); err != nil {
		t.Fatal(err)
	}
	if err := sent.snapshot(); err != nil { // the log has not come to the acknowledgement yet
		t.Errorf("a snapshot of the ended epoch: %v", err)
	}
}

// What came before a snapshot is written once, not at each start: it stays in the segments as
// long as the snapshot does.
func TestSentEntriesAreWrittenOnce(t *testing.T) {
	ledger := []mark{{}}
	lead, sent := newDisked(t, t.TempDir(), &ledger), newDisked(t, t.TempDir(), &ledger)
	defer lead.segments.close()
	lead.write(60)
	if err := lead.snapshot(); err != nil {
		t.Fatal(err)
	}
	b, err := lead.whole(1)
	if err := errors.Join(err, sent.store(b), sent.restoreFrom(1)); err != nil {
		t.Fatal(err)
	}
	sent.ack(50)
	if err := sent.segments.close(); err != nil {
		t.Fatal(err)
	}
	sent.open()
	defer sent.segments.close()
	if err := sent.restoreFrom(1); err != nil || sent.segments.resets != 0 {
		t.Errorf("the segments were written anew: %v", err)
	}
}

// A peer that takes what it is sent too slowly does not keep acknowledged entries for ever.
func TestSlowPeerKeepsFewFiles(t *testing.T) {
	d := newDisked(t, t.TempDir(), &[]mark{{}})
	defer d.segments.close()
	d.write(60)
	if err := d.snapshot(); err != nil {
		t.Fatal(err)
	}
	f, err := os.Open(d.path(1))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	sending, _, err := d.carried(f)
	if err != nil {
		t.Fatal(err)
	}
	defer sending.Close()
	if _, err := io.ReadFull(sending, make([]byte, 200)); err != nil {
		t.Fatal(err)
	}
	for range 10 { // whose snapshots need no entries
		d.write(d.state.Seq + 1000)
		d.ack(d.state.Seq)
		if err := d.snapshot(); err != nil {
			t.Fatal(err)
		}
		d.ack(d.state.Seq)
	}
	if n := len(d.segments.files); n > 2*pinnedFiles {
		t.Errorf("%d files are kept", n)
	}
	if _, err := io.Copy(io.Discard, sending); !errors.Is(err, ErrTrimmed) || d.damage.Load() != nil {
		t.Errorf("the sending ends with %v, damage %v", err, d.damage.Load())
	}
}

// A snapshot that the disk does not give once keeps what it names until it is gone.
func TestSnapshotThatIsNotReadKeepsItsEntries(t *testing.T) {
	d := newDisked(t, t.TempDir(), &[]mark{{}})
	defer d.segments.close()
	for _, seq := range []uint64{20, 40} {
		d.write(seq)
	}
	if err := d.snapshot(); err != nil {
		t.Fatal(err)
	}
	away := d.path(1) + ".away"
	if err := errors.Join(os.Rename(d.path(1), away), os.Mkdir(d.path(1), 0o700)); err != nil {
		t.Fatal(err)
	}
	d.ack(30)
	if err := d.snapshot(); err != nil {
		t.Fatal(err)
	}
	d.ack(40)
	if err := errors.Join(os.Remove(d.path(1)), os.Rename(away, d.path(1)), d.restoreFrom(1)); err != nil {
		t.Fatal(err)
	}
}

// A snapshot has nothing of the entries: its length does not grow with what waits for the
// centre. Those it names are read back once.
func TestSnapshotHasNoEntries(t *testing.T) {
	d := newDisked(t, t.TempDir(), &[]mark{{}})
	defer d.segments.close()
	size := func() int {
		t.Helper()
		if err := d.snapshot(); err != nil {
			t.Fatal(err)
		}
		b, err := os.ReadFile(d.path(d.snapshots))
		if err != nil {
			t.Fatal(err)
		}
		return len(b)
	}
	empty := size()
	d.write(4 * markEach)
	if n := size() - empty; n > 6*40 {
		t.Errorf("%d entries add %d octets", 4*markEach, n)
	}
	if len(d.named.marks) != 4 {
		t.Errorf("%d marks of %d entries", len(d.named.marks), 4*markEach)
	}
	names, err := segmentFiles(d.segments.dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(names[0]); err != nil { // marked already: only a start looks at it again
		t.Fatal(err)
	}
	d.write(4*markEach + 1)
	size()
}

// What the segments lack or have otherwise than a snapshot names is refused by file, and
// nothing of it is touched.
func TestNamedEntriesThatAreDamaged(t *testing.T) {
	d := newDisked(t, t.TempDir(), &[]mark{{}})
	d.write(30)
	d.write(60)
	d.ack(10)
	if err := errors.Join(d.snapshot(), d.segments.close()); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(d.dir, "segments")
	whole := ledger(t, dir)
	files := func() (out []string) {
		names, err := segmentFiles(dir)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			b, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			out = append(out, name, string(b))
		}
		return out
	}
	for _, c := range []struct {
		name   string
		damage func(names []string) error
		says   string
	}{
		{"the newest is gone", func(n []string) error { return os.Remove(n[len(n)-1]) }, "it lacks entries"},
		{"the newest is cut off", func(n []string) error { return os.Truncate(n[len(n)-1], 100) }, "it lacks entries"},
		{"the newest has no whole frame", func(n []string) error { return os.Truncate(n[len(n)-1], 20) }, "it lacks entries"},
		{"all are gone", func([]string) error { return os.RemoveAll(dir) }, "it lacks entries 11 to 60"},
		{"the first is gone", func(n []string) error { return os.Remove(n[0]) }, "it lacks entries 11 to 60"},
	} {
		forge(t, dir, whole)
		names, err := segmentFiles(dir)
		if err == nil {
			err = c.damage(names)
		}
		if err != nil {
			t.Fatal(err)
		}
		before := files()
		d.open()
		err = d.restoreFrom(1)
		if !errors.Is(err, ErrDamaged) || !strings.Contains(fmt.Sprint(err), c.says) || !strings.Contains(fmt.Sprint(err), dir) {
			t.Errorf("%s: %v", c.name, err)
		}
		if err := d.segments.close(); err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(before, files()) {
			t.Errorf("%s: the files are others than before", c.name)
		}
	}
}

// A leader whose segment rots finds that as it sends it, and sends nothing wrong.
func TestDamagedEntriesAreNotSent(t *testing.T) {
	d := newDisked(t, t.TempDir(), &[]mark{{}})
	defer d.segments.close()
	d.write(60)
	if err := d.snapshot(); err != nil {
		t.Fatal(err)
	}
	f := d.segments.files[0]
	b, err := os.ReadFile(f.path)
	if err != nil {
		t.Fatal(err)
	}
	b[f.size-1] ^= 1
	if err := os.WriteFile(f.path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := d.whole(1); !errors.Is(err, ErrDamaged) || d.damage.Load() == nil {
		t.Errorf("sent: %v", err)
	}
}

// A snapshot that does not end where it should is refused, wherever it is cut off, with
// and without entries before it.
func TestSnapshotCutOffIsRefused(t *testing.T) {
	d := newDisked(t, t.TempDir(), &[]mark{{}})
	defer d.segments.close()
	d.write(20)
	if err := d.snapshot(); err != nil {
		t.Fatal(err)
	}
	own, err := os.ReadFile(d.path(1))
	if err != nil {
		t.Fatal(err)
	}
	sent, err := d.whole(1)
	if err != nil {
		t.Fatal(err)
	}
	read := func(b []byte) error {
		from := bufio.NewReader(bytes.NewReader(b))
		_, err := readCarried(from, d.segments.ring, func(*header, []verify.RawEntry) error { return nil })
		if err != nil {
			return err
		}
		h, err := readHeader(from, d.segments.ring)
		if err == nil {
			_, err = readState(from, d.segments.ring, &h.named)
		}
		return err
	}
	for _, b := range [][]byte{own, sent} {
		for n := range b {
			if err := read(b[:n]); !errors.Is(err, errSnapshot) {
				t.Fatalf("cut off at octet %d of %d: %v", n, len(b), err)
			}
		}
		if err := read(b); err != nil {
			t.Fatal(err)
		}
		if err := read(append(bytes.Clone(b), 0)); !errors.Is(err, errSnapshot) {
			t.Fatalf("with more behind its end: %v", err)
		}
	}
	old := append([]byte("MSNP\x02"), own[5:]...)
	if err := read(old); !errors.Is(err, errSnapshot) || !strings.Contains(err.Error(), "another build") {
		t.Errorf("of an earlier build: %v", err)
	}
}

// BenchmarkBacklog is what an entry that waits for the centre costs the first snapshot
// that names it, and each start.
func BenchmarkBacklog(b *testing.B) {
	const each = 2000 // entries to a frame
	d := newDisked(b, b.TempDir(), &[]mark{{}})
	defer d.segments.close()
	d.segments.maxSize = 8 << 20
	var head mark
	for range b.N/each + 1 {
		entries := make([]verify.RawEntry, each)
		for i := range entries {
			raw := binary.BigEndian.AppendUint64(make([]byte, 250), head.seq)
			entries[i], head = verify.RawEntry{Epoch: 1, Seq: head.seq + 1, Raw: raw}, head.next(raw)
		}
		if err := d.segments.append(entries); err != nil {
			b.Fatal(err)
		}
	}
	d.state.Seq, d.state.Head = head.seq, head.hash
	b.ResetTimer()
	if err := d.snapshot(); err != nil {
		b.Fatal(err)
	}
	named := b.Elapsed()
	if err := d.restoreFrom(1); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(float64(named.Nanoseconds())/float64(b.N), "ns/named")
	b.ReportMetric(float64((b.Elapsed()-named).Nanoseconds())/float64(b.N), "ns/started")
}

func FuzzDecodeNamed(f *testing.F) {
	n := named{epoch: 2, after: mark{7, journal.Hash{1}}, marks: []mark{{9, journal.Hash{2}}, {1033, journal.Hash{3}}}}
	f.Add(n.encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		n, err := decodeNamed(b)
		if err != nil {
			return
		}
		if !bytes.Equal(n.encode(), b) {
			t.Error("two encodings of the same")
		}
		if !slices.IsSortedFunc(n.marks, func(a, b mark) int { return cmp.Compare(a.seq, b.seq) }) {
			t.Error("marks out of order")
		}
	})
}
