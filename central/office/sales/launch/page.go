package launch

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/a-h/templ"

	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/offerings/outcome"
	"meridian/central/office/customers/warnings"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/launch/form"
	"meridian/central/office/staff/inbox"
	"meridian/internal/web"
)

// launchView is the launch of a version. Until it is published it has a draft, and then it is on the offering's page.
type launchView struct {
	summary     *offerings.Summary
	changes     []form.Change
	sentences   []string         // all changes, in English
	subscribers map[string]int64 // by region
	launch      Launch           // of a draft, only Kept, NewPrices and Notice.Automatic

	draft    *offerings.Draft // nil once it is published
	checked  offerings.Checked
	form     *web.Form
	approval *inbox.Approval // of a waiting or rejected draft, if the user may see it
	regions  []string

	plans      []web.Option
	choice     *web.Form // the plan and the sample size
	preview    *offerings.Preview
	previewErr string
	national   bool // the user may forecast for all subscribers

	results *outcome.LaunchResults
	newest  bool
	acts    bool // the user may publish and send notices
}

// launchPath names the offering too, so that the address leads on when the draft has been published.
func launchPath(d offerings.Draft) string {
	return web.URL(web.Path(draftsPage, d.ID, "review"), "offering", d.Offering)
}

func launchPage(r *console.Request) error {
	v := &launchView{draft: &offerings.Draft{}, form: r.Form, acts: !r.User.Limited()}
	if err := r.Get(web.Path(draftsRoute, r.Param("id")), v.draft); err != nil {
		if id := r.Query("offering"); id != "" && slices.ContainsFunc(fault.List(err), func(f *fault.Error) bool { return f.Code == fault.NotFound }) {
			return r.Redirect(web.Path(catalogPage, id), "")
		}
		return err
	}
	if err := r.Post(checkRoute, v.draft.Content, &v.checked); err != nil {
		return err
	}
	d, readable := form.Open(v.checked.YAML)
	if r.Submitted() && readable {
		if done, err := v.submit(r, d); done {
			return err
		}
	}
	if len(v.checked.Errors) > 0 && v.draft.State == offerings.Waiting { // the editor would lead back here
		return r.RedirectWith(catalogPage, web.Warn, problemText(r, v.checked.Errors[0]))
	}
	if len(v.checked.Errors) > 0 || !readable {
		return r.Redirect(web.Path(draftsPage, v.draft.ID), "")
	}
	r.Form.Set("revision", strconv.FormatInt(v.draft.Revision, 10))
	if !r.Submitted() {
		r.Form.Set("start", d.Start())
	}
	if err := v.loadDraft(r); err != nil {
		return err
	}
	return r.Render(v.summary.Name, launchContent(v))
}

// submit decides on the draft's proposal, changes its start, or publishes it. It reports whether it has responded.
func (v *launchView) submit(r *console.Request, d *form.Document) (done bool, _ error) {
	route, here := web.Path(draftsRoute, v.draft.ID), launchPath(*v.draft)
	revision, _ := strconv.ParseInt(r.Form.Get("revision"), 10, 64) // the routes refuse a wrong one
	switch decision := r.Form.Get("decision"); {
	case decision == "withdrawn":
		done = r.Submit(web.Path("/v1/approvals", v.draft.Proposal, "withdraw"), nil, nil)
	case decision != "":
		done = r.Submit("/v1/proposals/decide", map[string]string{"id": r.Form.Get("proposal"), "outcome": decision}, nil)
	case r.Form.Values.Has("start") && r.Form.Get("start") != d.Start(): // another start may need another approval, so it is shown first
		d.SetStart(r.Form.Get("start"))
		content := *v.draft.Content
		content.YAML, content.Form = d.String(), nil
		if r.Submit(route, draftChange{revision, content}, nil) {
			return true, r.RedirectWith(here, web.Info, web.T(r, "The start is changed. Nothing is published yet."))
		}
	case r.Form.Get("step") == "start":
		done = true
	default:
		var made offerings.Publication
		request := map[string]any{
			"revision": revision, "urgent": r.Form.Get("urgent"), "cancel_scheduled": r.Form.Get("cancel_scheduled") != "",
		}
		done = r.Submit(route+"/publish", request, &made)
		if done && made.Proposal == "" {
			return true, r.Redirect(web.Path(catalogPage, made.Offering), web.T(r, "Version {version} is published.", made.Version))
		}
		r.Proposed = done
	}
	if !done {
		return false, nil
	}
	return true, r.Redirect(here, "")
}

// loadDraft reads what publishing the draft would do.
func (v *launchView) loadDraft(r *console.Request) error {
	v.summary, v.sentences = v.checked.Summary, v.checked.Changes
	if v.summary.Version > 1 {
		var before offerings.Published
		if err := r.Get(web.Path(offeringsRoute, v.summary.ID), &before); err != nil {
			return err
		}
		if err := r.Get(web.Path(offeringsRoute, v.summary.ID, "launch"), &v.launch); err != nil {
			return err
		}
		v.subscribers, v.changes = before.Subscribers, changes(r, before.YAML, v.checked.YAML)
		old, next := read(before.YAML), read(v.checked.YAML)
		v.launch.NewPrices = old != nil && next != nil && warnings.Announces(old, next)
		if v.launch.NewPrices && warnings.Rises(old, next) {
			v.launch.Notice.Automatic = true
		}
	}
	proposed := v.draft.State == offerings.Waiting || v.draft.State == offerings.Rejected
	if proposed && r.Get(web.Path("/v1/approvals", v.draft.Proposal), &v.approval) != nil {
		v.approval = nil // it is another user's
	}
	var status struct {
		Versions []struct{ Regions []struct{ Region string } }
	}
	if err := r.Get("/v1/catalog/status?limit=1", &status); err != nil {
		return err
	}
	for _, version := range status.Versions[:min(len(status.Versions), 1)] {
		for _, x := range version.Regions {
			if r.User.InRegion(x.Region) {
				v.regions = append(v.regions, x.Region)
			}
		}
	}
	return v.runPreview(r)
}

// changes compares two files in the words of the form.
func changes(ctx context.Context, before, after string) []form.Change {
	old, ok := form.Open(before)
	next, alsoOK := form.Open(after)
	if !ok || !alsoOK {
		return nil
	}
	return form.New(ctx, next, form.Options{}).Changes(form.New(ctx, old, form.Options{}))
}

// launchedCards continues the launch on the page of a published version.
func launchedCards(r *console.Request, p *offerings.Published) (wide, narrow templ.Component, _ error) {
	v := &launchView{
		summary: &p.Summary, sentences: p.Changes, subscribers: p.Subscribers, newest: p.Version == p.Latest,
		acts: r.Can(access.CatalogWrite) && !r.User.Limited(),
	}
	at := func(route string, version uint32) string {
		return web.URL(web.Path(offeringsRoute, p.ID)+route, "version", strconv.Itoa(int(version)))
	}
	if err := r.Get(at("/launch", p.Version), &v.launch); err != nil {
		return nil, nil, err
	}
	if len(p.Changes) > 0 {
		var before offerings.Published
		if err := r.Get(at("", p.Version-1), &before); err != nil {
			return nil, nil, err
		}
		v.changes = changes(r, before.YAML, p.YAML)
	}
	if r.Can(access.ReportsRead) && r.Can(access.MoneyRead) && !p.ValidFrom.After(web.LocaleOf(r).Now) {
		if err := r.Get(at("/results", p.Version), &v.results); err != nil {
			return nil, nil, err
		}
	}
	return launchedWide(v), launchCard(v), nil
}

func noticePage(r *console.Request) error {
	id := r.Query("offering")
	version, _ := strconv.Atoi(r.Query("version")) // otherwise the newest
	if err := r.Post(web.Path(offeringsRoute, id, "notice"), priceNoticeRequest{Version: version}, nil); err != nil {
		return err
	}
	return r.Redirect(web.Path(catalogPage, id), web.T(r, "The subscribers are being told."))
}

func (v *launchView) total() (n int64) {
	for _, count := range v.subscribers {
		n += count
	}
	return n
}

// concerned says whom the version concerns.
func (v *launchView) concerned(ctx context.Context) string {
	kept := slices.DeleteFunc(slices.Clone(v.launch.Kept), func(n uint32) bool { return n >= v.summary.Version })
	switch {
	case v.summary.Version == 1:
		return web.T(ctx, "This is a new plan, so nothing changes for present subscribers.")
	case len(kept) == int(v.summary.Version)-1:
		return web.T(ctx, "Present subscribers keep their version. Only new ones get this one.")
	case len(kept) > 0:
		return web.T(ctx, "Subscribers who get this version: up to {count}. Those on a version that they keep stay on it.", web.Number(ctx, v.total()))
	}
	return web.T(ctx, "Subscribers who get this version: {count}.", web.Number(ctx, v.total()))
}

// notice shows whether subscribers get a price notice.
func (v *launchView) notice(ctx context.Context) web.Cell {
	n, content := v.launch.Notice, web.T(ctx, "It gives the date, and the old and the new fee.")
	switch {
	case !v.launch.NewPrices:
		return web.Text(web.T(ctx, "None: no subscriber's fee or usage price changes"))
	case n.Automatic && v.draft != nil:
		return web.Text(web.T(ctx, "Sent when the version is published")).WithNote(content)
	case v.draft != nil:
		return web.Text(web.T(ctx, "You can send it from this page after publishing")).WithNote(content)
	case n.State == warnings.NoticeSent:
		return web.Tag(web.OK, web.T(ctx, "Sent"))
	case n.State == warnings.NoticeSending:
		return web.Tag(web.Info, web.T(ctx, "Being sent"))
	case n.State == warnings.NoticeStopped:
		return web.Tag(web.Bad, web.T(ctx, "Stopped")).WithNote(web.T(ctx, "An admin can retry its job."))
	}
	return web.Tag(web.Warn, web.T(ctx, "Not sent")).WithNote(content)
}

func (v *launchView) approvalCell(ctx context.Context) web.Cell {
	switch {
	case v.draft == nil && v.launch.ApprovedBy != "":
		return web.Tag(web.OK, web.T(ctx, "Approved by {user}", v.launch.ApprovedBy)).WithNote(web.T(ctx, "Asked by {user}", v.launch.ProposedBy))
	case v.draft == nil:
		return web.Cell{}
	case v.approval != nil && v.approval.Answer != "":
		return v.draft.State.Tag(ctx).WithNote(web.Join(ctx, v.approval.DecidedBy, v.approval.Answer))
	case v.approval != nil:
		return v.draft.State.Tag(ctx).WithNote(web.Join(ctx, web.T(ctx, "Asked by {user}", v.approval.ProposedBy), v.approval.Reason))
	case v.draft.State != offerings.Editing:
		return v.draft.State.Tag(ctx)
	case v.checked.NeedsApproval:
		return web.Tag(web.Warn, web.T(ctx, "Needs a second person"))
	}
	return web.Text(web.T(ctx, "Not needed"))
}

func (v *launchView) facts(ctx context.Context) []web.Fact {
	start, approval := web.TimeCell(ctx, v.summary.ValidFrom), v.approvalCell(ctx)
	if v.summary.ValidFrom.IsZero() {
		start = web.Text(web.T(ctx, "When it is published"))
	}
	return []web.Fact{
		{Label: web.T(ctx, "Published"), Value: web.TimeCell(ctx, v.launch.PublishedAt), Hide: v.draft != nil},
		{Label: web.T(ctx, "Starts"), Value: start},
		{Label: web.T(ctx, "Approval"), Value: approval, Hide: approval.Text == ""},
		{Label: web.T(ctx, "Notice to customers"), Value: v.notice(ctx)},
	}
}

func (v *launchView) startField(ctx context.Context) web.Field {
	field := web.Field{Name: "start", Label: web.T(ctx, "First day"), Type: "date", Hint: web.T(ctx, "Empty means at once")}
	if start := v.form.Get("start"); start != "" && !form.IsDate(start) {
		field.Type, field.Code = "", true
	}
	return field
}

// decisions are the buttons of a waiting draft.
func (v *launchView) decisions(ctx context.Context) (out []web.Option) {
	if v.approval.CanApprove {
		out = append(out, web.Option{Value: string(approvals.Approved), Label: web.T(ctx, "Approve")})
	}
	if v.approval.Own {
		out = append(out, web.Option{Value: "withdrawn", Label: web.T(ctx, "Withdraw")})
	}
	return out
}

// share formats a part of a whole as a percentage with one decimal.
func share(ctx context.Context, part, whole int64) string {
	if whole == 0 {
		return web.None
	}
	tenths := (part*1000 + whole/2) / whole
	return web.LTR(ctx, web.Decimal(ctx, strconv.FormatInt(tenths/10, 10)+"."+strconv.FormatInt(tenths%10, 10))+"%")
}

// measure is a line of the comparison.
type measure struct {
	label string
	value func(outcome.LaunchGroup) string
}

func measures(ctx context.Context, currency string) []measure {
	return []measure{
		{web.T(ctx, "Subscribers"), func(g outcome.LaunchGroup) string { return web.Number(ctx, g.Services) }},
		{web.T(ctx, "Revenue per subscriber a month"), func(g outcome.LaunchGroup) string { return web.Money(ctx, g.Revenue, currency) }},
		{web.T(ctx, "Cost per subscriber a month"), func(g outcome.LaunchGroup) string { return web.Money(ctx, g.Cost, currency) }},
		{web.T(ctx, "Subscribers who left"), func(g outcome.LaunchGroup) string { return web.Number(ctx, g.Left) }},
		{web.T(ctx, "Churn"), func(g outcome.LaunchGroup) string { return share(ctx, g.Left, g.Services) }},
	}
}

// refresh is how often a page looks for work that runs in the background.
const refresh = 5 * time.Second
