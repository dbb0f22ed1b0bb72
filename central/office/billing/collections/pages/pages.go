// Package pages is the console's pages for collections: debtors, dry runs, the agency list, policies, the calendar,
// and the Collections tab of a customer.
package pages

import (
	"cmp"
	"context"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/billing/collections"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("collections/pages")

const (
	debtorsPath   = "/console/collections/debtors"
	dryRunPath    = "/console/collections/dry-run"
	runPath       = "/console/collections/run"
	handoversPath = "/console/collections/handovers"
	policiesPath  = "/console/collections/policies"
	policyPath    = "/console/collections/policy"
	calendarPath  = "/console/collections/calendar"
)

// Register adds the pages.
func Register(c *console.Console) {
	const read, manage, customer = access.InvoicesRead, access.CollectionsManage, "/console/customers/{id}/"
	p := c.Pages(textContext)
	p.Get(debtorsPath, read, debtorsPage)
	p.Get(dryRunPath, manage, dryRunPage)
	p.Form(runPath, manage, runPage)
	p.Get(handoversPath, manage, handoversPage)
	p.Get(handoversPath+"/file", manage, handoverFile)
	p.Get(policiesPath, read, policiesPage)
	p.Form(policyPath, manage, policyPage)
	p.Form(calendarPath, manage, calendarPage)
	p.Get(customer+"collections", read, onAccount(accountPage))
	console.Extend(p, frame.Tab{Label: web.Mark("Collections"), Page: "collections", Order: 110})
	p.Form(customer+"collection-hold", manage, onAccount(holdPage))
	p.Form(customer+"dispute", manage, onAccount(disputePage))
	p.Post(customer+"release-hold", manage, onAccount(releaseHold))
}

// manages reports whether the user may change policies and start runs, which concern all regions.
func manages(r *console.Request) bool { return r.Can(access.CollectionsManage) && !r.User.Limited() }

// top is the header and the tabs of the section.
func top(r *console.Request, actions ...web.Action) templ.Component {
	title, hide := web.T(r, "Collections"), !manages(r)
	return web.Group(web.Header(web.Head{Title: title, Actions: actions}), web.Tabs(title,
		web.NavLink{Label: web.T(r, "Debtors"), Href: debtorsPath}, web.NavLink{Label: web.T(r, "Dry run"), Href: dryRunPath, Hide: hide},
		web.NavLink{Label: web.T(r, "Agency list"), Href: handoversPath, Hide: hide}, web.NavLink{Label: web.T(r, "Policies"), Href: policiesPath},
		web.NavLink{Label: web.T(r, "Calendar"), Href: calendarPath, Hide: hide}))
}

func subHeader(title, label, back string) templ.Component {
	return web.Header(web.Head{Title: title, Back: web.Action{Label: label, Href: back}})
}

func actionName(ctx context.Context, a collections.Action) string {
	return web.T(ctx, map[collections.Action]string{
		collections.Remind: web.Mark("Reminder"), collections.LateFee: web.Mark("Late fee"), collections.SlowDown: web.Mark("Slow-down"),
		collections.Suspend: web.Mark("Suspension"), collections.Terminate: web.Mark("Termination"), collections.Agency: web.Mark("Hand-over to an agency"),
		collections.WriteOff: web.Mark("Write-off"), collections.Restore: web.Mark("Restoration of service"),
	}[a])
}

// actionOptions starts with an empty choice of the given name.
func actionOptions(ctx context.Context, none string) []web.Option {
	out := []web.Option{{Label: none}}
	for _, a := range collections.Actions() {
		out = append(out, web.Option{Value: string(a), Label: actionName(ctx, a)})
	}
	return out
}

func stageCell(ctx context.Context, a collections.Action) web.Cell {
	switch a {
	case "":
		return web.Cell{}
	case collections.Remind, collections.LateFee, collections.SlowDown:
		return web.Tag(web.Warn, actionName(ctx, a))
	default:
		return web.Tag(web.Bad, actionName(ctx, a))
	}
}

func heldText(ctx context.Context, held string) string {
	return web.T(ctx, map[string]string{
		collections.HeldByPolicy: web.Mark("No active policy"), collections.HeldByPromise: web.Mark("Held by a promised payment"),
		collections.HeldByStaff: web.Mark("Held by staff"), collections.HeldByDispute: web.Mark("Held by a dispute"),
		collections.HeldByMinimum: web.Mark("Below the policy's minimum"),
	}[held])
}

func nextCell(ctx context.Context, p collections.CollectionProgress) web.Cell {
	c := web.Text(actionName(ctx, p.NextAction))
	if p.NextDate != "" {
		c.Note = web.Day(ctx, p.NextDate)
	}
	return c
}

// outlook is an account's next step, or why it takes none.
func outlook(ctx context.Context, d *collections.Debtor) web.Cell {
	switch {
	case d.Problem != "":
		return web.Tag(web.Bad, web.T(ctx, "The step failed")).WithNote(web.T(ctx, d.Problem))
	case d.Held != "":
		return web.Tag(web.Neutral, heldText(ctx, d.Held))
	}
	return nextCell(ctx, d.CollectionProgress)
}

func dayCell(ctx context.Context, day string) web.Cell {
	return web.Cell{Text: web.Day(ctx, day), Export: day, NoWrap: true}
}

// moneyCell is empty for an amount that is absent, or hidden from the user.
func moneyCell(ctx context.Context, amount, currency string) web.Cell {
	if amount == "" {
		return web.Cell{}
	}
	return web.MoneyCell(ctx, amount, currency)
}

func customerCell(a collections.CollectionAccount) web.Cell {
	return web.Link(cmp.Or(a.Name, a.Number, a.Account), frame.Link(a.Customer, "collections", "account", a.Account)).WithNote(a.Number)
}

func countCell(ctx context.Context, n int) web.Cell {
	return web.Cell{Text: web.Number(ctx, n), Export: strconv.Itoa(n)}
}

func invoiceCell(id, number string) web.Cell {
	return web.Cell{Text: number, Href: web.Path("/console/invoices", id), Code: true}
}
