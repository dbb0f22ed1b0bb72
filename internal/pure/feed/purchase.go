package feed

import (
	"strconv"
	"strings"
)

// ActionBuy sells a pack or turbo time, as an event at the order's PlacedAt. To is a Purchase, Offering the plan that
// the subscription must have, and Amount the most that it may cost.
const ActionBuy Action = "buy"

// Refusals of ActionBuy, beside those of any event.
const (
	PlanChanged = "the subscription has another offering"
	PriceHigher = "it would cost more than was agreed"
)

// Purchase is the To of an order that buys a quantity of a usage component.
func Purchase(component string, quantity int64) string {
	return strconv.FormatInt(quantity, 10) + " " + component
}

// Purchased reads a Purchase. The quantity is 0 if it is not valid.
func (o *Order) Purchased() (component string, quantity int64) {
	number, component, _ := strings.Cut(o.To, " ")
	quantity, err := strconv.ParseInt(number, 10, 64)
	if err != nil || quantity < 0 {
		return component, 0
	}
	return component, quantity
}
