package invoiceforms

import (
	"encoding/base64"
	"fmt"
	"io"
	"strings"

	"github.com/a-h/templ"

	"meridian/internal/format/pdf"
)

// HTML writes a document as one page that needs no other file and runs no script.
func (r *Renderer) HTML(out io.Writer, d Document) error {
	f, err := r.form(d)
	if err != nil {
		return err
	}
	return formPage(f).Render(r.locale(d), out)
}

func (f *form) direction() string {
	if f.rtl {
		return "rtl"
	}
	return "ltr"
}

func (l *Logo) dataURL() templ.SafeURL {
	return templ.SafeURL("data:" + l.file.ContentType + ";base64," + base64.StdEncoding.EncodeToString(l.file.Data))
}

func qrBox(q *pdf.QR) string { return fmt.Sprintf("0 0 %d %[1]d", q.Modules()) }

func qrPath(q *pdf.QR) string {
	var path strings.Builder
	for bar := range q.Bars() {
		fmt.Fprintf(&path, "M%d %dh%dv1H%[1]dz", bar.X, bar.Y, bar.Length)
	}
	return path.String()
}
