package launch

import (
	"context"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/offerings/effects"
	"meridian/internal/web"
)

// effectsTable shows what a draft's present subscribers will pay, and from which day.
func (v *launchView) effectsTable(ctx context.Context) templ.Component {
	e := v.checked.Effects
	if e == nil || len(e.Fees) == 0 {
		return web.Group()
	}
	fee := func(f *effects.FeeTerms) web.Cell {
		if f == nil {
			return web.Text(web.None)
		}
		every := offerings.Every{Count: f.Count, Unit: f.Unit}
		return web.Text(web.Isolate(ctx, web.Money(ctx, f.Price, v.summary.Currency)) + " " + every.Text(ctx)).WithNote(f.Name)
	}
	when := func(f effects.FeeEffect) web.Cell {
		if f.FirstDay == f.LastDay {
			return web.Text(web.Day(ctx, f.FirstDay))
		}
		days := web.T(ctx, "Between {first} and {last}", web.Day(ctx, f.FirstDay), web.Day(ctx, f.LastDay))
		return web.Text(days).WithNote(web.T(ctx, "When each subscriber's paid period ends"))
	}
	table := web.Table([]web.Column[effects.FeeEffect]{
		{Title: web.T(ctx, "They pay now"), Cell: func(f effects.FeeEffect) web.Cell { return fee(f.Before) }},
		{Title: web.T(ctx, "They will pay"), Cell: func(f effects.FeeEffect) web.Cell { return fee(f.After) }},
		{Title: web.T(ctx, "Applies from"), Cell: when},
	}, e.Fees, "")
	if e.SmallLimits == 0 {
		return table
	}
	title := web.T(ctx, "Accounts whose fixed credit limit would be too small: at least {count}", web.Number(ctx,
		int64(e.SmallLimits)))
	remedy := web.T(ctx, "A fee would stop their service. Raise the limit, or make it a limit on usage. The first are: {accounts}",
		web.Isolate(ctx, strings.Join(e.SmallAccounts, ", ")))
	return web.Group(table, web.Notice(web.Warn, title, remedy))
}
