package suite_test

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/events"
	"meridian/central/office/support/notify"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
	"meridian/internal/send/mail/mailtest"
	"meridian/internal/send/smpp/smpptest"
	"meridian/internal/send/telegram/telegramtest"
)

// notifyWorld is a centre whose clock starts at noon, and its customer Anna.
type notifyWorld struct {
	stillWorld
	anna testkit.Subscriber
	smtp *mailtest.Server
}

func startNotify(t *testing.T, changes ...func(*central.Config)) *notifyWorld {
	t.Parallel()
	f := &notifyWorld{smtp: mailtest.Start(t)}
	f.stillWorld = startStill(t, time.Date(2027, time.March, 1, 12, 0, 0, 0, time.UTC), changes...)
	f.anna = f.Subscriber("Anna <script>", "anna", "north", "")
	f.change(body{"emails": []string{"anna@example.net"}, "phones": []string{"+447700900123"}})
	return f
}

func (f *notifyWorld) change(fields body) {
	fields["customer"] = f.anna.Customer
	f.Post("/v1/customers/change", fields, nil)
}

func (f *notifyWorld) email(more body) {
	more["enabled"], more["server"], more["security"], more["from"] = true, f.smtp.Addr, "none", "billing@example.net"
	f.Post("/v1/notification-channels/email", more, nil)
}

// emit writes an event about 7.00 EUR that happened some time ago.
func (f *notifyWorld) emit(id string, kind events.Kind, ago time.Duration, data map[string]string) {
	f.Tx(func(ctx context.Context, tx store.Tx) error {
		return f.Env.Events.Emit(ctx, tx, events.Event{
			ID: id, Kind: kind, At: f.Env.Now().Add(-ago), Account: f.anna.Account, Subscription: f.anna.Subscription,
			Amount: 7 * money.Micro, Data: data,
		})
	})
}

func (f *notifyWorld) path(rest string) string {
	return "/v1/customers/" + f.anna.Customer + "/" + rest
}

func (f *notifyWorld) log() []notify.CustomerMessage {
	var list api.List[notify.CustomerMessage]
	f.Get(f.path("messages"), &list)
	return list.Items
}

// await waits for a line of the log: its key, channel, state, attempts and reason.
func (f *notifyWorld) await(want string) {
	f.T.Helper()
	f.Await(want, func() bool {
		return slices.ContainsFunc(f.log(), func(m notify.CustomerMessage) bool {
			return strings.TrimSpace(fmt.Sprintln(m.Key, m.Channel, m.State, m.Attempts, m.Reason)) == want
		})
	})
}

func TestEventsBecomeEmail(t *testing.T) {
	f := startNotify(t)
	f.emit("before", "payment.received", 0, nil)
	f.email(body{})
	f.Tx(func(ctx context.Context, tx store.Tx) error {
		return f.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{{Kind: invoices.KindDebitNote, Account: f.anna.Account, Currency: "EUR",
			Lines: []invoices.Line{{Kind: invoices.LineManual, Description: "TV", Amount: 1000 * money.Micro}}}})
	})
	f.emit("stale", "balance.low", 7*time.Hour, nil)
	f.await("stale email skipped 0 expired")
	f.emit("written off", "collection.step", 0, map[string]string{"action": "write_off"})
	f.emit("paused", events.PauseStarted, 0, map[string]string{"cause": "debt", "pause": "collection-1"})
	cases := []struct {
		kind events.Kind
		data map[string]string
		want string
	}{
		{"collection.step", map[string]string{"action": "remind", "invoices": "A-1", "due": "2027-02-01",
			"next_action": "suspend", "next_date": "2027-03-05"},
			"(A-1, due 1 Feb 2027). Please pay it now. If it stays unpaid, your service is suspended on 5 Mar 2027."},
		{"collection.step", map[string]string{"action": "slow_down", "speed_kbps": "512"}, "reduced to 512 kbit/s until you pay the 7.00 EUR"},
		{"payment.received", nil, "Dear Anna <script>,\n\nWe have received your payment of 7.00 EUR"},
		{"balance.short", map[string]string{"fee": "20.00", "due": "2027-03-04"}, "fee of 20.00 EUR on 4 Mar 2027. Please pay at least 7.00 EUR"},
		{"usage.threshold", map[string]string{"metric": "remaining", "quantity": "2000000000", "unit": "bytes",
			"on": "data"}, "anna, plan Home 100: you have 2 GB left (data)"},
		{"order.executed", map[string]string{"action": "change_offering", "offering": "metered"}, "to the plan Pay as you go"},
		{"price.changed", map[string]string{"old": "6.00", "from": "2027-04-01"},
			"From 1 Apr 2027, the fee of your plan Home 100 is 7.00 EUR instead of 6.00 EUR"},
		{"card.declined", map[string]string{"final": "true"}, "accepts no further payments with this card"},
		{events.ServiceSuspended, nil, "anna is suspended"},
		{events.ServiceSuspended, map[string]string{"cause": "over_limit"}, "the credit limit is reached"},
	}
	for range 2 {
		for i, c := range cases {
			f.emit(fmt.Sprint("e", i), c.kind, 0, c.data)
		}
	}
	for i, c := range cases {
		f.await(fmt.Sprint("e", i, " email sent 1")) // the text alone may match another case's e-mail
		f.smtp.Wait(t, "anna@example.net", c.want)
	}
	files := f.smtp.Wait(t, "Invoice", "1,000.00 EUR").Files
	for name, data := range files {
		if !strings.HasSuffix(name, ".pdf") || !bytes.HasPrefix(data, []byte("%PDF")) {
			t.Errorf("the attachment %s is no PDF", name)
		}
	}
	if len(files) != 1 || len(f.smtp.Messages()) != len(cases)+1 || len(f.log()) != len(cases)+2 {
		t.Errorf("%d files, %d e-mails, and the log %+v", len(files), len(f.smtp.Messages()), f.log())
	}

	template := func(text string) body { return body{"templates": []body{{"language": "ru", "text": text}}} }
	const topic = "/v1/notification-topics/payment.received"
	if r := f.Refused(http.StatusBadRequest, "POST", topic, template("{sum}")); r.Field != "templates[0].text" || !strings.Contains(r.Remedy, "{amount}") {
		t.Errorf("an unknown placeholder gives %+v", r)
	}
	f.Post(topic, template("Получено {amount}"), nil)
	f.change(body{"language": "ru-RU"})
	f.emit("russian", "payment.received", 0, nil)
	f.smtp.Wait(t, "Платёж получен", "Получено 7,00 EUR")
}

func TestRetriesQuietHoursAndConsent(t *testing.T) {
	f := startNotify(t)
	f.email(body{"quiet_from": "11:00", "quiet_to": "23:00"})
	f.emit("held", "usage.threshold", 0, nil)
	f.emit("low", "balance.low", time.Minute, nil)
	f.await("low email queued 0")
	f.await("held email queued 0")
	f.smtp.Reply("RCPT", "451 anna@example.net is busy")
	f.emit("paid", "payment.received", 0, nil)
	f.await("paid email queued 1")
	f.await("held email queued 0")
	f.await("low email skipped 0 outdated")
	if log := fmt.Sprint(f.log()); !strings.Contains(log, "is busy") || strings.Contains(log, "anna@") {
		t.Errorf("the log should have the reply without the address: %s", log)
	}
	f.smtp.Reply("RCPT", "")
	f.Pass(11 * time.Hour)
	f.await("paid email sent 2")
	f.await("held email sent 1")

	service := f.Server.Office().Notify
	queue := func(key string) {
		f.Tx(func(ctx context.Context, tx store.Tx) error {
			return service.Queue(ctx, tx, notify.Message{
				Key: key, Customer: f.anna.Customer, Channel: notify.Email, Subject: "Offer", Text: "For {name}",
				Marketing: true,
			})
		})
	}
	f.change(body{"consents": body{"marketing_email": true}})
	f.smtp.Reply(".", mailtest.Hangup)
	queue("offer")
	f.await("offer email failed 1 unconfirmed")
	f.smtp.Reply(".", "")
	f.Post(f.path("messages/retry"), body{"key": "offer", "channel": "email"}, nil)
	f.await("offer email sent 2")
	f.Tx(func(ctx context.Context, tx store.Tx) error { return service.WithdrawConsent(ctx, tx, f.anna.Customer) })
	queue("refused")
	f.await("refused email skipped 0 no_consent")

	f.Post(f.path("notification-preferences"), body{"muted": []string{"email"}}, nil)
	queue("muted")
	// As a killed server leaves it.
	f.Exec(`UPDATE notifications SET state = 'queued', sending = true, due_at = created_at WHERE key = 'paid'`)
	f.await("muted email skipped 0 muted")
	f.await("paid email failed 2 unconfirmed")
}

//meridian:deep
func TestChannelsAreIndependent(t *testing.T) {
	f := startNotify(t)
	bot, smsc, release := telegramtest.Start(t), smpptest.Start(t), make(chan struct{})
	stuck := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-release }))
	t.Cleanup(stuck.Close)
	defer close(release)
	const channels = "/v1/notification-channels"
	f.Post(channels+"/telegram", body{"enabled": true, "url": bot.URL, "username": "@" + telegramtest.Username, "secret": telegramtest.Token}, nil)
	f.Post(channels+"/sms", body{"enabled": true, "server": smsc.Addr, "username": smpptest.SystemID, "secret": smpptest.Password, "from": "Meridian"}, nil)
	if r := f.Refused(http.StatusBadRequest, "POST", channels+"/telegram",
		body{"enabled": true, "url": stuck.URL, "username": telegramtest.Username}); r.Field != "secret" {
		t.Errorf("a new server without the token gives %+v", r)
	}
	if r := f.Refused(http.StatusBadRequest, "POST", channels+"/email",
		body{"enabled": true, "server": "nowhere", "from": "a@example.net"}); r.Field != "server" {
		t.Errorf("a bad server gives %+v", r)
	}
	var link notify.TelegramLink
	f.Post(f.path("telegram/link"), body{}, &link)
	code, _ := strings.CutPrefix(link.URL, "https://t.me/example_bot?start=")
	bot.Say(76, "/start wrong")
	bot.Say(77, "/start "+code)
	bot.Say(78, "/start "+code)
	bot.Wait(t, "77", "connected")
	for _, path := range []string{channels, "/v1/audit?limit=500"} {
		if got := f.Do("GET", path, "", nil).Body; strings.Contains(got, telegramtest.Token) ||
			strings.Contains(got, smpptest.Password) || strings.Contains(got, code) {
			t.Errorf("%s shows a secret", path)
		}
	}
	f.emit("first", "payment.received", 0, nil)
	smsc.Wait(t, "sms", "447700900123", "payment of 7.00 EUR")
	f.await("first sms sent 1")

	f.email(body{})
	f.Post(channels+"/sms", body{"enabled": true, "gateway": "http", "url": stuck.URL + "/?to={to}&text={text}&key={secret}", "secret": "key"}, nil)
	f.emit("second", events.ServiceResumed, 0, nil)
	f.await("second email sent 1")
	f.await("second telegram sent 1")
	for _, m := range bot.Messages() {
		if m.Chat != "77" {
			t.Errorf("a chat that is not connected got %+v", m)
		}
	}
}
