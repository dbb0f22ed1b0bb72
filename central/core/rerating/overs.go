package rerating

import (
	"context"
	"errors"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/replay"
)

// place names a record of a session.
type place struct {
	session journal.SessionKey
	number  uint32
}

// overs finds where other versions of the offering have left the sessions that went on by
// the one at hand.
func (s *Service) overs(ctx context.Context, tx store.Tx, x *run, records []Record) error {
	if x.change == nil {
		return nil
	}
	wanted := map[place]bool{}
	for i := range records {
		if u := records[i].Entry.Usage; x.rated(records[i].Entry) && u.Number > 1 {
			wanted[place{records[i].Entry.Session, u.Number - 1}] = true
		}
	}
	for i := range records {
		e := records[i].Entry
		if !wanted[place{e.Session, e.Usage.Number}] || e.Usage.Offering != x.Offering || x.rated(e) {
			continue
		}
		if err := s.over(ctx, tx, x, &records[i]); err != nil {
			return err
		}
	}
	return nil
}

// rated tells whether an entry is a record by the version at hand.
func (x *run) rated(e *journal.Entry) bool {
	return e.Kind == journal.KindUsage && e.Usage.Offering == x.Offering && e.Usage.OfferingVersion == x.Version
}

// other is another version of the offering, or nil when it cannot price records.
func (s *Service) other(ctx context.Context, tx store.Tx, x *run, version uint32) (*replay.Version, error) {
	if v, known := x.others[version]; known {
		return v, nil
	}
	var c fault.Collector
	o, err := s.version(ctx, tx, &c, "version", x.Offering, version)
	if err != nil {
		return nil, err
	}
	x.others[version] = nil
	if o != nil {
		if v, err := replay.NewVersion(o); err == nil {
			x.others[version] = v
		}
	}
	return x.others[version], nil
}

// plain prices a record without parts. Where a third version had begun its session, it
// goes on from there.
func (x *run) plain(rec *Record) (Priced, error) {
	u, start := rec.Entry.Usage, rec.Entry.Session.Start
	if x.change != nil && x.new.meter >= 0 && x.old.meter >= 0 && x.new.odd == "" && !x.new.zoned && !x.new.aside(u) {
		cost, known, err := x.change.Plain(rec.Entry.Session, u)
		if known || err != nil {
			return Priced{Amount: cost}, err
		}
		if !x.new.plan.ByPosition(x.new.meter) && !x.old.alone(start, u.Before) {
			rec.Odd = "its session began under another version, and the last record of that version is unavailable"
		} else {
			x.change.Passed(rec.Entry.Session, u)
		}
	}
	return x.new.PriceAfter(x.old, start, u)
}

// zoneOf is the corrected version's zone, as it prices the session's service, of a session's
// usage, by its last record; 0 where it does not price by destination.
func (x *run) zoneOf(by *Version, last *journal.UsageRecord) (int, error) {
	if !by.zoned {
		return 0, nil
	}
	if x.change == nil {
		return 0, errors.New(x.oddParts)
	}
	meter := by.plan.Name(by.meter)
	for i := range last.Parts {
		if last.Parts[i].Component == meter {
			return x.change.ZoneOf(&last.Parts[i], last.CalledStation)
		}
	}
	return 0, errors.New(byDestination)
}
