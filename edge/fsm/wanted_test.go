package fsm

import (
	"fmt"
	"testing"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Of 2 EUR the region has 1. A quota is 100 MB, 0.50 EUR; the hold is made anew when less
// than half of it is left. The next quota is asked for while there is money to go on with,
// so the session is never disconnected.
func TestAPartlyLeasedBucketGoesOn(t *testing.T) {
	r := newRegion(t, 1*eur, perGigabyte())
	r.login("s1")
	r.want("0.50 held, 0.50 free", len(r.wanted()), 0)
	r.acct(command.Start, "s1", t0, 0, 0)
	for i, c := range []struct {
		mb     uint64
		wanted int64 // 0: the lease is enough
	}{
		{60, 1_500_000},  // 0.30 used, 0.50 held: 0.20 free of 1.00
		{130, 2_000_000}, // 0.65 used, 0.50 held: 0.35 free of 1.50
		{200, 0},         // 1.00 used, 0.50 held: 0.50 free of 2.00
		{270, 2_500_000}, // 1.35 used, 0.50 held: 0.15 free of 2.00
	} {
		r.acct(command.Interim, "s1", t0, int64(i+1)*60, c.mb*1_000_000)
		total := int64(0)
		if w := r.wanted(); len(w) > 0 {
			total = w[0].Total
		}
		r.want(fmt.Sprint("wanted at ", c.mb, " MB"), total, c.wanted)
		r.want("there is something left", r.s.Count().LeasesWanting, 0)
		if c.wanted != 0 {
			r.grant(min(2*eur, money.Amount(c.wanted)), 0, 0)
		}
	}
	for _, e := range r.s.Effects(10) {
		r.want("only limits are told", e.Kind, EffectLimit)
	}
	r.acct(command.Interim, "s1", t0, 300, 400_000_000)
	r.want("2.00 are used, nothing is left", r.s.Count().LeasesWanting, 1)
}

// What a fee lacks, or what is sold, is asked for: the payment that follows passes those of
// others who have enough.
func TestWhatCannotBePaidIsAskedFor(t *testing.T) {
	r := newRegion(t, 400_000, messages())
	r.want("of a fee of 1.00", r.login("s1").Reason, command.ReasonUnpaid)
	r.want("0.60 are asked for", fmt.Sprint(r.wanted()), "[{a/cash 1000000}]")
	r.grant(5*eur, 0, 0)
	r.want("with 5.00 it is paid", r.login("s1").Reason, command.ReasonNone)
	r.want("and nothing asked for", len(r.wanted()), 0)
	r.want("a ticket of 13.00", r.sell("e1", "tickets", 1, "").Reason, command.ReasonNoBalance)
	r.want("more is asked for", r.wanted()[0].Total, 5_000_001)
}

// What promotions pay of a quota is not asked for. By hand: a quota is 0.50, and half of it with
// 50 % off. An amount that is taken off once, 0.40, lessens what a login needs, and not what its
// session needs when it has had it.
func TestPromotionsAreNotAskedFor(t *testing.T) {
	for _, c := range []struct {
		name        string
		p           tariff.Promotion
		login, next int64 // wanted beyond what was granted
	}{
		{"half", tariff.Promotion{Percent: 500_000, Most: 100 * eur}, 250_000, 250_000},
		{"an amount once", tariff.Promotion{Amount: 400_000}, 100_000, 500_000},
	} {
		o := perGigabyte()
		c.p.ID, c.p.Name, c.p.Kind = "off", "Off", tariff.Discount
		o.Promotions, o.Profile.SessionLimit = []tariff.Promotion{c.p}, 2
		if err := o.Publishable(); err != nil {
			t.Fatal(err)
		}
		r := newRegion(t, 0, o)
		r.login("without money")
		r.want(c.name+": it asks for", r.wanted()[0].Total, c.login)
		r.grant(money.Amount(c.login), 0, 0)
		r.want(c.name+": with that", r.login("s").LimitUnits, o.Reservation.Quota)
		r.acct(command.Start, "s", t0, 0, 0)
		r.acct(command.Interim, "s", t0, 60, 100_000_000)
		r.want(c.name+": its session asks for", r.wanted()[0].Total, c.login+c.next)
	}
}

// Who tells the centre reads each rise once, also when the list was packed meanwhile; a
// total that was granted is not told.
func TestAsksAreReadInOrder(t *testing.T) {
	s := New()
	ask := func(id string, total int64) {
		b := s.buckets.get(id)
		if b == nil {
			b = &balance.Bucket{ID: id}
			s.buckets.put(b)
		}
		b.Wanted = total
		s.asked(b)
	}
	ask("a", 1)
	ask("b", 1)
	out, at := s.Wanted(0, 1)
	if fmt.Sprint(out) != "[{a 1}]" {
		t.Fatalf("first %v", out)
	}
	s.buckets.get("b").G = 1
	ask("c", 1)
	if out, at = s.Wanted(at, 10); fmt.Sprint(out) != "[{c 1}]" {
		t.Fatalf("then %v", out)
	}
	if out, at = s.Wanted(at, 10); len(out) != 0 {
		t.Fatalf("once more %v", out)
	}
	for n := range int64(3000) {
		ask("d", n+1)
	}
	if len(s.asks.list) > 2000 {
		t.Errorf("%d places for three buckets", len(s.asks.list))
	}
	told := map[string]int64{}
	for more := true; more; {
		out, at = s.Wanted(at, 100)
		for _, w := range out {
			told[w.Bucket] = w.Total
		}
		more = len(out) > 0
	}
	if told["d"] != 3000 || told["b"] != 0 {
		t.Errorf("told %v", told)
	}
}
