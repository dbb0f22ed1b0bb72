package why

import (
	"strings"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/replay"
)

// The days cost half of the list price, because the refunded fee had a discount.
func TestFeeAfterAPause(t *testing.T) {
	e := &journal.Entry{Region: "north", Epoch: 1, Seq: 7, Kind: journal.KindRecurring, Account: "a", Subscription: "s", Bucket: "a/cash", Unit: "EUR",
		Amount: 5_000_000, Quantity: 10 * 86400, Ref: "s/monthly fee/1774137600", Detail: "10 of 31 days; after a pause"}
	a := Explain(Languages()[0], &Question{Entry: e, Beside: []*journal.Entry{e}, Versions: []*replay.Version{homeVersion(t)}})
	if !a.Explained || !strings.Contains(a.Sentence, "after a pause") || !strings.Contains(a.Sentence, "2026-04-01") {
		t.Errorf("%q (%s)", a.Sentence, a.Reason)
	}
}
