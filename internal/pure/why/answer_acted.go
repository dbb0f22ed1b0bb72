package why

import (
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// acted explains what a threshold has given to a balance or taken from it: an action of a
// version that the subscription may have had says so.
func (x *explain) acted(a journal.Acted) {
	e := x.q.Entry
	if len(x.q.Versions) == 0 {
		x.unexplained("%s", x.q.Unknown)
		return
	}
	for _, v := range x.q.Versions {
		i := slices.IndexFunc(v.Thresholds, func(t tariff.Threshold) bool { return t.Name == a.Threshold })
		if i < 0 {
			continue
		}
		for _, act := range v.Thresholds[i].Actions {
			switch {
			case act.Do == tariff.ResetAll && e.Kind == journal.KindExpired:
			case act.Balance != a.Balance || act.Do != tariff.Credit && act.Do != tariff.Debit:
				continue
			case (act.Do == tariff.Credit) != (e.Kind == journal.KindGiven) || e.Amount > act.Amount || act.Do == tariff.Credit && e.Amount != act.Amount:
				continue
			}
			x.priced(v)
			if x.a.Rounding = nil; act.Do != tariff.ResetAll {
				x.a.Recomputed = amountText(act.Amount, e.Unit)
			}
			return
		}
	}
	x.unexplained("no known version of the subscription's offerings has a threshold %s with this action", a.Threshold)
}
