package inbox

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/office/kit/change/costcard"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/feature"
	"meridian/internal/web"
)

const textContext = web.Context("inbox")

const (
	inboxPath   = "/console/approvals"
	decideRoute = "/v1/proposals/decide"
)

func registerPages(env *feature.Env) {
	pages := env.Console.Pages(textContext)
	pages.Get(inboxPath, access.ApprovalsRead, listPage("waiting", web.Mark("Nothing waits for approval.")))
	pages.Get(inboxPath+"/mine", access.ApprovalsRead, listPage("mine", web.Mark("Your requests that need a second person will appear here.")))
	pages.Form(inboxPath+"/{id}", access.ApprovalsRead, approvalPage)
	pages.Form(inboxPath+"/{id}/reject", access.ApprovalsDecide, rejectPage)
}

func (p *Party) name(ctx context.Context) string {
	if p == nil {
		return web.None
	}
	return cmp.Or(p.Name, web.T(ctx, "Customer"))
}

func (p *Party) link(r *console.Request) web.Cell {
	if p == nil || !r.Can(access.CustomersRead) {
		return web.Text(p.name(r))
	}
	return web.Link(p.name(r), web.Path("/console/customers", p.ID))
}

// RejectLink is the address of the form that rejects the proposal.
func (a Approval) RejectLink() string { return web.Path(inboxPath, a.ID, "reject") }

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
	return web.Tag(web.Bad, web.T(ctx, "Rejected")).WithNote(a.Answer)
}

// worded reports whether Says is what tells the approver most. That of other kinds has ids, and repeats the facts.
func (a Approval) worded() bool {
	held := slices.Contains(slices.Collect(maps.Values(kindsOfRoutes())), a.Kind) || a.Request != nil
	return !held || a.Kind == massChange || a.Kind == Other
}

// note is the small print of a list's row.
func (a Approval) note(ctx context.Context) string {
	switch {
	case a.Request != nil:
		return a.why(ctx)
	case len(a.Says) > 0 && a.worded():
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
				{Title: web.T(r, "Request"), Cell: func(a Approval) web.Cell { return web.Link(a.Title(r), web.Path(inboxPath, a.ID)).WithNote(a.note(r)) }},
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
		case decision == string(approvals.Approved) && r.Submit(decideRoute, api.DecideRequest{ID: id, Outcome: approvals.Approved}, nil):
			return r.Redirect(web.Path(inboxPath, id), web.T(r, "The request was approved."))
		}
	}
	var a Approval
	if err := r.Get(web.Path("/v1/approvals", id), &a); err != nil {
		return err
	}
	head := web.Head{Title: a.Title(r), Tags: []web.Cell{a.status(r).WithNote("")}, Back: web.Action{Label: web.T(r, "Approvals"), Href: inboxPath}}
	return r.Render(web.Plain(head.Title), web.Header(head), approvalView(a, a.facts(r), a.preview(r), r.Form))
}

// preview shows what a waiting request would do now, or why it would fail.
func (a Approval) preview(r *console.Request) templ.Component {
	if a.Status != waiting || !r.Can(access.MoneyRead) {
		return nil
	}
	var p Preview
	err := r.Get(web.Path("/v1/approvals", a.ID, "preview"), &p)
	switch {
	case err != nil:
		return web.Notice(web.Warn, web.T(r, "It cannot be carried out now."), r.Explain(err))
	case p.Wave != nil:
		return web.Facts(p.Wave.Facts(r)...)
	case p.Card != nil:
		return costcard.View(p.Card)
	}
	return nil
}

func rejectPage(r *console.Request) error {
	in := api.DecideRequest{ID: r.Param("id"), Outcome: approvals.Rejected, Reason: r.Form.Get("reason")}
	if r.Submitted() && r.Submit(decideRoute, in, nil) {
		return r.Redirect(inboxPath, web.T(r, "The request was rejected."))
	}
	var a Approval
	if err := r.Get(web.Path("/v1/approvals", in.ID), &a); err != nil {
		return err
	}
	back := web.Action{Label: a.Title(r), Href: web.Path(inboxPath, a.ID)}
	if !a.CanReject {
		return r.Redirect(back.Href, "")
	}
	title := web.T(r, "Reject the request")
	return r.Render(title, web.Header(web.Head{Title: title, Back: back}), rejectForm(a, r.Form, back.Href))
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
	switch a.Kind {
	case approvals.Rerate, approvals.ReleaseSuspense, approvals.NewEpoch, approvals.ReconcileLate, approvals.RebuildRegion:
		return true
	}
	return false
}
