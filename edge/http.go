package edge

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/format/bounded"
	"meridian/internal/process/requests"
	"meridian/ops/apicert"
	"meridian/ops/health"
	"meridian/ops/metrics"
	"meridian/ops/profile"
)

// openHTTP builds the node's HTTP: open to everybody are health, status and
// metrics; what shows or changes subscribers' data needs an operator's token.
func (n *Node) openHTTP() error {
	mux := http.NewServeMux()
	checks, err := health.New(2*time.Second, n.logger,
		health.Check{Name: "leader", Run: n.upToDate}, health.Check{Name: "disk", Run: n.diskTakesWrites},
		health.Check{Name: "heads", Run: func(context.Context) error { return n.partedFrom() }})
	if err != nil {
		return err
	}
	checks.Register(mux)
	if err := profile.Register(mux, n.cfg.DebugTokenHash); err != nil {
		return err
	}
	if n.cfg.Registry != nil {
		if err := n.exportMetrics(); err != nil {
			return err
		}
		mux.Handle("GET /metrics", metrics.Handler(n.cfg.Registry, func(err error) { n.logger.Warn("metrics", "error", err) }))
	}
	if n.page, err = page(); err != nil {
		return fmt.Errorf("edge: status page: %w", err)
	}
	mux.HandleFunc("GET /status", n.getStatus)
	mux.HandleFunc("POST /v1/admission", n.postAdmission)
	mux.HandleFunc("GET /v1/play/{key}", n.playHandler())
	mux.HandleFunc("GET /v1/address-lists/{nas}", n.addressListHandler())
	for _, rt := range n.routes() {
		mux.HandleFunc(rt.pattern, n.guard(rt))
	}
	n.addConsole(mux)
	n.uploads = bounded.NewBodies(maxCDRUpload)
	n.http = &http.Server{Handler: requests.Handler(nil, n.withBanner(mux)), ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 30 * time.Second, IdleTimeout: time.Minute, MaxHeaderBytes: 1 << 16,
		ErrorLog: slog.NewLogLogger(n.logger.Handler(), slog.LevelWarn)}
	if n.apiCert, err = apicert.Open(n.cfg.HTTPCertFile, n.cfg.HTTPKeyFile); err != nil {
		return fmt.Errorf("edge: %w", err)
	}
	n.http.TLSConfig = n.apiCert.TLS()
	n.httpLis, err = net.Listen("tcp", n.cfg.HTTP)
	if err != nil {
		return fmt.Errorf("edge: listen for http: %w", err)
	}
	return n.openSelfCare()
}

// serveHTTP serves until the server is closed.
func (n *Node) serveHTTP() error {
	if n.selfCareLis != nil {
		n.wg.Go(func() { n.served("self-care", n.serveSelfCare()) })
	}
	listener := bounded.PerAddress(n.httpLis, apiPerAddress, &n.apiRefused)
	if n.http.TLSConfig != nil {
		return n.http.ServeTLS(listener, "", "")
	}
	return n.http.Serve(listener)
}

// apiPerAddress is how many connections one address may have to the API. A media server asks for many viewers at once.
const apiPerAddress = 1024

func (n *Node) hasLeader(context.Context) error {
	heard := n.store.LeaderHeard()
	if silent := time.Since(heard); silent > n.cfg.StaleAfter {
		since := "for " + silent.Round(time.Second).String()
		if heard.IsZero() {
			since = "since this node started"
		}
		return fmt.Errorf("no contact with a leader %s: a majority of the region's nodes must be up", since)
	}
	return nil
}

// upToDate tells why the replica may lack what the region has had for StaleAfter.
func (n *Node) upToDate(ctx context.Context) error {
	if err := n.hasLeader(ctx); err != nil || time.Since(n.store.CurrentAt()) <= n.cfg.StaleAfter {
		return err
	}
	return fmt.Errorf("this node is catching up with the region's log, and has applied index %d", n.store.Raft().AppliedIndex())
}

// httpError is the body of every refusal.
type httpError struct {
	Code    string `json:"code"`
	Message string `json:"message"`
	Remedy  string `json:"remedy,omitempty"`
}

func (n *Node) refuse(w http.ResponseWriter, status int, e httpError) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	if err := json.NewEncoder(w).Encode(e); err != nil {
		n.logger.Debug("answer was not delivered", "error", err)
	}
}

func (n *Node) answer(w http.ResponseWriter, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	if err := json.NewEncoder(w).Encode(body); err != nil {
		n.logger.Debug("answer was not delivered", "error", err)
	}
}

func (n *Node) postAudit(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), 10*time.Second)
	defer cancel()
	asked, err := n.store.Audit(ctx)
	n.audit(r, err)
	if err != nil {
		n.refuse(w, http.StatusServiceUnavailable, httpError{"unavailable", err.Error(), "try again when the region has a leader"})
		return
	}
	n.answer(w, Audited{AskedBy: asked.Node, AskedAt: asked.At})
}

// Audited names an audit: the report of a node that has come to it says the same.
// Until then the node gives the one before.
type Audited struct {
	AskedBy string
	AskedAt int64
}

func (n *Node) getAudit(w http.ResponseWriter, _ *http.Request) {
	report, err := n.store.LastAudit()
	if err != nil {
		n.refuse(w, http.StatusConflict, httpError{"no_audit", err.Error(), "POST /v1/audit on any node, then ask again"})
		return
	}
	report.Heads = n.heads.book.UpTo(report.Index)
	n.answer(w, report)
}

// cutAtOnce is how many sessions one call cuts, those with the oldest usage.
const cutAtOnce = 500

func (n *Node) postCut(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), 10*time.Second)
	defer cancel()
	_, err := n.store.Do(ctx, &command.CutAll{Meta: n.meta(), Limit: cutAtOnce})
	n.audit(r, err, "limit", cutAtOnce)
	if err != nil {
		n.refuse(w, http.StatusServiceUnavailable, httpError{"unavailable", err.Error(), "try again when the region has a leader"})
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

func (n *Node) getAccount(w http.ResponseWriter, r *http.Request) {
	var view []fsm.AccountView
	n.store.View(func(s *fsm.State) { view = s.Account(r.PathValue("id")) })
	if view == nil {
		n.refuse(w, http.StatusNotFound, httpError{"not_found", "this region has no balance for account " + r.PathValue("id"), "ask the account's home region"})
		return
	}
	n.answer(w, bucketResponses(view))
}

func (n *Node) getSubscription(w http.ResponseWriter, r *http.Request) {
	var view fsm.SubscriptionView
	err := errors.New("not served here")
	n.store.View(func(s *fsm.State) {
		if v, ok := s.Subscription(r.PathValue("id")); ok {
			view, err = v, nil
		}
	})
	if err != nil {
		n.refuse(w, http.StatusNotFound, httpError{"not_found", "this region does not serve subscription " + r.PathValue("id"), "ask the subscription's home region"})
		return
	}
	n.answer(w, visibleSubscription(r, view))
}
