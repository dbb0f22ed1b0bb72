package fsm

import (
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// By hand: of 20.00 a fee of 16.00 leaves 4.00, which is told though nobody is online; the 1.00
// that it brings makes 5.00.
func TestAFeeComesToAThreshold(t *testing.T) {
	t.Parallel()
	o := read(t, `id: fee
name: Fee
currency: EUR
service: internet
recurring: [{name: fee, price: 16, every: month}]
thresholds: [{name: low, on: money, metric: left, value: 4, actions: [{do: credit, balance: money, amount: 1}]}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
`)
	r := newRegion(t, 20*eur, o)
	r.tick(60)
	notices := 0
	for _, e := range r.entries {
		if e.Kind == journal.KindNotice && e.Ref == "low" {
			notices++
		}
	}
	if b := r.s.buckets.get("a/cash"); notices != 1 || money.Amount(b.Available()) != 5*eur {
		t.Errorf("%d notices, %s left", notices, money.Amount(b.Available()))
	}
}
