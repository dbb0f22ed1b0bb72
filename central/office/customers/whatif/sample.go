package whatif

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/statements/usage"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/calendar"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// DefaultMonths is the length of a sample, unless staff choose another.
const DefaultMonths = 3

// Sample is a service's usage in some whole months. Without Months, the usage is unknown.
type Sample struct {
	Months      int
	TooLarge    bool // the account has more than MaxEntries
	from, until time.Time
	records     []*journal.Entry
	catalog     *timeline.Catalog
}

// Len returns the number of usage records.
func (s *Sample) Len() int { return len(s.records) }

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
func Read(ctx context.Context, tx store.Tx, env *feature.Env, line *timeline.Line, w Window) (Sample, error) {
	if w.Months == 0 {
		return Sample{}, nil
	}
	s := Sample{Months: w.Months, from: calendar.AddMonths(w.Until, -w.Months), until: w.Until, catalog: line.Catalog}
	entries, complete, err := Entries(ctx, env.DB.Ledger(tx), line.Account, s.from, w.Known.Add(time.Microsecond))
	if archived := fault.Is(err, fault.Conflict); archived {
		return Sample{}, nil
	}
	if err != nil {
		return Sample{}, err
	}
	if !complete {
		return Sample{TooLarge: true}, nil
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
func (s *Sample) repeated(p *Plan, from, until time.Time) (list []Use) {
	byWeekday := slices.ContainsFunc(p.Windows, func(w tariff.Window) bool { return len(w.Days) > 0 })
	for _, record := range s.records {
		metered := s.catalog.Version(record.Usage.Offering, record.Usage.OfferingVersion)
		if metered == nil {
			continue
		}
		used, _ := usage.EventsAs(p.Offering, metered, record)
		for _, u := range Recorded(used) {
			if u.Start.Before(s.from) || !u.Start.Before(s.until) {
				continue
			}
			for n := s.Months; ; n += s.Months {
				at := monthsLater(u.Start.In(p.Location), n, byWeekday)
				if !at.Before(until) {
					break
				}
				if !at.Before(from) {
					list = append(list, u.Again(at, n))
				}
			}
		}
	}
	slices.SortStableFunc(list, func(a, b Use) int { return a.Start.Compare(b.Start) })
	return list
}

// Rate returns the usage charges of a service that gets a plan at an instant, and the lowest download speed that this
// usage leaves it. The speed is 0 if the service would stop.
func (s *Sample) Rate(p *Plan, subscriber Subscriber, until time.Time) (list []Charge, lowest int64, _ error) {
	lowest = Speed(p.Profile.DownBps)
	if !Matters(p.Offering) {
		return nil, lowest, nil
	}
	used := slices.Values(s.repeated(p, subscriber.Start, until))
	for c, err := range p.Price(Story{Subscribers: []Subscriber{subscriber}, Used: used, Last: until}) {
		if err != nil {
			return nil, 0, err
		}
		if c.Kind == Fee || c.Kind == OneTime {
			continue
		}
		lowest = min(lowest, c.Speed)
		if c.Stopped {
			lowest = 0
		}
		if c.Net != 0 || c.Discount != 0 {
			list = append(list, c)
		}
	}
	return list, lowest, nil
}

// Monthly is Rate for an average month after the subscriber's start. It returns one charge for each component.
func (s *Sample) Monthly(p *Plan, subscriber Subscriber) (list []contract.Charge, lowest int64, _ error) {
	months := max(s.Months, 1)
	subscriber.Start = NextMonth(subscriber.Start.In(p.Location))
	used, lowest, err := s.Rate(p, subscriber, subscriber.Start.AddDate(0, months, 0))
	if err != nil {
		return nil, 0, err
	}
	sums := map[string]money.Amount{}
	for i := range used {
		sums[used[i].Component] += used[i].Net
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
