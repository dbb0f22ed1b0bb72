package uplink

import (
	"encoding/json"

	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/replication/link"
)

// ShowRefusals sets the source of the refused logins in a live view. fn also returns the nodes that it could not ask.
// Call it before the link runs.
func (u *Uplink) ShowRefusals(fn func(login string) (refusals []feed.LiveRefusal, missingNodes []string)) {
	u.refusals = fn
}

// Answer answers a query of the centre from this node's state: nothing when it knows
// nothing of the subject, or not what is asked.
func (u *Uplink) Answer(q link.Query) []byte {
	if q.Kind != feed.QueryLive {
		return nil
	}
	var live feed.Live
	var ok bool
	var sub fsm.SubscriptionView
	u.log.View(func(s *fsm.State) {
		live, ok = s.Live(q.Subject)
		sub, _ = s.Subscription(q.Subject)
	})
	if !ok {
		return nil
	}
	if u.refusals != nil && sub.Login != "" {
		live.Refusals, live.MissingNodes = u.refusals(sub.Login)
	}
	body, err := json.Marshal(live)
	if err != nil {
		u.logger.Error("a query of the centre cannot be answered", "kind", q.Kind, "error", err)
	}
	return body
}
