package moneytest

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"
)

const (
	exampleNAS = "core-router-1"
	// refunded are the terms of most fees in the examples: by calendar month, in advance, with unused days refunded.
	refunded = ", cancel: unused, " + calendarMonth
)

// example is a worked example while it is played. Its customers and plans are its own.
type example struct {
	*client
	site *sandbox
	t    *testing.T
	page string // below docs
	name string // begins the ids that it creates
	ids  int
	due  time.Time // what it waits for, or last waited for

	parked, resume chan struct{}
}

// startExample begins a subtest. The caller must call waits before it uses the sandbox again.
func startExample(t *testing.T, s *sandbox, page string, play func(*example)) *example {
	name := filepath.Ext(runtime.FuncForPC(reflect.ValueOf(play).Pointer()).Name())[1:]
	e := &example{client: s.client(), site: s, page: page, name: strings.ToLower(name)}
	e.parked, e.resume = make(chan struct{}), make(chan struct{})
	go func() {
		defer close(e.parked)
		t.Run(page+"/"+name, func(t *testing.T) {
			e.t, s.t = t, t
			play(e)
			s.must(e.err)
		})
	}()
	return e
}

// waits returns true when the example waits for a later time, and false when it has ended.
func (e *example) waits() bool {
	_, parked := <-e.parked
	return parked
}

// on waits for noon of a day, such as 2027-03-10.
func (e *example) on(date string) { e.t.Helper(); e.at(date + " 12:00") }

// at lets the other examples run until the sandbox's clock has reached a time.
func (e *example) at(when string) {
	e.t.Helper()
	e.site.must(e.err)
	due, err := time.ParseInLocation("2006-01-02 15:04", when, berlin())
	e.site.must(err)
	e.due = due
	e.parked <- struct{}{}
	<-e.resume
	e.site.t = e.t
}

func readPage(t *testing.T, page string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(manualDir, page))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// asRead removes what does not change the meaning: line breaks, the targets of links, bold type and the form of a minus.
func asRead(markdown string) string {
	text := regexp.MustCompile(`\[([^]]*)\]\([^)]*\)`).ReplaceAllString(markdown, "$1")
	text = strings.NewReplacer("**", "", "−", "-").Replace(text)
	return strings.Join(strings.Fields(text), " ")
}

// says wants the page to contain a text. The format has the amounts that the example put in, and the arguments are the
// product's results.
func (e *example) says(format string, results ...any) {
	e.t.Helper()
	e.site.must(e.err)
	if text := asRead(fmt.Sprintf(format, results...)); !strings.Contains(asRead(readPage(e.t, e.page)), text) {
		e.t.Errorf("with the product's results, docs/%s would say this, but does not:\n%s", e.page, text)
	}
}

// holds checks a statement of the page that has no amount.
func (e *example) holds(statement string, got any, want string) {
	e.t.Helper()
	e.site.must(e.err)
	if fmt.Sprint(got) != want {
		e.t.Errorf("%s: %v, want %s", statement, got, want)
	}
}

// one returns the only item of a list.
func one[T any](e *example, items []T) T {
	e.t.Helper()
	e.site.must(e.err)
	if len(items) != 1 {
		e.t.Fatalf("want one item, got %+v", items)
	}
	return items[0]
}

func (e *example) newID() string {
	e.ids++
	return fmt.Sprint(e.name, "-", e.ids)
}

// planFile is a plan in euros with one fee. Pairs of an old and a new text then change the file.
func planFile(id, fee, more string, replace ...string) string {
	return strings.NewReplacer(replace...).Replace(speedPlan(id, 20, fee, more))
}

// plan publishes a planFile, and returns its id.
func (e *example) plan(fee, more string, replace ...string) string {
	id := e.newID()
	e.post("/v1/offerings", planFile(id, fee, more, replace...), nil)
	return id
}

// usagePlan publishes a plan that has no fee.
func (e *example) usagePlan(price string) string {
	return e.plan("0", usageAt(price), "recurring: [{name: fee, tax: STD, price: 0}]", "")
}

func usageAt(price string) string {
	return "usage: [{name: data, unit: bytes, tax: STD, rates: [{price: " + price + "}]}]\n" +
		"reservation: {quota: 10MB, ttl: 180s}\n"
}

// account opens a prepaid account.
func (e *example) account(currency string) *customer {
	c := &customer{client: e.client, site: e.site, t: e.t, id: e.newID()}
	e.post("/v1/customers", object{"id": c.id, "kind": "individual", "name": c.id}, nil)
	e.post("/v1/accounts", object{"id": c.id, "customer": c.id, "currency": currency}, nil)
	return c
}

// creditAccount opens a postpaid account with a limit that no example reaches.
func (e *example) creditAccount(currency string) *customer {
	c := e.account(currency)
	e.post("/v1/accounts/"+c.id+"/credit-limit", object{"amount": "10000"}, nil)
	return c
}

func (c *customer) deposit(sum, currency string) {
	c.post("/v1/deposits", object{"account": c.id, "amount": sum, "currency": currency, "method": "bank"}, nil)
}

// subscribe adds a service, whose id is its login.
func (c *customer) subscribe(id, plan string) {
	c.post("/v1/subscriptions", object{
		"id": id, "account": c.id, "home": mainRegion, "login": id, "password": "secret", "offering": plan,
	}, nil)
}

// postpaid connects a new customer, and waits for the first fee.
func (e *example) postpaid(plan string) *customer {
	c := e.creditAccount("EUR")
	c.subscribe(c.id, plan)
	e.site.settle()
	return c
}

// prepaid connects a new customer who has paid some money, and waits for the first fee.
func (e *example) prepaid(plan, paid string) *customer {
	c := e.account("EUR")
	c.deposit(paid, "EUR")
	c.subscribe(c.id, plan)
	e.site.settle()
	return c
}

// owing returns a new customer with an unpaid invoice, which includes 19 % tax.
func (e *example) owing(total string) *customer {
	c := e.creditAccount("EUR")
	c.charge(total)
	c.bill()
	return c
}

func (c *customer) charge(sum string) {
	c.do("/v1/accounts/"+c.id+"/adjustments",
		object{"kind": "manual_charge", "amount": sum, "tax_code": "STD", "reason": "a visit"}, nil)
}

// download reports usage in sessions of up to 4 GB.
func (e *example) download(login string, megabytes uint32) {
	for megabytes > 0 {
		some := min(megabytes, 4000)
		e.ids++
		e.site.session(login, e.due.Add(time.Duration(e.ids)*time.Second), some*1_000_000)
		megabytes -= some
	}
}

// costs waits for each day, and returns what the account was charged since the one before.
func (e *example) costs(account string, dates ...string) (sums []amount) {
	e.t.Helper()
	for _, date := range dates {
		before := e.balance(account)
		e.on(date)
		sums = append(sums, before-e.balance(account))
	}
	return sums
}

// costOf returns what an action takes from the balance.
func (c *customer) costOf(action func()) amount {
	before := c.balance(c.id)
	action()
	return before - c.balance(c.id)
}

// shownState returns what the customer's page says of the service: its state or why it is stopped, and what to pay.
func (c *customer) shownState() (state string, toPay amount) {
	var page struct {
		Services [1]struct {
			State, Cause string
			ToPay        amount `json:"to_pay"`
		}
	}
	c.get("/v1/customers/"+c.id+"/overview", &page)
	return cmp.Or(page.Services[0].Cause, page.Services[0].State), page.Services[0].ToPay
}

type printedInvoice struct {
	Date                  string
	Due                   string `json:"due_date"`
	Net, Tax, Total, Open amount
	Lines                 []struct {
		Description           string
		Amount, Discount, Tax amount
	}
}

func (c *client) printed(id string) (invoice printedInvoice) {
	c.get("/v1/invoices/"+id, &invoice)
	return invoice
}

// figure returns a column of the totals of a report, which must have one currency and one source.
func (e *example) figure(report, column string) (sum amount) {
	e.t.Helper()
	var out struct{ Totals []map[string]string }
	e.get("/v1/reports/"+report, &out)
	e.site.must(sum.UnmarshalText([]byte(one(e, out.Totals)[column])))
	return sum
}

// inMonth is the query of a report for a month, such as 2027-03.
func (e *example) inMonth(month string) string {
	first, err := time.Parse("2006-01", month)
	e.site.must(err)
	return fmt.Sprintf("?from=%s&through=%s", dayOf(first), dayOf(first).plusMonths(1)-1)
}

// spoken turns 2027-03-15 into 15 March.
func spoken(date string) string {
	at, _ := time.Parse(time.DateOnly, date) // another text gives a day that no page names
	return at.Format("2 January")
}

// inCents rounds an exact figure as a page of the console does.
func inCents(a amount) amount { return currencies()[0].share(a, 1, 1, false) }
