package projection

import (
	"cmp"
	"context"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/journal"
)

// statusRow is a row of subscription_status, with some of its subscription.
type statusRow struct {
	Status
	Region   string
	Offering string
	CheckAt  *time.Time
	Version  int64

	Account, Home string
	CreatedAt     int64
}

// readStatuses reads the rows of subscriptions. One without a row gets version 0, an unknown one is left out.
func readStatuses(ctx context.Context, tx store.Tx, ids []string) (map[string]*statusRow, error) {
	rows, err := db.Rows[statusRow](ctx, tx, "statuses", `SELECT s.id AS subscription, s.account, s.home, s.created_at, coalesce(t.unpaid, FALSE) AS unpaid,
			t.unpaid_since, t.paid_until, t.as_of, t.check_at, coalesce(t.offering, '') AS offering, coalesce(t.version, 0) AS version,
			coalesce(t.cause, '') AS cause
		FROM published.subscriptions AS s LEFT JOIN subscription_status AS t ON t.subscription = s.id WHERE s.id = ANY($1::TEXT[])`, ids)
	out := make(map[string]*statusRow, len(rows))
	for i := range rows {
		out[rows[i].Subscription] = &rows[i]
	}
	return out, err
}

// statusChanges collects changed rows and their events.
type statusChanges struct {
	rows   map[string]*statusRow
	before map[string]Status
	events []events.Event
}

// touch has a row saved. Call it before changing the row.
func (c *statusChanges) touch(r *statusRow) {
	if c.rows == nil {
		c.rows, c.before = map[string]*statusRow{}, map[string]Status{}
	}
	if c.rows[r.Subscription] == nil {
		c.before[r.Subscription] = r.Status
	}
	c.rows[r.Subscription] = r
}

// OnStatuses adds an observer of the accounts on which a subscription got its first Status, or another Unpaid or
// PaidUntil. Call it while the server starts.
func (p *Projector) OnStatuses(o MovementObserver) { p.statusObservers = append(p.statusObservers, o) }

// accounts lists the accounts for the observers of statuses.
func (c *statusChanges) accounts() (out []string) {
	for id, r := range c.rows {
		was := c.before[id]
		sameEnd := was.PaidUntil == r.PaidUntil || was.PaidUntil != nil && r.PaidUntil != nil && was.PaidUntil.Equal(*r.PaidUntil)
		if was.AsOf == nil && r.AsOf != nil || was.Unpaid != r.Unpaid || !sameEnd {
			out = append(out, r.Account)
		}
	}
	return out
}

// setUnpaid records at a time that a fee is unpaid since some time, or with nil that it is paid.
func (c *statusChanges) setUnpaid(r *statusRow, since *time.Time, at time.Time) {
	c.touch(r)
	if r.Unpaid == (since != nil) {
		return
	}
	r.Unpaid, r.UnpaidSince = since != nil, since
	e := events.Event{Kind: events.ServiceResumed, At: latest(at, time.UnixMicro(r.CreatedAt+1)), Account: r.Account, Subscription: r.Subscription}
	if r.Unpaid {
		e.Kind, e.Data = events.ServiceSuspended, map[string]string{"since": since.UTC().Format(time.RFC3339)}
	} else if r.PaidUntil != nil {
		e.Data = map[string]string{"paid_until": r.PaidUntil.UTC().Format(time.RFC3339)}
	}
	if r.Cause != "" {
		if e.Data == nil {
			e.Data = map[string]string{}
		}
		e.Data["cause"] = r.Cause
	}
	c.events = append(c.events, e)
}

// end stops watching a terminated subscription. Its service has not resumed, so there is no event.
func (c *statusChanges) end(r *statusRow) {
	c.touch(r)
	r.Unpaid, r.UnpaidSince, r.CheckAt, r.Cause = false, nil, nil, ""
}

func (p *Projector) saveStatuses(ctx context.Context, tx store.Tx, c *statusChanges) error {
	if len(c.rows) == 0 {
		return nil
	}
	rows := db.Column(sortedKeys(c.rows, func(id *string) string { return *id }), func(id string) *statusRow { return c.rows[id] })
	times := func(get func(*statusRow) *time.Time) []*time.Time { return db.Column(rows, get) }
	const columns = `subscription, region, unpaid, unpaid_since, paid_until, offering, as_of, check_at, version, cause`
	_, err := db.Exec(ctx, tx, "save statuses", `INSERT INTO subscription_status (`+columns+`) SELECT `+columns+`
		FROM unnest($1::TEXT[], $2::TEXT[], $3::BOOL[], $4::TIMESTAMPTZ[], $5::TIMESTAMPTZ[], $6::TEXT[], $7::TIMESTAMPTZ[], $8::TIMESTAMPTZ[], $9::INT8[],
			$10::TEXT[]) AS t (`+columns+`)
		ON CONFLICT (subscription) DO UPDATE SET region = excluded.region, unpaid = excluded.unpaid, unpaid_since = excluded.unpaid_since,
			paid_until = excluded.paid_until, offering = excluded.offering, as_of = excluded.as_of, check_at = excluded.check_at, version = excluded.version,
			cause = excluded.cause`,
		db.Column(rows, func(r *statusRow) string { return r.Subscription }), db.Column(rows, func(r *statusRow) string { return r.Home }),
		db.Column(rows, func(r *statusRow) bool { return r.Unpaid }), times(func(r *statusRow) *time.Time { return r.UnpaidSince }),
		times(func(r *statusRow) *time.Time { return r.PaidUntil }), db.Column(rows, func(r *statusRow) string { return r.Offering }),
		times(func(r *statusRow) *time.Time { return r.AsOf }), times(func(r *statusRow) *time.Time { return r.CheckAt }),
		db.Column(rows, func(r *statusRow) int64 { return r.Version + 1 }),
		db.Column(rows, func(r *statusRow) string { return r.Cause }))
	if err != nil {
		return err
	}
	if err := notify(ctx, tx, p.statusObservers, c.accounts()); err != nil {
		return err
	}
	if err := orderAfterCauses(ctx, tx, c.events); err != nil {
		return err
	}
	return p.env.Events.Emit(ctx, tx, c.events...)
}

// orderAfterCauses dates events after the customer's events of the same few seconds. Region time
// moves in steps, so a resumption could otherwise precede its payment or its suspension.
func orderAfterCauses(ctx context.Context, tx store.Tx, list []events.Event) error {
	const tolerance = 5 * time.Second
	if len(list) == 0 {
		return nil
	}
	last, err := db.Values[*time.Time](ctx, tx, "the events before", `SELECT (SELECT max(e.at) FROM events AS e
			WHERE e.customer = (SELECT customer FROM published.accounts WHERE id = t.account) AND e.at >= t.since AND e.at <= t.until)
		FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::TIMESTAMPTZ[]) WITH ORDINALITY AS t (account, since, until, n) ORDER BY t.n`,
		db.Column(list, func(e events.Event) string { return e.Account }), db.Column(list, func(e events.Event) time.Time { return e.At }),
		db.Column(list, func(e events.Event) time.Time { return e.At.Add(tolerance) }))
	for i, at := range last {
		if at != nil {
			list[i].At = latest(list[i].At, at.Add(time.Microsecond))
		}
	}
	return err
}

// contractNote is an entry after which a subscription's fee may stand differently.
type contractNote struct {
	subscription string
	at           time.Time
	kind         journal.Kind
	offering     string
	paidUntil    *time.Time // by a fee in advance, or by the refund of one
	inDebt       bool       // of a notice: the service was stopped, and did not resume
}

func (b *batch) noteContract(e *journal.Entry, t *terms) {
	notes := e.Kind == journal.KindOrder || e.Kind == journal.KindBegun || e.Kind == journal.KindClosed || e.NotesDebt()
	if e.Subscription == "" || !e.Kind.Fee() && !notes {
		return
	}
	n := contractNote{subscription: e.Subscription, at: earliest(time.UnixMicro(max(e.At, 0)), Instant(maxUnix)), kind: e.Kind, offering: e.Offering}
	if start, err := journal.PeriodOf(e.Ref); err == nil && t.advance[e.Component()] && !e.ReturnsPausedDays() {
		if e.Kind != journal.KindCredit {
			start += e.Quantity
		}
		n.paidUntil = new(Instant(start))
	}
	n.inDebt = e.NotesDebt() && e.Quantity > 0
	b.contracts = append(b.contracts, n)
}

// applyContracts takes from the ledger what it says about fees, and has the region asked for the rest.
// It passes over entries older than what is known, so a rebuild repeats no event.
func (p *Projector) applyContracts(ctx context.Context, tx store.Tx, notes []contractNote) error {
	if len(notes) == 0 {
		return nil
	}
	rows, err := readStatuses(ctx, tx, db.Column(notes, func(n contractNote) string { return n.subscription }))
	if err != nil {
		return err
	}
	var c statusChanges
	for _, n := range notes {
		r := rows[n.subscription]
		if r == nil || r.AsOf != nil && n.at.Before(*r.AsOf) {
			continue
		}
		c.touch(r)
		r.AsOf, r.CheckAt = &n.at, new(p.env.CoreNow())
		switch {
		case n.kind == journal.KindClosed:
			c.end(r)
		case n.inDebt:
			r.Cause = cmp.Or(r.Cause, CauseInDebt)
			c.setUnpaid(r, &n.at, n.at)
		case n.kind == journal.KindNotice && r.Cause != "":
			c.setUnpaid(r, nil, n.at)
			r.Cause = ""
		case n.paidUntil == nil:
		case n.kind == journal.KindCredit:
			r.PaidUntil = n.paidUntil
		default: // fees in advance are paid together or not at all, so one of them means service
			if r.PaidUntil == nil || r.Offering != n.offering || n.paidUntil.After(*r.PaidUntil) {
				r.PaidUntil, r.Offering = n.paidUntil, n.offering
			}
			if r.Cause == "" { // a postpaid account's fees are booked while it is cut off
				c.setUnpaid(r, nil, n.at)
			}
		}
	}
	return p.saveStatuses(ctx, tx, &c)
}

// watchCreated gives new subscriptions a row, because one that cannot pay its first fee leaves no
// entry. It is an observe.Observer.
func (p *Projector) watchCreated(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var ids, regions []string
	wait := 2 * time.Second // for the subscription and its money to reach the region
	for i := range changes {
		if c := &changes[i]; c.Kind == observe.SubscriptionCreated {
			ids, regions = append(ids, c.Subscription), append(regions, c.Region)
			if c.Imported {
				wait = 15 * time.Second
			}
		}
	}
	return insertStatuses(ctx, tx, ids, regions, p.env.CoreNow().Add(wait))
}

func insertStatuses(ctx context.Context, tx store.Tx, ids, regions []string, checkAt time.Time) error {
	if len(ids) == 0 {
		return nil
	}
	_, err := db.Exec(ctx, tx, "watch subscriptions", `INSERT INTO subscription_status (subscription, region, check_at)
		SELECT subscription, region, $3::TIMESTAMPTZ FROM unnest($1::TEXT[], $2::TEXT[]) AS t (subscription, region)
		ON CONFLICT (subscription) DO NOTHING`, ids, regions, checkAt)
	return err
}

// sweep is the step of a daily job that gives a row to subscriptions that lack one: those of an earlier
// release, and those that a restored centre has adopted from a region.
func (p *Projector) sweep(ctx context.Context, tx store.Tx, _ *jobs.Job, at *jobs.Progress) error {
	type subscription struct {
		ID, Home string
		Missing  bool
	}
	page, err := db.Rows[subscription](ctx, tx, "subscriptions", `SELECT s.id, s.home, t.subscription IS NULL AND NOT s.terminated AS missing
		FROM (SELECT id, home, terminated FROM published.subscriptions WHERE id > $1 ORDER BY id LIMIT $2) AS s
		LEFT JOIN subscription_status AS t ON t.subscription = s.id ORDER BY s.id`, at.Checkpoint, batchSize)
	if err != nil {
		return err
	}
	var ids, regions []string
	for _, s := range page {
		if at.Checkpoint = s.ID; s.Missing {
			ids, regions = append(ids, s.ID), append(regions, s.Home)
		}
	}
	at.Done, at.Finished = at.Done+int64(len(page)), len(page) < batchSize
	return insertStatuses(ctx, tx, ids, regions, p.env.CoreNow())
}
