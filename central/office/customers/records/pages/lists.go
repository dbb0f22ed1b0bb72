package pages

import (
	"context"
	"slices"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/customers/records/ownfields"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

func dayCell(ctx context.Context, t time.Time) web.Cell {
	cell := web.TimeCell(ctx, t)
	cell.Text = web.Date(ctx, t)
	return cell
}

// ofCustomer lets a link narrow a list to one customer.
func ofCustomer(fields ...web.Field) []web.Field {
	return append(fields, web.Field{Name: "customer", Type: "hidden"})
}

// owner is what each list shows of a row's customer and account.
type owner struct{ customer, name, account, number string }

func ownerColumns[T any](r *console.Request, sort string, of func(*T) owner) []web.Column[T] {
	return []web.Column[T]{
		{Title: web.T(r, "Customer"), Hide: !r.Can(access.PersonalRead), Cell: func(row T) web.Cell {
			return customerCell(r, of(&row).customer, of(&row).name)
		}},
		{Title: web.T(r, "Account"), Sort: sort, Cell: func(row T) web.Cell {
			o := of(&row)
			return numberCell(r, o.customer, o.account, o.number)
		}},
	}
}

// withCurrency adds the column that a file needs beside its plain amounts.
func withCurrency[T any](ctx context.Context, columns []web.Column[T], currency func(*T) string) []web.Column[T] {
	return append(slices.Clone(columns), web.Column[T]{Title: web.T(ctx, "Currency"), Cell: func(row T) web.Cell { return web.Text(currency(&row)) }})
}

func accountsPage(r *console.Request) error {
	type row = records.Account
	choices, err := loadChoices(r)
	if err != nil {
		return err
	}
	filters := choices.filters()
	if r.Can(access.MoneyRead) {
		filters = append(filters, amountField(web.T(r, "Balance at least"), "min_balance"), amountField(web.T(r, "Balance at most"), "max_balance"))
	}
	columns := append(ownerColumns(r, "number", func(a *row) owner { return owner{a.Customer, a.CustomerName, a.ID, a.Number} }), []web.Column[row]{
		{Title: web.T(r, "Region"), Cell: func(a row) web.Cell { return web.Text(a.Region) }},
		{Title: web.T(r, "Balance"), Sort: "balance", Numeric: true, Hide: !r.Can(access.MoneyRead),
			Cell: func(a row) web.Cell { return web.MoneyCell(r, a.Balance, a.Currency) }},
		{Title: web.T(r, "Credit limit"), Numeric: true, Hide: !r.Can(access.MoneyRead),
			Cell: func(a row) web.Cell { return web.MoneyCell(r, a.CreditLimit, a.Currency) }},
		{Title: web.T(r, "Available"), Numeric: true, Hide: !r.Can(access.MoneyRead),
			Cell: func(a row) web.Cell { return web.MoneyCell(r, a.Available, a.Currency) }},
		{Title: web.T(r, "Created"), Sort: "created", Cell: func(a row) web.Cell { return dayCell(r, a.CreatedAt) }},
	}...)
	ids := func(x row) []string { return []string{x.Customer, x.ID} }
	return serveSelectable(r, func(a *row) (string, string) { return a.ID, a.Number }, idfile.WithIDs(ids, console.List[row]{
		Title: web.T(r, "Accounts"), Path: "/v1/accounts", Filters: ofCustomer(filters...), Columns: columns,
		ExportColumns: withCurrency(r, columns, func(a *row) string { return a.Currency }),
		Empty:         web.T(r, "There are no accounts yet. Each new customer gets one."),
	}))
}

func subscriptionsPage(r *console.Request) error {
	type row = records.Subscription
	choices, err := loadChoices(r)
	if err != nil {
		return err
	}
	personal := r.Can(access.PersonalRead)
	list := console.List[row]{
		Title: web.T(r, "Services"), Path: "/v1/subscriptions", Filters: ofCustomer(choices.filters()...),
		Empty: web.T(r, "There are no services yet. Open a customer and add one."),
		Columns: append(ownerColumns(r, "", func(s *row) owner { return owner{s.Customer, s.CustomerName, s.Account, s.AccountNumber} }), []web.Column[row]{
			{Title: web.T(r, "Login"), Sort: "login", Hide: !personal, Cell: func(s row) web.Cell { return web.ID(s.Login) }},
			{Title: web.T(r, "Plan"), Cell: func(s row) web.Cell { return web.Text(choices.planName(s.Offering)) }},
			{Title: web.T(r, "Region"), Cell: func(s row) web.Cell { return web.Text(s.Home) }},
			{Title: web.T(r, "Status"), Cell: func(s row) web.Cell { return statusTag(r, s.State) }},
			{Title: web.T(r, "Fixed IP address"), Hide: !personal, Cell: func(s row) web.Cell { return web.ID(s.Address) }},
			{Title: web.T(r, "Created"), Sort: "created", Cell: func(s row) web.Cell { return dayCell(r, s.CreatedAt) }},
		}...),
	}
	if err := withOwnFields(r, &list, ownfields.Service, ofService); err != nil {
		return err
	}
	list = idfile.WithIDs(func(s row) []string { return []string{s.Customer, s.Account, s.ID} }, list)
	return serveSelectable(r, func(s *row) (string, string) { return s.ID, s.Login }, list)
}

func paymentsPage(r *console.Request) error {
	type row = records.Payment
	choices, err := loadChoices(r)
	if err != nil {
		return err
	}
	methods := []string{"cash", "card", "bank", "opening balance"}
	if other := r.Query("method"); other != "" && !slices.Contains(methods, other) { // the API takes any text
		methods = append(methods, other)
	}
	filters := []web.Field{
		choices.region(), {Name: "method", Label: web.T(r, "Method"), Options: options(r, methods...)},
		amountField(web.T(r, "Amount at least"), "min_amount"), amountField(web.T(r, "Amount at most"), "max_amount"),
		dateField(web.T(r, "From date"), "from"), dateField(web.T(r, "Until date"), "to"),
	}
	personal := r.Can(access.PersonalRead)
	if personal {
		filters = append(filters, web.Field{Name: "reference", Label: web.T(r, "Reference")})
	}
	columns := slices.Concat(
		[]web.Column[row]{{Title: web.T(r, "Time"), Sort: "at", Cell: func(p row) web.Cell { return web.TimeCell(r, p.At) }}},
		ownerColumns(r, "", func(p *row) owner { return owner{p.Customer, p.CustomerName, p.Account, p.AccountNumber} }),
		[]web.Column[row]{
			{Title: web.T(r, "Method"), Cell: func(p row) web.Cell { return web.Text(label(r, p.Method)) }},
			{Title: web.T(r, "Reference"), Hide: !personal, Cell: func(p row) web.Cell {
				if p.Method == "opening balance" { // its reference is a position in the imported file
					return web.Cell{Export: p.Reference}
				}
				return web.Text(p.Reference)
			}},
			{Title: web.T(r, "Amount"), Sort: "amount", Numeric: true, Cell: func(p row) web.Cell { return web.MoneyCell(r, p.Amount, p.Currency) }},
			{Title: web.T(r, "Reversed"), Numeric: true, Cell: func(p row) web.Cell { return web.MoneyCell(r, p.Reversed, p.Currency) }},
		})
	ids := func(x row) []string { return []string{x.Customer, x.Account} }
	return serve(r, idfile.WithIDs(ids, console.List[row]{
		Title: web.T(r, "Payments"), Path: "/v1/payments", Filters: ofCustomer(filters...), Columns: columns,
		ExportColumns: withCurrency(r, columns, func(p *row) string { return p.Currency }),
		Empty:         web.T(r, "There are no payments yet. Open a customer to take one."),
	}))
}

func ordersPage(r *console.Request) error {
	type row = records.Order
	choices, err := loadChoices(r)
	if err != nil {
		return err
	}
	var actions []web.Option
	for _, a := range []feed.Action{
		feed.ActionChange, feed.ActionBar, feed.ActionUnbar, feed.ActionPause, feed.ActionResume, feed.ActionTerminate,
		feed.ActionMove, feed.ActionDebit, feed.ActionTransfer, feed.ActionBuy, feed.ActionRenew,
	} {
		actions = append(actions, web.Option{Value: string(a), Label: frame.OrderName(r, string(a))})
	}
	columns := slices.Concat(
		[]web.Column[row]{{Title: web.T(r, "Time"), Sort: "placed", Cell: func(o row) web.Cell { return web.TimeCell(r, o.PlacedAt) }}},
		ownerColumns(r, "", func(o *row) owner { return owner{o.Customer, o.CustomerName, o.Account, o.AccountNumber} }),
		[]web.Column[row]{
			{Title: web.T(r, "Login"), Hide: !r.Can(access.PersonalRead), Cell: func(o row) web.Cell { return web.ID(o.Login) }},
			{Title: web.T(r, "Service change"), Cell: func(o row) web.Cell {
				return web.Text(web.Join(r, frame.OrderName(r, o.Action), choices.planName(o.Offering))).WithNote(o.Reason)
			}},
			{Title: web.T(r, "Region"), Cell: func(o row) web.Cell { return web.Text(o.Region) }},
			{Title: web.T(r, "Status"), Cell: func(o row) web.Cell {
				if o.Status == "refused" {
					return statusTag(r, o.Status).WithNote(o.Result)
				}
				return statusTag(r, o.Status)
			}},
			{Title: web.T(r, "Amount"), Numeric: true, Hide: !r.Can(access.MoneyRead),
				Cell: func(o row) web.Cell { return web.MoneyCell(r, o.Amount, o.Currency) }},
		})
	ids := func(x row) []string { return []string{x.Customer, x.Account, x.Subscription} }
	return serve(r, idfile.WithIDs(ids, console.List[row]{
		Title: web.T(r, "Service changes"), Path: "/v1/orders", Columns: columns,
		ExportColumns: withCurrency(r, columns, func(o *row) string { return o.Currency }),
		Filters: ofCustomer(choices.region(), web.Field{Name: "action", Label: web.T(r, "Service change"), Options: actions},
			web.Field{Name: "status", Label: web.T(r, "Status"), Options: options(r, "open", "executed", "refused")},
			web.Field{Name: "no_scheduled", Type: "hidden"},
			dateField(web.T(r, "From date"), "from"), dateField(web.T(r, "Until date"), "to")),
		Empty: web.T(r, "There are no service changes yet. Plan changes, barring and terminations appear here."),
	}))
}
