package radius

import "time"

// Most of the time a socket has one packet or a few. Handing them to a worker, and their replies to the sender, wakes two
// more threads, which costs more than a login does. So the reader serves a few packets itself. If it falls behind, its
// batches grow, and go through the queue to all workers.

// serveInline serves packets on the reader's goroutine, and sends the replies that are ready then.
func (s *Server) serveInline(p *port, in []*exchange, w *batchWriter, now time.Time) {
	p.mu.Lock()
	p.collecting = true
	p.mu.Unlock()
	for _, ex := range in {
		s.process(ex, now)
	}
	p.mu.Lock()
	p.collecting = false
	p.collected, p.pending = p.pending, p.collected[:0]
	p.mu.Unlock()
	w.writeAll(p.collected, s.releaseDatagram)
}
