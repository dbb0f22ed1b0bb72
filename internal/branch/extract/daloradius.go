package extract

import (
	"cmp"
	"strings"

	"meridian/internal/branch/pack"
	"meridian/internal/money"
)

// readDalo adds people, plans and money. userbillinfo also holds card data, which is never selected.
func (f *freeRADIUS) readDalo() {
	seen := map[string]bool{}
	for r := range f.rows("userinfo", "id username | firstname lastname company email mobilephone homephone workphone address city notes creationdate") {
		l := f.owner(r)
		if seen[l.ID] {
			r.reject("login %q already has a person", l.ID)
			continue
		}
		person := join(" ", r.text("firstname"), r.text("lastname"))
		seen[l.ID], l.Since, f.accounts[l.ID].Group = true, r.time("creationdate"), r.text("city")
		l.customer = pack.Customer{Origin: r.origin(), ID: l.ID, Name: cmp.Or(person, r.text("company"), l.ID), Company: person == "" && r.text("company") != "",
			Email: r.text("email"), Phone: cmp.Or(r.text("mobilephone"), r.text("homephone"), r.text("workphone")),
			Address: join(", ", r.text("address"), r.text("city")), Note: r.remark("notes"), Since: l.Since}
	}
	plans, postpaid := f.readDaloPlans()
	payers := map[string]string{}
	for r := range f.rows("userbillinfo", "id username | planname nextbill") {
		l, name := f.owner(r), f.fold(r.text("planname"))
		if payers[r.key()] = l.ID; name != "" {
			// A plan that is missing stays missing, so that the subscriber does not move for free.
			l.plan, l.nextBill = cmp.Or(plans[name], &pack.Plan{ID: "plan:" + name}), r.time("nextbill")
			f.accounts[l.ID].Postpaid = postpaid[name]
		}
	}
	f.readDaloMoney(payers)
}

func (f *freeRADIUS) readDaloPlans() (plans map[string]*pack.Plan, postpaid map[string]bool) {
	speeds := map[string]*pack.Subscription{}
	for r := range f.optional("billing_plans_profiles", "plan_name profile_name") {
		if g := f.group(r.text("profile_name")); g.DownKbps > 0 {
			speeds[f.fold(r.text("plan_name"))] = g
		}
	}
	periods := map[string]string{"Daily": "1 day", "Weekly": "7 days", "Monthly": "1 month", "Quarterly": "3 months", "Semi-Yearly": "6 months", "Yearly": "12 months"}
	plans, postpaid = map[string]*pack.Plan{}, map[string]bool{}
	for r := range f.optional("billing_plans", "id planname plancost | plantype plantax plancurrency planrecurring planrecurringperiod plantimebank plantraffictotal") {
		name := f.fold(r.text("planname"))
		p := pack.Plan{Origin: r.origin(), ID: "plan:" + r.key(), Name: r.text("planname"), Price: f.price(r.amount("plancost"), r.amount("plantax")), Period: periods[r.raw("planrecurringperiod")]}
		if g := speeds[name]; g != nil {
			p.DownKbps, p.UpKbps = g.DownKbps, g.UpKbps
		}
		if currency := r.text("plancurrency"); currency != "" && !strings.EqualFold(currency, f.Currency) {
			f.note("Some plans name the currency %.10q. Their prices were read as %s.", currency, f.Currency)
		}
		if plans[name] != nil {
			r.reject("another plan is named %q", p.Name)
		}
		if !r.ok("", p.Price) {
			continue
		}
		if p.Period == "" || strings.EqualFold(r.raw("planrecurring"), "no") {
			f.changed(p.Origin, "", "the price of %v was charged once, so the plan has no recurring fee", p.Price)
			p.Price = 0
		}
		if r.set("plantimebank") || r.set("plantraffictotal") {
			f.changed(p.Origin, "", limitsDropped)
		}
		plans[name], postpaid[name] = &p, strings.EqualFold(r.raw("plantype"), "postpaid")
		write(f.extraction, p)
	}
	return plans, postpaid
}

const limitsDropped = "the plan's time and traffic limits are not carried over: map it to an offering that has them"

// readDaloMoney computes each balance, which daloRADIUS does not store: payments less invoices that are not drafts.
func (f *freeRADIUS) readDaloMoney(payers map[string]string) {
	totals, kinds := map[string]money.Amount{}, map[string]string{}
	for r := range f.optional("invoice_items", "id invoice_id amount | tax_amount plan_id") {
		id := r.raw("invoice_id")
		if totals[id] = f.sum(totals[id], f.sum(r.amount("amount"), r.amount("tax_amount"))); r.set("plan_id") {
			kinds[id] = "fee"
		}
	}
	owners, paid := map[string]string{}, map[string]money.Amount{}
	var invoices []pack.Invoice
	for r := range f.optional("invoice", "id user_id date | status_id creationby") {
		in := pack.Invoice{Origin: r.origin(), ID: r.key(), Number: r.key(), Account: payers[r.raw("user_id")], Date: r.time("date"), Total: totals[r.key()]}
		delete(totals, in.ID)
		if owners[in.ID] = in.Account; in.Account == "" {
			r.reject("payer %s is not in userbillinfo", r.raw("user_id"))
		} else if r.raw("status_id") == "3" {
			r.reject("the invoice is a draft, and is not in the balance")
		}
		if r.ok(in.Account, in.Total) {
			a := f.accounts[in.Account]
			a.Balance, invoices = f.sum(a.Balance, -in.Total), append(invoices, in)
			f.charge(pack.Charge{Origin: in.Origin, ID: in.ID, Account: a.ID, Time: in.Date, Amount: in.Total, Kind: cmp.Or(kinds[in.ID], "other"), Employee: r.text("creationby")})
		}
	}
	for _, id := range sortedKeys(totals) {
		f.leaveOut(pack.Origin{Source: "invoice_items"}, "", totals[id], "invoice %s has items and does not exist", id)
	}
	methods := f.names("payment_type", "id", "value")
	for r := range f.optional("payment", "id invoice_id amount date | type_id notes creationby") {
		invoice := r.raw("invoice_id")
		p := pack.Payment{Origin: r.origin(), ID: r.key(), Account: owners[invoice], Time: r.time("date"), Amount: r.amount("amount"),
			Method: methodOf(methods[r.raw("type_id")]), Reference: "invoice " + invoice, Employee: r.text("creationby"), Note: r.remark("notes")}
		if !r.ok(p.Account, p.Amount) {
			continue
		}
		if a := f.accounts[p.Account]; a != nil {
			a.Balance, paid[invoice] = f.sum(a.Balance, p.Amount), f.sum(paid[invoice], p.Amount)
		}
		f.payment(p)
	}
	for _, in := range invoices {
		in.Open = min(max(f.sum(in.Total, -paid[in.ID]), min(in.Total, 0)), max(in.Total, 0))
		if !in.Date.IsZero() && (in.Open != 0 || !in.Date.Before(f.from)) {
			write(f.extraction, in)
		}
	}
}
