package console

import (
	"context"
	"net/http"
	"slices"
	"time"

	"meridian/edge/activity"
	"meridian/internal/web"
)

const outagesPath = home + "nas/outages"

// outage is a row of GET /v1/outages.
type outage struct {
	ID, Title, NAS, Prefix string
	StartedAt              time.Time `json:"started_at"`
	EndedAt                time.Time `json:"ended_at"`
	Planned                bool
}

func (o outage) endLabel(ctx context.Context) string {
	if o.Planned {
		return web.T(ctx, "Cancel the work")
	}
	return web.T(ctx, "Resolve the outage")
}

// outagesPage lists the outages. Its form ends the one that the parameter end names, or else declares one.
func outagesPage(r *request) error {
	ctx, ending, status := r.ctx, r.http.URL.Query().Get("end"), http.StatusOK
	f, err := web.ReadForm(r.http)
	if err != nil {
		return &apiError{status: http.StatusBadRequest, Message: web.FormProblem(ctx, err)}
	}
	if r.http.Method == http.MethodPost {
		if r.sendOutage(f, ending) {
			web.Redirect(r.w, r.http, outagesPath, web.OK,
				web.T(ctx, "Saved. The centre gets it as soon as it can be reached."))
			return nil
		}
		status = http.StatusConflict
	}
	var list struct{ Outages []outage }
	if err := r.get("/v1/outages", &list); err != nil {
		return err
	}
	var registry activity.NASList
	if err := r.get("/v1/nas", &registry); err != nil {
		return err
	}
	options := []web.Option{{Label: web.T(ctx, "The whole region")}}
	for _, nas := range registry.NAS {
		options = append(options, web.Option{Value: nas.ID, Label: nas.ID})
	}
	form := declareOutageForm(f, options)
	if i := slices.IndexFunc(list.Outages, func(o outage) bool { return o.ID == ending }); i >= 0 {
		form = endOutageForm(f, list.Outages[i])
	}
	return r.render(status, web.T(ctx, "Outages"), outagesView(form, list.Outages))
}

// sendOutage submits the form, and reports success.
func (r *request) sendOutage(f *web.Form, ending string) bool {
	at := f.Time(r.ctx, "at")
	path, in := "/v1/outages", map[string]any{"nas": f.Get("nas"), "prefix": f.Get("prefix"), "started_at": at}
	if ending != "" {
		path, in = "/v1/outages/end", map[string]any{"id": ending, "ended_at": at}
	}
	if !f.Require(r.ctx, "reason") || f.Failed() {
		return false
	}
	_, ok := r.sendRepair(f, path, in)
	return ok
}

func outageColumns(ctx context.Context) []web.Column[outage] {
	return []web.Column[outage]{
		{Title: web.T(ctx, "Outage"), Cell: func(o outage) web.Cell {
			return web.Text(o.Title).WithNote(web.Join(ctx, o.NAS, o.Prefix))
		}},
		{Title: web.T(ctx, "Start"), Cell: func(o outage) web.Cell { return web.TimeCell(ctx, o.StartedAt) }},
		{Title: web.T(ctx, "End"), Cell: func(o outage) web.Cell {
			form := web.URL(outagesPath, "end", o.ID)
			switch {
			case o.EndedAt.IsZero() && o.Planned:
				return web.Link(o.endLabel(ctx), form)
			case o.EndedAt.IsZero():
				return web.Link(web.T(ctx, "Resolve"), form)
			case o.Planned:
				return web.Tag(web.Neutral, web.T(ctx, "Cancelled"))
			}
			return web.TimeCell(ctx, o.EndedAt)
		}},
	}
}
