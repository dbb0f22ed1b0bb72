package moneytest

import (
	"fmt"
	"strings"
	"testing"
)

// An hour of the plan costs 0.05, and one of its add-on 0.10.
func TestAddOnsAndTheDeclaredTimeAreCredited(t *testing.T) {
	t.Parallel()
	w := newOutageWorld(t)
	w.post("/v1/offerings", "id: tv\nname: tv\ncurrency: EUR\nservice: tv\nrequires: [home]\n"+
		"recurring: [{name: fee, tax: STD, anchor: calendar, "+strings.Replace(monthlyFee, "36", "72", 1)+"}]\n")
	of := map[string]*customer{}
	var lines []*homeLine
	for _, id := range []string{"billed", "unbilled", "prepaid", "trickle"} {
		c := &customer{client: w.client(), site: w.sandbox, t: t, id: id}
		of[id], lines = c, append(lines, &homeLine{login: id, port: id})
		sale := object{"id": id, "account": id, "home": mainRegion, "login": id, "password": "secret", "offering": "home"}
		if id == "prepaid" {
			c.post("/v1/customers", object{"id": id, "kind": "individual", "name": id}, nil)
			c.post("/v1/accounts", object{"id": id, "customer": id, "currency": "EUR"}, nil)
			c.pay("100.00", "")
			c.post("/v1/subscriptions", sale, nil)
		} else {
			c.connect("home")
		}
		sale["id"], sale["login"], sale["offering"] = id+"-tv", id+"-tv", "tv"
		c.post("/v1/subscriptions", sale, nil)
	}
	w.settle()
	of["billed"].bill()
	of["trickle"].bill()
	for hour := 9; hour <= 14; hour++ {
		w.moveTo(april(10, hour, 0))
		switch hour {
		case 9:
			w.reportAll(lines, acctStart)
		case 11, 12: // the router itself still answers this line
			w.reportAll(lines[3:], acctInterim)
		default:
			w.reportAll(lines, acctInterim)
		}
	}
	c, where := of["billed"], object{"scope": object{"nas": "bng"}}
	var affected struct {
		Lines    int
		Complete bool
	}
	c.post("/v1/outages/preview", where, &affected)
	c.want("the lines before the announcement", affected, "{4 true}")
	id := c.pastOutage(where, april(10, 10, 0), april(10, 12, 0))
	measured := c.compensate(id)
	c.want("the measured time", []any{measured.Rows, measured.Totals}, "[map[done:3] [{-0.90}]]")
	declared := c.mass(object{"action": "compensate", "outage": id, "declared_time": true}, "")
	c.want("the declared time", []any{declared.Rows, declared.Totals}, "[map[done:1] [{-0.30}]]")
	of["unbilled"].bill()
	for id, c := range of {
		var sum amount
		for _, note := range c.credited() {
			sum += note
		}
		c.want("the credit notes of "+id, fmt.Sprint(len(c.credited()), " ", sum), "2 0.30")
	}
	var listed struct{ Items []struct{ Credit string } }
	c.get("/v1/outages/"+id+"/lines", &listed)
	c.want("the outage's lines", listed.Items, "[{0.30} {0.30} {0.30} {0.30}]")
	w.verify()
}
