// Package layout draws the national tax forms. It is given a document's amounts, and only adds those that a form shows
// together. The forms' wording is prescribed, so it is not translated.
package layout

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/internal/format/pdf"
	"meridian/internal/format/taxdoc"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// Sums is an amount without tax and its tax, signed as the customer's debt.
type Sums struct{ Net, Tax money.Amount }

// Gross is the amount with tax.
func (s Sums) Gross() money.Amount { return s.Net + s.Tax }

// Plus adds two amounts.
func (s Sums) Plus(o Sums) Sums { return Sums{s.Net + o.Net, s.Tax + o.Tax} }

func (s Sums) times(sign money.Amount) Sums { return Sums{sign * s.Net, sign * s.Tax} }

// Line is a line of a document, which the forms price as one service.
type Line struct {
	Sums
	Kind     string       // of the charge, such as fee or usage
	Text     string       // what was supplied
	Extent   string       // its period and quantity
	Rate     string       // in per cent, such as 9.975; empty if it is exempt or outside tax
	Discount money.Amount // without tax and sign; Net is after it
	Corrects int          // on a note: the invoice's line, from 1; 0 for a new line
	Before   Sums         // that line after the earlier notes
}

// Tax is the sum of one rate.
type Tax struct {
	Sums
	Rate, Exemption string
}

// Corrected is the invoice that a note corrects.
type Corrected struct {
	Sums   // after the earlier notes
	Number string
	Date   time.Time
}

// Document is an issued invoice or note. Its texts are on one line each.
type Document struct {
	taxdoc.Facts
	Credit         bool // it is a credit note
	Number         string
	Date, From, To time.Time // calendar days; the period may be zero
	IssuedAt       time.Time
	Account        string // the customer's account number
	Reason         string
	Lines          []Line
	Taxes          []Tax
	Total          Sums
	Invoice        Corrected // of a note
	Prepaid        bool      // something was paid before its issue

	TradingName, Registration, Contacts, Footer string // the seller's
	Logo                                        *pdf.Image
	Recipient                                   []string // the buyer's name and postal address
	Payment                                     Payment
	Watermark                                   string
}

// Payment is how the amount due comes about, and where to pay it.
type Payment struct {
	Earlier, Due             money.Amount // Earlier is the balance apart from this document
	By                       time.Time
	OwnDate                  bool // By is only for this document, because the earlier balance was due before
	Bank, Account, Reference string
}

// Draw adds a form of a document to a file.
func Draw(w *pdf.Writer, form string, d *Document) error {
	switch form {
	case taxdoc.TaxInvoice:
		return drawGulf(w, d)
	case taxdoc.Act:
		drawAct(w, d)
	case taxdoc.VATInvoice, taxdoc.UPD:
		drawVATInvoice(w, d, form == taxdoc.UPD)
	default:
		return fmt.Errorf("the form %s has no layout", form)
	}
	return nil
}

const (
	ink   pdf.Color = 0x101418
	muted pdf.Color = 0x566070
	tint  pdf.Color = 0xEEF3F8
	hair  pdf.Color = 0xB8C0CC
)

// sheet is a form that is being drawn.
type sheet struct {
	*pdf.Document
	d       *Document
	numbers context.Context // has the locale of amounts
}

func begin(w *pdf.Writer, d *Document, language string, l pdf.Layout) sheet {
	l.Watermark = d.Watermark
	return sheet{w.Begin(l), d, web.WithLocale(context.Background(), web.Locale{Language: language})}
}

func (s sheet) amount(a money.Amount) string { return web.Decimal(s.numbers, s.d.Currency.Show(a)) }

func plain(size float64) pdf.Style { return pdf.Style{Size: size, Color: ink} }

func strong(size float64) pdf.Style { return pdf.Style{Size: size, Color: ink, Bold: true} }

func aligned(s pdf.Style, a pdf.Align) pdf.Style {
	s.Align = a
	return s
}

func figure(s pdf.Style) pdf.Style {
	s.Align, s.Figure = pdf.Right, true
	return s
}

func cells(style pdf.Style, texts ...string) (out []pdf.Cell) {
	for _, text := range texts {
		out = append(out, pdf.Cell{Text: text, Style: style})
	}
	return out
}

func joined(separator string, texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(s string) bool { return s == "" }), separator)
}

// labelled is empty without a value.
func labelled(label, value string) string {
	if value == "" {
		return ""
	}
	return label + value
}

// height is that of the highest table.
func (s sheet) height(tables ...pdf.Table) (height float64) {
	for _, t := range tables {
		height = max(height, s.TableHeight(t))
	}
	return height
}

// beside draws tables next to each other, on one page.
func (s sheet) beside(tables ...pdf.Table) {
	height := s.height(tables...)
	s.Need(height)
	top := s.Y
	for _, t := range tables {
		s.Y = top
		s.Table(t)
	}
	s.Y = top + height
}

// tableAbove draws a table whose last two rows share a page with what follows, so that no signature stands alone.
func (s sheet) tableAbove(t pdf.Table, following float64) {
	split := max(len(t.Rows)-2, 0)
	end := t
	if t.Rows, end.Rows = t.Rows[:split], t.Rows[split:]; split == 0 {
		s.Table(end)
		return
	}
	s.Table(t)
	if !s.Need(s.TableHeight(end) + following) {
		end.Head = pdf.Row{}
	}
	s.Table(end)
}
