package invoiceforms

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/internal/format/pdf"
	"meridian/internal/format/taxdoc"
)

const (
	// MaxBatch is the most documents in a print batch. Addresses are sealed, so the server sorts them, and holds a
	// sort key of about 150 bytes for each.
	MaxBatch = 250_000

	listPage  = 1000 // ids that are read at once
	printPage = 50   // documents that are in memory at once
)

// BatchFilter selects the issued invoices and notes of a print batch.
type BatchFilter struct {
	Run    string `doc:"A billing run. Give it, or from and to." json:"-" query:"run"`
	From   string `doc:"The first date of issue, as 2026-12-01." json:"-" query:"from"`
	To     string `doc:"The last date of issue." json:"-" query:"to"`
	Entity string `doc:"Only the documents of this legal entity." json:"-" query:"entity"`
	Unpaid bool   `doc:"Only documents with an open amount." json:"-" query:"unpaid"`
}

type batchRequest struct {
	BatchFilter
	Duplex bool   `doc:"Add empty pages so that each document begins on a new sheet when both sides are printed." json:"-" query:"duplex"`
	Form   string `doc:"A document that does not have this form is printed in its default one." enum:"@tax-forms" json:"-" query:"form"`
}

// BatchCount describes a print batch.
type BatchCount struct {
	Documents      int `json:"documents"`
	WithoutAddress int `doc:"Those whose buyer has no street. They come last." json:"without_address"`
}

// letter is a document's place in postal order.
type letter struct {
	id, key   string
	addressed bool
}

// position is a document's place in the index that a filter uses.
type position struct {
	ID, Entity string
	Date       time.Time `db:"issue_date"`
	Seq        int64
}

func (f *BatchFilter) dates() (first, last time.Time, err error) {
	var c fault.Collector
	parse := func(field, text string, otherwise time.Time) time.Time {
		if text == "" && f.Run != "" {
			return otherwise
		}
		day, err := time.Parse(time.DateOnly, text)
		c.Need(err == nil, field, text, "a print batch needs a run, or two dates", "write the date as 2026-12-01")
		return day
	}
	first, last = parse("from", f.From, time.Time{}), parse("to", f.To, time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC))
	if c.Err() == nil {
		c.Need(!first.After(last), "from", f.From, "the first day is after the last", "swap from and to")
	}
	return first, last, c.Err()
}

func (f *BatchFilter) next(ctx context.Context, tx store.Tx, user access.Principal, first, last time.Time, after position) ([]position, error) {
	var where db.Where
	where.And(invoices.DocumentSQL+` AND state <> 'draft' AND kind <> 'pro_forma' AND issue_date >= ?::DATE AND issue_date <= ?::DATE`, first, last)
	where.Filter(`entity = ?`, f.Entity)
	if f.Unpaid {
		where.And(`open > 0`)
	}
	if user.Limited() {
		where.Args = append(where.Args, user.Regions)
		where.And(invoices.InRegions(len(where.Args)))
	}
	order := `id`
	if f.Run != "" {
		where.And(`run = ? AND run <> '' AND id > ?`, f.Run, after.ID)
	} else {
		order = `issue_date, seq, id`
		where.And(`(issue_date, seq, id) > (?::DATE, ?, ?)`, after.Date, after.Seq, after.ID)
	}
	sql := `SELECT id, entity, issue_date, seq FROM published.invoices AS i WHERE ` + where.SQL() + ` ORDER BY ` + order + ` LIMIT ` + where.Arg(listPage)
	return db.Rows[position](ctx, tx, "list invoices to print", sql, where.Args...)
}

// letters lists a batch in postal order.
func (s *Service) letters(ctx context.Context, user access.Principal, f BatchFilter) (all []letter, err error) {
	first, last, err := f.dates()
	if err != nil {
		return nil, err
	}
	type page struct {
		letters []letter
		end     position
	}
	for after, more := (position{Date: first}), true; more; {
		p, err := store.Read(ctx, s.env.DB, "invoiceforms.letters", func(ctx context.Context, tx store.Tx) (page, error) {
			found, err := f.next(ctx, tx, user, first, last, after)
			if err != nil || len(found) == 0 {
				return page{}, err
			}
			sellers, err := entities.All(ctx, tx)
			if err != nil {
				return page{}, err
			}
			buyers, err := s.invoices.Buyers(ctx, tx, db.Column(found, func(p position) string { return p.ID }))
			return page{end: found[len(found)-1], letters: db.Column(found, func(p position) letter {
				b := buyers[p.ID]
				seller, _ := sellers.Find(p.Entity)
				b.Country = cmp.Or(taxdoc.CountryCode(b.Country), b.Country, seller.Address.Country) // an address without a country is domestic
				return letter{p.ID, fmt.Sprintf("%s\x00%011d%012d", b.PostalKey(), p.Date.Unix(), p.Seq), b.Street != ""}
			})}, err
		})
		if err != nil {
			return nil, err
		}
		after, more = p.end, len(p.letters) == listPage
		if all = append(all, p.letters...); len(all) > MaxBatch {
			return nil, fault.Bad("to", f.To, fmt.Sprintf("a print batch has at most %d documents", MaxBatch),
				"choose fewer days, one legal entity, or only unpaid documents")
		}
	}
	slices.SortFunc(all, func(a, b letter) int {
		switch {
		case a.addressed == b.addressed:
			return cmp.Or(strings.Compare(a.key, b.key), strings.Compare(a.id, b.id))
		case a.addressed:
			return -1
		}
		return 1
	})
	return all, nil
}

func (s *Service) countRoute(ctx context.Context, c *api.Call, in BatchFilter) (BatchCount, error) {
	letters, err := s.letters(ctx, c.User, in)
	count := BatchCount{Documents: len(letters)}
	for _, l := range letters {
		if !l.addressed {
			count.WithoutAddress++
		}
	}
	return count, err
}

func (s *Service) batchRoute(ctx context.Context, c *api.Call, in batchRequest) (api.File, error) {
	letters, err := s.letters(ctx, c.User, in.BatchFilter)
	if err != nil {
		return api.File{}, err
	}
	if len(letters) == 0 {
		return api.File{}, fault.New(fault.NotFound, "", "", "no issued document matches", "check the run or the dates")
	}
	file := api.File{Name: "print-batch.pdf", Write: func(out io.Writer) error { return s.print(ctx, out, letters, in) }}
	return file, s.disclose(ctx, c, len(letters), "print-batch",
		map[string]any{"documents": len(letters), "run": in.Run, "from": in.From, "to": in.To, "entity": in.Entity})
}

// print writes the documents as one file, each in its own language.
func (s *Service) print(ctx context.Context, out io.Writer, letters []letter, in batchRequest) error {
	w := pdf.NewWriter(out, pdf.Info{Title: "Print batch", Language: "mul"})
	for chunk := range slices.Chunk(letters, printPage) {
		documents, err := s.documents(ctx, db.Column(chunk, func(l letter) string { return l.id }), in.Form)
		if err != nil {
			return err
		}
		for _, d := range documents {
			if err := s.draw(w, d); err != nil {
				return fmt.Errorf("print %s: %w", d.Invoice.Number, err)
			}
			if in.Duplex && w.Pages()%2 == 1 {
				w.Begin(pdf.Layout{}).End(nil)
			}
		}
		if w.Err() != nil {
			break
		}
	}
	return w.Close()
}

func (s *Service) documents(ctx context.Context, ids []string, form string) ([]Document, error) {
	return store.Read(ctx, s.env.DB, "invoiceforms.print", func(ctx context.Context, tx store.Tx) ([]Document, error) {
		loaded, err := s.invoices.LoadMany(ctx, tx, ids)
		if err != nil {
			return nil, err
		}
		return s.Documents(ctx, tx, loaded, form)
	})
}

// Documents is InForm for many invoices. One that cannot have the form gets its first.
func (s *Service) Documents(ctx context.Context, tx store.Tx, list []*invoices.Invoice, form string) ([]Document, error) {
	out := make([]Document, len(list))
	for i, v := range list {
		own := form
		if form != "" && v.CheckForm(form) != nil {
			own = ""
		}
		var err error
		if out[i], err = s.inForm(ctx, tx, v, "", own); err != nil {
			return nil, err
		}
	}
	return out, s.addCharts(ctx, tx, out)
}
