package tariff

import "fmt"

// CountedEvery is the period by which usage of the component is counted, and of its
// minimum: a calendar month unless it says so.
func (u *Usage) CountedEvery() Period {
	if u.Every != nil {
		return *u.Every
	}
	return Period{Unit: Month, Count: 1}
}

// Recounted lists the components that the version counts by other periods than the version
// before it.
func (o *Offering) Recounted(before *Offering) (out []Reference) {
	periodic := func(u *Usage) bool { return u.Counted == ByPeriod || u.MinPeriod > 0 }
	for i := range o.Usage {
		for k := range before.Usage {
			u, b := &o.Usage[i], &before.Usage[k]
			if u.Name == b.Name && periodic(u) && periodic(b) && (u.CountedEvery() != b.CountedEvery() || o.Zone != before.Zone) {
				out = append(out, Reference{fmt.Sprintf("usage[%d].every", i), u.Name})
			}
		}
	}
	return out
}
