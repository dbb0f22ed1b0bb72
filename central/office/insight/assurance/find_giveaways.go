package assurance

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/database/db"
	"meridian/central/office/insight/reports/listprice"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/check"
)

// clusterTimes is how many times their colleagues' average an employee may give.
const clusterTimes = 5

// adjustmentCluster finds an employee who has given far more than the others in a month, by all ways of giving. What a
// second person has approved does not count, and neither do outage credits, whose amounts follow from a rule.
func (s *scan) adjustmentCluster(ctx context.Context) ([]finding, error) {
	found, err := query[finding](ctx, s, `SELECT author AS subject, author AS employee, currency,
			min(at) AS since, count(*) AS count, sum(amount)::INT8 AS amount
		FROM published.giveaways WHERE at > $1 AND amount > 0 AND author <> '' AND approver = '' AND kind <> 'outage'
		GROUP BY author, currency`, s.ago(month))
	totals, givers := map[money.Currency]money.Amount{}, map[money.Currency]int64{}
	for _, f := range found {
		totals[f.Currency] += f.Amount
		givers[f.Currency]++
	}
	return slices.DeleteFunc(found, func(f finding) bool {
		ofAll := scale(totals[f.Currency], check.ClusterPercent, 100)
		ofOthers := scale(totals[f.Currency]-f.Amount, clusterTimes, max(givers[f.Currency]-1, 1))
		return f.Count < check.ClusterMin || f.Amount < min(ofAll, ofOthers)
	}), err
}

// unexplained has a finding for each service and day whose fees differ between the timeline and the books, if any of them
// is earned in this month or the last.
func (s *scan) unexplained(ctx context.Context) ([]finding, error) {
	year, month, _ := s.now.In(tz.Of(s.Installation)).Date()
	first := time.Date(year, month-1, 1, 0, 0, 0, 0, time.UTC)
	found := map[string]finding{}
	add := func(rows []listprice.Row) error {
		for _, r := range rows {
			if r.Bar != listprice.Unexplained {
				continue
			}
			due, _ := time.Parse(time.DateOnly, r.Day) // listprice has written it
			key := r.Subscription + " " + r.Day
			found[key] = finding{
				CaseEvidence: CaseEvidence{Subject: r.Subscription, Region: r.Region, Customer: r.Customer, Since: &due},
				Key:          r.Day, Currency: r.Currency, Amount: found[key].Amount + money.Amount(r.Amount),
			}
		}
		return nil
	}
	batches, err := s.customersToExplain(ctx)
	for i := 0; i < len(batches) && err == nil; i++ {
		query := listprice.Query{First: first, Last: first.AddDate(0, 2, -1), Customers: batches[i]}
		err = listprice.Read(ctx, s.Env, query, add)
	}
	return slices.Collect(maps.Values(found)), err
}

// customersToExplain returns batches of the scope's customers, and of those with a running service that may lack its
// next fee. An empty batch stands for all customers.
func (s *scan) customersToExplain(ctx context.Context) ([][]string, error) {
	const size, most = 5000, 100_000 // each batch passes over all services
	if s.scope == nil {
		return [][]string{nil}, nil
	}
	rows, err := query[struct{ Customer string }](ctx, s, `SELECT customer FROM published.accounts WHERE id = ANY($1::TEXT[])
		UNION SELECT a.customer FROM published.subscriptions AS l JOIN published.accounts AS a ON a.id = l.account
			JOIN unnest($3::TEXT[], $4::INT8[], $5::TIMESTAMPTZ[]) AS p (id, fees, until) ON p.id = l.offering
			LEFT JOIN published.subscription_status AS u ON u.subscription = l.id
			LEFT JOIN LATERAL (SELECT count(DISTINCT component) AS fees FROM daily_charges
				WHERE subscription = l.id AND kind = 'fee' AND period_end > p.until) AS paid ON TRUE
			WHERE l.id = ANY($2::TEXT[]) OR NOT l.terminated AND NOT l.barred AND u.unpaid IS NOT TRUE AND paid.fees < p.fees
		LIMIT $6`, s.scope.accounts, s.scope.services,
		db.Column(s.plans, func(p *plan) string { return p.ID }), db.Column(s.plans, func(p *plan) int64 { return p.fees }),
		db.Column(s.plans, func(p *plan) time.Time { return s.ago(p.lag) }), most)
	if err != nil || len(rows) == most {
		return [][]string{nil}, err
	}
	customers := db.Column(rows, func(r struct{ Customer string }) string { return r.Customer })
	return slices.Collect(slices.Chunk(customers, size)), nil
}
