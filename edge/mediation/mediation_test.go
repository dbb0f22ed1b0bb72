package mediation

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/format/cdr"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/pure/tariff"
	"meridian/replication/seal"
)

const (
	began   = 1_801_476_000 // 2027-02-01 10:00 UTC
	granted = 1000 * money.Micro
	mapping = `"columns":{"id":"1","subscriber":"2","called":"3","start":"4","seconds":"5"}`
)

// region is a state machine with a clock that tests move. A second of a call to +49 costs one micro-unit.
type region struct {
	*testing.T
	state *fsm.State
	rows  uint64
	lose  error // the proposer gets this in place of the result
}

func (r *region) View(fn func(*fsm.State)) { fn(r.state) }

func (r *region) Propose(c command.Command, done func(command.Result, error)) {
	done(r.state.Apply(c), r.lose)
}

func (r *region) must(err error) {
	if r.Helper(); err != nil {
		r.Fatal(err)
	}
}

func (r *region) put(kind feed.Kind, id string, entity any) {
	body, err := feed.Encode(entity)
	r.must(err)
	r.rows++
	r.state.Apply(&command.Feed{Rows: []feed.Row{{Number: r.rows, Kind: kind, ID: id, Version: r.rows, Body: body}}})
}

func (r *region) set(kind feed.SettingKind, key, value string) {
	ref := feed.SettingRef{Kind: kind, Region: "north", Key: key}
	r.put(feed.KindOperator, ref.ID(), ref.Row(value))
}

func (r *region) at(hours int64) {
	r.state.Apply(&command.Tick{Clocks: []int64{(began + hours*3600) * 1e6}})
}

// newRegion has run for 26 hours, with ann, surfer, and whatever else was there from the start.
func newRegion(t *testing.T, start ...func(*region)) *region {
	r := &region{T: t, state: fsm.New()}
	r.state.Apply(&command.Configure{Region: "north", Policy: command.DefaultPolicy(), Level: command.Level})
	r.at(-24)
	r.state.Apply(&command.OpenEpoch{Epoch: 1})
	calls := []tariff.Usage{{Name: "calls", Unit: tariff.Seconds, Destinations: []tariff.Destination{{Zone: "home", Prefixes: []string{"+49"}}},
		Rates: []tariff.Rate{{Zone: "home", Price: tariff.Price{Amount: 1, Per: 1}}}}}
	r.put(feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 1, Granted: granted})
	for login, usage := range map[string][]tariff.Usage{"ann": calls, "surfer": tariff.PerUnit(tariff.Bytes, 1, 1000)} {
		r.put(feed.KindOffering, feed.OfferingKey(login, 1),
			&tariff.Offering{ID: login, Version: 1, Name: login, Currency: "EUR", Service: "main", Usage: usage,
				Reservation: tariff.Reservation{Quota: 600, TTLSeconds: 600},
				Profile:     tariff.Profile{SessionLimit: 1, InterimSeconds: 60}, Overrun: tariff.Owed})
		r.put(feed.KindSubscription, login, &feed.Subscription{ID: login, Account: "a", Login: login, Offering: login})
	}
	r.set(cdr.Kind, "pbx", `{"format":"csv","zone":"UTC",`+mapping+`}`)
	for _, add := range start {
		add(r)
	}
	r.at(2)
	return r
}

func (r *region) node() *Importer {
	ring, err := seal.NewRing([]seal.Key{{ID: 1, Bytes: [32]byte{1}}, {ID: 2, Bytes: [32]byte{2}}})
	r.must(err)
	dir := r.TempDir()
	return New(Config{Dir: dir, StateFile: filepath.Join(dir, "state"), Ring: ring, Log: r,
		Meta: func() command.Meta { return command.Meta{} }, Ready: func(context.Context) error { return nil }})
}

func (r *region) spent(want int64) {
	if r.Helper(); granted-r.state.Account("a")[0].Available != want {
		r.Fatalf("%d are spent, want %d", granted-r.state.Account("a")[0].Available, want)
	}
}

func (r *region) upload(m *Importer, file string, want cdr.Counts) {
	r.Helper()
	if got, err := m.Upload(r.Context(), cdr.Upload{NAS: "pbx", Name: "f", Content: []byte(file)}, "nina"); err != nil || got.Counts != want {
		r.Fatalf("%+v, %v; want %+v; the queue has %+v", got.Counts, err, want, m.Queue(cdr.Selection{}))
	}
}

func call(id, who string, seconds int) string {
	return fmt.Sprintf("%s,%s,004930123,2027-02-01 10:00:00,%d\n", id, who, seconds)
}

func TestARecordIsChargedOnce(t *testing.T) {
	r := newRegion(t)
	file := call("1", "ann", 100) + call("", "ann", 20) + call("1", "ann", 100)
	r.upload(r.node(), file, cdr.Counts{Charged: 2, Repeated: 1})

	r.lose, file = errors.New("the leader died"), file+call("2", "ann", 3)
	if _, err := r.node().Upload(t.Context(), cdr.Upload{NAS: "pbx", Name: "f", Content: []byte(file)}, ""); !errors.Is(err, ErrUnavailable) {
		t.Fatal(err)
	}
	r.lose = nil
	for _, hours := range []int64{2, 4, 167} { // as sessions, then as tombstones
		r.at(hours)
		r.upload(r.node(), file, cdr.Counts{Repeated: 4})
	}
	r.set(cdr.Kind, "pbx", `{"format":"csv","zone":"America/New_York",`+mapping+`}`)
	r.upload(r.node(), file, cdr.Counts{Errors: 4})

	r.at(200)
	r.at(201)
	r.upload(r.node(), file, cdr.Counts{TooOld: 4})
	longer := command.DefaultPolicy()
	longer.TombstoneLife *= 4
	r.state.Apply(&command.SetPolicy{Policy: longer})
	r.upload(r.node(), file, cdr.Counts{TooOld: 4})
	r.spent(123)
}

func TestBadRowsAreCorrectedAndReplayed(t *testing.T) {
	r := newRegion(t)
	m := r.node()
	file := call("1", "ann", 1) + call("1", "ann", 7) + call("2", "+4915100", 20) + call("3", "surfer", 7) + call("4", "ann", 80000) +
		"5,ann,+331234,2027-02-01 10:00:00,7\n,ann,+4930,noon,300\nnonsense\n"
	r.upload(m, file, cdr.Counts{Charged: 1, Errors: 7})

	r.must(m.cfg.Ring.SealWith(3 - m.cfg.Ring.Sealing()))
	m.Scan(t.Context())
	m.cfg.Ring.Keep(nil)
	m = New(m.cfg) // a restart after a key rotation
	var codes []string
	for _, row := range m.Queue(cdr.Selection{}) {
		codes = append(codes, row.Problem.Code)
	}
	if fmt.Sprint(codes) != "[conflict unknown no_service future destination invalid malformed]" || m.Problem() == nil {
		t.Fatalf("the queue has %v: %v", codes, m.Problem())
	}

	replay := func(in cdr.Replay, want cdr.Counts) {
		t.Helper()
		if got, err := m.Replay(t.Context(), in); err != nil || got.Counts != want {
			t.Fatalf("%+v, %v; want %+v", got, err, want)
		}
	}
	r.set(loginrule.KindIdentifier, loginrule.Identifier{Type: loginrule.MSISDN, Value: "4915100"}.Key(), `"ann"`)
	replay(cdr.Replay{}, cdr.Counts{Charged: 1, Errors: 6})
	noon := cdr.Selection{ID: m.Queue(cdr.Selection{Code: cdr.Invalid})[0].ID}
	replay(cdr.Replay{Selection: noon, Values: map[string]string{cdr.Start: "2007-02-01 11:00"}}, cdr.Counts{Errors: 1})
	replay(cdr.Replay{Selection: noon, Values: map[string]string{cdr.Start: "2027-02-01 11:00"}}, cdr.Counts{Charged: 1})
	if n, err := m.Discard(cdr.Discard{All: true}); n != 5 || err != nil || m.Problem() != nil {
		t.Fatal(n, err, m.Problem())
	}
	r.upload(m, file, cdr.Counts{Repeated: 3, Skipped: 5})
	r.upload(r.node(), strings.Replace(file, "noon", "01.02.2027 11:00", 1), cdr.Counts{Repeated: 3, Errors: 5})
	r.spent(321)

	r.must(os.WriteFile(m.cfg.StateFile, []byte("damaged"), 0o600))
	if _, err := New(m.cfg).Replay(t.Context(), cdr.Replay{}); !errors.Is(err, ErrUnavailable) {
		t.Errorf("with a damaged state: %v", err)
	}
}

func TestAMalformedRowIsEnteredByHand(t *testing.T) {
	r := newRegion(t)
	r.set(cdr.Kind, "pbx", `{"format":"asterisk","zone":"UTC"}`)
	m := r.node()
	r.upload(m, `"","ann","+4930123"`, cdr.Counts{Errors: 1})
	_, err := m.Replay(t.Context(), cdr.Replay{Selection: cdr.Selection{ID: m.Queue(cdr.Selection{})[0].ID},
		Values: map[string]string{cdr.Start: "2027-02-01 10:00", cdr.Seconds: "9"}})
	r.must(err)
	r.spent(9)
}

func TestAFullQueueStopsTheFile(t *testing.T) {
	r := newRegion(t)
	m := r.node()
	var file []byte
	for i := range MaxQueue + 1 {
		file = fmt.Appendln(file, i)
	}
	if got, err := m.Upload(t.Context(), cdr.Upload{NAS: "pbx", Name: "f", Content: file}, ""); got.Errors != MaxQueue || !errors.Is(err, ErrUnavailable) {
		t.Fatal(got, err)
	}
}

func TestDataRecordsByIMSI(t *testing.T) {
	r := newRegion(t, func(r *region) {
		r.set(loginrule.KindIdentifier, loginrule.Identifier{Type: loginrule.IMSI, Value: "001010000000001"}.Key(), `"surfer"`)
	})
	r.set(cdr.Kind, "pbx", `{"format":"csv","zone":"UTC","columns":{"subscriber":"imsi","start":"opened","seconds":"duration","bytes_down":"down"}}`)
	const file = "IMSI;Opened;Duration;Down\n001010000000001;20270201100000;600;5000000000\n001010000000001;20270201101000;0;7000\n"
	r.upload(r.node(), file, cdr.Counts{Charged: 2})
	r.at(5)
	r.upload(r.node(), file, cdr.Counts{Repeated: 2})
	r.spent(5_000_007)
}

func TestAWatchedFileGrowsAndIsRotated(t *testing.T) {
	for _, header := range []string{"", "a,b,c,d,e\n"} {
		r := newRegion(t)
		if header != "" {
			r.set(cdr.Kind, "pbx", `{"format":"csv","zone":"UTC",`+strings.NewReplacer("1", "a", "2", "b", "3", "c", "4", "d", "5", "e").Replace(mapping)+`}`)
		}
		m := r.node()
		m.Scan(t.Context())
		path := filepath.Join(m.Status().Sources[0].Folder, "Master.csv")
		write := func(text string, spent int64) {
			t.Helper()
			r.must(os.WriteFile(path, []byte(header+text), 0o600))
			m = New(m.cfg)
			m.Scan(t.Context())
			r.spent(spent)
		}
		first, second := call("1", "ann", 1), call("2", "ann", 20)
		write(first, 1)
		write(first+strings.TrimSuffix(second, "0\n"), 1)
		write(first+second, 21)
		if got := m.Status().Files[0].Counts; got != (cdr.Counts{Charged: 2}) {
			t.Errorf("the grown file has %+v", got)
		}
		r.must(os.Rename(path, path+".1"))
		write(call("3", "ann", 300)+second+first, 321)
		write(strings.TrimSpace(call("4", "ann", 4000)), 321)
		r.must(os.Chtimes(path, time.Time{}, time.Now().Add(-2*quietAfter)))
		m.Scan(t.Context())
		r.spent(4321)
		r.must(m.Problem())

		r.must(os.WriteFile(path+".gz", []byte("\x1f\x8b\n"), 0o600))
		if m.Scan(t.Context()); m.Problem() == nil || !strings.Contains(m.Status().Problem, "unpack") {
			t.Errorf("a packed file: %+v", m.Status())
		}
		r.must(os.Remove(path + ".gz"))
		m.Scan(t.Context())
		r.must(m.Problem())
	}
}
