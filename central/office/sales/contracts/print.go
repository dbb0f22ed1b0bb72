package contracts

import (
	"context"
	"fmt"
	"io"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/internal/format/pdf"
	"meridian/internal/web"
)

// content is all that a contract says. It is stored as JSON.
type content struct {
	Title      string      `json:"title"`
	Date       string      `json:"date"`
	Paragraphs []paragraph `json:"paragraphs"`
	Signers    [2]signer   `json:"signers"`
}

type paragraph struct {
	Text    string `json:"text"`
	Heading bool   `json:"heading,omitempty"`
}

type signer struct {
	Role string `json:"role"`
	Name string `json:"name"`
}

type byID struct {
	ID string `json:"-" path:"id"`
}

// print counts as revealing the customer, because a contract shows their document and contacts in full.
func (s *Service) print(ctx context.Context, c *api.Call, in byID) (api.File, error) {
	return store.Run(ctx, s.env.DB, "contracts.print", func(ctx context.Context, tx store.Tx) (api.File, error) {
		found, err := read(ctx, tx, `id = $1`, in.ID)
		if err != nil {
			return api.File{}, err
		}
		if len(found) == 0 || !c.User.InRegion(found[0].Region) {
			return api.File{}, fault.Missing("id", in.ID, "the contract", "choose one from the list")
		}
		k := &found[0]
		text, err := s.open(ctx, tx, k)
		if err != nil {
			return api.File{}, err
		}
		if text == nil {
			return api.File{}, fault.New(fault.Conflict, "id", k.ID, "the customer's personal data has been erased",
				"use the signed copy")
		}
		if err := s.env.Disclose(ctx, tx, c.User, c.From, feature.Reveal, 1); err != nil {
			return api.File{}, err
		}
		return s.fileOf(s.in(ctx, k.Language), k, text), s.env.Core.Access.Record(ctx, tx, access.Audit{Operator: c.User.Login, From: c.From,
			Action: "GET " + web.Path(route, k.ID, "pdf"), Object: "customer/" + k.Customer, Before: []byte("null"),
			After: []byte(`{"revealed":["contract"]}`)})
	})
}

func (s *Service) sample(ctx context.Context, c *api.Call, in byLanguage) (api.File, error) {
	template, err := readtx.Wrap(s.env.DB, "contracts.template", getTemplate)(ctx, c, in)
	if err != nil {
		return api.File{}, err
	}
	ctx = s.in(ctx, in.Language)
	d, k := draft{template: template.Text, values: map[string]string{}}, &Contract{Number: "C-0000-000000", IssuedAt: s.env.Now()}
	for _, name := range Placeholders() {
		d.values[name] = web.LTR(ctx, "{"+name+"}")
	}
	return s.fileOf(ctx, k, d.compose(ctx, k)), nil
}

func (s *Service) fileOf(ctx context.Context, k *Contract, c *content) api.File {
	return api.File{Name: k.Number + ".pdf", Write: func(w io.Writer) error { return writePDF(ctx, w, k, c, s.env.SampleMark(ctx)) }}
}

// The layout of a page.
const (
	margin = 22 * pdf.MM
	width  = pdf.Width - 2*margin
	grey   = 0x5B6573
	red    = 0xB3261E
)

func writePDF(ctx context.Context, out io.Writer, k *Contract, c *content, sample string) error {
	locale := web.LocaleOf(ctx)
	w := pdf.NewWriter(out, pdf.Info{Title: web.Plain(c.Title), Language: locale.Language})
	d := w.Begin(pdf.Layout{RTL: locale.RTL(), Top: margin, Bottom: margin, Watermark: sample})
	d.Paragraph(margin, width, pdf.Style{Size: 17, Bold: true}, c.Title)
	d.Paragraph(margin, width, pdf.Style{Size: 10, Color: grey}, c.Date)
	for _, p := range c.Paragraphs {
		switch {
		case p.Heading:
			d.Y += 8
			d.Need(50) // keeps it with its text
			d.Paragraph(margin, width, pdf.Style{Size: 11, Bold: true}, p.Text)
		case p.Text == "":
			d.Y += 3
		default:
			d.Paragraph(margin, width, pdf.Style{Size: 9.5}, p.Text)
		}
		d.Y += 2
	}
	drawSigners(d, c.Signers)
	d.End(func(page, pages int) {
		const footer = pdf.Height - 15*pdf.MM
		d.Text(margin, footer, width, pdf.Style{Size: 8, Color: grey}, k.Number)
		d.Text(margin, footer, width, pdf.Style{Size: 8, Color: grey, Align: pdf.End}, web.LTR(ctx, fmt.Sprintf("%d / %d", page, pages)))
		if k.VoidedAt != nil {
			d.Text(margin, 12*pdf.MM, width, pdf.Style{Size: 12, Bold: true, Color: red}, web.T(ctx, "Void since {date}", web.Date(ctx, *k.VoidedAt)))
		}
	})
	return w.Close()
}

func drawSigners(d *pdf.Document, signers [2]signer) {
	const gap, room = 30, 44
	const column = (width - gap) / 2
	name := pdf.Style{Size: 9.5}
	d.Y += 18
	d.Need(room + 4 + max(d.TextHeight(column, name, signers[0].Name), d.TextHeight(column, name, signers[1].Name)))
	for i, s := range signers {
		x := margin + float64(i)*(column+gap)
		d.Text(x, d.Y, column, pdf.Style{Size: 10, Bold: true}, s.Role)
		d.Fill(x, d.Y+room, column, 0.6, grey)
		d.Text(x, d.Y+room+4, column, name, s.Name)
	}
}
