package console

import (
	"context"
	"fmt"
	"net/http"

	"meridian/internal/format/cdr"
	"meridian/internal/setting/grant"
	"meridian/internal/web"
)

const queuePath = cdrPath + "/errors"

func problemOptions(ctx context.Context) []web.Option {
	return []web.Option{
		{Value: cdr.Unknown, Label: web.T(ctx, "Unknown subscriber")},
		{Value: cdr.NoHolder, Label: web.T(ctx, "No subscriber at that time")},
		{Value: cdr.Closed, Label: web.T(ctx, "The subscriber's service is closed")},
		{Value: cdr.OtherSource, Label: web.T(ctx, "Charged by RADIUS or Diameter")},
		{Value: cdr.Destination, Label: web.T(ctx, "The called number has no price")},
		{Value: cdr.NoService, Label: web.T(ctx, "The plan lacks this service")},
		{Value: cdr.Invalid, Label: web.T(ctx, "Invalid value")},
		{Value: cdr.Malformed, Label: web.T(ctx, "Malformed row")},
		{Value: cdr.Future, Label: web.T(ctx, "Ends in the future")},
		{Value: cdr.Conflict, Label: web.T(ctx, "Charged with other values")},
		{Value: cdr.TooOld, Label: web.T(ctx, "Too old")},
		{Value: cdr.Quarantined, Label: web.T(ctx, "Recorded without a charge")},
	}
}

func problemTitle(ctx context.Context, code string) string {
	for _, o := range problemOptions(ctx) {
		if o.Value == code {
			return o.Label
		}
	}
	return code
}

func selecting(path string, s cdr.Selection) string {
	return web.URL(path, "id", s.ID, "nas", s.NAS, "code", s.Code)
}

// selectedRows returns the rows that the page's address names.
func (r *request) selectedRows() (s cdr.Selection, rows cdr.BadRows, err error) {
	q := r.http.URL.Query()
	s = cdr.Selection{ID: q.Get("id"), NAS: q.Get("nas"), Code: q.Get("code")}
	err = r.get(selecting("/v1/cdr/errors", s), &rows)
	return s, rows, err
}

func queuePage(r *request) error {
	s, rows, err := r.selectedRows()
	if err != nil {
		return err
	}
	return r.render(http.StatusOK, web.T(r.ctx, "Error queue"), queueView(r, s, rows))
}

func (r *request) queueColumns() []web.Column[cdr.BadRow] {
	ctx := r.ctx
	return []web.Column[cdr.BadRow]{
		{Title: web.T(ctx, "Row"), Cell: func(b cdr.BadRow) web.Cell {
			c := web.Text(fmt.Sprintf("%s:%d", b.File, b.Line)).WithNote(b.NAS)
			if r.user.Can(grant.UsageImport) {
				c.Href = web.URL(queuePath+"/fix", "id", b.ID)
			}
			return c
		}},
		{Title: web.T(ctx, "Subscriber"), Cell: func(b cdr.BadRow) web.Cell { return web.Text(b.Values[cdr.Subscriber]) }},
		{Title: web.T(ctx, "Called number"), Cell: func(b cdr.BadRow) web.Cell { return web.ID(b.Values[cdr.Called]) }},
		{Title: web.T(ctx, "Started"), Cell: func(b cdr.BadRow) web.Cell { return web.ID(b.Values[cdr.Start]) }},
		{Title: web.T(ctx, "Problem"), Cell: func(b cdr.BadRow) web.Cell {
			return web.Tag(web.Warn, problemTitle(ctx, b.Problem.Code)).WithNote(b.Problem.Message)
		}},
	}
}

// withRows makes a page that changes the selected rows.
func withRows(page func(*request, *web.Form, cdr.Selection, cdr.BadRows) error) func(*request) error {
	return func(r *request) error {
		f, err := web.ReadForm(r.http)
		if err != nil {
			return &apiError{status: http.StatusBadRequest, Message: web.FormProblem(r.ctx, err)}
		}
		s, rows, err := r.selectedRows()
		if err != nil {
			return err
		}
		if rows.Total == 0 {
			web.Redirect(r.w, r.http, queuePath, web.Info, web.T(r.ctx, "These rows have left the queue."))
			return nil
		}
		return page(r, f, s, rows)
	}
}

func fixPage(r *request, f *web.Form, s cdr.Selection, rows cdr.BadRows) error {
	row, title := rows.Items[0], web.T(r.ctx, "Correct a row")
	if r.http.Method != http.MethodPost {
		for field, value := range row.Values {
			f.Set(field, value)
		}
		return r.render(http.StatusOK, title, fixView(title, f, row))
	}
	in := cdr.Replay{Selection: s, Values: map[string]string{}}
	for field := range row.Values {
		in.Values[field] = f.Get(field)
	}
	var out cdr.Replayed
	switch err := r.call(http.MethodPost, "/v1/cdr/errors/replay", in, &out); {
	case err != nil:
		f.Fail("", err.Error())
	case out.Problem != nil:
		row.Problem = *out.Problem
		f.Fail(row.Problem.Field, problemTitle(r.ctx, row.Problem.Code))
	default:
		return r.showCounts(queuePath, out.Counts)
	}
	return r.render(http.StatusBadRequest, title, fixView(title, f, row))
}

func replayPage(r *request, f *web.Form, s cdr.Selection, rows cdr.BadRows) error {
	if !f.Confirmed() {
		title := web.T(r.ctx, "Replay")
		return r.render(http.StatusOK, title, queueConfirmation(title, f, false,
			web.T(r.ctx, "Rows to try again: {count}. Those that are valid now are charged, and the others stay in the queue.", rows.Total)))
	}
	var out cdr.Replayed
	if err := r.call(http.MethodPost, "/v1/cdr/errors/replay", cdr.Replay{Selection: s}, &out); err != nil {
		return err
	}
	return r.showCounts(queuePath, out.Counts)
}

func discardPage(r *request, f *web.Form, s cdr.Selection, rows cdr.BadRows) error {
	if !f.Confirmed() {
		title := web.T(r.ctx, "Discard")
		return r.render(http.StatusOK, title, queueConfirmation(title, f, true,
			web.T(r.ctx, "Rows to remove without a charge: {count}. The node logs that you did this.", rows.Total)))
	}
	var out struct{ Discarded int }
	if err := r.call(http.MethodPost, "/v1/cdr/errors/discard", cdr.Discard{Selection: s, All: true}, &out); err != nil {
		return err
	}
	web.Redirect(r.w, r.http, queuePath, web.OK, web.T(r.ctx, "Rows discarded: {count}.", out.Discarded))
	return nil
}
