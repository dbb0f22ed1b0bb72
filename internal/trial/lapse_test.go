package trial

import (
	"strings"
	"testing"
)

func TestALapsedSubscriptionRestartsWhenItsMoneyIsEnough(t *testing.T) {
	t.Parallel()
	const plan = `{id: home, name: Home, currency: EUR, service: main, profile: {session_limit: 1, interim: 60s},
  recurring: [{name: fee, price: 31.00, every: month, anchor: calendar, proration: actual-days}]}`
	const lapse = "fee 01-31 1.00, lapsed 02-01 0.00"
	const restart = lapse + ", fee 02-04 27.68, lapsed 03-01 0.00"
	for between, want := range map[string]string{
		"":                             restart,
		"renew,2027-02-02T00:00:00Z\n": restart,
		"pause,2027-02-02T00:00:00Z\n": lapse,
	} {
		events := "event,start\nactivate,2027-01-31T10:00:00Z\n" + between + "renew,2027-03-10T00:00:00Z\n"
		var rows []string
		for _, r := range try(t, plan, events, "balance,value\nmoney,29\n", "") {
			rows = append(rows, r.Event+" "+r.Start[5:10]+" "+r.CostText)
		}
		if got := strings.Join(rows, ", "); got != want {
			t.Errorf("with %q: %s, want %s", between, got, want)
		}
	}
}
