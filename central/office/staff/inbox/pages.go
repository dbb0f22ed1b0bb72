package inbox

import (
	"cmp"
	"context"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/feature"
	"meridian/internal/web"
)

const textContext = web.Context("inbox")

const inboxPath = "/console/approvals"

func registerPages(env *feature.Env) {
	pages := env.Console.Pages(textContext)
	pages.Get(inboxPath, access.ApprovalsRead, listPage("waiting", web.Mark("Nothing waits for approval.")))
	pages.Get(inboxPath+"/mine", access.ApprovalsRead, listPage("mine", web.Mark("Your requests that need a second person will appear here.")))
	pages.Form(inboxPath+"/{id}", access.ApprovalsRead, approvalPage)
}

// title says in one line what a proposal would do.
func (a Approval) title(ctx context.Context) string {
	if a.MassChange != "" {
		return web.T(ctx, "Start a mass change")
	}
	if q := a.Request; q != nil {
		amount, who := web.Money(ctx, q.Amount, q.Currency), q.Payer.name()
		if q.Partner != "" {
			return web.T(ctx, "Pay {amount} to the partner {partner}", amount, q.Partner)
		}
		switch a.Kind {
		case "payment":
			return web.T(ctx, "Take a payment of {amount} from {customer}", amount, who)
		case "reversal":
			return web.T(ctx, "Reverse {amount} paid by {customer}", amount, who)
		case "promised_payment":
			return web.T(ctx, "Grant {customer} a promised payment of {amount}", who, amount)
		case "credit_limit":
			return web.T(ctx, "Raise the credit limit of {customer} by {amount}", who, amount)
		case "vouchers":
			return web.T(ctx, "Create vouchers worth {amount}", amount)
		case "manual_credit":
			return web.T(ctx, "Credit {amount} to {customer}", amount, who)
		case "write_off":
			return web.T(ctx, "Write off {amount} owed by {customer}", amount, who)
		case "payout":
			return web.T(ctx, "Pay out {amount} to {customer}", amount, who)
		case "debit", "manual_charge":
			return web.T(ctx, "Debit {amount} from {customer}", amount, who)
		case "transfer":
			return web.T(ctx, "Transfer {amount} from {customer} to {receiver}", amount, who, q.To.name())
		}
		if q.Payer == nil && len(a.Says) > 0 {
			return a.Says[0]
		}
		return web.T(ctx, "Book {amount} for {customer}", amount, who)
	}
	if a.Month != "" {
		return web.T(ctx, "Reopen the books of {month}", a.Month)
	}
	if a.Kind == api.DualApproval && len(a.Says) > 0 {
		return a.Says[0]
	}
	return web.T(ctx, cmp.Or(map[string]string{
		approvals.Publish:         web.Mark("Publish plans"),
		approvals.Rerate:          web.Mark("Re-rate past usage"),
		approvals.CloseRegion:     web.Mark("Close a region permanently"),
		approvals.ReleaseSuspense: web.Mark("Return the balances of a lost region"),
		approvals.NewEpoch:        web.Mark("Restart a region's ledger"),
		approvals.ReconcileLate:   web.Mark("Settle charges recovered from a lost region"),
		approvals.TakeRelease:     web.Mark("Complete the move of an account"),
	}[a.Kind], a.Kind))
}

func (p *Party) name() string {
	if p == nil {
		return web.None
	}
	return cmp.Or(p.Name, p.ID)
}

func (p *Party) link(r *console.Request) web.Cell {
	if p == nil || !r.Can(access.CustomersRead) {
		return web.Text(p.name())
	}
	return web.Link(p.name(), web.Path("/console/customers", p.ID))
}

func (a Approval) status(ctx context.Context) web.Cell {
	switch {
	case a.CanApprove:
		return web.Tag(web.Warn, web.T(ctx, "Waits for you"))
	case a.Status == waiting:
		return web.Tag(web.Info, web.T(ctx, "Waiting"))
	case a.Status == string(approvals.Approved):
		return web.Tag(web.OK, web.T(ctx, "Approved"))
	case a.Status == withdrawn:
		return web.Tag(web.Neutral, web.T(ctx, "Withdrawn"))
	case a.Status == expired:
		return web.Tag(web.Neutral, web.T(ctx, "Expired"))
	}
	return web.Tag(web.Bad, web.T(ctx, "Rejected"))
}

// note is the small print of a list's row.
func (a Approval) note(ctx context.Context) string {
	switch {
	case a.Request != nil:
		return a.Request.Note
	case len(a.Says) > 0:
		return web.Join(ctx, a.Reason, a.Says[0])
	}
	return a.Reason
}

func listPage(view, empty string) console.Handler {
	return func(r *console.Request) error {
		title := web.T(r, "Approvals")
		return console.List[Approval]{
			Title: title, Path: "/v1/approvals?view=" + view, Empty: web.T(r, empty), NoExport: true,
			Header: web.Group(web.Header(web.Head{Title: title}), web.Tabs(title,
				web.NavLink{Label: web.T(r, "Waiting"), Href: inboxPath}, web.NavLink{Label: web.T(r, "My requests"), Href: inboxPath + "/mine"})),
			Columns: []web.Column[Approval]{
				{Title: web.T(r, "Request"), Cell: func(a Approval) web.Cell { return web.Link(a.title(r), web.Path(inboxPath, a.ID)).WithNote(a.note(r)) }},
				{Title: web.T(r, "Asked by"), Hide: view == "mine", Cell: func(a Approval) web.Cell { return web.ID(a.ProposedBy) }},
				{Title: web.T(r, "Time"), Cell: func(a Approval) web.Cell { return web.TimeCell(r, a.ProposedAt) }},
				{Title: web.T(r, "Status"), Cell: func(a Approval) web.Cell { return a.status(r) }},
				{Title: web.T(r, "Decided by"), Hide: view != "mine", Cell: func(a Approval) web.Cell { return web.ID(a.DecidedBy) }},
			},
		}.Serve(r)
	}
}

func approvalPage(r *console.Request) error {
	id := r.Param("id")
	if r.Submitted() {
		switch decision := r.Form.Get("decision"); {
		case decision == withdrawn:
			if r.Submit(web.Path("/v1/approvals", id, "withdraw"), nil, nil) {
				return r.Redirect(inboxPath+"/mine", web.T(r, "The request was withdrawn."))
			}
		case !r.Submit("/v1/proposals/decide", map[string]string{"id": id, "outcome": decision}, nil):
		case decision == string(approvals.Approved):
			return r.Redirect(web.Path(inboxPath, id), web.T(r, "The request was approved."))
		default:
			return r.Redirect(inboxPath, web.T(r, "The request was rejected."))
		}
	}
	var a Approval
	if err := r.Get(web.Path("/v1/approvals", id), &a); err != nil {
		return err
	}
	head := web.Head{Title: a.title(r), Tags: []web.Cell{a.status(r)}, Back: web.Action{Label: web.T(r, "Approvals"), Href: inboxPath}}
	return r.Render(web.Plain(head.Title), web.Header(head), approvalView(a, a.facts(r), r.Form))
}

func (a Approval) facts(r *console.Request) (facts []web.Fact) {
	if q := a.Request; q != nil {
		facts = []web.Fact{
			{Label: web.T(r, "Customer"), Value: q.Payer.link(r), Hide: q.Payer == nil},
			{Label: web.T(r, "Receiver"), Value: q.To.link(r), Hide: q.To == nil},
			{Label: web.T(r, "Amount"), Value: web.MoneyCell(r, q.Amount, q.Currency)},
			{Label: web.T(r, "Sender's limit"), Value: web.MoneyCell(r, q.Limit, q.Currency), Hide: q.Limit == ""},
			{Label: web.T(r, "Already booked that day"), Value: web.MoneyCell(r, q.Used, q.Currency), Hide: q.Used == ""},
			{Label: web.T(r, "Payment method"), Value: web.Text(q.Method), Hide: q.Method == ""},
			{Label: web.T(r, "Reference or reason"), Value: web.Text(q.Note), Hide: q.Note == ""},
		}
	}
	preview := web.Link(web.T(r, "See who is changed, and how"), web.Path("/console/mass-changes", a.MassChange))
	return append(facts,
		web.Fact{Label: web.T(r, "Mass change"), Value: preview, Hide: a.MassChange == ""},
		web.Fact{Label: web.T(r, "Reason"), Value: web.Text(a.Reason), Hide: a.Reason == ""},
		web.Fact{Label: web.T(r, "Asked by"), Value: web.Text(web.Join(r, a.ProposedBy, web.DateTime(r, a.ProposedAt)))},
		web.Fact{Label: web.T(r, "Waits until"), Value: web.TimeCell(r, a.ExpiresAt), Hide: a.Status != waiting},
		web.Fact{Label: web.T(r, "Decided by"), Value: web.Text(web.Join(r, a.DecidedBy, web.DateTime(r, a.DecidedAt))), Hide: a.DecidedBy == ""},
	)
}

// nextCommand is what still has to be run after an approval, or "".
func (a Approval) nextCommand() string {
	if a.Status == string(approvals.Approved) && a.Kind == approvals.Rerate {
		return "meridian ctl rerate --run " + a.ID
	}
	return ""
}

// continues reports whether the approval only permits work that the proposer's command then does.
func (a Approval) continues() bool {
	return a.Kind == approvals.Rerate || a.Kind == approvals.ReleaseSuspense || a.Kind == approvals.NewEpoch || a.Kind == approvals.ReconcileLate
}
