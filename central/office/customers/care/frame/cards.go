package frame

import (
	"context"

	"github.com/a-h/templ"

	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// Card is a part of the customer's overview, above the services. A feature adds its own with console.Extend, and
// translates with ctx. It returns nil if it has nothing to show.
type Card func(ctx context.Context, r *console.Request, o *status.Overview) templ.Component

// Cards renders the cards of other features.
func Cards(r *console.Request, o *status.Overview) templ.Component {
	var out []templ.Component
	for _, e := range console.Extensions[Card](r) {
		out = append(out, e.Part(e.Words(r), r, o))
	}
	return web.Group(out...)
}

// Alert is a notice at the top of every tab, such as a known outage. It is added and translated like a Card.
type Alert func(ctx context.Context, r *console.Request, o *status.Overview) templ.Component

// Figure is a tile beside the balance. It is added and translated like a Card, and is hidden if it has nothing to show.
type Figure func(ctx context.Context, r *console.Request, o *status.Overview) web.Tile

// Forecast corrects the next fees of services for what a feature has scheduled. It is added with console.Extend.
type Forecast func(r *console.Request, customer string, services []status.Service) []status.Service
