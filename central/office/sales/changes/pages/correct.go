package pages

import (
	"context"

	"github.com/a-h/templ"

	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	carepages "meridian/central/office/customers/care/pages"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/change/costcard"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/changes"
	"meridian/internal/web"
)

// correctPage asks what should have been done in place of a service's last action, and shows the result first.
func correctPage(r *console.Request, o *status.Overview, s *status.Service) error {
	f, title, back := r.Form, web.T(r, "Correct a mistake"), frame.Link(o.ID, "service", "service", s.ID)
	path := web.Path("/v1/subscriptions", s.ID)
	var last changes.LastAction
	if err := r.Get(path+"/last-action", &last); fault.Is(err, fault.Conflict) {
		return carepages.RenderAction(r, o, s, title, problem(r, err))
	} else if err != nil {
		return err
	}
	prefill(r, "mistake", string(last.Mistake))
	in := changes.CorrectionRequest{Mistake: change.Mistake(f.Get("mistake")), Reason: f.Get("reason")}
	in.Undo = f.Checked("undo")
	if !in.Undo {
		in.Offering, in.PromoCode, in.Date, in.Until = f.Get("offering"), f.Get("promo_code"), f.Get("date"), f.Get("until")
	}
	ordered := fact(web.T(r, "Last action"), web.Text(lastActionText(r, &last, s.Plan.Name)))
	var made changes.CorrectedService
	var p changes.CorrectionPreview
	switch {
	case !r.Submitted() || f.WentBack():
	case f.Confirmed():
		if r.Submit(path+"/correction", in, &made) {
			return r.Redirect(frame.Link(o.ID, ""), web.T(r, "The mistake is corrected."))
		}
	case r.Submit(path+"/correction/preview", in, &p):
		confirm := f.Confirm(web.Confirmation{Label: web.T(r, "Correct"), Back: true, Cancel: back})
		return carepages.RenderAction(r, o, s, title, inside(confirm, correctionView(r, ordered, &p)))
	}
	fields, err := correctionFields(r, o, s, &last)
	if err != nil {
		return err
	}
	return carepages.RenderAction(r, o, s, title, inside(f.Post(""), web.Facts(ordered), fields,
		f.Hidden("mistake"),
		f.Input(web.Field{Name: "reason", Label: web.T(r, "Reason"), Required: true}),
		web.Submit(web.T(r, "Show the result"), back)))
}

func lastActionText(ctx context.Context, a *changes.LastAction, plan string) string {
	day := web.Day(ctx, a.Date)
	switch a.Mistake {
	case change.WrongSale:
		return web.T(ctx, "Sale of {plan}, from {date}", plan, day)
	case change.WrongChange:
		return web.T(ctx, "Change from {old} to {plan} on {date}", a.Earlier, plan, day)
	case change.WrongPause:
		return web.T(ctx, "Pause from {from} until {until}", day, web.Day(ctx, a.Until))
	default:
		return web.T(ctx, "Termination, with {date} as the last day", day)
	}
}

func correctionFields(
	r *console.Request, o *status.Overview, s *status.Service, last *changes.LastAction,
) (templ.Component, error) {
	f := r.Form
	words := map[change.Mistake][2]string{
		change.WrongSale:   {web.Mark("The service should not have been sold"), web.Mark("Right first day")},
		change.WrongChange: {web.Mark("The plan should not have been changed"), web.Mark("Right first day")},
		change.WrongPause:  {web.Mark("The service should not have been paused"), web.Mark("Right first day")},
		change.WrongEnd:    {web.Mark("The service should not have been terminated"), web.Mark("Right last day")},
	}[last.Mistake]
	keeps := web.T(r, "Leave it empty if the day was right.")
	var plan templ.Component
	if last.Mistake == change.WrongSale || last.Mistake == change.WrongChange {
		plans, err := plansOnSale(r, o.ID, s.ID, s.Plan.ID, status.Account{})
		if err != nil {
			return nil, err
		}
		options := append([]web.Option{{Label: web.T(r, "The plan was right")}}, carepages.PlanOptions(r, plans, "")...)
		plan = web.Group(f.Radios(web.Field{Name: "offering", Label: web.T(r, "Right plan"), Options: options}),
			f.Input(frame.PromoCodeField(r)))
	}
	return web.Group(f.Checkbox(web.Field{Name: "undo", Label: web.T(r, words[0])}), plan,
		f.Input(web.Field{Name: "date", Type: "date", Label: web.T(r, words[1]), Hint: keeps}),
		when(last.Mistake == change.WrongPause,
			f.Input(web.Field{Name: "until", Type: "date", Label: web.T(r, "Right day to resume"), Hint: keeps}))), nil
}

func correctionView(r *console.Request, ordered web.Fact, p *changes.CorrectionPreview) templ.Component {
	result := map[string]string{
		"runs":      web.T(r, "The service runs on the plan {plan}.", p.Plan),
		"cancelled": web.T(r, "The service is cancelled, and its fees are credited."),
		"ends":      web.T(r, "The last day of service is {date}.", web.Day(r, p.From)),
		"changes":   web.T(r, "The plan changes to {plan} on {date}.", p.Plan, web.Day(r, p.From)),
		"paused":    web.T(r, "The service is paused from {date}, and resumes on {until}.", web.Day(r, p.From), web.Day(r, p.Until)),
		"unpaused":  web.T(r, "The pause is cancelled."),
	}[p.Result]
	return web.Group(
		web.Facts(ordered, fact(web.T(r, "After the correction"), web.Text(result)),
			fact(web.T(r, "Add-ons that come back"), web.Text(web.Join(r, p.AddOns...)))),
		when(r.Can(access.MoneyRead), costcard.View(p.Card)),
		when(p.Replaces, paragraph(web.T(r, "The login and the password stay. An open session is disconnected once."))))
}
