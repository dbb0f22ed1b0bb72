package moneytest

import (
	"fmt"
	"strings"
)

// This file has the manual's examples of mass changes and of retiring plans.

// creditForMany comes late, so that few billing runs have its accounts.
func creditForMany(e *example) {
	e.on("2028-02-01")
	var accounts []string
	for i := range 240 {
		accounts = append(accounts, e.account(map[bool]string{true: "USD", false: "EUR"}[i < 3]).id)
	}
	author := e.colleague("finance")
	var m massChange
	author.post("/v1/mass-changes", object{"action": "credit", "amount": "5.00", "currency": "EUR", "reason": "outage",
		"list": "accounts", "ids": accounts}, &m)
	author.awaitMass(&m, func() bool { return m.State != "previewing" })
	var started struct{ Proposal *struct{ ID string } }
	author.post("/v1/mass-changes/"+m.ID+"/start", object{}, &started)
	e.site.must(author.err)
	e.holds("it waits for a second person", started.Proposal != nil, "true")
	e.says("you credit 5.00 to the 240 accounts of a region. The preview skips %d that have another currency, "+
		"and shows that customers get %s.", m.Rows["skipped"], -one(e, m.Totals).Amount)
}

func riseFromAnOldVersion(e *example) {
	e.on("2027-01-01")
	plan := e.plan("20.00"+refunded, "grandfathered: true")
	c := e.postpaid(plan)
	e.post("/v1/offerings", planFile(plan, "30.00"+refunded, "valid_from: 2027-01-10"), nil)
	e.on("2027-02-01")
	move := c.moveTo(e.plan("25.00"+refunded, ""), "period_end")
	e.says("a customer keeps an old version at 20.00 of a plan that now sells at 30.00. "+
		"A move to a plan of 25.00 is a rise of %s,", e.massTotal(move).Monthly)
}

func riseByUsage(e *example) {
	e.on("2027-01-01")
	c := e.postpaid(e.plan("10.00"+refunded, usageAt("1.00 per GB")))
	e.on("2027-01-10")
	e.download(c.id, 2000)
	e.at("2027-02-01 15:00")
	move := c.moveTo(e.plan("9.00"+refunded, usageAt("3.00 per GB")), "period_end")
	e.says("A fee that is 1.00 lower with a gigabyte that costs 2.00 more is thus a rise of %s "+
		"for a customer who pays for 2 GB.", e.massTotal(move).Monthly)
}

func taperedRise(e *example) {
	e.on("2026-12-27")
	old := e.plan("10.00"+from27th, "")
	c := e.postpaid(old)
	e.post("/v1/customers/change", object{"customer": c.id, "emails": []string{"retired@example.net"}}, nil)
	targets := []string{e.plan("11.00"+from27th, "", "20Mbit", "10Mbit"), e.plan("13.00"+from27th, "")}
	f := e.forecast(forecasts, object{
		"plans": []string{old}, "targets": targets, "max_rise": "30", "taper_months": 3, "day": "2027-01-27",
	})
	e.wave(f.ID, 0)
	e.site.settle()
	notice := strings.Join(e.site.mail("service "+c.id), "")
	for _, words := range []string{"27 Jan 2027", "13.00 EUR instead of 10.00 EUR"} {
		e.holds(fmt.Sprintf("%q in %s", words, notice), strings.Contains(notice, words), "true")
	}
	fees := e.costs(c.id, "2027-02-01", "2027-03-01", "2027-04-01", "2027-05-01")
	e.says("a customer pays 10.00 on the 27th of each month, and the closest plan that is not slower costs 13.00. "+
		"You allow a rise of 30%%, with three months of discount. The notice names both prices and the day, 27 January. "+
		"The customer then pays %s, %s and %s, and from April %s.", fees[0], fees[1], fees[2], fees[3])
}

func rulesToRelax(e *example) {
	e.on("2027-01-01")
	at := func(speed, price string) string { return e.plan(price+refunded, "", "20Mbit", speed) }
	old := at("600Mbit", "60.00")
	e.postpaid(old)
	f := e.forecast(forecasts, object{
		"plans": []string{old}, "targets": []string{at("100Mbit", "59.00"), at("1000Mbit", "90.00")}, "max_rise": "10",
	})
	var result struct {
		Relaxed []struct {
			Rules    []string
			Services int
			Rise     string `json:"max_rise"`
		}
	}
	e.get(forecasts+"/"+f.ID, &result)
	services, rises := map[string]int{}, map[string]string{}
	for _, row := range result.Relaxed {
		rules := strings.Join(row.Rules, "+")
		services[rules], rises[rules] = row.Services, row.Rise
	}
	e.holds("the rows", services, "map[dearer:1 slower:1]")
	e.says("a customer pays 60.00 for 600 Mbit/s, and you sell 100 Mbit/s at 59.00 and 1000 Mbit/s at 90.00. The service "+
		"counts under Allow a slower plan, and also under Allow a higher rise with %s%%.", rises["dearer"])
}
