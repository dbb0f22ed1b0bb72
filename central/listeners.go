package central

import (
	"context"
	"net"
	"sync/atomic"

	"meridian/internal/format/bounded"
)

// The names of the listeners in metrics.
const (
	listenAPI       = "api"
	listenPortal    = "self_care"
	listenLink      = "link"
	listenEnrolment = "enrolment"
)

// perAddress is how many connections one address may have to a listener. An office, a carrier's NAT or a region's
// nodes may share an address.
func perAddress() map[string]int {
	return map[string]int{listenAPI: 1024, listenPortal: 512, listenLink: 256, listenEnrolment: 256}
}

// listen opens one of the server's ports. It is called only while the server starts.
func (s *Server) listen(ctx context.Context, name, address string) (net.Listener, error) {
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return bounded.PerAddress(l, perAddress()[name], s.refused[name], s.cfg.Security.TrustedProxies...), nil
}

func refusalCounters() map[string]*atomic.Uint64 {
	counters := map[string]*atomic.Uint64{}
	for name := range perAddress() {
		counters[name] = new(atomic.Uint64)
	}
	return counters
}
