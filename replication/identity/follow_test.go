package identity

import (
	"crypto/tls"
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// certified returns a bundle with a new key that ca has certified until then.
func certified(ca *CA, id ID, until time.Time) *Bundle {
	key := must(NewKey())
	return &Bundle{ID: id, KeyPEM: key, CAPEM: ca.Certificate(), CertPEM: must(ca.Certify(id, must(PublicKey(key)), until))}
}

func connect(server, client *tls.Config) error {
	a, b := net.Pipe()
	served := make(chan error)
	go func() {
		err := tls.Server(a, server).Handshake()
		a.Close()
		served <- err
	}()
	conn := tls.Client(b, client)
	err := conn.Handshake()
	if err == nil {
		conn.Read(make([]byte, 1)) // until the server has judged the client's certificate
	}
	b.Close()
	return errors.Join(err, <-served)
}

func TestRenewedCertificateIsUsedWithoutRestart(t *testing.T) {
	now := time.Now().Truncate(time.Second)
	ca := must(NewCA("test", now.Add(-time.Hour), 48*time.Hour))
	other := must(NewCA("other", now, 48*time.Hour))
	id, file := Node("north", "north-1"), filepath.Join(t.TempDir(), "node.crt")
	node := certified(ca, id, now.Add(-time.Minute)) // expired
	if err := node.Follow(file); err != nil {
		t.Fatal(err)
	}
	own, signer := must(node.TLS(NodesOf("north"))), must(node.Signer())
	peer := must(certified(ca, Node("north", "north-2"), now.Add(time.Hour)).TLS(NodesOf("north")))
	public, until := must(PublicKey(node.KeyPEM)), now.Add(24*time.Hour)

	for _, step := range []struct {
		name  string
		cert  []byte
		taken bool
	}{
		{"garbage", []byte("garbage"), false},
		{"another key", certified(ca, id, until).CertPEM, false},
		{"another name", must(ca.Certify(Node("north", "north-9"), public, until)), false},
		{"another authority", must(other.Certify(id, public, until)), false},
		{"a renewal", must(ca.Certify(id, public, until)), true},
	} {
		if err := os.WriteFile(file, step.cert, 0o600); err != nil {
			t.Fatal(err)
		}
		node.followed.readAt = time.Time{}
		if ends, renewed := node.RenewedUntil(); renewed != step.taken || ends.Equal(until) != step.taken {
			t.Errorf("%s: renewed %t until %s", step.name, renewed, ends)
		}
		asServer, asClient := connect(own, peer), connect(peer, own)
		message := []byte("checkpoint")
		signed := must(NewVerifier(ca.Certificate())).Verify(signer.Certificate(), message, must(signer.Sign(message)), id, now)
		if (asServer == nil) != step.taken || (asClient == nil) != step.taken || (signed == nil) != step.taken {
			t.Errorf("%s: as server %v, as client %v, signature %v", step.name, asServer, asClient, signed)
		}
	}
}

func TestAdmission(t *testing.T) {
	now := time.Now()
	ca := must(NewCA("test", now, time.Hour))
	centre := certified(ca, Centre(), now.Add(time.Hour))
	for name, c := range map[string]struct {
		by     *Bundle
		change func(*Admission)
		region string
		after  time.Duration
		want   error
	}{
		"valid":            {by: centre, region: "north"},
		"expired":          {by: centre, region: "north", after: 2 * time.Minute, want: ErrUntrusted},
		"another region":   {by: centre, region: "south", want: ErrWrongPeer},
		"signed by a node": {by: certified(ca, Node("north", "north-2"), now.Add(time.Hour)), region: "north", want: ErrWrongPeer},
		"another address":  {by: centre, region: "north", change: func(a *Admission) { a.Raft = "192.0.2.9:7001" }, want: ErrSignature},
		"a removal added":  {by: centre, region: "north", change: func(a *Admission) { a.Replaces = "north-1" }, want: ErrSignature},
	} {
		a := Admission{Region: "north", Node: "north-2", Raft: "192.0.2.2:7001", Expires: now.Add(time.Minute).Unix()}
		if err := a.Sign(must(c.by.Signer())); err != nil {
			t.Fatal(err)
		}
		if c.change != nil {
			c.change(&a)
		}
		if err := a.Verify(must(NewVerifier(ca.Certificate())), c.region, now.Add(c.after)); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}
