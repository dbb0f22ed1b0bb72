package invoices

import (
	"math"
	"testing"

	"pgregory.net/rapid"

	"meridian/central/base/fault"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func amountOf(text string) money.Amount {
	a, err := money.Parse(text)
	if err != nil {
		panic(err)
	}
	return a
}

func gross(amount string, rate tariff.Percent) Line {
	return Line{Amount: amountOf(amount), TaxRate: rate}
}

func net(amount string, rate tariff.Percent) Line {
	return Line{Amount: amountOf(amount), TaxRate: rate, NetPrice: true}
}

func TestTaxIsComputedOncePerRate(t *testing.T) {
	for _, c := range []struct {
		name            string
		currency        money.Currency
		lines           []Line
		net, tax, total string
		rates           int
	}{
		{"half a cent goes up", "CAD", []Line{net("8180.00", 99_750)}, "8180.00", "815.96", "8995.96", 1},
		{"and down when negative", "CAD", []Line{net("-8180.00", 99_750)}, "-8180.00", "-815.96", "-8995.96", 1},
		{"gross prices add up", "EUR", []Line{gross("90.00", 50_000), gross("55.00", 50_000)}, "138.10", "6.90", "145.00", 1},
		{"small lines are not taxed singly", "EUR", []Line{net("0.02", 200_000), net("0.02", 200_000), net("0.02", 200_000)}, "0.06", "0.01", "0.07", 1},
		{"gross and net at one rate", "EUR", []Line{gross("0.02", 200_000), net("0.02", 200_000)}, "0.03", "0.01", "0.04", 1},
		{"no decimals", "JPY", []Line{net("1005", 100_000), gross("108", 80_000)}, "1105", "109", "1214", 2},
		{"three decimals", "BHD", []Line{net("12.345", 100_000)}, "12.345", "1.235", "13.580", 1},
		{"exempt and untaxed", "EUR", []Line{{Amount: 5 * money.Micro, Exemption: "Article 132"}, gross("1.00", 0)}, "6.00", "0.00", "6.00", 2},
		{"the largest", "EUR", []Line{{Amount: MaxAmount, TaxRate: tariff.Hundred, NetPrice: true}}, "2000000000000.00",
			"2000000000000.00", "4000000000000.00", 1},
	} {
		v := Invoice{Kind: KindInvoice, Account: "a", Currency: c.currency, Lines: c.lines}
		if err := v.Compute(); err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		if v.text(v.Net) != c.net || v.text(v.Tax) != c.tax || v.text(v.Total) != c.total || len(v.Taxes) != c.rates {
			t.Errorf("%s: net %s, tax %s, total %s, %d rates", c.name, v.Net, v.Tax, v.Total, len(v.Taxes))
		}
	}
}

func TestBadLinesAreRefused(t *testing.T) {
	for name, lines := range map[string][]Line{
		"part of a cent":          {gross("1.005", 0)},
		"rate above 100":          {gross("1.00", tariff.Hundred+1)},
		"exempt without a reason": {{TaxCategory: TaxExempt}},
		"exempt with a rate":      {{Exemption: "Article 132", TaxRate: 1}},
		"sum too large":           {{Amount: MaxAmount}, {Amount: -MaxAmount}},
		"smallest integer":        {{Amount: math.MinInt64}},
	} {
		if err := (&Invoice{Currency: "EUR", Lines: lines}).Compute(); !fault.Is(err, fault.Invalid) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestRoundingLineBringsTheTotalToTheLedger(t *testing.T) {
	v := Invoice{
		Kind: KindInvoice, Account: "a", Currency: "EUR",
		Lines: []Line{{Exact: amountOf("4.995"), TaxRate: 200_000}, {Exact: amountOf("5.005"), TaxRate: 200_000}},
	}
	if err := v.Round(nil); err != nil {
		t.Fatal(err)
	}
	last := v.Lines[len(v.Lines)-1]
	if v.Total != amountOf("10.00") || last.Kind != LineRounding || last.Amount != amountOf("-0.01") || len(v.Taxes) != 1 || v.Shares[0].Carry != 0 {
		t.Errorf("%+v", v)
	}
}

// Over any run of invoices, the carry stays below one minor unit, the parts add up, and credit notes take back the total.
func TestInvoicesAndNotesAddUp(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		currency := rapid.SampledFrom([]money.Currency{"JPY", "EUR", "BHD"}).Draw(t, "currency")
		unit, carries := MinorUnit(currency), map[string]money.Amount{}
		for range 3 {
			v := Invoice{Kind: KindInvoice, State: Issued, Account: "a", Currency: currency}
			for range rapid.IntRange(1, 6).Draw(t, "lines") {
				v.Lines = append(v.Lines, Line{Account: rapid.SampledFrom([]string{"a", "b"}).Draw(t, "account"), NetPrice: rapid.Bool().Draw(t, "net"),
					Exact:   money.Amount(rapid.Int64Range(-1e7, 1e15).Draw(t, "exact")),
					TaxRate: rapid.SampledFrom([]tariff.Percent{0, 99_750, 200_000}).Draw(t, "rate")})
			}
			if err := v.Round(carries); err != nil {
				t.Fatal(err)
			}
			var shares money.Amount
			for _, s := range v.Shares {
				shares, carries[s.Account] = shares+s.Total, carries[s.Account]+s.Carry
				if carry := carries[s.Account]; carry < 0 || carry >= unit {
					t.Fatalf("carry %s", carry)
				}
			}
			if shares != v.Total || v.Tax%unit != 0 || !v.addsUp() {
				t.Fatalf("shares %s of %+v", shares, v)
			}
			if v.Total > 0 {
				checkNotes(t, &v)
			}
		}
	})
}

func checkNotes(t *rapid.T, v *Invoice) {
	var left remainders
	for _, l := range v.Lines {
		left = append(left, remainder{net: l.Net, tax: l.Tax})
	}
	full, err := v.creditNote(left, Credit{})
	if err != nil || full.Total != -v.Total || full.Tax != -v.Tax {
		t.Fatalf("full note %+v: %v", full, err)
	}
	unit := MinorUnit(v.Currency)
	amount := money.Amount(rapid.Int64Range(1, int64(v.Total/unit)).Draw(t, "credit")) * unit
	if part, err := v.creditNote(left, Credit{Amount: amount}); err != nil || part.Total != -amount {
		t.Fatalf("note of %s: %+v: %v", amount, part, err)
	}
}

func TestReferenceNamesAWholeNumber(t *testing.T) {
	for reference, want := range map[string]bool{
		"INV-2027-000101": true, "for inv-2027-000101, thanks": true, "счёт №INV-2027-000101.": true,
		"INV-2027-0001012": false, "NORTH-INV-2027-000101": false, "": false,
	} {
		if mentions(reference, "INV-2027-000101") != want {
			t.Errorf("%q: want %v", reference, want)
		}
	}
}
