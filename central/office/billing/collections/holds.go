package collections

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
)

// hold is a row of collection_holds, with its invoice's number and its account's currency.
type hold struct {
	Account, ID, Invoice, Number string
	Amount                       money.Amount
	Currency                     money.Currency
	LastDay, ReleasedAt          *time.Time
	Reason, CreatedBy            string
	CreatedAt                    time.Time
}

// CollectionHold keeps a disputed amount of an invoice, or a whole account, out of collection.
type CollectionHold struct {
	ID            string     `json:"id"`
	Account       string     `json:"account"`
	Invoice       string     `doc:"The id of the disputed invoice. Absent for a hold on the whole account." json:"invoice,omitempty"`
	InvoiceNumber string     `json:"invoice_number,omitempty"`
	Amount        string     `json:"amount,omitempty" needs:"money:read"`
	Currency      string     `json:"currency"`
	Until         string     `doc:"Its last day. Absent if it lasts until it is released." format:"date" json:"until,omitempty"`
	Reason        string     `json:"reason,omitempty" needs:"personal:read"`
	Active        bool       `json:"active"`
	CreatedAt     time.Time  `json:"created_at"`
	CreatedBy     string     `json:"created_by,omitempty"`
	ReleasedAt    *time.Time `json:"released_at,omitempty"`
}

func (h *hold) public(today time.Time) CollectionHold {
	out := CollectionHold{ID: h.ID, Account: h.Account, Invoice: h.Invoice, InvoiceNumber: h.Number, Currency: string(h.Currency), Reason: h.Reason,
		Active: h.ReleasedAt == nil, CreatedAt: h.CreatedAt.UTC(), CreatedBy: h.CreatedBy, ReleasedAt: h.ReleasedAt}
	if h.Invoice != "" {
		out.Amount = invoices.AmountText(h.Amount, h.Currency)
	}
	if h.LastDay != nil {
		out.Until, out.Active = date(*h.LastDay), out.Active && !h.LastDay.Before(today)
	}
	return out
}

// holds lists the holds h, on accounts a, that meet a condition. The open ones come first, and then the newest.
func (s *Service) holds(ctx context.Context, tx store.Tx, condition string, args ...any) ([]CollectionHold, error) {
	rows, err := db.Rows[hold](ctx, tx, "list collection holds", `SELECT h.account, h.id, h.invoice, coalesce(i.number, '') AS number, h.amount, a.currency,
			h.last_day, h.released_at, h.reason, h.created_by, h.created_at
		FROM collection_holds AS h JOIN published.accounts AS a ON a.id = h.account LEFT JOIN published.invoices AS i ON i.id = h.invoice
		WHERE `+condition+` ORDER BY h.released_at IS NOT NULL, h.created_at DESC, h.id LIMIT 1000`, args...)
	today := s.invoices.Today()
	return db.Column(rows, func(h hold) CollectionHold { return h.public(today) }), err
}

// HoldRequest asks for a hold on a whole account.
type HoldRequest struct {
	Account string `json:"-" path:"id"`
	Reason  string `json:"reason" maxLength:"250"`
	Until   string `doc:"Its last day, as 2027-07-01. Without it, the hold lasts until it is released." json:"until,omitempty" maxLength:"10"`
}

// DisputeRequest asks for a hold on an amount of an invoice.
type DisputeRequest struct {
	Invoice string `doc:"The invoice's id or its printed number." json:"-" path:"id"`
	Amount  string `doc:"The default is all that is open and not yet disputed." form:"decimal" json:"amount,omitempty" maxLength:"30" minLength:"1"`
	Reason  string `json:"reason" maxLength:"250"`
	Until   string `doc:"Its last day, as 2027-07-01. Without it, the hold lasts until it is released." json:"until,omitempty" maxLength:"10"`
}

// Dispute keeps an amount of a loaded invoice out of collection, and lifts the restrictions that rest on it alone.
// It ignores in.Invoice.
func (s *Service) Dispute(ctx context.Context, tx store.Tx, v *invoices.Invoice, in DisputeRequest) (CollectionHold, error) {
	others, err := s.holds(ctx, tx, `h.account = $1 AND h.invoice = $2`, v.Account, v.ID)
	if err != nil {
		return CollectionHold{}, err
	}
	left := v.Open
	for i := range others {
		if others[i].Active {
			left -= amountOf(others[i].Amount)
		}
	}
	if left <= 0 || v.State == invoices.Draft {
		return CollectionHold{}, fault.New(fault.Conflict, "", "", "nothing on this document is open and undisputed", "choose an unpaid invoice")
	}
	var c fault.Collector
	h := hold{Account: v.Account, Invoice: v.ID, Number: v.Number, Currency: v.Currency, Amount: left}
	if in.Amount != "" {
		if h.Amount = checkAmount(&c, "amount", in.Amount, v.Currency); c.Err() == nil {
			c.Need(h.Amount > 0 && h.Amount <= left, "amount", in.Amount,
				"the amount must be above zero, and open and undisputed",
				"give at most "+invoices.AmountText(left, v.Currency))
		}
	}
	return s.place(ctx, tx, &c, h, in.Reason, in.Until)
}

// DisputeUpTo is Dispute for as much of an amount as is open. It returns the hold's id, or "" for a paid invoice.
// It does not subtract other holds, because they may end first.
func (s *Service) DisputeUpTo(ctx context.Context, tx store.Tx, v *invoices.Invoice, amount money.Amount, reason string) (string, error) {
	if v.Open <= 0 {
		return "", nil
	}
	h, err := s.place(ctx, tx, &fault.Collector{}, hold{Account: v.Account, Invoice: v.ID, Currency: v.Currency, Amount: min(amount, v.Open)}, reason, "")
	return h.ID, err
}

// Hold keeps a whole account out of collection, and lifts its restrictions.
func (s *Service) Hold(ctx context.Context, tx store.Tx, in HoldRequest) (CollectionHold, error) {
	a, err := s.env.Core.Accounts.Account(ctx, tx, "id", in.Account)
	if err != nil {
		return CollectionHold{}, err
	}
	return s.place(ctx, tx, &fault.Collector{}, hold{Account: a.ID, Currency: a.Currency}, in.Reason, in.Until)
}

func (s *Service) place(ctx context.Context, tx store.Tx, c *fault.Collector, h hold, reason, until string) (CollectionHold, error) {
	user, _ := access.PrincipalFrom(ctx)
	today := s.invoices.Today()
	h.ID, h.Reason, h.CreatedAt, h.CreatedBy = s.env.NewID(), strings.TrimSpace(reason), s.env.Now().Truncate(time.Microsecond), user.Login
	c.Need(h.Reason != "", "reason", "", "this field is required", "fill it in")
	if until != "" {
		last, err := time.Parse(time.DateOnly, until)
		c.Need(err == nil && !last.Before(today), "until", until, "this is not today or a later date", "write it as 2027-07-01")
		h.LastDay = &last
	}
	if err := c.Err(); err != nil {
		return CollectionHold{}, err
	}
	if _, err := db.Exec(ctx, tx, "store a collection hold",
		`INSERT INTO collection_holds (account, id, invoice, amount, last_day, reason, created_at, created_by)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8)`, h.Account, h.ID, h.Invoice, int64(h.Amount), h.LastDay, h.Reason, h.CreatedAt, h.CreatedBy); err != nil {
		return CollectionHold{}, err
	}
	return h.public(today), s.restore(ctx, tx, []string{h.Account})
}

// Release ends a hold, unless it was released before. The next run continues with the account.
func (s *Service) Release(ctx context.Context, tx store.Tx, account, id string) (CollectionHold, error) {
	if _, err := db.Exec(ctx, tx, "release a collection hold",
		`UPDATE collection_holds SET released_at = $3 WHERE account = $1 AND id = $2 AND released_at IS NULL`, account, id, s.env.Now()); err != nil {
		return CollectionHold{}, err
	}
	found, err := s.holds(ctx, tx, `h.account = $1 AND h.id = $2`, account, id)
	if err != nil {
		return CollectionHold{}, err
	}
	if len(found) == 0 {
		return CollectionHold{}, fault.Missing("hold", id, "the hold", "list the account's holds")
	}
	return found[0], nil
}

// audited keeps a hold's reason out of the audit log, where it could not be erased.
func audited(c *api.Call, h CollectionHold) CollectionHold {
	stored := h
	stored.Reason = ""
	c.Object, c.Stored = "account/"+h.Account, stored
	return h
}

func (s *Service) disputeRoute(ctx context.Context, tx store.Tx, c *api.Call, in DisputeRequest) (CollectionHold, error) {
	v, err := s.invoices.LoadFor(ctx, tx, c.User, in.Invoice)
	if err != nil {
		return CollectionHold{}, err
	}
	h, err := s.Dispute(ctx, tx, v, in)
	return audited(c, h), err
}

func (s *Service) holdRoute(ctx context.Context, tx store.Tx, c *api.Call, in HoldRequest) (CollectionHold, error) {
	h, err := s.Hold(ctx, tx, in)
	return audited(c, h), err
}

type holdReleaseRequest struct {
	Account string `json:"-" path:"id"`
	Hold    string `json:"-" path:"hold"`
}

func (s *Service) releaseRoute(ctx context.Context, tx store.Tx, c *api.Call, in holdReleaseRequest) (CollectionHold, error) {
	found, err := s.holds(ctx, tx, `h.account = $1 AND h.id = $2 AND h.invoice <> ''`, in.Account, in.Hold)
	if err == nil && len(found) > 0 { // a dispute needs access to its invoice
		_, err = s.invoices.LoadFor(ctx, tx, c.User, found[0].Invoice)
	}
	if err != nil {
		return CollectionHold{}, err
	}
	h, err := s.Release(ctx, tx, in.Account, in.Hold)
	return audited(c, h), err
}

func (s *Service) exportHolds(ctx context.Context, tx store.Tx, customer string) (any, error) {
	return s.holds(ctx, tx, `a.customer = $1`, customer)
}

func eraseHolds(ctx context.Context, tx store.Tx, customer string) error {
	_, err := db.Exec(ctx, tx, "erase the reasons of holds", `UPDATE collection_holds SET reason = ''
		WHERE account IN (SELECT id FROM published.accounts WHERE customer = $1)`, customer)
	return err
}
