package suite_test

import (
	"net/http"
	"strings"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/office/network/loginrules"
	"meridian/central/office/testkit"
)

func startWithAccessPoints(t *testing.T) (*testkit.World, testkit.Subscriber) {
	c := testkit.Start(t)
	ada := c.Subscriber("Ada", "ada", "north", "1.00")
	c.Post("/v1/nas", `{"id":"aps","region":"north","address":"127.0.9.0/24","coa":":3799","vendor":"generic","secret":"first-secret"}`, nil)
	return c, ada
}

func TestRoutes(t *testing.T) {
	c, ada := startWithAccessPoints(t)
	bob, sam := c.Subscriber("Bob", "bob", "north", ""), c.Subscriber("Sam", "sam", "south", "")
	admin := c.User("nina", access.Admin, "north")
	adas, bobs, nas := "/v1/subscriptions/"+ada.Subscription, "/v1/subscriptions/"+bob.Subscription, "/v1/nas/aps"
	c.Post("/v1/subscriptions/"+sam.Subscription+"/identifiers", `{"type":"msisdn","value":"+1 555 0100 777"}`, nil)
	c.Post(loginrules.Path, `{"region":"south","trim":true}`, nil)

	// A step is a path, the body of a POST, and a part of the response.
	for _, step := range [][3]string{
		{loginrules.Path, `{"region":"north","no_password":true}`, "needs an identifier"},
		{loginrules.Path, `{"region":"north","realms":["@isp"]}`, "not a realm"},
		{loginrules.Path, `{"region":"north","identify_by":["alias"]}`, "not a type"},
		{loginrules.Path, `{"region":"north","nas":"typo"}`, "no such NAS"},
		{loginrules.Path, `{"region":"north","nas":"aps","trim":true}`, `"trim":true`},
		{loginrules.Path, "", `[{"region":"north","nas":"aps","trim":true}]`},

		{adas + "/identifiers", `{"type":"mac","value":"0200.5E10.0001"}`, `"type":"mac"`},
		{adas + "/identifiers", `{"type":"alias","value":"sam"}`, `"type":"alias"`},
		{adas + "/identifiers", "", `[{"type":"alias","value":"sam","within":"north"},{"type":"mac","value":"02:00:5e:10:00:01"}]`},
		{adas + "/identifiers", `{"type":"alias","value":"bob"}`, "has this login"},
		{adas + "/identifiers", `{"type":"alias","value":"x","within":"south"}`, "works only in"},
		{adas + "/identifiers", `{"type":"msisdn","value":"15550100777"}`, "of another region"},
		{adas + "/identifiers", `{"type":"port","value":"7","within":"aps"}`, "the same ports"},
		{adas + "/identifiers", `{"type":"mac","value":"02:00"}`, "not a MAC"},
		{bobs + "/identifiers", `{"type":"mac","value":"02005e100001"}`, "belongs to subscription " + ada.Subscription},
		{bobs + "/identifiers/remove", `{"type":"mac","value":"02005e100001"}`, "choose one of this"},
		{adas + "/identifiers/remove", `{"type":"mac","value":"02005e100001"}`, `"type":"mac"`},
		{bobs + "/identifiers", `{"type":"mac","value":"02005e100001"}`, `"type":"mac"`},
		{adas + "/binding", `{"mac":"02005e100001","exempt":true}`, "no MAC address can be set"},

		{"/v1/nas/change", `{"nas":"aps","address":"127.0.9.1/24"}`, "host bits"},
		{"/v1/nas/change", `{"nas":"aps","coa":"127.0.9.1:3799"}`, "only the port"},
		{nas + "/rotate-secret", `{"secret":"short"}`, "too short"},
		{nas + "/rotate-secret", `{"secret":"second-secret"}`, "old_secret_until"},
		{nas + "/security", `{"message_authenticator":"require"}`, `"require","old_secret_until"`},
		{nas + "/rotate-secret", `{"secret":"third-secret"}`, "two secrets already"},
		{"/v1/nas/change", `{"nas":"aps","secret":"after-a-leak"}`, `"version"`},
		{nas + "/security", "", `"require"}`},

		{"/v1/nas/remove", `{"nas":"aps"}`, `"removed":true`},
		{"/v1/nas", `{"id":"aps","region":"north","address":"127.0.9.1","vendor":"generic","secret":"first-secret"}`, `"version"`},
		{nas + "/security", "", `"auto"}`},
		{loginrules.Path, "", `"items":[]`},
	} {
		method, body := http.MethodPost, any(step[1])
		if step[1] == "" {
			method, body = http.MethodGet, nil
		}
		if got := admin.Do(method, step[0], "", body); !strings.Contains(got.Body, step[2]) {
			t.Errorf("%q: %d %s", step, got.Status, got.Body)
		}
	}
	audit := c.Do(http.MethodGet, "/v1/audit?limit=200", "", nil).Body
	if !strings.Contains(audit, "old_secret_until") || strings.Contains(audit, "second-secret") || strings.Contains(audit, "15550100777") {
		t.Errorf("the audit log: %s", audit)
	}

	t.Run("a hash replaces both forms of the password", func(t *testing.T) {
		in := accounts.NewPassword{Subscription: ada.Subscription, Password: strings.Repeat("ab", 16)}
		for _, in.PasswordType = range []string{"md5", "nt"} {
			if sub, err := c.Env.Core.Accounts.SetPassword(t.Context(), in); err != nil || (len(sub.NTHash) > 0) != (in.PasswordType == "nt") {
				t.Errorf("%s: NT hash %x, %v", in.PasswordType, sub.NTHash, err)
			}
		}
		in.PasswordType = "sha1"
		if _, err := c.Env.Core.Accounts.SetPassword(t.Context(), in); len(fault.List(err)) != 1 {
			t.Errorf("a hash of the wrong length: %v", err)
		}
	})
}

//meridian:deep
func TestBrowserLoginRulesAndDevices(t *testing.T) {
	c, ada := startWithAccessPoints(t)
	b := c.Browser(access.NOC, "north")
	b.Open("/console/nas/aps")
	b.Click("Login rules")
	b.Check("login-rules-form")
	b.Tick("A known identifier needs no password", true)
	b.Click("Save")
	b.See("needs an identifier")
	b.Tick("MAC address", true)
	b.Click("Save")
	b.See("MAC address · A known identifier")
	b.Check("login-rules")
	b.Open("/console/login-rules/edit?region=north&nas=aps")
	b.Click("Use the region's rules")
	b.Click("Use the region's rules")
	b.See("Saved")
	b.NotSee("A known identifier")

	b.Open("/console/nas/aps/security")
	b.Check("nas-security")
	b.Fill("New shared secret", "second-secret")
	b.Click("Change the secret")
	b.See("Both secrets work until")
	b.Click("Stop accepting the old secret")
	b.Tick("Always (safest)", true)
	b.Click("Save")
	var n loginrules.NASSecurity
	if c.Get("/v1/nas/aps/security", &n); n.MessageAuthenticator != "require" || n.OldSecretUntil != nil {
		t.Errorf("the NAS has %+v", n)
	}

	c.SignIn(b, c.User("alex", access.Agent, "north"))
	b.Open("/console/customers/" + ada.Customer)
	b.Click("Device and line")
	b.Fill("Allow only this MAC address", "0200.5e10.0001")
	b.Click("Save")
	b.Fill("Identifier", "0200.5e10.0002")
	b.Click("Add an identifier")
	b.See("02:00:5e:10:00:01", "02:00:5e:10:00:02")
	b.Check("customer-devices")
	b.Fill("IPv4 address", "192.0.2.300")
	b.Click("Save the address")
	b.See("IPv4 host address")
	b.Fill("IPv4 address", "192.0.2.30")
	b.Click("Save the address")
	var fixed struct{ Address string }
	c.Get("/v1/subscriptions/"+ada.Subscription, &fixed)
	c.Equal("the fixed address", fixed.Address, "192.0.2.30")

	b.Click("Reset the binding")
	b.Click("Remove")
	b.Click("Remove")
	b.See("known only by its login")
	b.NotSee("02:00:5e")
}
