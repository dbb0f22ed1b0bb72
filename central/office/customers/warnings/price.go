package warnings

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

const (
	priceJob             = "warnings.price"
	subscriptionsPerStep = 200
)

// publication is the argument of a priceJob. It names a version, or else the instant of a rise: see remind.
type publication struct {
	ID      string `json:"id"`
	Version int64  `json:"version"`
	RisesAt int64  `db:"-" json:"rises_at,omitempty"` // Unix seconds
}

// findVersions starts a job for each version that needs a notice and has had none. A rise always needs one, if it is
// new or still to come. Other changes need one if they were published while the settings ask for it.
func (s *service) findVersions(ctx context.Context, set *storedSettings) error {
	now := s.Now()
	recent, asked := now.AddDate(0, 0, -1).UnixMicro(), int64(math.MaxInt64)
	if set.PriceChanges {
		asked = set.publishedAfter
	}
	found, err := store.Read(ctx, s.DB, "warnings.versions", func(ctx context.Context, tx store.Tx) ([]publication, error) {
		list, err := db.Rows[publication](ctx, tx, "find new versions", `SELECT o.id, o.version::INT8 AS version
			FROM published.offerings AS o WHERE o.id > '' AND o.version > 1 AND (o.published_at > $1 OR o.valid_from > $3)
				AND NOT EXISTS (SELECT 1 FROM warning_marks AS m WHERE m.kind = $2 AND m.object = o.id || '@' || o.version::TEXT)`,
			min(recent, asked), markVersion, now.Unix())
		if err != nil {
			return nil, err
		}
		var catalog timeline.Catalog
		if err := catalog.Read(ctx, tx, db.Column(list, func(p publication) string { return p.ID })...); err != nil {
			return nil, err
		}
		return slices.DeleteFunc(list, func(p publication) bool {
			o := catalog.Version(p.ID, uint32(p.Version))
			return catalog.PublishedAt(o).UnixMicro() <= asked && !raises(catalog.Versions(p.ID), o)
		}), nil
	})
	if err != nil || len(found) == 0 {
		return err
	}
	return s.DB.Do(ctx, "warnings.announce", func(ctx context.Context, tx store.Tx) error { return startNotices(ctx, tx, s.Jobs, found...) })
}

// raises reports whether a version costs more than the one that it follows, or one that it replaces on its first day.
func raises(all []*tariff.Offering, o *tariff.Offering) bool {
	before := all[:slices.Index(all, o)]
	return Rises(tariff.OnSale(before, o.ValidFrom-1), o) || Rises(tariff.OnSale(before, o.ValidFrom), o)
}

func (p publication) name() string { return fmt.Sprintf("%s@%d", p.ID, p.Version) }

func (p publication) job() string { return priceJob + "@" + p.name() }

// startNotices marks versions as announced, and starts their jobs.
func startNotices(ctx context.Context, tx store.Tx, queue *jobs.Queue, versions ...publication) error {
	if _, err := db.Exec(ctx, tx, "mark versions", `INSERT INTO warning_marks (kind, object, mark)
		SELECT $1::TEXT, object, 0 FROM unnest($2::TEXT[]) AS t (object)
		ON CONFLICT (kind, object) DO NOTHING`, markVersion, db.Column(versions, publication.name)); err != nil {
		return err
	}
	_, err := queue.Enqueue(ctx, tx, db.Column(versions, func(p publication) jobs.Request {
		return jobs.Request{Kind: priceJob, ID: p.job(), Args: p}
	})...)
	return err
}

// announcePrice is the step that tells some subscribers of a plan about its new version. It begins with the services
// that are scheduled to join the plan.
func (s *service) announcePrice(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var published publication
	if err := job.Decode(&published); err != nil {
		return err
	}
	last := corerows.Subscriber{Offering: published.ID}
	if err := db.ParseCursor(p.Checkpoint, &last.Home, &last.ID); err != nil {
		return err
	}
	page, err := addressees(ctx, tx, last)
	if err != nil {
		return err
	}
	var ids []string
	for _, x := range page {
		p.Checkpoint, ids = db.Cursor(x.Home, x.ID), append(ids, x.ID)
	}
	subs, err := s.DB.Accounts(tx).Subscriptions(ctx, ids)
	if err != nil {
		return fmt.Errorf("read subscriptions: %w", err)
	}
	schedules, err := timeline.Schedules(ctx, tx, s.Env, subs)
	if err != nil {
		return err
	}
	set, err := loadSettings(ctx, tx)
	if err != nil {
		return err
	}
	notice, since := published.reminder, time.Unix(0, 0)
	if published.RisesAt == 0 && len(schedules) > 0 {
		notice = published.notice
		if o := schedules[0].Catalog.Version(published.ID, uint32(published.Version)); o != nil {
			since = schedules[0].Catalog.PublishedAt(o)
		}
	}
	var list []events.Event
	for _, schedule := range schedules {
		if e, affected := notice(schedule, &set.WarningSettings); affected {
			list = append(list, e)
		}
	}
	if list, err = untold(ctx, tx, list, since); err != nil {
		return err
	}
	p.Done, p.Finished = p.Done+int64(len(page)), len(page) < subscriptionsPerStep
	return s.Events.Emit(ctx, tx, list...)
}

// addressees lists the next services that have a plan or will join it. Those that will join come first, without a home.
func addressees(ctx context.Context, tx store.Tx, after corerows.Subscriber) (page []corerows.Subscriber, _ error) {
	if after.Home == "" {
		joining, err := db.Values[string](ctx, tx, "list the services that will join a plan", `
			SELECT subscription FROM published.scheduled_changes WHERE process = 'plan_change' AND offering = $1::TEXT AND subscription > $2
			UNION SELECT subscription FROM published.orders
				WHERE status = 'open' AND action = 'change_offering' AND body::JSONB ->> 'offering' = $1::TEXT AND subscription > $2
			ORDER BY subscription LIMIT $3`, after.Offering, after.ID, subscriptionsPerStep)
		if err != nil {
			return nil, err
		}
		page = db.Column(joining, func(id string) corerows.Subscriber { return corerows.Subscriber{ID: id} })
	}
	present, err := corerows.Subscribers(ctx, tx, after, subscriptionsPerStep-len(page))
	return append(page, present...), err
}

// notice compares a service's schedule with the version and without it.
func (p publication) notice(s *timeline.Schedule, set *WarningSettings) (_ events.Event, affected bool) {
	all := s.Catalog.Versions(p.ID)
	i := slices.IndexFunc(all, func(o *tariff.Offering) bool { return int64(o.Version) == p.Version })
	if i < 1 {
		return events.Event{}, false
	}
	o, with, without := all[i], all[:i+1], all[:i]
	for _, t := range s.Tenures() {
		at := max(o.ValidFrom, t.From)
		if t.Offering != p.ID || !t.Covers(at) || t.Version(with, at) != o {
			continue
		}
		// The version that it replaces may start at the same time: its subscribers were told of that one.
		old := t.Version(without, at)
		if samePrices(old, o) || old.Grandfathered && t.Bought != 0 {
			continue
		}
		e := priceEvent(s, old, o, o.ValidFrom)
		if end := set.exitDeadline(timeIn(o, o.ValidFrom)); !end.IsZero() && Rises(t.Version(without, o.ValidFrom-1), o) {
			e.Data["leave_by"] = dateIn(o, end.Unix()-1)
		}
		return e, true
	}
	return events.Event{}, false
}

func priceEvent(s *timeline.Schedule, old, next *tariff.Offering, from int64) events.Event {
	data := map[string]string{"offering": next.ID, "plan": next.Name, "old": mainFee(old).String(), "from": dateIn(next, from)}
	return events.Event{Kind: PriceChanged, Account: s.Account, Subscription: s.ID, Amount: mainFee(next),
		Currency: next.Currency, Data: data}
}

// mainFee is what a plan costs in the period of its first fee.
func mainFee(o *tariff.Offering) money.Amount {
	periods, sums := timeline.ListPrices(o)
	return sums[cmp.Or(periods...)]
}

// samePrices compares the recurring fees and the prices of usage. One-time fees do not concern those who have the plan.
func samePrices(a, b *tariff.Offering) bool {
	_, before := timeline.ListPrices(a)
	_, after := timeline.ListPrices(b)
	return maps.Equal(before, after) && reflect.DeepEqual(db.Column(a.Usage, usagePrices), db.Column(b.Usage, usagePrices))
}

func usagePrices(u tariff.Usage) []any {
	return []any{u.Rates, u.Free, u.MinEvent, u.MaxEvent, u.MinPeriod, u.MaxPeriod}
}
