package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// A fixed address is that of the one session of the main service, until a row takes it away;
// where an offering has room for several sessions none has it.
func TestTheFixedAddress(t *testing.T) {
	o := package2()
	two := flat() // two sessions at once
	r := newRegion(t, 100*eur, o, two)
	r.places()
	row := feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "package", Address: "192.0.2.17"}
	r.feed(feed.KindSubscription, "sub", &row)
	r.reloaded()
	r.want("internet", r.s.FindLogin("u", "nas", "").Address, "192.0.2.17")
	r.want("a call", r.s.FindLogin("u", "gateway", "+49").Address, "")
	r.want("change", r.answer(feed.Order{Action: feed.ActionChange, Offering: "flat"}), "executed")
	r.want("of two sessions", r.s.FindLogin("u", "nas", "").Address, "")
	r.tick(1)
	r.want("change back", r.answer(feed.Order{Action: feed.ActionChange, Offering: "package"}), "executed")
	r.want("again one", r.s.FindLogin("u", "nas", "").Address, "192.0.2.17")
	row.Address = ""
	r.feed(feed.KindSubscription, "sub", &row)
	r.want("taken away", r.s.FindLogin("u", "nas", "").Address, "")
}

// Who was a customer before has the discount of those years, in a region's next epoch too: of
// 10.00 a day 20 % after 60 months.
func TestTenureFromBeforeTheActivation(t *testing.T) {
	o := flat()
	o.Recurring = tariff.EachDays(10*eur, 1)
	o.Promotions = []tariff.Promotion{{ID: "years", Name: "Years", Kind: tariff.Loyalty, Applies: []string{"recurring"}, Tenure: []tariff.TenureTier{{Months: 60, Percent: tariff.Hundred / 5}}}}
	for since, want := range map[int64]int64{0: 10_000_000, t0 - 1700*86400: 10_000_000, t0 - 1900*86400: 8_000_000} {
		r := newRegion(t, 0, o)
		r.feed(feed.KindLease, "b/cash", &feed.Lease{Bucket: "b/cash", Account: "b", Unit: "EUR", Epoch: 1, Granted: int64(100 * eur)})
		r.feed(feed.KindSubscription, "old", &feed.Subscription{ID: "old", Account: "b", Login: "old", Offering: "flat", Since: since})
		r.want("the first day", r.sum(journal.KindRecurring), want)
		r.anew(&feed.Service{Subscription: feed.Subscription{Since: since}, Offering: "flat", Charged: feed.Fees{{Component: "recurring", First: r.now, Last: r.now, Until: r.now + 86400, Paid: 8 * eur}}}, o)
		r.entries = nil
		r.tick(86400 + 1)
		r.want("the first of the next epoch", r.sum(journal.KindRecurring), want)
	}
}

// An offering that was sold before it begins is paid for and served from then on. Tenure that
// counts from before outlives a snapshot in between: replicas that had loaded one charged other
// fees than those that ran on.
func TestSoldBeforeItBegins(t *testing.T) {
	o := flat()
	o.ValidFrom = t0 + 2*86400
	o.Promotions = []tariff.Promotion{{ID: "years", Name: "Years", Kind: tariff.Loyalty, Applies: []string{"recurring"}, Tenure: []tariff.TenureTier{{Months: 60, Percent: tariff.Hundred / 5}}}}
	r := newRegion(t, 0, o)
	r.feed(feed.KindLease, "b/cash", &feed.Lease{Bucket: "b/cash", Account: "b", Unit: "EUR", Epoch: 1, Granted: int64(100 * eur)})
	r.feed(feed.KindSubscription, "old", &feed.Subscription{ID: "old", Account: "b", Login: "old", Offering: "flat", Since: t0 - 1900*86400})
	r.tick(86400)
	r.want("before it begins", r.sum(journal.KindRecurring), 0)
	if res := r.apply(&command.Reserve{NAS: "nas", Key: "k", Login: "old"}); res.Reason != command.ReasonNoOffering {
		t.Errorf("a login before it begins: %+v", res)
	}
	r.reloaded()
	r.tick(86400)
	r.want("the first fee", r.sum(journal.KindRecurring), 8*eur)
	if res := r.apply(&command.Reserve{NAS: "nas", Key: "k", Login: "old"}); res.Code != command.OK {
		t.Errorf("a login once it has begun: %+v", res)
	}
}
