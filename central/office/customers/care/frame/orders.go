package frame

import (
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// RunningOrders links the customer's unfinished sales orders, so that a clerk resumes one instead of starting another.
// Scheduled orders need no work, and have a card of their own.
func RunningOrders(r *console.Request, customer string) templ.Component {
	if !r.Can(access.SalesRead) {
		return nil
	}
	var running api.List[struct {
		ID        string `json:"id"`
		Number    int64  `json:"number"`
		Scheduled string `json:"scheduled_at"`
	}]
	if err := r.Get(web.URL("/v1/sales-orders", "customer", customer, "queue", "running", "limit", strconv.Itoa(maxNotices)), &running); err != nil {
		return web.Notice(web.Warn, "", r.Explain(err))
	}
	var out []templ.Component
	for _, o := range running.Items {
		if o.Scheduled != "" {
			continue
		}
		out = append(out, web.Notice(web.Info, "", web.T(r, "Order {number} is in progress.", strconv.FormatInt(o.Number, 10)),
			web.Action{Label: web.T(r, "Open the order"), Href: web.Path("/console/sales-orders", o.ID)}))
	}
	return web.Group(out...)
}
