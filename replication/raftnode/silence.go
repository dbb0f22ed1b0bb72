package raftnode

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"meridian/replication/disk"
)

// networkTransport is what raft asks of a transport over a network.
type networkTransport interface {
	raft.Transport
	raft.WithPreVote
	raft.WithClose
}

// silent is a transport that does not speak while the disk is stalled. Raft sends its
// heartbeats whatever its log does: a leader whose disk hangs would lead on for ever without
// committing anything. Once it is silent the others elect. And it keeps a follower's
// answer back until the leader has the entries on its own disk: see overlap.go.
type silent struct {
	networkTransport
	log *store
}

// guarded is a transport that is silent while the disk is stalled, and minds the snapshots that come.
func guarded(t networkTransport, log *store, r *receiving) raft.Transport {
	r.networkTransport, r.log, r.calls, r.closed = t, log, make(chan raft.RPC), make(chan struct{})
	return &silent{networkTransport: r, log: log}
}

func (s *silent) mute() error {
	if s.log.disk.Stalled() {
		return fmt.Errorf("raftnode: %w", disk.ErrStalled)
	}
	return s.log.lacks()
}

// AppendEntries implements raft.Transport.
func (s *silent) AppendEntries(id raft.ServerID, to raft.ServerAddress, in *raft.AppendEntriesRequest, out *raft.AppendEntriesResponse) error {
	if err := s.mute(); err != nil {
		return err
	}
	if err := s.networkTransport.AppendEntries(id, to, in, out); err != nil {
		return err
	}
	return s.log.counts(in)
}

// AppendEntriesPipeline implements raft.Transport.
func (s *silent) AppendEntriesPipeline(id raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	if err := s.mute(); err != nil {
		return nil, err
	}
	p, err := s.networkTransport.AppendEntriesPipeline(id, to)
	if err != nil {
		return nil, err
	}
	return newPipeline(p, s), nil
}

// RequestPreVote implements raft.WithPreVote: who could not lead does not stand for election.
func (s *silent) RequestPreVote(id raft.ServerID, to raft.ServerAddress, in *raft.RequestPreVoteRequest, out *raft.RequestPreVoteResponse) error {
	if err := s.mute(); err != nil {
		return err
	}
	return s.networkTransport.RequestPreVote(id, to, in, out)
}

// InstallSnapshot implements raft.Transport.
func (s *silent) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, in *raft.InstallSnapshotRequest, out *raft.InstallSnapshotResponse, data io.Reader) error {
	if err := s.mute(); err != nil {
		return err
	}
	return s.networkTransport.InstallSnapshot(id, to, in, out, data)
}

// pipeline ends itself after an answer that has raft read no more of them: one that says
// no, or names a newer term. Raft goes on to send until it sees that, and waits for ever
// once too many calls are on the way; nothing more reaches that follower then, and the
// node cannot be closed. And who reads the answers gets such a one when the pipeline is closed:
// where the goroutine that sends has ended, see applying, nothing else tells it to end.
type pipeline struct {
	raft.AppendPipeline
	of      *silent
	answers chan raft.AppendFuture
	closed  chan struct{}
	once    sync.Once
	err     error
}

func newPipeline(p raft.AppendPipeline, of *silent) *pipeline {
	out := &pipeline{AppendPipeline: p, of: of, answers: make(chan raft.AppendFuture, 1), closed: make(chan struct{})}
	go out.pass()
	return out
}

// pass hands the answers on until the pipeline is closed.
func (p *pipeline) pass() {
	for {
		select {
		case f := <-p.AppendPipeline.Consumer():
			if f.Response().Success && p.of.log.counts(f.Request()) != nil {
				f = refusal{}
			}
			last := !f.Response().Success || f.Response().Term > f.Request().Term
			select {
			case p.answers <- f:
			case <-p.closed:
				p.refuse()
				return
			}
			if last {
				_ = p.Close() // a connection that is given up
				return
			}
		case <-p.closed:
			p.refuse()
			return
		}
	}
}

// refuse leaves an answer that says no, in place of one that nobody has taken.
func (p *pipeline) refuse() {
	select {
	case <-p.answers:
	default:
	}
	p.answers <- refusal{}
}

// refusal is an answer that no follower gave.
type refusal struct{}

func (refusal) Error() error                          { return nil }
func (refusal) Start() time.Time                      { return time.Now() }
func (refusal) Request() *raft.AppendEntriesRequest   { return &raft.AppendEntriesRequest{} }
func (refusal) Response() *raft.AppendEntriesResponse { return &raft.AppendEntriesResponse{} }

// AppendEntries implements raft.AppendPipeline.
func (p *pipeline) AppendEntries(in *raft.AppendEntriesRequest, out *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if err := p.of.mute(); err != nil {
		return nil, err
	}
	return p.AppendPipeline.AppendEntries(in, out)
}

// Consumer implements raft.AppendPipeline.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.answers }

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error {
	p.once.Do(func() {
		close(p.closed)
		p.err = p.AppendPipeline.Close()
	})
	return p.err
}
