package services

import (
	"context"
	"time"

	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

func periodText(ctx context.Context, p PlanPeriod) string {
	switch tariff.PeriodUnit(p.Unit) {
	case tariff.Year:
		return web.N(ctx, 12*p.Count, "{n} month", "{n} months")
	case tariff.Month:
		return web.N(ctx, p.Count, "{n} month", "{n} months")
	case tariff.HalfMonth:
		return web.N(ctx, p.Count, "{n} half-month", "{n} half-months")
	case tariff.Week:
		p.Count *= 7
	}
	return web.N(ctx, p.Count, "{n} day", "{n} days")
}

func per(ctx context.Context, what string, p PlanPeriod) string {
	switch p {
	case PlanPeriod{}:
		return what
	case PlanPeriod{string(tariff.Month), 1}:
		return web.T(ctx, "{amount} a month", what)
	case PlanPeriod{string(tariff.Day), 1}:
		return web.T(ctx, "{amount} a day", what)
	}
	return web.T(ctx, "{amount} every {period}", what, periodText(ctx, p))
}

func includedText(ctx context.Context, list []Included) string {
	return web.Join(ctx, db.Column(list, func(a Included) string {
		text := naming.Of(ctx, a.Name, a.Names)
		switch tariff.Unit(a.Unit) {
		case tariff.Bytes:
			text = web.Bytes(ctx, a.Quantity)
		case tariff.Seconds:
			text = web.T(ctx, "{count} min", web.Number(ctx, a.Quantity/60))
		case tariff.Events:
			text = web.Number(ctx, a.Quantity) + " × " + web.Isolate(ctx, text)
		}
		if a.ValidFor.Count > 0 && a.Every.Count == 0 {
			return web.T(ctx, "{amount} for {period}", text, periodText(ctx, a.ValidFor))
		}
		return per(ctx, text, a.Every)
	})...)
}

func only(condition bool, text string) string {
	if !condition {
		return ""
	}
	return text
}

func speedText(ctx context.Context, bps int64) string {
	return only(bps > 0, web.T(ctx, "Up to {speed}", web.Speed(ctx, bps)))
}

// feeText states what the customer pays.
func feeText(ctx context.Context, p *ServicePlan) string {
	if len(p.OwnFees) > 0 {
		return feesText(ctx, p.OwnFees, p.Currency)
	}
	return feesText(ctx, p.Fees, p.Currency)
}

func feesText(ctx context.Context, fees []PlanFee, currency string) string {
	if len(fees) == 0 {
		return web.T(ctx, "No fixed fee")
	}
	return web.Join(ctx, db.Column(fees, func(f PlanFee) string {
		price := web.Money(ctx, f.Amount, currency)
		if f.Daily {
			return web.T(ctx, "{price} a month, taken daily", price)
		}
		return per(ctx, price, f.Every)
	})...)
}

func usageText(ctx context.Context, p *ServicePlan) string {
	price, quantity := web.Price(ctx, p.Usage.Amount, p.Currency), web.Bytes(ctx, p.Usage.Quantity)
	if p.Usage.Unit == string(tariff.Seconds) {
		quantity = web.Duration(ctx, time.Duration(p.Usage.Quantity)*time.Second)
	}
	switch {
	case p.Usage.Amount == "":
		return only(p.Metered, web.T(ctx, "usage costs extra"))
	case len(p.Includes) > 0:
		return web.T(ctx, "then {price} per {quantity}", price, quantity)
	}
	return web.T(ctx, "{price} per {quantity}", price, quantity)
}

func termsText(ctx context.Context, p *ServicePlan) string {
	return web.Join(ctx, speedText(ctx, p.DownBps), includedText(ctx, p.Includes), usageText(ctx, p), only(p.PlusTax, web.T(ctx, "plus tax")),
		bundles.Text(ctx, p.Parts))
}

func extraItem(ctx context.Context, x *Extra) portal.Item {
	if len(x.Includes) > 0 {
		return portal.Item{Title: includedText(ctx, x.Includes), Note: naming.Of(ctx, x.Name, x.Names), Value: web.Money(ctx, x.Price, x.Currency)}
	}
	return portal.Item{
		Title: web.Duration(ctx, time.Duration(x.Quantity)*time.Second), Note: speedText(ctx, x.DownBps),
		Value: web.Money(ctx, x.Price, x.Currency),
	}
}

func orderItem(ctx context.Context, o *ServiceOrder) portal.Item {
	title := web.T(ctx, "Purchase: {name}", o.Name)
	if o.Kind == "plan" {
		title = web.T(ctx, "New plan: {name}", o.Name)
	}
	if o.Kind == "renewal" {
		title = web.T(ctx, "Early renewal")
	}
	return portal.Item{Title: title, Note: web.DateTime(ctx, o.PlacedAt), Href: web.Path(orderPath, o.ID), Tag: map[string]web.Cell{
		Waiting: web.Tag(web.Warn, web.T(ctx, "Not confirmed yet")), Done: web.Tag(web.OK, web.T(ctx, "Done")),
		Refused: web.Tag(web.Bad, web.T(ctx, "Refused")),
	}[o.State]}
}

func refusalText(ctx context.Context, code string) string {
	return web.T(ctx, map[string]string{
		"no_money":      web.Mark("Your balance is too low. Top it up and order again."),
		"not_active":    web.Mark("The service was paused or blocked at that time."),
		"offer_changed": web.Mark("Your plan or its prices have changed. Check the offer and order again."),
		"expired":       web.Mark("It did not reach the network in time. You can order again."),
		"other":         web.Mark("Try again later, or contact support."),
	}[code])
}

func pauseItem(ctx context.Context, p *HolidayPause) portal.Item {
	item := portal.Item{Title: web.T(ctx, "Pause from {date}", web.Day(ctx, p.From)), Tag: map[string]web.Cell{
		orders.PauseScheduled: web.Tag(web.Info, web.T(ctx, "Scheduled")), orders.PauseActive: web.Tag(web.Info, web.T(ctx, "Paused")),
		orders.PauseEnded: web.Tag(web.Neutral, web.T(ctx, "Ended")), orders.PauseCancelled: web.Tag(web.Neutral, web.T(ctx, "Cancelled")),
		orders.PauseRefused: web.Tag(web.Bad, web.T(ctx, "Refused")),
	}[p.State]}
	if p.Waiting {
		item.Tag = web.Tag(web.Warn, web.T(ctx, "Not confirmed yet"))
	}
	switch {
	case p.Ending:
		item.Note = web.T(ctx, "It ends when the network receives your request.")
	case p.EndRefused:
		item.Note = web.T(ctx, "It could not be ended. Contact support.")
	case p.State == orders.PauseRefused:
		item.Note = web.T(ctx, "It could not be started, so fees continue. Contact support.")
	case p.live() && p.Until == "":
		item.Note = web.T(ctx, "No end date")
	case p.live():
		item.Note = web.T(ctx, "Service resumes on {date}", web.Day(ctx, p.Until))
	case !p.EndedAt.IsZero():
		item.Note = web.T(ctx, "until {date}", web.Date(ctx, p.EndedAt))
	}
	return item
}

func endLabel(ctx context.Context, p *HolidayPause) string {
	if p.State == orders.PauseScheduled {
		return web.T(ctx, "Cancel the pause")
	}
	return web.T(ctx, "Resume now")
}

func changeTitle(ctx context.Context, p *PlanPreview) string {
	if p.At.IsZero() {
		return web.T(ctx, "If you change now")
	}
	return web.T(ctx, "If you change on {date}", web.Date(ctx, p.At))
}
