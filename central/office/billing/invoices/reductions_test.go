package invoices

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"meridian/central/database/db"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func TestCreditNotesGiveBackAtMostTheTaxOfARoundedInvoice(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		for range 50 {
			v := &Invoice{Kind: KindInvoice, State: Issued, Account: "a", Currency: "JPY"}
			rate, net := rapid.SampledFrom([]tariff.Percent{70_000, 190_000, 500_000}).Draw(t, "rate"), rapid.Bool().Draw(t, "net")
			for _, halves := range rapid.SliceOfN(rapid.Int64Range(10, 80), 2, 4).Draw(t, "lines") {
				v.Lines = append(v.Lines, Line{Exact: money.Amount(halves) * money.Micro / 2, TaxRate: rate, NetPrice: net})
			}
			if err := v.Round(nil); err != nil {
				t.Fatal(err)
			}
			credited := db.Column(v.Lines, func(l Line) remainder { return remainder{net: l.Net, tax: l.Tax} })
			var back money.Amount
			for v.Creditable() > 0 {
				left := append(remainders{}, credited...)
				v.netRoundedTax(left)
				whole := int64(v.Creditable() / money.Micro)
				amount := rapid.SampledFrom([]int64{whole, max(whole-1, 1), max(whole/3, 1)}).Draw(t, "credit")
				note, err := v.creditNote(left, Credit{Amount: money.Amount(amount) * money.Micro})
				if err != nil {
					t.Fatal(err)
				}
				for _, l := range note.Lines {
					credited[l.Corrects-1].net += l.Net
					credited[l.Corrects-1].tax += l.Tax
				}
				if v.Credited, back = v.Credited-note.Total, back-note.Tax; back > v.Tax {
					t.Fatalf("%s of tax was given back, of %s", back, v.Tax)
				}
			}
		}
	})
}

func TestAFeeThatItsOwnInvoiceRefundsKeepsNoTax(t *testing.T) {
	const cent = money.Micro / 100
	v := &Invoice{Lines: []Line{
		{Kind: "one_time", Amount: 2000 * cent, Net: 1869 * cent, Tax: 131 * cent},
		{Kind: "fee", Amount: 772 * cent, Net: 722 * cent, Tax: 50 * cent},
		{Kind: "fee_refund", Amount: -772 * cent, Net: -721 * cent, Tax: -51 * cent},
	}}
	v.Currency = "EUR"
	var left remainders
	for _, l := range v.Lines {
		left = append(left, remainder{net: l.Net, tax: l.Tax})
	}
	v.netOwnRefunds(left)
	if want := (remainders{{net: 1870 * cent, tax: 130 * cent}, {}, {}}); !slices.Equal(left, want) {
		t.Errorf("left %v, want %v", left, want)
	}
}

// The fee's tax is 1.861. Its refund has returned 1.842 and the rounding line 0.001, so the rest of 0.305 has 0.018 of
// tax, although 7 % would give 0.020.
func TestTheLastNoteOfALineReturnsOnlyTheTaxThatIsLeft(t *testing.T) {
	const fils = money.Micro / 1000
	line := func(kind string, amount, tax money.Amount) Line {
		return Line{Kind: kind, Amount: amount * fils, Net: (amount - tax) * fils, Tax: tax * fils, TaxRate: 70_000}
	}
	v := &Invoice{Kind: KindInvoice, State: Issued, Account: "a", Currency: "BHD", Total: 2508 * fils, Lines: []Line{
		line("fee", 28459, 1861), line("fee_refund", -28154, -1842), line("usage", 2204, 145), line(LineRounding, -1, -1),
	}}
	left := db.Column(v.Lines, func(l Line) remainder { return remainder{net: l.Net, tax: l.Tax} })
	v.netOwnRefunds(left)
	v.netRoundedTax(left)
	note, err := v.creditNote(left, Credit{Lines: []LineCredit{{1, 305 * fils}}})
	if err != nil {
		t.Fatal(err)
	}
	if note.Total != -305*fils || note.Tax != -18*fils {
		t.Errorf("the note is %s with tax %s, want -0.305 with -0.018", note.Total, note.Tax)
	}
}

func TestRoundingTakesNoTaxFromARefundedFee(t *testing.T) {
	const yen, rate = money.Micro, 210_000
	v := &Invoice{Kind: KindInvoice, State: Issued, Account: "a", Currency: "JPY", Lines: []Line{
		{Kind: "fee", Exact: 768 * yen, TaxRate: rate},
		{Kind: "fee_refund", Exact: -768 * yen, TaxRate: rate},
		{Kind: "usage", Exact: 14_690_000, TaxRate: rate},
	}}
	if err := v.Round(nil); err != nil {
		t.Fatal(err)
	}
	left := v.asIssued()
	v.netOwnRefunds(left)
	v.netRoundedTax(left)
	if left[0].tax != 0 || left[2].tax != 2*yen {
		t.Errorf("the fee has %s of tax left and the usage %s, want 0 and 2", left[0].tax, left[2].tax)
	}
}
