package moneytest

import (
	"regexp"
	"strings"
	"testing"
	"time"
)

// cardSandbox sells "home" for 31.00 a month, "fast" for 62.00 and a set-up charge of 20.00, and an add-on of home for
// 6.20 with an exit fee of 60.00. It is 10 January 2028, and all customers have had both since the 1st.
func cardSandbox(t *testing.T) (*sandbox, map[string]*customer) {
	const refundable = ", cancel: unused, " + calendarMonth
	s := newSandbox(t, time.Date(2028, time.January, 1, 9, 0, 0, 0, berlin()))
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	s.post("/v1/billing/settings", object{"scheduled": true, "outlier_factor": 0})
	const selfCare = "eligibility: {channels: [office, self-care]}\n"
	s.post("/v1/offerings", strings.Join([]string{
		speedPlan("home", 10, "31.00"+refundable, ""),
		speedPlan("fast", 100, "62.00"+refundable, selfCare+"one_time: [{name: set-up, price: 20.00, tax: STD}]"),
		speedPlan("tv", 10, "6.20"+refundable, "requires: [home]\nterm: {months: 12, exit_fee: 60.00}"),
	}, "---\n"))
	of := map[string]*customer{"ann": {client: s.client(), site: s, t: t, id: "ann"}}
	of["ann"].open("home")
	of["bob"] = s.prepaidWith("bob", "home", "110.00")
	for _, c := range of {
		c.do("/v1/service-changes", c.connectionOn("tv", ""), nil)
	}
	of["ann"].bill()
	s.advance(object{"to": "2028-01-10T11:00:00Z"})
	return s, of
}

type shownCard struct {
	Card struct {
		Total        string
		BalanceAfter string `json:"balance_after"`
		Ends         []struct{ Kind, Name string }
		NextBill     nextBill `json:"next_bill"`
		Without      nextBill `json:"next_bill_without"`
	}
	Cost struct {
		ToPay string `json:"to_pay"`
	}
}

func TestTheCardShowsTheWholeResult(t *testing.T) {
	t.Parallel()
	s, of := cardSandbox(t)
	s.post("/v1/customers/change", object{"customer": "ann", "emails": []string{"ann@example.org"}})
	unpaid := s.prepaidWith("cat", "home", "22.00")

	// 22 days of fast are 44.00. With the set-up and the exit fee, less 22.00 and 4.20, that is 97.80.
	ann, bob := of["ann"], of["bob"]
	var shown shownCard
	ann.post("/v1/service-changes/preview", ann.changeOn("fast", ""), &shown)
	ann.want("the change", shown.Card.Total, "97.80")
	ann.want("what ends", shown.Card.Ends, "[{add_on tv}]")
	ann.want("the next invoice, with February", shown.Card.NextBill.Total, "186.00")
	ann.want("its date", shown.Card.NextBill.Date, "2028-02-01")
	ann.want("without the change", shown.Card.Without.Total, "37.20")
	bob.post("/v1/service-changes/preview", bob.changeOn("fast", ""), &shown)
	bob.want("72.80 less the change", shown.Card.BalanceAfter, "-25.00")
	bob.want("the next debit", shown.Card.NextBill.Total, "62.00")
	s.lookAtTheCard()
	for _, c := range of {
		c.do("/v1/service-changes", c.changeOn("fast", ""), nil)
	}
	s.advance(object{"by": "1hour"})
	bob.want("the balance", bob.balance(bob.id), "-25.00")
	var line struct {
		NextBill nextBill `json:"next_bill"`
	}
	ann.get("/v1/subscriptions/ann/timeline", &line)
	ann.want("the account's and the timeline's", []amount{ann.nextBill(ann.id).Total, line.NextBill.Total}, "[186.00 186.00]")
	ann.want("the message", ann.sentBills(), "[186.00 EUR, on 1 Feb 2028]")

	s.advance(object{"to": "2028-02-01T11:00:00Z"})
	ann.want("the invoice", ann.newest("invoice").Total, "186.00")
	unpaid.post("/v1/service-changes/preview", unpaid.connectionOn("tv", ""), &shown)
	unpaid.want("an add-on of an unpaid plan needs both fees", shown.Cost.ToPay, "37.20")
	unpaid.do("/v1/service-changes", unpaid.connectionOn("tv", ""), nil)
	unpaid.pay("37.20", "")
	addOn := &customer{client: unpaid.client, id: "cat-more"}
	unpaid.want("that payment starts both", []any{unpaid.state(), addOn.state(), unpaid.balance("cat")},
		"[[{active}] [{active}] 0.00]")
	s.verify()
}

func TestTheCardOfAnAddOnHasItsExitFeeIfItsPlanWillEnd(t *testing.T) {
	t.Parallel()
	s, _ := cardSandbox(t)
	c := &customer{client: s.client(), site: s, t: t, id: "eve"}
	c.open("home")
	c.bill()
	c.changeService(object{"process": "termination", "reason": "moving", "date": "2028-01-31"})
	var shown shownCard
	c.post("/v1/service-changes/preview", c.connectionOn("tv", ""), &shown)
	c.want("22 days of the add-on, and its exit fee", shown.Card.NextBill.Total, "64.40")
	c.do("/v1/service-changes", c.connectionOn("tv", ""), nil)
	s.advance(object{"to": "2028-02-01T11:00:00Z"})
	c.want("the invoice", c.newest("invoice").Total, "64.40")
}

// sentBills lists the next bills that the outbox's messages state.
func (c *customer) sentBills() (bills []string) {
	var sent struct{ Items []struct{ ID string } }
	c.get("/v1/sandbox/outbox?kind=email", &sent)
	for _, item := range sent.Items {
		var message struct{ Text string }
		c.get("/v1/sandbox/outbox/"+item.ID, &message)
		if found := regexp.MustCompile(`Your next bill is (.* 2028)`).FindStringSubmatch(message.Text); found != nil {
			bills = append(bills, found[1])
		}
	}
	return bills
}

// lookAtTheCard previews Ann's change at the desk. In self-care, on a phone, a customer with a discount of 20 % changes
// the plan from a typed day.
func (s *sandbox) lookAtTheCard() {
	b := s.signIn("agent")
	defer b.Close()
	b.Open("/console/customers/ann")
	b.See("Next bill", "37.20 EUR, invoiced on 1 Feb")
	b.Check("card-customer")
	b.Click("Change plan")
	b.Click("home")
	b.Tick("fast", true)
	b.Click("Show the cost")
	b.See("The add-on tv ends too.", "Fee for leaving early", "Charged now 97.80 EUR",
		"With the change 186.00 EUR, invoiced on 1 Feb", "Without it 37.20 EUR, invoiced on 1 Feb")
	b.Check("card-desk")

	dan := s.prepaidWith("dan", "home", "200.00")
	dan.do("/v1/subscriptions/dan/discounts", object{"percent": "20", "until": "2028-06-30", "reason": "loyal"}, nil)
	session := dan.selfCareSession(dan.id)
	s.must(dan.err)
	b.SetCookie(session.Name, session.Value)
	b.Resize(390, 844)
	b.Open("/my/services/dan/plan?offering=fast")
	b.See("55.80 EUR a month", "The list price is 62.00 EUR a month.", "If you change now")
	b.Check("card-phone")
	b.Fill("On another day", "2028-01-20")
	b.Click("Change to fast")
	b.See("If you change on 20 Jan")
	dan.want("the plan, after a day was typed", dan.planOf(dan.id), "home")
	b.Click("Change to fast")
	b.See("The change is planned for 20 Jan")
	b.Open("/my")
	b.See("Next bill", "from the balance on 20 Jan")
	b.Check("card-home")
}
