package wallet

import (
	"context"
	"io"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/money"
)

// Bill is an issued invoice or note. The amounts of a credit note are negative.
type Bill struct {
	ID       string         `json:"id"`
	Number   string         `json:"number"`
	Kind     invoices.Kind  `enum:"invoice,credit_note,debit_note,pro_forma" json:"kind"`
	State    string         `doc:"A credit note or pro-forma has none." enum:"unpaid,overdue,paid,closed" json:"state,omitempty"`
	Account  string         `doc:"The account that pays." json:"account"`
	Branch   string         `doc:"The buyer, if it is one of your branches." json:"branch,omitempty"`
	Date     string         `format:"date" json:"date"`
	DueDate  string         `format:"date" json:"due_date"`
	Currency money.Currency `json:"currency"`
	Total    string         `json:"total"`
	Tax      string         `json:"tax,omitempty"`
	Open     string         `doc:"What is still to pay." json:"open,omitempty"`
	Lines    []BillLine     `doc:"Not in a list." json:"lines,omitempty"`
	Forms    []string       `doc:"The values of form that its PDF can be had in. The first is the default. Not in a list." json:"forms,omitempty"`
}

// BillLine is a printed line.
type BillLine struct {
	Line        int    `json:"line"`
	Branch      string `json:"branch,omitempty"`
	Service     string `json:"service,omitempty"`
	Description string `json:"description,omitempty"`
	From        string `format:"date" json:"from,omitempty"`
	To          string `doc:"The last day." format:"date" json:"to,omitempty"`
	Amount      string `doc:"With tax." json:"amount"`
	Rounding    bool   `json:"rounding,omitempty"`
	Login       string `json:"login,omitempty"`
}

func (s *service) billOf(c *portal.Call, v *invoices.Invoice, buyer string) Bill {
	out := Bill{ID: v.ID, Number: v.Number, Kind: v.Kind, Account: v.Account, Date: v.Date.Format(time.DateOnly), DueDate: v.Due.Format(time.DateOnly),
		Currency: v.Currency, Total: v.Total.String(), Tax: unlessZero(v.Tax), Open: unlessZero(v.Open)}
	if v.Customer != c.Customer {
		out.Branch = buyer
	}
	switch state := v.StateOn(s.invoices.Today()); {
	case state == invoices.Overdue || state == invoices.Paid:
		out.State = string(state)
	case v.Open > 0:
		out.State = "unpaid"
	case state != invoices.Issued:
		out.State = "closed"
	}
	return out
}

// listBills goes by the buyer, so a branch does not see the invoice that its company gets for all branches. The company
// may have no account of its own, and its branches may be switched off in self-care.
func (s *service) listBills(ctx context.Context, tx store.Tx, c *portal.Call, in api.Page) (api.List[Bill], error) {
	before, id := time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC), ""
	if err := agentNeeds(c, access.InvoicesRead); err != nil {
		return api.List[Bill]{}, err
	}
	if err := db.ParseCursor(in.After, &before, &id); err != nil {
		return api.List[Bill]{}, err
	}
	type row struct {
		invoices.Invoice
		Name string
	}
	rows, err := db.Rows[row](ctx, tx, "list a customer's invoices", `SELECT i.id, i.number, i.kind, i.state, i.account, i.customer, i.issue_date, i.due_date,
			i.currency, i.total, i.tax, i.open, i.created_at, (SELECT name FROM published.customers WHERE id = i.customer) AS name
		FROM published.invoices AS i WHERE i.id IN (
			WITH RECURSIVE units (id) AS (SELECT $1::TEXT UNION SELECT p.customer FROM customer_profiles AS p
			JOIN units ON p.parent = units.id WHERE p.parent <> '')
			SELECT s.invoice FROM units JOIN published.accounts AS a ON a.customer = units.id JOIN invoice_shares AS s ON s.account = a.id)
			AND i.customer = ANY($2::TEXT[]) AND i.number <> '' AND i.`+invoices.DocumentSQL+` AND (i.created_at, i.id) < ($3::TIMESTAMPTZ, $4::TEXT)
		ORDER BY i.created_at DESC, i.id DESC LIMIT $5`, c.Customer, c.Units, before, id, in.Limit+1)
	page := api.ListOf(rows, in.Limit, func(r row) string { return db.Cursor(r.CreatedAt, r.ID) })
	return api.List[Bill]{Next: page.Next, Items: db.Column(page.Items, func(r row) Bill { return s.billOf(c, &r.Invoice, r.Name) })}, err
}

type byInvoice struct {
	Invoice string `json:"-" own:"invoice" path:"invoice"`
}

func (s *service) loadInvoice(ctx context.Context, tx store.Tx, c *portal.Call, id string) (*invoices.Invoice, error) {
	if err := agentNeeds(c, access.InvoicesRead); err != nil {
		return nil, err
	}
	v, err := s.invoices.LoadFor(ctx, tx, c.User, id)
	if err == nil && !v.Kind.IsDocument() {
		return nil, fault.New(fault.NotFound, "invoice", "", portal.NotYours, "")
	}
	return v, err
}

func (s *service) getBill(ctx context.Context, tx store.Tx, c *portal.Call, in byInvoice) (Bill, error) {
	v, err := s.loadInvoice(ctx, tx, c, in.Invoice)
	if err != nil {
		return Bill{}, err
	}
	out, branches := s.billOf(c, v, v.Buyer.Name), map[string]string{}
	out.Forms = v.Forms()
	for _, share := range v.Shares {
		branches[share.Account] = share.Name
	}
	for i := range v.Lines {
		l := &v.Lines[i]
		line := BillLine{
			Line: i + 1, Branch: branches[l.Account], Service: l.Service, Login: l.Login, Description: l.Description,
			Amount: (l.Net + l.Tax).String(), Rounding: l.Kind == invoices.LineRounding,
		}
		if !l.From.IsZero() {
			line.From, line.To = l.From.Format(time.DateOnly), l.To.Format(time.DateOnly)
		}
		out.Lines = append(out.Lines, line)
	}
	return out, nil
}

type billPDFRequest struct {
	Invoice string `json:"-" own:"invoice" path:"invoice"`
	Form    string `doc:"One of the invoice's forms. The default is its first." enum:"@tax-forms" json:"-" query:"form"`
}

func (s *service) billPDF(ctx context.Context, tx store.Tx, c *portal.Call, in billPDFRequest) (api.File, error) {
	v, err := s.loadInvoice(ctx, tx, c, in.Invoice)
	if err != nil {
		return api.File{}, err
	}
	if in.Form != "" && v.CheckForm(in.Form) != nil { // the reasons and remedies are for the staff
		return api.File{}, fault.New(fault.Conflict, "form", in.Form, "this document does not have this form", "ask our support for it")
	}
	d, err := s.forms.InForm(ctx, tx, v, "", in.Form)
	if err != nil {
		return api.File{}, err
	}
	if c.Viewing {
		v.Buyer.Mask()
	}
	return api.File{Name: d.FileName(), Write: func(w io.Writer) error {
		_, err := s.forms.PDF(w, d)
		return err
	}}, nil
}
