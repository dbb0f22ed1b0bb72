package care

import (
	"time"

	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
)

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
