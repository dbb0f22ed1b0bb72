package moneytest

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"
)

// This file has the manual's examples of reports and of the books. An example that reads a total has a currency of its
// own, or filters by its plan.

// crowd connects prepaid customers who each pay one fee, so that later months have little to do for them.
func (e *example) crowd(n int, currency, plan, paid string) (all []*customer) {
	for range n {
		c := e.account(currency)
		c.deposit(paid, currency)
		c.subscribe(c.id, plan)
		all = append(all, c)
	}
	return all
}

func revenueOfMarch(e *example) {
	e.on("2027-03-01")
	plan := e.plan("35.70"+refunded, "")
	e.crowd(100, "EUR", plan, "35.70")
	e.on("2027-04-01")
	march := "revenue" + e.inMonth("2027-03") + "&offering=" + plan
	e.says("100 customers are each charged 35.70 in March, including 19 %% tax. March then shows %s as Charged "+
		"and %s as Revenue, which is without tax.", e.figure(march, "charged"), e.figure(march, "revenue"))
}

func (e *example) untaxedPlan(fee, more string) string { return e.plan(fee, more, "STD", "ZERO") }

func recurringRevenueMoves(e *example) {
	e.on("2027-01-01")
	const intro = "promotions: [{id: intro, name: Intro, kind: discount, percent: 25%, periods: 1}]"
	c := e.postpaid(e.untaxedPlan("40.00"+refunded, intro))
	e.on("2027-03-01")
	c.changePlanNow(e.untaxedPlan("25.00"+refunded, ""))
	e.on("2027-04-11")
	c.terminate()
	imported := e.newID()
	row := object{"customer_id": imported, "name": imported, "login": imported, "password": "secret",
		"offering": e.untaxedPlan("40.00"+refunded, ""), "balance": "100", "region": mainRegion,
		"paid_until": "2027-04-10"}
	e.post("/v1/imports/subscribers", object{"rows": []object{row}}, nil)
	e.on("2027-05-01")
	moved := func(customer, month, movement string) amount {
		return e.figure("recurring-revenue"+e.inMonth(month)+"&customer="+customer, movement)
	}
	e.says("| joins a plan of 40.00 with 25 %% off: +%s | | expansion |", moved(c.id, "2027-01", "new"))
	e.says("| the promotion ends: +%s |", moved(c.id, "2027-02", "expansion"))
	e.says("| changes to a plan of 25.00: %s |", moved(c.id, "2027-03", "contraction"))
	e.says("| leaves: %s |", moved(c.id, "2027-04", "churn"))
	e.says("| is imported on a plan of 40.00: +%s |", moved(imported, "2027-04", "imported"))
}

func dailyFeeAsRecurringRevenue(e *example) {
	e.on("2027-01-10")
	c := e.postpaid(e.untaxedPlan("1.00, every: day", ""))
	e.on("2027-01-11")
	e.says("so 1.00 a day counts as %s.",
		inCents(e.figure("recurring-revenue?period=this_month&customer="+c.id, "closing")))
	c.terminate()
}

func earnedRevenue(e *example) {
	e.on("2027-01-31")
	plan := e.untaxedPlan("30.00, every: 30 days", "")
	e.prepaid(plan, "30.00")
	e.on("2027-04-01")
	earned := func(month string) amount { return e.figure("arpu"+e.inMonth(month)+"&offering="+plan, "earned") }
	e.says("A fee of 30.00 without tax for 30 days from 31 January earns %s in January, %s in February and %s in March.",
		earned("2027-01"), earned("2027-02"), earned("2027-03"))
}

// listPriceInMay has three own prices of 20.00, ten discounts of 100 % and one of 70 %.
func listPriceInMay(e *example) {
	file := func(id, price, more string) string {
		return planFile(id, price+refunded, more, "EUR", "CHF", "STD", "ZERO")
	}
	publish := func(price, more string) string {
		id := e.newID()
		e.post("/v1/offerings", file(id, price, more), nil)
		return id
	}
	e.on("2027-04-01")
	plan := publish("20.00", "grandfathered: true")
	e.crowd(1, "CHF", plan, "40.00")
	e.post("/v1/offerings", file(plan, "30.00", "valid_from: 2027-04-05"), nil)
	e.on("2027-04-11")
	e.crowd(1, "CHF", publish("30.00", "promotions: [{id: intro, name: Intro, kind: discount, percent: 20%}]"), "40.00")
	for range 3 {
		c := &customer{client: e.client, id: e.newID()}
		e.post("/v1/customers", object{"id": c.id, "kind": "company", "name": c.id}, nil)
		e.post("/v1/accounts", object{"id": c.id, "customer": c.id, "currency": "CHF"}, nil)
		c.deposit("40.00", "CHF")
		own := fmt.Sprintf("price_of: %s\ncompany: %s\neligibility: {customer_types: [company]}", plan, c.id)
		c.subscribe(c.id, publish("20.00", own))
	}
	others := e.crowd(39, "CHF", plan, "50.00")
	e.site.settle()
	for i, percent := range strings.Fields(strings.Repeat("100 ", 10) + "70") {
		e.post("/v1/subscriptions/"+others[i].id+"/discounts",
			object{"percent": percent, "until": "2027-05-31", "reason": "loyal"}, nil)
	}
	e.on("2027-06-01")
	bar := func(name string) amount {
		return e.figure("list-price-to-cash"+e.inMonth("2027-05")+"&currency=CHF", name)
	}
	e.says("44 services run in May on a plan of 30.00 without tax, which is %[1]s at list price. One has an old version "+
		"at 20.00, and one a promotion of 20%%. Own prices take off %[4]s, and personal discounts %[5]s. "+
		"The earned revenue is %[1]s − %[2]s − %[3]s − %[4]s − %[5]s = %[6]s.",
		bar("list"), bar("old_versions"), bar("promotions"), bar("own_prices"), bar("personal_discounts"), bar("earned"))
}

func yearlyFeeInTheBooks(e *example) {
	e.on("2028-01-16")
	c := e.creditAccount("GBP")
	c.subscribe(c.id, e.plan("357.00, every: year", "", "EUR", "GBP"))
	e.on("2028-02-01")
	books := e.trialBalanceOf(e.inMonth("2028-01"))
	e.says("a yearly fee of %s with 19 %% tax is charged on 16 January 2028, and invoiced in February. "+
		"January closes with %s of customer debts, %s of accrued tax and %s of revenue. Of the fee's 366 days, "+
		"350 are still to come, so a month-end entry defers %s of that revenue.",
		c.newest("invoice").Total, books["GBP asset/receivable"], -books["GBP liability/tax-accrued"],
		-books["GBP income/recurring"]-books["GBP income/tax-included"],
		inCents(-books["GBP liability/deferred-revenue"]))

	e.post("/v1/books/periods/2028-01/close", object{"reason": "the examples have no bank statements"}, nil)
	row := e.deferredInWorkbook("2028-01", "GBP")
	e.says("| Deferred at the start | the end of the month before | %s |", row[0])
	e.says("whether it is invoiced yet or not | %s |", row[1])
	e.says("less the end | %s |", row[2])
	e.says(`"Deferred revenue" | %s |`, row[3])
}

// deferredInWorkbook returns a currency's total in the schedule of deferred revenue, rounded to cents.
func (e *example) deferredInWorkbook(month, currency string) (total [4]amount) {
	e.site.must(e.err)
	_, file, err := e.send(http.MethodGet, "/v1/books/periods/"+month+"/workbook", "", nil)
	e.site.must(err)
	book, err := excelize.OpenReader(bytes.NewReader(file))
	e.site.must(err)
	rows, err := book.GetRows("Deferred revenue")
	e.site.must(err)
	for _, row := range rows {
		if at := slices.Index(row, currency); at >= 0 {
			for i := range total {
				e.site.must(total[i].UnmarshalText([]byte(row[at+1+i])))
				total[i] = inCents(total[i])
			}
		}
	}
	return total
}

func missingStatement(e *example) {
	statement := func(number int, from, to, balance string) {
		e.importStatement("statement.sta", fmt.Sprintf(":20:S%d\n:25:DE89370400440532013000\n:28C:%[1]d\n"+
			":60F:C%[2]sEUR%[4]s\n:62F:C%[3]sEUR%[4]s\n-\n", number, from, to, balance))
	}
	e.on("2027-02-01")
	statement(1, "270101", "270110", "1200,00")
	statement(3, "270121", "270131", "1450,00")
	type gap struct {
		Amount     amount
		Since, Day string
	}
	var checks struct {
		Items []struct {
			Name string
			Rows []gap
		}
	}
	e.get("/v1/books/periods/2027-01/checks", &checks)
	var gaps []gap
	for _, check := range checks.Items {
		for _, row := range check.Rows {
			if check.Name == "bank" && row.Since != "" { // the other rows are the payments of other examples
				gaps = append(gaps, row)
			}
		}
	}
	listed := one(e, gaps)
	e.says("one statement closes with 1200.00 on %s, and the next opens with 1450.00 on %s. "+
		"The check lists the account with both days and the difference of %s.",
		spoken(listed.Since), spoken(listed.Day), listed.Amount)
}

// moveBetweenEntities comes after the others of its day, because it gives the main region to another legal entity.
func moveBetweenEntities(e *example) {
	e.at("2028-02-01 18:00")
	e.post("/v1/regions", object{"name": otherRegion}, nil)
	e.site.stop() // the next start runs the new region
	e.site.up()
	(&world{sandbox: e.site}).awaitLinks(2)
	e.post("/v1/entities", object{"id": "west", "name": "West", "regions": []string{mainRegion}}, nil)
	e.post("/v1/entities", object{"id": "east", "name": "East", "regions": []string{otherRegion}}, nil)
	invoicedAndMoved := func(c *customer, currency string) {
		c.subscribe(c.id, e.plan("36.00"+refunded, "", "EUR", currency))
		e.site.settle()
		c.bill()
		c.moveToOtherRegion()
	}
	books := func(entity string) map[string]amount { return e.trialBalanceOf("?from=2028-02-01&entity=" + entity) }

	debtor := e.creditAccount("CAD")
	invoicedAndMoved(debtor, "CAD")
	debtor.deposit("36.00", "CAD")
	e.site.settle()
	e.holds("East's cash", books("east")["CAD asset/cash"], "0.00")
	e.says("West invoices %s, and the customer moves to a region of East and then pays. West's books get the cash,",
		each(debtor.invoice.Total, books("west")["CAD asset/cash"]))

	saver := e.account("AUD")
	saver.deposit("50.00", "AUD")
	invoicedAndMoved(saver, "AUD")
	east := books("east")
	e.says(`moves with %s of credit, East shows that balance, and %s under "Due from other legal entities".`,
		each(e.balance(saver.id), -east["AUD liability/prepaid"]), east["AUD asset/other-entities"])
}
