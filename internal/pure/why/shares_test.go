package why

import (
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// By hand: 80 % of three tickets at 8.50 are 20.40, and 5.20 of the 6.50 that come back;
// 40 % of a fee that cash and a bonus paid are 4.00, whichever of the two is asked for.
func TestPartnersPartsByHand(t *testing.T) {
	v, err := replay.NewVersion(&tariff.Offering{ID: "night", Version: 3, Name: "Night", Currency: "EUR", Service: "partner", Overrun: tariff.Owed,
		Usage: []tariff.Usage{{Name: "tickets", Unit: tariff.Events, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 8_500_000, Per: 1}}},
			Shares: []tariff.Share{{Partner: "cinema", Percent: 800_000}}}},
		Recurring: []tariff.Recurring{{Name: "television", Price: 10_000_000, Every: tariff.Period{Unit: tariff.Month, Count: 1}, Shares: []tariff.Share{{Partner: "broadcasters", Percent: 400_000}}}},
		Profile:   tariff.Profile{SessionLimit: 1, InterimSeconds: 60}})
	if err != nil {
		t.Fatal(err)
	}
	sale := func(amount money.Amount) *journal.Entry {
		return &journal.Entry{Region: "north", Epoch: 1, Seq: 3, Kind: journal.KindUsage, Cut: 1, Session: journal.SessionKey{NAS: journal.SoldNAS, ID: "x"},
			Usage: &journal.UsageRecord{Number: 1, Offering: "night", OfferingVersion: 3, TariffHash: v.Hash(), Parts: []journal.UsagePart{{Component: "tickets",
				Uses: []rating.Use{{Quantity: 3}}, Slices: []journal.PaidSlice{{Rule: "night@3/tickets", Quantity: 3, Charged: 3, Amount: amount}}}}}}
	}
	cash := &journal.Entry{Region: "north", Epoch: 1, Seq: 5, Kind: journal.KindRecurring, Subscription: "s", Bucket: "a/cash", Unit: "EUR", Amount: 3_000_001,
		Ref: "s/television/1773187200", Offering: "night", Version: 3}
	bonus := *cash
	bonus.Seq, bonus.Bucket, bonus.Amount = 6, "bonus", 6_999_999
	for _, c := range []struct {
		entry    *journal.Entry
		l        Language
		want     Share
		sentence string
	}{
		{sale(25_500_000), English, Share{"cinema", "tickets", "80%", "25.50", "20.40"}, " Share of partner cinema, 80%: 20.40 EUR."},
		{sale(-6_500_000), Russian, Share{"cinema", "tickets", "80%", "-6.50", "-5.20"}, " Партнёру cinema, 80%: -5.20 EUR."},
		{cash, Arabic, Share{"broadcasters", "television", "40%", "10.00", "4.00"}, " للشريك broadcasters، 40%: 4.00 EUR."},
		{&bonus, English, Share{"broadcasters", "television", "40%", "10.00", "4.00"}, " Share of partner broadcasters, 40%: 4.00 EUR."},
	} {
		beside := []*journal.Entry{c.entry}
		if c.entry.Kind == journal.KindRecurring {
			beside = []*journal.Entry{cash, &bonus}
		}
		a := Explain(c.l, &Question{Entry: c.entry, Beside: beside, Versions: []*replay.Version{v}})
		if len(a.Shares) != 1 || a.Shares[0] != c.want || len(a.Sentence) < len(c.sentence) || a.Sentence[len(a.Sentence)-len(c.sentence):] != c.sentence {
			t.Errorf("%s: %+v %q", c.want.Component, a.Shares, a.Sentence)
		}
	}
}

func TestPercentOf(t *testing.T) {
	for _, c := range []struct {
		sum     int64
		percent tariff.Percent
		want    int64
	}{
		{25_500_000, 800_000, 20_400_000}, {-6_500_000, 800_000, -5_200_000}, {1, 500_000, 0}, {-1, 500_000, -1}, {3, 333_333, 0}, {4, 333_333, 1},
		{1 << 62, tariff.Hundred, 1 << 62}, {-(1 << 62), 1, -4_611_686_018_428},
	} {
		if got := c.percent.Of(c.sum); got != c.want {
			t.Errorf("%s of %d is %d, want %d", c.percent.Text(), c.sum, got, c.want)
		}
	}
}
