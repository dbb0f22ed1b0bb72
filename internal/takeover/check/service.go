package check

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// feeAt returns what a period that begins at a time costs, with tax.
func (c *checker) feeAt(row pack.Subscription, p *plan, at int64) money.Amount {
	currency := c.p.Branch.Currency
	return p.WithTax(row.OldPrice(p.Plan, time.Unix(at, 0), currency), currency)
}

// checkTerms compares an active subscription with its plan.
func (c *checker) checkTerms(row pack.Subscription, s *subscription) {
	p := s.plan
	subject, who := strconv.Quote(s.login), "Login "+strconv.Quote(s.login)
	if s.login == "" {
		who = "Subscription " + strconv.Quote(row.ID)
		subject = who
	}
	add := func(rule string, facts any, amount money.Amount, format string, args ...any) {
		c.add(rule, fmt.Sprintf("%s %v", subject, facts), one(s.account.id, row.Origin, amount), "%s %s.", who, fmt.Sprintf(format, args...))
	}
	name := cmp.Or(p.Name, p.ID)
	lasting := c.feeAt(row, p, c.now+seconds(EndlessAfter)) // a discount that ends is no leak
	switch {
	case lasting < p.list:
		add(BelowListPrice, s.price, p.monthly(sum(p.list, -s.price)), "pays %v, and plan %q costs %v", s.price, name, p.list)
	case lasting <= 0 && p.PricePerMB == 0 && p.NeedsLogin():
		add(BelowListPrice, s.price, c.priceOf(p.DownKbps, p.UpKbps), "is in service, and has no plan with a price")
	}
	if p.DownKbps > 0 && row.DownKbps > p.DownKbps || p.UpKbps > 0 && row.UpKbps > p.UpKbps {
		down, up := cmp.Or(row.DownKbps, p.DownKbps), cmp.Or(row.UpKbps, p.UpKbps)
		add(SpeedAbovePlan, [2]int64{down, up}, max(c.priceOf(down, up)-p.monthly(s.price), 0),
			"gets %d/%d kbit/s, and plan %q gives %d/%d", down, up, name, p.DownKbps, p.UpKbps)
	}
	switch horizon := c.now + seconds(EndlessAfter); {
	case s.freeUntil > horizon:
		add(EndlessFreePeriod, s.freeUntil, p.monthly(s.price), "is free until %s", c.date(s.freeUntil))
	case s.paidUntil > horizon+p.length:
		add(EndlessFreePeriod, s.paidUntil, p.monthly(s.price), "is marked as paid until %s", c.date(s.paidUntil))
	}
	if s.account.test || LooksLikeTest(s.login) {
		add(TestAccount, "", p.monthly(p.list), "is in service, and it or its customer is named like a test")
	}
}

// priceOf returns the monthly price of the cheapest plan with that speed, or else of the most expensive plan.
func (c *checker) priceOf(down, up int64) (price money.Amount) {
	for _, p := range c.byPrice {
		if price = p.monthly(p.list); p.DownKbps >= down && p.UpKbps >= up {
			break
		}
	}
	return price
}

func (c *checker) readSessions(ctx context.Context) error {
	unknown := groups{}
	err := each(ctx, c, func(row pack.Session) {
		start, stop := unix(row.Start), unix(row.Stop)
		c.firstSession, c.sessionsFile = min(cmp.Or(c.firstSession, start), start), row.File
		s := c.byLogin[c.fold(row.Login)]
		if s == nil {
			if cmp.Or(stop, c.now) > c.now-seconds(UnbilledAfter) {
				unknown.add(c.fold(row.Login), "", row.Origin, 0)
			}
			return
		}
		s = cmp.Or(c.byDevice[device{s, macNumber(row.MAC)}], s)
		// An open session that has a later one after it has only lost its Stop.
		if s.lastStop = max(s.lastStop, stop); start >= s.lastStart {
			s.lastStart, s.online, s.sessionLine, s.usedMAC = start, stop == 0, int32(row.Line), macNumber(row.MAC)
		}
	})
	for login, e := range unknown.sorted {
		e.amount = c.priceOf(0, 0)
		c.add(OnlineNotBilled, login, e, "Login %q has recent sessions (%d) and no subscription.", login, e.count)
	}
	return err
}

func (c *checker) lastOnline(s *subscription) int64 {
	if s.online {
		return c.now
	}
	return s.lastStop
}

func (c *checker) withLogin(e evidence, s *subscription, amount money.Amount) evidence {
	e = e.and(s.account.id, pack.Origin{File: c.subscriptionsFile, Line: int(s.line)}, amount)
	if s.sessionLine != 0 {
		e = e.and("", pack.Origin{File: c.sessionsFile, Line: int(s.sessionLine)}, 0)
	}
	return e
}

// billedUntil returns the end of the service that was charged for, or 0 if the package cannot tell.
// Charges count for more than the paid-until date, which an employee can move.
func (c *checker) billedUntil(s *subscription) int64 {
	period := s.plan.length + s.plan.length/60 // some months are longer than the average
	nextFee := s.paidUntil
	if s.arrears && nextFee != 0 {
		nextFee += period
	}
	if c.firstCharge == 0 {
		return nextFee
	}
	if s.price <= 0 {
		return 0
	}
	until := max(s.since, s.freeUntil, unix(c.p.Branch.HistoryFrom)) + period
	if s.paidUntil != 0 && s.freeUntil == 0 {
		until = min(until, nextFee)
	}
	if s.pausedAt != 0 && s.activeAt > s.pausedAt { // the rest of the period after a pause may be free
		until = max(until, s.activeAt+period)
	}
	for _, last := range []lastCharge{s.charged, s.account.charged} {
		if last.at != 0 {
			periods := min(max(int64(last.amount/s.price), 1), 1000) // several may be charged at once
			if s.arrears {
				periods = 1
			}
			until = max(until, last.at+periods*period)
		}
	}
	return until
}

// checkUse compares sessions with charges.
func (c *checker) checkUse() {
	switch {
	case c.firstSession == 0:
		c.skip("the package has no sessions", OnlineNotBilled, BilledNeverOnline)
	case c.firstCharge == 0:
		c.skip("the package has no charges", BilledNeverOnline)
	case c.now-c.firstSession < seconds(minSessionSpan):
		c.skip("the package has less than three weeks of sessions", BilledNeverOnline)
	}
	idleFrom := max(c.now-seconds(IdleAfter), c.firstSession)
	for _, s := range c.subscriptions {
		seen, until := c.lastOnline(s), c.billedUntil(s)
		switch {
		case s.login == "" || !s.plan.NeedsLogin() && seen == 0: // it has no sessions to compare
		case seen > c.now-seconds(UnbilledAfter) && until != 0 && seen > max(until, s.freeUntil)+seconds(grace):
			from := max(until, s.freeUntil, c.firstSession)
			c.add(OnlineNotBilled, s.login, c.withLogin(evidence{}, s, scale(s.price, (seen-from)/s.plan.length+1, 1)),
				"Login %q was online on %s, and nothing was charged for the time since %s.", s.login, c.date(seen), c.date(from))
		case s.online && (s.closed || !s.active && c.firstCharge == 0):
			c.add(OnlineNotBilled, s.login, c.withLogin(evidence{}, s, s.price), "Login %q is online, although it is not in service.", s.login)
		case s.active && seen < idleFrom && s.since < idleFrom && max(s.charged.at, s.account.charged.at)+s.plan.length > idleFrom:
			c.add(BilledNeverOnline, s.login, c.withLogin(evidence{}, s, s.plan.monthly(s.price)),
				"Login %q is charged, and has had no session since %s.", s.login, c.date(cmp.Or(seen, c.firstSession)))
		}
	}
}

// macNumber returns 0 for anything but a MAC address. A Calling-Station-Id may be an IP address too.
func macNumber(text string) uint64 {
	var digits [12]byte
	n := 0
	for _, b := range []byte(text) {
		if b == ':' || b == '-' || b == '.' {
			continue
		}
		if n == len(digits) {
			return 0
		}
		digits[n], n = b, n+1
	}
	if n < len(digits) || strings.Count(text, ".") == 3 {
		return 0
	}
	number, _ := strconv.ParseUint(string(digits[:]), 16, 64) // 0 if it is not hexadecimal
	return number
}

func (c *checker) checkSharing() {
	macs, addresses := sharing[uint64]{}, sharing[netip.Addr]{}
	for _, s := range c.subscriptions {
		if !s.closed {
			addresses.add(s.address, s)
		}
		if s.active {
			macs.add(s.boundMAC, s)
			if s.usedMAC != s.boundMAC && c.lastOnline(s) > c.now-seconds(UnbilledAfter) {
				macs.add(s.usedMAC, s)
			}
		}
	}
	for _, mac := range macs.order {
		users := macs.shared[mac]
		if slices.ContainsFunc(users, func(s *subscription) bool { return s.account != users[0].account }) {
			c.shared(SharedMAC, fmt.Sprintf("MAC address %04x.%04x.%04x", mac>>32, mac>>16&0xffff, mac&0xffff), users)
		}
	}
	for _, address := range addresses.order {
		c.shared(SharedAddress, "fixed address "+address.String(), addresses.shared[address])
	}
}

func (c *checker) shared(rule, what string, users []*subscription) {
	slices.SortFunc(users, func(a, b *subscription) int { return strings.Compare(a.login, b.login) })
	e := c.withLogin(evidence{}, users[0], 0)
	for _, s := range users[1:] {
		e = c.withLogin(e, s, s.plan.monthly(s.price))
	}
	c.add(rule, fmt.Sprint(what, e.accounts), e, "%d logins have the %s, among them %q and %q.", len(users), what, users[0].login, users[1].login)
}

// sharing finds the values that several subscriptions have.
type sharing[K comparable] struct {
	first  map[K]*subscription
	shared map[K][]*subscription
	order  []K
}

func (h *sharing[K]) add(value K, s *subscription) {
	if h.first == nil {
		h.first, h.shared = map[K]*subscription{}, map[K][]*subscription{}
	}
	var none K
	switch {
	case value == none:
	case h.first[value] == nil:
		h.first[value] = s
	case h.shared[value] == nil:
		h.shared[value], h.order = []*subscription{h.first[value], s}, append(h.order, value)
	default:
		h.shared[value] = append(h.shared[value], s)
	}
}
