package services

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/office/customers/pauses"
	"meridian/central/office/kit/change"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

// HolidayPause is a time without service and fees. Its dates are in the plan's time zone.
type HolidayPause struct {
	ID         string    `json:"id"`
	From       string    `doc:"The first day without service." format:"date" json:"from"`
	Until      string    `doc:"The day on which service is planned to resume." format:"date" json:"until"`
	State      string    `enum:"scheduled,active,ended,cancelled,refused" json:"state"`
	Waiting    bool      `doc:"It should have started or ended, and the region has not reported that yet." json:"waiting"`
	Ending     bool      `doc:"Its early end or cancellation is on its way to the region." json:"ending"`
	EndRefused bool      `doc:"The region refused to end it." json:"end_refused,omitempty"`
	EndedAt    time.Time `json:"ended_at,omitzero"`
}

func (p *HolidayPause) live() bool {
	return p.State == orders.PauseScheduled || p.State == orders.PauseActive
}

func (l *line) holidayOf(p *pauses.Pause) HolidayPause {
	over := p.Until != "" && p.Until <= l.pauses.Today
	due := p.State == orders.PauseScheduled && p.From <= l.pauses.Today || p.State == orders.PauseActive && over
	return HolidayPause{ID: p.ID, From: p.From, Until: p.Until, State: p.State, Waiting: due || p.Ending, Ending: p.Ending,
		EndRefused: p.Live() && !p.Ending && p.Result != "", EndedAt: p.EndedAt}
}

// holidays leaves out suspensions for debt, which are pauses too and which a customer must not end.
func (l *line) holidays() []HolidayPause {
	out := []HolidayPause{}
	for i := range l.pauses.Items {
		if p := &l.pauses.Items[i]; p.Cause == feed.PauseHoliday && (p.Live() || len(out) < listed) {
			out = append(out, l.holidayOf(p))
		}
	}
	return out
}

// HolidayPauses is a service's running and scheduled pauses, and its last few others.
type HolidayPauses struct {
	Items    []HolidayPause `json:"items" nullable:"false"`
	Earliest string         `doc:"The first day on which a new pause can start." format:"date" json:"earliest"`
}

// tomorrow is the earliest start. A pause's first day is free, so one that began tonight would give today away.
func (l *line) tomorrow() time.Time {
	today, _ := time.Parse(time.DateOnly, l.pauses.Today) // written with this layout
	return today.AddDate(0, 0, 1)
}

func (s *service) listPauses(ctx context.Context, _ *portal.Call, in serviceRef) (HolidayPauses, error) {
	return readLine(ctx, s, in.Subscription, func(_ context.Context, _ store.Tx, l *line) (HolidayPauses, error) {
		return HolidayPauses{l.holidays(), l.tomorrow().Format(time.DateOnly)}, nil
	})
}

// NewHolidayPause asks for a pause.
type NewHolidayPause struct {
	Subscription string `json:"-" own:"subscription" path:"subscription"`
	From         string `doc:"The first day without service: tomorrow or later." example:"2027-07-01" json:"from" maxLength:"20"`
	Until        string `doc:"The day on which service resumes." example:"2027-07-15" json:"until" maxLength:"20"`
}

// onPause checks a customer's request, has the office's pauses act on it, and rewords their refusal.
func (s *service) onPause(ctx context.Context, tx store.Tx, in NewHolidayPause, do func(*line, pauses.Request) error) error {
	l, err := s.line(ctx, tx, in.Subscription)
	if err != nil {
		return err
	}
	if err := l.mayOrder(paused, changing); err != nil {
		return err
	}
	badStart := fault.Bad("from", in.From, web.Mark("a pause cannot start on this day"), web.Mark("choose a day from tomorrow on, within a year"))
	if from, err := time.Parse(time.DateOnly, in.From); err != nil || from.Before(l.tomorrow()) {
		return badStart
	}
	err = do(l, pauses.Request{Subscription: l.ID, From: in.From, Until: in.Until, Cause: feed.PauseHoliday, Reason: orderReason})
	for _, f := range fault.List(err) { // these quote dates, so they cannot be translated
		switch {
		case f.Field == "until":
			return fault.Bad("until", in.Until, web.Mark("a pause cannot end on this day"), web.Mark("choose a day 1 to 180 days after its start"))
		case f.Field == "from" && f.Code == fault.Conflict:
			return fault.New(fault.Conflict, "from", in.From, web.Mark("you have a pause in these days, or too many pauses"), web.Mark("cancel one first"))
		case f.Field == "from":
			return badStart
		}
	}
	return err
}

func (s *service) addPause(ctx context.Context, tx store.Tx, c *portal.Call, in NewHolidayPause) (out HolidayPause, err error) {
	err = s.onPause(ctx, tx, in, func(l *line, request pauses.Request) error {
		p, err := s.pauses.Add(ctx, tx, request)
		c.Object, c.After, out = "subscription/"+l.ID, p, l.holidayOf(&p)
		return err
	})
	return out, err
}

// PauseCost is an estimate of what a pause will refund and charge.
type PauseCost struct {
	Currency string `json:"currency"`
	AtStart  string `doc:"Charges less refunds when the pause starts." json:"at_start"`
	AtEnd    string `doc:"Charges less refunds after that, up to the end of the pause." json:"at_end"`
	Tax      string `doc:"What comes on top of all these amounts, if prices are net." json:"tax,omitempty"`
}

// pauseEstimate is a pause's cost, with that of the add-ons.
type pauseEstimate struct {
	PauseCost
	AddOns []addOnCost      `doc:"The add-ons that are suspended meanwhile. Their amounts come on top." json:"add_ons,omitempty"`
	Card   *change.CostCard `doc:"The whole result for the account." json:"card,omitempty"`
}

// addOnCost is what a pause will refund and charge for an add-on.
type addOnCost struct {
	Subscription string `json:"subscription"`
	Plan         string `doc:"The name of its plan." json:"plan"`
	AtStart      string `doc:"Charges less refunds when the pause starts." json:"at_start"`
	AtEnd        string `doc:"Charges less refunds after that, up to the end of the pause." json:"at_end"`
}

type pausePreviewRequest struct {
	Subscription string `json:"-" own:"subscription" path:"subscription"`
	From         string `example:"2027-07-01" json:"-" maxLength:"20" query:"from" required:"true"`
	Until        string `example:"2027-07-15" json:"-" maxLength:"20" query:"until" required:"true"`
}

func (s *service) previewPause(ctx context.Context, tx store.Tx, _ *portal.Call, in pausePreviewRequest) (out pauseEstimate, err error) {
	err = s.onPause(ctx, tx, NewHolidayPause(in), func(_ *line, request pauses.Request) error {
		cost, err := s.pauses.PreviewAll(ctx, tx, request)
		out.PauseCost, out.Card = PauseCost(cost.PausePreview), cost.Card
		for _, x := range cost.AddOns {
			out.AddOns = append(out.AddOns, addOnCost(x))
		}
		return err
	})
	return out, err
}

type pauseRef struct {
	Subscription string `json:"-" own:"subscription" path:"subscription"`
	Order        string `doc:"The pause's id." json:"-" own:"order" path:"order"`
}

func (s *service) endPause(ctx context.Context, tx store.Tx, c *portal.Call, in pauseRef) (out HolidayPause, err error) {
	l, err := s.line(ctx, tx, in.Subscription)
	if err != nil {
		return out, err
	}
	if !slices.ContainsFunc(l.holidays(), func(p HolidayPause) bool { return p.ID == in.Order && p.live() }) {
		return out, fault.New(fault.Conflict, "order", in.Order, web.Mark("this is not a pause that you can end"), web.Mark("choose from the list"))
	}
	p, err := s.pauses.End(ctx, tx, in.Order)
	out = l.holidayOf(&p)
	c.Object, c.After = "subscription/"+l.ID, out
	return out, err
}
