package pages

import (
	"cmp"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/mass"
	"meridian/central/office/sales/mass/retire"
	"meridian/internal/web"
)

func (v *forecastView) back() web.Action {
	return web.Action{Label: v.Terms.Name, Href: web.Path(forecastsPath, v.ID)}
}

func (v *forecastView) planOptions(ids []string) []web.Option {
	return db.Column(ids, func(id string) web.Option {
		cell := v.planCell(id)
		return web.Option{Value: id, Label: web.Join(v.r, cell.Text, cell.Note)}
	})
}

func servicesPage(r *console.Request) error {
	v, err := loadForecast(r)
	if err != nil {
		return err
	}
	states := db.Column(append([]string{retire.Stays, retire.Planned}, waveStates()...), func(state string) web.Option {
		return web.Option{Value: state, Label: serviceTag(r, state).Text}
	})
	title := web.T(r, "Services")
	ids := func(x retire.ForecastRow) []string { return []string{x.Customer, x.Account, x.Subscription} }
	return idfile.WithIDs(ids, console.List[retire.ForecastRow]{
		Title: title, Path: web.Path(retire.Route, v.ID, "rows"), Personal: true,
		Header: web.Header(web.Head{Title: title, Back: v.back(),
			Details: []string{web.T(r, "Bills of an average month, with tax")}}),
		Columns: v.rowColumns(false), ExportColumns: v.rowColumns(true),
		Filters: []web.Field{
			{Name: "account_number", Label: web.T(r, "Account"), Type: "search"},
			{Name: "offering", Label: web.T(r, "Plan"), Options: v.planOptions(v.Terms.Plans)},
			{Name: "state", Label: web.T(r, "Status"), Options: states},
			{Name: "only", Label: web.T(r, "Show"), Options: []web.Option{
				{Value: "pay_more", Label: web.T(r, "Pay more")}, {Value: "at_risk", Label: web.T(r, "Likely to leave")},
				{Value: "other_invoice", Label: web.T(r, "Not invoiced as forecast")},
			}},
			{Name: "target", Type: "hidden"}, {Name: "reason", Type: "hidden"}, {Name: "wave", Type: "hidden"},
			{Name: "note", Type: "hidden"},
		},
	}).Serve(r)
}

func (v *forecastView) rowColumns(file bool) []web.Column[retire.ForecastRow] {
	type row = retire.ForecastRow
	r, moved := v.r, v.States[retire.Moved] > 0
	text := func(title string, of func(row) string) web.Column[row] {
		return web.Column[row]{Title: title, Hide: !file, Cell: func(x row) web.Cell { return web.Text(of(x)) }}
	}
	sum := func(title string, shown bool, of func(row) string) web.Column[row] {
		cell := func(x row) web.Cell { return web.AmountCell(r, of(x), v.Currency) }
		return web.Column[row]{Title: title, Hide: !shown && !file, Numeric: true, Cell: cell}
	}
	return []web.Column[row]{
		{Title: web.T(r, "Customer"), Cell: func(x row) web.Cell {
			return web.Link(cmp.Or(x.Name, x.AccountNumber, x.Customer), frame.Link(x.Customer, "")).WithNote(x.Login)
		}},
		text(web.T(r, "Account"), func(x row) string { return x.AccountNumber }),
		text(web.T(r, "Login"), func(x row) string { return x.Login }),
		{Title: web.T(r, "Plan"), Cell: func(x row) web.Cell { return web.Text(planName(v.plans, x.Offering)) }},
		{Title: web.T(r, "New plan"), Hide: !v.retires(), Cell: v.targetCell},
		{Title: web.T(r, "Status"), Cell: func(x row) web.Cell { return serviceTag(r, x.State).WithNote(v.remarks(x)) }},
		text(web.T(r, "Reason"), v.remarks),
		{Title: web.T(r, "When"), Cell: func(x row) web.Cell {
			if x.At.IsZero() {
				return web.Cell{}
			}
			return web.Cell{Text: web.Day(r, x.At.Format(time.DateOnly)), Export: x.At.Format(time.DateOnly)}
		}},
		sum(web.T(r, "Before"), true, func(x row) string { return x.OldBill }),
		sum(web.T(r, "After"), true, func(x row) string { return x.NewBill }),
		sum(web.T(r, "Total discount"), v.Terms.TaperMonths > 0, func(x row) string { return x.Discount }),
		sum(web.T(r, "Forecast invoices"), moved, func(x row) string { return x.Expected }),
		sum(web.T(r, "Real invoices"), moved, func(x row) string { return x.Invoiced }),
		text(web.T(r, "Currency"), func(row) string { return v.Currency }),
	}
}

func (v *forecastView) targetCell(x retire.ForecastRow) web.Cell {
	cell := web.Text(cmp.Or(planName(v.plans, x.Target), web.T(v.r, "Keep the old plan")))
	if v.r.Can(access.CatalogWrite) && slices.Contains([]string{retire.Stays, retire.Planned, retire.NotMoved}, x.State) {
		cell.Href = web.URL(web.Path(forecastsPath, v.ID, "overrule"), "subscription", x.Subscription)
	}
	return cell
}

func (v *forecastView) remarks(x retire.ForecastRow) string {
	parts := []string{reasonText(v.r, x.Reason), noteText(v.r, x.Note)}
	if x.Overruled && x.Target != "" {
		parts = append(parts, reasonText(v.r, retire.Overruled))
	}
	if x.Slower {
		parts = append(parts, noteText(v.r, mass.SpeedFalls))
	}
	if x.DiscountEnds {
		parts = append(parts, noteText(v.r, mass.DiscountEnds))
	}
	if x.AtRisk {
		parts = append(parts, web.T(v.r, "Likely to leave"))
	}
	return web.Join(v.r, parts...)
}

// The choices of the overruling form other than a plan. No offering's id has a colon.
const byRule, keep = ":rule", ":keep"

func overrulePage(r *console.Request) error {
	v, err := loadForecast(r)
	if err != nil {
		return err
	}
	in := retire.OverruleRequest{Subscription: r.Query("subscription"), Target: r.Form.Get("target")}
	var found api.List[retire.ForecastRow]
	if err := r.Get(web.URL(web.Path(retire.Route, v.ID, "rows"), "subscription", in.Subscription), &found); err != nil {
		return err
	}
	if len(found.Items) != 1 {
		return r.Redirect(v.rowsLink(), "")
	}
	x := &found.Items[0]
	if in.Stay = in.Target == keep; in.Stay || in.Target == byRule {
		in.Target = ""
	}
	switch {
	case !r.Submitted() && x.Overruled:
		r.Form.Set("target", cmp.Or(x.Target, keep))
	case !r.Submitted():
		r.Form.Set("target", byRule)
	case r.Submit(web.Path(retire.Route, v.ID, "overrule"), in, nil):
		return r.Redirect(v.rowsLink("account_number", x.AccountNumber), "")
	}
	options := []web.Option{{Value: byRule, Label: web.T(r, "As the rule decides")},
		{Value: keep, Label: web.T(r, "Keep the old plan")}}
	head := web.Head{Title: web.T(r, "Overrule the rule"), Back: v.back(),
		Details: []string{x.Name, x.Login, planName(v.plans, x.Offering)}}
	return r.Render(head.Title, web.Header(head),
		overruleForm(r.Form, append(options, v.planOptions(v.Terms.Targets)...), v.rowsLink()))
}
