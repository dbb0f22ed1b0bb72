package books

import (
	"context"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/valuedate"
	"meridian/central/office/payments/cashdesk"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/journal"
)

// The core books every payment to journal.Cash. These accounts replace it where the money is not in the bank.
const (
	cashDesks     = "asset/cash-desks"
	dueFromAgents = "asset/payment-agents"
	vouchersSold  = "liability/vouchers"
)

// channelAccount is the account of the payments whose keys have a prefix.
type channelAccount struct{ prefix, account string }

func channelAccounts() []channelAccount {
	return []channelAccount{
		{intake.Key("cashdesk", ""), cashDesks},
		{intake.KeyPrefix + "agent.", dueFromAgents},
		{intake.KeyPrefix + "card.", dueFromAgents},
		{intake.Key("voucher", ""), vouchersSold},
	}
}

func isChannelAccount(account string) bool {
	return slices.ContainsFunc(channelAccounts(), func(c channelAccount) bool { return c.account == account })
}

// findChannels moves the cash side of payments, their reversals and cash payouts to their channel's account. It also
// gives their journals the value date.
func findChannels(ctx context.Context, tx store.Tx, postings []posting) error {
	var payments, claims []string
	for _, p := range postings {
		switch parts := strings.Split(p.Source, "/"); {
		case p.Account != journal.Cash:
		case len(parts) == 2 && parts[0] == "payment":
			payments = append(payments, parts[1])
		case len(parts) == 3 && parts[0] == "claim":
			claims = append(claims, parts[1])
		}
	}
	if len(payments)+len(claims) == 0 {
		return nil
	}
	found, err := db.Rows[struct{ Source, Key, Day string }](ctx, tx, "find the payments' channels", `
		SELECT u.source, u.key, coalesce(vd.received::TEXT, '') AS day FROM (
			SELECT 'payment/' || id AS source, key, id AS payment, '' AS claim FROM published.payments WHERE id = ANY($1::TEXT[])
			UNION ALL SELECT 'claim/' || c.id || '/0', p.key, p.id, c.id FROM published.claims AS c JOIN published.payments AS p ON p.id = c.payment
				WHERE c.id = ANY($2::TEXT[])) AS u
		LEFT JOIN `+valuedate.Rows+` AS vd ON vd.payment = u.payment AND vd.claim = u.claim`, payments, claims)
	if err != nil {
		return err
	}
	payouts, err := cashdesk.Payouts(ctx, tx, claims)
	accounts := map[string]string{} // by source
	for _, id := range payouts {
		accounts["claim/"+id+"/0"] = cashDesks
	}
	for _, c := range channelAccounts() {
		for _, f := range found {
			if strings.HasPrefix(f.Key, c.prefix) {
				accounts[f.Source] = c.account
			}
		}
	}
	days := map[string]string{}
	for _, f := range found {
		days[f.Source] = f.Day
	}
	for i, p := range postings {
		postings[i].Day = days[p.Source]
		if account := accounts[p.Source]; account != "" && p.Account == journal.Cash {
			postings[i].Account = account
		}
	}
	return err
}
