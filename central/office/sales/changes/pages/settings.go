package pages

import (
	"fmt"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/changes"
	"meridian/internal/web"
)

func settingsPage(r *console.Request) error {
	settings, all, err := readProcess(r)
	if err != nil {
		return err
	}
	f := r.Form
	var change changes.ProcessChange
	var fields []templ.Component
	for i, rule := range settings.Steps {
		at := fmt.Sprintf("steps[%d].", i)
		change.Steps = append(change.Steps, changes.StepSetting{
			Step: rule.Step, Enabled: !rule.Optional || f.Checked(at+"enabled"), Owner: f.Get(at + "owner"),
			DueHours: wholeNumber(r, at+"due_hours"), Required: f.List(at + "required"),
		})
		fields = append(fields, stepSettings(r, settings.Process, at, rule, all.Owners[rule.Step]))
	}
	if r.Submitted() && r.Submit(web.Path(processesAPI, string(settings.Process)), change, nil) {
		return r.Redirect(web.Here(r), web.T(r, "The settings were saved."))
	}
	var tabs []web.NavLink
	for _, p := range changes.Processes() {
		tabs = append(tabs, web.NavLink{Label: processName(r, p), Href: web.URL(processesPath, "process", string(p)), Current: p == settings.Process})
	}
	title := web.T(r, "Order settings")
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Orders"), Href: ordersPath}}),
		web.Tabs(web.T(r, "Process"), tabs...),
		panel("", paragraph(web.T(r, "Running orders keep their steps. Only a role with a step's permissions can own it.")),
			inside(f.Post(""), web.Group(fields...), web.Submit(web.T(r, "Save"), ordersPath))))
}

func stepSettings(r *console.Request, process changes.Process, at string, rule changes.StepRule, roles []string) templ.Component {
	f := r.Form
	prefill(r, at+"enabled", strconv.FormatBool(rule.Enabled), at+"owner", rule.Owner, at+"due_hours", strconv.Itoa(rule.DueHours))
	if !r.Submitted() {
		f.Set(at+"required", rule.Required...)
	}
	owners := []web.Option{{Label: web.T(r, "Any role")}}
	for _, role := range roles {
		owners = append(owners, web.Option{Value: role, Label: console.RoleName(r, access.Role(role))})
	}
	var fields []web.Option
	for _, name := range rule.Fields {
		fields = append(fields, web.Option{Value: name, Label: fieldName(r, name)})
	}
	return inside(web.Fieldset(stepName(r, process, rule.Step)),
		f.Select(web.Field{Name: at + "owner", Label: web.T(r, "Owner"), Options: owners}),
		f.Input(web.Field{Name: at + "due_hours", Label: web.T(r, "Due after"), Unit: web.T(r, "h"), Type: "numeric", Required: true}),
		when(len(fields) > 0, f.Checkboxes(web.Field{Name: at + "required", Label: web.T(r, "Required fields"), Options: fields})),
		when(rule.Optional, f.Checkbox(web.Field{Name: at + "enabled", Label: web.T(r, "Use this step")})))
}
