package care

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// NextFee estimates a subscription's next fee from its timeline, which also decides the version of its plan. due is in
// Unix seconds. The amount is 0 if no fee lies ahead, as for a service that waits for a payment.
func NextFee(
	ctx context.Context, tx store.Tx, env *feature.Env, sub *accounts.Subscription, _ *tariff.Offering,
) (amount money.Amount, due int64, err error) {
	if sub.Terminated {
		return 0, 0, nil
	}
	line, err := timeline.LoadOne(ctx, tx, env, sub)
	if err != nil {
		return 0, 0, err
	}
	bills, err := line.Walk(line.Horizon(1))
	next := timeline.NextFee(bills, 0)
	return next.Total, next.At, err
}

// readAhead walks the service's timeline if it has more ahead than renewals, which its region's forecast covers.
func (x *serviceFacts) readAhead(line *timeline.Line, now time.Time) (err error) {
	x.scheduled = line.Scheduled()
	if x.scheduled || len(line.Versions()) > 1 {
		x.bills, err = line.Walk(max(line.Horizon(1), now.AddDate(1, 0, 1).Unix()))
	}
	return err
}

// addNextFees sets the coming fees of a service that runs. q is its region's forecast, which knows of no order.
func (x *serviceFacts) addNextFees(out *status.Service, q *contract.Quote, now time.Time) {
	for _, b := range x.bills {
		if unix(b.At).Before(now.AddDate(1, 0, 1)) {
			out.ScheduledFees = append(out.ScheduledFees, status.FeeRun{From: unix(b.At), Count: 1, Amount: b.Total.String()})
		}
	}
	if len(q.Next) > 0 {
		out.Promotions = promotionsOf(x.offering, q, x.discounts...)
	}
	if x.scheduled {
		out.NextFee, out.NextFeeAt = feeOf(timeline.NextFee(x.bills, 0))
	} else if len(q.Next) > 0 {
		out.NextFee, out.NextFeeAt, out.LaterFees = contract.Total(q.Next).String(), unix(q.Next[0].Due), laterFees(q)
	}
}

func feeOf(b timeline.Bill) (amount string, at time.Time) {
	if b.At == 0 {
		return "", time.Time{}
	}
	return b.Total.String(), unix(b.At)
}
