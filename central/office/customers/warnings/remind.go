package warnings

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/tariff"
)

// endNoticeDays is how long before the end of a temporary price its subscribers get notice of the higher one.
const endNoticeDays = 30

// remind starts, once a day for each coming rise, a job that tells those whom no notice has reached: customers who
// joined after the publication, and the subscribers of a temporary price that ends.
func (s *service) remind(ctx context.Context, now time.Time) error {
	requests, err := store.Read(ctx, s.DB, "warnings.rises", func(ctx context.Context, tx store.Tx) ([]jobs.Request, error) {
		ids, err := db.Values[string](ctx, tx, "find coming versions", `SELECT DISTINCT id FROM published.offerings
			WHERE id > '' AND version > 1 AND (valid_from > $1::INT8 OR (body::JSONB ->> 'valid_until')::INT8 > $1::INT8)`, now.Unix())
		if err != nil {
			return nil, err
		}
		var catalog timeline.Catalog
		if err := catalog.Read(ctx, tx, ids...); err != nil {
			return nil, err
		}
		var requests []jobs.Request
		for _, id := range ids {
			for _, at := range comingRises(&catalog, id, now) {
				name := fmt.Sprintf("%s@%s@%d@%s", priceJob, id, at, now.UTC().Format(time.DateOnly))
				requests = append(requests, jobs.Request{Kind: priceJob, ID: name, Args: publication{ID: id, RisesAt: at}})
			}
		}
		return requests, nil
	})
	if err != nil || len(requests) == 0 {
		return err
	}
	return s.DB.Do(ctx, "warnings.remind", func(ctx context.Context, tx store.Tx) error {
		_, err := s.Jobs.Enqueue(ctx, tx, requests...)
		return err
	})
}

// comingRises returns the instants at which a plan will cost more, and of which its subscribers should know by now.
func comingRises(catalog *timeline.Catalog, id string, now time.Time) []int64 {
	all := catalog.Versions(id)
	var instants []int64
	for _, o := range all {
		if now.Sub(catalog.PublishedAt(o)) >= time.Hour { // the notice of the publication comes first
			instants = append(instants, o.ValidFrom)
		}
		if o.ValidFrom <= now.Unix() && o.ValidUntil <= now.AddDate(0, 0, endNoticeDays).Unix() {
			instants = append(instants, o.ValidUntil)
		}
	}
	slices.Sort(instants)
	return slices.DeleteFunc(slices.Compact(instants), func(at int64) bool {
		return at <= now.Unix() || !Rises(tariff.OnSale(all, at-1), tariff.OnSale(all, at))
	})
}

// reminder compares a service's prices before and after RisesAt.
func (p publication) reminder(s *timeline.Schedule, _ *WarningSettings) (_ events.Event, affected bool) {
	all := s.Catalog.Versions(p.ID)
	for _, t := range s.Tenures() {
		if t.Offering != p.ID || !t.Covers(p.RisesAt-1) || !t.Covers(p.RisesAt) {
			continue
		}
		if old, next := t.Version(all, p.RisesAt-1), t.Version(all, p.RisesAt); Rises(old, next) {
			return priceEvent(s, old, next, p.RisesAt), true
		}
	}
	return events.Event{}, false
}

// untold returns the notices that their services have not had since an instant.
func untold(ctx context.Context, tx store.Tx, notices []events.Event, since time.Time) ([]events.Event, error) {
	if len(notices) == 0 {
		return nil, nil
	}
	customers, err := db.Values[string](ctx, tx, "find the customers of notices",
		`SELECT DISTINCT customer FROM published.accounts WHERE id = ANY($1::TEXT[])`,
		db.Column(notices, func(e events.Event) string { return e.Account }))
	if err != nil {
		return nil, err
	}
	earlier, err := events.Since(ctx, tx, customers, since, PriceChanged)
	key := func(e events.Event) [4]string {
		return [4]string{e.Subscription, e.Data["offering"], e.Data["from"], e.Amount.String()}
	}
	told := map[[4]string]bool{}
	for _, e := range earlier {
		told[key(e)] = true
	}
	return slices.DeleteFunc(notices, func(e events.Event) bool { return told[key(e)] }), err
}
