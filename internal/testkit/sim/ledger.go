package sim

import (
	"context"
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// books are what the auditor reads out of the regions' ledgers at the centre.
type books struct {
	entries          uint64
	kinds            map[journal.Kind]int // how many of each
	charged, overrun int64
	quarantine       int
	closings         int // periods closed by the regions
	adjusted         int // usage records that adjust one
	given            int
	used             map[priced]int64 // octets
	talked           map[priced]int64 // seconds, of calls
	packed           map[priced]int64 // octets: see paidByPacks
	from             map[priced]int64 // octets of the session that other versions of the offering priced before
	taken            map[priced]int64 // charges and overrun
	torn             map[priced]bool  // an epoch ended in the midst of its cut: charges may be lost with the disks
	stretch          map[journal.SessionKey]priced
	seen             map[journal.SessionKey]uint64 // octets
	spent            map[string]int64              // by account
	debited          map[string]int64              // by order
	answer           map[string]string             // by order
	barred           map[string]bool               // subscriptions, by the orders executed
	offering         map[string]string             // the same, where one changed it
	paidFrom         map[string]int64              // subscriptions, start of the newest period
	served           map[string]int64              // debited at the centre for claims, by account
	lent, repaid     map[string]int64              // by epochs that ended: claimed, and of that served, by account
	volume           map[string]*allowance         // by bucket
	lateIn, lateOut  map[string]int64              // credited and debited by late entries of ended epochs, by account
	lateLent         map[string]int64              // lent, as they tell
	partFees         map[string]partFee            // by subscription
	lastFee          *journal.Entry                // the newest entry with a discount
	days             map[string][]paidDay          // of the flat rate, by subscription
	over             map[string]bool               // subscriptions whose end was carried out
	closed           map[string]bool               // of these, those that their home has closed
	moved            int
	owed, claimed    map[string]int64    // by account: left unpaid by entries; claimed by the centre itself
	pauses           map[string]*pausing // by subscription
	refunds          int                 // by pauses
	off, drawn       map[string]int64    // what the promotion took, by fee: as that says, and as the budget's entries do
	times            int64               // that it was given, as the count's entries say
	promoted         int64
	sent             int                                    // transfers that were carried out
	received, bonus  map[string]int64                       // by account: sent by others, given for newcomers
	bonuses          map[string]*bonus                      // by payment, or newcomer
	packs            map[string]int                         // how often each was sold
	opened           int                                    // packs that were given
	of               map[string]map[string][]*journal.Entry // by account and region: what only a home writes
}

// priced is a stretch of a session that one version of an offering prices: it is
// rounded once.
type priced struct {
	session  journal.SessionKey
	number   int // of the stretch in its session
	offering string
	version  uint32
}

// read reads all ledgers and holds them against what was truly used, paid and
// ordered.
func (a *auditor) read(offerings []*tariff.Offering) (*books, error) {
	b := &books{kinds: map[journal.Kind]int{}, torn: map[priced]bool{}, packed: map[priced]int64{},
		used: map[priced]int64{}, talked: map[priced]int64{}, from: map[priced]int64{}, taken: map[priced]int64{}, stretch: map[journal.SessionKey]priced{}, seen: map[journal.SessionKey]uint64{},
		spent: map[string]int64{}, debited: map[string]int64{}, answer: map[string]string{}, barred: map[string]bool{}, offering: map[string]string{}, paidFrom: map[string]int64{}, served: map[string]int64{}, lent: map[string]int64{}, repaid: map[string]int64{}, volume: map[string]*allowance{},
		lateIn: map[string]int64{}, lateOut: map[string]int64{}, lateLent: map[string]int64{}, days: map[string][]paidDay{}, partFees: map[string]partFee{}, off: map[string]int64{}, drawn: map[string]int64{}, over: map[string]bool{}, closed: map[string]bool{}, of: map[string]map[string][]*journal.Entry{},
		owed: map[string]int64{}, claimed: map[string]int64{}, received: map[string]int64{}, bonus: map[string]int64{}, bonuses: map[string]*bonus{}, packs: map[string]int{},
	}
	for _, r := range a.w.regions {
		var last journal.Entry
		err := a.w.office.store.Reader().Entries(context.Background(), r.name, func(_, _ uint64, raw []byte, _ journal.Hash) error {
			e, err := journal.DecodeEntry(raw)
			if err != nil {
				return err
			}
			if b.entries++; e.Epoch != last.Epoch && last.Cut != 0 {
				b.torn[b.stretch[last.Session]] = true
			}
			last = e
			return a.take(b, &e)
		})
		if err != nil {
			return nil, err
		}
	}
	if err := a.served(b); err != nil {
		return nil, err
	}
	if err := a.latecomers(b); err != nil {
		return nil, err
	}
	if err := a.usage(b, offerings); err != nil {
		return nil, err
	}
	if err := a.orders(b); err != nil {
		return nil, err
	}
	if err := a.budget(b); err != nil {
		return nil, err
	}
	for _, check := range []func(*books) error{a.transfers, a.promised, a.packs, a.pauses} {
		if err := check(b); err != nil {
			return nil, err
		}
	}
	return b, a.accounts(b)
}

// take follows one entry.
func (a *auditor) take(b *books, e *journal.Entry) error {
	b.kinds[e.Kind]++
	if homes(e) {
		if b.of[e.Account] == nil {
			b.of[e.Account] = map[string][]*journal.Entry{}
		}
		b.of[e.Account][e.Region] = append(b.of[e.Account][e.Region], e)
	}
	if e.Unit == tariffBytes || e.Unit == tariffSeconds {
		return nil
	}
	if err := b.give(e); err != nil {
		return err
	}
	if e.Kind.Spends() {
		b.spent[e.Account] += e.Amount
		b.charged += e.Amount
	}
	b.brings(e, e.Amount)
	b.follow(e)
	if onlineName(e.Session, e.Subscription) != "" { // see checkOnline
		if e.Kind == journal.KindRefund {
			b.bonus[e.Account] += e.Amount
		}
		return nil
	}
	switch e.Kind {
	case journal.KindUsage:
		if isPack(e.Session) {
			b.packs[e.Session.ID]++
		}
		at := b.stretch[e.Session]
		if at.offering != e.Usage.Offering || at.version != e.Usage.OfferingVersion {
			next := priced{e.Session, at.number + 1, e.Usage.Offering, e.Usage.OfferingVersion}
			if at.offering == next.offering { // another version goes on from there in the tiers
				b.from[next] = b.from[at] + b.used[at]
			}
			at = next
			b.stretch[e.Session] = at
		}
		octets := e.Usage.InOctets + e.Usage.OutOctets
		if e.Detail == journal.Adjustment {
			b.adjusted++
		}
		b.used[at] += int64(octets)
		b.packed[at] += paidByPacks(e.Usage)
		b.seen[e.Session] += octets
		if e.Usage.Service == "voice" {
			b.talked[at] += e.Usage.Seconds
		}
	case journal.KindWatermark:
		b.closings++
	case journal.KindCharge:
		b.taken[b.stretch[e.Session]] += e.Amount
	case journal.KindOverrun:
		b.taken[b.stretch[e.Session]] += e.Amount
		b.overrun += e.Amount
	case journal.KindReversed:
		b.taken[b.stretch[e.Session]] -= e.Amount
	case journal.KindRefund:
		b.taken[b.stretch[e.Session]] -= e.Amount
	case journal.KindOrderDebit:
		b.debited[e.Ref] += e.Amount
	case journal.KindBonus, journal.KindCredit:
		b.bonus[e.Account] += e.Amount
	case journal.KindOrder:
		if !strings.HasPrefix(b.answer[e.Ref], "executed") { // the home before refuses what has followed a subscription
			b.answer[e.Ref] = e.Detail
		}
	case journal.KindQuarantine:
		b.quarantine++
		if e.Usage.Number > 0 { // of a session whose subscription is not served there any more
			b.seen[e.Session] += e.Usage.InOctets + e.Usage.OutOctets
		}
	}
	return nil
}

// homes tells whether only the home of an account writes such an entry.
func homes(e *journal.Entry) bool {
	switch e.Kind {
	case journal.KindOrder:
		return e.Account != "" && e.Detail == "executed"
	case journal.KindRecurring:
		_, least := journal.ReadLeast(e.Detail) // of a period's minimum, which V2 follows
		return !least
	case journal.KindClosed, journal.KindReleased, journal.KindCredit, journal.KindOwed:
		return true
	}
	return e.Unit == tariffBytes
}

// service follows what the home of an account did.
func (a *auditor) service(b *books, e *journal.Entry) error {
	if e.Unit == tariffBytes {
		return b.allowance(e)
	}
	if rest, err := b.restOfFee(e); rest || err != nil {
		return err
	}
	switch e.Kind {
	case journal.KindOrder:
		o := a.w.office.orders[e.Ref]
		if at := e.At / 1_000_000; at < o.NotBefore || o.Expires != 0 && at >= o.Expires {
			return fmt.Errorf("order %s was carried out at %d: not before %d, it expires at %d", e.Ref, at, o.NotBefore, o.Expires)
		}
		switch o.Action {
		case feed.ActionBar, feed.ActionUnbar:
			b.barred[o.Subscription] = o.Action == feed.ActionBar
		case feed.ActionPause, feed.ActionResume:
			b.pausesOf(o.Subscription).follow(&o, e.At)
		case feed.ActionChange:
			b.offering[o.Subscription] = o.Offering
		case feed.ActionTerminate:
			b.over[o.Subscription] = true
			b.pausesOf(o.Subscription).terminate(e.At)
		}
	case journal.KindClosed:
		if !b.over[e.Subscription] || b.closed[e.Subscription] {
			return fmt.Errorf("subscription %s is closed, terminated %t, closed before %t", e.Subscription, b.over[e.Subscription], b.closed[e.Subscription])
		}
		b.closed[e.Subscription] = true
	case journal.KindRecurring:
		return a.period(b, e)
	case journal.KindCredit:
		return b.refund(e)
	case journal.KindOwed:
		if x := b.pausesOf(e.Subscription); x.short > 0 {
			x.short -= e.Amount
		} else if a.mayOweFees() {
			return a.period(b, e)
		}
	}
	return nil
}

const (
	tariffBytes   = journal.Unit(tariff.Bytes)
	tariffSeconds = journal.Unit(tariff.Seconds)
)

// allowance is what the naive auditor knows of a bucket of octets.
type allowance struct {
	name string
	left int64
	from string           // period, as its entries name it
	by   map[string]int64 // used since it was given, by subscription
}

// allowance follows a bucket of octets: given once for a period, never more than
// the offering says, never below nothing, and no child above its limit. What was
// used in a period may be cut in the next: its end may see up to twice as much.
func (b *books) allowance(e *journal.Entry) error {
	v := b.volume[e.Bucket]
	if v == nil {
		v = &allowance{name: e.Detail, by: map[string]int64{}}
		b.volume[e.Bucket] = v
	}
	period := e.Ref[strings.LastIndexByte(e.Ref, '/')+1:]
	switch e.Kind {
	case journal.KindGiven:
		most := int64(poolBytes)
		switch v.name {
		case "own":
			most = ownBytes
		case "pack": // one for each sale, at any time
			if e.Restored() { // what an ended epoch had left
				v.left += e.Amount
				return nil
			}
			if e.Amount != packBytes {
				return fmt.Errorf("bucket %s: a pack of %d octets was given, it has %d", e.Bucket, e.Amount, packBytes)
			}
			v.left += e.Amount
			b.opened++
			return nil
		}
		if e.Amount > most || len(period) < len(v.from) || len(period) == len(v.from) && period <= v.from {
			return fmt.Errorf("bucket %s (%s): %d were given for period %s, after period %s; the offering gives %d", e.Bucket, v.name, e.Amount, period, v.from, most)
		}
		v.left += e.Amount
		v.from, v.by = period, map[string]int64{}
		if v.name == "own" && v.left > 2*(ownBytes+keptBytes) {
			return fmt.Errorf("bucket %s: %d are left after %d were given and %d may be kept", e.Bucket, v.left, e.Amount, keptBytes)
		}
		b.given++
	case journal.KindCharge, journal.KindExpired:
		if v.left -= e.Amount; v.left < 0 {
			return fmt.Errorf("bucket %s (%s): %d more octets are spent than were given", e.Bucket, v.name, -v.left)
		}
		if v.by[e.Subscription] += e.Amount; e.Kind == journal.KindCharge && v.name == "pool" && v.by[e.Subscription] > 2*childBytes {
			return fmt.Errorf("bucket %s: subscription %s has %d octets of the pool, the limit is %d a period", e.Bucket, e.Subscription, v.by[e.Subscription], childBytes)
		}
	case journal.KindReturned: // the next home is granted it
	default:
		return fmt.Errorf("bucket %s of octets: an entry of kind %s", e.Bucket, e.Kind)
	}
	return nil
}

// day is the length of the flat rate's period, in seconds.
const day = 86400

// period takes a fee: whole, and no sooner than the period before has ended.
func (a *auditor) period(b *books, e *journal.Entry) error {
	from := e.Ref[strings.LastIndexByte(e.Ref, '/')+1:]
	start, err := strconv.ParseInt(from, 10, 64)
	if err != nil {
		return fmt.Errorf("fee of period %q: %w", e.Ref, err)
	}
	if b.resumed(e, start) {
		return nil
	}
	before, paid := b.paidFrom[e.Subscription]
	if paid && start < before+day {
		return fmt.Errorf("subscription %s paid for a day from %d, and again from %d", e.Subscription, before, start)
	}
	less, _ := off(e)
	if lacking := int64(dayPrice-less) - e.Amount; lacking > 0 && e.Kind == journal.KindRecurring && a.mayOweFees() {
		b.partFees[e.Subscription] = partFee{e, lacking}
	} else if lacking != 0 {
		return fmt.Errorf("subscription %s paid %d for a day, the price is %d less %d", e.Subscription, e.Amount, dayPrice, less)
	}
	b.paidFrom[e.Subscription] = start
	b.days[e.Subscription] = append(b.days[e.Subscription], paidDay{e.Region, e.Epoch, start})
	return nil
}

// took tells whether a stretch was charged its price, as far as the centre can know.
func (b *books) took(k priced, price int64) bool {
	return b.taken[k] == price || b.torn[k] && b.taken[k] < price
}

// usage prices every session a second time: quantity × price ÷ per, rounded down
// once, in big integers.
func (a *auditor) usage(b *books, offerings []*tariff.Offering) error {
	for key, l := range a.lives {
		if truth := l.in + l.out; l.stopped && !l.ended && b.seen[key] != truth {
			return fmt.Errorf("session %s used %d octets, the ledger has %d", key, truth, b.seen[key])
		}
	}
	price := map[uint32]*tariff.Offering{}
	for _, o := range offerings {
		if o.ID == "volume" {
			price[o.Version] = o
		}
	}
	for k, quantity := range b.used {
		if l := a.lives[k.session]; l != nil && l.second > 0 {
			if want := b.talked[k] * l.second; !b.took(k, want) {
				return fmt.Errorf("call %s by %s version %d: %d s at %d are %d, %d was taken", k.session, k.offering, k.version, b.talked[k], l.second, want, b.taken[k])
			}
			continue
		}
		if isPack(k.session) {
			if !b.took(k, packPrice) {
				return fmt.Errorf("pack %s costs %d, %d was taken", k.session.ID, packPrice, b.taken[k])
			}
			continue
		}
		if k.offering != "volume" {
			if k.offering == "flat" && b.taken[k] != 0 {
				return fmt.Errorf("session %s by offering %s: %d was taken for usage that costs nothing", k.session, k.offering, b.taken[k])
			}
			continue
		}
		u := price[k.version].Usage[0].Rates[0].Tiers[0].Price
		halves := func(n int64) int64 { return n + min(n, cheapAfter) } // n octets of a session, at half the price
		want := new(big.Int).Mul(big.NewInt(halves(b.from[k]+quantity)-halves(b.from[k])), big.NewInt(int64(u.Amount)))
		want.Quo(want, big.NewInt(2*u.Per))
		if !b.took(k, want.Int64()) && !b.tookBesidePack(k, want.Int64(), u) {
			return fmt.Errorf("session %s by version %d: %d octets are worth %s, %d was taken", k.session, k.version, quantity, want, b.taken[k])
		}
	}
	return nil
}

// orders checks that each was answered, and that a debit took what it said or
// nothing. What a transfer took the other account has.
func (a *auditor) orders(b *books) error {
	for id, o := range a.w.office.orders {
		want, debits := int64(0), o.Action == feed.ActionDebit || o.Action == feed.ActionTransfer
		if b.answer[id] == "executed" && debits {
			want = int64(o.Amount)
		}
		if o.Action == feed.ActionTransfer && b.debited[id] > 0 {
			b.received[o.To] += b.debited[id]
			b.sent++
		}
		if b.answer[id] == "" && b.debited[id] == int64(o.Amount) && debits && a.w.office.executed(id) {
			continue // its epoch ended between the two entries
		}
		if b.answer[id] == "" && b.closed[o.Subscription] && (o.Action == feed.ActionPause || o.Action == feed.ActionResume) {
			continue // the centre refused it when it learned that the subscription was closed
		}
		if b.answer[id] == "" || b.debited[id] != want {
			return fmt.Errorf("order %s (%s of %d) was answered %q and took %d", id, o.Action, o.Amount, b.answer[id], b.debited[id])
		}
	}
	return nil
}

// accounts compares what was paid in and spent with the centre's rows.
func (a *auditor) accounts(b *books) error {
	byLease := map[string]int64{}
	err := a.w.office.store.Reader().Buckets(context.Background(), func(c verify.CentreBucket) error {
		if c.Unit == tariffBytes || c.Unit == tariffSeconds {
			return nil
		}
		for _, l := range c.Leases {
			byLease[c.Account] += l.S
		}
		if feed.IsBudget(c.Account) || strings.Count(c.ID, "/") == 2 { // made at a region: an allowance of money
			return nil
		}
		if err := a.ownClaims(b, &c); err != nil {
			return err
		}
		b.served[c.Account] += c.Debited
		for _, claim := range c.Claims {
			if strings.HasPrefix(claim.ID, "debt/") || strings.HasPrefix(claim.ID, "late/") {
				b.lent[c.Account] += claim.Amount
				b.repaid[c.Account] += claim.Served
			}
		}
		if claimed := a.w.office.claimed[c.Account]; c.Debited > int64(claimed)+b.claimed[c.Account]+b.lent[c.Account]+b.lateOut[c.Account] {
			return fmt.Errorf("account %s had %s taken back, the centre debited %d", c.Account, claimed, c.Debited)
		}
		if paid := a.w.office.deposits[c.Account]; c.Credited != int64(paid)+b.received[c.Account]+b.lateIn[c.Account]+b.lateLent[c.Account] {
			return fmt.Errorf("account %s paid in %s and was sent %d, the centre credited %d", c.Account, paid, b.received[c.Account], c.Credited)
		}
		return nil
	})
	if err != nil {
		return err
	}
	for account, n := range b.spent {
		if byLease[account] != n {
			return fmt.Errorf("account %s spent %d by its entries, %d by its lease", account, n, byLease[account])
		}
	}
	return nil
}
