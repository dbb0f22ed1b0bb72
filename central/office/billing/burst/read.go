package burst

import (
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/projection"
)

type periodRequest struct {
	ID      string    `json:"-" path:"id"`
	At      time.Time `doc:"An instant of the period. The default is now. Without a period then, you get the one before." json:"-" query:"at"`
	Chart   bool      `doc:"Also give the highest sample of each hour." json:"-" query:"chart"`
	Samples bool      `doc:"Also list the five-minute samples." json:"-" query:"samples"`
}

func registerRoutes(env *feature.Env) {
	readtx.Get(env, api.Op{Path: "/v1/subscriptions/{id}/burst", ID: "get-subscription-burst", Summary: "Get a burstable line's 95th percentile and its charge",
		Tag: "Usage", Permission: access.CustomersRead, Scope: api.ByRef, Refs: api.Refs{"id": api.SubscriptionRef}},
		func(ctx context.Context, tx store.Tx, _ *api.Call, in periodRequest) (BurstPeriod, error) {
			if in.At.IsZero() {
				in.At = env.Now()
			}
			p, err := Find(ctx, tx, env, in.ID, in.At)
			switch {
			case err != nil:
				return BurstPeriod{}, err
			case p == nil:
				return BurstPeriod{},
					fault.New(fault.NotFound, "id", in.ID, "the service has no burstable period up to that time",
						"choose a later time, or a service on a burstable plan")
			case in.Samples:
				var samples []projection.Sample
				samples, err = projection.Samples(ctx, tx, in.ID, p.From, p.Until, maxSamples)
				p.List = db.Column(samples, func(x projection.Sample) BurstSample { return BurstSample{x.At.UTC(), x.Down, x.Up} })
			}
			if !in.Chart {
				p.HourlyDown, p.HourlyUp = nil, nil
			}
			return *p, err
		})
}

// Find returns a subscription's period at an instant, or else the last one before it, or nil.
func Find(ctx context.Context, tx store.Tx, env *feature.Env, subscription string, at time.Time) (*BurstPeriod, error) {
	l, err := loadLine(ctx, tx, env, subscription)
	if err != nil {
		return nil, err
	}
	type row struct{ Body BurstPeriod }
	rows, err := db.Rows[row](ctx, tx, "read burstable periods", `SELECT body::JSONB AS body FROM burst_periods
		WHERE subscription = $1 AND starts_at <= $2 ORDER BY starts_at DESC LIMIT 2`, subscription, at)
	if err != nil {
		return nil, err
	}
	found := db.Column(rows, func(r row) BurstPeriod { return r.Body })
	p, err := l.open(ctx, tx, at)
	if err != nil {
		return nil, err
	}
	if p != nil {
		until := slices.MinFunc([]time.Time{p.until, env.Now().Truncate(slot)}, time.Time.Compare)
		samples, err := p.samples(ctx, tx, until)
		if err != nil {
			return nil, err
		}
		result, _, err := p.measure(samples, until)
		if err != nil {
			return nil, err
		}
		found = slices.Insert(found, 0, result)
	}
	if len(found) == 0 {
		return nil, nil
	}
	if len(found) > 1 {
		found[0].Previous = found[1].From
	}
	return &found[0], nil
}

// open returns the last period up to an instant that is not closed, or nil. The running one need not have a sample yet.
func (l *line) open(ctx context.Context, tx store.Tx, at time.Time) (last *period, _ error) {
	for from := l.closedUntil; !from.After(at); from = last.until {
		p, err := l.next(ctx, tx, from)
		if err != nil {
			return nil, err
		}
		if p == nil || p.from.After(at) {
			break
		}
		last = p
	}
	if l.Terminated || last != nil && last.until.After(at) {
		return last, nil
	}
	o, err := l.env.Core.Catalog.Latest(ctx, tx, "offering", l.Offering)
	if err != nil || o.Burst() == nil {
		return last, err
	}
	running, err := l.around(l.env.Now(), &o)
	if running == nil || running.from.After(at) {
		return last, err
	}
	return running, nil
}

// Printed is a period on an invoice.
type Printed struct {
	BurstPeriod
	Login string
}

// OnInvoices returns the periods that invoices show, by the invoice's id: those that one charges, and those without a
// charge that ended in its days.
func OnInvoices(ctx context.Context, tx store.Tx, env *feature.Env, list []*invoices.Invoice) (map[string][]Printed, error) {
	var ids, accounts []string
	var first, last, issued []time.Time
	charges := map[[2]string]bool{}
	for _, v := range list {
		if v.Kind != invoices.KindInvoice {
			continue
		}
		from := v.From
		for i := range v.Lines {
			if l := &v.Lines[i]; l.Ref != "" && l.Subscription != "" {
				charges[[2]string{v.ID, l.Ref}], from = true, slices.MinFunc([]time.Time{from, l.To}, time.Time.Compare)
			}
		}
		for i := range v.Shares {
			ids, accounts, first, last, issued = append(ids, v.ID), append(accounts, v.Shares[i].Account),
				append(first, from), append(last, v.To), append(issued, v.CreatedAt)
		}
	}
	if len(ids) == 0 {
		return nil, nil
	}
	type row struct {
		Invoice, Charge string
		Body            BurstPeriod
	}
	// The day after the invoice's last allows for an offering in another zone.
	rows, err := db.Rows[row](ctx, tx, "read the burstable periods of invoices", `SELECT t.invoice, p.charge, p.body::JSONB AS body
		FROM unnest($1::TEXT[], $2::TEXT[], $3::DATE[], $4::DATE[], $5::TIMESTAMPTZ[]) AS t (invoice, account, first_day, last_day, issued)
		JOIN burst_periods AS p ON p.account = t.account AND p.last_day >= t.first_day AND p.last_day <= t.last_day + 1
		WHERE p.charge <> '' OR p.last_day <= t.last_day AND p.closed_at <= t.issued ORDER BY p.subscription, p.starts_at`, ids, accounts, first, last, issued)
	rows = slices.DeleteFunc(rows, func(r row) bool { return r.Charge != "" && !charges[[2]string{r.Invoice, r.Charge}] })
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	subscriptions, err := env.DB.Accounts(tx).Subscriptions(ctx, db.Column(rows, func(r row) string { return r.Body.Subscription }))
	logins, out := map[string]string{}, map[string][]Printed{}
	for i := range subscriptions {
		logins[subscriptions[i].ID] = subscriptions[i].Login
	}
	for i := range rows {
		r := &rows[i]
		out[r.Invoice] = append(out[r.Invoice], Printed{r.Body, logins[r.Body.Subscription]})
	}
	return out, err
}
