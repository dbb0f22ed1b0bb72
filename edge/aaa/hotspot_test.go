package aaa

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"os/exec"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
	"meridian/internal/setting/reply"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/vendor"
)

func cardCode(position int) string { return fmt.Sprintf("4711-0815-2026-%04d", position) }

func cardSetting(t *testing.T, kind feed.SettingKind, key string, value any) *feed.Operator {
	t.Helper()
	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return feed.SettingRef{Kind: kind, Region: "north", Key: key}.Row(string(text))
}

// cardBatch is batch 7: six cards of an hour and 5 GB, for two devices, to be started within a day.
func cardBatch(t *testing.T) (local.HotspotTerms, []any) {
	t.Helper()
	terms := local.HotspotTerms{Issued: 1, Size: 6, Until: epoch1 + 86400, Seconds: 3600, Bytes: 5e9, Devices: 2, DownBps: 10e6, UpBps: 2e6}
	codes := local.HotspotCodes{Issued: 1}
	for i := range 6 {
		codes.Hashes = append(codes.Hashes, local.HotspotHash("north", cardCode(i+1)))
	}
	return terms, []any{cardSetting(t, local.HotspotTermsSetting, "7", terms), cardSetting(t, local.HotspotCodesSetting, "7", codes)}
}

// hotspot is a MikroTik router, played by FreeRADIUS's client.
type hotspot struct {
	*node
	t   *testing.T
	now int64
}

func (h *hotspot) send(port netip.AddrPort, kind, attributes string, want ...string) {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(h.t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "radclient", "-x", "-r", "1", "-t", "30", port.String(), kind, secret)
	cmd.Stdin = strings.NewReader(attributes + `,NAS-Port-Type=Wireless-802.11,Called-Station-Id="hotspot1",NAS-Port-Id="bridge1",NAS-Identifier="cafe"` + "\n")
	out, err := cmd.CombinedOutput() // a rejection is exit status 1
	_, received, _ := strings.Cut(string(out), "Received ")
	for _, part := range want {
		if !strings.Contains(received, part) {
			h.t.Fatalf("no %q in the reply (%v):\n%s", part, err, out)
		}
	}
}

func guestDevice(code string, device, session int) string {
	return fmt.Sprintf(`User-Name="%s",Calling-Station-Id="02:00:00:00:00:%02X",Acct-Session-Id="8000000%x",Framed-IP-Address=10.5.50.%[2]d`,
		code, device, session)
}

func (h *hotspot) login(guest, password string, want ...string) {
	h.t.Helper()
	h.send(h.server.AuthAddr(), "auth", guest+",Service-Type=Login-User,Message-Authenticator=0x00,"+password, want...)
}

func (h *hotspot) report(guest, status string, seconds, octets int64) {
	h.t.Helper()
	h.send(h.server.AcctAddr(), "acct",
		fmt.Sprintf("%s,Acct-Status-Type=%s,Event-Timestamp=%d,Acct-Session-Time=%d,Acct-Output-Octets=%d,Acct-Output-Gigawords=%d",
			guest, status, h.now, seconds, octets&(1<<32-1), octets>>32), "Accounting-Response")
}

func (h *hotspot) pass(seconds int64) {
	h.now += seconds
	h.tick(h.now)
}

// disconnected checks which sessions the region wants ended, and confirms that.
func (h *hotspot) disconnected(want string) {
	h.t.Helper()
	var got []string
	done := &command.EffectsDone{}
	h.View(func(s *fsm.State) {
		for _, e := range s.Effects(10) {
			got, done.Done = append(got, e.Session.ID+" "+e.Sent.UserName), append(done.Done, command.EffectResult{ID: e.ID})
		}
		s.EachUncharged(func(u *fsm.UnchargedSession) bool {
			h.t.Errorf("a card's usage counts as uncharged: %+v", u)
			return false
		})
	})
	if h.apply(done); strings.Join(got, ", ") != want {
		h.t.Fatalf("disconnected: %q, want %q", got, want)
	}
}

// The region has never been connected to the centre.
//
//meridian:deep
func TestHotspotCardsByRadclient(t *testing.T) {
	terms, rows := cardBatch(t)
	h := &hotspot{newNode(t, vendor.Generic, rows...), t, epoch1}
	h.feed(h.region.nas("cafe", "127.0.0.1", vendor.Mikrotik, "127.0.0.1:3799"))
	h.handler.Refresh()
	h.volume()
	h.hours()

	const empty = `User-Password=""`
	known := local.HotspotKnown{Issued: 1, Cards: map[int64]local.HotspotUse{3: {Blocked: true}, 4: {First: h.now - 600, Bytes: 4e9}}}
	h.feed(cardSetting(t, local.HotspotKnownSetting, "7.0", known))
	h.login(guestDevice(cardCode(3), 1, 9), empty, "Access-Reject", "blocked")
	terms.Blocked = true
	h.feed(cardSetting(t, local.HotspotTermsSetting, "7", terms))
	h.login(guestDevice(cardCode(4), 1, 9), empty, "Session-Timeout = 3000", "Mikrotik-Total-Limit = 1000000000") // as an earlier epoch left it
	h.login(guestDevice(cardCode(5), 1, 9), empty, "blocked")
	terms.Blocked = false
	h.feed(cardSetting(t, local.HotspotTermsSetting, "7", terms))
	h.pass(86400)
	h.login(guestDevice(cardCode(5), 1, 9), empty, "has expired")
	h.login(guestDevice(cardCode(1), 1, 9), empty, "has expired") // its record is gone
}

func (h *hotspot) volume() {
	code, digits := cardCode(1), local.Digits(cardCode(1))
	phone, laptop, third := guestDevice(code, 1, 1), guestDevice(digits, 2, 2), guestDevice(code, 3, 3)
	h.login(phone, `CHAP-Password="other"`, "Access-Reject", "Login or password is wrong")
	h.login(phone, `MS-CHAP-Password="`+code+`"`, "Access-Reject")
	if out, err := h.handler.TestLogin(reply.TestLogin{NAS: "cafe", Login: code, Type: reply.TypeHotspot}); err != nil ||
		!strings.Contains(out.Message, "7-0001") {
		h.t.Fatalf("the test of a login: %+v, %v", out, err)
	}
	h.pass(100) // none of these has started the card
	h.login(phone, `CHAP-Password="`+code+`"`, "Access-Accept", "Session-Timeout = 3600", "Acct-Interim-Interval = 60",
		`Mikrotik-Rate-Limit = "2M/10M"`, "Mikrotik-Total-Limit = 705032704", "Mikrotik-Total-Limit-Gigawords = 1")
	h.report(phone, "Start", 0, 0)
	h.pass(60)
	h.report(phone, "Interim-Update", 60, 2e9)
	h.report(phone, "Interim-Update", 60, 2e9)
	h.login(laptop, `User-Password="`+code+`"`, "Session-Timeout = 3540", "Mikrotik-Total-Limit = 3000000000")
	h.login(third, `User-Password=""`, "Access-Reject", "too many devices")
	h.report(laptop, "Start", 0, 0)
	h.pass(60)
	h.report(laptop, "Interim-Update", 60, 2e9)
	h.disconnected("")
	h.report(phone, "Interim-Update", 120, 3e9)
	h.disconnected("80000001 " + code + ", 80000002 " + digits)
	h.report(phone, "Stop", 120, 3e9)
	h.report(laptop, "Stop", 60, 2e9)
	h.login(third, `User-Password=""`, "Access-Reject", "used up")
}

func (h *hotspot) hours() {
	code := cardCode(2)
	first, again := guestDevice(code, 1, 4), guestDevice(code, 1, 5)
	h.login(first, `CHAP-Password="`+local.Digits(code)+`"`, "Session-Timeout = 3600")
	h.report(first, "Start", 0, 0)
	h.pass(100)
	h.login(again, `User-Password=""`, "Session-Timeout = 3500")
	h.report(again, "Start", 0, 0)
	h.disconnected("80000004 " + code) // a device has one session
	h.pass(3440)
	h.report(again, "Interim-Update", 3440, 1000)
	h.disconnected("")
	h.pass(60)
	h.disconnected("80000005 " + code)
	h.login(first, `User-Password=""`, "used up")
}

func TestHotspotGuessing(t *testing.T) {
	r := newRegion(t)
	_, rows := cardBatch(t)
	r.feed(append(rows, r.nas(nasID, nasAddr, vendor.Mikrotik, ""))...)
	h := newHandler(t, r, testConfig())
	client, start := &radius.Client{ID: nasID, Vendor: vendor.Mikrotik, Secret: []byte(secret)}, time.Now()
	ask := func(code string, device int, later time.Duration) Reject {
		_, why := h.cards.guess(&radius.Request{Client: client, Received: start.Add(later), Attributes: attributes(t, func(b *attr.Builder) {
			b.String(attr.UserName, code)
			b.String(attr.CallingStationID, fmt.Sprint("device-", device))
		})})
		return why
	}
	want := func(what string, got, want Reject) {
		t.Helper()
		if got != want {
			t.Fatalf("%s: %d (%v), want %d", what, got, got, want)
		}
	}
	for range guessesOfDevice {
		want("a name that is no code", ask("ann", 0, 0), RejectUnknown)
		want("a wrong code", ask(cardCode(77), 0, 0), RejectUnknown)
	}
	want("a right code of that device", ask(cardCode(1), 0, 0), RejectCardGuessing)
	want("a right code of another", ask(cardCode(1), 1, 0), verified)
	for device := range guessesOfNAS - guessesOfDevice {
		want("a wrong code", ask(cardCode(77), device+2, 0), RejectUnknown)
	}
	want("a right code at that NAS", ask(cardCode(1), 1, 0), RejectCardGuessing)
	want("a minute later", ask(cardCode(1), 1, nasWindow), verified)
	want("the first device then", ask(cardCode(1), 0, nasWindow), RejectCardGuessing)
	want("after its window", ask(cardCode(1), 0, deviceWindow), verified)
}
