package moneytest

import (
	"crypto/md5" //nolint:gosec // RADIUS uses it
	bin "encoding/binary"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"meridian/internal/testkit/loopback"
)

// peers are two NAS of the main region: a gateway that speaks Diameter, and a router that is charged by its flows.
type peers struct {
	*sandbox
	gateway, router string // addresses

	mu    sync.Mutex // the router serves one subscriber at a time
	flows uint32     // that it has exported
	lines uint32     // that it has connected
}

func newPeers(s *sandbox, groups ...object) *peers {
	p := &peers{sandbox: s}
	for id, address := range map[string]*string{"gateway": &p.gateway, "router": &p.router} {
		*address, _, _ = net.SplitHostPort(loopback.Free(s.t))
		s.post("/v1/nas", object{"id": id, "region": mainRegion, "address": *address, "vendor": "mikrotik", "secret": forecastSecret})
	}
	s.post("/v1/nas/gateway/diameter", object{"rating_groups": append([]object{}, groups...)})
	s.post("/v1/nas/router/flows", object{"charge": true})
	return p
}

// wire encodes values of fixed sizes in network order.
func wire(values ...any) (b []byte) {
	for _, v := range values {
		b, _ = bin.Append(b, bin.BigEndian, v) // tests send only what encodes
	}
	return b
}

func (p *peers) dial(network, from, port string) (net.Conn, error) {
	local := map[string]net.Addr{"tcp": &net.TCPAddr{IP: net.ParseIP(from)}, "udp": &net.UDPAddr{IP: net.ParseIP(from)}}[network]
	return (&net.Dialer{LocalAddr: local}).DialContext(p.t.Context(), network, net.JoinHostPort(p.host, port))
}

// avp encodes a mandatory AVP (RFC 6733, section 4.1).
func avp(code uint32, values ...any) []byte {
	data := wire(values...)
	return wire(code, 0x40<<24|uint32(8+len(data)), data, make([]byte, -len(data)&3))
}

// Values of CC-Request-Type and Requested-Action (RFC 8506).
const (
	initial, update, termination, event = 1, 2, 3, 4
	debit, undoDebit                    = 0, 1
)

// units is a rating group that reports seconds and bytes, and asks for more.
func units(group, seconds uint32, bytes uint64) []byte {
	return avp(456, avp(432, group), avp(437), avp(446, avp(420, seconds), avp(421, bytes)))
}

// messages is an action on some events of a rating group.
func messages(action, group uint32, n uint64) []byte {
	return wire(avp(436, action), avp(456, avp(432, group), avp(437, avp(417, n))))
}

// credit sends a credit-control request, and then again on another connection. Both must succeed.
func (p *peers) credit(login, session string, kind, number uint32, rest ...any) error {
	request := wire(avp(258, uint32(4)), avp(416, kind), avp(415, number), avp(443, avp(450, uint32(3)), avp(444, []byte(login))), wire(rest...))
	for range 2 {
		conn, err := p.dial("tcp", p.gateway, "3868")
		if err != nil {
			return err
		}
		if err = exchange(conn, 257, 0, nil, avp(258, uint32(4))); err == nil {
			err = exchange(conn, 272, 4, avp(263, []byte("gateway;"+session)), request)
		}
		if _ = conn.Close(); err != nil {
			return fmt.Errorf("request %d of Diameter session %s: %w", number, session, err)
		}
	}
	return nil
}

// exchange sends a Diameter request, and wants the result 2001.
func exchange(conn net.Conn, command, application uint32, session, rest []byte) error {
	body := wire(session, avp(264, []byte("gateway.test")), avp(296, []byte("test")), rest)
	if _, err := conn.Write(wire(1<<24|uint32(20+len(body)), 0x80<<24|command, application, command, command, body)); err != nil {
		return err
	}
	for header := make([]byte, 20); ; {
		if _, err := io.ReadFull(conn, header); err != nil {
			return err
		}
		answer := make([]byte, bin.BigEndian.Uint32(header)&0xffffff-20)
		if _, err := io.ReadFull(conn, answer); err != nil {
			return err
		}
		for rest := answer; header[4]&0x80 == 0; rest = rest[(bin.BigEndian.Uint32(rest[4:])&0xffffff+3)&^3:] {
			if bin.BigEndian.Uint32(rest) != 268 {
				continue
			}
			if code := bin.BigEndian.Uint32(rest[8:]); code != 2001 {
				return fmt.Errorf("result %d: %q", code, answer)
			}
			return nil
		}
	}
}

// download is a flow from a far address.
type download struct {
	from  string
	bytes uint32
}

// surf plays a minute online that ended a minute before now. RADIUS reports it, and so does a datagram of NetFlow v5,
// which is sent twice. It returns when the region has charged the flows to the account.
func (p *peers) surf(node *client, account, login string, now time.Time, flows ...download) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lines++
	const uptime, ago = uint32(3_600_000), 90_000 // milliseconds
	address, total := netip.AddrFrom4([4]byte{100, 64, byte(p.lines >> 8), byte(p.lines)}).As4(), uint32(0)
	datagram := wire(uint16(5), uint16(len(flows)), uptime, uint32(now.Unix()), uint32(0), p.flows, uint32(0))
	for _, f := range flows {
		datagram = wire(datagram, netip.MustParseAddr(f.from).As4(), address, [8]byte{}, 1+f.bytes/1000, f.bytes, uptime-ago-1000, uptime-ago, [16]byte{})
		total, p.flows = total+f.bytes, p.flows+1
	}
	attribute := func(kind byte, value any) []byte { return wire(kind, byte(2+len(wire(value))), value) }
	for status := range uint32(2) { // Start and Stop
		if err := p.account(wire(attribute(1, []byte(login)), attribute(8, address), attribute(40, status+1), attribute(43, status*total),
			attribute(44, fmt.Append(nil, p.lines)), attribute(46, status*60), attribute(55, uint32(now.Unix())-120+status*60))); err != nil {
			return err
		}
	}
	conn, err := p.dial("udp", p.router, "2055")
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	var before, after any
	node.get("/v1/accounts/"+account, &before)
	for deadline := time.Now().Add(patience / 10); node.err == nil &&
		(after == nil || fmt.Sprint(after) == fmt.Sprint(before)); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			return fmt.Errorf("the flows of %s are not charged", login)
		}
		for range 2 {
			_, _ = conn.Write(datagram) // the wait shows whether it arrived
		}
		node.get("/v1/accounts/"+account, &after)
	}
	node.post("/v1/cut", nil, nil)
	return node.err
}

// account sends the router's Accounting-Request until it is answered (RFC 2866, section 3).
func (p *peers) account(attributes []byte) error {
	conn, err := p.dial("udp", p.router, "1813")
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	packet := wire([]byte{4, 1}, uint16(20+len(attributes)), [16]byte{}, attributes)
	sum := md5.Sum(slices.Concat(packet, []byte(forecastSecret))) //nolint:gosec // RADIUS uses it
	copy(packet[4:], sum[:])
	for range 60 {
		if _, err = conn.Write(packet); err == nil {
			err = conn.SetReadDeadline(time.Now().Add(2 * time.Second))
		}
		if err != nil {
			return err
		}
		if _, err = conn.Read(make([]byte, 4096)); err == nil {
			break
		}
	}
	return err
}
