package invoiceforms

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strconv"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/platform/projection"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// usagePage is how many rows of a CSV file are in memory at once.
const usagePage = 2000

type usageRequest struct {
	FormRequest
	By string `default:"day" doc:"day lists the charges. session lists the period's sessions and calls, and needs sessions:read." enum:"day,session" json:"-" query:"by"`
}

func (s *Service) usageRoute(ctx context.Context, c *api.Call, in usageRequest) (api.File, error) {
	d, err := s.load(ctx, c, in.FormRequest, "")
	if err != nil {
		return api.File{}, err
	}
	v, w := d.Invoice, wording{s.locale(d), d.Invoice}
	switch {
	case v.State == invoices.Draft:
		return api.File{}, fault.New(fault.Conflict, "id", v.ID, "a draft has no itemised usage yet", "issue it first")
	case in.By != "session":
		return api.File{Name: fileName(v, "-usage.csv"), Write: func(out io.Writer) error { return s.writeCharges(ctx, out, w) }}, nil
	case !c.User.Can(access.SessionsRead):
		return api.File{}, fault.New(fault.Forbidden, "by", in.By, "listing sessions needs the permission sessions:read", "leave out by, or ask an admin")
	case v.From.IsZero():
		return api.File{}, fault.New(fault.Conflict, "by", in.By, "the document has no period", "leave out by")
	}
	since, err := store.Read(ctx, s.env.DB, "invoiceforms.retention", projection.SessionsKeptSince)
	if err != nil {
		return api.File{}, err
	}
	if s.midnight(v.From).Before(since) {
		return api.File{}, fault.New(fault.Conflict, "by", in.By, "sessions before "+since.In(s.zone).
			Format(time.RFC3339)+" are no longer kept, so the list would be incomplete",
			"leave out by to list the charges by day")
	}
	return api.File{Name: fileName(v, "-sessions.csv"), Write: func(out io.Writer) error { return s.writeSessions(ctx, out, w, c.User) }}, nil
}

func (s *Service) midnight(day time.Time) time.Time {
	return time.Date(day.Year(), day.Month(), day.Day(), 0, 0, 0, 0, s.zone)
}

func header(titles ...string) []string { return db.Column(titles, web.Plain) }

type chargeKey struct{ Account, Subscription, Kind, Offering, Component string }

type charge struct {
	Day                                              time.Time
	Account, Subscription, Kind, Offering, Component string
	Login, Unit                                      string
	Quantity                                         int64
	Discount, Amount                                 money.Amount
}

// chargesAfter reads the next charges of an invoice and an account.
func chargesAfter(ctx context.Context, tx store.Tx, invoice string, last *charge) ([]charge, error) {
	return db.Rows[charge](ctx, tx, "read an invoice's charges", `SELECT c.day, c.account, c.subscription, c.kind, c.offering, c.component,
			coalesce((SELECT s.login FROM published.subscriptions AS s WHERE s.id = c.subscription), '') AS login, c.unit, c.quantity, c.discount, c.amount
		FROM daily_charges AS c WHERE c.account = $1 AND c.invoice = $2 AND (c.amount <> 0 OR c.quantity <> 0 OR c.discount <> 0)
			AND (c.day, c.subscription, c.kind, c.offering, c.component) > ($3::DATE, $4, $5, $6, $7)
		ORDER BY c.day, c.subscription, c.kind, c.offering, c.component LIMIT $8`,
		last.Account, invoice, last.Day, last.Subscription, last.Kind, last.Offering, last.Component, usagePage)
}

// writeCharges lists what each line is made of, by day, with the ledger's exact amounts.
func (s *Service) writeCharges(ctx context.Context, out io.Writer, w wording) error {
	lines := map[chargeKey]*invoices.Line{}
	for i := range w.v.Lines {
		l := &w.v.Lines[i]
		lines[chargeKey{l.Account, l.Subscription, l.Kind, l.Offering, l.Component}] = l
	}
	table := tabular.Table{Numeric: []bool{5: true, 7: true, 8: true}, Header: header(web.T(w, "Date"), web.T(w, "Customer account"), web.T(w, "Login"),
		web.T(w, "Service"), web.T(w, "Description"), web.T(w, "Quantity"), web.T(w, "Unit"), web.T(w, "Discount"), web.T(w, "Amount"), web.T(w, "Currency"))}
	if err := table.WriteCSV(out); err != nil {
		return err
	}
	for _, share := range w.v.Shares {
		for last := (&charge{Account: share.Account}); last != nil; {
			page, err := store.Read(ctx, s.env.DB, "invoiceforms.charges", func(ctx context.Context, tx store.Tx) ([]charge, error) {
				return chargesAfter(ctx, tx, w.v.ID, last)
			})
			if err != nil {
				return err
			}
			table.Rows = db.Column(page, func(c charge) []string {
				l := cmp.Or(lines[chargeKey{c.Account, c.Subscription, c.Kind, c.Offering, c.Component}],
					&invoices.Line{Service: c.Offering, Description: c.Component})
				return []string{c.Day.Format(time.DateOnly), share.Number, c.Login, l.Service, web.Plain(l.Description),
					strconv.FormatInt(c.Quantity, 10), c.Unit,
					invoices.AmountText(c.Discount, w.v.Currency), invoices.AmountText(c.Amount, w.v.Currency), string(w.v.Currency)}
			})
			if err := table.AppendCSV(out); err != nil {
				return err
			}
			if last = nil; len(page) == usagePage {
				last = &page[usagePage-1]
			}
		}
	}
	return nil
}

// writeSessions lists, for each subscription in the user's regions, the sessions that began in the invoice's period.
func (s *Service) writeSessions(ctx context.Context, out io.Writer, w wording, user access.Principal) error {
	table := tabular.Table{Numeric: []bool{3: true, 4: true, 5: true}, Header: header(web.T(w, "Start"), web.T(w, "Login"), web.T(w, "Called number"),
		web.T(w, "Seconds"), web.T(w, "Bytes downloaded"), web.T(w, "Bytes uploaded"))}
	if err := table.WriteCSV(out); err != nil {
		return err
	}
	subscriptions := nonEmpty(db.Column(w.v.Lines, func(l invoices.Line) string { return l.Subscription })...)
	slices.Sort(subscriptions)
	for _, id := range slices.Compact(subscriptions) {
		filter := projection.SessionFilter{Subscriptions: []string{id}, From: s.midnight(w.v.From), To: s.midnight(w.v.To.AddDate(0, 0, 1)), Limit: usagePage}
		for more := true; more; {
			page, err := store.Read(ctx, s.env.DB, "invoiceforms.sessions", func(ctx context.Context, tx store.Tx) ([]projection.Session, error) {
				return projection.Sessions(ctx, tx, filter)
			})
			if err != nil {
				return err
			}
			if more = len(page) == usagePage; more {
				filter.After = page[usagePage-1].Cursor()
			}
			page = slices.DeleteFunc(page, func(x projection.Session) bool { return !user.InRegion(x.Region) })
			table.Rows = db.Column(page, func(x projection.Session) []string {
				return []string{x.StartedAt.In(s.zone).Format(time.RFC3339), x.Login, x.CalledStation,
					strconv.FormatInt(x.Seconds, 10), strconv.FormatInt(x.BytesOut, 10), strconv.FormatInt(x.BytesIn, 10)}
			})
			if err := table.AppendCSV(out); err != nil {
				return err
			}
		}
	}
	return nil
}
