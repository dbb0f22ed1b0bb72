package fsm

import (
	"cmp"
	"slices"
	"strings"

	"meridian/internal/pure/feed"
)

// Live is what this replica knows of a subscription at this moment: its open sessions and
// what is left of its balances. Not ok when it is not served here.
func (s *State) Live(id string) (v feed.Live, ok bool) {
	sub := s.subscriptions.get(id)
	if sub == nil {
		return v, false
	}
	v.At, v.Standing = s.Now, s.standingView(sub)
	for _, sess := range sub.open() {
		sent := sess.Sent()
		v.Sessions = append(v.Sessions, feed.LiveSession{SessionKey: sess.Key, Login: sess.Login, Service: sess.Service, Address: sess.FramedIP, Called: sess.Called,
			IPv6Address: sent.FramedIPv6, IPv6Prefixes: strings.Join(sent.Prefixes(), " "), CallingStation: sess.CallingStation,
			Seen: sess.Seen, In: sess.Meter.In, Out: sess.Meter.Out, Seconds: sess.Meter.Seconds, OpenDay: s.openDay(sess)})
	}
	slices.SortFunc(v.Sessions, func(a, b feed.LiveSession) int {
		return cmp.Or(cmp.Compare(a.Start, b.Start), compareSession(a.SessionKey, b.SessionKey))
	})
	for _, b := range s.Account(sub.Account) {
		if b.Subscription == "" || b.Subscription == id {
			v.Balances = append(v.Balances, feed.LiveBalance{Bucket: b.Bucket, Allowance: b.Allowance, Unit: b.Unit, Free: b.Available, Held: b.Held, Lent: b.LentUnpaid, Expires: b.Expires,
				Given: s.allowanceSize(b.Bucket)})
			v.Standing.Granted[b.Bucket] = b.Granted
		}
	}
	return v, true
}
