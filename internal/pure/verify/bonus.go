package verify

import (
	"cmp"
	"maps"
	"slices"

	"meridian/internal/pure/journal"
)

// bonusKey names what one promotion gave for one payment.
type bonusKey struct{ payment, promotion string }

// bonus is what was given, and what of it was taken back.
type bonus struct {
	at, taken   string // places of the entry that gave it, and of the last that took of it
	given, back wide
	newest      int64 // the time of the newest of its entries, Unix microseconds
}

// bonus checks that a promotion gives once for a payment, in whatever region or epoch.
func (w *walk) bonus(e *journal.Entry) {
	k := bonusKey{e.Ref, e.Detail}
	b := w.a.bonuses[k]
	if b == nil {
		b = &bonus{}
		w.a.bonuses[k] = b
	}
	w.a.v2.checked++
	b.newest = max(b.newest, e.At)
	if e.Kind == journal.KindBonus {
		if b.at != "" {
			w.a.v2.fail("%s credits a bonus of %d for payment %s by %s, but %s already credited %s: the bonus is paid twice", w.here(), e.Amount, e.Ref, e.Detail, b.at, b.given)
		}
		b.at, b.given = w.here(), b.given.plus(e.Amount)
		return
	}
	b.taken, b.back = w.here(), b.back.plus(e.Amount)
}

// checkBonuses checks that no more is taken back than was given: another home of the account
// may have given it, whose ledger is read later.
func (a *audit) checkBonuses() {
	less := func(x, y bonusKey) int {
		return cmp.Or(cmp.Compare(x.payment, y.payment), cmp.Compare(x.promotion, y.promotion))
	}
	for _, k := range slices.SortedFunc(maps.Keys(a.bonuses), less) {
		if b := a.bonuses[k]; b.given.minus(b.back).negative() {
			a.v2.fail("%s reverses the bonus for payment %s by %s: %s is reversed in total, but only %s was credited", b.taken, k.payment, k.promotion, b.back, b.given)
		}
	}
}
