package pages

import (
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/discounts"
	"meridian/central/office/kit/change/costcard"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// discountPage gives a discount, or shows the present one and ends it.
func discountPage(r *console.Request, o *status.Overview, s *status.Service) error {
	f, title := r.Form, web.T(r, "Personal discount")
	route, back := web.Path("/v1/subscriptions", s.ID, "discounts"), frame.Link(o.ID, "")
	in := web.Bind(r, f, discounts.DiscountRequest{})
	render := func(content templ.Component) error { // unlike an order, a new discount does not wait for an offline region
		return r.Render(title, subHeader(r, o, title, s.Plan.Name, s.Login), panel(content))
	}
	var preview discounts.ServiceDiscount
	switch {
	case !r.Submitted() || f.WentBack():
	case r.Query("adopt") != "":
		held, err := liveDiscount(r, route)
		if err != nil {
			return err
		}
		if held == nil || held.Held == nil {
			return r.Redirect(back, "")
		}
		again := discounts.DiscountRequest{Percent: held.Percent, Amount: held.Amount, From: held.Held.From,
			Until: held.Held.Until, Reason: held.Reason}
		if r.Submit(route, again, nil) {
			return r.Redirect(back, web.T(r, "The discount was given."))
		}
	case f.Checked("end"):
		if r.Submit(route+"/end", nil, nil) {
			return r.Redirect(back, web.T(r, "The discount has ended."))
		}
	case f.Confirmed():
		if r.Submit(route, in, nil) {
			return r.Redirect(back, web.T(r, "The discount was given."))
		}
	case r.Submit(route+"/preview", in, &preview):
		confirm := f.Confirm(web.Confirmation{Label: web.T(r, "Give the discount"), Back: true, Cancel: back})
		return render(inside(confirm, discountWarning(r, &preview), discountFacts(r, &preview), costcard.View(preview.Card)))
	}
	d, err := liveDiscount(r, route)
	if err != nil {
		return err
	}
	if d != nil {
		f.Set("end", "true")
		end := inside(f.Post(web.Here(r, "adopt", "")), f.Hidden("end"), discountFacts(r, d),
			dangerSubmit(web.T(r, "End the discount"), back))
		return renderAction(r, o, s, title, heldNotice(r, d), end)
	}
	return render(inside(f.Post(""),
		paragraph(web.T(r, "It reduces the recurring fees that begin from now on, also after a change of plan.")),
		f.Input(web.Field{Name: "percent", Type: "decimal", Label: web.T(r, "Percentage off"), Unit: "%"}),
		f.Input(web.Field{Name: "amount", Type: "decimal", Label: web.T(r, "Or an amount off each period"),
			Unit: o.Account(s.Account).Currency}),
		f.Input(web.Field{Name: "until", Type: "date", Label: web.T(r, "Last day"), Required: true}),
		f.Input(web.Field{Name: "reason", Label: web.T(r, "Reason"), Required: true}),
		web.Submit(web.T(r, "Preview"), back)))
}

// liveDiscount returns nil if the service has none. Of a tapering discount, it returns the running step.
func liveDiscount(r *console.Request, route string) (live *discounts.ServiceDiscount, _ error) {
	var list api.List[discounts.ServiceDiscount]
	err := r.Get(route, &list)
	for i := range list.Items { // newest first
		if list.Items[i].Live {
			live = &list.Items[i]
		}
	}
	return live, err
}

func heldNotice(r *console.Request, d *discounts.ServiceDiscount) templ.Component {
	text := web.T(r, "The user who gave this discount is disabled. Unless someone adopts it, it ends a day before its start.")
	adopt := web.Action{Label: web.T(r, "Adopt the discount"), Href: web.Here(r, "adopt", "true"), Post: true}
	return when(d.Held != nil, web.Notice(web.Warn, "", text, adopt))
}

// discountWarning says how a new discount meets what is scheduled for its service.
func discountWarning(r *console.Request, d *discounts.ServiceDiscount) templ.Component {
	var text string
	switch {
	case !d.Cancels.IsZero():
		text = web.T(r, "This discount cancels the scheduled move off a retiring plan. To keep the move, end the discount before it.")
	case !d.EndsAt.IsZero():
		text = web.T(r, "A scheduled plan change or termination ends this discount early. The total takes that into account.")
	case d.AtMost != "":
		text = web.T(r, "A scheduled change or pause lowers the total of this discount.")
	}
	return when(text != "", web.Notice(web.Warn, "", text))
}

func discountFacts(r *console.Request, d *discounts.ServiceDiscount) templ.Component {
	size := web.MoneyCell(r, d.Amount, d.Currency)
	if d.Percent != "" {
		size = web.Text(web.Decimal(r, d.Percent) + "%")
	}
	const halfDay = 12 * time.Hour // the plan's zone may not be the reader's
	lastDay := web.Date(r, d.Until.Add(-halfDay))
	if d.LastDay != "" {
		lastDay = web.Day(r, d.LastDay)
	}
	if d.Endless {
		lastDay = web.T(r, "No end date")
	}
	return web.Facts(
		web.Fact{Label: web.T(r, "Off each period"), Value: size},
		web.Fact{Label: web.T(r, "Monthly limit on another plan"), Value: web.MoneyCell(r, d.MonthlyLimit, d.Currency), Hide: d.MonthlyLimit == ""},
		web.Fact{Label: web.T(r, "Starts"), Value: web.TimeCell(r, d.From)},
		web.Fact{Label: web.T(r, "Discounted until"), Value: web.Text(lastDay)},
		web.Fact{Label: web.T(r, "Ends with the plan"), Value: web.TimeCell(r, d.EndsAt), Hide: d.EndsAt.IsZero()},
		web.Fact{Label: web.T(r, "Scheduled move"), Value: web.TimeCell(r, d.Cancels), Hide: d.Cancels.IsZero()},
		web.Fact{Label: web.T(r, "Fees reduced"), Value: web.Text(web.Number(r, d.Fees)), Hide: d.Fees == 0},
		web.Fact{Label: web.T(r, "Total discount"), Value: web.MoneyCell(r, d.Worth, d.Currency), Hide: d.Worth == ""},
		web.Fact{Label: web.T(r, "Reason"), Value: web.Text(d.Reason).WithNote(d.By)},
	)
}
