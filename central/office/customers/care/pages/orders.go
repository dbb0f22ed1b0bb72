package pages

import (
	"context"
	"path"
	"time"

	"github.com/a-h/templ"

	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/change/costcard"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/feed"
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

// OnService is onService for other features' pages.
func OnService(page func(r *console.Request, o *status.Overview, s *status.Service) error) console.Handler {
	return onService(page)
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
	Reason       string      `json:"reason,omitempty"`
}

// place submits an order and leads to the overview, which shows its outcome. If the centre refuses the order, it
// reports false and the form has the errors.
func place(r *console.Request, o *status.Overview, s *status.Service, in order, success string) (bool, error) {
	var placed struct {
		ID string `json:"id"`
	}
	if in.Subscription = s.ID; !r.Submit("/v1/orders", in, &placed) {
		return false, nil
	}
	return true, ShowOutcome(r, o, s, placed.ID, success)
}

// ShowOutcome waits briefly for the region to act on an order, and leads to the overview with the result.
func ShowOutcome(r *console.Request, o *status.Overview, s *status.Service, id, success string) error {
	placed := struct {
		Status string `json:"status"`
		Detail string `json:"detail"`
	}{Status: orders.Open}
	if s.Live && !r.Proposed {
		await(r, func() bool {
			return r.Get(web.Path("/v1/orders", id), &placed) != nil || placed.Status != orders.Open
		})
	}
	overview := frame.Link(o.ID, "")
	switch placed.Status {
	case orders.Refused:
		return r.RedirectWith(overview, web.Bad, web.T(r, "Region {region} refused the change: {reason}.", s.Region, care.OrderRefusal(placed.Detail)))
	case orders.Open:
		return r.RedirectWith(overview, web.Warn, web.T(r, "The change is sent. It takes effect when region {region} receives it.", s.Region))
	}
	return r.Redirect(overview, success)
}

// RenderAction is renderAction for other features' pages.
func RenderAction(r *console.Request, o *status.Overview, s *status.Service, title string, content ...templ.Component) error {
	return renderAction(r, o, s, title, content...)
}

// renderAction shows the page of an action on a service.
func renderAction(r *console.Request, o *status.Overview, s *status.Service, title string, content ...templ.Component) error {
	offline := web.Notice(web.Warn, "", web.T(r, "Region {region} does not respond. The change takes effect when it is back.", s.Region))
	return r.Render(title, subHeader(r, o, title, s.Plan.Name, s.Login), when(!s.Live && s.State != status.Terminated, offline), panel(content...))
}

// PlanFact shows a plan with its price.
func PlanFact(ctx context.Context, label string, p status.Plan) web.Fact {
	return web.Fact{Label: label, Value: web.Text(p.Name).WithNote(priceOf(ctx, p))}
}

// PayFirst leads to the payment of an amount.
func PayFirst(r *console.Request, customer, account, amount string) web.Action {
	return web.Action{
		Label: web.T(r, "Take payment first"), Href: frame.Link(customer, "pay", "account", account, "amount", amount),
		Hide: account == "" || !r.Can(access.PaymentsTake),
	}
}

// Costs shows what an order will charge, and warns if the balance does not cover it.
func Costs(r *console.Request, customer, account string, p *care.Preview) templ.Component {
	pay := PayFirst(r, customer, account, p.ToPay)
	return web.Group(
		when(len(p.Plan.Parts) > 0, web.Notice(web.Info, "", bundles.Text(r, p.Plan.Parts))),
		when(p.Short, web.Notice(web.Bad, web.T(r, "The balance does not cover this."),
			web.T(r, "Logins will be refused until {amount} is paid.", web.Money(r, p.ToPay, p.Currency)), pay)),
		when(p.IntoDebt, web.Notice(web.Warn, "", web.T(r, "The plan charges it all the same, so it becomes a debt."))),
		limitNotice(r, customer, account, p),
		when(p.NoUsageMoney,
			web.Notice(web.Warn, "",
				web.T(r, "This plan charges for usage, and no money is left for it. Logins will be refused until the balance is topped up."))),
		when(p.Owed != "",
			web.Notice(web.Warn, "", web.T(r, "{amount} for past service cannot be paid, and becomes a debt.",
				web.Money(r, p.Owed, p.Currency)))),
		when(len(p.Promotions) > 0, web.Facts(promotionFact(r, p.Promotions))), costcard.View(p.Card),
		when(!p.Exact, smallPrint(web.T(r, "This is an estimate from the centre's records. The region computes the final amounts."))))
}

func reasonField(r *console.Request) templ.Component {
	return r.Form.Input(web.Field{
		Name: "reason", Label: web.T(r, "Reason"),
		Hint: web.T(r, "Colleagues see it on the customer's page. Leave personal data out."),
	})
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

func previewOf(s *status.Service, action feed.Action) string {
	return web.URL(web.Path("/v1/subscriptions", s.ID, "order-preview"), "action", string(action), "card", "true")
}

func unbarPage(r *console.Request, o *status.Overview, s *status.Service) error {
	if r.Submitted() {
		if done, err := place(r, o, s, order{Action: feed.ActionUnbar}, web.T(r, "The bar is lifted.")); done {
			return err
		}
	}
	var p care.Preview
	if err := r.Get(previewOf(s, feed.ActionUnbar), &p); err != nil {
		return err
	}
	title := web.T(r, "Lift the bar")
	return renderAction(r, o, s, title, inside(r.Form.Post(""), paragraph(web.T(r, "Logins are accepted again, and fees resume.")),
		Costs(r, o.ID, s.Account, &p), web.Submit(title, frame.Link(o.ID, ""))))
}

func renewPage(r *console.Request, o *status.Overview, s *status.Service) error {
	if r.Submitted() {
		if done, err := place(r, o, s, order{Action: feed.ActionRenew}, web.T(r, "The next period has begun.")); done {
			return err
		}
	}
	var p care.Preview
	title := web.T(r, "Begin the next period now")
	err := r.Get(previewOf(s, feed.ActionRenew), &p)
	if fault.Is(err, fault.Conflict) {
		return renderAction(r, o, s, title, web.Notice(web.Warn, "", r.Explain(err)))
	}
	if err != nil {
		return err
	}
	why := paragraph(web.T(r, "The fee is charged, and brings new volume. The days that are left of this period are not refunded."))
	return renderAction(r, o, s, title, inside(r.Form.Post(""), why, Costs(r, o.ID, s.Account, &p),
		when(!p.Short, web.Submit(title, frame.Link(o.ID, "")))))
}
