package bench

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"sync"

	"github.com/fiorix/go-diameter/v4/diam/avp"

	"meridian/cmd/meridian/local/plant"
	"meridian/internal/format/diameter"
	"meridian/internal/setting/diameter/peer"
)

// diameterSubscribers is enough for a RADIUS session and a Diameter session of each worker.
const diameterSubscribers = 2100

// diameterBench drives a region of three processes with RADIUS interims, and then with credit-control updates.
func diameterBench(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) {
	for n := 1; n <= p.State.Nodes; n++ {
		if _, err := p.Centre.Send(ctx, "/v1/nas/"+p.NASID(n)+"/diameter", "bench-peer-"+p.NASID(n), struct{}{}); err != nil {
			return nil, err
		}
	}
	r := &region{plant: p, cfg: cfg}
	defer r.close()
	if err := r.prepare(ctx, diameterSubscribers); err != nil {
		return nil, err
	}
	if err := r.openSessions(ctx); err != nil {
		return nil, err
	}
	_, radius, err := r.repeat(ctx, reportWorkers, r.interim)
	if err != nil {
		return nil, fmt.Errorf("interims: %w", err)
	}
	var gateways []*gateway
	who := plant.Person(diameterSubscribers + 1)
	for n := range r.nas {
		g, err := dialGateway(ctx, p.NASCoA(n+1).Addr(), netip.AddrPortFrom(p.Auth(n+1).Addr(), peer.Port))
		if err != nil {
			return nil, err
		}
		defer g.close()
		for worker := range reportWorkers {
			for who--; !who.Prepaid() || who.Poor(); who-- {
			}
			g.sessions[worker].id, g.sessions[worker].login = g.host+";"+strconv.Itoa(worker), who.Login()
			if err := g.request(ctx, worker); err != nil {
				return nil, fmt.Errorf("start a session of %s: %w", who.Login(), err)
			}
		}
		gateways = append(gateways, g)
	}
	cpu, rate, err := r.repeat(ctx, reportWorkers, func(ctx context.Context, nas, worker int) error { return gateways[nas].request(ctx, worker) })
	if err != nil {
		return nil, fmt.Errorf("updates: %w", err)
	}
	ratio := make([]float64, len(rate))
	for i := range rate {
		ratio[i] = rate[i] / radius[i]
	}
	note := fmt.Sprintf("closed loop, %d in flight; 3 edge processes, %s", len(r.nas)*reportWorkers, machine())
	return []Result{
		newResult("diameter/requests_per_s", "1/s", "updates of one rating group, committed on three disks, charged and granted; "+note, rate),
		newResult("diameter/update_cpu_us", "us", "CPU of all edge processes; "+note, cpu),
		newResult("diameter/radius_per_s", "1/s", "RADIUS interims in the same run; "+note, radius),
		newResult("diameter/vs_radius", "ratio", "requests_per_s divided by radius_per_s", ratio),
	}, nil
}

// gateway is a Diameter client with one connection, and a data session for each worker.
type gateway struct {
	conn     net.Conn
	host     string
	sessions [reportWorkers]dataSession
	out      chan []byte
	ended    chan struct{} // closed when the connection has failed
	wait     sync.WaitGroup
}

type dataSession struct {
	id, login string
	number    uint32
	message   diameter.Writer
	result    chan uint32
}

func dialGateway(ctx context.Context, from netip.Addr, to netip.AddrPort) (*gateway, error) {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: from.AsSlice()}}
	conn, err := dialer.DialContext(ctx, "tcp", to.String())
	if err != nil {
		return nil, fmt.Errorf("connect by Diameter: %w", err)
	}
	g := &gateway{conn: conn, host: "pgw-" + from.String(), out: make(chan []byte, reportWorkers), ended: make(chan struct{})}
	for i := range g.sessions {
		g.sessions[i].result = make(chan uint32, 1)
	}
	g.wait.Go(g.read)
	g.wait.Go(g.write)
	var w diameter.Writer
	at := w.Begin(diameter.Header{Flags: diameter.FlagRequest, Command: diameter.CapabilitiesExchange})
	g.origin(&w)
	w.End(at)
	if err := g.exchange(ctx, 0, w.B); err != nil {
		g.close()
		return nil, fmt.Errorf("exchange capabilities: %w", err)
	}
	return g, nil
}

func (g *gateway) close() {
	_ = g.conn.Close() // of a client that is done
	g.wait.Wait()
}

func (g *gateway) origin(w *diameter.Writer) {
	w.Text(avp.OriginHost, g.host)
	w.Text(avp.OriginRealm, "bench")
	w.Uint32(avp.AuthApplicationID, diameter.AppCreditControl)
}

func (g *gateway) read() {
	defer close(g.ended)
	for in := diameter.NewReader(g.conn); ; {
		m, err := in.Next()
		if err != nil || m.Last {
			return
		}
		if m.Flags&diameter.FlagRequest == 0 && m.HopByHop < reportWorkers {
			g.sessions[m.HopByHop].result <- diameter.Uint32(diameter.Find(m.Body, avp.ResultCode))
		}
	}
}

func (g *gateway) write() {
	var batch []byte
	for {
		select {
		case message := <-g.out:
			if batch = append(batch, message...); len(g.out) == 0 {
				_, _ = g.conn.Write(batch) // read fails too
				batch = batch[:0]
			}
		case <-g.ended:
			return
		}
	}
}

// request sends a worker's next request: the initial one, then updates with the usage of an interim.
func (g *gateway) request(ctx context.Context, worker int) error {
	const nai = 3
	s := &g.sessions[worker]
	w := &s.message
	w.B = w.B[:0]
	at := w.Begin(diameter.Header{Flags: diameter.FlagRequest | diameter.FlagProxiable, Command: diameter.CreditControl,
		Application: diameter.AppCreditControl, HopByHop: uint32(worker), EndToEnd: s.number})
	w.Text(avp.SessionID, s.id)
	g.origin(w)
	w.Text(avp.DestinationRealm, "bench")
	w.Text(avp.ServiceContextID, "32251@3gpp.org")
	w.Uint32(avp.CCRequestType, 1+min(s.number, 1))
	w.Uint32(avp.CCRequestNumber, s.number)
	id := w.Open(avp.SubscriptionID)
	w.Uint32(avp.SubscriptionIDType, nai)
	w.Text(avp.SubscriptionIDData, s.login)
	w.End(id)
	group := w.Open(avp.MultipleServicesCreditControl)
	w.End(w.Open(avp.RequestedServiceUnit))
	if s.number > 0 {
		used := w.Open(avp.UsedServiceUnit)
		w.Uint64(avp.CCInputOctets, 500)
		w.Uint64(avp.CCOutputOctets, 1500)
		w.End(used)
	}
	w.Uint32(avp.RatingGroup, 1)
	w.End(group)
	w.End(at)
	s.number++
	return g.exchange(ctx, worker, w.B)
}

func (g *gateway) exchange(ctx context.Context, worker int, message []byte) error {
	g.out <- message
	select {
	case code := <-g.sessions[worker].result:
		if code != diameter.Success {
			return fmt.Errorf("the result is %d", code)
		}
		return nil
	case <-g.ended:
		return errors.New("the node has closed the connection")
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
