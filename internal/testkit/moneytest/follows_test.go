package moneytest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// followers are customers whose services begin on 27 December. An invoice is due after a day. It gets a late fee of 5.00
// and 10% two days later, and its services are suspended after four more.
type followers struct {
	*sandbox
	start time.Time
}

const (
	dataPlan = "{id: data, name: data, currency: EUR, service: internet, overrun: owed, reservation: {quota: 10MB, ttl: 180s}, " +
		"profile: {session_limit: 1, interim: 60s}, usage: [{name: data, unit: bytes, tax: STD, rates: [{price: %s per GB}]}]}\n"
	includedCredit = "usage: [{name: data, unit: bytes, tax: STD, rates: [{price: 4.00 per GB}]}]\n" +
		"reservation: {quota: 10MB, ttl: 180s}\n" +
		"allowances: [{name: credit, unit: money, amount: 10.00, every: month, anchor: calendar, priority: -1}]\n"
	oneGB = 1_000_000_000
)

func TestWhatFollowsFromAThingGoesWithIt(t *testing.T) {
	t.Parallel()
	tv := "{id: tv, name: tv, currency: EUR, zone: " + zone + ", services: [tv], requires: [rising], " +
		"term: {months: 12, exit_fee: 48.00}, recurring: [{name: fee, tax: STD, price: 31.00" + from27th + "}]}\n"
	films := "{id: films, name: films, currency: EUR, zone: " + zone + ", services: [tv], requires: [old], " +
		"recurring: [{name: fee, tax: STD, price: 365.00, every: 365 days}]}\n"
	w := followers{start: time.Date(2027, time.December, 27, 14, 0, 0, 0, berlin())}
	w.sandbox = retirementSandbox(t, speedPlan("home", 10, "31.00"+from27th, ""), fmt.Sprintf(dataPlan, "20.00"),
		speedPlan("credit", 10, "60.00, day: 27, "+calendarMonth, includedCredit),
		speedPlan("daily", 10, "1.00, every: day, anchor: calendar", ""),
		speedPlan("year", 10, "365.00, every: 365 days", ""), speedPlan("week", 10, "7.00, every: 7 days", ""),
		speedPlan("bound", 10, "62.00, every: 30 days", "term: {months: 12, exit_fee: 120.00}"),
		speedPlan("dear", 10, "62.00"+from27th, ""), speedPlan("old", 10, "31.00"+from27th, ""), films,
		speedPlan("rising", 10, "31.00"+from27th, boundTerm), tv)
	w.post("/v1/collections/calendar", object{"weekend": []string{}, "holidays": []string{}, "from_hour": 0, "until_hour": 24})
	w.post("/v1/collections/policies", object{"class": "standard", "active": true, "minimum": "0", "steps": []object{
		{"days": 2, "action": "late_fee", "fee": "5.00", "percent": "10"}, {"days": 6, "action": "suspend"},
	}})
	w.post("/v1/collections/policies", object{"class": "trusted", "active": true, "minimum": "0", "steps": []object{
		{"days": 3, "action": "terminate"},
	}})
	later := []func(){w.exitFees(), w.lateFees(), w.reratedInvoice(), w.callCredit(), w.twoUnpaidInvoices(), w.freeExit(), w.imposedEnds(),
		w.imposedEndOfCarriedDays(), w.addOnEndedByAMove(), w.restoringPayments()}
	w.advance(object{"to": "2028-01-07T09:00:00+01:00"})
	for _, check := range later {
		check()
	}
	w.verify()
	w.wantNoWrongFees()
}

func (w followers) debtors(plan, ids string) map[string]*customer {
	all := w.subscribers(plan, ids)
	for id := range all {
		w.post("/v1/accounts/"+id+"/billing-profile", object{"term_days": 1})
	}
	return all
}

// lateFeeLeft is the customer's late fees less their credit notes.
func (c *customer) lateFeeLeft() (sum amount) {
	all := c.documents(c.id)
	for _, d := range all {
		corrected := func(x document) bool { return x.ID == d.Corrects && x.Kind == "debit_note" }
		if d.Kind == "debit_note" || slices.ContainsFunc(all, corrected) {
			sum += d.Total
		}
	}
	return sum
}

func (c *customer) suspensions() string {
	var pauses struct{ Items []struct{ State string } }
	c.get("/v1/subscriptions/"+c.id+"/pauses", &pauses)
	return fmt.Sprint(pauses.Items)
}

func (w followers) lateFees() func() {
	all := w.debtors("home", "cancelled disputed refunded")
	for _, c := range all {
		c.bill()
	}
	return func() {
		c := all["refunded"]
		c.want("the fee on 31.00, after a suspension's refund", c.lateFeeLeft(), "8.10")

		c = all["cancelled"]
		c.creditInvoice()
		c.want("the fee of a cancelled invoice", c.lateFeeLeft(), "0.00")
		c.want("its suspension", c.suspensions(), "[{ended}]")

		c = all["disputed"]
		var ticket struct{ ID string }
		c.post("/v1/tickets/disputes", object{"invoice": c.invoice.ID, "line": 1, "amount": "5.00", "text": "too much"}, &ticket)
		c.do("/v1/tickets/"+ticket.ID+"/dispute/credit", object{}, nil)
		c.want("the fee on 26.00", c.lateFeeLeft(), "7.60")
		var given struct{ Totals []map[string]string }
		c.get(listPricePath+"?from=2028-01-01&employee=admin&customer="+c.id, &given)
		c.want("the clerk's give-away, 5.00 less tax, without the fee", given.Totals[0]["other_credits"], "4.20")
	}
}

func (w followers) exitFees() func() {
	all := w.debtors("week", "wronged owing")
	for id, c := range all {
		c.changeService(object{"process": "plan_change", "offering": "bound", "date": "now"})
		c.post("/v1/accounts/"+id+"/credit-limit", object{"class": "trusted"}, nil)
		c.bill()
	}
	return func() {
		for id, x := range map[string]struct{ credit, want string }{"wronged": {"", "[]"}, "owing": {"1.00", "[120.00]"}} {
			c, request := all[id], object{"reason": "wrong"}
			if x.credit != "" {
				request["amount"] = x.credit
			}
			c.do("/v1/invoices/"+c.invoice.ID+"/credit-notes", request, nil)
			var left []amount
			for _, d := range c.documents(id) {
				if d.Kind == "invoice" && d.ID != c.invoice.ID && d.Open > 0 {
					left = append(left, d.Open)
				}
			}
			c.want("what is open of the final invoice of "+id, left, x.want)
		}
	}
}

func (w followers) reratedInvoice() func() {
	c := w.debtors("data", "rerated")["rerated"]
	w.session(c.id, w.start, oneGB)
	w.advance(object{"by": "20minutes"})
	c.bill()
	c.pay("2.00", "")
	return func() {
		c.want("the fee on 18.00, and the suspension", []any{c.lateFeeLeft(), c.suspensions()}, "[6.80 [{active}]]")
		w.post("/v1/offerings?urgent=wrong+price", fmt.Sprintf(dataPlan, "2.00"))
		networkUser{c}.approveAll()
		var proposed struct{ Proposal struct{ ID string } }
		c.post("/v1/rerate", object{"offering": "data", "version": 1, "corrected": 2, "undercharge": "waive",
			"to": "2028-01-01T00:00:00Z", "propose": true, "reason": "wrong price"}, &proposed)
		networkUser{c}.approveAll()
		var report struct {
			Refunded amount
			Skipped  map[string]int
		}
		c.do("/v1/rerate", object{"run": proposed.Proposal.ID}, &report)
		w.advance(object{"by": "1hour"})
		c.want("the re-rating, and its credit note", []any{report, c.newest("invoice").Open}, "[{18.00 map[]} 0.00]")
		c.want("the same after the re-rating", []any{c.lateFeeLeft(), c.suspensions()}, "[0.00 [{ended}]]")
	}
}

func (w followers) callCredit() func() {
	all := w.debtors("credit", "idle caller")
	w.session("caller", w.start.Add(time.Second), oneGB)
	w.advance(object{"by": "20minutes"})
	for id, total := range map[string]string{"idle": "60.00", "caller": "64.00"} {
		c := all[id]
		var printed struct {
			Due         amount `json:"amount_due"`
			Total, Open amount
		}
		c.bill()
		c.get("/v1/invoices/"+c.invoice.ID, &printed)
		c.want("the total, and what "+id+" must pay", []amount{printed.Total, printed.Due, printed.Open}, "["+total+" 60.00 60.00]")
	}
	w.session("caller", w.start.Add(2*time.Second), oneGB)
	w.advance(object{"by": "20minutes"})
	c := all["caller"]
	c.pay("50.00", "")
	c.want("what is open after more covered usage", c.newest("invoice").Open, "10.00")
	c.pay("10.00", "")
	all["idle"].pay("60.00", "")
	all["idle"].terminate()
	return func() {
		for id, c := range all {
			owed, _ := c.openItems(id)
			c.want("what "+id+" owes after the credit has expired, and the steps", []any{owed, c.collectionSteps()}, "[0.00 []]")
		}
	}
}

// twoUnpaidInvoices has the second invoice on 1 January, the suspension on the 3rd, and a second late fee on the 4th.
func (w followers) twoUnpaidInvoices() func() {
	c := w.debtors("daily", "debtor")["debtor"]
	c.bill()
	return func() {
		var messages struct{ Items []struct{ Text string } }
		c.get("/v1/customers/debtor/messages?limit=100", &messages)
		text := strings.ReplaceAll(fmt.Sprint(messages.Items), "\u00a0", " ")
		for words, want := range map[string]string{
			"A late fee of": "2", "is suspended on": "1", "is suspended on 3 Jan 2028": "1",
			"To pay by 2 Jan 2028: 5.00 EUR": "1", "6.10 EUR is already overdue": "1", "16.60 EUR is overdue": "1",
		} {
			c.want(fmt.Sprintf("%q in %s", words, text), strings.Count(text, words), want)
		}
	}
}

func (w followers) freeExit() func() {
	all := w.subscribers("rising", "leaver changer")
	for _, c := range all {
		c.buyBoundAddOn()
	}
	w.post("/v1/offerings?urgent=test", speedPlan("rising", 10, "62.00"+from27th, boundTerm+"valid_from: 2028-01-27"))
	c := all["leaver"]
	c.leaveOwing("now", "2.00") // a day of each
	c = all["changer"]
	c.changeService(object{"process": "plan_change", "offering": "home", "date": "now"})
	return func() { c.want("a month of the plan, and a day of the add-on", c.balance(c.id), "-32.00") }
}

func (w followers) imposedEnds() func() {
	end := func(c *customer, when, want string) {
		m := c.impose(object{"action": "terminate", "caused_by": "operator", "when": when})
		c.want("the preview for "+c.id, c.massTotal(m).Amount, want)
	}
	years, week := w.subscribers("year", "ended ended-now"), w.subscribers("week", "scheduled")["scheduled"]
	for _, c := range years {
		c.bill()
		c.pay("365.00", "")
	}
	week.pay("14.00", "")
	end(week, "2028-01-05", "-4.00")             // the third day of the second week
	end(years["ended"], "2028-01-06", "-354.00") // the eleventh day
	return func() {
		week.want("ten days of two weeks", week.balance(week.id), "4.00")
		end(years["ended-now"], "now", "-353.00")
		w.advance(object{"by": "40minutes"})
		for id, want := range map[string]string{"ended": "[354.00 354.00]", "ended-now": "[353.00 353.00]"} {
			c := years[id]
			c.want("the unused days of "+id, []amount{c.balance(id), c.payable(id)}, want)
		}
	}
}

// The whole year is carried over to a plan of 2.00 a day.
func (w followers) imposedEndOfCarriedDays() func() {
	c := w.subscribers("year", "upgraded")["upgraded"]
	c.bill()
	c.pay("365.00", "")
	c.changeService(object{"process": "plan_change", "offering": "dear", "date": "now"})
	m := c.impose(object{"action": "terminate", "caused_by": "operator", "when": "2028-01-06"})
	c.want("the preview of an end after eleven days", c.massTotal(m).Amount, "-343.00")
	return func() { c.want("the carried days", []amount{c.balance(c.id), c.payable(c.id)}, "[343.00 343.00]") }
}

func (w followers) addOnEndedByAMove() func() {
	c := w.subscribers("old", "moved")["moved"]
	c.do("/v1/subscriptions", object{"account": c.id, "home": "main", "login": "moved-films", "password": "secret",
		"offering": "films"}, nil)
	c.moveTo("home", "2028-01-06")
	return func() { c.want("a month of the plan, and ten days of the add-on's year", c.balance(c.id), "-41.00") }
}
