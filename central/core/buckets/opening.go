package buckets

import "meridian/internal/pure/journal"

// OpeningDebtID is the id of an account's opening debt. It is fixed, so the database refuses a
// second one.
func OpeningDebtID(account string) string { return "opening-" + account }

// NewOpeningDebt builds the claim for a debt that an account brings from another billing system.
func NewOpeningDebt(account string, unit journal.Unit, amount, at int64) Claim {
	return Claim{ID: OpeningDebtID(account), Bucket: CashID(account), Account: account, Unit: unit, Kind: OpeningDebt,
		Amount: amount, At: at, Reason: "debt brought forward by import"}
}
