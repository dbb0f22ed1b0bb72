package bank

import (
	"context"
	"maps"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/money"
)

// Line is one transaction of a statement.
type Line struct {
	ID            string    `json:"id"`
	Import        string    `json:"import"`
	Date          string    `doc:"The bank's booking day." json:"date"`
	Amount        string    `doc:"Negative for a debit." json:"amount"`
	Currency      string    `json:"currency"`
	State         State     `enum:"credited,tied,reversal,returned,unidentified,ignored,repeated" json:"state"`
	Reason        Reason    `json:"reason,omitempty"`
	DecidedBy     string    `json:"decided_by,omitempty"`
	BankReference string    `json:"bank_reference,omitempty" needs:"personal:read"`
	Reference     string    `json:"reference,omitempty" needs:"personal:read"`
	Party         string    `json:"party,omitempty" needs:"personal:read"`
	PartyAccount  string    `doc:"Masked." json:"party_account,omitempty" needs:"personal:read"`
	Text          string    `json:"text,omitempty" needs:"personal:read"`
	Note          string    `json:"note,omitempty" needs:"personal:read"`
	Bookings      []Booking `doc:"The payments that it made, reversed or is tied to." json:"bookings,omitempty"`

	Suggestions []Suggestion `doc:"Only when one unidentified transaction is read." json:"suggestions,omitempty"`
}

// Holder is an account with its customer.
type Holder struct {
	Account  string `json:"account"`
	Number   string `json:"number,omitempty"`
	Customer string `json:"customer"`
	Name     string `json:"name,omitempty" needs:"personal:read"`
	Currency string `json:"currency"`
	Open     string `db:"-" doc:"The sum of its open invoices." json:"open,omitempty"`
}

// Booking is a payment of a line.
type Booking struct {
	Holder
	Amount  string `json:"amount"`
	Payment string `json:"payment,omitempty"`
	Invoice string `doc:"Its number." json:"invoice,omitempty"`
}

// Suggestion is an account that a credit may be for, or a payment that a debit may take back.
type Suggestion struct {
	Holder
	Why     string `enum:"invoice,account,login,payer,name,original,contract" json:"why"`
	Invoice string `doc:"Its number." json:"invoice,omitempty"`
	Payment string `json:"payment,omitempty"`
	Date    string `doc:"Of the payment." json:"date,omitempty"`
	Amount  string `doc:"Of the payment." json:"amount,omitempty"`

	asked   money.Amount // what its invoice asks for
	guessed bool         // nothing in the text presents the number as an invoice's, or the payer is not a known one
}

func holders(ctx context.Context, tx store.Tx, accounts []string) (map[string]Holder, error) {
	rows, err := db.Rows[struct {
		Holder
		Due money.Amount
	}](ctx, tx, "read account holders", `SELECT a.id AS account, coalesce(a.number::TEXT, '') AS number, a.customer, c.name, a.currency,
			(SELECT coalesce(sum(i.open), 0)::INT8 FROM published.invoices AS i WHERE i.account = a.id AND i.open > 0) AS due
		FROM published.accounts AS a JOIN published.customers AS c ON c.id = a.customer WHERE a.id = ANY($1::TEXT[])`, accounts)
	out := make(map[string]Holder, len(rows))
	for _, r := range rows {
		if r.Due > 0 {
			r.Open = r.Due.String()
		}
		out[r.Account] = r.Holder
	}
	return out, err
}

// maskAccount keeps enough of a bank account to tell a payer's accounts apart.
func maskAccount(account string) string {
	const shown = 4
	if r := []rune(account); len(r) >= 3*shown {
		return string(r[:2]) + "•••" + string(r[len(r)-shown:])
	}
	if account == "" {
		return ""
	}
	return normal.MaskCode(account)
}

// bare has no personal data, so it can be audited.
func (l *line) bare() Line {
	return Line{
		ID: l.ID, Import: l.ImportID, Date: l.Day, Amount: l.Amount.String(), Currency: string(l.Currency),
		State: l.State, Reason: l.Reason, DecidedBy: l.DecidedBy,
	}
}

func views(ctx context.Context, tx store.Tx, lines []*line) ([]Line, error) {
	var accounts []string
	for _, l := range lines {
		accounts = slices.AppendSeq(accounts, maps.Keys(l.accounts()))
	}
	owners, err := holders(ctx, tx, accounts)
	return db.Column(lines, func(l *line) Line {
		v, d := l.bare(), &l.Details
		v.BankReference, v.Reference, v.Party, v.PartyAccount, v.Text, v.Note = d.BankReference, d.Reference, d.Party,
			maskAccount(d.PartyAccount), d.Text, d.Note
		for _, b := range l.Bookings {
			v.Bookings = append(v.Bookings, Booking{Holder: owners[b.Account], Amount: b.Amount.String(), Payment: b.Payment, Invoice: b.InvoiceNumber})
		}
		return v
	}), err
}

type importLinesRequest struct {
	ID    string `path:"id"`
	State string `enum:"credited,tied,reversal,returned,unidentified,ignored" query:"state"`
	api.Page
}

func (s *service) listImportLines(ctx context.Context, tx store.Tx, _ *api.Call, in importLinesRequest) (api.List[Line], error) {
	after := -1
	if err := db.ParseCursor(in.After, &after); err != nil {
		return api.List[Line]{}, err
	}
	lines, err := s.readLines(ctx, tx, `import_id = $1 AND position > $2::INT8 AND state <> 'repeated'
		AND ($3::TEXT = '' OR state = $3::TEXT) ORDER BY position LIMIT $4`, in.ID, after, in.State, in.Limit+1)
	if err != nil {
		return api.List[Line]{}, err
	}
	return pageOf(ctx, tx, api.ListOf(lines, in.Limit, func(l *line) string { return db.Cursor(l.Position) }))
}

type queueRequest struct {
	Amount string `doc:"Only this amount, whichever way it went." query:"amount"`
	Reason string `query:"reason"`
	api.Page
}

func (s *service) listQueue(ctx context.Context, tx store.Tx, _ *api.Call, in queueRequest) (out api.List[Line], err error) {
	var day, id string
	var amount money.Amount
	if err := db.ParseCursor(in.After, &day, &id); err != nil {
		return out, err
	}
	if in.Amount != "" {
		if amount, err = intake.ParseAmount("amount", strings.Replace(in.Amount, ",", ".", 1)); err != nil {
			return out, err
		}
	}
	lines, err := s.readLines(ctx, tx, `state = 'unidentified' AND (day, id) > ($1, $2) AND ($3::INT8 = 0 OR abs(amount) = $3::INT8)
		AND ($4::TEXT = '' OR reason = $4::TEXT) ORDER BY day, id LIMIT $5`, day, id, int64(amount), in.Reason, in.Limit+1)
	if err != nil {
		return out, err
	}
	return pageOf(ctx, tx, api.ListOf(lines, in.Limit, func(l *line) string { return db.Cursor(l.Day, l.ID) }))
}

func pageOf(ctx context.Context, tx store.Tx, page api.List[*line]) (api.List[Line], error) {
	items, err := views(ctx, tx, page.Items)
	return api.List[Line]{Items: items, Next: page.Next}, err
}

type lineRequest struct {
	ID string `path:"id"`
	Q  string `doc:"Suggest the accounts that this finds: see find-payment-account." maxLength:"200" query:"q"`
}

func (s *service) getLine(ctx context.Context, tx store.Tx, _ *api.Call, in lineRequest) (Line, error) {
	l, err := s.readLine(ctx, tx, in.ID)
	if err != nil {
		return Line{}, err
	}
	shown, err := views(ctx, tx, []*line{l})
	if err == nil && l.State == Unidentified {
		shown[0].Suggestions, err = s.suggest(ctx, tx, l, in.Q)
	}
	return shown[0], err
}
