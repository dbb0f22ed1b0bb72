package suite_test

import (
	"net/http"

	"meridian/central/core/orders"
	"meridian/central/office/kit/calendar"
	"meridian/central/office/sales/changes"
	"meridian/central/office/selfcare/services"
	"meridian/central/office/testkit/portaltest"
)

func minimumTerm(s shop) {
	s.Exec(`UPDATE offerings SET opt_in = false WHERE id = 'home'`) // in self-care since release 0.5.0
	site, change := portaltest.New(s.T, s.centre), body{"offering": "home"}
	for login, months := range map[string]int{"bound": 12, "unbound": 0} {
		sub := s.centre.Subscriber(login, login, "north", "50.00")
		path := s.start(body{"process": "plan_change", "subscription": sub.Subscription})
		s.reach(path, changes.Contract)
		s.Post(path+"/contract", body{"term_months": months}, nil)
		s.reach(path, changes.Activation)
		s.Post(path+"/activation", nil, nil)
		s.answer(sub.Subscription, orders.Executed, "executed")
		o := s.await(path)

		customer, route := site.SignIn(sub.Customer), "/my/api/services/"+sub.Subscription
		if months > 0 {
			s.Contains(customer.Refused(http.StatusConflict, http.MethodPost, route+"/plan", change).Message, "minimum term")
			var service services.ServiceDetails
			customer.Get(route, &service)
			s.Equal("the term's end", service.NextChangeAt.Unix(), calendar.AddMonths(o.ActivatedAt.UTC(), months).Unix())
			s.Exec(`UPDATE sales_orders SET term_ends_at = created_at WHERE id = $1`, o.ID)
		}
		var placed services.ServiceOrder
		customer.Post(route+"/plan", change, &placed)
		s.Equal(login, placed.State, services.Waiting)
	}
}
