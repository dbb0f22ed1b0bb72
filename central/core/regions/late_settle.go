package regions

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"meridian/central/core/buckets"
	"meridian/central/core/buckets/settlement"
	"meridian/central/core/ledger"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// LateSource is the journal source of a late entry, "late/<region>/<epoch>/<seq>".
func LateSource(region string, epoch, seq uint64) string {
	return fmt.Sprintf("late/%s/%d/%d", region, epoch, seq)
}

// stretch is time for which a fee was charged, Unix seconds.
type stretch struct{ from, to int64 }

// lateBucket is a bucket that late entries name.
type lateBucket struct {
	state    *buckets.State
	lease    *buckets.Lease // the ended epoch's, nil when a late entry made the bucket
	suspense int64          // what the lease had in suspense
	pool     int64          // what is left of that, and of what late entries brought
	in, out  int64          // credited and debited by them
	lent     int64          // of in: borrowed
}

// lateRules is what decides an account's late entries. It is pure: it is filled in from
// the stores, and settle is called for each entry in the order of the ledger.
//
// What the ended epoch's lease has in suspense is the pool from which late charges are
// paid. What was given back before is not asked for again: then the charge is the
// operator's loss.
type lateRules struct {
	region   string
	epoch    uint64
	cut      int64 // when the next epoch began to serve, Unix seconds, 0 = there is none
	ended    int64 // when the epoch ended, Unix microseconds
	now      int64 // Unix microseconds
	buckets  map[string]*lateBucket
	others   map[string][]stretch // what newer ledgers charged, by subscription/component
	own      map[string][]stretch // what this one charged
	once     map[string]bool      // components that newer ledgers charged once
	executed map[string]bool      // orders
	sessions map[string]string    // sessions that were charged elsewhere, and by what
	ungiven  map[string]bool      // payments of which a late bonus does not count
}

// feeOf splits a fee's Ref "subscription/component/start".
func feeOf(e *journal.Entry) (component string, start int64, ok bool) {
	cut := strings.LastIndexByte(e.Ref, '/')
	if cut < 0 {
		return "", 0, false
	}
	start, err := strconv.ParseInt(e.Ref[cut+1:], 10, 64)
	return e.Ref[:cut], start, err == nil && start >= 0
}

// learn takes a fee, or what was given back of one, into what was charged by this epoch
// or by newer ledgers. Fees come in the order of their ledgers.
func (x *lateRules) learn(e *journal.Entry) {
	component, start, ok := feeOf(e)
	mine := e.Region == x.region && e.Epoch == x.epoch
	newer := e.Region == x.region && e.Epoch > x.epoch || e.Region != x.region && e.At >= x.ended
	s := stretch{start, start + e.Quantity}
	switch {
	case !ok || e.Kind == journal.KindGiven || e.Kind == journal.KindBegun || !mine && !newer:
	case e.ReturnsPausedDays(): // its period goes on
	case e.Kind == journal.KindCredit:
		for i := range x.others[component] {
			if o := &x.others[component][i]; newer && o.from <= start && start < o.to {
				o.to = start
			}
		}
	case mine:
		x.own[component] = append(x.own[component], s)
	case e.Kind == journal.KindOneTime:
		x.once[component] = true
	default:
		x.others[component] = append(x.others[component], s)
	}
}

// settle decides an entry.
func (x *lateRules) settle(e *LateEntry) {
	e.SettledAt, e.Carried = x.now, x.cut == 0
	due, why := x.due(e)
	e.Counted, e.Void, e.Why = due, e.Entry.Amount-due, why
	e.Summed = due > 0 || e.Entry.Kind == journal.KindUsage && why == ""
	b := x.buckets[e.Entry.Bucket]
	switch k := e.Entry.Kind; {
	case due == 0 || !touchesLease(k):
	case k.Spends():
		e.Counted = min(due, b.pool)
		if e.Lost = due - e.Counted; e.Lost > 0 {
			e.Why = "the amount was already returned to the customer"
		}
		if k == journal.KindExpired || k == journal.KindOrderDebit && e.Entry.Detail != "" { // what is gone cannot expire, nor go to another account
			e.Lost, e.Void = 0, e.Void+e.Lost
		}
		b.pool, b.out = b.pool-e.Counted, b.out+e.Counted
	case k.TakesIn():
		b.pool, b.in = b.pool+due, b.in+due
	case k == journal.KindBorrowed:
		b.pool, b.in, b.lent = b.pool+due, b.in+due, b.lent+due
	default: // repaid or returned: the rest of the pool serves claims and is the owner's again
		b.pool -= min(due, b.pool)
	}
}

// due is how much of an entry counts, and why not all of it.
func (x *lateRules) due(e *LateEntry) (int64, string) {
	amount := e.Entry.Amount
	if e.Fault != "" {
		return 0, e.Fault
	}
	if touchesLease(e.Entry.Kind) {
		switch b := x.buckets[e.Entry.Bucket]; {
		case b == nil:
			return 0, "bucket " + e.Entry.Bucket + " was not leased to this region and epoch"
		case b.state.Account != e.Entry.Account:
			return 0, "bucket " + e.Entry.Bucket + " belongs to account " + b.state.Account
		case b.state.Unit != e.Entry.Unit:
			return 0, fmt.Sprintf("the unit of bucket %s is %s", e.Entry.Bucket, b.state.Unit)
		}
	}
	switch e.Entry.Kind {
	case journal.KindRecurring, journal.KindOneTime, journal.KindOwed:
		return x.fee(e.Entry)
	case journal.KindCredit:
		return x.credit(e.Entry)
	case journal.KindOrderDebit:
		if !x.executed[e.Entry.Ref] {
			return 0, "order " + e.Entry.Ref + " belongs to the next epoch: this epoch ended before its result reached the centre"
		}
	case journal.KindBonus:
		if order := feed.BonusOrder(e.Entry.Ref); !x.executed[order] {
			x.ungiven[e.Entry.Ref] = true
			return 0, "order " + order + " belongs to the next epoch: this epoch ended before its result reached the centre"
		}
	case journal.KindBonusBack:
		if x.ungiven[e.Entry.Ref] {
			return 0, "the bonus of payment " + e.Entry.Ref + " was not applied"
		}
	case journal.KindUsage, journal.KindCharge, journal.KindOverrun, journal.KindRefund, journal.KindReversed:
		if by := x.sessions[e.Entry.Session.String()]; by != "" {
			return 0, "the session was charged by " + by
		}
	}
	return amount, ""
}

// fee is what counts of a fee: the part of its time that nobody else charged and that is
// over when the next epoch begins to serve, which charges from there.
func (x *lateRules) fee(e *journal.Entry) (int64, string) {
	component, start, ok := feeOf(e)
	if !ok {
		return e.Amount, ""
	}
	if e.Kind == journal.KindOneTime {
		if x.once[component] {
			return 0, "another epoch charged it"
		}
		return e.Amount, ""
	}
	if e.Quantity == 0 {
		if slices.ContainsFunc(x.others[component], func(s stretch) bool { return s.from == start }) {
			return 0, "another epoch charged it"
		}
		return e.Amount, ""
	}
	return x.part(e.Amount, component, stretch{start, start + e.Quantity})
}

// credit is what counts of what was given back of a fee: of the same time as of the fee.
func (x *lateRules) credit(e *journal.Entry) (int64, string) {
	component, start, ok := feeOf(e)
	of := stretch{}
	for _, s := range x.own[component] {
		if s.from <= start && s.from >= of.from && s.to > start {
			of = s
		}
	}
	if !ok || of.to == 0 {
		return e.Amount, ""
	}
	return x.part(e.Amount, component, stretch{start, of.to})
}

// part is the part of an amount for a stretch that no other ledger charges.
func (x *lateRules) part(amount int64, component string, s stretch) (int64, string) {
	left, whole := x.uncharged(component, s), s.to-s.from
	if left == whole {
		return amount, ""
	}
	part, err := money.MulDiv(amount, left, whole, money.Floor)
	if err != nil {
		return 0, "its share of the fee cannot be computed"
	}
	return part, fmt.Sprintf("for %d of %d seconds; the next epoch charges the rest", left, whole)
}

// uncharged is how many seconds of a stretch lie before the next epoch and in no other
// ledger's stretches.
func (x *lateRules) uncharged(component string, s stretch) (left int64) {
	if x.cut != 0 {
		s.to = min(s.to, x.cut)
	}
	list := slices.Clone(x.others[component])
	slices.SortFunc(list, func(a, b stretch) int { return int(min(max(a.from-b.from, -1), 1)) })
	at := s.from
	for _, o := range list {
		left += max(min(o.from, s.to)-at, 0)
		at = max(at, min(o.to, s.to))
	}
	return left + max(s.to-at, 0)
}

// earning returns the settled entries that are revenue, each with the amount that is. That includes what the provider
// bears, because the service was supplied.
func earning(entries []LateEntry) (out []ledger.Record) {
	for i := range entries {
		if e := &entries[i]; e.Summed {
			record, part := e.Record, *e.Entry
			part.Amount, record.Entry = e.Counted+e.Lost, &part
			out = append(out, record)
		}
	}
	return out
}

// Journal posts a settled late entry; ok is false when it posts nothing. What a region
// repaid or returned is not posted: it serves claims when the rest is given back.
func (e *LateEntry) Journal() (j journal.Journal, ok bool) {
	if e.Entry.Kind == journal.KindRepaid || e.Entry.Unit == "" {
		return j, false
	}
	j = journal.Journal{Source: e.Source(), At: e.SettledAt, Kind: e.Entry.Kind.String()}
	post := func(amount int64, debit string) {
		as := *e.Entry
		as.Region, as.Epoch, as.Seq, as.Amount = e.Region, e.Epoch, e.Seq, amount
		for _, made := range settlement.Post(&as).Journals {
			for _, p := range made.Postings {
				if debit != "" && p.Amount > 0 {
					p.Account = debit
				}
				j.Postings = append(j.Postings, p)
			}
		}
	}
	post(e.Counted, "")
	if e.Lost > 0 {
		post(e.Lost, journal.EpochLoss)
	}
	return j, len(j.Postings) > 0
}
