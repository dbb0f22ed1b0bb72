package suite_test

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/events"
	"meridian/central/office/platform/outbox"
	"meridian/central/office/support/notify"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

func TestASandboxDeliversToItsOutbox(t *testing.T) {
	t.Parallel()
	outside := httptest.NewUnstartedServer(nil)
	outside.Config.ConnState = connectionFails(t)
	outside.Start()
	t.Cleanup(outside.Close)
	w := testkit.Start(t, testkit.SandboxAt(t, time.Date(2027, time.March, 1, 12, 0, 0, 0, time.UTC)),
		func(c *central.Config) {
			c.Outside.PrivateTargets = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
		})
	w.Post("/v1/customers", body{"id": "anna", "kind": "company", "name": "Anna"}, nil)
	w.Post("/v1/accounts", body{"id": "a", "customer": "anna", "currency": "EUR"}, nil)
	w.Post("/v1/customers/change",
		body{"customer": "anna", "emails": []string{"anna@example.net"}, "phones": []string{"+447700900123"}}, nil)
	list := func(kind string) []outbox.SandboxItem {
		var list api.List[outbox.SandboxItem]
		w.Get("/v1/sandbox/outbox?kind="+kind, &list)
		return list.Items
	}
	remind := func() {
		w.Tx(func(ctx context.Context, tx store.Tx) error {
			return w.Env.Events.Emit(ctx, tx, events.Event{Kind: "collection.step", Customer: "anna", Account: "a",
				Amount: 7 * money.Micro, Data: map[string]string{"action": "remind"}})
		})
	}

	// No channel is set up, and the clock runs.
	remind()
	w.Await("the reminder", func() bool { return len(list("email")) == 1 && len(list("sms")) == 1 })
	first := list("email")[0]
	w.Want("collection.remind a•••@example.net", first.Topic, first.To)
	w.Contains(first.Text, "Anna", "7.00")
	w.Get("/v1/sandbox/outbox/"+first.ID, &first)
	w.Equal("the whole address", first.To, "anna@example.net")
	admin := w.User("ada", access.Admin)
	w.Contains(w.Page(admin, "/console/sandbox/outbox?kind=email").Text(), "a•••@example.net")
	w.Contains(w.Page(admin, "/console/sandbox/outbox/"+first.ID).Text(), "anna@example.net")

	// Quiet hours hold a message, and a jump beyond its life does not let it expire.
	w.Post("/v1/notification-channels/email", body{"enabled": true, "server": outside.Listener.Addr().String(),
		"security": "none", "from": "billing@example.net", "quiet_from": "11:00", "quiet_to": "09:00"}, nil)
	w.Post("/v1/webhooks", body{"name": "crm", "url": outside.URL + "/token", "events": []string{"collection.*"}}, nil)
	remind()
	w.AdvanceUntil("2027-03-06")
	w.Want("2 2027-03-02 09:00:00", len(list("email")), list("email")[0].CreatedAt.UTC().Format(time.DateTime))
	w.Equal("messages", w.Texts(`SELECT DISTINCT state FROM notifications`), "[sent]")
	w.Equal("webhooks", w.Texts(`SELECT state FROM webhook_deliveries`), "[delivered]")
	hook := list("webhook")[0]
	w.Want("collection.step "+outside.URL, hook.Topic, hook.To)

	// What is sent at once, without the queue.
	testkit.Must(t, w.Server.Office().Notify.SendSecret(t.Context(), notify.Email, "b@example.net", "Code", "1234", "1234"))
	w.Want("true 0", list("email")[0].Private, len(list("email")[0].Text))
	var test notify.ChannelTestResult
	w.Post("/v1/notification-channels/email/test", body{"to": "b@example.net"}, &test)
	w.Contains(test.Error, "a sandbox connects to no outside service")

	w.Tx(func(ctx context.Context, tx store.Tx) error { return outbox.Erase(ctx, tx, "anna") })
	w.Equal("after the erasure", w.Number(`SELECT count(*) FROM sandbox_outbox`), 1)

	resp, err := outbox.Guard(w.Env).Client(time.Minute).Get(outside.URL)
	if err == nil {
		resp.Body.Close()
		t.Fatal("the office's client made a request")
	}
	w.Contains(err.Error(), "a sandbox connects to no outside service")
}

func connectionFails(t *testing.T) func(net.Conn, http.ConnState) {
	return func(net.Conn, http.ConnState) { t.Error("the sandbox connected to an outside service") }
}
