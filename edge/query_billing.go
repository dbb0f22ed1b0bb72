package edge

import (
	"context"
	"encoding/json"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
)

const (
	// cutFor is how long one query closes records. Other queries wait meanwhile, and the centre asks again.
	cutFor = time.Second
	// cutTimeout ends a query before the centre stops waiting for it.
	cutTimeout = 2500 * time.Millisecond
)

// answerCut responds to feed.QueryCut.
func (n *Node) answerCut(subject string) []byte {
	var in feed.CutRequest
	if json.Unmarshal([]byte(subject), &in) != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), cutTimeout)
	defer cancel()
	accounts := map[string]bool{}
	for _, id := range in.Accounts {
		accounts[id] = true
	}
	out := feed.CutResult{Before: in.Before}
	for began := time.Now(); ; {
		n.store.View(func(s *fsm.State) {
			if out.Before == 0 {
				out.Before = max(time.UnixMicro(s.Now).Unix(), 1)
			}
			out.Left, out.Epoch, out.Seq = s.OpenRecords(out.Before, accounts), int64(s.Epoch), int64(s.Seq)
		})
		if out.Left == 0 || time.Since(began) > cutFor {
			break
		}
		if _, err := n.store.Do(ctx, &command.CutAll{Meta: n.meta(), Limit: cutAtOnce}); err != nil {
			n.logger.Warn("usage records cannot be closed for billing", "error", err)
			break
		}
	}
	body, _ := json.Marshal(out) // numbers always encode
	return body
}
