package moneytest

import (
	"testing"
	"time"

	"meridian/internal/web/webtest"
)

// launchDailyDebt has a marketer make a plan of 310.00 a month that is taken daily, and into debt.
func (s *sandbox) launchDailyDebt() {
	const password = "a long enough password"
	s.post("/v1/users", object{"login": "mona", "role": "marketer"})
	s.post("/v1/users/mona/sign-in/password", object{"password": password})
	b := webtest.New(s.t, s.client().url)
	b.Open("/console/sign-in")
	b.Fill("Login", "mona")
	b.Fill("Password", password)
	b.Click("Sign in")
	b.Open("/console/catalog")
	b.Click("New plan")
	b.Click("Home 100")
	b.Fill("Name", "Daily")
	b.Fill("Fee", "310")
	b.Fill("Period", "a month, taken daily")
	b.Fill("If a prepaid balance lacks a fee", "Every fee is charged into debt")
	b.Click("Update the preview")
	b.See("A share is charged at each midnight")
	b.Check("plan-form-daily")
	b.Click("Continue to launch")
	b.See("310.00 EUR a month, taken daily", "Every fee is charged into debt")
	b.Check("launch-daily")
	b.Click("Publish")
}

func TestADailyPlanGoesIntoDebtAndOutlastsItsRegion(t *testing.T) {
	t.Parallel()
	start := time.Date(2028, time.September, 1, 10, 0, 0, 0, time.UTC)
	w := &world{sandbox: newSandbox(t, start), regions: 1, now: start}
	w.connectThroughRelay()
	w.post("/v1/billing/tax/default", object{"country": "DE", "percent": "0", "code": "STD", "scheduled": false})
	w.post("/v1/nas", object{"id": "nas", "region": mainRegion, "address": w.host, "vendor": "generic", "secret": forecastSecret})
	w.launchDailyDebt()
	c := w.prepaidWith("ann", "daily", "25.00")
	now := func() []any { return []any{c.state(), c.balance("ann"), w.admits("ann", "secret")} }
	c.want("on the first day", now(), "[[{active}] 14.67 true]")
	revenue, _ := c.reportRows("/v1/reports/recurring-revenue?from=2028-09-01&through=2028-09-01&by=offering")
	c.want("recurring revenue", revenue[0].Closing, "310.00")

	w.setCut(true)
	w.moveTo(start.AddDate(0, 0, 2))
	w.await("the offline region to refuse the login", func() bool { return !w.admits("ann", "secret") })
	w.setCut(false)
	w.moveTo(start.AddDate(0, 0, 2).Add(time.Hour))
	c.want("after three days", now(), "[[{unpaid}] -6.00 false]")
	state, toPay := c.shownState()
	c.want("the customer page", []any{state, toPay}, "[unpaid 6.00]")

	w.setCut(true)
	w.loseRegion()
	w.moveTo(start.AddDate(0, 0, 5))
	c.want("after six days, in a new epoch", now(), "[[{unpaid}] -37.00 false]")
	c.pay("36.99", "")
	w.settle()
	c.want("a cent short", now(), "[[{unpaid}] -0.01 false]")
	c.pay("0.01", "")
	w.settle()
	c.want("at zero", now(), "[[{active}] 0.00 true]")
	w.verify()
	w.wantNoWrongFees()
}
