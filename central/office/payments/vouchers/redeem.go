package vouchers

import (
	"cmp"
	"context"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/throttle"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/money"
)

// Voucher is one voucher, without its code.
type Voucher struct {
	Serial      string `doc:"The batch's number and the position in the batch." json:"serial"`
	Batch       int64  `json:"batch"`
	Amount      string `json:"amount"`
	Currency    string `json:"currency"`
	Expires     string `json:"expires"`
	Region      string `doc:"That its batch is bound to." json:"region,omitempty"`
	State       string `enum:"active,redeemed,expired,blocked" json:"state"`
	BlockReason string `json:"block_reason,omitempty"`
	Payment     string `doc:"The payment that redeemed it." json:"payment,omitempty"`
	Account     string `json:"account,omitempty"`
	Customer    string `json:"customer,omitempty"`

	Hotspot *HotspotCard `doc:"Present if its code is a login. It is redeemed from its first use." json:"hotspot,omitempty"`

	seq   int64
	value money.Amount
}

func (s *service) readVouchers(ctx context.Context, tx store.Tx, where string, args ...any) ([]Voucher, error) {
	type row struct {
		Voucher
		Position int64
		Worth    money.Amount
	}
	rows, err := db.Rows[row](ctx, tx, "read vouchers", `SELECT v.batch, v.seq AS position, b.amount AS worth, b.currency, b.expires, b.region, v.payment,
			coalesce(nullif(v.block_reason, ''), b.block_reason) AS block_reason, coalesce(a.id, '') AS account, coalesce(a.customer, '') AS customer
		FROM vouchers AS v JOIN voucher_batches AS b ON b.number = v.batch
			LEFT JOIN published.payments AS p ON p.id = v.payment LEFT JOIN published.accounts AS a ON a.id = p.account
		WHERE `+where, args...)
	list := db.Column(rows, func(r row) Voucher {
		r.seq, r.value, r.Serial = r.Position, r.Worth, serialNumber(r.Batch, r.Position)
		r.Amount, r.State = invoices.AmountText(r.Worth, money.Currency(r.Currency)), s.state(r.BlockReason, r.Expires)
		if r.Payment != "" {
			r.State, r.BlockReason = stateRedeemed, ""
		}
		return r.Voucher
	})
	if err != nil {
		return nil, err
	}
	return list, withCards(ctx, tx, list)
}

type bySerial struct {
	Serial string `json:"-" path:"serial"`
}

func (s *service) getVoucher(ctx context.Context, tx store.Tx, _ *api.Call, in bySerial) (Voucher, error) {
	batch, seq := parseSerial(in.Serial)
	found, err := s.readVouchers(ctx, tx, `v.batch = $1 AND v.seq = $2`, batch, seq)
	if err != nil {
		return Voucher{}, err
	}
	if len(found) == 0 {
		return Voucher{}, fault.Missing("serial", in.Serial, "the voucher", "give its serial number, such as 12-0034")
	}
	return found[0], nil
}

type voucherFilter struct {
	api.Page
	Number int64 `json:"-" path:"number"`
}

func (s *service) listVouchers(ctx context.Context, tx store.Tx, _ *api.Call, in voucherFilter) (api.List[Voucher], error) {
	var after int64
	_, err := s.getBatch(ctx, tx, nil, byNumber{in.Number})
	if err != nil {
		return api.List[Voucher]{}, err
	}
	if err := db.ParseCursor(in.After, &after); err != nil {
		return api.List[Voucher]{}, err
	}
	found, err := s.readVouchers(ctx, tx, `v.batch = $1 AND v.seq > $2 ORDER BY v.seq LIMIT $3`, in.Number, after, in.Limit+1)
	return api.ListOf(found, in.Limit, func(v Voucher) string { return db.Cursor(v.seq) }), err
}

type voucherBlock struct {
	Serial string `json:"-" path:"serial"`
	Reason string `json:"reason" maxLength:"200" minLength:"1"`
}

func errRedeemed(field string) error {
	return fault.New(fault.Conflict, field, "", "the voucher has already been redeemed", "its serial number shows for which account")
}

func (s *service) blockVoucher(ctx context.Context, tx store.Tx, c *api.Call, in voucherBlock) (Voucher, error) {
	v, err := s.getVoucher(ctx, tx, nil, bySerial{in.Serial})
	if err != nil {
		return v, err
	}
	if v.State == stateRedeemed && v.Hotspot == nil {
		return v, errRedeemed("")
	}
	v.State, v.BlockReason, c.Object = stateBlocked, cmp.Or(v.BlockReason, in.Reason), "voucher/"+v.Serial
	_, err = db.Exec(ctx, tx, "block a voucher", `UPDATE vouchers SET block_reason = $3 WHERE batch = $1 AND seq = $2`, v.Batch, v.seq, v.BlockReason)
	if err != nil {
		return v, err
	}
	return v, s.markGone(ctx, tx, v.Region, v.Batch, v.seq)
}

// Redemption is the request of POST /v1/vouchers/redeem.
type Redemption struct {
	Account string `doc:"Its id." json:"account"`
	Code    string `doc:"16 or 20 digits. Spaces and hyphens are ignored." json:"code"`
	Lost    bool   `doc:"Enter a redemption that a restore has lost. code is then the serial number." json:"lost,omitempty"`
}

func (s *service) redeem(ctx context.Context, tx store.Tx, c *api.Call, in Redemption) (Voucher, error) {
	account, err := s.Core.Accounts.Account(ctx, tx, "account", in.Account)
	if err != nil {
		return Voucher{}, err
	}
	var v Voucher
	switch {
	case c.Approved: // a proposal is kept in clear, so it has the serial number in place of the code
		v, err = s.getVoucher(ctx, tx, c, bySerial{in.Code})
	case in.Lost:
		v, err = s.findLost(ctx, tx, c, in.Code)
	default:
		v, err = s.findCode(ctx, tx, throttle.Guess{Kind: Channel, Account: account.ID, User: c.User.Login, From: c.From}, in.Code)
	}
	if err != nil {
		return v, err
	}
	c.Held = Redemption{Account: account.ID, Code: v.Serial, Lost: in.Lost}
	switch {
	case v.Hotspot != nil:
		return v, errHotspotCard()
	case v.State == stateRedeemed:
		return v, errRedeemed("code")
	case v.Currency != string(account.Currency):
		return v, fault.New(fault.Conflict, "code", "", "the voucher is not in the account's currency", "use another voucher")
	case in.Lost: // it was valid when it was used, whatever has blocked or held it since
	case v.State == stateBlocked:
		return v, fault.New(fault.Conflict, "code", "", "the voucher is blocked", "use another voucher")
	case v.State == stateExpired:
		return v, fault.New(fault.Conflict, "code", "", "the voucher has expired", "use another voucher")
	default:
		if err := s.refuseHeld(ctx, tx, v); err != nil {
			return v, err
		}
	}
	if err := s.claim(ctx, &v, account.ID, c.User.Login); err != nil {
		return v, err
	}
	// The payment's unique key is the serial number, so of two simultaneous requests only one can commit.
	got, err := s.intake.ReceiveTx(ctx, tx, v.payment(account.ID))
	if err != nil {
		return v, err
	}
	if got[0].Repeated {
		return v, errRedeemed("code")
	}
	v.BlockReason = ""
	v.State, v.Payment, v.Account, v.Customer, c.Object = stateRedeemed, got[0].ID, account.ID, account.Customer, "payment/"+got[0].ID
	return v, s.markRedeemed(ctx, tx, &v, v.Payment)
}

func (v *Voucher) payment(account string) intake.Payment {
	return intake.Payment{Channel: Channel, ID: v.Serial, Account: account, Amount: v.value, Currency: money.Currency(v.Currency), Reference: v.Serial}
}

func (s *service) markRedeemed(ctx context.Context, tx store.Tx, v *Voucher, payment string) error {
	if _, err := db.Exec(ctx, tx, "redeem a voucher", `UPDATE vouchers SET payment = $3 WHERE batch = $1 AND seq = $2`, v.Batch, v.seq, payment); err != nil {
		return err
	}
	return s.markGone(ctx, tx, v.Region, v.Batch, v.seq)
}

// findCode returns a code's voucher. An unknown code counts as a wrong guess.
func (s *service) findCode(ctx context.Context, tx store.Tx, guess throttle.Guess, code string) (Voucher, error) {
	hash, err := s.hash(code)
	if err != nil {
		return Voucher{}, err
	}
	if err := s.guard.AdmitGuess(ctx, tx, guess); err != nil {
		return Voucher{}, err
	}
	found, err := s.readVouchers(ctx, tx, `v.code = $1`, hash)
	if err != nil {
		return Voucher{}, err
	}
	if len(found) > 0 {
		return found[0], nil
	}
	if err := s.guard.WrongGuess(ctx, tx, guess); err != nil {
		return Voucher{}, err
	}
	return Voucher{}, api.Recorded(fault.Bad("code", "", "no voucher has this code", "check the code"))
}
