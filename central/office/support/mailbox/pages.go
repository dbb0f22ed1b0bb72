package mailbox

import (
	"cmp"
	"context"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/tickets"
	"meridian/internal/web"
)

const textContext = web.Context("mailbox")

const (
	home         = "/console/mailbox"
	settingsPath = home + "/settings"
)

func registerPages(c *console.Console) {
	pages := c.Pages(textContext)
	pages.Get(home, access.TicketsRead, logPage)
	pages.Post(home+"/poll", access.TicketsWrite, pollPage)
	pages.Form(settingsPath, access.TicketsConfigure, settingsPage)
	pages.Home(access.TicketsWrite, func(r *console.Request) templ.Component {
		var status Status
		if r.User.Limited() || r.Get(apiPath, &status) != nil {
			return nil
		}
		return warnings(status)
	})
}

func outcomeTag(ctx context.Context, outcome string) web.Cell {
	return map[string]web.Cell{
		Opened: web.Tag(web.OK, web.T(ctx, "Opened a ticket")), Replied: web.Tag(web.OK, web.T(ctx, "Added as a reply")),
		Ignored: web.Tag(web.Neutral, web.T(ctx, "Automatic reply")), Bounced: web.Tag(web.Warn, web.T(ctx, "Our e-mail was not delivered")),
		Failed: web.Tag(web.Bad, web.T(ctx, "Not taken")),
	}[outcome]
}

func problemText(ctx context.Context, problem string) string {
	return map[string]string{
		Unreadable:     web.T(ctx, "It is damaged or has no usable sender. See the flagged original in the mailbox."),
		TooMany:        web.T(ctx, "Too many messages. To take it later, mark it as unread in the mailbox."),
		Incomplete:     web.T(ctx, "A part was too large or damaged. See the flagged original in the mailbox."),
		FilesLeftOut:   web.T(ctx, "Some files did not fit. See the flagged original in the mailbox."),
		CharsetAssumed: web.T(ctx, "It named no character set, so the text may be garbled."),
	}[problem]
}

func logPage(r *console.Request) error {
	var status Status
	if err := r.Get(apiPath, &status); err != nil {
		return err
	}
	var outcomes []web.Option
	for _, o := range []string{Opened, Replied, Ignored, Bounced, Failed} {
		outcomes = append(outcomes, web.Option{Value: o, Label: outcomeTag(r, o).Text})
	}
	return console.List[Received]{Title: web.T(r, "Support mailbox"), Path: apiPath + "/messages", Personal: true, Live: 10 * time.Second,
		Above: statusView(status), Empty: web.T(r, "No e-mail has arrived yet."),
		Actions: []web.Action{
			{Label: web.T(r, "Fetch now"), Href: home + "/poll", Post: true, Hide: !status.Enabled || !r.Can(access.TicketsWrite)},
			{Label: web.T(r, "Settings"), Href: settingsPath, Primary: !status.Enabled, Hide: !r.Can(access.TicketsConfigure)},
		},
		Filters: []web.Field{{Name: "outcome", Label: web.T(r, "Result"), Options: outcomes}},
		Columns: []web.Column[Received]{
			{Title: web.T(r, "Time"), Cell: func(m Received) web.Cell { return web.TimeCell(r, m.ReceivedAt) }},
			{Title: web.T(r, "Sender"), Cell: func(m Received) web.Cell { return web.ID(m.Sender).WithNote(m.Subject) }},
			{Title: web.T(r, "Result"), Cell: func(m Received) web.Cell { return outcomeTag(r, m.Outcome).WithNote(problemText(r, m.Problem)) }},
			{Title: web.T(r, "Ticket"), Cell: func(m Received) web.Cell { return web.Link(m.Ticket, web.Path("/console/tickets", m.Ticket)) }},
		},
	}.Serve(r)
}

func pollPage(r *console.Request) error {
	if err := r.Post(apiPath+"/poll", nil, nil); err != nil {
		return err
	}
	return r.Redirect(home, web.T(r, "New e-mail will appear here in a moment."))
}

func settingsPage(r *console.Request) error {
	var status Status
	if err := r.Get(apiPath, &status); err != nil {
		return err
	}
	f := r.Form
	in := Change{web.Bind(r, f, Settings{}), f.Values.Get("password")}
	if !r.Submitted() {
		f.Fill(status.Settings)
		f.Set("folder", cmp.Or(status.Settings.Folder, "INBOX"))
	} else if r.Submit(apiPath, in, nil) {
		if !f.Checked("test") {
			return r.Redirect(home, web.T(r, "The settings were saved."))
		}
		var result TestResult
		if err := r.Post(apiPath+"/test", nil, &result); err != nil {
			result.Error = r.Explain(err)
		}
		if !result.OK {
			return r.RedirectWith(settingsPath, web.Bad, web.T(r, "The settings were saved, but the test failed: {error}", result.Error))
		}
		return r.Redirect(settingsPath, web.T(r, "The connection works. Messages waiting: {count}.", web.Number(r, result.Waiting)))
	}
	return r.Render(web.T(r, "Mailbox settings"), settingsView(r.Form, status))
}

// ticketCard warns the agent that a ticket has e-mail, and of what is missing from it.
func ticketCard(r *console.Request, t *tickets.Detail) templ.Component {
	var list api.List[Received]
	if err := r.Get(web.URL(web.Path(apiPath, "tickets", t.ID), "limit", "20"), &list); err != nil {
		return web.Notice(web.Warn, "", r.Explain(err))
	}
	if len(list.Items) == 0 {
		return nil
	}
	return cardView(list.Items, t.Customer != "")
}
