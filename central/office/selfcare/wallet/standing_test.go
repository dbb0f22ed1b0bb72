//meridian:norace

package wallet_test

import (
	"testing"

	"meridian/central/office/customers/care/status"
	"meridian/central/office/selfcare/wallet"
	"meridian/internal/pure/feed"
)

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
