package invoiceforms

import (
	"cmp"
	"io"
	"strings"

	"meridian/internal/format/pdf"
	"meridian/internal/format/taxdoc"
	"meridian/internal/web"
)

// The page. The address lies in the window of a DL or C5 envelope (DIN 5008, form B), mirrored for Arabic.
const (
	margin     = 25 * pdf.MM
	width      = 170 * pdf.MM
	headTop    = 15 * pdf.MM
	windowTop  = 50 * pdf.MM
	windowEnd  = 88 * pdf.MM
	windowWide = 78 * pdf.MM
	factsX     = margin + 92*pdf.MM
	footerEnd  = pdf.Height - 12*pdf.MM
	qrSide     = 36 * pdf.MM
	gap        = 6 * pdf.MM
)

const (
	ink    pdf.Color = 0x1B2430
	muted  pdf.Color = 0x566070
	accent pdf.Color = 0x17497A
	tint   pdf.Color = 0xEEF3F8
	hair   pdf.Color = 0xD5DBE3
)

func style(size float64, color pdf.Color) pdf.Style { return pdf.Style{Size: size, Color: color} }

func bold(s pdf.Style) pdf.Style {
	s.Bold = true
	return s
}

func atEnd(s pdf.Style) pdf.Style {
	s.Align = pdf.End
	return s
}

func figure(s pdf.Style) pdf.Style {
	s.Align, s.Figure = pdf.Right, true
	return s
}

// PDF writes a document as a PDF file, and returns its number of pages. The same document gives the same bytes.
func (r *Renderer) PDF(out io.Writer, d Document) (pages int, err error) {
	text := wording{r.locale(d), d.Invoice}
	info := pdf.Info{Title: web.Plain(text.name()), Language: web.LocaleOf(text).Language}
	if d.national() {
		info = pdf.Info{Title: d.Invoice.Number, Language: cmp.Or(taxdoc.FormOf(d.Form).Languages...)}
	}
	w := pdf.NewWriter(out, info)
	if err := r.draw(w, d); err != nil {
		return 0, err
	}
	return w.Pages(), w.Close()
}

// sheet is a form that is being drawn.
type sheet struct {
	*pdf.Document
	f *form
}

func drawForm(w *pdf.Writer, f *form) {
	s := sheet{w.Begin(pdf.Layout{RTL: f.rtl, Top: 18 * pdf.MM, Bottom: 21 * pdf.MM, Watermark: f.sample}), f}
	small := style(7, muted)
	footer := s.TextHeight(width, small, f.footer)
	s.Reserve(footer)

	s.letterhead()
	s.window()
	s.Y = max(s.heading(), windowEnd) + gap
	for _, notice := range f.notices {
		s.Paragraph(margin, width, bold(style(9, ink)), notice)
		s.Y += gap / 2
	}
	s.paymentBox()
	s.lines()
	s.totals()
	for i := range f.charts {
		s.chart(&f.charts[i])
	}
	s.End(func(page, pages int) {
		y := footerEnd - small.LineHeight() - footer
		s.Fill(margin, y-4, width, 0.5, hair)
		s.Text(margin, y, width, small, f.footer)
		s.Text(margin, y+footer, width*0.75, small, f.name)
		s.Text(margin, y+footer, width, atEnd(small), f.pageNumber(page, pages))
	})
}

// fitted shrinks a style until a text fits a box, down to a size that can still be read.
func (s sheet) fitted(width, height float64, st pdf.Style, text string) pdf.Style {
	for st.Size > 5 && s.TextHeight(width, st, text) > height {
		st.Size -= 0.5
	}
	return st
}

func (s sheet) letterhead() {
	const brandWide, height = 62 * pdf.MM, 20 * pdf.MM
	if s.f.logo != nil {
		s.Image(margin, headTop, brandWide-gap, height-4*pdf.MM, s.f.logo.image)
	} else {
		s.Text(margin, headTop-3, brandWide, s.fitted(brandWide, height, bold(style(16, accent)), s.f.brand), s.f.brand)
	}
	const x, wide = margin + brandWide + gap, width - brandWide - gap
	name, details := s.f.sellerName, strings.Join(s.f.sellerLines, "\n")
	y := headTop + s.Text(x, headTop, wide, s.fitted(wide, 26, atEnd(bold(style(9, ink))), name), name)
	s.Text(x, y+1, wide, s.fitted(wide, 42*pdf.MM-y, atEnd(style(7.5, muted)), details), details)
}

func (s sheet) window() {
	sender := s.fitted(windowWide, 10, style(6.5, muted), s.f.sender)
	y := windowTop + s.Text(margin, windowTop, windowWide, sender, s.f.sender) + 1
	s.Fill(margin, y, windowWide, 0.5, hair)
	y = max(y+4, 58*pdf.MM)
	address := strings.Join(s.f.recipient, "\n")
	s.Text(margin, y, windowWide, s.fitted(windowWide, windowEnd-y, style(10.5, ink), address), address)
}

// factTable sets labels beside their values.
func factTable(x, labelWide, wide, padding float64, label, value pdf.Style, facts []fact) pdf.Table {
	t := pdf.Table{X: x - padding, Widths: []float64{labelWide + padding, wide - labelWide + padding}, Padding: padding}
	for _, f := range facts {
		t.Rows = append(t.Rows, pdf.Row{Cells: []pdf.Cell{{Text: f.label, Style: label}, {Text: f.value, Style: value}}})
	}
	return t
}

// heading draws the title and the facts beside the window, and returns where they end.
func (s sheet) heading() float64 {
	const wide, top = margin + width - factsX, windowTop - 5
	s.Y = top + s.Text(factsX, top, wide, s.fitted(wide, 30, bold(style(20, accent)), s.f.title), s.f.title) + 3
	s.Table(factTable(factsX, 35*pdf.MM, wide, 1.2, style(8.5, muted), atEnd(style(8.5, ink)), s.f.facts))
	return s.Y
}

// paymentBox answers the reader's first questions on the first page: how much, by when, and where to.
func (s sheet) paymentBox() {
	const pad, summaryWide = 4 * pdf.MM, 54 * pdf.MM
	const payX = margin + summaryWide + 3*pad
	payWide, least := margin+width-pad-payX, 0.0
	caption := pdf.Style{Size: 7, Color: muted, Align: pdf.Center}
	if s.f.qr != nil {
		payWide, least = payWide-qrSide+pad/2, qrSide+caption.LineHeight()+2-pad
	}
	summary := factTable(margin+pad, 34*pdf.MM, summaryWide, 1.2, style(8, muted), figure(style(8.5, ink)), s.f.summary)
	payment := factTable(payX, 18*pdf.MM, payWide, 1, style(7, muted), style(7.5, ink), s.f.payment)
	title, dueLabel, due := bold(style(9, ink)), bold(style(8.5, ink)), pdf.Style{Size: 16, Bold: true, Color: accent, Figure: true}
	dueHeight := 5 + dueLabel.LineHeight() + due.LineHeight()
	height := 2*pad + max(least, s.TableHeight(summary)+dueHeight, s.TextHeight(payWide, title, s.f.payTitle)+3+s.TableHeight(payment))

	s.Need(height)
	top := s.Y
	s.Fill(margin, top, summaryWide+2*pad, height, tint)
	s.Fill(margin, top, width, 1.2, accent)
	s.Fill(margin, top+height-0.5, width, 0.5, hair)
	s.Y = top + pad - 1
	s.Table(summary)
	y := top + height - pad - dueHeight + 7
	y += s.Text(margin+pad, y, summaryWide, dueLabel, s.f.due.label)
	s.Text(margin+pad, y, summaryWide, due, s.f.due.value)

	s.Y = top + pad + s.Text(payX, top+pad-0.5, payWide, title, s.f.payTitle) + 3
	s.Table(payment)
	if s.f.qr != nil {
		s.QR(margin+width-qrSide, top+pad/2, qrSide, s.f.qr)
		s.Text(margin+width-qrSide, top+pad/2+qrSide-1, qrSide, caption, s.f.qrLabel)
	}
	s.Y = top + height + gap
}

func headRow(titles []string, firstFigure int) pdf.Row {
	head := pdf.Row{Rule: ink}
	for i, title := range titles {
		cell := pdf.Cell{Text: title, Style: bold(style(7.5, muted))}
		if i >= firstFigure {
			cell.Style.Align = pdf.Right
		}
		head.Cells = append(head.Cells, cell)
	}
	return head
}

func (s sheet) lines() {
	const period, quantity, discount, tax, amount = 104, 62, 46, 48, 76
	t := pdf.Table{
		X: margin, Padding: 3.2, Head: headRow(s.f.columns, 2),
		Widths: []float64{width - period - quantity - tax - amount, period, quantity, tax, amount},
	}
	if len(s.f.columns) > len(t.Widths) {
		const price, spared = 54, 10 // from the quantity and from the amount
		description := t.Widths[0] - price - discount + 2*spared
		t.Widths = []float64{description, period, quantity - spared, price, discount, tax, amount - spared}
	}
	body, detail, last := style(8.5, ink), style(8, muted), len(t.Widths)-1
	for i, r := range s.f.rows {
		out := pdf.Row{KeepWithNext: true}
		switch r.kind {
		case branchRow:
			out.Fill, out.Cells = tint, []pdf.Cell{{Text: r.cells[0], Style: bold(style(9, accent)), Span: last + 1}}
		case serviceRow:
			out.Cells = []pdf.Cell{{Text: r.cells[0], Style: bold(body), Span: last + 1}}
		case subtotalRow:
			out.Cells = []pdf.Cell{{Text: r.cells[0], Style: bold(body), Span: last}, {Text: r.cells[1], Style: figure(bold(body))}}
		case itemRow:
			out.Rule, out.Cells = hair, []pdf.Cell{{Text: r.cells[0], Style: body}, {Text: r.cells[1], Style: detail}}
			for _, text := range r.cells[2:last] {
				out.Cells = append(out.Cells, pdf.Cell{Text: text, Style: figure(detail)})
			}
			out.Cells = append(out.Cells, pdf.Cell{Text: r.cells[last], Style: figure(body)})
		}
		if r.kind == itemRow || r.kind == subtotalRow {
			out.KeepWithNext = i+1 < len(s.f.rows) && s.f.rows[i+1].kind == subtotalRow
		}
		t.Rows = append(t.Rows, out)
	}
	s.Table(t)
	s.Y += gap
}

func (s sheet) totals() {
	const totalsWide = 66 * pdf.MM
	taxes := pdf.Table{X: margin, Padding: 3.2, Head: headRow(s.f.taxHead, 1), Widths: []float64{64, 68, 60, 68}}
	taxes.Head.Rule = hair
	for _, cells := range s.f.taxes {
		r := pdf.Row{Cells: []pdf.Cell{{Text: cells[0], Style: style(8, ink)}}}
		for _, text := range cells[1:] {
			r.Cells = append(r.Cells, pdf.Cell{Text: text, Style: figure(style(8, ink))})
		}
		taxes.Rows = append(taxes.Rows, r)
	}
	totals := factTable(margin+width-totalsWide+3.2, 33*pdf.MM, totalsWide-6.4, 3.2, style(8.5, ink), figure(style(8.5, ink)), s.f.totals)
	total := &totals.Rows[len(totals.Rows)-1]
	total.Fill, total.Cells[0].Style, total.Cells[1].Style = tint, bold(style(10, ink)), figure(bold(style(10, ink)))

	height := s.TableHeight(totals)
	s.Need(max(height, s.TableHeight(taxes)))
	top := s.Y
	s.Table(totals)
	s.Y = top
	s.Table(taxes)
	s.Y = max(s.Y, top+height) + gap/2
	for _, note := range s.f.footnotes {
		s.Paragraph(margin, width, style(8, muted), note)
	}
}
