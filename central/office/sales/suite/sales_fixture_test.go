package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/sales/changes"
	"meridian/central/office/testkit"
)

const ordersRoute = "/v1/sales-orders"

// The price of this plan does not depend on the day of the month.
const northern = `
id: northern
name: Northern
currency: EUR
service: internet
eligibility: {regions: [north], channels: [office, self-care]}
recurring: [{name: fee, price: 10.00, every: 30 days}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
`

// shop is a centre whose regions have no nodes, and a client of one of its users.
type shop struct {
	*testkit.World
	centre *testkit.Centre // calls the API as admin
	clock  *testkit.World  // the world that started the centre, and can move its clock
	agent  testkit.User
	people *atomic.Int64
}

func openShop(t *testing.T) shop {
	c := testkit.Start(t, func(cfg *central.Config) {
		cfg.Outside.PrivateTargets, cfg.Outside.PublicURL = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}, "https://isp.example"
	})
	c.Post("/v1/offerings", northern, nil)
	c.Post("/v1/entities/default", body{"name": "Test Telecom"}, nil)
	c.Post("/v1/equipment", body{"model": "Router", "deposit": "30.00", "serials": []string{"SN1", "SN2", "SN3"}}, nil)
	s := shop{World: c, centre: c.Centre, clock: c, agent: c.User("ann", access.Agent), people: &atomic.Int64{}}
	return s.as(s.agent.Token)
}

func (s shop) as(token string) shop {
	s.World = visit(s.T, s.centre, token)
	return s
}

func (s shop) admin() shop { return s.as(testkit.AdminToken) }

func (s shop) run(t *testing.T, name string, test func(shop)) {
	t.Run(name, func(t *testing.T) {
		s.World = visit(t, s.centre, s.agent.Token)
		test(s)
	})
}

func (s shop) refuses(status int, field, path string, in any) {
	s.T.Helper()
	got := s.Refused(status, http.MethodPost, path, in)
	s.Equal(got.Message, got.Field, field)
}

func address() body { return body{"street": "14 Heron Lane", "city": "Kiel"} }

// application is that of a person whom the centre does not know.
func (s shop) application() body {
	n := s.people.Add(1)
	return body{
		"process": "new_connection", "name": fmt.Sprint("Imogen Thackeray", n),
		"phone": fmt.Sprint("+4477009001", 10+n), "region": "north", "address": address(),
	}
}

// start returns the new order's path.
func (s shop) start(in body) string {
	s.T.Helper()
	var o changes.Order
	s.Post(ordersRoute, in, &o)
	return ordersRoute + "/" + o.ID
}

func (s shop) order(path string) (o changes.Detail) {
	s.T.Helper()
	s.Get(path, &o)
	return o
}

func (s shop) page(path string) string {
	return s.centre.Page(s.agent, strings.Replace(path, "/v1/", "/console/", 1)).Text()
}

// reach passes steps with valid data until the order is at a step.
func (s shop) reach(path string, step changes.Step) {
	s.T.Helper()
	for o := s.order(path); o.Step != step; o = s.order(path) {
		in := map[changes.Step]any{
			changes.Identity:     body{"document": body{"number": fmt.Sprint("DOC-0000", o.Number)}, "verified": true},
			changes.Offer:        body{"offering": "northern"},
			changes.Contract:     body{"signed": o.Contract != ""},
			changes.Installation: body{"appointment": time.Now(), "installer": "ann", "completed": true},
			changes.Provisioning: body{"login": fmt.Sprint("line", o.Number)},
		}[o.Step]
		s.Post(path+"/"+string(o.Step), in, nil)
	}
}

func (s shop) customer(id string) (c records.Customer) {
	s.Get("/v1/customers/"+id, &c)
	return c
}

func (s shop) queued(query, path string) bool {
	var list api.List[changes.Item]
	s.Get(ordersRoute+"?"+query, &list)
	for _, o := range list.Items {
		if ordersRoute+"/"+o.ID == path {
			return true
		}
	}
	return false
}

// answer gives north's result for a subscription's open commands.
func (s shop) answer(subscription, status, detail string) {
	env := s.centre.Env
	s.Tx(func(ctx context.Context, tx store.Tx) error {
		list, err := env.DB.Orders(tx).OpenOf(ctx, []string{subscription})
		if err == nil {
			_, err = env.Core.Orders.Answered(ctx, tx, "north", 1, db.Column(list, func(o orders.Order) orders.Answer {
				return orders.Answer{Order: o.ID, Status: status, Detail: detail, At: env.Now().UnixMicro()}
			}))
		}
		return err
	})
}

// await has the regions say that they serve the order's subscription, until the order stops waiting.
func (s shop) await(path string) (o changes.Detail) {
	s.T.Helper()
	s.Await("the order stops waiting", func() bool {
		o = s.order(path)
		s.Exec(`UPDATE region_queries SET answer = $2 WHERE subject = $1 AND answer IS NULL`, o.Subscription, []byte("{}"))
		return o.State != changes.Waiting
	})
	return o
}
