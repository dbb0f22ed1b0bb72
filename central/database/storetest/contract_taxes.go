package storetest

import (
	"context"
	"strings"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/statements/revenue"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
)

func (w *World) setTax(code, percent, from string) (revenue.TaxRate, error) {
	return store.Run(w.Ctx, w.Backend, "tax", func(ctx context.Context, tx store.Tx) (revenue.TaxRate, error) {
		return w.Revenue.SetTaxTx(ctx, tx, code, percent, from, "root")
	})
}

// By hand. Prices include the tax: of 24.00 at 20 % it is 4.00, and of what stays after 6.00
// came back 3.00. Sixty charges of a micro-unit are 60, and the tax in them 10; each alone has
// none. From the 23rd the rate is 25 %: of 5.00 it is 1.00.
func testTaxes(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 200*money.Micro)
	o := Offering("home")
	o.Usage[0].Tax = "LOW"
	o.Recurring = []tariff.Recurring{{Name: "fee", Price: 24 * money.Micro, Every: tariff.Period{Unit: tariff.Month, Count: 1}, Tax: "STD"}}
	publish := func() (*tariff.Offering, error) {
		list, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
		if err != nil {
			return nil, err
		}
		return &list[0], nil
	}
	_, err := w.setTax("STD", "20%", "")
	w.must(err)
	if _, err := publish(); !fault.Is(err, fault.Invalid) || fault.List(err)[0].Field != "home.usage.tax" || fault.List(err)[0].Value != "LOW" || !strings.Contains(fault.List(err)[0].Remedy, "ctl tax set --code LOW") {
		t.Errorf("a code that has no rate: %v", err)
	}
	_, err = w.setTax("LOW", "20%", "2026-11-23") // after the offering begins
	w.must(err)
	if _, err := publish(); !fault.Is(err, fault.Invalid) {
		t.Errorf("a code whose rate begins later: %v", err)
	}
	o.Usage[0].Tax = "STD"
	v, err := publish()
	w.must(err)
	for _, x := range []struct{ code, percent, from, field string }{
		{"STD", "25%", "", "from"}, {"STD", "25%", "2026-11-21", "from"}, {"STD", "25", "2026-11-30", "percent"}, {"STD", "101%", "2026-11-30", "percent"},
		{"", "5%", "", "code"}, {"A B", "5%", "", "code"}, {"NEW", "5%", "soon", "from"},
	} {
		if _, err := w.setTax(x.code, x.percent, x.from); !fault.Is(err, fault.Invalid) || fault.List(err)[0].Field != x.field {
			t.Errorf("%+v: %v", x, err)
		}
	}
	_, err = w.setTax("STD", "30%", "2026-11-23")
	w.must(err)
	_, err = w.setTax("STD", "25%", "2026-11-23") // the newest of a day holds
	w.must(err)
	rates, err := w.Revenue.TaxRates(w.Ctx)
	if err != nil || len(rates) != 4 || rates[1].Day() != "" || rates[2].Percent != 300_000 || rates[3].Percent != 250_000 || rates[3].Day() != "2026-11-23" || rates[3].Operator != "root" {
		t.Errorf("the table: %+v, %v", rates, err)
	}

	fee := func(kind journal.Kind, amount, at int64) journal.Entry {
		m := Moved(kind, "u1", amount)
		m.Ref, m.Offering, m.Version, m.At = "s-u1/fee/1795219200", v.ID, v.Version, at
		return m
	}
	e := NewEdge("north")
	e.Add(Epoch(), fee(journal.KindRecurring, 24_000_000, start), fee(journal.KindCredit, 6_000_000, start+1))
	w.Ingest(e, e.All())
	n := uint64(len(e.Raw))
	for i := range uint32(60) {
		u := Usage("u1", 1)
		u.At, u.Cut, u.Usage.Number, u.Usage.Offering, u.Usage.OfferingVersion, u.Usage.TariffHash = start+86400e6, i+1, i+1, v.ID, v.Version, v.Hash()
		u.Usage.Slices = []rating.Slice{{Rule: "usage", Quantity: 1, Amount: 1}}
		e.Add(u)
	}
	e.Add(fee(journal.KindRecurring, 5_000_000, start+2*86400e6))
	w.Ingest(e, e.Batch(n+1, uint64(len(e.Raw))))
	all := []revenue.Tax{
		{Code: "STD", Percent: 200_000, Known: true, Unit: "EUR", Charged: 18_000_060, Tax: 3_000_010},
		{Code: "STD", Percent: 250_000, Known: true, Unit: "EUR", Charged: 5_000_000, Tax: 1_000_000},
	}
	w.holds("V7")

	s, err := w.Statement.Of(w.Ctx, "a-u1", 0, 0)
	w.must(err)
	if len(s.Taxes) != 2 || s.Taxes[0] != all[0] || s.Taxes[1] != all[1] {
		t.Errorf("the statement: %+v", s.Taxes)
	}
	a, err := w.Explain.Of(w.Ctx, "north/1/2", why.English)
	w.must(err)
	if want := (why.Tax{Code: "STD", Component: "fee", Percent: "20%", Charged: "24.00", Amount: "4.00"}); len(a.Taxes) != 1 || a.Taxes[0] != want || !strings.HasSuffix(a.Sentence, " Tax STD, 20%, is included: 4.00 EUR.") {
		t.Errorf("why: %+v %q", a.Taxes, a.Sentence)
	}
}
