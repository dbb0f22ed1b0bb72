//go:build release

package acceptance

import (
	"math/rand/v2"
	"net/netip"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// wan carries IP packets between the LANs of sites. It delays them itself, because not every kernel has netem.
type wan struct {
	t *testing.T

	mu        sync.Mutex
	sites     []*wanSite
	roundTrip time.Duration
}

// wanSite is a LAN with a gateway. The WAN's lock guards its faults.
type wanSite struct {
	network netip.Prefix
	plug    func(*host, string) *host
	router  *host
	tun     *os.File
	access  bool // the routers' network, which is near every site and reaches one that is cut off

	cut, dark bool // from the other sites; from the routers too
	loss      float64
}

func (w *wan) change(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
}

// site adds a LAN with a /24 network.
func (w *wan) site(network string, access bool) *wanSite {
	s := &wanSite{network: netip.MustParsePrefix(network), plug: newLAN(w.t), access: access}
	s.router = s.plug(newHost(w.t), s.gateway())
	s.router.inside(func() (err error) {
		s.tun, err = openTun("wan")
		return err
	})
	w.t.Cleanup(func() { _ = s.tun.Close() })
	s.router.run("ip link set wan txqueuelen 10000 up; ip route add default dev wan; echo 1 > /proc/sys/net/ipv4/ip_forward")
	w.change(func() { w.sites = append(w.sites, s) })
	go w.carry(s)
	return s
}

func (s *wanSite) gateway() string {
	addr := s.network.Addr().As4()
	addr[3] = 254
	return netip.AddrFrom4(addr).String()
}

func (s *wanSite) host(t *testing.T, address string) *host {
	h := s.plug(newHost(t), address)
	h.run("ip route add default via " + s.gateway())
	return h
}

func openTun(name string) (*os.File, error) {
	request, err := unix.NewIfreq(name)
	if err != nil {
		return nil, err
	}
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, request); err != nil {
		_ = unix.Close(fd)
		return nil, err
	}
	return os.NewFile(uintptr(fd), name), nil
}

// route returns the site that gets a packet, or nil if the packet is lost.
func (w *wan) route(from *wanSite, packet []byte) (to *wanSite, delay time.Duration) {
	if len(packet) < 20 || packet[0]>>4 != 4 {
		return nil, 0
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	address := netip.AddrFrom4([4]byte(packet[16:20]))
	at := slices.IndexFunc(w.sites, func(s *wanSite) bool { return s.network.Contains(address) })
	if at < 0 {
		return nil, 0
	}
	switch to = w.sites[at]; {
	case from.dark || to.dark:
		return nil, 0
	case from.access || to.access:
		return to, 0
	case from.cut || to.cut || rand.Float64() < from.loss+to.loss:
		return nil, 0
	}
	return to, w.roundTrip / 2
}

// carry delivers what a site sends, in order, until its gateway is closed.
func (w *wan) carry(from *wanSite) {
	type parcel struct {
		to     *wanSite
		due    time.Time
		packet []byte
	}
	line := make(chan parcel, 1<<16)
	defer close(line)
	go func() {
		for p := range line {
			time.Sleep(time.Until(p.due))
			_, _ = p.to.tun.Write(p.packet) // a network may lose packets
		}
	}()
	for buf := make([]byte, 2048); ; {
		n, err := from.tun.Read(buf)
		if err != nil {
			return
		}
		if to, delay := w.route(from, buf[:n]); delay > 0 {
			line <- parcel{to, time.Now().Add(delay), slices.Clone(buf[:n])}
		} else if to != nil {
			_, _ = to.tun.Write(buf[:n])
		}
	}
}
