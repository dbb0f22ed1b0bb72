package partners

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/setting/entitlement"
	"meridian/internal/web"
)

// accountsShown is how many of a customer's accounts the overview asks about.
const accountsShown = 10

func stateCell(ctx context.Context, state *ViewerState) web.Cell {
	if state == nil {
		return web.Tag(web.Neutral, web.T(ctx, "Nothing yet"))
	}
	if !state.Active {
		return web.Tag(web.Warn, web.T(ctx, "Off")).WithNote(map[string]string{
			entitlement.Terminated: web.T(ctx, "Terminated"), entitlement.Barred: web.T(ctx, "Barred"), entitlement.Paused: web.T(ctx, "Paused"),
			entitlement.Unpaid: web.T(ctx, "Unpaid"), entitlement.Starting: web.T(ctx, "Waits for the region"),
			entitlement.NotInPlan: web.T(ctx, "Not in the plan"),
		}[state.Reason])
	}
	notes := slices.Clone(state.Packages)
	if state.Devices > 0 {
		notes = append(notes, web.T(ctx, "devices: {count}", web.Number(ctx, state.Devices)))
	}
	if !state.PaidUntil.IsZero() {
		notes = append(notes, web.T(ctx, "paid until {date}", web.Date(ctx, state.PaidUntil)))
	}
	return web.Tag(web.OK, web.T(ctx, "On")).WithNote(web.Join(ctx, notes...))
}

func stateColumns(ctx context.Context) []web.Column[PartnerViewer] {
	return []web.Column[PartnerViewer]{
		{Title: web.T(ctx, "Wanted"), Cell: func(v PartnerViewer) web.Cell { return stateCell(ctx, &v.Wanted) }},
		{Title: web.T(ctx, "Confirmed"), Cell: func(v PartnerViewer) web.Cell {
			if v.Driver == Flussonic {
				return web.Text(web.T(ctx, "Asks the region"))
			}
			return stateCell(ctx, v.Confirmed)
		}},
		{Title: web.T(ctx, "Delivery"), Cell: func(v PartnerViewer) web.Cell {
			switch {
			case v.Pending && v.Error != "":
				return web.Tag(web.Bad, web.T(ctx, "Failing")).WithNote(v.Error)
			case v.Pending:
				return web.Tag(web.Warn, web.T(ctx, "Waiting"))
			case v.ConfirmedAt != nil:
				return web.TimeCell(ctx, *v.ConfirmedAt)
			}
			return web.Cell{}
		}},
	}
}

// viewersCard is a part of the customer's overview.
func (s *service) viewersCard(ctx context.Context, r *console.Request, o *status.Overview) templ.Component {
	if !s.inUse() {
		return nil
	}
	var rows []PartnerViewer
	for _, a := range o.Accounts[:min(len(o.Accounts), accountsShown)] {
		var list api.List[PartnerViewer]
		if r.Get(web.URL(web.Path("/v1/accounts", a.ID, "viewers"), "limit", shown), &list) == nil { // it may be in another user's region
			rows = append(rows, list.Items...)
		}
	}
	rows = slices.DeleteFunc(rows, func(v PartnerViewer) bool { return !v.Pending && !v.Wanted.Active && len(v.Wanted.Packages) == 0 })
	if len(rows) == 0 {
		return nil
	}
	columns := append([]web.Column[PartnerViewer]{{Title: web.T(ctx, "Platform"), Cell: func(v PartnerViewer) web.Cell {
		cell := web.Text(v.PlatformName)
		if i := slices.IndexFunc(o.Services, func(s status.Service) bool { return s.ID == v.Subscription }); i >= 0 {
			cell.Note = web.Join(ctx, o.Services[i].Plan.Name, o.Services[i].Login)
		}
		return cell
	}}}, stateColumns(ctx)...)
	tokens := r.Can(access.ServicesWrite) && slices.ContainsFunc(rows, func(v PartnerViewer) bool { return v.Driver == Flussonic })
	return tableCard(web.T(ctx, "TV and partners' services"), append(columns, web.Column[PartnerViewer]{
		Title: web.T(ctx, "Viewer token"), Hide: !tokens, Cell: func(v PartnerViewer) web.Cell {
			if v.Driver != Flussonic {
				return web.Cell{}
			}
			return web.Link(web.T(ctx, "Show token"), web.Path(frame.Link(o.ID, "viewer-tokens"), v.Subscription))
		}}), rows)
}

func tokensPage(r *console.Request) error {
	target, title := web.Path("/v1/subscriptions", r.Param("subscription"), "viewer-tokens"), web.T(r, "Viewer token")
	back := frame.Link(r.Param("id"), "")
	if r.Form.Confirmed() && r.Submit(target, struct{}{}, nil) {
		return r.Redirect(web.Path(back, "viewer-tokens", r.Param("subscription")), web.T(r, "The token was replaced."))
	}
	var list api.List[ViewerToken]
	if err := r.Get(target, &list); err != nil {
		return err
	}
	head := web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Customer"), Href: back}})
	if len(list.Items) == 0 {
		return r.Render(title, head, web.Empty(web.T(r, "This service has no packages on a media server.")))
	}
	return r.Render(title, head, tokenCards(list.Items), confirmation(r.Form, web.Confirmation{Label: web.T(r, "Replace token"), Danger: true, Cancel: back},
		web.T(r, "Replace the token if strangers have it. The customer must then enter the new one in every player.")))
}

// packagesCard is a part of an offering's page.
func (s *service) packagesCard(ctx context.Context, r *console.Request, offering string) templ.Component {
	var list api.List[PartnerPackages]
	if !s.inUse() || r.Get(web.Path("/v1/offerings", offering, "packages"), &list) != nil || len(list.Items) == 0 {
		return nil
	}
	return tableCard(web.T(ctx, "TV and partners' services"), []web.Column[PartnerPackages]{
		{Title: web.T(ctx, "Platform"), Cell: func(p PartnerPackages) web.Cell { return web.Text(p.PlatformName) }},
		{Title: web.T(ctx, "Packages"), Cell: func(p PartnerPackages) web.Cell {
			cell := web.Text(web.Join(ctx, p.Packages...))
			if p.AddOn && p.given() {
				cell.Note = web.T(ctx, "Adds to another service of the account")
			}
			return cell
		}},
		{Title: web.T(ctx, "Devices at once"), Cell: func(p PartnerPackages) web.Cell {
			switch {
			case p.Devices > 0:
				return web.Text(web.Number(ctx, p.Devices))
			case p.given() && !p.AddOn:
				return web.Text(web.T(ctx, "No limit"))
			}
			return web.Cell{}
		}},
		{Title: web.T(ctx, "Edit"), Hide: !r.Can(access.CatalogWrite) || r.User.Limited(), Cell: func(p PartnerPackages) web.Cell {
			return web.Link(web.T(ctx, "Edit packages"), web.Path("/console/catalog", offering, "on", p.Platform, "packages"))
		}},
	}, list.Items)
}

func packagesPage(r *console.Request) error {
	f, target, back := r.Form, web.Path("/v1/offerings", r.Param("id"), "packages"), web.Path("/console/catalog", r.Param("id"))
	var list api.List[PartnerPackages]
	if err := r.Get(target, &list); err != nil {
		return err
	}
	i := slices.IndexFunc(list.Items, func(p PartnerPackages) bool { return p.Platform == r.Param("platform") })
	if i < 0 {
		return fault.Missing("platform", r.Param("platform"), "the platform", "choose one on the plan's page")
	}
	p := list.Items[i]
	if !r.Submitted() {
		f.Set("packages", strings.Join(p.Packages, ", "))
		f.Set("add_on", strconv.FormatBool(p.AddOn))
		if p.Devices > 0 {
			f.Set("devices", strconv.Itoa(p.Devices))
		}
	} else {
		in := web.Bind(r, f, partnerPackagesChange{Platform: p.Platform})
		in.Packages, in.AddOn = strings.Fields(strings.ReplaceAll(f.Get("packages"), ",", " ")), new(f.Checked("add_on"))
		if r.Submit(target, in, nil) {
			return r.Redirect(back, web.T(r, "The packages were saved."))
		}
	}
	title := web.T(r, "Packages on {platform}", p.PlatformName)
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: r.Param("id"), Href: back}}), packagesForm(f, back))
}
