package whatif

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	"meridian/central/core/accounts"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/trial"
)

// Story is what is priced: some subscribers get the plan, use it, and pay all that falls due up to an instant.
type Story struct {
	Subscribers []Subscriber
	Used        iter.Seq[Use] // in order of time
	Last        time.Time
}

// Subscriber is a service with the facts that a plan's promotions ask for.
type Subscriber struct {
	ID, Account, Birthday string
	Promotion             string    // that was sold with its first offering
	Since                 int64     // the start of tenure in Unix seconds, or 0
	Holds                 []string  // the account's other offerings
	Start                 time.Time // when it gets its first offering

	Former  string // its first offering, if that is not the plan
	Changes time.Time
}

// Existing returns a service that gets the plan at an instant.
func Existing(sub *accounts.Subscription, start time.Time, holds []string) Subscriber {
	since := cmp.Or(sub.Since, time.UnixMicro(sub.CreatedAt).Unix())
	return Subscriber{ID: sub.ID, Account: sub.Account, Birthday: sub.Birthday, Since: since, Holds: holds, Start: start}
}

// Use is some usage of one component. Only Component, Start and Quantity are required.
type Use struct {
	Subscription, Component, Session    string
	Start, End                          time.Time
	Quantity, Destination, Zone, Weight string // as in a usage file
	WarmUp                              bool   // it only uses up allowances; its Charge says so too
}

// Kinds of charges. Usage has none.
const (
	Fee     = "fee"
	OneTime = "one-time"
	Credit  = "credit"
	Minimum = "minimum"
)

// Charge is what some usage costs, or something that falls due.
type Charge struct {
	Kind, Subscription, Component string
	Plan                          *tariff.Offering // the version that has priced it
	At                            time.Time
	From, Until                   time.Time    // the period of a fee or a minimum
	Net, Discount                 money.Amount // what the subscriber's own money pays, and what promotions have taken off
	Rated                         money.Amount // as in a usage record: with what an allowance of money has paid
	WarmUp                        bool

	Stopped bool  // not all of the usage was served, or the subscriber is now in a walled garden
	Speed   int64 // for downloads after the usage; see Speed
}

// Speed makes the absence of a limit compare as the highest.
func Speed(bitsPerSecond int64) int64 { return cmp.Or(bitsPerSecond, 1<<62) }

// Price yields a story's charges. Where the plan cannot price something, it yields an error with a charge that names
// the subscription and the component, and continues.
func (p *Plan) Price(s Story) iter.Seq2[Charge, error] {
	return func(yield func(Charge, error) bool) {
		t := p.trial.Fresh()
		for e, warmUp := range p.events(&s) {
			results, err := t.Rate(p.ID, []trial.Event{e}, "")
			if err != nil && !yield(Charge{Subscription: e.Subscription, Component: e.Usage, WarmUp: warmUp}, err) {
				return
			}
			for i := range results {
				if !yield(p.charge(&results[i], warmUp), nil) {
					return
				}
			}
		}
	}
}

// upToTheLimit is the kind of event for free usage that ends with its allowance.
const upToTheLimit = "debit-max"

// events yields a story as the rows of a usage file, each with its Use.WarmUp.
func (p *Plan) events(s *Story) iter.Seq2[trial.Event, bool] {
	kinds := map[string]string{}
	for i := range p.Usage {
		if u := &p.Usage[i]; p.Stops(u) {
			kinds[u.Name] = upToTheLimit
		}
	}
	return func(yield func(trial.Event, bool) bool) {
		for i := range s.Subscribers {
			for _, e := range s.Subscribers[i].joining(p.ID) {
				if !yield(e, false) {
					return
				}
			}
		}
		for u := range s.Used {
			e := trial.Event{
				Event: kinds[u.Component], Subscription: u.Subscription, Usage: u.Component, Session: u.Session,
				Start: stamp(u.Start), End: stamp(u.End), Quantity: u.Quantity,
				Destination: u.Destination, Zone: u.Zone, Weight: u.Weight,
			}
			if !yield(e, u.WarmUp) {
				return
			}
		}
		for i := range s.Subscribers {
			if !yield(trial.Event{Event: "renew", Subscription: s.Subscribers[i].ID, Start: stamp(s.Last)}, false) {
				return
			}
		}
	}
}

func (s *Subscriber) joining(plan string) []trial.Event {
	first := trial.Event{
		Event: "activate", Subscription: s.ID, Account: s.Account, Offering: cmp.Or(s.Former, plan),
		Start: stamp(s.Start), Holds: strings.Join(s.Holds, " "), Promotion: s.Promotion,
	}
	if s.Since != 0 {
		first.Since = stamp(time.Unix(s.Since, 0))
	}
	if s.Birthday != "" {
		first.Born = "2000-" + s.Birthday // a leap year
	}
	if s.Former == "" {
		return []trial.Event{first}
	}
	return []trial.Event{first, {Event: "change", Subscription: s.ID, Offering: plan, Start: stamp(s.Changes)}}
}

func (p *Plan) charge(r *trial.Rated, warmUp bool) Charge {
	profile := &p.Profile
	if i := slices.IndexFunc(p.Profiles, func(n tariff.NamedProfile) bool { return n.Name == r.Profile }); i >= 0 {
		profile = &p.Profiles[i].Profile
	}
	_, down := profile.SpeedsOver(&p.Profile)
	c := Charge{
		Subscription: r.Subscription, Component: r.Usage, Plan: p.trial.VersionOf(r), Rated: r.Cost, Speed: Speed(down),
		At: instant(r.Start).In(p.Location), From: instant(r.From), Until: instant(r.Until),
	}
	for _, off := range r.Promotions {
		if amount, err := money.Parse(off.Amount); err == nil && r.Event != Credit {
			c.Discount += amount
		}
	}
	if r.Event != "" && r.Event != upToTheLimit {
		c.Kind, c.Net = r.Event, r.Cost
		return c
	}
	for _, paid := range r.Payments {
		if paid.Balance == tariff.MoneyBalance {
			c.Net += money.Amount(paid.Counts)
		}
	}
	c.WarmUp = warmUp
	c.Stopped = r.Barred != "" || r.Overrun != "" || r.Paid != "" && r.Paid != r.Quantity || profile.Garden != ""
	return c
}

func stamp(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339)
}

// instant reads a time that the program has written. It is zero for an empty text.
func instant(text string) (t time.Time) {
	if text != "" {
		t, _ = time.Parse(time.RFC3339, text)
	}
	return t
}
