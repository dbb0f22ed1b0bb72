package suite_test

import (
	"fmt"
	"strings"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/support/mailbox"
	"meridian/central/office/support/tickets"
	"meridian/central/office/testkit"
	"meridian/internal/format/mailin/imaptest"
)

func (w helpWorld) deliver(raw string) (out mailbox.Received) {
	w.Post("/v1/mailbox/messages", object{"raw": []byte(raw)}, &out)
	return out
}

func forgery(w helpWorld) {
	me := w.customer("vera", "north", "en")
	own := me.open("Mine")
	forged := w.deliver("From: Vera@example.net\nReply-To: eve@example.org\nSubject: Re: Request " + own + "\n\nt" + own + "x" + strings.Repeat("0", 24))
	w.Equal("the outcome", forged.Outcome, mailbox.Opened)
	w.Equal("the customer", w.ticket(forged.Ticket).Customer, me.is.Customer)
	w.Contains(w.Page(w.User("clerk", access.Agent, "north"), "/console/tickets/"+forged.Ticket).Text(), "The sender is not verified")
	w.User("far", access.Agent, "south").Refused(403, "GET", "/v1/mailbox/tickets/"+forged.Ticket, nil)
	w.Post("/v1/tickets/"+forged.Ticket+"/messages", object{"text": "Your balance is fine."}, nil)
	w.Want("vera@example.net", strings.Join(w.smtp.Wait(w.T, "Your balance is fine.").To, " "))

	var person struct{ ID string }
	w.Post("/v1/customers", object{"name": "Gone", "kind": "individual", "emails": []string{"gone@example.net"}}, &person)
	w.deliver("From: gone@example.net\nAuto-Submitted: auto-replied\nSubject: In hospital\n\n")
	w.Contains(w.Do("GET", "/v1/customers/"+person.ID+"/export", "", nil).Body, "In hospital")
	w.Post("/v1/customers/"+person.ID+"/erase", nil, nil)
	shown := w.Do("GET", "/v1/mailbox/messages", "", nil).Body
	w.Contains(shown, "ignored")
	w.Lacks(shown, "In hospital")
}

func strangers(w helpWorld) {
	w.Equal("the outcome", w.deliver("From: robot@example.org\nPrecedence: bulk\n\nNews").Outcome, mailbox.Opened)
	const raw = "From: omar@example.org\nMessage-ID: <1@example.org>\nSubject: =?windows-1256?Q?=E3=D1=CD=C8=C7?=\n\nHello"
	id := w.deliver(raw).Ticket
	w.Equal("the ticket", w.deliver("Received: again\n"+raw).Ticket, id)
	thread := "\nIn-Reply-To: " + w.smtp.Wait(w.T, "omar@", "استلمنا", id).Header.Get("Message-Id") + "\n\nAway"
	w.Equal("the outcome", w.deliver("From: omar@example.org\nAuto-Submitted: auto-replied"+thread).Outcome, mailbox.Ignored)
	w.Equal("the outcome", w.deliver("From: MAILER-DAEMON@example.org"+thread).Outcome, mailbox.Bounced)
	w.Want("1", len(w.ticket(id).Messages))
	w.Post("/v1/tickets/"+id+"/messages", object{"text": "See the prices.", "files": []object{{"name": "prices.txt", "data": []byte("cheap")}}}, nil)
	w.Want("cheap", string(w.smtp.Wait(w.T, "omar@", "See the prices.").Files["prices.txt"]))
	for i := range mailbox.MaxTicketsPerSender + 1 {
		w.Equal("too many tickets", w.deliver(fmt.Sprint("From: loop@example.org\n\n", i)).Problem == mailbox.TooMany, i == mailbox.MaxTicketsPerSender)
	}
	for _, m := range w.smtp.Messages() {
		w.Lacks(m.To[0], "robot@")
	}
}

func polling(w helpWorld) {
	server := imaptest.Start(w.T)
	settings := object{"enabled": false, "address": "help@example.net", "server": server.Addr, "username": imaptest.Username, "password": "wrong"}
	test := func(field string, value any) string {
		settings[field] = value
		w.Post("/v1/mailbox", settings, nil)
		return w.Do("POST", "/v1/mailbox/test", "", object{}).Body
	}
	count := func() int {
		var list api.List[tickets.Ticket]
		w.Get("/v1/tickets?only=unknown", &list)
		return len(list.Items)
	}
	w.Contains(test("ca", ""), "certificate")
	w.Contains(test("ca", server.CA), "sign in")
	test("enabled", true)
	w.Await("the error is shown", func() bool { return strings.Contains(w.Do("GET", "/v1/mailbox", "", nil).Body, "sign in") })

	const stored = "From: crash@example.org\r\n\r\nStored, and not yet marked as read"
	w.deliver(stored)
	before := count()
	server.Deliver(w.T, "From: old@example.org\r\n\r\nOld", `\Seen`)
	for _, raw := range []string{stored, "Subject: nobody\r\n\r\n\x00",
		"From: big@example.org\r\nContent-Type: image/png\r\n\r\n" + strings.Repeat("x", tickets.MaxFileBytes+1),
		"From: new@example.org\r\n\r\nNew", "From: new@example.org\r\n\r\nNew"} {
		server.Deliver(w.T, raw)
	}
	testkit.Serve(w.T, w.Config)
	settings["enabled"] = false
	w.Contains(test("password", imaptest.Password), `"waiting":5`)
	settings["enabled"] = true
	w.Post("/v1/mailbox", settings, nil)
	w.Await("the poll has ended", func() bool { return strings.Contains(w.Do("GET", "/v1/mailbox", "", nil).Body, "polled_at") })
	w.Want("0", server.Unread(w.T))
	w.Equal("tickets of unknown senders", count(), before+2)
	w.Contains(w.Page(w.User("desk", access.Agent), "/console/mailbox").Text(), "no usable sender", "Some files did not fit", "reached no ticket")

	server.Deliver(w.T, "From: read@example.org\r\n\r\nA person opened it first", `\Seen`)
	w.Post("/v1/mailbox/poll", object{}, nil)
	w.Await("the read message is taken", func() bool { return count() == before+3 })

	shown := w.Do("GET", "/v1/audit?limit=500", "", nil).Body
	w.Contains(shown, "mailbox")
	w.Lacks(shown, imaptest.Password, "omar@")
	settings["enabled"], settings["password"], settings["ca"] = false, "", ""
	w.Want("password", w.Refused(400, "POST", "/v1/mailbox", settings).Field)

	guarded := w.Config
	guarded.Outside.PrivateTargets = nil
	other := testkit.Serve(w.T, guarded)
	w.Contains(other.Do("POST", "/v1/mailbox/test", "", object{}).Body, "not a public address")
	w.Want("server", other.Refused(400, "POST", "/v1/mailbox", settings).Field)
}
