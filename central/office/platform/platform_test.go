package platform_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/office/db"
	"meridian/central/office/jobs"
	"meridian/central/office/officetest"
	"meridian/central/office/platform"
)

func TestMain(m *testing.M) { officetest.Main(m) }

// history pages through a customer's events, oldest first.
func history(c *officetest.Centre, customer string) (all []platform.CustomerEvent) {
	for after := ""; ; {
		var page api.List[platform.CustomerEvent]
		c.Get("/v1/customers/"+customer+"/events?limit=3&after="+after, &page)
		all = append(all, page.Items...)
		if after = page.Next; after == "" {
			slices.Reverse(all)
			return all
		}
	}
}

func kinds(list []platform.CustomerEvent) string {
	return strings.Join(db.Column(list, func(e platform.CustomerEvent) string { return e.Kind }), " ")
}

func TestTheCoreWritesACustomersEvents(t *testing.T) {
	c := officetest.Start(t)
	s := c.Subscriber("Anna Petrova", "apetrova", "north", "25.00")
	c.Post("/v1/orders", map[string]string{"subscription": s.Subscription, "action": "bar", "reason": "Anna asked for it"}, nil)
	c.Post("/v1/chargebacks", map[string]string{"payment": s.Payment, "amount": "5.00", "reason": "Anna's bank"}, nil)
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/chargebacks", map[string]string{"payment": s.Payment, "amount": "99.00", "reason": "too much"})

	got := history(c, s.Customer)
	if want := "customer.created account.opened subscription.created payment.received order.placed payment.reversed"; kinds(got) != want {
		t.Fatalf("events: %s\nwant:   %s", kinds(got), want)
	}
	if e := got[5]; e.Actor != "admin" || e.Amount != "5.00" || e.Currency != "EUR" || e.Account != s.Account || e.Data["payment"] != s.Payment {
		t.Errorf("the reversal: %+v", e)
	}
	if body := c.Do(http.MethodGet, "/v1/customers/"+s.Customer+"/events", "", nil).Body; strings.Contains(body, "Anna") || strings.Contains(body, "apetrova") {
		t.Errorf("events hold personal data: %s", body)
	}
	c.Refused(http.StatusNotFound, http.MethodGet, "/v1/customers/nobody/events", nil)
}

func TestJobRoutes(t *testing.T) {
	c := officetest.Start(t)
	var list api.List[jobs.Job]
	officetest.Eventually(t, "the daily purge is done", func() bool {
		c.Get("/v1/jobs?state=done&kind=jobs.purge", &list)
		return len(list.Items) > 0
	})
	var job jobs.Job
	c.Get("/v1/jobs/"+list.Items[0].ID, &job)
	if job.State != jobs.Done || job.FinishedAt == nil || job.CanCancel || job.CanRetry {
		t.Errorf("job: %+v", job)
	}
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/jobs/"+job.ID+"/cancel", "{}")
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/jobs/"+job.ID+"/retry", "{}")
	c.Refused(http.StatusNotFound, http.MethodGet, "/v1/jobs/none", nil)
	c.Refused(http.StatusBadRequest, http.MethodGet, "/v1/jobs?state=lost", nil)
}
