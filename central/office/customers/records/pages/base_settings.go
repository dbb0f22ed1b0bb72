package pages

import (
	"context"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/office/customers/records/basesettings"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const baseSettingsPath = ownFieldsPath + "/analysis"

func settingsTabs(ctx context.Context, current string) templ.Component {
	return web.Tabs(web.T(ctx, "Customers"),
		web.NavLink{Label: web.T(ctx, "Own fields"), Href: ownFieldsPath, Current: current == ownFieldsPath},
		web.NavLink{Label: web.T(ctx, "Churn and analysis"), Href: baseSettingsPath, Current: current == baseSettingsPath})
}

// wouldEnd says how many services would be terminated after some unpaid days.
func wouldEnd(r *console.Request, days int64) (string, error) {
	var preview basesettings.BasePreview
	err := r.Get(web.URL(basesettings.Route+"/preview", "unpaid_days", strconv.FormatInt(days, 10)), &preview)
	return web.T(r, "Services that this would end now: up to {count}. A termination cannot be undone.",
		web.Number(r, preview.Services)), err
}

func baseSettingsPage(r *console.Request) error {
	f, title := r.Form, web.T(r, "Churn and analysis")
	head := web.Group(web.Header(web.Head{Title: title}), settingsTabs(r, baseSettingsPath))
	var stored basesettings.BaseSettings
	if err := r.Get(basesettings.Route, &stored); err != nil {
		return err
	}
	in := web.Bind(r, f, basesettings.BaseSettings{})
	switch {
	case !r.Submitted():
		f.Fill(stored)
	case f.WentBack() || !f.Require(r, "unpaid_days"):
	case in.Terminate && !f.Confirmed():
		if effect, err := wouldEnd(r, in.UnpaidDays); r.Check(err) {
			confirm := web.Confirmation{Label: web.T(r, "Terminate these services daily at noon"), Danger: true, Back: true}
			return r.Render(title, head, web.Notice(web.Warn, "", effect), f.Confirm(confirm))
		}
	case r.Submit(basesettings.Route, in, nil):
		return r.Redirect(baseSettingsPath, web.T(r, "The details were saved."))
	}
	effect, err := wouldEnd(r, stored.UnpaidDays)
	if err != nil {
		return err
	}
	return r.Render(title, head, plainForm(f, "",
		f.Input(web.Field{Name: "unpaid_days", Label: web.T(r, "Unpaid days until a prepaid service counts as left"),
			Required: true, Hint: web.T(r, "A change also applies to past months.")}),
		f.Checkbox(web.Field{Name: "terminate", Label: web.T(r, "Terminate these services daily at noon"), Hint: effect}),
		f.Checkbox(web.Field{Name: "town", Label: web.T(r, "Show customers’ towns to analysts"),
			Hint: web.T(r, "The town is then stored without encryption.")}),
		f.Checkbox(web.Field{Name: "tags", Label: web.T(r, "Show customers’ tags to analysts")})))
}
