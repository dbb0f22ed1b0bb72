package edge

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"meridian/edge/command"
	"meridian/internal/format/bounded/jsonkeys"
	"meridian/internal/pure/money"
)

// maxEventBody bounds a request to sell events; maxEventName each of its texts, in octets.
const (
	maxEventBody = 4 << 10
	maxEventName = 128
)

// EventBody is a sale of events: {"id", "subscription", "usage", "at", "quantity",
// "amount", "destination", "weight"}. The id makes it one sale however often it is sent; the time, the same
// each time, keeps it from being sold anew once the id is forgotten.
type EventBody struct {
	ID           string    `flag:",required" help:"a unique {id} for the event; keep it when you retry" json:"id"`
	Subscription string    `flag:",required" help:"the subscription's {id}" json:"subscription"`
	Usage        string    `flag:",required" help:"{name} of a usage component of the subscription's offering" json:"usage"` // component of the offering in force
	At           time.Time `json:"at"`
	Quantity     *int64    `help:"number of units (default 1); a negative number returns weighted units" json:"quantity,omitempty"`                                          // left out = 1; of weighted units less than 0 gives back
	Amount       string    `help:"a {decimal} instead of --quantity, for a component that counts money (24.00) or its own unit (12.5 for kWh)" json:"amount,omitempty"`      // in its place, e.g. "24.00", where the component counts money or units of its own
	Destination  string    `help:"the called {number}, for a component with destinations" json:"destination,omitempty"`                                                      // number, where the component has destinations
	Weight       *int64    `help:"share of the period for which weighted units count, in {parts} of weight_scale (default: the rest of the period)" json:"weight,omitempty"` // weighted units: parts of weight_scale; left out = what is left of the period
}

func (b *EventBody) check() error {
	for _, f := range [...]struct {
		name, value string
		needed      bool
	}{{"id", b.ID, true}, {"subscription", b.Subscription, true}, {"usage", b.Usage, true}, {"destination", b.Destination, false}} {
		switch {
		case f.needed && f.value == "":
			return fmt.Errorf("%s is missing", f.name)
		case len(f.value) > maxEventName:
			return fmt.Errorf("%s has %d bytes, and the limit is %d", f.name, len(f.value), maxEventName)
		case strings.ContainsFunc(f.value, func(r rune) bool { return unicode.IsControl(r) || r == utf8.RuneError }):
			return fmt.Errorf("%s is %q: it must be UTF-8 without control characters", f.name, f.value)
		}
	}
	switch {
	case b.Weight != nil && (*b.Weight < 0 || b.Amount != ""):
		return fmt.Errorf("weight is %d: it must not be negative, and it requires a quantity", *b.Weight)
	case b.At.IsZero():
		return errors.New("at is missing: give the time of the event, and use the same value when you retry")
	case b.Amount != "" && b.Quantity != nil:
		return errors.New("amount and quantity are both set: give amount if the component counts money or its own units, otherwise quantity")
	case b.Amount != "":
		a, err := money.Parse(b.Amount)
		if err != nil || a < 1 || a > command.MaxParts {
			return fmt.Errorf("amount is %q: it must be a decimal with at most six places, more than 0 and at most %s", b.Amount, money.Amount(command.MaxParts))
		}
		b.Quantity = (*int64)(&a)
	case b.Quantity == nil:
		b.Quantity = new(int64)
		*b.Quantity = 1
	case *b.Quantity == 0 || *b.Quantity < -command.MaxEvents || *b.Quantity > command.MaxEvents:
		return fmt.Errorf("quantity is %d: it must be 1 to %d, or negative within the same range to refund weighted units", *b.Quantity, command.MaxEvents)
	}
	return nil
}

// postEvent sells events: charged in full and once, or refused with a reason.
func (n *Node) postEvent(w http.ResponseWriter, r *http.Request) {
	var in EventBody
	err := jsonkeys.Decode(http.MaxBytesReader(w, r.Body, maxEventBody), &in)
	if err == nil {
		err = in.check()
	}
	if err != nil {
		n.refuse(w, http.StatusBadRequest, httpError{"invalid", err.Error(), `send {"id", "subscription", "usage", "at"} (RFC 3339) and, where needed, quantity or amount, destination and weight`})
		return
	}
	caller, _ := callerOf(r)
	if e := overLimit(caller, &in); e != nil {
		n.audit(r, errors.New("refused: "+e.Message), "event", in.ID, "subscription", in.Subscription, "usage", in.Usage)
		n.refuse(w, http.StatusForbidden, *e)
		return
	}
	c := &command.Event{Meta: n.meta(), ID: in.ID, Subscription: in.Subscription, Usage: in.Usage, Quantity: *in.Quantity, Parts: in.Amount != "", Event: in.At.Unix(), Destination: in.Destination}
	if in.Weight != nil {
		c.Weighed, c.Weight = true, *in.Weight
	}
	ctx, cancel := context.WithTimeout(r.Context(), 10*time.Second)
	defer cancel()
	res, err := n.store.Do(ctx, c)
	if err == nil && res.Code == command.NotConfigured {
		err = errors.New("the region is not set up yet, or has no epoch")
	}
	outcome := err
	if res.Code == command.Refused {
		outcome = errors.New("refused: " + res.Reason.String())
	}
	size := []any{"quantity", *in.Quantity}
	switch {
	case in.Amount != "":
		size = []any{"amount", in.Amount}
	case in.Weight != nil:
		size = append(size, "weight", *in.Weight)
	}
	n.audit(r, outcome, append([]any{"event", in.ID, "subscription", in.Subscription, "usage", in.Usage}, size...)...)
	switch {
	case err != nil:
		n.refuse(w, http.StatusServiceUnavailable, httpError{"unavailable", err.Error(), "retry with the same id: the event is charged only once"})
	case res.Code == command.Refused:
		n.refuse(w, http.StatusUnprocessableEntity, httpError{"refused", res.Reason.String(), "nothing was charged"})
	case res.Code == command.OutOfOrder:
		n.refuse(w, http.StatusConflict, httpError{"conflict", "this id was already used for an event with a different subscription, usage, quantity, amount or destination", "use a unique id for each event"})
	default:
		n.answer(w, map[string]any{"id": in.ID, "repeated": res.Code == command.Repeated})
	}
}
