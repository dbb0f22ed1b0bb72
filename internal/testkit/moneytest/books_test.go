package moneytest

import (
	"encoding/json"
	"strings"
	"testing"
	"time"
)

// serviceChange runs meridian ctl service-change with a password on standard input.
func (s *sandbox) serviceChange(arguments string, out any) {
	s.t.Helper()
	var problems strings.Builder
	cmd := s.program(append(strings.Fields("ctl service-change "+arguments), "--dir", s.dir)...)
	cmd.Stdin, cmd.Stderr = strings.NewReader("a-good-password\n"), &problems
	text, err := cmd.Output()
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", arguments, err, &problems)
	}
	if out != nil {
		s.must(json.Unmarshal(text, out))
	}
	s.settle()
}

// A second legal entity serves the only region. Ann hands her line to Bob, who leaves too. She pays, and he does not.
func TestLeaversStayInTheirEntitysBooks(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2028, time.January, 1, 12, 0, 0, 0, berlin()))
	s.post("/v1/entities", object{"id": "south", "name": "South GmbH", "regions": []string{"main"}})
	for id, price := range map[string]string{"home": "31", "big": "62"} {
		s.post("/v1/offerings", "{id: "+id+", name: "+id+", currency: EUR, zone: "+zone+", services: [tv], recurring: [{"+
			"name: fee, price: "+price+", every: month, anchor: calendar, proration: actual-days, cancel: unused}]}")
	}
	for _, id := range []string{"ann", "bob"} {
		s.post("/v1/customers", object{"id": id, "kind": "individual", "name": id})
		s.post("/v1/accounts", object{"id": id, "customer": id, "currency": "EUR"})
		s.post("/v1/accounts/"+id+"/credit-limit", object{"amount": "1000"})
	}
	ann := &customer{client: s.client(), site: s, t: t, id: "ann"}

	const connect = "connect ann --account ann --region main --login line --offering home"
	var preview struct{ Cost struct{ Total amount } }
	s.serviceChange(connect+" --preview", &preview)
	ann.want("the preview, and the balance after it", []amount{preview.Cost.Total, ann.balance("ann")}, "[31.00 0.00]")
	s.serviceChange(connect, nil)

	var change struct{ Order string }
	var list struct{ Scheduled []struct{ Order string } }
	s.serviceChange("change-plan --login line --offering big --date 2028-01-02", &change)
	s.serviceChange("list ann", &list)
	ann.want("the scheduled orders", list.Scheduled, "[{"+change.Order+"}]")
	s.serviceChange("cancel "+change.Order, nil)

	s.advance(object{"to": "2028-01-02T11:00:00Z"})
	s.serviceChange("hand-over --login line --customer bob --account bob", nil)
	s.advance(object{"to": "2028-01-03T11:00:00Z"})
	s.serviceChange("terminate --login line --reason moving", nil)
	s.advance(object{"to": "2028-01-05T11:00:00Z"})
	ann.pay("2.00", "")

	ann.want("the balances", []amount{ann.balance("ann"), ann.balance("bob")}, "[0.00 -1.00]")
	ann.want("South's receivables", ann.trialBalanceOf("?entity=south")["EUR asset/receivable"], "1.00")
	for account, balance := range ann.trialBalanceOf("?entity=default") {
		ann.want("the default entity's "+account, balance, "0.00")
	}
	s.verify()
}

// Without tax, a year of 366 days costs 1.00 a day. The other plan costs 2.00 a day in January, and 62.00 for February.
func TestDeferralFollowsThePeriods(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2028, time.January, 29, 12, 0, 0, 0, berlin()))
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD", "scheduled": false})
	for id, fee := range map[string]string{
		"year":  "price: 435.54, every: year",
		"month": "price: 73.78, every: month, anchor: calendar, proration: actual-days",
		"top":   "price: 147.56, every: month, anchor: calendar, proration: actual-days",
	} {
		s.post("/v1/offerings", "{id: "+id+", name: "+id+", currency: EUR, zone: "+zone+
			", services: [tv], recurring: [{name: fee, tax: STD, "+fee+"}]}")
	}
	join := func(id string) *customer {
		c := &customer{client: s.client(), site: s, t: t, id: id}
		c.connect("year")
		return c
	}
	change := func(c *customer, plan string) {
		c.do("/v1/service-changes", object{"process": "plan_change", "subscription": c.id, "offering": plan}, nil)
	}
	plain, carried, left, credited := join("plain"), join("carried"), join("left"), join("credited")
	backdated := join("backdated") // it is deferred like a year that was ended on time
	s.advance(object{"to": "2028-01-30T12:00:00Z"})
	change(backdated, "month")
	backdated.changeService(object{"process": "termination", "reason": "moving", "date": "2028-01-29"})
	change(carried, "month")
	change(left, "month")
	left.terminate()
	credited.bill()
	credited.do("/v1/invoices/"+credited.invoice.ID+"/credit-notes", object{"reason": "half", "amount": "217.77"}, nil)
	s.advance(object{"to": "2028-02-01T12:00:00Z"})
	change(carried, "top") // it must not reach back into January

	deferred := func(through string) map[string]amount {
		var report struct {
			Items []struct {
				Customer string
				Deferred amount
			}
		}
		plain.get("/v1/reports/deferred-revenue?by=customer&from=2028-01-01&through="+through, &report)
		out := map[string]amount{"left": 0}
		for _, row := range report.Items {
			out[row.Customer] = row.Deferred
		}
		return out
	}
	const january = "map[backdated:363.00 carried:361.00 credited:181.50 left:0.00 plain:363.00]"
	plain.want("deferred on 30 January", deferred("2028-01-30"),
		"map[backdated:364.00 carried:363.00 credited:182.00 left:2.00 plain:364.00]")
	plain.want("deferred in January", deferred("2028-01-31"), january)
	s.post("/v1/books/periods/2028-01/close", object{})
	plain.want("deferred after the close", deferred("2028-01-31"), january)
	plain.want("in the books", plain.trialBalanceOf("?from=2028-01-01")["EUR liability/deferred-revenue"], "-1268.50")
}
