package layout

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/format/pdf"
	"meridian/internal/format/taxdoc"
	"meridian/internal/pure/money"
)

// The page runs from the right. The buyer's address lies where that of a plain Arabic invoice does.
const (
	gulfMargin = 15 * pdf.MM
	gulfWidth  = 180 * pdf.MM
	gulfHalf   = 87 * pdf.MM
	gulfSecond = gulfMargin + gulfWidth - gulfHalf
	gulfGap    = 4 * pdf.MM
)

// both is a text in Arabic and in English.
type both struct{ ar, en string }

// ltr keeps a number or a date in order beside Arabic text.
func ltr(text string) string { return "\u2066" + text + "\u2069" }

func isoDay(t time.Time) string { return t.Format(time.DateOnly) }

func gulfTitle(d *Document) both {
	title := both{"فاتورة ضريبية", "Tax Invoice"}
	switch {
	case d.Credit:
		title = both{"إشعار دائن ضريبي", "Tax Credit Note"}
	case d.Note:
		title = both{"إشعار مدين ضريبي", "Tax Debit Note"}
	}
	switch {
	case !d.Simplified():
		return title
	case d.Note:
		return both{title.ar + " مبسط", "Simplified " + title.en}
	}
	return both{title.ar + " مبسطة", "Simplified " + title.en}
}

// sign turns a credit note's amounts into what it credits.
func (d *Document) sign() money.Amount {
	if d.Credit {
		return -1
	}
	return 1
}

// zatcaCode is the content of the QR code of ZATCA's phase 1: five values, each after its tag and its length in bytes.
func zatcaCode(d *Document) string {
	const maxValue = 255
	var code []byte
	total := d.Total.times(d.sign())
	for i, value := range []string{
		d.Seller.Name, taxdoc.Compact(d.Seller.TaxID), d.IssuedAt.UTC().Format(time.RFC3339),
		d.Currency.Show(total.Gross()), d.Currency.Show(total.Tax),
	} {
		value = strings.ToValidUTF8(value[:min(len(value), maxValue)], "")
		code = append(append(code, byte(i+1), byte(len(value))), value...)
	}
	return base64.StdEncoding.EncodeToString(code)
}

func drawGulf(w *pdf.Writer, d *Document) (err error) {
	const side, top = 40 * pdf.MM, 13 * pdf.MM
	var code *pdf.QR
	if taxdoc.Of(d.Seller.Country).QRCode {
		if code, err = pdf.NewQR(zatcaCode(d)); err != nil {
			return err
		}
	}
	s := begin(w, d, "en", pdf.Layout{RTL: true, Top: 15 * pdf.MM, Bottom: 19 * pdf.MM})
	small, title := pdf.Style{Size: 7, Color: muted}, gulfTitle(d)
	footer := s.TextHeight(gulfWidth, small, d.Footer)
	s.Reserve(footer)
	if d.Logo != nil {
		s.Image(gulfMargin, top, 45*pdf.MM, 16*pdf.MM, d.Logo)
	}
	if code != nil {
		s.QR(gulfMargin+gulfWidth-side+2*pdf.MM, top-5*pdf.MM, side, code)
	}
	s.Text(gulfMargin, top+4*pdf.MM, gulfWidth, aligned(strong(18), pdf.Center), title.ar)
	s.Text(gulfMargin, top+14*pdf.MM, gulfWidth, aligned(strong(14), pdf.Center), title.en)

	s.Y = 50 * pdf.MM
	s.gulfParties()
	s.Y = max(s.Y, 86*pdf.MM) + gulfGap
	s.gulfFacts()
	s.Y += gulfGap
	s.Table(s.gulfLines())
	s.Y += gulfGap
	s.beside(s.gulfTaxes(), s.gulfTotals())
	s.Y += gulfGap
	s.gulfPayment()
	s.End(func(page, pages int) {
		y := pdf.Height - 15*pdf.MM - footer
		s.Fill(gulfMargin, y-4, gulfWidth, 0.5, hair)
		s.Text(gulfMargin, y, gulfWidth, small, d.Footer)
		s.Text(gulfMargin, y+footer, gulfWidth, small, title.ar+" "+ltr(d.Number))
		s.Text(gulfMargin, y+footer, gulfWidth, aligned(small, pdf.End), fmt.Sprintf("%d / %d", page, pages))
	})
	return nil
}

func (s sheet) gulfParties() {
	party := func(x, width float64, role both, name string, lines ...string) pdf.Table {
		label := pdf.Style{Size: 7.5, Color: muted}
		return pdf.Table{X: x, Padding: 1.5, Widths: []float64{width / 2, width / 2}, Rows: []pdf.Row{
			{Rule: hair, Cells: append(cells(label, role.ar), cells(aligned(label, pdf.End), role.en)...)},
			{Cells: []pdf.Cell{{Text: name, Style: strong(9.5), Note: joined("\n", lines...), NoteStyle: plain(8.5), Span: 2}}},
		}}
	}
	d := s.d
	s.beside(party(25*pdf.MM, gulfHalf-10*pdf.MM, both{"المشتري", "Buyer"}, d.Buyer.Name, slices.Clone(d.Recipient[min(len(d.Recipient), 1):])...),
		party(gulfSecond, gulfHalf, both{"البائع", "Seller"}, d.Seller.Name, d.TradingName, d.Seller.Address, d.Contacts))
}

// bilingual is a table with each value between its Arabic and its English label.
type bilingual struct{ pdf.Table }

func newBilingual(x, width float64) *bilingual {
	const label = 76
	return &bilingual{pdf.Table{X: x, Padding: 2, Widths: []float64{label, width - 2*label, label}}}
}

// add leaves out a row without a value.
func (b *bilingual) add(label both, value string, style pdf.Style) {
	if value != "" {
		side := pdf.Style{Size: 7, Color: muted}
		b.Rows = append(b.Rows, pdf.Row{Rule: hair, Cells: slices.Concat(cells(side, label.ar), cells(style, value), cells(aligned(side, pdf.End), label.en))})
	}
}

func (s sheet) gulfFacts() {
	d, first, second := s.d, newBilingual(gulfMargin, gulfHalf), newBilingual(gulfSecond, gulfHalf)
	code := aligned(figure(plain(8)), pdf.Center)
	first.add(both{"الرقم", "Number"}, d.Number, code)
	first.add(both{"تاريخ الإصدار", "Date of issue"}, isoDay(d.Date), code)
	first.add(both{"وقت الإصدار", "Time of issue"}, d.IssuedAt.UTC().Add(taxdoc.Of(d.Seller.Country).UTCOffset).
		Format("2006-01-02 15:04:05"), code)
	if !d.From.IsZero() {
		first.add(both{"فترة التوريد", "Period of supply"}, isoDay(d.From)+" – "+isoDay(d.To), code)
	}
	second.add(both{"الرقم الضريبي للبائع", "Seller's VAT number"}, taxdoc.Compact(d.Seller.TaxID), code)
	second.add(both{"السجل التجاري", "Seller's registration"}, d.Registration, code)
	second.add(both{"الرقم الضريبي للمشتري", "Buyer's VAT number"}, taxdoc.Compact(d.Buyer.TaxID), code)
	second.add(both{"رقم حساب العميل", "Customer account"}, d.Account, code)
	if d.Note {
		first.add(both{"الفاتورة الأصلية", "Original invoice"}, d.Invoice.Number, code)
		second.add(both{"تاريخ الفاتورة الأصلية", "Date of the original"}, isoDay(d.Invoice.Date), code)
	}
	s.beside(first.Table, second.Table)
	wide := newBilingual(gulfMargin, gulfWidth)
	if len(d.Recipient) > 1 && !strings.Contains(d.Buyer.Address, d.Recipient[1]) {
		wide.add(both{"العنوان المسجل للمشتري", "Buyer's legal address"}, d.Buyer.Address, aligned(plain(8), pdf.Center))
	}
	if d.Note {
		wide.add(both{"سبب الإصدار", "Reason"}, cmp.Or(d.Reason, "استرداد رسوم · Refund of charges"), aligned(plain(8), pdf.Center))
	}
	s.Table(wide.Table)
}

func gulfHead(titles ...both) pdf.Row {
	head := pdf.Row{Fill: tint}
	for _, title := range titles {
		head.Cells = append(head.Cells, pdf.Cell{
			Text: title.ar, Style: aligned(strong(7), pdf.Center), Note: title.en,
			NoteStyle: aligned(plain(6.5), pdf.Center),
		})
	}
	return head
}

// nature names a kind of charge in both languages, because a line's own text is in one.
func nature(kind string) string {
	return cmp.Or(map[string]string{"fee": "رسم اشتراك · Subscription fee", "usage": "استهلاك · Usage", "one_time": "رسم لمرة واحدة · One-time charge",
		"fee_refund": "استرداد رسم اشتراك · Refund of a fee", "correction": "تصحيح رسوم · Correction",
		"rounding": "فرق التقريب · Rounding"}[kind], "خدمات · Services")
}

func gulfRate(rate string) string {
	if rate == "" {
		return dash
	}
	return rate + "%"
}

func (s sheet) gulfLines() pdf.Table {
	t := pdf.Table{X: gulfMargin, Padding: 2.5, Grid: hair, Widths: []float64{20, gulfWidth - 334, 28, 54, 44, 54, 32, 46, 56},
		Head: gulfHead(both{"م", "#"}, both{"الوصف", "Description"}, both{"الكمية", "Qty"},
			both{"سعر الوحدة", "Unit price excl. VAT"}, both{"الخصم", "Discount"},
			both{"المبلغ الخاضع", "Taxable amount"}, both{"النسبة", "VAT rate"}, both{"الضريبة", "VAT"}, both{"الإجمالي", "Total incl. VAT"})}
	body := figure(plain(7.5))
	for i := range s.d.Lines {
		l := &s.d.Lines[i]
		sums := l.times(s.d.sign())
		t.Rows = append(t.Rows, pdf.Row{Cells: slices.Concat(cells(body, strconv.Itoa(i+1)),
			[]pdf.Cell{{Text: l.Text, Style: plain(8), Note: joined("\n", nature(l.Kind), l.Extent), NoteStyle: pdf.Style{Size: 6.5, Color: muted}}},
			cells(body, "1", s.amount(sums.Net+l.Discount), s.amount(l.Discount), s.amount(sums.Net), gulfRate(l.Rate),
				s.amount(sums.Tax), s.amount(sums.Gross())))})
	}
	return t
}

func (s sheet) gulfTaxes() pdf.Table {
	t := pdf.Table{X: gulfMargin, Padding: 2.5, Grid: hair, Widths: []float64{gulfHalf - 140, 76, 64},
		Head: gulfHead(both{"نسبة الضريبة", "VAT rate"}, both{"المبلغ الخاضع", "Taxable amount"}, both{"الضريبة", "VAT"})}
	for _, tax := range s.d.Taxes {
		rate, sums := pdf.Cell{Text: gulfRate(tax.Rate), Style: plain(8), Note: tax.Exemption, NoteStyle: plain(7)}, tax.times(s.d.sign())
		switch {
		case taxdoc.IsReverseCharge(tax.Exemption):
			rate.Text = "يحتسب العميل الضريبة\nThe customer must account for the VAT"
		case tax.Exemption != "":
			rate.Text = "معفى · Exempt"
		case tax.Rate == "":
			rate.Text = "غير خاضع · Out of scope"
		case tax.Rate == "0":
			rate.Note = "خاضع لنسبة الصفر · Zero-rated"
		}
		t.Rows = append(t.Rows, pdf.Row{Cells: append([]pdf.Cell{rate}, cells(figure(plain(8)), s.amount(sums.Net), s.amount(sums.Tax))...)})
	}
	return t
}

func (s sheet) money(a money.Amount) string { return s.amount(a) + "\u00a0" + string(s.d.Currency) }

func (s sheet) gulfTotals() pdf.Table {
	d, t, style := s.d, newBilingual(gulfSecond, gulfHalf), figure(plain(8.5))
	total := d.Total.times(d.sign())
	if d.Note {
		t.add(both{"قيمة التوريد السابقة", "Value as invoiced"}, s.money(d.Invoice.Net), style)
		t.add(both{"قيمة التوريد الصحيحة", "Correct value"}, s.money(d.Invoice.Net+d.Total.Net), style)
		t.add(both{"الفرق قبل الضريبة", "Difference excl. VAT"}, s.money(total.Net), style)
	} else {
		t.add(both{"الإجمالي قبل الضريبة", "Total excl. VAT"}, s.money(total.Net), style)
	}
	t.add(both{"ضريبة القيمة المضافة", "Total VAT"}, s.money(total.Tax), style)
	t.add(both{"الإجمالي شامل الضريبة", "Total incl. VAT"}, s.money(total.Gross()), figure(strong(10)))
	t.Rows[len(t.Rows)-1].Fill = tint
	return t.Table
}

func (s sheet) gulfPayment() {
	if s.d.Credit {
		s.Paragraph(gulfMargin, gulfWidth, plain(8), "أُضيف هذا المبلغ إلى رصيد حسابك · This amount is credited to your account")
		return
	}
	p, bank, due := &s.d.Payment, newBilingual(gulfMargin, gulfHalf), newBilingual(gulfSecond, gulfHalf)
	code := aligned(figure(plain(8)), pdf.Center)
	if p.Earlier != 0 {
		due.add(both{"الرصيد السابق بعد الدفعات", "Earlier balance, after payments"}, s.money(p.Earlier), figure(plain(8.5)))
	}
	due.add(both{"المبلغ المستحق", "Amount due"}, s.money(p.Due), figure(strong(10)))
	if p.Due > 0 {
		label := both{"تاريخ الاستحقاق", "Due date"}
		if p.OwnDate {
			label = both{"استحقاق هذه الفاتورة", "This invoice is due on"}
		}
		due.add(label, isoDay(p.By), figure(plain(8.5)))
		bank.Widths = []float64{52, gulfHalf - 104, 52}
		bank.add(both{"البنك", "Bank"}, p.Bank, aligned(plain(8), pdf.Center))
		bank.add(both{"رقم الحساب", "Account"}, p.Account, code)
		bank.add(both{"مرجع الدفع", "Reference"}, p.Reference, code)
	}
	s.beside(bank.Table, due.Table)
}
