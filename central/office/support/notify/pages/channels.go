package pages

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/notify"
	"meridian/internal/web"
)

const channelsRoute = "/v1/notification-channels"

func channelsPage(r *console.Request) error {
	type item = notify.NotificationChannel
	return console.List[item]{
		Title: web.T(r, "Notifications"), Path: channelsRoute, Header: top(r), NoExport: true,
		Columns: []web.Column[item]{
			{Title: web.T(r, "Channel"), Cell: func(c item) web.Cell {
				return web.Link(channelName(r, c.Channel), web.Path(channelsPath, string(c.Channel)))
			}},
			{Title: web.T(r, "Status"), Cell: func(c item) web.Cell { return channelTag(r, &c) }},
			{Title: web.T(r, "Health"), Cell: func(c item) web.Cell {
				if !c.SetUp {
					return web.Cell{}
				}
				return healthTag(r, c.ChannelHealth)
			}},
			{Title: web.T(r, "Last error"), Cell: func(c item) web.Cell { return lastError(r, c.ChannelHealth) }},
			{Title: web.T(r, "Quiet hours"), Cell: func(c item) web.Cell {
				if c.QuietFrom == "" {
					return web.Cell{}
				}
				return web.ID(c.QuietFrom + "–" + c.QuietTo)
			}},
			{Title: web.T(r, "Waiting"), Numeric: true, Cell: func(c item) web.Cell {
				return web.Link(web.Number(r, c.Waiting), web.URL(logPath, "channel", string(c.Channel), "state", notify.Queued))
			}},
		},
	}.Serve(r)
}

func channelTag(ctx context.Context, c *notify.NotificationChannel) web.Cell {
	switch {
	case !c.SetUp:
		return web.Tag(web.Neutral, web.T(ctx, "Not set up"))
	case !c.Enabled:
		return web.Tag(web.Neutral, web.T(ctx, "Off"))
	case c.Error != "" && c.Error == c.LastError:
		return web.Tag(web.Warn, web.T(ctx, "Retrying"))
	case c.Error != "":
		return web.Tag(web.Warn, web.T(ctx, "Retrying")).WithNote(c.Error)
	}
	return web.Tag(web.OK, web.T(ctx, "On"))
}

func healthTag(ctx context.Context, h notify.ChannelHealth) web.Cell {
	switch h.Health {
	case notify.Working:
		return web.Tag(web.OK, web.T(ctx, "Working"))
	case notify.Failing:
		return web.Tag(web.Bad, web.T(ctx, "Failing"))
	}
	return web.Tag(web.Neutral, web.T(ctx, "Not used yet"))
}

func lastError(ctx context.Context, h notify.ChannelHealth) web.Cell {
	return timeCell(ctx, h.LastErrorAt).WithNote(h.LastError)
}

func timeCell(ctx context.Context, t *time.Time) web.Cell {
	if t == nil {
		return web.Cell{}
	}
	return web.TimeCell(ctx, *t)
}

// HealthFacts describes a connection's health, for the top of its settings page.
func HealthFacts(ctx context.Context, h notify.ChannelHealth) []web.Fact {
	return []web.Fact{
		{Label: web.T(ctx, "Health"), Value: healthTag(ctx, h)},
		{Label: web.T(ctx, "Last success"), Value: timeCell(ctx, h.WorkedAt), Hide: h.WorkedAt == nil},
		{Label: web.T(ctx, "Last error"), Value: lastError(ctx, h), Hide: h.LastErrorAt == nil},
	}
}

func channelFacts(ctx context.Context, c *notify.NotificationChannel) []web.Fact {
	return append(HealthFacts(ctx, c.ChannelHealth),
		web.Fact{Label: web.T(ctx, "Next attempt"), Value: timeCell(ctx, c.PausedUntil), Hide: c.PausedUntil == nil || !c.Enabled})
}

func resend(r *console.Request) error {
	var result notify.ChannelResend
	if err := r.Post(web.Path(channelsRoute, r.Param("channel"), "resend"), struct{}{}, &result); err != nil {
		return err
	}
	return r.Redirect(web.Path(channelsPath, r.Param("channel")), web.T(r, "Messages that will be sent again: {count}.", web.Number(r, result.Queued)))
}

// channelPage has one form with two buttons: both save, and the second also sends a test.
func channelPage(r *console.Request) error {
	var list api.List[notify.NotificationChannel]
	if err := r.Get(channelsRoute, &list); err != nil {
		return err
	}
	name, f := r.Param("channel"), r.Form
	i := slices.IndexFunc(list.Items, func(c notify.NotificationChannel) bool { return string(c.Channel) == name })
	if i < 0 {
		return fault.Missing("channel", name, "the channel", "use email, sms or telegram")
	}
	c := &list.Items[i]
	if c.Channel == notify.SMS {
		c.Gateway = cmp.Or(r.Query("gateway"), c.Gateway, "smpp")
	}
	if !r.Submitted() {
		f.Fill(c.ChannelSettings)
		if !c.SetUp {
			f.Set("enabled", "true")
		}
	} else if saveChannel(r, c) {
		if f.Get("action") != "test" {
			return r.Redirect(channelsPath, web.T(r, "The channel was saved."))
		}
		return testChannel(r, name)
	}
	f.Set("secret")
	for _, limit := range []string{"window", "per_minute"} {
		if f.Get(limit) == "0" { // it would read as "send nothing"
			f.Set(limit)
		}
	}
	return r.Render(channelName(r, c.Channel), subHeader(r, channelName(r, c.Channel), channelsPath), channelForm(f, c))
}

func saveChannel(r *console.Request, c *notify.NotificationChannel) bool {
	f := r.Form
	in := web.Bind(r, f, notify.ChannelChange{})
	in.Gateway, in.Secret = c.Gateway, f.Values.Get("secret")
	if f.Get("action") == "test" && c.Channel != notify.Telegram {
		f.Require(r, "to")
	}
	return r.Submit(web.Path(channelsRoute, string(c.Channel)), in, nil)
}

func testChannel(r *console.Request, name string) error {
	var result notify.ChannelTestResult
	if err := r.Post(web.Path(channelsRoute, name, "test"), notify.ChannelTest{To: r.Form.Get("to")}, &result); err != nil {
		return err
	}
	if !result.OK {
		return r.RedirectWith(web.Path(channelsPath, name), web.Bad, web.T(r, "The channel was saved, but the test failed: {error}", result.Error))
	}
	return r.Redirect(web.Path(channelsPath, name), web.T(r, "The channel was saved, and the test succeeded."))
}

func connectionFields(ctx context.Context, c *notify.NotificationChannel) []web.Field {
	text := func(name, label, example string) web.Field {
		return web.Field{Name: name, Label: label, Placeholder: example, Code: true}
	}
	secret := func(label string) web.Field {
		f := web.Field{Name: "secret", Label: label, Type: "password", Autocomplete: "new-password"}
		if c.HasSecret {
			f.Hint = web.T(ctx, "Leave it empty to keep the stored one.")
		}
		return f
	}
	security := func(options ...web.Option) web.Field {
		return web.Field{Name: "security", Label: web.T(ctx, "Encryption"), Options: options}
	}
	tls, none := web.Option{Value: "tls", Label: "TLS"}, web.Option{Value: "none", Label: web.T(ctx, "No encryption")}
	server, sender := web.T(ctx, "Server and port"), web.T(ctx, "Sender")
	switch {
	case c.Channel == notify.Email:
		hello := text("ehlo_name", web.T(ctx, "EHLO name, if the server requires a certain one"), "billing.example.net")
		return []web.Field{text("server", server, "smtp.example.net:587"), security(web.Option{Value: "starttls", Label: "STARTTLS"}, tls, none),
			text("username", web.T(ctx, "Username"), ""), secret(web.T(ctx, "Password")), text("from", sender, "Billing <billing@example.net>"), hello}
	case c.Channel == notify.Telegram:
		return []web.Field{text("username", web.T(ctx, "Username of the bot"), "example_bot"), secret(web.T(ctx, "Token from @BotFather")),
			text("url", web.T(ctx, "Your own Bot API server, if any"), "")}
	case c.Gateway == "http":
		address := text("url", "URL", "https://sms.example.net/send?to={to}&text={text}&key={secret}")
		address.Hint = web.T(ctx, "Placeholders: {list}", web.LTR(ctx, "{to} {text} {from} {secret}"))
		return []web.Field{address, text("body", web.T(ctx, "JSON or form to post, if any"), `{"to":"{to}","text":"{text}"}`),
			text("header", web.T(ctx, "Header, if any"), "Authorization: Bearer {secret}"), secret(web.T(ctx, "API key")), text("from", sender, ""),
			text("success", web.T(ctx, "Text in a successful response, if any"), "")}
	}
	alphabet := web.Field{Name: "alphabet", Label: web.T(ctx, "Default alphabet of the SMSC"),
		Hint: web.T(ctx, "Change it if the test message does not end with {characters}.", web.LTR(ctx, "@ _ $")),
		Options: []web.Option{
			{Value: "gsm", Label: "GSM 03.38"}, {Value: "latin1", Label: "Latin-1"}, {Value: "ascii", Label: "ASCII"},
			{Value: "ucs2", Label: "UCS-2"},
		}}
	return []web.Field{text("server", server, "smpp.example.net:2775"), security(none, tls), text("username", web.T(ctx, "System ID"), ""),
		secret(web.T(ctx, "Password")), text("system_type", web.T(ctx, "System type, if any"), ""), text("from", sender, ""), alphabet}
}

func testField(ctx context.Context, c notify.Channel) web.Field {
	return web.Field{Name: "to", Label: web.T(ctx, "Send a test to"), Code: true, Hint: web.T(ctx, map[notify.Channel]string{
		notify.Email: web.Mark("Your e-mail address."), notify.SMS: web.Mark("Your phone number, with the country code."),
		notify.Telegram: web.Mark("A chat id. Without one, only the token is checked."),
	}[c])}
}

func languageOptions() (out []web.Option) {
	for _, l := range web.Languages() {
		out = append(out, web.Option{Value: l.Code, Label: l.Name})
	}
	return out
}
