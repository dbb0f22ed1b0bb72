package api

import (
	"net/http"
	"reflect"
	"slices"

	"meridian/central/core/access"
	"meridian/internal/pure/invariant"
)

// Scope says how a route treats a user who is limited to regions.
type Scope string

// Scopes.
const (
	Shared   Scope = "shared"   // it holds no regional data
	ByRef    Scope = "by-ref"   // the objects named by Op.Refs must be in the user's regions
	Filtered Scope = "filtered" // the handler keeps to the user's regions; Op.Refs are checked too
	National Scope = "national" // it is refused
)

// Kind is the kind of object that a request's field names.
type Kind string

// Kinds of objects that belong to regions.
const (
	CustomerRef     Kind = "customer"
	AccountRef      Kind = "account"
	SubscriptionRef Kind = "subscription"
	OrderRef        Kind = "order"
	PaymentRef      Kind = "payment"
	EntryRef        Kind = "entry"
	NASRef          Kind = "nas"
	RegionRef       Kind = "region"
)

// Refs maps the name of a path parameter, query parameter or JSON field to what it names. A dotted
// name, such as rows.region, reaches into objects and arrays.
type Refs map[string]Kind

// Op describes a route.
type Op struct {
	Path        string // as in http.ServeMux: /v1/customers/{id}
	ID          string // unique operation id: get-customer
	Summary     string // one line: "Get a customer"
	Description string
	Tag         string // section of the reference page: "Customers"

	Permission access.Permission
	Or         []access.Permission // any of these does in place of Permission
	And        []access.Permission // all of these are needed as well
	Scope      Scope
	Refs       Refs

	// Amount names the JSON field of a write that moves money, and MayWait marks any other write that can wait for
	// approval. Both only describe the response 202: amount limits apply to every write.
	Amount  string
	MayWait bool

	// DualApproval makes every request to a write wait for a second person. The request must hold no secret.
	DualApproval bool

	MaxBody int64 // in bytes; 0 means the constant MaxBody
	// Unpacks says that the handler reads a file or a YAML text, which takes many times its size. Such requests take turns.
	Unpacks bool

	// Snapshot runs a write under store.WithSnapshot. It is for a long one that locks all that it depends on.
	Snapshot bool

	refine func(fields, *demand) // adds what depends on the values of a request
}

// Route is a registered route.
type Route struct {
	Op
	Method string
	// In has the parameters and JSON fields of the request, and Out is the response.
	In, Out reflect.Type
	// Changes is true for a write: it needs an idempotency key and is audited.
	Changes bool
	// MediaType is set for a route that responds with a file instead of JSON.
	MediaType string

	read   func(r *http.Request, req request) (any, error)
	write  writer
	groups *groups             // nil unless simultaneous writes can share a transaction
	upload string              // the media type of a body that is not JSON
	needs  []access.Permission // that fields of Out ask for
}

// Pattern is the method and the path.
func (r *Route) Pattern() string { return r.Method + " " + r.Path }

// Routes lists all routes under /v1, in the order of registration.
func (a *API) Routes() []Route {
	out := make([]Route, len(a.table))
	for i, r := range a.table {
		out[i] = *r
	}
	return out
}

// add registers a route. Like http.ServeMux, it panics on a mistake in the program.
func (a *API) add(r *Route) {
	invariant.Check(r.Permission.Known(), "%s names no permission", r.Pattern())
	invariant.Check(slices.Contains([]Scope{Shared, ByRef, Filtered, National}, r.Scope), "%s names no scope", r.Pattern())
	invariant.Check(r.Scope != ByRef || len(r.Refs) > 0, "%s has the scope ByRef and no Refs", r.Pattern())
	if r.MaxBody == 0 {
		r.MaxBody = MaxBody
	}
	r.needs = neededBy(r.Out, map[reflect.Type]bool{})
	a.table = append(a.table, r)
	a.mux.HandleFunc(r.Pattern(), func(w http.ResponseWriter, req *http.Request) { a.serve(r, w, req) })
}
