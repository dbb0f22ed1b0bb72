package form

import "testing"

func TestAPlanBecomesBurstableAndPlainAgain(t *testing.T) {
	p := open(t, examples(t)["unlimited"]).submit("add burst")
	var committed, price, remove string
	for _, in := range p.Inputs() {
		switch in.Label {
		case "Committed rate":
			committed, remove = in.Name, "remove "+in.Name[:len(in.Name)-len(".free.units")]
		case "Monthly price of each Mbit/s above it":
			price = in.Name
		}
	}
	p = p.submit("", committed, "2.5", price, "4.00")
	o, err := p.offering()
	if err != nil || o.Burst() == nil || o.Burst().Free.Units != 2_500_000 || o.Burst().Rates[0].Price.Amount.String() != "4.00" {
		t.Fatalf("%v\n%s", err, p.String())
	}
	if o, err = p.submit(remove).offering(); err != nil || o.Burst() != nil || len(o.Services) > 0 {
		t.Errorf("after the removal: %v, %+v", err, o)
	}
}
