package suite_test

import (
	"fmt"
	"strings"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/testkit"
)

func passwords(w portalWorld) {
	anna := w.Subscriber("Anna", "anna", "north", "")
	w.Post("/v1/customers/change", object{"customer": anna.Customer, "phones": []string{"+4915112345678"}, "emails": []string{"anna@example.com"}}, nil)
	for _, guess := range []string{"secret", ""} { // the RADIUS password, and none
		w.stranger.Refused(400, post, "/my/api/sign-in", object{"login": "anna", "password": guess})
	}
	other, me := w.site.SignIn(anna.Customer), w.site.SignIn(anna.Customer)
	w.Equal("a short password", me.Refused(400, post, "/my/api/password", object{"password": "short"}).Field, "password")
	for range 2 {
		w.Equal("the first password", me.Do(post, "/my/api/password", "k", object{"password": password}).Status, 201)
	}
	w.Equal("the key with another body", me.Do(post, "/my/api/password", "k", object{"password": password + "!"}).Status, 409)
	other.Refused(401, get, "/my/api/me", nil)

	var record records.Customer
	w.Await("the account has a number", func() bool {
		w.Get("/v1/customers/"+anna.Customer, &record)
		return record.Accounts[0].Number != ""
	})
	for _, login := range []string{"anna", " Anna@Example.com", "0151 1234-5678", record.Accounts[0].Number} {
		var got portal.Me
		w.signIn(object{"login": login, "password": password}).Get("/my/api/me", &got)
		w.Equal(login, got.Customer, anna.Customer)
	}
	w.Equal("a change without the old one", me.Refused(400, post, "/my/api/password", object{"password": password + "!"}).Field, "current")
	me.Post("/my/api/password", object{"current": password, "password": password + "!"}, nil)
	w.stranger.Refused(400, post, "/my/api/sign-in", object{"login": "anna", "password": password})
	me.Post("/my/api/sign-out", nil, nil)
	me.Refused(401, get, "/my/api/me", nil)
	w.Equal("sign-ins and changes", w.sql(`SELECT sum(sign_ins)::TEXT || ' ' || sum(changes)::TEXT FROM portal_activity
		WHERE customer = $1`, anna.Customer), "6 2")
	w.Contains(w.auditLog(), "customer "+anna.Customer, "POST /my/api/password")

	for next, want := range map[string]string{"/my/more": "/my/more", "//example.com/my/": "/my/", "/my/../console/": "/my/"} {
		page := w.stranger.SubmitPage("/my/sign-in?next="+next, "login", "anna", "password", password+"!")
		w.Equal(next, page.Header.Get("Location"), want)
		w.Contains(page.Header.Get("Set-Cookie"), "Path=/my/", "HttpOnly", "SameSite=Lax")
	}
}

func signInCodes(w portalWorld) {
	id, me := w.person("Boris")
	unknown := w.stranger.Do(post, "/my/api/sign-in/code", "", object{"login": "+4915100000000"})
	ask := func() object {
		w.Equal("the response for a customer", w.stranger.Do(post, "/my/api/sign-in/code", "", object{"login": me.Phone}), unknown)
		return object{"login": me.Phone, "code": w.site.NextCode(me.Phone)}
	}
	used := ask()
	w.signIn(used)
	w.stranger.Refused(400, post, "/my/api/sign-in", used)
	late := ask()
	w.Pass(11 * time.Minute)
	w.stranger.Refused(400, post, "/my/api/sign-in", late)
	w.Equal("messages in the log", w.sql(`SELECT count(*)::TEXT FROM notifications WHERE customer = $1`, id), "0")
	w.Pass(5 * time.Minute)
	me.Refused(400, post, "/my/api/password", object{"password": password}) // the session's code is no longer fresh
}

func throttled(w portalWorld) {
	_, me := w.person("Clara")
	me.Post("/my/api/password", object{"password": password}, nil)
	try := func(login, password string) object { return object{"login": login, "password": password} }
	for range 5 {
		w.Equal("the refusal of a customer", w.stranger.Refused(400, post, "/my/api/sign-in", try(me.Phone, "wrong")),
			w.stranger.Refused(400, post, "/my/api/sign-in", try("nobody", "wrong")))
	}
	w.stranger.Refused(429, post, "/my/api/sign-in", try("nobody", password))
	w.stranger.Refused(429, post, "/my/api/sign-in", try("0"+me.Phone[3:], password))
	w.Contains(w.stranger.SubmitPage("/my/sign-in?lang=ru", "login", me.Phone, "password", password).Text(), "Повторите через")
	w.Pass(16 * time.Minute)
	w.signIn(try(me.Phone, password))
}

func caps(w portalWorld) {
	_, dora := w.person("Dora")
	_, emil := w.person("Emil")
	elsewhere := testkit.NewClient(w.T, testkit.Serve(w.T, w.Config).URL, emil.Token)
	w.Pass(61 * time.Minute)
	w.Post("/v1/portal", object{"codes_per_number": 2, "codes_per_hour": 3}, nil)
	defer w.Post("/v1/portal", object{"codes_per_hour": 1000}, nil)
	to := func(phone string) object { return object{"purpose": "new_contact", "contact": phone} }
	dora.Post("/my/api/codes", to("+4917011111111"), nil)
	dora.Post("/my/api/codes", to("+4917011111111"), nil)
	elsewhere.Refused(429, post, "/my/api/codes", to("0170 11111111")) // the number's cap
	dora.Refused(429, post, "/my/api/codes", to("+4917022222222"))     // the customer's
	elsewhere.Post("/my/api/codes", to("+4917022222222"), nil)
	emil.Refused(429, post, "/my/api/codes", to("+4917033333333")) // the installation's
	w.Contains(w.Page(w.User("watcher", access.Admin), "/console/portal").Text(), "The hourly cap is reached")
	w.Pass(61 * time.Minute)
	emil.Post("/my/api/codes", to("+4917033333333"), nil)
}

func expiry(w portalWorld) {
	_, remembered := w.person("Fatima")
	remembered.Post("/my/api/password", object{"password": password}, nil)
	with := object{"login": remembered.Phone, "password": password}
	idle, busy := w.signIn(with), w.signIn(with)
	for i := range 14 {
		w.Pass(50 * time.Minute)
		if busy.Get("/my/api/me", nil); i == 1 {
			idle.Refused(401, get, "/my/api/me", nil)
		}
	}
	w.Pass(30 * time.Minute)
	busy.Refused(401, get, "/my/api/me", nil)
	remembered.Get("/my/api/me", nil)
	w.Pass(30 * 24 * time.Hour)
	remembered.Refused(401, get, "/my/api/me", nil)
}

func accessCode(w portalWorld) {
	id, agent := w.customer(object{"kind": "individual", "name": "Gleb", "emails": []string{"gleb@example.com"}}), w.User("helper", access.Agent)
	route := "/v1/customers/" + id + "/portal"
	issue := func() object {
		var code portal.AccessCode
		agent.Post(route+"/access-code", nil, &code)
		w.Equal("the code is in the audit log", strings.Contains(w.auditLog(), code.Code), false)
		return object{"login": "gleb@example.com", "code": code.Code}
	}
	w.Contains(w.SubmitPage(agent, "/console/customers/"+id+"/self-care", "do", "code").Text(), "Works once", "No working contact")
	worn := issue()
	for i := range 5 {
		w.stranger.Refused(400, post, "/my/api/sign-in", object{"login": "gleb@example.com", "code": fmt.Sprintf("%012d", i)})
	}
	w.Pass(16 * time.Minute)
	w.stranger.Refused(400, post, "/my/api/sign-in", worn)

	for _, end := range []string{route + "/reset", "/v1/customers/" + id + "/erase"} {
		me := w.signIn(issue())
		me.Post("/my/api/password", object{"password": password}, nil)
		w.Post(end, nil, nil)
		me.Refused(401, get, "/my/api/me", nil)
		w.stranger.Refused(400, post, "/my/api/sign-in", object{"login": "gleb@example.com", "password": password})
	}
	agent.Refused(409, post, route+"/access-code", nil)
	w.Equal("activity after erasure", w.sql(`SELECT count(*)::TEXT FROM portal_activity WHERE customer = $1`, id), "0")
}
