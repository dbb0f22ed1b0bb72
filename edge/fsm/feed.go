package fsm

import (
	"fmt"
	"slices"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// applyFeed takes rows in number order: the next number only, or the one behind those
// that the centre left out, and an entity version it already has is passed over. Rows were
// decoded once before they were proposed; one that this replica cannot read stops it, since it
// cannot know what its peers did.
func (s *State) applyFeed(c *command.Feed) command.Result {
	res := command.Result{Code: command.Repeated}
	for i := range c.Rows {
		if i%WarmBatch == 0 && len(c.Rows) > 1 {
			s.warmRows(c.Rows[i:])
		}
		row := &c.Rows[i]
		if row.Number <= s.FeedVersion {
			continue
		}
		if row.Number <= row.Skipped || row.Number-row.Skipped != s.FeedVersion+1 || s.Epoch == 0 {
			return command.Result{Code: command.OutOfOrder}
		}
		entity, err := row.Decode()
		invariant.Check(err == nil, "feed row in the log: %v", err)
		if o, ok := entity.(*tariff.Offering); ok && len(s.Lacks(o)) > 0 {
			return command.Result{Code: command.OutOfOrder}
		}
		s.FeedVersion = row.Number
		s.FeedApplied += row.Skipped + 1
		res = command.Result{}
		gathering := s.Gathering
		if s.newer(row) {
			s.applyEntity(entity, row.Version)
		}
		if gathering && !s.Gathering {
			s.restoreLargeAccounts()
		}
	}
	return res
}

// newer tells whether a row says something that is not known here yet. An order
// has no version before it, nor has what an epoch begins with.
func (s *State) newer(row *feed.Row) bool {
	switch row.Kind {
	case feed.KindOrder, feed.KindService, feed.KindEpoch, feed.KindHome:
		return true
	case feed.KindLease:
		b := s.buckets.get(row.ID)
		return b == nil || b.Row < row.Version
	case feed.KindSubscription:
		sub := s.subscriptions.get(row.ID)
		return sub == nil || sub.Row < row.Version
	}
	k := entityKey{row.Kind, row.ID}
	if s.versions[k] >= row.Version {
		return false
	}
	s.versions[k] = row.Version
	return true
}

func (s *State) applyEntity(entity any, ver uint64) {
	switch e := entity.(type) {
	case *tariff.Offering:
		v := newVersion(e, s.env()).atLevel(s.Level)
		v.came = max(e.ValidFrom, s.seconds()+1) // the changes of this very second may have been looked at
		list := append(s.offerings[e.ID], v)
		slices.SortFunc(list, func(a, b *version) int { return int(a.Version) - int(b.Version) })
		s.offerings[e.ID], s.nearVersions = list, nil
		s.markNewVersions()
	case *tariff.Table:
		s.addTable(e)
	case *feed.NAS:
		s.applyNAS(e)
	case *feed.Subscription:
		s.applySubscription(e, ver)
	case *feed.Lease:
		s.applyLease(e, ver)
	case *feed.Operator:
		sub := s.ownerOfAttributes(e)
		had := s.watchedFixed(sub)
		s.passName(e)
		s.keepOperator(e)
		s.settingChanged(e)
		s.vacate(sub, had)
	case *feed.Order:
		s.applyOrder(*e)
	case *feed.Service:
		gathering := s.Gathering && e.Epoch == s.Epoch
		if s.applyService(e); gathering {
			s.restoreAddOns(e)
		}
	case *feed.Epoch:
		s.applyEpochRow(e)
	case *feed.Home:
		s.applyHome(e, ver)
	}
}

func (s *State) applySubscription(e *feed.Subscription, ver uint64) {
	if e.Gone {
		s.applyGone(e)
		return
	}
	if (e.Moving != "" || e.Terminated) && !s.Gathering && s.subscriptions.get(e.ID) == nil {
		return // it was released or closed here, which the centre had not heard yet
	}
	s.beforeSubscription(&Subscription{row: row{ID: e.ID}})
	s.beforeSubscription(s.logins.get(e.Login)) // which loses its login
	s.passLogin(e)
	sub, way := s.subscriptions.get(e.ID), (*move)(nil)
	if sub == nil {
		sub, way = &Subscription{Offering: s.words.one(e.Offering), Version: 1}, s.way(e.Account)
		s.startMigrated(sub, e)
		s.noteFirstDay(e)
		s.sellWith(sub, e.Promotion)
	} else {
		if s.logins.get(sub.Login) == sub {
			s.logins.remove(sub.Login)
		}
		s.leaveAccount(sub)
	}
	had := s.watchedFixed(sub)
	s.setRow(sub, e, ver)
	s.vacate(sub, had)
	s.serveHere(sub)
	s.indexAccount(sub)
	s.logins.put(sub)
	s.spellings.addLogin(sub)
	if e.Terminated {
		s.terminate(sub)
	} else if way != nil { // it was sold before the centre heard of the move
		s.goAlong(sub, way)
	}
	s.renewSoon(sub)
}

func (s *State) applyLease(l *feed.Lease, ver uint64) {
	b := s.buckets.get(l.Bucket)
	if b != nil {
		s.beforeBucket(b)
		b.Row = ver
	}
	if l.Epoch != s.Epoch {
		return
	}
	if b == nil {
		b = &balance.Bucket{ID: s.words.keep(l.Bucket), Account: l.Account, Unit: journal.Unit(s.words.one(string(l.Unit))), Row: ver}
		s.beforeBucket(b)
		s.buckets.put(b)
		s.fileBucket(b)
	}
	given := b.Made != nil && b.Made.Allowance != "" // its rank and its end are the offering's, which the centre does not keep
	if !given {
		b.Priority, b.Expires = l.Priority, l.ExpiresAt
		slices.SortFunc(s.bucketsOf(l.Account), balance.Before)
	}
	s.noteDebt(b, l)
	had := b.G
	allowance := l.Allowance
	if given { // its own next periods lend, of which the centre knows nothing
		allowance = max(allowance, b.Allowance)
	}
	err := b.Grant(l.Granted, l.ReclaimTo, allowance)
	invariant.Check(err == nil, "%v", err)
	if s.Level >= command.LevelPostpaid {
		b.CreditLimit, b.Postpaid = l.CreditLimit, l.Postpaid
	}
	s.noteSuspense(l)
	becameOverdue := false
	if s.Level >= command.LevelUsageLimit {
		becameOverdue = s.applyUsageLimit(l)
	}
	if feed.IsBudget(l.Account) {
		s.applySlice(b, l.LowWater, b.G-had)
	}
	s.replaceLoans(b, b.G-had)
	s.settle(b)
	if !becameOverdue || b.Available() > 0 { // a row that only brings the flag is no sign of a payment
		s.withinLimit(b)
	}
	for _, sub := range s.subscriptionsOf(l.Account) {
		if given && (b.Made.Subscription == "" || b.Made.Subscription == sub.ID) {
			s.cameBack(sub, b, l.Period, b.G-had)
			had = b.G
			s.expire(sub, b, s.seconds()) // what came back of one that is over goes as the rest of it
		}
		if sub.Lapsed || sub.PaidUntil == 0 || s.debtPlan(sub) != nil {
			s.renewSoon(sub)
		}
		s.wakeGarden(sub)
	}
}

// applyOrder executes an order, or keeps it until it may be executed.
func (s *State) applyOrder(o feed.Order) {
	if _, queued := s.waiting[o.ID]; queued || s.answered[o.ID] || max(o.Epoch, 1) != s.Epoch {
		return
	}
	switch {
	case o.NotBefore > s.seconds():
		s.await(order{o, o.NotBefore})
	case s.Gathering || s.gathered > 0: // it does not overtake those that came before the epoch served
		s.await(order{o, 0})
	default:
		s.executeOrder(o)
	}
}

// executeOrder carries an order out or refuses it, and answers with an entry.
func (s *State) executeOrder(o feed.Order) {
	if due := max(s.stands(&o), s.pauseDue(&o)); due > s.seconds() {
		s.await(order{o, due})
		return
	}
	outcome, rest := s.tryOrder(&o)
	detail := executed(rest)
	if outcome != "" {
		detail = "refused: " + outcome
	}
	s.answer(&o, detail)
	switch o.Action {
	case feed.ActionBar, feed.ActionUnbar, feed.ActionPause, feed.ActionResume, feed.ActionChange, feed.ActionTerminate:
		if outcome == "" {
			s.updateAddOns(s.subscriptions.get(o.Subscription))
		}
	default:
	}
}

// executed is the result of an order that was carried out, with what else there is to report.
func executed(rest string) string {
	if rest == "" {
		return "executed"
	}
	return "executed: " + rest
}

// answer says by an entry what became of an order, which is not carried out any more. One of a
// subscription that is not served here may come again, with it.
func (s *State) answer(o *feed.Order, detail string) {
	account := ""
	if sub := s.subscriptions.get(o.Subscription); sub != nil {
		account = sub.Account
		s.remember(o.ID)
	}
	s.emit(journal.Entry{Kind: journal.KindOrder, Account: account, Subscription: o.Subscription, Ref: o.ID, Detail: detail})
}

func (s *State) remember(order string) {
	if len(s.answeredLog) >= maxOrders {
		delete(s.answered, s.answeredLog[0])
		s.answeredLog = s.answeredLog[1:]
	}
	s.answered[order] = true
	s.answeredLog = append(s.answeredLog, order)
}

// tryOrder returns why an order cannot be executed, or "" when it was; then what is to
// be said of it besides.
func (s *State) tryOrder(o *feed.Order) (refused, rest string) {
	sub := s.subscriptions.get(o.Subscription)
	switch {
	case sub == nil:
		return "subscription is not served here", ""
	case o.Expires != 0 && o.Expires <= s.seconds():
		return "expired", ""
	case o.IfVersion != 0 && o.IfVersion != sub.Version:
		return fmt.Sprintf("service state is at version %d", sub.Version), ""
	case sub.Terminated && o.Action != feed.ActionDebit && o.Action != feed.ActionTakeBack:
		return "subscription is terminated", ""
	}
	s.beforeSubscription(sub)
	s.wakeGarden(sub)
	switch o.Action {
	case feed.ActionBar:
		sub.Barred = true
		sub.Contract.Pause(s.seconds())
		s.disconnectAll(sub)
	case feed.ActionUnbar:
		if sub.Barred {
			sub.Barred = false
			s.resume(sub)
		}
	case feed.ActionPause, feed.ActionResume:
		if refused = s.tryPause(sub, o); refused != "" {
			return refused, ""
		}
	case feed.ActionBuy:
		if refused = s.tryBuy(sub, o); refused != "" {
			return refused, ""
		}
	case feed.ActionRenew:
		if refused = s.tryRenew(sub); refused != "" {
			return refused, ""
		}
	case feed.ActionTerminate:
		ending := s.closeAddOns(sub, nil)
		s.terminate(sub)
		rest = s.endAddOns(ending)
	case feed.ActionMove:
		if refused, rest = s.moveWithAddOns(sub, o); refused != "" {
			return refused, ""
		}
	case feed.ActionChange:
		to := s.offeringAt(o.Offering, s.seconds())
		switch {
		case to == nil:
			return "offering " + o.Offering + " is not valid here now", ""
		case s.losesAccess(sub, to):
			return "offering " + o.Offering + " is not network access, so it cannot replace one that is: add it as another subscription", ""
		case sub.Contract.Bought == s.seconds() && len(sub.seldom().former) > 0:
			return "the offering was changed this very second", ""
		case len(sub.seldom().former) >= mostFormer:
			return fmt.Sprintf("the offering was changed %d times in %d days: order it again later", mostFormer, (s.seconds()-sub.rare.former[0].until)/86400+1), ""
		case s.stopsPaidDays(sub, o, to):
			return uncovered, ""
		}
		ending := s.closeAddOns(sub, to.Offering)
		held, allowed := s.includedOf(sub, to), s.allowedNow(sub)
		if s.changeContract(sub, to); sub.Offering != o.Offering {
			s.sellWith(sub, o.To)
		}
		x := sub.keeps()
		x.former, sub.Held = append(x.former, former{sub.Offering, sub.Held, s.seconds()}), to.Version
		s.forgetFormer(sub)
		sub.serve(s.words.one(o.Offering))
		s.continueIncluded(sub, held)
		rest = s.endAddOns(ending)
		s.renewSoon(sub)
		s.followPlan(sub, allowed)
	case feed.ActionDebit, feed.ActionTransfer:
		b := s.buckets.get(o.Bucket)
		if b == nil || b.Account != sub.Account || o.Amount < 0 {
			return "bucket " + o.Bucket + " is not leased here for this account", ""
		}
		if b.Available() < int64(o.Amount) {
			return "available balance is " + fmt.Sprint(b.Available()) + " micro-units", ""
		}
		if own := max(b.Own()-s.deferred(b), 0); o.Action == feed.ActionTransfer && own < int64(o.Amount) {
			return "credit cannot be transferred: the account's own money is " + money.Amount(own).String(), ""
		}
		s.beforeBucket(b)
		b.Cut(b.Charge(int64(o.Amount)))
		s.emit(journal.Entry{Kind: journal.KindOrderDebit, Account: b.Account, Subscription: sub.ID, Bucket: b.ID, Unit: b.Unit, Amount: int64(o.Amount), Ref: o.ID, Detail: o.To})
	case feed.ActionTopUp, feed.ActionReferral, feed.ActionWelcome:
		if refused = s.topUp(o, sub.Account); refused != "" {
			return refused, ""
		}
	case feed.ActionCashback:
		if refused = s.cashback(o, sub); refused != "" {
			return refused, ""
		}
	case feed.ActionForgo:
		if !s.forgo(o.Payment, "the newcomer has left") {
			return "no such bonus waits here", ""
		}
	case feed.ActionTakeBack:
		if refused, rest = s.takeBack(o, sub.Account); refused != "" {
			return refused, ""
		}
	default:
		return "action " + string(o.Action) + " is not known here", ""
	}
	s.orderEndsLift(sub, o)
	sub.Version++
	return "", rest
}

func (s *State) terminate(sub *Subscription) {
	if !sub.Terminated {
		s.beforeSubscription(sub)
		s.endContract(sub)
		s.keepRemains(sub)
		had := s.watchedFixed(sub)
		s.giveUpLogin(sub)
		s.endTenure(ofService, sub.ID, sub.ID)
		sub.Terminated = true
		s.vacate(sub, had)
		s.endCredit(sub.Account)
		s.disconnectAll(sub)
		s.wakeRenewal(sub, s.seconds()+1)
	}
}

func (s *State) disconnectAll(sub *Subscription) {
	for _, sess := range sub.open() {
		s.disconnect(sess)
	}
}
