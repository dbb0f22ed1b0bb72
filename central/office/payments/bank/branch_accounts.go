package bank

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/internal/format/bankfile"
)

// BranchAccount is a bank account of the service provider that belongs to an acquired branch.
type BranchAccount struct {
	BankAccount string `doc:"As its statements give it." flag:",required" help:"the {number} of your bank account, as its statements give it" json:"bank_account" maxLength:"200"`
	Branch      string `doc:"The branch's id. Leave it out to give the account to no branch." help:"the branch's {id}; without it, the account belongs to no branch" json:"branch,omitempty" maxLength:"20"`
}

func readBranchAccounts(ctx context.Context, tx store.Tx) ([]BranchAccount, error) {
	return db.Rows[BranchAccount](ctx, tx, "list the branches' bank accounts",
		`SELECT bank_account, branch FROM bank_branch_accounts WHERE bank_account > '' ORDER BY bank_account`)
}

func listBranchAccounts(ctx context.Context, tx store.Tx, _ *api.Call, in api.Page) (api.List[BranchAccount], error) {
	var after string
	if err := db.ParseCursor(in.After, &after); err != nil {
		return api.List[BranchAccount]{}, err
	}
	all, err := readBranchAccounts(ctx, tx)
	all = slices.DeleteFunc(all, func(a BranchAccount) bool { return a.BankAccount <= after })
	return api.ListOf(all, in.Limit, func(a BranchAccount) string { return db.Cursor(a.BankAccount) }), err
}

// branchAccountOf returns the stored account that a number means, with or without an IBAN's country.
func branchAccountOf(all []BranchAccount, number string) BranchAccount {
	for _, a := range all {
		if payref.SameBankAccount(a.BankAccount, number) {
			return a
		}
	}
	return BranchAccount{}
}

func setBranchAccount(ctx context.Context, tx store.Tx, c *api.Call, in BranchAccount) (BranchAccount, error) {
	in.BankAccount = bankfile.Compact(in.BankAccount)
	if !payref.IsBankAccount(in.BankAccount) {
		return in, fault.Bad("bank_account", "", "this is not a bank account", "copy it from one of its statements")
	}
	if err := payref.CheckBranch(ctx, tx, in.Branch); err != nil {
		return in, err
	}
	all, err := readBranchAccounts(ctx, tx)
	if err != nil {
		return in, err
	}
	before := branchAccountOf(all, in.BankAccount)
	c.Object, c.Before = "bank-account/"+in.BankAccount, before
	_, err = db.Exec(ctx, tx, "remove a branch's bank account", `DELETE FROM bank_branch_accounts WHERE bank_account = $1`,
		before.BankAccount)
	if err != nil || in.Branch == "" {
		return in, err
	}
	_, err = db.Exec(ctx, tx, "add a branch's bank account",
		`INSERT INTO bank_branch_accounts (bank_account, branch) VALUES ($1, $2)`, in.BankAccount, in.Branch)
	return in, err
}

// setBranches notes for each line's text the branch into whose bank account it was paid.
func setBranches(ctx context.Context, tx store.Tx, lines []*line, named []mentions) error {
	all, err := readBranchAccounts(ctx, tx)
	for i, l := range lines {
		named[i].branch = cmp.Or(branchAccountOf(all, l.Details.OwnAccount).Branch, l.Details.Branch)
	}
	return err
}

// preferContracts reads a branch's contract number as that alone, also if an account of Meridian has the same number.
// That account is still suggested.
func (m *mentions) preferContracts() {
	if m.branch == "" {
		return
	}
	isContract := func(word string) bool {
		return slices.ContainsFunc(m.quotes, func(q quote) bool { return q.isContract() && q.Typed == word })
	}
	for _, words := range []*[]string{&m.accounts, &m.bare} {
		for _, word := range *words {
			if isContract(word) {
				m.yielded = append(m.yielded, word)
			}
		}
		*words = slices.DeleteFunc(*words, isContract)
	}
	for i := range m.quotes {
		m.quotes[i].ofBranch = m.quotes[i].isContract()
	}
}

func (q quote) isContract() bool {
	return !q.Partial && slices.ContainsFunc(q.Numbers, func(n payref.Number) bool { return n.Kind == payref.Contract })
}
