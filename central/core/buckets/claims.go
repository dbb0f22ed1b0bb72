package buckets

import (
	"cmp"
	"fmt"
	"slices"

	centralfeed "meridian/central/core/feed"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/journal"
)

// ClaimKind says what a claim is owed for, and with it which account of the books
// it is kept on until it is served.
type ClaimKind string

// Kinds of claims.
const (
	Chargeback ClaimKind = "chargeback" // a payment was taken back: a receivable
	Debt       ClaimKind = "debt"       // what an ended epoch had lent and nobody repaid: a receivable in place of the loan

	OpeningDebt ClaimKind = "opening_debt" // a negative balance imported from another billing system

	// Excess is what a region was granted by payments that the centre lost in a restore. The subscriber does
	// not owe it: it is never reclaimed, and statements leave it out. It only absorbs later credit.
	Excess ClaimKind = "restore_excess"
)

// Claim is a central debit that could not wait for what is leased: it is owed at
// once, and served from what becomes unleased before anything is granted again.
// Amounts count units of the bucket.
type Claim struct {
	ID      string
	Bucket  string
	Account string
	Unit    journal.Unit
	Kind    ClaimKind
	Payment string // the payment that was taken back, "" when it is of no payment
	Amount  int64  // owed in all
	Served  int64  // debited so far, only rises
	At      int64  // Unix microseconds
	Reason  string
}

// Open is what is still owed.
func (c *Claim) Open() int64 { return c.Amount - c.Served }

// Owed is the journal of a new claim: owed at once, whatever regions hold. Sources
// name the claim and how much of it is served.
func (c *Claim) Owed() journal.Journal {
	from := cmp.Or(c.Kind.Counterpart(), journal.Cash)
	switch c.Kind {
	case Excess:
		from = journal.CustomerPrepaid + c.Account
	case Debt:
		from = journal.OfflineAllowance + c.Account
	case LimitLowered:
		from = journal.CreditLine + c.Account
	case OpeningDebt:
		from = journal.OpeningBalances
	}
	return journal.Transfer("claim/"+c.ID+"/0", c.At, string(c.Kind), c.ledgerAccount(), from, c.Unit, c.Amount)
}

// instalment is the journal of n that was just served, so that Served includes it.
func (c *Claim) instalment(n, at int64) journal.Journal {
	return journal.Transfer(fmt.Sprintf("claim/%s/%d", c.ID, c.Served), at, "claim_served",
		journal.CustomerPrepaid+c.Account, c.ledgerAccount(), c.Unit, n)
}

// OpenClaims is what all open claims on the bucket still lack, Owed included, but for the fees and charges
// that a usage limit leaves out.
func (s *State) OpenClaims() int64 {
	sum := s.Owed - s.uncountedOwed() - min(s.uncountedCharges(), s.openCharges())
	for i := range s.Claims {
		sum += s.Claims[i].Open()
	}
	return sum
}

// Outcome is what Rebalance changed beside the bucket itself, to be saved in the
// same transaction.
type Outcome struct {
	Journals []journal.Journal
	Claims   []Claim              // of which more is served
	Leases   []Lease              // granted to or asked to return
	Rows     []centralfeed.Change // that tell the regions
}

// Add adds what another bucket's Rebalance changed.
func (o *Outcome) Add(p Outcome) {
	o.Journals, o.Claims = append(o.Journals, p.Journals...), append(o.Claims, p.Claims...)
	o.Leases, o.Rows = append(o.Leases, p.Leases...), append(o.Rows, p.Rows...)
}

// Rebalance is the policy of a bucket, to be run whenever something became unleased
// or is owed: open claims are served first, the oldest first; what they lack is asked
// back from the regions (reclaim_to); what is left is leased to the home, whose lease
// is the whole bucket as long as no claim is open. homeEpoch is the home's present
// epoch, 0 when the bucket has no home or nothing may be granted there. What a home gets
// that has enough is Spare on its way there. Of an allowance whose epoch has ended what is
// left lapses: nobody could tell it from money that has no end.
func (s *State) Rebalance(homeEpoch uint64, at int64) (Outcome, error) {
	if s.sliced() {
		return s.Slice()
	}
	var out Outcome
	charges := s.Fees.Charges
	if err := s.collectBeyondLimit(); err != nil {
		return out, err
	}
	s.restoreUncounted(&out, at)
	if err := s.releaseCapped(&out, at); err != nil {
		return out, err
	}
	if err := s.serve(&out, at); err != nil {
		return out, err
	}
	var home *Lease
	if s.Given && s.Lease(s.Home, homeEpoch) == nil {
		if err := s.lapse(&out, at); err != nil {
			return out, err
		}
	} else if s.Home != "" && homeEpoch != 0 {
		home, _ = s.Open(s.Home, homeEpoch)
	}
	told := s.reclaim()
	// A region resumes a postpaid account that went over its limit when it gets a lease row.
	debtChanged := len(out.Journals) > 0 || s.Fees.Charges != charges
	backInLimit := s.Terms.Postpaid && debtChanged && s.OpenClaims() == s.OpenExcess()+s.withheld()
	if home != nil && (s.termsChanged || backInLimit || s.InSuspense() && s.ID == CashID(s.Account) || s.announcesDebt(debtChanged)) {
		told[home] = true
	}
	spare := home != nil && home.enough() && len(told) == 0
	if home != nil {
		granted, err := s.Grant(home, MaxTotal)
		if err != nil {
			return out, err
		}
		if granted > 0 {
			told[home] = true
		}
	}
	err := s.announceAll(&out, told)
	if spare {
		centralfeed.As(centralfeed.Spare, out.Rows)
	}
	return out, err
}

// announceAll tells regions of leases that have changed, in order.
func (s *State) announceAll(out *Outcome, told map[*Lease]bool) error {
	for i := range s.Leases {
		l := &s.Leases[i]
		if !told[l] {
			continue
		}
		row, err := s.Announce(l)
		if err != nil {
			return err
		}
		out.Rows, out.Leases = append(out.Rows, row), append(out.Leases, *l)
	}
	return nil
}

// serve debits what is unleased for the open claims, the oldest first.
func (s *State) serve(out *Outcome, at int64) error {
	free, err := s.Unleased()
	if err != nil {
		return err
	}
	invariant.Check(free >= 0, "bucket %s: %d are unleased", s.ID, free)
	slices.SortFunc(s.Claims, func(a, b Claim) int {
		return cmp.Or(cmp.Compare(s.rank(&a), s.rank(&b)), cmp.Compare(a.At, b.At), cmp.Compare(a.ID, b.ID))
	})
	payable := s.openCharges() - s.Fees.Charges
	for i := range s.Claims {
		c := &s.Claims[i]
		if s.rank(c) > 0 {
			free -= s.serveOwed(out, free, at)
		}
		n := min(free, c.Open())
		if c.Kind.waits() {
			n = min(n, payable)
			payable -= n
		}
		if n <= 0 {
			continue
		}
		free -= n
		s.payClaim(out, c, n, at)
	}
	s.serveOwed(out, free, at)
	return nil
}

// payClaim debits the bucket for a part of a claim. The outcome lists the claim once, with its latest total.
func (s *State) payClaim(out *Outcome, c *Claim, amount, at int64) {
	c.Served += amount
	s.Debited += amount
	out.Journals = append(out.Journals, c.instalment(amount, at))
	out.Claims = slices.DeleteFunc(out.Claims, func(earlier Claim) bool { return earlier.ID == c.ID })
	out.Claims = append(out.Claims, *c)
}

// reclaim sets how much each region should have returned: all that the open claims
// lack, as far as the region has it. A target is lowered to what was returned when
// nothing is asked any more; the rows' versions keep an older one from coming after
// it. It returns the leases that changed.
func (s *State) reclaim() map[*Lease]bool {
	told := map[*Lease]bool{}
	lack := s.OpenClaims() - s.OpenExcess()
	lack -= s.withheld()
	for i := range s.Leases {
		l := &s.Leases[i]
		if l.Ended {
			continue // nobody is there to return it
		}
		if l.GivenUp() {
			lack -= max(min(lack, l.Totals.Out()), 0) // all of it comes back
			continue
		}
		ask := max(min(lack, l.Totals.Out()), 0)
		lack -= ask
		if to := l.Totals.X + ask; to != l.ReclaimTo && (ask > 0 || l.ReclaimTo > to) {
			l.ReclaimTo = to
			told[l] = true
		}
	}
	return told
}
