package radius

// Observer is a Handler that receives each reply to its requests, just before the reply is sent.
type Observer interface {
	// Replied must not block, and must keep none of the bytes. With again, the request is a retransmission that the
	// handler has not seen, and the reply is the earlier one.
	Replied(req *Request, reply Packet, again bool)
}

// Note is what a handler has found out about a request, for its Observer.
type Note struct {
	Login, Station, Subscription string
	Tag                          uint64
	Outcome                      any
}

// Note returns the request's note, which its copies share.
func (r *Request) Note() *Note {
	if r.note == nil {
		r.note = new(Note)
	}
	return r.note
}

func (ex *exchange) observe(reply []byte, again bool) {
	if ex.observer != nil {
		ex.observer.Replied(&ex.Request, Packet{raw: reply}, again)
	}
}
