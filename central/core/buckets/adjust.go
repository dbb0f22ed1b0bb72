package buckets

import "meridian/internal/pure/journal"

// Kinds of adjustments that debit an account. Each is a kind of claim, so it needs no funds.
const (
	ManualCharge ClaimKind = "manual_charge"
	LateFee      ClaimKind = "late_fee"
	InvoiceTax   ClaimKind = "invoice_tax"
	DebitNote    ClaimKind = "debit_note"
	Payout       ClaimKind = "payout"
	PaidFor      ClaimKind = "paid_for_account"

	MigrationDebit ClaimKind = "migration_debit"
	DepositHeld    ClaimKind = "deposit_held"

	RefundReduced    ClaimKind = "refund_reduced"
	WriteOffReversed ClaimKind = "write_off_reversed"
	CashbackReversed ClaimKind = "cashback_reversed"
)

// SecurityDeposits is the account of the general ledger for the deposits that customers will get back.
const SecurityDeposits = "liability/deposits"

// Counterpart is the account of the general ledger that an adjustment of this kind credits. It is empty for other
// kinds of claims.
func (k ClaimKind) Counterpart() string {
	switch k {
	case ManualCharge:
		return journal.ManualCharges
	case LateFee:
		return journal.LateFees
	case InvoiceTax:
		return journal.TaxPayable
	case DebitNote:
		return journal.DebitNotes
	case Payout:
		return journal.Cash
	case MigrationDebit:
		return journal.OpeningBalances
	case DepositHeld:
		return SecurityDeposits
	case RefundReduced:
		return journal.CreditNotes
	case WriteOffReversed:
		return journal.BadDebt
	case CashbackReversed:
		return journal.Allowances
	case PaidFor:
		return journal.Transfers
	}
	return ""
}

// IsMovement reports whether claims of this kind are also kept as a ledger.Movement. Statements and re-rating read
// them from there, so Store.ClaimsOf and Store.ClaimedBefore leave them out.
func (k ClaimKind) IsMovement() bool { return k == LimitLowered || k.Counterpart() != "" }
