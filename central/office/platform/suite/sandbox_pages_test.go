package suite_test

import (
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/core/access"
	"meridian/central/office/testkit"
	"meridian/internal/process/clockfile"
	"meridian/internal/web/webtest"
)

//meridian:deep
//meridian:norace
func TestSandboxIsAdvancedFromItsBanner(t *testing.T) {
	path := filepath.Join(t.TempDir(), "clock")
	testkit.Must(t, clockfile.Create(path, time.Date(2041, 1, 15, 12, 0, 0, 0, time.UTC)))
	clock, err := clockfile.Open(path)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, clock.Close()) })
	w := testkit.Start(t, func(c *central.Config) { c.Sandbox = clock })

	const password = "seven quiet lanterns rehearse"
	w.Post("/v1/users/admin/sign-in/password", map[string]string{"password": password}, nil)
	b := webtest.New(t, w.URL)
	b.Open("/console/")
	b.See("Sandbox", "15 Jan 2041")
	b.Screenshot("sandbox-sign-in")
	b.Fill("Login", "admin")
	b.Fill("Password", password)
	w.Post("/v1/clock/demo", `{"stage":"history","from":"2041-01-01T00:00:00Z","to":"2041-02-01T00:00:00Z"}`, nil)
	b.Click("Sign in")
	b.See("Simulated date: 15 Jan 2041")
	b.Check("demo-history")
	b.Open("/console/customers/new")
	b.Fill("Name", "Too Early")
	b.Click("Create customer")
	w.Equal("customers created during the demo's history", w.Number(`SELECT count(*) FROM customers`), 0)
	w.Post("/v1/clock/demo", `{"stage":"ready"}`, nil)
	b.Open("/console/")
	b.See("Take the tour")
	b.Click("Advance the clock")
	b.Click("By a day")
	b.See("The advance is done", "16 Jan 2041") // and the session has outlived its day
	b.Open("/console/sandbox")
	b.Click("Invent payments and usage")
	b.See("Payments and usage are invented")
	b.Click("Invent nothing")
	b.Fill("To the start of the day", "2041-01-10")
	b.Click("Advance")
	b.See("The clock only moves forward")
	b.Fill("To the start of the day", "2044-01-10")
	b.Click("Advance")
	b.See("The clock is advancing")
	b.Screenshot("sandbox-advancing")
	b.Click("Stop")
	b.See("The advance was stopped before its end")
	b.Open("/console/sandbox")
	b.Check("sandbox")

	for _, page := range []string{"/my/sign-in", "/public/pay/unknown"} {
		b.Open(page)
		b.See("Nothing is really charged or sent.")
	}

	agent := w.User("agent", access.Agent)
	w.Lacks(w.Page(agent, "/console/sandbox").Text(), "By a day")
	w.Equal("an agent's advance", w.SubmitPage(agent, "/console/sandbox?by=1day").Status, http.StatusForbidden)
}
