package year

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/edge/uplink"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
	"meridian/replication/link"
)

// region is one state machine behind the real uplink, for which it is the log.
type region struct {
	w       *world
	name    string
	state   *fsm.State
	entries []verify.RawEntry
	up      *uplink.Uplink
	offline time.Time // since when; zero while it is connected
	record  time.Time // the start of the last usage record that the centre has taken
}

func newRegion(w *world, name string) *region {
	r := &region{w: w, name: name, state: fsm.New()}
	r.up = uplink.New(name, name+"-1", "test", r, func() uint64 { return 1 }, w.now, slog.New(slog.DiscardHandler))
	r.apply(&command.Configure{Region: name, Policy: command.DefaultPolicy(), Level: command.Level})
	r.tick()
	r.connect()
	return r
}

func (r *region) apply(c command.Command) command.Result {
	res := r.state.Apply(c)
	r.entries = append(r.entries, r.state.TakeEntries()...)
	return res
}

func (r *region) Do(_ context.Context, c command.Command) (command.Result, error) {
	return r.apply(c), nil
}

func (r *region) View(fn func(*fsm.State)) { fn(r.state) }

func (r *region) Changed() <-chan struct{} { return nil }

func (r *region) Entries(after uint64, hash journal.Hash, most, _ int) ([]verify.RawEntry, journal.Hash, error) {
	list := r.entries[after:]
	list = list[:min(len(list), most)]
	for _, e := range list {
		hash = journal.Chain(hash, e.Raw)
	}
	return list, hash, nil
}

// HashAt knows the last acknowledged entry only, because no acknowledgement is lost here.
func (r *region) HashAt(uint64) (journal.Hash, error) { return r.state.AckedHash, nil }

func (r *region) nas() string { return "nas-" + r.name }

func (r *region) tick() {
	r.apply(&command.Tick{Clocks: []int64{r.w.now().Truncate(time.Second).UnixMicro()}})
}

func (r *region) connect() {
	w, hello := r.w, r.up.Hello()
	hello.ProtocolVersion = link.ProtocolVersion
	welcome, refused, err := w.Env.Core.Regions.Hello(w.t.Context(), r.name, hello)
	if err != nil || refused != nil {
		w.t.Fatalf("%s cannot connect: %v, %v", r.name, err, refused)
	}
	w.must(r.up.Welcome(w.t.Context(), welcome))
	w.must(r.up.SetMode(w.t.Context(), command.Connected))
	r.offline = time.Time{}
}

func (r *region) disconnect() {
	r.w.must(r.up.SetMode(r.w.t.Context(), command.Isolated))
	r.offline = r.w.now()
}

// send passes the new entries and the wanted totals to the centre.
func (r *region) send() {
	w, ctx := r.w, r.w.t.Context()
	for r.state.Acked < r.state.Seq {
		batch, err := r.up.Entries(ctx, r.state.Acked, 1000, 1<<20)
		w.must(err)
		batch.Term, batch.Node = 1, r.name+"-1"
		ack, refused, err := w.Env.Core.Regions.Ingest(ctx, r.name, batch)
		if err != nil || refused != nil {
			w.t.Fatalf("the centre does not take the entries of %s: %v, %v", r.name, err, refused)
		}
		w.must(r.up.Acked(ctx, ack))
		for _, raw := range batch.Entries {
			e, err := journal.DecodeEntry(raw)
			w.must(err)
			w.count(r, &e)
		}
	}
	ended, cancel := context.WithCancel(ctx) // so that Wanted does not wait
	cancel()
	if wanted, err := r.up.Wanted(ended); err == nil {
		w.must(w.Env.Core.Regions.Wanted(ctx, r.name, wanted))
	}
}

// receive applies the next rows of the feed, and reports whether there were any.
func (r *region) receive() bool {
	w := r.w
	rows, err := w.Env.Core.Regions.Feed(w.t.Context(), r.name, r.state.FeedVersion, 1000)
	w.must(err)
	w.must(r.up.Feed(w.t.Context(), rows))
	w.must(r.up.FeedBlocked())
	return len(rows) > 0
}

// report is the region's answer to an audit.
func (r *region) report() verify.EdgeReport {
	out := r.state.Report()
	out.Node, out.Index, out.Entries = r.name+"-1", r.state.Seq, r.entries[r.state.Acked:]
	out.OverrunBound = -1 // it holds for a NAS that reports every minute
	return out
}

// session is a subscriber's evening online.
type session struct {
	region     *region
	login, id  string
	start      int64
	last       int    // the time of the evening at which it stops
	used, most uint64 // octets
	rate       uint64 // the most octets between two reports
}

// dial opens a session, or returns nil if no region admits the subscriber.
func (w *world) dial(a *account, last int) *session {
	for _, r := range w.regions {
		login := r.state.FindLogin(a.id, r.nas(), "")
		if login.Reason != command.ReasonNone {
			continue
		}
		s := &session{region: r, login: a.id, id: a.id + w.now().Format("-0102-1504"), start: w.now().Unix(), last: last, most: 1 << 40, rate: 1_500_000_000}
		if a.overruns {
			s.rate *= 5
		}
		if login.MustReserve {
			res := r.apply(&command.Reserve{NAS: r.nas(), Key: fsm.ReserveKey(r.nas(), s.id, "", "", a.id), SessionID: s.id, Login: a.id})
			if res.Code != command.OK {
				return nil
			}
			if res.LimitUnits > 0 && !a.overruns {
				s.most = uint64(res.LimitUnits)
			}
		}
		w.account(s, command.Start)
		return s
	}
	return nil
}

func (w *world) account(s *session, status command.Status) {
	now := w.now().Unix()
	res := s.region.apply(&command.Accounting{
		NAS: s.region.nas(), SessionID: s.id, Login: s.login, Status: status, Event: now, Seconds: now - s.start,
		Out: s.used, Giga: true,
	})
	if res.Code != command.OK && res.Code != command.Repeated {
		w.t.Fatalf("the report of session %s got %+v", s.id, res)
	}
}

// evening runs sessions across midnight in both time zones. The regions tick at each of those midnights.
func (w *world) evening(day time.Time) {
	minutes := []int{-160, -120, -90, -60, -30, 0, 20}
	var open []*session
	for i, m := range minutes {
		w.advance(day.AddDate(0, 0, 1).Add(time.Duration(m) * time.Minute))
		var still []*session
		for _, s := range open {
			s.used = min(s.used+w.rng.Uint64N(s.rate), s.most)
			if i == s.last {
				w.account(s, command.Stop)
				continue
			}
			w.account(s, command.Interim)
			still = append(still, s)
		}
		open = still
		for n := 0; n < len(w.accounts)/100+1 && i+1 < len(minutes); n++ {
			a := pick(w, w.accounts)
			if slices.ContainsFunc(open, func(s *session) bool { return s.login == a.id }) {
				continue
			}
			if s := w.dial(a, i+1+w.rng.IntN(len(minutes)-i-1)); s != nil {
				open = append(open, s)
			}
		}
	}
	for _, r := range w.regions {
		var done []command.EffectResult
		for _, e := range r.state.Effects(fsm.MaxEffects) {
			done = append(done, command.EffectResult{ID: e.ID, Outcome: command.EffectNoSession})
		}
		r.apply(&command.EffectsDone{Done: done})
	}
}
