package partners

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/jobs/long"
)

const (
	compareJob = "partners.compare"
	// beforeAssurance is how long before midnight UTC, when revenue assurance runs, the comparison starts.
	beforeAssurance = time.Hour
	overdueAfter    = time.Hour // then a state that is not confirmed is a difference
	listPage        = 500
	maxListed       = 5_000_000 // viewers in one platform's list
)

// nightly has no period while there is no platform.
func (s *service) nightly() jobs.Period {
	daily := long.Every(24 * time.Hour)
	if s.Sandbox != nil {
		daily = jobs.Every(24 * time.Hour)
	}
	started := s.Wall()
	return func(now time.Time) (start, end time.Time) {
		if start, end = daily(now.Add(beforeAssurance)); start.IsZero() || !s.inUse() || s.Wall().Sub(started) < rememberUse {
			return time.Time{}, time.Time{}
		}
		return start.Add(-beforeAssurance), end.Add(-beforeAssurance)
	}
}

// compareAll works every wanted state out again, and compares it with the platforms' lists.
func (s *service) compareAll(ctx context.Context, r *jobs.Run) error {
	return long.Do(ctx, r, func(ctx context.Context) error {
		var x survey
		var held bool
		if err := s.DB.Do(ctx, "partners.compare", func(ctx context.Context, tx store.Tx) (err error) {
			if x, err = readSurvey(ctx, s.Env, tx, nil); err != nil {
				return err
			}
			if held, err = s.Holds.Held(ctx, tx, hold.Webhooks); err != nil {
				return err
			}
			_, err = db.Exec(ctx, tx, "delete old differences", `DELETE FROM partner_differences
				WHERE platform > '' AND found_at <= $1`, s.Now().Add(-keepDifferences))
			return err
		}); err != nil {
			return err
		}
		for i := range x.platforms {
			p := &x.platforms[i]
			if err := s.refreshAll(ctx, p.ID, slices.Collect(maps.Keys(x.grants[p.ID]))); err != nil {
				return err
			}
			if p.Driver == HTTP && !p.Paused && !held && s.Sandbox == nil {
				if err := s.compare(ctx, p); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// inPages calls step, each time in a new transaction, until it returns no cursor.
func (s *service) inPages(ctx context.Context, step func(ctx context.Context, tx store.Tx, after string) (next string, _ error)) error {
	for after := ""; ; {
		next, err := store.Run(ctx, s.DB, "partners.compare", func(ctx context.Context, tx store.Tx) (string, error) { return step(ctx, tx, after) })
		if after = next; err != nil || after == "" {
			return err
		}
	}
}

func (s *service) eachViewer(ctx context.Context, platform string, do func(context.Context, store.Tx, []viewer) error) error {
	return s.inPages(ctx, func(ctx context.Context, tx store.Tx, after string) (string, error) {
		page, err := pageOfViewers(ctx, tx, platform, after, batch)
		if err != nil || len(page) == 0 {
			return "", err
		}
		return page[len(page)-1].Subscription, do(ctx, tx, page)
	})
}

// refreshAll finds the changes that came without an event, such as those recovered from a region after a restore.
func (s *service) refreshAll(ctx context.Context, platform string, plans []string) error {
	done := map[string]bool{}
	refresh := func(ctx context.Context, tx store.Tx, accounts []string) error {
		if accounts = slices.DeleteFunc(accounts, func(id string) bool { return done[id] }); len(accounts) == 0 {
			return nil
		}
		tx.AfterCommit(func() {
			for _, id := range accounts {
				done[id] = true
			}
		})
		return s.refresh(ctx, tx, accounts)
	}
	for _, plan := range plans {
		if err := s.inPages(ctx, func(ctx context.Context, tx store.Tx, after string) (string, error) {
			accounts, next, err := offerings.SubscribedAccounts(ctx, tx, plan, after, batch)
			if err != nil {
				return "", err
			}
			return next, refresh(ctx, tx, accounts)
		}); err != nil {
			return err
		}
	}
	return s.eachViewer(ctx, platform, func(ctx context.Context, tx store.Tx, page []viewer) error {
		return refresh(ctx, tx, db.Column(page, func(v viewer) string { return v.Account }))
	})
}

// compare checks one platform's list. A failure to read it is a difference, and does not stop the other platforms.
func (s *service) compare(ctx context.Context, p *platform) error {
	started := s.Now()
	listed, failure := s.readList(ctx, p)
	if err := s.eachViewer(ctx, p.ID, func(ctx context.Context, tx store.Tx, page []viewer) error {
		var missing []HeldViewer
		overdue := map[string]string{}
		for i := range page {
			if v := &page[i]; v.pending() && v.ChangedAt.Before(started.Add(-overdueAfter)) {
				overdue[v.Subscription] = Unconfirmed
			} else if failure == nil && !listed[v.Subscription] {
				missing = append(missing, HeldViewer{Subscription: v.Subscription})
			}
		}
		if _, err := s.check(ctx, tx, p.ID, missing, started); err != nil {
			return err
		}
		return s.noteDifferences(ctx, tx, p.ID, overdue)
	}); err != nil {
		return err
	}
	return s.DB.Do(ctx, "partners.compared", func(ctx context.Context, tx store.Tx) error { return s.noteCompared(ctx, tx, p.ID, failure) })
}

// readList checks each page of a platform's list, and returns the subscriptions in it.
func (s *service) readList(ctx context.Context, p *platform) (map[string]bool, error) {
	listed := map[string]bool{}
	for after := ""; len(listed) < maxListed; {
		var page struct {
			Viewers *[]HeldViewer `json:"viewers"`
			Next    string        `json:"next"`
		}
		at, before := s.Now(), len(listed)
		if err := s.call(ctx, p, message{listMessage, map[string]any{"after": after, "limit": listPage}}, &page); err != nil {
			return nil, err
		}
		if page.Viewers == nil {
			return nil, errors.New("the response to " + listMessage + " has no array viewers")
		}
		if err := s.DB.Do(ctx, "partners.compare", func(ctx context.Context, tx store.Tx) error {
			_, err := s.check(ctx, tx, p.ID, *page.Viewers, at)
			return err
		}); err != nil {
			return nil, err
		}
		for _, h := range *page.Viewers {
			listed[storable(h.Subscription, maxID)] = true
		}
		if after = page.Next; after == "" {
			return listed, nil
		}
		if len(listed) == before {
			return nil, errors.New("a page of the list has no new viewer, but names a next page")
		}
	}
	return nil, fmt.Errorf("the list has more than %d viewers", maxListed)
}

func (s *service) noteCompared(ctx context.Context, tx store.Tx, id string, failure error) error {
	problem := ""
	if failure != nil {
		problem = storable(failure.Error(), maxError)
		if err := s.noteDifferences(ctx, tx, id, map[string]string{"": NotCompared}); err != nil {
			return err
		}
	}
	_, err := db.Exec(ctx, tx, "note a comparison", `UPDATE partner_platforms SET compared_at = $2, compare_error = $3 WHERE id = $1`, id, s.Now(), problem)
	return err
}
