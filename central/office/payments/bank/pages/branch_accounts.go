package pages

import (
	"meridian/central/office/kit/console"
	"meridian/central/office/payments/bank"
	"meridian/internal/web"
)

const (
	branchAccountsPath = "/console/bank/branch-accounts"
	branchAccountsAPI  = "/v1/bank/branch-accounts"
)

func branchAccountsPage(r *console.Request) error {
	f := r.Form
	if r.Submitted() && f.Require(r, "bank_account", "branch") &&
		r.Submit(branchAccountsAPI, web.Bind(r, f, bank.BranchAccount{}), nil) {
		return r.Redirect(branchAccountsPath, web.T(r, "The bank account was saved. It applies to later imports."))
	}
	type row = bank.BranchAccount
	remove := func(a row) web.Cell {
		href := web.URL(branchAccountsPath+"/remove", "bank_account", a.BankAccount)
		return web.Custom(web.TextButton(web.Action{Label: web.T(r, "Remove"), Post: true, Href: href}))
	}
	title := web.T(r, "Bank accounts of branches")
	return console.List[row]{
		Title: title, Path: branchAccountsAPI, Header: subHeader(r, title, importsPath), NoExport: true,
		Above: branchAccountForm(f, console.BranchField(r, "")),
		Empty: web.T(r, "No bank account belongs to an acquired branch."),
		Columns: []web.Column[row]{
			{Title: web.T(r, "Bank account"), Cell: func(a row) web.Cell { return web.ID(a.BankAccount) }},
			{Title: web.T(r, "Branch"), Cell: func(a row) web.Cell { return web.ID(a.Branch) }},
			{Cell: remove},
		},
	}.Serve(r)
}

func removeBranchAccount(r *console.Request) error {
	if err := r.Post(branchAccountsAPI, bank.BranchAccount{BankAccount: r.Query("bank_account")}, nil); err != nil {
		return err
	}
	return r.Redirect(branchAccountsPath, web.T(r, "The bank account no longer belongs to a branch."))
}
