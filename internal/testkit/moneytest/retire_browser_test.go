package moneytest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/internal/web/webtest"
)

// takeOverSample takes over an invented branch, by the steps of docs/admin/migration.md.
func (s *sandbox) takeOverSample() {
	file := s.t.TempDir() + "/lake.zip"
	run := func(line string) {
		if out, err := s.program(strings.Fields(line)...).CombinedOutput(); err != nil {
			s.t.Fatalf("meridian %s: %v\n%s", line, err, out)
		}
	}
	run("branch sample --system package --subscribers 200 --clean --nas 127.0.0.1 --zone " + zone + " --out " + file)
	for _, step := range []string{"create lake --name Lakeside", "upload lake " + file, "map lake --grandfather",
		"check lake",
		"dry-run lake", "parallel lake", "wave lake --group pilot", "wave lake --rest"} {
		run("ctl branch " + step + " --dir " + s.dir)
	}
	s.settle()
}

// TestTheSampleBranchsPlansAreRetiredInTheConsole follows docs/office/retiring-plans.md.
func TestTheSampleBranchsPlansAreRetiredInTheConsole(t *testing.T) {
	t.Parallel()
	const password = "a long enough password"
	s := newSandbox(t, time.Now().In(berlin()).Add(time.Hour))
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	s.post("/v1/billing/settings", object{"scheduled": true, "outlier_factor": 0})
	for speed, price := range map[int]string{30: "15.90", 100: "24.90", 1000: "39.90"} {
		file := speedPlan(fmt.Sprint("home-", speed), speed, price+", "+calendarMonth, setUpCharge)
		s.post("/v1/offerings", strings.NewReplacer("up: 5", fmt.Sprint("up: ", speed), "name: home-",
			"name: Home ").Replace(file))
	}
	s.takeOverSample()
	s.post("/v1/users", object{"login": "olga", "role": "admin"})
	s.post("/v1/users/olga/sign-in/password", object{"password": password})
	c := &customer{client: s.client(), site: s, t: t}
	early := c.forecast(forecasts, object{"plans": c.plansInUse(), "fee_change": "1",
		"day": time.Now().AddDate(0, 0, 5).Format(time.DateOnly)})
	days := map[int]int{}
	for _, row := range c.forecastRows(early.ID) {
		days[row.At.Day()]++
	}
	c.want(fmt.Sprint("most renew on the old system's day ", days), days[1] > 150, "true")
	s.post("/v1/clock/simulation", object{"enabled": true, "late_percent": 0, "never_percent": 0, "sessions_per_month": 1})
	s.advance(object{"by": "32days"}) // the metered plan needs a month of usage
	b := webtest.New(t, c.url)
	click := func(labels ...string) {
		for _, label := range labels {
			b.Click(label)
		}
	}
	await := func(text string) { s.await(text, func() bool { return strings.Contains(b.Text(), text) }) }
	b.Open("/console/sign-in")
	b.Fill("Login", "olga")
	b.Fill("Password", password)
	click("Sign in", "Catalog", "Forecasts", "Retire plans", "Lakeside")
	b.Check("retire-form")
	b.Fill("Highest rise of a bill", "")
	click("Make the forecast")
	await("Plans in use")
	page := b.Path()
	b.Check("retire-forecast")
	click("All services")
	b.Check("retire-services")
	b.Open(b.Eval(`document.querySelector('a[href*="overrule"]').getAttribute("href")`))
	b.Tick("Home 1000", true)
	click("Save")
	b.See("Decided by staff")
	b.Open(page)
	click("Preview the wave")
	await("Start the change")
	b.Check("retire-wave")
	click("Start the change")
	var open struct{ Items []struct{ ID string } }
	c.get("/v1/approvals", &open)
	c.want("requests for approval", len(open.Items), "1")
	s.post("/v1/proposals/decide", object{"id": open.Items[0].ID, "outcome": "approved"})
	s.advance(object{"by": "102days"})
	b.Open(page)
	b.See("On the new plan", "As forecast:")
	b.Check("retire-result")
	var result planForecast
	c.get(strings.Replace(page, "/console", "/v1", 1), &result)
	c.want(fmt.Sprint("most are invoiced as forecast ", result), result.Results[0].Equal > 150, "true")
	click("Catalog", "Forecasts", "Try another price")
	b.Tick("Home 30", true)
	b.Fill("Change the fees by", "5")
	click("Make the forecast")
	await("Services compared")
	b.Check("what-if")
	c.want("the plans that are offered", c.plansInUse(), "[home-100 home-1000 home-30]")
	s.verify()
}
