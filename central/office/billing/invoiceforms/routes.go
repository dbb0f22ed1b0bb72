package invoiceforms

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"strings"
	"sync"
	"time"
	"unicode"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/tz"
	"meridian/internal/format/taxdoc"
)

// Service serves the forms of stored documents.
type Service struct {
	*Renderer
	env      *feature.Env
	invoices *invoices.Service
	zone     *time.Location

	mu    sync.Mutex
	logos map[string]*Logo // by id, which names one image for ever
}

// maxLogos bounds the decoded logos that are kept. At the limit all are forgotten.
const maxLogos = 64

// Register adds the routes and pages.
func Register(env *feature.Env, documents *invoices.Service) *Service {
	s := &Service{Renderer: NewRenderer(), env: env, invoices: documents, zone: tz.Of(env.Installation), logos: map[string]*Logo{}}
	s.sample = env.SampleMark
	op := func(path, id, summary, description string, more ...access.Permission) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Description: description, Tag: "Invoices", Scope: api.Filtered,
			Permission: access.InvoicesRead, And: append([]access.Permission{access.PersonalRead, access.MoneyRead}, more...)}
	}
	const masking = "The buyer's street, postcode and tax number are masked unless you have invoices:issue, customers:reveal or customers:export."
	api.GetFile(env.API, op("/v1/invoices/{id}/pdf", "get-invoice-pdf", "Get an invoice or note as PDF", masking), "application/pdf", s.pdfRoute)
	api.GetFile(env.API, op("/v1/invoices/{id}/html", "get-invoice-html", "Get an invoice or note as a web page",
		masking), "text/html; charset=utf-8", s.htmlRoute)
	api.GetFile(env.API, op("/v1/invoices/{id}/ubl", "get-invoice-ubl", "Get an invoice or note as UBL 2.1 (EN 16931)", masking), "application/xml", s.ublRoute)
	api.GetFile(env.API, op("/v1/invoices/{id}/usage", "get-invoice-usage", "Get an invoice's itemised usage as CSV",
		""), "text/csv; charset=utf-8", s.usageRoute)
	api.Get(env.API, op("/v1/print-batch", "count-print-batch", "Count the documents of a print batch", "", access.CustomersExport), s.countRoute)
	api.GetFile(env.API, op("/v1/print-batch/pdf", "get-print-batch", "Get many documents as one PDF in postal order",
		"Each document counts against exports_per_day.", access.CustomersExport), "application/pdf", s.batchRoute)
	registerPages(env.Console)
	return s
}

// FormRequest names a document and a language.
type FormRequest struct {
	ID       string `doc:"The document's id or its printed number." json:"-" path:"id"`
	Language string `doc:"The language of the labels. The default is the document's." enum:"@languages" json:"-" query:"lang"`
}

type pdfRequest struct {
	FormRequest
	Form string `doc:"One of the document's forms. The default is its first. A note has the form's correction." enum:"@tax-forms" json:"-" query:"form"`
}

// load reads a document of the user's regions.
func (s *Service) load(ctx context.Context, c *api.Call, in FormRequest, form string) (Document, error) {
	return store.Read(ctx, s.env.DB, "invoiceforms.load", func(ctx context.Context, tx store.Tx) (Document, error) {
		v, err := s.invoices.LoadFor(ctx, tx, c.User, in.ID)
		if err != nil {
			return Document{}, err
		}
		return s.InForm(ctx, tx, v, in.Language, form)
	})
}

// withLogo adds the seller's logo to an invoice. A logo that cannot be decoded is logged and left out.
func (s *Service) withLogo(ctx context.Context, tx store.Tx, v *invoices.Invoice, language string) (Document, error) {
	if !v.Kind.IsDocument() {
		return Document{}, fault.New(fault.NotFound, "id", v.Number,
			"this open item is no invoice or note, so it has no printed form", "name an invoice or a note")
	}
	d, id := Document{Invoice: v, Language: language}, v.Seller.Logo
	s.mu.Lock()
	logo, known := s.logos[id]
	s.mu.Unlock()
	if d.Logo = logo; known || id == "" {
		return d, nil
	}
	file, err := entities.LoadLogo(ctx, tx, id)
	if err != nil {
		return d, err
	}
	if d.Logo, err = NewLogo(file); err != nil {
		s.env.Log.WarnContext(ctx, "documents are printed without their logo", slog.String("entity", v.Entity), slog.Any("error", err))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.logos) >= maxLogos {
		clear(s.logos)
	}
	s.logos[id] = d.Logo
	return d, nil
}

// showBuyer masks the buyer for a user who does not send documents. For the others it records the disclosure.
func (s *Service) showBuyer(ctx context.Context, c *api.Call, v *invoices.Invoice, form string) error {
	b := &v.Buyer
	if b.Street == "" && b.Postcode == "" && b.TaxNumber == "" && b.TaxBranchCode == "" && b.Legal.Street == "" {
		return nil
	}
	if !c.User.Can(access.InvoicesIssue) && !c.User.Can(access.CustomersReveal) && !c.User.Can(access.CustomersExport) {
		b.Mask()
		return nil
	}
	return s.disclose(ctx, c, 1, "customer/"+v.Customer, map[string]any{"invoice": v.ID, "number": v.Number, "form": form})
}

// disclose counts documents against the user's limit of exports, and audits them.
func (s *Service) disclose(ctx context.Context, c *api.Call, documents int, object string, details map[string]any) error {
	after, err := json.Marshal(details)
	if err != nil {
		return err
	}
	return s.env.DB.Do(ctx, "invoiceforms.disclose", func(ctx context.Context, tx store.Tx) error {
		if err := s.env.Disclose(ctx, tx, c.User, c.From, feature.Export, documents); err != nil {
			return err
		}
		return s.env.Core.Access.Record(ctx, tx, access.Audit{
			Operator: c.User.Login, From: c.From, Action: "export", Object: object, Before: []byte("null"), After: after,
		})
	})
}

// fileName is the document's number, without what a file system may refuse.
func fileName(v *invoices.Invoice, suffix string) string {
	name := v.Number
	if name == "" {
		name = "draft-" + v.ID
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return '-'
	}, name) + suffix
}

// formFile serves a form that shows the buyer.
func (s *Service) formFile(ctx context.Context, c *api.Call, in FormRequest, form, extension string, write func(io.Writer, Document) error) (api.File, error) {
	d, err := s.load(ctx, c, in, form)
	if err == nil && extension == "xml" {
		if err = hasUBL(d.Invoice); err == nil && d.Invoice.IsReverseCharge() { // BR-AE-02
			err = d.Invoice.CheckDetails()
		}
	}
	if err != nil {
		return api.File{}, err
	}
	file := api.File{Name: fileName(d.Invoice, "."+extension), Inline: extension == "html", Write: func(w io.Writer) error { return write(w, d) }}
	if extension == "pdf" {
		file.Name = d.FileName()
	}
	return file, s.showBuyer(ctx, c, d.Invoice, extension)
}

func (s *Service) pdfRoute(ctx context.Context, c *api.Call, in pdfRequest) (api.File, error) {
	return s.formFile(ctx, c, in.FormRequest, in.Form, "pdf", func(w io.Writer, d Document) error {
		_, err := s.PDF(w, d)
		return err
	})
}

func (s *Service) htmlRoute(ctx context.Context, c *api.Call, in FormRequest) (api.File, error) {
	return s.formFile(ctx, c, in, taxdoc.Invoice, "html", s.HTML)
}

func (s *Service) ublRoute(ctx context.Context, c *api.Call, in FormRequest) (api.File, error) {
	return s.formFile(ctx, c, in, taxdoc.Invoice, "xml", s.UBL)
}
