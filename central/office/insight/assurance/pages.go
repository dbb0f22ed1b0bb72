package assurance

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/platform/regionactions"
	"meridian/internal/takeover/check"
	"meridian/internal/web"
)

const textContext = web.Context("assurance")

const (
	homePath  = "/console/assurance"
	casesPath = "/console/assurance-cases"
)

func registerPages(c *console.Console) {
	p, need := c.Pages(textContext), access.AssuranceManage
	p.Form(homePath, need, overviewPage)
	p.Form(homePath+"/{rule}", need, rulePage)
	p.Get(casesPath, need, listPage)
	p.Form(casesPath+"/{id}", need, casePage)
	p.Post(casesPath+"/{id}/assign", need, func(r *console.Request) error { return act(r, "assign", CaseAssignment{Owner: r.Form.Get("owner")}) })
	p.Post(casesPath+"/{id}/reopen", need, func(r *console.Request) error { return act(r, "reopen", nil) })
}

func backHome(ctx context.Context) web.Action {
	return web.Action{Label: web.T(ctx, "Revenue assurance"), Href: homePath}
}

func timeCell(ctx context.Context, t *time.Time) web.Cell {
	return web.TimeCell(ctx, *cmp.Or(t, &time.Time{}))
}

func overviewPage(r *console.Request) error {
	if r.Submitted() {
		if err := r.Post(route+"/runs", nil, nil); err != nil {
			return err
		}
		return r.Redirect(homePath, "")
	}
	var o AssuranceOverview
	if err := r.Get(route, &o); err != nil {
		return err
	}
	head := web.Head{Title: web.T(r, "Revenue assurance"),
		Details: []string{web.T(r, "The rules run every day. Each finding becomes a case.")}, Actions: []web.Action{
			{Label: web.T(r, "Check now"), Href: homePath, Post: true},
			{Label: web.T(r, "Actions during outages"), Href: regionactions.Page},
			{Label: web.T(r, "My cases"), Href: web.URL(casesPath, "state", "open", "owner", r.User.Login)},
			{Label: web.T(r, "Open cases"), Href: web.URL(casesPath, "state", "open"), Primary: true},
		}}
	return r.Render(head.Title, web.Header(head), overviewView(&o))
}

func ruleColumns(ctx context.Context) []web.Column[AssuranceRule] {
	sums := func(amount func(CaseTotal) string) func(AssuranceRule) web.Cell {
		return func(x AssuranceRule) web.Cell {
			var texts []string
			for _, t := range x.Totals {
				if amount(t) != "0.00" {
					texts = append(texts, web.Money(ctx, amount(t), t.Currency))
				}
			}
			return web.Text(web.Join(ctx, texts...))
		}
	}
	return []web.Column[AssuranceRule]{
		{Title: web.T(ctx, "Rule"), Cell: func(x AssuranceRule) web.Cell {
			return web.Link(web.T(ctx, x.Title), web.URL(casesPath, "state", "open", "rule", x.Rule))
		}},
		{Title: web.T(ctx, "Open cases"), Numeric: true, Cell: func(x AssuranceRule) web.Cell {
			if x.Open == 0 {
				return web.Text(web.Number(ctx, 0))
			}
			return web.Tag(web.Warn, web.Number(ctx, x.Open))
		}},
		{Title: web.T(ctx, "Money effect"), Numeric: true, Cell: sums(func(t CaseTotal) string { return t.Amount })},
		{Title: web.T(ctx, "Recovered"), Numeric: true, Cell: sums(func(t CaseTotal) string { return t.Recovered })},
		{Title: web.T(ctx, "Checked"), Cell: func(x AssuranceRule) web.Cell {
			switch {
			case x.Disabled:
				return web.Tag(web.Neutral, web.T(ctx, "Turned off"))
			case x.CheckedAt == nil:
				return web.Text(web.T(ctx, "never"))
			case x.Problem != "":
				return web.Tag(web.Bad, web.T(ctx, x.Problem))
			}
			return timeCell(ctx, x.CheckedAt)
		}},
		{Title: web.T(ctx, "Owner"), Cell: func(x AssuranceRule) web.Cell { return web.Text(x.Owner) }},
		{Cell: func(x AssuranceRule) web.Cell { return web.Link(web.T(ctx, "Edit"), web.Path(homePath, x.Rule)) }},
	}
}

func ownerField(ctx context.Context, o *AssuranceOverview, hint string) web.Field {
	return web.Field{
		Name: "owner", Label: web.T(ctx, "Owner"), Hint: hint,
		Options: append([]web.Option{{Label: web.T(ctx, "Nobody")}}, web.Options(o.Owners...)...),
	}
}

func rulePage(r *console.Request) error {
	name := r.Param("rule")
	if r.Submitted() &&
		r.Submit(web.Path(route, "rules", name),
			AssuranceRuleChange{Owner: new(r.Form.Get("owner")), Disabled: new(r.Form.Checked("disabled"))}, nil) {
		return r.Redirect(homePath, web.T(r, "Saved."))
	}
	var o AssuranceOverview
	if err := r.Get(route, &o); err != nil {
		return err
	}
	for _, x := range o.Rules {
		if x.Rule != name {
			continue
		}
		if !r.Submitted() {
			r.Form.Set("owner", x.Owner)
			r.Form.Set("disabled", strconv.FormatBool(x.Disabled))
		}
		return r.Render(web.T(r, x.Title), web.Header(web.Head{Title: web.T(r, x.Title), Back: backHome(r)}), ruleForm(r.Form, &o))
	}
	return r.Redirect(homePath, "")
}

func outcomes(ctx context.Context) []web.Option {
	return []web.Option{
		{Value: Fixed, Label: web.T(ctx, "Fixed"), Hint: web.T(ctx, "If it continues, a new case is opened.")},
		{Value: Accepted, Label: web.T(ctx, "Accepted"), Hint: web.T(ctx, "It is real, and stays as it is.")},
		{Value: FalseAlarm, Label: web.T(ctx, "False alarm")},
	}
}

func stateTag(ctx context.Context, c *AssuranceCase) web.Cell {
	for _, o := range outcomes(ctx) {
		if o.Value == c.Outcome {
			return web.Tag(web.OK, o.Label)
		}
	}
	if !c.Found {
		return web.Tag(web.Info, web.T(ctx, "Open, no longer found"))
	}
	return web.Tag(web.Warn, web.T(ctx, "Open"))
}

func listPage(r *console.Request) error {
	var names []web.Option
	for _, x := range rules() {
		names = append(names, web.Option{Value: x.name, Label: web.T(r, x.title)})
	}
	columns := []web.Column[AssuranceCase]{
		{Title: web.T(r, "Rule"), Cell: func(c AssuranceCase) web.Cell {
			return web.Link(web.T(r, ruleNamed(c.Rule).title), web.Path(casesPath, c.ID))
		}},
		{Title: web.T(r, "Concerns"), Cell: func(c AssuranceCase) web.Cell { return web.ID(c.Subject).WithNote(web.T(r, ruleNamed(c.Rule).subject)) }},
		{Title: web.T(r, "Region"), Cell: func(c AssuranceCase) web.Cell { return web.Text(c.Region) }},
		{Title: web.T(r, "Money effect"), Numeric: true, Cell: func(c AssuranceCase) web.Cell { return web.MoneyCell(r, c.Amount, string(c.Currency)) }},
		{Title: web.T(r, "Owner"), Cell: func(c AssuranceCase) web.Cell { return web.Text(c.Owner) }},
		{Title: web.T(r, "Status"), Cell: func(c AssuranceCase) web.Cell { return stateTag(r, &c) }},
		{Title: web.T(r, "Opened"), Cell: func(c AssuranceCase) web.Cell { return web.TimeCell(r, c.OpenedAt) }},
	}
	return console.List[AssuranceCase]{
		Title: web.T(r, "Cases"), Path: casesRoute, Header: web.Header(web.Head{Title: web.T(r, "Cases"), Back: backHome(r)}),
		Empty: web.T(r, "The rules run every day. Each finding becomes a case."), Columns: columns,
		ExportColumns: append(columns, []web.Column[AssuranceCase]{
			{Title: web.T(r, "Recovered"), Numeric: true, Cell: func(c AssuranceCase) web.Cell { return web.Text(c.Recovered) }},
			{Title: web.T(r, "Currency"), Cell: func(c AssuranceCase) web.Cell { return web.Text(string(c.Currency)) }},
			{Title: web.T(r, "Note"), Cell: func(c AssuranceCase) web.Cell { return web.Text(c.Note) }},
			{Title: web.T(r, "Service"), Cell: func(c AssuranceCase) web.Cell { return web.Text(c.Subscription) }},
			{Title: web.T(r, "Cause"), Cell: func(c AssuranceCase) web.Cell { return web.Text(causeText(r, c.Cause)) }},
		}...),
		Filters: []web.Field{
			{Name: "state", Label: web.T(r, "Status"), Options: append([]web.Option{{Value: "open", Label: web.T(r, "Open")}}, outcomes(r)...)},
			{Name: "rule", Label: web.T(r, "Rule"), Options: names}, {Name: "owner", Label: web.T(r, "Owner")}, {Name: "region", Label: web.T(r, "Region")},
			console.BranchFilter(r, web.T(r, "Acquired branch")),
		},
	}.Serve(r)
}

func act(r *console.Request, action string, in any) error {
	if err := r.Post(web.Path(casesRoute, r.Param("id"), action), in, nil); err != nil {
		return err
	}
	return r.Redirect(web.Path(casesPath, r.Param("id")), web.T(r, "Saved."))
}

func casePage(r *console.Request) error {
	target, f := web.Path(casesRoute, r.Param("id")), r.Form
	outcome := web.Bind(r, f, CaseOutcome{Recovered: f.Decimal("recovered")})
	if r.Submitted() && f.Require(r, "outcome", "note") && r.Submit(target+"/close", outcome, nil) {
		return r.Redirect(web.URL(casesPath, "state", "open"), web.T(r, "The case was closed."))
	}
	var c AssuranceCase
	var o AssuranceOverview
	if err := r.Get(target, &c); err != nil {
		return err
	}
	if err := r.Get(route, &o); err != nil {
		return err
	}
	head := web.Head{Title: web.T(r, ruleNamed(c.Rule).title), Tags: []web.Cell{stateTag(r, &c)},
		Back:    web.Action{Label: web.T(r, "Open cases"), Href: web.URL(casesPath, "state", "open")},
		Actions: []web.Action{{Label: web.T(r, "Reopen"), Href: web.Path(casesPath, c.ID, "reopen"), Post: true, Hide: c.Outcome == ""}, actionsOf(r, &c)}}
	return r.Render(head.Title, web.Header(head), caseView(&c, caseFacts(r, &c), f, web.NewForm("owner", c.Owner), &o))
}

// actionsOf leads from a case about an outage to the actions behind it.
func actionsOf(ctx context.Context, c *AssuranceCase) web.Action {
	show := "open"
	if c.Rule == OutageConflict {
		show = "conflicts"
	} else if !c.Found {
		show = "reviewed"
	}
	return web.Action{Label: web.T(ctx, "Actions during outages"), Href: web.URL(regionactions.Page, "show", show, "region", c.Region, "user", c.Employee),
		Hide: c.Rule != OutageConflict && c.Rule != OutageUnreviewed}
}

// customerCell shows the id where the user may not read the name.
func customerCell(r *console.Request, id string) web.Cell {
	var customer struct{ Name string }
	if id == "" || r.Get(web.Path("/v1/customers", id), &customer) != nil {
		return web.ID(id)
	}
	return web.Link(cmp.Or(customer.Name, id), web.Path("/console/customers", id))
}

func caseFacts(r *console.Request, c *AssuranceCase) []web.Fact {
	rule, subject, traffic := ruleNamed(c.Rule), web.ID(c.Subject), cmp.Or(c.Traffic, &NASBytes{})
	switch {
	case c.Rule == CashDifference && r.Can(access.CashSupervise) && r.Can(access.PaymentsTake):
		subject.Href = web.Path("/console/cash/shifts", c.Subject)
	case c.Rule == check.DuplicatePayment && r.Can(access.PaymentsReverse):
		subject.Href = "/console/duplicate-payments"
	case c.Rule == misdirectedTransfer && r.Can(access.BankImport):
		subject.Href = web.Path("/console/bank/transactions", c.Subject)
	case c.Rule == check.PaymentToUnknown && r.Can(access.BankImport):
		subject.Href = "/console/bank/unidentified"
	}
	facts := []web.Fact{
		{Label: web.T(r, "Money effect"), Value: web.MoneyCell(r, c.Amount, string(c.Currency)).WithNote(web.T(r, rule.effect))},
		{Label: web.T(r, rule.subject), Value: subject},
		{Label: web.T(r, "Service"), Value: web.ID(c.Subscription)},
		{Label: web.T(r, "Cause"), Value: web.Text(causeText(r, c.Cause))},
		{Label: web.T(r, "Employee"), Value: web.Text(c.Employee), Hide: c.Employee == c.Subject},
		{Label: web.T(r, "Customer"), Value: customerCell(r, c.Customer)},
		{Label: web.T(r, "Other customer"), Value: customerCell(r, c.Other)},
		{Label: web.T(r, "Region"), Value: web.Text(c.Region)},
		{Label: web.T(r, "Platform"), Value: web.Text(c.Platform).WithNote(differenceText(r, c.Difference)), Hide: c.Platform == ""},
		{Label: web.T(r, "Documents"), Value: web.Text(c.Documents), Hide: c.Documents == ""},
		{Label: web.T(r, "Since"), Value: timeCell(r, c.Since)},
		{Label: web.T(r, "Occurrences"), Value: web.Text(web.Number(r, c.Count)), Hide: c.Count == 0},
		{Label: web.T(r, "Traffic concerned"), Value: web.Text(web.Bytes(r, c.Bytes)), Hide: c.Bytes == 0},
		{Label: web.T(r, "Reported by the NAS"), Value: web.Text(web.Bytes(r, traffic.Reported)), Hide: c.Traffic == nil},
		{Label: web.T(r, "Recorded by the region"), Value: web.Text(web.Bytes(r, traffic.Recorded)), Hide: c.Traffic == nil},
		{Label: web.T(r, "At the centre"), Value: web.Text(web.Bytes(r, traffic.AtCentre)), Hide: c.Traffic == nil},
	}
	facts = slices.Concat(facts, flowFacts(r, c.Flows), []web.Fact{
		{Label: web.T(r, "Opened"), Value: web.TimeCell(r, c.OpenedAt)},
		{Label: web.T(r, "Owner"), Value: web.Text(c.Owner)},
		{Label: web.T(r, "Closed"), Value: timeCell(r, c.ClosedAt).WithNote(c.ClosedBy)},
		{Label: web.T(r, "Recovered"), Value: web.MoneyCell(r, c.Recovered, string(c.Currency))},
		{Label: web.T(r, "Note"), Value: web.Text(c.Note)},
	})
	for i := range facts {
		facts[i].Hide = facts[i].Hide || facts[i].Value.Text == ""
	}
	return facts
}
