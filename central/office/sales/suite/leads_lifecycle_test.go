package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/care"
	"meridian/central/office/sales/leads"
	"meridian/central/office/testkit"
)

// leadNames lists leads one to a page.
func leadNames(c *testkit.Client, query string) string {
	var found []string
	for after := ""; ; {
		var page api.List[leads.Lead]
		c.Get("/v1/leads?limit=1&after="+after+"&"+query, &page)
		for _, l := range page.Items {
			found = append(found, l.Name)
		}
		if after = page.Next; after == "" {
			return strings.Join(found, ", ")
		}
	}
}

func TestFromTheFormToTheCustomer(t *testing.T) {
	w := startLeads(t)
	good := []string{
		"name", "Zoë Quill", "phone", "+44 7700 900123", "email", "quill@example.org", "address", "1 Heron Lane",
		"comment", "after six please", "ref", "shop", "consent", "true", "_key", "k",
	}
	w.apply(http.StatusNotFound, good...)
	w.openForm()
	for field, value := range map[string]string{
		"name": "a\x00", "phone": "12", "email": "x", "address": "\xff", "comment": strings.Repeat("я", 2001),
		"ref": "no\x00ne", "consent": "",
	} {
		w.Contains(w.apply(http.StatusUnprocessableEntity, append([]string{field, value}, good...)...), `id="field-`+field+`-help"><p class="error"`)
	}
	for range 2 {
		w.Contains(w.apply(http.StatusOK, good...), "Thank you")
	}
	for _, query := range []string{"", "q=qui+zoe", "q=07700900123", "state=due&owner=-&code=shop"} {
		w.Equal(query, leadNames(w.Client, query), "Zoë Quill")
	}
	id, agent, service := w.query(`SELECT id FROM leads`), w.User("omar", access.Agent), w.Server.Office().Leads
	route := "/v1/leads/" + id
	agent.Post(route+"/notes", body{"text": "wants fast fibre", "next_call": "2041-01-12T10:00:00Z"}, nil)
	w.Equal("due or unlike", leadNames(w.Client, "state=due")+leadNames(w.Client, "q=uill"), "")
	var d leads.Details
	agent.Get(route, &d)
	w.Equal("the lead", fmt.Sprint(d.Contact, d.State, d.Owner, d.Dealer, d.ConsentAt != nil),
		"{Zoë Quill +447•••••••23 q•••@example.org •••}contactedomarCorner Shoptrue")
	w.Contains(agent.Do(http.MethodGet, route+"/contact", "", nil).Body, "+447700900123")
	agent.Post(route, body{"address": "2 Heron Lane"}, nil)

	w.account("zoe", "EUR")
	w.Tx(func(ctx context.Context, tx store.Tx) error {
		a, err := service.StartOrder(ctx, tx, agent.Principal, id, "first")
		if err != nil {
			return err
		}
		w.Equal("the applicant", a.Address+" "+a.Code, "2 Heron Lane SHOP")
		if _, err := service.StartOrder(ctx, tx, agent.Principal, id, "second"); !fault.Is(err, fault.Conflict) {
			return fmt.Errorf("a second order: %w", err)
		}
		return service.OrderCancelled(ctx, tx, id)
	})
	w.Equal("after a cancelled order", leadNames(w.Client, "state=due"), "Zoë Quill")
	for range 2 {
		w.Tx(func(ctx context.Context, tx store.Tx) error { return service.Win(ctx, tx, id, "zoe") })
	}
	var notes api.List[care.HistoryEntry]
	w.Get("/v1/customers/zoe/history?topic=notes", &notes)
	if n := notes.Items; len(n) != 2 || n[0].Actor+n[0].Text != "omarwants fast fibre" || n[1].Actor+n[1].Text != "after six please" {
		t.Errorf("the customer's notes: %+v", n)
	}
	stored := w.Do(http.MethodGet, "/v1/audit", "", nil).Body + w.query(`SELECT data FROM events`) +
		w.query(`SELECT body FROM idempotency UNION ALL SELECT sealed FROM leads UNION ALL SELECT sealed FROM lead_history`)
	w.Contains(stored, route+"/contact")
	for _, secret := range []string{"Zoë Quill", "447700900123", "quill@example", "Heron Lane", "after six", "fast fibre"} {
		w.Equal(secret+" is stored in clear", strings.Contains(stored, secret), false)
	}
	w.Contains(w.Do(http.MethodGet, "/v1/customers/zoe/export", "", nil).Body, "2 Heron Lane")
	w.Post("/v1/customers/zoe/erase", `{}`, nil)
	w.Equal("after erasure", w.query(`SELECT id FROM leads UNION ALL SELECT lead_id FROM lead_history`), "")

	erasureAfterCancelledOrders(w)

	good = good[:len(good)-2]
	for range 9 {
		w.apply(http.StatusOK, good...)
	}
	w.Contains(w.apply(http.StatusTooManyRequests, good...), "too many requests", "1 Heron Lane")
	w.SetClock(morningOf(time.January, 11))
	w.apply(http.StatusOK, good...)
}

func erasureAfterCancelledOrders(w *leadsWorld) {
	w.account("max", "EUR")
	w.account("eve", "EUR")
	var lead, order struct{ ID string }
	for _, name := range []string{"Gave Up", "Taken Over"} {
		w.Post("/v1/leads", body{"name": name, "phone": "5550100", "region": "north"}, &lead)
		w.Post("/v1/sales-orders", body{"process": "new_connection", "lead": lead.ID, "customer": "max", "phone": "5550100",
			"address": body{"street": "3 Heron Lane", "city": "Leeds"}}, &order)
		w.Post("/v1/sales-orders/"+order.ID+"/cancel", body{"reason": "too slow"}, nil)
	}
	w.Post("/v1/leads/"+lead.ID+"/win", body{"customer": "eve"}, nil)
	w.Contains(w.Do(http.MethodGet, "/v1/customers/max/export", "", nil).Body, "Gave Up")
	w.Post("/v1/customers/max/erase", `{}`, nil)
	w.Equal("leads of cancelled orders after erasure", leadNames(w.Client, ""), "Taken Over")
}

func TestRegionsAndRetention(t *testing.T) {
	w := startLeads(t)
	w.openForm()
	north, south := w.User("nina", access.Agent, "north"), w.User("sam", access.Agent, "south")
	routes := map[string]string{}
	for _, name := range []string{"idle", "lost", "planned", "won", "deleted"} {
		var l leads.Lead
		north.Post("/v1/leads", body{"name": name, "phone": "5550100", "source": "call"}, &l)
		routes[name] = "/v1/leads/" + l.ID
	}
	w.Equal("the longest waiting first", leadNames(north.Client, "state=due&owner=nina"), "idle, lost, planned, won, deleted")
	w.Equal("another region's leads", leadNames(south.Client, ""), "")
	south.Refused(http.StatusForbidden, http.MethodGet, routes["idle"], nil)
	south.Refused(http.StatusForbidden, http.MethodGet, routes["idle"]+"/contact", nil)
	south.Refused(http.StatusForbidden, http.MethodPost, routes["idle"]+"/notes", `{"text":"x"}`)
	w.refuses(http.StatusBadRequest, "owner", routes["idle"], `{"owner":"sam"}`)
	w.Post(routes["idle"], `{"owner":"sam","region":"south"}`, nil)
	var moved, stayed leads.Details
	south.Get(routes["idle"], &moved)
	north.Get(routes["lost"], &stayed)
	w.Equal("leads with the same phone", fmt.Sprint(len(moved.SamePhone), len(stayed.SamePhone)), "0 3")

	w.Post(routes["lost"]+"/lose", `{"reason":"price"}`, nil)
	w.refuses(http.StatusConflict, "lead", routes["lost"]+"/notes", `{"text":"x"}`)
	w.refuses(http.StatusBadRequest, "next_call", routes["planned"]+"/notes", `{"text":"x","next_call":"2043-03-01T10:00:00Z"}`)
	w.Post(routes["planned"]+"/notes", `{"text":"moves in March","next_call":"2041-03-01T10:00:00Z"}`, nil)
	w.refuses(http.StatusNotFound, "customer", routes["won"]+"/win", `{"customer":"ann"}`)
	w.account("ann", "EUR")
	w.Post(routes["won"]+"/win", `{"customer":"ann"}`, nil)
	w.Post(routes["deleted"]+"/delete", `{}`, nil)
	w.SetClock(morningOf(time.January, 20))
	w.Post("/v1/leads", body{"name": "recent", "email": "r@example.org"}, nil)
	w.Equal("before", leadNames(w.Client, ""), "recent, won, planned, lost, idle")
	w.SetClock(morningOf(time.February, 10))
	w.Await("old leads are deleted", func() bool { return leadNames(w.Client, "") == "recent, won, planned" })
}
