package suite_test

import (
	"fmt"
	"time"

	"meridian/central/office/selfcare/portal"
)

func capsByPurpose(w portalWorld) {
	_, me := w.person("Hana")
	_, other := w.person("Igor")
	w.Pass(25 * time.Hour)
	w.Post("/v1/portal", object{"codes_per_number": 1}, nil)
	w.stranger.Post("/my/api/sign-in/code", object{"login": me.Phone}, nil)
	w.site.NextCode(me.Phone)
	w.stranger.Refused(429, post, "/my/api/sign-in/code", object{"login": me.Phone})
	other.ContactCode(me.Phone)

	for range 4 {
		me.Code(portal.ForTransfer)
		me.Refused(429, post, "/my/api/codes", object{"purpose": "transfer"})
		w.Pass(61 * time.Minute)
	}
	me.Refused(429, post, "/my/api/codes", object{"purpose": "transfer"}) // the day's cap
	w.Pass(20 * time.Hour)
	me.Code(portal.ForTransfer)
}

func networkLimits(w portalWorld) {
	w.Pass(61 * time.Minute)
	defer w.Pass(61 * time.Minute)
	for i := range 60 {
		w.stranger.Post("/my/api/sign-in/code", object{"login": fmt.Sprint("nobody", i)}, nil)
	}
	w.stranger.Refused(429, post, "/my/api/sign-in/code", object{"login": "somebody"})
	for i := range 100 {
		w.stranger.Refused(400, post, "/my/api/sign-in", object{"login": fmt.Sprint("nobody", i), "code": "1"})
	}
	w.stranger.Refused(429, post, "/my/api/sign-in", object{"login": "somebody", "code": "1"})
}

// wrongPasswords spreads its tries over logins and windows, to stay under the limit for one login.
func wrongPasswords(w portalWorld) {
	logins := []string{"jon@example.com", "jon@example.net", "jon@example.org"}
	id := w.customer(object{"kind": "individual", "name": "Jon", "emails": logins})
	me := w.site.SignIn(id)
	me.Post("/my/api/password", object{"password": password}, nil)
	right := object{"login": me.Phone, "password": password}
	for i := range 29 {
		if i == 15 {
			w.Pass(16 * time.Minute)
		}
		w.stranger.Refused(400, post, "/my/api/sign-in", object{"login": logins[i%3], "password": "wrong"})
	}
	w.signIn(right)
	last := w.stranger.Refused(400, post, "/my/api/sign-in", object{"login": me.Phone, "password": "wrong"})
	w.Equal("the right password after 30 wrong ones", w.stranger.Refused(400, post, "/my/api/sign-in", right), last)
	w.site.SignIn(id)
	w.Pass(45 * time.Minute)
	w.signIn(right)
}
