package pages

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/care/frame"
	carepages "meridian/central/office/customers/care/pages"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/advisor"
	"meridian/central/office/sales/changes"
	"meridian/central/office/sales/contracts"
	"meridian/central/office/sales/termination"
	"meridian/internal/web"
)

// flow is choose, see the cost, confirm.
type flow struct {
	in      changes.ChangeRequest
	part    string // of a bundle, whose end is this change
	page    func(content ...templ.Component) error
	fields  func() (templ.Component, error) // nil if there is nothing to choose from
	empty   string
	account string // to offer a payment into before confirming
	facts   func(*changes.Preview) templ.Component
	done    func(*changes.Change) error // after a change that needs no further step
}

func (x flow) serve(r *console.Request, o *status.Overview) error {
	f, back := r.Form, frame.Link(o.ID, "")
	x.in.Date, x.in.AllSteps = dateOf(f), f.Checked("all_steps")
	x.in.PromoCode, x.in.Promotion = f.Get("promo_code"), f.Get("promotion")
	var made changes.Change
	var p changes.Preview
	switch {
	case !r.Submitted() || f.WentBack():
	case f.Confirmed():
		if !r.Submit(changesAPI, x.request(), &made) {
			break
		}
		if r.Proposed {
			return r.Redirect(back, "")
		}
		if made.Order == "" || !made.ScheduledAt.IsZero() {
			return x.done(&made)
		}
		if r.Can(access.SalesRead) {
			back = web.Path(ordersPath, made.Order)
		}
		return r.Redirect(back, web.T(r, "The order is saved. You can leave it and continue later."))
	case r.Submit(changesAPI+"/preview", x.request(), &p):
		facts := x.facts(&p) // it may add values for the confirmation to carry
		if p.Cost != nil {
			f.Set("promotion", p.Cost.Promotion)
		}
		confirm := web.Confirmation{Label: confirmLabel(r, x.in.Process, &p, web.T(r, "Add service")), Back: true, Cancel: back,
			Danger: !p.Guided && (x.in.Process == changes.Termination || x.in.Process == changes.PlanChange && p.Cost.Short)}
		return x.page(inside(f.Confirm(confirm), facts, costView(r, o.ID, x.account, &p),
			when(p.Guided, web.Notice(web.Info, web.T(r, "Nothing changes until the order's last step is passed."), stepNames(r, x.in.Process, p.Steps)))))
	}
	fields, err := x.fields()
	if err != nil {
		return err
	}
	if fields == nil {
		return x.page(web.Empty(x.empty))
	}
	return x.page(frame.RunningOrders(r, o.ID), inside(f.Post(""), fields,
		when(x.in.Process != changes.Termination, f.Input(frame.PromoCodeField(r))), dateFields(r, x.in.Process),
		stepsBox(r, x.in.Process), web.Submit(web.T(r, "Show the cost"), back)))
}

func dateOf(f *web.Form) string {
	if f.Checked("now") {
		return changes.Now
	}
	if f.Checked("period_end") {
		return changes.PeriodEnd
	}
	return f.Get("date")
}

func dateFields(r *console.Request, process changes.Process) templ.Component {
	label := map[changes.Process]string{
		changes.NewConnection: web.Mark("First day of service"), changes.PlanChange: web.Mark("First day of the new plan"),
		changes.Termination: web.Mark("Last day of service"),
	}[process]
	hint := web.T(r, "Leave it empty to do it now.")
	if process == changes.PlanChange {
		hint += " " + web.T(r, "But if the paid period is not refunded, a plan that costs no more waits for its end.")
	} else {
		hint += " " + web.T(r, "A day up to 90 days ago changes only the fees.")
	}
	return web.Group(r.Form.Input(web.Field{Name: "date", Type: "date", Label: web.T(r, label), Hint: hint}),
		when(process == changes.PlanChange, r.Form.Checkbox(web.Field{Name: "now", Label: web.T(r, "Now, even if the paid period is not refunded")})),
		when(process != changes.NewConnection, r.Form.Checkbox(web.Field{Name: "period_end", Label: web.T(r, "At the end of the paid period")})))
}

func stepNames(ctx context.Context, process changes.Process, steps []changes.Step) string {
	return web.Join(ctx, db.Column(steps, func(step changes.Step) string { return stepName(ctx, process, step) })...)
}

// stepsBox offers the steps that a change leaves out unless the clerk asks for them.
func stepsBox(r *console.Request, process changes.Process) templ.Component {
	var all changes.ProcessList
	if !r.Can(access.SalesWrite) || r.Get(processesAPI, &all) != nil {
		return nil
	}
	var steps []changes.Step
	for _, rule := range all.Items[slices.IndexFunc(all.Items, func(s changes.Settings) bool { return s.Process == process })].Steps {
		if rule.Enabled && rule.OnRequest(process) {
			steps = append(steps, rule.Step)
		}
	}
	return when(len(steps) > 0, r.Form.Checkbox(web.Field{Name: "all_steps", Label: web.T(r, "With further steps: {steps}", stepNames(r, process, steps))}))
}

// confirmLabel names what confirming does. connect is the label for a connection that starts at once.
func confirmLabel(ctx context.Context, process changes.Process, p *changes.Preview, connect string) string {
	switch {
	case p.Guided:
		return web.T(ctx, "Start the order")
	case !p.At.IsZero():
		return web.T(ctx, "Schedule for {date}", web.Date(ctx, p.At))
	case process == changes.PlanChange:
		return web.T(ctx, "Change to {plan}", p.Cost.Plan.Name)
	case process == changes.Termination:
		return web.T(ctx, "Terminate the service")
	}
	return connect
}

// costView shows a preview, in the flows and at the last step of an order.
func costView(r *console.Request, customer, account string, p *changes.Preview) templ.Component {
	parts := []templ.Component{when(!p.At.IsZero() && !p.Guided,
		web.Notice(web.Info, web.T(r, "It will be carried out on {time}.", web.DateTime(r, p.At)),
			web.T(r, "Nothing is charged before then, and it can be cancelled until then.")))}
	if p.Termination != nil {
		return web.Group(append(parts, termination.View(r, p.Termination, p.Card),
			when(p.At.IsZero() && !p.Guided, web.Notice(web.Warn, "",
				web.T(r, "Open sessions are disconnected, and the login cannot be used again. To stop the service for a while, bar it."))))...)
	}
	parts = append(parts, termNotice(r, p),
		when(p.Cost.PastDays != "", web.Notice(web.Info, "",
			web.T(r, "{amount} of this is for the days before today.", web.Money(r, p.Cost.PastDays, p.Cost.Currency)))),
		when(p.Waits, waitNotice(r, customer, account, p)))
	cost := *p.Cost
	cost.Card = p.Card
	parts = append(parts, carepages.Costs(r, customer, account, &cost))
	if p.Term != nil {
		parts = append(parts,
			paragraph(web.T(r, "The minimum term runs on until {date}. A plan change costs no fee for leaving early.",
				web.Date(r, p.Term.EndsAt))))
	}
	return web.Group(parts...)
}

// waitNotice says why a plan change without a date does not start at once.
func waitNotice(r *console.Request, customer, account string, p *changes.Preview) templ.Component {
	if p.ToStartNow == "" {
		return paragraph(web.T(r, "The paid period is not refunded. The change therefore waits for the period's end."))
	}
	amount := web.Money(r, p.ToStartNow, p.Cost.Currency)
	return web.Notice(web.Warn, web.T(r, "The balance does not cover this."),
		web.T(r, "The change waits for the end of the paid period. To start it now, {amount} must be paid first.", amount),
		carepages.PayFirst(r, customer, account, p.ToStartNow))
}

func termNotice(ctx context.Context, p *changes.Preview) templ.Component {
	return when(p.NewTerm.Months > 0,
		web.Notice(web.Info, web.T(ctx, "This offer comes with a contract."), p.NewTerm.Text(ctx, p.Cost.Currency)))
}

func contractAction(r *console.Request, made *changes.Change) web.Action {
	return web.Action{Label: web.T(r, "Open the contract (PDF)"), Href: contracts.PDFPath(made.Contract),
		Hide: made.Contract == "" || !r.Can(access.CustomersReveal)}
}

func scheduledText(ctx context.Context, made *changes.Change) string {
	return web.T(ctx, "Scheduled for {time}.", web.DateTime(ctx, made.ScheduledAt))
}

func changePlanPage(r *console.Request, o *status.Overview, s *status.Service) error {
	return changePlanFlow(r, o, s).serve(r, o)
}

func changePlanFlow(r *console.Request, o *status.Overview, s *status.Service) flow {
	present := carepages.PlanFact(r, web.T(r, "Current plan"), s.Plan)
	return flow{
		in: changes.ChangeRequest{Process: changes.PlanChange, Subscription: s.ID, Offering: r.Form.Get("offering")},
		page: func(content ...templ.Component) error {
			return carepages.RenderAction(r, o, s, web.T(r, "Change plan"), content...)
		},
		empty: web.T(r, "No other plan is on sale for this customer."), account: s.Account,
		fields: func() (templ.Component, error) {
			plans, err := plansOnSale(r, o.ID, s.ID, s.Plan.ID, status.Account{})
			if len(plans) == 0 {
				return nil, err
			}
			options := carepages.PlanOptions(r, plans, "")
			var advice advisor.Advice
			if r.Post("/v1/plan-advice", advisor.Needs{Subscription: s.ID}, &advice) == nil && advice.UsageDays > 0 { // the list is of use without it
				options = ranked(r, options, &advice)
			}
			return web.Group(web.Facts(present), r.Form.Radios(web.Field{Name: "offering", Label: web.T(r, "New plan"), Options: options, Required: true})), nil
		},
		facts: func(p *changes.Preview) templ.Component {
			return web.Group(web.Facts(present, carepages.PlanFact(r, web.T(r, "New plan"), p.Cost.Plan)),
				when(!s.Barred && len(p.Cost.Lines) == 0 && p.Cost.NextFee != "" && s.PaidUntil.After(web.LocaleOf(r).Now),
					paragraph(web.T(r, "The period that is already paid keeps running, so the new plan's fee is first charged on {date}.",
						web.Date(r, p.Cost.NextFeeAt)))),
				when(len(s.Plan.Parts) > 0 && r.Query("part") == "", web.Notice(web.Warn, "", bundles.Leaving(r, s.Plan.Parts, p.Cost.Plan.ID))),
				when(s.Barred, paragraph(web.T(r, "The service is barred. The new plan is charged when the bar is lifted."))))
		},
		done: func(made *changes.Change) error {
			if made.Command == "" {
				return r.Redirect(frame.Link(o.ID, ""), scheduledText(r, made))
			}
			return carepages.ShowOutcome(r, o, s, made.Command, web.T(r, "The plan was changed."))
		},
	}
}

func terminatePage(r *console.Request, o *status.Overview, s *status.Service) error {
	return terminateFlow(r, o, s).serve(r, o)
}

func terminateFlow(r *console.Request, o *status.Overview, s *status.Service) flow {
	f := r.Form
	return flow{
		in: changes.ChangeRequest{Process: changes.Termination, Subscription: s.ID, Reason: f.Get("reason"), Note: f.Get("note")},
		page: func(content ...templ.Component) error {
			return carepages.RenderAction(r, o, s, web.T(r, "Terminate the service"), content...)
		},
		fields: func() (templ.Component, error) {
			return web.Group(reasonSelect(r), f.TextArea(web.Field{Name: "note", Label: web.T(r, "Note"), Rows: 2})), nil
		},
		facts: func(*changes.Preview) templ.Component {
			lastDay := fact(web.T(r, "Last day of service"), web.Text(web.Day(r, f.Get("date"))))
			return when(f.Get("date") != "" && !f.Checked("period_end"), web.Facts(lastDay))
		},
		done: func(made *changes.Change) error {
			switch {
			case made.Termination == "":
				return r.Redirect(frame.Link(o.ID, ""), scheduledText(r, made))
			case r.Can(access.SalesRead):
				return r.Redirect(web.Path("/console/terminations", made.Termination), "")
			}
			return r.Redirect(frame.Link(o.ID, ""), web.T(r, "The termination has begun."))
		},
	}
}

func reasonSelect(r *console.Request) templ.Component {
	reasons := append([]web.Option{{Label: web.T(r, "Choose")}}, termination.ReasonOptions(r)...)
	return r.Form.Select(web.Field{Name: "reason", Label: web.T(r, "Reason"), Options: reasons, Required: true})
}

// fewAccounts is how many of a customer's accounts are asked for plans that need what they have, such as an add-on.
const fewAccounts = 4

func addServicePage(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	f, title := r.Form, web.T(r, "Add service")
	if len(o.Accounts) > 0 {
		prefill(r, "account", o.Accounts[0].ID, "region", o.Accounts[0].Region)
	}
	in := changes.ChangeRequest{Process: changes.NewConnection, Customer: o.ID, Account: f.Get("account"), Region: f.Get("region"),
		Offering: f.Get("offering"), Login: f.Get("login"), Password: carepages.PasswordOf(f)}
	return flow{
		in: in, empty: web.T(r, "No plan is on sale for this customer. Publish one in the catalog first."),
		page: func(content ...templ.Component) error {
			return r.Render(title,
				web.Header(web.Head{Title: title, Back: web.Action{Label: frame.Title(r, o), Href: frame.Link(o.ID, "")}}), narrow(panel("", content...)))
		},
		fields: func() (templ.Component, error) { return connectionFields(r, o) },
		facts: func(p *changes.Preview) templ.Component {
			account := web.T(r, "A new account")
			if in.Account != "" {
				account = o.Account(in.Account).Label()
			}
			f.Set("to_pay", p.Cost.ToPay)
			f.Set("short", strconv.FormatBool(p.Cost.Short || p.Cost.NoUsageMoney))
			return web.Facts(carepages.PlanFact(r, web.T(r, "Plan"), p.Cost.Plan), fact(web.T(r, "Login"), web.ID(in.Login)),
				fact(web.T(r, "Region"), web.Text(in.Region)), fact(web.T(r, "Account"), web.Text(account)))
		},
		done: func(made *changes.Change) error {
			if made.Subscription == "" {
				return carepages.ShowCredentials(r, o, scheduledText(r, made), in.Login, contractAction(r, made))
			}
			return carepages.ShowCredentials(r, o, web.T(r, "The service was added"), in.Login,
				contractAction(r, made), web.Action{
					Label: web.T(r, "Take payment"), Href: frame.Link(o.ID, "pay", "account", made.Account, "amount", f.Get("to_pay")), Primary: true,
					Hide: !f.Checked("short") || !r.Can(access.PaymentsTake),
				})
		},
	}.serve(r, o)
}

func connectionFields(r *console.Request, o *status.Overview) (templ.Component, error) {
	f := r.Form
	plans, err := plansOnSale(r, o.ID, "", "", append([]status.Account{{}}, o.Accounts[:min(len(o.Accounts), fewAccounts)]...)...)
	if len(plans) == 0 {
		return nil, err
	}
	if slices.SortStableFunc(plans, func(a, b status.Plan) int { return cmp.Compare(a.Name, b.Name) }); len(plans) == 1 {
		f.Set("offering", plans[0].ID)
	}
	accounts := append(carepages.AccountOptions(r, o), web.Option{Label: web.T(r, "A new account")})
	return web.Group(f.Radios(web.Field{Name: "offering", Label: web.T(r, "Plan"), Options: carepages.PlanOptions(r, plans, ""), Required: true}),
		when(len(o.Accounts) > 0, f.Select(web.Field{
			Name: "account", Label: web.T(r, "Account"), Options: accounts,
			Hint: web.T(r, "All services of an account are in one region."),
		})),
		regionField(r, changes.NewConnection),
		f.Input(web.Field{Name: "login", Label: web.T(r, "Login"), Code: true, Required: true}),
		carepages.PasswordField(r)), nil
}
