package raftnode

import (
	"slices"
	"sync/atomic"
	"time"
)

// word says that at an instant nothing beyond a log index was committed.
type word struct {
	index uint64
	at    time.Time
}

// currency is what a member knows of how old its state is.
type currency struct {
	told    atomic.Pointer[word] // by a leader, last
	applied atomic.Pointer[word] // the last that the state machine has come up to
}

// tell notes a leader's commit index. It is 0 in heartbeats, and from a leader that was just
// started and does not know it yet.
func (c *currency) tell(committed uint64) {
	if committed > 0 {
		c.told.Store(&word{committed, time.Now()})
	}
}

// CurrentAt is the last instant of which the state machine is known to have all that was committed
// then; zero: none since the start. It is some CommitTimeouts ago on a member that keeps up. To hear
// a leader, or to lead, is not enough: one that was just started or added has its log before it.
func (n *Node) CurrentAt() time.Time {
	if w := n.currency.applied.Load(); w != nil {
		return w.at
	}
	return time.Time{}
}

// mostAwaited bounds the words that wait to be applied; beyond it the newest takes the place of the last.
const mostAwaited = 1024

// watchCurrency waits for words to be applied. The newest may never be, under load.
func (n *Node) watchCurrency() {
	var awaited []*word // ascending
	for n.pause(n.cfg.CommitTimeout) {
		if n.IsLeader() {
			n.currency.tell(n.LastIndex()) // its commit index is too low until an entry of its term is committed
		}
		if w := n.currency.told.Load(); w != nil {
			awaited = slices.DeleteFunc(awaited, func(o *word) bool { return o.index >= w.index }) // the end of a leader's log may be overruled
			awaited = append(awaited[:min(len(awaited), mostAwaited-1)], w)
		}
		for applied := n.AppliedIndex(); len(awaited) > 0 && awaited[0].index <= applied; awaited = awaited[1:] {
			n.currency.applied.Store(awaited[0])
		}
	}
}
