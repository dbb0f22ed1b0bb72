package console

import (
	"context"
	"net/url"

	"meridian/internal/web"
)

// maxCounted bounds the rows that are read to count a list.
const maxCounted = 1000

// serveCount responds with the count of a list of several pages. The browser asks for it after the page has loaded.
func (l list) serveCount(r *Request, query url.Values) error {
	if l.count == nil {
		l.count = l.countRows
	}
	n, more, err := l.count(query)
	if err != nil {
		return err
	}
	return r.Fragment(countView(countText(r, n, more), ""))
}

func (l list) countRows(query url.Values) (n int, more bool, _ error) {
	for after := ""; ; {
		page, err := l.fetch(query, after, exportBatch, false)
		n, after = n+page.Rows, page.next
		if err != nil || after == "" || page.Rows == 0 || n >= maxCounted {
			return n, after != "", err
		}
	}
}

func countText(ctx context.Context, n int, more bool) string {
	switch {
	case n == 0:
		return ""
	case more:
		return web.T(ctx, "In the list: more than {count}", web.Number(ctx, n))
	}
	return web.T(ctx, "In the list: {count}", web.Number(ctx, n))
}
