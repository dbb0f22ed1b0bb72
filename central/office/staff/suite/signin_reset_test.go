package suite_test

import (
	"net/http"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/staff/signin"
	"meridian/central/office/testkit"
)

func TestAResetEndsWhatAThiefHasIssued(t *testing.T) {
	w := startSignIn(t)
	customer := w.Subscriber("Anna", "anna", "north", "").Customer
	w.User("colleague", access.Agent)
	victim := w.User("victim", access.Admin)
	program := w.clerk("program")
	w.Post("/v1/users/victim/sign-in/password", object{"password": password}, nil)

	var made struct{ Token string }
	victim.Post("/v1/users/victim/token", nil, &made)
	thief := testkit.NewClient(t, w.URL, made.Token)
	var link signin.Link
	thief.Post("/v1/users/colleague/sign-in/link", nil, &link)
	for _, action := range []string{"access-code", "view"} {
		thief.Post("/v1/customers/"+customer+"/portal/"+action, nil, nil)
	}
	issued := func() int64 {
		return w.Number(`SELECT (SELECT count(*) FROM portal_codes) + (SELECT count(*) FROM portal_sessions)`)
	}
	w.Equal("codes and views before the reset", issued(), 2)

	for _, login := range []string{"victim", "program"} {
		w.Post("/v1/users/"+login+"/sign-in/reset", object{"password": true}, nil)
	}
	thief.Refused(http.StatusUnauthorized, get, "/v1/me", nil)
	w.visitor(home).get(link.Path).is(http.StatusNotFound, "/console/set-password")
	w.Equal("codes and views after the reset", issued(), 0)
	program.Get("/v1/me", nil) // an admin has issued this token
}
