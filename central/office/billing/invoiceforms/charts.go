package invoiceforms

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/burst"
	"meridian/central/office/billing/invoices"
	"meridian/internal/format/pdf"
	"meridian/internal/web"
)

// chartColors are those of a chart's series: download, upload, the committed rate and the percentile.
var chartColors = [...]pdf.Color{0xA9C6E8, 0x566070, 0x1E7B45, 0xB3261E}

// chart is a burstable line's period, ready to draw.
type chart struct {
	burst.Figure
	heading string
	top     float64 // of the scale
	scale   string  // top, as text
}

// box is a part of a chart, in parts of the plot from its top left corner.
type box struct{ x, y, width, height float64 }

// addCharts gives documents the periods of their burstable lines.
func (s *Service) addCharts(ctx context.Context, tx store.Tx, documents []Document) error {
	found, err := burst.OnInvoices(ctx, tx, s.env, db.Column(documents, func(d Document) *invoices.Invoice { return d.Invoice }))
	for i := range documents {
		if periods := found[documents[i].Invoice.ID]; len(periods) > 0 {
			documents[i].bursts = &periods
		}
	}
	return err
}

func (d Document) charts(ctx context.Context) []chart {
	if d.bursts == nil {
		return nil
	}
	return db.Column(*d.bursts, func(p burst.Printed) chart {
		c, highest := chart{Figure: p.Figure(ctx)}, 1.0
		for _, s := range c.Chart.Series {
			highest = slices.Max(append([]float64{highest}, s.Values...))
		}
		step := math.Pow(10, math.Floor(math.Log10(highest)))
		c.top = math.Ceil(highest*1.02/step) * step
		c.heading, c.scale = web.Join(ctx, c.Title, oneLine(c.Plan), oneLine(p.Login), c.Days), web.Decimal(ctx, strconv.FormatFloat(c.top, 'f', 0, 64))
		return c
	})
}

// boxes returns the marks of a series. The download is an area, and the others are lines of steps.
func (c *chart) boxes(series int) (out []box) {
	const thick = 0.008
	values := c.Chart.Series[series].Values
	for i := 0; i < len(values); {
		n := 1
		for i+n < len(values) && values[i+n] == values[i] {
			n++
		}
		b := box{float64(i) / float64(len(values)), 1 - values[i]/c.top, float64(n) / float64(len(values)), thick}
		if series == 0 {
			b.height = 1 - b.y
		} else if out = append(out, box{b.x, b.y - thick/2, b.width, thick}); i > 0 {
			before := 1 - values[i-1]/c.top
			b.y, b.width, b.height = min(b.y, before), thick/10, math.Abs(b.y-before)
		} else {
			b.height = 0
		}
		if i += n; b.height > 0 {
			out = append(out, b)
		}
	}
	return out
}

// path is a series as SVG, in a square of 1000.
func (c *chart) path(series int) string {
	var path strings.Builder
	for _, b := range c.boxes(series) {
		fmt.Fprintf(&path, "M%.1f %.1fh%.1fv%.1fH%.1[1]fz", b.x*1000, b.y*1000, b.width*1000, b.height*1000)
	}
	return path.String()
}

func seriesColor(series int) string { return fmt.Sprintf("#%06X", uint32(chartColors[series])) }

func (c *chart) facts() []fact {
	return db.Column(c.Facts, func(f [2]string) fact { return fact{f[0], f[1]} })
}

// chart draws a chart beside its figures. Time runs from the left in every language.
func (s sheet) chart(c *chart) {
	const plotWide, plotHigh, scaleWide, factsWide = 98 * pdf.MM, 36 * pdf.MM, 10 * pdf.MM, 56 * pdf.MM
	heading, small := bold(style(9, ink)), style(7, muted)
	s.Y += gap
	s.Need(s.TextHeight(width, heading, c.heading) + plotHigh + 2*gap + s.TextHeight(width, small, c.Method) + small.LineHeight())
	s.Paragraph(margin, width, heading, c.heading)
	top := s.Y + gap/2
	place := func(x, wide float64) float64 { // from the left of the scale
		if s.f.rtl {
			x = scaleWide + plotWide - x - wide
		}
		return margin + x
	}
	for i, label := range []string{c.scale, "0"} {
		y := top + float64(i)*plotHigh
		s.Fill(place(scaleWide, plotWide), y, plotWide, 0.5, hair)
		s.Text(place(0, scaleWide-3), y-5, scaleWide-3, figure(small), label)
	}
	const keyWide = width / float64(len(chartColors))
	for series, color := range chartColors {
		for _, b := range c.boxes(series) {
			s.Fill(place(scaleWide+b.x*plotWide, b.width*plotWide), top+b.y*plotHigh, b.width*plotWide, b.height*plotHigh, color)
		}
		x, y := margin+float64(series)*keyWide, top+plotHigh+gap
		s.Fill(x, y+3.5, 10, 3, color)
		s.Text(x+13, y, keyWide-13, small, c.Chart.Series[series].Name)
	}
	const dateWide = plotWide / 5
	for i := 0; i < len(c.Chart.Labels); i += max((len(c.Chart.Labels)/24+4)/5, 1) * 24 {
		x := scaleWide + float64(i)/float64(len(c.Chart.Labels))*plotWide
		s.Fill(place(x, 0.5), top+plotHigh, 0.5, 3, muted)
		s.Text(place(x-dateWide/2, dateWide), top+plotHigh+3, dateWide, pdf.Style{Size: small.Size, Color: muted, Align: pdf.Center}, c.Chart.Labels[i])
	}
	s.Y = top - 4
	s.Table(factTable(margin+width-factsWide, 32*pdf.MM, factsWide, 1.2, style(8, muted), figure(style(8.5, ink)), c.facts()))
	s.Y = top + plotHigh + gap + small.LineHeight() + 3
	s.Paragraph(margin, width, small, c.Method)
}

// drawAnnex adds a document's charts on pages of their own, after a form whose layout is prescribed.
func (r *Renderer) drawAnnex(w *pdf.Writer, d Document) {
	text := wording{r.locale(d), d.Invoice}
	charts := d.charts(text)
	if len(charts) == 0 {
		return
	}
	f := &form{rtl: web.LocaleOf(text).RTL()}
	s := sheet{w.Begin(pdf.Layout{RTL: f.rtl, Top: 18 * pdf.MM, Bottom: 21 * pdf.MM, Watermark: r.sample(text)}), f}
	s.Paragraph(margin, width, bold(style(12, accent)), text.name())
	for i := range charts {
		s.chart(&charts[i])
	}
	s.End(nil)
}
