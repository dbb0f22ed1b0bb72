package api

import (
	"testing"

	"meridian/central/orders"
)

func TestOrderKeepsItsDetailAndAddsAPlainResult(t *testing.T) {
	const stored = "refused: subscription is not served here"
	got := orderOf(orders.Order{Status: orders.Refused, Detail: stored})
	if got.Detail != stored || got.Result != "refused: subscription is not served by this region" {
		t.Errorf("detail %q, result %q", got.Detail, got.Result)
	}
}
