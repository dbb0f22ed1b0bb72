package aaa

import (
	"testing"

	"meridian/edge/fsm"
	"meridian/internal/pure/tariff"
	"meridian/internal/setting/realm"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/vendor"
)

// The accounting has the outer identity and no Class. A route for unknown logins must not take it either.
//
//meridian:deep
func TestAccountingAfterEAPIsOfWhoAuthenticated(t *testing.T) {
	t.Parallel()
	s := newEAPSite(t)
	s.feed(prepaid("metered", tariff.Bytes, 2*micros, 1e9, 25e6))
	s.feed(s.subscriberWith("gina", "ginapw", "metered"), s.subscriberWith("victim", "pw", "metered"), s.subscriberWith("m2", "m2pw", "flat"),
		cash("gina", 20*micros), cash("victim", 20*micros))
	home := newNodeWith(t, testConfig(), vendor.Generic).server
	s.putSetting(realm.KindRoute, "old", show(realm.Route{Region: "north", Unknown: true, TimeoutMS: 1000,
		Servers: []realm.Server{{Auth: home.AuthAddr().String(), Acct: home.AcctAddr().String(), Secret: s.seal("home-secret", realm.SecretAAD("old"))}}}))
	account := func(status attr.AcctStatus, user, mac string, octets uint32) {
		_, err := s.exchange(radius.CodeAccountingRequest, s.server.AcctAddr(), func(b *attr.Builder, _ [16]byte) {
			b.Uint32(attr.AcctStatusType, uint32(status))
			b.String(attr.AcctSessionID, user)
			b.String(attr.UserName, user)
			b.String(attr.CallingStationID, mac)
			b.Uint32(attr.AcctOutputOctets, octets)
		})
		s.must(err)
	}
	s.expect("gina", accepted, s.sample("eapol-outer-names-another.conf"), "-M02:00:00:00:00:01")
	account(attr.AcctStart, "victim", "02-00-00-00-00-01", 0)
	account(attr.AcctStop, "victim", "02-00-00-00-00-01", 500e6)
	s.expect("m2", accepted, s.sample("eapol-outer-anonymous-flat.conf"), "-M02:00:00:00:00:02")
	account(attr.AcctStart, "anonymous", "02-00-00-00-00-02", 0)
	s.View(func(st *fsm.State) {
		if gina, victim := st.Account("acc-gina")[0].Spent, st.Account("acc-victim")[0].Spent; gina != micros || victim != 0 {
			t.Errorf("gina has paid %d and victim %d, want 1.00 and nothing", gina, victim)
		}
		if online := st.OnlineOf("sub-m2"); len(online) != 1 {
			t.Errorf("m2 has the sessions %+v", online)
		}
	})
}
