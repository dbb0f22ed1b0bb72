package suite_test

import (
	"net/http"
	"strings"

	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/selfcare/profile"
	"meridian/internal/send/telegram/telegramtest"
)

// TestSelfCareServices runs these steps, so that profile and services share one centre.

func (w servicesWorld) contacts() {
	const next, second = "+4915177700001", "+4915177700002"
	c := w.customer("contacts", "home")
	w.Post("/v1/customers/change", object{"customer": c.ids.Customer, "phones": []string{c.Phone, second}}, nil)
	c.Client = w.site.SignIn(c.ids.Customer) // the change has ended the session
	code, proof := c.Code(portal.ForContacts), c.ContactCode(next)
	for _, bad := range []object{{"code": "", "contact": next, "contact_code": proof}, {"code": code, "contact": "+4915177700003", "contact_code": proof}} {
		c.Refused(http.StatusBadRequest, "POST", "/my/api/contacts", bad)
	}
	w.twice(c, "/my/contacts", "contact", next, "code", code, "contact_code", proof)
	var got profile.OwnContacts
	c.Get("/my/api/contacts", &got)
	w.Want(next+" "+second, strings.Join(got.Phones, " "))
	w.Lacks(w.audit("/my/api/contacts"), next)

	page := w.site.View(w.User("viewer", access.Agent), c.ids.Customer).Page("/my/contacts").Text()
	w.Contains(page, "•••")
	w.Lacks(page, next, second)
}

func (w servicesWorld) telegram() *telegramtest.Server {
	bot := telegramtest.Start(w.T)
	w.Post("/v1/notification-channels/telegram", object{"enabled": true, "url": bot.URL, "username": telegramtest.Username, "secret": telegramtest.Token}, nil)
	return bot
}

func (w servicesWorld) choices() {
	c := w.customer("choices", "home")
	c.Refused(http.StatusConflict, "POST", "/my/api/telegram/link", object{})
	bot := w.telegram()
	var link profile.OwnTelegramLink
	c.Post("/my/api/telegram/link", object{}, &link)
	_, code, _ := strings.Cut(link.URL, "start=")
	bot.Say(77, "/start "+code)
	bot.Wait(w.T, "77", "connected")

	w.twice(c, "/my/notifications", "offered", "sms", "offered", "telegram", "channels", "telegram", "language", "ru")
	c.Refused(http.StatusBadRequest, "POST", "/my/api/notifications", object{"channels": object{"fax": true}})
	var n profile.OwnNotifications
	c.Post("/my/api/notifications", object{}, &n)
	w.Want("{[{sms false true} {telegram true true}] ru}", n)
	c.Post("/my/api/telegram/unlink", object{}, &n)
	w.Want("false", n.Channels[1].Reachable)

	w.twice(c, "/my/consents", "consents", "marketing_sms", "consents", "data_sharing")
	c.Post("/my/api/consents", object{"consents": object{"data_sharing": false}}, nil)
	c.Refused(http.StatusBadRequest, "POST", "/my/api/consents", object{"consents": object{"anything": true}})
	var record records.Record
	w.Get("/v1/customers/"+c.ids.Customer, &record)
	var given []string
	for _, consent := range record.Consents {
		if w.Contains(consent.By, c.ids.Customer); consent.Given {
			given = append(given, consent.Purpose)
		}
	}
	w.Want("[marketing_sms]", given)

	w.Post("/v1/lead-settings", object{"form_enabled": true, "keep_days": 180}, nil)
	var referral profile.OwnReferral
	c.Get("/my/api/referral", &referral)
	w.Want("https://isp.example/public/apply?ref="+referral.Code, referral.Link)
}

func (w servicesWorld) download() {
	c, agent := w.customer("download", "home"), w.User("agent.smith", access.Agent)
	staff := "/v1/customers/" + c.ids.Customer
	agent.Post(staff+"/notes", object{"text": "rude on the phone"}, nil)
	agent.Post("/v1/customers/change", object{
		"customer": c.ids.Customer, "tags": []string{"suspected fraud"}, "credit_class": "poor payer",
		"consents": object{"marketing_sms": true},
	}, nil)
	agent.Post("/v1/orders", object{"subscription": c.ids.Subscription, "action": "bar", "reason": "sends spam"}, nil)
	var ticket struct{ ID string }
	agent.Post("/v1/tickets", object{"customer": c.ids.Customer, "subject": "Slow at night", "text": "Since Monday."}, &ticket)
	agent.Post("/v1/tickets/"+ticket.ID+"/messages", object{"text": "probably torrents", "internal": true}, nil)

	internal := []string{"rude on the phone", "suspected fraud", "poor payer", "sends spam", "agent.smith"}
	w.Contains(w.Do("GET", staff+"/export", "", nil).Body, internal...)
	file := c.Page("/my/data?download=json")
	w.Contains(file.Header.Get("Content-Disposition"), "attachment")
	w.Contains(file.Body, c.Phone, "Ann Lee", `"amount": "50.00"`, "marketing_sms", "Slow at night", `"sessions"`, `"invoices"`, `"messages"`)
	w.Lacks(file.Body, append(internal, "probably torrents")...)
	w.audit("GET /my/api/data")
	for range 4 {
		c.Get("/my/api/data", nil)
	}
	c.Refused(http.StatusTooManyRequests, "GET", "/my/api/data", nil)

	view := w.site.View(agent, c.ids.Customer)
	view.Refused(http.StatusForbidden, "GET", "/my/api/data", nil)
	w.Want("403", view.Page("/my/data?download=json").Status)
}
