package trial

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/why"
)

const streamHead = "id: s\nname: S\ncurrency: EUR\nservice: voice\nprofile: {session_limit: 1, interim: 60s}\n" +
	"reservation: {quota: 5m, ttl: 180s}\noverrun: owed\n"

// Sessions overlap and come in any order. Dropping each after its last row changes no result, and leaves none behind.
func TestRateFileEqualsRateAndDropsEndedSessions(t *testing.T) {
	const tariffs = streamHead + `usage:
  - {name: calls, unit: seconds, rates: [{fee: "0.05", price: 0.06 per minute, first: 60s, next: 10s}]}
  - {name: monthly, unit: seconds, counted: period, rates: [{fee: "0.07", price: 0.12 per minute, next: 30s}]}
`
	random := rand.New(rand.NewPCG(1, 2))
	var usage strings.Builder
	usage.WriteString("subscription,usage,session,start,quantity\n")
	for i := range 2000 {
		fmt.Fprintf(&usage, "u%d,%s,s%d,%s,%d\n", random.IntN(3), []string{"calls", "monthly"}[random.IntN(2)], i/20+random.IntN(4),
			time.Unix(1772400000+int64(i)*600, 0).UTC().Format(time.RFC3339), 1+random.IntN(50))
	}
	want := try(t, tariffs, usage.String(), "", why.English)
	offerings, err := sheet.Read("t.yaml", []byte(tariffs), nil)
	if err != nil {
		t.Fatal(err)
	}
	x, err := New(offerings, nil)
	if err != nil {
		t.Fatal(err)
	}
	var got []Rated
	complete, err := x.RateFile(t.Context(), File{Name: "u.csv", Data: strings.NewReader(usage.String())},
		Output{Language: why.English, Emit: func(r *Rated) error {
			got = append(got, *r)
			return nil
		}})
	if err != nil || !complete || !reflect.DeepEqual(got, want) {
		t.Fatalf("%d results differ from %d (%v)", len(got), len(want), err)
	}
	for key, p := range x.people {
		if n := len(p.sessions) + len(p.periods["monthly"].begun); n != 0 {
			t.Errorf("%s keeps %d sessions", key[0], n)
		}
	}
}

func TestPayableIncludesWhatRatedByCharged(t *testing.T) {
	for _, c := range []struct{ name, own, other, rows, want string }{
		{"all by the allowance", "9 per minute", "1.00 per minute", "60s", "1.00/1.00"},
		{"both", "9 per minute", "1.00 per minute", "30s 90s", "0.50/0.50 9.50/10.00"},
		// 0.004 + 0.004 is 0.01; each rounded alone is 0.00.
		{"rounded once", "0.004 per minute", "0.004 per minute", "120s", "0.008/0.01"},
		// 0.005/3 + 0.010/3 is exactly 0.005, though the micro-units charged come to less.
		{"from the exact prices", "0.01 per 3m", "0.005 per 3m", "120s", "0.004999/0.01"},
	} {
		tariffs := streamHead + "rounding: {mode: half-up, places: 2}\nusage:\n  - {name: calls, unit: seconds, rates: [{price: " + c.own + "}]}\n" +
			"  - {name: bundle, unit: seconds, rates: [{price: " + c.other + "}]}\nallowances: [{name: minute, unit: seconds, amount: 1m, rated_by: bundle}]\n"
		usage := "session,start,quantity\n"
		for _, quantity := range strings.Fields(c.rows) {
			usage += "s,2026-03-02T10:00:00Z," + quantity + "\n"
		}
		var got []string
		for _, r := range try(t, tariffs, usage, "", "") {
			got = append(got, r.CostText+"/"+r.Payable)
		}
		if all := strings.Join(got, " "); all != c.want {
			t.Errorf("%s: cost/payable %s, want %s", c.name, all, c.want)
		}
	}
}
