package churn

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// horizon is how many months ahead the model looks.
const horizon = 2

// day counts days since 1970, in UTC. As an instant it is the day's start.
type day int64

func dayOf(t time.Time) day   { return day(t.Unix() / 86400) }
func (d day) time() time.Time { return time.Unix(int64(d)*86400, 0).UTC() }

// plusMonths keeps the day of the month, or takes the last of a shorter one.
func (d day) plusMonths(n int) day {
	t := d.time()
	return min(dayOf(t.AddDate(0, n, 0)), dayOf(t.AddDate(0, n+1, -t.Day())))
}

type point struct {
	day   day
	value float64
}

// series is in the order of days.
type series []point

func (s series) between(from, before day) series {
	index := func(d day) int {
		i, _ := slices.BinarySearchFunc(s, d, func(p point, d day) int { return cmp.Compare(p.day, d) })
		return i
	}
	return s[index(from):index(before)]
}

func (s series) sum(from day) (sum float64) {
	for _, p := range s {
		if p.day >= from {
			sum += p.value
		}
	}
	return sum
}

// span is a time in Unix microseconds. Without Till, it lasts.
type span struct {
	Account, Subscription string
	Since                 int64
	Till                  *int64
	Away                  bool // the service counted as left for being unpaid; otherwise this is its whole life
}

// reaches uses nothing that happened on the day or later.
func (s span) reaches(d day) bool {
	at := d.time().UnixMicro()
	return s.Since < at && (s.Till == nil || *s.Till >= at)
}

// history is what is known of one customer.
type history struct {
	customer string
	sources  map[string]series
	spans    []span
}

// active reports whether the customer began a day with a service that had not left.
func (h *history) active(d day) bool {
	return slices.ContainsFunc(h.spans, func(life span) bool {
		away := func(s span) bool { return s.Away && s.Subscription == life.Subscription && s.reaches(d) }
		return !life.Away && life.reaches(d) && !slices.ContainsFunc(h.spans, away)
	})
}

// recorded reports whether the customer's records begin before a day. An imported service is often older than they are.
func (h *history) recorded(d day) bool {
	return slices.ContainsFunc([]string{payments, charges, traffic}, func(source string) bool {
		return len(h.sources[source].between(0, d)) > 0
	})
}

const selectSpans = `SELECT s.account, s.id AS subscription, false AS away,
		CASE WHEN s.since > 0 OR s.cut_over <> 0 AND EXISTS (SELECT 1 FROM branch_accounts AS m WHERE m.account = s.account)
			THEN s.since * 1000000 ELSE s.created_at END AS since,
		CASE WHEN s.terminated THEN coalesce((SELECT min(o.done_at) FROM published.orders AS o
			WHERE o.subscription = s.id AND o.action = 'terminate' AND o.status = 'executed'), s.closed_at) END AS till
		FROM published.subscriptions AS s WHERE s.account = ANY($1::TEXT[])
			AND NOT EXISTS (SELECT 1 FROM branch_accounts AS r WHERE r.account = s.account AND r.rolled_back)
	UNION ALL SELECT account, subscription, false, began, ended FROM published.former_services
		WHERE account = ANY($1::TEXT[])
	UNION ALL SELECT account, subscription, true, left_at, ended FROM published.unpaid_spells
		WHERE account = ANY($1::TEXT[]) AND left_at IS NOT NULL`

// readHistories reads what predictions from a day on need, in the order of customers.
func readHistories(ctx context.Context, tx store.Tx, customers []string, from day) ([]*history, error) {
	if err := checkProjections(ctx, tx); err != nil {
		return nil, err
	}
	owners, err := db.Rows[struct {
		ID string
		N  int
	}](ctx, tx, "read accounts", `SELECT a.id, t.n FROM unnest($1::TEXT[]) WITH ORDINALITY AS t (customer, n)
		JOIN published.accounts AS a ON a.customer = t.customer`, customers)
	if err != nil {
		return nil, err
	}
	out := db.Column(customers, func(id string) *history { return &history{customer: id, sources: map[string]series{}} })
	accounts, ofAccount := []string{}, map[string]*history{}
	for _, a := range owners {
		accounts, ofAccount[a.ID] = append(accounts, a.ID), out[a.N-1]
	}
	sources := append(db.Column(inputs(), func(in input) string { return in.source }), payments, charges, traffic)
	slices.Sort(sources)
	for _, source := range slices.Compact(sources) {
		rows, err := db.Rows[struct {
			Account string
			Day     time.Time
			Value   float64
		}](ctx, tx, "read history", `SELECT account, at::DATE AS day, sum(value)::FLOAT8 AS value FROM (`+source+`) AS h (account, at, value)
			WHERE account = ANY($1::TEXT[]) AND at >= $2 GROUP BY 1, 2 ORDER BY 2`, accounts, (from - lookBack).time())
		if err != nil {
			return nil, err
		}
		for _, r := range rows {
			h := ofAccount[r.Account]
			h.sources[source] = append(h.sources[source], point{dayOf(r.Day), r.Value})
		}
	}
	spans, err := db.Rows[span](ctx, tx, "read services", selectSpans, accounts)
	for _, s := range spans {
		ofAccount[s.Account].spans = append(ofAccount[s.Account].spans, s)
	}
	return out, err
}

// OutcomeAt is when it is known whether a customer of an earlier time has left.
func OutcomeAt(t time.Time) time.Time { return dayOf(t).plusMonths(horizon).time() }

// Gone says of each customer whether they had left by the day of an instant.
func Gone(ctx context.Context, tx store.Tx, customers []string, at time.Time) ([]bool, error) {
	histories, err := readHistories(ctx, tx, customers, dayOf(at))
	return db.Column(histories, func(h *history) bool { return !h.active(dayOf(at)) }), err
}
