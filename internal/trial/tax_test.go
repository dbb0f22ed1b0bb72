package trial

import (
	"testing"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
)

// By hand: of three events at 0.10 the tax at 20 % is 0.016667 (0.0166666…), then 0.033333 in
// all, then 0.05: the events' taxes add up to that of 0.30.
func TestTaxesOfEventsAddUp(t *testing.T) {
	offerings, err := sheet.Read("s.yaml", []byte(`{id: s, name: S, currency: EUR, valid_from: "2026-01-01T00:00:00Z", service: sms,
  usage: [{name: texts, unit: events, tax: STD, rates: [{price: "0.10"}]}, {name: gifts, unit: events, tax: LOW, rates: [{price: "1.00"}]}, {name: calls, unit: events, rates: [{price: "1.00"}]}],
  profile: {session_limit: 1, interim: 60s}, overrun: owed}`), nil)
	if err != nil {
		t.Fatal(err)
	}
	tr, err := New(offerings, nil)
	if err != nil {
		t.Fatal(err)
	}
	var events []Event
	for i, usage := range []string{"texts", "texts", "texts", "gifts", "calls"} {
		events = append(events, Event{Line: i + 1, Subscription: "u", Usage: usage, Start: "2026-03-02T18:00:00Z"})
	}
	rated, err := tr.Rate("u", events, "")
	if err != nil {
		t.Fatal(err)
	}
	tr.Taxes(rated, map[string]tariff.Percent{"STD": 200_000})
	for i, want := range []*Tax{{"STD", "20%", "0.016667"}, {"STD", "20%", "0.016666"}, {"STD", "20%", "0.016667"}, {Code: "LOW"}, nil} {
		if got := rated[i].Tax; (got == nil) != (want == nil) || got != nil && *got != *want {
			t.Errorf("event %d: %+v, want %+v", i+1, got, want)
		}
	}
}
