package books

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/journal"
	"meridian/internal/web"
)

// checkWords names the checks, their figures and the kinds of their rows.
func checkWords() map[string]string {
	return map[string]string{
		"usage":       web.Mark("All usage is in"),
		"billing":     web.Mark("All accounts are billed"),
		"bank":        web.Mark("Bank against statements"),
		"receivables": web.Mark("Receivables against open items"),
		"tax":         web.Mark("Tax against invoices"),
		"revenue":     web.Mark("Revenue against the ledger"),

		"ledger":          web.Mark("In the ledger"),
		"statements":      web.Mark("Customers' transfers on statements"),
		"entered":         web.Mark("Entered by staff, and on a statement"),
		"earlier":         web.Mark("Of closed periods"),
		"other_cash":      web.Mark("Other payments and payouts, not compared"),
		"open_items":      web.Mark("Open items"),
		"not_invoiced":    web.Mark("Not invoiced yet"),
		"prepaid":         web.Mark("Prepaid by customers"),
		"owed":            web.Mark("Customer debts"),
		"documents":       web.Mark("On invoices and notes"),
		"accrued":         web.Mark("Accrued tax"),
		"rounding":        web.Mark("Rounding differences"),
		"beyond_rounding": web.Mark("Invoiced at another rate than today's tax settings give"),
		"report":          web.Mark("In the revenue report"),
		"late":            web.Mark("Late usage of closed months"),
		"absorbed":        web.Mark("Usage not charged to customers"),
		"shares":          web.Mark("Partners' shares"),
		"deferred":        web.Mark("Deferred revenue"),

		"closing_balance":   web.Mark("The bank's closing balance"),
		"opening_balance":   web.Mark("Less its opening balance"),
		"uncovered":         web.Mark("Days that no statement of this month covers"),
		"not_customers":     web.Mark("Transactions that are not customers'"),
		"not_identified":    web.Mark("Unidentified transfers"),
		"not_on_statements": web.Mark("Payments and reversals that are on no statement"),
		"other_month":       web.Mark("On a statement of another month"),

		"region":       web.Mark("Usage may still come"),
		"unbilled":     web.Mark("No invoice yet"),
		"held":         web.Mark("Invoice on hold"),
		"unidentified": web.Mark("Unidentified transfer"),
		"unconfirmed":  web.Mark("Entered by staff, and on no statement"),
		"unbooked":     web.Mark("On a statement, but reversed or missing in the ledger"),
		"document":     web.Mark("Issued in another month than its date"),

		"statement_gap":  web.Mark("A statement is missing: the opening balance differs from the last closing balance"),
		"uncovered_days": web.Mark("No statement between these days"),
		"last_statement": web.Mark("No statement after this day"),
	}
}

func (p *periodCheck) verdict(ctx context.Context) web.Cell {
	if p.OK {
		return web.Tag(web.OK, web.T(ctx, "No difference"))
	}
	return web.Tag(web.Warn, web.T(ctx, "Needs attention"))
}

// figureLinks returns the lists behind a check's figures, by the figure's name or by check/name.
func figureLinks(r *console.Request, month, currency string) map[string]string {
	dates := wholeMonth(month)
	link := func(path string, more ...string) string {
		return web.URL(path, append(more, "from", dates.From, "through", dates.Through, "currency", currency)...)
	}
	report := func(name string, more ...string) string {
		if !r.Can(access.ReportsRead) {
			return ""
		}
		return link("/console/reports/"+name, more...)
	}
	return map[string]string{
		"bank/ledger":            link(journalPath, "account", journal.Cash),
		"bank/difference":        link(journalPath, "account", journal.Cash),
		"open_items":             link(booksPath + "/receivables"),
		"not_invoiced":           report("customer-balances"),
		"prepaid":                report("customer-balances"),
		"receivables/ledger":     link(booksPath + "/trial-balance"),
		"receivables/difference": report("customer-balances", "by", "customer", "nonzero", "unexplained"),
		"documents":              link(booksPath + "/tax"),
		"tax/ledger":             link(journalPath, "account", journal.TaxPayable),
		"tax/difference":         link(journalPath, "account", journal.TaxPayable),
		"accrued":                report("deferred-revenue"),
		"beyond_rounding":        link(journalPath, "account", roundingAccount),
		"report":                 report("revenue"),
		"late": web.URL(journalPath, "from", dates.From, "through", dates.From, "account",
			journal.RevenueUsage),
		"revenue/ledger":     link(booksPath),
		"revenue/difference": report("revenue-ledger", "by", "day", "nonzero", "difference"),
		"deferred":           report("deferred-revenue", "by", "branch"),
	}
}

// checkFacts returns the sum of a check, and the figures that are only for information.
func checkFacts(r *console.Request, month string, c periodCheck) (parts, notes []web.Fact) {
	words, links := checkWords(), figureLinks(r, month, c.Currency)
	fact := func(name, label, amount string) web.Fact {
		href := cmp.Or(links[c.Name+"/"+name], links[name])
		if amount == (sum{}).text(c.Currency) {
			href = ""
		}
		return web.Fact{Label: label, Value: web.Cell{Text: web.Money(r, amount, c.Currency), Href: href, NoWrap: true}}
	}
	figures := c.Figures
	if c.Bridge != nil {
		figures = slices.Concat(c.Bridge, slices.DeleteFunc(slices.Clone(figures), func(f checkFigure) bool { return !f.Note }))
		c.Difference = ""
	}
	for i, f := range figures {
		switch line := fact(f.Name, web.T(r, words[f.Name]), f.Amount); {
		case i > 0 && f.Name != "ledger" && f.Amount == (sum{}).text(c.Currency):
		case f.Note:
			notes = append(notes, line)
		default:
			parts = append(parts, line)
		}
	}
	if c.Difference != "" {
		parts = append(parts, fact("difference", web.T(r, "Difference"), c.Difference))
	}
	return parts, notes
}

func checkRows(r *console.Request, rows []monthend.CheckRow) templ.Component {
	type row = monthend.CheckRow
	words := checkWords()
	hasAmounts := slices.ContainsFunc(rows, func(x row) bool { return x.Amount != "" })
	return web.Table([]web.Column[row]{
		{Title: web.T(r, "Reason"), Cell: func(x row) web.Cell {
			cell := web.Text(web.T(r, words[x.Kind]))
			switch {
			case x.Kind == "region", x.Kind == "statement_gap", x.Kind == "uncovered_days", x.Kind == "last_statement":
				cell = cell.WithNote(x.ID)
			case (x.Kind == "unidentified" || x.Kind == "unbooked") && r.Can(access.BankImport):
				cell.Href = web.Path("/console/bank/transactions", x.ID)
			case x.Kind == "document" && r.Can(access.InvoicesRead):
				cell.Href = web.Path("/console/invoices", x.ID)
			case x.Customer != "" && r.Can(access.CustomersRead):
				cell.Href = web.Path("/console/customers", x.Customer)
			}
			return cell
		}},
		{Title: web.T(r, "Date"), Hide: rows[0].Day == "", Cell: func(x row) web.Cell {
			if x.Since != "" {
				return web.Cell{Text: web.T(r, "{first} to {last}", web.Day(r, x.Since), web.Day(r, x.Day)), NoWrap: true}
			}
			return dayCell(r, x.Day)
		}},
		{Title: web.T(r, "Amount"), Hide: !hasAmounts, Numeric: true, Cell: func(x row) web.Cell {
			if x.Amount == "" {
				return web.Cell{}
			}
			return web.AmountCell(r, x.Amount, x.Currency)
		}},
	}, rows, "")
}

// closePage shows a month's checks, with the form that closes it or with its workbook.
func (s *service) closePage(r *console.Request) error {
	p, err := readPeriod(r)
	if err != nil {
		return err
	}
	route, here := web.Path("/v1/books/periods", p.Month), web.Path(periodsPath, p.Month)
	request := CloseRequest{WithoutWaiting: r.Form.Checked("without_waiting"), Reason: r.Form.Get("reason"), RequireReason: true}
	if r.Submitted() && r.Submit(route+"/close", request, nil) {
		return r.Redirect(here+"/close", web.T(r, "The month is closed."))
	}
	if r.Query("again") != "" { // the job must begin after this click, not merely after the last result
		return r.Redirect(web.URL(here+"/close", "since", strconv.FormatInt(s.Wall().UnixMilli(), 10)), "")
	}
	// After a refusal the page shows the checks as they are now, not those of the last job.
	background := !r.Submitted()
	var checks periodChecks
	err = r.Get(web.URL(route+"/checks", "background", strconv.FormatBool(background), "since", r.Query("since")), &checks)
	if err != nil {
		return err
	}
	head, form := periodHead(r, monthName(r, p.Month)), web.Group()
	if checks.Closed {
		head.Tags = []web.Cell{web.Tag(web.OK, web.T(r, "Closed"))}
		head.Actions = []web.Action{{Label: web.T(r, "Download the workbook"), Href: here + "/workbook", Primary: true}}
	} else if r.Can(access.BooksClose) {
		head.Title, form = web.T(r, "Close {month}", head.Title), closeForm(p, needAttention(checks.Items), r.Form)
	}
	if checks.Behind && background {
		return r.Render(web.Plain(head.Title), web.Header(head), checkProgress(checks.Job))
	}
	if !checks.CheckedAt.IsZero() {
		head.Actions = []web.Action{{Label: web.T(r, "Check again"), Href: web.URL(here+"/close", "again", "1")}}
	}
	return r.Render(web.Plain(head.Title), web.Header(head), checkCards(r, checks), form)
}

func workbookPage(r *console.Request) error {
	return r.Relay(web.URL(web.Path("/v1/books/periods", r.Param("month"), "workbook"), "lang", web.LocaleOf(r).Language))
}

// title is the line's name with its branch, and says whether it is of the opening entry.
func (l SummaryLine) title(ctx context.Context) string {
	text := web.T(ctx, l.Name)
	if l.Branch != "" {
		text += ": " + cmp.Or(l.BranchName, l.Branch)
	}
	if l.Opening {
		text += " (" + web.T(ctx, "Opening entry") + ")"
	}
	return text
}
