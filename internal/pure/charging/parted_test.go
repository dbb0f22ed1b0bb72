package charging

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// What a report over the edges of windows costs does not depend on how many balances pay for it.
func TestWhoPaysDoesNotChangeThePrice(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		price := func(window string) tariff.Rate {
			return tariff.Rate{Window: window, Next: rapid.SampledFrom([]int64{0, 0, 1000}).Draw(t, "step"), Price: tariff.Price{Amount: money.Amount(rapid.Int64Range(0, 2_000_000).Draw(t, "price")), Per: 1_000_000}}
		}
		o := newOffering()
		o.Windows = []tariff.Window{{Name: "night", From: 20 * 3600, To: 7*3600 + 13}, {Name: "noon", From: 11 * 3600, To: 14 * 3600}}
		o.Usage = []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Rates: []tariff.Rate{price(""), price("night"), price("noon")}}}
		plan, err := rating.Compile(o, rating.Env{})
		if err != nil {
			t.Fatal(err)
		}
		from := rapid.Int64Range(0, 86400).Draw(t, "from")
		u := rating.Use{Quantity: rapid.Int64Range(1, 50_000_000).Draw(t, "octets"), From: from, To: from + rapid.Int64Range(0, 90_000).Draw(t, "seconds")}
		charge := func(buckets ...*Bucket) (*Session, []rating.Slice) {
			var s Session
			var r Result
			if err := Debit(plan, &s, NewWallet(0, buckets...), u, Owe, &r); err != nil || r.Cost != s.State.Charged {
				t.Fatal(r, err)
			}
			var list []rating.Slice
			for i := range r.Slices {
				list = append(list, r.Slices[i].Slice())
			}
			return &s, rating.Canonical(list)
		}
		purse := func(i int, n int64) *Bucket {
			return &Bucket{ID: fmt.Sprint(i), Name: tariff.MoneyBalance, Unit: tariff.Money, Value: n}
		}
		whole, says := charge(purse(0, MaxValue))
		var parts []*Bucket
		for i, n := range rapid.SliceOfN(rapid.Int64Range(0, int64(whole.State.Charged)), 0, 5).Draw(t, "money") {
			parts = append(parts, purse(i, n))
			parts[i].From, parts[i].Expires = rapid.Int64Range(0, 90_000).Draw(t, "good from"), rapid.Int64Range(0, 180_000).Draw(t, "and until")
		}
		if s, list := charge(parts...); s.State != whole.State || !slices.Equal(list, says) {
			t.Fatalf("%+v costs %+v\nfrom one balance %+v\n%+v\n%+v", u, s.State, whole.State, list, says)
		}
	})
}
