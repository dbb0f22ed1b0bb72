package form

import (
	"fmt"
	"testing"
)

func TestAPlanGetsTrafficClassesAndLosesThem(t *testing.T) {
	p := open(t, examples(t)["unlimited"]).submit("add class").submit("add class")
	p = p.submit("", "usage[0].rates[0].price", "0.10", "usage[1].rates[0].price", "0", "usage[2].service", "ix", "usage[2].rates[0].price", "0.01")
	o, err := p.offering()
	if err != nil {
		t.Fatalf("%v\n%s", err, p)
	}
	if got := fmt.Sprint(o.Services, o.Usage[1].Service, " ", o.Usage[2].Service, " ", o.Usage[2].Rates[0].Price.Amount); got != "[local ix]local ix 0.01" {
		t.Errorf("got %s\n%s", got, p)
	}
	if o, err = p.submit("remove usage[2]").submit("remove usage[1]").offering(); err != nil || len(o.Services) > 0 {
		t.Errorf("after the removal: %v, %+v", err, o)
	}
}
