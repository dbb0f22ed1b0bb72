package console

import (
	"cmp"
	"context"

	"github.com/a-h/templ"

	"meridian/internal/web"
)

// Extension is a part that one feature adds to the page of another, such as a tab of the customer page.
// The page's package declares the type T, so it never imports the features that extend it.
type Extension[T any] struct {
	Part  T
	texts web.Context
}

// Extend adds a part to the page that asks for the Extensions of its type.
func Extend[T any](p Pages, part T) {
	p.console.extensions = append(p.console.extensions, Extension[T]{part, p.texts})
}

// Extensions returns the parts of a type, in the order in which they were added.
func Extensions[T any](r *Request) (out []Extension[T]) {
	for _, e := range r.console.extensions {
		if e, ok := e.(Extension[T]); ok {
			out = append(out, e)
		}
	}
	return out
}

// Words returns a context for web.T that prefers the translations of the feature that added the part.
func (e Extension[T]) Words(ctx context.Context) context.Context {
	l := web.LocaleOf(ctx)
	l.Context = e.texts
	return web.WithLocale(ctx, l)
}

// Finder is the extension of the search box. It finds objects other than customers.
type Finder struct {
	Find func(r *Request, text string) []web.Cell // a few links
	List func(text string) string                 // the address of all matches
}

// Announcer is the extension of every page. Its notice, if any, stands above the content. While it returns a reason
// for being read-only, forms are refused with that text.
type Announcer func(ctx context.Context, r *Request) (notice templ.Component, readOnly string)

func (r *Request) announcements() (notices []templ.Component, readOnly string) {
	for _, e := range Extensions[Announcer](r) {
		notice, reason := e.Part(e.Words(r), r)
		notices, readOnly = append(notices, notice), cmp.Or(readOnly, reason)
	}
	return notices, readOnly
}
