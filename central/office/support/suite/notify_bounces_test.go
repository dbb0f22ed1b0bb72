package suite_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/support/mailbox"
	"meridian/central/office/support/notify"
	"meridian/central/office/testkit"
	"meridian/internal/send/mail"
	"meridian/internal/send/mail/mailtest"
)

func (f *notifyWorld) emailPreference() notify.ChannelPreference {
	var p notify.NotificationPreferences
	f.Get(f.path("notification-preferences"), &p)
	return p.Channels[0]
}

// bounce delivers a report that returns a message's header. Like Amazon SES, it has replaced the Message-ID.
func (f *notifyWorld) bounce(original mailtest.Message, recipient, action, status string) {
	var header strings.Builder
	for name, values := range original.Header {
		if name != "Message-Id" {
			fmt.Fprintf(&header, "%s: %s\n", name, values[0])
		}
	}
	raw := fmt.Sprintf(`From: MAILER-DAEMON@example.net
Message-ID: <%s@example.net>
Content-Type: multipart/report; report-type=delivery-status; boundary=b

--b

Your message was not delivered.
--b
Content-Type: message/delivery-status

Reporting-MTA: dns; mx.example.net

Final-Recipient: rfc822; %s
Action: %s
Status: %s

--b
Content-Type: text/rfc822-headers

%s
--b--
`, f.Env.NewID(), recipient, action, status, &header)
	var got mailbox.Received
	f.Post("/v1/mailbox/messages", body{"raw": []byte(raw)}, &got)
	f.Equal("the outcome", got.Outcome, mailbox.Bounced)
}

func TestARefusedAddressGetsNoMailUntilItIsCorrected(t *testing.T) {
	f := startNotify(t)
	f.email(body{})
	f.smtp.Reply("RCPT", "552 5.2.2 Mailbox full")
	f.queue(notify.Email, "full", 1)
	f.await("full0 email failed 1 rejected")
	f.smtp.Reply("RCPT", "550 5.1.1 User unknown")
	f.queue(notify.Email, "unknown", 1)
	f.await("unknown0 email failed 1 rejected")
	f.smtp.Reply("RCPT", "")
	f.emit("paid", "payment.received", 0, nil)
	f.await("paid email failed 0 suppressed")
	err := f.Server.Office().Notify.SendSecret(t.Context(), notify.Email, "Anna@example.net", "Code", "42", "42")
	f.Equal("a code is refused", errors.Is(err, mail.ErrBadAddress), true)

	clerk, page := f.User("clerk", access.Agent, "north"), "/console/customers/"+f.anna.Customer
	f.Contains(f.Page(clerk, page+"/details").Text(), "has had no e-mail since", "Use this address again")
	f.Contains(f.Page(clerk, page+"/messages").Text(), "The address has bounced")
	f.User("far", access.Agent, "south").Refused(http.StatusForbidden, "POST", f.path("email/lift-suppression"), body{})

	f.change(body{"emails": []string{"ann@example.net", "anna@example.net"}})
	f.Contains(f.Page(clerk, page+"/details").Text(), "It is not the main address")
	f.change(body{"emails": []string{"ann@example.net"}})
	f.Lacks(f.Page(clerk, page+"/details").Text(), "has bounced")
	f.Post(channelsRoute+"/email/resend", body{}, nil)
	f.await("paid email sent 1")
	f.Await("the warnings about the changes have ended", func() bool { return f.channel(notify.Email).Waiting == 0 })
	for _, m := range f.smtp.Messages() {
		f.Equal("the recipient", m.To[0], "ann@example.net")
	}
}

func TestOnlyABounceOfOurOwnMessageSuppresses(t *testing.T) {
	f := startNotify(t)
	f.email(body{})
	const anna = "anna@example.net"
	suppressed := func() bool { return f.emailPreference().SuppressedAt != nil }
	send := func(key string) mailtest.Message {
		f.queue(notify.Email, key, 1)
		f.await(key + "0 email sent 1")
		return f.smtp.Wait(t, key)
	}
	old := send("ancient")
	f.Pass(31 * 24 * time.Hour)
	first := send("first")
	f.test(notify.Email, "eve@example.net")
	for name, c := range map[string]struct {
		original       mailtest.Message
		action, status string
	}{
		"no message of ours":           {mailtest.Message{}, "failed", "5.1.1"},
		"a message to another address": {f.smtp.Wait(t, "eve@"), "failed", "5.1.1"},
		"an old message":               {old, "failed", "5.1.1"},
		"a delay":                      {first, "delayed", "4.1.1"},
		"a policy":                     {first, "failed", "5.7.26"},
		"a full mailbox":               {first, "failed", "5.2.2"},
	} {
		f.bounce(c.original, anna, c.action, c.status)
		f.Equal("suppressed after "+name, suppressed(), false)
	}
	f.bounce(first, "Anna@Example.net", "failed", "5.1.1")
	f.queue(notify.Email, "held", 1)
	f.await("held0 email failed 0 suppressed")

	f.Pass(time.Minute)
	f.SubmitPage(f.User("clerk", access.Agent, "north"), "/console/customers/"+f.anna.Customer+"/messages/lift")
	f.bounce(first, anna, "failed", "5.1.1")
	f.Equal("suppressed by a late bounce of an earlier message", suppressed(), false)
	f.bounce(send("second"), anna, "failed", "5.1.1")
	f.Equal("suppressed by a new bounce", suppressed(), true)
}

func TestABounceIsExportedAndErased(t *testing.T) {
	f := startNotify(t)
	f.email(body{})
	var person struct{ ID string }
	const address = "gone@example.net"
	f.Post("/v1/customers", body{"name": "Gone", "kind": "individual", "emails": []string{address}}, &person)
	testkit.Must(t, f.Server.Office().Notify.SendSecret(t.Context(), notify.Email, address, "Code", "42", "42"))
	f.bounce(f.smtp.Wait(t, address), address, "failed", "5.1.1")
	f.Contains(f.Do("GET", "/v1/customers/"+person.ID+"/export", "", nil).Body, `"address":"gone@example.net","bounced_at"`)
	f.Post("/v1/customers/"+person.ID+"/erase", nil, nil)
	f.bounce(f.smtp.Wait(t, address), address, "failed", "5.1.1")
	f.Equal("stored bounces", f.Number(`SELECT count(*) FROM notification_bounces`), 0)
}

func TestASlowReplyKeepsItsLease(t *testing.T) {
	f := startNotify(t)
	f.email(body{})
	release := f.smtp.HoldNext(t)
	f.queue(notify.Email, "slow", 1)
	f.smtp.Wait(t, "slow")
	f.Pass(10 * time.Minute)
	f.queue(notify.Email, "next", 1)
	f.await("next0 email sent 1")
	leased := f.Number(`SELECT count(*) FROM notifications WHERE sending AND due_at > $1`, f.Now())
	f.Equal("messages that no other server may take", leased, 1)
	release()
	f.await("slow0 email sent 1")
	f.Equal("messages", len(f.smtp.Messages()), 2)
}
