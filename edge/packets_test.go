package edge

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/setting/grant"
	"meridian/internal/setting/packetlog"
	"meridian/internal/setting/realm"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/radtest"
	"meridian/replication/link"
)

// meter gives cat 0.05 and a plan that costs 0.02 for 1000 bytes.
func (r *nocRegion) meter() *feed.Subscription {
	o := &tariff.Offering{
		ID: "metered", Version: 1, Name: "metered", Currency: "EUR", Service: "internet", Overrun: tariff.Owed,
		Usage: tariff.PerUnit(tariff.Bytes, 0, 1000), Profile: tariff.Profile{SessionLimit: 3, InterimSeconds: 600},
		Reservation: tariff.Reservation{Quota: 1000, TTLSeconds: 3600},
	}
	o.Usage[0].Rates[0].Price.Amount = money.Amount(20_000)
	sub := &feed.Subscription{
		ID: "sub-cat", Account: "acc-cat", Login: "cat", Offering: "metered",
		Password: r.cfgs[0].Ring.Seal(nil, []byte("the-password"), []byte(feed.PasswordAAD("sub-cat"))),
	}
	r.put(feed.KindOffering, feed.OfferingKey("metered", 1), o)
	r.put(feed.KindSubscription, sub.ID, sub)
	r.put(feed.KindLease, "cash", &feed.Lease{Bucket: "cash", Account: "acc-cat", Unit: "EUR", Epoch: 1, Granted: 50_000})
	return sub
}

// answered sends a request until it has its reply.
func (r *nocRegion) answered(code radius.Code, to netip.AddrPort, fill func(*attr.Builder, [16]byte)) {
	r.t.Helper()
	r.exchange(20*time.Second, 3, radtest.Exchange{Code: code, To: to, Secret: []byte(nocSecret), Fill: fill})
}

func (r *nocRegion) papAt(node int, user, password string) {
	r.answered(radius.CodeAccessRequest, r.cfgs[node].RadiusAuth, func(b *attr.Builder, authenticator [16]byte) {
		b.String(attr.UserName, user)
		b.UserPassword([]byte(password), []byte(nocSecret), authenticator)
		b.String(attr.CallingStationID, "02-00-5E-00-53-0C")
	})
}

func (r *nocRegion) reportAt(node int, status attr.AcctStatus, start time.Time, seconds, out uint32) {
	r.answered(radius.CodeAccountingRequest, r.cfgs[node].RadiusAcct, func(b *attr.Builder, _ [16]byte) {
		b.Uint32(attr.AcctStatusType, uint32(status))
		b.String(attr.UserName, "cat")
		b.String(attr.AcctSessionID, "s1")
		b.Uint32(attr.EventTimestamp, uint32(start.Unix())+seconds)
		b.Uint32(attr.AcctSessionTime, seconds)
		b.Uint32(attr.AcctOutputOctets, out)
	})
}

// expectPackets waits until a query lists these packets, oldest first.
func (r *nocRegion) expectPackets(token, query string, want ...string) (body string) {
	r.t.Helper()
	var got []string
	defer func() { r.t.Logf("packets?%s lists %q", query, got) }()
	r.until(fmt.Sprintf("packets?%s lists %q", query, want), func() bool {
		var page packetlog.Page
		_, body = get(r.t, "GET", r.url(0, "/v1/packets?"+query), token)
		if err := json.Unmarshal([]byte(body), &page); err != nil || page.Packets == nil {
			r.t.Fatal(body)
		}
		got = nil
		for _, p := range slices.Backward(page.Packets) {
			line := fmt.Sprint(p.Node, " ", p.Login, " ", p.Status, " ", p.Result)
			if u := p.Usage; u != nil {
				line += fmt.Sprint(" ", u.Out, " ", u.Note)
				for _, c := range u.Charges {
					line += fmt.Sprintf(" %s %s unpaid=%t", c.Amount, c.Unit, c.Unpaid)
				}
			}
			got = append(got, strings.Join(strings.Fields(line), " "))
		}
		return slices.Equal(got, want)
	})
	return body
}

func TestPacketsAreShownBesideTheirCharges(t *testing.T) {
	r := newNOCRegion(t, 3)
	r.put(feed.KindNAS, "nas", r.nas(r.source))
	sub := r.meter()
	rich := r.giveToken("billing", grant.SessionsRead, grant.PersonalRead, grant.MoneyRead)
	start := time.Now().Add(-2 * time.Minute).Truncate(time.Second)
	r.papAt(1, "the-password", "cat")
	r.papAt(1, "cat", "mistyped")
	r.papAt(2, "cat", "the-password")
	r.reportAt(0, attr.AcctStart, start, 0, 0)
	r.reportAt(1, attr.AcctInterim, start, 30, 1000)
	r.reportAt(2, attr.AcctInterim, start, 30, 1000)
	r.reportAt(1, attr.AcctStop, start, 60, 4000)
	session := []string{
		"north-3 cat accepted",
		"north-1 cat Start acknowledged 0",
		"north-2 cat Interim-Update acknowledged 1000 0.02 EUR unpaid=false",
		"north-3 cat Interim-Update acknowledged 0 it repeats what was counted before",
		"north-2 cat Stop acknowledged 3000 0.03 EUR unpaid=false 0.03 EUR unpaid=true",
	}
	ofSession := "nas=nas&id=s1&since=" + start.UTC().Format(time.RFC3339)
	r.expectPackets(rich, ofSession, session...)
	r.expectPackets(rich, "nas=nas&id=s1&since=2026-01-01T00:00:00Z")

	r.stop(1)
	r.start(1)
	r.expectPackets(rich, "q=CAT", append([]string{"north-2 cat rejected"}, session...)...)
	if log := r.expectLogins(0, "refused=true", "north-2 cat rejected password", "north-2  rejected unknown"); !log.Logins[0].Restored {
		t.Errorf("the centre would count these again: %+v", log)
	}
	body := r.expectPackets(rich, "q=0200.5e00.530c", "north-2 rejected", "north-2 cat rejected", "north-3 cat accepted")
	if strings.Contains(body, "the-password") || !strings.Contains(body, `"hidden"`) {
		t.Errorf("a password is shown: %s", body)
	}

	noc := r.giveToken("noc", grant.SessionsRead, grant.PersonalRead)
	if _, body := get(t, "GET", r.url(0, "/v1/packets?q=cat"), noc); !strings.Contains(body, "Stop") || strings.Contains(body, "EUR") {
		t.Errorf("without money:read: %s", body)
	}
	for path, want := range map[string]int{"": http.StatusBadRequest, "q=cat&since=today": http.StatusBadRequest, "q=cat&x=1": http.StatusBadRequest} {
		if code, body := get(t, "GET", r.url(0, "/v1/packets?"+path), noc); code != want {
			t.Errorf("%q: %d %s", path, code, body)
		}
	}
	if code, _ := get(t, "GET", r.url(0, "/v1/packets?q=cat"), r.giveToken("blind", grant.SessionsRead)); code != http.StatusForbidden {
		t.Errorf("without personal:read: %d", code)
	}
	v := r.visit(0)
	v.expect("sign-in", r.giveCredential("night", month, grant.NetworkRead, grant.SessionsRead, grant.PersonalRead), http.StatusOK)
	v.expect("logins/packets?q=cat", nil, http.StatusOK, "Wrong password", "Acct-Output-Octets = 4000", "data-live", "!EUR")
	v.expect("logins/packets?"+ofSession, nil, http.StatusOK, "Access-Accept", "!Wrong password")

	sub.Terminated = true
	r.put(feed.KindSubscription, sub.ID, sub)
	r.expectPackets(rich, "q=cat")
	r.expectLogins(0, "login=cat") // neither the restored row nor the accepted one
	r.until("the centre still gets them", func() bool {
		return strings.Contains(string(r.leader().answerCentre(link.Query{Kind: packetlog.QueryKind, Subject: `{"text":"cat","limit":9}`})), "EUR")
	})
}

// giveCopy follows givePool.
func giveCopy(t *testing.T, n *Node) {
	t.Helper()
	ref := feed.SettingRef{Kind: realm.KindCopy, Key: "dpi"}
	body, err := feed.Encode(ref.Row(`{"address": "127.0.0.1:1813"}`))
	if err != nil {
		t.Fatal(err)
	}
	row := feed.Row{Number: 3, Kind: feed.KindOperator, ID: ref.ID(), Version: 1, Body: body}
	if res, err := n.store.Do(t.Context(), &command.Feed{Meta: n.meta(), Rows: []feed.Row{row}}); err != nil || res.Code != command.OK {
		t.Fatalf("code %d, %v", res.Code, err)
	}
	n.aaa.Refresh()
}

func TestAccountingIsCopiedAndLossesRaiseAnAlarm(t *testing.T) {
	r := newNOCRegion(t, 1)
	r.put(feed.KindNAS, "nas", r.nas(r.source))
	firewall, err := net.ListenUDP("udp4", net.UDPAddrFromAddrPort(netip.AddrPortFrom(r.source, 0)))
	if err != nil {
		t.Fatal(err)
	}
	defer firewall.Close()
	set := func(name string, c realm.Copy) {
		value, _ := json.Marshal(c)
		row := feed.SettingRef{Kind: realm.KindCopy, Region: "north", Key: name}.Row(string(value))
		r.put(feed.KindOperator, row.ID, row)
	}
	sealed := func(name string) []byte {
		return r.cfgs[0].Ring.Seal(nil, []byte("its-own"), []byte(realm.CopyAAD(name)))
	}
	address := firewall.LocalAddr().String()
	set("firewall", realm.Copy{Region: "north", Address: address, Secret: sealed("firewall")})
	set("elsewhere", realm.Copy{Region: "north", Address: address, Secret: sealed("elsewhere"), NAS: []string{"another"}})
	set("unopened", realm.Copy{Region: "north", Address: address, Secret: sealed("another name")})

	r.account(attr.AcctStart, "ann", "s1", 0, nil) // it is acknowledged although the firewall is silent
	buf := make([]byte, radius.MaxPacket)
	n, err := firewall.Read(buf)
	if err != nil {
		t.Fatal(err)
	}
	if p, err := radius.Parse(buf[:n]); err != nil || p.VerifyRequest([]byte("its-own")) != nil || p.Attributes().Text(attr.UserName) != "ann" {
		t.Errorf("the copy is %x: %v", buf[:n], err)
	}
	r.until("the loss is counted and raises the alarm", func() bool {
		r.account(attr.AcctInterim, "ann", "s1", 0, nil)
		_, status := get(t, "GET", r.url(0, "/status"), "")
		return strings.Contains(status, "unopened at "+address+" has missed")
	})
	for _, c := range r.nodes[0].aaa.Copies() {
		if (c.Lost > 0) != (c.Name == "unopened") || c.Name == "elsewhere" && c.Waiting > 0 {
			t.Errorf("%+v", c)
		}
	}
}
