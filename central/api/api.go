// Package api is the centre's HTTP API, version 1: JSON in, JSON out.
//
// It owns authentication, roles, idempotency keys, the audit line of each change
// and the one error body. It decides nothing about the business: each handler
// turns a request into one call of a domain service, in one transaction with its
// audit line and its stored answer. Nothing internal reaches a client.
package api

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/core/accounts"
	"meridian/central/core/accounts/imports"
	"meridian/central/core/buckets"
	"meridian/central/core/catalog"
	"meridian/central/core/catalog/budgets"
	"meridian/central/core/feed"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/core/regions"
	"meridian/central/core/regions/enrolment"
	"meridian/central/core/rerating"
	"meridian/central/core/statements/explain"
	"meridian/central/core/statements/revenue"
	"meridian/central/core/statements/statement"
	"meridian/central/core/statements/usage"
	"meridian/internal/format/bounded"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Limits of request bodies, in octets, and of requests at work at once.
const (
	MaxBody         = 64 << 10
	MaxCatalog      = 1 << 20
	MaxTable        = 24 << 20
	MaxSubscribers  = 2 << 20
	MaxInFlight     = 128
	maxKey          = 128
	staffBodies     = 64 << 20 // bytes of the large requests that are at work at once
	customerBodies  = 32 << 20
	unpackingAtOnce = 2 // requests with Op.Unpacks
	decodingAtOnce  = 2 // bodies above smallBody that are being decoded and validated
	smallBody       = 4 << 10
	maxInvalid      = 1000 // fields that one response names
	attempts        = 3    // at a write whose key another request is just storing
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

	// CustomerOutside and AccountOutside are needed to serve users with a region limit.
	CustomerOutside, AccountOutside Outside

	Installation Installation
	Directory    func(store.Tx) accounts.Directory
	AuditTail    func(store.Tx) access.AuditTail
	AuditKey     *access.Key // nil: a request replays only with the token that first sent it

	// Unpacking, if set, is called before a large request with Op.Unpacks, and its result afterwards.
	Unpacking func() (done func())

	// BadToken, if set, hears of each unknown token and its sender's address. Its error replaces the refusal.
	BadToken func(ctx context.Context, from string) error
}

// Stats counts requests by outcome.
type Stats struct {
	Requests, ClientFaults, ServerFaults, Replayed, Overload atomic.Uint64

	Grouped, GroupsFailed atomic.Uint64 // requests that were committed in a group; groups whose requests then ran alone
}

// API is the handler of all routes.
type API struct {
	Deps
	// PlaceOrder, if set, places the orders of POST /v1/orders instead of the core.
	PlaceOrder func(ctx context.Context, tx store.Tx, o feedrow.Order, terms orders.Terms) (orders.Order, error)
	// OrderWarnings, if set, gives the warnings of an order that has just been placed.
	OrderWarnings func(ctx context.Context, tx store.Tx, o feedrow.Order) ([]string, error)
	// VersionEffects, if set, says what a version does to its offering's subscribers. A draft has version 0.
	VersionEffects func(ctx context.Context, tx store.Tx, draft tariff.Offering) ([]string, error)
	// OwnPrice, if set, sees a company's own price beside its list price, first as a draft and again when it is published.
	// It returns what the price gives away. For a draft, which has version 0, it also says why a second person is needed.
	OwnPrice func(ctx context.Context, tx store.Tx, own, list *tariff.Offering) (worth money.Amount, why string, _ error)
	// Published, if set, sees the versions that staff have just published.
	Published func(ctx context.Context, tx store.Tx, versions []tariff.Offering) error
	// DayTotals, if set, makes amount limits add up over a day.
	DayTotals DayTotals

	stats    Stats
	mux      *http.ServeMux
	inFlight chan struct{}
	memory   memory

	table       []*Route
	webhooks    map[string]reflect.Type // the body of each type of event
	spec        func() ([]byte, error)  // the OpenAPI document, built on first use
	schemas     huma.Registry
	enums       map[string][]string
	localSecret string // keys the idempotency records of Local requests
	gate        Gate   // nil in the staff API
}

// New builds the API.
func New(d Deps) *API {
	a := &API{Deps: d, mux: http.NewServeMux(), inFlight: make(chan struct{}, MaxInFlight), memory: newMemory(staffBodies), schemas: newSchemas(), localSecret: rand.Text()}
	a.spec = sync.OnceValues(a.OpenAPI)
	a.routes()
	return a
}

// InFlight is how many requests are at work, at most MaxInFlight.
func (a *API) InFlight() int { return len(a.inFlight) }

// Stats gives the counters.
func (a *API) Stats() *Stats { return &a.stats }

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
			a.Log.ErrorContext(r.Context(), "a request panicked", slog.String("path", r.URL.Path), slog.Any("panic", p),
				slog.String("stack", string(debug.Stack())))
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

// request is what the pipeline has read of an HTTP request, or of a proposal that holds one.
type request struct {
	from  string // client's address
	key   string
	query url.Values
	body  []byte

	user access.Principal
	path func(name string) string // gives a path parameter

	approved bool // a second person has approved it
}

// outcome is what a write did: the answer's body, and the audit's object, value
// before and value after. No secret may be in it.
type outcome struct {
	object        string
	before, after any

	stored   any  // if set, it is kept and replayed in place of after
	accepted bool // it waits for approval: the status is 202
	audited  any  // if set, the audit log has it in place of what is stored

	moved  *Moved // if set, it is held against the user's limit
	second bool   // it needs a second person whatever its amount
	held   any    // if set, a proposal stores it in place of the request's body

	approver *Approver // may be nil
}

type writer func(ctx context.Context, tx store.Tx, r request) (outcome, error)

// once runs a write in one transaction with its audit line and stored answer, or
// returns the answer stored for its key.
func (a *API) once(r *http.Request, req request, record access.Answer, fn writer) (access.Answer, error) {
	type result struct {
		access.Answer
		replayed bool
	}
	var out result
	var err, refusal error
	for range attempts {
		out, err = store.Run(r.Context(), a.Runner, r.Method+" "+r.URL.Path, func(ctx context.Context, tx store.Tx) (result, error) {
			refusal = nil
			stored, err := a.Access.Replay(ctx, tx, record)
			if err != nil {
				return result{}, err
			}
			if stored != nil {
				return result{*stored, true}, nil
			}
			answer, err := a.perform(ctx, tx, r, req, record, fn)
			if recorded, ok := errors.AsType[recordedError](err); ok {
				refusal, err = recorded.error, nil
			}
			return result{answer, false}, err
		})
		if !errors.Is(err, store.ErrExists) || len(fault.List(err)) > 0 || store.KeysAreNew(r.Context()) {
			break
		}
	}
	if out.replayed {
		a.stats.Replayed.Add(1)
	}
	return out.Answer, cmp.Or(err, refusal)
}

func (a *API) perform(ctx context.Context, tx store.Tx, r *http.Request, req request, answer access.Answer, fn writer) (access.Answer, error) {
	did, err := fn(ctx, tx, req)
	if err != nil {
		return access.Answer{}, err
	}
	var kept records
	if answer, err = kept.add(r, req, answer, did); err != nil {
		return access.Answer{}, err
	}
	return answer, a.Access.KeepAll(ctx, tx, kept.answers, kept.lines)
}

// records are the idempotency records and audit rows of a transaction's requests.
type records struct {
	answers []access.Answer
	lines   []access.Audit
}

// add notes what a request has done, and returns its response.
func (k *records) add(r *http.Request, req request, answer access.Answer, did outcome) (_ access.Answer, err error) {
	if did.stored == nil {
		did.stored = did.after
	}
	if did.audited == nil {
		did.audited = did.stored
	}
	var before, after, stored, audited []byte
	for text, value := range map[*[]byte]any{&before: did.before, &after: did.after, &stored: did.stored, &audited: did.audited} {
		if *text, err = json.Marshal(value); err != nil {
			return access.Answer{}, err
		}
	}
	answer.Status, answer.Body = http.StatusCreated, append(stored, '\n')
	if did.accepted {
		answer.Status = http.StatusAccepted
	}
	k.answers = append(k.answers, answer)
	k.lines = append(k.lines, access.Audit{
		Operator: req.user.Login, From: req.from, Action: r.Method + " " + r.URL.Path,
		Object: cmp.Or(did.object, strings.TrimPrefix(r.URL.Path, "/v1/")), Before: before, After: audited,
	})
	answer.Body = append(after, '\n')
	return answer, nil
}

func clientOf(r *http.Request) string {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		return r.RemoteAddr
	}
	return host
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
		return nil, fault.New(fault.TooLarge, "body", "", fmt.Sprintf("the request body is too large: the limit is %d KiB", limit>>10), "split it into smaller requests")
	case errors.Is(err, bounded.ErrBusy):
		return nil, errBusy()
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
