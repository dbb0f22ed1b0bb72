package postpaid

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// ManualAdjustment is a charge, credit or write-off that staff have booked.
type ManualAdjustment struct {
	ID          string    `json:"id"`
	Account     string    `json:"account"`
	Kind        string    `enum:"manual_charge,manual_credit,write_off" json:"kind"`
	Amount      string    `db:"-" doc:"Always positive. It includes tax, except for burst at net prices." json:"amount" needs:"money:read"`
	Currency    string    `json:"currency"`
	Description string    `json:"description" needs:"personal:read"`
	Reason      string    `json:"reason" needs:"personal:read"`
	TaxCode     string    `json:"tax_code,omitempty"`
	CreatedAt   time.Time `json:"created_at"`
	CreatedBy   string    `json:"created_by"`
	Invoice     string    `doc:"The id of the invoice that shows it." json:"invoice,omitempty"`
	ExitFee     bool      `doc:"The charge is a fee for leaving within a minimum term." json:"exit_fee,omitempty"`
}

// AdjustmentRequest is the request to book a manual charge, credit or write-off.
type AdjustmentRequest struct {
	Account     string `json:"-" path:"id"`
	Kind        string `enum:"manual_charge,manual_credit,write_off" json:"kind"`
	Amount      string `doc:"A decimal above zero, with tax." flag:",required" help:"the amount with tax, as a {decimal}" json:"amount"`
	Reason      string `doc:"Why it is booked. Leave personal data out." flag:",required" help:"{text} that says why" json:"reason" maxLength:"250"`
	Description string `doc:"The text for the customer's statement and invoice. The default is the reason." help:"{text} for the customer (default: the reason)" json:"description,omitempty" maxLength:"250"`
	TaxCode     string `doc:"Of a charge or a credit; none for no tax. The default is the default tax." help:"the tax {code} of the invoice line, or none (default: the default tax)" json:"tax_code,omitempty" maxLength:"32"`

	exitFee bool
}

// check validates the request against the account's balance, and returns the amount.
func (in *AdjustmentRequest) check(b payments.Balance) (money.Amount, error) {
	var faults fault.Collector
	amount, err := parsePositive(in.Amount, b.Currency)
	faults.Add(err)
	faults.Need(in.Reason != "", "reason", "", "this field is required", "fill it in")
	kind := payments.AdjustmentKind(in.Kind)
	if in.TaxCode != "" {
		faults.Need(tariff.TaxCode(in.TaxCode), "tax_code", in.TaxCode, "not a valid tax code", "use a code from the list of tax rates")
		faults.Need(kind == payments.ManualCharge || kind == payments.ManualCredit, "tax_code", in.TaxCode,
			"only a charge or a credit has a tax code", "leave it empty")
	}
	step := b.Currency.MinorUnit()
	if debt := (max(-b.Balance, 0) + step - 1) / step * step; kind == payments.WriteOff && amount > debt {
		faults.Add(fault.New(fault.Conflict, "amount", in.Amount, "this is more than the account owes", "write off at most "+debt.String()))
	}
	return amount, faults.Err()
}

// checkDeposits refuses to write off debt that equipment deposits cover. They return to the balance even if they were
// never paid, and could then be paid out.
func (in *AdjustmentRequest) checkDeposits(ctx context.Context, tx store.Tx, b payments.Balance, amount money.Amount) error {
	held, err := db.Value[money.Amount](ctx, tx, "sum held deposits", `SELECT coalesce(sum(-amount), 0)::INT8 FROM centre_movements
		WHERE account = $1 AND kind IN ('deposit_held', 'deposit_released')`, in.Account)
	if err == nil && b.Balance+amount+held >= b.Currency.MinorUnit() {
		return fault.New(fault.Conflict, "amount", in.Amount,
			"debt that an equipment deposit covers cannot be written off", "first end the rental as returned or lost")
	}
	return err
}

func (s service) adjust(ctx context.Context, tx store.Tx, c *api.Call, in AdjustmentRequest) (ManualAdjustment, error) {
	b, err := s.Core.Payments.BalanceTx(ctx, tx, in.Account)
	if err != nil {
		return ManualAdjustment{}, err
	}
	in.Reason = strings.TrimSpace(in.Reason)
	amount, err := in.check(b)
	if err == nil && in.Kind == string(payments.WriteOff) {
		if err = in.checkDeposits(ctx, tx, b, amount); err == nil {
			err = s.BeforeWriteOff(ctx, tx, in.Account, in.Account, amount)
		}
	}
	if err != nil {
		return ManualAdjustment{}, err
	}
	if in.Kind != string(payments.WriteOff) {
		tax, err := s.Core.Revenue.DefaultTaxTx(ctx, tx)
		if err != nil {
			return ManualAdjustment{}, err
		}
		in.TaxCode = tax.OfRequest(in.TaxCode)
	}
	out := ManualAdjustment{ID: s.NewID(), Account: in.Account, Kind: in.Kind, Amount: amount.String(), Currency: string(b.Currency), Reason: in.Reason,
		Description: cmp.Or(strings.TrimSpace(in.Description), in.Reason), TaxCode: in.TaxCode,
		CreatedAt: s.Now().UTC().Truncate(time.Microsecond), CreatedBy: c.User.Login}
	a := payments.Adjustment{Key: "adjustment/" + out.ID, Account: in.Account, Kind: payments.AdjustmentKind(in.Kind), Amount: amount, Reason: out.Description}
	if in.exitFee {
		a.Kind = payments.ExitFee
	}
	if !a.Kind.IsDebit() {
		amount = -amount
	}
	// The row comes first, so that observers of the movement find it.
	if _, err := db.Exec(ctx, tx, "store an adjustment", `
		INSERT INTO adjustments (account, id, kind, amount, currency, description, reason, tax_code, created_at,
		created_by) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)`,
		out.Account, out.ID, out.Kind, int64(amount), out.Currency, out.Description, out.Reason, out.TaxCode, out.CreatedAt, out.CreatedBy); err != nil {
		return ManualAdjustment{}, err
	}
	gift := giveaway.Gift{Kind: giveaway.Kind(in.Kind), Source: out.ID, Account: in.Account, Amount: -amount,
		Currency: b.Currency, Reason: in.Reason} // the gate ignores a charge
	if err := giveaway.Give(ctx, tx, s.Env, gift); err != nil {
		return ManualAdjustment{}, err
	}
	c.Object = "account/" + in.Account
	_, err = s.Core.Payments.AdjustTx(ctx, tx, a)
	return out, err
}

type adjustmentsRequest struct {
	api.Page
	Account string `json:"-" path:"id"`
}

func (s service) listAdjustments(ctx context.Context, tx store.Tx, _ *api.Call, in adjustmentsRequest) (api.List[ManualAdjustment], error) {
	before, id := s.Now().AddDate(100, 0, 0).UnixMicro(), ""
	if err := db.ParseCursor(in.After, &before, &id); err != nil {
		return api.List[ManualAdjustment]{}, err
	}
	type row struct {
		ManualAdjustment
		Micros money.Amount
	}
	if _, err := s.Core.Accounts.Account(ctx, tx, "id", in.Account); err != nil {
		return api.List[ManualAdjustment]{}, err
	}
	rows, err := db.Rows[row](ctx, tx, "list adjustments", `
		SELECT id, account, kind, amount AS micros, currency, description, reason, tax_code, created_at, created_by, invoice FROM adjustments
		WHERE account = $1 AND (created_at, id) < ($2::TIMESTAMPTZ, $3::TEXT) ORDER BY created_at DESC, id DESC LIMIT $4`,
		in.Account, time.UnixMicro(max(before, 0)), id, in.Limit+1)
	if err != nil {
		return api.List[ManualAdjustment]{}, err
	}
	exitFees, err := db.Values[string](ctx, tx, "find exit fees", `SELECT key FROM centre_movements WHERE account = $1 AND kind = $2`,
		in.Account, string(payments.ExitFee))
	list := db.Column(rows, func(r row) ManualAdjustment {
		r.ExitFee = slices.Contains(exitFees, "adjustment/"+r.ID)
		r.Amount, r.CreatedAt = max(r.Micros, -r.Micros).String(), r.CreatedAt.UTC()
		return r.ManualAdjustment
	})
	return api.ListOf(list, in.Limit, func(a ManualAdjustment) string { return db.Cursor(a.CreatedAt.UnixMicro(), a.ID) }), err
}
