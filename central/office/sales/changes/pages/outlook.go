package pages

import (
	"context"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/changes"
	"meridian/internal/web"
)

func readOutlook(r *console.Request, customer string) (out changes.Outlook, err error) {
	err = r.Get(web.Path("/v1/customers", customer, "service-changes"), &out)
	return out, err
}

func scheduledNotice(ctx context.Context, x *changes.Scheduled, actions ...web.Action) templ.Component {
	return web.Notice(web.Info, web.Join(ctx, processName(ctx, x.Process), x.Plan, x.Login)+":",
		web.T(ctx, "Scheduled for {time}.", web.DateTime(ctx, x.At)), actions...)
}

// outlookCard shows a customer's scheduled orders, and the minimum terms of the listed services.
func outlookCard(ctx context.Context, r *console.Request, o *status.Overview) templ.Component {
	all, err := readOutlook(r, o.ID)
	if err != nil {
		return problem(r, err)
	}
	var parts []templ.Component
	for i := range all.Scheduled {
		x := &all.Scheduled[i]
		parts = append(parts, scheduledNotice(ctx, x,
			web.Action{Label: web.T(ctx, "Cancel the order"), Href: frame.Link(o.ID, "cancel-change", "order", x.Order), Hide: !r.Can(access.ServicesWrite)},
			web.Action{Label: web.T(ctx, "Open the order"), Href: web.Path(ordersPath, x.Order), Hide: !r.Can(access.SalesRead)}))
	}
	for _, t := range all.Terms {
		text := web.T(ctx, "Until {date}", web.Date(ctx, t.EndsAt))
		if !t.WaivedUntil.IsZero() {
			text = web.Join(ctx, text, web.T(ctx, "After a price rise, leaving is free until {time}.",
				web.DateTime(ctx, t.WaivedUntil)))
		}
		if t.ExitFee != "" {
			text = web.Join(ctx, text, web.T(ctx, "Leaving early costs {amount}.", web.Money(ctx, t.ExitFee, t.Currency)))
		}
		parts = append(parts, when(slices.ContainsFunc(o.Services, func(s status.Service) bool { return s.ID == t.Subscription }),
			web.Notice(web.Neutral, web.Join(ctx, web.T(ctx, "Minimum term"), t.Login)+":", text, web.Action{
				Label: web.T(ctx, "Waive the fee"), Href: frame.Link(o.ID, "waive-fee", "service", t.Subscription),
				Hide: t.ExitFee == "" || !r.Can(access.BalancesAdjust),
			})))
	}
	return web.Group(parts...)
}

func cancelChangePage(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	all, err := readOutlook(r, o.ID)
	if err != nil {
		return err
	}
	title, back := web.T(r, "Cancel the order"), web.Action{Label: frame.Title(r, o), Href: frame.Link(o.ID, "")}
	i := slices.IndexFunc(all.Scheduled, func(x changes.Scheduled) bool { return x.Order == r.Query("order") })
	if i < 0 {
		return r.RedirectWith(back.Href, web.Info, web.T(r, "The order is no longer scheduled."))
	}
	if r.Submitted() && r.Submit(web.Path(changesAPI, all.Scheduled[i].Order, "cancel"), nil, nil) {
		return r.Redirect(back.Href, web.T(r, "The order is cancelled. Nothing was charged."))
	}
	return r.Render(title, web.Header(web.Head{Title: title, Back: back}),
		narrow(panel("", inside(r.Form.Post(""), scheduledNotice(r, &all.Scheduled[i]), dangerSubmit(title)))))
}
