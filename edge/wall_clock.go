package edge

import (
	"net/http"
	"time"

	"meridian/internal/web"
)

// wall is this node's time for whatever protects access. It is now, except in a sandbox.
func (n *Node) wall() time.Time {
	if n.cfg.Sandbox != nil {
		return time.Now()
	}
	return n.now()
}

// toWall converts an instant of region time to the instant that is as long before wall.
func (n *Node) toWall(at time.Time) time.Time {
	if n.cfg.Sandbox == nil || at.Unix() == 0 {
		return at
	}
	return n.wall().Add(at.Sub(n.now()))
}

// withBanner gives every page of a sandbox its banner and its date.
func (n *Node) withBanner(next http.Handler) http.Handler {
	if n.cfg.Sandbox == nil {
		return next
	}
	return web.Sandbox{Now: n.cfg.Sandbox.Now}.Handler(next)
}
