package pages

import (
	"context"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// owedRow is an open item of one of the customer's accounts.
type owedRow struct {
	invoices.OpenItem
	of *status.Account
}

// readOwed returns the open items of the accounts whose balances the overview has, in the order in which payments settle them.
func readOwed(r *console.Request, o *status.Overview) (accounts []status.Account, rows []owedRow, _ error) {
	if !r.Can(access.MoneyRead) {
		return nil, nil, nil
	}
	accounts = slices.DeleteFunc(slices.Clone(o.Accounts), func(a status.Account) bool { return a.Balance == "" })
	for i := range accounts {
		var open invoices.OpenItems
		if err := r.Get(web.Path("/v1/accounts", accounts[i].ID, "open-items"), &open); err != nil {
			return nil, nil, err
		}
		for k := range open.Items {
			payer := open.Items[k].Account // its own list has the whole of a shared invoice
			if payer == accounts[i].ID || !slices.ContainsFunc(accounts, func(a status.Account) bool { return a.ID == payer }) {
				rows = append(rows, owedRow{open.Items[k], &accounts[i]})
			}
		}
	}
	return accounts, rows, nil
}

// owedTile sums the open items, and says how much of them is overdue.
func owedTile(ctx context.Context, r *console.Request, o *status.Overview) web.Tile {
	accounts, rows, err := readOwed(r, o)
	t := web.Tile{Label: web.T(ctx, "Owed"), Value: owedSums(ctx, rows)}
	overdue := slices.DeleteFunc(slices.Clone(rows), func(x owedRow) bool { return !x.Overdue })
	switch {
	case err != nil:
		t.Value, t.Note = web.None, r.Explain(err)
	case len(accounts) == 0:
		t.Hide = true
	case len(rows) == 0: // "nothing owed" would contradict the amount that an unpaid service asks for
		t.Hide = slices.ContainsFunc(accounts, func(a status.Account) bool { return a.ToPay != "" })
		t.Value, t.Note = web.Money(ctx, "0", accounts[0].Currency), web.T(ctx, "No unpaid invoices")
		if slices.ContainsFunc(accounts, func(a status.Account) bool { return strings.HasPrefix(a.Balance, "-") }) {
			t.Note = web.T(ctx, "The latest charges are not invoiced yet")
		}
	case len(overdue) > 0:
		t.Tone, t.Note = web.Bad, web.T(ctx, "Overdue: {amount}", owedSums(ctx, overdue))
	default:
		first := slices.MinFunc(rows, func(a, b owedRow) int { return strings.Compare(a.DueDate, b.DueDate) })
		t.Note = web.T(ctx, "Due on {date}", web.Day(ctx, first.DueDate))
	}
	if err == nil && len(accounts) < o.AccountCount {
		t.Note = web.Join(ctx, t.Note, web.T(ctx, "{some} of {all} accounts", web.Number(ctx, len(accounts)), web.Number(ctx, o.AccountCount)))
	}
	return t
}

func owedCard(ctx context.Context, r *console.Request, o *status.Overview) templ.Component {
	accounts, rows, err := readOwed(r, o)
	if err != nil {
		return inside(web.Card(web.T(ctx, "Open items")), web.Notice(web.Warn, "", r.Explain(err)))
	}
	if len(rows) == 0 {
		return nil
	}
	var partial templ.Component
	if len(accounts) < o.AccountCount {
		partial = web.Notice(web.Neutral, "", web.T(ctx, "This list covers {some} of {all} accounts.",
			web.Number(ctx, len(accounts)), web.Number(ctx, o.AccountCount)))
	}
	return inside(web.Card(web.Join(ctx, web.T(ctx, "Open items"), owedSums(ctx, rows))), web.Table(owedColumns(ctx, r, o), rows, ""), partial)
}

// owedSums has one sum for each currency.
func owedSums(ctx context.Context, rows []owedRow) string {
	var currencies []string
	sums := map[string]money.Amount{}
	for i := range rows {
		currency := rows[i].of.Currency
		if _, seen := sums[currency]; !seen {
			currencies = append(currencies, currency)
		}
		open, _ := money.Parse(rows[i].Open) // written by the route
		sums[currency] += open
	}
	texts := make([]string, len(currencies))
	for i, currency := range currencies {
		texts[i] = web.Money(ctx, sums[currency].String(), currency)
	}
	return web.Join(ctx, texts...)
}

func owedColumns(ctx context.Context, r *console.Request, o *status.Overview) []web.Column[owedRow] {
	return []web.Column[owedRow]{
		{Title: web.T(ctx, "Number"), Cell: func(x owedRow) web.Cell {
			c := web.ID(x.Number).WithNote(x.Kind.Name(ctx))
			if r.Can(access.InvoicesRead) {
				c.Href = web.Path(listPath, x.ID)
			}
			return c
		}},
		{Title: web.T(ctx, "Account"), Hide: o.AccountCount < 2, Cell: func(x owedRow) web.Cell { return web.ID(x.of.Label()) }},
		{Title: web.T(ctx, "Due date"), Cell: func(x owedRow) web.Cell {
			if x.Overdue {
				return stateTag(ctx, invoices.Overdue).WithNote(web.Day(ctx, x.DueDate))
			}
			return dayCell(ctx, x.DueDate)
		}},
		{Title: web.T(ctx, "To pay"), Numeric: true, Cell: func(x owedRow) web.Cell { return web.MoneyCell(ctx, x.Open, x.of.Currency) }},
		{Hide: !r.Can(access.PaymentsTake), Cell: func(x owedRow) web.Cell {
			return web.Link(web.T(ctx, "Pay this"), frame.Link(o.ID, "pay", "account", x.of.ID, "amount", x.Open, "reference", x.Number))
		}},
	}
}

// itemNotice says what an open item that is no document stands for.
func itemNotice(ctx context.Context, d *detail) templ.Component {
	return web.Notice(web.Info, web.T(ctx, "This is not an invoice."), web.T(ctx, map[invoices.Kind]string{
		invoices.KindChargeback:  web.Mark("A payment was reversed after its money had left the account."),
		invoices.KindOpeningDebt: web.Mark("The debt comes from the previous billing system."),
		invoices.KindDeposit:     web.Mark("The deposit is for rented equipment. It cannot be written off: end the rental as returned or lost."),
		invoices.KindOtherDebt:   web.Mark("Credit has left the account after it was used, for example by a transfer."),
	}[d.Kind]))
}
