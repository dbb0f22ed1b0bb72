package preview

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
)

type object = map[string]any

const promotedPlans = `
- {id: home, name: Home, ` + common + `, recurring: [{name: fee, price: 20, every: month, proration: actual-days, cancel: unused}],
   eligibility: {channels: [office, self-care]}}
- {id: fast, name: Fast, ` + common + `, one_time: [{name: setup, price: 5}], recurring: [{name: fee, price: 40, every: month, proration: actual-days}],
   eligibility: {channels: [office, self-care]}}
`

// launch launches a promotion of three periods on both plans, and returns its id.
func (w *feeWorld) launch(terms object) string {
	var made struct{ ID string }
	terms["plans"], terms["periods"], terms["part_period"], terms["urgent"] = []string{"home", "fast"}, 3, "counts", "a test"
	w.c.Post("/v1/promotions", terms, &made)
	return made.ID
}

// progress returns a promotion's state, take-up, and promised and spent discounts.
func (w *feeWorld) progress(id string) string {
	var p struct {
		State           string
		TakeUp          int `json:"take_up"`
		Promised, Spent string
	}
	w.c.Get("/v1/promotions/"+id, &p)
	return fmt.Sprint(p)
}

// offered returns the promotions with which a customer is offered the plan home.
func (w *feeWorld) offered(customer string) (text string) {
	var list api.List[status.Plan]
	w.c.Get("/v1/customers/"+customer+"/offers?region=north", &list)
	for _, plan := range list.Items {
		for _, p := range plan.Promotions {
			if plan.ID == "home" {
				text += fmt.Sprintf("%s: %s until %s, then %s", p.Name, p.Price, p.Until.Format("2 Jan"), p.After)
			}
		}
	}
	return text
}

func (w *feeWorld) connection(customer string, more object) object {
	w.open(customer, "500")
	request := object{
		"process": "new_connection", "customer": customer, "account": customer, "region": "north", "offering": "home",
		"login": customer, "password": "password",
	}
	for name, value := range more {
		request[name] = value
	}
	return request
}

func (w *feeWorld) refused(path string, request object, parts ...string) {
	w.t.Helper()
	got := w.c.Do(http.MethodPost, path, "", request)
	if w.contains(got.Body, parts...); got.Status < 400 {
		w.t.Errorf("%s accepted %v", path, request)
	}
}

//meridian:deep
func TestAPromotionKeepsToItsAudienceAndItsBudget(t *testing.T) {
	w := startFees(t)
	w.c.Post("/v1/offerings", promotedPlans, nil)
	w.open("old", "500")
	w.subscribe("old", "home")
	id := w.launch(object{"name": "Half price", "names": object{"ru": "Полцены"}, "percent": "50", "to": "new-customers", "budget": "100"})
	w.open("anna", "500")
	w.want("a new customer", w.offered("anna"), "Half price: 10.00 until 27 Mar, then 20.00")
	w.want("a present customer", w.offered("old"), "")
	w.c.Post("/v1/accounts/anna/billing-profile", object{"language": "ru"}, nil)
	w.subscribe("anna", "home")
	w.want("her second service", w.offered("anna"), "")

	var later, cancelled struct{ Order string }
	tomorrow := w.now().AddDate(0, 0, 1).Format(time.DateOnly)
	w.c.Post("/v1/service-changes", w.connection("ben", object{"offering": "fast", "date": tomorrow}), &cancelled)
	testkit.Eventually(t, "the first discount is projected", func() bool { return w.progress(id) == "{sold_out 2 90.00 10.00}" })
	carl := w.connection("carl", object{"date": tomorrow, "promotion": id})
	w.refused("/v1/service-changes", carl, "no longer on offer")
	w.c.Post("/v1/service-changes/"+cancelled.Order+"/cancel", object{}, nil)
	w.c.Post("/v1/service-changes", carl, &later)
	w.want("after a cancellation and another order", w.progress(id), "{running 2 60.00 10.00}")

	terms := object{"name": "Half price", "names": object{"ru": "Полцены"}, "plans": []string{"home", "fast"}, "to": "new-customers", "budget": "60"}
	w.c.Post("/v1/promotions/"+id, terms, nil)
	w.want("with a lower budget", w.progress(id), "{sold_out 2 60.00 10.00}")
	terms["percent"] = "10"
	w.refused("/v1/promotions/"+id, terms, "cannot change")
	w.c.Post("/v1/promotions/"+id+"/end", object{}, nil)
	w.want("after the end", w.offered("ben"), "")
	var made struct{ Subscription string }
	w.c.Post("/v1/sales-orders/"+later.Order+"/activation", object{}, &made)
	w.feed(made.Subscription)

	for months, want := range []string{"10.00", "10.00", "20.00"} {
		w.passTo(w.newYear.AddDate(0, months, 0))
		for customer, fee := range map[string]string{"anna": want, "carl": want, "old": "20.00"} {
			w.want(customer+"'s next fee", w.overview(customer).Services[0].NextFee, fee)
		}
	}
	testkit.Eventually(t, "all discounts are projected", func() bool { return w.progress(id) == "{ended 2 60.00 60.00}" })
	var run runs.Run
	w.c.Post("/v1/billing/runs", object{"until": w.now().Add(-time.Hour)}, &run)
	testkit.Eventually(t, "the run ends", func() bool {
		w.c.Get("/v1/billing/runs/"+run.ID, &run)
		return run.Finished()
	})
	for account, want := range map[string]string{"anna": "(Полцены до 27", "carl": "Subscription fee (Half price until 27"} {
		var list api.List[struct{ ID string }]
		w.c.Get("/v1/invoices?account="+account, &list)
		w.contains(w.body("/v1/invoices/"+list.Items[0].ID), want)
	}
}

//meridian:deep
func TestAPromoCodeInThePagesOfStaffAndCustomers(t *testing.T) {
	w := startFees(t)
	w.c.Post("/v1/offerings", promotedPlans, nil)
	w.open("anna", "500")
	w.subscribe("anna", "home")
	site := portaltest.New(t, w.c)
	w.launch(object{"name": "Tenth", "percent": "10"})
	w.launch(object{"name": "Gold", "percent": "90", "code": "GOLD", "segments": []string{"gold"}})
	w.launch(object{"name": "Welcome", "percent": "90", "code": "HELLO", "to": "new-customers"})
	w.launch(object{"name": "Soon", "percent": "90", "code": "SOON", "from": w.newYear.Format(time.DateOnly)})
	w.c.Post("/v1/promotions/"+w.launch(object{"name": "Past", "percent": "90", "code": "PAST"})+"/end", object{}, nil)

	mona, form := w.c.User("mona", access.Marketer), []string{"name", "Spring", "plans", "fast", "percent", "25", "periods", "2", "code", "Spring"}
	w.contains(w.c.SubmitPage(mona, "/console/promotions/new", "name", "Spring", "plans", "fast").Text(), "The promotion gives nothing.")
	w.contains(w.c.SubmitPage(mona, "/console/promotions/new", form...).Text(), "30.00", "40.00", "20.00")
	w.c.Post("/v1/promotions", object{"name": "Spring", "plans": []string{"fast"}, "percent": "25", "periods": 2, "code": "Spring", "urgent": "a test"}, nil)
	w.contains(w.c.Page(mona, "/console/promotions").Text(), "Spring", "On offer", "Starts later", "No longer offered")

	for code, want := range map[string]string{
		"NONE": "no such promo code", "gold": "not valid for this customer", "HELLO": "new customers only",
		"SOON": "not valid yet", "PAST": "has expired",
	} {
		w.refused("/v1/orders", object{"subscription": "line-anna", "action": "change_offering", "offering": "fast", "promo_code": code}, want, `"promo_code"`)
	}
	w.contains(w.c.Page(w.c.User("clerk", access.Agent), "/console/customers/anna/change-plan?service=line-anna").
		Text(), "Tenth until", "36.00 EUR, then 40.00 EUR", "Promo code")
	anna := site.SignIn("anna")
	w.contains(anna.Page("/my/services/line-anna/plan").Text(), "Tenth until", "36.00 EUR, then 40.00 EUR")
	w.contains(anna.Page("/my/services/line-anna/plan?offering=fast&promo_code=spring").Text(), "Spring until", "30.00 EUR, then 40.00 EUR")
	w.contains(anna.Do(http.MethodPost, "/my/api/services/line-anna/plan", "", object{"offering": "fast", "promo_code": "PAST"}).Body, "has expired")
	var order struct{ ID string }
	anna.Post("/my/api/services/line-anna/plan", object{"offering": "fast", "promo_code": " spring "}, &order)
	w.feed(order.ID)
	w.passTo(w.now().Add(time.Minute))
	w.want("the next fee", w.overview("anna").Services[0].NextFee, "30.00")

	w.c.Post("/v1/orders", object{"id": "back", "subscription": "line-anna", "action": "change_offering", "offering": "home"}, nil)
	w.feed("back")
	w.passTo(w.now().Add(time.Minute))
	w.refused("/v1/orders", object{"subscription": "line-anna", "action": "change_offering", "offering": "fast", "promo_code": "spring"}, "already used")
}
