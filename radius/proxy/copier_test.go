package proxy

import (
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"

	"meridian/radius"
	"meridian/radius/attr"
)

const copySecret = "the-firewall's-secret"

// copierTo returns a Copier, and the socket of a server that does nothing by itself.
func copierTo(t *testing.T) (*Copier, *net.UDPConn) {
	t.Helper()
	server, err := net.ListenUDP("udp4", net.UDPAddrFromAddrPort(netip.MustParseAddrPort("127.0.0.1:0")))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close() })
	at := server.LocalAddr().(*net.UDPAddr).AddrPort()
	pool, err := New(Config{Name: "north", Timeout: time.Minute, Homes: []Home{{Auth: at, Acct: at, Secret: []byte(copySecret)}}})
	if err != nil {
		t.Fatal(err)
	}
	c := NewCopier(t.Context(), pool, new(CopyCounts))
	t.Cleanup(c.Close)
	return c, server
}

func reportOf(session string, received time.Time) *radius.Request {
	var b attr.Builder
	b.String(attr.UserName, "ann")
	b.String(attr.AcctSessionID, session)
	b.String(attr.UserPassword, "0123456789abcdef")
	list, _ := b.List()
	return &radius.Request{Attributes: list, Source: netip.MustParseAddrPort("192.0.2.1:1646"), Received: received}
}

func TestCopiesKeepTheirOrderAndSayHowLateTheyAre(t *testing.T) {
	c, server := copierTo(t)
	c.Add(reportOf("too old", time.Now().Add(-CopyLife)))
	want := []string{"1", "2", "3"}
	for _, session := range want {
		c.Add(reportOf(session, time.Now().Add(-5*time.Second)))
	}
	var got []string
	for buf := make([]byte, radius.MaxPacket); len(got) < len(want); {
		n, from, err := server.ReadFromUDPAddrPort(buf)
		if err != nil {
			t.Fatal(err)
		}
		p, err := radius.Parse(buf[:n])
		if err != nil || p.VerifyRequest([]byte(copySecret)) != nil {
			t.Fatalf("%x is not signed with the server's secret: %v", buf[:n], err)
		}
		l := p.Attributes()
		delay, _ := l.Uint32(attr.AcctDelayTime)
		if nas, _ := l.Addr(attr.NASIPAddress); delay < 5 || nas.String() != "192.0.2.1" || l.Has(attr.UserPassword) {
			t.Errorf("the copy is %x", l)
		}
		got = append(got, l.Text(attr.AcctSessionID))
		reply, _ := radius.AppendResponse(nil, p, radius.CodeAccountingResponse, nil, []byte(copySecret), false)
		if _, err := server.WriteToUDPAddrPort(reply, from); err != nil {
			t.Fatal(err)
		}
	}
	if lost := c.Counts().Lost.Load(); !slices.Equal(got, want) || lost != 1 {
		t.Errorf("got %q and lost %d, want %q and 1", got, lost, want)
	}
}

func TestASilentServerLosesCopiesAndMakesNobodyWait(t *testing.T) {
	c, _ := copierTo(t)
	const sent = CopiesWaiting + 100
	for range sent {
		c.Add(reportOf("1", time.Now()))
	}
	if lost := c.Counts().Lost.Load(); lost < 99 || c.Waiting() > CopiesWaiting {
		t.Errorf("%d are lost, and %d wait", lost, c.Waiting())
	}
	if c.Close(); c.Counts().Lost.Load() != sent {
		t.Errorf("%d of %d are counted as lost", c.Counts().Lost.Load(), sent)
	}
}
