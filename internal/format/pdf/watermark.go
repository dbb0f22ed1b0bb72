package pdf

// drawWatermark writes the layout's watermark diagonally behind the current page, and again in its top margin, where
// no content covers it.
func (d *Document) drawWatermark() {
	const length = 640
	content := d.pages[d.page]
	// The matrix turns the page by 53 degrees around its centre.
	const cos, sin = 0.6, 0.8
	x, y := d.width/2, d.height/2
	d.pages[d.page] = appendOp([]byte("q "), "cm", cos, sin, -sin, cos, x-cos*x+sin*y, y-sin*x-cos*y)
	large := Style{Size: 72, Bold: true, Color: 0xF6D5D2, Align: Center, Figure: true}
	d.Text(x-length/2, y-large.LineHeight()/2, length, large, d.layout.Watermark)
	d.pages[d.page] = append(append(d.pages[d.page], "Q\n"...), content...)
	d.Text(0, 12, d.width, Style{Size: 10, Bold: true, Color: 0xB3261E, Align: Center}, d.layout.Watermark)
}
