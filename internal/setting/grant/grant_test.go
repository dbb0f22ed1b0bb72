//meridian:norace

package grant

import (
	"crypto/sha256"
	"reflect"
	"slices"
	"testing"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

func TestGrantSurvivesTheFeed(t *testing.T) {
	want := Grant{Kind: Token, User: "u1", Login: "fay", Role: "finance", Permissions: []Permission{BalancesAdjust}, Limit: new(money.Amount(0)), Expires: 7}
	sent := want.Row(sha256.Sum256([]byte("secret")))
	body, err := feed.Encode(sent)
	if err != nil {
		t.Fatal(err)
	}
	entity, err := (&feed.Row{Kind: feed.KindOperator, ID: sent.ID, Body: body}).Decode()
	if err != nil {
		t.Fatal(err)
	}
	got, err := Read(*entity.(*feed.Operator))
	if err != nil || !reflect.DeepEqual(got, want) || got.Expired(6) || !got.Expired(7) || len(sent.TokenHash) == sha256.Size {
		t.Errorf("%s reads as %+v, %v", body, got, err)
	}
}

func FuzzRead(f *testing.F) {
	row := Grant{Kind: Credential, User: "u1", Permissions: Token.Permissions()}.Row([sha256.Size]byte{})
	f.Add(row.ID, row.Role)
	f.Add("u1", "cashier")
	f.Add(row.ID, format+"{")
	f.Fuzz(func(t *testing.T, id, role string) {
		g, err := Read(feed.Operator{ID: id, Role: role})
		for _, p := range g.Permissions {
			if err != nil || !slices.Contains(g.Kind.Permissions(), p) {
				t.Errorf("%q gives %s, %v", role, p, err)
			}
		}
	})
}
