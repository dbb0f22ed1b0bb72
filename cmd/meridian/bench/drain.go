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

	"meridian/cmd/meridian/exitcode"
	"meridian/cmd/meridian/plant"
	"meridian/radius/radtest"
)

const (
	// entryBytes is what an entry takes on this disk for a while: in log and segments of
	// three nodes, in the centre's store with its indices, and once more in the store's own log.
	entryBytes = 4096
	authPerS   = 200 // authorizations offered while their latency is measured
	// backlogLook is how often the backlog is looked at while it is drained.
	backlogLook = 250 * time.Millisecond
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

// drainBench cuts a region off until it has a backlog, and measures how fast that is
// taken in and what it does to authorizations, beside what the centre can take in.
func drainBench(ctx context.Context, cfg Config) (_ []Result, err error) {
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
	ingest, err := inPlant(centreBench)(ctx, cfg)
	if err != nil {
		return nil, err
	}
	return inPlant(func(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) {
		return drain(ctx, p, cfg, cpus, ingest[0].Value)
	})(ctx, cfg)
}

func drain(ctx context.Context, p *plant.Plant, cfg Config, cpus split, ingestPerS float64) ([]Result, error) {
	r := &region{plant: p, cfg: cfg}
	defer r.close()
	if err := moveTo(cpus.region); err != nil {
		return nil, err
	}
	if err := r.open(ctx); err != nil {
		return nil, err
	}
	quiet, err := r.authorizations(ctx, time.After(cfg.duration()))
	if err != nil {
		return nil, err
	}
	if err := p.KillCentre(); err != nil {
		return nil, err
	}
	if err := r.pile(ctx, uint64(cfg.Backlog)); err != nil {
		return nil, err
	}
	cfg.say("the backlog is there; the centre is started")
	if err := errors.Join(moveTo(cpus.centre), p.StartCentre(ctx), moveTo(cpus.region)); err != nil {
		return nil, err
	}
	drained := make(chan time.Time)
	var perS, busy float64
	var failed error
	go func() {
		defer close(drained)
		perS, busy, failed = r.drained(ctx)
	}()
	meanwhile, err := r.authorizations(ctx, drained)
	<-drained
	if err = errors.Join(err, failed); err != nil {
		return nil, err
	}
	note := fmt.Sprintf("a backlog of %d entries, 3 edge processes, %s, %s; centre and store have one of them to themselves", cfg.Backlog, p.StoreKind(), machine())
	return []Result{
		newResult("region/drain_per_s", "entries/s", note, []float64{perS}),
		newResult("region/drain_ratio", "1", fmt.Sprintf("of what the centre took in alone before, into an empty store, %.0f entries/s; ", ingestPerS)+note, []float64{perS / ingestPerS}),
		newResult("region/drain_busy", "1", "of the time the centre was taking entries in, so of its rate for these entries, in this store, meanwhile; "+note, []float64{busy}),
		newResult("region/auth_p99_ms_quiet", "ms", fmt.Sprintf("%d authorizations/s offered; ", authPerS)+note, []float64{quiet}),
		newResult("region/auth_p99_ms_drain", "ms", "the same while the backlog is drained; "+note, []float64{meanwhile}),
	}, nil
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

// drained waits until nothing waits any more. It returns the entries a second from the moment
// at which the first was seen to be taken in, and the share of that time in which the centre was at
// it. It looks seldom: that costs the nodes, too.
func (r *region) drained(ctx context.Context) (perS, busy float64, err error) {
	says := r.cfg.counts("entries that wait for the centre")
	look := time.NewTicker(backlogLook)
	defer look.Stop()
	var most uint64
	var began time.Time
	var before float64
	for {
		if err := r.plant.Ended(); err != nil {
			return 0, 0, err
		}
		if left, err := r.backlog(ctx); err == nil { // else the leader changes
			if left >= most {
				most, began = left, time.Now()
				if before, err = r.ingestSeconds(ctx); err != nil {
					return 0, 0, err
				}
			}
			says(left, most)
			if left*100 <= most { // the traffic that is measured meanwhile leaves some
				after, err := r.ingestSeconds(ctx)
				took := time.Since(began).Seconds()
				return float64(most-left) / took, (after - before) / took, err
			}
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
