package suite_test

import (
	"path"
	"slices"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/support/outages"
	"meridian/central/office/support/tickets"
)

func outage(w helpWorld) {
	north, south := w.customer("nora", "north", "ru"), w.customer("sami", "south", "en")
	noc, local := w.User("noc", access.NOC), w.User("local", access.NOC, "south")
	var o outages.Outage
	noc.Post("/v1/outages", object{"title": "Core switch", "regions": []string{"north"}, "text": "A cable is cut.", "text_ru": "Повреждён кабель."}, &o)
	route := "/v1/outages/" + o.ID
	shown := north.Page("/my/help/new").Text()
	w.Contains(shown, "Повреждён кабель.")
	w.Lacks(shown, "Core switch")
	shown = south.Page("/my/help/new").Text()
	w.Contains(shown, "New request")
	w.Lacks(shown, "A cable is cut.")
	local.Refused(404, "GET", route, nil)

	here, there := north.open("Down here"), south.open("Down there")
	shown = noc.Do("GET", route+"/tickets?candidates=true", "", nil).Body
	w.Contains(shown, "Down here")
	w.Lacks(shown, "Down there")
	everywhere := object{"title": "Core switch", "all_regions": true, "text": "It has spread."}
	local.Refused(403, "POST", "/v1/outages", everywhere)
	noc.Post(route, everywhere, nil)
	w.Contains(south.Page("/my/").Text(), "It has spread.")

	disputed := path.Base(north.SubmitPage(w.disputable(north), "text", "No service").Header.Get("Location"))
	ids := []string{here, there, disputed}
	for range 20 { // more than one step of the job
		var t tickets.Ticket
		w.Post("/v1/tickets", object{"customer": north.is.Customer, "subject": "Call", "text": "Down"}, &t)
		ids = append(ids, t.ID)
	}
	local.Refused(404, "POST", route+"/link", object{"tickets": ids})
	noc.Post(route+"/link", object{"tickets": ids}, nil)
	noc.Post(route+"/unlink", object{"tickets": ids[22:]}, nil)
	shown = local.Do("GET", route+"/tickets", "", nil).Body
	w.Contains(shown, "Down there")
	w.Lacks(shown, "Down here")
	local.Refused(403, "POST", route+"/resolve", object{"text": "Over"})
	local.Post(route+"/answer", object{"text": "The south is nearly back."}, nil)
	w.smtp.Wait(w.T, "sami@", "nearly back")

	noc.Post(route+"/resolve", object{"text": "It is repaired.", "text_ru": "Починили.", "close_tickets": true}, nil)
	w.Await("all are answered", func() bool {
		noc.Get(route, &o)
		return o.History[len(o.History)-1].Sent == 22
	})
	w.Want("1", o.OpenTickets)
	w.Equal("the state", w.ticket(disputed).State, tickets.Open)
	w.Want("1", len(w.ticket(ids[22]).Messages))
	w.Want("Починили.", w.ticket(here).Messages[1].Text)
	w.Contains(south.Page("/my/").Text(), "The outage is over.")
	noc.Refused(409, "POST", route, everywhere)
}

func smallOutages(w helpWorld) {
	inside, outside := w.customer("inna", "north", "ru"), w.customer("otto", "north", "en")
	w.Post("/v1/customers/change", object{"customer": inside.is.Customer, "tags": []string{"mill-street"}}, nil)
	var o outages.Outage
	w.Post("/v1/outages", object{"title": "Mill Street", "scope": object{"tag": "Mill-Street"}, "text": "No power.",
		"text_ru": "Нет питания."}, &o)
	w.smtp.Wait(w.T, "inna@", "из-за аварии. Нет питания.")
	w.Post("/v1/outages/"+o.ID, object{"title": "Mill Street", "all_regions": true, "text": "Still no power."}, nil)
	w.Contains(inside.Page("/my/").Text(), "Still no power.")
	w.Lacks(outside.Page("/my/").Text(), "power.")
	w.Contains(w.Page(w.User("street-desk", access.Admin), "/console/tickets/"+inside.open("Dark")).Text(),
		"This customer is affected.", "Mill Street")
	w.Lacks(w.Do("GET", "/v1/outages?around="+outside.open("Slow"), "", nil).Body, "Mill Street")
	w.Refused(409, "POST", "/v1/mass-changes", object{"action": "compensate", "outage": o.ID, "reason": "too early"})
	w.Post("/v1/outages/"+o.ID+"/resolve", object{"text": "The power is back."}, nil)
	w.smtp.Wait(w.T, "inna@", "The power is back.")
	w.Want("0", w.Number(`SELECT count(*) FROM notifications WHERE customer = $1 AND topic LIKE 'outage.%'`,
		outside.is.Customer))

	start := time.Now().AddDate(0, 0, 3)
	others := slices.Repeat([]string{outside.is.Customer}, 9999)
	work := object{"title": "New switch", "customers": append(others, "otto"), "text": "We replace a switch.", "started_at": start}
	w.Refused(400, "POST", "/v1/outages", work)
	work["expected_at"] = start.Add(time.Hour)
	w.User("southern", access.NOC, "south").Refused(400, "POST", "/v1/outages", work)
	w.Post("/v1/outages", work, &o)
	w.smtp.Wait(w.T, "otto@", "may be interrupted from", "We replace a switch.")
	w.Contains(outside.Page("/my/").Text(), "Planned work may interrupt your service.")
	w.Lacks(w.Do("GET", "/v1/outages?state=active", "", nil).Body, "New switch")
	w.Post("/v1/outages/"+o.ID+"/resolve", object{"text": "It is not needed."}, nil)
	w.smtp.Wait(w.T, "otto@", "is cancelled. It is not needed.")
	w.Lacks(outside.Page("/my/").Text(), "Planned work", "It is not needed.")
}
