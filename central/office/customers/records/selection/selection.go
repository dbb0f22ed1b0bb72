// Package selection lets the user tick the rows of a list, for a feature that acts on many.
package selection

import (
	"context"
	"net/url"

	"github.com/a-h/templ"

	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// FormID is the id of the form that gets the ticked rows, as its field ids.
const FormID = "selection"

// Bar is the extension (console.Extend) that renders that form. list names a route under /v1, and filter is its query.
// It returns nil for a user who can do nothing with a selection.
type Bar func(ctx context.Context, r *console.Request, list string, filter url.Values) templ.Component

// Checkbox ticks one row. Its label is for screen readers.
func Checkbox(id, label string) web.Cell { return web.Custom(checkbox(id, label)) }
