package suite_test

import (
	"net/http"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
	"meridian/internal/send/telegram/telegramtest"
)

func TestPages(t *testing.T) {
	f := startNotify(t)
	admin := f.User("boss", access.Admin)
	const base = "/console/notifications/"
	messages := "/console/customers/" + f.anna.Customer + "/messages"
	want := func(p testkit.Page, status int, text string) {
		t.Helper()
		if p.Status != status || !strings.Contains(p.Text(), text) || strings.Contains(p.Body, "Anna <script>") {
			t.Fatalf("want %d and %q, got %d: %s", status, text, p.Status, p.Text())
		}
	}
	want(f.SubmitPage(admin, base+"channels/email", "server", "nowhere", "from", "a@example.net"), http.StatusUnprocessableEntity, "host:port")
	want(f.SubmitPage(admin, base+"channels/email", "enabled", "true", "server", f.smtp.Addr, "security", "none", "from", "a@example.net",
		"action", "test", "to", "boss@example.net"), http.StatusSeeOther, "")
	if len(f.smtp.Messages()) != 1 {
		t.Errorf("the test gave %+v", f.smtp.Messages())
	}
	want(f.SubmitPage(admin, base+"channels/telegram", "enabled", "true", "url", telegramtest.Start(t).URL, "username", telegramtest.Username,
		"secret", telegramtest.Token, "action", "test"), http.StatusSeeOther, "")

	const template = base + "templates/payment.received"
	want(f.SubmitPage(admin, template, "channels", "email", "templates[0].text", "{sum}"), http.StatusUnprocessableEntity, "no placeholder {sum}")
	want(f.SubmitPage(admin, template, "channels", "email", "templates[0].text", "{name} paid {amount}"), http.StatusSeeOther, "")
	f.smtp.Reply("RCPT", "550 no such user")
	f.emit("paid", "payment.received", 0, nil)
	f.await("paid email failed 1 rejected")
	for path, text := range map[string]string{
		base + "channels": "Not set up", base + "channels/sms": "System ID",
		base + "channels/sms?gateway=http": "{to} {text}", base + "channels/telegram": "keep the stored one",
		base + "templates": "Edited", template: "{name} paid {amount}", base + "log?state=failed&channel=email": "no such user", messages: "paid 7.00 EUR",
	} {
		want(f.Page(admin, path), http.StatusOK, text)
	}
	f.smtp.Reply("RCPT", "")
	want(f.SubmitPage(admin, messages+"/lift"), http.StatusSeeOther, "")
	want(f.SubmitPage(admin, messages+"/retry?key=paid&channel=email"), http.StatusSeeOther, "")
	f.smtp.Wait(t, "Anna <script> paid 7.00 EUR")
	want(f.SubmitPage(admin, messages+"/link"), http.StatusOK, "https://t.me/example_bot?start=")
	want(f.SubmitPage(admin, messages+"/unlink"), http.StatusSeeOther, "")
	want(f.SubmitPage(admin, messages+"/mute?off=sms"), http.StatusSeeOther, "")
	want(f.Page(admin, messages), http.StatusOK, "Turned off for this customer")
	if export := f.Do("GET", f.path("export"), "", nil).Body; !strings.Contains(export, "paid 7.00 EUR") {
		t.Errorf("the customer's export lacks the message: %s", export)
	}
}

//meridian:deep
func TestBrowserChannelHealth(t *testing.T) {
	f := startNotify(t)
	f.email(body{})
	f.smtp.Reply("RCPT", "554 5.7.1 Relay access denied")
	b := f.Browser(access.Admin)
	b.Open("/console/notifications/channels/email")
	b.Fill("Messages at once", "8")
	b.Fill("Send a test to", "boss@example.net")
	b.Click("Save and send a test")
	b.See("Failing", "Next attempt")
	f.Equal("the window", b.Value("Messages at once"), "8")
	f.Equal("no rate limit", b.Value("Messages per minute"), "")
	b.Check("channel")
	b.Open("/console/notifications/channels")
	b.See("Relay access denied")
	b.Check("channels")
}
