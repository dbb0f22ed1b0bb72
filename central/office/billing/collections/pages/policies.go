package pages

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/office/billing/collections"
	"meridian/central/office/kit/calendar"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// spareRows is how many empty steps the policy's form offers.
const spareRows = 3

func policies(r *console.Request) ([]collections.CollectionPolicy, error) {
	var list api.List[collections.CollectionPolicy]
	err := r.Get("/v1/collections/policies", &list)
	return list.Items, err
}

// className translates the name of a built-in class that staff have not renamed.
func className(ctx context.Context, p *collections.CollectionPolicy) string {
	if slices.Contains([]string{web.Mark("Standard"), web.Mark("Trusted"), web.Mark("Business"), web.Mark("Restricted")}, p.Name) {
		return web.T(ctx, p.Name)
	}
	return p.Name
}

func stepText(ctx context.Context, s collections.CollectionStep, currency string) string {
	parts := []string{actionName(ctx, s.Action)}
	if s.Fee != "" {
		parts = append(parts, web.Money(ctx, s.Fee, currency))
	}
	if s.Percent != "" {
		parts = append(parts, web.LTR(ctx, web.Decimal(ctx, s.Percent)+"%"))
	}
	if s.SpeedKbps != 0 {
		parts = append(parts, web.Speed(ctx, s.SpeedKbps*1000))
	}
	return web.T(ctx, "Day {day}: {step}", web.Number(ctx, s.Days), web.Join(ctx, parts...))
}

func policiesPage(r *console.Request) error {
	type row = collections.CollectionPolicy
	list, err := policies(r)
	if err != nil {
		return err
	}
	return r.Render(web.T(r, "Policies"), top(r), tableCard("", []web.Column[row]{
		{Title: web.T(r, "Credit class"), Cell: func(p row) web.Cell { return web.Text(className(r, &p)) }},
		{Title: web.T(r, "State"), Cell: func(p row) web.Cell {
			switch {
			case p.Active:
				return web.Tag(web.OK, web.T(r, "On"))
			case p.Template:
				return web.Tag(web.Neutral, web.T(r, "Off")).WithNote(web.T(r, "These steps are a suggestion."))
			}
			return web.Tag(web.Neutral, web.T(r, "Off"))
		}},
		{Title: web.T(r, "Steps"), Cell: func(p row) web.Cell { return web.Custom(stepList(&p)) }},
		{Title: web.T(r, "Minimum debt"), Numeric: true, Cell: func(p row) web.Cell { return moneyCell(r, p.Minimum, p.Currency) }},
		{Hide: !manages(r), Cell: func(p row) web.Cell { return web.Link(web.T(r, "Edit"), web.URL(policyPath, "class", p.Class)) }},
	}, list, ""))
}

func stepField(row int, name string) string { return fmt.Sprintf("steps[%d].%s", row, name) }

func stepFields() []string { return []string{"days", "action", "fee", "percent", "speed_kbps"} }

func policyPage(r *console.Request) error {
	list, err := policies(r)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(list, func(p collections.CollectionPolicy) bool { return p.Class == r.Query("class") })
	if i < 0 {
		return fault.New(fault.NotFound, "", "", "there is no such credit class", "")
	}
	f, p := r.Form, &list[i]
	rows := len(p.Steps)
	if r.Submitted() {
		rows = tidySteps(f)
		if in := readPolicy(r, p.Class, rows); !f.Failed() && r.Submit("/v1/collections/policies", in, nil) {
			return r.Redirect(policiesPath, web.T(r, "The policy was saved."))
		}
	} else {
		fillPolicy(f, p)
	}
	title := web.T(r, "Collection policy: {class}", className(r, p))
	return r.Render(title, subHeader(title, web.T(r, "Policies"), policiesPath), policyForm(f, p.Currency, min(rows+spareRows, collections.MaxSteps)))
}

func fillPolicy(f *web.Form, p *collections.CollectionPolicy) {
	if p.Active {
		f.Set("active", "true")
	}
	f.Set("minimum", p.Minimum)
	f.Set("agency", p.Agency)
	for row, s := range p.Steps {
		f.Set(stepField(row, "days"), strconv.Itoa(s.Days))
		f.Set(stepField(row, "action"), string(s.Action))
		f.Set(stepField(row, "fee"), s.Fee)
		f.Set(stepField(row, "percent"), s.Percent)
		if s.SpeedKbps != 0 {
			f.Set(stepField(row, "speed_kbps"), strconv.FormatInt(s.SpeedKbps, 10))
		}
	}
}

// tidySteps drops the form's rows without an action and sorts the others by their days, so that the API's errors
// name the rows as they are shown again. It returns how many are left.
func tidySteps(f *web.Form) int {
	var rows []map[string]string
	for row := range collections.MaxSteps {
		values := map[string]string{}
		for _, name := range stepFields() {
			values[name] = f.Get(stepField(row, name))
			f.Values.Del(stepField(row, name))
		}
		if values["action"] != "" {
			rows = append(rows, values)
		}
	}
	days := func(row map[string]string) int {
		n, _ := strconv.Atoi(row["days"]) // readPolicy reports a bad number
		return n
	}
	slices.SortStableFunc(rows, func(a, b map[string]string) int { return days(a) - days(b) })
	for row, values := range rows {
		for name, value := range values {
			f.Set(stepField(row, name), value)
		}
	}
	return len(rows)
}

func readPolicy(r *console.Request, class string, rows int) collections.CollectionPolicy {
	f := r.Form
	p := collections.CollectionPolicy{
		Class: class, Active: f.Checked("active"), Minimum: f.Decimal("minimum"), Agency: f.Get("agency"),
		Steps: []collections.CollectionStep{},
	}
	for row := range rows {
		f.Require(r, stepField(row, "days"))
		p.Steps = append(p.Steps, collections.CollectionStep{
			Days: whole(r, stepField(row, "days")), Action: collections.Action(f.Get(stepField(row, "action"))),
			Fee: f.Decimal(stepField(row, "fee")), Percent: f.Decimal(stepField(row, "percent")), SpeedKbps: int64(whole(r, stepField(row, "speed_kbps"))),
		})
	}
	return p
}

// whole reads a field as a whole number. An empty one is zero.
func whole(r *console.Request, name string) int {
	n, err := strconv.Atoi(r.Form.Get(name))
	if err != nil && r.Form.Get(name) != "" {
		r.Form.Fail(name, web.T(r, "Enter a whole number."))
	}
	return n
}

func weekdayOptions(ctx context.Context) (out []web.Option) {
	names := []string{
		web.Mark("Monday"), web.Mark("Tuesday"), web.Mark("Wednesday"), web.Mark("Thursday"), web.Mark("Friday"),
		web.Mark("Saturday"), web.Mark("Sunday"),
	}
	for i, day := range calendar.Weekdays() {
		out = append(out, web.Option{Value: day, Label: web.T(ctx, names[i])})
	}
	return out
}

func calendarPage(r *console.Request) error {
	const route = "/v1/collections/calendar"
	f := r.Form
	if r.Submitted() {
		in := calendar.Calendar{Weekend: f.List("weekend"), Holidays: f.List("holidays"), FromHour: whole(r, "from_hour"), UntilHour: whole(r, "until_hour")}
		if !f.Failed() && r.Submit(route, in, nil) {
			return r.Redirect(calendarPath, web.T(r, "The calendar was saved."))
		}
	} else {
		var c calendar.Calendar
		if err := r.Get(route, &c); err != nil {
			return err
		}
		f.Fill(c)
		f.Set("holidays", strings.Join(c.Holidays, "\n"))
	}
	return r.Render(web.T(r, "Calendar"), top(r), calendarForm(f))
}
