package frame

import (
	"cmp"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// Header is the customer's name and state, with the actions that the user may take.
func Header(r *console.Request, o *status.Overview) templ.Component {
	head := web.Head{Title: Title(r, o), Tags: []web.Cell{overallTag(r, o)}, Details: details(r, o)}
	if o.Parent != "" {
		head.Back = web.Action{Label: cmp.Or(o.ParentName, web.T(r, "Parent company")), Href: Link(o.Parent, "")}
	}
	pay := web.Action{Label: web.T(r, "Take payment"), Href: Link(o.ID, "pay"), Primary: true, Hide: !r.Can(access.PaymentsTake) || len(o.Accounts) == 0}
	add := web.Action{Label: web.T(r, "Add service"), Href: Link(o.ID, "add-service"), Hide: !r.Can(access.ServicesWrite) || o.Erased}
	reverse := web.Action{Label: web.T(r, "Reverse payment"), Href: Link(o.ID, "reverse-payment"), Hide: !r.Can(access.PaymentsReverse) || len(o.Accounts) == 0}
	payOut := web.Action{Label: web.T(r, "Pay out"), Href: Link(o.ID, "payout"), Hide: !r.Can(access.BalancesAdjust) || len(o.Accounts) == 0}
	voucher := web.Action{Label: web.T(r, "Redeem a voucher"), Href: Link(o.ID, "voucher"), Hide: pay.Hide}
	cards := web.Action{Label: web.T(r, "Card payments"), Href: Link(o.ID, "card-payments"), Hide: pay.Hide}
	page := func(label, name string) web.Action {
		return web.Action{Label: label, Href: Link(o.ID, name), Hide: o.Erased || !r.CanOpen("/console/customers/{id}/"+name)}
	}
	ticket, advisor := page(web.T(r, "New ticket"), "new-ticket"), page(web.T(r, "Plan advisor"), "advisor")
	merge := page(web.T(r, "Merge with another customer"), "merge")
	merge.Hide = merge.Hide || !r.Can(access.CustomersWrite)
	active := o.Active()
	if len(active) == 0 {
		add.Primary = pay.Hide
		head.Actions, head.More = []web.Action{pay, add, ticket}, []web.Action{cards, voucher, reverse, payOut, merge}
		return web.Header(head)
	}
	var only *status.Service // without it, each action first asks for the service
	if len(active) == 1 {
		only = &active[0]
	}
	actions := ServiceActions(r, o, only)
	head.Actions, head.More = []web.Action{pay, actions[0], ticket}, append([]web.Action{advisor, add, cards, voucher, reverse, payOut, merge}, actions[1:]...)
	return web.Header(head)
}

// ServiceActions lists the actions on one service, or on a service still to be chosen if s is nil. The first one
// is Change plan.
func ServiceActions(r *console.Request, o *status.Overview, s *status.Service) []web.Action {
	id, write := "", r.Can(access.ServicesWrite)
	if s != nil {
		id = s.ID
	}
	action := func(label, page string, allowed bool) web.Action {
		return web.Action{
			Label: label, Href: Link(o.ID, page, "service", id), Hide: !allowed ||
				s != nil && s.State == status.Terminated, Danger: page == "terminate",
		}
	}
	return []web.Action{
		action(web.T(r, "Change plan"), "change-plan", write),
		action(web.T(r, "Begin the next period now"), "renew", write && renewsEarly(o, s)),
		action(web.T(r, "Reset password"), "password", write),
		action(web.T(r, "Device and line"), "devices", write),
		action(web.T(r, "Disconnect"), "disconnect", r.Can(access.SessionsDisconnect)),
		action(web.T(r, "Holiday pause"), "pause", write),
		action(web.T(r, "Personal discount"), "discount", r.Can(access.BalancesAdjust) && r.Can(access.MoneyRead)),
		action(web.T(r, "Bar"), "bar", write && (s == nil || !s.Barred)),
		action(web.T(r, "Unbar"), "unbar", write && (s == nil || s.Barred)),
		action(web.T(r, "Relocate"), "relocate", write && r.Can(access.SalesWrite)),
		action(web.T(r, "Hand over to another customer"), "hand-over", write),
		action(web.T(r, "End a part"), "end-part", write && hasBundle(o, s)),
		{Label: web.T(r, "Correct a mistake"), Href: Link(o.ID, "correct", "service", id), Hide: !write || o.Erased},
		action(web.T(r, "Terminate"), "terminate", write),
	}
}

// hasBundle reports whether a service is a bundle or, if s is nil, whether any of the listed ones is.
func hasBundle(o *status.Overview, s *status.Service) bool {
	if s != nil {
		return len(s.Plan.Parts) > 0
	}
	return slices.ContainsFunc(o.Active(), func(x status.Service) bool { return len(x.Plan.Parts) > 0 })
}

// renewsEarly reports whether a service's next period can begin early. Without one, any of the customer's counts.
func renewsEarly(o *status.Overview, s *status.Service) bool {
	if s != nil {
		return s.Plan.RenewsEarly
	}
	return slices.ContainsFunc(o.Services, func(s status.Service) bool { return s.Plan.RenewsEarly })
}
