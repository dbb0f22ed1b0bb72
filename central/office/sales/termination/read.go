package termination

import (
	"cmp"
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/sales/equipment"
	"meridian/internal/pure/money"
)

const (
	columns = `id, sales_order, customer, account, region, reason, state, waiting, problem, final, invoice, requested_at, requested_by,
		closed_at, as_of`
	nameSQL = `(SELECT c.name FROM published.customers AS c WHERE c.id = t.customer) AS customer_name`
)

func read(ctx context.Context, tx store.Tx, where string, args ...any) ([]Termination, error) {
	return db.Rows[Termination](ctx, tx, "read terminations", `SELECT `+columns+` FROM terminations WHERE `+where, args...)
}

func load(ctx context.Context, tx store.Tx, user access.Principal, id string) (Termination, error) {
	found, err := read(ctx, tx, `id = $1`, id)
	if err != nil {
		return Termination{}, err
	}
	if len(found) == 0 || !user.InRegion(found[0].Region) {
		return Termination{}, fault.Missing("id", id, "the termination", "choose one from the list")
	}
	return found[0], nil
}

// OfOrder returns an order's termination, or the zero value.
func (s *Service) OfOrder(ctx context.Context, tx store.Tx, order string) (Termination, error) {
	if order == "" {
		return Termination{}, nil
	}
	found, err := read(ctx, tx, `sales_order = $1`, order)
	return cmp.Or(found...), err
}

// EndedService is a service of a termination.
type EndedService struct {
	Subscription string     `json:"subscription"`
	Login        string     `json:"login" needs:"personal:read"`
	Offering     string     `json:"offering"`
	EndedAt      *time.Time `doc:"Absent until the region has confirmed it." json:"ended_at,omitempty"`

	// The command to the region, and its result.
	Command, Detail     string `json:"-"`
	Terminated, Refused bool   `json:"-"`
	DoneAt              int64  `json:"-"`
}

func servicesOf(ctx context.Context, tx store.Tx, id string) ([]EndedService, error) {
	return db.Rows[EndedService](ctx, tx, "read a termination's services", `SELECT x.subscription, s.login, x.offering, x.ended_at, x.command, s.terminated,
			o.status = 'refused' AS refused, o.detail, o.done_at
		FROM terminated_services AS x JOIN published.subscriptions AS s ON s.id = x.subscription JOIN published.orders AS o ON o.id = x.command
		WHERE x.termination = $1 ORDER BY s.login`, id)
}

// Logins lists the logins of a termination's services.
func Logins(ctx context.Context, tx store.Tx, id string) ([]string, error) {
	services, err := servicesOf(ctx, tx, id)
	return db.Column(services, func(x EndedService) string { return x.Login }), err
}

func subscriptionsOf(services []EndedService) []string {
	return db.Column(services, func(x EndedService) string { return x.Subscription })
}

// Document is an invoice or a note that the account got during its termination.
type Document struct {
	ID     string `json:"id"`
	Number string `json:"number"`
	Kind   string `enum:"invoice,credit_note,debit_note" json:"kind"`
	Total  string `doc:"Negative for a credit note." json:"total" needs:"money:read"`
}

func documentsOf(ctx context.Context, tx store.Tx, t *Termination) ([]Document, error) {
	type row struct {
		ID, Number, Kind string
		Total            money.Amount
	}
	rows, err := db.Rows[row](ctx, tx, "read a termination's invoices", `SELECT i.id, i.number, i.kind, s.total
		FROM invoice_shares AS s JOIN published.invoices AS i ON i.id = s.invoice
		WHERE s.account = $1 AND i.account = $1 AND s.kind IN ('invoice', 'credit_note', 'debit_note')
		AND s.issued_at >= $2 AND s.issued_at <= coalesce($3::TIMESTAMPTZ, s.issued_at)
		ORDER BY s.issued_at, i.seq`, t.Account, t.RequestedAt, t.ClosedAt)
	return db.Column(rows, func(r row) Document { return Document{r.ID, r.Number, r.Kind, r.Total.String()} }), err
}

// Listed is a termination with its customer's name.
type Listed struct {
	Termination
	CustomerName string `json:"customer_name" needs:"personal:read"`
}

// Details is the response of GET /v1/terminations/{id}. Its amounts are today's.
type Details struct {
	Listed
	Note      string         `json:"note,omitempty" needs:"personal:read"`
	Services  []EndedService `json:"services" nullable:"false"`
	Documents []Document     `json:"documents,omitempty"`
	Settlement
}

type byID struct {
	ID string `json:"-" path:"id"`
}

func (s *Service) get(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Details, error) {
	t, err := load(ctx, tx, c.User, in.ID)
	if err != nil {
		return Details{}, err
	}
	return s.details(ctx, tx, &t)
}

func (s *Service) details(ctx context.Context, tx store.Tx, t *Termination) (out Details, _ error) {
	row, err := db.Row[struct {
		CustomerName string
		Note         []byte
		Served       bool
	}](ctx, tx, "read a termination's note", `SELECT note, `+nameSQL+`,
		EXISTS (SELECT 1 FROM published.subscriptions AS s WHERE s.account = t.account AND NOT s.terminated) AS served
		FROM terminations AS t WHERE id = $1`, t.ID)
	if err != nil {
		return out, err
	}
	if out.Listed = (Listed{*t, row.CustomerName}); row.Note != nil {
		notes, err := s.people.OpenTexts(ctx, tx, t.Customer, map[string][]byte{t.ID: row.Note})
		if err != nil {
			return out, err
		}
		out.Note = notes[t.ID]
	}
	if out.Services, err = servicesOf(ctx, tx, t.ID); err != nil {
		return out, err
	}
	if out.Documents, err = documentsOf(ctx, tx, t); err != nil {
		return out, err
	}
	rented, err := equipment.Rented(ctx, tx, subscriptionsOf(out.Services))
	if err != nil {
		return out, err
	}
	f, err := s.fundsOf(ctx, tx, t.Account, 0)
	out.Settlement = f.settlement(rented, t.Final && t.Invoiced() && !row.Served)
	return out, err
}

type filter struct {
	api.Page
	Customer string `query:"customer"`
	State    string `enum:"ending,invoicing,equipment,refund,closed" query:"state"`
	Reason   string `enum:"moving,price,quality,support,competitor,not_needed,non_payment,other" query:"reason"`
}

func list(ctx context.Context, tx store.Tx, c *api.Call, in filter) (api.List[Listed], error) {
	where := db.Where{Args: []any{in.Limit + 1}}
	if err := where.After(in.After, `(requested_at, id) < (?, ?)`, new(time.Time), new(string)); err != nil {
		return api.List[Listed]{}, err
	}
	where.Filter(`customer = ?`, in.Customer)
	where.Filter(`state = ?`, in.State)
	where.Filter(`reason = ?`, in.Reason)
	where.Filter(`region = ANY(?::TEXT[])`, c.User.Regions)
	found, err := db.Rows[Listed](ctx, tx, "list terminations", `SELECT `+columns+`, `+nameSQL+` FROM terminations AS t
		WHERE `+where.SQL()+` ORDER BY requested_at DESC, id DESC LIMIT $1`, where.Args...)
	return api.ListOf(found, in.Limit, func(t Listed) string { return db.Cursor(t.RequestedAt, t.ID) }), err
}

func (s *Service) export(ctx context.Context, tx store.Tx, customer string) (any, error) {
	found, err := read(ctx, tx, `customer = $1 ORDER BY requested_at`, customer)
	out := make([]Details, len(found))
	for i := range found {
		if err == nil {
			out[i], err = s.details(ctx, tx, &found[i])
		}
	}
	return out, err
}

func exportOwn(ctx context.Context, tx store.Tx, customer string) (any, error) {
	return db.Rows[struct {
		Reason      string    `json:"reason"`
		RequestedAt time.Time `json:"requested_at"`
	}](ctx, tx, "export terminations", `SELECT reason, requested_at FROM terminations WHERE customer = $1 ORDER BY requested_at`, customer)
}

func erase(ctx context.Context, tx store.Tx, customer string) error {
	_, err := db.Exec(ctx, tx, "erase the notes of terminations", `UPDATE terminations SET note = NULL WHERE customer = $1`, customer)
	return err
}
