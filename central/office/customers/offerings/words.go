package offerings

import (
	"context"

	"meridian/central/office/customers/offerings/naming"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// Text says a period in the reader's language: "a month", "every 30 days".
func (e Every) Text(ctx context.Context) string {
	switch unit := tariff.PeriodUnit(e.Unit); {
	case e.Count == 0:
		return web.T(ctx, "once")
	case e.Count == 1:
		return web.T(ctx, map[tariff.PeriodUnit]string{
			tariff.Day: web.Mark("a day"), tariff.Week: web.Mark("a week"), tariff.HalfMonth: web.Mark("twice a month"),
			tariff.Month: web.Mark("a month"), tariff.Year: web.Mark("a year"),
		}[unit])
	case unit == tariff.Day:
		return web.N(ctx, e.Count, "every {n} day", "every {n} days")
	case unit == tariff.Week:
		return web.N(ctx, e.Count, "every {n} week", "every {n} weeks")
	case unit == tariff.Year:
		return web.N(ctx, 12*e.Count, "every {n} month", "every {n} months")
	}
	return web.N(ctx, e.Count, "every {n} month", "every {n} months")
}

func countText(ctx context.Context, n int64, unit, currency string) string {
	switch u := tariff.Unit(unit); {
	case u == tariff.Bytes:
		return web.Bytes(ctx, n)
	case u == tariff.Seconds && n%60 == 0:
		return web.Number(ctx, n/60) + " " + web.T(ctx, "min")
	case u == tariff.Seconds:
		return web.Number(ctx, n) + " " + web.T(ctx, "s")
	case u == tariff.Money:
		return web.Money(ctx, money.Amount(n).String(), currency)
	default:
		return web.Decimal(ctx, sheet.Quantity(n, u))
	}
}

// phrase keeps the page's direction for text that starts with an amount. A browser would take it from the currency.
func phrase(ctx context.Context, text string) string {
	if web.LocaleOf(ctx).RTL() {
		return "\u200f" + text
	}
	return text
}

// part is one component of an offering in words.
type part struct{ text, name string }

func feeParts(ctx context.Context, s *Summary, fees []Fee) (out []part) {
	for _, f := range fees {
		every := f.Every.Text(ctx)
		if f.Daily {
			every = web.T(ctx, "a month, taken daily")
		}
		out = append(out, part{phrase(ctx, web.Money(ctx, f.Price, s.Currency)+" "+every), f.Name})
	}
	return out
}

func allowanceParts(ctx context.Context, s *Summary) (out []part) {
	for _, a := range s.Allowances {
		when := a.Every.Text(ctx)
		if a.Pack {
			when = web.T(ctx, "as a pack")
		}
		out = append(out, part{phrase(ctx, countText(ctx, a.Quantity, a.Unit, s.Currency)+" "+when), a.Name})
	}
	return out
}

func usageParts(ctx context.Context, s *Summary) (out []part) {
	for _, p := range s.Usage {
		text := web.T(ctx, "{price} each", web.Price(ctx, p.Price, s.Currency))
		if n, err := sheet.ParseQuantity(p.Per, tariff.Unit(p.Unit)); err == nil && p.Per != "1" {
			text = web.T(ctx, "{price} per {quantity}", web.Price(ctx, p.Price, s.Currency), countText(ctx, n, p.Unit, s.Currency))
		}
		if p.Varies {
			text = web.T(ctx, "{price}, with other rates or limits", text)
		}
		out = append(out, part{phrase(ctx, text), p.Name})
	}
	return out
}

func promotionParts(ctx context.Context, s *Summary) (out []part) {
	for _, p := range s.Promotions {
		var terms []string
		if p.Percent != "" {
			terms = append(terms, web.T(ctx, "{discount} off", web.LTR(ctx, p.Percent)))
		}
		if p.Amount != "" {
			terms = append(terms, web.T(ctx, "{discount} off", web.Money(ctx, p.Amount, s.Currency)))
		}
		if p.PartExtra {
			terms = append(terms, web.N(ctx, p.Periods, "for {n} full period", "for {n} full periods"))
		} else if p.Periods > 0 {
			terms = append(terms, web.N(ctx, p.Periods, "for {n} period", "for {n} periods"))
		}
		if !p.Until.IsZero() {
			terms = append(terms, web.T(ctx, "until {time}", web.DateTime(ctx, p.Until)))
		}
		terms = append(terms, p.Term.Text(ctx, s.Currency))
		out = append(out, part{p.Name, web.Join(ctx, terms...)})
	}
	return out
}

// firstPart is a list's cell: the first component, and how many others there are.
func firstPart(ctx context.Context, parts []part) web.Cell {
	switch len(parts) {
	case 0:
		return web.Cell{}
	case 1:
		return web.Text(parts[0].text)
	}
	return web.Text(parts[0].text).WithNote(web.T(ctx, "and {count} more", web.Number(ctx, len(parts)-1)))
}

func speedText(ctx context.Context, bps int64) string {
	if bps == 0 {
		return web.T(ctx, "Unlimited")
	}
	return web.Speed(ctx, bps)
}

// Facts describes an offering in plain words.
func (s *Summary) Facts(ctx context.Context) (out []web.Fact) {
	add := func(label string, parts []part) {
		for _, p := range parts {
			out = append(out, web.Fact{Label: label, Value: web.Text(p.text).WithNote(naming.Beside(label, p.name))})
		}
	}
	add(web.T(ctx, "Fee"), feeParts(ctx, s, s.Fees))
	if s.IntoDebt != "" {
		add(web.T(ctx, "If a prepaid balance lacks a fee"), []part{{text: web.T(ctx, map[tariff.DebtRule]string{
			tariff.DebtAlways: web.Mark("Every fee is charged into debt"), tariff.DebtOnce: web.Mark("One fee is charged into debt"),
		}[tariff.DebtRule(s.IntoDebt)])}})
	}
	if s.WholePeriods {
		rule := web.T(ctx, "It refunds nothing, and the rest of the period in which it ends is free")
		add(web.T(ctx, "A pause"), []part{{text: rule}})
	}
	for _, p := range s.Parts {
		rule := web.T(ctx, "Ending it ends the whole bundle")
		if p.Without != "" {
			rule = web.T(ctx, "Without it, the rest goes on as {plan}", p.Without)
		}
		add(web.T(ctx, "Part of the bundle"), []part{{web.Join(ctx, p.Name, web.LTR(ctx, p.Percent)), rule}})
	}
	add(web.T(ctx, "Setup fee"), feeParts(ctx, s, s.SetupFees))
	if s.Service == "internet" || s.DownBps+s.UpBps > 0 {
		add(web.T(ctx, "Speed"), []part{{text: web.T(ctx, "{down} down, {up} up", speedText(ctx, s.DownBps), speedText(ctx, s.UpBps))}})
	}
	add(web.T(ctx, "Allowance"), allowanceParts(ctx, s))
	add(web.T(ctx, "Usage price"), usageParts(ctx, s))
	add(web.T(ctx, "Promotion"), promotionParts(ctx, s))
	if s.Term.Months > 0 {
		add(web.T(ctx, "Contract"), []part{{text: s.Term.Text(ctx, s.Currency)}})
	}
	start := web.Text(web.T(ctx, "When it is published"))
	if !s.ValidFrom.IsZero() {
		start = web.TimeCell(ctx, s.ValidFrom)
	}
	return append(out, web.Fact{Label: web.T(ctx, "Starts"), Value: start})
}

func stateTag(ctx context.Context, state State) web.Cell {
	return map[State]web.Cell{
		OnSale: web.Tag(web.OK, web.T(ctx, "On sale")), Scheduled: web.Tag(web.Info, web.T(ctx, "Scheduled")),
		Withdrawn: web.Tag(web.Neutral, web.T(ctx, "No longer sold")),
	}[state]
}

// Tag names the state in the reader's language.
func (state DraftState) Tag(ctx context.Context) web.Cell {
	return map[DraftState]web.Cell{
		Waiting: web.Tag(web.Warn, web.T(ctx, "Waiting for approval")), Rejected: web.Tag(web.Bad, web.T(ctx, "Not approved")),
		Editing: web.Tag(web.Neutral, web.T(ctx, "Draft")),
	}[state]
}

// stageTag names a catalog.Stage.
func stageTag(ctx context.Context, stage string) web.Cell {
	return map[string]web.Cell{
		"in_force": web.Tag(web.OK, web.T(ctx, "In force")), "to_come": web.Tag(web.Info, web.T(ctx, "Scheduled")),
		"superseded": web.Tag(web.Neutral, web.T(ctx, "Superseded")), "ended": web.Tag(web.Neutral, web.T(ctx, "Ended")),
		"grandfathered": web.Tag(web.Info, web.T(ctx, "Kept by its subscribers")),
	}[stage]
}

func deliveryTag(ctx context.Context, state string) web.Cell {
	return map[string]web.Cell{
		"applied": web.Tag(web.OK, web.T(ctx, "Has it")), "waiting": web.Tag(web.Warn, web.T(ctx, "Not yet received")),
		"unheard": web.Tag(web.Warn, web.T(ctx, "Not connected")),
	}[state]
}
