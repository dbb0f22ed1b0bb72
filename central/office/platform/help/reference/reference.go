// Package reference serves the API's reference pages at /docs. They are drawn from the OpenAPI
// document, and need no sign-in because they hold no data.
package reference

import (
	"cmp"
	"log/slog"
	"net/http"
	"slices"
	"sync"

	"meridian/internal/web"
)

// Base is the path of the pages.
const Base = "/docs"

const textContext = web.Context("reference")

// Handler serves Base and the paths below it. openAPI is called once, on the first request.
func Handler(openAPI func() ([]byte, error), log *slog.Logger) http.Handler {
	load := sync.OnceValues(func() (*document, error) {
		text, err := openAPI()
		if err != nil {
			return nil, err
		}
		return parse(text)
	})
	page := func(w http.ResponseWriter, r *http.Request) {
		doc, err := load()
		if err == nil {
			err = render(w, r, doc)
		}
		if err != nil {
			log.ErrorContext(r.Context(), "the API reference failed", slog.Any("error", err))
			http.Error(w, http.StatusText(http.StatusInternalServerError), http.StatusInternalServerError)
		}
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+Base+"/{$}", page)
	mux.HandleFunc("GET "+Base+"/{id}", page)
	return web.Site{Base: Base, Context: textContext}.Handler(mux)
}

func render(w http.ResponseWriter, r *http.Request, doc *document) error {
	ctx, id, tag, search := r.Context(), r.PathValue("id"), r.URL.Query().Get("tag"), r.URL.Query().Get("q")
	frame := web.Frame{Title: web.T(ctx, "API reference"), Search: web.Search{Action: Base + "/", Placeholder: web.T(ctx, "Search routes")}}
	status, content := http.StatusOK, indexPage(doc, tag, search)
	if i := slices.IndexFunc(doc.operations, func(o operation) bool { return o.ID == id }); i >= 0 {
		o := doc.operations[i]
		frame.Title, tag, content = o.Summary, o.tag(), operationPage(doc, o)
	} else if id != "" {
		status = http.StatusNotFound
	}
	links := []web.NavLink{{Label: web.T(ctx, "All routes"), Href: Base + "/", Current: cmp.Or(tag, search) == ""}}
	for _, t := range doc.tags() {
		links = append(links, web.NavLink{Label: t, Href: web.URL(Base+"/", "tag", t), Current: t == tag})
	}
	frame.Nav = []web.NavGroup{{Links: links}}
	return web.Render(w, r, status, web.Layout(frame, content))
}
