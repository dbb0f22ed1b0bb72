package fsm

import (
	"meridian/edge/command"
	"meridian/internal/pure/feed"
)

// tryBuy executes an order to buy, or returns why it cannot. The event is dated when the order was placed, so a
// later epoch or home refuses it: the earlier one may have sold it.
func (s *State) tryBuy(sub *Subscription, o *feed.Order) (refused string) {
	switch {
	case s.Level < command.LevelPurchases:
		return "action " + string(o.Action) + " is not known here"
	case sub.Offering != o.Offering:
		return feed.PlanChanged
	}
	event := &command.Event{ID: "order/" + o.ID, Subscription: sub.ID, Event: o.PlacedAt / 1_000_000}
	event.Usage, event.Quantity = o.Purchased()
	switch res := s.sellEvent(event, o.Amount); {
	case res.Reason == command.ReasonMaximum:
		return feed.PriceHigher
	case res.Code == command.Refused:
		return res.Reason.String()
	case res.Code == command.OutOfOrder:
		return "another sale has this id"
	}
	return ""
}
