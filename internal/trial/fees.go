package trial

import (
	"cmp"
	"slices"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// Fees are the months in which a file's usage lies, for which everybody who has usage pays
// the offering's fees: as somebody who has had it for some time.
type Fees struct {
	from, until time.Time
	served      map[string]bool // subscriptions that the file does not activate itself
}

// FeesOf finds the months by the clock of an offering's zone, UTC where it has none. Usage that was
// exported by months of UTC reaches some hours into another one, which does not count.
func FeesOf(events []Event, o *tariff.Offering) *Fees {
	zone, err := zones.Load(o.TZData, o.Zone)
	if err != nil {
		zone = time.UTC
	}
	first, last := spanOf(events)
	month := func(at int64, by *time.Location) int {
		y, m, _ := time.Unix(at, 0).In(by).Date()
		return y*12 + int(m)
	}
	by := zone
	if month(last, time.UTC)-month(first, time.UTC) < month(last, zone)-month(first, zone) {
		by = time.UTC
	}
	begin := func(month int) time.Time { return time.Date(0, time.Month(month), 1, 0, 0, 0, 0, zone) }
	return &Fees{from: begin(month(first, by)), until: begin(month(last, by) + 1), served: map[string]bool{}}
}

// spanOf is when the first and the last of some events begin, Unix seconds.
func spanOf(events []Event) (first, last int64) {
	for i := range events {
		if at, err := instant(events[i].Start); err == nil { // of others Rate tells
			first, last = min(cmp.Or(first, at), at), max(last, at)
		}
	}
	return first, last
}

// Months names the first and the last.
func (f *Fees) Months() (first, last string) {
	return f.from.Format("2006-01"), f.until.AddDate(0, -1, 0).Format("2006-01")
}

// Standing is an offering as those have it who bought it earlier: without what is charged
// at the sale, and without promotions for the first periods or that depend on who somebody is. Fees for other
// periods than a month are due at once, so that one whose period ends later is seen.
func Standing(offerings []tariff.Offering) []tariff.Offering {
	out := slices.Clone(offerings)
	for i := range out {
		o := &out[i]
		var names []string
		for _, x := range o.OneTime {
			names = append(names, x.Name)
		}
		o.Promotions = slices.DeleteFunc(without(o.Promotions, names), func(p tariff.Promotion) bool {
			return p.Periods > 0 || slices.Contains([]tariff.PromotionKind{tariff.Trial, tariff.Loyalty, tariff.CrossSell, tariff.Birthday}, p.Kind)
		})
		o.OneTime, o.Recurring = nil, slices.Clone(o.Recurring)
		for k := range o.Recurring {
			if fee := &o.Recurring[k]; fee.Every != (tariff.Period{Unit: tariff.Month, Count: 1}) {
				fee.Due = tariff.Advance
			}
		}
	}
	return out
}

// without leaves some components out of what promotions apply to, and promotions that apply to
// nothing else.
func without(list []tariff.Promotion, components []string) (out []tariff.Promotion) {
	for _, p := range list {
		all := len(p.Applies) == 0
		p.Applies = slices.DeleteFunc(slices.Clone(p.Applies), func(name string) bool { return slices.Contains(components, name) })
		if all || len(p.Applies) > 0 {
			out = append(out, p)
		}
	}
	return out
}

// Metered is an offering with what usage alone costs those who have had it for some time,
// promotions included.
func Metered(offerings []tariff.Offering) []tariff.Offering {
	out := Standing(offerings)
	for i := range out {
		o := &out[i]
		var names []string
		for _, x := range o.Recurring {
			names = append(names, x.Name)
		}
		o.Promotions, o.Recurring, o.Usage = without(o.Promotions, names), nil, slices.Clone(o.Usage)
		for j := range o.Usage {
			o.Usage[j].MinPeriod = 0
		}
	}
	return out
}

// Activates tells whether a file of usage tells of subscriptions' lives.
func Activates(events []Event) bool {
	return slices.ContainsFunc(events, func(e Event) bool { return e.Event == eventActivate })
}

// Served has every subscription of the offerings begin with its first usage, so that
// promotions hold for it.
func Served(offerings []tariff.Offering, events []Event) []Event {
	ids := map[string]bool{}
	for i := range offerings {
		ids[offerings[i].ID] = true
	}
	first := map[string]int64{}
	for i := range events {
		e := &events[i]
		if at, err := instant(e.Start); err == nil && (first[e.Subscription] == 0 || at < first[e.Subscription]) {
			first[e.Subscription] = at
		}
	}
	out := make([]Event, 0, len(events)+len(first))
	for i := range events {
		e := events[i]
		known := ids[e.Offering] || e.Offering == "" && len(ids) == 1 // of others Rate tells
		if at := first[e.Subscription]; at != 0 && known {
			out = append(out, Event{Line: e.Line, Subscription: e.Subscription, Offering: e.Offering, Event: eventActivate, Start: time.Unix(at, 0).UTC().Format(time.RFC3339)})
			delete(first, e.Subscription)
		}
		out = append(out, e)
	}
	return out
}

// Events has every subscription begin with the first month, and go on to the end of the
// last; one that the file activates does as the file says.
func (f *Fees) Events(events []Event) []Event {
	var begin, end []Event
	own := map[string]bool{}
	for i := range events {
		own[events[i].Subscription] = own[events[i].Subscription] || events[i].Event == eventActivate
	}
	for i := range events {
		e := &events[i]
		if own[e.Subscription] {
			continue
		}
		own[e.Subscription], f.served[e.Subscription] = true, true
		x := Event{Line: e.Line, Subscription: e.Subscription, Offering: e.Offering, Event: eventActivate, Start: f.from.Format(time.RFC3339)}
		begin = append(begin, x)
		x.Event, x.Start = eventRenew, f.until.Format(time.RFC3339)
		end = append(end, x)
	}
	return slices.Concat(begin, events, end)
}

// Within leaves of fees the part that is for the months, by time: so those of a month, of 30 days and of a
// year compare.
func (f *Fees) Within(rated []Rated) []Rated {
	out := rated[:0]
	for _, r := range rated {
		from, err1 := instant(r.From)
		until, err2 := instant(r.Until)
		if end := f.until.Unix(); r.Event == ratedFee && f.served[r.Subscription] && cmp.Or(err1, err2) == nil && until > end {
			if from >= end {
				continue
			}
			part, _ := money.MulDiv(int64(r.Cost), end-from, until-from, money.Floor) // less than the whole
			r.Cost, r.CostText = money.Amount(part), money.Amount(part).String()
		}
		out = append(out, r)
	}
	return out
}
