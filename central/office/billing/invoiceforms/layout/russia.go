package layout

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"meridian/internal/format/pdf"
	"meridian/internal/format/taxdoc"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const (
	dash  = "–" // in a field that has no value
	noVAT = "без НДС"
	blank = "_____________________________"
)

func russianDay(t time.Time) string { return t.Format("02.01.2006") }

func numbered(number string, day time.Time) string {
	return "№\u00a0" + number + " от\u00a0" + russianDay(day)
}

// innKPP is empty for a foreign buyer's number.
func innKPP(p *taxdoc.Party) string {
	if p.Country != "" && p.Country != "RU" && p.BranchCode == "" {
		return ""
	}
	return joined("/", taxdoc.Compact(p.TaxID), taxdoc.Compact(p.BranchCode))
}

// identified is a party's name with its numbers.
func identified(p *taxdoc.Party) string {
	label := "ИНН "
	if p.BranchCode != "" {
		label = "ИНН/КПП "
	}
	return joined(", ", p.Name, labelled(label, innKPP(p)))
}

// russianCurrency is a currency's name and code in the classifier ОКВ.
func russianCurrency(c money.Currency) string {
	return cmp.Or(map[money.Currency]string{"RUB": "Российский рубль, 643", "USD": "Доллар США, 840", "EUR": "Евро, 978", "CNY": "Юань, 156",
		"BYN": "Белорусский рубль, 933", "KZT": "Тенге, 398"}[c], string(c))
}

func (s sheet) russianRate(rate string) string {
	if rate == "" {
		return noVAT
	}
	return web.Decimal(s.numbers, rate) + "%"
}

// russianTax is the tax of a line or a total, which has none unless taxed is set.
func (s sheet) russianTax(tax money.Amount, taxed bool) string {
	if !taxed {
		return noVAT
	}
	return s.amount(tax)
}

func (d *Document) hasRate() bool {
	for _, t := range d.Taxes {
		if t.Rate != "" {
			return true
		}
	}
	return false
}

func (d *Document) contract() string {
	return joined(", ", "Договор об оказании услуг", labelled("лицевой счёт №\u00a0", d.Account))
}

func (d *Document) exemptions() string {
	var reasons []string
	for _, t := range d.Taxes {
		reasons = append(reasons, t.Exemption)
	}
	return labelled("Без НДС: ", joined("; ", reasons...))
}

// numberPages ends a Russian form.
func (s sheet) numberPages(x, y, width float64, name string) {
	small := pdf.Style{Size: 6.5, Color: muted}
	s.End(func(page, pages int) {
		s.Text(x, y, width*0.8, small, name)
		s.Text(x, y, width, aligned(small, pdf.End), fmt.Sprintf("Лист %d из %d", page, pages))
	})
}

// fields is a block of a form's labelled lines. Each has a label, a value or three blanks, and the line's number.
type fields struct {
	pdf.Table
	size float64
}

func newFields(x, width, labelWidth, size float64) *fields {
	const mark = 22
	third := (width - labelWidth - mark) / 3
	return &fields{pdf.Table{X: x, Padding: 1.2, Widths: []float64{labelWidth, third, third, third, mark}}, size}
}

func (f *fields) add(label, value, mark string) *fields {
	f.Rows = append(f.Rows, pdf.Row{Rule: hair, Cells: []pdf.Cell{{Text: label, Style: plain(f.size)}, {Text: value, Style: plain(f.size), Span: 3},
		{Text: mark, Style: aligned(plain(f.size), pdf.End)}}})
	return f
}

// sign adds blanks with their captions. A caption may follow its value and a line feed.
func (f *fields) sign(label, mark string, captions ...string) *fields {
	row := pdf.Row{Cells: cells(plain(f.size), label)}
	for _, caption := range append(captions, "", "")[:3] {
		cell := pdf.Cell{}
		if caption != "" {
			value, below, filled := strings.Cut(caption, "\n")
			if !filled {
				value, below = blank, caption
			}
			cell = pdf.Cell{Text: "\n" + value, Style: pdf.Style{Size: f.size, Color: ink, Figure: true, Align: pdf.Center},
				Note: below, NoteStyle: pdf.Style{Size: 5.5, Color: muted, Align: pdf.Center}}
		}
		row.Cells = append(row.Cells, cell)
	}
	row.Cells = append(row.Cells, cells(aligned(plain(f.size), pdf.End), mark)...)
	f.Rows = append(f.Rows, row)
	return f
}

// signWithPost adds the blanks of a primary accounting document.
func (f *fields) signWithPost(label, mark string) *fields {
	return f.sign(label, mark, "(должность)", "(подпись)", "(ф.и.о.)")
}

func (f *fields) text(text string, style pdf.Style) *fields {
	f.Rows = append(f.Rows, pdf.Row{Cells: []pdf.Cell{{Text: text, Style: style, Span: len(f.Widths)}}})
	return f
}
