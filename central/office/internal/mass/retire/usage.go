package retire

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/fault"
	"meridian/central/office/calendar"
	"meridian/central/office/internal/charges"
	"meridian/central/office/internal/offerings/replay"
	"meridian/central/office/projection"
	"meridian/central/store"
	"meridian/central/usage"
	"meridian/internal/journal"
	"meridian/internal/tariff"
	"meridian/internal/trial"
)

// sample is a service's usage in some whole months up to last midnight. Without months, the usage is unknown.
type sample struct {
	months      int
	from, until time.Time
	records     []*journal.Entry
}

// usageMatters reports whether usage can cost money or speed.
func usageMatters(o *tariff.Offering) bool {
	return slices.ContainsFunc(o.Usage, func(u tariff.Usage) bool {
		return u.Priced() || len(o.Allowances)+len(o.Switches) > 0
	})
}

// needsUsage reports whether a bill cannot be estimated without the service's sessions.
func needsUsage(o *tariff.Offering) bool {
	return slices.ContainsFunc(o.Usage, func(u tariff.Usage) bool { return u.Sessions() && (u.Priced() || o.Stops(&u)) })
}

func (e *engine) loadSample(ctx context.Context, tx store.Tx, x *subject) error {
	zone := x.Move.At.Location()
	s := sample{months: e.Months, until: midnight(e.now.In(zone))}
	began := midnight(time.UnixMicro(x.sub.CreatedAt).In(zone))
	for s.months > 0 && calendar.AddMonths(s.until, -s.months).Before(began) {
		s.months--
	}
	if s.months == 0 || !e.metered || e.tooLarge[x.Account] {
		return nil
	}
	s.from = calendar.AddMonths(s.until, -s.months)
	entries, complete, err := replay.Read(ctx, e.DB.Ledger(tx), x.Account, s.from, e.now.Add(time.Microsecond))
	if archived := fault.Is(err, fault.Conflict); archived {
		return nil
	}
	if err != nil {
		return err
	}
	if !complete {
		e.tooLarge[x.Account] = true
		return nil
	}
	for _, u := range entries {
		if u.Kind == journal.KindUsage && u.Subscription == x.Subscription {
			s.records = append(s.records, u)
		}
	}
	x.sample = s
	return nil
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
func (e *engine) repeated(s *sample, p *plan, from, until time.Time) (list []trial.Event) {
	byWeekday := slices.ContainsFunc(p.Windows, func(w tariff.Window) bool { return len(w.Days) > 0 })
	for _, record := range s.records {
		versions := e.catalog[record.Usage.Offering].Versions
		if int(record.Usage.OfferingVersion-1) >= len(versions) {
			continue
		}
		used, _ := usage.EventsAs(p.Offering, &versions[record.Usage.OfferingVersion-1], record)
		for _, u := range used {
			start, _ := time.Parse(time.RFC3339, u.Start) // EventsAs wrote both
			end, _ := time.Parse(time.RFC3339, cmp.Or(u.End, u.Start))
			if start.Before(s.from) || !start.Before(s.until) {
				continue
			}
			for n := s.months; ; n += s.months {
				at := monthsLater(start.In(p.zone), n, byWeekday)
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

// speed makes the absence of a limit compare as the highest.
func speed(bitsPerSecond int64) int64 { return cmp.Or(bitsPerSecond, 1<<62) }

// rateUsage returns the usage charges of a service that gets a plan at an instant, and the lowest download speed that this
// usage leaves it. The speed is 0 if the service would stop.
func (e *engine) rateUsage(
	x *subject, p *plan, promotion string, from, until time.Time,
) (rows []projection.Unbilled, lowest int64, _ error) {
	if lowest = speed(p.Profile.DownBps); !usageMatters(p.Offering) {
		return nil, lowest, nil
	}
	subscriber := replay.Subscriber{ID: x.Subscription, Start: from, Since: x.since(), Promotion: promotion, Holds: x.holds()}
	t, used := p.trial.Fresh(), e.repeated(&x.sample, p, from, until)
	for step := range replay.Run(t, []replay.Subscriber{subscriber}, used, until) {
		if step.Err != nil {
			return nil, 0, step.Err
		}
		for i := range step.Results {
			if r := &step.Results[i]; r.Event != "fee" && r.Event != "one-time" {
				rows, lowest = append(rows, charges.Of(t, p.Offering, p.zone, r)...), min(lowest, p.speedAfter(r))
			}
		}
	}
	return rows, lowest, nil
}

func (p *plan) speedAfter(r *trial.Rated) int64 {
	profile := &p.Profile
	if i := slices.IndexFunc(p.Profiles, func(n tariff.NamedProfile) bool { return n.Name == r.Profile }); i >= 0 {
		profile = &p.Profiles[i].Profile
	}
	if r.Stopped() || profile.Garden != "" {
		return 0
	}
	return speed(profile.DownBps)
}
