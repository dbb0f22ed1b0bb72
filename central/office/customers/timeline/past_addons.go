package timeline

import (
	"slices"
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/uptime"
)

// SpentRefunds returns the fees that an add-on's end has charged again, although their refund had paid for its plan.
//
// An add-on is refunded when its prepaid plan lapses, and that money resumes the plan at once. The add-on then stays
// unpaid. account has the periods of all the account's services, and end is when the add-on ended.
func SpentRefunds(addOn []*Period, account map[string][]*Period, end time.Time) (out []Overcharge) {
	for i, p := range addOn {
		if !p.Plan.IsAddOn() || contract.Refundable(p.Fee) || end.Sub(p.From) > time.Minute {
			continue
		}
		var refund feed.Cut
		for _, before := range addOn[:i] {
			if before.Component == p.Component && before.Until.Equal(p.Until) {
				refund = before.entry.Cut
			}
		}
		if refund.Refunded > 0 && resumedBy(account, refund.At) {
			out = append(out, Overcharge{p, p.Paid, uptime.Span{From: p.entry.From, To: p.entry.Until}})
		}
	}
	return out
}

// resumedBy reports whether a service that had lapsed was charged right after a refund.
func resumedBy(account map[string][]*Period, refund int64) bool {
	const soon, longestLapse = 60, 12 * 3600 // seconds; a region may postpone a renewal before it gives up
	for _, periods := range account {
		for i, p := range periods {
			if p.entry.From < refund || p.entry.From > refund+soon {
				continue
			}
			lapsed := func(before *Period) bool {
				gap := p.entry.From - before.entry.Until
				return before.Component == p.Component && before.entry.Cut.At == 0 && gap > 0 && gap < longestLapse
			}
			if slices.ContainsFunc(periods[:i], lapsed) {
				return true
			}
		}
	}
	return false
}
