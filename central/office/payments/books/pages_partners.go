package books

import (
	"net/url"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// page returns the address of one of the statement's pages. A partner's name may hold any character.
func (st PartnerStatement) page(name string) string {
	return web.URL(partnersPath+"/"+name, "partner", st.Partner, "currency", st.Currency, "month", st.Month)
}

func (st PartnerStatement) isPayable() bool { return st.Payable != (sum{}).text(st.Currency) }

func partnersPage(r *console.Request) error {
	var periods api.List[AccountingPeriod]
	if err := r.Get("/v1/books/periods", &periods); err != nil {
		return err
	}
	month := web.Field{Name: "month", Label: web.T(r, "Month"), Required: true}
	for _, p := range periods.Items {
		month.Options = append(month.Options, web.Option{Value: p.Month, Label: monthName(r, p.Month)})
	}
	type row = PartnerStatement
	t := table[row]{r, func(st row) string { return st.Currency }, func(st row) bool { return st.Partner == "" }}
	return reportPage[row]{currency: t.currency, List: console.List[row]{
		Title: web.T(r, "Partners"), Path: "/v1/books/partners", Filters: []web.Field{month},
		Empty: web.T(r, "No partner has a share in this month's charges. Shares are set in the plans."),
		Columns: []web.Column[row]{
			t.label(web.T(r, "Partner"), func(st row) web.Cell { return web.Link(st.Partner, st.page("statement")) }),
			t.currencyColumn(),
			t.amount(web.T(r, "Opening balance"), func(st row) string { return st.Opening }),
			t.amount(web.T(r, "Earned"), func(st row) string { return st.Earned }),
			t.amount(web.T(r, "Paid out"), func(st row) string { return st.Paid }),
			t.amount(web.T(r, "Closing balance"), func(st row) string { return st.Closing }),
			t.amount(web.T(r, "Payable now"), func(st row) string { return st.Payable }),
		}}}.serve(r)
}

func readStatement(r *console.Request) (PartnerStatement, error) {
	var report Report[PartnerStatement]
	if err := r.Get(web.URL("/v1/books/partners", "month", r.Query("month"), "partner", r.Query("partner")), &report); err != nil {
		return PartnerStatement{}, err
	}
	if i := slices.IndexFunc(report.Items, func(st PartnerStatement) bool {
		return st.Partner == r.Query("partner") && st.Currency == r.Query("currency")
	}); i >= 0 {
		return report.Items[i], nil
	}
	return PartnerStatement{}, fault.New(fault.NotFound, "", "", web.T(r, "There is no such statement."), "")
}

// statementLine is a line of the statement that the partner gets.
type statementLine struct {
	text, charged, percent, amount string
	balance                        bool
}

func (st PartnerStatement) lines(r *console.Request) []statementLine {
	lines := []statementLine{{text: web.T(r, "Opening balance"), amount: st.Opening, balance: true}}
	for _, s := range st.Shares {
		lines = append(lines, statementLine{
			text:    web.T(r, "{offering}, version {version}: {component}", s.Offering, s.Version, s.Component),
			charged: s.Charged, percent: s.Percent, amount: s.Share,
		})
	}
	if st.Other != "" {
		lines = append(lines, statementLine{text: web.T(r, "Shares of other months"), amount: st.Other})
	}
	return append(lines, statementLine{text: web.T(r, "Less payouts"), amount: st.Paid},
		statementLine{text: web.T(r, "Closing balance"), amount: st.Closing, balance: true})
}

func statementPage(r *console.Request) error {
	st, err := readStatement(r)
	if err != nil {
		return err
	}
	head := web.Head{Title: st.Partner, Details: []string{monthName(r, st.Month), st.Currency},
		Back:    web.Action{Label: web.T(r, "Partners"), Href: web.URL(partnersPath, "month", st.Month)},
		Actions: []web.Action{{Label: web.T(r, "Book the payout"), Href: st.page("payout"), Primary: true, Hide: !st.isPayable() || !r.Can(access.BooksClose)}}}
	type row = statementLine
	t := table[row]{r, func(row) string { return st.Currency }, func(l row) bool { return l.balance }}
	list := console.List[row]{Title: st.Partner, Header: web.Header(head),
		Fetch: func(url.Values) (api.List[row], error) { return api.List[row]{Items: st.lines(r)}, nil },
		Columns: []web.Column[row]{
			t.text(web.T(r, "Item"), func(l row) string { return l.text }),
			t.amount(web.T(r, "Charged"), func(l row) string { return l.charged }),
			t.column(web.T(r, "Share, %"), true, func(l row) web.Cell { return web.Cell{Text: web.Decimal(r, l.percent), Export: l.percent} }),
			t.amount(web.T(r, "Amount"), func(l row) string { return l.amount }),
		}}
	list.ExportColumns = append([]web.Column[row]{t.text(web.T(r, "Partner"), func(row) string { return st.Partner }),
		t.text(web.T(r, "Month"), func(row) string { return st.Month }), t.currencyColumn()}, list.Columns...)
	if p := st.Payout; p != nil {
		list.Above = web.Notice(web.OK, "", web.T(r, "{amount} was paid for this statement on {date}, with the reference {reference}.",
			web.Money(r, p.Amount, p.Currency), web.Date(r, p.PaidAt), p.Reference))
	}
	return list.Serve(r)
}

func payoutPage(r *console.Request) error {
	st, err := readStatement(r)
	if err != nil {
		return err
	}
	in := PayoutRequest{Partner: st.Partner, Currency: st.Currency, Month: st.Month, Amount: r.Form.Decimal("amount"), Reference: r.Form.Get("reference")}
	title := web.T(r, "Book the payout")
	head := web.Header(web.Head{
		Title: title, Details: []string{st.Partner, monthName(r, st.Month)},
		Back: web.Action{Label: st.Partner, Href: st.page("statement")},
	})
	switch {
	case !r.Submitted():
		r.Form.Set("amount", st.Payable)
	case r.Form.WentBack() || !r.Form.Require(r, "amount", "reference"):
	case !r.Form.Confirmed():
		return r.Render(title, head, payoutConfirmation(in, r.Form))
	case r.Submit("/v1/books/partner-payouts", in, nil):
		return r.Redirect(st.page("statement"), web.T(r, "The payout was booked."))
	}
	return r.Render(title, head, payoutForm(st, r.Form))
}
