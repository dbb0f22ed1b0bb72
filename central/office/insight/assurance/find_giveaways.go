package assurance

import (
	"context"
	"maps"
	"slices"
	"time"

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
	query := listprice.Query{First: first, Last: first.AddDate(0, 2, -1)}
	err := listprice.Read(ctx, s.Env, query, func(rows []listprice.Row) error {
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
	})
	return slices.Collect(maps.Values(found)), err
}
