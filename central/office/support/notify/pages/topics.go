package pages

import (
	"fmt"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/database/db"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/notify"
	"meridian/internal/web"
)

const topicsRoute = "/v1/notification-topics"

func topicsPage(r *console.Request) error {
	type item = notify.NotificationTopic
	return console.List[item]{
		Title: web.T(r, "Templates"), Path: topicsRoute, Header: top(r), NoExport: true,
		Columns: []web.Column[item]{
			{Title: web.T(r, "Message"), Cell: func(t item) web.Cell { return web.Link(topicName(r, t.Topic), web.Path(topicsPath, t.Topic)) }},
			{Title: web.T(r, "Channels"), Cell: func(t item) web.Cell {
				if len(t.Channels) == 0 {
					return web.Tag(web.Neutral, web.T(r, "Off"))
				}
				return web.Text(web.Join(r, db.Column(t.Channels, func(c notify.Channel) string { return channelName(r, c) })...))
			}},
			{Title: web.T(r, "Text"), Cell: func(t item) web.Cell {
				if t.Edited {
					return web.Tag(web.Info, web.T(r, "Edited"))
				}
				return web.Text(web.T(r, "Default"))
			}},
		},
	}.Serve(r)
}

func templateField(i int, name string) string { return fmt.Sprintf("templates[%d].%s", i, name) }

func placeholders(t *notify.NotificationTopic) string {
	return "{" + strings.Join(t.Placeholders, "} {") + "}"
}

func topicPage(r *console.Request) error {
	var list api.List[notify.NotificationTopic]
	if err := r.Get(topicsRoute, &list); err != nil {
		return err
	}
	at := slices.IndexFunc(list.Items, func(t notify.NotificationTopic) bool { return t.Topic == r.Param("topic") })
	if at < 0 {
		return fault.Missing("topic", r.Param("topic"), "the topic", "choose one from the list of topics")
	}
	t, f := &list.Items[at], r.Form
	for i := range t.Templates {
		own := &t.Templates[i]
		for name, value := range map[string]*string{"subject": &own.Subject, "text": &own.Text, "sms": &own.SMS} {
			if r.Submitted() {
				*value = f.Get(templateField(i, name))
			} else {
				f.Set(templateField(i, name), *value)
			}
		}
	}
	if r.Submitted() {
		if r.Submit(web.Path(topicsRoute, t.Topic), map[string]any{"channels": append([]string{}, f.List("channels")...), "templates": t.Templates}, nil) {
			return r.Redirect(topicsPath, web.T(r, "The template was saved."))
		}
	} else {
		f.Set("channels", db.Column(t.Channels, func(c notify.Channel) string { return string(c) })...)
	}
	return r.Render(topicName(r, t.Topic), subHeader(r, topicName(r, t.Topic), topicsPath), topicForm(f, t))
}
