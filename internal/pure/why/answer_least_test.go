package why

import (
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// By hand: of 2.00 a month 0.70 were used in March; 1.30 are lacking, of which cash had 1.00.
func TestAMinimumByHand(t *testing.T) {
	const march = 1_772_323_200
	v, err := replay.NewVersion(&tariff.Offering{ID: "least", Version: 2, Name: "Least", Currency: "EUR", Service: "internet", Overrun: tariff.Owed, Reservation: tariff.Reservation{Quota: 1, TTLSeconds: 180},
		Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60},
		Usage:   []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Counted: tariff.ByPeriod, MinPeriod: 2_000_000, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 1, Per: 1000}}}}}})
	if err != nil {
		t.Fatal(err)
	}
	paid := journal.Entry{Region: "north", Epoch: 1, Seq: 7, At: march * 1e6, Kind: journal.KindRecurring, Account: "a", Subscription: "s", Bucket: "a/cash", Unit: "EUR", Amount: 1_000_000, Quantity: 31 * 86400,
		Ref: "s/data/1772323200", Detail: journal.Least{Offering: "least", Version: 2, Minimum: 2_000_000, Usage: 700_000}.String()}
	owed, wrong, old := paid, paid, paid
	owed.Kind, owed.Bucket, owed.Amount, owed.Seq = journal.KindOwed, "", 300_000, 8
	wrong.Amount = 1_100_000
	old.Detail = journal.Least{Offering: "least", Version: 1, Minimum: 2_000_000, Usage: 700_000}.String()
	for _, c := range []struct {
		name         string
		entry        *journal.Entry
		says, reason string
	}{
		{"what money had", &paid, "1.00 EUR from the cash balance: data from 2026-03-01 to 2026-04-01: added to reach the period's minimum charge: 1.30 EUR.", ""},
		{"another sum", &wrong, "", "a minimum of 2.00 less 0.70 of usage does not equal the 1.40 charged"},
		{"a version that is not known", &old, "", "least version 1, which sets the minimum of 2.00, is not known"},
	} {
		a := Explain(English, &Question{Entry: c.entry, Beside: []*journal.Entry{c.entry, &owed}, Versions: []*replay.Version{v}})
		if a.Reason != c.reason || a.Explained != (c.reason == "") || c.says != "" && a.Sentence != c.says {
			t.Errorf("%s: %s\nreason %q", c.name, a.Sentence, a.Reason)
		}
	}
}
