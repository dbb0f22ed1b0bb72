package pages

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/mass"
	"meridian/central/office/support/outages/impact"
	"meridian/internal/web"
)

// view is the page of one mass change.
type view struct {
	mass.MassChange
	r     *console.Request
	plans []plan
}

func changePage(r *console.Request) (err error) {
	v := &view{r: r}
	if err := r.Get(web.Path(mass.Route, r.Param("id")), &v.MassChange); err != nil {
		return err
	}
	if v.plans, err = loadPlans(r); err != nil {
		return err
	}
	filter := web.Field{Name: "state", Label: web.T(r, "Status")}
	for _, state := range rowStates() {
		filter.Options = append(filter.Options, web.Option{Value: state, Label: stateTag(r, state).Text})
	}
	list := console.List[mass.MassRow]{
		Title: web.Plain(titleOf(r, &v.MassChange)), Path: web.Path(mass.Route, v.ID, "rows"), Personal: true,
		Header: summary(v), Filters: []web.Field{filter}, Columns: v.columns(false), ExportColumns: v.columns(true),
		Live: time.Minute, // a refresh finds the rows only in a list that is still live
	}
	if v.is(mass.Previewing, mass.Running, mass.Cancelling) || v.Proposal != "" {
		list.Live = 2 * time.Second
	}
	return idfile.WithIDs(mass.ActionNamed(v.Terms.Action).IDs, list).Serve(r)
}

func (v *view) is(states ...string) bool { return slices.Contains(states, v.State) }

func (v *view) hasWork() bool { return v.Customers > 0 || v.Terms.Action == mass.MoveRouter }

func (v *view) count(states ...string) (n int64) {
	for _, state := range states {
		n += v.Rows[state]
	}
	return n
}

func (v *view) head() web.Head {
	r, action := v.r, mass.ActionNamed(v.Terms.Action)
	may := r.Can(action.Permission)
	post := func(label, step string, shown bool) web.Action {
		return web.Action{Label: label, Href: web.Path(listPath, v.ID, step), Post: true, Hide: !shown || !may,
			Primary: step == "start" || step == "resume", Danger: step == "cancel"}
	}
	queued := v.is(mass.Done) && action.Name == "message"
	back := web.Action{Label: web.T(r, "Mass changes"), Href: listPath}
	if v.Terms.Forecast != "" {
		back = web.Action{Label: web.T(r, "Forecast"), Href: web.Path(forecastsPath, v.Terms.Forecast)}
	}
	if v.Terms.Outage != "" && r.Can(access.TicketsRead) {
		back = web.Action{Label: web.T(r, "Outage"), Href: web.Path("/console/outages", v.Terms.Outage)}
	}
	return web.Head{
		Title: titleOf(r, &v.MassChange), Tags: []web.Cell{stateTag(r, v.State)},
		Back:    back,
		Details: []string{v.Terms.Reason, v.CreatedBy, web.DateTime(r, v.CreatedAt)},
		Actions: []web.Action{
			post(web.T(r, "Discard"), "cancel", v.is(mass.Previewing, mass.Ready)),
			post(web.T(r, "Withdraw the rest"), "cancel", v.is(mass.Running, mass.Paused) || queued),
			post(web.T(r, "Put on hold"), "pause", v.is(mass.Running) && v.count(mass.Ready, mass.Held) > 0),
			post(web.T(r, "Continue"), "resume", v.is(mass.Paused)),
			post(web.T(r, "Start the change"), "start", v.is(mass.Ready) && v.hasWork() && v.Proposal == ""),
			{Label: web.T(r, "Make the opposite change"), Href: web.URL(newPath, "rows_of", v.ID, "action", action.Opposite),
				Hide: !may || action.Opposite == "" || v.Rows[mass.Done] == 0 || !v.is(mass.Done, mass.Cancelled)},
		},
	}
}

// progress is nil unless a job is at work.
func (v *view) progress() templ.Component {
	all := v.count(rowStates()...) + v.Rows[mass.Previewing]
	switch {
	case v.is(mass.Previewing):
		return web.Progress(web.T(v.r, "Being checked"), all-v.Rows[mass.Previewing], max(all, 1))
	case v.is(mass.Running, mass.Paused):
		all -= v.Rows[mass.Skipped]
		return web.Progress(web.T(v.r, "In progress"), all-v.count(mass.Ready, mass.Held), all)
	}
	return nil
}

func (v *view) tiles() []web.Tile {
	r := v.r
	tiles := []web.Tile{{Label: web.T(r, "Customers"), Value: web.Number(r, v.Customers), Hide: v.is(mass.Previewing)}}
	for _, state := range rowStates() {
		label := stateTag(r, state).Text
		if state == mass.Ready {
			label = web.T(r, "Rows to change")
		}
		tiles = append(tiles, web.Tile{Label: label, Value: web.Number(r, v.Rows[state]), Hide: v.Rows[state] == 0,
			Href: web.Here(r, "state", state, "after", "")})
	}
	basis := web.T(r, "As previewed")
	if v.Terms.Action == mass.Compensate { // a row gets the amount that was credited, which may be less
		basis = ""
	}
	for _, t := range v.Totals {
		label := web.T(r, "Customers pay")
		amount, negative := strings.CutPrefix(t.Amount, "-")
		if negative {
			label = web.T(r, "Customers get")
		}
		tiles = append(tiles, web.Tile{Label: label, Value: web.Money(r, amount, t.Currency), Note: basis},
			web.Tile{Label: web.T(r, "Change in monthly fees"), Value: web.Money(r, t.Monthly, t.Currency),
				Note: web.T(r, "At list prices"), Hide: v.Terms.Action != "change_plan"},
			web.Tile{Label: web.T(r, "Change in monthly bills"), Value: web.Money(r, t.Monthly, t.Currency),
				Hide: v.Terms.Forecast == ""})
	}
	return tiles
}

func (v *view) facts() (facts []web.Fact) {
	r, t := v.r, &v.Terms
	if t.Forecast != "" {
		return []web.Fact{
			{Label: web.T(r, "Notices"), Value: web.Text(web.T(r, "Sent when the change starts"))},
			{Label: web.T(r, "When"), Value: web.Text(fromText(r, t.When))},
		}
	}
	if t.Rule != nil {
		return ruleFacts(r, t.Rule, t.DeclaredTime)
	}
	given := web.NewForm()
	given.Fill(t)
	for _, field := range termFields(r, t.Action, nil) {
		text := given.Get(field.Name)
		switch i := slices.IndexFunc(field.Options, func(o web.Option) bool { return o.Value == text }); {
		case text == "" || field.Name == "currency" || field.Name == "force" && !t.Force,
			field.Name == "from_today" && !t.FromToday:
			continue
		case i >= 0:
			text = field.Options[i].Label
		case field.Name == "offering":
			text = planName(v.plans, text)
		case field.Name == "amount":
			if text = web.Money(r, text, t.Currency); t.Action == "discount" {
				field.Label = web.T(r, "Off each period")
			}
		case field.Name == "until":
			text = web.Day(r, text)
		case field.Type == "checkbox":
			text = web.T(r, "Yes")
		}
		facts = append(facts, web.Fact{Label: field.Label, Value: web.Text(text + field.Unit)})
	}
	return append(facts, web.Fact{Label: web.T(r, "When"), Value: web.Text(whenText(r, t.When)), Hide: t.Branch+t.NAS != ""})
}

// filterFacts shows whom the author has selected. A user without personal:read gets no filter from the API.
func (v *view) filterFacts() []web.Fact {
	r := v.r
	if v.SelectedBy == nil || !r.Can(access.PersonalRead) {
		return nil
	}
	query, _ := url.ParseQuery(v.SelectedBy.Filter) // the preview has read it
	var conditions []string
	for _, name := range slices.Sorted(maps.Keys(query)) {
		conditions = append(conditions, name+" = "+query.Get(name))
	}
	text := cmp.Or(web.LTR(r, strings.Join(conditions, ", ")), web.T(r, "No filter: the whole list"))
	return []web.Fact{{Label: web.T(r, "All that match the filters"), Value: web.Text(text)}}
}

func ruleFacts(ctx context.Context, rule *impact.CompensationRule, declared bool) []web.Fact {
	credit := web.T(ctx, "The fee for the lost time")
	if rule.PerDay != "" {
		credit = web.T(ctx, "{amount} for each begun day", web.Money(ctx, rule.PerDay, rule.Currency))
	}
	return []web.Fact{
		{Label: web.T(ctx, "Compensation"), Value: web.Text(credit)},
		{Label: web.T(ctx, "Time lost"), Value: web.Text(web.T(ctx, "The whole declared time")), Hide: !declared},
		{Label: web.T(ctx, "Minimum duration"),
			Value: web.Text(web.Duration(ctx, time.Duration(rule.MinimumMinutes)*time.Minute))},
	}
}

func noteColumns(ctx context.Context) []web.Column[mass.MassNote] {
	return []web.Column[mass.MassNote]{
		{Title: web.T(ctx, "Reason"), Cell: func(n mass.MassNote) web.Cell { return web.Text(noteText(ctx, n.Note)) }},
		{Title: web.T(ctx, "Status"), Cell: func(n mass.MassNote) web.Cell { return stateTag(ctx, n.State) }},
		{Title: web.T(ctx, "Rows"), Numeric: true, Cell: func(n mass.MassNote) web.Cell { return countCell(ctx, n.Count) }},
	}
}

func (v *view) columns(file bool) []web.Column[mass.MassRow] {
	type row = mass.MassRow
	r, action := v.r, mass.ActionNamed(v.Terms.Action)
	services, money := action.PerService(), len(v.Totals) > 0
	text := func(title string, shown bool, of func(row) string) web.Column[row] {
		return web.Column[row]{Title: title, Hide: !shown, Cell: func(x row) web.Cell { return web.Text(of(x)) }}
	}
	return []web.Column[row]{
		{Title: web.T(r, "Customer"), Cell: func(x row) web.Cell {
			switch {
			case x.NAS != "":
				return web.Text(web.T(r, "Router {name}", web.LTR(r, x.NAS)))
			case x.Pool != "":
				return web.Text(web.T(r, "Pool {name}", web.LTR(r, x.Pool)))
			case x.Customer == "":
				return web.Text(web.T(r, "Row {number} of the file", x.Line))
			}
			return web.Link(cmp.Or(x.Name, x.Customer), frame.Link(x.Customer, ""))
		}},
		text(web.T(r, "Account"), services || action.Takes("amount") || action.Takes("nas"), func(x row) string { return x.AccountNumber }),
		text(web.T(r, "Login"), services && r.Can(access.PersonalRead), func(x row) string { return x.Login }),
		text(web.T(r, "Plan"), services, func(x row) string { return planName(v.plans, x.Offering) }),
		text(web.T(r, "New plan"), action.Takes("offering") || action.Name == mass.CatchUp || v.Terms.Forecast != "",
			func(x row) string { return planName(v.plans, x.Target) }),
		{Title: web.T(r, "Status"), Cell: func(x row) web.Cell { return stateTag(r, x.State).WithNote(noteText(r, x.Note)) }},
		text(web.T(r, "Reason"), file, func(x row) string { return noteText(r, x.Note) }),
		{Title: web.T(r, "When"), Cell: func(x row) web.Cell { return web.TimeCell(r, x.At) }},
		{Title: web.T(r, "Amount"), Numeric: true, Hide: !money, Cell: func(x row) web.Cell {
			return web.MoneyCell(r, x.Amount, x.Currency)
		}},
		text(web.T(r, "Currency"), file && money, func(x row) string { return x.Currency }),
	}
}
