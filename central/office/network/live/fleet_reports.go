package live

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/internal/setting/fleet"
)

const (
	// reportLife is how long a region's report is shown before the region is asked again.
	reportLife = 5 * time.Second
	// reportWait bounds a question to a region, whose leader waits up to 1.3 seconds for the other nodes.
	reportWait = 3 * time.Second
	// A server that has missed two reports does not respond. After a day it is forgotten.
	serverSilent = 2*sampleEvery + time.Minute
	serverGone   = 24 * time.Hour
)

// Kinds of reports.
const (
	kindServer = "server"
	kindRegion = "region"
)

// fleetReport is a row of fleet_reports. A server's report has one process and no level.
type fleetReport struct {
	Name, Kind string
	At         time.Time
	Report     fleet.Region
}

func realNow() time.Time { return time.Now().UTC() } //meridian:wallclock

func (s service) storedReports(ctx context.Context) ([]fleetReport, error) {
	return store.Read(ctx, s.DB, "network.fleet", func(ctx context.Context, tx store.Tx) ([]fleetReport, error) {
		return db.Rows[fleetReport](ctx, tx, "read the reports of servers and regions",
			`SELECT name, kind, at, report FROM fleet_reports WHERE name > '' ORDER BY name, kind`)
	})
}

func (s service) storeReport(ctx context.Context, r fleetReport) error {
	report, _ := json.Marshal(r.Report) // it was decoded from JSON, or holds a certificate's time
	return s.DB.Do(ctx, "network.report", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "store a report", `
			INSERT INTO fleet_reports (name, kind, at, report) VALUES ($1, $2, $3, $4::JSONB)
			ON CONFLICT (name, kind) DO UPDATE SET at = excluded.at, report = excluded.report`,
			r.Name, r.Kind, r.At, string(report))
		return err
	})
}

func (s service) ownReport() fleetReport {
	own := s.Process()
	return fleetReport{own.Name, kindServer, realNow(), fleet.Region{Nodes: []fleet.Process{own}}}
}

// reportFleet stores this server's report, and on the first server those of the regions.
func (s service) reportFleet(ctx context.Context) error {
	if err := s.storeReport(ctx, s.ownReport()); err != nil {
		return err
	}
	if !s.Roster.First() {
		return nil
	}
	states, err := s.states(ctx, access.Principal{}, "")
	if err != nil {
		return err
	}
	_, err = s.askRegions(ctx, states)
	return errors.Join(err, s.DB.Do(ctx, "network.forget", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "forget servers", `DELETE FROM fleet_reports WHERE name > '' AND kind = $1 AND at < $2`,
			kindServer, realNow().Add(-serverGone))
		return err
	}))
}

// askRegions stores and returns the reports of the regions that respond, by name. It returns them also with an error.
func (s service) askRegions(ctx context.Context, states []RegionState) (map[string]fleetReport, error) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	var failures []error
	reports, slots := map[string]fleetReport{}, make(chan struct{}, maxAsking)
	for _, region := range states {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			got, responded := s.askRegion(ctx, region)
			if !responded {
				return
			}
			report := fleetReport{region.Name, kindRegion, realNow(), got}
			err := s.storeReport(ctx, report)
			mu.Lock()
			defer mu.Unlock()
			reports[region.Name], failures = report, append(failures, err)
		})
	}
	wg.Wait()
	return reports, errors.Join(failures...)
}

func (s service) askRegion(ctx context.Context, region RegionState) (report fleet.Region, responded bool) {
	ctx, cancel := context.WithTimeout(ctx, reportWait)
	defer cancel()
	report, gap, err := ask[fleet.Region](ctx, s.Core.Regions, region, fleet.Query, "")
	return report, gap == nil && err == nil
}
