package invoices

import (
	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// AfterWriteOff says that an account's suspended service stays off after a write-off. next is the page that ends it, or
// empty if there is none for this user.
func AfterWriteOff(r *console.Request, customer, account string) (notice templ.Component, next string) {
	var list struct{ Items []struct{ ID, State string } }
	if r.Get(web.URL("/v1/subscriptions", "account", account), &list) != nil {
		return web.Group(), ""
	}
	for _, s := range list.Items {
		if s.State != "suspended" && s.State != "unpaid" {
			continue
		}
		text := web.T(r, "The suspended service stays off until the customer pays something.")
		if r.Can(access.ServicesWrite) {
			text += " " + web.T(r, "On the next page you can terminate it.")
			next = web.URL(web.Path("/console/customers", customer, "terminate"), "service", s.ID)
		}
		return web.Notice(web.Info, "", text), next
	}
	return web.Group(), ""
}
