package edge

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"meridian/edge/console"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/grant"
)

type callerKey struct{}

// calledBy records on whose behalf a request is served.
func calledBy(r *http.Request, g grant.Grant) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), callerKey{}, g))
}

func callerOf(r *http.Request) (grant.Grant, bool) {
	g, ok := r.Context().Value(callerKey{}).(grant.Grant)
	return g, ok
}

var errUnknownSecret = errors.New("the secret is not known")

// grantOf looks a secret up in this node's replica. It needs neither a leader nor the centre.
func (n *Node) grantOf(secret [sha256.Size]byte) (grant.Grant, error) {
	var row feed.Operator
	var found bool
	n.store.View(func(s *fsm.State) {
		row, found = s.FirstOperator(grant.Credential.Key(secret), grant.Token.Key(secret), secret[:])
	})
	if !found {
		return grant.Grant{}, errUnknownSecret
	}
	g, err := grant.Read(row)
	if err == nil && g.Expired(n.wall().Unix()) {
		return grant.Grant{}, console.ErrExpired
	}
	return g, err
}

// authenticate checks a secret that came from the network. Failures are throttled, logged and counted for the alarm.
// accept, if not nil, may refuse a grant that is valid but does not fit the request.
func (n *Node) authenticate(r *http.Request, secret [sha256.Size]byte, accept func(grant.Grant) error) (grant.Grant, error) {
	source := sourceOf(r.RemoteAddr)
	if n.throttle.waits(source, secret, time.Now()) {
		n.pause(r.Context(), throttleDelay)
	}
	g, err := n.grantOf(secret)
	if err == nil && accept != nil {
		err = accept(g)
	}
	if err == nil {
		n.throttle.succeeded(secret)
		return g, nil
	}
	var fed bool
	n.store.View(func(s *fsm.State) { fed = s.HasOperators() })
	if !fed { // nothing can be guessed yet, and installers poll until their token arrives
		return grant.Grant{}, err
	}
	count, log := n.throttle.failed(source, secret, time.Now())
	if log {
		n.logger.Warn("authentication failed", "from", r.RemoteAddr, "call", r.Pattern, "reason", err.Error(), "failures", count)
	}
	if count > failuresAllowed {
		err = console.ErrThrottled
	}
	return grant.Grant{}, err
}

// guard serves a route to the users who hold its permissions.
func (n *Node) guard(rt route) http.HandlerFunc {
	needs := append([]grant.Permission{rt.needs}, rt.shows...)
	return func(w http.ResponseWriter, r *http.Request) {
		caller, ok := callerOf(r) // the console calls in process, for a user who is signed in
		if !ok {
			if caller, ok = n.bearer(w, r); !ok {
				return
			}
			r = calledBy(r, caller)
		}
		for _, p := range needs {
			if caller.Can(p) {
				continue
			}
			e := httpError{
				"forbidden", fmt.Sprintf("role %s lacks the permission %s", caller.Role, p),
				"use the token of a user whose role has it, or ask an admin to change the role",
			}
			if caller.Kind == grant.Credential {
				e.Message, e.Remedy = fmt.Sprintf("this regional credential lacks the permission %s", p), "use the API token of a user whose role has it"
			}
			if r.Method != http.MethodGet && r.Method != http.MethodHead {
				n.audit(r, errors.New("refused: "+e.Message))
			}
			n.refuse(w, http.StatusForbidden, e)
			return
		}
		rt.handle(w, r)
	}
}

// bearer returns the grant of a request's bearer token, or responds with the refusal.
func (n *Node) bearer(w http.ResponseWriter, r *http.Request) (grant.Grant, bool) {
	token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	if !ok || token == "" {
		n.refuse(w, http.StatusUnauthorized, httpError{
			"unauthorized", "the request has no bearer token", "send Authorization: Bearer with a staff user's token",
		})
		return grant.Grant{}, false
	}
	stale := n.upToDate(r.Context())
	g, err := n.authenticate(r, sha256.Sum256([]byte(token)), nil)
	switch {
	case err == nil:
	case errors.Is(err, console.ErrExpired):
		n.refuse(w, http.StatusUnauthorized, httpError{"unauthorized", err.Error(), "get a new one at the centre: meridian ctl regional-credential create"})
	case stale != nil:
		n.refuse(w, http.StatusServiceUnavailable, httpError{
			"unavailable", "this node cannot check the token now: " + stale.Error(), "try again, or ask another node",
		})
	case errors.Is(err, console.ErrThrottled):
		w.Header().Set("Retry-After", strconv.Itoa(int(failureWindow.Seconds())))
		n.refuse(w, http.StatusTooManyRequests, httpError{
			"throttled", "the token is not known in this region, and " + err.Error(),
			"use a valid token, which still works",
		})
	default:
		n.refuse(w, http.StatusUnauthorized, httpError{"unauthorized", "the token is not known in this region",
			"use a token created at the centre for a user who may work in this region; a new token works here once the region has received it"})
	}
	return g, err == nil
}

// answerConsoles tells the centre where the region's consoles are, and whether a credential has arrived.
func (n *Node) answerConsoles(subject string) []byte {
	var out grant.Consoles
	if secret, err := hex.DecodeString(subject); err == nil && len(secret) == sha256.Size {
		_, err := n.grantOf([sha256.Size]byte(secret))
		out.Received = err == nil
	}
	for _, p := range n.peerings() {
		if url := n.urlOf(p.Node); url != "" {
			out.URLs = append(out.URLs, url+grant.ConsolePath)
		}
	}
	body, _ := json.Marshal(out) // strings always encode
	return body
}
