package recovery

import (
	"context"
	"fmt"

	"meridian/central/core/buckets"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// adoptCredit copies the credit terms that an account's home holds, so that a lost limit does not count as an excess.
// A region below feature level 6 reports no terms, so their absence is only reported.
func (p *page) adoptCredit(ctx context.Context, state *buckets.State, held *feed.Lease, out *buckets.Outcome) error {
	isHome := held.ReclaimTo != buckets.MaxTotal && (state.Home == "" || state.Home == p.region)
	same := held.CreditLimit == state.Terms.Total() && held.Postpaid == state.Terms.Postpaid
	same = same && (state.Terms.UsageOnly || !held.UsageLimit) // a region below level 8 reports no usage limit
	if state.ID != buckets.CashID(state.Account) || !isHome || same {
		return nil
	}
	if held.CreditLimit == 0 && !held.Postpaid {
		p.report(KindCredit, state.Account, "The region holds no credit limit for this account. If it was withdrawn after the backup, withdraw it again.")
		return nil
	}
	to := buckets.Credit{Promised: held.CreditLimit}
	if held.Postpaid {
		promised := min(state.Terms.Promised, held.CreditLimit)
		to = buckets.Credit{Postpaid: true, Limit: held.CreditLimit - promised, Promised: promised}
		to.UsageOnly = held.UsageLimit || state.Terms.UsageOnly
	}
	journals, claims, err := state.SetCredit(to, p.NewID(), p.Now().UnixMicro(), "the credit limit was lowered before a restore of the centre")
	if err != nil {
		return fmt.Errorf("adopt the credit limit of account %s: %w", state.Account, err)
	}
	out.Journals = append(out.Journals, journals...)
	p.report(KindCredit, state.Account, "The account's credit changed after the backup, and is %s again. "+
		"Any promised payment in it does not expire by itself: check the account's credit.",
		money.Amount(held.CreditLimit))
	return buckets.InsertClaims(ctx, p.Tables.Buckets(p.tx), claims)
}
