package edge

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/pool"
)

// givePool follows giveLease with an address pool.
func givePool(t *testing.T, n *Node) {
	t.Helper()
	ref := feed.SettingRef{Kind: pool.Kind, Key: "main"}
	body, err := feed.Encode(ref.Row(`{"ipv4": ["100.64.0.0/24"]}`))
	if err != nil {
		t.Fatal(err)
	}
	row := feed.Row{Number: 2, Kind: feed.KindOperator, ID: ref.ID(), Version: 1, Body: body}
	if res, err := n.store.Do(t.Context(), &command.Feed{Meta: n.meta(), Rows: []feed.Row{row}}); err != nil || res.Code != command.OK {
		t.Fatalf("code %d, %v", res.Code, err)
	}
	if use := n.poolUse(0); len(use) != 1 || use[0].Size != 254 {
		t.Errorf("the pools are %+v", use)
	}
}
