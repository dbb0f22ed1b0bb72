package suite_test

import (
	"crypto/sha256"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/staff/roles"
	"meridian/central/office/testkit"
	"meridian/internal/pure/feed"
)

func TestUserLifeCycle(t *testing.T) {
	c := testkit.Start(t)
	const create = `{"login":"omar","role":"agent","regions":["north"],"name":"<script>' OR 1=1","email":"omar@example.com","language":"ar","new_token":true}`
	var omar roles.UserWithToken
	if err := json.Unmarshal([]byte(c.Do(post, "/v1/users", "once", create).Body), &omar); err != nil || omar.Token == "" {
		t.Fatalf("created %+v: %v", omar, err)
	}
	if again := c.Do(post, "/v1/users", "once", create); again.Status != 201 || strings.Contains(again.Body, omar.Token) {
		t.Errorf("the replay is %+v", again)
	}
	if audit := c.Do(get, "/v1/audit", "", nil).Body; strings.Contains(audit, omar.Token) || !strings.Contains(audit, "POST /v1/users") {
		t.Errorf("the audit log is %s", audit)
	}
	client := testkit.NewClient(t, c.URL, omar.Token)
	var me roles.Me
	client.Get("/v1/me", &me)
	if me.Name != "<script>' OR 1=1" || me.Language != "ar" || !slices.Equal(me.Regions, []string{"north"}) || me.Limits["payments:take"] != "200.00" {
		t.Errorf("me is %+v", me)
	}

	c.Post("/v1/users/omar", `{"role":"noc","regions":[]}`, nil)
	client.Get("/v1/me", &me)
	if me.Role != access.NOC || len(me.Regions) != 0 || me.Email != "omar@example.com" || slices.Contains(me.Permissions, access.MoneyRead) {
		t.Errorf("after the change, me is %+v", me)
	}
	c.Post("/v1/users/omar/disable", nil, nil)
	client.Refused(401, get, "/v1/me", nil)
	c.Refused(409, post, "/v1/users/omar/token", nil)
	c.Refused(409, post, "/v1/users", `{"login":"omar","role":"cashier"}`)
	c.Post("/v1/users/omar/enable", nil, nil)
	client.Refused(401, get, "/v1/me", nil)
	c.Post("/v1/users/omar/token", nil, &omar)
	testkit.NewClient(t, c.URL, omar.Token).Get("/v1/me", nil)

	c.Post("/v1/users", `{"login":"no-token-1","role":"cashier"}`, nil)
	c.Post("/v1/users", `{"login":"no-token-2","role":"admin"}`, nil)
	var list api.List[roles.User]
	if c.Get("/v1/users?q=TOKEN&limit=1", &list); len(list.Items) != 1 || list.Items[0].HasToken || list.Next != "no-token-1" {
		t.Errorf("the list is %+v", list)
	}
	for field, body := range map[string]string{
		"role": `{"login":"x","role":"king"}`, "email": `{"login":"x","role":"noc","email":"a@b\r\nBcc: c@d"}`, "login": `{"login":"a b","role":"noc"}`,
		"language": `{"login":"x","role":"noc","language":"xx"}`, "zone": `{"login":"x","role":"noc","zone":"Mars/Base"}`,
	} {
		if f := c.Refused(400, post, "/v1/users", body); f.Field != field {
			t.Errorf("%s: %+v", body, f)
		}
	}
	c.Refused(404, post, "/v1/users", `{"login":"x","role":"noc","regions":["atlantis"],"token":"a-token-of-enough-letters"}`)
}

func TestADisabledUsersLoginIsReusedOnlyOnRequest(t *testing.T) {
	c := testkit.Shared(t)
	const first, second = "the-first-token-of-the-temp", "the-second-token-of-the-temp"
	status := func(token string) int { return testkit.NewClient(t, c.URL, token).Do("GET", "/v1/me", "", nil).Status }
	temp := func(token string, reuse bool) object {
		return object{"login": "temp", "role": "auditor", "token": token, "reuse_login": reuse}
	}
	c.Equal("a short token", c.Refused(400, post, "/v1/users", temp("short", false)).Field, "token")
	c.Equal("two tokens", c.Refused(400, post, "/v1/users", object{"login": "temp", "role": "noc", "token": first, "new_token": true}).Field, "token")
	var before, after struct{ ID, Role, Token string }
	c.Post("/v1/users", object{"login": "temp", "role": "operator", "token": first}, &before)
	c.Equal("the token in the response", before.Token, "")
	c.Equal("the same login in capitals", c.Refused(409, post, "/v1/users", object{"login": "Temp", "role": "noc"}).Field, "login")
	c.Equal("the given token", status(first), 200)
	c.Equal("an active user's login", c.Refused(409, post, "/v1/users", temp(second, true)).Field, "login")

	c.Post("/v1/users/temp/disable", nil, nil)
	c.Post("/v1/users/temp/disable", nil, nil) // nothing is left to do
	c.Refused(404, post, "/v1/users/nobody/disable", nil)
	c.Equal("the disabled user's token", status(first), 401)
	c.Equal("without reuse_login", c.Refused(409, post, "/v1/users", temp(second, false)).Field, "login")
	c.Equal("the old token again", c.Refused(409, post, "/v1/users", temp(first, true)).Field, "token")

	c.Post("/v1/users", temp(second, true), &after)
	c.Equal("the id", after.ID, before.ID)
	c.Equal("the role", after.Role, "auditor")
	c.Equal("the old token", status(first), 401)
	c.Equal("the new token", status(second), 200)
	c.Lacks(c.Do("GET", "/v1/audit?limit=500", "", nil).Body, first, second)
}

func TestTheLastAdminStays(t *testing.T) {
	c := testkit.Start(t)
	c.User("regional", access.Admin, "north")
	for _, change := range [][2]string{{"/disable", ""}, {"", `{"role":"finance"}`}, {"", `{"regions":["north"]}`}, {"/token/remove", ""}} {
		c.Refused(409, post, "/v1/users/admin"+change[0], change[1])
	}
	for _, role := range []string{"admin", "operator", "auditor"} {
		c.Refused(409, post, "/v1/roles/"+role, `{"permissions":[]}`)
	}
	c.User("second", access.Admin)
	c.Post("/v1/users/admin", `{"role":"finance"}`, nil)
}

func TestNobodyGrantsMoreThanTheyHold(t *testing.T) {
	c := testkit.Shared(t)
	const desk = `"personal:read","money:read","customers:read","payments:take","catalog:read","approvals:read","invoices:read"`
	c.Post("/v1/roles", `{"name":"supervisor","permissions":[`+desk+`,"staff:read","staff:manage"],"limits":{"payments:take":"5000"}}`, nil)
	boss, local := c.User("boss", "supervisor"), c.User("local", "supervisor", "north")
	c.User("fin", access.Finance)

	boss.Post("/v1/users", `{"login":"till","role":"cashier"}`, nil)
	for _, try := range [][2]string{
		{"/v1/users", `{"login":"x","role":"admin"}`},
		{"/v1/users", `{"login":"x","role":"agent"}`},
		{"/v1/users", `{"login":"x","role":"operator","token":"a-token-of-enough-letters"}`},
		{"/v1/users/fin/disable", ``},
		{"/v1/users/boss", `{"role":"finance"}`},
		{"/v1/users/fin/token", ``},
		{"/v1/users/admin", `{"email":"boss@example.com"}`},
		{"/v1/roles", `{"name":"more","permissions":["nas:write"]}`},
		{"/v1/roles/supervisor", `{"limits":{}}`},
		{"/v1/roles/cashier", `{"limits":{"payments:take":"5000.01"}}`},
		{"/v1/roles/finance", `{"permissions":[]}`},
	} {
		boss.Refused(403, post, try[0], try[1])
	}
	local.Post("/v1/users", `{"login":"till-north","role":"cashier","regions":["north"]}`, nil)
	local.Refused(403, post, "/v1/users", `{"login":"x","role":"cashier"}`)
	local.Refused(403, post, "/v1/users/local", `{"regions":["north","south"]}`)
	local.Refused(404, post, "/v1/users/till/token", nil)
}

func TestEditingRoles(t *testing.T) {
	c := testkit.Start(t)
	noc := c.User("nadia", access.NOC)
	noc.Refused(403, get, "/v1/offerings", nil)
	var role roles.Role
	c.Post("/v1/roles/noc", `{"permissions":["catalog:read"]}`, &role)
	if !role.Edited || role.Users != 1 {
		t.Errorf("the role is %+v", role)
	}
	noc.Get("/v1/offerings", nil)
	noc.Refused(403, get, "/v1/nas", nil)
	c.Post("/v1/roles/noc/delete", nil, nil)
	noc.Get("/v1/nas", nil)

	c.Post("/v1/roles", `{"name":"night","permissions":["payments:take"],"limits":{"payments:take":"0"}}`, nil)
	c.Refused(409, post, "/v1/roles", `{"name":"night","permissions":[]}`)
	c.User("owl", "night")
	c.Refused(409, post, "/v1/roles/night/delete", nil)
	c.Post("/v1/users/owl/disable", nil, nil)
	c.Post("/v1/roles/night/delete", nil, nil)
	c.Refused(400, post, "/v1/users/owl/enable", nil)
	for _, body := range []string{
		`{"name":"Bad Name","permissions":[]}`, `{"name":"x","permissions":["world:rule"]}`,
		`{"name":"x","permissions":[],"limits":{"payments:take":"-1"}}`, `{"name":"x","permissions":[],"limits":{"nas:write":"1"}}`,
	} {
		c.Refused(400, post, "/v1/roles", body)
	}

	var described api.List[roles.Permission]
	c.Get("/v1/permissions", &described)
	for _, p := range access.AllPermissions() {
		if p != access.SignedIn && !slices.ContainsFunc(described.Items, func(d roles.Permission) bool { return d.Name == p }) {
			t.Errorf("permissions.go does not describe %s", p)
		}
	}
}

// An edge admits whoever has a plain operator row that is not revoked, and knows no limits for them.
func TestOnlyFixedRolesOfAllRegionsGetAPlainOperatorRow(t *testing.T) {
	c := testkit.Start(t)
	edgeAdmits := func(region string, u testkit.User) bool {
		testkit.Eventually(t, "the feed is numbered", func() bool { return len(c.Texts(`SELECT entity FROM feed_pending WHERE region = $1`, region)) == 0 })
		rows := c.Texts(`SELECT convert_from(body, 'UTF8') FROM feed_rows
			WHERE region = $1 AND kind = 'operator' AND entity = $2 ORDER BY version DESC LIMIT 1`,
			region, u.Principal.ID)
		var row feed.Operator
		return len(rows) > 0 && json.Unmarshal([]byte(rows[0]), &row) == nil && !row.Revoked
	}
	expect := func(want bool, users ...testkit.User) {
		t.Helper()
		for _, u := range users {
			if got := edgeAdmits("north", u); got != want {
				t.Errorf("%s: admitted %v, want %v", u.Principal.Login, got, want)
			}
			u.Get("/v1/me", nil)
		}
	}
	clerk, noc, limited := c.User("clerk", access.Writer), c.User("noc", access.NOC), c.User("limited", access.ReadOnly, "north")
	expect(true, clerk)
	expect(false, noc, limited)
	c.Post("/v1/users/clerk", `{"role":"cashier"}`, nil)
	c.Post("/v1/users/limited", `{"regions":[]}`, nil)
	expect(false, clerk)
	expect(true, limited)
	c.Post("/v1/regions", `{"name":"east"}`, nil)
	if edgeAdmits("east", clerk) || edgeAdmits("east", noc) || !edgeAdmits("east", limited) {
		t.Error("a new region is seeded with the wrong users")
	}
}

func TestUsersInTheOldColumnsAreReadAndConverted(t *testing.T) {
	c := testkit.Start(t)
	noc, clerk := c.User("noc", access.NOC, "north"), c.User("clerk", access.Writer)

	// 0.5.0 saves a user of a fixed role.
	own := access.HashToken(clerk.Token)
	c.Exec(`UPDATE operators SET role = 'operator', token_hash = $1, staff_token_hash = NULL WHERE login = 'clerk'`, own[:])
	// 0.1.0 has revoked a user, and created them again as an auditor with another token.
	c.Exec(`UPDATE operators SET revoked = true WHERE login = 'noc'`)
	noc.Refused(401, get, "/v1/me", nil)
	const token = "a-token-from-an-earlier-release"
	hash := access.HashToken(token)
	c.Exec(`UPDATE operators SET revoked = false, role = 'auditor', token_hash = $1 WHERE login = 'noc'`, hash[:])
	check := func() {
		t.Helper()
		noc.Refused(401, get, "/v1/me", nil)
		var auditor, operator roles.Me
		testkit.NewClient(t, c.URL, token).Get("/v1/me", &auditor)
		clerk.Get("/v1/me", &operator)
		c.Want("auditor operator", auditor.Role, operator.Role)
	}
	check()
	c.Upgrade("staff.columns")
	check()

	// 0.5.0 reads these columns if token_hash is 16 zero bytes and the start of the id's SHA-256.
	c.Equal("the rows", c.Texts(`SELECT login || ':' || staff_role || ':' || regions FROM operators
		WHERE staff_token_hash IN ($1, $2) ORDER BY login`, own[:], hash[:]), "[clerk:operator: noc:auditor:]")
	sum := sha256.Sum256([]byte(clerk.Principal.ID))
	c.Equal("the locked row", c.Text(`SELECT login FROM operators WHERE token_hash = $1`, append(make([]byte, 16), sum[:16]...)), "clerk")
}
