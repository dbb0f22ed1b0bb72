// Package sample rates a service's recent usage under any plan. A forecast and a mass plan change both judge a bill by it.
package sample

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/statements/usage"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/offerings/replay"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/calendar"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/trial"
)

// DefaultMonths is the length of a sample, unless staff choose another.
const DefaultMonths = 3

// Usage is a service's usage in some whole months. Without Months, the usage is unknown.
type Usage struct {
	Months      int
	TooLarge    bool // the account has more than replay.MaxEntries
	from, until time.Time
	records     []*journal.Entry
	catalog     *timeline.Catalog
}

// Len returns the number of usage records.
func (s *Usage) Len() int { return len(s.records) }

// Midnight returns the start of an instant's day.
func Midnight(t time.Time) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, t.Location())
}

// Window is some whole months that end at a midnight.
type Window struct {
	Months int
	Until  time.Time
	Known  time.Time // later ledger entries are left out
}

// Recent returns up to some months before last midnight in which a service has existed.
func Recent(sub *accounts.Subscription, months int, now time.Time) Window {
	w := Window{Months: months, Until: Midnight(now), Known: now}
	began := Midnight(time.UnixMicro(sub.CreatedAt).In(now.Location()))
	for w.Months > 0 && calendar.AddMonths(w.Until, -w.Months).Before(began) {
		w.Months--
	}
	return w
}

// Matters reports whether usage can cost money or speed.
func Matters(o *tariff.Offering) bool {
	return slices.ContainsFunc(o.Usage, func(u tariff.Usage) bool {
		return u.Priced() || len(o.Allowances)+len(o.Switches) > 0
	})
}

// Needed reports whether a bill cannot be estimated without the service's sessions.
func Needed(o *tariff.Offering) bool {
	return slices.ContainsFunc(o.Usage, func(u tariff.Usage) bool { return u.Sessions() && (u.Priced() || o.Stops(&u)) })
}

// Read returns a service's usage in a window.
func Read(ctx context.Context, tx store.Tx, env *feature.Env, line *timeline.Line, w Window) (Usage, error) {
	if w.Months == 0 {
		return Usage{}, nil
	}
	s := Usage{Months: w.Months, from: calendar.AddMonths(w.Until, -w.Months), until: w.Until, catalog: line.Catalog}
	entries, complete, err := replay.Read(ctx, env.DB.Ledger(tx), line.Account, s.from, w.Known.Add(time.Microsecond))
	if archived := fault.Is(err, fault.Conflict); archived {
		return Usage{}, nil
	}
	if err != nil {
		return Usage{}, err
	}
	if !complete {
		return Usage{TooLarge: true}, nil
	}
	var plans []string
	for _, u := range entries {
		if u.Kind == journal.KindUsage && u.Subscription == line.ID {
			s.records, plans = append(s.records, u), append(plans, u.Usage.Offering)
		}
	}
	err = s.catalog.Read(ctx, tx, plans...)
	if fault.Is(err, fault.NotFound) { // the records of a plan that a restore has lost are not rated
		return s, nil
	}
	return s, err
}

// monthsLater moves an instant by whole months. To keep its weekday, it takes the nearest such day of that month.
func monthsLater(t time.Time, months int, keepWeekday bool) time.Time {
	later := calendar.AddMonths(t, months)
	if !keepWeekday {
		return later
	}
	days := (int(t.Weekday()-later.Weekday())+10)%7 - 3
	if later.AddDate(0, 0, days).Month() != later.Month() {
		days -= 7 * cmp.Compare(days, 0)
	}
	return later.AddDate(0, 0, days)
}

// repeated returns the sample as a plan would meter it, again and again between two instants. It leaves out the packs and
// services that the plan does not sell.
func (s *Usage) repeated(p *Plan, from, until time.Time) (list []trial.Event) {
	byWeekday := slices.ContainsFunc(p.Windows, func(w tariff.Window) bool { return len(w.Days) > 0 })
	for _, record := range s.records {
		metered := s.catalog.Version(record.Usage.Offering, record.Usage.OfferingVersion)
		if metered == nil {
			continue
		}
		used, _ := usage.EventsAs(p.Offering, metered, record)
		for _, u := range used {
			start, _ := time.Parse(time.RFC3339, u.Start) // EventsAs wrote both
			end, _ := time.Parse(time.RFC3339, cmp.Or(u.End, u.Start))
			if start.Before(s.from) || !start.Before(s.until) {
				continue
			}
			for n := s.Months; ; n += s.Months {
				at := monthsLater(start.In(p.Location), n, byWeekday)
				if !at.Before(until) {
					break
				}
				if !at.Before(from) {
					event := replay.Event(&u)
					event.Session = fmt.Sprint(u.Session, " ", n)
					event.Start, event.End = replay.Stamp(at), replay.Stamp(at.Add(end.Sub(start)))
					if slices.ContainsFunc(p.Usage, func(c tariff.Usage) bool { return c.Name == u.Usage && p.Stops(&c) }) {
						event.Event = "debit-max"
					}
					list = append(list, event)
				}
			}
		}
	}
	slices.SortStableFunc(list, func(a, b trial.Event) int { return cmp.Compare(a.Start, b.Start) })
	return list
}

// Speed makes the absence of a limit compare as the highest.
func Speed(bitsPerSecond int64) int64 { return cmp.Or(bitsPerSecond, 1<<62) }

// Rate returns the usage charges of a service that gets a plan at an instant, and the lowest download speed that this
// usage leaves it. The speed is 0 if the service would stop.
func (s *Usage) Rate(p *Plan, subscriber replay.Subscriber, until time.Time) (rows []projection.Unbilled, lowest int64, _ error) {
	if lowest = Speed(p.Profile.DownBps); !Matters(p.Offering) {
		return nil, lowest, nil
	}
	t, used := p.trial.Fresh(), s.repeated(p, subscriber.Start, until)
	for step := range replay.Run(t, []replay.Subscriber{subscriber}, used, until) {
		if step.Err != nil {
			return nil, 0, step.Err
		}
		for i := range step.Results {
			if r := &step.Results[i]; r.Event != "fee" && r.Event != "one-time" {
				rows, lowest = append(rows, invoices.RatedCharges(t, p.Offering, p.Location, r)...), min(lowest, p.speedAfter(r))
			}
		}
	}
	return rows, lowest, nil
}

func (p *Plan) speedAfter(r *trial.Rated) int64 {
	profile := &p.Profile
	if i := slices.IndexFunc(p.Profiles, func(n tariff.NamedProfile) bool { return n.Name == r.Profile }); i >= 0 {
		profile = &p.Profiles[i].Profile
	}
	if r.Stopped() || profile.Garden != "" {
		return 0
	}
	_, down := profile.SpeedsOver(&p.Profile)
	return Speed(down)
}

// Monthly is Rate for an average month after the subscriber's start. It returns one charge for each component.
func (s *Usage) Monthly(p *Plan, subscriber replay.Subscriber) (list []contract.Charge, lowest int64, _ error) {
	months := max(s.Months, 1)
	subscriber.Start = NextMonth(subscriber.Start.In(p.Location))
	used, lowest, err := s.Rate(p, subscriber, subscriber.Start.AddDate(0, months, 0))
	if err != nil {
		return nil, 0, err
	}
	sums := map[string]money.Amount{}
	for i := range used {
		sums[used[i].Component] += used[i].Amount
	}
	for _, name := range slices.Sorted(maps.Keys(sums)) {
		list = append(list, contract.Charge{Component: name, Amount: sums[name] / money.Amount(months)})
	}
	return list, lowest, nil
}

// NextMonth returns the start of the calendar month after an instant.
func NextMonth(at time.Time) time.Time { return Midnight(at).AddDate(0, 1, 1-at.Day()) }

// Rates reports whether one service's sample can price a plan. alone says that its account has no other service.
func Rates(o *tariff.Offering, alone bool) bool {
	shared := slices.ContainsFunc(o.Allowances, func(a tariff.Allowance) bool { return a.Shared != nil })
	return o.Burst() == nil && (alone || !shared)
}
