package edge

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/radtest"
	"meridian/replication/link"
)

const (
	nocToken  = "noc-token"
	nocSecret = "nas-secret"
)

// nocRegion is a region without a centre that has an operator, a NAS and the subscribers ann and bob.
type nocRegion struct {
	*region
	source netip.Addr // of the NAS
	rows   uint64
}

func newNOCRegion(t *testing.T, nodes int) *nocRegion {
	t.Helper()
	r := &nocRegion{region: newRegion(t, nodes)}
	r.source = r.cfgs[0].RadiusAuth.Addr()
	operator := operatorRow(t, []byte(nocToken), "operator")
	r.rows = operator.Number
	r.do(&command.Feed{Rows: []feed.Row{operator}})
	r.put(feed.KindOffering, feed.OfferingKey("flat", 1), &tariff.Offering{
		ID: "flat", Version: 1, Name: "flat", Currency: "EUR", Service: "internet", Overrun: tariff.Absorbed,
		Usage: tariff.PerUnit(tariff.Bytes, 0, 1), Profile: tariff.Profile{SessionLimit: 3, InterimSeconds: 600},
	})
	for _, login := range []string{"ann", "bob"} {
		id := "sub-" + login
		r.put(feed.KindSubscription, id, &feed.Subscription{
			ID: id, Account: "acc-" + login, Login: login, Offering: "flat", Password: r.cfgs[0].Ring.Seal(nil, []byte("pw"), []byte(feed.PasswordAAD(id))),
		})
	}
	return r
}

// put feeds an entity and waits until every node serves it.
func (r *nocRegion) put(kind feed.Kind, id string, entity any) {
	r.t.Helper()
	body, err := feed.Encode(entity)
	if err != nil {
		r.t.Fatal(err)
	}
	r.rows++
	r.do(&command.Feed{Meta: r.leader().meta(), Rows: []feed.Row{{Number: r.rows, Kind: kind, ID: id, Version: r.rows, Body: body}}})
	for _, n := range r.running() {
		r.until("the node has the row", func() (ok bool) {
			n.store.View(func(s *fsm.State) { ok = s.FeedVersion == r.rows })
			return ok && n.aaa.Ready()
		})
		n.aaa.Refresh()
	}
}

// send sends one packet and does not insist on a reply.
func (r *nocRegion) send(e radtest.Exchange) {
	r.t.Helper()
	r.exchange(50*time.Millisecond, 1, e)
}

func (r *nocRegion) exchange(timeout time.Duration, tries int, e radtest.Exchange) {
	r.t.Helper()
	x, err := radtest.NewExchanger(radtest.ExchangerConfig{Local: r.source, Sockets: 1, Timeout: timeout, Tries: tries})
	if err == nil {
		err = x.Start(context.Background())
	}
	if err != nil {
		r.t.Fatal(err)
	}
	if _, err := x.Do(r.t.Context(), e); err != nil {
		r.t.Logf("%v to %v: %v", e.Code, e.To, err)
	}
	if err := x.Close(); err != nil {
		r.t.Error(err)
	}
}

func (r *nocRegion) login(node int, user, password, secret string, ma bool) {
	r.t.Helper()
	r.send(radtest.Exchange{Code: radius.CodeAccessRequest, To: r.cfgs[node].RadiusAuth, Secret: []byte(secret), MA: ma,
		Fill: func(b *attr.Builder, authenticator [16]byte) {
			b.String(attr.UserName, user)
			b.UserPassword([]byte(password), []byte(secret), authenticator)
			b.String(attr.CallingStationID, "02-00-5E-00-53-0"+user[:1])
		}})
}

// get calls the API of a node and decodes a successful response.
func (r *nocRegion) get(node int, path string, into any) {
	r.t.Helper()
	code, body := get(r.t, "GET", "http://"+r.cfgs[node].HTTP+path, nocToken)
	if err := json.Unmarshal([]byte(body), into); err != nil || code != http.StatusOK {
		r.t.Fatalf("GET %s: %d %s", path, code, body)
	}
}

// expectLogins waits until a node lists these records, in any order.
func (r *nocRegion) expectLogins(node int, query string, want ...string) (log LoginLog) {
	r.t.Helper()
	slices.Sort(want)
	r.until(fmt.Sprintf("logins?%s lists %q", query, want), func() bool {
		log = LoginLog{}
		r.get(node, "/v1/logins?"+query, &log)
		var got []string
		for _, l := range log.Logins {
			got = append(got, strings.TrimSpace(fmt.Sprint(l.Node, " ", l.Login, " ", l.Result, " ", l.Reason)))
		}
		slices.Sort(got)
		return slices.Equal(got, want)
	})
	return log
}

func TestAnyNodeGivesTheRegionsLoginLog(t *testing.T) {
	r := newNOCRegion(t, 3)
	r.login(0, "ann", "pw", nocSecret, false)
	log := r.expectLogins(2, "", "north-1 ann dropped unknown_nas")
	if l := log.Logins[0]; l.Source != r.source.String() || l.NAS != "" {
		t.Errorf("an unregistered NAS is shown as %+v", l)
	}

	r.put(feed.KindNAS, "nas", r.nas(r.source))
	r.login(1, "ann", "mistyped", nocSecret, false)
	r.login(2, "ann", "pw", nocSecret, false)
	r.login(0, "bob", "pw", "another-secret", false)
	r.login(1, "bob", "pw", "another-secret", true)
	r.send(radtest.Exchange{Code: radius.CodeAccountingRequest, To: r.cfgs[2].RadiusAcct, Secret: []byte("another-secret"),
		Fill: func(b *attr.Builder, _ [16]byte) { b.String(attr.UserName, "bob") }})
	for node := range 3 {
		r.expectLogins(node, "login=ann&nas=nas", "north-2 ann rejected password", "north-3 ann accepted")
		r.expectLogins(node, "login=BOB", "north-1 bob rejected wrong_secret", "north-2 bob dropped wrong_secret", "north-3 bob dropped wrong_secret")
	}
	r.expectLogins(0, "mac=0200.5e00.530a&refused=true", "north-1 ann dropped unknown_nas", "north-2 ann rejected password")
	if log = r.expectLogins(0, "login=ann&limit=1", "north-3 ann accepted"); !log.More {
		t.Error("the list is cut short and does not say so")
	}
	if code, _ := get(t, "GET", "http://"+r.cfgs[0].HTTP+"/v1/logins", ""); code != http.StatusUnauthorized {
		t.Errorf("without a token: %d", code)
	}

	var live feed.Live
	r.until("the live view has the refusals of all nodes", func() bool {
		live = feed.Live{}
		err := json.Unmarshal(r.nodes[2].uplink.Answer(link.Query{Kind: feed.QueryLive, Subject: "sub-ann"}), &live)
		return err == nil && len(live.Refusals) == 2
	})
	if last := live.Refusals[0]; last.Reason != "password" || last.Message != "Wrong password." || last.NAS != "nas" {
		t.Errorf("last refusal %+v", last)
	}

	r.stop(1)
	if log = r.expectLogins(0, "login=ann&nas=nas", "north-3 ann accepted"); !slices.Equal(log.MissingNodes, []string{"north-2"}) {
		t.Errorf("missing nodes %q", log.MissingNodes)
	}
}
