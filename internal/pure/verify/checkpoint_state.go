package verify

import (
	"fmt"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
)

// save returns a checkpoint at the ends of the stored ledgers. withGrants must complete it.
func (a *audit) save(walks []*walk) *Checkpoint {
	var now int64
	for _, w := range walks {
		now = max(now, w.newestAt)
	}
	c, next := &codec{}, &Checkpoint{}
	carryAudit(c, a.trimmed(now))
	for _, w := range walks {
		carryWalk(c, w.trimmed(now))
		next.Positions = append(next.Positions,
			Position{Region: w.region.Name, Epoch: w.epoch, Seq: w.seq, Hash: w.hash, At: w.newestAt, Feed: w.feed.last})
	}
	next.State = c.out.B
	return next
}

// withGrants adds the grants, which are known only when the nodes have been compared.
func (cp *Checkpoint) withGrants(walks []*walk) *Checkpoint {
	c := &codec{out: canon.Writer{B: cp.State}}
	for i, w := range walks {
		g := w.nextGrants
		if g.epoch == 0 { // no node was asked
			g = w.grants
		}
		cp.Positions[i].GrantEpoch, cp.Positions[i].GrantFeed = g.epoch, g.feed
		carryTable(c, &g.byBucket, carryText, carryNumber)
	}
	cp.State = c.out.B
	return cp
}

// load gives the audit the state of a checkpoint, which may be nil.
func (a *audit) load(from *Checkpoint) error {
	if from == nil {
		return nil
	}
	c := &codec{in: canon.NewReader(from.State), prices: a.prices}
	carryAudit(c, a)
	a.resumed = map[string]*walk{}
	for _, p := range from.Positions {
		w := a.newWalk()
		w.epoch, w.seq, w.hash, w.newestAt, w.feed.last = p.Epoch, p.Seq, p.Hash, p.At, p.Feed
		w.grants = grants{epoch: p.GrantEpoch, feed: p.GrantFeed}
		carryWalk(c, w)
		a.resumed[p.Region] = w
	}
	for _, p := range from.Positions {
		carryTable(c, &a.resumed[p.Region].grants.byBucket, carryText, carryNumber)
	}
	if err := c.in.Close(); err != nil {
		return fmt.Errorf("its sums cannot be read: %w", err)
	}
	return nil
}

// The functions below list what a checkpoint carries. TestCheckpointKnowsEveryField fails when one of their types
// gains a field.

func carryAudit(c *codec, a *audit) {
	carryTable(c, &a.suspended, carryText, carryFlag)
	carryTable(c, &a.central, carryBalanceKey, carryPointer(carryCentral))
	carryTable(c, &a.books, carryBalanceKey, carryWide)
	carryTable(c, &a.corrected, carryText, carryWide)
	carryTable(c, &a.claims, carryText, carryPointer(func(c *codec, x *claimed) { carryWides(c, &x.owed, &x.served) }))
	for i := range a.bins { // they hold the journals of late entries
		carryNumbers(c, &a.bins[i].count, &a.bins[i].hi, &a.bins[i].lo)
	}
	carryTable(c, &a.ledger, carryLeaseKey, carryPointer(carryTotals))
	carryTable(c, &a.held, carryLeaseKey, carryPointer(carryTotals))
	carryTable(c, &a.earned, carryEarnedKey, carryPointer(func(c *codec, x *earned) { carryWides(c, &x.entries) }))
	carryTable(c, &a.answered, carryText, carryAnswer)
	carryTable(c, &a.bonuses, carryBonusKey, carryPointer(carryBonus))
	carryTable(c, &a.fees, carryText, carryPointer(carryFees))
	carryList(c, &a.refunds, carryRefund)
}

// carryWalk leaves out what a Position says.
func carryWalk(c *codec, w *walk) {
	carryHash(c, &w.previous)
	carryTexts(c, &w.action.ID, &w.action.Account) // raise needs no more of it
	carryNumber(c, &w.action.Amount)
	carryNumber(c, &w.level)
	carryNumber(c, &w.forgotten)
	carryNumbers(c, &w.sweptAt, &w.newestForgotten, &w.began, &w.closed, &w.dailyLag)
	carryTexts(c, &w.least.ref, &w.least.here)
	carryWides(c, &w.least.due, &w.least.paid, &w.overrun)
	carryGroup(c, &w.group)
	carryTable(c, &w.feed.newest, func(c *codec, e *feedEntity) { carryTexts(c, &e.kind, &e.id) }, carryNumber)
	carryTable(c, &w.feed.orders, carryText, carryFlag)
	carryTable(c, &w.totals, carryText, carryPointer(carryTotals))
	carryTable(c, &w.sessions, carrySessionKey, carryPointer(carrySession))
	carryTable(c, &w.nas, carryText, carryPointer(carryOctets))
	carryTable(c, &w.periods, carryText, carryPeriod)
	carryList(c, &w.left, carryText)
	carryTable(c, &w.counted, carryCountedKey, carryCounted)
	carryTable(c, &w.bore, carryText, carryPointer(carryBorne))
	carryTable(c, &w.ends, carryNumber, carryEnd)
	carryTable(c, &w.late, carryNumber, carrySessionKeys)
}

func carryEnd(c *codec, e *end) {
	carryNumber(c, &e.seq)
	carryHash(c, &e.hash)
	carryNumbers(c, &e.dailyLag, &e.closed, &e.at)
	carryTable(c, &e.sessions, carrySessionKey, carryPointer(carrySession))
	carryTable(c, &e.counted, carryCountedKey, carryCounted)
	carryTable(c, &e.bore, carryText, carryPointer(carryBorne))
	carryGroup(c, &e.group)
}

func carrySession(c *codec, s *ledgerSession) {
	carryNumbers(c, &s.seen, &s.overrun, &s.units)
	carryNumber(c, &s.records)
	carryNumber(c, &s.epoch)
	carryCounters(c, &s.counters)
	carryCounters(c, &s.quarantined)
	carryOfferingKey(c, &s.offering)
	carryRating(c, &s.after)
	carryBorne(c, &s.bore)
	hasParts := s.parts != nil
	carryFlags(c, &s.imported, &s.unbounded, &s.late, &hasParts)
	if hasParts {
		carryTable(c, &s.parts, carryText, carryPart)
	}
}

func carryPart(c *codec, p *partState) {
	carryRating(c, &p.State)
	carryOfferingKey(c, &p.by)
	carryPosition(c, &p.at)
}

func carryCounted(c *codec, x *countedState) {
	carryRating(c, &x.State)
	carryNumber(c, &x.version)
	carryPosition(c, &x.at)
}

func carryGroup(c *codec, g *group) {
	carryFlag(c, &g.open)
	carryTexts(c, &g.place, &g.counted)
	carrySessionKey(c, &g.session)
	carryNumber(c, &g.cut)
	carryWides(c, &g.due, &g.paid)
	carryTable(c, &g.covers, carryText, carryPointer(func(c *codec, x *cover) {
		carryWides(c, &x.due, &x.paid)
		carryFlag(c, &x.known)
	}))
}

func carryFeeEvent(c *codec, x *feeEvent) {
	carryNumber(c, &x.kind)
	carryFlag(c, &x.strict)
	carryTexts(c, &x.component, &x.place.region)
	carryNumbers(c, &x.at, &x.from, &x.seconds)
	carryNumbers(c, &x.amount, &x.counted)
	carryNumbers(c, &x.place.epoch, &x.place.seq)
	var version offeringKey
	if x.offering != nil {
		version = offeringKey{x.offering.ID, x.offering.Version}
	}
	carryOfferingKey(c, &version)
	if c.in == nil {
		return
	}
	if p := c.prices[version]; p != nil {
		x.offering = p.offering
	}
	if x.kind == feeCharged && recurringOf(x.offering, x.component) == nil {
		c.in.Fail("the catalog has no fee %q of %s", x.component, version)
	}
}

func carryPeriod(c *codec, p *period) {
	carryTexts(c, &p.start, &p.bucket, &p.back, &p.account)
	carryNumber(c, &p.seq)
	carryWides(c, &p.net, &p.gross)
	carryFlag(c, &p.undone)
}

func carryTotals(c *codec, t *totals) {
	carryNumbers(c, &t.T, &t.S, &t.X, &t.B, &t.P, &t.PeakDebt, &t.Loans, &t.Low)
	carryNumbers(c, &t.PeakSeq, &t.LowSeq)
}

func carryAnswer(c *codec, x *answer) {
	carryTexts(c, &x.region, &x.place)
	carryFlags(c, &x.refused, &x.away)
	carryNumber(c, &x.at)
}

func carryBonus(c *codec, b *bonus) {
	carryTexts(c, &b.at, &b.taken)
	carryWides(c, &b.given, &b.back)
	carryNumber(c, &b.newest)
}

func carryRefund(c *codec, r *doubtedRefund) {
	carryTexts(c, &r.region, &r.of, &r.finding)
	carryWides(c, &r.net)
}

func carryCentral(c *codec, x *central) { carryWides(c, &x.credited, &x.debited) }

func carryBonusKey(c *codec, k *bonusKey) { carryTexts(c, &k.payment, &k.promotion) }

func carryFees(c *codec, h *FeeHistory) { carryList(c, &h.events, carryFeeEvent) }

func carryOctets(c *codec, n *nasOctets) { carryNumbers(c, &n.totals, &n.recorded) }

func carrySessionKeys(c *codec, keys *map[journal.SessionKey]bool) {
	carryTable(c, keys, carrySessionKey, carryFlag)
}

func carryBorne(c *codec, b *borne) { carryWides(c, &b.paid, &b.owed) }

func carryCounters(c *codec, n *Counters) {
	carryNumbers(c, &n.In, &n.Out)
	carryNumber(c, &n.Seconds)
}

func carryRating(c *codec, s *rating.State) {
	carryNumber(c, &s.Quantity)
	carryNumber(c, &s.Charged)
}

func carryPosition(c *codec, p *position) {
	carryNumbers(c, &p.covered, &p.free)
	carryFlag(c, &p.known)
}

func carrySessionKey(c *codec, k *journal.SessionKey) {
	carryTexts(c, &k.NAS, &k.ID)
	carryNumber(c, &k.Start)
}

func carryCountedKey(c *codec, k *countedKey) {
	carryTexts(c, &k.subscription, &k.component, &k.offering)
	carryNumber(c, &k.period)
}

func carryOfferingKey(c *codec, k *offeringKey) {
	carryText(c, &k.id)
	carryNumber(c, &k.version)
}

func carryEarnedKey(c *codec, k *earnedKey) {
	carryTexts(c, &k.region, &k.component)
	carryText(c, &k.unit)
	carryOfferingKey(c, &k.offering)
}

func carryLeaseKey(c *codec, k *leaseKey) {
	carryTexts(c, &k.region, &k.bucket)
	carryNumber(c, &k.epoch)
}

func carryBalanceKey(c *codec, k *BalanceKey) {
	carryText(c, &k.Account)
	carryText(c, &k.Unit)
}

func carryWide(c *codec, w *wide) {
	carryNumber(c, &w.hi)
	carryNumber(c, &w.lo)
}

func carryWides(c *codec, all ...*wide) {
	for _, w := range all {
		carryWide(c, w)
	}
}
