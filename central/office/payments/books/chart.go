package books

import (
	"cmp"
	"slices"
	"strings"

	"meridian/central/core/buckets"
	"meridian/central/office/payments/vouchers"
	"meridian/internal/pure/journal"
	"meridian/internal/web"
)

// roundingAccount takes what the rounding of tax and of the summary journal leaves over.
const roundingAccount = "expense/rounding"

// chartAccount is an account with the accountant's name for it, and the code that the summary journal suggests.
type chartAccount struct{ account, code, name string }

// chart lists the accounts in the order of a balance sheet. A credit limit and a promotion's budget are booked as
// customer balances against an asset. Those assets share the code of the balances, so that the export nets them.
func chart() []chartAccount {
	return []chartAccount{
		{journal.Cash, "1000", web.Mark("Cash and bank")},
		{"asset/region-cash", "1010", web.Mark("Cash held by regions")},
		{cashDesks, "1020", web.Mark("Cash at cash desks")},
		{dueFromAgents, "1100", web.Mark("Due from payment agents")},
		{vouchers.CardsUnpaid, "1110", web.Mark("Hotspot cards used without a sale")},
		{"asset/receivable", "1200", web.Mark("Customer debts")},
		{"asset/offline-lent", "1200", web.Mark("Offline credit used")},
		{betweenEntities, "1300", web.Mark("Due from other legal entities")},
		{"asset/credit-line", "2100", web.Mark("Credit limits granted")},
		{journal.Promotions, "2100", web.Mark("Promotion budgets")},
		{"liability/prepaid", "2100", web.Mark("Customer balances")},
		{journal.Transfers, "2110", web.Mark("Transfers in transit")},
		{buckets.SecurityDeposits, "2115", web.Mark("Equipment deposits")},
		{vouchersSold, "2120", web.Mark("Vouchers sold")},
		{vouchers.CardsUnused, "2130", web.Mark("Unused hotspot cards")},
		{"liability/partner", "2200", web.Mark("Payable to partners")},
		{"liability/tax-payable", "2300", web.Mark("Tax payable")},
		{accruedTax, "2310", web.Mark("Accrued tax")},
		{deferredRevenue, "2400", web.Mark("Deferred revenue")},
		{journal.OpeningBalances, "3000", web.Mark("Opening balances")},
		{earlierPeriods, "3010", web.Mark("Deferrals and accruals of earlier periods")},
		{journal.RevenueRecurring, "4000", web.Mark("Subscription revenue")},
		{journal.RevenueBundles + "internet", "4001", web.Mark("Bundles: internet")},
		{journal.RevenueBundles + "voice", "4002", web.Mark("Bundles: telephone")},
		{journal.RevenueBundles + "tv", "4003", web.Mark("Bundles: television")},
		{journal.RevenueBundles + "mobile", "4004", web.Mark("Bundles: mobile")},
		{journal.RevenueBundles + "other", "4005", web.Mark("Bundles: other services")},
		{journal.RevenueUsage, "4010", web.Mark("Usage revenue")},
		{journal.RevenueOneTime, "4020", web.Mark("One-time fees")},
		{vouchers.CardsUsed, "4025", web.Mark("Hotspot cards")},
		{journal.RevenueOther, "4030", web.Mark("Other revenue")},
		{"income/manual-charges", "4030", web.Mark("Manual charges and exit fees")},
		{"income/debit-notes", "4030", web.Mark("Debit notes")},
		{"income/late-fees", "4040", web.Mark("Late fees")},
		{journal.RevenueExpired, "4050", web.Mark("Expired balances")},
		{vouchers.CardsExpired, "4055", web.Mark("Expired hotspot cards")},
		{"income/manual-credits", "4800", web.Mark("Manual credits")},
		{"income/credit-notes", "4800", web.Mark("Credit notes")},
		{taxIncluded, "4900", web.Mark("Tax included in prices")},
		{deferralChange, "4950", web.Mark("Change in deferred revenue")},
		{journal.Allowances, "6000", web.Mark("Bonuses and allowances")},
		{journal.OverrunAbsorbed, "6010", web.Mark("Usage not charged to customers")},
		{"expense/bad-debt", "6100", web.Mark("Bad debts")},
		{journal.EpochLoss, "6200", web.Mark("Losses from a lost region")},
		{journal.RestoreLoss, "6200", web.Mark("Losses from a restore")},
		{roundingAccount, "6900", web.Mark("Rounding differences")},
		{"suspense/region", "9000", web.Mark("Suspense: entries under review")},
		{"suspense/restore", "9000", web.Mark("Suspense: unexplained after a restore")},
	}
}

// taxIncluded takes the tax out of revenue that was booked at gross prices.
const taxIncluded = "income/tax-included"

// rolledUp returns the account that a customer's, region's or partner's sub-account belongs to.
func rolledUp(account string) string {
	parent, _, _ := strings.Cut(account, ":")
	return parent
}

// accountChart finds accounts in the chart. One that a later version added has its own name as its name and code.
type accountChart []chartAccount

func (c accountChart) position(account string) int {
	parent := rolledUp(account)
	if i := slices.IndexFunc(c, func(a chartAccount) bool { return a.account == parent }); i >= 0 {
		return i
	}
	return len(c)
}

func (c accountChart) find(account string) chartAccount {
	if i := c.position(account); i < len(c) {
		return c[i]
	}
	return chartAccount{rolledUp(account), rolledUp(account), rolledUp(account)}
}

func (c accountChart) compare(a, b string) int {
	return cmp.Or(cmp.Compare(c.position(a), c.position(b)), cmp.Compare(a, b))
}
