package moneytest

import (
	"fmt"
	"time"
)

// What one account may borrow from a region that is cut off within 30 days, and for how long.
const (
	emergencyLimit = 20 * whole
	emergencyDays  = 3
)

// outage is what an account has for a time without the centre.
type outage struct {
	card     *card        // bought, and not redeemed
	redeemed []redemption // in the region, and not booked
	lent     []lending
}

type card struct {
	code, serial, region string
	value                amount
}

type lending struct {
	at  time.Time
	sum amount
}

type redemption struct {
	sum    amount
	on     day // its value date
	serial string
}

// enterVouchersAgain has a clerk enter the vouchers that a restore has lost, while their region resends them. Each way
// is refused, so the model does not change.
func (s *sequence) enterVouchersAgain() {
	c := s.client
	for _, a := range s.accounts {
		for _, r := range a.redeemed {
			payment := object{"account": a.id, "amount": r.sum, "currency": a.code, "method": "desk"}
			if a.today-r.on < 28 {
				c.same("a lost voucher is taken as a payment", c.try("/v1/deposits", payment, nil), false)
			}
			payment["reference"] = r.serial
			c.same("a payment that names a lost voucher is taken", c.try("/v1/deposits", payment, nil), false)
			bySerial := object{"account": a.id, "code": r.serial, "lost": true}
			c.same("a lost voucher is redeemed again", c.try("/v1/vouchers/redeem", bySerial, nil), false)
		}
	}
}

// bookVouchers makes the vouchers that the region has redeemed payments, once it is connected.
func (a *account) bookVouchers() {
	if a.offline {
		return
	}
	for _, r := range a.redeemed {
		a.receivedOn(r.on, a.receive(r.sum, 0, nil))
	}
	a.redeemed = nil
}

func buyVoucher(t *turn) string {
	if t.card != nil || t.offline {
		return ""
	}
	var batch struct {
		Number   int
		Vouchers []struct{ Code, Serial string }
	}
	t.card = &card{region: t.home, value: t.upTo(5000 * t.coin)}
	t.post("/v1/voucher-batches", object{
		"name": t.id, "amount": t.card.value, "currency": t.code, "size": 1, "expires": (t.today + 5000).String(),
		"region": t.home,
	}, &batch)
	t.post(fmt.Sprintf("/v1/voucher-batches/%d/issue", batch.Number), object{}, &batch)
	for _, v := range batch.Vouchers {
		t.card.code, t.card.serial = v.Code, v.Serial
	}
	return fmt.Sprintf("buy a voucher of %s for region %s", t.card.value, t.home)
}

// awaitDay waits until a node's region has reached a day. An advance does not wait for a region that is cut off, so a
// voucher could otherwise be dated before a late fee.
func (c *client) awaitDay(d day) {
	for deadline := time.Now().Add(patience); c.err == nil; time.Sleep(20 * time.Millisecond) {
		var status struct {
			Now time.Time `json:"region_time"`
		}
		if c.get("/status", &status); instantOf(status.Now) >= d.start() {
			return
		}
		c.same("the region's time stays behind", time.Now().After(deadline), false)
	}
}

// redeemInRegion redeems a bound voucher at a node or through the centre, and then tries it again at the node.
func redeemInRegion(t *turn) string {
	c := t.card
	if c == nil {
		return ""
	}
	node, where := t.world.node(c.region), "at the node"
	atNode := func() bool {
		return t.service != nil && node.try("/v1/vouchers/redeem",
			object{"login": t.service.login, "code": c.code, "reason": "a call"}, nil)
	}
	switch reachable := !t.world.cut || c.region != mainRegion; {
	case t.service != nil && c.region == t.home && (!reachable || t.dice.IntN(3) > 0):
		node.awaitDay(t.today)
		t.same("the node redeems the voucher", atNode(), true)
	case reachable && !t.offline:
		where = "at the centre"
		t.post("/v1/vouchers/redeem", object{"account": t.id, "code": c.code}, nil)
	default:
		return ""
	}
	if c.region == t.home {
		t.same("the node redeems the voucher again", atNode(), false)
	}
	t.same("the node's error", node.err, nil)
	t.card, t.redeemed = nil, append(t.redeemed, redemption{c.value, t.today, c.serial})
	t.bookVouchers()
	return fmt.Sprintf("redeem a bound voucher of %s %s", c.value, where)
}

// borrowing reports whether emergency credit is running. A move would turn it into a debt.
func (t *turn) borrowing() bool {
	return len(t.lent) > 0 && t.world.now.Before(t.lent[len(t.lent)-1].at.AddDate(0, 0, emergencyDays+1))
}

// emergencyCredit changes nothing in the model: a loan is neither money nor a charge.
func emergencyCredit(t *turn) string {
	if !t.offline || t.service == nil || t.service.paused || t.code != "EUR" {
		return ""
	}
	if t.available() <= 0 { // a loan that does not restore the service is refused
		return ""
	}
	sum, left := t.upTo(emergencyLimit), emergencyLimit
	for _, l := range t.lent {
		switch age := t.world.now.Sub(l.at); {
		case age < 29*24*time.Hour:
			left -= l.sum
		case age < 31*24*time.Hour: // the region's time may lag
			return ""
		}
	}
	node := t.world.node(t.home)
	t.world.awaitOutage(node)
	t.same("emergency credit is given", node.try("/v1/emergency-credit",
		object{"login": t.service.login, "amount": sum, "reason": "a call"}, nil), sum <= left)
	t.same("the node's error", node.err, nil)
	if sum > left {
		return fmt.Sprintf("ask for %s of emergency credit in vain", sum)
	}
	t.lent = append(t.lent, lending{t.world.now, sum})
	return fmt.Sprintf("get %s of emergency credit", sum)
}
