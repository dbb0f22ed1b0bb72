package edge

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// A period is lossy if TCP had to resend leastResent segments to one machine, and one in resentOneIn. The alarm needs
// several such periods, because a single outage or burst also causes one.
const (
	lossPeriod   = 10 * time.Second
	lossMemory   = 5 * time.Minute
	lossyPeriods = 3
	leastResent  = 3
	resentOneIn  = 200
)

// segments are TCP's counts of what it has sent.
type segments struct{ sent, resent int64 }

// packetLoss remembers when packets to other nodes were lost. It reads the kernel's counts, which a node that is only
// busy does not raise.
type packetLoss struct {
	mu    sync.Mutex
	lossy map[string][]time.Time // by remote IP address
}

// note takes the counts of one period, by remote IP address.
func (p *packetLoss) note(period map[string]segments, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	lossy := map[string][]time.Time{}
	for host, times := range p.lossy {
		if times = slices.DeleteFunc(times, func(t time.Time) bool { return now.Sub(t) > lossMemory }); len(times) > 0 {
			lossy[host] = times
		}
	}
	for host, s := range period {
		if s.resent >= leastResent && s.resent*resentOneIn >= s.sent {
			lossy[host] = append(lossy[host], now)
		}
	}
	p.lossy = lossy
}

// hosts lists the addresses to which packets are lost again and again.
func (p *packetLoss) hosts() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := slices.Sorted(maps.Keys(p.lossy))
	return slices.DeleteFunc(all, func(host string) bool { return len(p.lossy[host]) < lossyPeriods })
}

// segments reads the counts of a connection. It returns false while the peer is silent, so that a node that is down
// does not count as one that loses packets.
func (c *peerConn) segments() (s segments, ok bool) {
	tcp, isTCP := c.Conn.(*net.TCPConn)
	if !isTCP {
		return s, false
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return s, false
	}
	var info *unix.TCPInfo
	closed := raw.Control(func(fd uintptr) { info, err = unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO) })
	if closed != nil || err != nil || info.Retransmits > 0 {
		return s, false
	}
	// A segment that arrived twice was late, and not lost.
	return segments{sent: int64(info.Data_segs_out), resent: int64(info.Total_retrans) - int64(info.Dsack_dups)}, true
}

// countSegments adds to a period what each connection has sent since the counts in before, and returns the new counts.
func (g *peerGuard) countSegments(period map[string]segments, before map[*peerConn]segments) map[*peerConn]segments {
	g.mu.Lock()
	open := slices.Collect(maps.Keys(g.open))
	g.mu.Unlock()
	counts := map[*peerConn]segments{}
	for _, c := range open {
		now, ok := c.segments()
		if !ok {
			counts[c] = before[c]
			continue
		}
		host, _, _ := net.SplitHostPort(c.RemoteAddr().String()) // that of a TCP connection has a port
		sum := period[host]
		sum.sent += max(now.sent-before[c].sent, 0) // the counter wraps
		sum.resent += now.resent - before[c].resent
		period[host], counts[c] = sum, now
	}
	return counts
}

// watchPacketLoss looks every second, because a connection that loses packets may not live for a whole period.
func (n *Node) watchPacketLoss(ctx context.Context) {
	var counts map[*peerConn]segments
	for ctx.Err() == nil {
		period := map[string]segments{}
		for range lossPeriod / time.Second {
			n.pause(ctx, time.Second)
			counts = n.peers.countSegments(period, counts)
		}
		n.loss.note(period, time.Now())
	}
}

func (n *Node) packetsLost() error {
	hosts := n.loss.hosts()
	if len(hosts) == 0 {
		return nil
	}
	for _, m := range n.gossip.Members() {
		host, _, _ := net.SplitHostPort(m.GossipAddr) // gossip has written it with a port
		if at := slices.Index(hosts, host); at >= 0 {
			hosts[at] = m.ID + " (" + host + ")"
		}
	}
	return fmt.Errorf("packets to %s were lost repeatedly in the last five minutes: check the links between the nodes",
		strings.Join(hosts, ", "))
}
