package fsm

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Two subscriptions of one account log in, use, stop, pay in and send money away, while holds end, a balance
// expires and days begin. Each has an allowance that rolls over, both share a pool. After every step each
// bucket has, and holds, what a model says that hands out octet after octet; so no value comes or goes but by
// the rules.
func TestBalancesAreThoseOfANaiveModel(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		h := newHousehold(t, rt)
		rt.Repeat(map[string]func(*rapid.T){
			"login": h.login, "start": h.start, "use": h.use, "more": h.use, "stop": h.stop, "time": h.pass, "night": h.night,
			"pay": h.payIn, "send": h.send, "cut": func(*rapid.T) { h.ok(&command.CutAll{}) }, "restart": func(*rapid.T) { h.reloaded() },
			"": h.compare,
		})
	})
}

// jar is a bucket of the model. An octet costs a micro-unit, so that all count alike.
type jar struct {
	name     string // of the allowance, or the lease
	owner    string // the subscription; "" = both
	priority int
	expires  int64
	value    int64
	held     map[*visit]int64
	used     map[string]int64 // of the pool, by subscription
}

func (j *jar) free() int64 {
	n := j.value
	for _, h := range j.held {
		n -= h
	}
	return n
}

// visit is a login, and the session that follows it.
type visit struct {
	id, sub     string
	since       int64
	used, limit int64
	open, over  bool
}

// household is a region beside the model of its one account.
type household struct {
	*region
	offering  *tariff.Offering
	jars      []*jar
	cash      *jar
	visits    []*visit
	day, made int64
	granted   int64
	overrun   int64
}

const aDay = 86400

func newHousehold(t *testing.T, rt *rapid.T) *household {
	number := func(name string, from, to int64) int64 { return rapid.Int64Range(from, to).Draw(rt, name) }
	daily := &tariff.Period{Unit: tariff.Day, Count: 1}
	o := perGigabyte()
	o.Usage, o.Profile.SessionLimit, o.Reservation.Quota = tariff.PerUnit(tariff.Bytes, 1, 1), 100, number("quota", 1, 60)
	least := rapid.SampledFrom([]int64{0, 5, 20}).Draw(rt, "kept at least")
	o.Allowances = []tariff.Allowance{
		{Name: "own", Unit: tariff.Bytes, Amount: number("own", 1, 80), Priority: -2, Every: daily, Anchor: tariff.Calendar,
			Rollover: &tariff.Rollover{Min: least, Max: least + number("kept", 1, 40), Add: least == 0}},
		{Name: "pool", Unit: tariff.Bytes, Amount: number("pool", 60, 120), Priority: rapid.SampledFrom([]int{-3, -1, 1}).Draw(rt, "priority"), Every: daily, Anchor: tariff.Calendar,
			Shared: &tariff.Shared{Pool: "family", PerChild: number("for each", 1, 60)}},
	}
	h := &household{offering: o, granted: number("cash", 0, 200), day: t0 / aDay}
	h.region = newRegion(t, money.Amount(h.granted), o)
	h.feed(feed.KindSubscription, "tv", &feed.Subscription{ID: "tv", Account: "a", Login: "tv", Offering: o.ID})
	dated := &jar{name: "a/dated", priority: rapid.SampledFrom([]int{0, -4, 2}).Draw(rt, "priority"), value: number("dated", 0, 100), expires: h.now + number("expires", 1, 400)}
	h.feed(feed.KindLease, dated.name, &feed.Lease{Bucket: dated.name, Account: "a", Unit: "EUR", Epoch: 1, Priority: dated.priority, Granted: dated.value, ExpiresAt: dated.expires})
	h.cash = &jar{name: "a/cash", value: h.granted}
	own, pool := o.Allowances[0], o.Allowances[1]
	h.jars = []*jar{dated, h.cash, {name: "pool", priority: pool.Priority, value: pool.Amount},
		{name: "own", owner: "sub", priority: own.Priority, value: own.Amount}, {name: "own", owner: "tv", priority: own.Priority, value: own.Amount}}
	for _, j := range h.jars {
		j.held, j.used = map[*visit]int64{}, map[string]int64{}
	}
	slices.SortStableFunc(h.jars, func(a, b *jar) int { return cmp.Compare(a.priority, b.priority) }) // of cash and dated the one that expires
	h.tick(0)
	return h
}

// hands says what each jar gives of so many octets for a visit, and how many that are.
func (h *household) hands(v *visit, octets int64) (parts map[*jar]int64, sum int64) {
	parts = map[*jar]int64{}
	for ; sum < octets; sum++ {
		i := slices.IndexFunc(h.jars, func(j *jar) bool {
			return (j.owner == "" || j.owner == v.sub) && (j.expires == 0 || h.now < j.expires) && parts[j] < j.free()+j.held[v] &&
				(j.name != "pool" || j.used[v.sub]+parts[j] < h.offering.Allowances[1].Shared.PerChild)
		})
		if i < 0 {
			break
		}
		parts[h.jars[i]]++
	}
	return parts, sum
}

// holds has a visit hold what so many octets ahead take.
func (h *household) holds(v *visit, octets int64) int64 {
	parts, sum := h.hands(v, octets)
	for _, j := range h.jars {
		j.held[v] = parts[j]
	}
	return sum
}

func (h *household) leave(v *visit) {
	h.holds(v, 0)
	h.visits = slices.DeleteFunc(h.visits, func(x *visit) bool { return x == v })
}

func loginOf(subscription string) string {
	return map[string]string{"sub": "u", "tv": "tv"}[subscription]
}

func (h *household) login(t *rapid.T) {
	h.made++
	v := &visit{id: fmt.Sprint("s", h.made), sub: rapid.SampledFrom([]string{"sub", "tv"}).Draw(t, "who"), since: h.now}
	login := loginOf(v.sub)
	got := h.apply(&command.Reserve{NAS: "nas", Key: ReserveKey("nas", v.id, "", "", login), SessionID: v.id, Login: login})
	if v.limit = h.holds(v, h.offering.Reservation.Quota); got.LimitUnits != v.limit || (got.Code == command.OK) != (v.limit > 0) {
		t.Fatalf("login: %+v, the model grants %d", got, v.limit)
	}
	if v.limit > 0 {
		h.visits = append(h.visits, v)
	}
	if v.limit > 0 && rapid.IntRange(0, 3).Draw(t, "waits") < 3 {
		h.begin(v)
	}
}

// some has a visit do something, if there is one whose session has begun, or has not.
func (h *household) some(t *rapid.T, open bool, do func(*visit)) {
	if list := slices.DeleteFunc(slices.Clone(h.visits), func(v *visit) bool { return v.open != open }); len(list) > 0 {
		do(list[rapid.IntRange(0, len(list)-1).Draw(t, "visit")])
	}
}

func (h *household) start(t *rapid.T) { h.some(t, false, h.begin) }

func (h *household) begin(v *visit) {
	v.open, v.since = true, h.now
	h.report(v, command.Start, 0)
}

func (h *household) use(t *rapid.T) {
	h.some(t, true, func(v *visit) { h.report(v, command.Interim, rapid.Int64Range(1, 90).Draw(t, "octets")) })
}

func (h *household) stop(t *rapid.T) {
	h.some(t, true, func(v *visit) { h.report(v, command.Stop, rapid.Int64Range(0, 30).Draw(t, "octets")) })
}

// report tells of octets that were used just now.
func (h *household) report(v *visit, status command.Status, octets int64) {
	v.used += octets
	h.apply(&command.Accounting{NAS: "nas", SessionID: v.id, Login: loginOf(v.sub), Status: status, Event: h.now, Seconds: h.now - v.since, Out: uint64(v.used), Giga: true})
	parts, paid := h.hands(v, octets)
	for j, n := range parts {
		j.value, j.held[v], j.used[v.sub] = j.value-n, max(j.held[v]-n, 0), j.used[v.sub]+n
	}
	h.overrun += octets - paid
	switch quota := h.offering.Reservation.Quota; {
	case status == command.Stop:
		h.leave(v)
	case !v.over && (paid < octets || 2*(v.limit-v.used) < quota):
		more := h.holds(v, quota)
		v.over, v.limit = more == 0, max(v.limit, v.used+more)
	}
}

func (h *household) pass(t *rapid.T) { h.wait(rapid.Int64Range(1, 130).Draw(t, "seconds")) }

// night lets everybody go, and comes to a minute before the day's end.
func (h *household) night(*rapid.T) {
	for _, v := range slices.Clone(h.visits) {
		if v.open {
			h.report(v, command.Stop, 0)
		}
	}
	h.wait(aDay - (h.now+60)%aDay)
	h.acked() // or the backlog would be full in a month
}

// wait lets time pass: logins that nothing followed end, a day may begin, and sessions report that they live.
func (h *household) wait(seconds int64) {
	for end := h.now + seconds; h.now < end; {
		next := min(end, (h.day+1)*aDay)
		for _, v := range h.visits { // which may end before the day does
			if !v.open {
				next = min(next, v.since+h.s.Policy.ReservationTTL)
			}
		}
		h.tick(next - h.now)
		for _, v := range slices.Clone(h.visits) {
			if !v.open && h.now >= v.since+h.s.Policy.ReservationTTL {
				h.leave(v)
			}
		}
		if h.now/aDay > h.day {
			h.dawn()
		}
	}
	for _, v := range slices.Clone(h.visits) {
		if v.open {
			h.report(v, command.Interim, 0)
		}
	}
}

// dawn gives the allowances anew. What is held stays, and counts towards what is given.
func (h *household) dawn() {
	h.day++
	for _, j := range h.jars {
		a := h.offering.Allowance(j.name)
		if a == nil {
			continue
		}
		fresh := a.Amount
		if r := a.Rollover; r != nil && r.Add {
			fresh += min(j.value, r.Max)
		} else if r != nil {
			fresh = min(max(j.value, r.Min), r.Max)
		}
		j.value, j.used = max(fresh, j.value-j.free()), map[string]int64{}
	}
}

func (h *household) payIn(t *rapid.T) {
	n := rapid.Int64Range(1, 100).Draw(t, "amount")
	h.granted, h.cash.value = h.granted+n, h.cash.value+n
	h.grant(money.Amount(h.granted), 0, 0)
}

func (h *household) send(t *rapid.T) {
	n := max(h.cash.free()+rapid.Int64Range(-20, 1).Draw(t, "beyond what is free"), 1)
	h.made++
	got := h.ordered(&feed.Order{ID: fmt.Sprint("o", h.made), Subscription: "sub", Action: feed.ActionTransfer, Bucket: "a/cash", To: "b", Amount: money.Amount(n)})
	if can := n <= h.cash.free(); can != (got == "executed") {
		t.Fatalf("%d of %d are sent: %s", n, h.cash.free(), got)
	} else if can {
		h.cash.value -= n
	}
}

func (h *household) compare(t *rapid.T) {
	for _, j := range h.jars {
		b := h.s.buckets.get(j.name)
		if a := h.offering.Allowance(j.name); a != nil {
			b = h.s.allowanceBucket(h.s.subscriptions.get(cmp.Or(j.owner, "sub")), a)
		}
		if b.Available()+b.X != j.free() || b.H != j.value-j.free() {
			t.Fatalf("%s of %q: %+v; by the model %d, of which %d are free", j.name, j.owner, *b, j.value, j.free())
		}
	}
	overrun := int64(h.sum(journal.KindOverrun))
	for _, sess := range h.s.sessions {
		overrun += sess.overrunning()
	}
	if overrun != h.overrun {
		t.Fatalf("overrun is %d, by the model %d", overrun, h.overrun)
	}
}
