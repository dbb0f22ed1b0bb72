// Package api is the centre's HTTP API, version 1: JSON in, JSON out.
//
// It owns authentication, roles, idempotency keys, the audit line of each change
// and the one error body. It decides nothing about the business: each handler
// turns a request into one call of a domain service, in one transaction with its
// audit line and its stored answer. Nothing internal reaches a client.
package api

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"unicode/utf8"

	"meridian/central/access"
	"meridian/central/accounts"
	"meridian/central/approvals"
	"meridian/central/buckets"
	"meridian/central/budgets"
	"meridian/central/catalog"
	"meridian/central/enrolment"
	"meridian/central/explain"
	"meridian/central/fault"
	"meridian/central/feed"
	"meridian/central/imports"
	"meridian/central/ledger"
	"meridian/central/orders"
	"meridian/central/payments"
	"meridian/central/regions"
	"meridian/central/rerating"
	"meridian/central/revenue"
	"meridian/central/statement"
	"meridian/central/store"
	"meridian/central/usage"
)

// Limits of request bodies, in octets, and of requests at work at once.
const (
	MaxBody        = 64 << 10
	MaxCatalog     = 1 << 20
	MaxTable       = 24 << 20
	MaxSubscribers = 2 << 20
	MaxInFlight    = 128
	maxKey         = 128
	attempts       = 3 // at a write whose key another request is just storing
)

// Deps are what the API calls.
type Deps struct {
	Runner      store.Runner
	Access      *access.Service
	Accounts    *accounts.Service
	Approvals   *approvals.Service
	Budgets     *budgets.Service
	Catalog     *catalog.Service
	Enrolment   *enrolment.Service // nil when nodes cannot join by invitation
	Explain     *explain.Service
	Imports     *imports.Service // may be nil
	Orders      *orders.Service
	Payments    *payments.Service
	Registry    *regions.Registry
	Rerating    *rerating.Service
	Usage       *usage.Service
	Revenue     *revenue.Service
	Regions     *regions.Service
	Statement   *statement.Service
	AccountRows func(store.Tx) accounts.Store
	BucketRows  func(store.Tx) buckets.Store
	OrderRows   func(store.Tx) orders.Store
	LedgerRows  func(store.Tx) ledger.Store
	FeedRows    func(store.Tx) feed.Store
	Ready       func(ctx context.Context) error // nil when requests can be served
	Links       func() map[string]Link          // by region; nil where no link is served
	Log         *slog.Logger

	Installation Installation
	Directory    func(store.Tx) accounts.Directory
	AuditTail    func(store.Tx) access.AuditTail
	AuditKey     *access.Key // nil: a request replays only with the token that first sent it
}

// Stats counts requests by outcome.
type Stats struct {
	Requests, ClientFaults, ServerFaults, Replayed, Overload atomic.Uint64
}

// API is the handler of all routes.
type API struct {
	Deps
	stats    Stats
	mux      *http.ServeMux
	writes   []string
	inFlight chan struct{}
}

// New builds the API.
func New(d Deps) *API {
	a := &API{Deps: d, mux: http.NewServeMux(), inFlight: make(chan struct{}, MaxInFlight)}
	a.routes()
	return a
}

// Writes lists the paths, each of method POST, that change something.
func (a *API) Writes() []string { return slices.Clone(a.writes) }

// InFlight is how many requests are at work, at most MaxInFlight.
func (a *API) InFlight() int { return len(a.inFlight) }

// Stats gives the counters.
func (a *API) Stats() *Stats { return &a.stats }

func (a *API) routes() {
	post := func(path string, role access.Role, limit int64, fn writer) {
		a.mux.HandleFunc("POST "+path, a.write(role, limit, fn))
		a.writes = append(a.writes, path)
	}
	post("/v1/customers", access.Writer, MaxBody, a.createCustomer)
	post("/v1/customers/change", access.Writer, MaxBody, a.changeCustomer)
	post("/v1/accounts", access.Writer, MaxBody, a.openAccount)
	post("/v1/accounts/overdue", access.Writer, MaxBody, a.setOverdue)
	post("/v1/subscriptions", access.Writer, MaxBody, a.subscribe)
	post("/v1/subscriptions/password", access.Writer, MaxBody, a.setPassword)
	post("/v1/subscriptions/address", access.Writer, MaxBody, a.setAddress)
	post("/v1/subscriptions/birthday", access.Writer, MaxBody, a.setBirthday)
	post("/v1/nas", access.Writer, MaxBody, a.registerNAS)
	post("/v1/nas/services", access.Writer, MaxBody, a.setNASServices)
	post("/v1/nas/change", access.Writer, MaxBody, a.changeNAS)
	post("/v1/nas/remove", access.Writer, MaxBody, a.removeNAS)
	post("/v1/deposits", access.Writer, MaxBody, a.deposit)
	post("/v1/chargebacks", access.Writer, MaxBody, a.chargeback)
	post("/v1/orders", access.Writer, MaxBody, a.placeOrder)
	post("/v1/subscribers", access.Writer, MaxSubscribers, a.importSubscribers)
	a.importRoutes(post)
	post("/v1/offerings", access.Admin, MaxCatalog, a.publish)
	post("/v1/taxes", access.Admin, MaxBody, a.setTax)
	post("/v1/tables", access.Admin, MaxTable, a.publishTable)
	post("/v1/proposals/decide", access.Admin, MaxBody, a.decide)
	post("/v1/rerate", access.Admin, MaxBody, a.rerate)
	post("/v1/regions", access.Admin, MaxBody, a.createRegion)
	post("/v1/regions/invite", access.Admin, MaxBody, a.invite)
	post("/v1/regions/release", access.Admin, MaxBody, a.releaseRegion)
	post("/v1/regions/reseal", access.Admin, MaxBody, a.reseal)
	post("/v1/regions/close", access.Admin, MaxBody, a.closeRegion)
	post("/v1/regions/new-epoch", access.Admin, MaxBody, a.newEpoch)
	post("/v1/regions/release-suspense", access.Admin, MaxBody, a.releaseSuspense)
	post("/v1/regions/take-release", access.Admin, MaxBody, a.takeRelease)
	post("/v1/regions/late", access.Admin, MaxLate, a.takeLate)
	post("/v1/regions/late/reconcile", access.Admin, MaxBody, a.reconcileLate)
	post("/v1/regions/late/settle", access.Admin, MaxBody, a.settleLate)
	post("/v1/operators", access.Admin, MaxBody, a.createOperator)
	post("/v1/operators/revoke", access.Admin, MaxBody, a.revokeOperator)
	get := func(path string, fn reader) { a.mux.HandleFunc("GET "+path, a.read(fn)) }
	get("/v1/installation", a.getInstallation)
	get("/v1/customers", a.listCustomers)
	get("/v1/customers/{id}", a.getCustomer)
	get("/v1/accounts", a.listAccounts)
	get("/v1/subscriptions", a.listSubscriptions)
	get("/v1/accounts/{id}", a.getAccount)
	get("/v1/accounts/{id}/statement", a.getStatement)
	get("/v1/accounts/{id}/period", a.getPeriod)
	get("/v1/subscriptions/{id}", a.getSubscription)
	get("/v1/subscriptions/{id}/live", a.getLive)
	get("/v1/orders/{id}", a.getOrder)
	get("/v1/regions", a.getRegions)
	get("/v1/regions/{name}/nodes", a.getNodes)
	get("/v1/regions/late", a.getLate)
	get("/v1/offerings", a.getOfferings)
	get("/v1/offerings/{id}/budgets", a.getBudgets)
	get("/v1/tables", a.getTables)
	get("/v1/catalog/status", a.getCatalogStatus)
	get("/v1/proposals", a.getProposals)
	get("/v1/reviews", a.getReviews)
	get("/v1/usage", a.getUsage)
	get("/v1/nas", a.getNAS)
	get("/v1/operators", a.getOperators)
	get("/v1/partners", a.getPartners)
	get("/v1/taxes", a.getTaxes)
	get("/v1/taxes/report", a.getTaxReport)
	get("/v1/entries/{id}/why", a.getWhy)
	get("/v1/audit", a.getAudit)
	a.mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		reply(w, http.StatusOK, map[string]string{"status": "ok"})
	})
	a.mux.HandleFunc("GET /readyz", a.readyz)
	a.mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		a.fail(w, r, fault.Missing("path", r.URL.Path, "the resource or method", "check the path and the HTTP method"))
	})
}

// ServeHTTP implements http.Handler.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.stats.Requests.Add(1)
	select {
	case a.inFlight <- struct{}{}:
		defer func() { <-a.inFlight }()
	default:
		a.stats.Overload.Add(1)
		a.fail(w, r, fault.New(fault.Unavailable, "", "", "the server is busy with too many requests", "retry after a second"))
		return
	}
	defer func() {
		if p := recover(); p != nil {
			a.Log.Error("a request panicked", slog.String("path", r.URL.Path), slog.Any("panic", p))
			a.fail(w, r, fault.New(fault.Internal, "", "", "the request failed", "retry with the same Idempotency-Key; if it fails again, check the centre's log"))
		}
	}()
	a.mux.ServeHTTP(w, r)
}

func (a *API) readyz(w http.ResponseWriter, r *http.Request) {
	if err := a.Ready(r.Context()); err != nil {
		a.fail(w, r, err)
		return
	}
	reply(w, http.StatusOK, map[string]string{"status": "ready"})
}

// caller authenticates a request and checks its role.
func (a *API) caller(r *http.Request, need access.Role) (access.Operator, string, error) {
	token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	if !ok {
		return access.Operator{}, "", fault.New(fault.Unauthenticated, "Authorization", "", "the request has no token", "send Authorization: Bearer with a valid token")
	}
	o, err := a.Access.Authenticate(r.Context(), token)
	if err != nil {
		return o, "", err
	}
	if !o.Role.Covers(need) {
		return o, "", fault.New(fault.Forbidden, "Authorization", string(o.Role), "your role does not allow this", "use the token of a staff user with role "+string(need))
	}
	return o, token, nil
}

// request is a write with what its handler needs to know.
type request struct {
	operator access.Operator
	from     string // client's address
	key      string
	query    url.Values
	body     []byte
}

// outcome is what a write did: the answer's body, and the audit's object, value
// before and value after. No secret may be in it.
type outcome struct {
	object        string
	before, after any
}

type writer func(ctx context.Context, tx store.Tx, r request) (outcome, error)

// write makes a handler of a change: authenticated, once for each idempotency
// key, audited.
func (a *API) write(role access.Role, limit int64, fn writer) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		o, token, err := a.caller(r, role)
		if err != nil {
			a.fail(w, r, err)
			return
		}
		req := request{operator: o, from: clientOf(r), key: r.Header.Get("Idempotency-Key"), query: r.URL.Query()}
		if req.key == "" || len(req.key) > maxKey || strings.IndexFunc(req.key, func(c rune) bool { return c <= ' ' || c > '~' }) >= 0 {
			a.fail(w, r, fault.Bad("Idempotency-Key", req.key, "a write needs an idempotency key", "send 1 to 128 printable ASCII characters, and reuse the same key when you retry"))
			return
		}
		if req.body, err = readBody(w, r, limit); err != nil {
			a.fail(w, r, err)
			return
		}
		record := access.NewAnswer(a.AuditKey, o.ID, token, req.key, r.Method+" "+r.URL.RequestURI(), req.body)
		answer, err := a.once(r, req, record, fn)
		if err != nil {
			a.fail(w, r, err)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(answer.Status)
		_, _ = w.Write(answer.Body) // a client that has gone repeats with its key
	}
}

// once runs a write in one transaction with its audit line and stored answer, or
// returns the answer stored for its key.
func (a *API) once(r *http.Request, req request, record access.Answer, fn writer) (access.Answer, error) {
	type result struct {
		access.Answer
		replayed bool
	}
	var out result
	var err error
	for range attempts {
		out, err = store.Run(r.Context(), a.Runner, r.Method+" "+r.URL.Path, func(ctx context.Context, tx store.Tx) (result, error) {
			stored, err := a.Access.Replay(ctx, tx, record)
			if err != nil {
				return result{}, err
			}
			if stored != nil {
				return result{*stored, true}, nil
			}
			answer, err := a.perform(ctx, tx, r, req, record, fn)
			return result{answer, false}, err
		})
		if !errors.Is(err, store.ErrExists) || len(fault.List(err)) > 0 {
			break
		}
	}
	if out.replayed {
		a.stats.Replayed.Add(1)
	}
	return out.Answer, err
}

func (a *API) perform(ctx context.Context, tx store.Tx, r *http.Request, req request, answer access.Answer, fn writer) (access.Answer, error) {
	did, err := fn(ctx, tx, req)
	if err != nil {
		return access.Answer{}, err
	}
	before, err := json.Marshal(did.before)
	if err != nil {
		return access.Answer{}, err
	}
	after, err := json.Marshal(did.after)
	if err != nil {
		return access.Answer{}, err
	}
	answer.Status, answer.Body = http.StatusCreated, append(after, '\n')
	if err := a.Access.Keep(ctx, tx, answer); err != nil {
		return access.Answer{}, err
	}
	return answer, a.Access.Record(ctx, tx, access.Audit{Operator: req.operator.Login, From: req.from,
		Action: r.Method + " " + r.URL.Path, Object: did.object, Before: before, After: after})
}

func clientOf(r *http.Request) string {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		return r.RemoteAddr
	}
	return host
}

type reader func(r *http.Request) (any, error)

// read makes a handler of a question.
func (a *API) read(fn reader) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if _, _, err := a.caller(r, access.ReadOnly); err != nil {
			a.fail(w, r, err)
			return
		}
		if !storable(r.URL) {
			a.fail(w, r, fault.Bad("path", r.URL.RequestURI(), "the URL contains a NUL character or is not UTF-8", "remove the invalid characters"))
			return
		}
		out, err := fn(r)
		if err != nil {
			a.fail(w, r, err)
			return
		}
		reply(w, http.StatusOK, out)
	}
}

// storable tells whether a database takes the texts of a question as parameters.
func storable(u *url.URL) bool {
	bad := func(s string) bool { return !utf8.ValidString(s) || strings.IndexByte(s, 0) >= 0 }
	for _, values := range u.Query() {
		if slices.ContainsFunc(values, bad) {
			return false
		}
	}
	return !bad(u.Path)
}

func readBody(w http.ResponseWriter, r *http.Request, limit int64) ([]byte, error) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &tooLarge):
		return nil, fault.New(fault.TooLarge, "body", "", "the request body is too large", "split it into smaller requests")
	case err != nil:
		return nil, fault.Bad("body", "", "the request body could not be read", "send it again")
	}
	return body, nil
}

// reply writes JSON. A client that has gone is no concern of the server.
func reply(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body)
}
