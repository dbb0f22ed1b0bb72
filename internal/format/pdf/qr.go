package pdf

import (
	"fmt"
	"iter"

	"rsc.io/qr"
)

// quietZone is the white border of a QR code, in modules (ISO/IEC 18004).
const quietZone = 4

// QR is a QR code with error correction level M.
type QR struct{ code *qr.Code }

// NewQR encodes the bytes of a text. The library always takes the first mask pattern: comparing all eight would cost
// more than the rest of a page.
func NewQR(text string) (*QR, error) {
	code, err := qr.Encode(text, qr.M)
	if err != nil {
		return nil, fmt.Errorf("make a QR code of %d bytes: %w", len(text), err)
	}
	return &QR{code}, nil
}

// Modules is the length of a side, with the quiet zone.
func (q *QR) Modules() int { return q.code.Size + 2*quietZone }

// Bar is a horizontal stretch of dark modules. X and Y count from the top left of the quiet zone.
type Bar struct{ X, Y, Length int }

// Bars lists the dark parts.
func (q *QR) Bars() iter.Seq[Bar] {
	return func(yield func(Bar) bool) {
		for y := range q.code.Size {
			for x := 0; x < q.code.Size; x++ {
				first := x
				for q.code.Black(x, y) {
					x++
				}
				if x > first && !yield(Bar{first + quietZone, y + quietZone, x - first}) {
					return
				}
			}
		}
	}
}

// QR draws a code and its quiet zone in a square.
func (d *Document) QR(x, y, side float64, q *QR) {
	d.Fill(x, y, side, side, 0xFFFFFF)
	module := side / float64(q.Modules())
	b := fmt.Appendf(d.pages[d.page], "q 0 g %.4f 0 0 %.4f %.2f %.2f cm\n", module, -module, d.left(x, side), d.height-y)
	for bar := range q.Bars() {
		b = appendOp(b, "re", float64(bar.X), float64(bar.Y), float64(bar.Length), 1)
	}
	d.pages[d.page] = append(b, "f Q\n"...)
}
