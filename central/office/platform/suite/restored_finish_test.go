package suite_test

import (
	"net/http"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/billing/entities"
	"meridian/central/office/kit/hold"
	"meridian/central/office/testkit"
)

// restoreWithoutAPayment has a region hold 97.00 that the books lack. A new payment has covered all of it since.
func restoreWithoutAPayment(c *testkit.World) {
	anna := c.Subscriber("Anna", "anna", "north", "")
	c.Exec(`INSERT INTO claims (bucket, id, account, unit, kind, payment, amount, served, at_us, reason)
		VALUES ($1, 'excess-1', $2, 'EUR', 'restore_excess', '', 97000000, 97000000, 1, '')`, anna.Account+"/cash", anna.Account)
	c.Exec(`INSERT INTO restore_findings (region, kind, subject, detail, at_us) VALUES ('north', 'excess', $1, '', 1)`, anna.Account)
	c.Restored()
	c.Tx(entities.HoldSeries)
}

func TestOnePageEndsARecovery(t *testing.T) {
	t.Parallel()
	const page = "/console/recovery"
	c := testkit.Start(t)
	admin := c.User("boss", access.Admin)
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/recovery/finish", `{"no_other_documents":true}`)

	restoreWithoutAPayment(c)
	c.Contains(c.Page(admin, page).Text(), "Missing from the books", "97.00", "Release everything")
	c.Contains(c.Do(http.MethodGet, "/v1/recovery/findings", "", nil).Body, `"missing":"97.00"`, `"remaining":"0.00"`)

	// Nothing is released while a series is left open.
	c.Contains(c.SubmitPage(admin, page, "last-default-invoice", "7").Text(), "still wait for confirmation")
	c.Want("0 0", c.Waiting("payouts"), c.Number(`SELECT max(last_number) FROM number_series`))

	done := c.SubmitPage(admin, page, "last-default-invoice", "7", "no_other_documents", "true", "discard", "true")
	c.Equal("the status", done.Status, http.StatusSeeOther)
	for _, name := range hold.Names() {
		c.Equal(string(name), c.Waiting(string(name)), int64(-1))
	}
	c.Want("7 0", c.Number(`SELECT sum(last_number)::INT8 FROM number_series`), c.Number(`SELECT count(*) FROM restore_findings WHERE NOT reviewed`))
	c.Lacks(c.Do(http.MethodGet, "/v1/number-series", "", nil).Body, `"unconfirmed":true`)
}

func TestASecondLossyFailoverOnOneDayHoldsAgain(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	for n, position := range []string{"0/1", "0/2"} {
		c.Exec(`INSERT INTO restore_findings (region, kind, subject, detail, at_us) VALUES ('', 'failover', $1, '', $2)`, position, c.Now().UnixMicro())
		c.Await("the holds begin", func() bool {
			return c.Number(`SELECT count(*) FROM audit_log WHERE action = 'restore noticed'`) == int64(n+1)
		})
		c.Want("0", c.Waiting("payouts"))
		c.Post("/v1/recovery/finish", `{"no_other_documents":true}`, nil)
		c.Want("-1", c.Waiting("payouts"))
	}
}
