package aaa

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/radtest"
	"meridian/radius/vendor"
)

func allLogins(h *Handler) []LoginRecord {
	return h.Logins(func(*LoginRecord) bool { return true }, 4*LoginsKept)
}

func TestLoginLogGivesTheReason(t *testing.T) {
	n := newNode(t, vendor.Generic, flat("flat", 2))
	n.feed(n.subscriber("ann", "flat"), n.subscriber("bob", "flat"))
	n.bar("bob")
	for _, l := range []radtest.Login{
		{User: "ann", Password: "mistyped"}, {User: "nobody"}, {User: "bob"}, {User: "ann", Password: "mistyped-again"}, {User: "ann"},
	} {
		l.CallingStation = "02:00:00:00:00:01"
		if _, err := n.login(l); (err == nil) != (l.User == "ann" && l.Password == "") {
			t.Fatalf("%+v: %v", l, err)
		}
	}
	var got []string
	records := allLogins(n.handler)
	for _, r := range records {
		got = append(got, fmt.Sprint(r.Login, " ", r.Result, " ", r.Reason, " ", r.Count))
		if r.NAS != nasID || r.Source != nasAddr || r.CallingStation != "02:00:00:00:00:01" || r.Node != "north-1" || r.At.Before(r.First) {
			t.Errorf("record %+v", r)
		}
	}
	if got, want := strings.Join(got, "; "), "ann accepted  1; ann rejected password 2; bob rejected barred 1; nobody rejected unknown 1"; got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
	if all := show(records); strings.Contains(all, "mistyped") || strings.Contains(all, "pw-") {
		t.Errorf("the log has a password: %s", all)
	}
}

func TestEveryRejectionHasAMessage(t *testing.T) {
	for why, c := range rejectCauses {
		if c.result != LoginRejected || c.reason != Reject(why).String() || c.message == "" {
			t.Errorf("%v: %+v", Reject(why), c)
		}
	}
}

func TestLoginLogIsBoundedAndFloodsKeepRefusals(t *testing.T) {
	h := newHandler(t, newRegion(t), testConfig())
	source := netip.MustParseAddrPort(nasAddr + ":1645")
	request := func(user string) *radius.Request {
		var b attr.Builder
		b.String(attr.UserName, user)
		l, err := b.List()
		if err != nil {
			t.Fatal(err)
		}
		return &radius.Request{Attributes: l, Client: &radius.Client{ID: nasID}, Source: source, Received: time.Now()}
	}
	h.logins.rejected(request("ann"), RejectBarred)
	for i := range LoginsKept + 50 {
		req := request(fmt.Sprint("user", i))
		h.logins.accepted(req)
		h.logins.rejected(req, RejectUnknown)
		h.logins.rejected(request("looping"), RejectUnpaid)
		h.NoteDrop(radius.Dropped{Reason: radius.DropUnknownClient, Source: source, Attributes: req.Attributes})
		h.NoteDrop(radius.Dropped{Reason: radius.DropInProgress, Source: source, Attributes: request("retransmitted").Attributes})
	}
	counts := map[string]uint64{}
	records := allLogins(h)
	for _, r := range records {
		counts[r.Login] += r.Count
	}
	if len(records) != 3*LoginsKept+2 {
		t.Errorf("%d records", len(records))
	}
	for login, want := range map[string]uint64{"ann": 1, "looping": LoginsKept + 50, "user49": 0, "user50": 3, "retransmitted": 0} {
		if counts[login] != want {
			t.Errorf("%s: %d requests, want %d", login, counts[login], want)
		}
	}
}
