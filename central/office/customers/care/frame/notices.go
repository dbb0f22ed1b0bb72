package frame

import (
	"context"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

// maxNotices keeps the page readable for a company with many stopped services. The list of services has the rest.
const maxNotices = 3

func notices(r *console.Request, o *status.Overview) (out []templ.Component) {
	active, told := o.Active(), map[string]bool{}
	once := func(key string) bool {
		first := !told[key]
		told[key] = true
		return first
	}
	if len(active) == 0 && len(o.Services) > 0 {
		return []templ.Component{web.Notice(web.Neutral, web.T(r, "No service:"), web.T(r, "it was terminated. Add a service to connect the customer again."))}
	}
	for i := range active {
		s := &active[i]
		if s.Troubled() && len(out) < maxNotices && (s.Cause != feed.BlockedUnpaid || s.WaitsFor != "" || once("unpaid "+s.Account)) {
			out = append(out, trouble(r, o, s, true))
		}
	}
	for i := range active {
		s := &active[i]
		if !s.Live && s.State != status.Pending && once("offline "+s.Region) {
			out = append(out, web.Notice(web.Warn, web.T(r, "Region {region} does not respond.", s.Region), offlineText(r, s)))
		}
		for _, p := range s.Pauses {
			if !p.Running && p.Until != "" && len(out) < 2*maxNotices {
				out = append(out, web.Notice(web.Info, web.Join(r, web.T(r, "Holiday pause"), s.Login)+":",
					web.T(r, "from {from}; service resumes on {until}.", web.Day(r, p.From), web.Day(r, p.Until)),
					web.Action{
						Label: web.T(r, "Cancel the pause"), Href: Link(o.ID, "pause", "service", s.ID, "end", p.ID),
						Hide: !r.Can(access.ServicesWrite),
					}))
			}
		}
		for _, order := range s.Orders {
			if len(out) < 2*maxNotices {
				out = append(out, web.Notice(web.Info, web.Join(r, OrderName(r, order.Action), s.Login)+":",
					web.T(r, "requested {ago}, and waits for region {region}.", web.Ago(r, order.PlacedAt), s.Region)))
			}
		}
	}
	return out
}

func pausedText(ctx context.Context, s *status.Service) string {
	for _, p := range s.Pauses {
		if p.Running && p.Until != "" {
			return web.T(ctx, "the service is on a holiday pause. It resumes by itself on {date}.", web.Day(ctx, p.Until))
		}
	}
	return web.T(ctx, "the service is on a holiday pause.")
}

// waitingText says why an add-on is suspended.
func waitingText(ctx context.Context, cause string) string {
	why := web.T(ctx, "the plan that this add-on requires is paused.")
	switch cause {
	case feed.BlockedUnpaid, status.PaymentInTransit:
		why = web.T(ctx, "the plan that this add-on requires is unpaid.")
	case feed.BlockedBarred:
		why = web.T(ctx, "the plan that this add-on requires is barred.")
	case feed.BlockedSuspended:
		why = web.T(ctx, "the plan that this add-on requires is suspended for debt.")
	}
	return why + " " + web.T(ctx, "The add-on is not charged meanwhile, and resumes with the plan.")
}

func offlineText(ctx context.Context, s *status.Service) string {
	return web.T(ctx,
		"It serves customers on its own. This page shows what it last reported, {ago}. Payments and service changes reach it when it is back.",
		web.Ago(ctx, s.AsOf))
}

// Stopped says which of an account's services do not work, and why, on a page that takes its payment.
func Stopped(r *console.Request, o *status.Overview, account string) templ.Component {
	var out []templ.Component
	active := o.Active()
	for i := range active {
		if s := &active[i]; s.Account == account && s.State == status.Blocked && len(out) < maxNotices {
			out = append(out, trouble(r, o, s, false))
		}
	}
	return web.Group(out...)
}

// trouble says what is wrong with a service, and may offer the action that fixes it.
func trouble(r *console.Request, o *status.Overview, s *status.Service, withFix bool) templ.Component {
	tone, lead := web.Bad, web.T(r, "Cannot log in:")
	switch s.State {
	case status.Limited:
		tone, lead = web.Warn, web.T(r, "Service is limited:")
	case status.Failing:
		tone, lead = web.Warn, web.T(r, "Logins are refused:")
	case status.Pending:
		tone, lead = web.Info, web.T(r, "Not working yet:")
	}
	if s.Cause == feed.BlockedPaused {
		tone = web.Info
	}
	if len(o.Active()) > 1 {
		lead = web.Join(r, ServiceName(r, s), lead)
	}
	text, fix := diagnosis(r, o, s)
	fix.Hide = fix.Hide || !withFix
	sentences := []string{text}
	if s.State == status.Limited && s.DownBps > 0 {
		sentences = append(sentences, web.T(r, "The speed is now {speed}.", web.Speed(r, s.DownBps)))
	}
	if len(s.Refusals) > 0 && s.State != status.Limited {
		last := s.Refusals[0]
		sentences = append(sentences, web.T(r, "Last attempt {ago} at {nas}.", web.Ago(r, last.At), last.NAS))
	}
	return web.Notice(tone, lead, strings.Join(sentences, " "), fix)
}

func diagnosis(r *console.Request, o *status.Overview, s *status.Service) (text string, fix web.Action) {
	pay := web.Action{Label: web.T(r, "Take payment"), Href: Link(o.ID, "pay", "account", s.Account), Hide: !r.Can(access.PaymentsTake)}
	on := func(label, page string, need access.Permission) web.Action {
		return web.Action{Label: label, Href: Link(o.ID, page, "service", s.ID), Hide: !r.Can(need)}
	}
	if s.WaitsFor != "" {
		return waitingText(r, s.Cause), fix
	}
	switch s.Cause {
	case "":
		text = web.T(r, "region {region} has not received this service yet.", s.Region)
		if s.ToPay == "" {
			return text, fix
		}
		return text + " " + web.T(r, "It also needs a payment of {amount}.", web.Money(r, s.ToPay, s.Plan.Currency)), pay
	case status.PaymentInTransit:
		return web.T(r, "a payment is on its way to region {region}. The service starts when it arrives.", s.Region), fix
	case status.InSuspense:
		return web.T(r, "region {region} was rebuilt, and the customer's money is held until an admin releases it. "+
			"Do not ask for a payment.", s.Region), fix
	case feed.BlockedUnpaid:
		return unpaidText(r, o, s), pay
	case feed.BlockedNoMoney, "no_balance":
		if a := o.Account(s.Account); a.Debt != "" {
			return web.T(r, "there is no money left for usage. A payment first clears a debt of {amount}, so it must be larger.",
				web.Money(r, a.Debt, a.Currency)), pay
		}
		return web.T(r, "there is no money left for usage. Any payment restores service."), pay
	case feed.BlockedOverdue:
		return web.T(r, "a payment is overdue."), pay
	case feed.BlockedBarred:
		if text = web.T(r, "the service is barred."); s.BarReason != "" {
			text = web.T(r, "the service is barred ({reason}).", s.BarReason)
		}
		return text, on(web.T(r, "Unbar"), "unbar", access.ServicesWrite)
	case feed.BlockedPaused:
		return pausedText(r, s), on(web.T(r, "Manage the pause"), "pause", access.ServicesWrite)
	case feed.BlockedSuspended:
		text = web.T(r, "the service is suspended for debt. Its fees are stopped too.")
		if a := o.Account(s.Account); a.ToRestore != "" {
			text += " " + web.T(r, "Paying {amount} restores service.", web.Money(r, a.ToRestore, a.Currency))
		}
		return text, pay
	case feed.BlockedOverLimit:
		return web.T(r, "a fee has exceeded the credit limit. Service resumes when a payment or a higher limit covers it."), pay
	case feed.BlockedAllowance:
		if s.Plan.RenewsEarly {
			return allowanceText(r, s), on(web.T(r, "Begin the next period now"), "renew", access.ServicesWrite)
		}
		return allowanceText(r, s), on(web.T(r, "Change plan"), "change-plan", access.ServicesWrite)
	case feed.BlockedByPlan:
		return web.T(r, "a rule of the plan applies at present, such as its hours."), on(web.T(r, "Change plan"), "change-plan", access.ServicesWrite)
	case feed.BlockedNoOffering:
		return web.T(r, "the plan is not in force in the region."), on(web.T(r, "Change plan"), "change-plan", access.ServicesWrite)
	case feed.BlockedMoving:
		return web.T(r, "the account is moving to another region. This ends by itself."), fix
	case "password", "no_nt_hash":
		return web.T(r, "the router or device sends a wrong password. Have the customer enter it again, or reset it."),
			on(web.T(r, "Reset password"), "password", access.ServicesWrite)
	case "bound":
		return web.T(r, "the login comes from another device or line. Reset the binding if the customer has a new router or has moved."),
			on(web.T(r, "Device and line"), "devices", access.ServicesWrite)
	case "session_limit":
		return web.T(r, "another session is still open. Disconnect it if the customer does not use it."),
			on(web.T(r, "Disconnect"), "disconnect", access.SessionsDisconnect)
	case "unknown":
		return web.T(r, "the login is typed differently, for example in capitals or with a space."), fix
	}
	if s.State == status.Failing {
		return web.Isolate(r, s.Refusals[0].Message) + " " + web.T(r, "Tell the NOC."), fix
	}
	return web.T(r, "region {region} is not taking logins.", s.Region) + " " + web.T(r, "Tell the NOC."), fix
}

func unpaidText(ctx context.Context, o *status.Overview, s *status.Service) string {
	account, unpaid := o.Account(s.Account), 0
	for i := range o.Services {
		if o.Services[i].Account == s.Account && o.Services[i].Cause == feed.BlockedUnpaid {
			unpaid++
		}
	}
	text, amount := web.T(ctx, "the fee for {plan} is not paid.", s.Plan.Name), web.Money(ctx, account.ToPay, account.Currency)
	switch {
	case account.ToPay == "":
		return text
	case unpaid > 1:
		text += " " + web.N(ctx, unpaid, "Paying {amount} restores the {n} unpaid service listed here.",
			"Paying {amount} restores the {n} unpaid services listed here.", amount)
	case s.Live:
		text += " " + web.T(ctx, "Paying {amount} restores service at once.", amount)
	default:
		text += " " + web.T(ctx, "About {amount} is needed to restore service.", amount)
	}
	if s.Plan.NeedsUsageMoney {
		text += " " + web.T(ctx, "The plan also needs money for usage.")
	}
	return text
}

func allowanceText(ctx context.Context, s *status.Service) string {
	for _, a := range s.Allowances {
		if a.Left <= 0 && !a.Until.IsZero() {
			return web.T(ctx, "the allowance is used up until {date}.", web.Date(ctx, a.Until))
		}
	}
	return web.T(ctx, "the allowance is used up.")
}
