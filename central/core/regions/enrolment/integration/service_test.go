package integration_test

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core"
	"meridian/central/core/feed"
	"meridian/central/core/regions/enrolment"
	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
	"meridian/replication/identity"
)

func TestMain(m *testing.M) { testdb.Main(m) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// centre is the service on a real database, with a clock and a region that the test controls.
type centre struct {
	*enrolment.Service
	t       *testing.T
	now     time.Time
	members []string // nil: the region is cut off
}

func newCentre(t *testing.T) *centre {
	c := &centre{t: t, now: time.Now().Truncate(time.Second)}
	db := must(cockroach.Open(t.Context(), testdb.Used(t), cockroach.DefaultConfig()))
	t.Cleanup(db.Close)
	if err := db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	clock, keys := func() time.Time { return c.now }, &enrolment.KeyDir{Path: t.TempDir()}
	services := core.NewServices(db, core.Deps{Now: clock, NewID: rand.Text,
		Sealer: core.Rings{}, Feed: feed.DefaultConfig(), NewRegion: keys.Create})
	ca := must(identity.NewCA("test", c.now, 1000*24*time.Hour))
	c.Service = &enrolment.Service{Deps: enrolment.Deps{
		Runner: db, Stores: db.Enrolment, Registry: services.Registry, Audit: services.Access.Record, Now: clock,
		CA: ca, Centre: must(must(ca.Issue(identity.Centre(), c.now, time.Hour)).Signer()), Keys: keys, Validity: 365 * 24 * time.Hour,
		Members: func(context.Context, string) ([]string, error) {
			if c.members == nil {
				return nil, errors.New("no link")
			}
			return c.members, nil
		},
	}}
	return c
}

func (c *centre) invite(region, replaces string) (string, error) {
	secret, hash := enrolment.NewSecret()
	_, err := store.Run(c.t.Context(), c.Runner, "invite", func(ctx context.Context, tx store.Tx) (enrolment.Invited, error) {
		return c.InviteTx(ctx, tx, "admin", region, replaces, hash)
	})
	return secret, err
}

func addresses(host string) enrolment.Addresses {
	return enrolment.Addresses{Raft: host + ":7001", Forward: host + ":7002", Gossip: host + ":7946", API: host + ":8090", APITLS: true}
}

func request(secret, host string) enrolment.JoinRequest {
	return enrolment.JoinRequest{Secret: secret, PublicKey: must(identity.PublicKey(must(identity.NewKey()))), Addresses: addresses(host)}
}

func (c *centre) join(host, replaces string) (enrolment.Joined, error) {
	return c.Join(c.t.Context(), host, request(must(c.invite("north", replaces)), host))
}

func (c *centre) refused(err error, code fault.Code, text string) {
	c.t.Helper()
	if !fault.Is(err, code) || !strings.Contains(err.Error(), text) {
		c.t.Errorf("got %v, want %s with %q", err, code, text)
	}
}

func TestInvitationWorksOnceAndForAnHour(t *testing.T) {
	c := newCentre(t)
	in := request(must(c.invite("north", "")), "192.0.2.1")
	first := must(c.Join(t.Context(), "", in))
	if again := must(c.Join(t.Context(), "", in)); again.Node.Name != "north-1" || !again.Node.Founder || !reflect.DeepEqual(again.Keys, first.Keys) {
		t.Errorf("a repeated request gave %+v", again.Node)
	}
	_, err := c.Join(t.Context(), "", request(in.Secret, "192.0.2.1"))
	c.refused(err, fault.Unauthenticated, "already used by node north-1")
	_, err = c.Join(t.Context(), "", request("GUESS", "192.0.2.2"))
	c.refused(err, fault.Unauthenticated, "does not know")

	late := must(c.invite("north", ""))
	c.now = c.now.Add(time.Hour + time.Second)
	_, err = c.Join(t.Context(), "", request(late, "192.0.2.2"))
	c.refused(err, fault.Unauthenticated, "expired")

	south := must(c.Join(t.Context(), "", request(must(c.invite("south", "")), "192.0.2.3")))
	if south.Node.Name != "south-1" || len(south.Peers) != 0 || string(south.Keys.Data) == string(first.Keys.Data) {
		t.Errorf("another region got %+v and peers %v, or the same keys", south.Node, south.Peers)
	}
}

func TestSimultaneousJoinsHaveOneFounder(t *testing.T) {
	c := newCentre(t)
	var requests []enrolment.JoinRequest
	for _, host := range []string{"192.0.2.1", "192.0.2.2", "192.0.2.3"} {
		secret := must(c.invite("north", ""))
		requests = append(requests, request(secret, host), request(secret, host+"0")) // two machines race for each
	}
	var wg sync.WaitGroup
	for _, in := range requests {
		wg.Go(func() {
			if _, err := c.Join(t.Context(), "", in); err != nil {
				c.refused(err, fault.Unauthenticated, "already used")
			}
		})
	}
	wg.Wait()
	nodes := must(c.Nodes(t.Context(), "north"))
	if len(nodes) != 3 || !nodes[0].Founder || nodes[1].Founder || nodes[2].Founder {
		t.Errorf("enrolled %+v", nodes)
	}
}

func TestJoinRefusals(t *testing.T) {
	c := newCentre(t)
	must(c.join("192.0.2.1", ""))
	_, err := c.join("192.0.2.1", "")
	c.refused(err, fault.Conflict, "--replace north-1")
	_, err = c.join("127.0.0.2", "")
	c.refused(err, fault.Conflict, "loopback")
	_, err = c.join("0.0.0.0", "")
	c.refused(err, fault.Invalid, "raft")
	_, err = c.invite("north", "north-7")
	c.refused(err, fault.NotFound, "north-7")
	_, err = c.invite("../north", "")
	c.refused(err, fault.Invalid, "region name")

	// Lost keys are never replaced by new ones, which the region could not use.
	if err := os.Remove(c.Keys.File("north", enrolment.DataSuffix)); err != nil {
		t.Fatal(err)
	}
	_, err = c.invite("north", "")
	c.refused(err, fault.Conflict, "restore them")
}

func TestOnlyMembersRenew(t *testing.T) {
	c := newCentre(t)
	must(c.join("192.0.2.1", ""))
	must(c.join("192.0.2.2", ""))
	second, at := identity.Node("north", "north-2"), addresses("192.0.2.2")
	if a := must(c.Admit(t.Context(), second)); a.Admission.Raft != at.Raft || len(a.Peers) != 1 {
		t.Errorf("admitted as %+v", a)
	}
	_, err := c.Renew(t.Context(), second, at)
	c.refused(err, fault.Unavailable, "did not confirm")

	c.members, c.now = []string{"north-1", "north-2"}, c.now.Add(24*time.Hour)
	renewed := identity.Bundle{CertPEM: must(c.Renew(t.Context(), second, at)).Certificate}
	if ends := must(renewed.Expires()); !ends.Equal(c.now.Add(c.Validity)) {
		t.Errorf("the new certificate ends at %s", ends)
	}

	c.members = []string{"north-1"} // removed in the region, without the centre
	_, err = c.Renew(t.Context(), second, at)
	c.refused(err, fault.Forbidden, "not a member")
	_, err = c.Admit(t.Context(), second)
	c.refused(err, fault.Forbidden, "a member before")

	// Replaced at the centre, before the region has removed it.
	third := must(c.join("192.0.2.1", "north-1"))
	_, err = c.Renew(t.Context(), identity.Node("north", "north-1"), addresses("192.0.2.1"))
	c.refused(err, fault.Forbidden, "replaced")
	if third.Node.Name != "north-3" || third.Node.Founder {
		t.Errorf("the replacement is %+v", third.Node)
	}
	if fresh := must(c.join("192.0.2.2", enrolment.ReplaceAll)); !fresh.Node.Founder || len(fresh.Peers) != 0 {
		t.Errorf("after a lost region: %+v with peers %v", fresh.Node, fresh.Peers)
	}
}
