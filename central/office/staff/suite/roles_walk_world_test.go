package suite_test

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/storetest"
	"meridian/central/office/testkit"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/replication/link"
)

// Markers. Everything of the region south has "south" in it, every personal value matches personal,
// and every amount of a customer matches amounts.
var (
	southern = regexp.MustCompile(`[Ss]outh|\bSOUTH\b`) // not inside a form's random key, which is in capitals
	personal = regexp.MustCompile(`[Qq]uill|\bQUILL\b|(?i)100\.64\.77\.|2001:db8:77|7700 ?900123|aa.?bb.?cc.?77`)
	amounts  = regexp.MustCompile(`(^|[^\w:.-])-?(7,?7\d\d\.\d\d|77\d\d[1-9]\d0000\b|12\.34\b)`)
)

// site is the objects of one region.
type site struct {
	region   string
	ids      map[api.Kind]string
	proposal string
	user     string // a login
}

// furnish gives a region a customer with money, usage, an order, a NAS, a cashier and a proposal.
func furnish(t *testing.T, c *testkit.World, region string) site {
	t.Helper()
	s := site{region: region, user: "staff-" + region, ids: map[api.Kind]string{
		api.RegionRef: region, api.CustomerRef: "c-" + region, api.AccountRef: "a-" + region, api.SubscriptionRef: "s-" + region,
		api.OrderRef: "o-" + region, api.NASRef: "nas-" + region, api.EntryRef: "entry/" + region + "/1/3",
	}}
	send := func(path, body string, out any) { c.Post(path, strings.ReplaceAll(body, "REGION", region), out) }
	send("/v1/customers",
		`{"id":"c-REGION","kind":"individual","name":"Zebulon Quill REGION","phones":["+447700900123"],"emails":["quill@REGION.example"]}`, nil)
	send("/v1/accounts", `{"id":"a-REGION","customer":"c-REGION"}`, nil)
	send("/v1/subscriptions", `{"id":"s-REGION","account":"a-REGION","home":"REGION","login":"quill-REGION",`+
		`"password":"secret","offering":"metered","address":"100.64.77.31"}`, nil)
	var paid struct{ ID string }
	send("/v1/deposits", `{"account":"a-REGION","amount":"7731.57","method":"bank","reference":"from Quill REGION"}`, &paid)
	s.ids[api.PaymentRef] = paid.ID
	send("/v1/orders", `{"id":"o-REGION","subscription":"s-REGION","action":"debit","amount":"12.34","reason":"Mr Quill broke a router"}`, nil)
	send("/v1/nas", `{"id":"nas-REGION","region":"REGION","address":"192.0.2.1","vendor":"mikrotik","secret":"a-long-enough-nas-secret"}`, nil)
	s.proposal = held(t, c.User(s.user, access.Cashier, region), `{"account":"a-`+region+`","amount":"7777.77","method":"cash","reference":"Quill"}`)

	now := time.Now()
	usage, charge := storetest.Usage(region, 5000), storetest.Charge(region, 12_340_000)
	usage.Usage.FramedIP, usage.Usage.CallingStation, usage.Usage.CalledStation = "100.64.77.31", "AA:BB:CC:77:00:01", "447700900123"
	usage.Usage.Offering, usage.Usage.OfferingVersion, usage.Usage.From, usage.Usage.To = "metered", 1, now.Unix()-600, now.Unix()
	for _, e := range []journal.Entry{usage, charge} {
		e.At, e.Session.NAS, e.Session.Start = now.UnixMicro(), "nas-"+region, now.Unix()-600
		c.Ledger(region).Add(e)
	}
	c.Ledger(region).Ingest()
	answerQueries(t, c, region, usage.Session)
	return s
}

func held(t *testing.T, u testkit.User, deposit string) string {
	t.Helper()
	var out struct{ Proposal struct{ ID string } }
	got := u.Do(post, "/v1/deposits", "", deposit)
	if json.Unmarshal([]byte(got.Body), &out) != nil || out.Proposal.ID == "" {
		t.Fatalf("the deposit was not held: %+v", got)
	}
	return out.Proposal.ID
}

// answerQueries stands in for a region's nodes. It gives an empty response to all but a live query.
func answerQueries(t *testing.T, c *testkit.World, region string, session journal.SessionKey) {
	t.Helper()
	live, err := json.Marshal(feed.Live{
		At: time.Now().UnixMicro(),
		Sessions: []feed.LiveSession{{
			SessionKey: session, Login: "quill-" + region, Address: "100.64.77.31", Called: "447700900123",
			IPv6Address: "2001:db8:77::1", IPv6Prefixes: "2001:db8:77::/56", CallingStation: "AA:BB:CC:77:00:01",
		}},
		Balances: []feed.LiveBalance{{Bucket: "a-" + region + "/cash", Unit: "EUR", Free: 7_719_230_000}},
		Refusals: []feed.LiveRefusal{{At: time.Now().Unix(), Count: 1, Login: "quill-" + region, CallingStation: "AA:BB:CC:77:00:01", Reason: "password"}},
	})
	testkit.Must(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	t.Cleanup(func() { cancel(); wg.Wait() })
	wg.Go(func() {
		for ctx.Err() == nil {
			queries, _ := c.Env.Core.Regions.Next(ctx, region) // it fails when the test ends
			for _, q := range queries {
				answer := link.Answer{ID: q.ID, Body: []byte("null")}
				if q.Kind == feed.QueryLive {
					answer.Body = live
				}
				_ = c.Env.Core.Regions.Answer(ctx, region, answer) // the route reports a missing response
			}
		}
	})
}

// value is a plausible value of a parameter or field of a route or page. It is "" if there is none.
func (s site) value(path, name string) string {
	if name == "id" || name == "name" || name == "login" {
		if before, _, ok := strings.Cut(path, "/{"+name+"}"); ok {
			name = strings.TrimSuffix(before[strings.LastIndexByte(before, '/')+1:], "s")
		}
	}
	if id, ok := s.ids[api.Kind(name)]; ok {
		return id
	}
	now := time.Now().UTC()
	return map[string]string{
		"entrie": s.ids[api.EntryRef], "approval": s.proposal, "user": s.user, "role": "spare", "offering": "home", "catalog": "home", "version": "1",
		"home": s.region, "amount": "1.00", "method": "cash", "reason": "a test", "text": "a note", "password": "another-long-secret", "action": "bar",
		"kind": "individual", "q": "Zebulon", "search": "Zebulon", "ip": "100.64.77.31", "address": "100.64.77.31",
		"at": now.Add(-time.Minute).Format(time.RFC3339), "until": now.Format(time.RFC3339), "balances": "true",
	}[name]
}

func (s site) String() string { return fmt.Sprint("objects of ", s.region) }
