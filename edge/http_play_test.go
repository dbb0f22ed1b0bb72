package edge

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/setting/entitlement"
)

// The region has no centre.
func TestNodeAnswersAMediaServer(t *testing.T) {
	r := newNOCRegion(t, 1)
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	ann := entitlement.NewToken(key, "sub-ann", "")
	expect := func(serverKey, token, stream, want string) {
		t.Helper()
		r.until("the node answers "+want, func() bool {
			req, err := http.NewRequestWithContext(t.Context(), http.MethodGet,
				r.url(0, "/v1/play/"+serverKey+"?request_type=new_session&name="+stream+"&token="+token), nil)
			if err != nil {
				t.Fatal(err)
			}
			res, err := http.DefaultClient.Do(req)
			if err != nil {
				t.Fatal(err)
			}
			defer res.Body.Close()
			var refusal httpError
			if err := json.NewDecoder(res.Body).Decode(&refusal); err != nil {
				t.Fatal(err)
			}
			h := res.Header
			return want == strings.Join(strings.Fields(fmt.Sprintln(res.StatusCode, refusal.Code, h.Get("X-Userid"),
				h.Get("X-Max-Sessions"), h.Get("X-Authduration"))), " ")
		})
	}
	set := func(kind feed.SettingKind, name, value string) {
		ref := feed.SettingRef{Kind: kind, Key: name}
		r.put(feed.KindOperator, ref.ID(), ref.Row(value))
	}
	expect("key", ann, "basic", "401 unauthorized")

	hash := sha256.Sum256([]byte("key"))
	server, err := json.Marshal(entitlement.MediaServer{KeyHash: hash[:], PublicKey: key[ed25519.SeedSize:], Grants: map[string]entitlement.Grant{
		"flat": {Packages: []string{"basic"}, Devices: 2}, "sport": {Packages: []string{"sport"}, Devices: 1, AddOn: true},
	}})
	if err != nil {
		t.Fatal(err)
	}
	set(entitlement.KindServer, "tv", string(server))
	expect("key", ann, "basic/one", "200 sub-ann 2 180")
	expect("other", ann, "basic/one", "401 unauthorized")
	expect("key", ann, "sport", "403 not_in_packages")
	expect("key", "sub-ann", "basic", "403 invalid_token")
	expect("key", entitlement.NewToken(key, "sub-elsewhere", ""), "basic", "403 not_in_plan")

	r.put(feed.KindOffering, feed.OfferingKey("sport", 1), &tariff.Offering{ID: "sport", Version: 1, Name: "Sport", Currency: "EUR", Service: "internet",
		Recurring: tariff.EachDays(10*money.Micro, 30), Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60}, Overrun: tariff.Owed})
	r.put(feed.KindSubscription, "sub-sport", &feed.Subscription{ID: "sub-sport", Account: "acc-ann", Login: "sport", Offering: "sport"})
	r.put(feed.KindSubscription, "sub-poor", &feed.Subscription{ID: "sub-poor", Account: "acc-poor", Login: "poor", Offering: "sport"})
	expect("key", entitlement.NewToken(key, "sub-poor", ""), "sport", "403 unpaid")
	expect("key", ann, "sport", "403 not_in_packages")
	r.put(feed.KindLease, "acc-ann/cash", &feed.Lease{Bucket: "acc-ann/cash", Account: "acc-ann", Unit: "EUR", Epoch: 1, Granted: 10 * money.Micro})
	expect("key", ann, "sport", "200 sub-ann 3 180")

	set(entitlement.KindToken, entitlement.TokenKey("tv", "sub-ann"), `"2"`)
	expect("key", ann, "basic", "403 invalid_token")
	ann = entitlement.NewToken(key, "sub-ann", `"2"`)
	expect("key", ann, "basic", "200 sub-ann 3 180")
	r.put(feed.KindOrder, "bar", &feed.Order{ID: "bar", Subscription: "sub-ann", Action: feed.ActionBar})
	expect("key", ann, "basic", "403 barred")
	r.put(feed.KindOrder, "end", &feed.Order{ID: "end", Subscription: "sub-ann", Action: feed.ActionTerminate})
	expect("key", ann, "basic", "403 terminated")
}
