package aaa

import (
	"fmt"
	"testing"

	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/radius/dictionary"
)

func TestCoAFollowsTheVendorsProfile(t *testing.T) {
	ef := &fsm.Effect{Kind: fsm.EffectProfile, Session: journal.SessionKey{ID: "s"}, Login: "u", UpBps: 1000, DownBps: 2000}
	list, err := effectAttributes(ef, profileOf("cisco"), authorized{})
	if got := fmt.Sprint(dictionary.Builtin().Describe(list)); err != nil || got != "[{Acct-Session-Id s} {Cisco-Account-Info QU;1000;D;2000}]" {
		t.Errorf("%s: %v", got, err)
	}
}
