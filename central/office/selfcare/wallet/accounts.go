package wallet

import (
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/money"
)

// OwnAccount is an account of the customer or of one of their branches.
type OwnAccount struct {
	ID       string         `json:"id"`
	Number   string         `doc:"For payment slips, terminals and transfers. A new account has none for a moment." json:"number,omitempty"`
	Branch   string         `doc:"The name of the branch, unless the account is your own." json:"branch,omitempty"`
	Currency money.Currency `json:"currency"`

	Customer, Name string `json:"-"`
	Subscription   string `json:"-"` // any that is not terminated
}

func readAccounts(ctx context.Context, tx store.Tx, c *portal.Call, where string, arg any) ([]OwnAccount, error) {
	return db.Rows[OwnAccount](ctx, tx, "read a customer's accounts", `SELECT id, number, currency, customer, name, subscription,
			CASE WHEN customer = $1 THEN '' ELSE name END AS branch
		FROM (SELECT a.id, coalesce(a.number::TEXT, '') AS number, a.currency, a.customer, a.created_at, c.name,
				coalesce((SELECT s.id FROM published.subscriptions AS s WHERE s.account = a.id AND NOT s.terminated
				ORDER BY s.barred, s.login LIMIT 1), '') AS subscription
			FROM published.accounts AS a JOIN published.customers AS c ON c.id = a.customer WHERE `+where+`) AS owned
		ORDER BY customer <> $1, name, subscription = '', created_at, id`, c.Customer, arg)
}

// readAccount is for an id whose owner the portal has checked.
func readAccount(ctx context.Context, tx store.Tx, c *portal.Call, id string) (OwnAccount, error) {
	found, err := readAccounts(ctx, tx, c, `a.id = $2`, id)
	if err != nil {
		return OwnAccount{}, err
	}
	if len(found) == 0 {
		return OwnAccount{}, errNoAccount()
	}
	return found[0], nil
}

func errNoAccount() error {
	return fault.New(fault.NotFound, "account", "", portal.NotYours, "")
}

// OwnAccounts has the customer's own accounts first.
type OwnAccounts struct {
	Items []OwnAccount `json:"items" nullable:"false"`
}

func listAccounts(ctx context.Context, tx store.Tx, c *portal.Call, _ struct{}) (OwnAccounts, error) {
	found, err := readAccounts(ctx, tx, c, `a.customer = ANY($2::TEXT[]) AND `+payref.NotReplaced("a.id"), c.Units)
	return OwnAccounts{append([]OwnAccount{}, found...)}, err
}

// AccountBalance is an account by the centre's records, which lack the newest usage.
type AccountBalance struct {
	OwnAccount
	Balance string `json:"balance"`
	Stopped bool   `doc:"A service is barred, or its fee is unpaid." json:"stopped,omitempty"`
}

func (s *service) listBalances(ctx context.Context, tx store.Tx, c *portal.Call, in api.Page) (out api.List[AccountBalance], _ error) {
	all, err := listAccounts(ctx, tx, c, struct{}{})
	if err != nil {
		return out, err
	}
	if out, err = pageOf(db.Column(all.Items, func(a OwnAccount) AccountBalance { return AccountBalance{OwnAccount: a} }), in); err != nil {
		return out, err
	}
	ids := db.Column(out.Items, func(a AccountBalance) string { return a.ID })
	balances, err := s.Core.Payments.BalancesTx(ctx, tx, ids)
	if err != nil {
		return out, err
	}
	stopped, err := db.Values[string](ctx, tx, "find stopped services", `SELECT DISTINCT s.account
		FROM published.subscriptions AS s LEFT JOIN published.subscription_status AS p ON p.subscription = s.id
		WHERE s.account = ANY($1::TEXT[]) AND NOT s.terminated AND (s.barred OR coalesce(p.unpaid, FALSE))`, ids)
	for i, id := range ids {
		out.Items[i].Balance, out.Items[i].Stopped = balances[id].Balance.String(), slices.Contains(stopped, id)
	}
	return out, err
}
