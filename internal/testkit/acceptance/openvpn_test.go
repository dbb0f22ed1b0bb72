package acceptance

import (
	binenc "encoding/binary"
	"io"
	"net"
	"strings"
	"syscall"
	"testing"
	"time"

	amounts "meridian/internal/pure/money"
	"meridian/replication/identity"
)

const (
	openVPNServer = `dev tun
topology subnet
server 10.88.0.0 255.255.255.0
ca ca.crt
cert vpn.crt
key vpn.key
dh none
verify-client-cert none
username-as-common-name
client-config-dir ccd
status status.log 1
status-version 1
keepalive 2 60
plugin /usr/lib/openvpn/radiusplugin.so radiusplugin.cnf
`
	openVPNPlugin = `NAS-Identifier=OpenVPN
Service-Type=5
Framed-Protocol=1
NAS-Port-Type=5
NAS-IP-Address=127.0.0.1
OpenVPNConfig=server.conf
subnet=255.255.255.0
overwriteccfiles=true
server
{
acctport=1813
authport=1812
name=127.0.0.1
retry=5
wait=3
sharedsecret=my-radius-secret
}
`
	openVPNClient = "openvpn --client --dev tun --nobind --remote 192.0.2.1 --ca ca.crt --auth-user-pass login --explicit-exit-notify 1"
	connected     = "Initialization Sequence Completed"
)

// startOpenVPN runs a server that uses RADIUS, and gives the client its CA.
func startOpenVPN(t *testing.T, server, client *host) {
	t.Helper()
	ca, err := identity.NewCA("vpn", time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	bundle, err := ca.Issue(identity.Centre(), time.Now(), time.Hour)
	if err == nil {
		err = bundle.Save(server.dir, "vpn")
	}
	if err != nil {
		t.Fatal(err)
	}
	client.write("ca.crt", string(ca.Certificate()))
	server.write("server.conf", openVPNServer)
	server.write("radiusplugin.cnf", openVPNPlugin)
	server.run("mkdir ccd")
	server.start("openvpn --config server.conf").prints(t, connected, patience)
}

// captureStops reads accounting packets off the host's loopback, independently of
// Meridian. The returned function waits for the Stops of n sessions and returns the
// octets that each reported.
func captureStops(t *testing.T, h *host) func(n int) map[string]int64 {
	var raw net.PacketConn
	h.inside(func() (err error) { raw, err = net.ListenPacket("ip4:udp", "127.0.0.1"); return err })
	t.Cleanup(func() { raw.Close() })
	return func(n int) map[string]int64 {
		const udpHeader, radiusHeader, statusType, inOctets, outOctets, sessionID, stop = 8, 20, 40, 42, 43, 44, 2
		raw.SetDeadline(time.Now().Add(patience))
		octets, buffer := map[string]int64{}, make([]byte, 1<<16)
		for len(octets) < n {
			size, _, err := raw.ReadFrom(buffer)
			if err != nil {
				t.Fatalf("saw the Stops %v: %v", octets, err)
			}
			if binenc.BigEndian.Uint16(buffer[2:]) != 1813 {
				continue
			}
			values := map[byte][]byte{}
			for rest := buffer[udpHeader+radiusHeader : size]; len(rest) > 0; rest = rest[rest[1]:] {
				values[rest[0]] = rest[2:rest[1]]
			}
			number := func(attribute byte) int64 { return int64(binenc.BigEndian.Uint32(values[attribute])) }
			if number(statusType) == stop {
				octets[string(values[sessionID])] = number(inOctets) + number(outOctets)
			}
		}
		return octets
	}
}

// echoThroughTunnel sends size bytes to the server's end of the tunnel and back.
func echoThroughTunnel(t *testing.T, server, client *host, size int) {
	t.Helper()
	var listener net.Listener
	var conn net.Conn
	server.inside(func() (err error) { listener, err = net.Listen("tcp", "10.88.0.1:0"); return err })
	defer listener.Close()
	go func() {
		if peer, err := listener.Accept(); err == nil {
			io.Copy(peer, peer)
			peer.Close()
		}
	}()
	client.inside(func() (err error) { conn, err = net.DialTimeout("tcp", listener.Addr().String(), patience); return err })
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(patience))
	go conn.Write(make([]byte, size))
	if _, err := io.ReadFull(conn, make([]byte, size)); err != nil {
		t.Fatal(err)
	}
}

// TestOpenVPNIsCharged sets Meridian up with the README's commands alone, and charges
// a real VPN client that is killed and redials.
func TestOpenVPNIsCharged(t *testing.T) {
	t.Parallel()
	plug := newLAN(t)
	server, client := plug(newHost(t), "192.0.2.1"), plug(newHost(t), "192.0.2.2")
	server.write("subscribers.csv", "\ufeffName;Login;Password;Offering;Balance\r\n"+
		"Иванов Иван;ivan;ivan-password;starter;12,50\r\nПетрова Анна;anna;anna-password;starter;0,00\r\n")
	readme := shellBlocks(t, "README.md")
	server.serve(readme[0])
	server.run(strings.Join(readme[1:], "\n"))
	server.env = "export MERIDIAN_DIR=billing"
	if customers := server.run("meridian ctl customer list"); !strings.Contains(customers, "Иванов Иван") {
		t.Errorf("the imported customers are %s", customers)
	}

	// OpenVPN does not retry, so wait until the region has the offering and the subscribers.
	server.printsSoon("echo User-Name=anna, User-Password=anna-password | radclient -x -r 1 -t 1 127.0.0.1 auth my-radius-secret || true",
		"The balance is used up")

	reported := captureStops(t, server)
	startOpenVPN(t, server, client)
	client.write("login", "ivan\nivan-password\n")
	// The second client starts at once, while the server still holds the dead session.
	for _, end := range []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM} {
		vpn := client.start(openVPNClient)
		vpn.prints(t, connected, patience)
		echoThroughTunnel(t, server, client, 1_000_000)
		// The plugin reports the counters of the status file, which is written once a second.
		eventually(t, patience, func() error {
			_, err := server.try(`grep -E '^ivan,[^,]*,[0-9]{7},[0-9]{7},' status.log`)
			return err
		})
		vpn.signal(end)
		vpn.wait(t, patience)
	}

	var charge amounts.Amount
	stopped := reported(2)
	for session, octets := range stopped {
		if octets < 2_000_000 {
			t.Errorf("OpenVPN reported %d bytes for session %s, which moved 2 MB", octets, session)
		}
		charge += amounts.Amount(octets / 100) // at 0.01 EUR per MB, 100 bytes cost one micro-unit
	}
	server.statementIs("ivan", charge.String(), (12_500_000 - charge).String())

	client.write("login", "anna\nanna-password\n") // she has no money
	client.start(openVPNClient).prints(t, "AUTH_FAILED", patience)
	server.run("meridian verify --dir billing")
}
