// Package pages is the console's pages for notifications: channels, templates, the delivery log and a customer's messages.
package pages

import (
	"cmp"
	"context"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/notify"
	"meridian/internal/web"
)

const textContext = web.Context("notify/pages")

const (
	channelsPath = "/console/notifications/channels"
	topicsPath   = "/console/notifications/templates"
	logPath      = "/console/notifications/log"
	customerPath = "/console/customers/{id}/messages"
)

// Register adds the pages.
func Register(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(channelsPath, access.ChannelsManage, channelsPage)
	p.Form(channelsPath+"/{channel}", access.ChannelsManage, channelPage)
	p.Post(channelsPath+"/{channel}/resend", access.ChannelsManage, resend)
	p.Get(topicsPath, access.ChannelsManage, topicsPage)
	p.Form(topicsPath+"/{topic}", access.ChannelsManage, topicPage)
	p.Get(logPath, access.ChannelsManage, logPage)
	p.Get(customerPath, access.CustomersRead, customerPage)
	console.Extend(p, frame.Tab{Label: web.Mark("Messages"), Page: "messages", Order: 130})
	console.Extend(p, frame.Alert(suppressionNotice))
	p.Post(customerPath+"/lift", access.CustomersWrite, lift)
	p.Post(customerPath+"/mute", access.CustomersWrite, mute)
	p.Post(customerPath+"/retry", access.CustomersWrite, retry)
	p.Post(customerPath+"/link", access.CustomersWrite, link)
	p.Post(customerPath+"/unlink", access.CustomersWrite, unlink)
}

// top is the header and the tabs of the three lists.
func top(ctx context.Context) templ.Component {
	return web.Group(web.Header(web.Head{Title: web.T(ctx, "Notifications")}), web.Tabs(web.T(ctx, "Notifications"),
		web.NavLink{Label: web.T(ctx, "Channels"), Href: channelsPath}, web.NavLink{Label: web.T(ctx, "Templates"), Href: topicsPath},
		web.NavLink{Label: web.T(ctx, "Delivery log"), Href: logPath}))
}

func subHeader(ctx context.Context, title, back string) templ.Component {
	return web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(ctx, "Notifications"), Href: back}})
}

func channelName(ctx context.Context, c notify.Channel) string {
	return web.T(ctx, map[notify.Channel]string{notify.Email: web.Mark("E-mail"), notify.SMS: web.Mark("SMS"), notify.Telegram: web.Mark("Telegram")}[c])
}

func channelOptions(ctx context.Context) (out []web.Option) {
	for _, c := range notify.Channels() {
		out = append(out, web.Option{Value: string(c), Label: channelName(ctx, c)})
	}
	return out
}

func topicName(ctx context.Context, topic string) string {
	return web.T(ctx, cmp.Or(map[string]string{
		"": web.Mark("Campaign"), "telegram.connected": web.Mark("Telegram connected"),
		"invoice.issued": web.Mark("Invoice issued"), "invoice.credit_note": web.Mark("Credit note issued"), "payment.received": web.Mark("Payment received"),
		"balance.low": web.Mark("Low balance"), "balance.short": web.Mark("Balance will not cover the next fee"),
		"usage.threshold":   web.Mark("Usage threshold reached"),
		"service.suspended": web.Mark("Service suspended: fee not paid"), "service.resumed": web.Mark("Service resumed"),
		"balance.used_up":       web.Mark("Service stopped: no money is left for usage"),
		"account.overdue":       web.Mark("Payment overdue: fees count against the credit limit"),
		"service.limit_reached": web.Mark("Service suspended: credit limit reached"),
		"plan.changed":          web.Mark("Plan changed"), "price.changed": web.Mark("Price changes"),
		"outage.planned": web.Mark("Work is planned"), "outage.cancelled": web.Mark("Planned work is cancelled"),
		"outage.started": web.Mark("An outage has begun"), "outage.ended": web.Mark("An outage is over"),
		"plan.retiring": web.Mark("A plan will be replaced"), "plan.kept": web.Mark("The plan stays after all"),
		"service.corrected": web.Mark("A mistake was corrected"),
		"card.stopped":      web.Mark("Automatic payments have stopped"),
		"plan.altered":      web.Mark("A mass change alters the service"),
		"collection.remind": web.Mark("Debt: reminder"), "collection.late_fee": web.Mark("Debt: late fee"),
		"collection.slow_down": web.Mark("Debt: speed reduced"),
		"collection.suspend":   web.Mark("Debt: service suspended"), "collection.terminate": web.Mark("Debt: service terminated"),
		"collection.agency": web.Mark("Debt: passed to an agency"), "collection.restored": web.Mark("Debt: restriction lifted"),
		"account.moved":  web.Mark("Account taken over from a branch"),
		"access.changed": web.Mark("Contacts or access changed"),
		"order.welcome":  web.Mark("Welcome after activation"), "order.terminated": web.Mark("Termination completed"),
		"ticket.received": web.Mark("Ticket received"), "ticket.reply": web.Mark("Reply to a ticket"), "ticket.closed": web.Mark("Ticket closed"),
	}[topic], topic))
}
