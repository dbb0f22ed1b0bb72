package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// twins finds payments that were booked twice. The first pass keeps a fingerprint of each payment, and a second pass
// fetches the few rows whose fingerprints match.
type twins struct {
	seed      maphash.Seed
	shards    [256][]fingerprint // so that growing never copies them all
	reversals map[identity][]int64
}

type fingerprint struct {
	hash     uint64 // odd if the payment has a reference of its own
	at, line uint32
}

// identity is what two bookings of one payment have in common.
type identity struct {
	account, reference string
	amount             money.Amount
}

// identify leaves out the account for a reference that looks like a transaction id. Two payers may both quote number 15.
func identify(p pack.Payment) identity {
	switch {
	case !strings.ContainsAny(p.Reference, "123456789"):
		return identity{p.Account, "", p.Amount}
	case len(p.Reference) >= 8 && !strings.ContainsAny(p.Reference, " ./"):
		return identity{"", p.Reference, p.Amount}
	}
	return identity{p.Account, p.Reference, p.Amount}
}

func newTwins() *twins { return &twins{seed: maphash.MakeSeed(), reversals: map[identity][]int64{}} }

func (t *twins) add(p pack.Payment) {
	id := identify(p)
	hash := maphash.Comparable(t.seed, id) &^ 1
	if id.reference != "" && !strings.Contains(id.reference, " ") { // "invoice 7" may be paid in equal parts
		hash |= 1
	}
	t.shards[hash>>56] = append(t.shards[hash>>56], fingerprint{hash, uint32(unix(p.Time)), uint32(p.Line)})
}

func (t *twins) reverse(p pack.Payment) {
	id := identity{strings.Clone(p.Account), "", -p.Amount}
	t.reversals[id] = append(t.reversals[id], unix(p.Time))
}

// reversed uses up a later reversal of the payment, if there is one.
func (t *twins) reversed(p pack.Payment) bool {
	id := identity{p.Account, "", p.Amount}
	i := slices.IndexFunc(t.reversals[id], func(at int64) bool { return at >= unix(p.Time) })
	if i >= 0 {
		t.reversals[id] = slices.Delete(t.reversals[id], i, i+1)
	}
	return i >= 0
}

// pairs returns the lines of each repeated payment and of the one before it.
func (t *twins) pairs() (pairs [][2]int) {
	for _, shard := range t.shards {
		slices.SortFunc(shard, func(a, b fingerprint) int {
			return cmp.Or(cmp.Compare(a.hash, b.hash), cmp.Compare(a.at, b.at), cmp.Compare(a.line, b.line))
		})
		for i := 1; i < len(shard); i++ {
			a, b, within := shard[i-1], shard[i], DuplicateWithin
			if a.hash&1 == 1 {
				within = referenceWithin
			}
			if a.hash == b.hash && int64(b.at-a.at) <= seconds(within) {
				pairs = append(pairs, [2]int{int(a.line), int(b.line)})
			}
		}
	}
	slices.SortFunc(pairs, func(a, b [2]int) int { return a[1] - b[1] })
	return pairs
}

func (c *checker) checkTwins(ctx context.Context, t *twins) error {
	pairs, rows := t.pairs(), map[int]pack.Payment{}
	if len(pairs) == 0 {
		return nil
	}
	for _, pair := range pairs {
		rows[pair[0]], rows[pair[1]] = pack.Payment{}, pack.Payment{}
	}
	for row, err := range pack.Rows[pack.Payment](ctx, c.p) {
		if _, reported := errors.AsType[*pack.RowError](err); err != nil && !reported {
			return err
		}
		if _, wanted := rows[row.Line]; wanted {
			rows[row.Line] = row
		}
	}
	known := func(id string) string {
		if c.accountByID[id] == nil {
			return ""
		}
		return id
	}
	for _, pair := range pairs {
		if a, b := rows[pair[0]], rows[pair[1]]; identify(a) == identify(b) && !t.reversed(b) && !t.reversed(a) {
			c.add(DuplicatePayment, fmt.Sprintf("%q %q", min(a.ID, b.ID), max(a.ID, b.ID)),
				one(known(a.Account), a.Origin, 0).and(known(b.Account), b.Origin, b.Amount),
				"Payment %q of %v on %s repeats payment %q.", b.ID, b.Amount, c.date(unix(b.Time)), a.ID)
		}
	}
	return nil
}
