package warnings

import (
	"fmt"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("warnings")

const pagePath = "/console/warnings"

func registerPage(c *console.Console, currency string) {
	p := c.Pages(textContext)
	p.Form(pagePath, access.ChannelsManage, func(r *console.Request) error { return settingsPage(r, currency) })
}

func lowField(row int, name string) string { return fmt.Sprintf("low_balance[%d].%s", row, name) }

// settingsPage has a row for each threshold, and an empty one.
func settingsPage(r *console.Request, currency string) error {
	var set WarningSettings
	if err := r.Get(settingsRoute, &set); err != nil {
		return err
	}
	f, rows := r.Form, len(set.LowBalance)+1
	if r.Submitted() {
		if r.Submit(settingsRoute, readForm(r, rows), nil) {
			return r.Redirect(pagePath, web.T(r, "The settings were saved."))
		}
	} else {
		f.Set(lowField(0, "currency"), currency)
		for i, l := range set.LowBalance {
			f.Set(lowField(i, "currency"), l.Currency)
			f.Set(lowField(i, "below"), l.Below)
		}
		set.ExitDays = new(set.exitDays())
		f.Fill(set)
	}
	title := web.T(r, "Customer warnings")
	return r.Render(title, web.Header(web.Head{Title: title}), settingsForm(f, rows))
}

func readForm(r *console.Request, rows int) WarningSettings {
	f := r.Form
	set := web.Bind(r, f, WarningSettings{})
	for i := range rows {
		if below := f.Decimal(lowField(i, "below")); below != "" {
			set.LowBalance = append(set.LowBalance, LowBalance{Currency: f.Get(lowField(i, "currency")), Below: below})
		}
	}
	return set
}
