package reports

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/network/live"
	"meridian/internal/pure/feed"
)

const (
	keepOnline  = 24 * time.Hour
	freshOnline = 10 * time.Second // a visit to the home page renews an older sample
)

// onlineRegion is a region with its last count of open sessions.
type onlineRegion struct {
	Name     string    `json:"name"`
	State    string    `doc:"As in GET /v1/network/regions." json:"state"`
	Sessions int64     `json:"sessions"`
	At       time.Time `doc:"When they were counted. Absent if they never were." json:"at,omitzero"`
}

func (s *Service) regionStates(ctx context.Context, user access.Principal) ([]live.RegionState, error) {
	var states api.List[live.RegionState]
	_, err := s.env.API.Do(ctx, user, api.Local{Method: http.MethodGet, Target: "/v1/network/regions"}, &states)
	return slices.DeleteFunc(states.Items, func(r live.RegionState) bool { return r.State == live.Closed }), err
}

// sampleOnline stores how many sessions each connected region has open.
func (s *Service) sampleOnline(ctx context.Context) error {
	type status struct{ Live struct{ Open int64 } }
	reader := access.Principal{Permissions: []access.Permission{access.NetworkRead}}
	states, failed := s.regionStates(ctx, reader)
	for i := range states {
		got, err := live.Ask[status](ctx, s.env, reader, states[i].Name, feed.QueryStatus, "")
		if got != nil {
			err = s.storeOnline(ctx, states[i].Name, got.Live.Open)
		}
		failed = errors.Join(failed, err)
	}
	return failed
}

func (s *Service) storeOnline(ctx context.Context, region string, sessions int64) error {
	now := s.env.Wall()
	return s.env.DB.Do(ctx, "reports.online", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "store a count of sessions", `
			INSERT INTO online_samples (region, slot, at, sessions) VALUES ($1, $2, $3, $4)
			ON CONFLICT (region, slot) DO UPDATE SET at = excluded.at, sessions = excluded.sessions`,
			region, now.Truncate(sampleEvery), now, sessions)
		if err != nil {
			return err
		}
		_, err = db.Exec(ctx, tx, "expire counts of sessions",
			`DELETE FROM online_samples WHERE region = $1 AND slot < $2`, region, now.Add(-keepOnline))
		return err
	})
}

// addOnline adds the user's regions and the trend of their sum. A region that is silent keeps its last count.
func (s *Service) addOnline(ctx context.Context, user access.Principal, out *homeFigures) error {
	type sample struct {
		Region   string
		Slot, At time.Time
		Sessions int64
	}
	states, err := s.regionStates(ctx, user)
	if err != nil {
		return err
	}
	samples, err := store.Read(ctx, s.env.DB, "reports.online", func(ctx context.Context, tx store.Tx) ([]sample, error) {
		return db.Rows[sample](ctx, tx, "read counts of sessions",
			`SELECT region, slot, at, sessions FROM online_samples WHERE region = ANY($1::TEXT[]) ORDER BY slot`,
			db.Column(states, func(r live.RegionState) string { return r.Name }))
	})
	if err != nil {
		return err
	}
	last, sum, now := map[string]sample{}, int64(0), s.env.Wall()
	for i, x := range samples {
		if _, known := last[x.Region]; !known { // earlier sums lack this region
			out.Online = nil
		}
		sum += x.Sessions - last[x.Region].Sessions
		last[x.Region] = x
		if i+1 == len(samples) || !samples[i+1].Slot.Equal(x.Slot) && now.Sub(x.Slot) <= keepOnline {
			if out.Online = append(out.Online, sum); len(out.Online) == 1 {
				out.OnlineSince = x.At.UTC()
			}
		}
	}
	for i := range states {
		r, x := &states[i], last[states[i].Name]
		out.Regions = append(out.Regions, onlineRegion{r.Name, r.State, x.Sessions, x.At.UTC()})
		if r.State == live.Online && now.Sub(x.At) > freshOnline {
			s.sampler.Poke()
		}
	}
	return nil
}
