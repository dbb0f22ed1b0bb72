package suite_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/takeover/pack"
)

func TestUploadedPackagesAreComparedWithEachOther(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t).Centre
	near, own := newBranch(t, c, "near"), newBranch(t, c, "own")
	far := &branch{near.World, "far", branches.Path + "/far"}
	far.Post(branches.Path, branches.NewBranch{ID: "far", Name: "far", Region: "south"}, nil)
	numbered := func(id, number string) []any {
		return []any{pack.Customer{ID: id, Name: id}, pack.Account{ID: id, Customer: id, Number: number}, service(id)}
	}
	near.uploadRows(time.Now(), numbered("ann", "1001"), withService("gone", func(s *pack.Subscription) { s.Status = "closed" }))
	far.uploadRows(time.Now(), numbered("bob", "2001"))
	own.uploadRows(time.Now(), numbered("ann", "3001"), numbered("bob", "3002"), numbered("gone", "1001"))
	want := []branches.Collision{
		{Number: "1001", Branch: "near"},
		{Subscription: "ann", Login: "ann", Blocked: true, Branch: "near"},
		{Subscription: "bob", Login: "bob", NewLogin: "bob.own", Branch: "far"},
	}
	if got := list[branches.Collision](own, own.path+"/collisions"); !slices.Equal(got, want) {
		t.Errorf("the collisions are %+v, want %+v", got, want)
	}
}

func TestLoginsByMACAddressNeedTheirRule(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "ipoe")
	f.take(time.Now(), subscriber("ppp", 0),
		withService("any", func(s *pack.Subscription) { s.Login, s.Password, s.PasswordType = "02:aa:00:00:00:41", "", "any" }),
		withService("none", func(s *pack.Subscription) { s.Login, s.Password = "02:aa:00:00:00:42", "" }))
	proposed := func() bool {
		return strings.Contains(strings.Join(f.run("/maps", "{}").Result.Notes, " "), "--identify-by mac --no-password")
	}
	f.run("/dry-runs", "{}")
	f.Equal("without the rule", f.differences(), "02:aa:00:00:00:41 mac_login [rules]\n02:aa:00:00:00:42 mac_login [rules]")
	f.Equal("the rule is proposed", proposed(), true)

	f.Post("/v1/login-rules", `{"region":"north","identify_by":["mac"],"no_password":true}`, nil)
	f.Equal("the rule is proposed again", proposed(), false)
	f.run("/checks", "{}")
	f.run("/dry-runs", "{}")
	f.Equal("with the rule", f.differences(), "")
}
