package timeline

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// HandoverDate returns until when a service's holder has paid if it ends now. A new holder pays from then on. It
// refuses a service of which no single date says that.
func HandoverDate(
	ctx context.Context, tx store.Tx, env *feature.Env, subscription string, x *contract.Position,
) (time.Time, error) {
	plan := x.Plan.At(x.Now)
	closing, err := plan.Cancel(x.State.Clone(), nil, x.Now)
	if err != nil {
		return time.Time{}, err
	}
	periods, err := PastAfter(ctx, tx, env, subscription, plan, closing)
	if err != nil {
		return time.Time{}, err
	}
	until, err := handoverDate(plan, x.State, periods, closing, x.Now)
	return time.Unix(until, 0).UTC(), err
}

func handoverDate(
	plan *contract.Plan, state *contract.State, periods []*Period, closing []contract.Charge, now int64,
) (int64, error) {
	refuse := func(why, remedy string) (int64, error) {
		return 0, fault.New(fault.Conflict, "subscription", "", why, remedy)
	}
	if slices.ContainsFunc(closing, func(c contract.Charge) bool { return c.Resumed || c.MarksPause() }) {
		return refuse(web.Mark("the service is paused within a period that is not refundable"),
			web.Mark("end the pause, and then hand the service over"))
	}
	withheld := func(c contract.Charge) bool { return c.Withheld > 0 || c.Kind == contract.Carried }
	if state.Carry > 0 || slices.ContainsFunc(closing, withheld) {
		return refuse(web.Mark("unused days of an earlier plan still pay for this service"),
			web.Mark("hand it over when they are used up, or terminate it and connect the new holder"))
	}
	until := now
	paid := make([]int64, len(plan.Recurring))
	for i := range plan.Recurring {
		paid[i] = feePaidUntil(plan, &plan.Recurring[i], state, periods, now)
		until = max(until, paid[i])
	}
	var next contract.State
	plan.Activate(&next, now)
	plan.TakeOver(&next, until)
	for i, part := range next.Parts {
		const day = 24 * 3600 // fees count their days from different hours
		if max(part.Next-paid[i], paid[i]-part.Next) >= day {
			return refuse(web.Mark("the new holder's fees cannot all begin where the paid days end"),
				web.Mark("terminate the service at the end of its period, and connect the new holder from then"))
		}
	}
	return until, nil
}

// feePaidUntil returns the end of the days that stay paid of a fee, or of the period that runs on in its place. The
// periods are those after the service's end.
func feePaidUntil(plan *contract.Plan, fee *tariff.Recurring, state *contract.State, periods []*Period, now int64) int64 {
	var part contract.Part
	if i := slices.IndexFunc(state.Parts, func(x contract.Part) bool { return x.Component == fee.Name }); i >= 0 {
		part = state.Parts[i]
	}
	today, _ := plan.Rating.Local(now)
	midnight := plan.Rating.Instant(today+1, 0)
	if fee.Due == tariff.Arrears && part.Next <= now {
		switch {
		case state.Paused != 0:
			return now
		case contract.Prorates(fee):
			return midnight
		}
		return plan.DaysOf(fee, part.Anchor, part.Next).End()
	}
	switch p := runningPeriod(periods, plan.ID, fee.Name, now); {
	case p == nil:
	case p.Stop.Unix() < now || p.Stop.Equal(p.From):
		return now
	case p.Stop.Before(p.Until) || p.Value == 0 && contract.Refundable(p.Fee) && contract.Prorates(p.Fee):
		return midnight
	}
	return max(part.Next, now)
}

// runningPeriod returns a fee's period that was running until the service's end, or else another one, or nil.
func runningPeriod(periods []*Period, offering, component string, now int64) (other *Period) {
	for _, p := range slices.Backward(periods) {
		if cut := p.entry.Cut.At; p.Until.Unix() <= now || cut != 0 && p.entry.Cut.BookedAt != 0 {
			continue
		}
		if p.Plan.ID == offering && p.Component == component {
			return p
		}
		if other == nil && (p.Plan.ID != offering || p.entry.Cut.At != 0) {
			other = p
		}
	}
	return other
}
