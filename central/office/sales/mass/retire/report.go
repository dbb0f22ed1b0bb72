package retire

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// ForecastReport is a forecast with its sums. It has none until it is ready.
type ForecastReport struct {
	PlanForecast
	Done     int64 `doc:"Services that are forecast so far." json:"done,omitempty"`
	Total    int64 `json:"total,omitempty"`
	Stopped  bool  `doc:"Its job has failed or was cancelled." json:"stopped,omitempty"`
	Outdated bool  `doc:"A wave needs a new forecast." json:"outdated,omitempty"`
	Scored   bool  `doc:"There are churn scores. Without them, at_risk is 0." json:"scored"`

	All     ForecastSum      `json:"all,omitzero"`
	Moves   []ForecastSum    `doc:"By old and new plan, and then those who stay by reason." json:"moves,omitempty"`
	States  map[string]int64 `doc:"Services by state." json:"states,omitempty"`
	Bands   []int64          `doc:"Services whose bill changes by below -10, -10 to -5, -5 to 0, 0, 0 to 5, 5 to 10, over 10 %." json:"bands,omitempty"`
	Relaxed []RelaxedRules   `doc:"What dropping rules would do to those who stay." json:"relaxed,omitempty"`
	Results []WaveResult     `doc:"For each wave that has services." json:"results,omitempty"`

	PlansBefore int      `json:"plans_before"`
	PlansAfter  int      `json:"plans_after"`
	Empty       []string `doc:"The old plans that have no subscriber now." json:"empty_plans,omitempty"`
}

// ForecastSum adds up some services. Revenue is for an average month, without tax and before the tapering discount.
type ForecastSum struct {
	Offering   string `json:"offering,omitempty"`
	Target     string `json:"target,omitempty"`
	Reason     string `doc:"Why they stay." json:"reason,omitempty"`
	Note       string `doc:"With the reason refused: why a wave would refuse them." json:"note,omitempty"`
	Services   int64  `json:"services"`
	PayMore    int64  `json:"pay_more"`
	AtRisk     int64  `doc:"Of those who pay more, the ones at a high risk of leaving." json:"at_risk"`
	OldRevenue string `json:"old_revenue"`
	NewRevenue string `json:"new_revenue"`
	Change     string `json:"change"`
	Discount   string `doc:"The whole of the tapering discounts." json:"discount"`
}

// WaveResult compares a wave with its forecast.
type WaveResult struct {
	MassChange string           `json:"mass_change"`
	Services   int64            `json:"services"`
	States     map[string]int64 `json:"states"`
	AtRisk     int64            `json:"at_risk"`
	Compared   int64            `doc:"Services whose first whole billing cycle is invoiced." json:"compared"`
	Equal      int64            `doc:"Of those, the ones that were invoiced exactly as forecast." json:"equal"`
	Expected   string           `doc:"For the compared services, with tax." json:"expected"`
	Invoiced   string           `json:"invoiced"`
}

// group is the rows that have the same first seven fields.
type group struct {
	Offering, Target, Reason, Note, MassChange, State    string
	Band                                                 int
	Services, AtRisk, Compared, Equal                    int64
	OldRevenue, NewRevenue, Discount, Expected, Invoiced money.Amount
}

func (s *service) report(ctx context.Context, tx store.Tx, _ *api.Call, in byID) (out ForecastReport, err error) {
	if out.PlanForecast, err = readForecast(ctx, tx, in.ID, unlocked); err != nil {
		return out, err
	}
	if !out.Ready {
		job, err := s.Jobs.Get(ctx, tx, out.Job)
		out.Done, out.Total, out.Stopped = job.Done, job.Total, job.Error != "" || job.FinishedAt != nil
		if fault.Is(err, fault.NotFound) {
			out.Stopped, err = true, nil
		}
		return out, err
	}
	groups, err := db.Rows[group](ctx, tx, "sum a forecast", `SELECT offering, target, reason, note, mass_change, state, band,
			count(*) AS services, count(*) FILTER (WHERE risky AND band > 0) AS at_risk, count(invoiced) AS compared,
			count(*) FILTER (WHERE invoiced = expected) AS equal, sum(old_revenue)::INT8 AS old_revenue,
			sum(new_revenue)::INT8 AS new_revenue, sum(discount)::INT8 AS discount, coalesce(sum(invoiced), 0)::INT8 AS invoiced,
			coalesce(sum(expected) FILTER (WHERE invoiced IS NOT NULL), 0)::INT8 AS expected
		FROM `+rowsWithState+` GROUP BY offering, target, reason, note, mass_change, state, band`, out.ID)
	if err != nil {
		return out, err
	}
	out.add(groups)
	if out.Relaxed, err = readRelaxed(ctx, tx, out.ID); err != nil {
		return out, err
	}
	if _, out.Scored, err = s.AtRisk(ctx, tx, nil); err != nil {
		return out, err
	}
	out.Outdated = out.Kind == Retirement && s.outdated(&out.PlanForecast)
	out.Empty, err = corerows.WithoutSubscribers(ctx, tx, out.Terms.Plans)
	return out, err
}

func (f *ForecastReport) add(groups []group) {
	f.All, f.States, f.Bands = sumOf(ForecastSum{}, groups), map[string]int64{}, make([]int64, 2*Bands+1)
	before, after := map[string]bool{}, map[string]bool{}
	moves, waves := map[ForecastSum][]group{}, map[string][]group{}
	for _, g := range groups {
		before[g.Offering], after[cmp.Or(g.Target, g.Offering)] = true, true
		key := ForecastSum{Reason: g.Reason, Note: g.Note}
		if g.Target != "" {
			key = ForecastSum{Offering: g.Offering, Target: g.Target}
			f.Bands[Bands+g.Band] += g.Services
		}
		moves[key] = append(moves[key], g)
		if f.States[g.State] += g.Services; g.State != Planned {
			waves[g.MassChange] = append(waves[g.MassChange], g)
		}
	}
	f.PlansBefore, f.PlansAfter = len(before), len(after)
	for key, list := range moves {
		f.Moves = append(f.Moves, sumOf(key, list))
	}
	slices.SortFunc(f.Moves, func(a, b ForecastSum) int {
		return cmp.Or(cmp.Compare(a.Reason, b.Reason), cmp.Compare(b.Services, a.Services),
			cmp.Compare(a.Offering, b.Offering), cmp.Compare(a.Target, b.Target), cmp.Compare(a.Note, b.Note))
	})
	for _, id := range f.Waves {
		if waves[id] != nil {
			f.Results = append(f.Results, resultOf(id, waves[id]))
		}
	}
}

func sumOf(sum ForecastSum, groups []group) ForecastSum {
	var old, next, discount money.Amount
	for _, g := range groups {
		sum.Services, sum.AtRisk = sum.Services+g.Services, sum.AtRisk+g.AtRisk
		old, next, discount = old+g.OldRevenue, next+g.NewRevenue, discount+g.Discount
		if g.Band > 0 {
			sum.PayMore += g.Services
		}
	}
	sum.OldRevenue, sum.NewRevenue = old.String(), next.String()
	sum.Change, sum.Discount = (next - old).String(), discount.String()
	return sum
}

func resultOf(wave string, groups []group) WaveResult {
	out := WaveResult{MassChange: wave, States: map[string]int64{}}
	var expected, invoiced money.Amount
	for _, g := range groups {
		out.States[g.State] += g.Services
		out.Services, out.AtRisk = out.Services+g.Services, out.AtRisk+g.AtRisk
		out.Compared, out.Equal = out.Compared+g.Compared, out.Equal+g.Equal
		expected, invoiced = expected+g.Expected, invoiced+g.Invoiced
	}
	out.Expected, out.Invoiced = expected.String(), invoiced.String()
	return out
}
