package raftnode

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"
)

// Close hands leadership over when this node leads others, waits until what was
// asked of raft is answered, stops the member and releases the directory. It waits
// for the state machine to finish what it is applying. Calling it again returns
// the same error.
func (n *Node) Close() error {
	n.closeOnce.Do(func() {
		n.HandOver()
		n.closeErr = n.release()
	})
	return n.closeErr
}

// successorPause is the wait between looks for a successor.
const successorPause = 5 * time.Millisecond

// StopBy says until when HandOver and Close may wait for others together. What they
// still have to do then, they do without waiting.
func (n *Node) StopBy(t time.Time) { n.stopBy.Store(t.UnixNano()) }

// within is what is left of a limit.
func (n *Node) within(limit time.Duration) time.Duration {
	if by := n.stopBy.Load(); by != 0 {
		return max(0, min(limit, time.Until(time.Unix(0, by))))
	}
	return limit
}

// HandOver is for a node that is about to stop: when it leads others it lets one
// of them lead, and returns when it has heard of its successor, or after
// Config.Handover. Close does it too.
func (n *Node) HandOver() { n.handOnce.Do(n.handOver) }

func (n *Node) handOver() {
	budget := n.within(n.cfg.Handover)
	if !n.leads() || budget == 0 || n.store.lacks() != nil { // then no follower counts as caught up
		return
	}
	peers, err := n.Peers()
	if err != nil || len(peers) < 2 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), budget)
	defer cancel()
	if err := n.giveUp(ctx, peers); err != nil {
		n.cfg.Logger.Warn("raft: leadership not handed over; the others will elect after their timeout", "err", err)
		return
	}
	look := time.NewTicker(successorPause)
	defer look.Stop()
	for {
		if id, _ := n.Leader(); id != "" && id != n.cfg.NodeID {
			n.cfg.Logger.Info("raft: leadership handed over", "to", id, "term", n.Term())
			return
		}
		select {
		case <-look.C:
		case <-ctx.Done():
			n.cfg.Logger.Warn("raft: leadership given up, and no successor was heard of", "waited", budget)
			return
		}
	}
}

// giveUp hands over to the follower that raft picks: the first of those with the
// longest log, which may be one that no longer runs. Then, with what is left of the
// time, to one of the others, the last first.
func (n *Node) giveUp(ctx context.Context, peers []Peer) error {
	err := n.TransferLeadership(ctx)
	for i := len(peers) - 1; i >= 0 && err != nil && n.leads() && ctx.Err() == nil; i-- {
		if p := peers[i]; p.ID != n.cfg.NodeID {
			n.cfg.Logger.Warn("raft: leadership not handed over yet; another follower is tried", "to", p.ID, "err", err)
			err = n.transferTo(ctx, p)
		}
	}
	if !n.leads() { // it went over although no answer came
		return nil
	}
	return err
}

// transferTo waits for a transfer that is still being given up.
func (n *Node) transferTo(ctx context.Context, p Peer) error {
	for {
		err := n.ask(ctx, "transfer leadership to "+p.ID, func() raft.Future {
			return n.raft.LeadershipTransferToServer(raft.ServerID(p.ID), raft.ServerAddress(p.Addr))
		})
		if !errors.Is(err, raft.ErrLeadershipTransferInProgress) {
			return err
		}
		select {
		case <-time.After(successorPause):
		case <-ctx.Done():
			return err
		}
	}
}

// release undoes what open did, as far as it came.
func (n *Node) release() error {
	var errs []error
	var stopped raft.Future
	if n.raft != nil {
		if limit := n.within(drainLimit); !n.requests.drain(limit) {
			n.cfg.Logger.Warn("raft: stops with requests that it did not answer; their outcome is unknown", "waited", limit)
		}
		n.shut.Store(true)
		stopped = n.raft.Shutdown()
	}
	// Before raft has ended: it waits for what it sends or is sent, for a snapshot hours.
	if c, ok := n.trans.(raft.WithClose); ok {
		errs = append(errs, c.Close())
	}
	if stopped != nil {
		errs = append(errs, stopped.Error())
	}
	close(n.requests.down)
	close(n.stop)
	n.wg.Wait()
	if n.verified != nil {
		errs = append(errs, n.verified.Close())
	}
	if n.store != nil {
		errs = append(errs, n.store.Close())
	}
	if n.cfg.Disk != nil {
		n.cfg.Disk.Rest()
	}
	if n.lock != nil {
		errs = append(errs, n.lock.Close())
	}
	return errors.Join(errs...)
}
