package journal

// Account codes of credit limits and adjustments.
const (
	// CreditLine is an account's credit limit. The same amount is credited to CustomerPrepaid, so reports net the two.
	CreditLine = "asset/credit-line:"

	ManualCharges = "income/manual-charges"
	LateFees      = "income/late-fees"
	DebitNotes    = "income/debit-notes"
	ManualCredits = "income/manual-credits" // reduces income
	CreditNotes   = "income/credit-notes"   // reduces income
	BadDebt       = "expense/bad-debt"
	TaxPayable    = "liability/tax-payable"
)

// Kinds of journals that change a cash bucket, but not the account's balance.
const (
	// LimitChanged raises or lowers a credit limit.
	LimitChanged = "credit_limit"
	// DebtPaid pays overrun and unpaid fees from the bucket, or refunds them after a reversal.
	DebtPaid = "debt_paid"
)

// BalanceCodes are the accounts of the general ledger that make up a customer's one balance. The balance is the sum
// of their credits less their debits.
func BalanceCodes() [5]string {
	return [...]string{CustomerPrepaid, Receivable, OfflineAllowance, CreditLine, RestoreExcess}
}
