package portal

import (
	"context"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/invariant"
)

// Op describes a customer's route.
type Op struct {
	Path, ID, Summary, Description, Tag string // as in api.Op

	Capability Capability
	// Code makes a write need a fresh code for this purpose. Its request type embeds Fresh.
	Code Purpose
	// Private refuses the route to an agent who looks on. Writes always are.
	Private bool
	// Public lets anybody call a route that is no write and takes no owned id.
	Public  bool
	MaxBody int64
}

// Route is a registered route.
type Route struct {
	Op
	Method  string
	Changes bool
	In      reflect.Type
}

// Pattern is the method and the path.
func (r *Route) Pattern() string { return r.Method + " " + r.Path }

// Routes lists the customers' routes by pattern.
func (p *Portal) Routes() (out []Route) {
	for _, pattern := range slices.Sorted(maps.Keys(p.routes)) {
		out = append(out, *p.routes[pattern])
	}
	return out
}

// Func handles a request outside any transaction.
type Func[In, Out any] func(ctx context.Context, c *Call, in In) (Out, error)

// Get adds a GET route.
func Get[In, Out any](p *Portal, op Op, fn Func[In, Out]) {
	api.Get(p.api, declare[In](p, op, http.MethodGet, false), checked(p, op, fn))
}

// Read adds a GET route that runs in one read transaction.
func Read[In, Out any](p *Portal, op Op, fn func(context.Context, store.Tx, *Call, In) (Out, error)) {
	Get(p, op, readtx.Wrap(p.env.DB, op.ID, fn))
}

// GetFile adds a GET route that responds with a file.
func GetFile[In any](p *Portal, op Op, mediaType string, fn Func[In, api.File]) {
	api.GetFile(p.api, declare[In](p, op, http.MethodGet, false), mediaType, checked(p, op, fn))
}

// Query adds a POST route without an idempotency key, such as a preview.
func Query[In, Out any](p *Portal, op Op, fn Func[In, Out]) {
	api.Query(p.api, declare[In](p, op, http.MethodPost, false), checked(p, op, fn))
}

// Post adds a write that makes its changes with Call.Post, which audits them. After a crash it may run again.
func Post[In, Out any](p *Portal, op Op, fn Func[In, Out]) {
	addWrite(p, op, func(ctx context.Context, w *write, in In) (Out, error) {
		out, err := fn(ctx, w.Call, in)
		if err != nil {
			return out, err
		}
		w.wrote = true
		return out, w.finishAlone(ctx, out)
	})
}

// Write adds a write that runs in one transaction with its audit row. fn may run more than once, so it must have no
// effect outside tx.
func Write[In, Out any](p *Portal, op Op, fn func(ctx context.Context, tx store.Tx, c *Call, in In) (Out, error)) {
	addWrite(p, op, func(ctx context.Context, w *write, in In) (Out, error) {
		return store.Run(ctx, p.env.DB, "portal."+op.ID, func(ctx context.Context, tx store.Tx) (out Out, err error) {
			if out, err = fn(ctx, tx, w.Call, in); err != nil {
				return out, err
			}
			if err := w.audit(ctx, tx); err != nil {
				return out, err
			}
			return out, w.finish(ctx, tx, out)
		})
	})
}

func addWrite[In, Out any](p *Portal, op Op, run func(ctx context.Context, w *write, in In) (Out, error)) {
	api.Command(p.api, declare[In](p, op, http.MethodPost, true), checked(p, op, func(ctx context.Context, c *Call, in In) (out Out, err error) {
		err = once(ctx, c, op.Code, in, &out, func(w *write) (err error) {
			out, err = run(ctx, w, in)
			return err
		})
		return out, err
	}))
}

// declare records a route. Like http.ServeMux, it panics on a mistake in the program.
func declare[In any](p *Portal, op Op, method string, changes bool) api.Op {
	r := &Route{Op: op, Method: method, Changes: changes, In: reflect.TypeFor[In]()}
	fresh := r.In.Implements(reflect.TypeFor[withCode]())
	invariant.Check(strings.HasPrefix(op.Path, APIPath), "%s is not under %s", op.Path, APIPath)
	invariant.Check(op.Capability == Always || slices.Contains(Capabilities(), op.Capability), "%s names no capability", op.Path)
	invariant.Check(op.Code == "" || fresh && changes, "%s needs a code, so it must be a write whose request embeds Fresh", op.Path)
	invariant.Check(op.Code != "" || !fresh || !changes, "%s takes a code and names no purpose", op.Path)
	owns := p.checkTags(op.Path, r.In)
	invariant.Check(!op.Public || !changes && !owns, "%s is public, so it can neither write nor take an owned id", op.Path)
	p.routes[r.Pattern()] = r
	if op.Public {
		op.MaxBody = maxAnonymousBody
	}
	return api.Op{Path: op.Path, ID: op.ID, Summary: op.Summary, Description: op.Description, Tag: op.Tag, MaxBody: op.MaxBody,
		Permission: access.SignedIn, Scope: api.Shared}
}

// admit is the api.Gate of every customer's route.
func (p *Portal) admit(r *http.Request) (access.Principal, error) {
	v, route := visitOf(r.Context()), p.routes[r.Pattern]
	if err := v.allow(route.Capability, route.Public, route.Changes || route.Private); err != nil || route.Public {
		return access.Principal{}, err
	}
	return v.session.user, nil
}

// checked is the one way into every handler. It refuses ids that are not the customer's.
func checked[In, Out any](p *Portal, op Op, fn Func[In, Out]) api.Reader[In, Out] {
	return func(ctx context.Context, call *api.Call, in In) (out Out, err error) {
		c, turns := &Call{From: call.From, Key: call.Key, User: call.User, portal: p, visit: visitOf(ctx)}, p.publicTurns
		if s := c.visit.session; !op.Public {
			c.Customer, c.Units, c.Viewing, turns = s.Customer, s.units, s.Viewer != "", p.turns
		}
		select {
		case turns <- struct{}{}:
			defer func() { <-turns }()
		case <-ctx.Done():
			return out, errBusy()
		}
		if err := p.checkOwner(ctx, c.Units, in); err != nil {
			return out, err
		}
		return fn(ctx, c, in)
	}
}

func errBusy() error {
	return fault.New(fault.Unavailable, "", "", "the server is busy", "try again in a minute")
}
