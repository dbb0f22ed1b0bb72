package fsm

import (
	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/feed"
)

// WarmBatch is how many commands Warm takes at once: what they need fits the processor's first cache.
const WarmBatch = 32

// Warm reads what the reports among the next commands are going to need, and changes nothing. A report
// follows a dozen pointers from its session to its buckets, each of which has left the processor's caches
// since the one before, and waits for them one by one. Here each step is taken for all reports at once, so
// that the waits overlap (group prefetching).
func (s *State) Warm(commands []command.Command) {
	var searches [WarmBatch]probe[Session]
	for i, c := range commands[:min(len(commands), WarmBatch)] {
		if a, is := c.(*command.Accounting); is {
			searches[i] = s.bySessionID[a.NAS].probe(a.SessionID)
		}
	}
	var room [WarmBatch]*Session
	list, sum := room[:0], touch(searches[:])
	for _, p := range searches {
		if x := p.likely(); x != nil {
			list = append(list, x)
		}
	}
	for _, x := range list { // a field of each cache line
		sum += x.Key.Start + int64(len(x.Service)) + x.Seen + int64(len(x.Called)) + x.Rating.Quantity + x.Uncut + int64(len(x.Overruns)) + x.Limit + x.wake
	}
	for _, x := range list {
		sum += firstOctet(x.Key.ID) + firstOctet(x.FramedIP) + firstOctet(x.CallingStation) + firstOctet(x.NASPort)
		if len(x.Slices) > 0 {
			sum += x.Slices[0].Quantity
		}
		if len(x.Pending) > 0 {
			sum += x.Pending[0].Amount
		}
		if len(x.Hold) > 0 {
			sum += x.Hold[0].Amount
		}
		if n := len(x.timeline); n > 0 {
			sum += int64(x.timeline[n-1])
		}
		if x.sub != nil && x.account != nil {
			sum += int64(len(x.sub.ID)+len(x.sub.Offering)+len(x.sub.open())+len(x.account.buckets)) + x.sub.Contract.Activated
		}
	}
	for _, x := range list {
		if x.account != nil && len(x.account.buckets) > 0 {
			sum += firstOctet(x.account.id)
			for _, b := range x.account.buckets[:min(len(x.account.buckets), nearBuckets)] {
				sum += int64(len(b.ID)) + b.G + b.H + b.Counted
			}
		}
	}
	s.warmed = sum // or the compiler leaves the reading out
}

// warmRows does so for the places at which the next rows of the feed, if they were read ahead, are looked
// for and filed.
func (s *State) warmRows(rows []feed.Row) {
	var accounts [WarmBatch]probe[account]
	var buckets [WarmBatch]probe[balance.Bucket]
	var subscriptions, logins [WarmBatch]probe[Subscription]
	for i := range min(len(rows), WarmBatch) {
		switch e := rows[i].Ahead().(type) {
		case *feed.Lease:
			accounts[i], buckets[i] = s.accounts.probe(e.Account), s.buckets.probe(e.Bucket)
		case *feed.Subscription:
			accounts[i], subscriptions[i], logins[i] = s.accounts.probe(e.Account), s.subscriptions.probe(e.ID), s.logins.probe(e.Login)
		}
	}
	s.warmed = touch(accounts[:]) + touch(buckets[:]) + touch(subscriptions[:]) + touch(logins[:])
}

func touch[T any](searches []probe[T]) (sum int64) {
	for _, p := range searches {
		sum += p.touch()
	}
	return sum
}

func firstOctet(text string) int64 {
	if text == "" {
		return 0
	}
	return int64(text[0])
}
