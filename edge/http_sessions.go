package edge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/setting/diameter/peer"
)

// SessionList is the response of GET /v1/sessions.
type SessionList struct {
	Sessions []SessionView `json:"sessions"` // newest first
	Total    int           `json:"total"`    // that match, also beyond the limit
}

// SessionView is an open session as its NAS last reported it. NAS, ID and Since identify it.
type SessionView struct {
	Login          string    `json:"login"`
	NAS            string    `json:"nas"`
	ID             string    `json:"id"` // Acct-Session-Id
	Address        string    `json:"address,omitempty"`
	IPv6Address    string    `json:"ipv6_address,omitempty"`
	IPv6Prefixes   []string  `json:"ipv6_prefixes,omitempty"`
	CallingStation string    `json:"calling_station,omitempty"`
	Since          time.Time `json:"since"`
	Seen           time.Time `json:"seen"`
	In             uint64    `json:"in"`  // octets from the subscriber
	Out            uint64    `json:"out"` // octets to the subscriber
	Seconds        int64     `json:"seconds"`
	Subscription   string    `json:"subscription,omitempty"` // absent when the login is unknown
	Account        string    `json:"account,omitempty"`
	Service        string    `json:"service,omitempty"`
	Called         string    `json:"called,omitempty"`
	Port           string    `json:"port,omitempty"`
	NASIdentifier  string    `json:"nas_identifier,omitempty"` // as the NAS calls itself
	Disconnecting  bool      `json:"disconnecting,omitempty"`  // a Disconnect is queued or was sent
	Garden         bool      `json:"garden,omitempty"`         // it is in the walled garden
	MovedTo        string    `json:"moved_to,omitempty"`       // the NAS that carries it now, after a roam or a takeover
}

func viewSession(o *fsm.OnlineSession) SessionView {
	v := SessionView{
		Login: o.Login, NAS: o.Key.NAS, ID: o.Key.ID, Address: o.FramedIP, IPv6Address: o.Sent.FramedIPv6, IPv6Prefixes: o.Sent.Prefixes(),
		CallingStation: o.CallingStation, Since: unixTime(o.Key.Start), Seen: unixTime(o.Seen), In: o.In, Out: o.Out, Seconds: o.Seconds,
		Subscription: o.Subscription, Account: o.Account, Service: o.Service, Called: o.Called, Port: o.NASPort,
		NASIdentifier: o.Sent.NASIdentifier, Disconnecting: o.Disconnect, Garden: o.Garden,
	}
	if o.NAS != o.Key.NAS {
		v.MovedTo = o.NAS
	}
	return v
}

func (s *SessionView) key() journal.SessionKey {
	return journal.SessionKey{NAS: s.NAS, ID: s.ID, Start: s.Since.Unix()}
}

func unixTime(seconds int64) time.Time { return time.Unix(seconds, 0).UTC() }

// hasSession applies every filter but the NAS.
func (s *search) hasSession(o *fsm.OnlineSession) bool {
	return (s.Session == "" || s.Session == o.Key.ID) &&
		(s.hasLogin(o.Login) || s.hasLogin(o.Sent.UserName)) &&
		(s.hasMAC(o.CallingStation) || s.hasMAC(o.Login)) && // with DHCP the MAC address is the login
		(s.hasIP(o.FramedIP, o.Sent.FramedIPv6, o.Sent.FramedPrefix, o.Sent.DelegatedPrefix) || s.hasIP(o.Networks...))
}

// newest keeps the first limit items by an order, however many are added.
type newest[T any] struct {
	limit, total int
	order        func(a, b T) int
	items        []T
	full         bool // items[limit-1] is the last one that can still be kept
}

func (k *newest[T]) add(item T) {
	k.total++
	if k.full && k.order(item, k.items[k.limit-1]) > 0 {
		return
	}
	if k.items = append(k.items, item); len(k.items) == 2*k.limit {
		k.items, k.full = k.sorted(), true
	}
}

func (k *newest[T]) sorted() []T {
	slices.SortFunc(k.items, k.order)
	return k.items[:min(k.limit, len(k.items))]
}

// findSessions reads this node's replica. It needs neither a leader nor the centre.
func (n *Node) findSessions(s search) SessionList {
	found := newest[fsm.OnlineSession]{limit: s.Limit, order: func(a, b fsm.OnlineSession) int {
		if a.Key.Start != b.Key.Start {
			return cmp.Compare(b.Key.Start, a.Key.Start)
		}
		return cmp.Or(cmp.Compare(a.Key.NAS, b.Key.NAS), cmp.Compare(a.Key.ID, b.Key.ID))
	}}
	n.store.View(func(state *fsm.State) {
		state.EachOnline(s.NAS, func(o fsm.OnlineSession) bool {
			if s.hasSession(&o) {
				found.add(o)
			}
			return true
		})
	})
	out := SessionList{Sessions: []SessionView{}, Total: found.total}
	sessions := found.sorted()
	for i := range sessions {
		out.Sessions = append(out.Sessions, viewSession(&sessions[i]))
	}
	return out
}

func (n *Node) getSessions(w http.ResponseWriter, r *http.Request) {
	if s, ok := n.readSearch(w, r, "login", "ip", "mac", "nas", "id"); ok {
		n.answer(w, n.findSessions(s))
	}
}

// EndRequest is the body of POST /v1/sessions/disconnect and /v1/sessions/clear.
type EndRequest struct {
	NAS    string    `json:"nas"`
	ID     string    `json:"id"`
	Since  time.Time `json:"since,omitzero"`    // needed only if the NAS has several open sessions with this id
	NoWait bool      `json:"no_wait,omitempty"` // respond as soon as the Disconnect is queued
}

// Statuses of an EndResult.
const (
	EndCleared      = "cleared"      // closed in the region; the NAS was not contacted
	EndClosed       = "closed"       // the NAS has sent its Stop, or does not know the session
	EndAcknowledged = "acknowledged" // the NAS has accepted the Disconnect; its Stop is still to come
	EndQueued       = "queued"       // the caller did not wait
	EndUnconfirmed  = "unconfirmed"  // the NAS has not accepted the Disconnect so far
)

// EndResult is what became of an EndRequest.
type EndResult struct {
	Login  string `json:"login"`
	NAS    string `json:"nas"`
	ID     string `json:"id"`
	Status string `json:"status"`
}

// disconnectWait is how long a call waits for the NAS. The Disconnect is still retried afterwards.
const disconnectWait = 5 * time.Second

func (n *Node) postDisconnect(w http.ResponseWriter, r *http.Request) { n.endSession(w, r, false) }

func (n *Node) postClear(w http.ResponseWriter, r *http.Request) { n.endSession(w, r, true) }

func (n *Node) endSession(w http.ResponseWriter, r *http.Request, clearIt bool) {
	var req EndRequest
	if !n.readBody(w, r, &req, `{"nas":"bng-1","id":"81a00003"} with the values that GET /v1/sessions lists`) {
		return
	}
	sess, err := n.sessionToEnd(req, clearIt)
	key := sess.key()
	if err == nil {
		err = n.proposeEnd(r.Context(), &command.EndSession{Meta: n.meta(), Session: key, Clear: clearIt})
	}
	n.audit(r, err, "nas", req.NAS, "session", req.ID, "login", sess.Login)
	var no *refusal
	respond := func(status string) {
		n.answer(w, EndResult{Login: sess.Login, NAS: sess.NAS, ID: sess.ID, Status: status})
	}
	switch {
	case errors.As(err, &no):
		n.refuse(w, no.status, httpError{no.code, no.message, no.remedy})
	case err != nil:
		n.refuse(w, http.StatusServiceUnavailable, httpError{"unavailable", err.Error(), "try again when the region has a leader"})
	case clearIt:
		respond(EndCleared)
	case req.NoWait:
		respond(EndQueued)
	default:
		respond(n.awaitDisconnect(r.Context(), key))
	}
}

func noSuchSession(nas, id string) error {
	return &refusal{status: http.StatusNotFound, code: "not_found", message: fmt.Sprintf("NAS %q has no open session %q", nas, id),
		remedy: "list the open sessions with meridian ctl edge sessions"}
}

// sessionToEnd finds the one session that a request names, and checks that it can be ended in this way.
func (n *Node) sessionToEnd(req EndRequest, clearIt bool) (SessionView, error) {
	if req.NAS == "" || req.ID == "" {
		return SessionView{}, &refusal{
			status: http.StatusBadRequest, code: "invalid", message: "nas or id is missing",
			remedy: "give both, as GET /v1/sessions lists them",
		}
	}
	find := func(at string) []SessionView {
		return slices.DeleteFunc(n.findSessions(search{NAS: at, Session: req.ID, Limit: listMax}).Sessions,
			func(s SessionView) bool {
				return s.NAS != req.NAS && s.MovedTo != req.NAS || !req.Since.IsZero() && !s.Since.Equal(req.Since)
			})
	}
	found := find(req.NAS)
	if len(found) == 0 { // it may have moved to another NAS
		if found = find(""); len(found) == 1 {
			req.NAS = found[0].MovedTo
		}
	}
	var reachable bool
	n.store.View(func(s *fsm.State) {
		nas, _ := s.NAS(req.NAS)
		_, diameter := s.Setting(peer.Kind, req.NAS)
		reachable = nas.CoA != "" || diameter
	})
	switch {
	case len(found) == 0:
		return SessionView{}, noSuchSession(req.NAS, req.ID)
	case len(found) > 1:
		return SessionView{}, &refusal{status: http.StatusConflict, code: "ambiguous",
			message: fmt.Sprintf("NAS %q has %d open sessions with the id %q", req.NAS, len(found), req.ID), remedy: "add since, as GET /v1/sessions lists it"}
	case !clearIt && !reachable:
		return found[0], &refusal{status: http.StatusConflict, code: "no_coa",
			message: fmt.Sprintf("NAS %q has no CoA address, so it cannot be sent a Disconnect", req.NAS),
			remedy: "set one with meridian ctl nas change --nas " + req.NAS +
				" --coa ADDRESS:3799, or end the session on the NAS; if it is dead, use meridian ctl edge clear"}
	}
	return found[0], nil
}

func (n *Node) proposeEnd(ctx context.Context, c *command.EndSession) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	res, err := n.store.Do(ctx, c)
	switch {
	case err != nil || res.Code == command.OK || res.Code == command.Repeated:
		return err
	case res.Code == command.Refused:
		return noSuchSession(c.Session.NAS, c.Session.ID)
	}
	return &refusal{status: http.StatusServiceUnavailable, code: "busy", message: "the region cannot queue the request now",
		remedy: "check the region's alarms, such as disconnects_failing, and try again"}
}

// awaitDisconnect follows a queued Disconnect in this node's replica and returns its status.
func (n *Node) awaitDisconnect(ctx context.Context, key journal.SessionKey) string {
	ctx, cancel := context.WithTimeout(ctx, disconnectWait)
	defer cancel()
	status := EndUnconfirmed
	for ; status == EndUnconfirmed && ctx.Err() == nil; n.pause(ctx, retryPause) {
		n.store.View(func(s *fsm.State) {
			if o, open := s.Online(key); !open {
				status = EndClosed
			} else if o.Disconnect && !s.DisconnectQueued(key) { // a failure resets the flag
				status = EndAcknowledged
			}
		})
	}
	return status
}
