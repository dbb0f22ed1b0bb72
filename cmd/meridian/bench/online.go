package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"meridian/central/database/cockroach"
	"meridian/central/office/insight/reports/workload"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/plant"
	"meridian/internal/process/clockfile"
	"meridian/radius/radtest"
)

const (
	onlineLines   = 300
	onlineInterim = 5 * time.Minute
	// onlineStep is how far the clock moves at a time. The lines then send the requests of that time.
	onlineStep = 30 * time.Minute
)

// onlineBench measures what a line that stays online adds to the centre in a day. It runs in a sandbox, by RADIUS.
func onlineBench(ctx context.Context, cfg Config) (results []Result, _ error) {
	start := time.Date(time.Now().Year()+1, time.March, 10, 9, 7, 0, 0, time.UTC)
	for _, kind := range []struct{ name, offering string }{{"flat", flatOffering}, {"metered", "prepaid-metered"}} {
		figures, err := inPlantOf(1, start, func(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) {
			c, err := openCountry(ctx, p, 1)
			if err != nil {
				return nil, err
			}
			d := &onlineDay{growth: &growth{country: c, cfg: &cfg, size: onlineLines}}
			return d.run(ctx, "online/"+kind.name, kind.offering)
		})(ctx, cfg)
		if err != nil {
			return nil, err
		}
		results = append(results, figures...)
	}
	return results, nil
}

type onlineDay struct {
	*growth
	clock    *clockfile.Clock
	sessions []*radtest.Session
	began    time.Time
	passed   time.Duration
}

func (d *onlineDay) run(ctx context.Context, name, offering string) (results []Result, err error) {
	if err := d.subscribe(ctx, offering); err != nil {
		return nil, err
	}
	if d.clock, err = clockfile.Open(filepath.Join(d.Dir, "sandbox.clock")); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, d.clock.Close()) }()
	d.began = d.clock.Now().Truncate(time.Second)
	var before, after stored
	err = d.withNAS(ctx, func(of []*radtest.NAS) (err error) {
		d.sessions = make([]*radtest.Session, d.size)
		for n := range d.sessions {
			if d.sessions[n], err = d.adoptLine(of[0], n); err != nil {
				return err
			}
		}
		if before, err = d.pass(ctx, 16*time.Hour); err != nil { // beyond the first midnight
			return err
		}
		after, err = d.pass(ctx, 24*time.Hour)
		return err
	})
	note := fmt.Sprintf("of a line in a day; %d lines with a request every %s", d.size, onlineInterim)
	return []Result{
		newResult(name+"_entries", "entries", note, []float64{float64(after.entries-before.entries) / onlineLines}),
		newResult(name+"_bytes", "B", note, []float64{float64(after.bytes-before.bytes) / onlineLines}),
	}, err
}

func (d *onlineDay) subscribe(ctx context.Context, offering string) error {
	if err := errors.Join(d.setUp(ctx), d.startNodes(ctx)); err != nil {
		return err
	}
	list := make([]apiclient.Subscriber, d.size)
	for n := range list {
		login := d.customer(n).login
		list[n] = apiclient.Subscriber{Name: login, Currency: plant.Currency, Home: plant.Region, Login: login,
			Password: "pw-" + login,
			Offering: offering, Deposit: "100.00"}
	}
	if err := d.Centre.ImportAll(ctx, "lines", list); err != nil {
		return err
	}
	d.Subscribers = d.size
	return d.FeedApplied(ctx)
}

// stored is what the centre has of the lines.
type stored struct{ entries, bytes int64 }

// pass keeps the lines online for a time.
func (d *onlineDay) pass(ctx context.Context, length time.Duration) (s stored, _ error) {
	for range length / onlineStep {
		d.passed += onlineStep
		if err := d.moveClock(ctx); err != nil {
			return s, err
		}
		if _, err := d.each(ctx, 2*scaleNAS, d.oneIn(1, 0), func(n int) (err error) {
			for at := d.passed - onlineStep + onlineInterim; at <= d.passed && err == nil; at += onlineInterim {
				seconds := uint32(at / time.Second) //nolint:gosec // two days
				used := radtest.Usage{SessionS: seconds, In: 10_007 * uint64(seconds), Out: 100_003 * uint64(seconds)}
				err = d.sessions[n].Interim(ctx, d.began.Add(at), used)
			}
			return err
		}); err != nil {
			return s, err
		}
	}
	if err := d.awaitLedgers(ctx); err != nil {
		return s, err
	}
	err := withStore(ctx, d.Plant, func(database *cockroach.DB) (err error) {
		if s.entries, err = workload.AccountEntries.Read(ctx, database); err == nil {
			s.bytes, err = workload.UsageBytes.Read(ctx, database)
		}
		return err
	})
	return s, err
}

// moveClock sets the clock itself, and waits until the region has followed.
func (d *onlineDay) moveClock(ctx context.Context) error {
	to := d.began.Add(d.passed)
	if err := d.clock.Hold(to); err != nil {
		return err
	}
	return d.until(ctx, func() (bool, error) {
		status, err := d.Nodes[0].Status(ctx)
		return !status.RegionTime.Before(to), err
	})
}
