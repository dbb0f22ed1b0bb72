package outages

import (
	"cmp"
	"context"
	"strings"
	"time"
	"unicode"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/support/outages/impact"
	"meridian/internal/pure/region/uptime"
)

// Announcement describes an outage.
type Announcement struct {
	Title      string   `doc:"For staff. Customers do not see it." json:"title" maxLength:"200"`
	Regions    []string `doc:"Give these, or all_regions. A NAS, a tag or customers need neither." json:"regions,omitempty"`
	AllRegions bool     `json:"all_regions,omitempty"`
	Notice
	ExpectedAt *time.Time `doc:"When it should be over." json:"expected_at,omitempty"`

	StartedAt *time.Time          `doc:"The default is now. A later time makes it planned work." json:"started_at,omitempty"`
	Scope     *impact.OutageScope `doc:"An update without it keeps the scope." form:"-" json:"scope,omitempty"`
	Customers []string            `doc:"Logins, account numbers or ids of customers." json:"customers,omitempty" maxItems:"10000"`
	Notify    *bool               `doc:"Send the text. The default is true for a new outage, and false for an update." json:"notify,omitempty"`
}

func checkText(faults *fault.Collector, field string, text *string, required bool) {
	*text = strings.TrimSpace(strings.ReplaceAll(*text, "\r\n", "\n"))
	faults.Need(*text != "" || !required, field, "", "this field is required", "fill it in")
	faults.Need(!strings.ContainsFunc(*text, func(r rune) bool {
		return unicode.IsControl(r) && r != '\n' && r != '\t'
	}), field, "", "the text has a control character", "type it again")
}

func (n *Notice) check() error {
	var faults fault.Collector
	checkText(&faults, "text", &n.Text, true)
	checkText(&faults, "text_en", &n.TextEN, false)
	checkText(&faults, "text_ru", &n.TextRU, false)
	checkText(&faults, "text_ar", &n.TextAR, false)
	return faults.Err()
}

// setTimes takes the start and the expected end. Work is planned only if customers learn of it before its start.
func (o *Outage) setTimes(faults *fault.Collector, in *Announcement, now time.Time) {
	ahead := len(o.History) == 0 || o.StartedAt.After(now)
	if at := in.StartedAt; at != nil && !at.Equal(o.StartedAt) {
		faults.Need(at.After(now.AddDate(0, 0, -uptime.MaxPastDays)), "started_at", "",
			"the time is more than 30 days ago", "correct it or leave it empty")
		faults.Need(ahead || !at.After(now), "started_at", "", "the outage has already begun", "announce a new outage")
		o.StartedAt = *at
	}
	if len(o.History) == 0 && o.StartedAt.After(now) && o.StartedAt.Sub(now) < clockSlack {
		o.StartedAt = now
	}
	o.ExpectedAt = in.ExpectedAt
	faults.Need(in.ExpectedAt == nil || in.ExpectedAt.After(now) && in.ExpectedAt.Before(now.AddDate(1, 0, 0)),
		"expected_at", "",
		"the time has passed, or is more than a year away", "correct it or leave it empty")
	if o.StartedAt.After(now) {
		o.PlannedUntil = in.ExpectedAt
		faults.Need(in.ExpectedAt != nil && in.ExpectedAt.After(o.StartedAt), "expected_at", "",
			"planned work needs an end after its start", "fill it in")
	} else if ahead {
		o.PlannedUntil = nil
	}
}

// clockSlack is how far a user's clock may be ahead.
const clockSlack = time.Minute

func (s *service) apply(
	ctx context.Context, tx store.Tx, c *api.Call, o Outage, in Announcement, kind string,
) (Outage, error) {
	now, was := s.Now(), o
	var faults fault.Collector
	checkText(&faults, "title", &in.Title, true)
	faults.Add(in.check())
	o.setTimes(&faults, &in, now)
	if err := faults.Err(); err != nil {
		return o, err
	}
	listed, err := s.setScope(ctx, tx, c.User, &o, &in)
	if err != nil {
		return o, err
	}
	tell := kind == "announced"
	o.Title, o.Notice, o.UpdatedAt = in.Title, in.Notice, now
	o.History = append(o.History, Step{At: now, Kind: kind, Author: c.User.Login, Text: in.Text})
	if err := s.publish(ctx, tx, &o, change{was: was.Regions, listed: listed, tell: *cmp.Or(in.Notify, &tell)}); err != nil {
		return o, err
	}
	return respond(ctx, tx, c, o)
}

func errBeyondRegions(field string) error {
	return fault.New(fault.Forbidden, field, "", "the outage reaches beyond your regions",
		"ask a colleague who works in all of them")
}

func errLongHistory() error {
	return fault.New(fault.Conflict, "", "", "the outage has too many updates", "announce a new outage")
}

func (s *service) announce(ctx context.Context, tx store.Tx, c *api.Call, in Announcement) (Outage, error) {
	return s.apply(ctx, tx, c, Outage{ID: s.NewID(), Banner: Banner{StartedAt: s.Now()}}, in, "announced")
}

// changeable loads an outage whose banner the user may change.
func changeable(ctx context.Context, tx store.Tx, user access.Principal, id string) (Outage, error) {
	o, err := load(ctx, tx, user, id)
	switch {
	case err != nil:
		return o, err
	case !covers(user, o.Regions):
		return o, errBeyondRegions("id")
	case o.ResolvedAt != nil:
		return o, fault.New(fault.Conflict, "id", id, "the outage is already resolved", "announce a new outage")
	}
	return o, nil
}

type update struct {
	ID string `json:"-" path:"id"`
	Announcement
}

func (s *service) update(ctx context.Context, tx store.Tx, c *api.Call, in update) (Outage, error) {
	o, err := changeable(ctx, tx, c.User, in.ID)
	if err != nil {
		return o, err
	}
	if len(o.History) >= MaxUpdates {
		return o, errLongHistory()
	}
	return s.apply(ctx, tx, c, o, in.Announcement, "updated")
}

type resolution struct {
	Answer
	EndedAt *time.Time `doc:"When the service was restored. The default is now." json:"ended_at,omitempty"`
}

// end sets the end. Planned work that is resolved before its start is cancelled.
func (o *Outage) end(at *time.Time, now time.Time) error {
	o.UpdatedAt, o.ResolvedAt, o.ExpectedAt = now, &now, nil
	switch {
	case at == nil:
	case at.Before(o.StartedAt) || at.After(now.Add(clockSlack)):
		return fault.Bad("ended_at", "", "the time is before the start, or in the future", "correct it or leave it empty")
	case at.Before(now):
		o.ResolvedAt = at
	}
	return nil
}

func (s *service) resolve(ctx context.Context, tx store.Tx, c *api.Call, in resolution) (Outage, error) {
	o, err := changeable(ctx, tx, c.User, in.ID)
	if err != nil {
		return o, err
	}
	if err := in.check(); err != nil {
		return o, err
	}
	if err := o.end(in.EndedAt, s.Now()); err != nil {
		return o, err
	}
	o.Notice = in.Notice
	o.History = append(o.History, Step{At: o.UpdatedAt, Kind: "resolved", Author: c.User.Login, Text: in.Text})
	if in.CloseTickets {
		if _, err := s.enqueueAnswer(ctx, tx, c.User, &o, in.Answer); err != nil {
			return o, err
		}
	}
	if err := s.publish(ctx, tx, &o, change{was: o.Regions, tell: true}); err != nil {
		return o, err
	}
	return respond(ctx, tx, c, o)
}

// outageCorrection changes a resolved outage. What it leaves out stays.
type outageCorrection struct {
	ID        string              `json:"-" path:"id"`
	Scope     *impact.OutageScope `form:"-" json:"scope,omitempty"`
	Customers []string            `json:"customers,omitempty" maxItems:"10000"`
	StartedAt *time.Time          `json:"started_at,omitempty"`
	EndedAt   *time.Time          `json:"ended_at,omitempty"`
}

func (s *service) correct(ctx context.Context, tx store.Tx, c *api.Call, in outageCorrection) (Outage, error) {
	o, err := load(ctx, tx, c.User, in.ID)
	switch {
	case err != nil:
		return o, err
	case !covers(c.User, o.Regions):
		return o, errBeyondRegions("id")
	case o.ResolvedAt == nil:
		return o, fault.New(fault.Conflict, "id", o.ID, "the outage is not resolved", "post an update instead")
	case len(o.History) >= 2*MaxUpdates:
		return o, errLongHistory()
	}
	terms := Announcement{Regions: o.Regions, AllRegions: len(o.Regions) == 0,
		Scope: in.Scope, Customers: in.Customers, StartedAt: in.StartedAt}
	var faults fault.Collector
	o.setTimes(&faults, &terms, s.Now())
	faults.Add(o.end(cmp.Or(in.EndedAt, o.ResolvedAt), s.Now()))
	if err := faults.Err(); err != nil {
		return o, err
	}
	listed, err := s.setScope(ctx, tx, c.User, &o, &terms)
	if err != nil {
		return o, err
	}
	if err := impact.Forget(ctx, tx, o.ID); err != nil {
		return o, err
	}
	o.History = append(o.History, Step{At: o.UpdatedAt, Kind: "corrected", Author: c.User.Login})
	if err := s.publish(ctx, tx, &o, change{listed: listed}); err != nil {
		return o, err
	}
	return respond(ctx, tx, c, o)
}
