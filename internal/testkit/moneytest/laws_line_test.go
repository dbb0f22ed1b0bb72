package moneytest

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// storyLine is a customer who lives through a story. The customer, the account and the login have one name.
type storyLine struct {
	*pairLine
	s      *story
	router *sandbox // reaches the region's RADIUS ports
	todo   []storyStep
	soldAt time.Time
	clerk  *client // who takes the present step, unless the admin does

	shown       storyService // when it was last looked at
	periods     []storyPeriod
	served      bool         // at the last login on a paid day
	before      amount       // the cost before the present step
	neighbour   storyService // another service of the account, on which nothing is done
	outcomes    map[int]bool // whether each step was accepted
	lastStep    time.Time
	order       *storyOrder // the last change or end, until it is seen to be carried out
	pauses      [][2]day
	interrupted bool      // by a change of plan
	paidUntil   time.Time // before a pause or a credit note
	downloads   []volumeAt
	packs       []volumeAt
	forecasts   []feeForecast
	promised    nextBill
	dated       bool            // the present step is for a later day
	invoiced    bool            // there may be a new document
	paidFor     map[string]bool // documents

	statement []statementLine // at the end
	invoices  []storyInvoice
	total     amount
}

type storyOrder struct {
	at   time.Time
	plan string // empty for an end
}

// volumeAt is a download or a pack. At least the free part of a download was covered.
type volumeAt struct {
	at          time.Time
	bytes, free int
}

// feeForecast is the sum of the service's fees and refunds in some time, as something has shown it.
type feeForecast struct {
	what, service string
	from, until   time.Time
	sum           amount
}

// storyService is a service on the customer's page.
type storyService struct {
	shownService
	State, Cause string
	Plan         struct{ ID string }
	Allowances   []struct {
		Name  string
		Left  int
		Until time.Time
	}
}

func (s storyService) left(allowance string) (sum int) {
	for _, a := range s.Allowances {
		sum += count(a.Name == allowance) * a.Left
	}
	return sum
}

// storyPeriod is a charged period of a timeline.
type storyPeriod struct {
	Kind, Offering            string
	From, Until               time.Time
	Amount, Discount, Counted amount
	Returned                  []struct {
		Kind   string
		Amount amount
	}
}

func (p storyPeriod) holds(at time.Time) bool { return !at.Before(p.From) && at.Before(p.Until) }

func (p storyPeriod) days() int { return int(localDay(p.Until) - localDay(p.From)) }

func localDay(at time.Time) day { return dayOf(at.In(storyZone())) }

type statementLine struct {
	At                       time.Time
	Kind, Text, Subscription string
	Amount, Owed             amount
}

// feeLines returns a service's fees and refunds in the statement. A minimum is charged like a fee, and is left out.
func (l *storyLine) feeLines(service string, from, until time.Time) (fees []amount) {
	for _, x := range l.statement {
		fee := slices.Contains([]string{"recurring", "one_time", "credit", "owed"}, x.Kind) && !isMinimum(x)
		if fee && x.Subscription == service && !x.At.Before(from) && x.At.Before(until) {
			fees = append(fees, x.Owed-x.Amount)
		}
	}
	return fees
}

func isMinimum(x statementLine) bool { return strings.Contains(x.Text, "/data/") }

func (l *storyLine) feesOf(service string, from, until time.Time) (sum amount) {
	for _, fee := range l.feeLines(service, from, until) {
		sum += fee
	}
	return sum
}

// reducedRefunds returns what may have been debited again of the service's refunds. The statement does not say which
// service such a debit is for, so with an add-on any of them may count.
func (l *storyLine) reducedRefunds(from, until time.Time) []amount {
	sums := []amount{0}
	for _, x := range l.statement {
		if x.Kind != "refund_reduced" || x.At.Before(from) || !x.At.Before(until) {
			continue
		}
		for i := range sums {
			if l.s.does("add-on") {
				sums = append(sums, sums[i])
			}
			if l.s.hasNetPrices() {
				sums = append(sums, sums[i]-x.Amount*119/100)
			}
			sums[i] -= x.Amount
		}
	}
	return sums
}

type storyInvoice struct {
	document
	Date      string
	Due       string `json:"due_date"`
	AmountDue amount `json:"amount_due"`
	Lines     []struct {
		Kind, Description, Subscription, Component string
		To                                         string `json:"period_to"`
		Amount, Net, Tax                           amount
	}
}

// law counts a use of a law, and notes its first breach.
func (l *storyLine) law(number int, holds bool, format string, args ...any) {
	if l.isTwin() || l.s.slip != nil && !slices.Contains([]int{1, 7, 8}, number) { // the others follow one subscription
		return
	}
	l.s.checked[number]++
	if !holds && l.err == nil && l.s.broken[number] == "" {
		l.s.broken[number] = l.world.now.Format("on 2 Jan at 15:04, ") + fmt.Sprintf(format, args...)
	}
}

func (l *storyLine) note(text string) {
	l.story = append(l.story, l.world.now.Format("2 Jan 15:04  ")+text)
}

func (l *storyLine) plan() int {
	plan, _ := l.s.planOf(l.shown.Plan.ID)
	return plan
}

func (l *storyLine) paused(d day) bool {
	return slices.ContainsFunc(l.pauses, func(p [2]day) bool { return p[0] <= d && d < p[1] })
}

func (l *storyLine) admitted(login string) bool { return l.router.admits(login, "secret") }

func (l *storyLine) invoiceNow() {
	l.try("/v1/accounts/"+l.login+"/invoices", object{}, nil)
	l.invoiced = true
}

func (l *storyLine) clerkLogin() string { return fmt.Sprint(l.login, "-clerk", l.steps) }

// hire makes a user for one step. One user's mass changes would soon need a second person.
func (l *storyLine) hire() *client {
	var made struct{ Token string }
	l.post("/v1/users", object{"login": l.clerkLogin(), "role": "operator", "new_token": true}, &made)
	return &client{url: l.url, token: made.Token}
}

func (l *storyLine) author() *client {
	if l.clerk != nil {
		return l.clerk
	}
	return l.world.client()
}

// join sells the first plan. A customer with little money can pay for about one period.
func (l *storyLine) join() {
	s, h := l.s, &lineHolder{customer: l.login, account: l.login}
	l.holders = []*lineHolder{h}
	l.post("/v1/customers", object{"id": l.login, "kind": "individual", "name": l.login,
		"emails": []string{l.login + "@example.org"}}, nil)
	l.post("/v1/accounts", object{"id": l.login, "customer": l.login, "currency": "EUR"}, nil)
	switch s.account {
	case wellFunded:
		l.pay(h, ampleMoney)
	case shortOfIt:
		l.pay(h, s.price(s.sold)+amount(9*count(s.has("term"))+12*count(s.has("neighbour")))*whole)
	default:
		term := 5 + 5*count(s.account == payer) // a payer looks at the invoices at least every ten days
		l.post("/v1/accounts/"+l.login+"/billing-profile", object{"cycle": "half_monthly", "term_days": term}, nil)
		l.post("/v1/accounts/"+l.login+"/credit-limit", object{"amount": ampleMoney, "kind": "usage"}, nil)
	}
	l.service = l.confirm(l.connection(s.planID(l.soldPlan(), false), l.login))
	l.note(fmt.Sprintf("Take a payment of %s, and sell the plan %s.", l.paid, s.planID(l.soldPlan(), false)))
	if s.has("neighbour") {
		l.neighbour.ID = l.confirm(l.connection("neighbour", l.login+"-other"))
		l.note("Sell another service on the account, for a refundable 31.00 a calendar month.")
	}
}

// take takes a step, unless the service has ended.
func (l *storyLine) take(x storyStep) {
	if l.observe(); l.err != nil || l.over() && x.action.name != "correction" {
		return
	}
	if l.isTwin() && x.action.usage && l.s.twinLaw() == 2 && !l.s.line.outcomes[x.number] {
		return // the line could not use its service
	}
	l.steps++
	l.refused, l.clerk = "", nil
	if x.isLater() && l.s.twist == keepsClerk {
		l.clerk = l.hire()
	}
	now := l.world.now
	l.forecasts = slices.DeleteFunc(l.forecasts, func(f feeForecast) bool { return f.until.After(now) })
	l.promised, l.dated = nextBill{}, x.isLater()
	l.costBefore(x)
	text := x.action.do(l, x)
	if text == "" {
		return
	}
	l.lastStep, l.outcomes[x.number] = now, l.refused == ""
	if l.refused != "" {
		text += " This is refused: " + refusalMessage(l.refused)
	}
	if l.s.twist == keepsClerk && l.clerk != nil && l == l.s.line {
		l.post("/v1/users/"+l.clerkLogin()+"/disable", object{}, nil)
		text += " Then disable the clerk. (An end or a pause is entered by a mass change.)"
	}
	l.note(fmt.Sprintf("(%d) %s", x.number, text))
	if !x.action.usage {
		l.periods, l.invoiced = nil, true
	}
	l.then = append(l.then, l.payInvoices)
	if l.isTwin() || l.refused != "" {
		return
	}
	if x.action.name != "use" && x.action.name != "extra" && !x.isLater() {
		l.then = append(l.then, l.observe)
	}
	if x.isLater() || x.number == l.todo[len(l.todo)-1].number {
		l.then = append(l.then, l.expectBills)
	}
}

func refusalMessage(text string) string {
	if _, rest, found := strings.Cut(text, `"message":"`); found {
		text, _, _ = strings.Cut(rest, `","`)
	}
	return text
}

// isTwin reports whether the line is only there to be compared. To save time, no other law is applied to it.
func (l *storyLine) isTwin() bool { return l == l.s.twin }

func (l *storyLine) over() bool { return l.shown.State == "terminated" }

// observe looks at the customer's page, and applies the laws about the present.
func (l *storyLine) observe() {
	if l.over() && l.neighbour.ID == "" {
		return
	}
	var page struct{ Services []storyService }
	l.get("/v1/customers/"+l.login+"/overview", &page)
	if l.order != nil || len(l.pauses) > 0 || !l.s.ample() {
		l.periods = nil // they may have changed without a step
	}
	for _, s := range page.Services {
		switch s.ID {
		case l.service:
			l.shown = s
		case l.neighbour.ID:
			l.checkNeighbour(s)
		}
	}
	if l.err == nil && !l.isTwin() {
		l.checkOrder()
		l.checkPaidDay()
	}
}

// timeline reads the service's periods, and returns its next bills.
func (l *storyLine) timeline() (bills []storyBill) {
	var shown struct {
		Periods []storyPeriod
		Bills   []storyBill
	}
	l.get("/v1/subscriptions/"+l.service+"/timeline", &shown)
	l.periods = slices.DeleteFunc(shown.Periods, func(p storyPeriod) bool { return p.Kind != "fee" })
	return shown.Bills
}

type storyBill struct {
	At    time.Time
	Total amount
}

// payInvoices pays what each new invoice or debit note asks for, if the customer is one who pays.
func (l *storyLine) payInvoices() {
	if l.s.account != payer || !l.invoiced {
		return
	}
	l.invoiced = false
	var sum amount
	for _, d := range slices.Backward(l.documents(l.login)) {
		switch {
		case l.paidFor[d.ID] || d.Open == 0:
		case d.Kind == "invoice":
			var printed storyInvoice
			l.get("/v1/invoices/"+d.ID, &printed)
			sum = printed.AmountDue
		default:
			sum += d.Open
		}
		l.paidFor[d.ID] = true
	}
	l.pay(l.holder(), sum)
}

// leave ends what is left, so that the final invoice has all that is owed.
func (l *storyLine) leave() {
	if l.isTwin() {
		l.observe()
	}
	services := slices.DeleteFunc([]storyService{l.shown, l.neighbour}, func(s storyService) bool {
		return s.ID == "" || s.State == "terminated"
	})
	for _, s := range services {
		l.post("/v1/service-changes", object{"process": "termination", "subscription": s.ID, "reason": "moving"}, nil)
	}
	if len(services) > 0 {
		l.note("Terminate what is left.")
	}
}

// readAccount reads all that was charged.
func (l *storyLine) readAccount() {
	var statement struct{ Lines []statementLine }
	l.get("/v1/accounts/"+l.login+"/statement?from=2029-06-01T00:00:00Z", &statement)
	l.statement = statement.Lines
	for _, d := range slices.Backward(l.documents(l.login)) {
		printed := storyInvoice{document: d}
		if l.s.twinLaw() == 6 || l.s.twinLaw() == 8 || !l.isTwin() && d.Kind == "invoice" {
			l.get("/v1/invoices/"+d.ID, &printed)
		}
		l.invoices = append(l.invoices, printed)
		l.total += d.Total
	}
}

func (l *storyLine) statementText() string {
	var lines []string
	for _, x := range l.statement {
		if sum := x.Amount - x.Owed; sum != 0 && (x.Subscription == "" || x.Subscription != l.neighbour.ID) {
			lines = append(lines, fmt.Sprint(x.At.In(storyZone()).Format("2 Jan 15:04 "), x.Kind, " ", sum))
		}
	}
	return strings.Join(lines, ", ")
}
