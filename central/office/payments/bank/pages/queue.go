package pages

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/kit/console"
	"meridian/central/office/payments/bank"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

func queuePage(r *console.Request) error {
	return console.List[bank.Line]{
		Title: web.T(r, "Unidentified payments"), Path: "/v1/bank/unidentified", Personal: true, Columns: lineColumns(r, true, false),
		Header:  top(r, web.Action{Label: web.T(r, "Accept suggestions"), Href: likelyPath}),
		Filters: []web.Field{{Name: "amount", Label: web.T(r, "Amount"), Type: "decimal"}},
		Empty:   web.T(r, "Every imported transaction has been dealt with."),
	}.Serve(r)
}

// transaction is a line with its addresses.
type transaction struct {
	bank.Line
	route, page string
}

func load(r *console.Request) (*transaction, error) {
	t := &transaction{route: web.Path("/v1/bank/transactions", r.Param("id")), page: web.Path(transactionsPath, r.Param("id"))}
	return t, r.Get(web.URL(t.route, "q", r.Query("q")), &t.Line)
}

func (t *transaction) facts(ctx context.Context) []web.Fact {
	return []web.Fact{
		{Label: web.T(ctx, "Amount"), Value: web.MoneyCell(ctx, t.Amount, t.Currency)},
		{Label: web.T(ctx, "Date"), Value: web.Link(web.Day(ctx, t.Date), web.Path(importsPath, t.Import))},
		{Label: web.T(ctx, "Payer or payee"), Value: web.Text(t.Party).WithNote(t.PartyAccount), Hide: t.Party+t.PartyAccount == ""},
		{Label: web.T(ctx, "Purpose"), Value: web.Text(t.Text), Hide: t.Text == ""},
		{Label: web.T(ctx, "Reference"), Value: web.Text(web.Join(ctx, t.BankReference, t.Reference)), Hide: t.BankReference+t.Reference == ""},
		{Label: web.T(ctx, "Result"), Value: stateTag(ctx, &t.Line)},
		{Label: web.T(ctx, "Note"), Value: web.Text(t.Note), Hide: t.Note == ""},
	}
}

// step renders a page of one action on the transaction.
func (t *transaction) step(r *console.Request, title string, form templ.Component) error {
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Bank transaction"), Href: t.page}}), actionCard(t, form))
}

func transactionPage(r *console.Request) error {
	t, err := load(r)
	if err != nil {
		return err
	}
	title, waits := web.T(r, "Bank transaction"), t.State == bank.Unidentified
	head := web.Head{Title: title, Back: web.Action{Label: web.T(r, "Unidentified payments"), Href: queuePath}, Actions: []web.Action{
		{Label: web.T(r, "Split between accounts"), Href: t.page + "/assign", Hide: !waits || isDebit(&t.Line)},
		{Label: web.T(r, "Not a customer's payment"), Href: t.page + "/ignore", Hide: !waits},
		{Label: web.T(r, "Undo"), Href: t.page + "/undo", Hide: !t.CanUndo()},
	}}
	if !waits {
		head.Back = web.Action{Label: web.T(r, "Bank statements"), Href: web.Path(importsPath, t.Import)}
	}
	return r.Render(title, web.Header(head), transactionView(t))
}

func find(r *console.Request, q string) ([]bank.Suggestion, error) {
	var found api.List[bank.Suggestion]
	err := r.Get(web.URL("/v1/bank/accounts", "q", q), &found)
	return found.Items, err
}

func (t *transaction) suggestionColumns(ctx context.Context) []web.Column[bank.Suggestion] {
	type item = bank.Suggestion
	debit := isDebit(&t.Line)
	return []web.Column[item]{
		{Title: web.T(ctx, "Customer"), Cell: func(s item) web.Cell { return holderCell(ctx, s.Holder, s.Invoice) }},
		{Title: web.T(ctx, "Found by"), Cell: func(s item) web.Cell {
			return web.Text(web.T(ctx, map[string]string{"invoice": web.Mark("Invoice number"),
				"account": web.Mark("Account number"), "login": web.Mark("Login"),
				"payer": web.Mark("Known payer"), "name": web.Mark("Similar name"), "original": web.Mark("Same payer or reference"),
				"contract": web.Mark("Old contract number")}[s.Why]))
		}},
		{Title: web.T(ctx, "Open invoices"), Numeric: true, Hide: debit, Cell: func(s item) web.Cell { return web.MoneyCell(ctx, s.Open, s.Currency) }},
		{Title: web.T(ctx, "Payment"), Numeric: true, Hide: !debit, Cell: func(s item) web.Cell {
			return web.MoneyCell(ctx, s.Amount, s.Currency).WithNote(web.Day(ctx, s.Date))
		}},
		{Cell: func(s item) web.Cell {
			if debit {
				return web.Link(web.T(ctx, "Reverse payment"), web.URL(t.page+"/reverse", "payment", s.Payment, "q", s.Account))
			}
			return web.Link(web.T(ctx, "Credit this account"), web.URL(t.page+"/assign", "account", s.Account, "invoice", s.Invoice))
		}},
	}
}

func bookingColumns(ctx context.Context, payers bool) []web.Column[bank.Booking] {
	return []web.Column[bank.Booking]{
		{Title: web.T(ctx, "Customer"), Cell: func(b bank.Booking) web.Cell { return holderCell(ctx, b.Holder, b.Invoice) }},
		{Title: web.T(ctx, "Amount"), Numeric: true, Cell: func(b bank.Booking) web.Cell { return web.MoneyCell(ctx, b.Amount, b.Currency) }},
		{Hide: !payers, Cell: func(b bank.Booking) web.Cell {
			return web.Link(web.T(ctx, "Known payers"), web.URL(agentsPath, "account", b.Account))
		}},
	}
}

// Rows of the form that splits a transaction.
const (
	spareRows = 4
	mostRows  = 200
)

func partField(row int, name string) string { return "parts[" + strconv.Itoa(row) + "]." + name }

// filledRows counts up to the last row with a value.
func filledRows(f *web.Form) (n int) {
	for row := range mostRows {
		if f.Get(partField(row, "account"))+f.Get(partField(row, "amount")) != "" {
			n = row + 1
		}
	}
	return n
}

// typedParts finds the accounts of the form's rows.
func typedParts(r *console.Request, t *transaction) (parts []bank.Booking) {
	f := r.Form
	left, _ := money.Parse(t.Amount)
	rest := -1
	for row := range max(filledRows(f), 1) {
		who, amount := partField(row, "account"), partField(row, "amount")
		if f.Get(who)+f.Get(amount) == "" && filledRows(f) > 0 {
			continue
		}
		found, err := find(r, f.Get(who))
		if !r.Check(err) {
			return nil
		}
		if id := f.Get("chosen"); id != "" { // one account's id may be another's number
			found = slices.DeleteFunc(found, func(s bank.Suggestion) bool { return s.Account != id })
		}
		if len(found) != 1 || found[0].Why == "name" {
			f.Fail(who, web.T(r, "Enter the number of one account or invoice, or a login."))
			continue
		}
		part := bank.Booking{Holder: found[0].Holder, Invoice: cmp.Or(found[0].Invoice, f.Get(partField(row, "invoice")))}
		if sum, err := money.Parse(f.Decimal(amount)); f.Get(amount) == "" && rest < 0 {
			rest = len(parts)
		} else if err != nil || sum <= 0 || sum > left {
			f.Fail(amount, web.T(r, "Enter an amount above zero and at most {amount}.", web.Money(r, left.String(), t.Currency)))
		} else {
			part.Amount, left = sum.String(), left-sum
		}
		parts = append(parts, part)
	}
	if rest >= 0 && left > 0 {
		parts[rest].Amount = left.String()
	} else if !f.Failed() && (left != 0 || rest >= 0) {
		f.Fail("parts", web.T(r, "The parts must add up to {amount}.", web.Money(r, t.Amount, t.Currency)))
	}
	return parts
}

// assignPage confirms the account of the parameter account, or asks for the parts first.
func assignPage(r *console.Request) error {
	t, err := load(r)
	if err != nil {
		return err
	}
	f, chosen := r.Form, !r.Submitted() && r.Query("account") != ""
	if chosen {
		f.Set("chosen", r.Query("account"))
		f.Set(partField(0, "account"), r.Query("account"))
		f.Set(partField(0, "invoice"), r.Query("invoice"))
	}
	var parts []bank.Booking
	if chosen || r.Submitted() && !f.WentBack() && f.Get("more") == "" {
		parts = typedParts(r, t)
	}
	if f.Values.Del("more"); parts == nil || f.Failed() {
		return t.step(r, web.T(r, "Split between accounts"), splitForm(f, t, min(filledRows(f)+spareRows, mostRows)))
	}
	duplicate := t.Reason == bank.Duplicate
	if f.Confirmed() {
		in := bank.Assignment{Remember: f.Checked("remember"), NotDuplicate: f.Checked("not_duplicate")}
		for _, p := range parts {
			in.Parts = append(in.Parts, bank.Part{Account: p.Account, Amount: p.Amount, Invoice: p.Invoice})
		}
		var done bank.Line
		err := r.Post(t.route+"/assign", in, &done)
		if err == nil && done.State == bank.Tied {
			return r.Redirect(queuePath, web.T(r, "Staff had entered this payment already. The transaction is now tied to it."))
		}
		if r.Check(err) {
			return r.Redirect(queuePath, web.T(r, "{amount} was credited.", web.Money(r, t.Amount, t.Currency)))
		}
		duplicate = duplicate || slices.ContainsFunc(fault.List(err), func(e *fault.Error) bool { return e.Field == "not_duplicate" })
	}
	// Confirm passes on all values, so the boxes have a form of their own.
	isCustomer := len(parts) == 1 && payref.SameName(t.Party, parts[0].Name) // another payer may be a bank
	boxes := web.NewForm("remember", strconv.FormatBool(f.Checked("remember") || !f.Confirmed() && isCustomer))
	f.Values.Del("remember")
	f.Values.Del("not_duplicate")
	return t.step(r, web.T(r, "Credit payment"), assignConfirmation(f, boxes, t, parts, duplicate))
}

func ignorePage(r *console.Request) error {
	t, err := load(r)
	if err != nil {
		return err
	}
	if r.Submitted() && r.Submit(t.route+"/ignore", web.Bind(r, r.Form, bank.Dismissal{}), nil) {
		return r.Redirect(queuePath, web.T(r, "The transaction has left the queue. Nothing was booked."))
	}
	return t.step(r, web.T(r, "Not a customer's payment"), ignoreForm(r.Form, t))
}

func reversePage(r *console.Request) error {
	t, err := load(r)
	if err != nil {
		return err
	}
	sum := web.Money(r, strings.TrimPrefix(t.Amount, "-"), t.Currency)
	if r.Submitted() && r.Submit(t.route+"/reverse", map[string]string{"payment": r.Query("payment")}, nil) {
		return r.Redirect(queuePath, web.T(r, "{amount} of the payment was reversed.", sum))
	}
	var parts []bank.Booking
	for _, s := range t.Suggestions {
		if s.Payment == r.Query("payment") {
			parts = append(parts, bank.Booking{Holder: s.Holder, Amount: t.Amount})
		}
	}
	title := web.T(r, "Reverse payment")
	return t.step(r, title, debitConfirmation(r.Form, t, parts, title))
}

func undoPage(r *console.Request) error {
	t, err := load(r)
	if err != nil {
		return err
	}
	if r.Submitted() && r.Submit(t.route+"/undo", nil, nil) {
		return r.Redirect(t.page, web.T(r, "The transaction is back in the queue."))
	}
	return t.step(r, web.T(r, "Undo"), debitConfirmation(r.Form, t, t.Bookings, web.T(r, "Put back into the queue")))
}
