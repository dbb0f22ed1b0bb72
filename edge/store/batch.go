package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"meridian/edge/command"
	"meridian/replication/forward"
	"meridian/replication/raftnode"
)

const (
	// retryPause is the wait before a command is tried again while the region has
	// no leader that takes it.
	retryPause = 20 * time.Millisecond
	// batchBytes bounds the commands of one log entry, so that one message to the
	// leader or a follower takes them. A larger command goes alone.
	batchBytes = 1 << 20
	// crowd is how many commands a batch has when the node is busy: then the next one leaves
	// Config.Spacing later at least, since fewer entries leave the processors more time than they take; see free.
	crowd = 24
	// enqueueWait is how long raft may take to take a batch into its queue.
	enqueueWait = time.Second
)

// batch gathers commands into log entries. While nothing is on the way a command
// leaves at once; under load a batch fills while the one before it commits, and for some
// time at least: an entry costs every node as much as a hundred commands do, whatever is in it.
func (s *Store) batch() {
	defer s.drain()
	var first *pending
	for {
		if first == nil {
			select {
			case first = <-s.queue:
			case <-s.ctx.Done():
				return
			}
		}
		select {
		case s.slots <- struct{}{}:
		case <-s.ctx.Done():
			first.done(command.Result{}, ErrClosed)
			return
		}
		s.linger(first)
		items, rest := s.gather(first)
		first = rest
		s.batches.Add(1)
		s.commands.Add(uint64(len(items)))
		s.wg.Go(func() {
			left := time.Now()
			s.send(items)
			s.free(len(items), left)
		})
	}
}

// free gives back the place of a batch of n commands that left then. One of many counts as on
// the way for Config.Spacing at least, for longer the more it has, up to Config.Linger; and any for
// Config.Spacing while a snapshot takes a processor.
func (s *Store) free(n int, left time.Time) {
	if n >= crowd || s.writing.Load() {
		spacing := min(s.cfg.Spacing*time.Duration(max(n, 2*crowd))/(2*crowd), s.cfg.Linger)
		pause(s.ctx, time.Until(left.Add(spacing)))
	}
	<-s.slots
	s.wakeBatch()
}

// linger waits for more commands while other batches are on the way, at most Config.Linger: a
// disk or a peer that is slow has several on the way.
func (s *Store) linger(first *pending) {
	if !s.fills(first) {
		return
	}
	t := time.NewTimer(s.cfg.Linger)
	defer t.Stop()
	for s.fills(first) {
		select {
		case <-s.wake:
		case <-t.C:
			return
		case <-s.ctx.Done():
			return
		}
	}
}

// fills tells whether a batch that begins with first is to wait for more.
func (s *Store) fills(first *pending) bool {
	return len(s.slots) > 1 && len(s.queue) < s.cfg.BatchMax-1 && len(first.raw) < batchBytes
}

// wakeBatch has linger look again.
func (s *Store) wakeBatch() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// gather takes a batch out of the queue. rest is a command that was taken too and did
// not fit, or nil.
func (s *Store) gather(first *pending) (items []*pending, rest *pending) {
	items, size := append(make([]*pending, 0, min(len(s.queue)+1, s.cfg.BatchMax)), first), len(first.raw)
	for len(items) < s.cfg.BatchMax && size < batchBytes {
		select {
		case p := <-s.queue:
			if size += len(p.raw); size > batchBytes {
				return items, p
			}
			items = append(items, p)
		default:
			return items, nil
		}
	}
	return items, nil
}

// send commits a batch, itself or through the leader. What certainly was not
// proposed, or whose outcome is unknown, goes back into the queue until its time
// is over.
func (s *Store) send(items []*pending) {
	var err error
	if s.IsLeader() {
		err = s.commit(items)
	} else if items = s.keepOwn(items); len(items) > 0 {
		err = s.pass(items)
	}
	if err == nil {
		return
	}
	select {
	case <-s.ctx.Done():
	case <-time.After(retryPause):
	}
	for _, p := range items {
		if p.done != nil {
			s.retry(p, err)
		}
	}
}

// keepOwn ends what came from other nodes: passed on again, it could go round for
// ever between nodes that each take the other for the leader.
func (s *Store) keepOwn(items []*pending) []*pending {
	own := make([]*pending, 0, len(items))
	for _, p := range items {
		if p.local {
			s.finish(p, command.Result{}, fmt.Errorf("%w: it was when the command came", forward.ErrNotLeader))
			continue
		}
		own = append(own, p)
	}
	return own
}

func (s *Store) retry(p *pending, err error) {
	switch {
	case p.local && raftnode.NotProposed(err):
		s.finish(p, command.Result{}, fmt.Errorf("%w: %w", forward.ErrNotLeader, err))
	case p.local:
		s.finish(p, command.Result{}, fmt.Errorf("%w: %w", forward.ErrOutcomeUnknown, err))
	case time.Now().After(p.deadline):
		s.timeouts.Add(1)
		s.finish(p, command.Result{}, fmt.Errorf("%w: %w", ErrTimeout, err))
	default:
		s.retries.Add(1)
		s.enqueue(p)
	}
}

func raws(items []*pending) [][]byte {
	out := make([][]byte, len(items))
	for i, p := range items {
		out[i] = p.raw
	}
	return out
}

// commit proposes the batch as one log entry on this node.
func (s *Store) commit(items []*pending) error {
	began := time.Now()
	r := s.live.Load()
	future := r.raft.Apply(logEntry(raws(items), r.adapter.level.Load() >= command.LevelPacked), enqueueWait)
	if err := future.Error(); err != nil {
		return err
	}
	s.commits.Add(time.Since(began))
	if err, failed := future.Response().(error); failed {
		return err
	}
	results, ok := future.Response().([]command.Result)
	if !ok || len(results) != len(items) {
		return fmt.Errorf("edge/store: %T for %d commands", future.Response(), len(items))
	}
	for i, p := range items {
		s.finish(p, results[i], nil)
		p.recycle()
	}
	return nil
}

func (s *Store) finish(p *pending, r command.Result, err error) {
	done := p.done
	p.done = nil
	done(r, err)
}

// pass sends the batch to the leader.
func (s *Store) pass(items []*pending) error {
	id, _ := s.Raft().Leader()
	addr, ok := s.address(id)
	if id == "" || id == s.cfg.Raft.NodeID || !ok { // itself: it gives leadership up
		return forward.ErrNotLeader
	}
	ctx, cancel := context.WithTimeout(s.ctx, s.cfg.ProposeTimeout)
	defer cancel()
	return s.passTo(ctx, addr, items)
}

// passTo ends what the leader answered; the error is about the rest. A batch that
// is refused as a whole is halved, until only what is to blame for it fails.
func (s *Store) passTo(ctx context.Context, addr string, items []*pending) error {
	results, err := s.forward.Propose(ctx, addr, raws(items))
	if errors.Is(err, forward.ErrInvalid) {
		if len(items) == 1 {
			s.finish(items[0], command.Result{}, err)
			return nil
		}
		half := len(items) / 2
		return errors.Join(s.passTo(ctx, addr, items[:half]), s.passTo(ctx, addr, items[half:]))
	}
	if err != nil {
		return err
	}
	var again error
	for i, p := range items {
		switch err := results[i].Err(); {
		case errors.Is(err, forward.ErrInvalid):
			s.finish(p, command.Result{}, err)
		case err != nil:
			s.noteRefusal(results[i])
			again = err
		default:
			r, err := command.DecodeResult(results[i].Value)
			s.finish(p, r, err)
		}
	}
	return again
}
