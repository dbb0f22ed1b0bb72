// Package invoiceforms renders the documents of package invoices as PDF, HTML and UBL, itemises their usage, and
// collects them into print batches. Package taxdoc/layout draws their national forms. It computes no amount and stores nothing.
// See docs/office/invoices.md.
package invoiceforms

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"meridian/central/office/billing/burst"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/internal/format/pdf"
	"meridian/internal/web"
)

const textContext = web.Context("invoiceforms")

// Document is an invoice of any kind, and what its forms need besides.
type Document struct {
	Invoice  *invoices.Invoice
	Language string // of the labels; default: the invoice's
	Logo     *Logo  // may be nil

	Form      string            // of the PDF, as in package taxdoc; default: the plain one
	Corrected *invoices.Invoice // for a note's national form: from invoices.Service.Corrected

	bursts *[]burst.Printed // a pointer keeps the type comparable; may be nil
}

// Logo is a seller's logo, decoded once for any number of documents.
type Logo struct {
	file  entities.Logo
	image *pdf.Image
}

// NewLogo decodes a logo.
func NewLogo(file entities.Logo) (*Logo, error) {
	image, err := pdf.NewImage(file.Data)
	if err != nil {
		return nil, fmt.Errorf("read the logo: %w", err)
	}
	return &Logo{file, image}, nil
}

// Renderer makes the forms. It needs no database, and is safe for concurrent use.
type Renderer struct {
	sample func(context.Context) string // marks the documents of a sandbox
}

// NewRenderer returns a Renderer.
func NewRenderer() *Renderer {
	return &Renderer{func(context.Context) string { return "" }}
}

// locale returns the context for a document's texts. It does not depend on the reader or the clock.
func (r *Renderer) locale(d Document) context.Context {
	language := cmp.Or(d.Language, d.Invoice.Language)
	if !web.IsLanguage(language) {
		language = "en"
	}
	longAgo := time.Unix(0, 0) // the formats leave out the current year
	return web.WithLocale(context.Background(), web.Locale{Language: language, Now: longAgo, Context: textContext})
}
