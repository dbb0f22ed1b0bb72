package apiclient

import (
	"context"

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
