package live

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"meridian/central/base/fault"
	"meridian/central/core/regions"
	"meridian/internal/pure/feed"
)

// fakeLink has regions that send at most three sessions at a time, as when long rows fill the link.
type fakeLink map[string][]OpenSession

func (l fakeLink) Ask(_ context.Context, region, _, subject string) ([]byte, error) {
	switch region {
	case "released":
		return nil, nil
	case "slow":
		return nil, regions.ErrNoAnswer
	case "away":
		panic("an offline region was asked")
	}
	var search feed.NetworkSearch
	if err := json.Unmarshal([]byte(subject), &search); err != nil {
		return nil, err
	}
	rest := slices.DeleteFunc(slices.Clone(l[region]), func(s OpenSession) bool { return search.After != nil && search.After.Compare(s.position()) >= 0 })
	sent := min(len(rest), search.Limit, 3)
	return json.Marshal(map[string]any{"sessions": rest[:sent], "total": len(l[region]), "more": sent < len(rest)})
}

func TestSessionsOfAllRegionsArePagedWithoutLossOrRepetition(t *testing.T) {
	link, want := fakeLink{}, []string{}
	for i, region := range "aaaaaaabababbbbbbba" {
		s := OpenSession{NAS: fmt.Sprint("nas", i%2), ID: fmt.Sprint(i), Since: time.Unix(int64(1000-i/2), 0)}
		link[string(region)], want = append(link[string(region)], s), append(want, string(region)+s.ID)
	}
	states := []RegionState{{Name: "a", State: Online}, {Name: "away", State: Offline}, {Name: "b", State: Online},
		{Name: "new", State: Unheard}, {Name: "released", State: Online}, {Name: "slow", State: Online}}
	gaps := []Gap{{Region: "away", Reason: GapOffline}, {Region: "released", Reason: GapOldVersion}, {Region: "slow", Reason: GapNoResponse}}
	for _, limit := range []int{1, 2, 4, 100} {
		var got []string
		for after := ""; ; {
			page, err := findSessions(t.Context(), link, states, feed.NetworkSearch{Limit: limit}, after)
			if err != nil || len(page.Items) > limit || page.Total != len(want) || !reflect.DeepEqual(page.Gaps, gaps) || len(got) > len(want) {
				t.Fatalf("limit %d: %+v, %v", limit, page, err)
			}
			for _, s := range page.Items {
				got = append(got, s.Region+s.ID)
			}
			if after = page.Next; after == "" {
				break
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("limit %d: got %v, want %v", limit, got, want)
		}
	}
	if _, err := findSessions(t.Context(), link, states, feed.NetworkSearch{Limit: 1}, "nonsense"); !fault.Is(err, fault.Invalid) {
		t.Errorf("a bad cursor gave %v", err)
	}
}

func TestStateOf(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	ago := func(d time.Duration) contact { return contact{HeardAt: now.Add(-d)} }
	for _, c := range []struct {
		region regions.Region
		last   contact
		want   string
	}{
		{regions.Region{}, contact{}, Unheard},
		{regions.Region{Seq: 7}, contact{}, Offline},
		{regions.Region{}, ago(2 * shareEvery), Online},
		{regions.Region{}, ago(-time.Minute), Online}, // another server's clock is ahead
		{regions.Region{}, ago(offlineAfter), Offline},
		{regions.Region{Held: "why"}, ago(0), Held},
		{regions.Region{Held: "why", Revoked: true}, ago(0), Closed},
	} {
		if got := stateOf(c.region, c.last, now); got.State != c.want || got.SilentSeconds < 0 {
			t.Errorf("%+v heard at %v: %+v, want %s", c.region, c.last.HeardAt, got, c.want)
		}
	}
}
