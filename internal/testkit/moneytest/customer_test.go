package moneytest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// customer is a postpaid account in euros with one service, as a worked case handles it. All have the same id.
type customer struct {
	*client
	site        *sandbox
	t           *testing.T
	id          string
	invoice     document // the first
	lastPayment string
}

func (c *customer) open(offering string) {
	c.connect(offering)
	c.site.settle()
}

func (c *customer) connect(offering string) {
	c.post("/v1/customers", object{"id": c.id, "kind": "individual", "name": c.id}, nil)
	c.post("/v1/accounts", object{"id": c.id, "customer": c.id, "currency": "EUR"}, nil)
	c.post("/v1/accounts/"+c.id+"/credit-limit", object{"amount": "1000"}, nil)
	c.post("/v1/subscriptions", object{"id": c.id, "account": c.id, "home": "main", "login": c.id, "password": "secret", "offering": offering}, nil)
}

// do makes a change, and waits for its consequences.
func (c *customer) do(path string, body object, out any) {
	c.post(path, body, out)
	c.site.settle()
}

func (c *customer) bill() { c.do("/v1/accounts/"+c.id+"/invoices", object{}, &c.invoice) }

// pay books a payment, which names an invoice unless that is empty.
func (c *customer) pay(sum, invoice string) {
	body := object{"account": c.id, "amount": sum, "method": "bank"}
	if invoice != "" {
		body["invoice"] = invoice
	}
	var payment struct{ ID string }
	c.do("/v1/deposits", body, &payment)
	c.lastPayment = payment.ID
}

func (c *customer) payOut(sum string) {
	c.do("/v1/payouts", object{"account": c.id, "amount": sum, "reason": "asked for"}, nil)
}

func (c *customer) chargeBack() {
	c.do("/v1/chargebacks", object{"payment": c.lastPayment, "reason": "recalled"}, nil)
}

func (c *customer) creditInvoice() {
	c.do("/v1/invoices/"+c.invoice.ID+"/credit-notes", object{"reason": "outage"}, nil)
}

func (c *customer) writeOff() {
	c.do("/v1/invoices/"+c.invoice.ID+"/write-off", object{"reason": "hopeless"}, nil)
}

func (c *customer) adjust(kind, sum string) {
	c.do("/v1/accounts/"+c.id+"/adjustments", object{"kind": kind, "amount": sum, "reason": "by hand"}, nil)
}

func (c *customer) terminate() {
	c.do("/v1/terminations", object{"subscriptions": []string{c.id}, "reason": "moving"}, nil)
}

// rentRouter hands over equipment with a deposit of 150.00, and returns the rental's id.
func (c *customer) rentRouter() string {
	var rental struct{ ID string }
	c.post("/v1/equipment", object{"serials": []string{c.id}, "model": "router", "deposit": "150.00"}, nil)
	c.do("/v1/equipment-rentals", object{"subscription": c.id, "serial": c.id}, &rental)
	return rental.ID
}

func (c *customer) want(what string, got any, want string) {
	c.t.Helper()
	if c.err != nil {
		c.t.Fatal(c.err)
	}
	if fmt.Sprint(got) != want {
		c.t.Errorf("%s: %v, want %s", what, got, want)
	}
}

// wantMoney checks the balance, the amount that can be paid out, and the open items in the order of their list.
func (c *customer) wantMoney(balance, payable string, open ...string) {
	c.t.Helper()
	c.want("balance", c.balance(c.id), balance)
	c.want("payable", c.payable(c.id), payable)
	owed, items := c.openItems(c.id)
	var listed []string
	var sum amount
	for _, item := range items {
		listed, sum = append(listed, item.Kind+" "+item.Open.String()), sum+item.Open
	}
	c.want("open items", strings.Join(listed, ", "), strings.Join(open, ", "))
	c.want("owed", owed, sum.String())
	c.want("receivables", c.receivables()[c.id], sum.String())
}

// newest returns the last document of a kind.
func (c *customer) newest(kind string) document {
	c.t.Helper()
	all := c.documents(c.id)
	i := slices.IndexFunc(all, func(d document) bool { return d.Kind == kind })
	if i < 0 {
		c.t.Fatalf("no %s among %+v (error: %v)", kind, all, c.err)
	}
	return all[i]
}

// collectionSteps lists what collections has done, in alphabetical order.
func (c *customer) collectionSteps() (actions []string) {
	var out struct{ Steps []struct{ Action string } }
	c.get("/v1/accounts/"+c.id+"/collections", &out)
	for _, step := range out.Steps {
		actions = append(actions, step.Action)
	}
	slices.Sort(actions)
	return actions
}

// badDebt returns the balance of the books' account for bad debt, which all customers share.
func (c *customer) badDebt() amount {
	return c.trialBalance()["EUR expense/bad-debt"]
}
