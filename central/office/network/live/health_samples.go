package live

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/internal/pure/region/uptime"
)

const (
	sampleEvery = 5 * time.Minute
	slotLength  = 15 * time.Minute
	week        = 7 * 24 * time.Hour
	keepSamples = week + 24*time.Hour
	askedAtOnce = 500 // NAS
)

// nasFigures is a row of nas_health.
type nasFigures struct {
	At      time.Time
	Figures uptime.NAS
}

func readFigures(ctx context.Context, tx store.Tx, ids []string) (map[string]nasFigures, error) {
	rows, err := db.Rows[nasFigures](ctx, tx, "read the state of NAS",
		`SELECT at, figures FROM nas_health WHERE nas = ANY($1::TEXT[])`, ids)
	byID := make(map[string]nasFigures, len(rows))
	for _, r := range rows {
		byID[r.Figures.ID] = r
	}
	return byID, err
}

func (s service) nasOf(ctx context.Context, region string) ([]string, error) {
	return store.Read(ctx, s.DB, "network.nas", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return corerows.NASOf(ctx, tx, region)
	})
}

// sampleAll stores the figures of every NAS whose region responds.
func (s service) sampleAll(ctx context.Context) error {
	states, err := s.states(ctx, access.Principal{}, "")
	failures := []error{err}
	for _, region := range states {
		ids, err := s.nasOf(ctx, region.Name)
		if err == nil {
			_, err = s.sample(ctx, region, ids)
		}
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

// sample asks a region about some of its NAS, and stores the figures.
func (s service) sample(ctx context.Context, region RegionState, ids []string) (*Gap, error) {
	for some := range slices.Chunk(ids, askedAtOnce) {
		subject, _ := json.Marshal(some) // texts always encode
		asked := s.Wall()
		got, gap, err := ask[[]uptime.NAS](ctx, s.Core.Regions, region, uptime.QueryNAS, string(subject))
		if err != nil || gap != nil {
			return gap, err
		}
		err = s.DB.Do(ctx, "network.sample", func(ctx context.Context, tx store.Tx) error {
			return s.storeSamples(ctx, tx, some, got, asked)
		})
		if err != nil {
			return nil, err
		}
	}
	return nil, nil //nolint:nilnil // there is no gap
}

// growth returns the logins between two readings. It is zero if a node has restarted, come or gone meanwhile.
func growth(before, now uptime.NAS) (logins, refused uint64) {
	if before.ID != "" && before.Nodes != now.Nodes || now.Logins < before.Logins || now.Refused < before.Refused {
		return 0, 0
	}
	return now.Logins - before.Logins, now.Refused - before.Refused
}

func (s service) storeSamples(ctx context.Context, tx store.Tx, asked []string, got []uptime.NAS, at time.Time) error {
	last, err := readFigures(ctx, tx, asked)
	if err != nil {
		return err
	}
	var ids, figures []string
	var sessions []int
	var logins, refused []uint64
	for _, now := range got {
		before := last[now.ID]
		if !slices.Contains(asked, now.ID) || before.At.After(at) &&
			before.At.Before(s.Wall()) { // another request was faster
			continue
		}
		now.Heard, now.Fetched = max(now.Heard, before.Figures.Heard), max(now.Fetched, before.Figures.Fetched)
		text, _ := json.Marshal(now) // texts and numbers always encode
		moreLogins, moreRefused := growth(before.Figures, now)
		ids, figures, sessions = append(ids, now.ID), append(figures, string(text)), append(sessions, now.Sessions)
		logins, refused = append(logins, moreLogins), append(refused, moreRefused)
	}
	if _, err := db.Exec(ctx, tx, "store the state of NAS", `INSERT INTO nas_health (nas, at, figures)
		SELECT nas, $3::TIMESTAMPTZ, figures::JSONB FROM unnest($1::TEXT[], $2::TEXT[]) AS t (nas, figures)
		ON CONFLICT (nas) DO UPDATE SET at = excluded.at, figures = excluded.figures`, ids, figures, at); err != nil {
		return err
	}
	slot := s.Now().Truncate(slotLength)
	if _, err := db.Exec(ctx, tx, "store samples of NAS", `INSERT INTO nas_samples AS s (nas, slot, sessions, logins, refused)
		SELECT nas, $5::TIMESTAMPTZ, sessions, logins, refused
		FROM unnest($1::TEXT[], $2::INT8[], $3::INT8[], $4::INT8[]) AS t (nas, sessions, logins, refused)
		ON CONFLICT (nas, slot) DO UPDATE SET sessions = excluded.sessions, logins = s.logins + excluded.logins,
			refused = s.refused + excluded.refused`, ids, sessions, logins, refused, slot); err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "expire samples of NAS",
		`DELETE FROM nas_samples WHERE nas = ANY($1::TEXT[]) AND slot < $2`, ids, slot.Add(-keepSamples))
	return err
}

// forgetRemoved deletes the figures of a NAS that is removed.
func forgetRemoved(ctx context.Context, tx store.Tx, before, after accounts.NAS) error {
	if !after.Removed {
		return nil
	}
	if _, err := db.Exec(ctx, tx, "forget a NAS's state", `DELETE FROM nas_health WHERE nas = $1`, before.ID); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "forget a NAS's samples", `DELETE FROM nas_samples WHERE nas = $1`, before.ID)
	return err
}
