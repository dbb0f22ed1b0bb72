package edge

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"sync/atomic"
	"time"

	"golang.org/x/net/netutil"

	"meridian/edge/fsm"
	"meridian/edge/internal/selfcare"
	"meridian/internal/format/bounded"
	"meridian/internal/process/requests"
	"meridian/internal/pure/region/local"
	"meridian/ops/apicert"
)

// SelfCare says where a node serves its page for subscribers. It has a listener of its own, so that a walled garden
// opens nothing else of the node.
type SelfCare struct {
	HTTP                      string // host:port; empty serves no page
	HTTPCertFile, HTTPKeyFile string
	ByAddress                 bool // a subscriber in the walled garden is recognised by the address of the session
}

// subscribers is the part of a Node that serves them.
type subscribers struct {
	selfCare    *http.Server
	selfCareLis net.Listener // nil if there is no page
	guesses     selfcare.Guesses

	selfCareCert *apicert.Certificate // nil without TLS

	selfCareRefused atomic.Uint64 // connections
}

func (n *Node) openSelfCare() error {
	cfg := n.cfg.SelfCare
	if cfg.HTTP == "" {
		return nil
	}
	pages := selfcare.Config{Logger: n.logger, Guesses: &n.guesses, Standing: n.selfCareOf, Act: n.actAsCustomer,
		Proves: func(login, password string) (bool, error) { return n.aaa.ProvesSubscriber(login, password) }}
	if cfg.ByAddress {
		pages.At = func(address string) (login string, ok bool) {
			n.store.View(func(s *fsm.State) { login, ok = s.StoppedAt(address) })
			if fixed, err := netip.ParseAddr(address); !ok && err == nil {
				return n.addresses.UnpaidAt(n.store.View, fixed, time.Now()) //meridian:wallclock
			}
			return login, ok
		}
	}
	cert, err := apicert.Open(cfg.HTTPCertFile, cfg.HTTPKeyFile)
	if err != nil {
		return fmt.Errorf("edge: self-care: %w", err)
	}
	n.selfCareCert = cert
	n.selfCare = &http.Server{Handler: requests.Handler(nil, n.withBanner(selfcare.New(pages))), TLSConfig: cert.TLS(),
		ReadTimeout: 10 * time.Second, WriteTimeout: 30 * time.Second,
		IdleTimeout: 10 * time.Second, MaxHeaderBytes: 1 << 14, ErrorLog: slog.NewLogLogger(n.logger.Handler(), slog.LevelDebug)}
	if n.selfCareLis, err = new(net.ListenConfig).Listen(context.Background(), "tcp", cfg.HTTP); err != nil {
		return fmt.Errorf("edge: listen for self-care: %w", err)
	}
	return nil
}

func (n *Node) serveSelfCare() error {
	listener := netutil.LimitListener(bounded.PerAddress(n.selfCareLis, selfCarePerAddress, &n.selfCareRefused), selfCareConnections)
	if n.selfCare.TLSConfig != nil {
		return n.selfCare.ServeTLS(listener, "", "")
	}
	return n.selfCare.Serve(listener)
}

// selfCareConnections keeps subscribers from using up the node's files and memory. Further connections wait.
const selfCareConnections = 1024

// selfCarePerAddress keeps one subscriber from taking them all.
const selfCarePerAddress = 64

func (n *Node) closeSelfCare() {
	if n.selfCareLis != nil {
		_, _ = n.selfCare.Close(), n.selfCareLis.Close() // one of them has closed the listener
	}
}

// actAsCustomer does an action on money for a subscriber. What this replica would refuse stays out of the log.
func (n *Node) actAsCustomer(ctx context.Context, who *local.Standing, a *local.Action) error {
	a.By, a.Subscription = local.Customer, who.Subscription
	if why := n.complete(a); why != "" {
		return why
	}
	if err := n.act(ctx, *a); err != nil {
		return err
	}
	n.afterHelp(ctx, who)
	return nil
}
