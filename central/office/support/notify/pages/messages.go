package pages

import (
	"cmp"
	"context"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/notify"
	"meridian/internal/web"
)

type message = notify.CustomerMessage

func stateName(ctx context.Context, state string) string {
	return web.T(ctx, map[string]string{
		notify.Queued: web.Mark("Waiting"), notify.Sent: web.Mark("Sent"), notify.Failed: web.Mark("Failed"), notify.Skipped: web.Mark("Not sent"),
	}[state])
}

func reasonText(ctx context.Context, reason string) string {
	if reason == "" {
		return ""
	}
	return web.T(ctx, map[string]string{
		notify.Rejected: web.Mark("Refused by the other side"), notify.Unconfirmed: web.Mark("Not confirmed; it may have arrived"),
		notify.Expired: web.Mark("Too old to send"), notify.Outdated: web.Mark("No longer true"), notify.Cancelled: web.Mark("Cancelled"),
		notify.ChannelOff: web.Mark("The channel is off"), notify.NoAddress: web.Mark("No address"),
		notify.Muted: web.Mark("Turned off for this customer"), notify.NoConsent: web.Mark("No marketing consent"),
		notify.Suppressed: web.Mark("The address has bounced"),
	}[reason])
}

func messageList(r *console.Request, title, route string, ofAll bool) console.List[message] {
	var states []web.Option
	for _, s := range []string{notify.Queued, notify.Sent, notify.Failed, notify.Skipped} {
		states = append(states, web.Option{Value: s, Label: stateName(r, s)})
	}
	return console.List[message]{
		Title: title, Path: route, NoExport: true, Empty: web.T(r, "No messages yet."),
		Filters: []web.Field{
			{Name: "channel", Label: web.T(r, "Channel"), Options: channelOptions(r)},
			{Name: "state", Label: web.T(r, "Status"), Options: states},
		},
		Columns: []web.Column[message]{
			{Title: web.T(r, "Time"), Cell: func(m message) web.Cell { return web.TimeCell(r, *cmp.Or(m.FinishedAt, &m.CreatedAt)) }},
			{Title: web.T(r, "Customer"), Hide: !ofAll, Cell: func(m message) web.Cell {
				return web.Link(cmp.Or(m.CustomerName, m.Customer), frame.Link(m.Customer, "messages"))
			}},
			{Title: web.T(r, "Channel"), Cell: func(m message) web.Cell { return web.Cell{Text: channelName(r, m.Channel), NoWrap: true} }},
			{Title: web.T(r, "Message"), Cell: func(m message) web.Cell {
				if ofAll {
					return web.Text(topicName(r, m.Topic))
				}
				return web.Text(topicName(r, m.Topic)).WithNote(m.Text)
			}},
			{Title: web.T(r, "Status"), Cell: func(m message) web.Cell {
				tone := cmp.Or(map[string]web.Tone{notify.Sent: web.OK, notify.Failed: web.Bad, notify.Queued: web.Info}[m.State], web.Neutral)
				return web.Tag(tone, stateName(r, m.State)).WithNote(web.Join(r, reasonText(r, m.Reason), m.Error))
			}},
			{Hide: !r.Can(access.CustomersWrite), Cell: func(m message) web.Cell {
				if m.State != notify.Failed && m.Error == "" {
					return web.Cell{}
				}
				return button(web.T(r, "Send again"), m.Customer, "retry", "key", m.Key, "channel", string(m.Channel))
			}},
		},
	}
}

func button(label, customer, action string, pairs ...string) web.Cell {
	return web.Custom(web.TextButton(web.Action{Label: label, Post: true, Href: web.URL(frame.Link(customer, "messages")+"/"+action, pairs...)}))
}

func logPage(r *console.Request) error {
	list := messageList(r, web.T(r, "Delivery log"), "/v1/messages", true)
	list.Header = top(r)
	return list.Serve(r)
}

func customerRoute(r *console.Request, rest string) string {
	return web.Path("/v1/customers", r.Param("id")) + "/" + rest
}

func customerPage(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	var p notify.NotificationPreferences
	if err := r.Get(customerRoute(r, "notification-preferences"), &p); err != nil {
		return err
	}
	list := messageList(r, web.Join(r, frame.Title(r, o), web.T(r, "Messages")), customerRoute(r, "messages"), false)
	list.Header, list.Above = frame.Top(r, o), preferencesCard(preferenceColumns(r, o.ID), p.Channels)
	return list.Serve(r)
}

func preferenceColumns(r *console.Request, customer string) []web.Column[notify.ChannelPreference] {
	type item = notify.ChannelPreference
	readOnly := !r.Can(access.CustomersWrite)
	return []web.Column[item]{
		{Title: web.T(r, "Channel"), Cell: func(p item) web.Cell { return web.Text(channelName(r, p.Channel)) }},
		{Title: web.T(r, "Status"), Cell: func(p item) web.Cell {
			switch {
			case p.Muted:
				return web.Tag(web.Neutral, reasonText(r, notify.Muted))
			case !p.Enabled:
				return web.Tag(web.Neutral, reasonText(r, notify.ChannelOff))
			case !p.HasAddress && p.Channel == notify.Telegram:
				return web.Tag(web.Neutral, web.T(r, "Not connected"))
			case p.SuppressedAt != nil:
				return web.Tag(web.Bad, reasonText(r, notify.Suppressed))
			case !p.HasAddress:
				return web.Tag(web.Warn, reasonText(r, notify.NoAddress))
			}
			return web.Tag(web.OK, web.T(r, "On"))
		}},
		{Hide: readOnly, Cell: func(p item) web.Cell {
			if p.Muted {
				return button(web.T(r, "Turn on"), customer, "mute", "on", string(p.Channel))
			}
			return button(web.T(r, "Turn off"), customer, "mute", "off", string(p.Channel))
		}},
		{Hide: readOnly, Cell: func(p item) web.Cell {
			switch {
			case p.Channel == notify.Telegram && p.HasAddress:
				return button(web.T(r, "Disconnect Telegram"), customer, "unlink")
			case p.Channel == notify.Telegram && p.Enabled:
				return button(web.T(r, "Connect Telegram"), customer, "link")
			}
			return web.Cell{}
		}},
	}
}

// act posts to one of the customer's routes and returns to their messages.
func act(r *console.Request, route string, in any, done string) error {
	if err := r.Post(customerRoute(r, route), in, nil); err != nil {
		return err
	}
	return r.Redirect(frame.Link(r.Param("id"), "messages"), done)
}

func mute(r *console.Request) error {
	var p notify.NotificationPreferences
	if err := r.Get(customerRoute(r, "notification-preferences"), &p); err != nil {
		return err
	}
	in := notify.PreferencesChange{Muted: []notify.Channel{}}
	for _, c := range p.Channels {
		if name := string(c.Channel); name == r.Query("off") || c.Muted && name != r.Query("on") {
			in.Muted = append(in.Muted, c.Channel)
		}
	}
	return act(r, "notification-preferences", in, web.T(r, "The preference was saved."))
}

func retry(r *console.Request) error {
	return act(r, "messages/retry", notify.MessageRetry{Key: r.Query("key"), Channel: notify.Channel(r.Query("channel"))},
		web.T(r, "The message will be sent again."))
}

func unlink(r *console.Request) error {
	return act(r, "telegram/unlink", struct{}{}, web.T(r, "Telegram was disconnected."))
}

func link(r *console.Request) error {
	var l notify.TelegramLink
	if err := r.Post(customerRoute(r, "telegram/link"), struct{}{}, &l); err != nil {
		return err
	}
	back, title := frame.Link(r.Param("id"), "messages"), web.T(r, "Connect Telegram")
	if l.URL == "" {
		return r.RedirectWith(back, web.Warn, web.T(r, "A link is shown only once. Make a new one."))
	}
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Messages"), Href: back}}),
		web.Notice(web.Info, "",
			web.T(r, "Give this link only to the customer. They open it and press Start. It works once, until {time}.",
				web.DateTime(r, l.ExpiresAt))),
		web.Code(l.URL))
}
