package assurance

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/regionactions"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
)

// regionActions reads the actions that meet a condition, each region's in ledger order.
func (s *scan) regionActions(ctx context.Context, where string, args ...any) ([]regionactions.Action, error) {
	return store.Read(ctx, s.Reports, "assurance.region_actions", func(ctx context.Context, tx store.Tx) ([]regionactions.Action, error) {
		return regionactions.List(ctx, tx, where+` ORDER BY region, epoch, seq`, args...)
	})
}

// outageConflicts has a finding for each action that the centre could not simply accept. An undone repair costs no money.
func (s *scan) outageConflicts(ctx context.Context) ([]finding, error) {
	actions, err := s.regionActions(ctx, `conflict <> '' AND conflict NOT LIKE 'repair%' AND (reviewed_at IS NULL OR reviewed_at > $1)`, s.ago(month))
	if err != nil {
		return nil, err
	}
	owners, err := query[finding](ctx, s, `SELECT `+accountColumns()+` FROM published.accounts AS a WHERE a.id = ANY($1::TEXT[])`,
		db.Column(actions, func(a regionactions.Action) string { return a.Account }))
	customers := map[string]string{}
	for i := range owners {
		customers[owners[i].Subject] = owners[i].Customer
	}
	return db.Column(actions, func(a regionactions.Action) finding {
		return finding{Key: a.Name(), Amount: a.Amount, Currency: cmp.Or(a.Currency, s.Installation.Currency), CaseEvidence: CaseEvidence{
			Subject: cmp.Or(a.Account, a.Target), Region: a.Region, Customer: customers[a.Account], Employee: a.UserLogin, Since: &a.At}}
	}), err
}

// outageUnreviewed sums what each employee did at a region's nodes, and the credit that its customers took themselves.
func (s *scan) outageUnreviewed(ctx context.Context) ([]finding, error) {
	actions, err := s.regionActions(ctx, regionactions.ToReview+` AND (actor = 'staff' OR kind = 'emergency_credit')`)
	if err != nil {
		return nil, err
	}
	lines, err := s.ofLines(ctx, nil, `SELECT `+lineColumns+` FROM lines AS l WHERE l.id = ANY($1::TEXT[])`,
		db.Column(actions, func(a regionactions.Action) string { return a.Subscription }))
	fees := map[string]*finding{}
	for i := range lines {
		fees[lines[i].Subject] = &lines[i]
	}
	found, liftedUntil := map[string]*finding{}, map[string]int64{}
	for i := range actions {
		a := &actions[i]
		amount, currency := money.Amount(0), s.Installation.Currency
		if fee := fees[a.Subscription]; a.Kind == local.BarLifted && fee != nil {
			seconds := max(a.EndsAt-max(a.At.Unix(), liftedUntil[a.Subscription]), 0) // a renewal counts for what it adds
			amount, currency = rounded(scale(fee.Amount, seconds, int64(month.Seconds())), fee.Currency), fee.Currency
			liftedUntil[a.Subscription] = max(liftedUntil[a.Subscription], a.EndsAt)
		} else if a.Kind == "emergency_credit" {
			amount, currency = a.Amount, a.Currency
		}
		group := a.Region + " " + string(currency) + " " + a.UserLogin
		if found[group] == nil {
			found[group] = &finding{
				Currency: currency, CaseEvidence: CaseEvidence{Subject: cmp.Or(a.UserLogin, a.Region), Region: a.Region,
					Employee: a.UserLogin, Since: &a.At},
			}
		}
		f := found[group]
		f.Amount, f.Count = f.Amount+amount, f.Count+1
		// By the week of the newest action, so that a case which was accepted does not hide a later outage.
		f.Key = a.Region + " " + strconv.FormatInt(a.At.Unix()/int64(week.Seconds()), 10)
	}
	return db.Column(slices.Sorted(maps.Keys(found)), func(group string) finding { return *found[group] }), err
}
