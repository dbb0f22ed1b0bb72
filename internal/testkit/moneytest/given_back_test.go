package moneytest

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// givenBackCases are customers whose services began on 10 April. A day costs 1.20 on "unused", "home" and "arrears",
// 0.60 on "half" and 2.40 on "double". Only "unused" and "double" refund unused days.
type givenBackCases struct{ outageCases }

func TestNoDayIsGivenBackOrChargedTwice(t *testing.T) {
	t.Parallel()
	w := givenBackCases{outageCases{newOutageWorld(t), map[string]*customer{}}}
	w.sell()
	endWithSurplus := w.oweTwoInvoices()
	w.creditFees()
	w.importTwo()
	w.importContracts()
	payLateFee, endAfterPaidFee := w.oweOnTwoDays()
	w.moveTo(april(12, 9, 0))
	payLateFee()
	w.pauseAndChange()
	w.carryCreditedFees()
	w.changeInImportedDays()
	w.creditCarriedFee()
	w.moveTo(april(16, 9, 0))
	w.backdatedEnds()
	endWithSurplus()
	w.laterCharges()
	w.refundCreditedFee()
	w.importedDays()
	w.importedPrices()
	w.importedStops()
	w.importedTerms()
	w.afterImportedDays()
	endAfterPaidFee()
	w.waitingCredits()
	w.carriedValue()
	w.handovers()
	unbar := w.handOverBarredLine()
	w.lapsedPlan()
	w.moveTo(april(18, 9, 0))
	w.newHolders()
	unbar()
	w.verify()
}

func (w givenBackCases) sell() {
	const refundable = monthlyFee + ", cancel: unused"
	for id, fee := range map[string]string{
		"unused": refundable, "arrears": monthlyFee + ", due: arrears", "half": strings.Replace(monthlyFee, "36", "18", 1),
		"double": strings.Replace(refundable, "36", "72", 1), "daily": "price: 2.00, every: day",
		"mixed": refundable + "}, {name: tv, anchor: calendar, " + monthlyFee,
	} {
		w.post("/v1/offerings", outagePlan(id, fee))
	}
	w.post("/v1/offerings", outagePlan("extra", monthlyFee)+"requires: [daily]\n")
	w.post("/v1/offerings", outagePlan("fitted", strings.Replace(refundable, "36", "72", 1))+
		"one_time: [{name: set-up, price: 49.00, tax: STD}]\n")
	w.post("/v1/collections/calendar", object{"weekend": []string{}, "holidays": []string{}, "from_hour": 0, "until_hour": 24})
	w.post("/v1/collections/policies", object{"class": "standard", "active": true, "minimum": "0",
		"steps": []object{{"days": 2, "action": "late_fee", "fee": "5.00"}}})
	for plan, ids := range map[string]string{
		"unused": "outage paused late waiting billed leaver barred", "arrears": "accruing", "mixed": "mixed",
		"home": "kept holiday run-on carried credited forgiven fitted ordered scheduled moved disputed",
		"":     "next heir prepaid plain",
	} {
		for id := range strings.FieldsSeq(ids) {
			c := &customer{client: w.client(), site: w.sandbox, t: w.t, id: id}
			if w.of[id] = c; plan != "" {
				c.connect(plan)
				continue
			}
			c.post("/v1/customers", object{"id": id, "kind": "individual", "name": id}, nil)
			c.post("/v1/accounts", object{"id": id, "customer": id, "currency": "EUR"}, nil)
		}
	}
	w.post("/v1/accounts/next/credit-limit", object{"amount": "1000"})
	w.post("/v1/accounts/late/billing-profile", object{"term_days": 1})
	for _, c := range []*customer{w.of["prepaid"], w.of["plain"]} {
		c.pay("27.20", "") // one day of the plan, and the add-on's month
		for _, sale := range [][2]string{{c.id, "daily"}, {c.id + "-extra", "extra"}} {
			c.do("/v1/subscriptions", object{"id": sale[0], "account": c.id, "home": mainRegion, "login": sale[0],
				"password": "secret", "offering": sale[1]}, nil)
		}
	}
	for id := range strings.FieldsSeq("outage late carried credited forgiven") {
		w.of[id].bill()
	}
	w.of["late"].pay("2.40", "")
	w.of["holiday"].pay("30.00", "")
	w.of["forgiven"].creditInvoice()
	w.post("/v1/invoices/"+w.of["credited"].invoice.ID+"/credit-notes", object{"reason": "sorry", "amount": "20.00"})
}

// changeService previews a change and makes it.
func (c *customer) changeService(request object) (shown changePreview) {
	request["subscription"] = c.id
	c.post("/v1/service-changes/preview", request, &shown)
	c.do("/v1/service-changes", request, nil)
	return shown
}

type changePreview struct {
	At           time.Time
	Termination  struct{ Debt amount }
	ChargedAgain amount `json:"charged_again"`
}

// leaveOwing ends the service, and wants the preview and the account to have a debt.
func (c *customer) leaveOwing(lastDay, debt string) {
	c.t.Helper()
	shown := c.changeService(object{"process": "termination", "reason": "moving", "date": lastDay})
	c.want("the previewed debt of "+c.id, shown.Termination.Debt, debt)
	c.want("the debt of "+c.id, -c.balance(c.id), debt)
}

func (c *customer) wantRefused(path string, request object, words string) {
	c.t.Helper()
	c.want("an earlier error", c.err, "<nil>")
	c.post(path, request, nil)
	if !strings.Contains(fmt.Sprint(c.err), words) {
		c.t.Errorf("%s of %s: %v, want a refusal with %q", path, c.id, c.err, words)
	}
	c.err = nil
}

func (w givenBackCases) pauseAndChange() {
	for id, until := range map[string]string{"paused": "2028-04-15", "kept": "2028-04-15", "holiday": "2028-04-25"} {
		w.post("/v1/subscriptions/"+id+"/pauses", object{"from": "2028-04-13", "until": until})
	}
	w.of["run-on"].changeService(object{"process": "plan_change", "offering": "half", "date": "now"})
	w.of["carried"].changeService(object{"process": "plan_change", "offering": "double"})

	c := w.of["credited"]
	shown := c.changeService(object{"process": "plan_change", "offering": "double"})
	c.want("22.80 carried over, with 5.20 left", []amount{shown.ChargedAgain, c.newest("debit_note").Total}, "[17.60 17.60]")
	c.want("19 days of the new plan", c.balance(c.id), "-45.60")

	c = w.of["forgiven"]
	c.wantRefused("/v1/service-changes/preview",
		object{"process": "plan_change", "subscription": c.id, "offering": "double", "date": "now"}, "the running fee is credited")
	c.changeService(object{"process": "plan_change", "offering": "double"})
	c.want("while the change waits", c.balance(c.id), "0.00")
}

func (w givenBackCases) backdatedEnds() {
	c := w.of["outage"]
	c.lose(april(11, 0, 0), april(14, 0, 0))
	c.leaveOwing("2028-04-11", "1.20") // two days, of which one was lost
	note := c.newest("credit_note")
	c.want("the note for the other days", []any{note.Total, note.From, note.To}, "[-3.60 2028-04-14 2028-04-16]")

	w.of["paused"].leaveOwing("2028-04-11", "2.40")
	w.of["kept"].leaveOwing("2028-04-11", "22.80") // on time it would have been 25.20, but nothing is charged again

	c = w.of["late"]
	c.want("with the late fee", c.balance(c.id), "-27.80")
	c.leaveOwing("2028-04-11", "0.00")
}

func (w givenBackCases) waitingCredits() {
	for id, end := range map[string][2]string{"waiting": {"now", "6.00"}, "accruing": {"2028-04-13", "3.60"}} {
		w.of[id].lose(april(13, 0, 0), april(15, 0, 0))
		w.of[id].leaveOwing(end[0], end[1])
	}
}

func (w givenBackCases) carriedValue() {
	c := w.of["carried"]
	notes := "/v1/invoices/" + c.invoice.ID + "/credit-notes"
	c.wantRefused(notes, object{"reason": "sorry"}, "at most 2.40")
	c.want("a day that both plans have paid", c.lose(april(13, 0, 0), april(14, 0, 0)).Totals, "[{-2.40}]")
	c.want("the old plan's half", c.credited(), "[1.20]")
	c.do(notes, object{"reason": "sorry", "amount": "2.40"}, nil)
	c.want("and the days before the change", c.credited(), "[2.40 1.20]")

	c = w.of["holiday"] // the pause runs, so 25.20 stay paid
	c.want("the balance, and what is payable", []amount{c.balance(c.id), c.payable(c.id)}, "[4.80 4.80]")
}

func (w givenBackCases) handovers() {
	request := object{"process": "handover", "customer": "next", "account": "next", "password": "secret12"}
	for id, words := range map[string]string{"holiday": "is paused", "carried": "earlier plan", "mixed": "cannot all begin"} {
		request["subscription"] = id
		w.of[id].wantRefused("/v1/service-changes/preview", request, words)
		w.of[id].wantRefused("/v1/service-changes", request, words)
	}
	w.of["run-on"].changeService(request)
}

func (w givenBackCases) newHolders() {
	c := w.of["next"]
	c.want("both holders", []amount{c.balance("run-on"), c.balance(c.id)}, "[-25.20 0.00]")
	c.lose(april(17, 0, 0), april(18, 0, 0))
	c.want("goodwill at the previous holder's price", []amount{c.balance(c.id), c.payable(c.id)}, "[1.20 0.00]")

	_, service, _ := w.imported("run-on")
	service.wantChangeRefused("unused", "paid elsewhere would count only") // the previous holder has paid that price
	w.post("/v1/offerings", outagePlan("least", strings.Replace(monthlyFee, "36", "9", 1)))
	service.wantChangeAt("least", "", april(30, 23, 45))
}

// lapsedPlan ends a plan that has been unpaid since 11 April. Its add-on then returns the five suspended days.
func (w givenBackCases) lapsedPlan() {
	c := w.of["prepaid"]
	c.want("the add-on stays paid", c.balance(c.id), "0.00")
	c.changeService(object{"process": "termination", "reason": "moving", "date": "now"})
	c.want("after the end", c.balance(c.id), "6.00")

	c = w.of["plain"]
	c.do("/v1/orders", object{"subscription": c.id, "action": "terminate"}, nil)
	c.want("the same by a plain order", c.balance(c.id), "6.00")
}
