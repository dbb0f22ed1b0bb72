package suite_test

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/support/webhooks"
	"meridian/central/office/testkit"
)

func TestEventsAreDelivered(t *testing.T) {
	t.Parallel()
	w := startStill(t, time.Now(), allowLoopback)
	c := w.Centre
	s := c.Subscriber("Anna", "anna", "north", "")
	dead := listen(t, c, "dead", hang)
	crm := listen(t, c, "<script>crm", http.StatusOK, "payment.*")
	for i := range 10 {
		c.Post("/v1/customers", body{"kind": "company", "name": fmt.Sprint("Company ", i)}, nil)
	}
	dead.await(t, 1)
	c.Post("/v1/deposits", body{"account": s.Account, "amount": "12.50", "method": "bank"}, nil)
	m := crm.await(t, 1)[0]
	if d := m.Data; m.Type != "payment.received" || d.Amount != "12.50" || d.Currency != "EUR" || d.Customer != s.Customer || d.Account != s.Account ||
		d.Details["method"] != "bank" || !m.signedWith(crm.Secret) || m.signedWith(dead.Secret) {
		t.Errorf("received %s with %v", m.body, m.header)
	}
	testkit.Eventually(t, "the delivery is logged", func() bool { return len(deliveries(c, crm, "state=delivered")) == 1 })
	if all, waiting := deliveries(c, crm, ""), deliveries(c, dead, "state=pending&type=customer.created"); len(all) != 1 || len(waiting) != 10 {
		t.Errorf("the filtered endpoint has %d deliveries, and the dead one %d", len(all), len(waiting))
	}

	var rotated webhooks.WebhookEndpoint
	c.Post(crm.path+"/secret", body{}, &rotated)
	c.Post(crm.path+"/deliveries/"+m.id()+"/replay", body{}, nil)
	if again := crm.await(t, 2)[1]; again.id() != m.id() || string(again.body) != string(m.body) ||
		!again.signedWith(crm.Secret) || !again.signedWith(rotated.Secret) {
		t.Errorf("the replay is %s with %v", again.body, again.header)
	}
	testkit.Eventually(t, "the replay is logged", func() bool { return len(deliveries(c, crm, "state=delivered")) == 1 })
	w.Pass(25 * time.Hour)
	c.Post(crm.path+"/test", body{}, nil)
	if test := crm.await(t, 3)[2]; test.Type != webhooks.TestType || test.signedWith(crm.Secret) || !test.signedWith(rotated.Secret) {
		t.Errorf("a day after the new secret: %s with %v", test.body, test.header)
	}

	audit := c.Do(http.MethodGet, "/v1/audit?limit=500", "", nil).Body
	first, repeated := c.Do(http.MethodPost, crm.path+"/secret", "once", body{}).Body, c.Do(http.MethodPost, crm.path+"/secret", "once", body{}).Body
	if shown := audit + repeated + c.Do(http.MethodGet, "/v1/webhooks", "", nil).Body; !strings.Contains(first, "whsec_") ||
		strings.Contains(shown, "whsec_") ||
		!strings.Contains(audit, "webhook/"+crm.ID) || strings.Contains(audit, "hidden") {
		t.Errorf("a secret is not shown exactly once: %s, then %s", first, shown)
	}
	for field, in := range map[string]body{
		"name": {"name": " ", "url": crm.URL}, "url": {"name": "a", "url": "crm"},
		"events": {"name": "a", "url": crm.URL, "events": []string{"payment.recieved"}},
	} {
		if got := c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/webhooks", in); got.Field != field {
			t.Errorf("a bad %s: %+v", field, got)
		}
	}
	c.Refused(http.StatusNotFound, http.MethodPost, "/v1/webhooks/unknown/test", body{})
	checkWebhookPages(t, c, crm, m.id())

	w.Pass(32 * 24 * time.Hour)
	testkit.Eventually(t, "old deliveries are purged", func() bool { return len(deliveries(c, crm, "type=payment.received")) == 0 })
}

func checkWebhookPages(t *testing.T, c *testkit.Centre, crm *receiver, delivery string) {
	admin, page := c.User("ada", access.Admin), "/console/webhooks/"+crm.ID
	for path, want := range map[string]string{
		"/console/webhooks": "<script>crm", "/console/webhooks/new": "invoice.paid", page: "HTTP 200", page + "/edit": "payment.*",
		page + "/secret": "both secrets", page + "/delete": "never sent", page + "/deliveries/" + delivery: `"amount": "12.50"`,
	} {
		if got := c.Page(admin, path); got.Status != http.StatusOK || !strings.Contains(got.Text(), want) || strings.Contains(got.Body, "<script>crm") {
			t.Errorf("%s: status %d without %q: %s", path, got.Status, want, got.Text())
		}
	}
	made := c.SubmitPage(admin, "/console/webhooks/new", "name", "desk", "url", crm.URL, "events", "invoice.paid")
	link := regexp.MustCompile(`href="(/console/webhooks/[^"?]+)"`).FindStringSubmatch(made.Body)
	if link == nil || !strings.Contains(made.Text(), "whsec_") {
		t.Fatalf("a new endpoint: %s", made.Text())
	}
	if got := c.SubmitPage(admin, link[1]+"/secret", "_step", "confirm"); !strings.Contains(got.Text(), "whsec_") {
		t.Errorf("a new secret: %s", got.Text())
	}
	for _, path := range []string{page + "/edit", page + "/test", page + "/replay", page + "/deliveries/" + delivery + "/replay", link[1] + "/delete"} {
		if got := c.SubmitPage(admin, path, "_step", "confirm", "name", "renamed", "url", crm.URL, "paused", "true"); got.Status != http.StatusSeeOther {
			t.Errorf("%s: status %d: %s", path, got.Status, got.Text())
		}
	}
	if got := c.Page(admin, "/console/webhooks").Text(); !strings.Contains(got, "renamed") ||
		!strings.Contains(got, "Paused") || strings.Contains(got, "invoice.paid") {
		t.Errorf("after the changes: %s", got)
	}
}

func TestFailuresAreRetriedAndReplayed(t *testing.T) {
	t.Parallel()
	w := startStill(t, time.Now(), allowLoopback)
	c := w.Centre
	r := listen(t, c, "crm", http.StatusServiceUnavailable)
	c.Post(r.path+"/test", body{}, nil)
	var d webhooks.WebhookDelivery
	var waits []string
	for attempt := int64(1); d.State != webhooks.Failed; attempt++ {
		testkit.Eventually(t, "the attempt is logged", func() bool { d = deliveries(c, r, "")[0]; return d.Attempts == attempt })
		if d.NextAt != nil {
			wait := d.NextAt.Sub(c.Env.Now())
			waits = append(waits, wait.String())
			w.Pass(wait)
			c.Post(r.path, r.WebhookSettings, nil) // wakes the sender
		}
	}
	if got := strings.Join(waits, " "); got != "5s 5m0s 30m0s 2h0m0s 5h0m0s 10h0m0s 14h0m0s 20h0m0s 24h0m0s" ||
		d.Status != 503 || d.Response != "<script>reply" {
		t.Errorf("waited %s for %+v", got, d)
	}

	r.status.Store(http.StatusGone)
	w.Pass(time.Minute)
	var replay webhooks.WebhookReplay
	if c.Post(r.path+"/replay", body{}, &replay); replay.Queued != 1 {
		t.Errorf("replayed %+v", replay)
	}
	testkit.Eventually(t, "410 pauses the endpoint", func() bool {
		var e webhooks.WebhookEndpoint
		c.Get(r.path, &e)
		return e.Paused && e.Pending == 1 && strings.Contains(e.Error, "410")
	})
	c.Post("/v1/customers", body{"kind": "company", "name": "While paused"}, nil)
	r.status.Store(http.StatusOK)
	w.Pass(time.Minute)
	c.Post(r.path, r.WebhookSettings, nil)
	testkit.Eventually(t, "both are delivered", func() bool { return len(deliveries(c, r, "state=delivered")) == 2 })
	if tests := slices.DeleteFunc(r.messages(), func(m message) bool { return m.id() != d.ID }); len(tests) != 12 {
		t.Errorf("the test event came %d times with its id", len(tests))
	}

	// The same listener, from a centre that does not allow loopback addresses.
	c.Server.Close()
	w.Pass(time.Hour) // past any lease
	c.Config.Outside.PrivateTargets = nil
	c = testkit.Serve(t, c.Config)
	if got := c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/webhooks", r.WebhookSettings); got.Field != "url" ||
		!strings.Contains(got.Remedy, "private_targets") {
		t.Errorf("a private address: %+v", got)
	}
	c.Post(r.path+"/test", body{}, nil)
	testkit.Eventually(t, "the connection is refused", func() bool {
		return strings.Contains(deliveries(c, r, "state=pending")[0].Error, "not a public address")
	})
	if got := len(r.messages()); got != 13 {
		t.Errorf("the listener got %d requests", got)
	}
}

func TestTheManualListsEachType(t *testing.T) {
	manual, err := os.ReadFile("../../../../docs/reference/events.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range append(webhooks.Types(), webhooks.TestType) {
		if !strings.Contains(string(manual), "`"+name+"`") {
			t.Errorf("docs/reference/events.md lacks %s", name)
		}
	}
}
