package terminals

import (
	"context"
	"crypto/hmac"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/payments/terminals/osmp"
	"meridian/internal/pure/money"
)

type account struct {
	ID       string
	Currency money.Currency
}

// findAccounts returns the accounts that a text names in any of the ways given. A phone number that several customers
// share names none.
func (s *service) findAccounts(ctx context.Context, tx store.Tx, ways []string, text string) (_ []account, err error) {
	var ids, logins, owners []string
	var numbers []int64
	if slices.Contains(ways, ByNumber) {
		ids = []string{text}
		if n, ok := normal.AccountNumber(strings.TrimLeft(text, "0")); ok {
			numbers = []int64{n}
		}
	}
	if slices.Contains(ways, ByLogin) {
		logins = []string{text}
	}
	if slices.Contains(ways, ByPhone) {
		if owners, err = s.customers.ByPhone(ctx, tx, text); err != nil {
			return nil, err
		}
		if len(owners) > 1 {
			return nil, nil
		}
	}
	return db.Rows[account](ctx, tx, "find a payer's account", `SELECT id, currency FROM published.accounts WHERE id = ANY($1::TEXT[])
		UNION SELECT id, currency FROM published.accounts WHERE number = ANY($2::INT8[])
		UNION SELECT a.id, a.currency FROM published.branch_accounts AS b JOIN published.accounts AS a ON a.id = b.account
			WHERE b.number = ANY($1::TEXT[]) AND b.number <> '' AND NOT b.rolled_back
		UNION SELECT a.id, a.currency FROM published.subscriptions AS s JOIN published.accounts AS a ON a.id = s.account WHERE s.login = ANY($3::TEXT[])
		UNION SELECT id, currency FROM published.accounts WHERE customer = ANY($4::TEXT[])`, ids, numbers, logins, owners)
}

// only returns the one account in a currency, or "".
func only(found []account, currency money.Currency) string {
	found = slices.DeleteFunc(slices.Clone(found), func(a account) bool { return a.Currency != currency })
	if len(found) != 1 {
		return ""
	}
	return found[0].ID
}

// payable returns the account that a payer means, or the response that refuses the payment.
func (s *service) payable(ctx context.Context, tx store.Tx, a *agent, text string) (string, osmp.Response, error) {
	found, err := s.findAccounts(ctx, tx, a.Settings.IdentifyBy, text)
	id := only(found, a.Settings.Currency)
	switch {
	case id == "" && len(found) == 1:
		return "", osmp.Answer(osmp.Refused, "the account is in another currency"), err
	case id == "":
		return "", osmp.Answer(osmp.NoAccount, "account not found"), err
	}
	closed, err := s.closed(ctx, tx, id)
	if closed {
		return "", osmp.Answer(osmp.NotActive, "the account is closed"), err
	}
	return id, osmp.Response{}, err
}

// closed reports whether all of an account's subscriptions have ended and it owes nothing.
func (s *service) closed(ctx context.Context, tx store.Tx, id string) (bool, error) {
	ended, err := db.Value[bool](ctx, tx, "read an account's subscriptions",
		`SELECT coalesce(bool_and(terminated), false) FROM published.subscriptions WHERE account = $1`, id)
	if err != nil || !ended {
		return false, err
	}
	overdue, err := db.Value[bool](ctx, tx, "read an account", `SELECT overdue_since <> 0 FROM published.accounts WHERE id = $1`, id)
	if err != nil || overdue {
		return false, err
	}
	b, err := s.Core.Payments.BalanceTx(ctx, tx, id)
	return b.Balance >= 0, err
}

// payerHash differs for each payment, so it does not show which payments have one payer.
func (s *service) payerHash(payment, text string) ([]byte, error) {
	return s.DataKey.Sum("agent payer", []byte(payment), []byte(text))
}

// samePayer reports whether a text is the one that a payment was made with, or names the same account.
func (s *service) samePayer(ctx context.Context, tx store.Tx, a *agent, b booked, text string) (bool, error) {
	hash, err := s.payerHash(b.Payment, text)
	if err != nil || b.Payer == nil || hmac.Equal(hash, b.Payer) {
		return true, err
	}
	found, err := s.findAccounts(ctx, tx, a.Settings.IdentifyBy, text)
	return only(found, a.Settings.Currency) == b.Account, err
}
