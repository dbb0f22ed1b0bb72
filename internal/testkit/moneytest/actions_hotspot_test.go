package moneytest

import (
	"crypto/md5" //nolint:gosec // RADIUS uses it
	"crypto/rand"
	"fmt"
	"net"
	"slices"
	"time"
)

// hotspotCard is a card of the main region. It belongs to no account: a sequence only keeps it there.
type hotspotCard struct {
	batch, position int
	code            string
	price, tax      amount
	lastDay         day
	sold, unpaid    bool
	used, unbooked  bool // a use is unbooked while the region is cut off
}

func (c *hotspotCard) path(rest string) string {
	return fmt.Sprintf("/v1/voucher-batches/%d/%s", c.batch, rest)
}

// printHotspotCards issues three cards, and sells the first two.
func printHotspotCards(t *turn) string {
	if t.world.cut {
		return ""
	}
	var batch struct {
		Number   int
		Vouchers []struct{ Code string }
	}
	price, last := t.upTo(2000*t.coin), t.today+day(t.dice.IntN(150))
	t.post("/v1/voucher-batches", object{"name": t.id, "amount": price, "currency": t.code, "size": 3, "expires": last.String(), "region": mainRegion,
		"hotspot": object{"hours": "0.25", "tax_code": "STD"}}, &batch)
	t.post(fmt.Sprintf("/v1/voucher-batches/%d/issue", batch.Number), object{}, &batch)
	t.post(fmt.Sprintf("/v1/voucher-batches/%d/sales", batch.Number), object{"first": 1, "last": 2}, nil)
	for i, v := range batch.Vouchers {
		c := &hotspotCard{batch: batch.Number, position: i + 1, code: v.Code, price: price, lastDay: last}
		if t.hotspotCards = append(t.hotspotCards, c); i < 2 {
			t.sellCard(c)
		}
	}
	return fmt.Sprintf("print 3 hotspot cards of %s until %s, and sell 2", price, last)
}

func (a *account) sellCard(c *hotspotCard) {
	c.sold, c.tax = true, a.taxIn(c.price, a.taxes.on("STD", a.today))
}

// sellOrReturnHotspotCard records a sale, also after the use, or reverses one, also after the expiry.
func sellOrReturnHotspotCard(t *turn) string {
	c := pick(t, t.hotspotCards, func(c *hotspotCard) bool { return c.unpaid || !c.used && (c.sold || t.today <= c.lastDay) })
	switch {
	case c == nil:
		return ""
	case c.sold && !c.unpaid:
		t.post(c.path("returns"), object{"first": c.position}, nil)
		c.sold, c.tax = false, 0
		return "take back a hotspot card of " + c.price.String()
	case !c.sold:
		t.sellCard(c)
	}
	t.post(c.path("sales"), object{"first": c.position, "method": "bank"}, nil)
	c.unpaid = false
	return "sell a hotspot card of " + c.price.String()
}

// useHotspotCard logs in. The clock of a region that is cut off may lag, so that is only given cards that must work.
func useHotspotCard(t *turn) string {
	valid := func(c *hotspotCard) bool { return !c.used && t.today <= c.lastDay }
	c := pick(t, t.hotspotCards, func(c *hotspotCard) bool { return !t.world.cut || c.sold && valid(c) })
	if c == nil {
		return ""
	}
	accepted, err := t.world.logIn(c.code)
	if t.err = err; !valid(c) {
		t.same("the login with a card that is used or has expired", accepted, false)
		return "try a hotspot card that has ended"
	}
	t.same("the login with a valid card", accepted, true)
	if c.used, c.unbooked = true, t.world.cut; !c.sold {
		t.sellCard(c)
		c.unpaid = true
	}
	return "use a hotspot card of " + c.price.String()
}

// bookHotspotCards books the uses that the main region sends once it is connected.
func (a *account) bookHotspotCards(cut bool) {
	for _, c := range a.hotspotCards {
		c.unbooked = c.unbooked && cut
	}
}

// addHotspotCards adds an account's cards to the balances of the books, debit less credit.
func (a *account) addHotspotCards(want map[string]amount) {
	for _, c := range a.hotspotCards {
		switch {
		case !c.sold:
		case c.used && !c.unbooked:
			want[a.code+" income/hotspot"] -= c.price
		case a.today > c.lastDay:
			want[a.code+" income/hotspot-expired"] -= c.price
		default:
			want[a.code+" liability/hotspot-cards"] -= c.price - c.tax
		}
		if want[a.code+" liability/tax-payable"] -= c.tax; c.unpaid {
			want[a.code+" asset/hotspot-unpaid"] += c.price
		}
	}
}

// logIn sends the main region's node an Access-Request with CHAP (RFC 2865 section 2.2).
func (w *world) logIn(code string) (accepted bool, err error) {
	conn, err := (&net.Dialer{LocalAddr: &net.UDPAddr{IP: net.ParseIP(w.host)}}).DialContext(w.t.Context(), "udp", net.JoinHostPort(w.host, "1812"))
	if err != nil {
		return false, err
	}
	defer func() { _ = conn.Close() }()
	challenge := []byte(rand.Text()[:16])
	response := md5.Sum(slices.Concat([]byte{7}, []byte(code), challenge)) //nolint:gosec // RADIUS uses it
	packet := slices.Concat([]byte{1, 1, 0, 0}, challenge, []byte{1, byte(2 + len(code))}, []byte(code), []byte{3, 19, 7}, response[:])
	packet[3] = byte(len(packet))
	reply := make([]byte, 4096)
	for range 60 {
		if _, err = conn.Write(packet); err == nil {
			err = conn.SetReadDeadline(time.Now().Add(2 * time.Second))
		}
		if err != nil {
			return false, err
		}
		if _, err = conn.Read(reply); err == nil {
			break
		}
	}
	return reply[0] == 2, err
}
