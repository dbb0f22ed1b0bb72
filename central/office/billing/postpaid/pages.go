package postpaid

import (
	"cmp"
	"context"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/core/payments"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("postpaid")

const classesPath = "/console/credit-classes"

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	const customer = "/console/customers/{id}"
	p.Get(customer+"/credit", access.MoneyRead, onAccount(creditPage))
	console.Extend(p, frame.Tab{Label: web.Mark("Credit"), Page: "credit", Order: 100})
	p.Form(customer+"/credit-limit", access.CreditWrite, onAccount(limitPage))
	p.Form(customer+"/promised-payment", access.PaymentsTake, onAccount(promisePage))
	p.Form(customer+"/end-promise", access.CreditWrite, onAccount(endPromisePage))
	p.Form(customer+"/end-cashback", access.CreditWrite, onAccount(endCashbackPage))
	p.Form(customer+"/adjust", access.BalancesAdjust, onAccount(adjustPage))

	p.Get(classesPath, access.MoneyRead, classesPage)
	p.Form(classesPath+"/edit", access.BillingConfigure, classPage)
}

// view is a page about one account of a customer.
type view struct {
	*console.Request
	customer *status.Overview
	account  status.Account
	credit   AccountCredit
}

// onAccount loads the account that the parameter account names, or else the customer's first.
func onAccount(page func(view) error) func(*console.Request) error {
	return func(r *console.Request) error {
		o, err := frame.Load(r)
		if err != nil {
			return err
		}
		if len(o.Accounts) == 0 {
			return r.Render(frame.Title(r, o), frame.Top(r, o), web.Empty(web.T(r, "This customer has no account yet. Adding a service opens one.")))
		}
		id := cmp.Or(r.Query("account"), o.Accounts[0].ID)
		v := view{Request: r, customer: o, account: o.Account(id)}
		if v.account.ID == "" { // the overview lists a limited number
			one, err := frame.Load(r, "account", id, "limit", "1")
			if err != nil {
				return err
			}
			v.account = one.Account(id)
		}
		if v.account.ID == "" {
			return fault.New(fault.NotFound, "", "", web.T(r, "This customer has no such account."), "")
		}
		if err := r.Get(v.route("credit"), &v.credit); err != nil {
			return err
		}
		return page(v)
	}
}

func (v view) route(parts ...string) string {
	return web.Path("/v1/accounts", append([]string{v.account.ID}, parts...)...)
}

func (v view) link(page string) string {
	return frame.Link(v.customer.ID, page, "account", v.account.ID)
}

func (v view) money(amount string) string {
	return web.Money(v, amount, v.credit.Currency)
}

// balanceFacts prefers the overview's figures, which include the usage of open sessions.
func (v view) balanceFacts() []web.Fact {
	c := v.credit
	promised := web.Text(v.money(c.Promised))
	if !c.PromisedUntil.IsZero() {
		promised = promised.WithNote(web.T(v, "Until {date}", web.DateTime(v, c.PromisedUntil)))
	}
	return []web.Fact{
		{Label: web.T(v, "Account"), Value: web.ID(v.account.Label())},
		{Label: web.T(v, "Balance"), Value: web.Text(v.money(cmp.Or(v.account.Balance, c.Balance)))},
		{Label: web.T(v, "Credit limit"), Value: web.Text(v.money(c.CreditLimit)).WithNote(limitKindName(v, c.Kind)), Hide: !c.Postpaid},
		{Label: web.T(v, "Unpaid fees outside the limit"), Value: web.Text(v.money(c.UncountedFees)), Hide: amountOf(c.UncountedFees) == 0},
		{Label: web.T(v, "Promised payment"), Value: promised, Hide: c.Promised == ""},
		v.cashbackFact(),
		{Label: web.T(v, "Available"), Value: web.Text(v.money(cmp.Or(v.account.Available, c.Available)))},
	}
}

func modeName(ctx context.Context, postpaid bool) string {
	if postpaid {
		return web.T(ctx, "Postpaid")
	}
	return web.T(ctx, "Prepaid")
}

// className translates the name of a built-in class that staff have not renamed.
func className(ctx context.Context, k CreditClass) string {
	switch k.Name {
	case web.Mark("Standard"), web.Mark("Trusted"), web.Mark("Business"), web.Mark("Restricted"):
		return web.T(ctx, k.Name)
	}
	return k.Name
}

func allowsPromises(k CreditClass) bool { return amountOf(k.PromiseAmount) > 0 }

// promiseRule says which promised payments a class allows.
func promiseRule(ctx context.Context, k CreditClass) string {
	if !allowsPromises(k) {
		return web.T(ctx, "Not allowed")
	}
	rule := web.N(ctx, k.PromiseDays, "Up to {amount} for {n} day", "Up to {amount} for {n} days", web.Money(ctx, k.PromiseAmount, k.Currency))
	if k.PromiseIntervalDays == 0 {
		return rule
	}
	return web.Join(ctx, rule, web.N(ctx, k.PromiseIntervalDays, "once in {n} day", "once in {n} days"))
}

func kindName(ctx context.Context, kind string) string {
	return web.T(ctx, map[payments.AdjustmentKind]string{
		payments.ManualCharge: web.Mark("Manual charge"), payments.ManualCredit: web.Mark("Manual credit"),
		payments.WriteOff: web.Mark("Debt written off"), payments.ExitFee: web.Mark("Exit fee"),
	}[payments.AdjustmentKind(kind)])
}

func creditPage(v view) error {
	var list api.List[ManualAdjustment]
	if err := v.Get(web.URL(v.route("adjustments"), "limit", "25", "after", v.Query("after")), &list); err != nil {
		return err
	}
	c := v.credit
	rule := web.Text(promiseRule(v, c.Class))
	if !c.NextPromiseAt.IsZero() {
		rule = rule.WithNote(web.T(v, "The next is possible from {date}.", web.DateTime(v, c.NextPromiseAt)))
	}
	terms := card(modeName(v, c.Postpaid), []web.Action{
		{Label: web.T(v, "Change"), Href: v.link("credit-limit"), Hide: !v.Can(access.CreditWrite)},
		{Label: web.T(v, "Grant promised payment"), Href: v.link("promised-payment"),
			Hide: !v.Can(access.PaymentsTake) || c.Promised != "" || !allowsPromises(c.Class) || !c.NextPromiseAt.IsZero()},
		{Label: web.T(v, "End promised payment"), Href: v.link("end-promise"), Hide: !v.Can(access.CreditWrite) || c.Promised == ""},
		{Label: web.T(v, "End cashback"), Href: v.link("end-cashback"), Hide: !v.Can(access.CreditWrite) || c.CashbackPercent == ""},
	}, web.Group(v.smallLimitNotice(c.Kind, amountOf(c.CreditLimit)), web.Facts(append(v.balanceFacts(),
		web.Fact{Label: web.T(v, "Credit class"), Value: web.Text(className(v, c.Class))},
		web.Fact{Label: web.T(v, "Promised payments"), Value: rule})...)))
	adjustments := card(web.T(v, "Adjustments"), []web.Action{{Label: web.T(v, "Add adjustment"), Href: v.link("adjust"), Hide: !v.Can(access.BalancesAdjust)}},
		web.Table(adjustmentColumns(v), list.Items, web.T(v, "No manual charge, credit or write-off has been booked.")), web.Pager(list.Next, false))
	return v.Render(web.Join(v, frame.Title(v, v.customer), web.T(v, "Credit")), frame.Top(v.Request, v.customer),
		columns(web.Group(accountsCard(v), adjustments), terms))
}

func adjustmentColumns(v view) []web.Column[ManualAdjustment] {
	type row = ManualAdjustment
	return []web.Column[row]{
		{Title: web.T(v, "Date"), Cell: func(a row) web.Cell { return web.TimeCell(v, a.CreatedAt).WithNote(a.CreatedBy) }},
		{Title: web.T(v, "Description"), Cell: func(a row) web.Cell {
			if a.Reason == a.Description {
				a.Reason = ""
			}
			if a.ExitFee {
				a.Kind = string(payments.ExitFee)
			}
			return web.Text(kindName(v, a.Kind)).WithNote(web.Join(v, a.Description, a.Reason))
		}},
		{Title: web.T(v, "Amount"), Numeric: true, Cell: func(a row) web.Cell {
			if payments.AdjustmentKind(a.Kind).IsDebit() {
				a.Amount = "-" + a.Amount
			}
			return web.MoneyCell(v, a.Amount, a.Currency)
		}},
	}
}

// accountsCard lets the user choose among several accounts.
func accountsCard(v view) templ.Component {
	if len(v.customer.Accounts) < 2 {
		return nil
	}
	type row = status.Account
	amount := func(title string, value func(row) string) web.Column[row] {
		return web.Column[row]{Title: title, Numeric: true, Cell: func(a row) web.Cell { return web.MoneyCell(v, value(a), a.Currency) }}
	}
	return card(web.T(v, "Accounts"), nil, web.Table([]web.Column[row]{
		{Title: web.T(v, "Account"), Cell: func(a row) web.Cell { return web.Link(a.Label(), frame.Link(v.customer.ID, "credit", "account", a.ID)) }},
		{Title: web.T(v, "Account type"), Cell: func(a row) web.Cell { return web.Text(modeName(v, a.Postpaid)) }},
		amount(web.T(v, "Balance"), func(a row) string { return a.Balance }),
		amount(web.T(v, "Credit limit"), func(a row) string { return a.CreditLimit }),
		amount(web.T(v, "Available"), func(a row) string { return a.Available }),
	}, v.customer.Accounts, ""))
}

func classesPage(r *console.Request) error {
	var list api.List[CreditClass]
	if err := r.Get("/v1/credit-classes", &list); err != nil {
		return err
	}
	type row = CreditClass
	title, edit := web.T(r, "Credit classes"), r.Can(access.BillingConfigure) && !r.User.Limited()
	return r.Render(title, web.Header(web.Head{
		Title: title, Details: []string{web.T(r, "An account without a class of its own is Standard, or Business if it belongs to a company.")},
		Actions: []web.Action{{Label: web.T(r, "New credit class"), Href: classesPath + "/edit", Primary: true, Hide: !edit}},
	}), card("", nil, web.Table([]web.Column[row]{
		{Title: web.T(r, "Credit class"), Cell: func(k row) web.Cell {
			if edit {
				return web.Link(className(r, k), web.URL(classesPath+"/edit", "class", k.ID))
			}
			return web.Text(className(r, k))
		}},
		{Title: web.T(r, "Code"), Cell: func(k row) web.Cell { return web.ID(k.ID) }},
		{Title: web.T(r, "Default limit"), Numeric: true, Cell: func(k row) web.Cell { return web.MoneyCell(r, k.Limit, k.Currency) }},
		{Title: web.T(r, "Promised payments"), Cell: func(k row) web.Cell { return web.Text(promiseRule(r, k)) }},
	}, list.Items, "")))
}

func classPage(r *console.Request) error {
	var list api.List[CreditClass]
	if err := r.Get("/v1/credit-classes", &list); err != nil {
		return err
	}
	f, id, title := r.Form, r.Query("class"), web.T(r, "New credit class")
	if !r.Submitted() {
		f.Set("currency", list.Items[0].Currency)
	}
	for _, k := range list.Items {
		switch {
		case k.ID == id:
			if title = className(r, k); !r.Submitted() {
				f.Fill(k)
			}
		case r.Submitted() && k.ID == f.Get("id"):
			f.Fail("id", web.T(r, "Another class has this code."))
		}
	}
	if r.Submitted() && f.Require(r, "id", "name", "limit") {
		in := CreditClass{ID: f.Get("id"), Name: f.Get("name"), Currency: f.Get("currency"), Limit: f.Decimal("limit"),
			PromiseAmount: f.Decimal("promise_amount"),
			PromiseDays:   wholeNumber(r, "promise_days"), PromiseIntervalDays: wholeNumber(r, "promise_interval_days")}
		if r.Submit("/v1/credit-classes", in, nil) {
			return r.Redirect(classesPath, web.T(r, "The credit class was saved."))
		}
	}
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Credit classes"), Href: classesPath}}), formPanel(f.Post(""),
		f.Input(web.Field{Name: "name", Label: web.T(r, "Name"), Required: true, Autofocus: true}),
		f.Input(web.Field{
			Name: "id", Label: web.T(r, "Code"), Code: true, Required: true, ReadOnly: id != "",
			Hint: web.T(r, "Lower-case Latin letters, digits and hyphens."),
		}),
		f.Input(web.Field{Name: "currency", Label: web.T(r, "Currency"), Code: true, Required: true}),
		f.Input(web.Field{
			Name: "limit", Label: web.T(r, "Default limit"), Type: "decimal", Required: true,
			Hint: web.T(r, "Accounts keep the limits that they have."),
		}),
		f.Input(web.Field{Name: "promise_amount", Label: web.T(r, "Largest promised payment"), Type: "decimal", Hint: web.T(r, "Zero allows none.")}),
		f.Input(web.Field{Name: "promise_days", Label: web.T(r, "Days that it may last"), Type: "numeric"}),
		f.Input(web.Field{Name: "promise_interval_days", Label: web.T(r, "Days from one promised payment to the next"), Type: "numeric"}),
		web.Submit(web.T(r, "Save"), classesPath)))
}
