package edge

import (
	"encoding/json"

	"meridian/edge/fsm"
	"meridian/internal/pure/region/loginrule"
)

// answerBinding responds to loginrule.Query.
func (n *Node) answerBinding(subscription string) []byte {
	var learned loginrule.Learned
	n.store.View(func(s *fsm.State) { learned = s.Learned(subscription) })
	body, _ := json.Marshal(learned) // strings and a number always encode
	return body
}
