package suite_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/office/kit/feature"
	"meridian/central/office/payments/books"
	"meridian/central/office/sales/changes"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// The plan duo is on sale to nobody, apart from the subscribers of trio.
const bundlePlans = `
id: trio
name: Trio
currency: EUR
service: internet
services: [voice, tv]
recurring:
  - name: monthly fee
    price: 49.90
    every: 30 days
    proration: actual-days
    cancel: unused
    tax: STD
    parts:
      - {name: internet, service: internet, percent: 60%}
      - {name: telephone, service: voice, percent: 15%}
      - {name: television, service: tv, percent: 25%, tax: LOW, without: duo, shares: [{partner: studio, percent: 40%}]}
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
{id: duo, name: Duo, currency: EUR, service: internet, services: [voice], eligibility: {channels: [none]},
  recurring: [{name: monthly fee, price: 42.00, every: month}], profile: {session_limit: 1, interim: 60s}, overrun: owed}
`

const tvRule = "Without Television, the rest goes on as Duo for 42.00 EUR a month."

func bundleSale(s tvShop) {
	s.Exec(`UPDATE offerings SET opt_in = false WHERE id = 'metered'`) // in self-care since release 0.5.0
	s.Post("/v1/taxes", body{"code": "STD", "percent": "19%"}, nil)
	s.Post("/v1/taxes", body{"code": "LOW", "percent": "7%"}, nil)
	s.Post("/v1/offerings", bundlePlans, nil)
	s.Post("/v1/offerings/trio/packages", body{"platform": s.tv.ID, "packages": []string{"cinema"}}, nil)
	for _, c := range [][3]string{
		{"percent: 60%}\n      - {name: telephone, service: voice, percent: 15%",
			"percent: 65%}\n      - {name: telephone, service: voice, percent: 10%", "differ from the previous version"},
		{"services: [voice], ", "services: [voice, tv], ", "still has the service"},
		{"without: duo", "without: unknown", "no offering with this id"},
	} {
		s.Contains(s.Refused(http.StatusBadRequest, http.MethodPost, "/v1/offerings", strings.Replace(bundlePlans, c[0], c[1], 1)).Message, c[2])
	}

	kim := s.Subscriber("Kim", "kim-home", "north", "200.00")
	s.Contains(s.Page(s.agent, "/console/customers/"+kim.Customer+"/add-service").Text(),
		"49.90 EUR for 30 days", "Internet + Telephone + Television for one price. Ending Internet ends the whole bundle.", tvRule)
	s.refuses(http.StatusBadRequest, "part", "/v1/service-changes", body{"process": "end_part", "subscription": kim.Subscription, "part": "television"})
	s.refuses(http.StatusBadRequest, "offering", "/v1/service-changes", body{"process": "plan_change", "subscription": kim.Subscription, "offering": "duo"})
	kim.Subscription = s.change(body{"process": "new_connection", "customer": kim.Customer, "account": kim.Account, "region": "north",
		"offering": "trio", "login": "kim-trio", "password": "secret"}).Subscription
	bundleMoney(s, kim)
	s.confirms(kim, "true [cinema] 0")
	endingParts(s, kim)
}

// bundleMoney has one fee paid by two entries, of which the first ends within a cent.
func bundleMoney(s tvShop, kim testkit.Subscriber) {
	now := s.Env.Now()
	first := journal.Entry{Kind: journal.KindRecurring, At: now.UnixMicro(), Account: kim.Account,
		Subscription: kim.Subscription, Bucket: kim.Account + "/cash",
		Unit: "EUR", Amount: 10_033_000, Quantity: 30 * 86400, Offering: "trio", Version: 1,
		Ref: fmt.Sprintf("%s/monthly fee/%d", kim.Subscription, now.Unix())}
	second := first
	second.Amount, second.Detail = 49_900_000-first.Amount, journal.WithPaidBefore("", money.Amount(first.Amount))
	s.Settle("north", first, second)

	var invoice struct {
		Total string
		Lines []struct{ Description, Amount, Tax string }
	}
	var issued struct{ ID string }
	s.Post("/v1/accounts/"+kim.Account+"/invoices", body{}, &issued)
	s.Get("/v1/invoices/"+issued.ID, &invoice)
	s.Want("{49.90 [{Monthly fee: internet 29.94 4.78} {Monthly fee: telephone 7.49 1.20} {Monthly fee: television 12.47 0.82}]}", invoice)

	days := "from=" + s.day(-1) + "&through=" + s.day(1)
	var report struct {
		Items []struct{ Service, Revenue string }
	}
	s.Get("/v1/reports/revenue?offering=trio&by=service&"+days, &report)
	s.Want("[{internet 25.16} {tv 11.65} {voice 6.29}]", report.Items)
	var results struct{ Revenue string }
	s.Get("/v1/offerings/trio/results", &results)
	s.Want("43.10", results.Revenue)
	s.Await("the books have the parts, less the partner's share", func() bool {
		var balance api.List[books.TrialBalanceRow]
		s.Get("/v1/books/trial-balance?"+days, &balance)
		var got string
		for _, row := range balance.Items {
			if service, ok := strings.CutPrefix(row.Account, journal.RevenueBundles); ok {
				got += service + " " + row.ClosingCredit + " "
			}
		}
		return got == "internet 29.94 voice 7.49 tv 7.482 "
	})
}

func endingParts(s tvShop, kim testkit.Subscriber) {
	own, service := portaltest.New(s.T, s.centre).SignIn(kim.Customer), "/my/services/"+kim.Subscription
	s.Contains(own.Page(service).Text(), "for one price", "End a part")
	s.Contains(own.Page(service+"/parts").Text(), tvRule, "Ending Telephone ends the whole bundle. For that, contact support.")
	s.Contains(own.Page(service+"/plan?offering=duo").Text(), tvRule, "Change to Duo")
	s.Contains(own.Page(service+"/plan?offering=metered").Text(), "The present bundle ends with all its parts.")

	end := func(part string) body {
		return body{"process": "end_part", "subscription": kim.Subscription, "part": part}
	}
	s.refuses(http.StatusBadRequest, "part", "/v1/service-changes", end("radio"))
	s.refuses(http.StatusBadRequest, "reason", "/v1/service-changes", end("internet"))
	s.Pass(time.Minute) // the first day has begun
	var preview changes.Preview
	whole := end("internet")
	whole["reason"] = "moving"
	s.Post("/v1/service-changes/preview", whole, &preview)
	s.Want("48.24", preview.Termination.Services[0].Change)

	page := "/console/customers/" + kim.Customer + "/end-part?service=" + kim.Subscription
	s.Contains(s.Page(s.agent, page).Text(), tvRule, "End Telephone")
	s.Contains(s.SubmitPage(s.agent, page+"&part=telephone", "reason", "moving").Text(), "Ending Telephone ends the whole bundle.", "Terminate the service")
	s.Contains(s.SubmitPage(s.agent, page+"&part=television").Text(), tvRule, "Refund for unused days", "Change to Duo")
	s.Want("303", s.SubmitPage(s.agent, page+"&part=television", "_step", "confirm").Status)
	s.answer(kim.Subscription, "executed", "")
	s.Want("duo", s.Text(`SELECT offering FROM subscriptions WHERE id = $1`, kim.Subscription))
	s.confirms(kim, "false [] 0")
}

func failingPlatform(s tvShop) {
	alarm := s.Env.Alarms()[slices.IndexFunc(s.Env.Alarms(), func(w feature.Watch) bool { return w.Name == "partner_failing" })]
	sam := s.watching("sam-tv")
	s.tv.do(func() { s.tv.status = http.StatusBadGateway })
	s.execute(sam, body{"action": "bar"})
	s.Await("the delivery fails", func() bool { return viewerOf(s.World, sam, s.tv.ID).Error != "" })
	s.Want("<nil>", alarm.Find(s.T.Context()))
	s.Pass(16 * time.Minute)
	s.Await("the alarm names the platform", func() bool { return strings.Contains(fmt.Sprint(alarm.Look(s.T.Context())), "Cinema") })
	s.tv.do(func() { s.tv.status = 0 })
	s.Await("the alarm ends", func() bool { s.Pass(10 * time.Second); return alarm.Look(s.T.Context()) == nil })
	s.confirms(sam, "false [basic news] 2")
}
