package link

import (
	"fmt"
	"time"

	pb "meridian/proto/meridian/v1"
)

const (
	// applyRows and applyBytes bound the rows that are handed on together: they are one
	// entry of the region's log, and one turn at its state.
	applyRows  = 2000
	applyBytes = 1 << 20
	// ackGap is the least time between two acknowledgements that are handed on while they
	// come one behind the other: each is a sync of every node's disk, and the last says all.
	ackGap = 200 * time.Millisecond
)

// apply hands on what came, in its order. What waits when the Applier is ready again
// goes to it together, since each call is a round through the region's log: of
// acknowledgements the last says all, and rows are joined.
func (s *clientSession) apply() error {
	last := uint64(0)
	var next *pb.Down // taken from the queue already
	for {
		if next == nil {
			select {
			case next = <-s.applyQueue:
			case <-s.ctx.Done():
				return nil
			}
		}
		var err error
		switch m := next.GetMessage().(type) {
		case *pb.Down_Ack:
			ack := m.Ack
			ack, next = s.lastAck(ack)
			err = s.c.applier.Acked(s.ctx, ackFromWire(ack))
		case *pb.Down_Feed:
			var rows []Row
			rows, next = s.joinRows(m.Feed.GetRows())
			last, err = s.applyFeed(rows, last)
		default:
			next = nil
		}
		if s.ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%w: %w", errApply, err)
		}
	}
}

// waiting takes the next message if there is one.
func (s *clientSession) waiting() *pb.Down {
	select {
	case down := <-s.applyQueue:
		return down
	default:
		return nil
	}
}

// lastAck is the last of the acknowledgements that follow each other within ackGap of the
// one that was handed on before, and what comes after them. Nothing else waits for it.
func (s *clientSession) lastAck(ack *pb.Ack) (*pb.Ack, *pb.Down) {
	gap := time.NewTimer(ackGap - time.Since(s.ackedAt))
	defer gap.Stop()
	defer func() { s.ackedAt = time.Now() }()
	for {
		next := s.waiting()
		if next == nil {
			select {
			case next = <-s.applyQueue:
			case <-gap.C:
				return ack, nil
			case <-s.ctx.Done():
				return ack, nil
			}
		}
		newer := next.GetAck()
		if newer == nil || newer.GetEpoch() != ack.GetEpoch() || newer.GetSeq() < ack.GetSeq() {
			return ack, next
		}
		ack = newer
	}
}

// joinRows adds rows of the messages that follow, and returns the first that was not
// added.
func (s *clientSession) joinRows(rows []*pb.Row) ([]Row, *pb.Down) {
	size := bodyBytes(rows)
	for {
		next := s.waiting()
		more := next.GetFeed().GetRows()
		size += bodyBytes(more)
		if len(more) == 0 || len(rows)+len(more) > applyRows || size > applyBytes {
			return rowsFromWire(rows), next
		}
		rows = append(rows, more...)
	}
}

func bodyBytes(rows []*pb.Row) (size int) {
	for _, r := range rows {
		size += len(r.GetBody())
	}
	return size
}

func (s *clientSession) applyFeed(rows []Row, last uint64) (uint64, error) {
	for _, r := range rows {
		if r.Number <= last {
			return last, fmt.Errorf("%w: feed row %d after row %d", ErrProtocol, r.Number, last)
		}
		last = r.Number
	}
	if len(rows) == 0 {
		return last, fmt.Errorf("%w: feed without rows", ErrProtocol)
	}
	s.c.rows.Add(uint64(len(rows)))
	err := s.c.applier.Feed(s.ctx, rows)
	wake(s.applied)
	return last, err
}
