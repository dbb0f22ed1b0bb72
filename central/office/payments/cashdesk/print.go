package cashdesk

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/internal/format/pdf"
	"meridian/internal/web"
)

type printRequest struct {
	ID       string `json:"-" path:"id"`
	Language string `doc:"The default is your own language." enum:"@languages" query:"lang"`
}

// slip is a receipt's text in one language.
type slip struct {
	language, direction string
	seller              []string
	title, notice       string
	sample              string // empty, except in a sandbox
	lines               []slipLine
}

type slipLine struct {
	label, value string
	strong       bool
}

func slipOf(ctx context.Context, r *Receipt) *slip {
	l := web.LocaleOf(ctx)
	at := func(t time.Time) string { return web.Date(ctx, t) + " " + web.Clock(ctx, t) }
	amount := func(text string) string {
		if text == "" {
			return ""
		}
		return web.Money(ctx, text, r.Currency)
	}
	s := &slip{
		language: l.Language, direction: "ltr", title: web.T(ctx, "Receipt {number}", web.LTR(ctx, r.Number)),
		seller: []string{r.Seller.Name, r.Seller.Address},
	}
	if l.RTL() {
		s.direction = "rtl"
	}
	if r.Seller.TaxID != "" {
		s.seller = append(s.seller, web.T(ctx, "Tax number {number}", r.Seller.TaxID))
	}
	if !r.ReversedAt.IsZero() {
		s.notice = web.T(ctx, "Reversed on {date}", at(r.ReversedAt))
	}
	s.seller = slices.DeleteFunc(s.seller, func(line string) bool { return line == "" })
	s.lines = slices.DeleteFunc([]slipLine{
		{label: web.T(ctx, "Date"), value: at(r.At)},
		{label: web.T(ctx, "Customer"), value: r.Name},
		{label: web.T(ctx, "Account"), value: r.AccountNumber},
		{label: web.T(ctx, "Paid in cash"), value: amount(r.Amount), strong: true},
		{label: web.T(ctx, "Cash received"), value: amount(r.Tendered)},
		{label: web.T(ctx, "Change"), value: amount(r.Change)},
		{label: web.T(ctx, "Desk"), value: r.Desk},
		{label: web.T(ctx, "Cashier"), value: r.Cashier},
	}, func(line slipLine) bool { return line.value == "" })
	return s
}

// printer returns the handler of one format.
func (s *service) printer(extension string, write func(context.Context, io.Writer, *slip) error) api.Reader[printRequest, api.File] {
	return func(ctx context.Context, c *api.Call, in printRequest) (api.File, error) {
		r, err := store.Read(ctx, s.DB, "cashdesk.print", func(ctx context.Context, tx store.Tx) (Receipt, error) {
			return getReceipt(ctx, tx, c, byID{in.ID})
		})
		if !c.User.Can(access.PersonalRead) {
			r.Name = ""
		}
		longAgo := time.Unix(0, 0) // the formats leave out the current year
		ctx = web.WithLocale(ctx, web.Locale{Language: cmp.Or(in.Language, c.User.Language), Zone: s.zone, Now: longAgo, Context: textContext})
		text := slipOf(ctx, &r)
		text.sample = s.SampleMark(ctx)
		return api.File{Name: "receipt-" + r.Number + "." + extension, Inline: extension == "html",
			Write: func(w io.Writer) error { return write(ctx, w, text) }}, err
	}
}

func writeHTML(ctx context.Context, out io.Writer, s *slip) error {
	return slipPage(s).Render(ctx, out)
}

func writePDF(_ context.Context, out io.Writer, s *slip) error {
	const margin, width, rule = 25 * pdf.MM, 120 * pdf.MM, 0xD5DBE3
	w := pdf.NewWriter(out, pdf.Info{Title: web.Plain(s.title), Language: s.language})
	d := w.Begin(pdf.Layout{RTL: s.direction == "rtl", Top: 20 * pdf.MM, Bottom: 20 * pdf.MM, Watermark: s.sample})
	for i, line := range s.seller {
		d.Paragraph(margin, width, pdf.Style{Size: 10, Bold: i == 0}, line)
	}
	d.Y += 12
	d.Paragraph(margin, width, pdf.Style{Size: 18, Bold: true}, s.title)
	if s.notice != "" {
		d.Paragraph(margin, width, pdf.Style{Size: 12, Bold: true, Color: 0xB3261E}, s.notice)
	}
	d.Y += 8
	table := pdf.Table{X: margin, Widths: []float64{width * 0.35, width * 0.65}, Padding: 4}
	for _, line := range s.lines {
		style := pdf.Style{Size: 10}
		if line.strong {
			style = pdf.Style{Size: 12, Bold: true}
		}
		table.Rows = append(table.Rows, pdf.Row{Rule: rule, Cells: []pdf.Cell{{Text: line.label, Style: style}, {Text: line.value, Style: style}}})
	}
	d.Table(table)
	d.End(nil)
	return w.Close()
}
