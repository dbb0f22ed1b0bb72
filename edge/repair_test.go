package edge

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/setting/grant"
	"meridian/radius/attr"
)

func (r *nocRegion) isolated() {
	r.t.Helper()
	r.until("the region is cut off", func() bool { return r.leader().Status().Mode == "isolated" })
}

func (r *nocRegion) setting(kind feed.SettingKind, key string, value any) {
	r.t.Helper()
	text, _ := json.Marshal(value)
	ref := feed.SettingRef{Kind: kind, Region: "north", Key: key}
	r.put(feed.KindOperator, ref.ID(), ref.Row(string(text)))
}

func (r *nocRegion) order(id string, o feed.Order) {
	r.t.Helper()
	o.ID = id
	r.put(feed.KindOrder, id, &o)
	r.until("the order is executed", func() (done bool) {
		r.nodes[0].store.View(func(s *fsm.State) { done = s.Count().Waiting == 0 })
		return done
	})
}

// state reads the first node's state, and checks that a snapshot gives the same.
func (r *nocRegion) state(read func(*fsm.State) any) (text string) {
	r.t.Helper()
	r.nodes[0].store.View(func(s *fsm.State) {
		loaded, err := fsm.Load(s.Dump())
		if text = fmt.Sprint(read(s)); err != nil || fmt.Sprint(read(loaded)) != text {
			r.t.Errorf("a snapshot loses %s: %v", text, err)
		}
	})
	return text
}

func TestRepairsAreChecked(t *testing.T) {
	r, log := loggedRegion(t)
	r.strictNAS()
	r.isolated()
	token := r.giveToken("noc", grant.Credential.Permissions()...)
	const spare = `"id":"spare","vendor":"generic","secret":"the-spare's-secret",`
	for _, step := range [][3]string{
		{"nas", spare + `"address":"192.0.2.1/24"`, "invalid_address"},
		{"nas", spare + `"address":"192.0.2.0/24","coa":"192.0.2.1:3799"`, "invalid_coa"},
		{"nas", spare + `"address":"::ffff:` + r.source.String() + `"`, "address_taken"},
		{"nas", `"id":"a/b","address":"192.0.2.1"`, "invalid_id"},
		{"nas", `"id":"spare","address":"192.0.2.1","vendor":"acme"`, "invalid_vendor"},
		{"nas", `"id":"spare","address":"192.0.2.1","vendor":"generic","secret":"short"`, "invalid_secret"},
		{"nas/change", spare + `"address":"192.0.2.1"`, "nas_unknown"},
		{"nas", spare + `"address":"192.0.2.1","coa":":1700","key":"1"`, `"of":"nas"`},
		{"nas", spare + `"address":"192.0.2.1","coa":":1700","key":"1"`, `"of":"nas"`},
		{"nas", spare + `"address":"192.0.2.1","coa":":1700"`, "nas_exists"},
		{"nas/change", `"id":"spare"`, "changes nothing"},
		{"nas/change", `"id":"spare","address":"192.0.2.2"`, `"by":"noc"`},
		{"repairs/password", `"login":"ann"`, "invalid_password"},
		{"repairs/password", `"login":"ann","password":"ticket"`, "invalid_reason"},
		{"repairs/password", `"login":"nobody","password":"hunter22"`, "not_found"},
		{"repairs/password", `"login":"ann","password":"hunter22"`, `"of":"password"`},
		{"repairs/binding", `"login":"ann","mac":"02:00"`, "invalid_mac"},
		{"repairs/binding", `"login":"ann"`, "not_bound"},
		{"repairs/bar", `"login":"ann","hours":73`, "invalid_hours"},
		{"repairs/bar", `"login":"ann","hours":0`, "invalid_hours"},
		{"repairs/bar", `"login":"ann"`, "not_barred"},
	} {
		if _, body := send(t, "POST", r.url(0, "/v1/"+step[0]), token, `{"reason":"ticket 17",`+step[1]+`}`); !strings.Contains(body, step[2]) {
			t.Errorf("%q: %s", step, body)
		}
	}
	if _, body := get(t, "GET", r.url(0, "/v1/nas"), token); !strings.Contains(body, `"address":"192.0.2.2","vendor":"generic","coa":"192.0.2.2:1700"`) {
		t.Errorf("the CoA address does not follow the NAS: %s", body)
	}
	if code, body := send(t, "POST", r.url(0, "/v1/repairs/password"), token, `{"login":"ann","password":"hunter22"}`); code != http.StatusBadRequest {
		t.Errorf("without a reason: %d %s", code, body)
	}
	kept := r.state(func(s *fsm.State) any { return string(s.Dump()) }) + log.String()
	if strings.Contains(kept, "hunter22") || strings.Contains(kept, "spare's-secret") {
		t.Error("the state or the log has a secret in clear")
	}
}

func TestRepairsLastUntilTheCentreDecides(t *testing.T) {
	r := newNOCRegion(t, 1)
	r.strictNAS()
	r.setting(loginrule.KindBinding, "sub-bob", loginrule.Binding{MAC: "02:00:00:00:00:01", Reset: 1})
	r.isolated()
	v := r.visit(0)
	v.expect("sign-in", r.giveCredential("noc", month, grant.Credential.Permissions()...), http.StatusOK, "Help a subscriber")
	values := func(s *fsm.State) any {
		nas, _ := s.NAS("nas")
		spare, _ := s.NAS("spare")
		password, _ := r.cfgs[0].Ring.Open(nil, s.FindLogin("ann", "nas", "").Password, []byte(feed.PasswordAAD("sub-ann")))
		held, _, _ := s.Held(feed.KindNAS, 0)
		return []any{nas.Vendor, spare.Address, string(password), s.Binding("sub-bob").MAC, len(held), held[0].Entity.(*feed.NAS).Vendor}
	}
	expect := func(want string) {
		t.Helper()
		if got := r.state(values); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	form := func(pairs ...string) url.Values {
		f := url.Values{"reason": {"a call"}}
		for i := 0; i < len(pairs); i += 2 {
			f.Set(pairs[i], pairs[i+1])
		}
		return f
	}
	r.login(0, "bob", "pw", nocSecret, false)
	r.expectLogins(0, "login=bob", "north-1 bob rejected bound")
	v.expect("logins", nil, http.StatusOK, "logins/repair?login=bob&amp;what=binding")
	v.expect("logins/repair?what=binding", form("login", "bob"), http.StatusOK, "The binding of bob was reset")
	v.expect("logins/repair", form("login", "anne", "password", "hunter22"), http.StatusConflict, "No running service", `value="anne"`, "!hunter22")
	v.expect("logins/repair", form("login", "ann", "password", "hunter22"), http.StatusOK, "can log in with the new password", "!hunter22")
	v.expect("nas/edit?id=nas", form("address", r.source.String(), "vendor", "mikrotik", "coa", ":3799"), http.StatusOK, "NAS nas was saved")
	decided := r.state(func(s *fsm.State) any { return s.Seq })
	v.expect("nas/edit", form("id", "spare", "address", "192.0.2.1", "vendor", "generic", "secret", "long-enough"), http.StatusOK, "192.0.2.1")

	row := r.nas(r.source)
	row.Vendor = "cisco"
	r.put(feed.KindNAS, "nas", row)
	r.setting(local.DecidedSetting, local.DecidedKey, local.Decided{Epoch: 2, Seq: 1000})
	expect("[mikrotik 192.0.2.1 hunter22  1 cisco]")
	r.setting(local.DecidedSetting, local.DecidedKey, json.RawMessage(`{"epoch":1,"seq":`+decided+`}`))
	expect("[cisco 192.0.2.1 pw 02:00:00:00:00:01 1 cisco]")
	r.setting(local.DecidedSetting, local.DecidedKey, local.Decided{Epoch: 1, Seq: 1000})
	expect("[cisco  pw 02:00:00:00:00:01 1 cisco]")
	v.expect("logins/repair", nil, http.StatusOK, "No repair waits")
}

func TestALiftEnds(t *testing.T) {
	r := newNOCRegion(t, 1)
	disconnects := r.strictNAS()
	r.order("bar", feed.Order{Subscription: "sub-ann", Action: feed.ActionBar})
	r.order("debt", feed.Order{Subscription: "sub-bob", Action: feed.ActionPause, To: feed.PauseDebt})
	r.isolated()
	token := r.giveToken("noc", grant.RegionsHelp)
	lift := func(login, want string) {
		t.Helper()
		if _, body := send(t, "POST", r.url(0, "/v1/repairs/bar"), token, `{"reason":"paid","login":"`+login+`"}`); !strings.Contains(body, want) {
			t.Fatalf("lift the bar of %s: %s", login, body)
		}
	}
	expect := func(ann, bob command.Reason) {
		t.Helper()
		got := r.state(func(s *fsm.State) any {
			return []command.Reason{s.FindLogin("ann", "nas", "").Reason, s.FindLogin("bob", "nas", "").Reason}
		})
		if want := fmt.Sprintf("[%v %v]", ann, bob); got != want {
			t.Errorf("logins get %s, want %s", got, want)
		}
	}
	lift("ann", "until")
	lift("bob", "until")
	expect(command.ReasonNone, command.ReasonNone)
	r.account(attr.AcctInterim, "ann", "a1", 1000, nil)
	if r.expectSessions("id=a1", "a1").Sessions[0].Disconnecting {
		t.Error("a session is disconnected during the lift")
	}

	r.order("holiday", feed.Order{Subscription: "sub-bob", Action: feed.ActionPause, To: feed.PauseHoliday})
	lift("bob", "on_holiday")
	expect(command.ReasonNone, command.ReasonSuspended)

	shorter := local.Action{ID: "shorter", Kind: local.BarLifted, By: local.Staff, User: "noc", Reason: "a mistake", Subscription: "sub-ann"}
	r.until("the lift is shortened", func() bool {
		r.nodes[0].store.View(func(s *fsm.State) { shorter.Until = s.Now/1_000_000 + 1 })
		return r.nodes[0].act(t.Context(), shorter) == nil
	})
	if got := <-disconnects; got.Text(attr.AcctSessionID) != "a1" {
		t.Errorf("Disconnect %v", got)
	}
	expect(command.ReasonBarred, command.ReasonSuspended)
}
