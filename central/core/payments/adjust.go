package payments

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// AdjustmentKind says why an account is debited or credited. It is also the kind of the statement's line.
type AdjustmentKind string

// Kinds that debit an account. All but Payout work without funds: the account then owes the amount.
const (
	ManualCharge = AdjustmentKind(buckets.ManualCharge)
	LateFee      = AdjustmentKind(buckets.LateFee)
	InvoiceTax   = AdjustmentKind(buckets.InvoiceTax) // on net prices; credits journal.TaxPayable
	DebitNote    = AdjustmentKind(buckets.DebitNote)
	Payout       = AdjustmentKind(buckets.Payout)  // returns money to the customer, never credit or bonuses
	PaidFor      = AdjustmentKind(buckets.PaidFor) // the payer's side of PaidBy
)

// ExitFee debits an account for leaving within a minimum term. It is collected, invoiced and booked as a ManualCharge.
const ExitFee AdjustmentKind = "exit_fee"

// claim is the kind of claim that a debit makes.
func (k AdjustmentKind) claim() buckets.ClaimKind {
	if k == ExitFee {
		return buckets.ManualCharge
	}
	return buckets.ClaimKind(k)
}

// Kinds that credit an account. None earns a top-up bonus.
const (
	ManualCredit AdjustmentKind = "manual_credit"
	CreditNote   AdjustmentKind = "credit_note"
	WriteOff     AdjustmentKind = "write_off"
	PaidBy       AdjustmentKind = "paid_by_account" // another account's payment covers this account's part of an invoice
)

// Kinds that move a balance between Meridian and another billing system. They are neither revenue nor cash.
const (
	MigrationDebit                 = AdjustmentKind(buckets.MigrationDebit)
	MigrationCredit AdjustmentKind = "migration_credit"
)

// Kinds that move a security deposit out of the balance and back. They are neither revenue nor cash.
const (
	DepositHeld                    = AdjustmentKind(buckets.DepositHeld)
	DepositReleased AdjustmentKind = "deposit_released"
)

// Kinds that debit an account so that no charge is given back twice.
const (
	RefundReduced    = AdjustmentKind(buckets.RefundReduced)    // the part of a refund that a credit note had given back
	WriteOffReversed = AdjustmentKind(buckets.WriteOffReversed) // the debt was paid or refunded after all
)

// creditedFrom is the account of the general ledger that a kind debits, or "" if the kind is no credit.
func (k AdjustmentKind) creditedFrom() string {
	switch k {
	case ManualCredit:
		return journal.ManualCredits
	case CreditNote:
		return journal.CreditNotes
	case WriteOff:
		return journal.BadDebt
	case MigrationCredit:
		return journal.OpeningBalances
	case DepositReleased:
		return buckets.SecurityDeposits
	case PaidBy:
		return journal.Transfers
	}
	return ""
}

// IsDebit reports whether the kind lowers the balance.
func (k AdjustmentKind) IsDebit() bool { return k.claim().Counterpart() != "" }

// Valid reports whether k is a kind of adjustment.
func (k AdjustmentKind) Valid() bool { return k.IsDebit() || k.creditedFrom() != "" }

// Adjustment asks to debit or credit an account in its currency, once for each Key.
type Adjustment struct {
	Key     string
	Account string
	Kind    AdjustmentKind
	Amount  money.Amount // more than zero; Kind gives the direction
	Reason  string       // the text of the statement's line
}

// AdjustmentID is the id of the movement that an adjustment with this key makes.
func AdjustmentID(key string) string {
	sum := sha256.Sum256([]byte(key))
	return hex.EncodeToString(sum[:16])
}

func (a *Adjustment) signed() money.Amount {
	if a.Kind.IsDebit() {
		return -a.Amount
	}
	return a.Amount
}

func (a *Adjustment) check(c *fault.Collector, n, i int) {
	path := func(name string) string { return accounts.Path(n, i, name) }
	c.Need(a.Key != "" && len(a.Key) <= maxKey, path("key"), a.Key, "an adjustment needs an idempotency key", fmt.Sprintf("give 1 to %d characters", maxKey))
	c.Need(a.Account != "", path("account"), "", "the account is missing", "give the id of the account")
	c.Need(a.Kind.Valid(), path("kind"), string(a.Kind), "unknown kind of adjustment", "use a kind such as manual_charge or manual_credit")
	c.Need(a.Amount > 0, path("amount"), a.Amount.String(), "the amount must be more than zero", `write e.g. "25.00"`)
	c.Need(a.Amount <= tariff.MaxPrice, path("amount"), a.Amount.String(), "the amount is too large", "give at most "+tariff.MaxPrice.String())
	c.Need(a.Reason != "" && len(a.Reason) <= maxReason, path("reason"), a.Reason, "an adjustment needs a reason",
		fmt.Sprintf("say why, in 1 to %d bytes", maxReason))
}

// errNoMovements is returned on a backend whose ledger store is no ledger.MovementStore.
var errNoMovements = errors.New("this backend stores no credit limits or adjustments")

func (s *Service) movements(tx store.Tx) (ledger.MovementStore, bool) {
	if s.Ledger == nil {
		return nil, false
	}
	st, ok := s.Ledger(tx).(ledger.MovementStore)
	return st, ok
}

// AdjustTx is AdjustAllTx for one adjustment.
func (s *Service) AdjustTx(ctx context.Context, tx store.Tx, a Adjustment) (ledger.Movement, error) {
	made, err := s.AdjustAllTx(ctx, tx, []Adjustment{a})
	if err != nil {
		return ledger.Movement{}, err
	}
	return made[0], nil
}

// AdjustAllTx books adjustments in a fixed number of statements, and returns their movements in the order asked. A key
// that was used for the same account, kind and amount returns the movement made then; otherwise it is a conflict.
func (s *Service) AdjustAllTx(ctx context.Context, tx store.Tx, in []Adjustment) ([]ledger.Movement, error) {
	var c fault.Collector
	ids, seen := make([]string, len(in)), make(map[string]bool, len(in))
	for i := range in {
		in[i].check(&c, len(in), i)
		c.Need(!seen[in[i].Key], accounts.Path(len(in), i, "key"), in[i].Key, "the key is used twice in one batch", "give each adjustment its own key")
		ids[i], seen[in[i].Key] = AdjustmentID(in[i].Key), true
	}
	if err := c.Err(); err != nil || len(in) == 0 {
		return nil, err
	}
	st, ok := s.movements(tx)
	if !ok {
		return nil, errNoMovements
	}
	before, err := st.Movements(ctx, ids)
	if err != nil {
		return nil, fmt.Errorf("look up the keys of adjustments: %w", err)
	}
	made := make(map[string]ledger.Movement, len(in))
	for _, m := range before {
		made[m.Key] = m
	}
	var fresh []Adjustment
	for i, a := range in {
		if m, repeated := made[a.Key]; !repeated {
			fresh = append(fresh, a)
		} else if m.Account != a.Account || m.Kind != string(a.Kind) || m.Amount != a.signed() {
			return nil, fault.New(fault.Conflict, accounts.Path(len(in), i, "key"), a.Key,
				"this key was already used for a different adjustment", "use a new key for a new adjustment")
		}
	}
	list, err := s.adjust(ctx, tx, st, fresh)
	if err != nil {
		return nil, err
	}
	for _, m := range list {
		made[m.Key] = m
	}
	out := make([]ledger.Movement, len(in))
	for i := range in {
		out[i] = made[in[i].Key]
	}
	return out, nil
}

// adjust books adjustments that were not made before.
func (s *Service) adjust(ctx context.Context, tx store.Tx, st ledger.MovementStore, fresh []Adjustment) ([]ledger.Movement, error) {
	if len(fresh) == 0 {
		return nil, nil
	}
	owners := make([]string, len(fresh))
	for i := range fresh {
		owners[i] = fresh[i].Account
	}
	w, err := s.open(ctx, tx, owners)
	if err != nil {
		return nil, err
	}
	list := make([]ledger.Movement, len(fresh))
	taken := map[string]money.Amount{} // by this batch's earlier debits, which the general ledger does not show yet
	for i := range fresh {
		a := &fresh[i]
		state := w.cash(a.Account)
		if state == nil {
			return nil, missingAccount(a.Account)
		}
		if a.Kind == Payout {
			if err := s.checkPayout(ctx, tx, a, taken[a.Account]); err != nil {
				return nil, err
			}
		}
		m := &list[i]
		*m = ledger.Movement{
			ID: AdjustmentID(a.Key), Key: a.Key, Account: a.Account, Unit: state.Unit, Kind: string(a.Kind),
			Amount: a.signed(), At: w.now, Reason: a.Reason,
		}
		if a.Kind.IsDebit() {
			c := buckets.Claim{
				ID: m.ID, Bucket: state.ID, Account: a.Account, Unit: state.Unit, Kind: a.Kind.claim(),
				Amount: int64(a.Amount), At: w.now, Reason: a.Reason,
			}
			owed := c.Owed()
			if a.Kind == ExitFee {
				owed.Kind = m.Kind
			}
			state.Claims, w.claims, w.journals = append(state.Claims, c), append(w.claims, c), append(w.journals, owed)
			taken[a.Account] += a.Amount
			continue
		}
		if err := state.Credit(int64(a.Amount)); err != nil {
			return nil, fault.Bad("amount", a.Amount.String(), err.Error(), "credit less")
		}
		w.journals = append(w.journals, journal.Transfer(m.Source(), w.now, m.Kind, a.Kind.creditedFrom(),
			journal.CustomerPrepaid+a.Account, state.Unit, int64(a.Amount)))
	}
	if err := st.InsertMovements(ctx, list); err != nil {
		return nil, fmt.Errorf("store %d adjustments: %w", len(list), err)
	}
	if err := s.commit(ctx, tx, list[0].Source(), w); err != nil {
		return nil, err
	}
	return list, s.Changes.Notify(ctx, tx, func() []observe.Change {
		return observe.Each(list, func(m *ledger.Movement) observe.Change {
			return observe.Change{
				Kind: observe.AdjustmentPosted, At: m.At, Account: m.Account, Movement: m.ID, Action: m.Kind,
				Amount: m.Amount, Currency: money.Currency(m.Unit),
			}
		})
	})
}

func (s *Service) checkPayout(ctx context.Context, tx store.Tx, a *Adjustment, taken money.Amount) error {
	payable, err := s.PayableTx(ctx, tx, a.Account)
	if payable = max(payable-taken, 0); err == nil && a.Amount > payable {
		return fault.New(fault.Conflict, "amount", a.Amount.String(),
			"only "+payable.String()+" can be paid out: credit, bonuses, vouchers and goodwill are not the customer's money", "give at most that amount")
	}
	return err
}
