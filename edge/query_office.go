package edge

import (
	"encoding/json"
	"strings"

	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
)

// answerFees responds to feed.QueryFees.
func (n *Node) answerFees(subject string) []byte {
	var ids []string
	if json.Unmarshal([]byte(subject), &ids) != nil {
		return nil
	}
	var fees feed.FeeStatuses
	var ok bool
	n.store.View(func(s *fsm.State) { fees, ok = s.Fees(ids) })
	if !ok {
		return nil
	}
	body, _ := json.Marshal(fees) // numbers always encode
	return body
}

// answerAddress responds to feed.QueryAddress.
func (n *Node) answerAddress(subject string) []byte {
	ip, ok := parseNetwork(subject)
	if !ok {
		return nil
	}
	wanted := search{IP: ip}
	var out feed.AddressHolders
	n.store.View(func(s *fsm.State) {
		out.At, out.Epoch, out.Seq = s.Now, int64(s.Epoch), int64(s.Seq) //nolint:gosec // counters
		s.EachOnline("", func(o fsm.OnlineSession) bool {
			if o.FramedIP != "" && (out.Heard == 0 || o.Seen < out.Heard) {
				out.Heard = o.Seen
			}
			if !wanted.hasIP(o.FramedIP, o.Sent.FramedIPv6, o.Sent.FramedPrefix, o.Sent.DelegatedPrefix) && !wanted.hasIP(o.Networks...) {
				return true
			}
			if out.More = len(out.Sessions) == feed.MaxAddressHolders; !out.More {
				out.Sessions = append(out.Sessions, feed.AddressHolder{Subscription: o.Subscription, Account: o.Account, NASPort: o.NASPort,
					Networks: o.Networks, Clock: o.Clock,
					LiveSession: feed.LiveSession{SessionKey: o.Key, Login: o.Login, Service: o.Service,
						Address: o.FramedIP, Seen: o.Seen, In: o.In, Out: o.Out, Seconds: o.Seconds,
						IPv6Address: o.Sent.FramedIPv6, IPv6Prefixes: strings.Join(o.Sent.Prefixes(), " "), CallingStation: o.CallingStation}})
			}
			return !out.More
		})
	})
	body, _ := json.Marshal(out) // numbers and strings always encode
	return body
}
