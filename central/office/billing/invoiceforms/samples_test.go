package invoiceforms_test

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"testing"
	"time"

	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoiceforms"
	"meridian/central/office/billing/invoices"
	"meridian/internal/format/pdf/pdftest"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

const (
	cent    money.Amount = money.Micro / 100
	percent              = tariff.Hundred / 100
)

func date(month time.Month, day int) time.Time {
	return time.Date(2027, month, day, 0, 0, 0, 0, time.UTC)
}

// issued makes a German company's invoice as package invoices would. change runs before the totals are computed.
func issued(t testing.TB, change func(v *invoices.Invoice), lines ...invoices.Line) *invoices.Invoice {
	t.Helper()
	v := &invoices.Invoice{
		ID: "i1", Kind: invoices.KindInvoice, State: invoices.Issued, Number: "INV-2027-000101", Account: "main", Currency: "EUR", Language: "en",
		Date: date(2, 1), Due: date(2, 15), From: date(1, 1), To: date(1, 31), Lines: lines,
		Seller: entities.Entity{ID: "default", Name: "Nordlicht Netz GmbH", TaxID: "DE123456789", RegistrationID: "HRB 40412",
			Address: entities.EntityAddress{Street: "Hafenstraße 12", City: "Kiel", Postcode: "24103", Country: "DE"},
			Phone:   "+49 431 555 0100", Email: "billing@nordlicht.example", Footer: "Questions about this invoice? Call us on weekdays from 8:00 to 18:00.",
			Bank: entities.EntityBank{Name: "Fördebank", IBAN: "DE89370400440532013000", BIC: "COBADEFFXXX"}},
		Buyer: invoices.Buyer{Name: "Anna Müller", Street: "Lindenweg 7", City: "Lübeck", Postcode: "23552", Country: "Germany"},
	}
	if change != nil {
		change(v)
	}
	if err := v.Compute(); err != nil {
		t.Fatal(err)
	}
	for i := range v.Shares {
		if v.Shares[i].Number = fmt.Sprint(1000234 + i); v.Shares[i].Account != v.Account {
			v.Shares[i].Name = v.Shares[i].Account
		}
	}
	return v
}

func russian(v *invoices.Invoice) {
	v.Language, v.Currency = "ru", "RUB"
	v.Seller = entities.Entity{ID: "default", Name: "ООО «Северная сеть»", TaxID: "7701234567", TaxBranchCode: "770101001", RegistrationID: "1027700123456",
		Address: entities.EntityAddress{Street: "ул. Лесная, д. 5", City: "Москва", Postcode: "125047", Country: "RU"},
		Phone:   "+7 495 555-01-00", Website: "sever.example",
		Bank: entities.EntityBank{
			Name: "ПАО «Городской банк», г. Москва", Account: "40702810900000012345", BIK: "044525999",
			CorrespondentAccount: "30101810400000000999",
		}}
	v.Buyer = invoices.Buyer{Name: "Ёлкина Мария Петровна", Street: "пр-т Мира, д. 18, кв. 42", City: "Тверь", Postcode: "170100"}
}

func arabic(v *invoices.Invoice) {
	v.Language, v.Currency = "ar", "SAR"
	v.Seller = entities.Entity{ID: "default", Name: "شركة الأفق للاتصالات", TradingName: "Ufuq Telecom", TaxID: "300123456700003", RegistrationID: "1010123456",
		Address: entities.EntityAddress{Street: "7420 طريق الملك فهد", District: "حي العليا", City: "الرياض", Postcode: "12212", Country: "SA"},
		Phone:   "+966 11 555 0100", Email: "billing@ufuq.example", Footer: "للاستفسار عن هذه الفاتورة اتصل بنا من الأحد إلى الخميس.",
		Bank: entities.EntityBank{Name: "مصرف المدينة", IBAN: "SA0380000000608010167519"}}
	v.Buyer = invoices.Buyer{
		Name: "مؤسسة النور للتجارة", TaxNumber: "310987654300003", Street: "15 شارع الأمير سلطان", City: "جدة",
		Postcode: "23435", Country: "SA",
	}
}

// monthOf is a subscription's lines. texts are the service, the fee, the traffic and the calls.
func monthOf(account string, rate tariff.Percent, scale money.Amount, texts ...string) []invoices.Line {
	lines := []invoices.Line{
		{Description: texts[1], From: date(2, 1), To: date(2, 28), Quantity: 1, Amount: 2490 * cent * scale, Discount: 500 * cent * scale},
		{Description: texts[2], From: date(1, 1), To: date(1, 31), Quantity: 48_300_000_000, Unit: invoices.UnitBytes, Amount: 483 * cent * scale},
		{Description: texts[3], From: date(1, 15), To: date(2, 14), Quantity: 7625, Unit: invoices.UnitSeconds, Amount: 1144 * cent * scale},
	}
	for i := range lines {
		lines[i].Account, lines[i].Subscription, lines[i].Service, lines[i].TaxRate = account, account, texts[0], rate
	}
	return lines
}

// sample is a typical invoice in a language, for a company with a number of branches besides its own account.
func sample(t testing.TB, language string, branches int) *invoices.Invoice {
	change, rate, scale := (func(*invoices.Invoice))(nil), 19*percent, money.Amount(1)
	texts := []string{
		"Fibre 300", "Monthly fee", "Traffic above the allowance",
		"Calls to mobile networks in Germany and the European Union", "Router rental refund", "Branch %d",
	}
	switch language {
	case "ru":
		change, rate, scale = russian, 22*percent, 30
		texts = []string{
			"Тариф «Дом 300»", "Абонентская плата", "Трафик сверх пакета", "Звонки на мобильные номера по России",
			"Возврат за аренду роутера", "Филиал № %d",
		}
	case "ar":
		change, rate, scale = arabic, 15*percent, 10
		texts = []string{
			"باقة Fibre 300", "اشتراك إنترنت 100 ميجا (منزلي)", "بيانات إضافية",
			"مكالمات إلى شبكات الجوال داخل المملكة ودول الخليج العربي", "استرداد إيجار الراوتر", "فرع %d",
		}
	}
	lines := append(monthOf("main", rate, scale, texts...),
		invoices.Line{Kind: invoices.LineManual, Description: texts[4], Amount: -300 * cent * scale, TaxRate: rate},
		invoices.Line{Kind: invoices.LineRounding, Amount: -cent, TaxRate: rate})
	for i := range branches {
		lines = append(lines, monthOf(fmt.Sprintf(texts[5], i+1), rate, scale, texts...)...)
	}
	v := issued(t, change, lines...)
	v.PreviousBalance, v.Payments = 4120*cent*scale, 3000*cent*scale
	return v
}

// logoFile is a ring and a bar on a transparent ground.
func logoFile() []byte {
	picture := image.NewNRGBA(image.Rect(0, 0, 480, 160))
	for i := range 480 * 160 {
		x, y := i%480, i/480
		if r := (x-80)*(x-80) + (y-80)*(y-80); r > 45*45 && r < 78*78 || x > 185 && (y > 45 && y < 75 || y > 90 && y < 110 && x < 380) {
			picture.Set(x, y, color.NRGBA{R: 23, G: uint8(73 + x/5), B: 150, A: 255})
		}
	}
	var file bytes.Buffer
	png.Encode(&file, picture)
	return file.Bytes()
}

func logo(t testing.TB) *invoiceforms.Logo {
	l, err := invoiceforms.NewLogo(entities.Logo{ContentType: "image/png", Data: logoFile()})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

var renderer = invoiceforms.NewRenderer()

func pdfOf(t *testing.T, name string, d invoiceforms.Document) pdftest.File {
	t.Helper()
	var out bytes.Buffer
	if _, err := renderer.PDF(&out, d); err != nil {
		t.Fatal(err)
	}
	return pdftest.Open(t, name, out.Bytes())
}
