package aaa

import (
	"testing"

	"meridian/internal/setting/realm"
	"meridian/radius"
	"meridian/radius/attr"
)

func TestASandboxAsksNoHomeServer(t *testing.T) {
	home := newNode(t, "generic")
	cfg := testConfig()
	cfg.Sandbox = true
	n := newNodeWith(t, cfg, "generic")
	n.putSetting(realm.KindRoute, "old", show(realm.Route{Region: "north", Realms: []string{"old"}, TimeoutMS: 1000,
		Servers: []realm.Server{{Auth: home.server.AuthAddr().String(), Acct: home.server.AcctAddr().String(),
			Secret: n.seal(secret, realm.SecretAAD("old"))}}}))

	got, err := n.exchange(radius.CodeAccessRequest, n.server.AuthAddr(), func(b *attr.Builder, authenticator [16]byte) {
		b.String(attr.UserName, "eve@old")
		b.UserPassword([]byte("pw"), []byte(secret), authenticator)
	})
	if err != nil || got.Code != radius.CodeAccessReject || got.Attributes.Text(attr.ReplyMessage) != RejectSandbox.Message() {
		t.Errorf("the login gets %+v: %v", got, err)
	}
	got, err = n.exchange(radius.CodeAccountingRequest, n.server.AcctAddr(), func(b *attr.Builder, _ [16]byte) {
		b.String(attr.UserName, "eve@old")
		b.String(attr.AcctSessionID, "s")
		b.Uint32(attr.AcctStatusType, uint32(attr.AcctStart))
	})
	if err != nil || got.Code != radius.CodeAccountingResponse {
		t.Errorf("the accounting gets %+v: %v", got, err)
	}
	if s := home.server.Stats(); s.Auth.Received+s.Acct.Received != 0 {
		t.Errorf("the home server got packets: %+v", s)
	}
}
