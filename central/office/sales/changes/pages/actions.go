package pages

import (
	"cmp"
	"path"

	"github.com/a-h/templ"

	"meridian/central/office/kit/console"
	"meridian/central/office/sales/changes"
	"meridian/internal/web"
)

// actionPage sends the named fields to the order's route that has the page's name.
func actionPage(r *console.Request, o *changes.Detail, title string, names []string, content ...templ.Component) error {
	back, in := web.Path(ordersPath, o.ID), map[string]any{"version": seen(r).Version}
	for _, name := range names {
		in[name] = r.Form.Get(name)
	}
	if r.Submitted() && r.Submit(web.Path(ordersAPI, o.ID, path.Base(r.HTTP.URL.Path)), in, nil) {
		return r.Redirect(back, "")
	}
	head := web.Head{
		Title: title, Details: []string{o.CustomerName, stepName(r, o.Process, o.Step)},
		Back: web.Action{Label: orderName(r, &o.Order), Href: back},
	}
	return r.Render(title, web.Header(head), panel("", form(r, o, content...)))
}

func staffOptions(r *console.Request, o *changes.Detail) []web.Option {
	out := []web.Option{{Label: web.T(r, "Nobody")}}
	for _, m := range o.Staff {
		out = append(out, web.Option{Value: m.Login, Label: web.Join(r, m.Name, m.Login)})
	}
	return out
}

func assignPage(r *console.Request, o *changes.Detail) error {
	prefill(r, "assignee", cmp.Or(o.Assignee, r.User.Login))
	title := web.T(r, "Assign")
	return actionPage(r, o, title, []string{"assignee"},
		r.Form.Select(web.Field{Name: "assignee", Label: web.T(r, "Assigned to"), Options: staffOptions(r, o)}), web.Submit(title, web.Path(ordersPath, o.ID)))
}

func reasonField(r *console.Request) templ.Component {
	return r.Form.Input(web.Field{Name: "reason", Label: web.T(r, "Reason"), Required: true})
}

func sendBackPage(r *console.Request, o *changes.Detail) error {
	var steps []web.Option
	for _, step := range o.Passed() {
		steps = append(steps, web.Option{Value: string(step), Label: stepName(r, o.Process, step)})
	}
	title := web.T(r, "Send back")
	return actionPage(r, o, title, []string{"step", "reason"},
		paragraph(web.T(r, "The entered data stays. The chosen step and all later ones must be passed again.")),
		r.Form.Radios(web.Field{Name: "step", Label: web.T(r, "Step"), Options: steps, Required: true}), reasonField(r),
		web.Submit(title, web.Path(ordersPath, o.ID)))
}

func cancelPage(r *console.Request, o *changes.Detail) error {
	title := web.T(r, "Cancel the order")
	return actionPage(r, o, title, []string{"reason"},
		paragraph(web.T(r,
			"The reserved login, IP address and equipment are released, and the contract becomes void. "+
				"Money paid in advance stays on the account.")),
		when(len(o.Equipment) > 0, web.Notice(web.Warn, "", web.T(r, "If the customer already has the equipment, collect it first."))),
		reasonField(r), dangerSubmit(title))
}
