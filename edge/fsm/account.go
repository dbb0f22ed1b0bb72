package fsm

import (
	"cmp"
	"slices"

	"meridian/edge/balance"
)

// account is what a region has of an account: its buckets of money and its pools,
// in charging order, and its subscriptions by id.
type account struct {
	id      string
	buckets []*balance.Bucket
	one     [1]*Subscription // its only one; of those that have had several see State.families
}

// account returns an account's entry, which is made if there is none. It sets near: it is not for views.
func (s *State) account(id string) *account {
	if s.near != nil && s.near.id == id {
		return s.near
	}
	a := s.accounts.get(id)
	if a == nil {
		a = &account{id: s.words.keep(id)}
		s.accounts.put(a)
	}
	s.near = a
	return a
}

// bucketsOf are an account's buckets in charging order, without those that are one
// subscription's alone.
func (s *State) bucketsOf(id string) []*balance.Bucket {
	if s.near != nil && s.near.id == id {
		return s.near.buckets
	}
	if a := s.accounts.get(id); a != nil {
		return a.buckets
	}
	return nil
}

// nearBuckets are looked at before the index is: an account of a person has two or three.
const nearBuckets = 4

// bucket finds a bucket by id, nil when there is none.
func (s *State) bucket(id string) *balance.Bucket {
	if s.near != nil {
		for _, b := range s.near.buckets[:min(len(s.near.buckets), nearBuckets)] {
			if b.ID == id {
				return b
			}
		}
	}
	return s.buckets.get(id)
}

// subscriptionOf is a session's subscription, nil when its login is unknown or it was
// closed here.
func (s *State) subscriptionOf(sess *Session) *Subscription {
	if sess.sub != nil && !sess.sub.forgotten {
		return sess.sub
	}
	return s.subscriptions.get(sess.Subscription)
}

// subscriptionsOf are an account's subscriptions by id.
func (s *State) subscriptionsOf(id string) []*Subscription {
	if s.near != nil && s.near.id == id && s.near.one[0] != nil {
		return s.near.one[:]
	}
	if list, several := s.families[id]; several {
		return list
	}
	if a := s.accounts.get(id); a != nil && a.one[0] != nil {
		return a.one[:]
	}
	return nil
}

// share has a session hold the texts that its subscription holds already.
func (s *State) share(sess *Session) {
	sess.Key.NAS, sess.Offering = s.words.one(sess.Key.NAS), s.words.one(sess.Offering)
	sub := s.subscriptions.get(sess.Subscription)
	if sub == nil {
		return
	}
	sess.sub, sess.account = sub, s.accounts.get(sub.Account)
	sess.Subscription = sub.ID
	if sess.Account == sub.Account {
		sess.Account = sub.Account
	}
	if sess.Login == sub.Login {
		sess.Login = sub.Login
	}
}

// indexAccount files a subscription under its account, by id: periods of one
// account are charged in that order, on a replica that was restored too.
func (s *State) indexAccount(sub *Subscription) {
	a := s.account(sub.Account)
	sub.Account = a.id // one text for all
	list, several := s.families[a.id]
	if !several && a.one[0] == nil {
		a.one[0] = sub
		return
	}
	if !several {
		list, a.one[0] = []*Subscription{a.one[0]}, nil
	}
	at, _ := slices.BinarySearchFunc(list, sub, compareByID)
	s.families[a.id] = slices.Insert(list, at, sub)
	s.large.join(sub)
	s.indexIfLarge(a.id)
}

func compareByID(a, b *Subscription) int { return cmp.Compare(a.ID, b.ID) }

// leaveAccount is for a subscription whose row is about to change.
func (s *State) leaveAccount(sub *Subscription) {
	if list, several := s.families[sub.Account]; several {
		s.leaveIndex(sub)
		if at, found := slices.BinarySearchFunc(list, sub, compareByID); found {
			s.families[sub.Account] = slices.Delete(list, at, at+1)
		}
	} else if a := s.account(sub.Account); a.one[0] == sub {
		a.one[0] = nil
	}
}

// fileBucket puts a bucket in its place in charging order: with its account's, or
// with its subscription's if it is that one's alone. A company's account may have
// thousands of those, and no other subscription ever asks them.
func (s *State) fileBucket(b *balance.Bucket) {
	if b.Made != nil && b.Made.Subscription != "" {
		list := append(s.own[b.Made.Subscription], b)
		slices.SortFunc(list, balance.Before)
		s.own[b.Made.Subscription] = list
		return
	}
	a := s.account(b.Account)
	b.Account = a.id
	list := make([]*balance.Bucket, 0, len(a.buckets)+1) // few, and they stay for long
	a.buckets = append(append(list, a.buckets...), b)
	slices.SortFunc(a.buckets, balance.Before)
}
