package acceptance

import (
	"bytes"
	"crypto/tls"
	"encoding/hex"
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const (
	stationMAC = "02:00:00:00:00:77"

	eapIdentity, eapNak, eapTTLS = 1, 3, 21
	ttlsHasLength, ttlsHasMore   = 0x80, 0x40
)

// wiredPort is hostapd as an 802.1X switch port, and a device on it whose frames pass through hostapd's control socket.
// As a net.Conn it carries the TLS records of EAP-TTLS (RFC 5281).
type wiredPort struct {
	*process
	net.Conn
	t       *testing.T
	id      int // of the last EAP request
	in, out bytes.Buffer
}

func startHostapd(s *realmSite, key string) *wiredPort {
	dir := filepath.Dir(s.dir)
	conf := s.file("hostapd.conf", fmt.Sprintf(`interface=port0
driver=wired
ieee8021x=1
ctrl_interface=%[1]s/c
nas_identifier=switch
own_ip_addr=%[2]s
auth_server_addr=%[2]s
auth_server_shared_secret=%[3]s
acct_server_addr=%[2]s
acct_server_shared_secret=%[3]s
radius_das_port=3799
radius_das_client=%[2]s %[3]s
radius_das_require_event_timestamp=1
`, dir, s.ip, key))
	p := &wiredPort{t: s.t, id: -1, process: startBuild(s.t, "sh", "-c", `PATH=$PATH:/usr/sbin exec stdbuf -oL hostapd -d "$0"`, conf)}
	p.prints(s.t, "matched with a pending request", patience) // its Accounting-On
	conn, err := net.DialUnix("unixgram", &net.UnixAddr{Name: dir + "/peer"}, &net.UnixAddr{Name: dir + "/c/port0"})
	p.must(err)
	s.t.Cleanup(func() { conn.Close() })
	p.Conn = conn
	return p
}

func (p *wiredPort) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *wiredPort) command(text string) {
	_, err := p.Conn.Write([]byte(text))
	p.must(err)
}

// request waits for a new EAP request, and returns its type and data.
func (p *wiredPort) request() (byte, []byte) {
	p.must(p.SetReadDeadline(time.Now().Add(patience)))
	for buf := make([]byte, 8192); ; {
		n, err := p.Conn.Read(buf)
		p.must(err)
		_, digits, _ := strings.Cut(string(buf[:n]), "EAPOL-TX "+stationMAC+" ")
		if frame, _ := hex.DecodeString(digits); len(frame) > 8 && int(frame[5]) != p.id {
			p.id = int(frame[5])
			return frame[8], frame[9:]
		}
	}
}

func (p *wiredPort) respond(kind byte, data ...byte) {
	p.command(fmt.Sprintf("EAPOL_RX %s 0200%04x02%02x%04x%02x%x", stationMAC, 5+len(data), p.id, 5+len(data), kind, data))
}

// flush sends what TLS has written. With nothing, it acknowledges a fragment.
func (p *wiredPort) flush() { p.respond(eapTTLS, append([]byte{0}, p.out.Next(p.out.Len())...)...) }

func (p *wiredPort) Write(b []byte) (int, error) { return p.out.Write(b) }

func (p *wiredPort) Read(b []byte) (int, error) {
	for more := p.in.Len() == 0; more; {
		p.flush()
		_, data := p.request()
		if more = data[0]&ttlsHasMore != 0; data[0]&ttlsHasLength != 0 {
			data = data[4:]
		}
		p.in.Write(data[1:])
	}
	return p.in.Read(b)
}

// logIn sends a password by TTLS with PAP. TestEAPProxyAndRadSec checks the certificate.
func (p *wiredPort) logIn(login, password string) {
	for _, text := range []string{"ATTACH", "SET ext_eapol_frame_io 1", "NEW_STA " + stationMAC} {
		p.command(text)
	}
	for kind, _ := p.request(); kind != eapTTLS; kind, _ = p.request() {
		if kind == eapIdentity {
			p.respond(eapIdentity, []byte("anonymous")...)
		} else {
			p.respond(eapNak, eapTTLS)
		}
	}
	var pairs []byte
	for i, value := range []string{login, password} { // attributes 1 and 2
		pairs = append(append(pairs, 0, 0, 0, byte(i+1), 0x40, 0, 0, byte(8+len(value))), value...)
		pairs = append(pairs, make([]byte, -len(value)&3)...)
	}
	_, err := tls.Client(p, &tls.Config{InsecureSkipVerify: true, MaxVersion: tls.VersionTLS12}).Write(pairs)
	p.must(err)
	p.flush()
}
