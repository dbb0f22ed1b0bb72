package fsm

import (
	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/feed"
)

// WarmBatch is how many commands Warm takes at once: what they need fits the processor's first cache.
const WarmBatch = 32

// Warm reads what the reports among the next commands are going to need, and changes nothing. A report
// follows a dozen pointers from its session to its buckets, each of which has left the processor's caches
// since the one before, and waits for them one by one. Here each step is taken for all reports at once, so
// that the waits overlap (group prefetching).
func (s *State) Warm(commands []command.Command) {
	var searches [WarmBatch]probe[Session]
	var routes int
	for i, c := range commands[:min(len(commands), WarmBatch)] {
		if a, is := c.(*command.Accounting); is {
			searches[i] = s.bySessionID[a.NAS].probe(a.SessionID)
			routes += len(a.Details.Routes)
		}
	}
	var room [WarmBatch]*Session
	list, sum := room[:0], touch(searches[:])+int64(routes)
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
		if d := x.details; d != nil {
			sum += int64(len(d.NASIdentifier)+len(d.NASPort)+len(d.DelegatedPrefix)+len(d.UserName)+len(d.via)) + d.granted
		}
		if m := x.remarks; m != nil {
			sum += int64(len(m.OneWay) + len(m.Routes) + len(m.resets))
		}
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

// places are where the buckets and subscriptions of a group are looked for and filed.
type places struct {
	accounts              [WarmBatch]probe[account]
	buckets               [WarmBatch]probe[balance.Bucket]
	subscriptions, logins [WarmBatch]probe[Subscription]
}

func (p *places) bucket(s *State, i int, id, account string) {
	p.accounts[i], p.buckets[i] = s.accounts.probe(account), s.buckets.probe(id)
}

func (p *places) subscription(s *State, i int, id, account, login string) {
	p.accounts[i], p.subscriptions[i], p.logins[i] = s.accounts.probe(account), s.subscriptions.probe(id), s.logins.probe(login)
}

func (p *places) touch() int64 {
	sum := touch(p.accounts[:]) + touch(p.buckets[:]) + touch(p.subscriptions[:]) + touch(p.logins[:])
	for _, search := range p.accounts {
		if a := search.likely(); a != nil {
			sum += firstOctet(a.id)
		}
	}
	return sum
}

// warmRows does as Warm for the next rows of the feed, if they were read ahead.
func (s *State) warmRows(rows []feed.Row) {
	var p places
	for i := range min(len(rows), WarmBatch) {
		switch e := rows[i].Ahead().(type) {
		case *feed.Lease:
			p.bucket(s, i, e.Bucket, e.Account)
		case *feed.Subscription:
			p.subscription(s, i, e.ID, e.Account, e.Login)
		}
	}
	s.warmed = p.touch()
}

func (s *State) warmBuckets(group []*balance.Bucket) {
	var p places
	for i, b := range group {
		p.bucket(s, i, b.ID, b.Account)
	}
	s.warmed = p.touch()
}

func (s *State) warmSubscriptions(group []loaded) {
	var p places
	for i, sub := range group {
		p.subscription(s, i, sub.ID, sub.Account, sub.Login)
	}
	s.warmed = p.touch()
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
