package invoices

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const tag = "Invoices"

func (s *Service) routes() {
	op := func(path, id, summary, description string) api.Op {
		return api.Op{
			Path: "/v1/invoices" + path, ID: id, Summary: summary, Description: description, Tag: tag,
			Permission: access.InvoicesRead, Scope: api.Filtered,
		}
	}
	list := op("", "list-invoices", "List invoices and notes", "Newest first. Drafts, credit notes, debit notes and pro-formas are included.")
	list.Refs = api.Refs{"account": api.AccountRef, "customer": api.CustomerRef, "region": api.RegionRef}
	readtx.Get(s.env, list, s.list)
	readtx.Get(s.env, op("/{id}", "get-invoice", "Get an invoice or note", "With its lines, taxes, subtotals, allocations and notes."), s.get)
	charges := op("/{id}/lines/{line}/charges", "list-line-charges", "List the charges of an invoice's line",
		"One row for each day, with the address of its ledger entries.")
	charges.And = []access.Permission{access.MoneyRead}
	readtx.Get(s.env, charges, s.charges)

	readtx.Get(s.env, api.Op{Path: "/v1/accounts/{id}/open-items", ID: "list-open-items", Summary: "List what an account owes",
		Description: "Invoices, debit notes, chargebacks, imported debts and deposits that are not settled.", Tag: tag,
		Permission: access.MoneyRead, Scope: api.ByRef, Refs: api.Refs{"id": api.AccountRef}}, s.openItems)

	correct := func(path, id, summary, description, amount string) api.Op {
		o := op("/{id}/"+path, id, summary, description)
		o.Permission, o.Amount = access.InvoicesCorrect, amount
		return o
	}
	api.Post(s.env.API, correct("credit-notes", "issue-credit-note", "Issue a credit note",
		"Without amount and lines it credits all that is left of the invoice. The account is credited with the note's total.", "amount"), s.credit)
	api.Query(s.env.API, correct("credit-notes/preview", "preview-credit-note", "Preview a credit note", "Returns the note without issuing it.", ""),
		readtx.Wrap(s.env.DB, "invoices.preview", s.previewCredit))
	api.Post(s.env.API, correct("debit-notes", "issue-debit-note", "Issue a debit note", "The account is debited, also without funds.", "amount"), s.debit)
	api.Post(s.env.API, correct("write-off", "write-off-invoice", "Write off an invoice",
		"Books what is open, or a part of it, as bad debt.", "amount"), s.writeOff)
	api.Post(s.env.API, correct("payments", "assign-payment", "Assign a payment to an invoice",
		"The payment pays this invoice first. The invoices that it paid before may be open again.", ""), s.assign)
	api.Post(s.env.API, correct("details", "add-invoice-details", "Add the details that a document's tax forms lack",
		"Copies them from the legal entity and the customer as they are now. Nothing else on the document changes.", ""), s.addDetails)
}

type invoiceRef struct {
	ID string `doc:"The document's id or its printed number." json:"-" path:"id"`
}

// visible loads a document by its id or number, if it is in the user's regions.
func (s *Service) visible(ctx context.Context, tx store.Tx, user access.Principal, id string) (*Invoice, InvoiceSummary, error) {
	named, err := ByNumbers(ctx, tx, []string{id})
	if err != nil {
		return nil, InvoiceSummary{}, err
	}
	if len(named) == 1 {
		id = named[0].ID
	}
	v, err := s.Load(ctx, tx, id)
	if err != nil {
		return nil, InvoiceSummary{}, err
	}
	found, err := s.summaries(ctx, tx, user, invoiceFilter{id: id})
	if len(found) == 0 {
		return nil, InvoiceSummary{},
			cmp.Or[error](err, fault.New(fault.Forbidden, "id", "",
				"the invoice or a branch on it is outside your regions", "ask a user who has all of its regions"))
	}
	return v, found[0], nil
}

func (s *Service) get(ctx context.Context, tx store.Tx, c *api.Call, in invoiceRef) (d InvoiceDetail, err error) {
	v, summary, err := s.visible(ctx, tx, c.User, in.ID)
	if err != nil {
		return d, err
	}
	left, err := linesLeft(ctx, tx, v)
	if err != nil {
		return d, err
	}
	d = v.detail(s.Today(), left)
	if d.InvoiceSummary = summary; v.Kind.IsDocument() {
		d.Forms, d.Missing = v.Forms(), v.missingDetails()
	}
	if d.Notes, err = s.summaries(ctx, tx, c.User, invoiceFilter{Page: api.Page{Limit: 1000}, Account: v.Account, Sort: "date", corrects: v.ID}); err != nil {
		return d, err
	}
	d.Allocations, err = allocationsOf(ctx, tx, v)
	return d, err
}

func allocationsOf(ctx context.Context, tx store.Tx, v *Invoice) ([]InvoiceAllocation, error) {
	type row struct {
		Kind, Source, Reference string
		At                      time.Time
		Amount                  money.Amount
	}
	rows, err := db.Rows[row](ctx, tx, "read an invoice's allocations", `SELECT a.kind, a.source, a.at, a.amount,
		coalesce((SELECT reference FROM payments WHERE id = a.source),
			(SELECT number FROM invoices WHERE id = a.source), (SELECT reason FROM centre_movements WHERE id = a.source), '') AS reference
		FROM (SELECT kind, source, min(at) AS at, sum(amount)::INT8 AS amount FROM invoice_allocations
		WHERE account = ANY($1::TEXT[]) AND invoice = $2 AND source <> $2
			GROUP BY kind, source HAVING sum(amount) <> 0) AS a ORDER BY a.at, a.source`, accountsOf([]*Invoice{v}), v.ID)
	return db.Column(rows, func(r row) InvoiceAllocation {
		if r.Kind == fundDeposit {
			r.Kind = fundOther
		}
		return InvoiceAllocation{r.Kind, r.Source, r.Reference, r.At.UTC(), v.text(r.Amount)}
	}), err
}

type lineRef struct {
	ID   string `json:"-" path:"id"`
	Line string `doc:"The line's number, from 1." json:"-" path:"line"`
}

// LineCharges is what an invoice's line sums.
type LineCharges struct {
	Customer string       `doc:"The owner of the line's account." json:"customer"`
	Items    []LineCharge `json:"items" nullable:"false"`
}

// LineCharge is one day's charges of a line.
type LineCharge struct {
	Day      string `format:"date" json:"day"`
	Quantity int64  `json:"quantity,omitempty"`
	Unit     string `json:"unit,omitempty"`
	Discount string `json:"discount,omitempty"`
	Amount   string `doc:"Exact, so it may have more decimals than the currency." json:"amount"`
	Entries  string `doc:"The route that lists the day's ledger entries. The source of each is the id for GET /v1/entries/{id}/why." json:"entries"`
}

func (s *Service) charges(ctx context.Context, tx store.Tx, c *api.Call, in lineRef) (out LineCharges, err error) {
	v, _, err := s.visible(ctx, tx, c.User, in.ID)
	if err != nil {
		return out, err
	}
	n, err := strconv.Atoi(in.Line)
	if err != nil || n < 1 || n > len(v.Lines) {
		return out, fault.Missing("line", in.Line, "a line with this number", "count the invoice's lines from 1")
	}
	l := &v.Lines[n-1]
	owners, err := readAccounts(ctx, tx, []string{l.Account})
	if err != nil {
		return out, err
	}
	rows, err := lineCharges(ctx, tx, v, l)
	return LineCharges{Customer: owners[l.Account].Customer, Items: db.Column(rows, func(r chargeRow) LineCharge {
		from := time.Date(r.Day.Year(), r.Day.Month(), r.Day.Day(), 0, 0, 0, 0, s.zone)
		return LineCharge{dateText(r.Day), r.Quantity, r.Unit, v.unlessZero(r.Discount), v.text(r.Amount),
			web.URL(web.Path("/v1/accounts", l.Account, "activity"), "subscription", l.Subscription, "itemized", "true",
				"from", from.Format(time.RFC3339), "to", from.AddDate(0, 0, 1).Format(time.RFC3339))}
	})}, err
}

type chargeRow struct {
	Day              time.Time
	Quantity         int64
	Unit             string
	Discount, Amount money.Amount
}

// lineCharges reads a line's rows of daily_charges. Where several lines have the same component, as after a change of
// the tax rate, each has the days of its period.
func lineCharges(ctx context.Context, tx store.Tx, v *Invoice, l *Line) ([]chargeRow, error) {
	rows, err := db.Rows[chargeRow](ctx, tx, "read a line's charges", `SELECT day, quantity, unit, discount, amount FROM daily_charges
		WHERE account = $1 AND invoice = $2 AND subscription = $3 AND kind = $4 AND offering = $5 AND component = $6 ORDER BY day`,
		l.Account, v.ID, l.Subscription, l.Kind, l.Offering, l.Component)
	total := func(rows []chargeRow) money.Amount {
		return sum(db.Column(rows, func(r chargeRow) money.Amount { return r.Amount }))
	}
	// A fee in arrears falls due on the day after its period.
	for _, shift := range []int{0, 1} {
		from, to := l.From.AddDate(0, 0, shift), l.To.AddDate(0, 0, shift)
		within := slices.DeleteFunc(slices.Clone(rows), func(r chargeRow) bool { return r.Day.Before(from) || r.Day.After(to) })
		if total(rows) != l.Exact && total(within) == l.Exact {
			return within, err
		}
	}
	return rows, err
}
