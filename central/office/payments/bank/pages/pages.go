// Package pages is the console's pages for bank statements: imports, unidentified payments, agents and column mappings.
package pages

import (
	"cmp"
	"context"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/payments/bank"
	"meridian/internal/web"
)

const textContext = web.Context("bank/pages")

const (
	importsPath      = "/console/bank/imports"
	uploadPath       = "/console/bank/upload"
	queuePath        = "/console/bank/unidentified"
	transactionsPath = "/console/bank/transactions"
	agentsPath       = "/console/bank/agents"
	mappingsPath     = "/console/bank/mappings"
	mappingPath      = "/console/bank/mapping"
)

// Register adds the pages.
func Register(c *console.Console) {
	p, need := c.Pages(textContext), access.BankImport
	p.Get(importsPath, need, importsPage)
	p.Form(uploadPath, need, uploadPage)
	p.Get(importsPath+"/{id}", need, importPage)
	p.Post(importsPath+"/{id}/start", need, startImport)
	p.Post(importsPath+"/{id}/discard", need, discardImport)
	p.Get(queuePath, need, queuePage)
	p.Form(likelyPath, need, likelyPage)
	p.Get(transactionsPath+"/{id}", need, transactionPage)
	p.Form(transactionsPath+"/{id}/assign", need, assignPage)
	p.Form(transactionsPath+"/{id}/ignore", need, ignorePage)
	p.Form(transactionsPath+"/{id}/reverse", need, reversePage)
	p.Form(transactionsPath+"/{id}/undo", need, undoPage)
	p.Form(agentsPath, need, payersPage)
	p.Post("/console/bank/payers/{id}/forget", need, forgetPayer)
	p.Form(branchAccountsPath, need, branchAccountsPage)
	p.Post(branchAccountsPath+"/remove", need, removeBranchAccount)
	p.Get(mappingsPath, need, mappingsPage)
	p.Form(mappingPath, need, mappingPage)
	p.Post(mappingPath+"/delete", need, deleteMapping)
}

// top is the header and the tabs of the four lists.
func top(ctx context.Context, more ...web.Action) templ.Component {
	return web.Group(
		web.Header(web.Head{
			Title:   web.T(ctx, "Bank statements"),
			Actions: append(more, web.Action{Label: web.T(ctx, "Upload statement"), Href: uploadPath, Primary: true}),
		}),
		web.Tabs(web.T(ctx, "Bank statements"),
			web.NavLink{Label: web.T(ctx, "Imports"), Href: importsPath}, web.NavLink{Label: web.T(ctx, "Unidentified payments"), Href: queuePath},
			web.NavLink{Label: web.T(ctx, "Payment agents"), Href: agentsPath}, web.NavLink{Label: web.T(ctx, "Column mappings"), Href: mappingsPath}))
}

func stateName(ctx context.Context, s bank.State) string {
	return web.T(ctx, map[bank.State]string{
		bank.Credited: web.Mark("Credited"), bank.Reversal: web.Mark("Payment reversed"), bank.Returned: web.Mark("Sent back"),
		bank.Tied:         web.Mark("Entered by staff before"),
		bank.Unidentified: web.Mark("Unidentified"), bank.Ignored: web.Mark("Not a customer's payment"), bank.Repeated: web.Mark("Imported before"),
	}[s])
}

func reasonText(ctx context.Context, r bank.Reason) string {
	return web.T(ctx, map[bank.Reason]string{
		bank.ByInvoice: web.Mark("By invoice number"), bank.ByAccount: web.Mark("By account number"), bank.ByPayer: web.Mark("By known payer"),
		bank.ByOriginal: web.Mark("Returns an earlier transfer"), "contract": web.Mark("Old contract number"),
		"login":    web.Mark("Login"),
		bank.Agent: web.Mark("An agent's settlement"), bank.Outgoing: web.Mark("Outgoing transfer"), bank.Internal: web.Mark("Between own accounts"),
		bank.CameBack: web.Mark("An outgoing transfer came back"), bank.Payout: web.Mark("A payout that is booked already"),
		bank.NoMatch: web.Mark("Names no known invoice or account"), bank.Ambiguous: web.Mark("May be for more than one account"),
		bank.Batch: web.Mark("A batch whose parts are missing or do not add up"), bank.OtherCurrency: web.Mark("The account is in another currency"),
		bank.TooLarge: web.Mark("Too large for one payment"), bank.Duplicate: web.Mark("Seems to be booked already"),
		bank.NoOriginal: web.Mark("A reversal whose payment was not found"), bank.PossibleReturn: web.Mark("May return a customer's payment"),
		bank.AlreadyReversed: web.Mark("Its payment has already been reversed"), bank.OverLimit: web.Mark("Above the limit of the person who imported it"),
	}[r])
}

func stateTag(ctx context.Context, l *bank.Line) web.Cell {
	tone := map[bank.State]web.Tone{bank.Credited: web.OK, bank.Tied: web.OK, bank.Reversal: web.Bad, bank.Unidentified: web.Warn}[l.State]
	tag := web.Tag(cmp.Or(tone, web.Neutral), stateName(ctx, l.State))
	if l.State == bank.Returned {
		return tag
	}
	return tag.WithNote(web.Join(ctx, reasonText(ctx, l.Reason), l.DecidedBy))
}

func holderCell(ctx context.Context, h bank.Holder, invoice string) web.Cell {
	return web.Link(cmp.Or(h.Name, h.Number, h.Account), frame.Link(h.Customer, "")).WithNote(web.Join(ctx, cmp.Or(h.Number, h.Account), invoice))
}

func isDebit(l *bank.Line) bool { return strings.HasPrefix(l.Amount, "-") }

func dayCell(ctx context.Context, day string) web.Cell {
	return web.Cell{Text: web.Day(ctx, day), Export: day, NoWrap: true}
}

// lineColumns links each transaction's page, unless the transactions are those of a preview.
func lineColumns(ctx context.Context, stored, customers bool) []web.Column[bank.Line] {
	return []web.Column[bank.Line]{
		{Title: web.T(ctx, "Date"), Cell: func(l bank.Line) web.Cell {
			c := dayCell(ctx, l.Date)
			if stored {
				c.Href = web.Path(transactionsPath, l.ID)
			}
			return c
		}},
		{Title: web.T(ctx, "Amount"), Numeric: true, Cell: func(l bank.Line) web.Cell { return web.MoneyCell(ctx, l.Amount, l.Currency) }},
		{Title: web.T(ctx, "Payer or payee"), Cell: func(l bank.Line) web.Cell { return web.Text(l.Party).WithNote(l.PartyAccount) }},
		{Title: web.T(ctx, "Purpose"), Cell: func(l bank.Line) web.Cell { return web.Text(l.Text) }},
		{Title: web.T(ctx, "Result"), Cell: func(l bank.Line) web.Cell { return stateTag(ctx, &l) }},
		{Title: web.T(ctx, "Customer"), Hide: !customers, Cell: func(l bank.Line) web.Cell {
			if len(l.Bookings) == 0 {
				return web.Cell{}
			}
			c := holderCell(ctx, l.Bookings[0].Holder, l.Bookings[0].Invoice)
			if len(l.Bookings) > 1 {
				c.Note = web.T(ctx, "Split into parts: {count}", web.Number(ctx, len(l.Bookings)))
			}
			return c
		}},
		{Hide: !stored, Cell: func(l bank.Line) web.Cell {
			if l.State != bank.Unidentified {
				return web.Cell{}
			}
			return web.Link(web.T(ctx, "Identify"), web.Path(transactionsPath, l.ID))
		}},
	}
}
