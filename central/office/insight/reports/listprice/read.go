package listprice

import (
	"context"
	"slices"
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
	review  *int64 // see Review
}

type discount struct {
	contract.Discount
	By         string `json:"by"`
	ApprovedBy string `json:"approved_by"`
	Reason     string `json:"reason"`
	WasEndless bool   `json:"was_endless"`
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

// endedSince is the earliest end of the services that count for the days from one on. It is a year before, because a fee
// that is not refunded is still earned.
func endedSince(day time.Time) time.Time { return day.AddDate(-1, 0, -1) }

// selectServices ends before a condition on s.id.
const selectServices = `SELECT s.id, s.account, a.customer, s.home, s.offering, s.cut_over,
		div(s.created_at, 1000000)::INT8 AS created_at, div(s.closed_at, 1000000)::INT8 AS closed_at,
		EXISTS (SELECT 1 FROM published.service_corrections AS c WHERE c.account = s.account AND c.successor = s.id) AS continues,
		s.barred OR coalesce(t.unpaid, FALSE) AS stopped, coalesce(extract(epoch FROM t.as_of), 0)::INT8 AS checked_at,
		coalesce((SELECT max(watermark) FROM published.projection_cursors WHERE region = s.home), 0) AS watermark,
		coalesce((SELECT d.discounts FROM published.service_discounts AS d
			WHERE d.subscription = s.id AND d.region = s.home), '[]')::JSONB AS discounts
	FROM published.subscriptions AS s JOIN published.accounts AS a ON a.id = s.account
	LEFT JOIN published.subscription_status AS t ON t.subscription = s.id
	WHERE (s.closed_at = 0 OR s.closed_at >= $1)
		AND (coalesce(cardinality($2::TEXT[]), 0) = 0 OR s.home = ANY($2::TEXT[]))
		AND (coalesce(cardinality($3::TEXT[]), 0) = 0 OR a.customer = ANY($3::TEXT[])) AND `

const selectTurns = `SELECT account, subscription, action, coalesce(body::JSONB ->> 'offering', '') AS offering,
		div(done_at, 1000000)::INT8 AS at
	FROM published.orders WHERE account = ANY($1::TEXT[]) AND status = 'executed'
		AND action IN ('bar', 'unbar', 'pause', 'resume', 'change_offering', 'terminate')
	UNION ALL SELECT account, subscription, CASE WHEN since IS NULL THEN 'paid' ELSE 'unpaid' END, '',
		extract(epoch FROM coalesce(since, at))::INT8
	FROM published.unpaid_events WHERE customer = ANY($2::TEXT[]) ORDER BY at`

// eachService visits the services that a query selects.
func eachService(ctx context.Context, env *feature.Env, q *Query, visit func(*batch, *service) error) error {
	read := func(condition string, args ...any) ([]service, error) {
		args = append([]any{endedSince(q.First).UnixMicro(), q.Regions, q.Customers}, args...)
		b, err := store.Read(ctx, env.DB, "reports.list_price", func(ctx context.Context, tx store.Tx) (*batch, error) {
			return readBatch(ctx, tx, env, selectServices+condition, args)
		})
		if err != nil {
			return nil, err
		}
		for i := range b.services {
			if err := visit(b, &b.services[i]); err != nil {
				return nil, err
			}
		}
		return b.services, nil
	}
	for after := ""; len(q.Accounts) == 0; {
		services, err := read(`s.id > $4 ORDER BY s.id LIMIT $5`, after, batchSize)
		if len(services) < batchSize {
			return err
		}
		after = services[batchSize-1].ID
	}
	ids, err := store.Read(ctx, env.DB, "reports.list_price", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "list accounts' services",
			`SELECT id FROM published.subscriptions WHERE account = ANY($1::TEXT[]) ORDER BY account`, q.Accounts)
	})
	if err != nil {
		return err
	}
	for some := range slices.Chunk(ids, batchSize) {
		if _, err := read(`s.id = ANY($4::TEXT[])`, some); err != nil {
			return err
		}
	}
	return nil
}

func readBatch(ctx context.Context, tx store.Tx, env *feature.Env, services string, args []any) (_ *batch, err error) {
	b := &batch{turns: map[string][]turn{}, prices: map[string]Names{}}
	b.services, err = db.Rows[service](ctx, tx, "list services", services, args...)
	if len(b.services) == 0 {
		return b, err
	}
	ids := db.Column(b.services, func(s service) string { return s.ID })
	accounts := db.Column(b.services, func(s service) string { return s.Account })
	periods, err := timeline.PastWithoutDocuments(ctx, tx, env, ids)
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
