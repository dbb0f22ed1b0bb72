package verify

import (
	"strings"

	"meridian/internal/pure/journal"
)

// checkCredit holds a cash bucket's credit limit and uncollected overrun against the general ledger. open is the sum
// of its open claims, with Owed.
func (a *audit) checkCredit(b *CentreBucket, open wide) {
	if !strings.HasSuffix(b.ID, "/cash") {
		return
	}
	if line := a.books[BalanceKey{journal.CreditLine + b.Account, b.Unit}]; line != wideOf(b.CreditLimit) {
		a.v1.fail("bucket %s has a credit limit of %d, but its journals show %s", b.ID, b.CreditLimit, line)
	}
	booked := a.books[BalanceKey{journal.Receivable + b.Account, b.Unit}].sum(a.books[BalanceKey{journal.RestoreExcess + b.Account, b.Unit}])
	if b.Owed != 0 && (b.Owed < 0 || booked.minus(open).negative()) {
		a.v1.fail("bucket %s collects %s, of which %d is overrun, but the account owes only %s", b.ID, open, b.Owed, booked)
	}
}

// couldPay reports whether a bucket keeps an unleased amount that should have paid its open claims. Fees outside a usage
// limit are paid only from money beyond the limit, which stays unleased once the account's last service has ended.
func (b *CentreBucket) couldPay(open, unleased wide) bool {
	if open == (wide{}) || unleased == (wide{}) {
		return false
	}
	if open != wideOf(b.UncountedFees) {
		return true
	}
	credit := wideOf(b.CreditLimit)
	for _, l := range b.Leases {
		credit = credit.plus(l.B - l.P) // what a region has lent is repaid before those fees
	}
	return credit.minus(unleased).negative()
}
