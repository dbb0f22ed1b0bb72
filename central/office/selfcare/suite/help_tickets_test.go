package suite_test

import (
	"net/netip"
	"regexp"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/selfcare/help"
	"meridian/central/office/support/tickets"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/pure/money"
	"meridian/internal/send/mail/mailtest"
)

type helpWorld struct {
	*world
	smtp *mailtest.Server
}

func startHelp(t *testing.T) helpWorld {
	c := start(t, func(cfg *central.Config) {
		cfg.Outside.PublicURL, cfg.Outside.PrivateTargets = "https://my.example.net", []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	})
	w := helpWorld{c, mailtest.Start(t)}
	w.Post("/v1/notification-channels/email", object{"enabled": true, "server": w.smtp.Addr, "security": "none", "from": "billing@example.net"}, nil)
	w.Post("/v1/mailbox", object{"enabled": false, "address": "help@example.net"}, nil)
	return w
}

// The tests of mailbox and outages are here too: they share a centre, and end in what the customer sees.
//
//meridian:deep
//meridian:norace
func TestSupport(t *testing.T) {
	t.Parallel()
	w := startHelp(t)
	for _, part := range []func(helpWorld){conversation, dispute, limits, forgery, strangers, outage, smallOutages,
		polling} {
		part(w)
	}
}

type helpUser struct {
	*portaltest.Client
	is testkit.Subscriber
}

func (w helpWorld) customer(name, region, language string) helpUser {
	s := w.Subscriber(name, name, region, "")
	w.Post("/v1/customers/change", object{"customer": s.Customer, "emails": []string{name + "@example.net"}, "language": language}, nil)
	return helpUser{w.site.SignIn(s.Customer), s}
}

func (c helpUser) open(subject string) string {
	var t tickets.Ticket
	c.Post("/my/api/tickets", object{"subject": subject, "category": "connection", "text": "The light on the router is red."}, &t)
	return t.ID
}

func (w helpWorld) ticket(id string) (t tickets.Detail) {
	w.Get("/v1/tickets/"+id, &t)
	return t
}

// disputable issues a charge of 30.00, and returns the page that disputes it.
func (w helpWorld) disputable(c helpUser) string {
	id := w.debitNote(c.is.Customer, c.is.Account, manualLine("Visit of a technician", 30*money.Micro)).ID
	return "/my/invoices/" + id + "/lines/1/dispute"
}

func (w helpWorld) closedDaysAgo(ticket string, days int) {
	w.Exec(`UPDATE tickets SET closed_at = $2 WHERE id = $1`, ticket, time.Now().AddDate(0, 0, -days))
}

func conversation(w helpWorld) {
	me := w.customer("anna", "north", "ru")
	id := me.open("No internet")
	page, staff := "/my/help/tickets/"+id, "/v1/tickets/"+id+"/messages"
	w.smtp.Wait(w.T, "anna@", "Мы получили", page)
	w.Post(staff, object{"internal": true, "text": "for staff only", "files": []object{{"name": "for staff only.txt", "data": []byte("x")}}}, nil)
	w.Post(staff, object{"text": "Restart it, please.", "files": []object{{"name": "guide.html", "data": []byte("<script>")}}}, nil)
	t := w.ticket(id)
	var mine tickets.Detail
	me.Get("/my/api/tickets/"+id, &mine)
	w.Want("true", mine.Resolution.Due.Equal(*t.Resolution.Due))
	shown := me.Page(page).Text() + me.Do("GET", "/my/api/tickets/"+id, "", nil).Body
	w.Contains(shown, "Restart it", "guide.html")
	w.Lacks(shown, "for staff only")
	w.Want("404", me.Page(page+"/files/"+t.Messages[1].Files[0].ID).Status)
	file := me.Page(page + "/files/" + t.Messages[2].Files[0].ID)
	w.Contains(file.Body+file.Header.Get("Content-Type")+file.Header.Get("Content-Disposition"), "<script>", tickets.FileType, "attachment")
	w.Want("404", me.Page("/my/help/tickets/"+me.open("Another")+"/files/"+t.Messages[2].Files[0].ID).Status)

	sent := w.smtp.Wait(w.T, "anna@", "Restart it")
	w.Contains(sent.Header.Get("Reply-To"), "help@example.net")
	w.Equal("the ticket", w.deliver("From: anna@example.net\nIn-Reply-To: "+sent.Header.Get("Message-Id")+"\n\nDone.").Ticket, id)
	w.Equal("the ticket", w.deliver("From: work@example.org\n\nIt works.\n> "+strings.ReplaceAll(sent.Text, "\n", "\n> ")).Ticket, id)
	w.Want("It works.", w.ticket(id).Messages[4].Text)

	w.Want("303", me.SubmitPage(page+"/close", "_step", "confirm").Status)
	survey := regexp.MustCompile(`/my/survey/\w+`).FindString(w.smtp.Wait(w.T, "anna@", "закрыто").Text)
	guest := testkit.NewClient(w.T, w.URL, "")
	shown = guest.Do("GET", survey, "", nil).Body
	w.Contains(shown, "Rate our help")
	w.Lacks(shown, "No internet")
	w.Want("404", guest.Do("GET", "/my/survey/t"+id+"x"+strings.Repeat("0", 24), "", nil).Status)
	w.closedDaysAgo(id, 31)
	w.Contains(guest.Do("GET", survey, "", nil).Body, "link has expired")
	w.Want("404", me.SubmitPage(survey, "score", "2").Status)
	w.closedDaysAgo(id, 29)
	me.SubmitPage(survey, "score", "4")
	me.SubmitPage(survey, "score", "1")
	w.Want("4", w.ticket(id).Rating)
	shown = w.Do("GET", "/v1/messages", "", nil).Body
	w.Contains(shown, "ticket.reply")
	w.Lacks(shown, "Restart it", survey)
	for _, m := range w.smtp.Messages() {
		w.Lacks(m.Text, "for staff only")
	}
}

func dispute(w helpWorld) {
	me := w.customer("dina", "north", "en")
	form := w.disputable(me)
	refused := me.SubmitPage(form, "amount", "31", "text", "Nobody came.")
	w.Want("422", refused.Status)
	w.Contains(refused.Body, "Nobody came.")
	page := me.SubmitPage(form, "amount", "12,50", "text", "Nobody came.").Header.Get("Location")
	w.Contains(me.Page(page).Text(), "Under review", "12.50")
	w.Equal("the redirect", me.Page(form).Header.Get("Location"), page)
}

func limits(w helpWorld) {
	me := w.customer("fred", "north", "en")
	path := "/my/api/tickets/" + me.open("Many") + "/messages"
	w.Want("files", me.Refused(400, "POST", path, object{"files": []object{{"name": "a", "data": make([]byte, tickets.MaxFileBytes+1)}}}).Field)
	for range help.MaxMessagesPerHour - 1 {
		me.Post(path, object{"text": "more"}, nil)
	}
	me.Refused(429, "POST", path, object{"text": "more"})
}
