package link

import (
	"time"

	pb "meridian/proto/meridian/v1"
)

// Gate holds the feed of a region until the region has a feature level. Entries, heads and queries pass meanwhile.
type Gate struct {
	Level uint64
	// Query is the kind of query whose response states the level. Read returns that level, or 0.
	Query string
	Read  func(response []byte) uint64
}

// gateQueryID marks the Gate's own query, whose responses do not go to the Queries.
const gateQueryID = "gate"

// awaitLevel returns when the region has the Gate's level, or the stream has ended. A level never falls, so one check
// serves the whole stream.
//
// It asks on the stream itself, and a late response counts too. A region whose Hello has no level therefore passes
// after one round trip, also on a slow line.
func (ss *serverSession) awaitLevel() {
	cfg := &ss.srv.cfg
	if ss.hello.Level >= cfg.Gate.Level {
		return
	}
	ss.held.Store(true)
	for ss.ctx.Err() == nil {
		ss.queue(&pb.Down{Message: &pb.Down_Query{Query: &pb.Query{Id: gateQueryID, Kind: cfg.Gate.Query}}})
		select {
		case response := <-ss.levels:
			if cfg.Gate.Read(response) >= cfg.Gate.Level {
				ss.held.Store(false)
				return
			}
			ss.rest(cfg.Heartbeat)
		case <-time.After(cfg.Silence): // a busy region drops queries
		case <-ss.ctx.Done():
		}
	}
}

// takeLevel leaves a response for awaitLevel.
func (ss *serverSession) takeLevel(response []byte) {
	select {
	case ss.levels <- response:
	default:
	}
}
