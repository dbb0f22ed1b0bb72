package pages

import (
	"slices"
	"strconv"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/changes"
	"meridian/central/office/sales/contracts"
	"meridian/central/office/sales/equipment"
	"meridian/central/office/sales/screening"
	"meridian/central/office/sales/termination"
	"meridian/internal/web"
)

// onOrder serves a page about the order in its path.
func onOrder(page func(r *console.Request, o *changes.Detail) error) console.Handler {
	return func(r *console.Request) error {
		var o changes.Detail
		if err := r.Get(web.Path(ordersAPI, r.Param("id")), &o); err != nil {
			return err
		}
		return page(r, &o)
	}
}

// seen is the version of the order that the submitted form showed.
func seen(r *console.Request) changes.Ref {
	return web.Bind(r, r.Form, changes.Ref{})
}

// wholeNumber reads a field, which is 0 if it is empty.
func wholeNumber(r *console.Request, name string) int {
	n, err := strconv.Atoi(r.Form.Decimal(name))
	if err != nil && r.Form.Get(name) != "" {
		r.Form.Fail(name, web.T(r, "Enter a whole number."))
	}
	return n
}

// form carries the order's step and version, so that a stale page changes nothing.
func form(r *console.Request, o *changes.Detail, fields ...templ.Component) templ.Component {
	r.Form.Set("at", string(o.Step))
	r.Form.Set("version", strconv.FormatInt(o.Version, 10))
	return inside(r.Form.Post(""), r.Form.Hidden("at", "version"), web.Group(fields...))
}

func submitStep(r *console.Request, o *changes.Detail) error {
	step, here := changes.Step(r.Form.Get("at")), web.Path(ordersPath, o.ID)
	if step == changes.Activation && o.Step == step && o.CanWork && (r.Form.Checked("show") || dateOf(r.Form) != r.Form.Get("priced")) {
		return orderPage(r, o) // the cost of another date comes first
	}
	if slices.Contains(o.Steps, step) && r.Submit(web.Path(ordersAPI, o.ID, string(step)), stepRequest(r, step), nil) {
		return r.Redirect(here, "")
	}
	if step != o.Step || !o.CanWork {
		return r.RedirectWith(here, web.Warn, web.T(r, "The order had already moved on, so your form changed nothing."))
	}
	return orderPage(r, o)
}

func orderPage(r *console.Request, o *changes.Detail) error {
	action := func(label, page string, possible bool) web.Action {
		return web.Action{Label: label, Href: web.Path(ordersPath, o.ID, page), Hide: !possible || !r.Can(access.SalesWrite)}
	}
	head := web.Head{
		Title: web.Join(r, orderName(r, &o.Order), processName(r, o.Process)), Tags: []web.Cell{stateTag(r, &o.Order)},
		Back: web.Action{Label: web.T(r, "Orders"), Href: ordersPath},
		Actions: []web.Action{
			action(web.T(r, "Assign"), "assign", o.ClosedAt == nil), action(web.T(r, "Send back"), "send-back", o.Reversible() && len(o.Passed()) > 0),
			action(web.T(r, "Cancel the order"), "cancel", o.Reversible()),
		},
	}
	passed, whole := len(o.Passed()), still("order")
	if o.State == changes.Done {
		passed++
	}
	if o.State == changes.Waiting || o.State == changes.Open && o.Step == changes.Credit && o.Credit != nil && o.Credit.State == screening.Pending {
		whole = web.Live("order", 2*time.Second)
	}
	return r.Render(head.Title, inside(whole, web.Header(head), progress(o.Process, o.Steps, passed), inside(web.Columns(),
		inside(web.Stack(), setback(r, o), scheduleNotice(r, o), current(r, o), settlement(r, o),
			when(len(o.Equipment) > 0, panel(web.T(r, "Equipment"), equipment.RentalsView(r, o.Equipment)))),
		inside(web.Stack(), panel(web.T(r, "Details"), summary(r, o)), when(len(o.Log) > 0, panel(web.T(r, "History"), history(r, o)))))))
}

func scheduleNotice(r *console.Request, o *changes.Detail) templ.Component {
	if o.ScheduledAt == nil {
		return nil
	}
	return web.Notice(web.Info, web.T(r, "Scheduled for {time}.", web.DateTime(r, *o.ScheduledAt)),
		web.T(r, "Nothing is charged before then, and it can be cancelled until then."))
}

// setback says why the order is at its step again.
func setback(r *console.Request, o *changes.Detail) templ.Component {
	for _, e := range slices.Backward(o.Log) {
		switch e.Action {
		case changes.LogSentBack:
			return web.Notice(web.Warn, web.T(r, "Sent back by {user}:", e.By), e.Note)
		case changes.LogRefused:
			return web.Notice(web.Bad, web.T(r, "The region refused, and the service is unchanged:"), web.T(r, e.Note))
		case changes.LogFailed:
			return web.Notice(web.Bad, web.T(r, "The order could not be carried out on its date:"), web.T(r, e.Note))
		case changes.LogPassed, changes.LogSent, changes.LogCancelled, changes.LogScheduled:
			return nil
		}
	}
	return nil
}

// current shows what can be done with the order now.
func current(r *console.Request, o *changes.Detail) templ.Component {
	customer := web.Action{Label: web.T(r, "Open the customer"), Href: frame.Link(o.Customer, ""), Hide: !r.Can(access.CustomersRead)}
	switch {
	case o.State == changes.Done:
		return web.Notice(web.OK, "", web.T(r, "The order is completed."), customer)
	case o.State == changes.Cancelled:
		return web.Notice(web.Neutral, "", web.T(r, "The order is cancelled. Nothing was charged."), customer)
	case o.State == changes.Waiting:
		return waiting(r, o)
	case !o.CanWork:
		return web.Notice(web.Info, stepName(r, o.Process, o.Step)+":", web.T(r, "a colleague with another role does this step."))
	}
	content, err := stepForm(r, o)
	if err != nil {
		content = problem(r, err)
	}
	return panel(web.T(r, "Step {number} of {count}: {step}", web.Number(r, len(o.Passed())+1),
		web.Number(r, len(o.Steps)), stepName(r, o.Process, o.Step)), content)
}

func settlement(r *console.Request, o *changes.Detail) templ.Component {
	if o.Termination == "" {
		return nil
	}
	view, err := termination.StatusView(r, o.Termination)
	if err != nil {
		return problem(r, err)
	}
	return view
}

func summary(r *console.Request, o *changes.Detail) templ.Component {
	facts := []web.Fact{
		fact(web.T(r, "Customer"), customerLink(r, &o.Item)), fact(web.T(r, "Assigned to"), assignee(r, &o.Order)),
		fact(web.T(r, "Due"), ifRunning(&o.Order, web.TimeCell(r, o.DueAt))), fact(web.T(r, "Region"), web.Text(o.Region)),
		fact(web.T(r, "Service address"), web.Text(o.Address.String())), fact(web.T(r, "Plan"), web.Text(o.Plan)),
		fact(web.T(r, "Appointment"), web.TimeCell(r, o.Appointment)), fact(web.T(r, "Installer"), web.Text(o.Installer)),
		fact(web.T(r, "Login"), web.ID(o.Login)), fact(web.T(r, "Password"), web.ID(o.Password)), fact(web.T(r, "Fixed IP address"), web.ID(o.IPAddress)),
		fact(web.T(r, "Dealer or referral code"), web.ID(o.Code)), fact(web.T(r, "Note"), web.Text(o.Note)),
		fact(web.T(r, "Phone"), web.ID(o.Phone)),
		{Label: web.T(r, "Ticket"), Value: web.Link(o.Ticket, web.Path("/console/tickets", o.Ticket)),
			Hide: o.Ticket == "" || !r.Can(access.TicketsRead)},
		{Label: web.T(r, "Reason"), Value: web.Text(termination.ReasonLabel(r, o.Reason)), Hide: o.Reason == ""},
		{Label: web.T(r, "Contract"), Value: web.Link("PDF", contracts.PDFPath(o.Contract)), Hide: o.Contract == "" || !r.Can(access.CustomersReveal)},
		{Label: web.T(r, "Minimum term in months"), Value: web.Text(web.Number(r, o.TermMonths)), Hide: o.TermMonths == 0},
		{Label: web.T(r, "Fee for leaving early"), Value: web.Text(web.Money(r, o.ExitFee, o.Currency)), Hide: o.ExitFee == ""},
		{Label: web.T(r, "Source"), Value: web.Link(web.T(r, "Lead"), web.Path("/console/leads", o.Lead)), Hide: o.Lead == ""},
	}
	if o.Credit != nil {
		facts = append(facts, fact(web.T(r, "Credit class"), web.Text(o.Credit.Class)))
	}
	return web.Facts(facts...)
}

func history(r *console.Request, o *changes.Detail) templ.Component {
	var list []web.Event
	for _, e := range slices.Backward(o.Log) {
		if e.Action == changes.LogPassed || e.Action == changes.LogRefused || e.Action == changes.LogFailed { // the system wrote these notes
			e.Note = web.T(r, e.Note)
		}
		list = append(list, web.Event{At: e.At, Text: logText(r, o.Process, e), Note: web.Join(r, e.Note, e.By)})
	}
	return web.Timeline(list)
}
