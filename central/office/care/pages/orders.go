package pages

import (
	"context"
	"path"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/fault"
	"meridian/central/office/care"
	"meridian/central/office/care/frame"
	"meridian/central/office/care/status"
	"meridian/central/office/console"
	"meridian/central/orders"
	"meridian/internal/feed"
	"meridian/internal/web"
)

// regionWait is how long a page waits for a connected region to act on a payment or order.
const regionWait = 3 * time.Second

// onService serves a page about the service that the parameter service names. Without the parameter, the user
// chooses a service first.
func onService(page func(r *console.Request, o *status.Overview, s *status.Service) error) console.Handler {
	return func(r *console.Request) error {
		id := r.Query("service")
		o, err := frame.Load(r, "service", id, "after", r.Query("after"), "login", r.Query("login"))
		switch {
		case err != nil:
			return err
		case id == "":
			title := web.T(r, "Which service?")
			return r.Render(title, subHeader(r, o, title), inside(web.Card(""), serviceList(r, o, path.Base(r.HTTP.URL.Path))))
		case len(o.Services) == 0:
			return fault.New(fault.NotFound, "", "", web.T(r, "This customer has no such service."), "")
		}
		o.Accounts = []status.Account{o.Account(o.Services[0].Account)}
		return page(r, o, &o.Services[0])
	}
}

// await calls done until it reports true or regionWait has passed.
func await(ctx context.Context, done func() bool) {
	deadline := time.Now().Add(regionWait)                           //meridian:wallclock
	for !done() && ctx.Err() == nil && time.Now().Before(deadline) { //meridian:wallclock
		time.Sleep(100 * time.Millisecond)
	}
}

type order struct {
	Subscription string      `json:"subscription"`
	Action       feed.Action `json:"action"`
	Offering     string      `json:"offering,omitempty"`
	Reason       string      `json:"reason,omitempty"`
	Channel      string      `json:"channel,omitempty"`
}

// place submits an order and leads to the overview, which shows its outcome. If the centre refuses the order, it
// reports false and the form has the errors.
func place(r *console.Request, o *status.Overview, s *status.Service, in order, success string) (bool, error) {
	var placed struct {
		ID     string `json:"id"`
		Status string `json:"status"`
		Detail string `json:"detail"`
	}
	if in.Subscription = s.ID; !r.Submit("/v1/orders", in, &placed) {
		return false, nil
	}
	if s.Live && !r.Proposed {
		await(r, func() bool {
			return r.Get(web.Path("/v1/orders", placed.ID), &placed) != nil || placed.Status != orders.Open
		})
	}
	overview := frame.Link(o.ID, "")
	switch placed.Status {
	case orders.Refused:
		return true, r.RedirectWith(overview, web.Bad, web.T(r, "Region {region} refused the order: {reason}.", s.Region, care.OrderRefusal(placed.Detail)))
	case orders.Open:
		return true, r.RedirectWith(overview, web.Warn, web.T(r, "The order is placed. It takes effect when region {region} receives it.", s.Region))
	}
	return true, r.Redirect(overview, success)
}

// renderAction shows the page of an action on a service.
func renderAction(r *console.Request, o *status.Overview, s *status.Service, title string, content ...templ.Component) error {
	offline := web.Notice(web.Warn, "", web.T(r, "Region {region} does not respond. The change takes effect when it is back.", s.Region))
	return r.Render(title, subHeader(r, o, title, s.Plan.Name, s.Login), when(!s.Live && s.State != status.Terminated, offline), panel(content...))
}

func previewOrder(r *console.Request, s *status.Service, action feed.Action, offering string) (p care.Preview, err error) {
	err = r.Get(web.URL(web.Path("/v1/subscriptions", s.ID, "order-preview"), "action", string(action), "offering", offering), &p)
	return p, err
}

func changePlanPage(r *console.Request, o *status.Overview, s *status.Service) error {
	f, title, cancel := r.Form, web.T(r, "Change plan"), frame.Link(o.ID, "")
	if r.Submitted() && !f.WentBack() && f.Require(r, "offering") {
		if f.Confirmed() {
			in := order{Action: feed.ActionChange, Offering: f.Get("offering"), Channel: care.Channel}
			if done, err := place(r, o, s, in, web.T(r, "The plan was changed.")); done {
				return err
			}
		} else if p, err := previewOrder(r, s, feed.ActionChange, f.Get("offering")); r.Check(err) {
			confirm := web.Confirmation{Label: web.T(r, "Change to {plan}", p.Plan.Name), Danger: p.Short, Back: true, Cancel: cancel}
			return renderAction(r, o, s, title, inside(f.Confirm(confirm),
				web.Facts(planFact(r, web.T(r, "Present plan"), s.Plan), planFact(r, web.T(r, "New plan"), p.Plan)), Costs(r, o.ID, s.Account, &p),
				when(!s.Barred && len(p.Lines) == 0 && p.NextFee != "" && paidUntil(r, s) != "",
					paragraph(web.T(r, "The period that is already paid keeps running, so the new plan's fee is first charged on {date}.", web.Date(r, p.NextFeeAt)))),
				when(s.Barred, paragraph(web.T(r, "The service is barred. The new plan is charged when the bar is lifted.")))))
		}
	}
	var offers api.List[status.Plan]
	if err := r.Get(web.URL(web.Path("/v1/customers", o.ID, "offers"), "subscription", s.ID), &offers); err != nil {
		return err
	}
	options := PlanOptions(r, offers.Items, s.Plan.ID)
	if len(options) == 0 {
		return renderAction(r, o, s, title, web.Empty(web.T(r, "No other plan is on sale for this customer.")))
	}
	return renderAction(r, o, s, title, inside(f.Post(""), web.Facts(planFact(r, web.T(r, "Present plan"), s.Plan)),
		f.Radios(web.Field{Name: "offering", Label: web.T(r, "New plan"), Options: options, Required: true}), web.Submit(web.T(r, "Show the cost"), cancel)))
}

func planFact(ctx context.Context, label string, p status.Plan) web.Fact {
	return web.Fact{Label: label, Value: web.Text(p.Name).WithNote(priceOf(ctx, p))}
}

// Costs shows what an order will charge, and warns if the balance does not cover it.
func Costs(r *console.Request, customer, account string, p *care.Preview) templ.Component {
	fact := func(label, value string) web.Fact {
		return web.Fact{Label: label, Value: web.Text(web.Money(r, value, p.Currency)), Hide: value == ""}
	}
	total := fact(web.T(r, "Charged now"), p.Total)
	if refund, negative := strings.CutPrefix(p.Total, "-"); negative {
		total = fact(web.T(r, "Refunded now"), refund)
	}
	pay := web.Action{
		Label: web.T(r, "Take payment first"), Href: frame.Link(customer, "pay", "account", account, "amount", p.ToPay), Hide: account == "" || !r.Can(access.PaymentsTake),
	}
	return web.Group(
		when(len(p.Lines) > 0, web.Table([]web.Column[care.PreviewLine]{
			{Title: web.T(r, "Item"), Cell: func(l care.PreviewLine) web.Cell { return previewItem(r, l, p.Currency) }},
			{Title: web.T(r, "Amount"), Numeric: true, Cell: func(l care.PreviewLine) web.Cell { return web.AmountCell(r, l.Amount, p.Currency) }},
		}, p.Lines, "")),
		web.Facts(total, fact(web.T(r, "Deposit for equipment"), p.Deposit), fact(web.T(r, "Available now"), p.Available), fact(web.T(r, "Available afterwards"), p.Left),
			fact(web.T(r, "Next fee, on {date}", web.Date(r, p.NextFeeAt)), p.NextFee), promotionFact(r, p.Promotions)),
		when(p.Short, web.Notice(web.Bad, web.T(r, "The balance does not cover this."),
			web.T(r, "Logins will be refused until {amount} is paid.", web.Money(r, p.ToPay, p.Currency)), pay)),
		when(p.NoUsageMoney, web.Notice(web.Warn, "", web.T(r, "This plan charges for usage, and no money is left for it. Logins will be refused until the balance is topped up."))),
		when(p.Owed != "", web.Notice(web.Warn, "", web.T(r, "{amount} for past service cannot be paid, and becomes a debt.", web.Money(r, p.Owed, p.Currency)))),
		when(!p.Exact, smallPrint(web.T(r, "This is an estimate from the centre's records. The region computes the final amounts."))))
}

func previewItem(ctx context.Context, l care.PreviewLine, currency string) web.Cell {
	text, period, discount := web.Join(ctx, l.Plan, l.Component), "", ""
	if l.Kind == "refund" {
		text = web.Join(ctx, web.T(ctx, "Refund for unused days"), l.Plan)
	}
	if l.To.After(l.From) {
		period = web.T(ctx, "{from} to {to}", web.Date(ctx, l.From), web.Date(ctx, l.To))
	}
	if l.Discount != "" {
		discount = web.T(ctx, "after a discount of {amount}", web.Money(ctx, l.Discount, currency))
	}
	return web.Text(text).WithNote(web.Join(ctx, period, discount))
}

func reasonField(r *console.Request) templ.Component {
	return r.Form.Input(web.Field{Name: "reason", Label: web.T(r, "Reason"), Hint: web.T(r, "Colleagues see it on the customer's page. Leave personal data out.")})
}

func barPage(r *console.Request, o *status.Overview, s *status.Service) error {
	if r.Submitted() {
		if done, err := place(r, o, s, order{Action: feed.ActionBar, Reason: r.Form.Get("reason")}, web.T(r, "The service is barred.")); done {
			return err
		}
	}
	title := web.T(r, "Bar the service")
	return renderAction(r, o, s, title, inside(r.Form.Post(""),
		paragraph(web.T(r, "Open sessions are disconnected, and logins are refused until the bar is lifted.")),
		paragraph(web.T(r, "No new fees fall due meanwhile. A period that is already paid keeps running, and is not refunded.")),
		reasonField(r), dangerSubmit(title, frame.Link(o.ID, ""))))
}

func unbarPage(r *console.Request, o *status.Overview, s *status.Service) error {
	if r.Submitted() {
		if done, err := place(r, o, s, order{Action: feed.ActionUnbar}, web.T(r, "The bar is lifted.")); done {
			return err
		}
	}
	p, err := previewOrder(r, s, feed.ActionUnbar, "")
	if err != nil {
		return err
	}
	title := web.T(r, "Lift the bar")
	return renderAction(r, o, s, title, inside(r.Form.Post(""), paragraph(web.T(r, "Logins are accepted again, and fees resume.")),
		Costs(r, o.ID, s.Account, &p), web.Submit(title, frame.Link(o.ID, ""))))
}

func terminatePage(r *console.Request, o *status.Overview, s *status.Service) error {
	if r.Submitted() {
		if done, err := place(r, o, s, order{Action: feed.ActionTerminate, Reason: r.Form.Get("reason")}, web.T(r, "The service is terminated.")); done {
			return err
		}
	}
	p, err := previewOrder(r, s, feed.ActionTerminate, "")
	if err != nil {
		return err
	}
	title := web.T(r, "Terminate the service")
	return renderAction(r, o, s, title, inside(r.Form.Post(""),
		web.Notice(web.Warn, web.T(r, "This cannot be undone."), web.T(r, "Open sessions are disconnected, and the login cannot be used again. To stop the service for a while, bar it.")),
		Costs(r, o.ID, s.Account, &p), reasonField(r), dangerSubmit(title, frame.Link(o.ID, ""))))
}
