package apiclient

import (
	"context"
	"fmt"

	"meridian/central/core/accounts/imports"
)

// ImportSubscribers stores the good rows of one batch and returns what became of each row.
func (c *Client) ImportSubscribers(ctx context.Context, key string, rows []imports.Row) (out imports.Result, err error) {
	err = c.post(ctx, "/v1/imports/subscribers", key, map[string]any{"rows": rows}, &out)
	return out, err
}

// CheckSubscribers is the dry run of ImportSubscribers.
func (c *Client) CheckSubscribers(ctx context.Context, rows []imports.Row) (out imports.Result, err error) {
	err = c.post(ctx, "/v1/imports/subscribers/check", "", map[string]any{"rows": rows}, &out)
	return out, err
}

// ImportAll imports up to imports.MaxRows subscribers, whose deposits become opening balances, and whose first fees are
// due at once. A refused row is an error.
func (c *Client) ImportAll(ctx context.Context, key string, list []Subscriber) error {
	const longAgo = "2000-01-31"
	rows := make([]imports.Row, len(list))
	for i := range list {
		s := &list[i]
		rows[i] = imports.Row{
			CustomerID: s.CustomerID, AccountID: s.AccountID, SubscriptionID: s.SubscriptionID, Name: s.Name, Currency: s.Currency,
			Region: s.Home, Login: s.Login, Password: s.Password, Offering: s.Offering, Balance: s.Deposit,
			PaidUntil: longAgo,
		}
	}
	result, err := c.ImportSubscribers(ctx, key, rows)
	if err != nil || len(result.Errors) == 0 {
		return err
	}
	first := result.Errors[0]
	return fmt.Errorf("import %s: %s: %s", list[first.Row].Login, first.Field, first.Message)
}
