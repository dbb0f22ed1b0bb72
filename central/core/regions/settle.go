package regions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/buckets/settlement"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// settled is what the new entries of a batch cause.
type settled struct {
	journals []journal.Journal
	deltas   []buckets.Delta  // by bucket, one each
	opened   []buckets.Bucket // made at the region
	leases   []buckets.Lease  // of them
	answers  []orders.Answer
	ends     []ending
	reviews  []ledger.Review
	closed   int64 // the newest watermark, 0 = none
}

// ending is an entry closed or home_released.
type ending struct {
	*journal.Entry
	answers int // that come before it
}

// touchesLease tells whether entries of a kind raise a total of a lease.
func touchesLease(k journal.Kind) bool {
	return k.Spends() || k.TakesIn() || (k >= journal.KindTaken && k <= journal.KindRepaid)
}

// context of a batch: the leases and accounts that its entries may name.
type known struct {
	leases   map[string]buckets.Lease
	opened   map[string]buckets.Lease // of buckets that entries of the batch make
	accounts map[string]bool
	untaken  map[string]int64 // by order: debited by entries that are in suspense
}

// load reads what the entries refer to: two look-ups however long the batch is.
func (s *Service) load(ctx context.Context, tx store.Tx, region string, epoch uint64, records []ledger.Record) (*known, error) {
	k := &known{leases: make(map[string]buckets.Lease), opened: make(map[string]buckets.Lease), accounts: make(map[string]bool), untaken: make(map[string]int64)}
	if err := s.loadUntaken(ctx, tx, k, records); err != nil {
		return nil, err
	}
	var ids, accounts []string
	for i := range records {
		e := records[i].Entry
		if e == nil {
			continue
		}
		if touchesLease(e.Kind) {
			ids = append(ids, e.Bucket)
		}
		if e.Account != "" && (!touchesLease(e.Kind) || opens(e)) {
			accounts = append(accounts, e.Account)
		}
	}
	slices.Sort(ids)
	leases, err := s.Buckets(tx).Leases(ctx, region, epoch, slices.Compact(ids))
	if err != nil {
		return nil, fmt.Errorf("read leases: %w", err)
	}
	for _, l := range leases {
		k.leases[l.Bucket] = l
		k.accounts[l.Account] = true
	}
	slices.Sort(accounts)
	accounts = slices.DeleteFunc(slices.Compact(accounts), func(a string) bool { return k.accounts[a] })
	if len(accounts) == 0 {
		return k, nil
	}
	found, err := s.Accounts(tx).Accounts(ctx, accounts)
	if err != nil {
		return nil, fmt.Errorf("read accounts: %w", err)
	}
	for _, a := range found {
		k.accounts[a.ID] = true
	}
	return k, nil
}

// loadUntaken notes the debit before the first entry, if that answers its order and the debit
// is in suspense.
func (s *Service) loadUntaken(ctx context.Context, tx store.Tx, k *known, records []ledger.Record) error {
	if first := records[0]; first.Entry != nil && first.Entry.Kind == journal.KindOrder && first.Seq > 1 {
		before, err := s.Ledger(tx).Entry(ctx, ledger.Place{Region: first.Region, Epoch: first.Epoch, Seq: first.Seq - 1})
		if err != nil {
			return fmt.Errorf("read entry %d: %w", first.Seq-1, err)
		}
		if e := before.Entry; e != nil && before.Suspense && e.Kind == journal.KindOrderDebit {
			k.untaken[e.Ref] = e.Amount
		}
	}
	return nil
}

// settle decides every new entry in order. It is pure but for marking records
// that go to suspense.
func settle(a *arrived, records []ledger.Record, reasons []string, prev journal.Hash, k *known, now int64) settled {
	var out settled
	sums := make(map[string]buckets.Totals)
	for i := range records {
		r := &records[i]
		reason := reasons[i]
		var made settlement.Outcome
		if reason == "" {
			made, reason = k.accept(r.Entry, prev, sums)
		}
		if reason != "" {
			r.Suspense = true
			out.reviews = append(out.reviews, ledger.Review{Region: a.region, Epoch: a.epoch, Seq: r.Seq, At: now, Reason: reason})
			if r.Entry != nil {
				out.journals = append(out.journals, settlement.Suspend(r.Entry, a.region, a.epoch, r.Seq)...)
				if r.Entry.Kind == journal.KindOrderDebit {
					k.untaken[r.Entry.Ref] = r.Entry.Amount
				}
			}
			continue
		}
		if l, ok := k.opened[r.Entry.Bucket]; ok && opens(r.Entry) {
			out.opened = append(out.opened, buckets.Bucket{ID: l.Bucket, Account: l.Account, Unit: l.Unit, Home: a.region, Given: gives(r.Entry)})
			out.leases = append(out.leases, l)
		}
		out.journals = append(out.journals, made.Journals...)
		switch r.Entry.Kind {
		case journal.KindOrder:
			to := answer(r.Entry)
			to.Untaken = money.Amount(k.untaken[r.Entry.Ref])
			out.answers = append(out.answers, to)
		case journal.KindClosed, journal.KindReleased:
			out.ends = append(out.ends, ending{r.Entry, len(out.answers)})
		case journal.KindWatermark:
			out.closed = max(out.closed, r.Entry.Quantity)
		}
	}
	for bucket, t := range sums {
		out.deltas = append(out.deltas, buckets.Delta{Bucket: bucket, Totals: t})
	}
	slices.SortFunc(out.deltas, func(a, b buckets.Delta) int { return cmp.Compare(a.Bucket, b.Bucket) })
	return out
}

// opens tells whether an entry makes a bucket at its region: the bucket has the
// entry's own name (region, epoch, seq).
func opens(e *journal.Entry) bool {
	return (e.Kind == journal.KindGiven || e.Kind == journal.KindRefund || e.Kind == journal.KindCredit || e.Kind == journal.KindBonus) && e.Bucket == e.OwnBucket()
}

// gives tells whether the bucket that an entry makes is an allowance, whose end and rank
// are the offering's.
func gives(e *journal.Entry) bool { return e.Kind == journal.KindGiven || e.Kind == journal.KindBonus }

// accept returns why an entry cannot be settled, "" when it can; then it has been added to
// its lease's sums, and the outcome is what it causes.
func (k *known) accept(e *journal.Entry, prev journal.Hash, sums map[string]buckets.Totals) (made settlement.Outcome, fault string) {
	if fault = k.fault(e, prev); fault != "" {
		return made, fault
	}
	made = settlement.Post(e)
	if !touchesLease(e.Kind) {
		return made, ""
	}
	sum, err := sums[e.Bucket].Add(made.Delta)
	if err == nil {
		_, err = k.leases[e.Bucket].Totals.Add(sum)
	}
	if err != nil {
		return made, fmt.Sprintf("totals of bucket %s: %v", e.Bucket, err)
	}
	sums[e.Bucket] = sum
	return made, ""
}

// fault is why an entry names what it may not. A bucket that it makes is known from then on.
func (k *known) fault(e *journal.Entry, prev journal.Hash) string {
	switch {
	case e.Kind == journal.KindEpoch:
		return epochFault(e, prev)
	case !touchesLease(e.Kind):
		if (e.Kind == journal.KindOverrun || e.Kind == journal.KindReversed || e.Kind == journal.KindOwed) && (e.Account == "" || e.Unit == "") && e.Amount > 0 {
			return e.Kind.String() + " has no account or unit"
		}
		if e.Account != "" && !k.accounts[e.Account] {
			return "account " + e.Account + " does not exist"
		}
		return ""
	}
	l, ok := k.leases[e.Bucket]
	if !ok && opens(e) {
		if !k.accounts[e.Account] {
			return "account " + e.Account + " does not exist"
		}
		l, ok = buckets.Lease{Bucket: e.Bucket, Region: e.Region, Epoch: e.Epoch, Account: e.Account, Unit: e.Unit}, true
		k.leases[e.Bucket], k.opened[e.Bucket] = l, l
	}
	switch {
	case !ok:
		return "bucket " + e.Bucket + " is not leased to this region and epoch"
	case l.Account != e.Account:
		return fmt.Sprintf("bucket %s belongs to account %s, not %s", e.Bucket, l.Account, e.Account)
	case l.Unit != e.Unit:
		return fmt.Sprintf("the unit of bucket %s is %s, not %s", e.Bucket, l.Unit, e.Unit)
	}
	return ""
}

// queue puts answers that no open order takes in front of a person. Nothing is
// posted for them: an answer moves no money.
func (s *settled) queue(odd []orders.Answer, a *arrived, records []ledger.Record, now int64) {
	for _, o := range odd {
		for i := range records {
			e := records[i].Entry
			if e != nil && e.Kind == journal.KindOrder && e.Ref == o.Order && e.At == o.At && !records[i].Suspense {
				records[i].Suspense = true
				s.reviews = append(s.reviews, ledger.Review{Region: a.region, Epoch: a.epoch, Seq: records[i].Seq, At: now,
					Reason: "order " + o.Order + " is not an open order of this region"})
				break
			}
		}
	}
}

// answer reads what the home says about an order: "executed", or "refused: why".
func answer(e *journal.Entry) orders.Answer {
	a := orders.Answer{Order: e.Ref, Status: orders.Executed, Detail: e.Detail, At: e.At, Away: e.Account == ""}
	if strings.HasPrefix(e.Detail, "refused") {
		a.Status = orders.Refused
	} else {
		a.Detail, a.Standby = feed.CutStandby(e.Ref, e.Detail)
		a.Subscription = e.Subscription
	}
	return a
}
