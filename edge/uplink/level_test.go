package uplink

import (
	"errors"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/replication/link"
)

func TestAnOfferingWaitsForItsFeatureLevel(t *testing.T) {
	m := newMemory(t)
	u := newUplink(m)
	body, err := feed.Encode(&tariff.Offering{ID: "v", Version: 1, Name: "V", Currency: "EUR", Service: "internet", Overrun: tariff.Owed,
		Recurring: tariff.EachDays(10_000, 30), Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60},
		Promotions: []tariff.Promotion{{ID: "p", Name: "P", Kind: tariff.Trial, Periods: 1, PartPeriod: tariff.PartExtra}}})
	if err != nil {
		t.Fatal(err)
	}
	stream := func() {
		t.Helper()
		rows := []link.Row{{Number: 1, EntityKind: string(feed.KindOffering), EntityID: "v@1", EntityVersion: 1, Body: body}}
		if err := errors.Join(u.Welcome(t.Context(), link.Welcome{Epoch: 1}), u.Feed(t.Context(), rows)); err != nil {
			t.Fatal(err)
		}
	}
	stream()
	if err := u.FeedBlocked(); err == nil || !strings.Contains(err.Error(), "needs feature level 7") || m.state.FeedVersion != 0 || u.levelRose() {
		t.Fatalf("blocked: %v, feed version %d", err, m.state.FeedVersion)
	}
	m.state.Apply(&command.SetLevel{Level: command.LevelPartPeriod})
	if _, err := u.Wanted(t.Context()); !errors.Is(err, errLevelRose) {
		t.Fatalf("the stream goes on: %v", err)
	}
	if stream(); u.FeedBlocked() != nil || m.state.FeedVersion != 1 {
		t.Fatalf("blocked: %v, feed version %d", u.FeedBlocked(), m.state.FeedVersion)
	}
}
