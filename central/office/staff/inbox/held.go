package inbox

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access/approvals"
	"meridian/central/database/db"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/money"
)

// Bounds of what a response shows.
const (
	maxAbout      = 10 // subjects of one proposal
	maxOfCustomer = 20 // proposals
)

// Subject is a record that a proposal concerns.
type Subject struct {
	Kind     string `doc:"The record's path below /v1, such as invoices." json:"kind"`
	ID       string `json:"id"`
	Name     string `doc:"A number, a login or a customer's name." json:"name,omitempty" needs:"personal:read"`
	Customer string `doc:"Of an account or a service." json:"customer,omitempty"`
}

// Field is a value of a held request.
type Field struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Given is the sum of a user's give-aways of one kind.
type Given struct {
	Kind     string `json:"kind"`
	Count    int    `json:"count"`
	Amount   string `db:"-" json:"amount"`
	Currency string `json:"currency"`
}

// describe adds what a held request asks for, and for whom.
func describe(ctx context.Context, tx store.Tx, a *Approval, p approvals.Proposal) error {
	held, err := api.HeldRequestOf(p)
	if err != nil {
		return err
	}
	a.Kind, a.Month, a.Rules, a.Fields = KindOf(held), held.Path["month"], held.Rules, fieldsOf(held)
	if a.Kind == massChange {
		a.MassChange = held.Path["id"]
	}
	if a.Kind != reopening {
		a.Month = ""
	}
	if a.About, err = subjectsOf(ctx, tx, held); err != nil {
		return err
	}
	if a.Request, err = requestOf(ctx, tx, held, p.Action == api.OverLimit); a.Request == nil {
		return err
	}
	a.Request.Payer, err = owner(ctx, tx, a.Request.Account, a.subject("customers").ID)
	if err == nil && a.Kind == "transfer" {
		a.Request.To, err = owner(ctx, tx, held.Field("to"), "")
	}
	return err
}

// subject returns the first subject of a kind, or the zero value.
func (a Approval) subject(kind string) Subject {
	for _, s := range a.About {
		if s.Kind == kind {
			return s
		}
	}
	return Subject{}
}

// requestOf returns nil for a request without money.
func requestOf(ctx context.Context, tx store.Tx, held api.HeldRequest, overLimit bool) (*Request, error) {
	q := &Request{
		Amount: held.Amount.String(), Currency: string(held.Currency), Account: held.Account, Method: held.Field("method"),
		Partner: cmp.Or(held.Field("partner"), held.Path["code"]), Note: cmp.Or(held.Field("reference"), held.Field("reason")),
	}
	switch path := strings.TrimPrefix(held.Route, "POST /v1/"); {
	case path == "cash/receipts/{id}/reverse":
		return receiptOf(ctx, tx, held.Path["id"])
	case path == "vouchers/redeem":
		q.Method, q.Note = "voucher", held.Field("code") // the serial number
	case strings.HasPrefix(path, "bank/"):
		q.Method = "bank"
	case strings.HasPrefix(path, "cash/"):
		q.Method = "cash"
	}
	if held.Used > 0 {
		q.Used = held.Used.String()
	}
	if overLimit {
		q.Limit = held.Limit.String()
		return q, nil
	}
	if len(held.Gifts) == 0 {
		return nil, nil
	}
	var sum money.Amount
	for _, g := range held.Gifts {
		sum += g.Amount
	}
	q.Amount, q.Currency, q.Account = sum.String(), string(held.Gifts[0].Currency), held.Gifts[0].Account
	return q, nil
}

// receiptOf shows whose cash a reversal would hand back, and how much.
func receiptOf(ctx context.Context, tx store.Tx, payment string) (*Request, error) {
	p, err := db.Row[struct {
		Amount                       money.Amount
		Currency, Account, Reference string
	}](ctx, tx, "read a receipt's payment", `SELECT amount, currency, account, reference FROM published.payments WHERE id = $1`, payment)
	if err != nil {
		return nil, err
	}
	return &Request{Amount: p.Amount.String(), Currency: p.Currency, Account: p.Account, Method: "cash", Note: p.Reference}, nil
}

// owner returns an account's customer, or else the customer with an id, or nil.
func owner(ctx context.Context, tx store.Tx, account, customer string) (*Party, error) {
	found, err := db.Rows[Party](ctx, tx, "owner of an account", `SELECT id, name FROM published.customers
		WHERE id = coalesce((SELECT customer FROM published.accounts WHERE id = $1), $2)`, account, customer)
	if len(found) == 0 {
		return nil, err
	}
	return &found[0], err
}

func splitSubject(subject string) (kind, id string) {
	i := strings.LastIndex(subject, "/")
	return subject[:max(i, 0)], subject[i+1:]
}

// subjectsOf names a request's first subjects. It leaves out those that the request would create.
func subjectsOf(ctx context.Context, tx store.Tx, held api.HeldRequest) (out []Subject, _ error) {
	queries := map[string]string{
		"accounts":  `SELECT coalesce(number::TEXT, '') AS name, customer FROM published.accounts WHERE id = $1`,
		"customers": `SELECT name, id AS customer FROM published.customers WHERE id = $1`,
		"invoices":  `SELECT number AS name, customer FROM published.invoices WHERE id = $1`,
		"subscriptions": `SELECT s.login AS name, a.customer FROM published.subscriptions AS s
			JOIN published.accounts AS a ON a.id = s.account WHERE s.id = $1`,
	}
	for _, subject := range held.About[:min(len(held.About), maxAbout)] {
		kind, id := splitSubject(subject)
		found := []Subject{{}}
		if query := queries[kind]; query != "" {
			var err error
			if found, err = db.Rows[Subject](ctx, tx, "name a subject of a proposal", query, id); err != nil {
				return nil, err
			}
		}
		for _, s := range found {
			s.Kind, s.ID = kind, id
			out = append(out, s)
		}
	}
	return out, nil
}

// fieldsOf lists the values of a request that the pages have words for. Those of a request about settings are all shown.
func fieldsOf(held api.HeldRequest) (out []Field) {
	labels, all := fieldLabels(), slices.Contains([]string{"settings", "emergency_credit", "credit_class"}, KindOf(held))
	var walk func(name string, value any)
	walk = func(name string, value any) {
		switch value := value.(type) {
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(value)) {
				walk(strings.TrimPrefix(name+"."+strings.ToLower(key), "."), value[key])
			}
		case []any:
			for _, item := range value {
				walk(name, item)
			}
		default:
			if value != nil && value != "" && (all || labels[name] != "") && len(out) < 2*maxAbout {
				out = append(out, Field{name, fmt.Sprint(value)})
			}
		}
	}
	walk("", held.Values())
	return out
}

// givenBy sums a user's give-aways in the month of an instant.
func (s service) givenBy(ctx context.Context, tx store.Tx, login string, at time.Time) ([]Given, error) {
	at = at.In(tz.Of(s.env.Installation))
	month := time.Date(at.Year(), at.Month(), 1, 0, 0, 0, 0, at.Location())
	type row struct {
		Given
		Micros money.Amount
	}
	rows, err := db.Rows[row](ctx, tx, "sum a user's give-aways", `SELECT kind, currency, count(*) AS count, sum(amount)::INT8 AS micros
		FROM published.giveaways WHERE author = $1 AND at >= $2 AND at < $3 AND amount > 0
		GROUP BY kind, currency ORDER BY currency, kind`, login, month, month.AddDate(0, 1, 0))
	return db.Column(rows, func(r row) Given {
		r.Amount = r.Micros.String()
		return r.Given
	}), err
}

type customerRequest struct {
	Customer string `json:"-" path:"id"`
	About    string `doc:"Only those about one of the customer's records, such as invoices/ID or tickets/ID." json:"-" query:"about"`
}

// ofCustomer shows whoever may see the customer's money what waits and what was decided, even if they may not decide it.
func (s service) ofCustomer(ctx context.Context, tx store.Tx, c *api.Call, in customerRequest) (out api.List[Approval], _ error) {
	accounts, err := db.Values[string](ctx, tx, "list a customer's accounts", `SELECT id FROM published.accounts WHERE customer = $1`,
		in.Customer)
	if err != nil {
		return out, err
	}
	own := append(db.Column(accounts, func(id string) string { return "accounts/" + id }), "customers/"+in.Customer)
	subjects := own
	if in.About != "" {
		subjects = []string{in.About}
	}
	found, err := s.env.Core.Approvals.AboutTx(ctx, tx, maxOfCustomer, subjects...)
	if err != nil {
		return out, err
	}
	out.Items = []Approval{}
	for _, p := range found {
		held, err := api.HeldRequestOf(p)
		if err != nil || !slices.ContainsFunc(held.About, func(subject string) bool { return slices.Contains(own, subject) }) {
			continue // it is no held request, or another customer's
		}
		if !s.inRegions(ctx, tx, c, held) {
			continue
		}
		a, err := s.view(ctx, tx, c.User, p, true)
		if err != nil {
			return out, err
		}
		out.Items = append(out.Items, a)
	}
	return out, nil
}

// inRegions reports whether all of a request's accounts are in the user's regions.
func (s service) inRegions(ctx context.Context, tx store.Tx, c *api.Call, held api.HeldRequest) bool {
	var refs []api.Ref
	for _, subject := range held.About {
		if kind, id := splitSubject(subject); kind == "accounts" {
			refs = append(refs, api.Ref{Field: "account", Kind: api.AccountRef, ID: id})
		}
	}
	return s.env.API.CheckScope(ctx, tx, c.User, refs...) == nil
}
