package records

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/feed"
)

const (
	listedPlans = 2
	maxAsked    = 2000 // subscriptions of one page whose sessions are asked for
	askTimeout  = time.Second
)

// serviceSummary covers the running services of a customer and of the units below it.
type serviceSummary struct {
	Count   int      `json:"count"`
	Plans   []string `doc:"Their names, for one or two services." json:"plans,omitempty"`
	Regions []string `json:"regions,omitempty"`
	States  []string `json:"states,omitempty"`
	Online  *int     `doc:"How many have an open session. Absent if a region has not responded." json:"online,omitempty"`

	lines []serviceLine
}

type serviceLine struct{ ID, Customer, Home, Offering, State string }

// addServices reads the services of a page's customers.
func (s *Service) addServices(ctx context.Context, tx store.Tx, user access.Principal, page []Summary) error {
	owners := map[string][]*serviceSummary{}
	for i := range page {
		c := &page[i]
		c.Services = &serviceSummary{}
		units := []string{c.ID}
		if c.Kind == "company" {
			var err error
			if units, _, err = subtree(ctx, tx, c.ID); err != nil {
				return err
			}
		}
		for _, id := range units {
			owners[id] = append(owners[id], c.Services)
		}
	}
	q := among(user, "a.customer", slices.Collect(maps.Keys(owners)))
	q.inRegions("s.home")
	lines, err := db.Rows[serviceLine](ctx, tx, "read services", `
		SELECT s.id, a.customer, s.home, s.offering, `+stateSQL+` AS state
		FROM published.accounts AS a JOIN published.subscriptions AS s ON s.account = a.id
		WHERE NOT s.terminated AND `+q.SQL()+` ORDER BY s.created_at, s.id`, q.Args...)
	if err != nil {
		return err
	}
	plans, err := s.env.DB.Catalog(tx).Latest(ctx, db.Column(lines, func(l serviceLine) string { return l.Offering }))
	names := map[string]string{}
	for i := range plans {
		o := &plans[i].Offering
		names[o.ID] = naming.Of(ctx, o.Name, o.Names)
	}
	for _, l := range lines {
		for _, x := range owners[l.Customer] {
			x.add(l, cmp.Or(names[l.Offering], l.Offering))
		}
	}
	return err
}

func (x *serviceSummary) add(l serviceLine, plan string) {
	x.Count++
	x.lines, x.Plans = append(x.lines, l), append(x.Plans, plan)
	x.Regions, x.States = addSorted(x.Regions, l.Home), addSorted(x.States, l.State)
	if x.Count > listedPlans {
		x.Plans = nil
	}
}

// listWithSessions asks each region once, after the list's transaction has ended.
func (s *Service) listWithSessions(ctx context.Context, c *api.Call, in customerFilter) (Page, error) {
	page, err := readtx.Wrap(s.env.DB, "customers.list_customers", s.listCustomers)(ctx, c, in)
	if err != nil || !in.Services {
		return page, err
	}
	byRegion, asked := map[string][]string{}, 0
	for i := range page.Items {
		if x := page.Items[i].Services; asked+x.Count <= maxAsked {
			asked += x.Count
			for _, l := range x.lines {
				byRegion[l.Home] = append(byRegion[l.Home], l.ID)
			}
		}
	}
	online := s.askOnline(ctx, c.User, byRegion)
	for i := range page.Items {
		page.Items[i].Services.countOnline(online)
	}
	return page, nil
}

func (x *serviceSummary) countOnline(online map[string]bool) {
	n := 0
	for _, l := range x.lines {
		is, known := online[l.ID]
		if !known {
			return
		}
		if is {
			n++
		}
	}
	x.Online = &n
}

// askOnline leaves out the subscriptions of a region that does not respond in time.
func (s *Service) askOnline(ctx context.Context, user access.Principal, byRegion map[string][]string) map[string]bool {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	var mu sync.Mutex
	var wg sync.WaitGroup
	online := map[string]bool{}
	var regions api.List[struct{ Name, State string }]
	if _, err := s.env.API.Do(ctx, user, api.Local{Method: http.MethodGet, Target: "/v1/network/regions"},
		&regions); err != nil {
		return online
	}
	for _, region := range regions.Items {
		ids := byRegion[region.Name]
		if len(ids) == 0 || region.State != "online" {
			continue
		}
		wg.Go(func() {
			subject, _ := json.Marshal(ids) // strings always encode
			body, err := s.env.Core.Regions.Ask(ctx, region.Name, feed.QueryOnline, string(subject))
			var found []string
			if err != nil || json.Unmarshal(body, &found) != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			for _, id := range ids {
				online[id] = slices.Contains(found, id)
			}
		})
	}
	wg.Wait()
	return online
}
