package wallet

import (
	"cmp"
	"context"
	"io"
	"math"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/payments/cashdesk"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// OwnPayment is money that came in. It has no reference, because staff may have typed that.
type OwnPayment struct {
	ID       string         `json:"id"`
	Account  string         `json:"account"`
	At       time.Time      `json:"at"`
	Method   string         `enum:"cash,card,bank,terminal,voucher,transfer,other" json:"method"`
	Amount   string         `json:"amount"`
	Currency money.Currency `json:"currency"`
	Reversed string         `doc:"The part that was refunded or charged back." json:"reversed,omitempty"`
}

// PaymentReceipt confirms a payment. It is not a fiscal receipt.
type PaymentReceipt struct {
	OwnPayment
	Number        string         `doc:"That of the paper receipt, or the payment's id." json:"number"`
	Customer      string         `doc:"The account holder's name." json:"customer_name"`
	AccountNumber string         `json:"account_number,omitempty"`
	Payee         cashdesk.Payee `json:"payee"`
}

// bookkeepingMethods are those of records among the payments for which nobody paid.
func bookkeepingMethods() []string {
	return []string{"loan", "import", "opening balance", "restore write-off"}
}

func methodNames() map[string]string {
	return map[string]string{"cash": web.Mark("Cash"), "card": web.Mark("Card"), "bank": web.Mark("Bank transfer"), "terminal": web.Mark("Payment terminal"),
		"voucher": web.Mark("Voucher"), "transfer": web.Mark("Transfer from another account"), "other": web.Mark("Payment")}
}

func readPayments(ctx context.Context, tx store.Tx, rest string, args ...any) ([]OwnPayment, error) {
	type row struct {
		OwnPayment
		AtUS         int64
		Paid, Undone money.Amount
	}
	rows, err := db.Rows[row](ctx, tx, "read a customer's payments", `SELECT p.id, p.account, p.at_us, p.method, p.amount AS paid, p.currency,
			(SELECT coalesce(sum(k.amount), 0)::INT8 FROM published.claims AS k WHERE k.payment = p.id AND k.kind = 'chargeback') AS undone
		FROM published.payments AS p WHERE NOT (p.method = ANY($1::TEXT[])) AND `+rest, append([]any{bookkeepingMethods()}, args...)...)
	known := methodNames()
	return db.Column(rows, func(r row) OwnPayment {
		r.At, r.Amount, r.Reversed = time.UnixMicro(r.AtUS).UTC(), r.Paid.String(), unlessZero(r.Undone)
		if known[r.Method] == "" {
			r.Method = "other"
		}
		return r.OwnPayment
	}), err
}

func listPayments(ctx context.Context, tx store.Tx, _ *portal.Call, in accountPage) (api.List[OwnPayment], error) {
	before, id := int64(math.MaxInt64), ""
	if err := db.ParseCursor(in.After, &before, &id); err != nil {
		return api.List[OwnPayment]{}, err
	}
	found, err := readPayments(ctx, tx, `p.account = $2 AND (p.at_us, p.id) < ($3, $4)
		ORDER BY p.at_us DESC, p.id DESC LIMIT $5`, in.Account, before, id, in.Limit+1)
	return api.ListOf(found, in.Limit, func(p OwnPayment) string { return db.Cursor(p.At.UnixMicro(), p.ID) }), err
}

type byPayment struct {
	Payment string `json:"-" own:"payment" path:"payment"`
}

func getReceipt(ctx context.Context, tx store.Tx, c *portal.Call, in byPayment) (PaymentReceipt, error) {
	found, err := readPayments(ctx, tx, `p.id = $2`, in.Payment)
	if err != nil {
		return PaymentReceipt{}, err
	}
	if len(found) == 0 {
		return PaymentReceipt{}, fault.Missing("payment", in.Payment, "the receipt", "")
	}
	a, err := readAccount(ctx, tx, c, found[0].Account)
	if err != nil {
		return PaymentReceipt{}, err
	}
	payee, number, err := cashdesk.Issuer(ctx, tx, a.ID, in.Payment)
	return PaymentReceipt{OwnPayment: found[0], Number: cmp.Or(number, in.Payment), Customer: a.Name, AccountNumber: a.Number, Payee: payee}, err
}

type receiptPDFRequest struct {
	Payment  string `json:"-" own:"payment" path:"payment"`
	Language string `default:"en" enum:"@languages" json:"-" query:"lang"`
}

func (s *service) receiptPDF(ctx context.Context, tx store.Tx, c *portal.Call, in receiptPDFRequest) (api.File, error) {
	r, err := getReceipt(ctx, tx, c, byPayment{in.Payment})
	ctx = s.inLanguage(ctx, in.Language)
	return api.File{Name: "receipt-" + r.Number + ".pdf", Write: func(w io.Writer) error {
		return cashdesk.WriteSlip(ctx, w, web.T(ctx, "Receipt"), r.reversal(ctx), r.facts(ctx))
	}}, err
}

func (p *OwnPayment) reversal(ctx context.Context) string {
	if p.Reversed == "" {
		return ""
	}
	return web.T(ctx, "{amount} reversed", sum(ctx, p.Reversed, p.Currency))
}

func (r *PaymentReceipt) facts(ctx context.Context) []web.Fact {
	return []web.Fact{
		fact(web.T(ctx, "Amount"), sum(ctx, r.Amount, r.Currency)),
		fact(web.T(ctx, "Date"), web.Date(ctx, r.At)+" "+web.Clock(ctx, r.At)),
		{Label: web.T(ctx, "Payment method"), Value: web.Text(web.T(ctx, methodNames()[r.Method])), Hide: r.Method == "other"},
		fact(web.T(ctx, "Customer"), r.Customer), fact(web.T(ctx, "Account"), r.AccountNumber),
		fact(web.T(ctx, "Paid to"), web.Join(ctx, r.Payee.Name, r.Payee.Address)), fact(web.T(ctx, "Tax number"), r.Payee.TaxID),
		fact(web.T(ctx, "Receipt number"), web.LTR(ctx, r.Number)),
	}
}
