package fsm

import (
	"math"
	"slices"
	"strings"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// closingPoll is how many seconds of region time pass between two looks at a
// terminated subscription that waits for something which no time is known of.
const closingPoll = 60

// untilRepaid is returned in place of a time while a subscription waits for a loan to be repaid. That may never
// happen, so no timer is set: see wakeClosing.
const untilRepaid = math.MaxInt64

// returnAll is what X of a lease should reach of which all is to be returned as it
// becomes free; the centre asks with the same total.
const returnAll = int64(1) << 60

// windUp closes a terminated subscription, or releases an account that moves, once nothing of it is
// left: its sessions have ended and will say no more, nothing is reserved, what its account
// had borrowed is repaid, the centre has said by the subscription's row that it knows of the
// end (older rows of it have come by then), and has everything that was written before.
func (s *State) windUp(sub *Subscription) {
	if !sub.Terminated && sub.seldom().move == nil || s.Epoch == 0 || s.Gathering {
		return
	}
	s.closeMeters(sub)
	now := s.seconds()
	switch until := s.unsettled(sub, now); {
	case until == untilRepaid:
		return
	case until > now:
		s.wakeRenewal(sub, until)
		return
	}
	if sub.seldom().over == 0 {
		s.beforeSubscription(sub)
		sub.keeps().over = s.Seq
	}
	if s.Acked < sub.seldom().over {
		s.wakeRenewal(sub, now+s.centrePoll(sub))
		return
	}
	if sub.Terminated {
		s.closeSubscription(sub)
	} else {
		s.release(sub)
	}
}

// unsettled is when a subscription that is to be closed or released is to be looked at again; 0 when
// nothing of it is under way any more, nor of those that move with it.
func (s *State) unsettled(sub *Subscription, now int64) int64 {
	if s.awaitsFiles(sub) {
		return now + filesPoll
	}
	if until := s.busy(sub, now); until > now || sub.Terminated && !s.alone(sub) {
		return until
	}
	for _, x := range s.subscriptionsOf(sub.Account) {
		if until := s.busy(x, now); until > now {
			return until
		}
		if x != sub && x.Terminated { // it is closed first
			return now + closingPoll
		}
	}
	switch {
	case !s.hasLoan(sub.Account):
		return 0
	case s.Level >= command.LevelDebtRests:
		return untilRepaid
	}
	return now + closingPoll
}

// hasLoan reports whether an account has not repaid money that the region lent. For what a pool has lent, see unlend.
func (s *State) hasLoan(account string) bool {
	return slices.ContainsFunc(s.bucketsOf(account), func(b *balance.Bucket) bool { return b.Debt() > 0 && b.Made == nil })
}

// wakeClosing has the next tick look at an account's subscriptions that wait to be closed or released. It is called
// when they may no longer have to wait for a loan: it is repaid, or another subscription takes it over.
func (s *State) wakeClosing(account string) {
	if s.Level < command.LevelDebtRests {
		return
	}
	for _, sub := range s.subscriptionsOf(account) {
		if sub.Terminated || sub.seldom().move != nil {
			s.wakeRenewal(sub, s.seconds()+1)
		}
	}
}

// busy is when a subscription that is to go is to be looked at again; 0 when nothing of it is
// under way any more. A session that the NAS did not end itself may report until it has been
// silent for as long as makes one stale.
func (sub *Subscription) busy(now int64) int64 {
	told := sub.ended || !sub.Terminated && sub.seldom().moving != ""
	switch {
	case !told, len(sub.open()) > 0, sub.reserved > 0:
		return now + closingPoll
	case now < sub.seldom().quiet:
		return sub.seldom().quiet
	}
	return 0
}

// alone tells whether a subscription is the last of its account here.
func (s *State) alone(sub *Subscription) bool {
	subs := s.subscriptionsOf(sub.Account)
	return len(subs) == 1 && subs[0] == sub
}

// closeSubscription writes that a subscription is closed, and forgets it. What is left
// of its allowances lapses. With an account's last subscription everything that the
// region has of its money is returned: after the entry, so that the centre knows that
// it is not to lease it here again. The buckets' totals stay as long as the epoch:
// they are what makes a repeated grant harmless.
func (s *State) closeSubscription(sub *Subscription) {
	last := s.alone(sub)
	ended := slices.Clone(s.own[sub.ID])
	if last {
		s.keepPools(sub.Account)
		for _, b := range s.bucketsOf(sub.Account) {
			if b.Made != nil && b.Made.Allowance != "" {
				ended = append(ended, b)
			}
		}
	}
	for _, b := range ended {
		s.unlend(b, sub.ID)
		if n := b.Available(); n > 0 {
			s.lapse(b, sub.ID, n)
		}
		s.closePool(b)
	}
	s.emit(journal.Entry{Kind: journal.KindClosed, Account: sub.Account, Subscription: sub.ID})
	s.forgetSubscription(sub)
	if !last {
		return
	}
	for _, b := range s.bucketsOf(sub.Account) {
		if b.Made == nil || b.Made.Allowance == "" {
			s.beforeBucket(b)
			b.ReclaimTo = returnAll
			s.settle(b)
		}
	}
}

// closedPool, followed by a pool's name, is the pool of a bucket that has ended with its account's last subscription.
// The tab keeps it apart from the names that plans use.
const closedPool = "\tclosed/"

func isClosedPool(b *balance.Bucket) bool { return strings.HasPrefix(b.Made.Pool, closedPool) }

// closePool keeps a later subscription from using a pool's bucket. The centre takes back whatever it would be given.
func (s *State) closePool(b *balance.Bucket) {
	if s.Level < command.LevelContinued || b.Made.Pool == "" || isClosedPool(b) {
		return
	}
	s.beforeBucket(b)
	b.Made.Pool, b.Allowance = closedPool+b.Made.Pool, 0
	if !b.Over(s.seconds()) {
		b.Expires = s.seconds()
	}
	s.sortBuckets(b)
}

// applyGone leaves out what the feed once told of a subscription that this region does
// not serve any more: a new epoch takes the feed from its first row.
func (s *State) applyGone(row *feed.Subscription) {
	if row.Moving == s.Region { // it is not served here yet
		s.noteMoving(row.Login)
	}
	if sub := s.subscriptions.get(row.ID); sub != nil && s.Gathering {
		s.forgetSubscription(sub)
	}
}

// forgetSubscription takes a subscription out of every index.
func (s *State) forgetSubscription(sub *Subscription) {
	s.beforeSubscription(sub)
	if s.logins.get(sub.Login) == sub {
		s.logins.remove(sub.Login)
	}
	s.leaveAccount(sub)
	s.subscriptions.remove(sub.ID)
	s.dropFirstDay(sub)
	sub.forgotten = true
	for _, sess := range sub.open() {
		s.strays[sess] = struct{}{}
	}
}

// serveHere enters a subscription, with the open sessions that it left here when it was
// forgotten.
func (s *State) serveHere(sub *Subscription) {
	s.subscriptions.put(sub)
	if s.hasLoan(sub.Account) {
		s.wakeClosing(sub.Account)
	}
	for sess := range s.strays {
		if sess.Subscription == sub.ID {
			sub.addOpen(sess)
			delete(s.strays, sess)
		}
	}
}

// gone tells whether a session's subscription is not served here any more.
func (s *State) gone(sess *Session) bool {
	return sess.Subscription != "" && s.subscriptionOf(sess) == nil
}

// orphan leaves a session whose subscription is gone without a price: what it still
// reports is recorded and charges nothing.
func (s *State) orphan(sess *Session) {
	if s.gone(sess) && sess.Offering != "" {
		s.beforeSession(sess)
		sess.Offering, sess.Version, sess.rated = "", 0, nil
		sess.Rating, sess.CutBefore = rating.State{}, rating.State{}
	}
}

// unrated says why what a session used has no price.
func (s *State) unrated(sess *Session) string {
	o := s.pricing(sess, s.subscriptionOf(sess), sess.CutMeter.Event).of(sess.Service)
	switch serial, _, ofCard := sess.hotspot(); {
	case ofCard:
		return journal.DetailHotspot + serial
	case sess.walled():
		return journal.DetailGarden
	case s.gone(sess):
		return "subscription " + sess.Subscription + " is not served here any more"
	case s.beforeCutOver(sess):
		return journal.BeforeCutOver
	case s.beforeEpoch(sess):
		return journal.BeforeEpoch
	case sess.Subscription != "" && !rating.Timely(sess.CutMeter.Event, sess.Meter.Event, sess.Meter.Seconds-sess.CutMeter.Seconds):
		return "no such time: more than 400 days between two reports, or a clock that is wrong"
	case sess.Subscription != "" && sess.Meter.In-sess.CutMeter.In+sess.Meter.Out-sess.CutMeter.Out > uint64(tariff.Bytes.Most()):
		return "the price of so much does not fit 64 bits: look at the counters of NAS " + sess.Key.NAS
	case sess.Subscription != "" && s.lacks(s.subscriptionOf(sess), sess):
		return "the offering has no service " + sess.Service
	case sess.Subscription != "" && s.leftToFlows(sess, nil, sess.CutMeter.Event, sess.Meter.Event):
		return journal.DetailFlows
	case s.leftToFiles(sess, o):
		return journal.DetailFiles
	case s.leftToCredit(sess, o, sess.CutMeter.Event):
		return journal.DetailCredit
	case sess.Subscription != "" && sess.Called != "":
		return "no rate for calls to " + sess.Called
	case sess.Subscription != "" && s.inForce(s.subscriptionOf(sess), s.seconds()) != nil:
		return "no number is called"
	}
	return "no subscription or offering for login " + sess.Login
}
