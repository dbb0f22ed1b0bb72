package bench

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/local/plant"
	"meridian/radius/radtest"
)

const (
	// entryBytes is what an entry takes on this disk for a while: in log and segments of
	// three nodes, in the centre's store with its indices, and once more in the store's own log.
	entryBytes = 4096
	authPerS   = 200 // authorizations offered while their latency is measured
	// backlogLook is how often the backlog is looked at while it is drained.
	backlogLook = 250 * time.Millisecond
	// leastShare is the fewest entries of a backlog for one run: it must last for several looks.
	leastShare = 100_000
)

// diskFits refuses a backlog for which the disk is too small.
func diskFits(dir string, entries int) error {
	var fs syscall.Statfs_t
	if err := syscall.Statfs(dir, &fs); err != nil {
		return exitcode.Missing("room in %s: %w", dir, err)
	}
	free, need := int64(fs.Bavail)*fs.Bsize, int64(entries)*entryBytes
	if free < need {
		return exitcode.Missing("a backlog of %d entries needs %d MiB in %s, %d MiB are free: set TMPDIR to a larger disk, or give a smaller --backlog", entries, need>>20, dir, free>>20)
	}
	return nil
}

// drainBench cuts a region off until it has a backlog, and measures how fast that is taken in and
// what it does to authorizations. What it is compared with is measured by turns with it, since a
// machine's speed drifts by more in minutes than the two differ: see drain.run.
func drainBench(ctx context.Context, cfg Config) (_ []Result, err error) {
	if cfg.Backlog/cfg.Runs < leastShare {
		return nil, exitcode.Misuse("--backlog %d is drained in --runs %d parts, each too short to be measured: give %d entries a run at least", cfg.Backlog, cfg.Runs, leastShare)
	}
	if err := diskFits(os.TempDir(), cfg.Backlog); err != nil {
		return nil, err
	}
	cpus, err := newSplit()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, moveTo(cpus.all)) }()
	if err := moveTo(cpus.centre); err != nil {
		return nil, err
	}
	return inPlant(func(ctx context.Context, other *plant.Plant, cfg Config) ([]Result, error) {
		alone, err := openIntake(ctx, other, cfg)
		if err != nil {
			return nil, err
		}
		defer alone.close()
		if err := errors.Join(other.KillCentre(), other.Relay.Close()); err != nil { // the next plant takes their addresses
			return nil, err
		}
		return inPlant(func(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) {
			d := &drain{region: &region{plant: p, cfg: cfg}, cpus: cpus, alone: alone}
			defer d.close()
			return d.measure(ctx)
		})(ctx, cfg)
	})(ctx, cfg)
}

// drain is a region with a backlog, and the figures of its runs.
type drain struct {
	*region
	cpus  split
	alone *intake // with a store of its own

	perS, alonePerS, busy, quietMS, meanwhileMS, steal []float64
}

func (d *drain) measure(ctx context.Context) ([]Result, error) {
	if err := moveTo(d.cpus.region); err != nil {
		return nil, err
	}
	if err := d.open(ctx); err != nil {
		return nil, err
	}
	if err := d.plant.KillCentre(); err != nil {
		return nil, err
	}
	if err := d.pile(ctx, uint64(d.cfg.Backlog)); err != nil {
		return nil, err
	}
	share := d.cfg.Backlog / d.cfg.Runs
	for n := 1; n <= d.cfg.Runs; n++ {
		d.cfg.say("the backlog is there; part %d of %d is drained", n, d.cfg.Runs)
		// The traffic that is measured meanwhile leaves some entries.
		if err := d.run(ctx, uint64(share*(d.cfg.Runs-n)+share/100)); err != nil {
			return nil, err
		}
	}
	note := fmt.Sprintf("a backlog of %d entries, 3 edge processes, %s, %s; centre and store have one of them to themselves", d.cfg.Backlog, d.plant.StoreKind(), machine())
	return []Result{
		newResult("region/drain_per_s", "entries/s", note, d.perS),
		newResult("region/drain_alone_per_s", "entries/s", "what a centre takes in with no link and a new store, just before; "+note, d.alonePerS),
		newResult("region/drain_ratio", "1", "the one to the other, run by run; "+note, ratios(d.perS, d.alonePerS)),
		newResult("region/drain_busy", "1", "of the time the centre was taking entries in; "+note, d.busy),
		newResult("region/auth_p99_ms_quiet", "ms", fmt.Sprintf("%d authorizations/s offered, just before; ", authPerS)+note, d.quietMS),
		newResult("region/auth_p99_ms_drain", "ms", "the same while the backlog is drained; "+note, d.meanwhileMS),
		newResult("region/auth_p99_ratio", "1", "the one to the other, run by run; "+note, ratios(d.meanwhileMS, d.quietMS)),
		stolenResult("region/drain_stolen_pct", d.steal),
	}, nil
}

// run measures authorizations and the other centre while this one is away. Then it is back
// until no more than rest entries wait.
func (d *drain) run(ctx context.Context, rest uint64) error {
	quiet, err := d.authorizations(ctx, time.After(d.cfg.duration()))
	if err != nil {
		return err
	}
	if err := moveTo(d.cpus.centre); err != nil {
		return err
	}
	alone, _, err := d.alone.run(ctx, d.cfg.duration())
	if err != nil {
		return err
	}
	if err := errors.Join(d.plant.StartCentre(ctx), moveTo(d.cpus.region)); err != nil {
		return err
	}
	drained, theft := make(chan time.Time), watchTheft()
	var perS, busy float64
	var failed error
	go func() {
		defer close(drained)
		perS, busy, failed = d.drained(ctx, rest)
	}()
	meanwhile, err := d.authorizations(ctx, drained)
	<-drained
	lost, unknown := theft.percent()
	d.perS, d.alonePerS, d.busy = append(d.perS, perS), append(d.alonePerS, alone), append(d.busy, busy)
	d.quietMS, d.meanwhileMS, d.steal = append(d.quietMS, quiet), append(d.meanwhileMS, meanwhile), append(d.steal, lost)
	return errors.Join(err, failed, unknown, d.plant.KillCentre())
}

// ratios divides run by run.
func ratios(of, to []float64) []float64 {
	out := make([]float64, len(of))
	for i := range of {
		out[i] = of[i] / to[i]
	}
	return out
}

// open starts the region's nodes, its subscribers and its NAS.
func (r *region) open(ctx context.Context) error {
	p := r.plant
	if err := p.StartNodes(); err != nil {
		return err
	}
	if _, err := p.Leader(ctx); err != nil {
		return err
	}
	if err := p.Provision(ctx, benchSubscribers, func(int64) {}); err != nil {
		return err
	}
	if err := errors.Join(p.FeedApplied(ctx), p.PeriodsPaid(ctx)); err != nil {
		return err
	}
	return r.openNAS(ctx)
}

// backlog is what waits at the leader.
func (r *region) backlog(ctx context.Context) (uint64, error) {
	n, err := r.plant.Leader(ctx)
	if err != nil {
		return 0, err
	}
	s, err := r.plant.Nodes[n-1].Status(ctx)
	return s.Backlog, err
}

// drained waits until no more than rest entries wait. It returns the entries a second from the moment
// at which the first were seen to be taken in, and the share of that time in which the centre was at
// it. It looks seldom: that costs the nodes, too.
func (r *region) drained(ctx context.Context, rest uint64) (perS, busy float64, err error) {
	look := time.NewTicker(backlogLook)
	defer look.Stop()
	var most, from uint64
	var began time.Time
	var before float64
	for {
		if err := r.plant.Ended(); err != nil {
			return 0, 0, err
		}
		left, err := r.backlog(ctx)
		switch now := time.Now(); {
		case err != nil: // the leader changes
		case began.IsZero() && left <= rest:
			return 0, 0, errors.New("a part of the backlog was drained between two looks: give a larger --backlog, or fewer --runs")
		case began.IsZero() && left >= most:
			most = left
		case began.IsZero():
			from, began = left, now
			if before, err = r.ingestSeconds(ctx); err != nil {
				return 0, 0, err
			}
		case left <= rest:
			after, err := r.ingestSeconds(ctx)
			took := now.Sub(began).Seconds()
			return float64(from-left) / took, (after - before) / took, err
		}
		select {
		case <-look.C:
		case <-ctx.Done():
			return 0, 0, ctx.Err()
		}
	}
}

// ingestSeconds is for how long the centre has been taking batches in since it was started.
func (r *region) ingestSeconds(ctx context.Context) (float64, error) {
	const name = "meridian_central_ingest_seconds_total "
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+r.plant.CentreHTTP()+"/metrics", nil)
	if err != nil {
		return 0, err
	}
	answer, err := http.DefaultClient.Do(q)
	if err != nil {
		return 0, err
	}
	defer answer.Body.Close()
	for lines := bufio.NewScanner(answer.Body); lines.Scan(); {
		if value, is := strings.CutPrefix(lines.Text(), name); is {
			return strconv.ParseFloat(value, 64)
		}
	}
	return 0, fmt.Errorf("the centre's metrics (%s) lack %s", answer.Status, name)
}

// authorizations offers logins of flat-rate subscribers at a steady rate until end and
// returns the 99th percentile of what they took from when they were due, milliseconds.
func (r *region) authorizations(ctx context.Context, end <-chan time.Time) (float64, error) {
	var mu sync.Mutex
	var took []float64
	var failed error
	var wg sync.WaitGroup
	login := r.login(radtest.PAP)
	due := time.NewTicker(time.Second / authPerS)
	defer due.Stop()
	for n, over := 0, false; !over; n++ {
		select {
		case at := <-due.C:
			wg.Go(func() {
				err := login(ctx, n%len(r.nas), n/len(r.nas)%loginWorkers)
				mu.Lock()
				defer mu.Unlock()
				took, failed = append(took, ms(time.Since(at))), errors.Join(failed, err)
			})
		case <-end:
			over = true
		case <-ctx.Done():
			over = true
		}
	}
	wg.Wait()
	if failed != nil || len(took) == 0 {
		return 0, errors.Join(failed, ctx.Err(), errors.New("authorizations failed while they were measured"))
	}
	slices.Sort(took)
	return percentile(took, 0.99), nil
}
