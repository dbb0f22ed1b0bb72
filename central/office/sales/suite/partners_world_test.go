package suite_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/office/support/partners"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/send/webhook"
)

const platformsRoute = "/v1/partner-platforms"

const sportAddOn = `
id: sport
name: Sport
currency: EUR
service: internet
requires: [home]
recurring: [{name: monthly fee, price: 5.00, every: month}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
`

// standIn is a partner's platform as the manual describes it.
type standIn struct {
	partners.PartnerPlatform
	path string // in the API

	mu      sync.Mutex
	viewers map[string]partners.HeldViewer
	status  int                   // if set, each state gets this response and is not applied
	delayed []partners.HeldViewer // those states
	naive   bool                  // it ignores revisions
}

func newStandIn(w *testkit.World) *standIn {
	p := &standIn{viewers: map[string]partners.HeldViewer{}}
	server := httptest.NewServer(p)
	w.T.Cleanup(server.Close)
	p.do(func() { w.Post(platformsRoute, body{"name": "Cinema", "url": server.URL}, &p.PartnerPlatform) })
	p.path = platformsRoute + "/" + p.ID
	return p
}

func (p *standIn) do(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
}

func (p *standIn) apply(v partners.HeldViewer) {
	if p.naive || v.Revision > p.viewers[v.Subscription].Revision {
		p.viewers[v.Subscription] = v
	}
}

func (p *standIn) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	text, _ := io.ReadAll(r.Body)
	var m struct {
		Type string
		Data partners.HeldViewer
	}
	secret, err := webhook.ParseSecret(p.Secret)
	if err != nil || secret.Verify(r.Header, text, time.Now()) != nil || json.Unmarshal(text, &m) != nil {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	list := []partners.HeldViewer{}
	switch {
	case m.Type == "viewer.state" && p.status != 0:
		p.delayed = append(p.delayed, m.Data)
		w.WriteHeader(p.status)
	case m.Type == "viewer.state":
		p.apply(m.Data)
	case m.Type == "viewer.list":
		for _, v := range p.viewers {
			list = append(list, v)
		}
	}
	_ = json.NewEncoder(w).Encode(body{"revision": p.viewers[m.Data.Subscription].Revision, "viewers": list}) // the centre reports a failure
}

func (p *standIn) held(subscription string) (v partners.HeldViewer) {
	p.do(func() { v = p.viewers[subscription] })
	return v
}

// tvShop is a shop whose plan home has packages on a stand-in.
type tvShop struct {
	shop
	tv *standIn
}

func openTVShop(t *testing.T) tvShop {
	s := openShop(t)
	s.World = s.clock
	s.Post("/v1/offerings", sportAddOn, nil)
	tv := newStandIn(s.World)
	s.Post("/v1/offerings/home/packages", body{"platform": tv.ID, "packages": []string{"news", "basic"}, "devices": 2}, nil)
	s.Post("/v1/offerings/sport/packages", body{"platform": tv.ID, "packages": []string{"sport"}, "devices": 1}, nil)
	return tvShop{s, tv}
}

// payFee has north charge a fee for some days from now, and returns their end.
func payFee(w *testkit.World, s testkit.Subscriber, offering string, days int64) time.Time {
	now := w.Env.Now()
	w.Settle("north", journal.Entry{Kind: journal.KindRecurring, At: now.UnixMicro(), Account: s.Account, Subscription: s.Subscription,
		Bucket: s.Account + "/cash", Unit: "EUR", Amount: money.Micro, Quantity: days * 86400, Offering: offering, Version: 1,
		Ref: fmt.Sprintf("%s/monthly fee/%d", s.Subscription, now.Unix())})
	return time.Unix(now.Unix()+days*86400, 0)
}

func viewerOf(w *testkit.World, s testkit.Subscriber, platform string) (v partners.PartnerViewer) {
	var list api.List[partners.PartnerViewer]
	w.Get("/v1/accounts/"+s.Account+"/viewers", &list)
	for _, item := range list.Items {
		if item.Platform == platform && item.Subscription == s.Subscription {
			v = item
		}
	}
	return v
}

// watching adds a subscriber who is active on the stand-in.
func (s tvShop) watching(login string) testkit.Subscriber {
	sub := s.Subscriber(login, login, "north", "50.00")
	payFee(s.World, sub, "home", 30)
	s.confirms(sub, "true [basic news] 2")
	return sub
}

// confirms waits until the stand-in holds a state, and the centre knows it.
func (s tvShop) confirms(sub testkit.Subscriber, want string) {
	s.T.Helper()
	s.Await("the platform confirms "+want, func() bool {
		held, v := s.tv.held(sub.Subscription), viewerOf(s.World, sub, s.tv.ID)
		return fmt.Sprint(held.Active, held.Packages, held.Devices) == want && !v.Pending && v.Wanted.Revision == held.Revision
	})
}

func (s tvShop) execute(sub testkit.Subscriber, order body) {
	order["subscription"] = sub.Subscription
	s.Post("/v1/orders", order, nil)
	s.answer(sub.Subscription, "executed", "")
}
