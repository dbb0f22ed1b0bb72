// Package rerating prices usage a second time at the centre, by the version that
// priced it or by a corrected one, from nothing but usage records.
//
// It owns the arithmetic of a correction and what became of it. It never changes
// an entry: what an edge wrote stays, a correction names it.
package rerating

import (
	"cmp"
	"fmt"
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// ErrRecord is wrapped by every reason why a record cannot be priced again.
var ErrRecord = replay.ErrRecord

// Version is an offering version made ready for pricing records.
type Version struct {
	*tariff.Offering
	plan  *rating.Plan
	parts *replay.Version
	meter int // component that meters sessions, −1 = usage is free
	hash  [32]byte
	odd   string // why no record follows from its quantity by this version, "" = it may
	zoned bool   // it prices by destination
	falls bool   // it prices all usage of a session by the tier that it reaches
}

// unit is what the version meters sessions in, "" when usage is free.
func (v *Version) unit() tariff.Unit {
	if v.meter < 0 {
		return ""
	}
	return v.plan.Unit(v.meter)
}

// windowed tells whether some price of sessions holds in a window.
func (v *Version) windowed() bool {
	return slices.ContainsFunc(v.Usage, func(u tariff.Usage) bool {
		return u.Sessions() && slices.ContainsFunc(u.Rates, func(r tariff.Rate) bool { return r.Window != "" })
	})
}

// NewVersion compiles a published version; replay.NewVersionBy says for what it needs
// tables.
func NewVersion(o *tariff.Offering, tables map[string]*rating.Prefixes) (*Version, error) {
	parts, err := replay.NewVersionBy(o, tables)
	if err != nil {
		return nil, err
	}
	return (&Version{Offering: o, parts: parts, plan: parts.Plan, hash: parts.Hash()}).of(o.Service), nil
}

// of is the version as it prices the sessions of one service of its package.
func (v *Version) of(service string) *Version {
	x := *v
	x.meter, x.odd, x.zoned, x.falls = -1, "", false, false
	meters := 0
	for i := range v.Usage {
		if u := &v.Usage[i]; v.MetersFor(u, service) {
			if meters++; meters == 1 {
				x.meter = i
			}
		}
	}
	switch {
	case meters == 0: // whatever else it has, usage costs nothing
	case meters > 1:
		x.odd = "the corrected version meters it by more than one component"
	case len(v.Allowances) > 0:
		x.odd = "the corrected version has allowances"
	case !v.plan.Resumes(x.meter):
		x.odd = notByQuantity
	default:
		x.zoned, x.falls = v.plan.Zoned(x.meter), v.plan.Falls(x.meter)
	}
	return &x
}

// byDestination is why a record that names no zone is left as it is.
const byDestination = "the corrected version prices by destination"

// notByQuantity is why records with parts, or with prices by the time of use, are
// left as they are.
const notByQuantity = "its price depends on more than its quantity"

// Priced is what a record comes to.
type Priced struct {
	Slices []rating.Slice // canonical
	After  rating.State   // of the session, as the next record names it
	Amount money.Amount   // of this record
}

// Price prices all that a usage record counted, on top of what its session had
// used before by then. By the version that the record names it gives what the edge
// came to, to the last octet.
func (v *Version) Price(start int64, u *journal.UsageRecord) (Priced, error) {
	if v.aside(u) && slices.ContainsFunc(v.Usage, func(c tariff.Usage) bool { return c.Sessions() && c.Service == u.Service }) {
		return Priced{}, fmt.Errorf("%w by %s version %d: its service, %s, had no price", ErrRecord, v.ID, v.Version, u.Service)
	}
	if v.meter < 0 || v.aside(u) {
		return Priced{After: u.Before}, nil
	}
	if v.odd != "" || v.zoned || len(u.Parts) > 0 {
		return Priced{}, fmt.Errorf("%w by %s version %d: %s", ErrRecord, v.ID, v.Version, v.why())
	}
	quantity := u.Seconds
	if v.plan.Unit(v.meter) == tariff.Bytes {
		quantity = int64(u.InOctets + u.OutOctets)
	}
	ctx := rating.Context{Component: v.meter, Start: start}
	before, err := v.plan.Resume(ctx, u.Before)
	if err != nil {
		return Priced{}, fmt.Errorf("%w: %w", ErrRecord, err)
	}
	if quantity == 0 {
		return Priced{After: before.State}, nil
	}
	var few [16]rating.Priced
	pieces, after, err := v.plan.Rate(few[:0], ctx, before, rating.Use{Quantity: quantity})
	if err != nil {
		return Priced{}, fmt.Errorf("%w: %w", ErrRecord, err)
	}
	list := make([]rating.Slice, len(pieces))
	for i := range pieces {
		list[i] = pieces[i].Slice()
	}
	return Priced{Slices: rating.Canonical(list), After: after.State, Amount: after.Charged - before.Charged}, nil
}

// aside tells whether a record is of another service than the main one and has no parts: of
// one that has no price.
func (v *Version) aside(u *journal.UsageRecord) bool {
	return u.Service != "" && u.Service != v.Service && len(u.Parts) == 0
}

// PriceAfter prices a record that another version rated. Where that one did not
// meter, the record does not say what its session had used before it: that is then
// what the session had counted in all, without the record's own.
func (v *Version) PriceAfter(old *Version, start int64, u *journal.UsageRecord) (Priced, error) {
	if old.meter >= 0 || v.meter < 0 || v.aside(u) {
		return v.Price(start, u)
	}
	again := *u
	total, own := v.quantity(u.CumulativeIn+u.CumulativeOut, u.CumulativeSeconds), v.quantity(u.InOctets+u.OutOctets, u.Seconds)
	if again.Before = (rating.State{Quantity: total - own}); total < own {
		return Priced{}, fmt.Errorf("%w: its session counted %d in total, and this record has %d of that", ErrRecord, total, own)
	}
	return v.Price(start, &again)
}

// quantity is what the version meters of a session's counters.
func (v *Version) quantity(octets uint64, seconds int64) int64 {
	if v.unit() == tariff.Bytes {
		return int64(octets)
	}
	return seconds
}

// why says why a record's price does not follow from its quantity by this version.
func (v *Version) why() string {
	switch {
	case v.falls:
		return "the corrected version prices all usage by the tier reached, and this record arrived late"
	case v.zoned:
		return byDestination
	}
	return cmp.Or(v.odd, notByQuantity)
}

// cost is what a session's usage from one cumulative quantity to another costs, in a
// zone of the component that meters it.
func (v *Version) cost(start, from, to int64, zone int) (money.Amount, error) {
	if v.odd != "" || v.falls {
		return 0, fmt.Errorf("%w by %s version %d: %s", ErrRecord, v.ID, v.Version, v.why())
	}
	ctx := rating.Context{Component: v.meter, Zone: zone, Start: start}
	before, err := v.plan.Resume(ctx, rating.State{Quantity: from})
	if err != nil {
		return 0, fmt.Errorf("%w: %w", ErrRecord, err)
	}
	_, after, err := v.plan.Rate(nil, ctx, before, rating.Use{Quantity: to - from})
	if err != nil {
		return 0, fmt.Errorf("%w: %w", ErrRecord, err)
	}
	return after.Charged - before.Charged, nil
}

// alone tells whether a version has rated all of a session up to a state.
func (v *Version) alone(start int64, s rating.State) bool {
	if s.Quantity == 0 {
		return true
	}
	_, t, err := v.plan.Rate(nil, rating.Context{Component: v.meter, Start: start}, rating.Tally{}, rating.Use{Quantity: s.Quantity})
	return err == nil && t.Charged == s.Charged
}
