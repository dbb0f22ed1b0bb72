package pages

import (
	"context"

	"meridian/central/office/sales/mass/retire"
	"meridian/internal/web"
)

func kindTitle(ctx context.Context, kind string) string {
	if kind == retire.WhatIf {
		return web.T(ctx, "Try another price")
	}
	return web.T(ctx, "Retire plans")
}

func fromText(ctx context.Context, day string) string {
	return web.T(ctx, "At each first renewal from {date}", web.Day(ctx, day))
}

func preferOptions(ctx context.Context) []web.Option {
	return []web.Option{
		{Value: "closest", Label: web.T(ctx, "The closest in price")},
		{Value: "cheapest", Label: web.T(ctx, "The cheapest for the customer")},
	}
}

func ruleTexts(ctx context.Context, t *retire.ForecastTerms) (texts []string) {
	percent := func(text string) string { return web.LTR(ctx, web.Decimal(ctx, text)+"%") }
	switch {
	case t.YAML != "":
		return []string{web.T(ctx, "By a draft")}
	case t.FeeChange != "":
		return []string{web.T(ctx, "Fees change by {percent}", percent(t.FeeChange))}
	}
	for _, o := range preferOptions(ctx) {
		if o.Value == t.Prefer {
			texts = append(texts, o.Label)
		}
	}
	if !t.AllowSlower {
		texts = append(texts, web.T(ctx, "Never slower"))
	}
	if t.MaxRise != "" {
		texts = append(texts, web.T(ctx, "At most {percent} more", percent(t.MaxRise)))
	}
	return texts
}

var reasons = map[string]string{
	retire.NotSold:     web.Mark("No new plan is sold to them"),
	retire.NoLike:      web.Mark("No new plan has this add-on's name: pair it with one"),
	retire.AddOns:      web.Mark("An add-on needs the old plan"),
	retire.OtherTerms:  web.Mark("The new plans lack a service or session, or have longer periods"),
	retire.Attributes:  web.Mark("The new plans lack RADIUS reply attributes of the old one"),
	retire.Slower:      web.Mark("The new plans are slower or run out"),
	retire.NotRated:    web.Mark("Their usage cannot be rated"),
	retire.NoUsage:     web.Mark("A month of their usage is not available"),
	retire.Dearer:      web.Mark("The plans that fit cost too much"),
	retire.MinimumTerm: web.Mark("A minimum term is running"),
	retire.Refused:     web.Mark("A wave would skip them"),
	retire.Leaving:     web.Mark("Their end is scheduled"),
	retire.Overruled:   web.Mark("Decided by staff"),
}

func reasonText(ctx context.Context, reason string) string {
	if reason == "" {
		return ""
	}
	return web.T(ctx, reasons[reason])
}

var serviceStates = map[string]web.Cell{
	retire.Stays:     web.Tag(web.Neutral, web.Mark("Unchanged")),
	retire.Planned:   web.Tag(web.Info, web.Mark("Planned")),
	retire.InWave:    web.Tag(web.Info, web.Mark("In a wave")),
	retire.Told:      web.Tag(web.Info, web.Mark("Notice given")),
	retire.Moved:     web.Tag(web.OK, web.Mark("On the new plan")),
	retire.NotMoved:  web.Tag(web.Warn, web.Mark("Not moved")),
	retire.OtherPlan: web.Tag(web.OK, web.Mark("Chose a plan")),
	retire.Left:      web.Tag(web.Bad, web.Mark("Terminated")),
}

func serviceTag(ctx context.Context, state string) web.Cell {
	return web.Tag(serviceStates[state].Tone, web.T(ctx, serviceStates[state].Text))
}

// waveStates lists the states of a service that a wave has taken.
func waveStates() []string {
	return []string{retire.InWave, retire.Told, retire.Moved, retire.OtherPlan, retire.NotMoved, retire.Left}
}
