package api

import (
	"encoding/json"
	"strings"
	"testing"

	"meridian/central/accounts"
	"meridian/internal/feed"
)

func TestLiveViewShowsRefusalsAndPrefixes(t *testing.T) {
	for fromRegion, want := range map[string][]string{
		`{"at":1,"sessions":[{"login":"ann","address":"198.51.100.8"}]}`: {`"refusals":[]`, `"address":"198.51.100.8"`}, // an older region
		`{"at":1,"sessions":[{"login":"ann","ipv6_prefixes":"2001:db8:1::/64 2001:db8:100::/56"}],"missing_nodes":["north-2"],
		  "refusals":[{"at":1798283000,"count":2,"login":"ann","reason":"password","message":"Wrong password."}]}`: {
			`"ipv6_prefixes":["2001:db8:1::/64","2001:db8:100::/56"]`, `"at":"2026-12-26T11:03:20Z","count":2`, `"message":"Wrong password."`, `"missing_nodes":["north-2"]`,
		},
	} {
		var live feed.Live
		if err := json.Unmarshal([]byte(fromRegion), &live); err != nil {
			t.Fatal(err)
		}
		body, err := json.Marshal(liveOf(accounts.Subscription{ID: "s1", Home: "north"}, &live))
		if err != nil {
			t.Fatal(err)
		}
		for _, part := range want {
			if !strings.Contains(string(body), part) {
				t.Errorf("%s lacks %s", body, part)
			}
		}
	}
}
