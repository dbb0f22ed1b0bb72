package pdf

import "math"

// The size of a page (A4), and a millimetre.
const (
	Width  = 595.28
	Height = 841.89
	MM     = 72 / 25.4
)

// Color is 0xRRGGBB.
type Color uint32

// Align places a line between the edges of its box.
type Align int

// Alignments. Start is the left in a left-to-right document.
const (
	Start Align = iota
	End
	Center
	Right // in both directions, so that the decimals of a column line up
)

// Style says how text looks.
type Style struct {
	Size  float64
	Bold  bool
	Color Color
	Align Align
	// Figure is for amounts and ids: digits have one width, and a line that is too long shrinks instead of wrapping.
	Figure bool
}

// LineHeight is the distance between lines.
func (s Style) LineHeight() float64 { return s.Size * 1.38 }

// Layout is what all pages of a document share.
type Layout struct {
	RTL         bool    // x runs from the right edge
	Top, Bottom float64 // margins of the content that flows from page to page
	Watermark   string  // a few words across every page, such as "Sample"
	Landscape   bool    // Width and Height change places
}

func (l Layout) size() (width, height float64) {
	if l.Landscape {
		return Height, Width
	}
	return Width, Height
}

// Document is a series of pages that are numbered together.
type Document struct {
	// Y is where the next content goes on the current page. Table, Need and NewPage move it.
	Y float64

	w      *Writer
	layout Layout
	width  float64 // of the pages
	height float64
	pages  [][]byte
	page   int
}

// Begin starts a document with one empty page. End it before beginning the next.
func (w *Writer) Begin(l Layout) *Document {
	d := &Document{w: w, layout: l}
	d.width, d.height = l.size()
	d.NewPage()
	return d
}

// NewPage continues at the top of a new page.
func (d *Document) NewPage() {
	d.page, d.Y = len(d.pages), d.layout.Top
	d.pages = append(d.pages, make([]byte, 0, 16<<10))
}

// Reserve adds to the bottom margin of every page, as for a footer whose height was measured.
func (d *Document) Reserve(height float64) { d.layout.Bottom += height }

// Room is the height that is left on the current page.
func (d *Document) Room() float64 { return d.height - d.layout.Bottom - d.Y }

// Need starts a new page unless this one has room for a height or is still empty. It reports whether it did.
func (d *Document) Need(height float64) bool {
	if height <= d.Room() || d.Y <= d.layout.Top {
		return false
	}
	d.NewPage()
	return true
}

// End writes the document. First it calls decorate, which may be nil, to draw on each page, counted from 1.
func (d *Document) End(decorate func(page, pages int)) {
	for d.page = range d.pages {
		if decorate != nil {
			decorate(d.page+1, len(d.pages))
		}
		if d.layout.Watermark != "" {
			d.drawWatermark()
		}
		d.w.addPage(d.pages[d.page], d.layout.Landscape)
	}
	d.pages = nil
}

// left returns the distance of a box from the page's left edge.
func (d *Document) left(x, width float64) float64 {
	if d.layout.RTL {
		return d.width - x - width
	}
	return x
}

func appendColor(b []byte, c Color) []byte {
	return appendOp(b, "rg", float64(c>>16&255)/255, float64(c>>8&255)/255, float64(c&255)/255)
}

// Fill paints a rectangle. A thin one is a rule.
func (d *Document) Fill(x, y, width, height float64, c Color) {
	d.pages[d.page] = appendOp(appendColor(d.pages[d.page], c), "re f", d.left(x, width), d.height-y-height, width, height)
}

func (d *Document) lines(width float64, s Style, text string) []line {
	r := request{text: text, width: math.MaxInt32, bold: s.Bold, figures: s.Figure}
	if !s.Figure {
		r.width = int32(width / s.Size * em)
	}
	return d.w.text.lines(r)
}

// TextHeight is the height that Text would take.
func (d *Document) TextHeight(width float64, s Style, text string) float64 {
	return float64(len(d.lines(width, s, text))) * s.LineHeight()
}

// Text draws text in a box whose top is at y, wrapped to its width, and returns the height. It starts no new page.
func (d *Document) Text(x, y, width float64, s Style, text string) float64 {
	lines := d.lines(width, s, text)
	for i, l := range lines {
		d.drawLine(x, y+float64(i)*s.LineHeight(), width, s, l)
	}
	return float64(len(lines)) * s.LineHeight()
}

// Paragraph draws text at Y and moves Y below it, continuing on new pages as needed.
func (d *Document) Paragraph(x, width float64, s Style, text string) {
	for _, l := range d.lines(width, s, text) {
		d.Need(s.LineHeight())
		d.drawLine(x, d.Y, width, s, l)
		d.Y += s.LineHeight()
	}
}

func (d *Document) drawLine(x, y, width float64, s Style, l line) {
	if len(l.glyphs) == 0 {
		return
	}
	size := s.Size
	if float64(l.width)*size/em > width {
		size = math.Floor(width*em/float64(l.width)*100) / 100
	}
	used := float64(l.width) * size / em
	if s.Align == End || s.Align == Right && !d.layout.RTL {
		x += width - used
	} else if s.Align == Center {
		x += (width - used) / 2
	}
	b := append(appendColor(d.pages[d.page], s.Color), "BT "...)
	b = appendOp(b, "Td", d.left(x, used), d.height-y-s.Size)
	d.pages[d.page] = append(d.w.appendGlyphs(b, l.glyphs, size), "ET\n"...)
}

// appendGlyphs shows glyphs with one TJ operator for each stretch that shares a font, a rise and a purpose.
func (w *Writer) appendGlyphs(b []byte, glyphs []glyph, size float64) []byte {
	face, rise := uint8(fontCount), int32(0)
	for len(glyphs) > 0 {
		first, n := glyphs[0], 1
		for n < len(glyphs) && glyphs[n].font == first.font && glyphs[n].dy == first.dy && (glyphs[n].text == "") == (first.text == "") {
			n++
		}
		if first.font != face {
			face = first.font
			b = appendOp(append(b, '/', 'F', '0'+face, ' '), "Tf", size)
		}
		if first.dy != rise {
			rise = first.dy
			b = appendOp(b, "Ts", float64(rise)*size/em)
		}
		if first.text == "" { // dots and vowel signs, whose letter has the text
			b = append(w.appendStretch(append(b, "/Span<</ActualText()>>BDC"...), glyphs[:n]), "EMC "...)
		} else {
			b = w.appendStretch(b, glyphs[:n])
		}
		glyphs = glyphs[n:]
	}
	if rise != 0 {
		b = append(b, "0 Ts "...)
	}
	return b
}

func (w *Writer) appendStretch(b []byte, glyphs []glyph) []byte {
	b = append(b, "[<"...)
	var back int32 // how far the pen must move left before the next glyph
	for _, g := range glyphs {
		if back -= g.dx; back != 0 {
			b = append(appendInt(append(b, '>'), back), '<')
		}
		b = appendHex(b, w.subsets[g.font].number(g.symbol))
		back = g.dx + g.width - g.advance
	}
	if b = append(b, '>'); back != 0 {
		b = appendInt(b, back)
	}
	return append(b, "]TJ "...)
}
