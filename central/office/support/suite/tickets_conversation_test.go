package suite_test

import (
	"bytes"
	"fmt"
	"mime/multipart"
	"net/http/httptest"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/calendar"
	"meridian/central/office/support/tickets"
	"meridian/central/office/support/tickets/sla"
	"meridian/central/office/testkit"
)

func conversation(f ticketWorld) {
	s, me := f.customer("talk")
	t, _ := call(f, f.s.Open, me, tickets.NewTicket{Customer: s.Customer, Category: "connection", Priority: "urgent", Subject: "No\r\ninternet", Text: "Help"})
	f.agent.Post(route(t.ID, "messages"), tickets.Reply{Text: "A note", Internal: true}, nil)
	f.agent.Post(route(t.ID, "change"), body{"assignee": "agent"}, nil)
	d := f.get(t.ID)
	f.Want("No internet network high running true", d.Subject, d.Queue, d.Priority, d.Response.State, d.Account == s.Account)
	rate := func(score int) fault.Code {
		return callOn(f, f.s.Rate, me, t.ID, tickets.Rating{Score: score, Comment: "Quick"})
	}
	f.Want("conflict", rate(5))
	f.agent.Post(route(t.ID, "messages"), tickets.Reply{Text: "Fixed", State: tickets.Closed}, nil)
	f.Want("invalid ok conflict", rate(6), rate(4), rate(1))

	f.Want("ok", callOn(f, f.s.Reply, me, t.ID, tickets.Reply{Text: "Again", Internal: true, State: tickets.Closed}))
	d, _ = call(f, f.s.Get, me, t.ID)
	f.Want("open 4 met [reply reply closed rated reopened reply]", d.State, d.Rating, d.Response.State, kinds(d))
	f.Want("", d.Assignee+d.Queue+d.Messages[1].Author)
	f.Want("ok conflict", code(call(f, f.s.Close, me, t.ID)), rate(1))
	f.pass(tickets.ReopenPeriod + time.Second)
	f.Want("conflict", callOn(f, f.s.Reply, me, t.ID, tickets.Reply{Text: "Late"}))
	f.Want("[closed closed customer_replied opened rated reopened replied]", f.events(s.Customer))

	another := func() fault.Code {
		return code(call(f, f.s.Open, me, tickets.NewTicket{Customer: s.Customer, Subject: "More", Text: "Help"}))
	}
	for range tickets.MaxPerDay {
		f.Want("ok", another())
	}
	f.Want("throttled", another())
}

func reach(f ticketWorld) {
	s, _ := f.customer("owner")
	o, other := f.customer("other")
	id, invoice := f.open(s.Customer, ""), f.bill(s)
	for _, by := range []tickets.Actor{other, {}} {
		for _, got := range []fault.Code{
			code(call(f, f.s.Get, by, id)), code(call(f, f.s.Close, by, id)), code(call(f, f.s.Reopen, by, id)),
			callOn(f, f.s.Reply, by, id, tickets.Reply{Text: "x"}), callOn(f, f.s.Rate, by, id, tickets.Rating{Score: 1}),
			code(call(f, f.s.Open, by, tickets.NewTicket{Account: s.Account, Subject: "x", Text: "x"})),
			code(call(f, f.s.Open, by, tickets.NewTicket{Customer: o.Customer, Account: s.Account, Subject: "x", Text: "x"})),
			code(call(f, f.s.Dispute, by, tickets.NewDispute{Invoice: invoice, Line: 1, Text: "x"})),
		} {
			f.Want("not_found", got)
		}
		list, _ := call(f, f.s.List, by, tickets.Filter{Customer: s.Customer})
		f.Want("[]", list.Items)
	}
	south, north := f.User("south", access.Agent, "south"), f.User("north", access.Agent, "north")
	south.Refused(403, "GET", "/v1/tickets/"+id, nil)
	south.Refused(403, "POST", route(id, "close"), body{})
	south.Refused(403, "POST", "/v1/tickets/disputes", tickets.NewDispute{Invoice: invoice, Line: 1, Text: "x"})
	var hidden, shown api.List[tickets.Ticket]
	var n tickets.Counts
	south.Get("/v1/tickets", &hidden)
	south.Get("/v1/tickets/counts", &n)
	north.Get("/v1/tickets?number="+id, &shown)
	f.Want("0 0 1", len(hidden.Items), n.Open, len(shown.Items))
	for _, login := range []string{"south", "nobody"} {
		f.Want("assignee", f.Refused(400, "POST", route(id, "change"), body{"assignee": login}).Field)
	}
}

func attachments(f ticketWorld) {
	s, me := f.customer("files")
	id, page := f.open(s.Customer, ""), bytes.Repeat([]byte("<script>alert(1)</script>"), 25_000) // two parts
	var form bytes.Buffer
	w := multipart.NewWriter(&form)
	part, _ := w.CreateFormFile("files", "..\\a\u202e.html")
	part.Write(page)
	w.WriteField("as", "note")
	w.Close()
	r, sent := httptest.NewRequest("POST", "/console/tickets/"+id, &form), httptest.NewRecorder()
	r.Header.Set("Content-Type", w.FormDataContentType())
	f.Env.Console.As(f.agent.Principal).ServeHTTP(sent, r)
	f.Want("303", sent.Code)

	file := f.get(id).Messages[1].Files[0].ID
	got := f.Page(f.agent, "/console/tickets/"+id+"/files/"+file)
	f.Want("true application/octet-stream attachment; filename=a.html nosniff", got.Body == string(page),
		got.Header.Get("Content-Type"), got.Header.Get("Content-Disposition"), got.Header.Get("X-Content-Type-Options"))
	f.Want("not_found", callOn(f, f.s.File, me, id, file))

	send := func(id string, count, size int) fault.Code {
		return callOn(f, f.s.Reply, me, id, tickets.Reply{Files: slices.Repeat([]tickets.File{{Name: "a", Data: make([]byte, size)}}, count)})
	}
	f.Want("invalid invalid invalid", send(id, 6, 1), send(id, 2, tickets.MaxFileBytes/2+1), send(id, 1, 0))
	many := f.open(s.Customer, "")
	for range 6 {
		f.Want("ok ok", send(id, 1, tickets.MaxFileBytes), send(many, 5, 1))
	}
	f.Want("invalid invalid", send(id, 1, tickets.MaxFileBytes), send(many, 1, 1))
	own := f.get(many).Messages[1].Files[0].ID
	f.Want("ok not_found", callOn(f, f.s.File, me, many, own), callOn(f, f.s.File, me, id, own))
}

func unknownSender(f ticketWorld) {
	s, me := f.customer("sender")
	f.gold(s.Account)
	in := tickets.NewTicket{Sender: "Ann <ann@example.com>", Channel: tickets.ByEmail, Subject: "Hello", Text: "Who am I?"}
	t, _ := call(f, f.s.Open, tickets.Sender(), in)
	f.Want("ann@example.com not_found", f.get(t.ID).Sender, code(call(f, f.s.Get, tickets.Customer(""), t.ID)))
	f.Want("303", f.SubmitPage(f.agent, "/console/tickets/"+t.ID+"/attach?customer="+s.Customer).Status)
	d, _ := call(f, f.s.Get, me, t.ID)
	f.Want("Who am I? Gold [attached]", d.Messages[0].Text, d.Policy, f.events(s.Customer))
	f.Want("", d.Sender)
	f.Refused(409, "POST", route(t.ID, "attach"), body{"customer": s.Customer})
	f.Refused(409, "POST", route(t.ID, "erase"), body{})

	t, _ = call(f, f.s.Open, tickets.Sender(), in)
	f.Post(route(t.ID, "erase"), body{}, nil)
	d = f.get(t.ID)
	f.Want("closed", d.State)
	f.Want("", d.Sender+d.Subject+d.Messages[0].Text)
}

func privacy(f ticketWorld) {
	const secret = "Flat 9 in Quince Street"
	f.Post("/v1/customers", body{"id": "private", "kind": "individual", "name": "Pat"}, nil)
	f.Post("/v1/accounts", body{"id": "private", "customer": "private", "currency": "EUR"}, nil)
	var t tickets.Ticket
	f.Post("/v1/tickets", tickets.NewTicket{
		Customer: "private", Subject: secret, Text: secret, Files: []tickets.File{{Name: secret, Data: []byte(secret)}},
	}, &t)
	disputed := f.dispute(tickets.Customer("private"), f.bill(testkit.Subscriber{Account: "private"}), 1, "")
	for _, table := range []string{"tickets", "ticket_messages", "ticket_files", "events", "idempotency", "audit_log"} {
		query := `SELECT x::TEXT FROM ` + table + ` AS x`
		if table == "ticket_files" {
			query += ` WHERE size < 100`
		}
		if rows := strings.Join(f.Texts(query), ""); rows == "" || strings.Contains(rows, secret) || strings.Contains(rows, fmt.Sprintf("%x", secret)) {
			f.T.Errorf("%s is empty, or holds the text in clear", table)
		}
	}
	var export struct {
		Other struct{ Tickets []tickets.Detail }
	}
	f.Get("/v1/customers/private/export", &export)
	i := slices.IndexFunc(export.Other.Tickets, func(d tickets.Detail) bool { return d.Subject == secret })
	f.Want(secret, string(export.Other.Tickets[i].Messages[0].Files[0].Data))

	f.Post("/v1/customers/private/erase", body{}, nil)
	d := f.get(t.ID)
	f.Want("closed [] withdrawn []", d.State, d.Messages[0].Files, f.get(disputed).Dispute.State, f.holds("private"))
	f.Want("", d.Subject+d.Messages[0].Text)
	f.Refused(409, "POST", route(t.ID, "messages"), body{"text": secret})
	f.Refused(409, "POST", "/v1/tickets", body{"customer": "private", "subject": "x", "text": "x"})
}

func settings(f ticketWorld) {
	const path = "/v1/ticket-settings"
	s, _ := f.customer("tv")
	var queue, category, canned tickets.Choice
	f.Post(path, tickets.Choice{Kind: tickets.Queue, Name: "TV"}, &queue)
	f.Post(path, tickets.Choice{Kind: tickets.Category, Name: "No picture", Queue: queue.ID, Priority: "low"}, &category)
	f.Post(path, tickets.Choice{Kind: tickets.CannedReply, Name: "Hello", Text: "Dear {name}, about {ticket} {other}"}, &canned)
	t, in := tickets.Ticket{}, tickets.NewTicket{Customer: s.Customer, Category: category.ID, Subject: "x", Text: "x"}
	f.Post("/v1/tickets", in, &t)
	page := f.SubmitPage(f.agent, "/console/tickets/"+t.ID, "text", "Draft.", "canned", canned.ID).Text()
	f.Want("true low true [reply]", t.Queue == queue.ID, t.Priority,
		strings.Contains(page, "Draft. Dear Customer tv, about "+t.ID+" {other}"), kinds(f.get(t.ID)))
	queue.Retired, category.Retired = true, true
	f.Want("retired", f.Refused(400, "POST", path, queue).Field)
	f.Post(path, category, nil)
	f.Post(path, queue, nil)
	f.Want("category", f.Refused(400, "POST", "/v1/tickets", in).Field)

	admin := f.User("configurer", access.Admin)
	for path, fields := range map[string][]string{
		"/console/ticket-settings/edit?kind=queue&id=support": {"name", "Front desk"},
		"/console/tickets/" + t.ID + "/change":                {"queue", "support", "category", category.ID, "priority", "high", "assignee", "agent"},
	} {
		f.Want("200 303", f.Page(admin, path).Status, f.SubmitPage(admin, path, fields...).Status)
	}
	f.Want("true", strings.Contains(f.Page(admin, "/console/tickets/"+t.ID).Text(), "Queue Front desk Category No picture Priority High Assignee agent"))

	for field, spoil := range map[string]func(*sla.Policy){
		"zone":                          func(p *sla.Policy) { p.Zone = "Mars" },
		"weekend":                       func(p *sla.Policy) { p.Calendar.Weekend = calendar.Weekdays() },
		"targets":                       func(p *sla.Policy) { p.Targets = p.Targets[1:] },
		"targets[1].resolution_minutes": func(p *sla.Policy) { p.Targets[1].ResolutionMinutes = 1 },
		"targets[0].response_penalty":   func(p *sla.Policy) { p.Targets[0].ResponsePenalty = "0.001" },
		"escalate_to":                   func(p *sla.Policy) { p.EscalateTo = "nobody" },
	} {
		p := sla.Default("UTC", "EUR")
		spoil(&p)
		f.Want(field, f.Refused(400, "POST", "/v1/sla-policies", p).Field)
	}
}
