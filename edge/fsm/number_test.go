package fsm

import (
	"testing"

	"meridian/edge/command"
)

func TestACallCostsTheSameInEveryForm(t *testing.T) {
	o := voice()
	o.Zone, o.TZData = "Europe/Berlin", "2025c"
	r := newRegion(t, 10*eur, o)
	r.talk("00881612345", 30) // 1.00 by satellite, although it starts with the national prefix 0
	r.talk("004915112345", 61)
	r.talk("015112345", 61) // 0.26 each
	r.want("zones", r.zones(), "+881612345=satellite +4915112345=mobile +4915112345=mobile")
	r.want("left", r.available(), 10*eur-1_520_000)
	r.want("a country without a rate", r.dial("x", "0012025550100").Reason, command.ReasonDestination)
}

func TestAnEventCostsTheSameInEveryForm(t *testing.T) {
	o := messages()
	o.Zone, o.TZData = "Europe/Berlin", "2025c"
	r := newRegion(t, 31*eur, o)
	r.want("with 00", r.sell("e1", "sms", 1, "0043 1 234-567"), command.Result{})
	r.want("national", r.sell("e2", "sms", 1, "tel:0151-12345"), command.Result{})
	r.reloaded()
	r.want("a retry", r.sell("e1", "sms", 1, "0043 1 234-567").Code, command.Repeated)
	r.want("a retry in another form", r.sell("e1", "sms", 1, "+431234567").Code, command.Repeated)
	r.want("another number", r.sell("e1", "sms", 1, "00411234567").Code, command.OutOfOrder)
	r.want("zones", r.zones(), "+431234567=abroad +4915112345=home")
}

func TestNumbersBelowTheirLevelAreTakenAsSent(t *testing.T) {
	s := New()
	s.Level = command.LevelNumbers - 1
	r := newRegion(t, 10*eur, voice())
	v := r.s.inForce(r.s.subscriptions.get("sub"), r.now)
	r.want("below", s.number(v, "0012025550100"), "0012025550100")
	r.want("at the level", r.s.number(v, "0012025550100"), "+12025550100")
}
