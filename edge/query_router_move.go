package edge

import (
	"context"
	"encoding/json"

	"meridian/edge/fsm"
	"meridian/internal/pure/region/routermove"
)

// answerRouterLines responds to routermove.Query.
func (n *Node) answerRouterLines(subject string) []byte {
	var q routermove.Question
	if json.Unmarshal([]byte(subject), &q) != nil {
		return nil
	}
	var out routermove.Answer
	n.store.View(func(s *fsm.State) { out = s.RouterLines(q) })
	if out.Listens {
		nodes, _ := n.regionTraffic(context.Background(), trafficQuery{})
		for _, node := range nodes {
			out.Logins += node.NAS[q.NAS].Logins
			out.Accounting += node.NAS[q.NAS].Accounting
		}
	}
	body, _ := json.Marshal(out) // texts and prefixes always encode
	return body
}
