package cashdesk

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/invoices/bookregion"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/money"
)

// Receipt is cash that was taken or, in a shift's list, the reversal of that or a payout.
type Receipt struct {
	ID            string    `doc:"The payment's id." json:"id"`
	Number        string    `doc:"The shift's number and the position in the shift." json:"number"`
	Reversal      bool      `doc:"This entry gave the cash back." json:"reversal,omitempty"`
	Payout        bool      `doc:"This entry paid out a credit balance. Its id is the payout's." json:"payout,omitempty"`
	Shift         int64     `json:"shift"`
	At            time.Time `json:"at"`
	Cashier       string    `json:"cashier"`
	Desk          string    `json:"desk,omitempty"`
	Seller        Payee     `json:"seller"`
	Customer      string    `json:"customer"`
	Name          string    `json:"name,omitempty" needs:"personal:read"`
	Account       string    `json:"account"`
	AccountNumber string    `doc:"The account's id, until it has a number." json:"account_number"`
	Amount        string    `json:"amount"`
	Currency      string    `json:"currency"`
	Tendered      string    `doc:"The cash that was handed over, if it was entered." json:"tendered,omitempty"`
	Change        string    `json:"change,omitempty"`
	ReversedAt    time.Time `json:"reversed_at,omitzero"`

	DuplicateOf string `doc:"In a new receipt: the id of an earlier payment that it probably repeats." json:"probable_duplicate_of,omitempty"`

	seq int64
}

// Payee is the legal entity that a receipt names.
type Payee struct {
	Name    string `json:"name,omitempty"`
	TaxID   string `json:"tax_id,omitempty"`
	Address string `json:"address,omitempty"`
}

func receiptNumber(shift, seq int64) string { return fmt.Sprintf("%d-%04d", shift, seq) }

// withAccount joins to the entries e their accounts a, and the payments p that all but payouts have.
const withAccount = `LEFT JOIN published.payments AS p ON p.id = e.payment JOIN published.accounts AS a ON a.id = coalesce(p.account, e.payout_account)`

func readEntries(ctx context.Context, tx store.Tx, where string, args ...any) ([]Receipt, error) {
	type row struct {
		Receipt
		Position   int64
		Sum, Given money.Amount
		Undone     *time.Time
	}
	rows, err := db.Rows[row](ctx, tx, "read cash receipts",
		`SELECT e.payment AS id, e.reversal, e.shift, e.seq AS position, e.at, e.tendered AS given, e.seller,
			h.cashier_name AS cashier, h.desk, a.customer, c.name, a.id AS account, coalesce(a.number::TEXT, a.id) AS account_number,
			p.id IS NULL AS payout, coalesce(p.amount, e.payout_amount) AS sum, a.currency, r.at AS undone
		FROM cash_entries AS e JOIN cash_shifts AS h ON h.number = e.shift `+withAccount+`
			JOIN published.customers AS c ON c.id = a.customer
			LEFT JOIN cash_entries AS r ON r.payment = e.payment AND r.reversal
		WHERE `+where, args...)
	return db.Column(rows, func(r row) Receipt {
		currency := money.Currency(r.Currency)
		r.seq, r.Number, r.At, r.Amount = r.Position, receiptNumber(r.Shift, r.Position), r.At.UTC(), invoices.AmountText(r.Sum, currency)
		if r.Given > 0 {
			r.Tendered, r.Change = invoices.AmountText(r.Given, currency), invoices.AmountText(r.Given-r.Sum, currency)
		}
		if r.Undone != nil {
			r.ReversedAt = r.Undone.UTC()
		}
		return r.Receipt
	}), err
}

type byID struct {
	ID string `json:"-" path:"id"`
}

func getReceipt(ctx context.Context, tx store.Tx, _ *api.Call, in byID) (Receipt, error) {
	found, err := readEntries(ctx, tx, `e.payment = $1 AND NOT e.reversal AND e.payout_account IS NULL`, in.ID)
	if err != nil {
		return Receipt{}, err
	}
	if len(found) == 0 {
		return Receipt{}, fault.Missing("id", in.ID, "the receipt", "open it from its shift")
	}
	return found[0], nil
}

type entryFilter struct {
	api.Page
	Number int64  `json:"-" path:"number"`
	Sort   string `default:"number" enum:"number,-number" query:"sort"`
}

func listEntries(ctx context.Context, tx store.Tx, c *api.Call, in entryFilter) (api.List[Receipt], error) {
	h, err := visibleShift(ctx, tx, c.User, in.Number)
	if err != nil {
		return api.List[Receipt]{}, err
	}
	after, rest := int64(0), `e.seq > $2 ORDER BY e.seq LIMIT $3`
	if in.Sort == "-number" {
		after, rest = h.Entries+1, `e.seq < $2 ORDER BY e.seq DESC LIMIT $3`
	}
	if err := db.ParseCursor(in.After, &after); err != nil {
		return api.List[Receipt]{}, err
	}
	found, err := readEntries(ctx, tx, `e.shift = $1 AND `+rest, h.Number, after, in.Limit+1)
	return api.ListOf(found, in.Limit, func(r Receipt) string { return db.Cursor(r.seq) }), err
}

// Payment is the request of POST /v1/cash/receipts.
type Payment struct {
	Account   string `doc:"Its id. The cash is in its currency." json:"account"`
	Amount    string `json:"amount"`
	Tendered  string `doc:"The cash that was handed over, to work out the change." json:"tendered,omitempty"`
	Invoice   string `doc:"The number or id of the invoice to settle first." json:"invoice,omitempty"`
	Reference string `doc:"Kept with the payment, after the receipt's number. An invoice that it names is settled first." json:"reference,omitempty" maxLength:"150"`
	OpenShift bool   `doc:"If you have no open shift, open one with an empty drawer." json:"open_shift,omitempty"`

	NotDuplicate bool `doc:"Take it although, after a restore, it seems to repeat a voucher." json:"not_duplicate,omitempty"`
}

func (in Payment) amounts(currency money.Currency) (sum, tendered money.Amount, err error) {
	if sum, err = parseCash("amount", in.Amount, currency); err != nil || in.Tendered == "" {
		return sum, 0, err
	}
	if tendered, err = parseCash("tendered", in.Tendered, currency); err == nil && tendered < sum {
		err = fault.Bad("tendered", in.Tendered, "the cash received is less than the amount", "correct one of them")
	}
	return sum, tendered, err
}

func (s *service) take(ctx context.Context, tx store.Tx, c *api.Call, in Payment) (Receipt, error) {
	account, err := s.Core.Accounts.Account(ctx, tx, "account", in.Account)
	if err != nil {
		return Receipt{}, err
	}
	sum, tendered, err := in.amounts(account.Currency)
	if err != nil {
		return Receipt{}, err
	}
	if !in.NotDuplicate {
		entered := intake.Payment{Account: account.ID, Amount: sum, Currency: account.Currency, Reference: in.Reference}
		if err := s.intake.CheckEntered(ctx, tx, entered); err != nil {
			return Receipt{}, err
		}
	}
	invoice, err := intake.InvoiceOf(ctx, tx, "invoice", account.ID, in.Invoice)
	if err != nil {
		return Receipt{}, err
	}
	seller, err := payeeOf(ctx, tx, account.ID)
	if err != nil {
		return Receipt{}, err
	}
	h, err := lockOpenShift(ctx, tx, c.User)
	if in.OpenShift && fault.Is(err, fault.Conflict) {
		if _, err = s.openShift(ctx, tx, c, Opening{Float: []Cash{{Currency: account.Currency, Amount: "0"}}}); err == nil {
			h, err = lockOpenShift(ctx, tx, c.User)
		}
	}
	if err != nil {
		return Receipt{}, err
	}
	d := h.drawer(account.Currency)
	if _, err := money.Add(d.Float+d.Received, sum); err != nil {
		return Receipt{}, fault.Bad("amount", in.Amount, "the shift's total would be too large", "close the shift and open a new one")
	}
	d.Receipts, d.Received = d.Receipts+1, d.Received+sum
	got, err := s.intake.ReceiveTx(ctx, tx, intake.Payment{Channel: Channel, ID: s.NewID(), Account: account.ID, Amount: sum, Currency: account.Currency,
		Method: "cash", Reference: strings.TrimSpace(receiptNumber(h.Number, h.Entries+1) + " " + in.Reference), Invoice: invoice})
	if err != nil {
		return Receipt{}, err
	}
	if err := s.addEntry(ctx, tx, h, got[0].ID, false, tendered, seller); err != nil {
		return Receipt{}, err
	}
	out, err := respond(ctx, tx, c, got[0].ID)
	if err != nil {
		return Receipt{}, err
	}
	out.DuplicateOf, err = intake.FlagRepeatedCash(ctx, tx, got[0].Payment)
	return out, err
}

func (s *service) addEntry(ctx context.Context, tx store.Tx, h *shift, payment string, reversal bool, tendered money.Amount, seller Payee) error {
	h.Entries++
	_, err := db.Exec(ctx, tx, "store a cash entry", `INSERT INTO cash_entries (payment, reversal, shift, seq, at,
		tendered, seller) VALUES ($1, $2, $3, $4, $5, $6, $7)`,
		payment, reversal, h.Number, h.Entries, s.Now(), int64(tendered), seller)
	if err != nil {
		return err
	}
	return h.save(ctx, tx)
}

// respond returns a receipt without the customer's name, because the response of a write is stored.
func respond(ctx context.Context, tx store.Tx, c *api.Call, payment string) (Receipt, error) {
	out, err := getReceipt(ctx, tx, c, byID{payment})
	out.Name, c.Object = "", "payment/"+payment
	return out, err
}

// payeeOf returns the legal entity that bills an account.
func payeeOf(ctx context.Context, tx store.Tx, account string) (Payee, error) {
	billed, err := db.Row[struct{ Entity, Home string }](ctx, tx, "find an account's legal entity", `SELECT
		coalesce((SELECT entity FROM billing_profiles WHERE account = $1), '') AS entity,
		`+bookregion.Of(`$1`)+` AS home`, account)
	if err != nil {
		return Payee{}, err
	}
	all, err := entities.All(ctx, tx)
	e, found := all.Find(billed.Entity)
	if !found {
		e = all.ForRegion(billed.Home)
	}
	address := slices.DeleteFunc([]string{e.Address.Street, e.Address.City}, func(part string) bool { return part == "" })
	return Payee{Name: e.Name, TaxID: e.TaxID, Address: strings.Join(address, ", ")}, err
}

type reversalRequest struct {
	ID     string `json:"-" path:"id"`
	Reason string `json:"reason" maxLength:"200" minLength:"1"`
}

func (s *service) reverse(ctx context.Context, tx store.Tx, c *api.Call, in reversalRequest) (Receipt, error) {
	r, err := getReceipt(ctx, tx, c, byID{in.ID})
	if err != nil {
		return r, err
	}
	if !r.ReversedAt.IsZero() {
		return r, fault.New(fault.Conflict, "", "", "the receipt has already been reversed", "reload it")
	}
	open, err := readShifts(ctx, tx, `number = $1 AND open_for IS NOT NULL FOR UPDATE`, r.Shift)
	if err != nil {
		return r, err
	}
	var h *shift
	if len(open) > 0 {
		h = &open[0]
	} else if h, err = lockOpenShift(ctx, tx, c.User); err != nil {
		return r, err
	}
	paid, err := s.Core.Payments.Stores(tx).Get(ctx, r.ID)
	if err != nil {
		return r, fmt.Errorf("read the receipt's payment: %w", err)
	}
	p := &paid[0]
	h.drawer(p.Currency).Reversed += p.Amount
	if err := s.addEntry(ctx, tx, h, p.ID, true, 0, r.Seller); err != nil {
		return r, err
	}
	if _, err := s.intake.ReverseTx(ctx, tx, intake.Reversal{Channel: Channel,
		PaymentID: strings.TrimPrefix(p.Key, intake.Key(Channel, "")), Reason: in.Reason}); err != nil {
		return r, err
	}
	return respond(ctx, tx, c, p.ID)
}

// guardReversals refuses to reverse a receipt's payment by any other way, which would bypass the second person and
// leave the drawer's total wrong.
func guardReversals(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	for i := range changes {
		if changes[i].Kind != observe.PaymentReversed {
			continue
		}
		entries, err := db.Values[bool](ctx, tx, "find a payment's receipt", `SELECT reversal FROM cash_entries WHERE payment = $1`, changes[i].Payment)
		if err != nil {
			return err
		}
		if len(entries) == 1 {
			return fault.New(fault.Conflict, "payment", changes[i].Payment, "this payment has a cash receipt",
				"reverse the receipt at the cash desk")
		}
	}
	return nil
}

type accountRequest struct {
	Account string `json:"-" path:"account"`
}

// UnpaidInvoices is the response of GET /v1/cash/accounts/{account}/unpaid. It counts all open items.
type UnpaidInvoices struct {
	Count  int    `json:"count"`
	Amount string `doc:"What is open of them, in the account's currency." json:"amount"`
}

func unpaidInvoices(ctx context.Context, tx store.Tx, _ *api.Call, in accountRequest) (UnpaidInvoices, error) {
	sum, err := db.Row[struct {
		Count int
		Total money.Amount
	}](ctx, tx, "sum unpaid invoices", `SELECT count(*) AS count, coalesce(sum(open), 0)::INT8 AS total FROM published.invoices
		WHERE account = $1 AND open > 0 AND number <> '' AND kind <> $2`, in.Account, string(invoices.KindCreditNote))
	return UnpaidInvoices{sum.Count, sum.Total.String()}, err
}
