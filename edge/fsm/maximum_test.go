package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/tariff"
)

// What ends at a maximum cost is refused beyond it for that reason, and the centre is not asked
// for money that would not help. By hand: a minute costs 1.00, a call at most 2.50; tickets are
// 12.50 each and 20.00 at most.
func TestBeyondAMaximumCost(t *testing.T) {
	o := messages()
	o.Usage[1].Rates[0].MaxCost, o.Usage[1].Rates[0].AfterMax = 20*eur, tariff.Disconnect
	r := newRegion(t, 31*eur, o)
	r.want("two tickets", r.sell("two", "tickets", 2, "").Reason, command.ReasonMaximum)
	r.want("one", r.sell("one", "tickets", 1, "").Reason, command.ReasonNone)

	call := perMinute()
	call.Usage[0].Rates[0] = tariff.Rate{Next: 60, Price: tariff.Price{Amount: eur, Per: 60}, MaxCost: 5 * eur / 2, AfterMax: tariff.Disconnect}
	r = newRegion(t, 31*eur, call)
	asked := len(r.wanted())
	r.want("two minutes", r.login("s").LimitUnits, 120)
	start := r.now
	r.acct(command.Start, "s", start, 0, 0)
	r.tick(115)
	r.acct(command.Interim, "s", start, 115, 0)
	r.want("still on", r.disconnects(), 0)
	r.tick(5)
	r.acct(command.Interim, "s", start, 120, 0)
	r.want("it ends", r.disconnects(), 1)
	r.want("more money was asked for", len(r.wanted()), asked)

	call.Usage[0].Rates[0].MaxCost = eur / 2
	r = newRegion(t, 31*eur, call)
	r.want("no minute", r.login("s").Reason, command.ReasonMaximum)
}
