package fsm

import (
	"fmt"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// Who has no money left reaches what the NAS calls "pay", at the speed of before, and
// everything again after a payment; a login is told the same.
func TestAGardenIsPutInForceAndLeft(t *testing.T) {
	o := perGigabyte()
	o.Usage[0].Rates[0].Price = tariff.Price{Amount: 0, Per: 1}
	o.Profile.Garden = "open"
	o.Profiles = []tariff.NamedProfile{{Name: "unpaid", Profile: tariff.Profile{UpBps: 8_000_000, DownBps: 8_000_000, Garden: "pay"}}}
	o.Switches = []tariff.Switch{{When: []tariff.Condition{{Kind: tariff.BalanceZero}}, Profile: "unpaid"}}
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 0, o)
	told := func() string {
		var out []string
		for _, e := range r.s.Effects(10) {
			out = append(out, fmt.Sprint(e.Profile, " ", e.Garden, " ", e.UpBps))
			r.ok(&command.EffectsDone{Done: []command.EffectResult{{ID: e.ID, Outcome: command.EffectDone}}})
		}
		return strings.Join(out, ", ")
	}
	r.want("at login", r.s.FindLogin("u", "nas", "").Profile.Garden, "pay")
	r.acct(command.Start, "s", t0, 0, 0)
	r.acct(command.Interim, "s", t0, 60, 100)
	r.want("without money", told(), "unpaid pay 8000000")
	r.reloaded()
	r.grant(eur, 0, 0)
	r.acct(command.Interim, "s", t0, 120, 200)
	r.reloaded()
	r.want("with money", told(), " open 8000000")
}

// By hand: 1 GB each month for 40 days from 15 January, 08:00: until 24 February, 08:00.
func TestAnAllowanceOfEachMonthForSomeDays(t *testing.T) {
	o := perGigabyte()
	o.Allowances = []tariff.Allowance{{Name: "data", Unit: tariff.Bytes, Amount: 1_000_000_000, Priority: -1, Every: &tariff.Period{Unit: tariff.Month, Count: 1}, Anchor: tariff.Calendar, ValidFor: &tariff.Period{Unit: tariff.Day, Count: 40}}}
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 0, o)
	r.want("at first", r.paid(), "given 1000000000")
	r.reach(february + 100)
	r.reloaded()
	r.want("in February", r.paid(), "given 1000000000, expired 1000000000, given 1000000000")
	const end = t0 + 40*86400
	r.want("ends", r.s.allowanceBucket(r.s.subscriptions.get("sub"), &o.Allowances[0]).Expires, end)
	r.reach(march + 10)
	r.reach(march + 40*86400)
	r.want("afterwards", r.paid(), "given 1000000000, expired 1000000000, given 1000000000, expired 1000000000")
	lapsed := int64(0)
	for _, e := range r.entries {
		if e.Kind == journal.KindExpired {
			lapsed = e.At / 1_000_000
		}
	}
	r.want("lapsed in February", lapsed >= end && lapsed < march, true)
}

// An invoice that is unpaid for 14 days leads to a garden, at the second; that it is paid
// leads out. A second subscription's row says the same of the account.
func TestAnOverdueInvoiceSwitches(t *testing.T) {
	o := perGigabyte()
	o.Usage[0].Rates[0].Price = tariff.Price{Amount: 0, Per: 1}
	o.Profiles = []tariff.NamedProfile{{Name: "late", Profile: tariff.Profile{UpBps: 1_000_000, DownBps: 1_000_000}}}
	o.Switches = []tariff.Switch{{When: []tariff.Condition{{Kind: tariff.Overdue, Days: 14}}, Profile: "late"}}
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 0, o)
	row := &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: o.ID, OverdueSince: t0 - 14*86400 + 100}
	r.feed(feed.KindSubscription, "sub", row)
	r.acct(command.Start, "s", t0, 0, 0)
	r.tick(98) // the second is that of the founding
	r.acct(command.Interim, "s", t0, 98, 100)
	r.want("a second before", r.told(command.EffectDone), "")
	r.tick(1)
	r.reloaded()
	r.acct(command.Interim, "s", t0, 99, 200)
	r.want("after 14 days", r.told(command.EffectDone), `"late" 1000000`)
	row.OverdueSince = 0
	r.feed(feed.KindSubscription, "sub", row)
	r.acct(command.Interim, "s", t0, 200, 300)
	r.reloaded()
	r.want("paid", r.told(command.EffectDone), `"" 8000000`)
}
