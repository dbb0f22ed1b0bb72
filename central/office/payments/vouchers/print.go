package vouchers

import (
	"context"
	"io"
	"strconv"
	"time"

	"meridian/internal/format/pdf"
	"meridian/internal/format/tabular"
	"meridian/internal/web"
)

// writeCSV writes the file for a print shop. The hyphens keep a spreadsheet from rounding a code as a number.
func writeCSV(_ context.Context, out io.Writer, issued *IssuedBatch) error {
	b := &issued.Batch
	t := tabular.Table{Header: []string{"serial", "code", "amount", "currency", "expires", "name"}, Numeric: []bool{false, false, true}}
	var terms []string
	if h := b.Hotspot; h != nil {
		t.Header, terms = append(t.Header, "hours", "gigabytes", "devices", "down_mbps"), []string{h.Hours, h.Gigabytes, strconv.Itoa(h.Devices), h.DownMbps}
	}
	for _, card := range issued.Cards {
		t.Rows = append(t.Rows, append([]string{card.Serial, card.Code, b.Amount, b.Currency, b.Expires, b.Name}, terms...))
	}
	return t.WriteCSV(out)
}

// writePDF writes A4 sheets of cards with lines to cut along.
func (brand branding) writePDF(ctx context.Context, out io.Writer, issued *IssuedBatch) error {
	const (
		columns, rows             = 3, 7
		left, top, width, height  = 10.5 * pdf.MM, 12 * pdf.MM, 63 * pdf.MM, 39 * pdf.MM
		padding, inner, hair, ink = 3 * pdf.MM, width - 6*pdf.MM, 0.3, 0x9AA3AF
	)
	b, locale := &issued.Batch, web.LocaleOf(ctx)
	locale.Now = time.Unix(0, 0) // the formats leave out the current year
	ctx = web.WithLocale(ctx, locale)
	value, until := web.Money(ctx, b.Amount, b.Currency), web.T(ctx, "Valid through {date}", web.Day(ctx, b.Expires))
	w := pdf.NewWriter(out, pdf.Info{Title: b.Name, Language: locale.Language})
	sample, codeSize := "", 13.0
	if b.longCodes() {
		codeSize = 10.5
	}
	if web.InSandbox(ctx) {
		sample = web.T(ctx, "Sample, not valid")
	}
	d := w.Begin(pdf.Layout{RTL: locale.RTL(), Top: top, Watermark: sample})
	for i, card := range issued.Cards {
		if i > 0 && i%(columns*rows) == 0 {
			d.NewPage()
		}
		x, y := left+float64(i%columns)*width, top+float64(i/columns%rows)*height
		d.Fill(x, y, width, hair, ink)
		d.Fill(x, y+height, width, hair, ink)
		d.Fill(x, y, hair, height, ink)
		d.Fill(x+width, y, hair, height, ink)
		x += padding
		if b.Hotspot != nil {
			brand.writeCard(ctx, d, x, y, inner, b, card, sample)
			continue
		}
		d.Text(x, y+padding, inner, pdf.Style{Size: 8, Figure: true}, b.Name)
		d.Text(x, y+8*pdf.MM, inner, pdf.Style{Size: 15, Bold: true, Figure: true}, value)
		d.Text(x, y+17*pdf.MM, inner, pdf.Style{Size: codeSize, Figure: true}, web.LTR(ctx, card.Code))
		if sample != "" { // the cards are cut apart
			d.Text(x, y+23.5*pdf.MM, inner, pdf.Style{Size: 7, Bold: true}, sample)
		}
		d.Text(x, y+27*pdf.MM, inner, pdf.Style{Size: 7}, until)
		d.Text(x, y+31*pdf.MM, inner, pdf.Style{Size: 7}, web.T(ctx, "Serial number {serial}", web.LTR(ctx, card.Serial)))
	}
	d.End(nil)
	return w.Close()
}
