package tariff

import "slices"

// OnSale returns the version of an offering that a subscriber gets who joins at an instant. That is the newest valid
// one or, if all have ended, the newest that began. Before any has begun, it is the first. versions are in ascending
// order. The result is nil only if there are none.
func OnSale(versions []*Offering, at int64) (sold *Offering) {
	for _, o := range versions {
		none := sold == nil || sold.ValidFrom > at || sold.Ended(at)
		if sold == nil || o.ValidFrom <= at && (none || !o.Ended(at)) {
			sold = o
		}
	}
	return sold
}

// Held returns the version that applies at an instant to a subscriber who bought the version numbered bought. Newer
// versions replace it, up to the first grandfathered one. Regions charge by the same rule.
func Held(versions []*Offering, bought uint32, at int64) *Offering {
	i := slices.IndexFunc(versions, func(o *Offering) bool { return o.Version == bought && o.ValidFrom <= at })
	if i < 0 {
		return OnSale(versions, at)
	}
	held := versions[i]
	for _, o := range versions[i+1:] {
		if !held.Grandfathered && o.ValidFrom <= at && !o.Ended(at) {
			held = o
		}
	}
	if held.Ended(at) {
		return OnSale(versions, at)
	}
	return held
}

// Turns returns the instants at which OnSale or Held may change their result, in ascending order.
func Turns(versions []*Offering) (instants []int64) {
	for i, o := range versions {
		if i > 0 {
			instants = append(instants, o.ValidFrom)
		}
		if o.ValidUntil != 0 {
			instants = append(instants, o.ValidUntil)
		}
	}
	slices.Sort(instants)
	return slices.Compact(instants)
}

// Pointers returns the addresses of a list's elements.
func Pointers(versions []Offering) []*Offering {
	out := make([]*Offering, len(versions))
	for i := range versions {
		out[i] = &versions[i]
	}
	return out
}
