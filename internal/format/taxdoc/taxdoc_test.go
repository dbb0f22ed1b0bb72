//meridian:norace

package taxdoc

import (
	"strings"
	"testing"

	"meridian/internal/pure/money"
)

func TestTaxNumbers(t *testing.T) {
	for country, numbers := range map[string][2]string{ // valid, and not valid
		"RU": {"7707083893,500100732259,77 07 083893",
			",7707083894,500100732258,500100732269,770708389,77070838931,0000000000,77070x3893,7707083893/773601001"},
		"SA": {"310122393500003,٣١٠١٢٢٣٩٣٥٠٠٠٠٣", ",310122393500004,110122393500003,31012239350003"},
		"AE": {"100-1234-5670-0003", "10012345670000"},
		"OM": {"om1100012345,OM110000001X", "1100012345,OM11000000X1"},
	} {
		for i, list := range numbers {
			for number := range strings.SplitSeq(list, ",") {
				if Of(country).TaxID.Valid(number) != (i == 0) {
					t.Errorf("%s %q: want valid %v", country, number, i == 0)
				}
			}
		}
	}
	for kpp, want := range map[string]bool{"773601001": true, "7736ab001": true, "": false, "77360100": false, "77A601001": false, "000000000": false} {
		if Of("RU").BranchCode.Valid(kpp) != want {
			t.Errorf("KPP %q: want valid %v", kpp, want)
		}
	}
	for number, want := range map[string]bool{
		"de 136 695 976": true, "ATU13585627": true, "NL004495445B01": true, "EL094259216": true, "DE12345678": false,
		"136695976": false,
	} {
		if IsEUVAT(number) != want {
			t.Errorf("VAT number %q: want valid %v", number, want)
		}
	}
}

// No INN stays valid when its last digit changes.
func FuzzINN(f *testing.F) {
	f.Add("7707083893")
	f.Add("500100732259")
	f.Add("1é34567890")
	f.Fuzz(func(t *testing.T, text string) {
		if inn := Compact(text); Of("RU").TaxID.Valid(text) {
			last := len(inn) - 1
			if other := inn[:last] + string('0'+rune(inn[last]-'0'+1)%10); Of("RU").TaxID.Valid(other) {
				t.Errorf("%s and %s are both valid", inn, other)
			}
		}
	})
}

func TestFormsAndMissingDetails(t *testing.T) {
	russian := Party{Name: "Сеть", TaxID: "7707083893", BranchCode: "773601001", Address: "Москва", Country: "RU"}
	saudi := Party{Name: "Ufuq", TaxID: "310122393500003", Address: "Riyadh", Country: "SA"}
	omani := Party{Name: "Bahr", TaxID: "OM1100012345", Address: "Muscat", Country: "OM"}
	german := Party{TaxID: "DE136695976", Country: "DE"}
	const all = "act vat_invoice upd"
	for name, c := range map[string]struct {
		facts          Facts
		forms, missing string
	}{
		"a Russian person":     {Facts{Seller: russian, Taxed: true}, all, ""},
		"without VAT":          {Facts{Seller: russian}, "act upd", ""},
		"a new Russian entity": {Facts{Seller: Party{Country: "RU"}, Taxed: true}, all, "seller.name seller.tax_id seller.tax_branch_code seller.address"},
		"a bare Russian company": {Facts{Seller: russian, Buyer: Party{Company: true}, Taxed: true}, all,
			"buyer.tax_number buyer.tax_branch_code buyer.address"},
		"a sole trader":         {Facts{Seller: russian, Buyer: Party{Company: true, TaxID: "500100732259", Address: "Тверь"}, Taxed: true}, all, ""},
		"a mistyped INN":        {Facts{Seller: russian, Buyer: Party{TaxID: "500100732258"}, Taxed: true}, all, "buyer.tax_number"},
		"a foreign company":     {Facts{Seller: russian, Buyer: Party{Company: true, Country: "KZ", Address: "Алматы"}, Taxed: true}, all, ""},
		"a note for no invoice": {Facts{Seller: russian, Note: true, Taxed: true}, all, "corrects"},
		"a Saudi person":        {Facts{Seller: saudi, Currency: "SAR", Net: 9000 * money.Micro, Taxed: true}, "tax_invoice", ""},
		"a Saudi company": {Facts{Seller: saudi, Buyer: Party{Company: true, TaxID: "12"}, Currency: "SAR",
			Taxed: true}, "tax_invoice", "buyer.tax_number buyer.address"},
		"dollars":         {Facts{Seller: saudi, Currency: "USD", Taxed: true}, "tax_invoice", "currency"},
		"not registered":  {Facts{Seller: Party{Country: "AE"}, Currency: "AED"}, "", ""},
		"500 Omani rials": {Facts{Seller: omani, Currency: "OMR", Net: 500 * money.Micro, Taxed: true}, "tax_invoice", "buyer.address"},
		"Kuwait":          {Facts{Seller: Party{Country: "KW"}, Taxed: true}, "", ""},
		"reverse charge":  {Facts{Seller: german, Buyer: Party{TaxID: "ATU13585627"}, ReverseCharge: true}, "", ""},
		"without prefixes": {Facts{Seller: Party{TaxID: "21/815/08150", Country: "DE"},
			Buyer: Party{TaxID: "13585627"}, ReverseCharge: true}, "", "seller.tax_id buyer.tax_number"},
		"outside the EU": {Facts{Seller: german, Buyer: Party{TaxID: "GB123456789", Country: "GB"}, ReverseCharge: true}, "", ""},
	} {
		missing := c.facts.Missing()
		if forms := strings.Join(c.facts.Forms(), " "); forms != c.forms || strings.Join(missing, " ") != c.missing {
			t.Errorf("%s has the forms %q and lacks %q", name, forms, missing)
		}
		for _, field := range missing {
			if message, remedy := Explain(field); message == "" || remedy == "" {
				t.Errorf("%s has no explanation", field)
			}
		}
	}
}

func TestRoubles(t *testing.T) {
	for kopecks, want := range map[money.Amount]string{
		1:             "Ноль рублей 01 копейка",
		-12105:        "Сто двадцать один рубль 05 копеек",
		100000:        "Одна тысяча рублей 00 копеек",
		1211211:       "Двенадцать тысяч сто двенадцать рублей 11 копеек",
		2_002_042_22:  "Два миллиона две тысячи сорок два рубля 22 копейки",
		3e14 + 990_00: "Три триллиона девятьсот девяносто рублей 00 копеек",
	} {
		if got := Roubles(kopecks * (money.Micro / 100)); got != want {
			t.Errorf("%d kopecks are %q, want %q", kopecks, got, want)
		}
	}
}
