package moneytest

import (
	"cmp"
	"fmt"
	"slices"
)

// coinsPerMB is the price of every plan's traffic. A thousand bytes cost whole micro-units in each currency.
const coinsPerMB = 3

// onNetwork reports whether the service can be used now through the peers. The clock of a region that is cut off may lag.
func (t *turn) onNetwork() bool {
	return t.served() && !t.service.paused && t.home == mainRegion && !t.world.cut && !t.limit.tight
}

func (t *turn) chargeTraffic(kilobytes uint32) amount {
	return t.service.writeOnce(usage, "traffic", amount(kilobytes)*coinsPerMB*t.coin/1000)
}

func (t *turn) session() string { return fmt.Sprint(t.id, ";", t.world.now.Unix()) }

// useMobileData runs a Diameter session with up to three rating groups. Some request numbers are left out.
func useMobileData(t *turn) string {
	if !t.onNetwork() {
		return ""
	}
	var number, total uint32
	groups, kinds := 1+t.dice.Uint32N(3), []uint32{initial, update, update, termination}
	for _, kind := range kinds {
		var request []any
		for group := range groups {
			kilobytes := t.dice.Uint32N(9000) * uint32(count(kind != initial))
			request, total = append(request, units(group, 0, uint64(kilobytes)*1000)), total+kilobytes
		}
		t.err = cmp.Or(t.err, t.world.peers.credit(t.service.login, t.session(), kind, number, request...))
		number += 1 + t.dice.Uint32N(2)
	}
	return fmt.Sprintf("use mobile data in %d groups for %s", groups, t.chargeTraffic(total))
}

// sendMessages debits messages over Diameter. Half of the time, a second debit follows and is refunded.
func sendMessages(t *turn) string {
	if !t.onNetwork() {
		return ""
	}
	send := func(session string, action uint32, n uint64) {
		t.err = cmp.Or(t.err, t.world.peers.credit(t.service.login, t.session()+session, event, 0, messages(action, 0, n)))
	}
	n := 1 + t.dice.Uint64N(100)
	send(";sent", debit, n)
	text := fmt.Sprint("send messages for ", t.service.writeOnce(usage, "messages", amount(n)*t.service.plan.message))
	if n = 1 + t.dice.Uint64N(100); t.dice.IntN(2) == 0 { // they cost nothing, and spend no gifts
		send(";failed", debit, n)
		send(";failed", undoDebit, n)
		text += fmt.Sprintf(", and %d that are refunded", n)
	}
	return text
}

// useFlows downloads through the router, whose RADIUS accounting reports the same bytes.
func useFlows(t *turn) string {
	if t.service != nil && slices.Contains(t.world.leased.plans[t.code], t.service.plan) { // its samples are useLeasedLine's
		return ""
	}
	if !t.onNetwork() {
		return ""
	}
	first, second := 1+t.dice.Uint32N(20_000), 1+t.dice.Uint32N(20_000)
	t.err = cmp.Or(t.err, t.world.peers.surf(t.world.node(mainRegion), t.id, t.service.login, t.world.now,
		download{"203.0.113.10", first * 1000}, download{"198.51.100.10", second * 1000}))
	return fmt.Sprint("use flows for ", t.chargeTraffic(first+second))
}
