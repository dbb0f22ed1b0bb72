package pages

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/calendar"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/tickets"
	"meridian/central/office/support/tickets/sla"
	"meridian/internal/web"
)

const policiesRoute = "/v1/sla-policies"

func policiesCard(ctx context.Context, policies []sla.Policy) templ.Component {
	list := []web.Column[sla.Policy]{{Title: web.T(ctx, "SLA policy"), Cell: func(p sla.Policy) web.Cell {
		cell := web.Link(web.T(ctx, p.Name), web.URL(settingsPath+"/policy", "id", p.ID))
		if p.ID == sla.DefaultID {
			cell.Note = web.T(ctx, "For accounts without another policy")
		}
		return cell
	}}}
	for _, priority := range sla.Priorities() {
		list = append(list, web.Column[sla.Policy]{Title: priorityCell(ctx, priority).Text, Cell: func(p sla.Policy) web.Cell {
			t, hours := p.Target(priority), web.T(ctx, "Business hours")
			if t.AroundTheClock {
				hours = web.T(ctx, "Around the clock")
			}
			return web.Text(web.T(ctx, "Respond in {first}, resolve in {second}", hoursText(t.ResponseMinutes), hoursText(t.ResolutionMinutes))).WithNote(hours)
		}})
	}
	return inside(web.Card(web.T(ctx, "SLA policies"),
		web.Action{Label: web.T(ctx, "New SLA policy"), Href: settingsPath + "/policy"}),
		web.Table(list, policies, ""))
}

func hoursText(minutes int) string { return fmt.Sprintf("%d:%02d", minutes/60, minutes%60) }

// minutesOf reads a field as 4 or 0:30.
func minutesOf(r *console.Request, field string) int {
	hours, minutes, _ := strings.Cut(r.Form.Decimal(field), ":")
	h, badHours := strconv.ParseUint(hours, 10, 16)
	m, badMinutes := strconv.ParseUint(cmp.Or(minutes, "0"), 10, 16)
	if badHours != nil || badMinutes != nil || m >= 60 {
		r.Form.Fail(field, web.T(r, "Write hours, or hours and minutes, such as 4 or 0:30."))
	}
	return int(h*60 + m)
}

func hourOf(r *console.Request, field string) int {
	hour, err := strconv.Atoi(r.Form.Decimal(field))
	if err != nil || hour < 0 || hour > 24 {
		r.Form.Fail(field, web.T(r, "Write a whole hour from 0 to 24."))
	}
	return hour
}

func targetPrefix(i int) string { return fmt.Sprintf("targets[%d].", i) }

func fillPolicy(f *web.Form, p sla.Policy) {
	f.Fill(p)
	f.Fill(p.Calendar)
	f.Set("holidays", strings.Join(p.Calendar.Holidays, "\n"))
	for i, priority := range sla.Priorities() {
		at, t := targetPrefix(i), p.Target(priority)
		f.Set(at+"response_minutes", hoursText(t.ResponseMinutes))
		f.Set(at+"resolution_minutes", hoursText(t.ResolutionMinutes))
		f.Set(at+"response_penalty", t.ResponsePenalty)
		f.Set(at+"resolution_penalty", t.ResolutionPenalty)
		f.Set(at+"around_the_clock", strconv.FormatBool(t.AroundTheClock))
	}
}

func readPolicy(r *console.Request, id string) sla.Policy {
	f := r.Form
	p := web.Bind(r, f, sla.Policy{})
	p.ID, p.Calendar = id, calendar.Calendar{Weekend: f.List("weekend"), Holidays: f.List("holidays"),
		FromHour: hourOf(r, "from_hour"), UntilHour: hourOf(r, "until_hour")}
	for i, priority := range sla.Priorities() {
		at := targetPrefix(i)
		p.Targets = append(p.Targets, sla.Target{Priority: priority, AroundTheClock: f.Checked(at + "around_the_clock"),
			ResponseMinutes: minutesOf(r, at+"response_minutes"), ResolutionMinutes: minutesOf(r, at+"resolution_minutes"),
			ResponsePenalty: f.Decimal(at + "response_penalty"), ResolutionPenalty: f.Decimal(at + "resolution_penalty")})
	}
	return p
}

func policyPage(r *console.Request) error {
	policies, err := items[sla.Policy](r, policiesRoute)
	if err != nil {
		return err
	}
	f, p := r.Form, policies[0]
	p.ID, p.Name = "", "" // a new policy starts as a copy of the default
	if i := slices.IndexFunc(policies, func(p sla.Policy) bool { return p.ID == r.Query("id") }); i >= 0 {
		p = policies[i]
	}
	taxes, err := invoices.LoadTaxCodes(r)
	if err != nil {
		return err
	}
	if !r.Submitted() {
		p.TaxCode = cmp.Or(p.TaxCode, taxes.Default)
		fillPolicy(f, p)
	} else if r.Submit(policiesRoute, readPolicy(r, p.ID), nil) {
		return r.Redirect(settingsPath, web.T(r, "The policy applies to tickets that are opened from now on."))
	}
	escalate, err := assigneeField(r, p.EscalateTo)
	if err != nil {
		return err
	}
	escalate.Name, escalate.Label = "escalate_to", web.T(r, "Assign overdue tickets to")
	return formPage(r, web.T(r, "SLA policy"), backToSettings(r), f.Post(""),
		f.Input(web.Field{Name: "name", Label: web.T(r, "Name"), Required: true, Hint: web.T(r, "Choose an account's policy on the customer's Tickets tab.")}),
		f.Select(escalate), targetFields(r), calendarFields(r),
		inside(web.Fieldset(web.T(r, "Penalties, with tax")),
			f.Input(web.Field{Name: "currency", Label: web.T(r, "Currency"), Code: true, Required: true, ReadOnly: p.ID != "" && p.Currency != ""}),
			taxes.Field(f, web.Field{Name: "tax_code", Label: web.T(r, "Tax code")})),
		web.Submit(web.T(r, "Save"), settingsPath))
}

func targetFields(r *console.Request) templ.Component {
	var sets []templ.Component
	for i, priority := range sla.Priorities() {
		f, at := r.Form, targetPrefix(i)
		sets = append(sets, inside(web.Fieldset(web.T(r, "Priority")+": "+priorityCell(r, priority).Text),
			f.Input(web.Field{Name: at + "response_minutes", Label: clockName(r, sla.Response), Unit: web.T(r, "h"), Code: true, Required: true}),
			f.Input(web.Field{Name: at + "resolution_minutes", Label: clockName(r, sla.Resolution), Unit: web.T(r, "h"), Code: true, Required: true}),
			f.Checkbox(web.Field{Name: at + "around_the_clock", Label: web.T(r, "Around the clock")}),
			f.Input(web.Field{Name: at + "response_penalty", Label: web.T(r, "Late response penalty"), Type: "decimal"}),
			f.Input(web.Field{Name: at + "resolution_penalty", Label: web.T(r, "Late resolution penalty"), Type: "decimal"})))
	}
	return web.Group(sets...)
}

func calendarFields(r *console.Request) templ.Component {
	f, days := r.Form, web.Options(calendar.Weekdays()...)
	for i, name := range []string{
		web.Mark("Monday"), web.Mark("Tuesday"), web.Mark("Wednesday"), web.Mark("Thursday"), web.Mark("Friday"),
		web.Mark("Saturday"), web.Mark("Sunday"),
	} {
		days[i].Label = web.T(r, name)
	}
	return inside(web.Fieldset(web.T(r, "Business hours")),
		f.Input(web.Field{Name: "from_hour", Label: web.T(r, "From hour"), Type: "numeric", Required: true}),
		f.Input(web.Field{Name: "until_hour", Label: web.T(r, "Until hour"), Type: "numeric", Required: true}),
		f.Input(web.Field{Name: "zone", Label: web.T(r, "Time zone"), Code: true}),
		f.Checkboxes(web.Field{Name: "weekend", Label: web.T(r, "Days off"), Options: days}),
		f.TextArea(web.Field{Name: "holidays", Label: web.T(r, "Public holidays"), Rows: 7, Code: true,
			Hint: web.T(r, "One on each line: {date}, or {yearly} for every year.", web.LTR(r, "2027-03-08"), web.LTR(r, "03-08"))}))
}

func accountPolicyPage(r *console.Request) error {
	f, back := r.Form, web.Action{Label: web.T(r, "Tickets"), Href: frame.Link(r.Param("id"), "tickets")}
	if r.Query("account") == "" {
		return r.Redirect(back.Href, "")
	}
	route, current := web.Path("/v1/accounts", r.Query("account"), "sla-policy"), sla.Policy{}
	policies, err := items[sla.Policy](r, policiesRoute)
	if err != nil {
		return err
	}
	if err := r.Get(route, &current); err != nil {
		return err
	}
	if !r.Submitted() {
		f.Set("policy", current.ID)
	} else if r.Submit(route, tickets.AccountPolicy{Policy: f.Get("policy")}, nil) {
		return r.Redirect(back.Href, web.T(r, "The policy applies to tickets that are opened from now on."))
	}
	field := web.Field{Name: "policy", Label: web.T(r, "SLA policy")}
	for _, p := range policies {
		field.Options = append(field.Options, web.Option{Value: p.ID, Label: web.T(r, p.Name)})
	}
	return formPage(r, field.Label, back, f.Post(""), f.Select(field), web.Submit(web.T(r, "Save"), back.Href))
}
