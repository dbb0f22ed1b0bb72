package sheet

import (
	"strings"
	"testing"

	"meridian/internal/pure/tariff"
)

const (
	feeOnly = "id: a\nname: A\ncurrency: JPY\nrecurring: [{name: fee, price: 1000, every: month}]\n"
	// usualSettings are the defaults of every offering, written out.
	usualSettings = "service: internet\noverrun: owed\nprofile: {session_limit: 1, interim: 5m}\n"

	pricedData  = "usage: [{name: data, unit: bytes, rates: [{price: 2 per GB}]}]\n"
	pricedTime  = "usage: [{name: time, service: internet, unit: seconds, rates: [{price: 2 per minute}]}]\n"
	freeData    = "usage: [{name: data, unit: bytes, rates: [{price: 0 per GB}]}]\n"
	dataCap     = freeData + "allowances: [{name: cap, unit: bytes, amount: 50GB, every: month, blocking: true}]\n"
	pricedCalls = `services: [voice]
usage:
  - {name: data, unit: bytes, rates: [{price: 0 per GB}]}
  - {name: calls, service: voice, unit: seconds, rates: [{price: 2 per minute}]}
`
)

func readPublishable(t *testing.T, text string) *tariff.Offering {
	t.Helper()
	list, err := Read("a.yaml", []byte(feeOnly+text), nil, (*tariff.Offering).Publishable)
	if err != nil {
		t.Fatal(err)
	}
	return &list[0]
}

func TestOmittedKeysGetTheirDefaults(t *testing.T) {
	const given = "service: internet\noverrun: owed\n"
	for _, c := range []struct{ name, common, short, full string }{
		{name: "only a fee", full: usualSettings},
		{name: "a speed", short: "profile: {down: 100Mbit}",
			full: given + "profile: {down: 100Mbit, session_limit: 1, interim: 5m}"},
		{name: "a rounding mode", short: "rounding: {mode: up}", full: usualSettings + "rounding: {mode: up, places: 0}"},
		{name: "rounding places", short: "rounding: {places: 3}",
			full: usualSettings + "rounding: {mode: half-even, places: 3}"},
		{name: "priced volume", common: pricedData, full: usualSettings + "reservation: {quota: 100MB, ttl: 15m}"},
		{name: "priced time", common: pricedTime, full: usualSettings + "reservation: {quota: 5m, ttl: 15m}"},
		{name: "a quota of time", common: pricedTime, short: "reservation: {quota: 2m}",
			full: usualSettings + "reservation: {quota: 2m, ttl: 15m}"},
		{name: "a long interim interval", common: pricedData, short: "profile: {interim: 1h}",
			full: given + "profile: {session_limit: 1, interim: 1h}\nreservation: {quota: 100MB, ttl: 3h}"},
		{name: "a short reservation", common: pricedData, short: "reservation: {ttl: 150s}",
			full: given + "profile: {session_limit: 1, interim: 60s}\nreservation: {quota: 100MB, ttl: 150s}"},
		{name: "a blocking allowance", common: dataCap, full: usualSettings + "reservation: {quota: 100MB, ttl: 15m}"},
		{name: "calls of a secondary service", common: pricedCalls, full: usualSettings + "reservation: {ttl: 15m}"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, want := readPublishable(t, c.common+c.short), readPublishable(t, c.common+c.full)
			if got.Hash() != want.Hash() {
				t.Errorf("got\n%s\nwant\n%s", Write(got), Write(want))
			}
			checkRoundTrip(t, got)
		})
	}
}

// A file that was valid without the defaults must give the same offering, or publishing it again would change it.
func TestAReservationIsNotAddedWithoutNeed(t *testing.T) {
	for _, c := range []struct {
		name, text string
		want       tariff.Reservation
	}{
		{name: "only a fee"},
		{name: "free usage", text: freeData},
		{name: "priced events", text: "usage: [{name: films, unit: events, rates: [{price: 2}]}]"},
		{name: "calls of a secondary service", text: pricedCalls + "reservation: {ttl: 1h}",
			want: tariff.Reservation{TTLSeconds: 3600}},
	} {
		if got := readPublishable(t, usualSettings+c.text).Reservation; got != c.want {
			t.Errorf("%s: the reservation is %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestADefaultReplacesNoWrongValue(t *testing.T) {
	for text, path := range map[string]string{
		`service: ""`:                                   "service",
		"overrun:":                                      "overrun",
		"profile: {session_limit: 0}":                   "profile.session_limit",
		"profile: {interim: 0}":                         "profile.interim",
		pricedData + "profile: {interim: 10s}":          "profile.interim",
		pricedData + "reservation: {quota: 0, ttl: 1h}": "reservation.quota",
		pricedData + "reservation: {ttl: 0}":            "reservation.ttl",
	} {
		_, err := Read("a.yaml", []byte(feeOnly+text), nil)
		if err == nil || !strings.Contains(err.Error(), " "+path+": ") {
			t.Errorf("%s: got %v, want an error of %s", text, err, path)
		}
	}
}
