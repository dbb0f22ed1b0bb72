package pages

import (
	"cmp"
	"slices"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/changes"
	"meridian/central/office/support/notify"
	"meridian/internal/web"
)

// activationForm says what the last step will do and cost, as the flows on the customer's page do.
func activationForm(r *console.Request, o *changes.Detail) templ.Component {
	f, final := r.Form, paragraph(web.T(r, "After this step the order cannot be sent back or cancelled."))
	if o.Process == changes.Relocation {
		return form(r, o, paragraph(web.T(r, "The service address becomes {address}.", o.Address.String())),
			when(o.FromRegion != "", web.Notice(web.Warn, web.T(r, "The account moves from {from} to {to} with all its services.", o.FromRegion, o.Region),
				web.T(r, "Logins are refused until it arrives, and fixed IP addresses end."))),
			when(len(o.Equipment) > 0, paragraph(web.T(r, "The equipment's deposits are taken from the balance."))),
			final, web.Submit(web.T(r, "Relocate the service"), ""))
	}
	if o.Date == changes.PeriodEnd || o.Date == changes.Now {
		prefill(r, o.Date, "true") // each has a checkbox of its name
	} else {
		prefill(r, "date", o.Date)
	}
	f.Set("priced", dateOf(f))
	date := web.Group(f.Hidden("priced"), dateFields(r, o.Process), row(web.SubmitAs(web.T(r, "Show the cost"), "show", "true")))
	var p changes.Preview
	if err := r.Get(web.URL(web.Path(ordersAPI, o.ID, "preview"), "date", dateOf(f)), &p); err != nil {
		return form(r, o, date, problem(r, err))
	}
	label := confirmLabel(r, o.Process, &p, web.T(r, "Activate the service"))
	submit := web.Submit(label, "")
	if o.Process == changes.Termination {
		submit = dangerSubmit(label)
	}
	return form(r, o, date, costView(r, o.Customer, o.Account, &p),
		when(o.Process == changes.NewConnection && o.Steps[len(o.Steps)-1] == o.Step, passwordNotice(r)), when(p.At.IsZero(), final), submit)
}

func passwordNotice(r *console.Request) templ.Component {
	return web.Notice(web.Info, "",
		web.T(r, "Give the login and password to the customer now. The password is in no message, and disappears when the order closes."))
}

func overview(r *console.Request, o *changes.Detail) (*status.Overview, bool) {
	var out status.Overview
	err := r.Get(web.URL(web.Path("/v1/customers", o.Customer, "overview"), "service", o.Subscription, "account", o.Account), &out)
	return &out, err == nil && len(out.Services) == 1
}

// waiting says why an activation is not confirmed yet.
func waiting(r *console.Request, o *changes.Detail) templ.Component {
	rest := web.T(r, "The order continues by itself, so you can leave this page.")
	if now, ok := overview(r, o); ok {
		if s := &now.Services[0]; !s.Live && s.State != status.Terminated && web.LocaleOf(r).Now.Sub(s.AsOf) > silence {
			return web.Notice(web.Warn, web.T(r, "Region {region} does not respond. The change takes effect when it is back.", s.Region), rest)
		}
	}
	if o.Platform != "" {
		return web.Notice(web.Info, web.T(r, "The platform {platform} has not confirmed the change yet.", o.Platform), rest)
	}
	return web.Notice(web.Info, web.T(r, "Region {region} has not confirmed the change yet.", cmp.Or(o.FromRegion, o.Region)), rest)
}

// silence is how long a region may be unheard before it counts as offline.
const silence = 10 * time.Second

func welcomeForm(r *console.Request, o *changes.Detail) templ.Component {
	var state templ.Component
	if now, ok := overview(r, o); ok {
		state = frame.Summary(r, now)
	}
	var reach notify.NotificationPreferences
	unreachable := r.Get(web.Path("/v1/customers", o.Customer, "notification-preferences"), &reach) == nil &&
		!slices.ContainsFunc(reach.Channels, func(c notify.ChannelPreference) bool { return c.Enabled && c.HasAddress && !c.Muted })
	message := paragraph(web.T(r, "Finishing sends the welcome message with the login, the plan and the address of self-care."))
	if unreachable {
		message = web.Notice(web.Warn, "", web.T(r, "No channel reaches this customer, so no message will be sent."))
	}
	return web.Group(web.Notice(web.OK, "", web.T(r, "The service is activated.")), state,
		form(r, o, when(r.Can(access.ServicesWrite), passwordNotice(r)), message,
			web.Facts(fact(web.T(r, "Self-care"), web.Text(cmp.Or(o.PortalURL, web.T(r, "No address is configured"))))),
			web.Submit(web.T(r, "Finish the order"), "")))
}
