package termination

import (
	"cmp"
	"context"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/change/costcard"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/equipment"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// ReasonLabel words one of Reasons.
func ReasonLabel(ctx context.Context, reason string) string {
	return web.T(ctx, cmp.Or(map[string]string{
		"moving": web.Mark("Moving away"), "price": web.Mark("Too expensive"), "quality": web.Mark("Poor connection"),
		"support": web.Mark("Poor support"), "competitor": web.Mark("Went to a competitor"), "not_needed": web.Mark("No longer needed"),
		"non_payment": web.Mark("Does not pay"), "other": web.Mark("Another reason"),
	}[reason], reason))
}

// ReasonOptions offers Reasons in a form.
func ReasonOptions(ctx context.Context) []web.Option {
	return db.Column(Reasons(), func(reason string) web.Option { return web.Option{Value: reason, Label: ReasonLabel(ctx, reason)} })
}

func stateTag(ctx context.Context, state string) web.Cell {
	return map[string]web.Cell{
		Ending: web.Tag(web.Info, web.T(ctx, "Ending the service")), Invoicing: web.Tag(web.Info, web.T(ctx, "Preparing the final invoice")),
		Equipment: web.Tag(web.Warn, web.T(ctx, "Equipment to take back")), Refund: web.Tag(web.Warn, web.T(ctx, "Refund due")),
		Closed: web.Tag(web.OK, web.T(ctx, "Completed")),
	}[state]
}

// cell shows an amount in whole minor units.
func (s *Settlement) cell(ctx context.Context, text string) web.Cell {
	if amount, err := money.Parse(text); err == nil {
		text = (amount - amount%invoices.MinorUnit(money.Currency(s.Currency))).String()
	}
	return web.MoneyCell(ctx, text, s.Currency)
}

func (s *Settlement) fact(ctx context.Context, label, amount string) web.Fact {
	return web.Fact{Label: label, Value: s.cell(ctx, amount), Hide: amount == ""}
}

func (s *Settlement) outcome(ctx context.Context) []web.Fact {
	return []web.Fact{
		s.fact(ctx, web.T(ctx, "Deposits held"), s.Deposits), s.fact(ctx, web.T(ctx, "Bonuses, not paid out"), s.Bonuses),
		s.fact(ctx, web.T(ctx, "To refund"), s.Refund), s.fact(ctx, web.T(ctx, "The customer owes"), s.Debt),
	}
}

func (s *Settlement) rentals(r *console.Request) templ.Component {
	if len(s.Equipment) == 0 {
		return nil
	}
	return equipment.RentalsView(r, s.Equipment)
}

func notFinal(ctx context.Context) templ.Component {
	return web.Notice(web.Info, "",
		web.T(ctx, "Other services stay on the same invoice. The last charges go on the next regular one, and the balance stays on the account."))
}

// View shows a preview, with its card.
func View(r *console.Request, p *Preview, card *change.CostCard) templ.Component {
	var facts []web.Fact
	for _, x := range p.Services {
		free := web.Text(web.T(r, "Not due from {date}.", web.Date(r, x.FreeFrom))).WithNote(x.Plan)
		facts = append(facts, web.Fact{Label: web.T(r, "Fee for leaving early"), Value: free, Hide: x.ExitFee == ""})
	}
	facts = append(append(facts, p.outcome(r)...), p.fact(r, web.T(r, "Credit limit withdrawn"), p.Credit),
		web.Fact{Label: web.T(r, "Automatic payment"), Value: web.Text(web.T(r, "The saved card is no longer used.")), Hide: !p.Card})
	notice := notFinal(r)
	if p.Final {
		notice = web.Notice(web.Info, "",
			web.T(r, "The account gets a final invoice. The amounts include tax. The last usage and damaged equipment can still change them."))
	}
	if !p.At.IsZero() {
		notice = web.Group(notice, web.Notice(web.Info, "", web.T(r, "This is an estimate for that date, without further payments.")))
	} else if !p.Exact {
		notice = web.Group(notice,
			web.Notice(web.Warn, "", web.T(r, "The region does not respond. The fees are an estimate, and the service runs until the region is back.")))
	}
	return web.Group(notice, costcard.View(card), web.Facts(facts...), p.rentals(r))
}

// StatusView shows how far a termination is, and what to do next.
func StatusView(r *console.Request, id string) (templ.Component, error) {
	var d Details
	if err := r.Get(web.Path(route, id), &d); err != nil {
		return nil, err
	}
	return statusView(r, &d), nil
}

func statusView(r *console.Request, d *Details) templ.Component {
	facts := []web.Fact{
		{Label: web.T(r, "Status"), Value: stateTag(r, d.State)},
		{Label: web.T(r, "Reason"), Value: web.Text(ReasonLabel(r, d.Reason)).WithNote(d.Note)},
	}
	if d.AsOf != nil {
		facts = append(facts, web.Fact{Label: web.T(r, "Charged until"), Value: web.TimeCell(r, *d.AsOf)})
	}
	for _, x := range d.Services {
		cell := web.ID(cmp.Or(x.Login, x.Offering))
		if x.EndedAt != nil {
			cell.Note = web.T(r, "Ended {time}", web.DateTime(r, *x.EndedAt))
		}
		facts = append(facts, web.Fact{Label: web.T(r, "Service"), Value: cell})
	}
	for _, v := range d.Documents {
		fact := web.Fact{Label: invoices.Kind(v.Kind).Name(r), Value: web.ID(v.Number).WithNote(web.MoneyCell(r, v.Total, d.Currency).Text)}
		if v.ID == d.Invoice && v.Kind == string(invoices.KindInvoice) {
			fact.Label = web.T(r, "Final invoice")
		}
		if r.Can(access.InvoicesRead) {
			fact.Value.Href = web.Path("/console/invoices", v.ID)
		}
		facts = append(facts, fact)
	}
	facts = append(facts, web.Fact{
		Label: web.T(r, "Final invoice"), Value: web.Text(web.T(r, "Nothing was left to bill.")), Hide: !d.Final ||
			!d.Invoiced() || d.Invoice != "",
	},
		d.fact(r, web.T(r, "Balance"), d.Balance))
	known := d.Settlement
	if known.Deposits != "" { // the result depends on the state in which the equipment comes back
		known.Refund, known.Debt = "", ""
	}
	return web.Group(nextStep(r, d), web.Facts(append(facts, known.outcome(r)...)...), d.rentals(r))
}

func nextStep(r *console.Request, d *Details) templ.Component {
	switch {
	case d.Problem != "":
		return web.Notice(web.Bad, web.T(r, "The last attempt failed, and will be repeated."), web.T(r, d.Problem))
	case d.Waiting == forRegion:
		return web.Notice(web.Info, "", web.T(r, "Waiting for the region. The termination continues by itself."))
	case d.Waiting == forSessions:
		return web.Notice(web.Info, "", web.T(r, "A session is still open. If it does not end, ask the NOC to disconnect it."))
	case d.Waiting == forHeldInvoice:
		return web.Notice(web.Warn, "", web.T(r, "An earlier invoice is held for review. Ask finance to release or discard it."))
	case d.State == Equipment && len(d.Equipment) > 0:
		return web.Notice(web.Warn, "", web.T(r, "Take the equipment back, or record it as lost."))
	case d.State == Refund && d.Refund != "":
		return web.Notice(web.Warn, "", web.T(r, "Money is left on the account. Finance pays it out."),
			web.Action{
				Label: web.T(r, "Pay out"), Href: frame.Link(d.Customer, "payout", "account", d.Account), Primary: true,
				Hide: !r.Can(access.BalancesAdjust),
			},
			web.Action{Label: web.T(r, "Leave it on the account"), Href: web.Path(listPath, d.ID, "close"), Post: true, Hide: !r.Can(access.SalesWrite)})
	case d.Debt != "":
		return web.Notice(web.Warn, "", web.T(r, "The debt stays on the account. Collections follows the unpaid invoices."),
			web.Action{Label: web.T(r, "Take payment"), Href: frame.Link(d.Customer, "pay", "account", d.Account), Hide: !r.Can(access.PaymentsTake)})
	case !d.Final:
		return notFinal(r)
	}
	return nil
}
