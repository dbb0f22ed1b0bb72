package suite_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/selfcare/wallet"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/send/mail/mailtest"
	"meridian/internal/send/telegram/telegramtest"
	"meridian/ops/metrics"
)

// takeoverWorld has all three channels, and a user who works in north only.
type takeoverWorld struct {
	portalWorld
	smtp               *mailtest.Server
	bot                *telegramtest.Server
	northern, national testkit.User
	recipient          string // an account number
	firms              int
}

//meridian:deep
//meridian:norace
func TestTakingOverACustomer(t *testing.T) {
	t.Parallel()
	registry, err := metrics.NewRegistry()
	testkit.Must(t, err)
	centre := start(t, func(cfg *central.Config) { cfg.Registry = registry })
	w := &takeoverWorld{portalWorld: portalWorld{centre}, smtp: mailtest.Start(t), bot: telegramtest.Start(t)}
	w.Post("/v1/notification-channels/email", object{"enabled": true, "server": w.smtp.Addr, "security": "none", "from": "billing@example.net"}, nil)
	w.Post("/v1/notification-channels/telegram", object{
		"enabled": true, "url": w.bot.URL, "username": telegramtest.Username, "secret": telegramtest.Token,
	}, nil)
	w.northern, w.national = w.User("northern", access.Admin, "north"), w.User("national", access.Admin)
	w.recipient = w.accountNumber(w.Subscriber("Friend", "friend", "north", "").Account)
	for _, route := range w.routes() {
		w.run(t, route.name, func() { w.guarded(route) })
	}
	w.run(t, "an agent and a head office", w.headOffice)
	w.run(t, "shared contacts", w.sharedContacts)
	w.run(t, "no change of access", w.harmless)
	w.run(t, "the customer's own changes", w.ownChanges)
	w.run(t, "the self-care password", w.oldPassword)
	w.run(t, "a new network password", w.networkPassword)
	w.run(t, "Telegram", w.telegram)
	w.run(t, "the budget of codes", w.budget)
}

// firm is a head office in north with a branch in south that has 50.00.
type firm struct {
	head, branch       testkit.Subscriber
	name, email, phone string
}

func (w *takeoverWorld) firm() firm {
	w.T.Helper()
	w.firms++
	f := firm{name: fmt.Sprint("firm", w.firms), phone: fmt.Sprintf("+49160%07d", w.firms)}
	f.email = f.name + "@example.com"
	f.head = w.Import(object{"kind": "company", "name": f.name, "login": f.name, "password": "secret",
		"region": "north", "offering": "home", "phone": f.phone, "email": f.email})[0]
	f.branch = w.company(f.name+"south", f.head.Customer, "south")
	w.Post("/v1/deposits", object{"account": f.branch.Account, "amount": "50.00", "method": "cash"}, nil)
	return f
}

// preview returns the status of a preview of sending the branch's money.
func (w *takeoverWorld) preview(c *portaltest.Client, f firm) int {
	return c.Do(post, "/my/api/accounts/"+f.branch.Account+"/transfers/preview", "", object{"to": w.recipient, "amount": "50.00"}).Status
}

// changes lists the audited changes of a customer's access, with their users.
func (w *takeoverWorld) changes(customer string) string {
	w.T.Helper()
	var log struct {
		Items []struct {
			Operator, Action string
			After            struct{ Change string }
		}
	}
	w.Get("/v1/audit/search?action="+strings.ReplaceAll(records.AccessAction, " ", "+")+"&object=customer/"+customer, &log)
	var out []string
	for _, row := range log.Items {
		out = append(out, row.Operator+" "+row.After.Change)
	}
	return strings.Join(out, ", ")
}

// accessRoute is a way in which staff change who can act as a head office.
type accessRoute struct {
	name string
	kind records.AccessKind
	send func(by testkit.User, f firm) (status int)
}

func (w *takeoverWorld) routes() []accessRoute {
	const other = "other@example.org"
	call := func(by testkit.User, path string, body object) int {
		return testkit.NewClient(w.T, w.URL, by.Token).Do(post, path, "", body).Status
	}
	change := func(fields func(firm) object) func(testkit.User, firm) int {
		return func(by testkit.User, f firm) int {
			body := fields(f)
			body["customer"] = f.head.Customer
			return call(by, "/v1/customers/change", body)
		}
	}
	portalRoute := func(path string) func(testkit.User, firm) int {
		return func(by testkit.User, f firm) int {
			return call(by, "/v1/customers/"+f.head.Customer+"/portal/"+path, object{})
		}
	}
	return []accessRoute{
		{"replace an address", records.AccessContacts, change(func(f firm) object { return object{"emails": []string{f.name + other}} })},
		{"add a number", records.AccessContacts, change(func(f firm) object { return object{"phones": []string{f.phone, f.phone + "1"}} })},
		{"remove an address", records.AccessContacts, change(func(firm) object { return object{"emails": []string{}} })},
		{"move to another company", records.AccessParent, change(func(firm) object {
			return object{"parent": w.customer(object{"kind": "company", "name": "Holding"})}
		})},
		{"the console's form", records.AccessContacts, func(by testkit.User, f firm) int {
			return w.SubmitPage(by, "/console/customers/"+f.head.Customer+"/edit", "name", f.name, "phones", f.phone, "emails", f.name+other).Status
		}},
		{"an order", records.AccessContacts, func(by testkit.User, f firm) int {
			return call(by, "/v1/sales-orders", object{"process": "plan_change", "subscription": f.head.Subscription, "email": f.name + other})
		}},
		{"an order from a lead", records.AccessContacts, func(by testkit.User, f firm) int {
			var lead struct{ ID string }
			w.Post("/v1/leads", object{"name": f.name, "phone": f.phone, "region": "north"}, &lead)
			return call(by, "/v1/sales-orders", object{"process": "new_connection", "lead": lead.ID, "customer": f.head.Customer,
				"email": f.name + other, "address": object{"street": "1 Main St", "city": "Leeds"}})
		}},
		{"an import", records.AccessContacts, func(by testkit.User, f firm) int {
			return call(by, "/v1/imports/subscribers", object{"rows": []object{{"customer_id": f.head.Customer, "name": f.name,
				"login": f.name + "second", "password": "secret", "offering": "home", "region": "north", "email": f.name + other}}})
		}},
		{"an access code", records.AccessCode, portalRoute("access-code")},
		{"a reset", records.AccessReset, portalRoute("reset")},
	}
}

func (w *takeoverWorld) guarded(route accessRoute) {
	f := w.firm()
	before := w.site.SignIn(f.head.Customer)
	w.Post("/v1/customers/"+f.head.Customer+"/notification-preferences", object{"muted": []string{"email", "sms"}}, nil)
	w.Equal("a user of one region", route.send(w.northern, f), http.StatusForbidden)
	w.Equal("a transfer after the refusal", w.preview(before, f), http.StatusOK)

	w.stranger.Post("/my/api/sign-in/code", object{"login": f.phone, "device": before.Device}, nil)
	pending := object{"login": f.phone, "code": w.site.NextCode(f.phone)}
	if status := route.send(w.national, f); status >= http.StatusBadRequest {
		w.T.Fatalf("a user of all regions gets %d", status)
	}
	w.Equal("the audit log", w.changes(f.head.Customer), "national "+string(route.kind))
	w.smtp.Wait(w.T, f.email, "If you did not ask for this")
	if route.kind == records.AccessContacts || route.kind == records.AccessReset {
		before.Refused(http.StatusUnauthorized, get, "/my/api/me", nil)
		w.stranger.Refused(http.StatusBadRequest, post, "/my/api/sign-in", pending)
	}
	after := w.site.SignIn(f.head.Customer)
	w.Pass(23 * time.Hour)
	w.Equal("a transfer within a day", w.preview(after, f), http.StatusConflict)
	w.Pass(time.Hour)
	w.Equal("a transfer after a day", w.preview(after, f), http.StatusOK)
}

func (w *takeoverWorld) headOffice() {
	f, agent := w.firm(), w.User("agent", access.Agent, "north")
	change := object{"customer": f.head.Customer, "emails": []string{"agent@example.org"}}
	w.Equal("the field", agent.Refused(http.StatusForbidden, post, "/v1/customers/change", change).Field, "emails")
	var stored records.Personal
	w.Get("/v1/customers/"+f.head.Customer+"/personal", &stored)
	w.Equal("the address after the refusal", stored.Emails, []string{f.email})

	// A second account of the same customer counts like a branch.
	single := w.company("Single", "", "north")
	own := object{"customer": single.Customer, "emails": []string{"single@example.org"}}
	agent.Post("/v1/customers/change", own, nil)
	var second struct{ ID string }
	w.Post("/v1/accounts", object{"customer": single.Customer, "currency": "EUR"}, &second)
	w.Post("/v1/subscriptions", object{"account": second.ID, "home": "south", "login": "single2", "password": "secret", "offering": "home"}, nil)
	own["emails"] = []string{}
	agent.Refused(http.StatusForbidden, post, "/v1/customers/change", own)

	w.Post("/v1/customers/change", change, nil)
	me, route := w.site.SignIn(f.head.Customer), "/my/api/accounts/"+f.branch.Account+"/transfers"
	send := func() object {
		return object{"to": w.recipient, "amount": "50.00", "code": me.Code(portal.ForTransfer)}
	}
	w.Contains(me.Refused(http.StatusConflict, post, route, send()).Message, "wait for a day")
	var transfers wallet.Transfers
	me.Get(route, &transfers)
	w.Want("0.00 false", transfers.Most, transfers.From.IsZero())
	w.Contains(me.Page("/my/transfer?account="+f.branch.Account).Text(), "transfers wait until")
	w.Contains(w.Page(w.national, "/console/customers/"+f.head.Customer+"/self-care").Text(), "Transfers wait until")
	branch := w.site.SignIn(f.branch.Customer)
	w.Equal("the branch's own transfer", w.preview(branch, f), http.StatusOK)
	w.Pass(24 * time.Hour)

	// The new head office of a branch has had no change itself.
	holding := w.customer(object{"kind": "company", "name": "Holding", "phones": []string{"+491619999999"}})
	w.Post("/v1/customers/change", object{"customer": f.branch.Customer, "parent": holding}, nil)
	me = w.site.SignIn(holding)
	me.Refused(http.StatusConflict, post, route, send())
	w.Pass(24 * time.Hour)
	me.Post(route, send(), nil)
}

func (w *takeoverWorld) sharedContacts() {
	mine, theirs := w.company("Mine", "", "north"), w.company("Theirs", "", "south")
	for field, contact := range map[string]string{"emails": "shared@example.com", "phones": "+491628888888"} {
		set := func(s testkit.Subscriber, list ...string) object {
			return object{"customer": s.Customer, field: append([]string{}, list...)}
		}
		refused := func(body object) {
			w.T.Helper()
			r := w.northern.Do(post, "/v1/customers/change", "", body)
			w.Equal("the status", r.Status, http.StatusForbidden)
			w.Lacks(r.Body, theirs.Customer)
		}
		w.Post("/v1/customers/change", set(theirs, contact), nil)
		refused(set(mine, contact))
		w.Post("/v1/customers/change", set(mine, contact), nil)
		refused(set(mine))
	}
}

func (w *takeoverWorld) harmless() {
	f := w.firm()
	me := w.site.SignIn(f.head.Customer)
	w.northern.Post("/v1/customers/change", object{
		"customer": f.head.Customer, "tags": []string{"big"}, "phones": []string{f.phone}, "emails": []string{f.email},
	}, nil)
	w.Equal("a transfer", w.preview(me, f), http.StatusOK)
	row := func(login string) object {
		return object{
			"customer_id": "imported", "name": "Imported", "login": login, "password": "secret", "offering": "home",
			"region": "north", "email": login + "@example.com",
		}
	}
	for range 2 {
		w.northern.Post("/v1/imports/subscribers", object{"rows": []object{row("new1"), row("new2")}}, nil)
	}
	w.Equal("audited changes", w.changes(f.head.Customer)+w.changes("imported"), "")
}

func (w *takeoverWorld) ownChanges() {
	f := w.firm()
	other, me := w.site.SignIn(f.head.Customer), w.site.SignIn(f.head.Customer)
	w.stranger.Post("/my/api/sign-in/code", object{"login": f.phone}, nil)
	signIn, transfer := w.site.NextCode(f.phone), me.Code(portal.ForTransfer)
	me.Post("/my/api/password", object{"password": password}, nil)
	other.Refused(http.StatusUnauthorized, get, "/my/api/me", nil)
	w.stranger.Refused(http.StatusBadRequest, post, "/my/api/sign-in", object{"login": f.phone, "code": signIn})
	me.Refused(http.StatusBadRequest, post, "/my/api/accounts/"+f.branch.Account+"/transfers", object{"to": w.recipient, "amount": "1", "code": transfer})
	w.Equal("a transfer after a new password", w.preview(me, f), http.StatusOK)

	const next = "+491637777777"
	other = w.signIn(object{"login": f.phone, "password": password})
	me.Post("/my/api/contacts", object{"code": me.Code(portal.ForContacts), "contact": next, "contact_code": me.ContactCode(next)}, nil)
	other.Refused(http.StatusUnauthorized, get, "/my/api/me", nil)
	w.Equal("a transfer after a new number", w.preview(me, f), http.StatusConflict)
	w.Contains(w.changes(f.head.Customer), "customer "+f.head.Customer+" contacts")
	w.site.AwaitText(f.phone, "phone number or e-mail address of your account was changed")
}

// oldPassword wants the password to survive an added contact, and to end with a replaced one.
func (w *takeoverWorld) oldPassword() {
	f := w.firm()
	w.site.SignIn(f.head.Customer).Post("/my/api/password", object{"password": password}, nil)
	old := object{"login": f.phone, "password": password}
	w.Post("/v1/customers/change", object{"customer": f.head.Customer, "emails": []string{f.email, "2" + f.email}}, nil)
	session := w.signIn(old)
	w.Post("/v1/customers/change", object{"customer": f.head.Customer, "emails": []string{"2" + f.email}}, nil)
	session.Refused(http.StatusUnauthorized, get, "/my/api/me", nil)
	w.stranger.Refused(http.StatusBadRequest, post, "/my/api/sign-in", old)
}

func (w *takeoverWorld) networkPassword() {
	f, bystander := w.firm(), w.site.SignIn(w.firm().head.Customer)
	other, me := w.site.SignIn(f.head.Customer), w.site.SignIn(f.head.Customer)
	me.Post("/my/api/services/"+f.head.Subscription+"/password", object{"password": password}, nil)
	other.Refused(http.StatusUnauthorized, get, "/my/api/me", nil)
	me.Get("/my/api/me", nil)
	w.Post("/v1/subscriptions/password", object{"subscription": f.head.Subscription, "password": "from staff"}, nil)
	me.Refused(http.StatusUnauthorized, get, "/my/api/me", nil)
	bystander.Get("/my/api/me", nil)
}

func (w *takeoverWorld) telegram() {
	f := w.firm()
	route := "/v1/customers/" + f.head.Customer + "/telegram/"
	link := func() string {
		var made struct{ URL string }
		w.Post(route+"link", nil, &made)
		_, code, _ := strings.Cut(made.URL, "start=")
		return "/start " + code
	}
	w.northern.Refused(http.StatusForbidden, post, route+"link", nil)
	w.bot.Say(701, link())
	w.bot.Wait(w.T, "701", "connected")
	w.smtp.Wait(w.T, f.email, "Telegram chat")
	w.northern.Refused(http.StatusForbidden, post, route+"unlink", nil)

	void := link()
	w.Post("/v1/customers/change", object{"customer": f.head.Customer, "emails": []string{}}, nil)
	w.bot.Wait(w.T, "701", "e-mail address of your account was changed")
	w.Equal("open links", w.Number(`SELECT count(*) FROM notification_recipients WHERE link <> ''`), 0)
	w.Equal("chats", w.Number(`SELECT count(*) FROM notification_recipients WHERE length(chat) > 0`), 0)
	w.bot.Say(702, void)
	w.bot.Say(704, link())
	w.bot.Wait(w.T, "704", "connected")
	w.bot.Say(703, link())
	w.bot.Wait(w.T, "704", "Telegram chat")
	w.bot.Wait(w.T, "703", "connected")
	w.Post(route+"unlink", nil, nil)
	w.bot.Wait(w.T, "703", "Telegram chat")
}

func (w *takeoverWorld) budget() {
	_, me := w.person("Nadia")
	_, victim := w.person("Oleg")
	me.Post("/my/api/password", object{"password": password}, nil)
	cookies := w.stranger.SubmitPage("/my/sign-in", "login", me.Phone, "password", password).Header.Values("Set-Cookie")
	device, err := http.ParseSetCookie(cookies[len(cookies)-1])
	if err != nil || device.Name != portal.DeviceCookie {
		w.T.Fatalf("the cookies are %q: %v", cookies, err)
	}
	w.Pass(61 * time.Minute)
	w.Post("/v1/portal", object{"codes_per_hour": 12, "codes_per_number": 5}, nil)
	const ask = "/my/api/sign-in/code"
	for i := range 9 { // this also uses up the anonymous codes to one number
		phone := []string{me.Phone, victim.Phone}[i/5]
		w.stranger.Post(ask, object{"login": phone}, nil)
		w.site.NextCode(phone)
	}
	refusal := w.stranger.Refused(http.StatusTooManyRequests, post, ask, object{"login": victim.Phone})
	for _, body := range []object{{"login": "nobody"}, {"login": victim.Phone, "device": me.Device}, {"login": victim.Phone, "device": "invented"}} {
		w.Equal("the refusal", w.stranger.Refused(http.StatusTooManyRequests, post, ask, body).Message, refusal.Message)
	}
	w.Await("the alarm", func() bool {
		for line := range strings.Lines(w.Do(get, "/metrics", "", nil).Body) {
			if strings.Contains(line, `alarm="codes_throttled"`) && strings.HasSuffix(line, " 1\n") {
				return true
			}
		}
		return false
	})
	w.Contains(w.Page(w.national, "/console/portal").Text(), "only signed-in customers and known devices")

	victim.Code(portal.ForTransfer)
	w.stranger.Post(ask, object{"login": me.Phone, "device": me.Device}, nil)
	w.signIn(object{"login": me.Phone, "code": w.site.NextCode(me.Phone)})
	browser := w.site.With("")
	browser.Device = device.Value
	w.Equal("the page", browser.SubmitPage("/my/sign-in/code", "login", me.Phone).Status, http.StatusOK)
	w.site.NextCode(me.Phone)
	w.stranger.Refused(http.StatusTooManyRequests, post, ask, object{"login": me.Phone, "device": me.Device}) // the whole budget
}
