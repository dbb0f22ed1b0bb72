// Package pdf writes A4 documents with text in Latin, Cyrillic and Arabic script, tables, images and QR codes.
// It knows no billing.
//
//	w := pdf.NewWriter(out, pdf.Info{Title: "Receipt 17", Language: "en"})
//	d := w.Begin(pdf.Layout{Top: 50, Bottom: 60})
//	d.Y += d.Text(50, d.Y, 495, pdf.Style{Size: 18, Bold: true}, "Receipt 17")
//	d.Table(table)
//	d.End(func(page, pages int) { d.Text(50, 800, 495, small, fmt.Sprintf("%d / %d", page, pages)) })
//	err := w.Close()
//
// Lengths are in points. y runs down from the top of the page. x runs from the edge at which reading starts, so one
// layout serves both directions.
//
// A [Writer] takes any number of documents, and holds only the current one in memory. The same calls give the same
// bytes. Text can be searched and copied.
//
// Each paragraph takes its direction from its first letter. Inside Arabic text, put dates, phone numbers,
// ids and signed amounts between U+2066 and U+2069. A character that no font has is drawn as U+FFFD, and is copied
// as itself.
package pdf
