package collections

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
)

// maxFileRows is the most invoices in one file for an agency.
const maxFileRows = 20_000

// Handover is an invoice that was handed over to an agency.
type Handover struct {
	CollectionAccount
	Agency        string    `json:"agency"`
	At            time.Time `json:"at"`
	Invoice       string    `json:"invoice"`
	InvoiceNumber string    `json:"invoice_number"`
	Due           string    `format:"date" json:"due"`
	Amount        string    `doc:"What was open at the hand-over." json:"amount" needs:"money:read"`
	Open          string    `doc:"What the customer has still not paid, whether or not it was written off." json:"open" needs:"money:read"`
	Fees          string    `doc:"The same of its late fees." json:"fees" needs:"money:read"`
}

// HandoverFilter selects handed-over invoices.
type HandoverFilter struct {
	Agency string `json:"-" query:"agency"`
	From   string `doc:"The first day of hand-over, as 2027-07-01." json:"-" query:"from"`
	State  string `doc:"paid lists the cases to recall from the agency." enum:"unpaid,paid" json:"-" query:"state"`
}

type handoverListRequest struct {
	api.Page
	HandoverFilter
}

func (s *Service) handovers(ctx context.Context, f HandoverFilter, after string, limit int) ([]Handover, error) {
	var from time.Time
	var account, invoice string
	err := db.ParseCursor(after, &account, &invoice)
	if err != nil {
		return nil, err
	}
	if f.From != "" {
		if from, err = time.ParseInLocation(time.DateOnly, f.From, s.zone); err != nil {
			return nil, fault.Bad("from", f.From, "this is not a date", "write it as 2027-07-01")
		}
	}
	type row struct {
		Handover
		DueDate                    time.Time
		Handed, Unpaid, UnpaidFees money.Amount
	}
	rows, err := store.Read(ctx, s.env.Reports, "collections.handovers", func(ctx context.Context, tx store.Tx) ([]row, error) {
		return db.Rows[row](ctx, tx, "list hand-overs", `SELECT s.account, coalesce(a.number::TEXT, '') AS number,
			a.customer, c.name, i.currency, s.detail AS agency, s.at,
				s.invoice, i.number AS invoice_number, i.due_date, s.amount AS handed, i.open + i.written_off AS unpaid,
				(SELECT coalesce(sum(n.open + n.written_off), 0)::INT8 FROM collection_steps AS f JOIN published.invoices AS n ON n.id = f.detail
					WHERE f.account = s.account AND f.invoice = s.invoice AND f.action = 'late_fee') AS unpaid_fees
			FROM collection_steps AS s JOIN published.invoices AS i ON i.id = s.invoice
			JOIN published.accounts AS a ON a.id = s.account JOIN published.customers AS c ON c.id = a.customer
			WHERE s.action = 'agency' AND (s.account, s.invoice) > ($1::TEXT, $2::TEXT) AND s.at >= $3::TIMESTAMPTZ AND $4::TEXT IN ('', s.detail)
				AND $5::TEXT IN ('', CASE WHEN i.open + i.written_off > 0 THEN 'unpaid' ELSE 'paid' END)
			ORDER BY s.account, s.invoice LIMIT $6`, account, invoice, from, f.Agency, f.State, limit)
	})
	return db.Column(rows, func(r row) Handover {
		text := func(a money.Amount) string { return invoices.AmountText(a, money.Currency(r.Currency)) }
		r.At, r.Due, r.Amount, r.Open, r.Fees = r.At.UTC(), date(r.DueDate), text(r.Handed), text(r.Unpaid), text(r.UnpaidFees)
		return r.Handover
	}), err
}

func (s *Service) listHandovers(ctx context.Context, _ *api.Call, in handoverListRequest) (api.List[Handover], error) {
	list, err := s.handovers(ctx, in.HandoverFilter, in.After, in.Limit+1)
	return api.ListOf(list, in.Limit, func(h Handover) string { return db.Cursor(h.Account, h.Invoice) }), err
}

func (s *Service) handoverFile(ctx context.Context, c *api.Call, in HandoverFilter) (api.File, error) {
	list, err := s.handovers(ctx, in, "", maxFileRows+1)
	if err != nil {
		return api.File{}, err
	}
	if len(list) > maxFileRows {
		return api.File{}, fault.New(fault.TooLarge, "", "", fmt.Sprintf("a file holds at most %d invoices", maxFileRows), "narrow the list with from or state")
	}
	ids := slices.Compact(slices.Sorted(slices.Values(db.Column(list, func(h Handover) string { return h.Customer }))))
	records, err := store.Run(ctx, s.env.DB, "collections.export", func(ctx context.Context, tx store.Tx) (map[string]*records.Record, error) {
		if err := s.disclose(ctx, tx, c, len(ids)); err != nil {
			return nil, err
		}
		return s.customers.Unmasked(ctx, tx, ids)
	})
	if err != nil {
		return api.File{}, err
	}
	table := tabular.Table{
		Header: []string{
			"amount", "open", "fees", "currency", "invoice", "due", "handed_over", "agency", "account", "name",
			"tax_number", "phones", "emails", "address",
		},
		Numeric: []bool{true, true, true},
	}
	for i := range list {
		h, r := &list[i], records[list[i].Customer]
		if r == nil || r.Locked {
			return api.File{}, fault.New(fault.Unavailable, "", "", "the customers' contacts cannot be read", "give this server the installation's data key")
		}
		table.Rows = append(table.Rows, []string{h.Amount, h.Open, h.Fees, h.Currency, h.InvoiceNumber, h.Due, date(h.At.In(s.zone)), h.Agency,
			h.Number, h.Name, r.TaxNumber, strings.Join(r.Phones, ", "), strings.Join(r.Emails, ", "), postalAddress(r.Addresses)})
	}
	return api.File{Name: "handover-" + date(s.invoices.Today()) + ".csv", Write: table.WriteCSV}, nil
}

// disclose counts an export of customers' contacts against the user's limit, and audits it.
func (s *Service) disclose(ctx context.Context, tx store.Tx, c *api.Call, n int) error {
	if n == 0 {
		return nil
	}
	if err := s.env.Disclose(ctx, tx, c.User, c.From, feature.Export, n); err != nil {
		return err
	}
	after, err := json.Marshal(map[string]any{"format": "csv", "rows": n, "personal": true})
	if err != nil {
		return err
	}
	return s.env.Core.Access.Record(ctx, tx, access.Audit{
		Operator: c.User.Login, From: c.From, Action: "export", Object: "/v1/collections/handovers/file",
		Before: []byte("null"), After: after,
	})
}

// postalAddress prefers the billing address to the first one.
func postalAddress(list []records.Address) string {
	if len(list) == 0 {
		return ""
	}
	a := list[max(slices.IndexFunc(list, func(a records.Address) bool { return a.Kind == "billing" }), 0)]
	return strings.Join(slices.DeleteFunc([]string{a.Street, a.Postcode, a.City, a.Country}, func(part string) bool { return part == "" }), ", ")
}
