package portal

import (
	"context"
	"io"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/internal/web"
)

// preferring makes one feature's translations come first.
func preferring(ctx context.Context, texts web.Context) context.Context {
	l := web.LocaleOf(ctx)
	l.Context = texts
	return web.WithLocale(ctx, l)
}

// sections builds the parts that are switched on. One that fails shows its error, and leaves the others alone.
func (r *Request) sections(all []section) templ.Component {
	var parts []templ.Component
	for _, s := range all {
		if !r.On(s.capability) {
			continue
		}
		own := *r
		own.Context = preferring(r.Context, s.texts)
		if part, err := s.part(&own); err != nil {
			parts = append(parts, web.Notice(web.Bad, "", r.Explain(err)))
		} else if part != nil {
			parts = append(parts, templ.ComponentFunc(func(ctx context.Context, w io.Writer) error { return part.Render(preferring(ctx, s.texts), w) }))
		}
	}
	return web.Group(parts...)
}

// entries returns the translated entries of the bar, or those of the page More.
func (r *Request) entries(inBar bool) (out []Entry) {
	for _, e := range r.portal.entries {
		if r.On(e.Capability) && (e.Icon != "") == inBar {
			e.Label = web.T(preferring(r, e.texts), e.Label)
			out = append(out, e)
		}
	}
	return out
}

// current reports whether the page belongs to an entry of the bar.
func (r *Request) current(e Entry) bool {
	under := func(e Entry) bool { return r.HTTP.URL.Path == e.Path || strings.HasPrefix(r.HTTP.URL.Path, e.Path+"/") }
	return under(e) || e.Path == morePath && !slices.ContainsFunc(r.entries(true), under) && slices.ContainsFunc(r.entries(false), under)
}

func (r *Request) bodyClass() string {
	if r.member {
		return "portal member"
	}
	return "portal guest"
}

// Item is a row of a List.
type Item struct {
	Title, Note, Value, Href string
	Tag                      web.Cell
}

func homePage(r *Request) error {
	return r.Render(web.T(r, "Home"), web.Header(web.Head{Title: r.Name}), r.sections(r.portal.home))
}

func morePage(r *Request) error {
	var groups [][]Item
	entries := r.entries(false)
	for i, e := range entries {
		if i == 0 || e.Order/100 != entries[i-1].Order/100 {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], Item{Title: e.Label, Href: e.Path})
	}
	return r.Render(web.T(r, "More"), moreView(r.Name, groups))
}
