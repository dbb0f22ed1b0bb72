package edge

import "time"

// deadlines are until when the steps of Close may wait for others, in their order.
type deadlines struct{ radius, http, store, gossip time.Time }

// shares divides the time to stop: each step waits for its own limit or until its part
// of the time is over, whichever comes first. What is left is for closing files.
func shares(now time.Time, all time.Duration) deadlines {
	part := func(eighths int) time.Time { return now.Add(all / 8 * time.Duration(eighths)) }
	return deadlines{radius: part(4), http: part(5), store: part(6), gossip: part(7)}
}

// stopBy gives the steps of Close their shares of ShutdownTimeout.
func (n *Node) stopBy(now time.Time) {
	d := shares(now, n.cfg.ShutdownTimeout)
	n.radius.StopBy(d.radius)
	n.httpBy = d.http
	n.store.StopBy(d.store)
	n.gossip.StopBy(d.gossip)
}
