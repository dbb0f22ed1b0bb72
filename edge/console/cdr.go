package console

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"meridian/internal/format/cdr"
	"meridian/internal/web"
)

const cdrPath = home + "cdr"

// cdrPage lists this node's sources and files, and takes an upload.
func cdrPage(r *request) error {
	f, err := web.ReadForm(r.http)
	status := http.StatusOK
	if r.http.Method == http.MethodPost {
		if err != nil {
			f.Fail("file", web.T(r.ctx, "Up to 4 MiB. Put a larger file into the watched folder."))
		} else if file := r.uploadCDR(f); !f.Failed() {
			return r.showCounts(cdrPath, file.Counts)
		}
		status = http.StatusBadRequest
	}
	var all cdr.Status
	if err := r.get("/v1/cdr", &all); err != nil {
		return err
	}
	var sources []web.Option
	if len(all.Sources) > 1 { // no default: under the wrong NAS, a file would be charged again
		sources = []web.Option{{Label: "—"}}
	}
	for _, s := range all.Sources {
		sources = append(sources, web.Options(s.NAS)...)
	}
	return r.render(status, web.T(r.ctx, "CDR files"), cdrView(r, f, all, sources))
}

func (r *request) uploadCDR(f *web.Form) (out cdr.File) {
	file := f.File(r.http, "file")
	if file == nil {
		f.Fail("file", web.T(r.ctx, "Choose a file."))
		return out
	}
	in := cdr.Upload{NAS: f.Get("nas"), Name: file.Name, Content: file.Data, Encoding: f.Get(web.EncodingField)}
	if err := r.call(http.MethodPost, "/v1/cdr/files", in, &out); err != nil {
		field := "file"
		if strings.Contains(err.Error(), cdr.EncodingRemedy) {
			field = web.EncodingField
		}
		f.Fail(field, err.Error())
	}
	return out
}

func (r *request) showCounts(path string, c cdr.Counts) error {
	tone := web.OK
	if c.Errors+c.TooOld > 0 {
		tone = web.Warn
	}
	web.Redirect(r.w, r.http, path, tone, web.T(r.ctx, "Charged: {charged}. Repeated: {repeated}. Skipped: {skipped}. Too old: {old}. Errors: {errors}.",
		c.Charged, c.Repeated, c.Skipped, c.TooOld, c.Errors))
	return nil
}

func sourceColumns(ctx context.Context) []web.Column[cdr.Intake] {
	return []web.Column[cdr.Intake]{
		{Title: web.T(ctx, "NAS"), Cell: func(s cdr.Intake) web.Cell { return web.ID(s.NAS) }},
		{Title: web.T(ctx, "Watched folder"), Cell: func(s cdr.Intake) web.Cell { return web.ID(s.Folder) }},
		{Title: web.T(ctx, "Error queue"), Numeric: true, Cell: func(s cdr.Intake) web.Cell {
			return web.Cell{Text: web.Number(ctx, s.Errors), Href: web.URL(queuePath, "nas", s.NAS)}
		}},
	}
}

func fileColumns(ctx context.Context) []web.Column[cdr.File] {
	count := func(title string, of func(cdr.File) int) web.Column[cdr.File] {
		return web.Column[cdr.File]{Title: title, Numeric: true, Cell: func(f cdr.File) web.Cell { return web.Text(web.Number(ctx, of(f))) }}
	}
	return []web.Column[cdr.File]{
		{Title: web.T(ctx, "File"), Cell: func(f cdr.File) web.Cell {
			return web.Text(f.Name).WithNote(web.Join(ctx, f.NAS, cmp.Or(f.By, web.T(ctx, "Watched folder"))))
		}},
		{Title: web.T(ctx, "Last read"), Cell: func(f cdr.File) web.Cell {
			if f.Problem != "" {
				return web.Tag(web.Bad, web.T(ctx, "Not read to its end")).WithNote(f.Problem)
			}
			return web.TimeCell(ctx, f.At)
		}},
		count(web.T(ctx, "Charged"), func(f cdr.File) int { return f.Charged }),
		count(web.T(ctx, "Repeated"), func(f cdr.File) int { return f.Repeated }),
		count(web.T(ctx, "Skipped"), func(f cdr.File) int { return f.Skipped }),
		count(web.T(ctx, "Too old"), func(f cdr.File) int { return f.TooOld }),
		count(web.T(ctx, "Errors"), func(f cdr.File) int { return f.Errors }),
	}
}
