package pages

import (
	"context"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/notify"
	"meridian/internal/web"
)

// suppressionNotice says on each of the customer's tabs that their e-mail address has bounced.
func suppressionNotice(ctx context.Context, r *console.Request, o *status.Overview) templ.Component {
	var p notify.NotificationPreferences
	if r.Get(web.Path("/v1/customers", o.ID, "notification-preferences"), &p) != nil {
		return nil
	}
	readOnly := !r.Can(access.CustomersWrite)
	for _, c := range p.Channels {
		if c.SuppressedAddresses == 0 {
			continue
		}
		text := web.T(ctx, "It is not the main address. It gets no sign-in codes.")
		if c.SuppressedAt != nil {
			text = web.T(ctx, "The customer has had no e-mail since {date}. Ask them for the right address.",
				web.Date(ctx, *c.SuppressedAt))
		}
		return web.Notice(web.Warn, web.T(ctx, "An e-mail address has bounced"), text,
			web.Action{Label: web.T(ctx, "Correct the address"), Href: frame.Link(o.ID, "edit"), Hide: readOnly},
			web.Action{Label: web.T(ctx, "Use this address again"), Href: frame.Link(o.ID, "messages") + "/lift", Post: true,
				Hide: readOnly})
	}
	return nil
}

func lift(r *console.Request) error {
	return act(r, "email/lift-suppression", struct{}{}, web.T(r, "E-mail goes to this address again."))
}
