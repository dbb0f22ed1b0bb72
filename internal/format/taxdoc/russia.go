package taxdoc

import (
	"regexp"
	"slices"
	"strings"

	"meridian/internal/pure/money"
)

// Russia's forms. The plain invoice is the счёт на оплату, whose layout no rule prescribes.
const (
	Act        = "act"         // акт об оказании услуг
	VATInvoice = "vat_invoice" // счёт-фактура
	UPD        = "upd"         // универсальный передаточный документ
)

func russia() Country {
	russian := []string{"ru"}
	return Country{
		Code:     "RU",
		Aliases:  []string{"рф", "российская федерация", "russian federation"},
		Language: "ru",
		TaxID:    Number{Rule: "an INN has 10 or 12 digits, and its check digits must match", Matches: validINN},
		BranchCode: Number{
			Label: "KPP", Rule: "a KPP has 9 digits, of which the fifth and sixth may be Latin letters", Matches: validKPP,
		},
		DomesticBank: true,
		StreetLast:   true,
		Forms: []Form{
			{ID: Act, Title: "Act of services", NoteTitle: "Correction act", Languages: russian},
			{ID: VATInvoice, Title: "VAT invoice", NoteTitle: "Corrective VAT invoice", Languages: russian,
				OnlyTaxed: true},
			{ID: UPD, Title: "Universal transfer document (UPD)", NoteTitle: "Universal correction document (UKD)",
				Languages: russian},
		},
		SellerLacks: func(seller *Party) []string { return unless(hasKPP(seller), SellerBranchCode) },
		BuyerLacks:  russianBuyerLacks,
		Additions:   russianAdditions,
	}
}

func russianBuyerLacks(_ Country, f *Facts) []string {
	if !f.Buyer.Company {
		return nil
	}
	return slices.Concat(
		unless(!f.domestic() || f.Buyer.TaxID != "", BuyerTaxID),
		unless(!f.domestic() || hasKPP(&f.Buyer), BuyerBranchCode),
		unless(f.Buyer.Address != "", BuyerAddress))
}

// russianAdditions returns what a payment order and an accountant need.
func russianAdditions(f *Facts, total money.Amount) Additions {
	out := Additions{Title: "Счёт на оплату", PayeeLabel: "ИНН/КПП"}
	out.Payee = strings.Trim(f.Seller.TaxID+"/"+f.Seller.BranchCode, "/")
	if f.Currency == "RUB" {
		out.Footnotes = append(out.Footnotes, "Сумма счёта прописью: "+Roubles(total)+".")
	}
	if f.Buyer.Company {
		out.Footnotes = append(out.Footnotes,
			"\nРуководитель ____________________________      Главный бухгалтер ____________________________")
	}
	return out
}

// Lengths of an INN.
const (
	companyINN = 10
	personINN  = 12
)

// validINN checks the last digit of a company's number, and the last two of a person's.
func validINN(inn string) bool {
	if strings.Trim(inn, "0123456789") != "" || strings.HasPrefix(inn, "00") {
		return false
	}
	checks := func(at int) bool {
		weights, sum := []int{3, 7, 2, 4, 10, 3, 5, 9, 4, 6, 8}, 0
		for i, weight := range weights[len(weights)-at:] {
			sum += weight * int(inn[i]-'0')
		}
		return sum%11%10 == int(inn[at]-'0')
	}
	return len(inn) == companyINN && checks(9) || len(inn) == personINN && checks(10) && checks(11)
}

var kppForm = regexp.MustCompile(`^\d{4}[\dA-Z]{2}\d{3}$`)

// validKPP checks the form of a KPP, which has no check digit.
func validKPP(kpp string) bool { return kppForm.MatchString(kpp) && !strings.HasPrefix(kpp, "00") }

// hasKPP is true without one for a sole trader, whose INN has 12 digits.
func hasKPP(p *Party) bool {
	return len(Compact(p.TaxID)) == personINN || validKPP(Compact(p.BranchCode))
}
