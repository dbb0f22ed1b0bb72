package terminals

import (
	"cmp"
	"context"
	"crypto/hmac"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/payments/terminals/osmp"
	"meridian/internal/pure/money"
)

type account struct {
	ID       string
	Currency money.Currency
}

// findAccounts returns the accounts that a text names in any of the ways given, for an agent of a branch or of none.
// It returns none if the text may mean another customer too: one who has not moved yet, or who shares the phone number.
func (s *service) findAccounts(
	ctx context.Context, tx store.Tx, branch string, ways []string, text string,
) (_ []account, err error) {
	named, err := oldNames(ctx, tx, branch, ways, text)
	if err != nil {
		return nil, err
	}
	ids := db.Column(named, func(n payref.Number) string { return n.Account })
	if slices.Contains(ids, "") {
		return nil, nil
	}
	var owners []string
	var numbers []int64
	decided := branch != "" && len(ids) > 0
	if slices.Contains(ways, ByNumber) && !decided {
		ids = append(ids, text)
		if n, ok := normal.AccountNumber(strings.TrimLeft(text, "0")); ok {
			numbers = []int64{n}
		}
	}
	if slices.Contains(ways, ByPhone) && !decided {
		if owners, err = s.customers.ByPhone(ctx, tx, text); err != nil {
			return nil, err
		}
		if len(owners) > 1 {
			return nil, nil
		}
	}
	return db.Rows[account](ctx, tx, "find a payer's account", `SELECT id, currency FROM published.accounts WHERE id = ANY($1::TEXT[])
		UNION SELECT id, currency FROM published.accounts WHERE number = ANY($2::INT8[])
		UNION SELECT a.id, a.currency FROM published.accounts AS a
			WHERE a.customer = ANY($3::TEXT[]) AND `+payref.NotReplaced("a.id"), ids, numbers, owners)
}

// oldNames returns the old contract numbers and the logins that a text may be. Zeros before a number count only if a
// contract has them.
func oldNames(ctx context.Context, tx store.Tx, branch string, ways []string, text string) (named []payref.Number, _ error) {
	if slices.Contains(ways, ByNumber) {
		short := cmp.Or(strings.TrimLeft(text, "0"), text)
		index, err := payref.Load(ctx, tx, []string{payref.Digits(text), payref.Digits(short)})
		if err != nil {
			return nil, err
		}
		named = payref.Through(branch, index.Contracts(text))
		if len(named) == 0 {
			named = payref.Through(branch, index.Contracts(short))
		}
	}
	if !slices.Contains(ways, ByLogin) {
		return named, nil
	}
	logins, err := payref.LoadLogins(ctx, tx, []string{text})
	return append(named, payref.Through(branch, logins[text])...), err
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
	found, err := s.findAccounts(ctx, tx, a.Settings.Branch, a.Settings.IdentifyBy, text)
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

// closed reports whether an account was rolled back, or all its subscriptions have ended and it owes nothing.
func (s *service) closed(ctx context.Context, tx store.Tx, id string) (bool, error) {
	returned, err := payref.Returned(ctx, tx, []string{id})
	if err != nil || len(returned) > 0 {
		return len(returned) > 0, err
	}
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
	found, err := s.findAccounts(ctx, tx, a.Settings.Branch, a.Settings.IdentifyBy, text)
	return only(found, a.Settings.Currency) == b.Account, err
}
