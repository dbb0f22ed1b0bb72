package books

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

func branchesPage(r *console.Request) error {
	type row = BranchRow
	t := table[row]{r, func(b row) string { return b.Currency }, func(b row) bool { return b.Entity == "" }}
	return reportPage[row]{currency: t.currency,
		note: web.T(r, "The ledger's income is without tax and partners' shares."), List: console.List[row]{
			Title: web.T(r, "Revenue and cash"), Path: "/v1/books/branches", Filters: append(dateFilters(r), entityFilter(r)),
			Columns: []web.Column[row]{
				t.label(web.T(r, "Legal entity"), func(b row) web.Cell { return web.Text(b.EntityName) }),
				t.text(web.T(r, "Region"), func(b row) string { return b.Region }),
				t.currencyColumn(),
				t.amount(web.T(r, "Charged"), func(b row) string { return b.Charged }),
				t.amount(web.T(r, "Tax"), func(b row) string { return b.Tax }),
				t.amount(web.T(r, "Partners' shares"), func(b row) string { return b.Partners }),
				t.amount(web.T(r, "Income in the ledger"), func(b row) string { return b.Revenue }),
				t.amount(web.T(r, "Of closed periods"), func(b row) string { return b.Late }),
				t.amount(web.T(r, "Cash received"), func(b row) string { return b.Received }),
				t.amount(web.T(r, "Paid out"), func(b row) string { return b.PaidOut }),
				t.amount(web.T(r, "Other income"), func(b row) string { return b.Other }),
			}}}.serve(r)
}

func trialBalancePage(r *console.Request) error {
	type row = TrialBalanceRow
	t := table[row]{r, func(a row) string { return a.Currency }, func(a row) bool { return a.Account == "" }}
	id := t.text(web.T(r, "Ledger account"), func(a row) string { return a.Account })
	id.Hide = r.Query("export") == ""
	return reportPage[row]{currency: t.currency, note: web.T(r, "Amounts are shown rounded. The export has them exactly."), List: console.List[row]{
		Title: web.T(r, "Trial balance"), Path: "/v1/books/trial-balance", Filters: append(dateFilters(r), entityFilter(r)),
		Columns: []web.Column[row]{
			id,
			t.label(web.T(r, "Name"), func(a row) web.Cell {
				return web.Link(web.T(r, a.Name), web.URL(journalPath, "account", a.Account, "currency", a.Currency,
					"from", r.Query("from"), "through", r.Query("through")))
			}),
			t.currencyColumn(),
			t.amount(web.T(r, "Opening debit"), func(a row) string { return a.OpeningDebit }),
			t.amount(web.T(r, "Opening credit"), func(a row) string { return a.OpeningCredit }),
			t.amount(web.T(r, "Debit"), func(a row) string { return a.Debit }),
			t.amount(web.T(r, "Credit"), func(a row) string { return a.Credit }),
			t.amount(web.T(r, "Closing debit"), func(a row) string { return a.ClosingDebit }),
			t.amount(web.T(r, "Closing credit"), func(a row) string { return a.ClosingCredit }),
		}}}.serve(r)
}

// kindNames has the words for the kinds of journals.
func kindNames() map[string]string {
	return map[string]string{
		"deposit": web.Mark("Payment"), "taken": web.Mark("Payment in a region"),
		"chargeback": web.Mark("Payment reversal"), "payout": web.Mark("Payout to a customer"),
		"charge": web.Mark("Usage"), "refund": web.Mark("Usage refunded"),
		"overrun": web.Mark("Usage beyond the balance"), "overrun_reversed": web.Mark("Unpaid usage reduced"),
		"recurring": web.Mark("Subscription fee"), "owed": web.Mark("Unpaid fee"), "credit": web.Mark("Fee refunded"), "one_time": web.Mark("One-time fee"),
		"order_debit": web.Mark("Debit or transfer"), "correction": web.Mark("Re-rating"), "expired": web.Mark("Balance expired"),
		"given": web.Mark("Allowance"), "bonus": web.Mark("Bonus"), "bonus_back": web.Mark("Bonus withdrawn"), "promoted": web.Mark("Promotion budget used"),
		"set_aside": web.Mark("Promotion budget set"), "borrowed": web.Mark("Offline credit"),
		"repaid": web.Mark("Offline credit repaid"), "debt": web.Mark("Offline credit owed"),
		"claim_served": web.Mark("Debt collected"), "debt_paid": web.Mark("Unpaid usage collected"), "credit_limit": web.Mark("Credit limit changed"),
		"manual_charge": web.Mark("Manual charge"), "manual_credit": web.Mark("Manual credit"), "exit_fee": web.Mark("Exit fee"),
		"late_fee": web.Mark("Late fee"), "write_off": web.Mark("Write-off"),
		"credit_note": web.Mark("Credit note"), "debit_note": web.Mark("Debit note"), "invoice_tax": web.Mark("Invoiced tax"),
		"opening_balance": web.Mark("Opening balance"), "opening_debt": web.Mark("Opening debt"), "restore_excess": web.Mark("Excess after a restore"),
		"deposit_held": web.Mark("Equipment deposit"), "deposit_released": web.Mark("Deposit returned"),
		"cashback_reversed": web.Mark("Bonus withdrawn"),
		"refund_reduced":    web.Mark("Refund already credited"), "write_off_reversed": web.Mark("Write-off reversed"),
		"paid_for_account": web.Mark("Paid for another account"), "paid_by_account": web.Mark("Paid by another account"),
		"migration_credit": web.Mark("Migration of a balance"), "migration_debit": web.Mark("Migration of a balance"),
		"bundle":       web.Mark("Parts of bundles"),
		"hotspot_sale": web.Mark("Sale of hotspot cards"), "hotspot_payment": web.Mark("Payment for used hotspot cards"),
		"hotspot_use": web.Mark("Hotspot cards"), "hotspot_expiry": web.Mark("Expired hotspot cards"),
		balancesKind: web.Mark("Month end: debts and prepayments"), taxKind: web.Mark("Month end: accrued tax"),
		deferralKind: web.Mark("Month end: deferred revenue"), openingKind: web.Mark("Opening entry"),
		sellerKind: web.Mark("Month end: legal entities"), sellerPayoutKind: web.Mark("Month end: legal entities, payouts"),
		sellerShareKind: web.Mark("Month end: legal entities"),
		shareKind:       web.Mark("Partner's share"), payoutKind: web.Mark("Payout to a partner"),
	}
}

func journalFilters(r *console.Request) []web.Field {
	var accounts, kinds []web.Option
	for _, a := range chart() {
		accounts = append(accounts, web.Option{Value: a.account, Label: web.T(r, a.name)})
	}
	for kind, name := range kindNames() {
		kinds = append(kinds, web.Option{Value: kind, Label: web.T(r, name)})
	}
	slices.SortFunc(kinds, func(a, b web.Option) int { return cmp.Compare(a.Label, b.Label) })
	return append(dateFilters(r), web.Field{Name: "account", Label: web.T(r, "Ledger account"), Options: accounts},
		web.Field{Name: "kind", Label: web.T(r, "Operation"), Options: kinds},
		web.Field{Name: "region", Label: web.T(r, "Region"), Code: true}, web.Field{Name: "owner", Label: web.T(r, "Customer account or partner"), Code: true},
		web.Field{Name: "currency", Type: "hidden"}, web.Field{Name: "source", Type: "hidden"})
}

func journalPage(r *console.Request) error {
	type row = JournalLine
	t, kinds := table[row]{r: r, currency: func(l row) string { return l.Currency }}, kindNames()
	operation := func(l row) string { return web.T(r, cmp.Or(kinds[l.Kind], l.Kind)) }
	amounts := []web.Column[row]{t.text(web.T(r, "Region"), func(l row) string { return l.Region }), t.currencyColumn(),
		t.amount(web.T(r, "Debit"), func(l row) string { return l.Debit }), t.amount(web.T(r, "Credit"), func(l row) string { return l.Credit })}
	return reportPage[row]{note: web.T(r, "A region's charges are summed by day. The customer's statement has each one."), List: console.List[row]{
		Title: web.T(r, "Journal"), Path: "/v1/books/journal", Filters: journalFilters(r),
		Columns: append([]web.Column[row]{
			{Title: web.T(r, "Date"), Cell: func(l row) web.Cell {
				if l.Dated != l.Day {
					return dayCell(r, l.Day).WithNote(web.T(r, "Late, of {date}", web.Day(r, l.Dated)))
				}
				return dayCell(r, l.Day)
			}},
			{Title: web.T(r, "Operation"), Cell: func(l row) web.Cell {
				link := web.Link(operation(l), web.URL(journalPath, "from", l.Day, "through", l.Day, "source", l.Source))
				if strings.HasPrefix(l.Kind, sellerKind) { // its source ends with the legal entity
					return link.WithNote(l.Source[strings.LastIndex(l.Source, "/")+1:])
				}
				return link
			}},
			{Title: web.T(r, "Ledger account"), Cell: func(l row) web.Cell {
				_, owner, _ := strings.Cut(l.Account, ":")
				return web.Text(web.T(r, l.Name)).WithNote(owner)
			}},
		}, amounts...),
		ExportColumns: append([]web.Column[row]{
			t.text(web.T(r, "Date"), func(l row) string { return l.Day }), t.text(web.T(r, "Date of the operation"), func(l row) string { return l.Dated }),
			t.text(web.T(r, "Reference"), func(l row) string { return l.Source }), t.text(web.T(r, "Operation"), operation),
			t.text(web.T(r, "Ledger account"), func(l row) string { return l.Account }),
			t.text(web.T(r, "Name"), func(l row) string { return web.T(r, l.Name) }),
		}, amounts...),
	}}.serve(r)
}

func receivablesPage(r *console.Request) error {
	type row = ReceivableRow
	t := table[row]{r, func(a row) string { return a.Currency }, func(a row) bool { return a.Account == "" }}
	account := t.text(web.T(r, "Customer account"), func(a row) string { return a.Account })
	account.Hide = r.Query("export") == ""
	return reportPage[row]{currency: t.currency,
		note: web.T(r, "Unpaid invoices, debit notes, chargebacks, imported debts and deposits, by days past the due date."), List: console.List[row]{
			Title: web.T(r, "Receivables"), Path: "/v1/books/receivables",
			Empty: web.T(r, "Nothing was owed on this day."), Personal: r.Can(access.PersonalRead),
			Filters: []web.Field{
				{Name: "through", Label: web.T(r, "As at"), Type: "date"}, entityFilter(r),
				{Name: "region", Label: web.T(r, "Region"), Code: true},
			},
			Columns: []web.Column[row]{
				t.label(web.T(r, "Customer"), func(a row) web.Cell {
					c := web.Text(cmp.Or(a.CustomerName, a.Customer))
					if r.Can(access.CustomersRead) {
						c.Href = web.Path("/console/customers", a.Customer)
					}
					return c
				}),
				account, t.currencyColumn(),
				t.amount(web.T(r, "Not due"), func(a row) string { return a.NotDue }),
				t.amount(web.T(r, "1 to 30 days"), func(a row) string { return a.Days30 }),
				t.amount(web.T(r, "31 to 60 days"), func(a row) string { return a.Days60 }),
				t.amount(web.T(r, "61 to 90 days"), func(a row) string { return a.Days90 }),
				t.amount(web.T(r, "Over 90 days"), func(a row) string { return a.Older }),
				t.amount(web.T(r, "Total"), func(a row) string { return a.Total }),
			}}}.serve(r)
}

func taxPage(r *console.Request) error {
	type row = TaxRow
	t := table[row]{r, func(x row) string { return x.Currency }, func(x row) bool { return x.Entity == "" }}
	categories := map[string]string{"S": web.T(r, "Taxable"), "Z": web.T(r, "Zero-rated"), "E": web.T(r, "Exempt"), "AE": web.T(r, "Reverse charge"),
		"O": web.T(r, "Not subject to tax")}
	return reportPage[row]{currency: t.currency,
		note: web.T(r, "Issued invoices and notes, by their date. Credit notes count as negative."),
		List: console.List[row]{
			Title: web.T(r, "Tax"), Path: "/v1/books/tax", Filters: append(dateFilters(r), entityFilter(r)),
			Empty: web.T(r, "No invoice is dated in this period."),
			Columns: []web.Column[row]{
				t.label(web.T(r, "Legal entity"), func(x row) web.Cell { return web.Text(x.EntityName) }),
				t.text(web.T(r, "Category"), func(x row) string { return cmp.Or(categories[x.Category], x.Category) }),
				t.column(web.T(r, "Rate, %"), true, func(x row) web.Cell { return web.Cell{Text: web.Decimal(r, x.Rate), Export: x.Rate} }),
				t.column(web.T(r, "Documents"), true, func(x row) web.Cell {
					if x.Documents == 0 {
						return web.Cell{}
					}
					return web.Cell{Text: web.Number(r, x.Documents), Export: fmt.Sprint(x.Documents)}
				}),
				t.currencyColumn(),
				t.amount(web.T(r, "Net"), func(x row) string { return x.Net }),
				t.amount(web.T(r, "Tax"), func(x row) string { return x.Tax }),
				t.amount(web.T(r, "Gross"), func(x row) string { return x.Gross }),
				t.amount(web.T(r, "Tax on credit notes"), func(x row) string { return x.Credited }),
			}}}.serve(r)
}

func summaryPage(r *console.Request) error {
	type row = SummaryLine
	t := table[row]{r, func(l row) string { return l.Currency }, func(l row) bool { return l.Entity == "" }}
	page := reportPage[row]{currency: t.currency,
		note: web.T(r, "Export it for your accounting program. Each legal entity's lines balance."),
		List: console.List[row]{
			Title: web.T(r, "Summary journal"), Path: "/v1/books/summary", Filters: append(dateFilters(r), entityFilter(r)),
			Actions: []web.Action{{Label: web.T(r, "Account mapping"), Href: mappingPath, Hide: !r.Can(access.BillingConfigure)}},
			Columns: []web.Column[row]{
				t.label(web.T(r, "Legal entity"), func(l row) web.Cell { return web.Cell{Text: l.EntityName, Export: l.Entity} }),
				t.text(web.T(r, "Code"), func(l row) string { return l.Code }),
				t.text(web.T(r, "Name"), func(l row) string { return l.title(r) }),
				t.currencyColumn(),
				t.amount(web.T(r, "Debit"), func(l row) string { return l.Debit }),
				t.amount(web.T(r, "Credit"), func(l row) string { return l.Credit }),
			}}}
	page.ExportColumns = append([]web.Column[row]{
		t.text(web.T(r, "Date"), func(l row) string { return l.Date }), t.text(web.T(r, "Reference"), func(l row) string { return l.Reference }),
	}, page.Columns...)
	if r.Query("export") != "" { // a program would import the totals as lines
		page.currency = nil
	}
	return page.serve(r)
}

func mappingField(i int, name string) string { return fmt.Sprintf("accounts[%d].%s", i, name) }

func mappingPage(r *console.Request) error {
	var list api.List[BookAccount]
	if err := r.Get("/v1/books/accounts", &list); err != nil {
		return err
	}
	var in mappingRequest
	for i, a := range list.Items {
		if !r.Submitted() {
			r.Form.Set(mappingField(i, "account"), a.Account)
			r.Form.Set(mappingField(i, "code"), a.Code)
			r.Form.Set(mappingField(i, "export_name"), a.ExportName)
		}
		in.Accounts = append(in.Accounts, AccountMapping{Account: r.Form.Get(mappingField(i, "account")),
			Code: r.Form.Get(mappingField(i, "code")), ExportName: r.Form.Get(mappingField(i, "export_name"))})
	}
	if r.Submitted() && r.Submit("/v1/books/accounts", in, nil) {
		return r.Redirect(summaryPath, web.T(r, "The mapping was saved."))
	}
	title := web.T(r, "Account mapping")
	return r.Render(title,
		web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Summary journal"), Href: summaryPath}}),
		mappingForm(list.Items, r.Form))
}
