package feed

import (
	"testing"

	"meridian/central/base/fault"
	"meridian/internal/pure/feed"
)

// What a region could not take is refused before it is written, with its name.
func TestNewChangeHasALimit(t *testing.T) {
	frame, err := feed.Encode(&feed.Subscription{ID: "s1", Password: []byte{}})
	if err != nil {
		t.Fatal(err)
	}
	room := feed.MaxBody - len(frame)
	for octets, fits := range map[int]bool{room / 4 * 3: true, room/4*3 + 3: false} { // base64: four for three
		_, err := NewChange("north", feed.KindSubscription, "s1", 1, &feed.Subscription{ID: "s1", Password: make([]byte, octets)})
		if fits && err != nil || !fits && (!fault.Is(err, fault.TooLarge) || fault.List(err)[0].Value != "s1") {
			t.Errorf("%d octets of a field: %v", octets, err)
		}
	}
}
