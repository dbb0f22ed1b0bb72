package warnings

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

const defaultExitDays = 30

// ExitDeadline returns until when a customer may leave without a fee, if their price rises at an instant. It returns the
// zero time if a rise gives no such right.
func ExitDeadline(ctx context.Context, tx store.Tx, rise time.Time) (time.Time, error) {
	set, err := loadSettings(ctx, tx)
	return set.exitDeadline(rise), err
}

func (w *WarningSettings) exitDays() int { return *cmp.Or(w.ExitDays, new(defaultExitDays)) }

func (w *WarningSettings) exitDeadline(rise time.Time) time.Time {
	if w.exitDays() == 0 {
		return time.Time{}
	}
	return time.Date(rise.Year(), rise.Month(), rise.Day()+w.exitDays()+1, 0, 0, 0, 0, rise.Location())
}

// FreeExit returns the ExitDeadline that a new version of a service's plan gives at an instant, or the zero time. The
// right begins when the version is published. For a contract that was signed later, it begins with the version.
func FreeExit(ctx context.Context, tx store.Tx, subscription string, signed, at time.Time) (until time.Time, _ error) {
	plan, err := corerows.PlanOf(ctx, tx, subscription)
	if err != nil {
		return until, err
	}
	var catalog timeline.Catalog
	if err := catalog.Read(ctx, tx, plan.Offering); err != nil {
		return until, err
	}
	all, bought := catalog.Versions(plan.Offering), catalog.Bought(plan.Offering, time.UnixMicro(plan.Since))
	if len(all) < 2 {
		return until, nil
	}
	set, err := loadSettings(ctx, tx)
	since := max(plan.Since, signed.UnixMicro())
	for i, o := range all {
		begins, kept := catalog.PublishedAt(o).UnixMicro(), o.Version > bought && tariff.Held(all, bought, o.ValidFrom) != o
		if begins < since {
			begins = o.ValidFrom * 1e6
		}
		if i == 0 || kept || begins < since || begins > at.UnixMicro() {
			continue
		}
		end := set.exitDeadline(timeIn(o, max(o.ValidFrom, begins/1e6)))
		if end.After(at) && end.After(until) && Rises(tariff.OnSale(all[:i], o.ValidFrom-1), o) {
			until = end
		}
	}
	return until, err
}

// Rises reports whether a version can cost its subscribers more.
func Rises(old, next *tariff.Offering) bool {
	return contract.Dearer(old, next) || UsageRises(old, next)
}

// UsageRises reports whether a usage price has changed, and has not plainly fallen.
func UsageRises(old, next *tariff.Offering) bool {
	return slices.ContainsFunc(next.Usage, func(u tariff.Usage) bool {
		i := slices.IndexFunc(old.Usage, func(x tariff.Usage) bool { return x.Name == u.Name })
		if i < 0 || !u.Priced() {
			return u.Priced() && u.Sessions() // nobody has to buy a new pack
		}
		was := old.Usage[i]
		u.Rates = slices.Clone(u.Rates)
		for k := range min(len(u.Rates), len(was.Rates)) {
			r := &u.Rates[k]
			r.Fee, r.Price.Amount = max(r.Fee, was.Rates[k].Fee), max(r.Price.Amount, was.Rates[k].Price.Amount)
		}
		return !reflect.DeepEqual(usagePrices(u), usagePrices(was))
	})
}
