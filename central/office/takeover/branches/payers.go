package branches

import (
	"context"
	"strings"

	"meridian/central/base/store"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/payments/bank"
)

// payerAccounts splits the column payer_accounts. ok is false if it left out a value that is no bank account.
func (u *unit) payerAccounts() (accounts []string, ok bool) {
	ok = true
	for value := range strings.FieldsFuncSeq(u.PayerAccounts, func(r rune) bool { return strings.ContainsRune(",;\n", r) }) {
		if payref.IsBankAccount(value) {
			accounts = append(accounts, value)
		} else if strings.TrimSpace(value) != "" {
			ok = false
		}
	}
	return accounts, ok
}

func checkPayers(units []unit) {
	for i := range units {
		u := &units[i]
		if _, ok := u.payerAccounts(); !ok {
			u.note(Warning, u.Origin, "a value is left out: payer_accounts: this is not a bank account",
				"write bank accounts as statements give them, separated by commas")
		}
	}
}

func (l *loader) writePayers(ctx context.Context, tx store.Tx, units []unit) error {
	var payers []bank.Payer
	for i := range units {
		u := &units[i]
		accounts, _ := u.payerAccounts()
		for _, account := range accounts {
			payers = append(payers, bank.Payer{Account: u.target.ID, Name: u.people[0].Name, BankAccount: account})
		}
	}
	return bank.ImportPayers(ctx, tx, l.Env, payers)
}
