package suite_test

import (
	"strings"
	"testing"

	"meridian/central"
	"meridian/central/office/customers/records"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/testkit/portaltest"
)

const password = "seven green kettles"

type portalWorld struct{ *world }

func startPortal(t *testing.T) portalWorld {
	return portalWorld{start(t, func(cfg *central.Config) {
		cfg.Portal.Listen = "127.0.0.1:0"
		cfg.Outside.PublicURL, cfg.Outside.TestGateway = "http://127.0.0.1", true
	})}
}

func TestSelfCare(t *testing.T) {
	t.Parallel()
	w := startPortal(t)
	for _, part := range []struct {
		name string
		test func(portalWorld)
	}{
		{"passwords", passwords}, {"sign-in codes", signInCodes}, {"throttle", throttled}, {"caps", caps}, {"expiry", expiry},
		{"caps by purpose and day", capsByPurpose}, {"limits of a network", networkLimits}, {"wrong passwords", wrongPasswords},
		{"access code and erasure", accessCode}, {"view", view}, {"own listener", ownListener}, {"branding", branding},
	} {
		w.run(t, part.name, func() { part.test(w) })
	}
}

func (w portalWorld) customer(fields object) string {
	w.T.Helper()
	var out records.Record
	w.Post("/v1/customers", fields, &out)
	return out.ID
}

// person creates a customer and signs them in by code.
func (w portalWorld) person(name string) (string, *portaltest.Client) {
	w.T.Helper()
	id := w.customer(object{"kind": "individual", "name": name})
	return id, w.site.SignIn(id)
}

func (w portalWorld) signIn(fields object) *portaltest.Client {
	w.T.Helper()
	var s portal.Session
	w.stranger.Post("/my/api/sign-in", fields, &s)
	return w.site.With(s.Token)
}

// sql returns the rows of a statement with one column of text, joined by spaces.
func (w portalWorld) sql(statement string, args ...any) string {
	w.T.Helper()
	return strings.Join(w.Texts(statement, args...), " ")
}
