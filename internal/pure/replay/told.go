package replay

import (
	"slices"
	"strings"

	"meridian/internal/pure/journal"
)

// Tell adds an entry of the account's ledger, the order-th; by is the version that charged it,
// of a usage record.
func (l *Life) Tell(e *journal.Entry, by *Version, order int) {
	l.noteFees(e)
	moved := Moved{At: e.At, Order: order, Amount: e.Amount, Subscription: e.Subscription}
	if act := journal.ReadActed(e.Detail); act.Threshold != "" && (e.Kind == journal.KindGiven || e.Kind == journal.KindExpired) {
		if moved.Balance = act.Balance; e.Kind == journal.KindExpired {
			moved.Amount = -e.Amount
		}
		l.Moved = append(l.Moved, moved)
		return
	}
	if off := journal.ReadOff(e.Detail); l.Asks != nil && e.Kind.Fee() && len(off) > 0 {
		l.Moved = append(l.Moved, Moved{At: e.At, Order: order, Subscription: e.Subscription, less: &less{e.Ref, e.Offering, e.Version, e.Component(), off}})
	}
	switch e.Kind {
	case journal.KindUsage:
		l.Used = append(l.Used, Used{Entry: e, By: by, Order: order})
		if !slices.Contains(l.versions[e.Subscription], by) {
			if l.versions == nil {
				l.versions = map[string][]*Version{}
			}
			l.versions[e.Subscription] = append(l.versions[e.Subscription], by)
		}
		l.served(e.Subscription, min(e.At/1_000_000, e.Session.Start))
		return
	case journal.KindGiven:
		l.served(e.Subscription, e.At/1_000_000)
		if g, ok := givenBy(e); ok {
			l.Given = append(l.Given, g)
		}
		return
	case journal.KindRecurring, journal.KindOneTime, journal.KindOrderDebit:
		moved.Amount = -e.Amount
	case journal.KindTaken, journal.KindCredit:
	case journal.KindBonus, journal.KindBonusBack:
		if e.Kind == journal.KindBonusBack {
			moved.Amount = -e.Amount
		}
		if at := strings.LastIndex(e.Detail, " ("); at >= 0 {
			moved.Promotion = strings.TrimSuffix(e.Detail[at+2:], ")")
		}
	default:
		return
	}
	if e.Unit.IsMoney() {
		l.Moved = append(l.Moved, moved)
	}
}

// served notes when a subscription is known to have been served.
func (l *Life) served(subscription string, at int64) {
	if l.Since == nil {
		l.Since = map[string]int64{}
	}
	if have, known := l.Since[subscription]; !known || at < have {
		l.Since[subscription] = at
	}
}
