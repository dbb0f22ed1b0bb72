package edge

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/replication/raftnode"
)

// SandboxFile marks a data directory as a sandbox's.
const SandboxFile = "sandbox"

// settleFor is how long one feed.QuerySettle works. The centre waits three seconds for a response.
const settleFor = 2 * time.Second

// checkSandbox keeps a sandbox's clock away from production data, and a sandbox's data from running as production.
func (n *Node) checkSandbox() error {
	marker := filepath.Join(n.cfg.Dir, SandboxFile)
	_, err := os.Stat(marker)
	switch marked := err == nil; {
	case !marked && !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("edge: %w", err)
	case marked == (n.cfg.Sandbox != nil):
		return nil
	case marked:
		return fmt.Errorf("edge: %s belongs to a sandbox, and cannot serve production: set sandbox_clock again", n.cfg.Dir)
	}
	if has, err := raftnode.HasState(n.cfg.Dir); err != nil || has {
		return errors.Join(err, fmt.Errorf("edge: %s holds production data, whose clock cannot be moved: remove "+
			"sandbox_clock, and make a sandbox with meridian restore --sandbox", n.cfg.Dir))
	}
	if err := os.MkdirAll(n.cfg.Dir, 0o700); err != nil {
		return err
	}
	return os.WriteFile(marker, nil, 0o600)
}

// followSandbox moves region time to the sandbox's clock. It goes through the minutes in which something is due, so
// that a long jump gives the ledger that waiting would have given.
func (n *Node) followSandbox(ctx context.Context) error {
	for {
		var before, due int64
		n.store.View(func(s *fsm.State) { before, due = s.Now, s.NextTimer() })
		now := n.now()
		pending := due != 0 && due <= now.Unix()
		if pending {
			if minuteEnd := time.Unix(due-due%60+59, 0); minuteEnd.Before(now) {
				now = minuteEnd
			}
		} else if time.UnixMicro(before).Unix() >= now.Unix() {
			return nil
		}
		if err := n.isolateBefore(ctx, n.now().Sub(time.UnixMicro(before))); err != nil {
			return err
		}
		result, err := n.store.Do(ctx, &command.Tick{Meta: n.meta(), Clocks: []int64{now.UnixMicro()}})
		if err != nil || result.Code != command.OK {
			return errors.Join(err, errors.New("region time cannot be moved"))
		}
	}
}

// isolateBefore lets a region that has lost its link pass a jump of the clock as isolated, as if it had waited that long.
func (n *Node) isolateBefore(ctx context.Context, jump time.Duration) error {
	n.mu.Lock()
	linked := n.linked
	n.mu.Unlock()
	if !linked || jump < max(n.cfg.IsolatedAfter, time.Minute) || n.link.State().Connected {
		return nil
	}
	return n.uplink.SetMode(ctx, command.Isolated)
}

// tickSandbox takes the place of the members' clocks and of their plausibility check.
func (n *Node) tickSandbox(ctx context.Context) {
	if err := n.followSandbox(ctx); err != nil {
		if ctx.Err() == nil {
			n.logger.Warn("tick", "error", err)
		}
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.moved = time.Now()
}

// answerSettle responds to feed.QuerySettle.
func (n *Node) answerSettle(subject string) []byte {
	var in feed.SettleRequest
	if n.cfg.Sandbox == nil || json.Unmarshal([]byte(subject), &in) != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), settleFor)
	defer cancel()
	var out feed.Settled
	for !out.Done && ctx.Err() == nil && n.followSandbox(ctx) == nil {
		changed, applied := n.store.Changed(), false
		n.store.View(func(s *fsm.State) {
			due := s.NextTimer()
			applied = s.FeedVersion >= in.Feed
			out = feed.Settled{Epoch: s.Epoch, Seq: s.Seq, Next: s.NextRenewal()}
			out.Done = applied && (due == 0 || due > time.UnixMicro(s.Now).Unix())
		})
		if !applied {
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
	}
	body, _ := json.Marshal(out) // numbers always encode
	return body
}
