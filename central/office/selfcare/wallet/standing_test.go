package wallet_test

import (
	"cmp"
	"testing"
	"time"

	"meridian/central/office/customers/care/status"
	"meridian/central/office/selfcare/wallet"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

func TestDaysLeft(t *testing.T) {
	now := time.Date(2027, 1, 20, 12, 0, 0, 0, time.UTC)
	service := func(next string, day int, fees ...status.Fee) status.Service {
		return status.Service{NextFee: next, NextFeeAt: time.Date(2027, 1, day, 0, 0, 0, 0, time.UTC), Plan: status.Plan{Fees: fees}}
	}
	monthly, daily := status.Fee{Amount: "20", Unit: "month", Count: 1}, status.Fee{Amount: "1", Unit: "day", Count: 1}
	for name, c := range map[string]struct {
		balance  money.Amount
		services []status.Service
		want     int // -1 for none
	}{
		"short of the next fee":  {19, []status.Service{service("20", 32, monthly)}, 11},
		"exactly one fee":        {20, []status.Service{service("20", 32, monthly)}, 39},
		"a discount counts once": {20, []status.Service{service("10", 32, monthly)}, 39},
		"two services":           {35, []status.Service{service("20", 32, monthly), service("1", 21, daily)}, 15},
		"more than a year":       {999, []status.Service{service("1", 21, daily)}, 365},
		"mixed periods":          {50, []status.Service{service("1", 21, daily, monthly)}, -1},
		"no fee":                 {50, []status.Service{{}}, -1},
	} {
		if got := *cmp.Or(wallet.DaysLeft(c.balance*money.Micro, c.services, now), new(-1)); got != c.want {
			t.Errorf("%s: %d days, want %d", name, got, c.want)
		}
	}
}

func TestStateOf(t *testing.T) {
	for in, want := range map[[2]string][2]string{
		{status.Unchecked, ""}:                  {"active", ""},
		{status.Blocked, feed.BlockedPaused}:    {"paused", ""},
		{status.Blocked, feed.BlockedSuspended}: {"blocked", "debt"},
		{status.Limited, feed.BlockedAllowance}: {"limited", "allowance_used"},
		{status.Failing, "no_nt_hash"}:          {"active", "password"},
		{status.Blocked, "region_unhealthy"}:    {"blocked", "network"},
	} {
		if state, reason := wallet.StateOf(status.Service{State: in[0], Cause: in[1]}); [2]string{state, reason} != want {
			t.Errorf("%v: %s, %s, want %v", in, state, reason, want)
		}
	}
}
