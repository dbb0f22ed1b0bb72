package cashdesk

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const textContext = web.Context("cashdesk")

const (
	deskPath     = "/console/cash"
	dayPath      = deskPath + "/day"
	shiftsPath   = deskPath + "/shifts"
	receiptsPath = deskPath + "/receipts"
)

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Form(deskPath, access.PaymentsTake, deskPage)
	p.Form("/console/customers/{id}/cash", access.PaymentsTake, payPage)
	p.Get(dayPath, access.PaymentsTake, dayPage)
	p.Get(shiftsPath, access.PaymentsTake, shiftsPage)
	p.Get(shiftsPath+"/{number}", access.PaymentsTake, shiftPage)
	p.Form(shiftsPath+"/{number}/close", access.PaymentsTake, closePage)
	p.Form(receiptsPath+"/{id}", access.PaymentsTake, receiptPage)
	for _, format := range []string{"html", "pdf"} {
		p.Get(receiptsPath+"/{id}/"+format, access.PaymentsTake, func(r *console.Request) error {
			// The parameter is not lang, which would change the language of the console too.
			return r.Relay(web.URL(web.Path("/v1/cash/receipts", r.Param("id"), format), "lang", r.Query("language")))
		})
	}
}

func shiftLink(number int64, page ...string) string {
	return web.Path(shiftsPath, append([]string{strconv.FormatInt(number, 10)}, page...)...)
}

func printLink(ctx context.Context, v *Receipt, format, language string) string {
	return web.URL(web.Path(receiptsPath, v.ID, format), "language", cmp.Or(language, web.LocaleOf(ctx).Language))
}

func top(r *console.Request, head web.Head) templ.Component {
	head.Title = web.T(r, "Cash desk")
	return web.Group(web.Header(head), web.Tabs(head.Title, web.NavLink{Label: web.T(r, "Take cash"), Href: deskPath},
		web.NavLink{Label: web.T(r, "Shifts"), Href: shiftsPath},
		web.NavLink{Label: web.T(r, "Day's report"), Href: dayPath}))
}

// desk is the cashier's main page.
type desk struct {
	shift   *Shift
	last    *Receipt // the one that was just written
	latest  []Receipt
	matches []records.Account
}

func (v *desk) lead(ctx context.Context) string {
	if v.last.Change == "" {
		return web.T(ctx, "The payment was taken.")
	}
	return web.T(ctx, "Change: {amount}", web.Money(ctx, v.last.Change, v.last.Currency))
}

func deskPage(r *console.Request) error {
	var current CurrentShift
	if err := r.Get("/v1/cash/current-shift", &current); err != nil {
		return err
	}
	if current.Shift == nil || r.Submitted() {
		return openPage(r, current.LastDesk)
	}
	v := &desk{shift: current.Shift}
	if q := r.Query("q"); q != "" {
		r.Form.Set("q", q)
		matches, similar, err := findAccounts(r, q)
		if v.matches = matches; r.Check(err) && len(matches) == 1 && !similar {
			return r.Redirect(payLink(v.matches[0]), "")
		}
	}
	var latest api.List[Receipt]
	if err := r.Get(web.URL(shiftRoute(v.shift.Number, "entries"), "sort", "-number", "limit", "8"), &latest); err != nil {
		return err
	}
	v.latest = latest.Items
	if i := slices.IndexFunc(v.latest, func(e Receipt) bool { return e.ID == r.Query("receipt") && e.ReversedAt.IsZero() }); i >= 0 {
		v.last = &v.latest[i]
	}
	head := web.Head{Details: []string{web.T(r, "Shift {number}", v.shift.Number), v.shift.Desk, web.T(r, "Opened {time}", web.DateTime(r, v.shift.OpenedAt))},
		Actions: []web.Action{{Label: web.T(r, "Close the shift"), Href: shiftLink(v.shift.Number, "close")}}}
	return r.Render(web.T(r, "Cash desk"), top(r, head), deskView(r, v))
}

func openPage(r *console.Request, lastDesk string) error {
	f := r.Form
	if !r.Submitted() {
		var installation api.Installation
		if err := r.Get("/v1/installation", &installation); err != nil {
			return err
		}
		f.Set("desk", lastDesk)
		f.Set("float[0].amount", "0")
		f.Set("float[0].currency", string(installation.Currency))
	} else if f.Require(r, "float[0].amount", "float[0].currency") {
		in := Opening{Desk: f.Get("desk")}
		for _, row := range []string{"float[0].", "float[1]."} {
			if f.Get(row+"amount") != "" {
				in.Float = append(in.Float, Cash{Currency: money.Currency(strings.ToUpper(f.Get(row + "currency"))), Amount: f.Decimal(row + "amount")})
			}
		}
		if r.Submit("/v1/cash/shifts", in, nil) {
			return r.Redirect(deskPath, web.T(r, "The shift is open."))
		}
	}
	return r.Render(web.T(r, "Cash desk"), top(r, web.Head{}), openForm(f))
}

// findAccounts lists the accounts of the customers that q finds. An account's own number finds only that account.
// similar is set if a name only resembles q, so that the cashier must choose it.
func findAccounts(r *console.Request, q string) (out []records.Account, similar bool, _ error) {
	var found api.List[records.Summary]
	if err := r.Get(web.URL("/v1/customers", "q", q, "limit", "10"), &found); err != nil {
		return nil, false, err
	}
	for _, c := range found.Items {
		similar = similar || c.MatchedBy == records.SimilarName
		for _, a := range c.Accounts {
			if a.Customer, a.CustomerName = c.ID, c.Name; a.Number == q {
				return []records.Account{a}, false, nil
			}
			out = append(out, a)
		}
		if c.AccountCount > len(c.Accounts) { // the page of the payment offers them all
			out = append(out, records.Account{Customer: c.ID, CustomerName: c.Name})
		}
	}
	return out, similar, nil
}

func payLink(a records.Account) string {
	return frame.Link(a.Customer, "cash", "account", a.ID)
}

func matchColumns(ctx context.Context) []web.Column[records.Account] {
	type match = records.Account
	return []web.Column[match]{
		{Title: web.T(ctx, "Customer"), Cell: func(a match) web.Cell { return web.Link(cmp.Or(a.CustomerName, a.Customer), payLink(a)) }},
		{Title: web.T(ctx, "Account"), Cell: func(a match) web.Cell { return web.ID(cmp.Or(a.Number, a.ID, web.T(ctx, "Other accounts"))) }},
		{Title: web.T(ctx, "Region"), Cell: func(a match) web.Cell { return web.Text(a.Region) }},
		{Title: web.T(ctx, "Balance"), Numeric: true, Cell: func(a match) web.Cell { return web.MoneyCell(ctx, a.Balance, a.Currency) }},
	}
}

// amountDue is the largest of some amounts, rounded up to what can be paid. They overlap, so they are not added.
func amountDue(currency money.Currency, amounts ...string) string {
	var most money.Amount
	for _, text := range amounts {
		if sum, err := money.Parse(text); err == nil {
			most = max(most, sum)
		}
	}
	if most == 0 {
		return ""
	}
	unit := currency.MinorUnit()
	return invoices.AmountText((most+unit-1)/unit*unit, currency)
}

func payPage(r *console.Request) error {
	f := r.Form
	var receipt Receipt
	confirm := f.Checked("not_duplicate")
	take := func() bool {
		in := Payment{Account: r.Query("account"), Amount: f.Decimal("amount"), Tendered: f.Decimal("tendered"), NotDuplicate: confirm}
		if f.Failed() {
			return false
		}
		err := r.Post("/v1/cash/receipts", in, &receipt)
		confirm = confirm || intake.NeedsConfirmation(err)
		return r.Check(err)
	}
	if r.Submitted() && f.Require(r, "amount") && take() {
		next := web.URL(deskPath, "receipt", receipt.ID)
		if receipt.DuplicateOf != "" {
			return r.RedirectWith(next, web.Warn,
				web.T(r, "This account paid the same amount in cash a few minutes ago. If you got the cash only once, reverse this receipt."))
		}
		return r.Redirect(next, "")
	}
	o, err := frame.Load(r, "account", r.Query("account"))
	if err != nil {
		return err
	}
	title := frame.Title(r, o)
	head := web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Cash desk"), Href: deskPath},
		Actions: []web.Action{{Label: web.T(r, "Customer page"), Href: frame.Link(o.ID, "")}}})
	account := o.Account(r.Query("account"))
	if account.ID == "" && len(o.Accounts) == 1 {
		return r.Redirect(payLink(records.Account{ID: o.Accounts[0].ID, Customer: o.ID}), "")
	}
	if account.ID == "" {
		all := make([]records.Account, len(o.Accounts))
		for i, a := range o.Accounts {
			all[i] = records.Account{
				ID: a.ID, Customer: o.ID, CustomerName: title, Number: a.Number, Region: a.Region, Balance: a.Balance,
				Currency: a.Currency,
			}
		}
		return r.Render(title, head, web.Table(matchColumns(r), all, web.T(r, "This customer has no account yet.")))
	}
	var unpaid UnpaidInvoices
	if err := r.Get(web.Path("/v1/cash/accounts", account.ID, "unpaid"), &unpaid); err != nil {
		return err
	}
	if !r.Submitted() {
		var current CurrentShift
		if err := r.Get("/v1/cash/current-shift", &current); err != nil {
			return err
		}
		if current.Shift == nil {
			return r.RedirectWith(deskPath, web.Warn, web.T(r, "Open a shift before you take cash."))
		}
		f.Set("amount", amountDue(money.Currency(account.Currency), account.ToRestore, account.ToPay, account.Debt, unpaid.Amount))
	}
	return r.Render(title, head, frame.Stopped(r, o, account.ID),
		payForm(f, accountFacts(r, o, account, unpaid), account.Currency, confirm))
}

func accountFacts(ctx context.Context, o *status.Overview, a status.Account, unpaid UnpaidInvoices) []web.Fact {
	cell := func(amount string) web.Cell { return web.MoneyCell(ctx, amount, a.Currency) }
	facts := []web.Fact{
		{Label: web.T(ctx, "Account"), Value: web.ID(a.Label())},
		{Label: web.T(ctx, "Balance"), Value: cell(a.Balance), Hide: a.Balance == ""},
		{Label: web.T(ctx, "To restore service"), Value: cell(cmp.Or(a.ToRestore, a.ToPay)), Hide: a.ToRestore+a.ToPay == ""},
		{Label: web.T(ctx, "Owed"), Value: cell(unpaid.Amount), Hide: unpaid.Count == 0},
	}
	if active := o.Active(); len(active) == 1 && active[0].NextFee != "" {
		s := &active[0]
		facts = append(facts, web.Fact{Label: web.T(ctx, "Next fee"), Value: cell(s.NextFee).WithNote(web.Join(ctx, web.Date(ctx, s.NextFeeAt), s.Plan.Name))})
	}
	return facts
}

func receiptPage(r *console.Request) error {
	route := web.Path("/v1/cash/receipts", r.Param("id"))
	if r.Submitted() && r.Form.Require(r, "reason") && r.Submit(route+"/reverse", reversalRequest{Reason: r.Form.Get("reason")}, nil) {
		return r.Redirect(web.Path(receiptsPath, r.Param("id")), web.T(r, "The receipt was reversed. Hand back the cash."))
	}
	var v Receipt
	if err := r.Get(route, &v); err != nil {
		return err
	}
	head := web.Head{Title: web.T(r, "Receipt {number}", web.LTR(r, v.Number)), Back: web.Action{Label: web.T(r, "Cash desk"), Href: deskPath}}
	if !v.ReversedAt.IsZero() {
		head.Tags = []web.Cell{web.Tag(web.Bad, web.T(r, "Reversed on {date}", web.DateTime(r, v.ReversedAt)))}
	}
	return r.Render(web.Plain(head.Title), web.Header(head), receiptView(r, &v))
}

func customerLink(v *Receipt) web.Cell {
	return web.Link(cmp.Or(v.Name, v.Customer), frame.Link(v.Customer, ""))
}

func receiptFacts(ctx context.Context, v *Receipt) []web.Fact {
	return []web.Fact{
		{Label: web.T(ctx, "Date"), Value: web.TimeCell(ctx, v.At)},
		{Label: web.T(ctx, "Customer"), Value: customerLink(v)},
		{Label: web.T(ctx, "Account"), Value: web.ID(v.AccountNumber)},
		{Label: web.T(ctx, "Amount"), Value: web.MoneyCell(ctx, v.Amount, v.Currency)},
		{Label: web.T(ctx, "Change"), Value: web.MoneyCell(ctx, v.Change, v.Currency), Hide: v.Change == ""},
		{Label: web.T(ctx, "Cashier"), Value: web.Text(web.Join(ctx, v.Cashier, v.Desk))},
	}
}
