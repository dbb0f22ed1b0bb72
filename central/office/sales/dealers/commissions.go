package dealers

import (
	"context"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Kinds of commission lines.
const (
	kindActivation = "activation"
	kindPayment    = "payment"
	kindReversal   = "reversal"
	kindCorrection = "correction"
	kindCarried    = "carried"
	kindCards      = "cards"
)

// line is a row of dealer_commissions. Only its month is ever set afterwards, and only once.
type line struct {
	ID, Dealer, Kind, Account, SalesOrder, Note string
	Number                                      string // of the account
	At                                          time.Time
	Base, Amount                                money.Amount
	Percent                                     tariff.Percent
}

func (s *Service) addLine(ctx context.Context, tx store.Tx, l line) error {
	if l.At.IsZero() {
		l.At = s.env.Now()
	}
	_, err := db.Exec(ctx, tx, "accrue commission", `INSERT INTO dealer_commissions (dealer, month, at, id, kind,
		account, sales_order, note, base, percent, amount)
		VALUES ($1, '', $2, $3, $4, $5, $6, $7, $8, $9, $10)`, l.Dealer, l.At, s.env.NewID(), l.Kind, l.Account,
		l.SalesOrder, l.Note, int64(l.Base), int64(l.Percent), int64(l.Amount))
	return err
}

// Commission is one line of a statement. It names no person, so that it can be sent to the dealer.
type Commission struct {
	ID            string    `json:"id"`
	At            time.Time `json:"at"`
	Kind          string    `doc:"A carried line brings a negative statement forward." enum:"activation,payment,reversal,correction,carried,cards" json:"kind"`
	AccountNumber string    `json:"account_number,omitempty"`
	Order         string    `doc:"The id of the sales order." json:"order,omitempty"`
	Note          string    `doc:"The offering, the reason of a correction, the month carried forward, or the hotspot cards." json:"note,omitempty"`
	Base          string    `doc:"What the customer paid or got back." json:"base,omitempty"`
	Percent       string    `json:"percent,omitempty"`
	Amount        string    `json:"amount"`
	Currency      string    `json:"currency"`
}

type commissionFilter struct {
	api.Page
	Code  string `path:"code"`
	Month string `doc:"A statement's month, such as 2027-01. Leave it out for the lines that are on no statement." query:"month"`
}

func listCommissions(ctx context.Context, tx store.Tx, _ *api.Call, in commissionFilter) (api.List[Commission], error) {
	at, id := time.Unix(0, 0), ""
	d, err := loadDealer(ctx, tx, in.Code)
	if err != nil {
		return api.List[Commission]{}, err
	}
	if err := db.ParseCursor(in.After, &at, &id); err != nil {
		return api.List[Commission]{}, err
	}
	rows, err := db.Rows[line](ctx, tx, "list commission", `SELECT id, at, kind, sales_order, note, base, percent, amount,
			coalesce((SELECT number::TEXT FROM published.accounts WHERE id = c.account), '') AS number
		FROM dealer_commissions AS c WHERE dealer = $1 AND month = $2 AND (at, id) > ($3, $4) ORDER BY at, id LIMIT $5`, d.Code, in.Month, at, id, in.Limit+1)
	return api.ListOf(db.Column(rows, func(l line) Commission {
		c := Commission{ID: l.ID, At: l.At.UTC(), Kind: l.Kind, AccountNumber: l.Number, Order: l.SalesOrder, Note: l.Note,
			Amount: invoices.AmountText(l.Amount, d.Currency), Currency: string(d.Currency)}
		if l.Percent > 0 || l.Kind == kindCards {
			c.Base, c.Percent = invoices.AmountText(l.Base, d.Currency), invoices.RateText(l.Percent)
		}
		return c
	}), in.Limit, func(c Commission) string { return db.Cursor(c.At, c.ID) }), err
}

type correction struct {
	Code   string `json:"-" path:"code"`
	Amount string `doc:"Negative to withdraw commission." form:"decimal" json:"amount" maxLength:"30"`
	Reason string `doc:"It appears on the statement, so leave personal data out." json:"reason" maxLength:"200"`
}

func (s *Service) correct(ctx context.Context, tx store.Tx, c *api.Call, in correction) (Dealer, error) {
	d, err := loadDealer(ctx, tx, in.Code)
	if err != nil {
		return d, err
	}
	var problems fault.Collector
	amount, ok := parseAmount(in.Amount, d.Currency)
	problems.Need(ok && amount != 0, "amount", in.Amount, "this is not a valid amount", "write a number such as 25.00")
	problems.Need(strings.TrimSpace(in.Reason) != "", "reason", "", "this field is required", "fill it in")
	if err := problems.Err(); err != nil {
		return d, err
	}
	if err := s.addLine(ctx, tx, line{Dealer: d.Code, Kind: kindCorrection, Note: in.Reason, Amount: amount}); err != nil {
		return d, err
	}
	c.Object, c.After = "dealer/"+d.Code, in
	api.Count(ctx, api.Value{Limit: access.BooksClose, Object: "commission of dealer " + d.Code, Amount: amount, Currency: d.Currency, Given: amount > 0})
	return s.getDealer(ctx, tx, c, byCode{d.Code})
}
