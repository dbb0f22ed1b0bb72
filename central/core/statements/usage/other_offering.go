package usage

import (
	"cmp"
	"fmt"
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// Events returns a usage record as the events of an export. rated is the version that priced it.
func Events(rated *tariff.Offering, e *journal.Entry) []Event {
	return new(Query).events(rated, e)
}

// EventsAs returns a usage record as the events that another offering would rate: a session by that offering's own
// meters, whatever their names and units, and a sale by its component of the same name or else of the same unit. The
// events have no charge. ok is false if the offering lacks the service or does not sell the item.
func EventsAs(other, rated *tariff.Offering, e *journal.Entry) (events []Event, ok bool) {
	if e.Session.NAS == journal.SoldNAS {
		return salesAs(other, rated, e)
	}
	u, service := new(*e.Usage), cmp.Or(e.Usage.Service, rated.Service)
	if len(other.Windows) == 0 && !u.Daily() { // the time of each request does not matter, and there may be many
		u.Timeline = nil
	}
	row := Event{Subscription: e.Subscription, Offering: other.ID, Session: fmt.Sprintf("%s#%d", e.Session, rated.Version), Destination: u.CalledStation}
	for i := range other.Usage {
		c := &other.Usage[i]
		if !other.MetersFor(c, service) {
			continue
		}
		var part *journal.UsagePart
		k := slices.IndexFunc(u.Parts, func(p journal.UsagePart) bool { return p.Component == c.Name })
		if row.Zone = ""; k >= 0 && slices.ContainsFunc(rated.Usage, sameMeter(c)) {
			if part = &u.Parts[k]; row.Destination == "" {
				row.Zone, _ = tariff.BaseZone(part.Zone)
			}
		}
		events = append(events, row.each(c, replay.Reported(u, part, c.Unit), 0)...)
	}
	return events, service == other.Service || slices.Contains(other.Services, service)
}

func salesAs(other, rated *tariff.Offering, e *journal.Entry) ([]Event, bool) {
	events := Events(rated, e)
	for i := range events {
		x := &events[i]
		k := slices.IndexFunc(rated.Usage, func(c tariff.Usage) bool { return c.Name == x.Usage })
		if k < 0 {
			return nil, false
		}
		sold := &rated.Usage[k]
		if k = slices.IndexFunc(other.Usage, sameMeter(sold)); k < 0 {
			k = slices.IndexFunc(other.Usage, func(c tariff.Usage) bool {
				return c.Unit == sold.Unit && c.Of(other) == sold.Of(rated) && !other.Aside(c.Name)
			})
		}
		if k < 0 {
			return nil, false
		}
		x.Offering, x.Usage, x.Charged = other.ID, other.Usage[k].Name, ""
	}
	return events, true
}

func sameMeter(a *tariff.Usage) func(tariff.Usage) bool {
	return func(b tariff.Usage) bool { return a.Name == b.Name && a.Unit == b.Unit }
}
