package rerating

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/replay"
)

// CountedTx is how far subscriptions have come with what they count by period, by the newest
// records that the centre has: by subscription. A record whose slices do not come out again is
// left out.
func (s *Service) CountedTx(ctx context.Context, tx store.Tx, subscriptions []string) (map[string][]feed.Counted, error) {
	entries, err := s.Ledger(tx).CountedOf(ctx, subscriptions)
	if err != nil {
		return nil, fmt.Errorf("read what %d subscriptions counted: %w", len(subscriptions), err)
	}
	out, versions := map[string][]feed.Counted{}, map[[32]byte]*replay.Version{}
	for _, rec := range Collect(entries) {
		e, u := rec.Entry, rec.Entry.Usage
		if e.Kind != journal.KindUsage || !changesCount(e) {
			continue
		}
		v, known := versions[u.TariffHash]
		if !known {
			if v, err = s.ratedBy(ctx, tx, u); err != nil {
				return nil, err
			}
			versions[u.TariffHash] = v
		}
		if v == nil {
			continue
		}
		r, exact, err := afterRecord(v, &rec)
		if err != nil && !errors.Is(err, replay.ErrRecord) {
			return nil, err
		}
		for i := range u.Parts {
			if p := &u.Parts[i]; p.Period != 0 {
				list := slices.DeleteFunc(out[e.Subscription], func(c feed.Counted) bool { return c.Offering == u.Offering && c.Component == p.Component })
				if exact {
					at := r.Parts[i].After
					c := feed.Counted{Offering: u.Offering, Version: u.OfferingVersion, Component: p.Component, From: p.Period, Tally: at.Tally}
					for _, d := range at.Draws {
						c.Draws = append(c.Draws, journal.Draw(d))
					}
					list = append(list, c)
				}
				out[e.Subscription] = list
			}
		}
	}
	return out, nil
}

// ratedBy is the version that a record names, nil where the catalog has other content for it.
func (s *Service) ratedBy(ctx context.Context, tx store.Tx, u *journal.UsageRecord) (*replay.Version, error) {
	var c fault.Collector
	o, err := s.version(ctx, tx, &c, "version", u.Offering, u.OfferingVersion)
	if err != nil || o == nil {
		return nil, err
	}
	v, err := replay.NewVersion(o)
	if err != nil || v.Hash() != u.TariffHash {
		return nil, nil
	}
	return v, nil
}

// changesCount reports whether a usage record changes something that is counted by period.
func changesCount(e *journal.Entry) bool {
	if e.Undoes() {
		return e.Returned() > 0
	}
	return slices.ContainsFunc(e.Usage.Parts, func(p journal.UsagePart) bool { return p.Period != 0 })
}

// afterRecord returns where a usage record leaves its parts, and whether that is certain.
func afterRecord(v *replay.Version, rec *Record) (replay.Result, bool, error) {
	if rec.Entry.Undoes() {
		r, exact := v.Refund(rec.Entry)
		return r, exact, nil
	}
	return v.Record(rec.Entry.Session.Start, rec.Entry.Usage, rec.Paid)
}
