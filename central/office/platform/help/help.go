// Package help serves the manual at /help, and links each page of the console to its section.
// The manual holds no data of the installation, so it needs no sign-in.
package help

import (
	"cmp"
	"context"
	"embed"
	"io/fs"
	"log/slog"
	"net/http"
	"strings"
	"sync"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
	"meridian/internal/web/lang"
)

// Base is the path of the manual.
const Base = "/help"

const (
	searchPath = Base + "/search"
	stylePath  = Base + "/help.css"
	imagePath  = Base + "/images/"

	imageFolder = "docs/images"
)

const textContext = web.Context("help")

//go:embed help.css
var style embed.FS

// Link adds the link to the manual to the top bar of every page of the console.
func Link(c *console.Console) {
	c.Pages(textContext).Status(access.SignedIn, func(r *console.Request) []web.Cell {
		return []web.Cell{web.Link(web.T(r, "Manual"), cmp.Or(Section(r.HTTP.URL.Path), Base+"/"))}
	})
}

// Handler serves the paths below Base. files has the repository's layout, and is read on the first request.
func Handler(files fs.FS, log *slog.Logger) http.Handler {
	load := sync.OnceValues(func() (*manual, error) { return read(files) })
	serve := func(show func(*manual, http.ResponseWriter, *http.Request) error) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			m, err := load()
			if err == nil {
				err = show(m, w, r)
			}
			if err != nil {
				log.ErrorContext(r.Context(), "the manual failed", slog.Any("error", err))
				http.Error(w, http.StatusText(http.StatusInternalServerError), http.StatusInternalServerError)
			}
		}
	}
	mux := http.NewServeMux()
	mux.Handle("GET "+Base+"/", serve((*manual).showPage))
	mux.Handle("GET "+searchPath, serve((*manual).showSearch))
	mux.Handle("GET "+stylePath, http.StripPrefix(Base, http.FileServerFS(style)))
	mux.HandleFunc("GET "+imagePath+"{name}", func(w http.ResponseWriter, r *http.Request) {
		http.ServeFileFS(w, r, files, imageFolder+"/"+r.PathValue("name")) //nolint:gosec // files has only the manual
	})
	return web.Site{Base: Base, Context: textContext}.Handler(mux)
}

func (m *manual) showPage(w http.ResponseWriter, r *http.Request) error {
	if p := m.byAddress[r.URL.Path]; p != nil {
		return web.Render(w, r, http.StatusOK, web.Layout(m.frame(r, p.title, p), article(p)))
	}
	// A part without its final slash, or a path as messages name it: docs/admin/keys.md.
	for _, address := range []string{r.URL.Path + "/", addressOf(strings.TrimPrefix(r.URL.Path, Base+"/"))} {
		if p := m.byAddress[address]; p != nil {
			http.Redirect(w, r, p.address, http.StatusFound)
			return nil
		}
	}
	title := web.T(r.Context(), "The manual has no such page")
	return web.Render(w, r, http.StatusNotFound, web.Layout(m.frame(r, title, nil), missing(title)))
}

const (
	maxSuggestions = 8
	maxResults     = 20
)

func (m *manual) showSearch(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query().Get("q")
	if r.URL.Query().Has("suggest") {
		var cells []web.Cell
		for _, hit := range m.search(query, maxSuggestions) {
			cells = append(cells, web.Link(hit.heading, hit.address).WithNote(hit.place()))
		}
		return web.Render(w, r, http.StatusOK, web.Suggestions(cells))
	}
	title := web.T(r.Context(), "Search the manual")
	return web.Render(w, r, http.StatusOK, web.Layout(m.frame(r, title, nil), results(title, m.search(query, maxResults))))
}

// parts are the folders of docs, in the order of the navigation.
var parts = []struct{ folder, label string }{
	{"start", web.Mark("First steps")}, {"office", web.Mark("Office work")}, {"network", web.Mark("Network")},
	{"analysis", web.Mark("Analysis")}, {"admin", web.Mark("Administration")}, {"reference", web.Mark("Reference material")},
	{"development", web.Mark("Development")},
}

// frame lists the parts, and the pages of the part that is being read. current may be nil.
func (m *manual) frame(r *http.Request, title string, current *page) web.Frame {
	ctx, here := r.Context(), r.URL.Path
	top := web.NavGroup{Title: web.T(ctx, "Manual"), Links: []web.NavLink{{Label: web.T(ctx, "Contents"), Href: Base + "/", Current: here == Base+"/"}}}
	var pages web.NavGroup
	for _, part := range parts {
		address := Base + "/" + part.folder + "/"
		top.Links = append(top.Links, web.NavLink{Label: web.T(ctx, part.label), Href: address, Current: here == address})
		if index := m.byAddress[address]; index != nil && current != nil && strings.HasPrefix(current.address, address) {
			pages.Title = web.T(ctx, part.label)
			for _, p := range m.listedIn(index) {
				pages.Links = append(pages.Links, web.NavLink{Label: p.title, Href: p.address, Current: p == current})
			}
		}
	}
	back := web.NavGroup{Links: []web.NavLink{{Label: web.T(ctx, "Open the console"), Href: console.HomePath}}}
	return web.Frame{Title: title, Nav: []web.NavGroup{back, top, pages},
		Search: web.Search{Action: searchPath, Suggest: true, Placeholder: web.T(ctx, "Search the manual")}}
}

// translatedTasks links to the page of common tasks, which each built-in language has.
func translatedTasks(ctx context.Context) web.Action {
	code := lang.BuiltInOrEnglish(web.LocaleOf(ctx).Language)
	return web.Action{
		Label: web.T(ctx, "Common tasks in your language"), Href: Base + "/office/tasks." + code,
		Hide: code == lang.English,
	}
}
