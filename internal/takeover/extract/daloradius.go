package extract

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// readDalo adds people, plans and money. userbillinfo also holds card data, which is never selected.
func (f *freeRADIUS) readDalo() {
	seen := map[string]bool{}
	for r := range f.rows("userinfo", "id username | firstname lastname company email mobilephone homephone workphone address city notes creationdate") {
		l := f.owner(r.origin(), r.text("username"))
		if seen[l.ID] {
			r.reject("login %q already has a person", l.ID)
			continue
		}
		person := join(" ", r.text("firstname"), r.text("lastname"))
		seen[l.ID], l.Since, f.accounts[l.ID].Group = true, r.time("creationdate"), r.text("city")
		l.customer = pack.Customer{Origin: r.origin(), ID: l.ID, Name: cmp.Or(person, r.text("company"), l.ID),
			Company: person == "" && r.text("company") != "",
			Email:   r.text("email"), Phone: cmp.Or(r.text("mobilephone"), r.text("homephone"), r.text("workphone")),
			Address: join(", ", r.text("address"), r.text("city")), Note: r.remark("notes"), Since: l.Since}
	}
	plans, postpaid := f.readDaloPlans()
	payers := map[string]string{}
	for r := range f.rows("userbillinfo", "id username | planname nextbill") {
		l, name := f.owner(r.origin(), r.text("username")), f.fold(r.text("planname"))
		if payers[r.key()] = l.ID; name != "" {
			// A plan that is missing stays missing, so that the subscriber does not move for free.
			l.plan, l.nextBill = cmp.Or(plans[name], &pack.Plan{ID: "plan:" + name}), r.time("nextbill")
			f.accounts[l.ID].Postpaid = postpaid[name]
		}
	}
	f.readDaloMoney(payers)
}

func (f *freeRADIUS) readDaloPlans() (plans map[string]*pack.Plan, postpaid map[string]bool) {
	speeds := map[string]speed{}
	for r := range f.optional("billing_plans_profiles", "plan_name profile_name") {
		if s := f.groupSpeed(f.group(r.text("profile_name"))); s != (speed{}) {
			speeds[f.fold(r.text("plan_name"))] = s
		}
	}
	periods := map[string]string{
		"Daily": "1 day", "Weekly": "7 days", "Monthly": "1 month", "Quarterly": "3 months", "Semi-Yearly": "6 months",
		"Yearly": "12 months",
	}
	plans, postpaid = map[string]*pack.Plan{}, map[string]bool{}
	for r := range f.optional("billing_plans",
		"id planname plancost | plantype plantax plancurrency planrecurring planrecurringperiod plantimebank plantraffictotal") {
		name := f.fold(r.text("planname"))
		p := pack.Plan{
			Origin: r.origin(), ID: "plan:" + r.key(), Name: r.text("planname"),
			Price: f.price(r.amount("plancost"), r.amount("plantax")), Period: periods[r.raw("planrecurringperiod")],
			TaxRate: taxRate(r.amount("plantax")),
		}
		p.DownKbps, p.UpKbps, p.SpeedUnknown = speeds[name].down, speeds[name].up, speeds[name].unknown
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
		f.written[p.ID], p.Sessions = true, pack.NoSessionLimit
		write(f.extraction, p)
	}
	return plans, postpaid
}

const limitsDropped = "the plan's time and traffic limits are not carried over: map it to an offering that has them"

// billDalo finds until when a login with a recurring plan is paid. daloRADIUS never cuts anybody off, and hardly ever
// moves nextbill, so the last invoice for a plan counts. An Expiration near its end is the paid period, which renews.
func (f *freeRADIUS) billDalo(l *radiusLogin, a *pack.Account) {
	p := l.plan
	if p.Price <= 0 {
		return
	}
	paid := l.nextBill
	if !l.lastFee.IsZero() {
		paid = f.after(f.midnight(l.lastFee), p.Period)
	}
	near := f.after(f.At, p.Period)
	if paid.After(f.At) {
		near = f.after(paid, p.Period)
	}
	switch l.PaidUntil = paid; {
	case l.Status == "suspended": // the next fee renews it
		l.PaidUntil, l.EndsAt = l.EndsAt, time.Time{}
	case l.Status != "active":
	case !a.Postpaid && !l.EndsAt.IsZero() && !l.EndsAt.Before(paid) && !l.EndsAt.After(near):
		l.PaidUntil, l.EndsAt = l.EndsAt, time.Time{}
	case !paid.After(f.At) && !a.Postpaid && a.Balance < p.Price:
		l.PaidUntil = cmp.Or(paid, f.midnight(cmp.Or(l.Since, f.At)))
		for !l.PaidUntil.After(f.At) {
			l.PaidUntil = f.after(l.PaidUntil, p.Period)
		}
		f.doubt(l.Origin, l.Account, p.Price,
			"no invoice covers the running period, and the login was in service, so its first fee is due when that period ends")
	}
}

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
	statuses := map[string]string{}
	for r := range f.optional("invoice", "id user_id date | status_id creationby") {
		in := pack.Invoice{Origin: r.origin(), ID: r.key(), Number: r.key(), Account: payers[r.raw("user_id")], Date: r.time("date"), Total: totals[r.key()]}
		delete(totals, in.ID)
		if owners[in.ID] = in.Account; in.Account == "" {
			r.reject("payer %s is not in userbillinfo", r.raw("user_id"))
		} else if r.raw("status_id") == "3" {
			r.reject("the invoice is a draft, and is not in the balance")
		}
		if r.ok(in.Account, in.Total) {
			a, l := f.accounts[in.Account], f.logins[in.Account]
			if statuses[in.ID] = r.raw("status_id"); kinds[in.ID] == "fee" && in.Total > 0 && in.Date.After(l.lastFee) {
				l.lastFee = in.Date
			}
			a.Balance, invoices = f.sum(a.Balance, -in.Total), append(invoices, in)
			f.charge(pack.Charge{
				Origin: in.Origin, ID: in.ID, Account: a.ID, Time: in.Date, Amount: in.Total,
				Kind: cmp.Or(kinds[in.ID], "other"), Employee: r.text("creationby"),
			})
		}
	}
	for _, id := range sortedKeys(totals) {
		f.leaveOut(pack.Origin{Source: "invoice_items"}, "", totals[id], "invoice %s has items and does not exist", id)
	}
	methods := f.names("payment_type", "id", "value")
	for r := range f.optional("payment", "id invoice_id amount date | type_id notes creationby") {
		invoice := r.raw("invoice_id")
		p := pack.Payment{Origin: r.origin(), ID: r.key(), Account: owners[invoice], Time: r.time("date"), Amount: r.amount("amount"),
			Reference: "invoice " + invoice, Employee: r.text("creationby"), Note: r.remark("notes")}
		if !r.ok(p.Account, p.Amount) {
			continue
		}
		name := methods[r.raw("type_id")]
		f.classify(&p, name, cmp.Or(name, r.raw("type_id")))
		if a := f.accounts[p.Account]; a != nil {
			a.Balance, paid[invoice] = f.sum(a.Balance, p.Amount), f.sum(paid[invoice], p.Amount)
		}
		f.payment(p)
	}
	for _, in := range invoices {
		in.Open = min(max(f.sum(in.Total, -paid[in.ID]), min(in.Total, 0)), max(in.Total, 0))
		switch status := statuses[in.ID]; {
		case status == "5" && in.Open > 0 && f.accounts[in.Account].Balance < 0:
			f.doubt(in.Origin, in.Account, in.Open, "the invoice is marked as paid, but its payments do not cover it, so it is carried over as debt")
		case status == "2" && in.Open > 0:
			f.doubt(in.Origin, in.Account, in.Open, "the invoice is disputed, and is carried over as debt")
		case !slices.Contains([]string{"", "1", "2", "4", "5", "6"}, status):
			f.doubt(in.Origin, in.Account, in.Total, "the invoice status %s is unknown, and the invoice counts towards the balance", status)
		}
		if !in.Date.IsZero() && (in.Open != 0 || !in.Date.Before(f.from)) {
			write(f.extraction, in)
		}
	}
}
