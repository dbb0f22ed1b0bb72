package moneytest

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// same makes a difference the client's error, unless it has one.
func (c *client) same(what string, got, want any) {
	if c.err == nil && fmt.Sprint(got) != fmt.Sprint(want) {
		c.err = fmt.Errorf("%s: %v, and the model has %v", what, got, want)
	}
}

// compare checks an account's documents, balance, open items and amount payable.
func (c *client) compare(a *account) {
	c.compareDocuments(a)
	c.same("balance", c.balance(a.id), a.balance)
	c.compareAvailable(a)
	owed, items := c.openItems(a.id)
	var got, want []string
	for _, item := range items {
		got = append(got, fmt.Sprint(item.Due, " ", item.Kind, " ", item.Open, ";"))
	}
	for _, d := range a.openDebts() {
		want = append(want, fmt.Sprint(d.due, " ", d.kind, " ", d.open, ";"))
	}
	if c.same("open items", got, want); c.err == nil {
		for i, d := range a.openDebts() {
			d.id = items[i].ID
		}
	}
	c.same("owed", owed, a.owed())
	payable := c.payable(a.id)
	c.same("payable", payable, min(max(payable, a.leastPayable()), a.payable()))
}

// compareDocuments finds the model's new invoices and notes in the product, and learns their ids.
func (c *client) compareDocuments(a *account) {
	all := c.documents(a.id)
	c.checkTaxGivenBack(all)
	slices.Reverse(all)
	var missing []string
	fresh := slices.DeleteFunc(all, func(d document) bool {
		return slices.ContainsFunc(a.papers, func(p *paper) bool { return p.id == d.ID })
	})
	for _, p := range a.papers {
		if p.id != "" {
			continue
		}
		i := slices.IndexFunc(fresh, func(d document) bool {
			return d.Kind == p.kind && d.Total == p.total && max(d.Tax-p.tax, p.tax-d.Tax) <= p.slack
		})
		if i < 0 {
			missing = append(missing, fmt.Sprintf("%s %s with tax %s;", p.kind, p.total, p.tax))
			continue
		}
		if p.id, p.printedTax = fresh[i].ID, fresh[i].Tax; p.debt != nil {
			p.debt.id = p.id
		}
		fresh = slices.Delete(fresh, i, i+1)
	}
	var extra []string
	for _, d := range fresh {
		extra = append(extra, fmt.Sprintf("%s %s with tax %s;", d.Kind, d.Total, d.Tax))
	}
	c.same("documents", extra, missing)
}

// awaitDocuments waits for the notes that a job issues, such as the review of late fees. A comparison follows.
func (c *client) awaitDocuments(a *account) {
	for tries := 0; tries < 300 && c.err == nil && len(c.documents(a.id)) < len(a.papers); tries++ {
		time.Sleep(100 * time.Millisecond)
	}
}

// goodwillTax is the tax by which the goodwill on an invoice has reduced that of its charges.
func (c *client) goodwillTax(invoice string) (sum amount) {
	var v struct {
		Lines []struct {
			Kind string
			Tax  amount
		}
	}
	c.get("/v1/invoices/"+invoice, &v)
	for _, l := range v.Lines {
		if l.Kind == "manual" {
			sum -= min(l.Tax, 0)
		}
	}
	return sum
}

// checkTaxGivenBack checks that the credit notes of an invoice take back no more tax than its charges have.
func (c *client) checkTaxGivenBack(all []document) {
	for _, invoice := range all {
		left := invoice.Tax
		for _, note := range all {
			if note.Kind == "credit_note" && note.Corrects == invoice.ID {
				left += note.Tax
			}
		}
		if c.err == nil && left < min(invoice.Tax, 0) && left+c.goodwillTax(invoice.ID) < 0 {
			c.err = fmt.Errorf("tax given back: %s of the %s on %s of %s", invoice.Tax-left, invoice.Tax, invoice.Kind, invoice.Total)
		}
	}
}

// compareViews checks the statement, the customer page and self-care. The last two ask the region.
func (c *client) compareViews(a *account) {
	var statement struct {
		Closing amount
		Debt    amount `json:"debt_closing"`
	}
	c.get("/v1/accounts/"+a.id+"/statement", &statement)
	c.same("the statement's balance", statement.Closing-statement.Debt, a.balance)
	if a.offline {
		return
	}
	var page struct{ Accounts []struct{ Balance amount } }
	c.get("/v1/customers/"+a.id+"/overview", &page)
	c.same("the customer page's balance", page.Accounts, []struct{ Balance amount }{{a.balance}})

	var session struct{ Token string }
	c.post("/v1/customers/"+a.id+"/portal/view", object{}, &session)
	var own struct{ Balance, Invoiced amount }
	selfCare := &client{url: c.url, token: session.Token, err: c.err}
	selfCare.get("/my/api/accounts/"+a.id, &own)
	c.err = selfCare.err
	c.same("self-care's balance", own.Balance, a.balance)
	c.same("self-care's debt", own.Invoiced, a.owed())
}

// compareBooks checks the trial balance against the sums of all accounts.
func (c *client) compareBooks(accounts []*account) {
	want := map[string]amount{}
	for _, a := range accounts {
		want[a.code+" customers"] -= a.balance
		a.addHotspotCards(want)
		for _, p := range a.papers {
			want[a.code+" liability/tax-payable"] -= p.printedTax
		}
		for _, d := range a.debts {
			want[a.code+" expense/bad-debt"] += d.writtenOff
		}
		for _, x := range a.history {
			want[a.code+" income/one-time"] -= x.exact * amount(count(x.kind == oneTime))
		}
		for service, sum := range a.earned {
			want[a.code+" income/bundles/"+service] -= sum
		}
		if a.deposit != nil {
			want[a.code+" liability/deposits"] -= a.deposit.total
		}
	}
	got := c.trialBalance()
	for _, money := range currencies() {
		var sum amount
		for name, closing := range got {
			if strings.HasPrefix(name, money.code) {
				sum += closing
			}
		}
		c.same("the sum of the trial balance in "+money.code, sum, amount(0))
		for _, name := range []string{"liability/prepaid", "asset/credit-line", "asset/receivable", "asset/offline-lent"} {
			got[money.code+" customers"] += got[money.code+" "+name]
		}
		for _, name := range []string{"customers", "liability/tax-payable", "expense/bad-debt", "liability/deposits",
			"income/one-time", "income/bundles/internet", "income/bundles/voice", "income/bundles/tv",
			"liability/hotspot-cards", "asset/hotspot-unpaid", "income/hotspot", "income/hotspot-expired"} {
			name = money.code + " " + name
			c.same("the trial balance of "+name, got[name], want[name])
		}
	}
}

// explain lists an account's plans, and its fees in the model and on the statement, for the report of a failure.
func (c *client) explain(a *account) string {
	if a.sales == 0 {
		return ""
	}
	var plans, charges []string
	for _, x := range slices.Concat(a.history, a.written) {
		if x.terms == nil {
			continue
		}
		charges = append(charges, fmt.Sprintf("%s %s %s: %s of %s, %s to %s", x.service, x.plan.name, x.part, x.exact, x.value, x.begin, x.end))
		plans = append(plans, x.plan.describe(a.today))
	}
	for _, s := range a.services {
		plans = append(plans, s.plan.describe(a.today))
	}
	slices.Sort(plans)
	var statement struct{ Lines []object }
	c.get("/v1/accounts/"+a.id+"/statement?from=2028-01-01T00:00:00Z", &statement)
	var lines []string
	for _, l := range statement.Lines {
		if l["subscription"] != nil && l["kind"] != "usage" {
			lines = append(lines, fmt.Sprint(l["at"], " ", l["subscription"], " ", l["kind"], " ", l["text"], " ", l["amount"], " ", l["owed"]))
		}
	}
	last := func(all []string) string { return strings.Join(all[max(len(all)-12, 0):], "\n  ") }
	return fmt.Sprintf("\nplans:\n  %s\nthe model's last fees:\n  %s\nthe statement's last charges:\n  %s",
		last(slices.Compact(plans)), last(charges), last(lines))
}
