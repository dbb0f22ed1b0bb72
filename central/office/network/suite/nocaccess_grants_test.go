package suite_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/network/nocaccess"
	"meridian/central/office/testkit"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/grant"
)

// sees reads a region's whole feed and returns the grant that a node would find for a secret. It fails the test if a
// node of the first release would find the secret too.
func sees(t *testing.T, c *testkit.World, region, secret string) (g grant.Grant, found bool) {
	t.Helper()
	var rows []feed.Row
	testkit.Eventually(t, "the feed is numbered", func() bool {
		waiting, err := store.Read(t.Context(), c.Env.DB, "test", func(ctx context.Context, tx store.Tx) (waiting []string, err error) {
			if waiting, err = c.Env.DB.Feed(tx).Waiting(ctx); err == nil {
				rows, err = c.Env.DB.Feed(tx).Rows(ctx, region, 0, 1000)
			}
			return waiting, err
		})
		return err == nil && len(waiting) == 0
	})
	newest, versions := map[string]*feed.Operator{}, map[string]uint64{}
	for _, row := range rows {
		if bytes.Contains(row.Body, []byte(secret)) {
			t.Errorf("the feed holds the secret: %s", row.Body)
		}
		entity, err := row.Decode()
		testkit.Must(t, err)
		if o, ok := entity.(*feed.Operator); ok && row.Version > versions[o.ID] {
			newest[o.ID], versions[o.ID] = o, row.Version
		}
	}
	hash := sha256.Sum256([]byte(secret))
	for _, o := range newest {
		switch {
		case o.Revoked:
		case bytes.Equal(o.TokenHash, hash[:]):
			t.Errorf("a released node of %s admits %s", region, o.Login)
		case bytes.Equal(o.TokenHash, grant.Token.Key(hash)), bytes.Equal(o.TokenHash, grant.Credential.Key(hash)):
			g, err := grant.Read(*o)
			testkit.Must(t, err)
			return g, true
		}
	}
	return g, false
}

func expectIn(t *testing.T, c *testkit.World, secret string, want ...string) {
	t.Helper()
	for _, region := range []string{"north", "south"} {
		if _, found := sees(t, c, region, secret); found != slices.Contains(want, region) {
			t.Errorf("known in %s: %t; want it in %v only", region, found, want)
		}
	}
}

func issue(u testkit.User, region string) string {
	var out nocaccess.IssuedCredential
	u.Post(nocaccess.Path, nocaccess.CredentialRequest{Region: region}, &out)
	return out.Credential
}

func TestEdgesUseTheCentresPermissionNames(t *testing.T) {
	for _, p := range grant.Token.Permissions() {
		if !access.Permission(p).Known() {
			t.Errorf("the centre has no permission %s", p)
		}
		for _, role := range []access.Role{access.Admin, access.Writer, access.ReadOnly} {
			g, _ := grant.Read(feed.Operator{Role: string(role)})
			if atCentre := access.PrincipalOf(access.Operator{Role: role}).Can(access.Permission(p)); g.Can(p) != atCentre {
				t.Errorf("%s has %s at the centre: %t, at an edge: %t", role, p, atCentre, g.Can(p))
			}
		}
	}
}

func TestTokensFollowScopeRoleAndRevocation(t *testing.T) {
	c := testkit.Start(t)
	fay, lee := c.User("fay", access.Finance), c.User("lee", access.Admin, "north")
	expectIn(t, c, fay.Token, "north", "south")
	expectIn(t, c, lee.Token, "north")
	if g, _ := sees(t, c, "north", fay.Token); g.Login != "fay" || g.Limit == nil || g.Limit.String() != "10000.00" ||
		!g.Can(grant.MoneyRead) || g.Can(grant.NetworkRead) {
		t.Errorf("finance gets %+v", g)
	}
	c.Post("/v1/roles/finance", `{"permissions":["network:read"],"limits":{}}`, nil)
	if g, _ := sees(t, c, "north", fay.Token); !slices.Equal(g.Permissions, []grant.Permission{grant.NetworkRead}) || g.Limit != nil {
		t.Errorf("after the role's edit: %+v", g)
	}
	c.Post("/v1/users/lee", `{"regions":["south"]}`, nil)
	expectIn(t, c, lee.Token, "south")

	c.Post("/v1/regions", `{"name":"east"}`, nil)
	_, everywhere := sees(t, c, "east", fay.Token)
	if _, limited := sees(t, c, "east", lee.Token); !everywhere || limited {
		t.Errorf("a new region knows fay: %t, and lee: %t", everywhere, limited)
	}
	c.Post("/v1/users/fay/disable", nil, nil)
	expectIn(t, c, fay.Token)

	// The first release has revoked a user without withdrawing any grant.
	c.Exec(`UPDATE operators SET revoked = true WHERE id = $1`, lee.Principal.ID)
	c.Upgrade("staff.grants")
	testkit.Eventually(t, "the grant is withdrawn", func() bool {
		_, found := sees(t, c, "south", lee.Token)
		return !found
	})
}

func TestRegionalCredential(t *testing.T) {
	c := testkit.Shared(t)
	nina, ada := c.User("nina", access.NOC, "north"), c.User("ada", access.Admin)
	request := nocaccess.CredentialRequest{Region: "north"}
	c.User("carl", access.Cashier).Refused(http.StatusForbidden, "POST", nocaccess.Path, request)
	nina.Refused(http.StatusForbidden, "POST", nocaccess.Path, nocaccess.CredentialRequest{Region: "south"})
	nina.Refused(http.StatusBadRequest, "POST", nocaccess.Path, nocaccess.CredentialRequest{Region: "north", Days: nocaccess.MaxDays + 1})
	ada.Refused(http.StatusNotFound, "POST", nocaccess.Path, nocaccess.CredentialRequest{Region: "nowhere"})

	first, again := nina.Do("POST", nocaccess.Path, "once", request), nina.Do("POST", nocaccess.Path, "once", request)
	audit := c.Do("GET", "/v1/audit?limit=500", "", nil).Body
	if !strings.Contains(first.Body, grant.CredentialPrefix) || again.Status != first.Status || strings.Contains(again.Body+audit, grant.CredentialPrefix) ||
		!strings.Contains(audit, "regional-credential/north/nina") {
		t.Errorf("first %v, again %v, audit log %s", first, again, audit)
	}

	old := issue(nina, "north")
	current := issue(nina, "north")
	expectIn(t, c, old)
	expectIn(t, c, current, "north")
	testkit.NewClient(t, c.URL, current).Refused(http.StatusUnauthorized, "GET", nocaccess.Path, nil)
	var list api.List[nocaccess.RegionalAccess]
	nina.Get(nocaccess.Path, &list)
	if g, _ := sees(t, c, "north", current); len(list.Items) != 1 || list.Items[0].State != nocaccess.Unconfirmed ||
		g.Expires != list.Items[0].ExpiresAt.Unix() || list.Items[0].ExpiresAt.Sub(*list.Items[0].IssuedAt) != nocaccess.DefaultDays*24*time.Hour {
		t.Errorf("listed %+v, granted %+v", list, g)
	}
	admins := issue(ada, "south")
	if g, _ := sees(t, c, "south", admins); !g.Can(grant.SessionsDisconnect) || g.Can(grant.MoneyRead) || g.Can(grant.RegionsManage) {
		t.Errorf("an admin's credential allows %v", g.Permissions)
	}

	nina.Refused(http.StatusForbidden, "POST", nocaccess.Path+"/revoke", nocaccess.CredentialRevocation{Region: "north", Login: "ada"})
	ada.Post(nocaccess.Path+"/revoke", nocaccess.CredentialRevocation{Region: "north", Login: "nina"}, nil)
	expectIn(t, c, current)
	nina.Refused(http.StatusNotFound, "POST", nocaccess.Path+"/revoke", nocaccess.CredentialRevocation{Region: "north"})

	// A credential ends with the right to hold it, and does not return with that right.
	for _, change := range [][4]string{
		{"", `{"role":"cashier"}`, "", `{"role":"noc"}`},
		{"", `{"regions":["south"]}`, "", `{"regions":["north"]}`},
		{"/disable", `{}`, "/enable", `{}`},
	} {
		current = issue(nina, "north")
		c.Post("/v1/users/nina"+change[0], change[1], nil)
		expectIn(t, c, current)
		c.Post("/v1/users/nina"+change[2], change[3], nil)
		expectIn(t, c, current)
	}
}

func TestARegionalCredentialEndsWithThePassword(t *testing.T) {
	c := testkit.Shared(t)
	const password = `{"password":"correct horse battery"}`
	olga, colleague := c.User("olga", access.NOC), issue(c.User("omar", access.NOC), "north")
	first := issue(olga, "north")
	c.Post("/v1/users/olga/sign-in/password", password, nil)
	expectIn(t, c, first, "north") // no earlier password could have been stolen
	for _, reset := range [][2]string{{"password", password}, {"reset", `{"password":true}`}} {
		north, south := issue(olga, "north"), issue(olga, "south")
		expectIn(t, c, south, "south")
		c.Post("/v1/users/olga/sign-in/"+reset[0], reset[1], nil)
		expectIn(t, c, north)
		expectIn(t, c, south)
	}
	expectIn(t, c, colleague, "north")
}

//meridian:deep
func TestRegionalAccessPage(t *testing.T) {
	c := testkit.Start(t)
	b := c.Browser(access.NOC, "north")
	b.Open("/console/profile/regional")
	b.NotSee("south")
	b.Click("Get a credential")
	b.Check("regional-new")
	b.Fill("Valid for", "90 days")
	b.Click("Get a credential")
	b.See("shown only once")
	b.Axe()
	b.Screenshot("regional-issued")
	credential := b.Eval(`document.querySelector("pre").textContent`)
	if g, _ := sees(t, c, "north", credential); time.Until(time.Unix(g.Expires, 0)) < 89*24*time.Hour {
		t.Errorf("%q gives %+v", credential, g)
	}
	b.Click("Regional access")
	b.See("Not confirmed")
	b.NotSee(credential)
	b.Check("regional")
	b.Click("Revoke")
	b.Check("regional-revoke")
	b.Click("Revoke")
	b.See("The credential is revoked.", "You have none")
	expectIn(t, c, credential)
}
