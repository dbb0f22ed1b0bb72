package edge

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/edge/fsm"
	"meridian/edge/heads"
	"meridian/edge/store"
	"meridian/ops/metrics"
)

// partedFrom is why this node stopped serving, nil while it serves.
func (n *Node) partedFrom() error {
	n.heads.mu.Lock()
	defer n.heads.mu.Unlock()
	if n.heads.unfit != nil {
		return n.heads.unfit
	}
	if n.heads.parted == "" {
		return nil
	}
	return fmt.Errorf("%w: %s: %s", ErrParted, n.heads.parted, n.heads.remedy)
}

// headsDiffer is the problem that this node parted, or sees others differ.
func (n *Node) headsDiffer() error {
	if err := n.partedFrom(); err != nil {
		return except(err, store.ErrVersion)
	}
	n.heads.mu.Lock()
	defer n.heads.mu.Unlock()
	if v := n.heads.verdict; v.Finding != heads.Agreed {
		return fmt.Errorf("%s: %s", findingText(v), v.Detail)
	}
	for _, node := range slices.Sorted(maps.Keys(n.heads.wrong)) {
		return n.heads.wrong[node]
	}
	return n.heads.twice
}

// headsMissing is the problem that a member's signed heads do not come, or cannot
// be kept.
func (n *Node) headsMissing() error {
	var now int64
	var epoch uint64
	n.store.View(func(s *fsm.State) { now, epoch = s.Now, s.Epoch })
	c := &n.heads
	c.mu.Lock()
	if epoch != 0 && c.since.IsZero() {
		c.since = time.Now()
	}
	problem, since := c.bookErr, c.since
	c.mu.Unlock()
	members, err := n.store.Raft().Peers()
	if since.IsZero() || time.Since(since) < headsSilent || err != nil || n.partedFrom() != nil {
		return problem
	}
	var silent []string
	for _, p := range members {
		// In a sandbox, an advance ages the newest checkpoint without any failure.
		if k, ok := c.book.Newest(p.ID); !ok || n.cfg.Sandbox == nil && now-k.At > headsSilent.Microseconds() {
			silent = append(silent, p.ID)
		}
	}
	if len(silent) > 0 {
		problem = errors.Join(problem, fmt.Errorf("no signed checkpoint from node %s for %s of region time: check that it is running", heads.List(silent), headsSilent))
	}
	return problem
}

func headsMetrics() []metrics.Metric {
	return []metrics.Metric{
		{Name: "heads_signed_total", Help: "Checkpoints of ledger and state that this node signed."},
		{Name: "heads_taken_total", Help: "Signed checkpoints received from other nodes and stored."},
		{Name: "heads_compared_total", Help: "Comparisons with the other nodes' checkpoints."},
		{Name: "heads_refused_total", Help: "Responses from other nodes with invalid checkpoints."},
		{Name: "heads_kept", Help: "Signed checkpoints on this node's disk.", Kind: metrics.Gauge},
		{Name: "heads_differ", Help: "1 while the nodes' checkpoints differ, by who differs.", Kind: metrics.Gauge, Labels: []string{"who"}},
		{Name: "state_hashes_total", Help: "Parts of the state that were hashed."},
		{Name: "state_hash_seconds_total", Help: "Time that commands waited for it."},
	}
}

func (n *Node) headsSamples(add func(name string, v float64, labels ...string)) {
	c := &n.heads
	add("heads_signed_total", float64(c.signed.Load()))
	add("heads_taken_total", float64(c.taken.Load()))
	add("heads_compared_total", float64(c.compared.Load()))
	add("heads_refused_total", float64(c.refused.Load()))
	add("heads_kept", float64(c.book.Count()))
	c.mu.Lock()
	v, parted := c.verdict.Finding, c.parted != ""
	c.mu.Unlock()
	add("heads_differ", flag(parted), "this_node")
	add("heads_differ", flag(v == heads.OtherParted && !parted), "other_node")
	add("heads_differ", flag(v == heads.NoMajority && !parted), "no_majority")
	hashes, spent := n.store.StateHashes()
	add("state_hashes_total", float64(hashes))
	add("state_hash_seconds_total", spent.Seconds())
}

// except is nil instead of an error of one kind, which another alarm tells.
func except(err, kind error) error {
	if errors.Is(err, kind) {
		return nil
	}
	return err
}

// versionUnfit is the problem that this node waits to be upgraded.
func (n *Node) versionUnfit() error {
	n.heads.mu.Lock()
	defer n.heads.mu.Unlock()
	return n.heads.unfit
}

// logDiffers is the problem that the log read back is not what the leader wrote.
func (n *Node) logDiffers() error { return n.store.Raft().Verification().Err }

// sessionsFull is the problem that new sessions are only recorded.
func (n *Node) sessionsFull() (err error) {
	n.store.View(func(s *fsm.State) {
		if why := s.SessionsFull(); s.Configured && why != "" {
			err = errors.New(why)
		}
	})
	return err
}

// sessionsHigh is the problem that a bound of sessions comes near.
func (n *Node) sessionsHigh() (err error) {
	n.store.View(func(s *fsm.State) {
		for _, b := range s.SessionBounds() {
			if s.Configured && err == nil && b.Have > b.Most/5*4 && b.Most > 4 {
				err = fmt.Errorf("%d of %d sessions under the limit %q", b.Have, b.Most, b.Name)
			}
		}
	})
	return err
}
