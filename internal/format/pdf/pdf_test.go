//meridian:norace

package pdf_test

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"image/png"
	"io"
	"strings"
	"testing"

	"meridian/internal/format/pdf"
	"meridian/internal/format/pdf/pdftest"
)

var plain = pdf.Style{Size: 10}

func write(t *testing.T, rtl bool, content func(d *pdf.Document)) []byte {
	t.Helper()
	var out bytes.Buffer
	w := pdf.NewWriter(&out, pdf.Info{Title: "Тест (1)", Language: "en"})
	d := w.Begin(pdf.Layout{RTL: rtl, Top: 50, Bottom: 60})
	content(d)
	d.End(func(page, pages int) { d.Text(50, 800, 495, plain, fmt.Sprintf("page %d of %d", page, pages)) })
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func row(texts ...string) (r pdf.Row) {
	for _, text := range texts {
		r.Cells = append(r.Cells, pdf.Cell{Text: text, Style: plain})
	}
	return r
}

//meridian:deep
func TestTextCanBeCopied(t *testing.T) {
	texts := []string{"Office) \\ <script> fi", "Счёт № 5 ҳ ₺", "اشتراك الإنترنت", "李明 🦄"}
	content := func(d *pdf.Document) { d.Paragraph(50, 495, plain, strings.Join(texts, "\n")) }
	file := write(t, false, content)
	page := pdftest.Open(t, "text", file).Pages()[0]
	for _, text := range texts {
		if !strings.Contains(page, text) {
			t.Errorf("%q is not in %q", text, page)
		}
	}
	if !bytes.Equal(file, write(t, false, content)) {
		t.Error("the same calls gave other bytes")
	}
}

//meridian:deep
func TestTableFlowsOverPages(t *testing.T) {
	table := pdf.Table{X: 50, Widths: []float64{100, 395}, Padding: 4, Head: row("Number", "Description")}
	for i := range 120 {
		r := row(fmt.Sprintf("r%d;", i), "text")
		r.KeepWithNext = i%3 != 2
		table.Rows = append(table.Rows, r)
	}
	table.Rows = append(table.Rows, row("tall", strings.Repeat("word ", 1500)))
	pages := pdftest.Open(t, "table", write(t, false, func(d *pdf.Document) { d.Table(table) })).Pages()
	for i, page := range pages {
		if !strings.HasPrefix(page, "Number Description") || !strings.HasSuffix(page, fmt.Sprintf("page %d of %d", i+1, len(pages))) {
			t.Errorf("page %d lacks its head or number: %s", i+1, page)
		}
		if rows := strings.Count(page, ";"); rows%3 != 0 {
			t.Errorf("page %d has %d rows, so it splits a group of three", i+1, rows)
		}
	}
	if all := strings.Join(pages, " "); len(pages) < 5 || strings.Count(all, ";") != 120 || strings.Count(all, "word") != 1500 {
		t.Errorf("%d pages have %d rows and %d words", len(pages), strings.Count(all, ";"), strings.Count(all, "word"))
	}
}

//meridian:deep
func TestRightToLeftLayoutAndFigures(t *testing.T) {
	words := pdftest.Open(t, "rtl", write(t, true, func(d *pdf.Document) {
		d.Text(50, 50, 40, pdf.Style{Size: 10, Figure: true}, "1,234,567,890.00")
	})).Words()
	if w := words[0]; w.Text != "1,234,567,890.00" || w.Left < pdf.Width-90.5 || w.Right > pdf.Width-49.5 {
		t.Errorf("the figure is not whole inside its box at the right edge: %+v", w)
	}
}

//meridian:deep
func TestImagesAndQR(t *testing.T) {
	red := image.NewNRGBA(image.Rect(0, 0, 40, 20)) // the right half is transparent
	draw.Draw(red, image.Rect(0, 0, 20, 20), image.NewUniform(color.NRGBA{R: 255, A: 255}), image.Point{}, draw.Src)
	var asPNG, asJPEG bytes.Buffer
	png.Encode(&asPNG, red)
	jpeg.Encode(&asJPEG, red, nil)
	const payload = "ST00012|Name=ООО «Сеть»"
	code, err := pdf.NewQR(payload)
	if err != nil {
		t.Fatal(err)
	}
	data := write(t, false, func(d *pdf.Document) {
		for i, file := range [][]byte{asPNG.Bytes(), asJPEG.Bytes(), asPNG.Bytes()} {
			img, err := pdf.NewImage(file)
			if err != nil {
				t.Fatal(err)
			}
			d.Image(100, 100*float64(i+1), 80, 80, img)
		}
		d.QR(300, 100, 100, code)
	})
	file := pdftest.Open(t, "images", data)
	if got := file.QR(1); got != payload {
		t.Errorf("the QR code reads %q", got)
	}
	page, err := png.Decode(bytes.NewReader(file.Picture(1, 72)))
	if err != nil {
		t.Fatal(err)
	}
	for at, wantGreen := range map[image.Point]bool{{115, 120}: false, {165, 120}: true, {115, 220}: false, {115, 160}: true} {
		if r, g, _, _ := page.At(at.X, at.Y).RGBA(); r < 0xE000 || g > 0x8000 != wantGreen {
			t.Errorf("the colour at %v is %v", at, page.At(at.X, at.Y))
		}
	}
	if n := bytes.Count(data, []byte("/Subtype/Image")); n != 2 {
		t.Errorf("the file holds %d images, want 2", n)
	}
	for _, bad := range [][]byte{nil, []byte("<svg/>"), asPNG.Bytes()[:50]} {
		if _, err := pdf.NewImage(bad); err == nil {
			t.Errorf("%q was taken for an image", bad)
		}
	}
}

//meridian:deep
func TestManyDocumentsAreStreamed(t *testing.T) {
	var out bytes.Buffer
	w := pdf.NewWriter(&out, pdf.Info{})
	for i := range 600 {
		d := w.Begin(pdf.Layout{})
		d.Text(50, 50, 200, plain, fmt.Sprint("letter ", i))
		d.End(nil)
	}
	early := out.Len()
	if err := w.Close(); err != nil || early < out.Len()/2 {
		t.Fatalf("%d of %d bytes were written before Close: %v", early, out.Len(), err)
	}
	if pages := pdftest.Open(t, "many", out.Bytes()).Pages(); len(pages) != 600 || pages[599] != "letter 599" {
		t.Errorf("%d pages, the last with %q", len(pages), pages[len(pages)-1])
	}
}

func TestOutputErrorIsReturned(t *testing.T) {
	reader, out := io.Pipe()
	reader.Close()
	w := pdf.NewWriter(out, pdf.Info{})
	w.Begin(pdf.Layout{}).End(nil)
	if err := w.Close(); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("Close: %v", err)
	}
}
