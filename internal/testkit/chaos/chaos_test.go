package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
	"meridian/internal/testkit/sim/history"
)

// What differs between the short version, which is part of every test run, and the
// long one.
type plan struct {
	story    time.Duration // how long faults are injected, at least: until every kind had its turn
	least    int           // faults of an episode: from this up to three
	quiet    time.Duration // time between two quiet points
	sessions int
	hold     func(*rand.Rand, []fault) time.Duration // how long an episode lasts
	rest     func(*rand.Rand) time.Duration          // between two
	audit    time.Duration                           // between two reads of the whole region
}

func between(rng *rand.Rand, low, high time.Duration) time.Duration {
	return low + time.Duration(rng.Int64N(int64(high-low)))
}

func short() plan {
	return plan{
		story: 30 * time.Second, least: 2, quiet: 18 * time.Second, sessions: 90, audit: 1500 * time.Millisecond,
		hold: func(rng *rand.Rand, _ []fault) time.Duration { return between(rng, time.Second, 2500*time.Millisecond) },
		rest: func(rng *rand.Rand) time.Duration { return between(rng, 300*time.Millisecond, time.Second) },
	}
}

// long holds most episodes for some seconds; for half a minute those that stop a process, and one
// in five of the others.
func long(minutes float64) plan {
	p := short()
	p.story, p.least = time.Duration(minutes*float64(time.Minute)), 1
	p.quiet, p.sessions, p.audit = time.Minute, 150, 4*time.Second
	p.hold = func(rng *rand.Rand, list []fault) time.Duration {
		if rng.IntN(5) == 0 || slices.ContainsFunc(list, func(f fault) bool { return strings.HasPrefix(f.name, "stop ") }) {
			return 30 * time.Second
		}
		return between(rng, 2*time.Second, 9*time.Second)
	}
	p.rest = func(rng *rand.Rand) time.Duration { return between(rng, 500*time.Millisecond, 4*time.Second) }
	return p
}

// TestChaos breaks things for as long as it was told, then counts.
func TestChaos(t *testing.T) {
	p := short()
	if *minutes > 0 {
		p = long(*minutes)
	}
	seed := *seedFlag
	if seed == 0 {
		seed = uint64(time.Now().UnixNano()) % 1_000_000
	}
	tell(t, seed, p)
}

// deck deals every kind of fault before one comes again, sometimes two or three
// together, each of another group.
type deck struct {
	rng    *rand.Rand
	left   []fault
	rounds int // how often all were dealt
}

func (d *deck) next(least int) []fault {
	if len(d.left) == 0 {
		d.left = faults()
		d.rng.Shuffle(len(d.left), func(i, j int) { d.left[i], d.left[j] = d.left[j], d.left[i] })
	}
	var out []fault
	for want := least + d.rng.IntN(4-least); len(out) < want; {
		i := slices.IndexFunc(d.left, func(f fault) bool {
			return !slices.ContainsFunc(out, func(o fault) bool { return o.group == f.group || o.group == alone || f.group == alone })
		})
		if i < 0 {
			break
		}
		out = append(out, d.left[i])
		d.left = slices.Delete(d.left, i, i+1)
	}
	if len(d.left) == 0 {
		d.rounds++
	}
	slices.SortStableFunc(out, func(a, b fault) int { return cmp.Compare(rank(a), rank(b)) })
	return out
}

// rank orders the faults of an episode, so that each is felt: nothing passes a line behind
// which all is dead, and a dead node cannot be told what else to suffer.
func rank(f fault) int { return slices.Index([]string{"net", "centre", "node"}, f.group) }

// tell runs one story and judges it.
func tell(t *testing.T, seed uint64, p plan) {
	t.Helper()
	dir, err := os.MkdirTemp("", "meridian-chaos-")
	if err != nil {
		t.Fatal(err)
	}
	replay := fmt.Sprintf("make chaos SEED=%d MINUTES=%g", seed, *minutes)
	if *minutes == 0 {
		replay = fmt.Sprintf("go test ./internal/testkit/chaos -count=1 -v -run '^%s$' -seed %d", t.Name(), seed)
	}
	fmt.Printf("chaos: seed %d; the same again: %s\n", seed, replay)
	w := newWorld(t, dir, seed)
	t.Cleanup(func() {
		if err := w.close(); err != nil && !t.Failed() {
			t.Errorf("the end: %v", err)
		}
		if t.Failed() || *keep {
			w.keepData()
			t.Logf("seed %d; the same again: %s\nfaults by time, logs and data are kept in %s", seed, replay, dir)
			return
		}
		if err := errors.Join(unix.Unmount(w.nodeDir(smallDisk), 0), os.RemoveAll(dir)); err != nil {
			t.Error(err)
		}
	})
	rng := rand.New(rand.NewPCG(seed, 0))
	s := &story{world: w, plan: p, rng: rng, deck: deck{rng: rng}, done: map[string]int{}, history: &history.Recorder{}}
	if err := s.run(seed); err != nil {
		t.Fatal(err)
	}
}

// story is one run.
type story struct {
	*world
	plan    plan
	rng     *rand.Rand
	deck    deck
	done    map[string]int // how often each fault was done
	load    *load
	clerks  *clerks
	history *history.Recorder
	alone   bool // the witness tells what was answered without the centre
}

func (s *story) run(seed uint64) error {
	if err := s.converged(60 * time.Second); err != nil {
		return err
	}
	var err error
	if s.load, err = newLoad(s.world, seed, s.plan.sessions, s.history); err != nil {
		return err
	}
	s.clerks = newClerks(s.world, seed, s.plan.audit, s.history)
	began := time.Now()
	err = s.episodes(began.Add(s.plan.story))
	if err == nil {
		err = s.autonomous()
	}
	if err == nil {
		err = s.quietPoint()
	}
	took := time.Since(began)
	err = errors.Join(err, s.load.stop(), s.clerks.stop())
	s.log("faults, each felt: %s", s.tally())
	s.log("service: %s", s.load.facts(took))
	s.log("centre: %d payments and %d orders answered, %d ended without an answer; %d audits read, %s returned by the region",
		s.clerks.deposit.Load(), s.clerks.placed.Load(), s.clerks.open.Load(), s.clerks.audits.Load(), money.Amount(s.clerks.back.Load()))
	if err == nil && s.clerks.back.Load() == 0 {
		err = errors.New("no audit saw a lease shrink: the histories say nothing of claims")
	}
	if err == nil {
		err = s.judge()
	}
	return errors.Join(err, s.linearizable(), s.crashed())
}

// episodes injects and heals until the time is over.
func (s *story) episodes(end time.Time) error {
	quiet := time.Now().Add(s.plan.quiet)
	over := func() bool { return time.Now().After(end) && s.deck.rounds > 0 }
	for !over() {
		list := s.deck.next(s.plan.least)
		if err := s.episode(list, s.plan.hold(s.rng, list)); err != nil {
			return err
		}
		if err := errors.Join(s.crashed(), s.load.err()); err != nil {
			return err
		}
		if time.Now().After(quiet) && !over() {
			if err := s.quietPoint(); err != nil {
				return err
			}
			quiet = time.Now().Add(s.plan.quiet)
		}
		s.load.idle(s.plan.rest(s.rng))
	}
	return nil
}

// episode does harm, lets it be for a while and heals it, the last first.
func (s *story) episode(list []fault, hold time.Duration) error {
	var heals []func() error
	var failed error
	if list[0].group == alone {
		if err := s.converged(90 * time.Second); err != nil {
			return err
		}
	}
	for i, f := range list {
		heal, err := s.inflict(f)
		if heal != nil {
			heals = append(heals, heal)
		}
		if err != nil {
			failed = fmt.Errorf("%s: %w", f.name, err)
			break
		}
		if i+1 < len(list) {
			s.load.idle(between(s.rng, 0, time.Second))
		}
	}
	if failed == nil {
		s.load.idle(hold)
	}
	for i := len(heals) - 1; i >= 0; i-- {
		if err := heals[i](); err != nil {
			failed = errors.Join(failed, fmt.Errorf("heal %s: %w", list[i].name, err))
		}
	}
	s.log("healed")
	return failed
}

// autonomous takes away the line to the centre, the centre and the leader, one after the
// other, while all else is well: V8 judges what the witness tells of these phases.
func (s *story) autonomous() error {
	s.alone = true
	for _, c := range []struct {
		phase string
		harm  func() (string, func() error, error)
	}{
		{verify.PhaseLinkCut, s.cutCentre},
		{verify.PhaseCentreKilled, s.killCentre},
		{verify.PhaseLeaderKilled, func() (string, func() error, error) { return s.killNode(s.aLeader()) }},
	} {
		if err := errors.Join(s.converged(90*time.Second), s.load.phase(c.phase)); err != nil {
			return err
		}
		what, heal, err := c.harm()
		if err != nil {
			return fmt.Errorf("%s: %w", c.phase, err)
		}
		s.log("%s: %s", c.phase, what)
		acked, accepts := s.load.acked.Load()+200, s.load.accepts.Load()+20
		err = s.eventually(60*time.Second, func(context.Context) error {
			if a, b := acked-s.load.acked.Load(), accepts-s.load.accepts.Load(); a > 0 || b > 0 {
				return fmt.Errorf("%s: %d reports and %d logins lack", c.phase, a, b)
			}
			return nil
		})
		if err = errors.Join(err, s.load.phase("online"), heal()); err != nil {
			return err
		}
	}
	return nil
}

// quietPoint lets the system come to rest under no load and has it verified.
func (s *story) quietPoint() error {
	if err := s.converged(90 * time.Second); err != nil {
		return err
	}
	s.clerks.pause()
	defer s.clerks.resume()
	err := s.load.pause()
	defer s.load.resume()
	if err != nil {
		return err
	}
	return s.judge()
}

// judge waits until nothing is on its way and runs `meridian verify`.
func (s *story) judge() error {
	if err := s.converged(90 * time.Second); err != nil {
		return err
	}
	if err := s.eventually(60*time.Second, s.clerks.settled); err != nil {
		return err
	}
	if err := s.drained(90 * time.Second); err != nil {
		return err
	}
	found, err := s.verify(s.load.witness())
	if err != nil {
		return err
	}
	var ids []string
	for _, f := range found {
		ids = append(ids, f.ID)
		if !f.OK || f.Checked == 0 && (f.ID != "V8" || s.alone) {
			err = errors.Join(err, fmt.Errorf("%s: ok %v, checked %d: %s", f.ID, f.OK, f.Checked, f.Detail))
		}
	}
	if want := "V1 V2 V3 V4 V5 V6 V7 V8 V9 P1 I1 I6 I7 I8"; strings.Join(ids, " ") != want {
		err = errors.Join(err, fmt.Errorf("verify found %v, want %s", ids, want))
	}
	if err == nil {
		s.log("verified: %s", found[2].Detail)
	}
	return err
}

// converged waits until all is up, one node leads, all have what it has, and the
// region is in touch with the centre.
func (s *story) converged(within time.Duration) error {
	began := time.Now()
	err := s.eventually(within, func(ctx context.Context) error {
		if err := s.crashed(); err != nil {
			return err
		}
		leader, at := s.leader(ctx)
		if leader == 0 {
			return errors.New("no node leads")
		}
		if !at.LinkConnected {
			return fmt.Errorf("%s leads and is not in touch with the centre: %s", name(leader), at.LinkCause)
		}
		for n := 1; n <= nodes; n++ {
			v, err := s.status(ctx, n)
			switch {
			case err != nil:
				return fmt.Errorf("%s: %w", name(n), err)
			case v.Parted != "":
				return fmt.Errorf("%s parted: %s", name(n), v.Parted)
			case v.Applied < at.Applied:
				return fmt.Errorf("%s has applied %d of %d", name(n), v.Applied, at.Applied)
			}
		}
		return s.http.get(ctx, centreAddr+":8080", "/readyz", nil)
	})
	if err == nil {
		s.log("converged after %.2f s", time.Since(began).Seconds())
	}
	return err
}

// drained cuts what was used and waits until the centre has every entry and every
// node every row of the feed.
func (s *story) drained(within time.Duration) error {
	still := 0
	var before [nodes + 1]uint64
	return s.eventually(within, func(ctx context.Context) error {
		leader, _ := s.leader(ctx)
		if leader == 0 {
			return errors.New("no node leads")
		}
		if err := s.http.do(ctx, "POST", nodeAddr(leader)+":8090", "/v1/cut", "", nil, nil); err != nil {
			return err
		}
		var now [nodes + 1]uint64
		for n := 1; n <= nodes; n++ {
			v, err := s.status(ctx, n)
			if err != nil {
				return err
			}
			if v.Backlog > 0 {
				still = 0
				return fmt.Errorf("%s: %d entries wait for the centre: %+v", name(n), v.Backlog, v)
			}
			now[n] = v.FeedVersion
		}
		if now != before || now[1] != now[2] || now[1] != now[3] {
			before, still = now, 0
			return errors.New("the feed still moves")
		}
		if still++; still < 6 {
			return errors.New("rows may still come")
		}
		return nil
	})
}

// linearizable judges what clients did and saw.
func (s *story) linearizable() error {
	ops := s.history.Operations()
	began := time.Now()
	res, err := history.Check(rules(), ops, time.Minute)
	if err != nil {
		return err
	}
	if len(res.Undecided) > 0 {
		return fmt.Errorf("histories of %v could not be decided in time: %d operations, %d without an answer", res.Undecided, res.Operations, res.Unknown)
	}
	s.log("linearizable: %d operations on %d accounts, %d of them without an answer; judged in %.2f s", res.Operations, res.Accounts, res.Unknown, time.Since(began).Seconds())
	return nil
}

// keepData copies what lies on the small file system, which ends with this process.
func (w *world) keepData() {
	dir := w.nodeDir(smallDisk)
	if err := run("cp", "-a", dir, dir+".kept"); err != nil {
		w.t.Log(err)
	}
}
