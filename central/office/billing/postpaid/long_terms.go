package postpaid

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/database/db"
	"meridian/central/office/kit/regionlevel"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

// longestShortTerm is the longest payment term, in days, with which a monthly invoice is due before the third fee.
const longestShortTerm = 27

// warnOfLongTerms returns a warning if an account's usage limit leaves out only the fees of two periods, although its
// invoices are due later than that.
func (s service) warnOfLongTerms(ctx context.Context, tx store.Tx, account string) (string, error) {
	long, err := s.hasLongTerms(ctx, tx, account)
	if err != nil {
		return "", err
	}
	if !long {
		return "", nil
	}
	ref := regionsettings.Ref{Kind: feed.SettingDueDates, Key: feed.SettingDueDates}
	sent, err := regionsettings.Get[feed.DueDates](ctx, tx, ref)
	if err != nil {
		return "", err
	}
	if sent != nil {
		return "", nil
	}
	cash, err := buckets.Read(ctx, s.DB.Buckets(tx), []string{buckets.CashID(account)})
	if err != nil {
		return "", err
	}
	if len(cash) == 0 || cash[0].Home == "" {
		return "", nil
	}
	upgraded, err := regionlevel.Reached(ctx, tx, s.Env, cash[0].Home, regionlevel.Punctual)
	if err != nil {
		return "", err
	}
	if upgraded {
		return "", nil
	}
	return web.Mark("A third unpaid fee can stop the service before an invoice is due. Upgrade the region, or raise the limit."), nil
}

// hasLongTerms looks at the cycle and the payment term of an account's invoices. A branch has those of its payer.
func (s service) hasLongTerms(ctx context.Context, tx store.Tx, account string) (bool, error) {
	if s.payerOf != nil {
		payer, err := s.payerOf(ctx, tx, account)
		if err != nil {
			return false, err
		}
		account = payer
	}
	return db.Value[bool](ctx, tx, "read an account's billing terms", `SELECT EXISTS (SELECT 1 FROM published.billing_terms
		WHERE account = $1 AND (cycle IN ('quarterly', 'yearly') OR term_days > $2))`, account, longestShortTerm)
}
