package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/support/mailbox"
	"meridian/central/office/support/notify"
	"meridian/internal/format/mailin/imaptest"
	"meridian/internal/send/oauth/oauthtest"
	"meridian/internal/send/smpp/smpptest"
	"meridian/internal/send/telegram/telegramtest"
)

const channelsRoute = "/v1/notification-channels"

func (f *notifyWorld) channel(name notify.Channel) notify.NotificationChannel {
	var list api.List[notify.NotificationChannel]
	f.Get(channelsRoute, &list)
	return list.Items[slices.Index(notify.Channels(), name)]
}

// awaitPause waits until a channel pauses for this long from now.
func (f *notifyWorld) awaitPause(name notify.Channel, pause time.Duration) (c notify.NotificationChannel) {
	f.T.Helper()
	f.Await(fmt.Sprint(name, " pauses for ", pause), func() bool {
		c = f.channel(name)
		return c.PausedUntil != nil && c.PausedUntil.Sub(f.Now()) == pause
	})
	return c
}

// queue adds messages, of which none is due before the others.
func (f *notifyWorld) queue(name notify.Channel, key string, count int) {
	messages := make([]notify.Message, count)
	for i := range messages {
		messages[i] = notify.Message{Key: fmt.Sprint(key, i), Customer: f.anna.Customer, Channel: name, Subject: key, Text: "a@b_c $5"}
	}
	f.Tx(func(ctx context.Context, tx store.Tx) error {
		return f.Server.Office().Notify.Queue(ctx, tx, messages...)
	})
}

func (f *notifyWorld) attempts(key string) int64 {
	return f.Number(`SELECT coalesce(sum(attempts), 0)::INT8 FROM notifications WHERE key LIKE $1`, key+"%")
}

func (f *notifyWorld) awaitSent(key string, count int64) {
	f.T.Helper()
	f.Await(key+" is sent", func() bool {
		return f.Number(`SELECT count(*) FROM notifications WHERE key LIKE $1 AND state = 'sent'`, key+"%") == count
	})
}

func (f *notifyWorld) test(name notify.Channel, to string) (out notify.ChannelTestResult) {
	f.Post(channelsRoute+"/"+string(name)+"/test", body{"to": to}, &out)
	return out
}

//meridian:deep
func TestRefusedRelayLosesNoMail(t *testing.T) {
	f := startNotify(t)
	admin, page := f.User("boss", access.Admin), "/console/notifications/channels"
	f.email(body{"ehlo_name": "billing.example.com"})
	f.Contains(f.Page(admin, page).Text(), "Not used yet")
	f.smtp.Reply("RCPT", "554 5.7.1 <anna@example.net>: Relay access denied")
	f.queue(notify.Email, "relay", 42)
	f.awaitPause(notify.Email, 10*time.Second)
	f.Pass(10 * time.Second)
	c := f.awaitPause(notify.Email, 20*time.Second)
	f.Want("failing 42 8", c.Health, c.Waiting, f.attempts("relay"))
	f.Lacks(c.LastError, "anna@")
	f.Contains(f.Page(admin, page).Text(), "Failing", "Relay access denied")
	f.Contains(f.Page(admin, page+"/email").Text(), "Failing", "Relay access denied", "Next attempt")

	f.smtp.Reply("RCPT", "")
	f.Equal("the status", f.SubmitPage(admin, page+"/email/resend").Status, http.StatusSeeOther)
	f.awaitSent("relay", 42)
	f.Want("42 billing.example.com", len(f.smtp.Messages()), f.smtp.Messages()[0].Hello)
	f.Contains(f.Page(admin, page).Text(), "Working", "Relay access denied")

	// A recipient's fault is final, and is not the channel's.
	f.smtp.Reply("RCPT", "552 5.2.2 Mailbox full")
	f.emit("paid", "payment.received", 0, nil)
	f.emit("usage", "usage.threshold", 0, nil)
	f.await("paid email failed 1 rejected")
	f.await("usage email failed 1 rejected")
	f.Equal("the health", f.channel(notify.Email).Health, notify.Working)
	f.smtp.Reply("RCPT", "")
	f.smtp.Reply(".", "hangup")
	f.emit("unsure", "payment.received", 0, nil)
	f.await("unsure email failed 1 unconfirmed")
	f.smtp.Reply(".", "")
	var again notify.ChannelResend
	f.Post(channelsRoute+"/email/resend", body{}, &again)
	f.Equal("messages that are still true, and have not arrived", again.Queued, 1)
	f.await("paid email sent 2")
	f.Refused(http.StatusConflict, "POST", channelsRoute+"/sms/resend", body{})
}

//meridian:deep
func TestWrongSMPPPasswordBacksOff(t *testing.T) {
	f, smsc := startNotify(t), smpptest.Start(t)
	settings := body{"enabled": true, "server": smsc.Addr, "username": smpptest.Latin1SystemID, "secret": "wrong", "from": "Meridian", "alphabet": "latin1"}
	f.Post(channelsRoute+"/sms", settings, nil)
	f.Contains(f.awaitPause(notify.SMS, 10*time.Second).LastError, "wrong password")
	f.queue(notify.SMS, "sms", 20)
	f.Pass(10 * time.Second)
	f.awaitPause(notify.SMS, 20*time.Second)

	settings["secret"] = smpptest.Password
	f.Post(channelsRoute+"/sms", settings, nil)
	f.awaitSent("sms", 16) // the others wait for their own retry
	smsc.Wait(t, "sms", "a@b_c $5")
	f.Want("3 working", smsc.Count("bind"), f.channel(notify.SMS).Health)
	f.Equal("the test", f.test(notify.SMS, "+447700900999").OK, true)
	smsc.Wait(t, "sms", "447700900999", "@ _ $")
}

//meridian:deep
func TestStopWithdrawsConsent(t *testing.T) {
	f, smsc := startNotify(t), smpptest.Start(t)
	customer := func(phone string) string {
		var made struct{ ID string }
		f.Post("/v1/customers", body{"kind": "individual", "name": "Reader", "phones": []string{phone}, "consents": body{"marketing_sms": true}}, &made)
		return made.ID
	}
	replies := []struct {
		customer, from, text string
		consents             bool
	}{
		{customer("+447700900001"), "447700900001", " Stop, please", false},
		{customer("+447700900001"), "447700900001", "STOP", false},
		{customer("07700 900001"), "447700900001", "stop", false},
		{customer("8 916 123-45-67"), "79161234567", "СТОП", false},
		{customer("+966501234567"), "966501234567", "إلغاء", false},
		{customer("+447700900002"), "447700900002", "Do not stop my service", true},
		{customer("+447700900003"), "447700900003", "End of the month I pay", true},
		{customer("+447700900004"), "15550000000", "STOP", true},
	}
	for _, r := range replies {
		smsc.Say(t, r.from, r.text)
	}
	f.Post(channelsRoute+"/sms", body{"enabled": true, "server": smsc.Addr, "username": smpptest.SystemID, "secret": smpptest.Password, "from": "1234"}, nil)
	f.Await("each reply is acknowledged twice", func() bool { return smsc.Count("deliver_sm_resp") == 2*len(replies) })
	for _, r := range replies {
		f.Tx(func(ctx context.Context, tx store.Tx) error {
			record, err := f.Server.Office().Customers.Masked(ctx, tx, r.customer)
			f.Equal("consent after "+r.text, slices.ContainsFunc(record.Consents, func(c records.Consent) bool { return c.Given }), r.consents)
			return err
		})
	}
}

func TestRetryAfterIsHonoured(t *testing.T) {
	f, bot := startNotify(t, allowLoopback), telegramtest.Start(t)
	f.Post(channelsRoute+"/telegram", body{"enabled": true, "url": bot.URL, "username": telegramtest.Username, "secret": telegramtest.Token}, nil)
	var link notify.TelegramLink
	f.Post(f.path("telegram/link"), body{}, &link)
	_, code, _ := strings.Cut(link.URL, "start=")
	bot.Throttle(900)
	bot.Say(77, "/start "+code)
	f.Contains(f.awaitPause(notify.Telegram, 900*time.Second).LastError, "retry after 900")
	bot.Throttle(0)
	f.Pass(899 * time.Second)

	// A webhook's receiver holds all its deliveries in the same way.
	r := listen(t, f.Centre, "crm", http.StatusTooManyRequests, "payment.*")
	f.emit("first", "payment.received", 0, nil)
	f.Await("the attempt is logged", func() bool { return deliveries(f.Centre, r, "")[0].Attempts == 1 })
	f.Equal("the delivery's wait", deliveries(f.Centre, r, "")[0].NextAt.Sub(f.Now()), 2*time.Hour)
	f.Equal("the endpoint's wait", f.Number(`SELECT count(*) FROM webhook_leases WHERE free_at = $1`, f.Now().Add(2*time.Hour)), 1)
	r.status.Store(http.StatusOK)
	f.Post(r.path+"/test", body{}, nil) // a person need not wait
	r.await(t, 2)

	f.Equal("messages during the pause", len(bot.Messages()), 0)
	f.Pass(time.Second)
	bot.Wait(t, "77", "connected")

	// An HTTP gateway's refusal may be the account's fault, so it stops the queue.
	broke := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "no credit") }))
	t.Cleanup(broke.Close)
	f.Post(channelsRoute+"/sms", body{"enabled": true, "gateway": "http", "url": broke.URL + "/?to={to}&text={text}", "success": "OK"}, nil)
	f.queue(notify.SMS, "sms", 20)
	f.Contains(f.awaitPause(notify.SMS, 10*time.Second).LastError, "no credit")
	f.Equal("attempts", f.attempts("sms"), 4)
}

func TestMailSignsInWithOAuth(t *testing.T) {
	f, entra := startNotify(t, allowLoopback), oauthtest.Start(t)
	f.smtp.RequireOAuth(entra.Accepts)
	test := func(settings body) string {
		f.email(settings)
		return f.test(notify.Email, "boss@example.net").Error
	}
	settings := body{"username": oauthtest.Mailbox, "secret": "a-wrong+secret"}
	f.Contains(test(settings), "basic authentication is disabled")
	settings["oauth_token_url"], settings["oauth_client_id"] = entra.URL, oauthtest.ClientID
	f.Contains(test(settings), "invalid_client")
	f.Lacks(f.channel(notify.Email).LastError, "a-wrong+secret")
	settings["secret"] = oauthtest.Secret
	f.Equal("the error", test(settings), "")
	f.queue(notify.Email, "mail", 6)
	f.awaitSent("mail", 6)
	f.Equal("tokens", entra.Issued(), 1)
	entra.Revoke()
	f.Contains(f.test(notify.Email, "boss@example.net").Error, "5.7.3")
	f.Equal("the test with a new token", f.test(notify.Email, "boss@example.net").OK, true)

	refused := func(path string, settings body, field, value string) string {
		old := settings[field]
		defer func() { settings[field] = old }()
		settings[field] = value
		return f.Refused(http.StatusBadRequest, "POST", path, settings).Field
	}
	f.Want("oauth_token_url", refused(channelsRoute+"/email", settings, "oauth_token_url", "login.example.net"))
	f.Want("oauth_client_id", refused(channelsRoute+"/email", settings, "oauth_client_id", ""))
	delete(settings, "secret")
	f.Want("secret", refused(channelsRoute+"/email", settings, "oauth_token_url", entra.URL+"/other"))

	imap, admin := imaptest.StartOAuth(t, entra.Accepts), f.User("boss", access.Admin)
	const page = "/console/mailbox/settings"
	form := []string{
		"address", oauthtest.Mailbox, "server", imap.Addr, "ca", imap.CA, "username", oauthtest.Mailbox, "password",
		oauthtest.Secret, "test", "true",
	}
	f.SubmitPage(admin, page, form...)
	f.Contains(f.Page(admin, page).Text(), "Failing", "Last error", "LOGIN failed")
	imap.Deliver(t, "From: omar@example.org\r\n\r\nHello")
	f.SubmitPage(admin, page, append(form, "enabled", "true", "oauth_token_url", entra.URL, "oauth_client_id", oauthtest.ClientID)...)
	f.Await("the message is taken", func() bool { return imap.Unread(t) == 0 })
	f.Contains(f.Page(admin, page).Text(), "Working")
	var status mailbox.Status
	f.Get("/v1/mailbox", &status)
	status.Settings.TokenURL += "/other"
	f.Want("password", f.Refused(http.StatusBadRequest, "POST", "/v1/mailbox", status.Settings).Field)
	f.Lacks(f.Do("GET", "/v1/audit?limit=500", "", nil).Body, oauthtest.Secret, "access-token")
}
