package api

import (
	"context"
	"net/http"
	"reflect"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/internal/pure/money"
)

// Call is what a handler knows of its request, and what a write tells the audit log.
type Call struct {
	User access.Principal
	From string // the client's address
	Key  string // the idempotency key of a write

	// Object names what a write changed, such as "customer/42". The default is the request's path.
	Object string
	// Before and After are the values for the audit log. After defaults to the stored response.
	Before, After any
	// Stored, if set, is kept and replayed in place of the response. Set it when the response holds
	// a secret or personal data that must not stay in the database. It has the response's type.
	Stored any
	// Moved, if set, is held against the role's limit in place of what the core has booked. Set it for one
	// document whose amount is spread over several accounts.
	Moved *Moved
	// NeedsSecond, if set, rolls the write back and makes it wait for a second person, as Op.DualApproval does.
	NeedsSecond bool
	// Held, if set, is the body that waits for approval in place of the request's. Set it when the request holds a secret.
	Held any
	// Approver, if set, says who can approve the write, where the route and the request do not show it.
	Approver *Approver
	// Approved is true while a write is carried out that a second person has approved.
	Approved bool
}

// Approver is what a second person needs to approve a write.
type Approver struct {
	Permission access.Permission
	Regions    []string // all of them; none means the whole country
	Summary    string   // replaces the route's in the proposal
}

// Moved is the money that a write has moved on an account.
type Moved struct {
	Account string
	Amount  money.Amount
}

// Page is the paging parameters of a list. Embed it in the request's type.
type Page struct {
	Limit int    `default:"100" doc:"The most items to return."                  json:"-" maximum:"1000" minimum:"1" query:"limit"`
	After string `doc:"The value of next in the previous page's response." json:"-" query:"after"`
}

// List is one page of a list.
type List[T any] struct {
	Items []T    `json:"items" nullable:"false"`
	Next  string `doc:"The value of after for the next page. Empty on the last page." json:"next"`
}

// ListOf makes a page from rows that were fetched with limit+1. cursor names a row's position.
func ListOf[T any](rows []T, limit int, cursor func(T) string) List[T] {
	if len(rows) > limit {
		return List[T]{Items: rows[:limit], Next: cursor(rows[limit-1])}
	}
	return List[T]{Items: append([]T{}, rows...)}
}

// Reader handles a request that changes nothing.
type Reader[In, Out any] func(ctx context.Context, c *Call, in In) (Out, error)

// Writer handles a write, inside the transaction of its audit row and idempotency record. It may
// run more than once, so it must have no effect outside tx.
type Writer[In, Out any] func(ctx context.Context, tx store.Tx, c *Call, in In) (Out, error)

// Get adds a GET route. In has fields tagged path or query.
func Get[In, Out any](a *API, op Op, fn Reader[In, Out]) {
	a.add(a.readRoute(http.MethodGet, op, fn))
}

// Query adds a POST route that changes nothing, such as a preview. It responds with 200.
func Query[In, Out any](a *API, op Op, fn Reader[In, Out]) {
	a.add(a.readRoute(http.MethodPost, op, fn))
}

// Post adds a write. It responds with 201. A JSON field of In is required unless it is omitempty. If the
// body is a file, In gets it in a field of type []byte whose tag gives the media type, such as upload:"text/csv".
func Post[In, Out any](a *API, op Op, fn Writer[In, Out]) { a.add(a.writeRoute(op, fn)) }

func (r request) call() *Call {
	return &Call{User: r.user, From: r.from, Key: r.key, Approved: r.approved}
}

// readRoute takes a Reader. It calls it by reflection, so that this code is compiled once and not for every route.
func (a *API) readRoute(method string, op Op, reader any) *Route {
	fn := reflect.ValueOf(reader)
	route := &Route{Op: op, Method: method, In: fn.Type().In(2), Out: fn.Type().Out(0)}
	input, inType := a.newInput(route), route.In
	route.read = func(r *http.Request, req request) (any, error) {
		in := reflect.New(inType)
		if err := input.read(req, in.Interface()); err != nil {
			return nil, err
		}
		return invoke(fn, reflect.ValueOf(r.Context()), reflect.ValueOf(req.call()), in.Elem())
	}
	return route
}

// writeRoute is readRoute for a Writer.
func (a *API) writeRoute(op Op, writer any) *Route {
	fn := reflect.ValueOf(writer)
	route := &Route{Op: op, Method: http.MethodPost, Changes: true, In: fn.Type().In(3), Out: fn.Type().Out(0)}
	input, inType := a.newInput(route), route.In
	route.write = func(ctx context.Context, tx store.Tx, req request) (outcome, error) {
		in := reflect.New(inType)
		if err := input.read(req, in.Interface()); err != nil {
			return outcome{}, err
		}
		c := req.call()
		out, err := invoke(fn, reflect.ValueOf(ctx), reflect.ValueOf(tx), reflect.ValueOf(c), in.Elem())
		return outcome{object: c.Object, before: c.Before, after: out, audited: c.After, stored: c.Stored,
			moved: c.Moved, second: c.NeedsSecond, held: c.Held, approver: c.Approver}, err
	}
	return route
}

func invoke(handler reflect.Value, args ...reflect.Value) (any, error) {
	results := handler.Call(args)
	err, _ := results[1].Interface().(error)
	return results[0].Interface(), err
}
