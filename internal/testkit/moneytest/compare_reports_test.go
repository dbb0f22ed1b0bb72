package moneytest

import (
	"maps"
	"slices"
	"strings"
)

// estimate is a sum that a report may round differently, by up to its slack.
type estimate struct{ sum, slack amount }

// figures are a report's amounts by name.
type figures map[string]estimate

func (f figures) add(name string, sum, slack amount) {
	f[name] = estimate{f[name].sum + sum, f[name].slack + slack}
}

func (c *client) compareFigures(report string, got map[string]amount, want figures) {
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if w := want[name]; max(got[name]-w.sum, w.sum-got[name]) > w.slack {
			c.same(report+", "+name, got[name], w.sum)
		}
	}
}

// compareReports checks the reports on revenue, recurring revenue and tax against the sums of all accounts.
func (c *client) compareReports(accounts []*account) {
	if len(accounts) == 0 {
		return
	}
	days := "?from=2028-01-01&through=" + accounts[0].today.String()
	c.compareRevenue(accounts, days)
	c.compareRecurringRevenue(accounts, days)
	c.compareTax(accounts, days)
	c.compareListPrice("?from=" + accounts[0].today.String()[:8] + "01&through=" + accounts[0].today.String())
}

const listPricePath = "/v1/reports/list-price-to-cash"

// compareListPrice wants no remainder for any customer, and bars that lead from the list price to the earned revenue.
func (c *client) compareListPrice(days string) {
	var report struct{ Items, Totals []map[string]string }
	c.get(listPricePath+days+"&by=customer&nonzero=unexplained&limit=5", &report)
	for _, r := range report.Items {
		c.same("unexplained of "+r["customer"], r["unexplained"], "0")
	}
	for _, r := range report.Totals {
		var sum amount
		for name, sign := range map[string]amount{"list": 1, "old_versions": -1, "promotions": -1, "own_prices": -1,
			"personal_discounts": -1, "outage_credits": -1, "other_credits": -1, "charges": 1, "earned": -1} {
			var bar amount
			_ = bar.UnmarshalText([]byte(r[name])) // a missing bar breaks the sum
			sum += sign * bar
		}
		c.same("what the bars leave over in "+r["currency"], sum, amount(0))
	}
}

// reportRows returns the rows and totals of a report.
func (c *client) reportRows(path string) (rows, totals []reportRow) {
	var report struct {
		Items, Totals []reportRow
		Next          string
	}
	c.get(path, &report)
	c.same("further pages of "+path, report.Next, "")
	return report.Items, report.Totals
}

type reportRow struct {
	Currency, Offering, Kind                         string
	Revenue, Charged, Closing, Discounts, Tax, Gross amount
	Earned, Deferred                                 amount
}

// compareRevenue checks each plan's fees and refunds at their prices, and each currency's revenue against the documents
// and what is not invoiced. The report rounds the tax of each charge, and an invoice that of each rate.
func (c *client) compareRevenue(accounts []*account, days string) {
	got, want := map[string]amount{}, figures{}
	rows, totals := c.reportRows("/v1/reports/revenue" + days + "&by=offering,kind&limit=1000")
	for _, r := range rows {
		got[r.Offering+" "+r.Kind+" revenue"], got[r.Offering+" "+r.Kind+" charged"] = r.Revenue, r.Charged
	}
	for _, r := range totals {
		got[r.Currency] = r.Revenue
	}
	for _, a := range accounts {
		for _, x := range a.history {
			if kind := map[chargeKind]string{oneTime: "one_time", fee: "fee", refund: "fee_refund", usage: "usage"}[x.kind]; kind != "" {
				want.add(x.plan.id()+" "+kind+map[bool]string{true: " revenue", false: " charged"}[x.net()], x.exact, 0)
			}
			want.add(a.code, 0, a.coin*amount(1+len(x.parts))/2)
		}
		for _, p := range a.papers {
			want.add(a.code, p.total-p.tax, a.coin+p.slack)
		}
		lines, carry := a.lines()
		total, tax, _ := a.addTax(lines)
		want.add(a.code, total-tax+carry, a.coin)
		for _, card := range a.hotspotCards {
			if card.sold && (card.used && !card.unbooked || a.today > card.lastDay) {
				want.add(a.code, card.price-card.tax, 0)
			}
		}
	}
	c.compareFigures("revenue", got, want)
}

// lastFee is a fee as it was last charged, before and after its discounts.
type lastFee struct {
	price, value amount
	on           day
	blurred      bool // the sums of its day do not tell its discount
	charge       *charge
	previous     *lastFee
}

// discountOf returns the same share of a monthly amount. The fewer days the fee had, the more its rounding weighs.
func (l *lastFee) discountOf(monthly, wholePrice amount, a *account) (off, slack amount) {
	switch {
	case l == nil:
		return 0, 0
	case slices.Contains(a.written, l.charge): // the centre has not heard of it
		return l.previous.discountOf(monthly, wholePrice, a)
	case l.blurred || l.price == 0 || a.today-l.on > 390:
		return 0, monthly + a.coin
	}
	return monthly * ((l.price - l.value) / a.coin) / (l.price / a.coin), a.coin * (2 + 2*wholePrice/l.price)
}

// compareRecurringRevenue checks a month of the running services' fees without tax: today's list prices, and discounts.
func (c *client) compareRecurringRevenue(accounts []*account, days string) {
	got, want := map[string]amount{}, figures{}
	rows, _ := c.reportRows("/v1/reports/recurring-revenue" + days + "&by=offering&limit=1000")
	for _, r := range rows {
		got[r.Offering], got[r.Offering+" discounts"] = r.Closing+r.Discounts, r.Discounts
		want.add(r.Offering+" discounts", 0, 0)
		want.add(r.Offering, 0, 0)
	}
	for _, a := range accounts {
		for _, s := range a.services {
			price, off := s.lastBilled().monthly()
			if s.paused && s.onHold() && s.pause.until != 0 {
				off = price
			} else if s.paused && s.plan.requires != nil { // the report asks whether all of the account's plans are paused
				off.slack += price.sum
			}
			unpaidDays := (a.today - s.unpaidSince.day()) * day(count(s.unpaidSince != 0))
			if unpaidDays > leftAfterDays+1 && !s.disturbed {
				continue
			}
			if unpaidDays >= leftAfterDays { // the model knows neither the hour, nor what a pause does to the count
				price.slack += price.sum
			}
			want.add(s.plan.id(), price.sum, price.slack)
			want.add(s.plan.id()+" discounts", off.sum, off.slack)
		}
	}
	c.compareFigures("recurring revenue", got, want)
}

// leftAfterDays is how long a prepaid service is unpaid until it counts as left.
const leftAfterDays = 60

// lastBilled is the service as it was before an operator's move, until the centre has the first fee after that.
func (s *service) lastBilled() *service {
	if !s.freeSetUp {
		return s
	}
	for key, l := range s.lastFees { // a later version may have renamed the fee
		for ; l != nil && l.on >= s.planSince.day(); l = l.previous {
			if strings.HasPrefix(key, s.plan.id()) && !slices.Contains(s.owner.written, l.charge) {
				return s
			}
		}
	}
	return s.beforeMove
}

// monthly returns the service's list price and its discount.
func (s *service) monthly() (price, off estimate) {
	a, sums := s.owner, figures{}
	for _, f := range s.feesOn(a.today) {
		whole := &charge{plan: s.plan, code: s.plan.code, exact: f.price}
		if whole.divide(); whole.parts == nil {
			whole.parts = []*charge{whole}
		}
		for _, x := range whole.parts {
			net := x.exact - a.taxIn(x.exact, a.taxes.on(x.code, a.today))*amount(count(!x.net()))
			sums.add("price", f.perYear()*net/12, a.coin*max(f.perYear()/12, 1))
			off, slack := s.lastFees[s.plan.id()+f.name].discountOf(f.perYear()*net/12, f.price, a)
			sums.add("off", off, slack)
		}
	}
	return sums["price"], sums["off"]
}

// checkMonthlyRows starts the roll-ups, which must change no report. All that is not deferred must have been earned.
func (w *world) checkMonthlyRows() {
	c := w.client()
	months := "?from=" + w.launched.firstOfMonth().String() + "&limit=1000&through=" +
		(dayOf(w.now).firstOfMonth().plusMonths(1) - 1).String()
	read := func() (all []object) {
		for _, name := range []string{"arpu", "customer-base", "recurring-revenue"} {
			for _, by := range []string{"month,region", "month,customer"} {
				var report struct{ Items []object }
				c.get("/v1/reports/"+name+months+"&by="+by, &report)
				all = append(all, report.Items...)
			}
		}
		for last := dayOf(w.now); last > w.launched+10; last -= 23 { // the deferral within a month has its own roll-up
			days := "?from=" + (last - 10).String() + "&through=" + last.String()
			for _, name := range []string{"deferred-revenue", "arpu"} {
				var report struct{ Items []object }
				c.get("/v1/reports/"+name+days+"&by=offering&limit=1000", &report)
				all = append(all, report.Items...)
			}
		}
		return all
	}
	source := read()
	w.run("analytics", "login", "test")
	rolled := read()
	c.same("the number of rows from the roll-ups", len(rolled), len(source))
	for i := range min(len(rolled), len(source)) {
		c.same("a row from the roll-ups", rolled[i], source[i])
	}
	got, want := map[string]amount{}, figures{}
	_, earnings := c.reportRows("/v1/reports/arpu" + months)
	for _, r := range earnings {
		want.add(r.Currency, r.Revenue-r.Earned, 0)
	}
	_, deferrals := c.reportRows("/v1/reports/deferred-revenue" + months)
	for _, r := range deferrals {
		got[r.Currency] = r.Deferred
	}
	if c.compareFigures("deferred revenue", got, want); c.err != nil {
		w.t.Error(c.err)
	}
}

// compareTax checks the invoiced tax, and the amounts that it is in.
func (c *client) compareTax(accounts []*account, days string) {
	got, want := map[string]amount{}, figures{}
	_, totals := c.reportRows("/v1/books/tax" + days)
	for _, r := range totals {
		got[r.Currency+" tax"], got[r.Currency+" gross"] = r.Tax, r.Gross
	}
	for _, a := range accounts {
		for _, p := range a.papers {
			want.add(a.code+" tax", p.tax, p.slack)
			want.add(a.code+" gross", p.total, 0)
		}
		for _, card := range a.hotspotCards {
			want.add(a.code+" tax", card.tax, 0)
			want.add(a.code+" gross", card.price*amount(count(card.sold)), 0)
		}
	}
	c.compareFigures("tax", got, want)
}
