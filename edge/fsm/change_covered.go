package fsm

import (
	"cmp"

	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// uncovered is the refusal of a plan change that would stop a prepaid service on paid days.
const uncovered = "the balance does not cover the change, so the service would stop on paid days"

// stopsPaidDays reports whether a plan change lacks money while a paid period runs. An order that names no bucket may
// give its paid days up for a fee that it cannot pay yet, but not for a set-up charge.
func (s *State) stopsPaidDays(sub *Subscription, o *feed.Order, to *version) bool {
	if s.Level < command.LevelCovered || o.Bucket == "" && len(to.OneTime) == 0 {
		return false
	}
	from := s.inForce(sub, s.seconds())
	if from == nil || postpaid(s.usable(sub.Account, journal.Unit(to.Currency))) {
		return false
	}
	x := s.position(sub, from)
	paidBy := x.Now
	if _, scheduled := feed.ParseStandbyID(o.ID); scheduled != 0 || o.NotBefore != 0 {
		paidBy = cmp.Or(scheduled, o.NotBefore) - 1 // the renewal that the order was to replace does not count
	}
	if !x.InPaidDays(paidBy) {
		return false
	}
	for _, addOn := range s.endingAddOns(sub, to.Offering) {
		closing, _ := s.Quote(feed.QuoteRequest{Subscription: addOn.ID, Action: feed.ActionTerminate})
		x.Money = max(x.Money-contract.Total(closing.Closing), 0)
	}
	x.Sold = o.To
	q, err := x.Change(s.fees(to))
	return err == nil && q.Short > 0 && (o.Bucket != "" || q.OnlySetUp())
}
