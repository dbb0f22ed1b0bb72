package reports

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/format/parquetfile"
	"meridian/internal/format/tabular"
	"meridian/internal/web"
	"meridian/internal/web/lang"
)

const (
	maxPage    = 1000            // rows in JSON
	maxRunTime = 5 * time.Minute // with the wait for a turn
)

type runRequest struct {
	Name   string `json:"-" path:"name"`
	Format string `default:"json" enum:"json,csv,xlsx,parquet" json:"-" query:"format"`
	Limit  int    `doc:"The most rows. JSON has at most 1000 in a page. A ranking has 100 by default." json:"-" maximum:"100000" minimum:"1" query:"limit"`
	After  int    `doc:"The value of next in the previous page's response." json:"-" maximum:"100000000" minimum:"0" query:"after"`
	Lang   string `doc:"Gives CSV and XLSX the columns and titles of the console in this language, in place of names." json:"-" maxLength:"20" query:"lang"`
	ReportQuery
}

func (s *Service) serve(ctx context.Context, c *api.Call, in runRequest) (api.File, error) {
	ctx, cancel := context.WithTimeout(ctx, maxRunTime)
	defer cancel()
	p, err := newPlan(in.Name, &in.ReportQuery, c.User, s.today())
	if err != nil {
		return api.File{}, err
	}
	if p.offset = in.After; in.Format != "json" {
		p.language = in.Lang
		file, _, err := s.export(ctx, p, in.Format, in.Limit, c.From)
		return file, err
	}
	p.limit = min(cmp.Or(in.Limit, p.rankingSize(), maxPage), maxPage)
	result, err := s.run(ctx, p)
	return api.File{Name: p.name + ".json", Inline: true, Write: func(w io.Writer) error { return json.NewEncoder(w).Encode(result) }}, err
}

// rankingSize is the default limit of a ranking of customers, or 0.
func (p *plan) rankingSize() int {
	if slices.Contains(p.keys, "customer") {
		return p.top
	}
	return 0
}

func (p *plan) checkExport() error {
	if p.byCustomer() && !p.user.Can(access.CustomersExport) {
		return forbidden(access.CustomersExport)
	}
	return nil
}

// export runs a report for a file. It is audited, and customers in it count against the user's daily limit.
func (s *Service) export(ctx context.Context, p *plan, format string, limit int, from string) (api.File, *ReportResult, error) {
	if err := p.checkExport(); err != nil {
		return api.File{}, nil, err
	}
	limit = cmp.Or(limit, p.rankingSize())
	p.limit = cmp.Or(limit, maxRows)
	r, err := s.run(ctx, p)
	if err != nil {
		return api.File{}, nil, err
	}
	if r.Next != "" && limit == 0 {
		return api.File{}, nil, fault.New(fault.TooLarge, "", "", "the report has more than 100000 rows", "narrow it with filters")
	}
	err = s.env.DB.Do(ctx, "reports.export", func(ctx context.Context, tx store.Tx) error {
		if p.byCustomer() && len(r.Items) > 0 {
			if err := s.env.Disclose(ctx, tx, p.user, from, feature.Export, len(r.Items)); err != nil {
				return err
			}
		}
		after := jsonOf(map[string]any{"format": format, "rows": len(r.Items), "personal": p.byCustomer(), "from": r.From, "through": r.Through})
		return s.env.Core.Access.Record(ctx, tx, access.Audit{Operator: p.user.Login, From: from, Action: "export", Object: "report/" + p.name,
			Before: []byte("null"), After: []byte(after)})
	})
	file := r.file(format, p.language)
	if s.env.Sandbox != nil {
		file.Name = "sample_" + file.Name
	}
	return file, r, err
}

// file has the rows without totals, so that a sum over it is right. The last column repeats the incomplete regions.
// With a language, a CSV or XLSX file has the order and the titles of the page.
func (r *ReportResult) file(format, language string) api.File {
	asPage, all := language != "" && format != "parquet", r.Columns
	if asPage {
		texts := slices.DeleteFunc(slices.Clone(all), func(c ReportColumn) bool { return c.Type != textKind })
		all = append(texts, (&view{ReportResult: r}).measures()...)
	}
	var columns []parquetfile.Column
	titles := map[string]string{}
	for _, c := range all {
		if c.Type != textKind {
			words := lang.Of(language)
			titles[c.Name] = words.Text(string(textContext), c.Title)
			titles[previousPrefix+c.Name] = titles[c.Name] + ": " + words.Text(string(textContext), web.Mark("Previous period"))
		}
		columns = append(columns, parquetfile.Column{Name: c.Name, Type: c.parquetType()})
		if r.PreviousFrom != "" && c.Type != textKind {
			columns = append(columns, parquetfile.Column{Name: previousPrefix + c.Name, Type: c.parquetType()})
		}
	}
	columns = append(columns, parquetfile.Column{Name: "incomplete_regions", Type: parquetfile.Text})
	table := tabular.Table{Header: db.Column(columns, func(c parquetfile.Column) string { return c.Name }),
		Numeric: db.Column(columns, func(c parquetfile.Column) bool { return c.Type == parquetfile.Int || c.Type == parquetfile.Decimal })}
	gaps := strings.Join(db.Column(r.Incomplete, func(g ReportGap) string { return g.Region }), " ")
	for _, item := range r.Items {
		cells := db.Column(table.Header, func(name string) string { return item[name] })
		cells[len(cells)-1] = gaps
		table.Rows = append(table.Rows, cells)
	}
	if asPage {
		table.Header = db.Column(table.Header, func(name string) string { return cmp.Or(titles[name], name) })
	}
	file := api.File{Name: r.Name + "_" + r.From + "_" + r.Through + "." + format, MediaType: "text/csv; charset=utf-8", Write: table.WriteCSV}
	switch format {
	case "xlsx":
		file.MediaType, file.Write = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", table.WriteXLSX
	case "parquet":
		file.MediaType, file.Write = "application/vnd.apache.parquet", func(out io.Writer) error {
			w := parquetfile.NewWriter(out, columns)
			for _, cells := range table.Rows {
				if err := w.Write(cells); err != nil {
					return err
				}
			}
			return w.Close()
		}
	}
	return file
}

func (c ReportColumn) parquetType() parquetfile.Type {
	switch {
	case c.Name == "day":
		return parquetfile.Date
	case c.Type == textKind:
		return parquetfile.Text
	case c.Type == moneyKind || c.Type == percentKind:
		return parquetfile.Decimal
	}
	return parquetfile.Int
}
