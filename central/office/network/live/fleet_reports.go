package live

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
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
	stored, err := s.storedReports(ctx)
	if err != nil {
		return err
	}
	_, err = s.askRegions(ctx, states, reportsByRegion(stored))
	return errors.Join(err, s.DB.Do(ctx, "network.forget", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "forget servers", `DELETE FROM fleet_reports WHERE name > '' AND kind = $1 AND at < $2`,
			kindServer, realNow().Add(-serverGone))
		return err
	}))
}

func reportsByRegion(stored []fleetReport) map[string]fleetReport {
	reports := map[string]fleetReport{}
	for _, r := range stored {
		if r.Kind == kindRegion {
			reports[r.Name] = r
		}
	}
	return reports
}

// refreshReports asks the regions whose report is older than life, and replaces the reports of those that respond.
func (s service) refreshReports(ctx context.Context, reports map[string]fleetReport, states []RegionState, life time.Duration) {
	current := func(r RegionState) bool { return realNow().Sub(reports[r.Name].At) < life }
	fresh, err := s.askRegions(ctx, slices.DeleteFunc(slices.Clone(states), current), reports)
	if err != nil {
		s.Log.WarnContext(ctx, "the regions' reports were not stored", "error", err)
	}
	maps.Copy(reports, fresh)
}

// regionReports returns the reports by region. Those of states are no older than life, if the region responds.
func (s service) regionReports(ctx context.Context, states []RegionState, life time.Duration) (map[string]fleetReport, error) {
	stored, err := s.storedReports(ctx)
	if err != nil {
		return nil, err
	}
	reports := reportsByRegion(stored)
	s.refreshReports(ctx, reports, states, life)
	return reports, nil
}

// askRegions stores and returns the reports of the regions that respond, by name. It returns them also with an error.
func (s service) askRegions(ctx context.Context, states []RegionState, earlier map[string]fleetReport) (map[string]fleetReport, error) {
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
			got.Remember(earlier[region.Name].Report)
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
