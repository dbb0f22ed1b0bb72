package warnings

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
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
// An add-on also has the right of the plans that it requires.
func FreeExit(ctx context.Context, tx store.Tx, subscription string, signed, at time.Time) (until time.Time, _ error) {
	own, err := timeline.HeldPlan(ctx, tx, subscription)
	if err != nil {
		return until, err
	}
	var catalog timeline.Catalog
	plans := []corerows.HeldPlan{own}
	for i := 0; i < len(plans); i++ {
		if err := catalog.ReadKnown(ctx, tx, []string{plans[i].Offering}); err != nil {
			return until, err
		}
		version := tariff.OnSale(catalog.Versions(plans[i].Offering), at.Unix())
		if version == nil {
			continue
		}
		end, err := freeExitOf(ctx, tx, &catalog, plans[i], signed, at)
		if err != nil {
			return until, err
		}
		if end.After(until) {
			until = end
		}
		for _, required := range version.Requirements() {
			plan, err := requiredPlan(ctx, tx, &catalog, subscription, required, own.Since)
			if err != nil {
				return until, err
			}
			if plan.Offering != "" && !slices.Contains(plans, plan) {
				plans = append(plans, plan)
			}
		}
	}
	return until, nil
}

// requiredPlan finds how an add-on's account holds a plan, or its own price of that plan. The add-on's fee is charged
// after the plan has ended or changed, so it falls back on an ended service, and then on the plan as of since.
// That is none if several plans would do.
func requiredPlan(
	ctx context.Context, tx store.Tx, catalog *timeline.Catalog, addOn string, required tariff.Requirement, since int64,
) (none corerows.HeldPlan, _ error) {
	others, err := db.Rows[struct{ ID, Offering string }](ctx, tx, "list the services beside an add-on", `SELECT s.id, s.offering
		FROM published.subscriptions AS a JOIN published.subscriptions AS s ON s.account = a.account AND s.id <> a.id
		WHERE a.id = $1 ORDER BY s.terminated, s.created_at DESC, s.id`, addOn)
	if err != nil {
		return none, err
	}
	for _, s := range others {
		if err := catalog.Read(ctx, tx, s.Offering); err != nil {
			return none, err
		}
		if catalog.Versions(s.Offering)[0].Meets(required) {
			return timeline.HeldPlan(ctx, tx, s.ID)
		}
	}
	return corerows.HeldPlan{Offering: required.Only(), Since: since}, nil
}

func freeExitOf(
	ctx context.Context, tx store.Tx, catalog *timeline.Catalog, plan corerows.HeldPlan, signed, at time.Time,
) (until time.Time, _ error) {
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
