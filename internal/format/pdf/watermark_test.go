package pdf_test

import (
	"bytes"
	"strings"
	"testing"

	"meridian/internal/format/pdf"
	"meridian/internal/format/pdf/pdftest"
)

//meridian:deep
func TestWatermarkIsOnEveryPage(t *testing.T) {
	var out bytes.Buffer
	w := pdf.NewWriter(&out, pdf.Info{Title: "Sample", Language: "en"})
	d := w.Begin(pdf.Layout{Top: 50, Bottom: 60, Watermark: "Sample, not valid"})
	d.Paragraph(50, 495, plain, strings.Repeat("A line of the invoice, long enough to cross the middle of the page.\n", 70))
	d.End(nil)
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	pages := pdftest.Open(t, "watermark", out.Bytes()).Pages()
	if len(pages) != 2 {
		t.Fatalf("got %d pages, want 2", len(pages))
	}
	for i, page := range pages {
		if !strings.Contains(page, "Sample, not valid") || !strings.Contains(page, "A line of the invoice") {
			t.Errorf("page %d lacks the watermark or its content:\n%s", i+1, page)
		}
	}
}
