package aaa

import (
	"sync/atomic"
	"time"

	"meridian/radius"
)

// NASTraffic is what one registered NAS has sent to this node since the node started.
type NASTraffic struct {
	LastHeard  time.Time // zero if never; a packet with a wrong secret does not count
	Logins     uint64    // Access-Requests
	Accounting uint64    // Accounting-Requests
	Rejected   uint64    // Access-Rejects
	Dropped    uint64    // packets without a reply that the login log shows, such as those with a wrong secret
	Problem    string    // why the NAS cannot be served as registered, "" if it can
}

// nasCounters is the live form of NASTraffic. A NAS keeps it when its registry entry changes.
type nasCounters struct {
	heard                                 atomic.Int64 // Unix seconds
	logins, accounting, rejected, dropped atomic.Uint64
}

// countersOf returns the counters of a client. Those of a NAS that is not registered are never read.
func (h *Handler) countersOf(client *radius.Client) *nasCounters {
	if client != nil {
		if e := h.registry.nas(client.ID); e != nil {
			return e.counters
		}
	}
	return &h.unregistered
}

func (c *nasCounters) noteRequest(req *radius.Request) {
	if at := req.Received.Unix(); at > c.heard.Load() { // one write a second keeps the cache line shared
		c.heard.Store(at)
	}
	if req.Code == radius.CodeAccessRequest {
		c.logins.Add(1)
	} else {
		c.accounting.Add(1)
	}
}

// NASTraffic returns the counters of every registered NAS, by id.
func (h *Handler) NASTraffic() map[string]NASTraffic {
	out := map[string]NASTraffic{}
	snap := h.registry.snapshot()
	if snap == nil {
		return out
	}
	for id, e := range snap.byID {
		c := e.counters
		t := NASTraffic{Logins: c.logins.Load(), Accounting: c.accounting.Load(), Rejected: c.rejected.Load(), Dropped: c.dropped.Load(), Problem: e.fault}
		if at := c.heard.Load(); at != 0 {
			t.LastHeard = time.Unix(at, 0).UTC()
		}
		out[id] = t
	}
	return out
}
