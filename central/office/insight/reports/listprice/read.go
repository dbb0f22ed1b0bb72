package listprice

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
)

const batchSize = 500

// service has its times in Unix seconds.
type service struct {
	ID, Account, Customer, Home, Offering string
	CreatedAt, ClosedAt, CutOver          int64
	Stopped                               bool  // it is barred or unpaid now
	Continues                             bool  // a correction has given it the periods of another
	CheckedAt                             int64 // when the centre last knew whether it is paid
	Watermark                             int64 // the books have all that its region has charged until then
	Discounts                             []discount

	periods []*timeline.Period
	booked  []bookedFee
}

type discount struct {
	contract.Discount
	By         string `json:"by"`
	ApprovedBy string `json:"approved_by"`
	Reason     string `json:"reason"`
}

// bookedFee is a day's fees less refunds, as the books have them.
type bookedFee struct {
	Subscription, Offering, Component string
	Day                               time.Time
	Amount                            money.Amount
}

// turn is something that stops or starts a service's fees.
type turn struct {
	Account, Subscription string
	Action                string // of an order, or unpaid or paid
	Offering              string // the new plan of a change
	At                    int64
}

type batch struct {
	services []service
	turns    map[string][]turn // by account, oldest first
	catalog  timeline.Catalog
	prices   map[string]Names // of own prices, by giveaway.PriceOf
}

// selectServices includes those that ended up to a year before, because a fee that is not refunded is still earned.
const selectServices = `SELECT s.id, s.account, a.customer, s.home, s.offering, s.cut_over,
		div(s.created_at, 1000000)::INT8 AS created_at, div(s.closed_at, 1000000)::INT8 AS closed_at,
		EXISTS (SELECT 1 FROM published.service_corrections AS c WHERE c.account = s.account AND c.successor = s.id) AS continues,
		s.barred OR coalesce(t.unpaid, FALSE) AS stopped, coalesce(extract(epoch FROM t.as_of), 0)::INT8 AS checked_at,
		coalesce((SELECT max(watermark) FROM published.projection_cursors WHERE region = s.home), 0) AS watermark,
		coalesce((SELECT d.discounts FROM published.service_discounts AS d
			WHERE d.subscription = s.id AND d.region = s.home), '[]')::JSONB AS discounts
	FROM published.subscriptions AS s JOIN published.accounts AS a ON a.id = s.account
	LEFT JOIN published.subscription_status AS t ON t.subscription = s.id
	WHERE s.id > $1 AND (s.closed_at = 0 OR s.closed_at >= $2)
		AND (coalesce(cardinality($3::TEXT[]), 0) = 0 OR s.home = ANY($3::TEXT[]))
		AND (coalesce(cardinality($4::TEXT[]), 0) = 0 OR a.customer = ANY($4::TEXT[]))
	ORDER BY s.id LIMIT $5`

const selectTurns = `SELECT account, subscription, action, coalesce(body::JSONB ->> 'offering', '') AS offering,
		div(done_at, 1000000)::INT8 AS at
	FROM published.orders WHERE account = ANY($1::TEXT[]) AND status = 'executed'
		AND action IN ('bar', 'unbar', 'pause', 'resume', 'change_offering', 'terminate')
	UNION ALL SELECT account, subscription, CASE WHEN since IS NULL THEN 'paid' ELSE 'unpaid' END, '',
		extract(epoch FROM coalesce(since, at))::INT8
	FROM published.unpaid_events WHERE customer = ANY($2::TEXT[]) ORDER BY at`

func readBatch(ctx context.Context, tx store.Tx, env *feature.Env, q *Query, after string) (_ *batch, err error) {
	b := &batch{turns: map[string][]turn{}, prices: map[string]Names{}}
	b.services, err = db.Rows[service](ctx, tx, "list services", selectServices,
		after, q.First.AddDate(-1, 0, -1).UnixMicro(), q.Regions, q.Customers, batchSize)
	if len(b.services) == 0 {
		return b, err
	}
	ids := db.Column(b.services, func(s service) string { return s.ID })
	accounts := db.Column(b.services, func(s service) string { return s.Account })
	periods, err := timeline.Past(ctx, tx, env, ids)
	if err != nil {
		return nil, err
	}
	byID := map[string]*service{}
	for i := range b.services {
		s := &b.services[i]
		s.periods, byID[s.ID] = periods[s.ID], s
	}
	fees, err := db.Rows[bookedFee](ctx, tx, "read the fees in the books", `SELECT subscription, offering, component, day,
			sum(amount)::INT8 AS amount
		FROM `+charged.Fees+` AS c WHERE account = ANY($1::TEXT[]) AND subscription = ANY($2::TEXT[]) GROUP BY 1, 2, 3, 4`,
		accounts, ids)
	if err != nil {
		return nil, err
	}
	for _, f := range fees {
		byID[f.Subscription].booked = append(byID[f.Subscription].booked, f)
	}
	turns, err := db.Rows[turn](ctx, tx, "read what has stopped services", selectTurns,
		accounts, db.Column(b.services, func(s service) string { return s.Customer }))
	if err != nil {
		return nil, err
	}
	for _, t := range turns {
		b.turns[t.Account] = append(b.turns[t.Account], t)
	}
	return b, b.readPlans(ctx, tx)
}

// readPlans reads the services' plans, and the list prices and authors of those that are own prices.
func (b *batch) readPlans(ctx context.Context, tx store.Tx) error {
	var ids, sources []string
	for i := range b.services {
		s := &b.services[i]
		ids = append(ids, s.Offering)
		for _, f := range s.booked {
			ids = append(ids, f.Offering)
		}
		for _, p := range s.periods {
			if ids = append(ids, p.Plan.ID); p.Plan.PriceOf != "" {
				ids = append(ids, p.Plan.PriceOf)
				sources = append(sources, giveaway.PriceOf(p.Plan.ID, p.Plan.Version))
			}
		}
	}
	if err := b.catalog.ReadKnown(ctx, tx, ids); err != nil {
		return err
	}
	if len(sources) == 0 {
		return nil
	}
	found, err := db.Rows[struct {
		Source string
		Names
	}](ctx, tx, "read the authors of own prices",
		`SELECT source, author, approver, reason FROM published.giveaways WHERE source = ANY($1::TEXT[])`, sources)
	for _, f := range found {
		b.prices[f.Source] = f.Names
	}
	return err
}
