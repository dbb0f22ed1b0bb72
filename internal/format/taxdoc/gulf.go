package taxdoc

import (
	"time"

	"meridian/internal/pure/money"
)

// TaxInvoice is the Gulf's full or simplified tax invoice.
const TaxInvoice = "tax_invoice"

// gulfState has what the Gulf states with VAT share. Kuwait and Qatar have no VAT.
func gulfState(code string, currency money.Currency, utcOffset time.Duration, aliases ...string) Country {
	return Country{
		Code: code, Aliases: aliases, Currency: currency, UTCOffset: utcOffset,
		TaxID: matching(`^\d{15}$`, "a VAT number in this country has 15 digits"),
		Forms: []Form{{
			ID: TaxInvoice, Title: "Tax invoice", NoteTitle: "Tax note", Languages: []string{"ar", "en"},
			OnlyTaxed: true, Replaces: true,
		}},
		BuyerLacks: func(c Country, f *Facts) []string {
			return unless(c.simplified(f) || f.Buyer.Address != "", BuyerAddress)
		},
	}
}

func saudiArabia() Country {
	c := gulfState("SA", "SAR", 3*time.Hour, "ksa", "السعودية")
	c.TaxID = matching(`^3\d{13}3$`, "a Saudi VAT number has 15 digits, and begins and ends with 3")
	c.Language = "ar"
	c.QRCode = true
	return c
}

func emirates() Country { return gulfState("AE", "AED", 4*time.Hour, "uae", "الإمارات") }

func bahrain() Country { return gulfState("BH", "BHD", 3*time.Hour) }

func oman() Country {
	c := gulfState("OM", "OMR", 4*time.Hour, "عمان")
	c.TaxID = matching(`^OM\d{9}[\dX]$`, "an Omani VAT number is OM and 10 digits, of which the last may be X")
	c.SimplifiedBelow = 500 * money.Micro
	return c
}
