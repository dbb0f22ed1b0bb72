package edge

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
)

// centreDisconnectTimeout is short, because the centre waits three seconds and its other queries wait behind this one.
const centreDisconnectTimeout = 2 * time.Second

// answerQuote responds to feed.QueryQuote.
func (n *Node) answerQuote(subject string) []byte {
	var req feed.QuoteRequest
	if json.Unmarshal([]byte(subject), &req) != nil {
		return nil
	}
	var quote contract.Quote
	var ok bool
	n.store.View(func(s *fsm.State) { quote, ok = s.Quote(req) })
	if !ok {
		return nil
	}
	body, _ := json.Marshal(quote) // numbers and strings always encode
	return body
}

// answerDisconnect responds to feed.QueryDisconnect. The centre has checked and audited the request.
func (n *Node) answerDisconnect(subscription string) []byte {
	ctx, cancel := context.WithTimeout(context.Background(), centreDisconnectTimeout)
	defer cancel()
	var open []fsm.OnlineSession
	n.store.View(func(s *fsm.State) { open = s.OnlineOf(subscription) })
	var out feed.Disconnected
	for i := range open {
		key := open[i].Key
		_, err := n.sessionToEnd(EndRequest{NAS: key.NAS, ID: key.ID, Since: unixTime(key.Start)}, false)
		if err == nil {
			err = n.proposeEnd(ctx, &command.EndSession{Meta: n.meta(), Session: key})
		}
		n.logger.Info("the centre asked to disconnect a session", "nas", key.NAS, "session", key.ID, "login", open[i].Login, "error", err)
		var refused *refusal
		errors.As(err, &refused)
		switch {
		case err == nil:
			out.Queued++
		case refused != nil && refused.code == "not_found": // it has just ended
		default:
			out.Failed++
			if refused != nil && refused.code == "no_coa" && !slices.Contains(out.NoCoA, key.NAS) {
				out.NoCoA = append(out.NoCoA, key.NAS)
			}
		}
	}
	body, _ := json.Marshal(out) // numbers and strings always encode
	return body
}
