package auditlog

import (
	"context"
	"io"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/throttle"
	"meridian/internal/web"
)

const textContext = web.Context("auditlog")

const (
	listPath = "/console/audit"
	// maxFields bounds the page of an entry such as an import.
	maxFields = 1000
)

func (s *service) pages() {
	p := s.env.Console.Pages(textContext)
	p.Get(listPath, access.AuditRead, s.listPage)
	p.Get(listPath+"/{id}", access.AuditRead, s.entryPage)
}

func (s *service) listPage(r *console.Request) error {
	var found Result
	return console.List[Entry]{
		Title: web.T(r, "Audit log"),
		Filters: []web.Field{
			{Name: "user", Label: web.T(r, "User"), Code: true},
			{Name: "action", Label: web.T(r, "Action"), Options: s.actionOptions(r)},
			{Name: "object", Label: web.T(r, "Object"), Code: true, Placeholder: "user/anna"},
			{Name: "q", Label: web.T(r, "Text")},
			{Name: "since", Label: web.T(r, "From"), Type: "datetime-local"},
			{Name: "until", Label: web.T(r, "Until"), Type: "datetime-local"},
		},
		Columns: []web.Column[Entry]{
			{Title: web.T(r, "Time"), Cell: func(e Entry) web.Cell {
				return web.Cell{Text: web.Timestamp(r, e.At), Href: web.Path(listPath, e.ID), NoWrap: true}
			}},
			{Title: web.T(r, "User"), Cell: func(e Entry) web.Cell { return userCell(r, e).WithNote(e.From) }},
			{Title: web.T(r, "Action"), Cell: func(e Entry) web.Cell { return s.actionCell(r, e) }},
			{Title: web.T(r, "Object"), Cell: objectCell},
			{Title: web.T(r, "Changes"), Cell: func(e Entry) web.Cell { return changesCell(r, e, true) }},
		},
		ExportColumns: exportColumns(r),
		Fetch: func(query url.Values) (api.List[Entry], error) {
			found = Result{}
			if err := readTimes(r, query); err != nil {
				return found.List, err
			}
			err := r.Get("/v1/audit/search?"+query.Encode(), &found)
			return found.List, err
		},
		Above: templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
			if found.SearchedTo == nil {
				return nil
			}
			return web.Notice(web.Info, "",
				web.T(ctx, "The log was searched back to {time}. The next page searches further.",
					web.DateTime(ctx, *found.SearchedTo))).Render(ctx, w)
		}),
	}.Serve(r)
}

// readTimes turns the filters' times from the user's zone into RFC 3339.
func readTimes(ctx context.Context, query url.Values) error {
	f := &web.Form{Values: query}
	for _, name := range []string{"since", "until"} {
		if t := f.Time(ctx, name); f.Failed() {
			return fault.Bad(name, "", web.T(ctx, "Enter a valid date."), "")
		} else if !t.IsZero() {
			query.Set(name, t.UTC().Format(time.RFC3339))
		}
	}
	return nil
}

func (s *service) actionOptions(r *console.Request) (options []web.Option) {
	for _, a := range s.actions() {
		options = append(options, web.Option{Value: a.name, Label: web.T(r, a.label)})
	}
	slices.SortFunc(options, func(a, b web.Option) int { return strings.Compare(a.Label, b.Label) })
	if typed := r.Query("action"); typed != "" && !slices.ContainsFunc(options, func(o web.Option) bool { return o.Value == typed }) {
		options = append(options, web.Option{Value: typed, Label: typed})
	}
	return options
}

func exportColumns(ctx context.Context) []web.Column[Entry] {
	text := func(title string, get func(Entry) string) web.Column[Entry] {
		return web.Column[Entry]{Title: title, Cell: func(e Entry) web.Cell { return web.Text(get(e)) }}
	}
	return []web.Column[Entry]{
		{Title: web.T(ctx, "Time"), Cell: func(e Entry) web.Cell { return web.TimeCell(ctx, e.At) }},
		text(web.T(ctx, "User"), func(e Entry) string { return e.Operator }),
		text(web.T(ctx, "Address"), func(e Entry) string { return e.From }),
		text(web.T(ctx, "Action"), func(e Entry) string { return e.Action }),
		text(web.T(ctx, "Object"), Entry.objectName),
		{Title: web.T(ctx, "Changes"), Cell: func(e Entry) web.Cell { return changesCell(ctx, e, false) }},
		text(web.T(ctx, "Entry"), func(e Entry) string { return e.ID }),
	}
}

func userCell(ctx context.Context, e Entry) web.Cell {
	name := e.Operator
	if name == throttle.Anonymous {
		name = web.T(ctx, "Not signed in")
	}
	return web.Cell{Text: name, Href: web.URL(listPath, "user", e.Operator), NoWrap: true}
}

func (s *service) actionCell(ctx context.Context, e Entry) web.Cell {
	a := s.describe(e.Action)
	return web.Cell{Text: web.T(ctx, a.label), Tone: a.tone, Title: e.Action, NoWrap: len(a.label) < 30}
}

func (e Entry) objectName() string {
	if e.User != "" {
		return "user/" + e.User
	}
	return e.Object
}

// objectCell links to the object's other entries.
func objectCell(e Entry) web.Cell {
	const mostRunes = 40
	name := e.objectName()
	short := []rune(uuid.ReplaceAllStringFunc(name, func(id string) string { return id[:8] + "…" }))
	if len(short) > mostRunes {
		short = append(short[:mostRunes], '…')
	}
	key := []rune(name)
	return web.Cell{Text: string(short), Href: web.URL(listPath, "object", string(key[:min(len(key), maxObject)])), Code: true}
}

func changesCell(ctx context.Context, e Entry, brief bool) web.Cell {
	if e.Truncated {
		return web.Link(web.T(ctx, "Many values: open the entry"), web.Path(listPath, e.ID))
	}
	return web.Text(summary(e, brief))
}

// objectPage returns the console's page of an entry's object, if there is one that the user may open.
func objectPage(r *console.Request, e Entry) string {
	kind, id, _ := strings.Cut(e.objectName(), "/")
	switch {
	case e.User != "" && r.CanOpen("/console/users/{login}/details"):
		return web.Path("/console/users", e.User, "details")
	case kind == "customer" && r.CanOpen("/console/customers/{id}"):
		return web.Path("/console/customers", id)
	}
	return ""
}

func (s *service) entryPage(r *console.Request) error {
	var e Entry
	if err := r.Get(web.Path("/v1/audit", r.Param("id")), &e); err != nil {
		return err
	}
	return r.Render(web.T(r, "Audit log"), entryView(e, s.actionCell(r, e).Text, objectPage(r, e), fields(e.Before, e.After)))
}

func fieldColumns(ctx context.Context, all []field) []web.Column[field] {
	compared := slices.ContainsFunc(all, func(f field) bool { return f.before != "" })
	after := web.T(ctx, "Value")
	if compared {
		after = web.T(ctx, "After")
	}
	return []web.Column[field]{
		{Title: web.T(ctx, "Field"), Cell: func(f field) web.Cell { return web.ID(f.name) }},
		{Title: web.T(ctx, "Before"), Cell: func(f field) web.Cell { return web.Text(f.before) }, Hide: !compared},
		{Title: after, Cell: func(f field) web.Cell { return web.Text(f.after) }},
		{Title: web.T(ctx, "Status"), Hide: !compared, Cell: func(f field) web.Cell {
			if f.changed() {
				return web.Tag(web.Info, web.T(ctx, "Changed"))
			}
			return web.Cell{}
		}},
	}
}
