package suite_test

import (
	"fmt"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/support/mailbox"
	"meridian/central/office/support/outages"
	"meridian/central/office/testkit"
)

// walk reads a list one row at a time, and returns a field of each row. path ends with ? or &.
func walk(w *testkit.World, path, field string) (values []any) {
	w.T.Helper()
	for after := ""; len(values) < 10; {
		var page api.List[body]
		w.Get(path+"limit=1&after="+after, &page)
		for _, row := range page.Items {
			values = append(values, row[field])
		}
		if after = page.Next; after == "" {
			break
		}
	}
	return values
}

func TestListsFilterAndPage(t *testing.T) {
	f := startNotify(t, allowLoopback)
	f.email(body{})
	crm := listen(t, f.Centre, "crm", 200, "payment.*")
	outage := map[string]string{}
	for _, name := range []string{"one", "two", "three"} {
		f.Pass(time.Minute)
		f.emit(name, "payment.received", 0, nil)
		f.await(name + " email sent 1")
		var o outages.Outage
		f.Post("/v1/outages", body{"title": name, "regions": []string{"north"}, "text": "Down", "notify": false}, &o)
		outage[name] = "/v1/outages/" + o.ID
		mail := "From: " + name + "@example.org\r\nSubject: " + name + "\r\n\r\nHelp\r\n"
		f.Post("/v1/mailbox/messages", mailbox.Raw{Raw: []byte(mail)}, nil)
	}
	f.Await("the webhooks are delivered", func() bool { return len(deliveries(f.Centre, crm, "state=delivered")) == 3 })
	ids := walk(f.World, "/v1/tickets?", "id")
	f.Post(outage["one"]+"/link", body{"tickets": ids[:1]}, nil)
	f.Post(outage["two"]+"/resolve", body{"text": "Up"}, nil)
	linked, payment := fmt.Sprint(ids[0]), "payment.received"
	for _, c := range []struct {
		path, field string
		want        any
	}{
		{"/v1/messages?state=sent&channel=email&", "key", "[three two one]"},
		{f.path("messages?channel=sms&"), "key", "[]"},
		{crm.path + "/deliveries?type=" + payment + "&", "type", []string{payment, payment, payment}},
		{"/v1/mailbox/messages?outcome=opened&", "ticket", ids},
		{"/v1/mailbox/messages?outcome=failed&", "ticket", "[]"},
		{"/v1/mailbox/tickets/" + linked + "?", "ticket", ids[:1]},
		{"/v1/tickets?only=unknown&", "subject", "[three two one]"},
		{"/v1/outages?state=active&", "title", "[three one]"},
		{"/v1/outages?state=resolved&", "title", "[two]"},
		{"/v1/outages?ticket=" + linked + "&", "title", "[one]"},
		{outage["one"] + "/tickets?", "subject", "[three]"},
		{outage["one"] + "/tickets?candidates=true&category=question&", "subject", "[two one]"},
	} {
		f.Equal(c.path, walk(f.World, c.path, c.field), c.want)
	}
}

func TestFormsShowWhatTheySaved(t *testing.T) {
	w := testkit.Start(t)
	admin := w.User("boss", access.Admin)
	submit := func(path string, fields ...string) string {
		t.Helper()
		page := w.SubmitPage(admin, path, fields...)
		if page.Status != 303 {
			t.Fatalf("%s: status %d: %s", path, page.Status, page.Text())
		}
		return page.Header.Get("Location")
	}

	submit("/console/mailbox/settings", "address", " help@example.net ")
	w.Contains(w.Page(admin, "/console/mailbox/settings").Body, `value="help@example.net"`, `value="INBOX"`)

	end := w.Now().UTC().Add(time.Hour).Format("2006-01-02T15:04")
	outage := submit("/console/outages/new", "title", "Cable", "regions", "south", "text", "Down", "text_ru", "Авария", "expected_at", end)
	w.Contains(w.Page(admin, outage+"/update").Body, `value="Cable"`, "Авария", end)

	fields := []string{"id", "default", "name", "Gold", "zone", "Asia/Dubai", "currency", "EUR", "from_hour", "7", "until_hour", "19",
		"holidays", "03-08\n05-01"}
	for i := range 4 {
		fields = append(fields, fmt.Sprintf("targets[%d].response_minutes", i), "1", fmt.Sprintf("targets[%d].resolution_minutes", i), "8")
	}
	submit("/console/ticket-settings/policy", fields...)
	var policies api.List[struct{ ID string }]
	if w.Get("/v1/sla-policies", &policies); len(policies.Items) != 2 {
		t.Fatalf("the form did not add a policy: %v", policies.Items)
	}
	w.Contains(w.Page(admin, "/console/ticket-settings/policy?id="+policies.Items[1].ID).Body,
		`value="Gold"`, `value="Asia/Dubai"`, `value="7"`, `value="19"`, "03-08\n05-01")
}
