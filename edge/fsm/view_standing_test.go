package fsm

import (
	"fmt"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func quotedPlan(id string, price money.Amount, due tariff.Due, proration tariff.Proration) *tariff.Offering {
	o := flat()
	o.ID = id
	o.Recurring = []tariff.Recurring{{
		Name: "fee", Price: price * money.Micro, Every: tariff.Period{Unit: tariff.Month, Count: 1}, Anchor: tariff.Calendar,
		Due: due, Proration: proration, Cancel: tariff.PartCredit,
	}}
	return o
}

// executesAsQuoted places an order and compares the account before and after with the order's quote.
func (r *region) executesAsQuoted(action feed.Action, offering string) contract.Quote {
	r.t.Helper()
	hash := r.s.Hash()
	q, ok := r.s.Quote(feed.QuoteRequest{Subscription: "sub", Action: action, Offering: offering})
	r.want("quoted", ok, true)
	r.want("the state after quoting", r.s.Hash(), hash)
	r.want("money before", q.Money, r.available())
	owed := r.sum(journal.KindOwed)
	id := fmt.Sprint("order-", r.number)
	r.feed(feed.KindOrder, id, &feed.Order{ID: id, Subscription: "sub", Action: action, Offering: offering})
	r.want("money after", r.available(), q.Left)
	r.want("debt", r.sum(journal.KindOwed)-owed, q.Owed)
	if action != feed.ActionTerminate {
		r.want("unpaid", r.s.subscriptions.get("sub").Lapsed, q.Short > 0)
	}
	return q
}

func TestQuoteEqualsWhatTheOrderCharges(t *testing.T) {
	plans := func() []*tariff.Offering {
		promoted := quotedPlan("promoted", 90, tariff.Advance, tariff.ActualDays)
		promoted.OneTime = []tariff.OneTime{{Name: "setup", Price: 7 * money.Micro}}
		promoted.Promotions = []tariff.Promotion{{ID: "half", Name: "Half", Kind: tariff.Discount, Percent: tariff.Hundred / 2}}
		return []*tariff.Offering{
			quotedPlan("prorated", 30, tariff.Advance, tariff.ActualDays), quotedPlan("whole", 20, tariff.Advance, ""),
			quotedPlan("arrears", 60, tariff.Arrears, tariff.ActualDays), promoted, flat(), perGigabyte(),
		}
	}
	short := 0
	for _, granted := range []money.Amount{0, 31 * money.Micro, 500 * money.Micro} {
		for i, from := range plans() {
			for _, to := range plans() {
				t.Run(fmt.Sprintf("%s/%s/%s", granted, from.ID, to.ID), func(t *testing.T) {
					list := plans()
					list[0], list[i] = list[i], list[0]
					r := newRegion(t, granted, list...)
					r.tick(3 * 86400)
					if q := r.executesAsQuoted(feed.ActionChange, to.ID); q.Short > 0 {
						short++
						r.grant(granted+q.Short-1, 0, 0)
						r.want("blocked just below the quoted sum", r.standingNow().Blocked, feed.BlockedUnpaid)
						r.want("still to pay", r.standingNow().Resume.Short, money.Amount(1))
						r.grant(granted+q.Short, 0, 0)
						r.want("blocked after paying it", r.standingNow().Blocked, "")
					}
					r.tick(86400)
					r.executesAsQuoted(feed.ActionTerminate, "")
				})
			}
		}
	}
	if short == 0 {
		t.Error("no case lacked money")
	}
}

func (r *region) standingNow() *feed.Standing {
	live, _ := r.s.Live("sub")
	return live.Standing
}

func TestQuoteOfLiftingABar(t *testing.T) {
	r := newRegion(t, 15*money.Micro, flat())
	r.feed(feed.KindOrder, "bar", &feed.Order{ID: "bar", Subscription: "sub", Action: feed.ActionBar})
	r.want("blocked", r.standingNow().Blocked, feed.BlockedBarred)
	r.tick(40 * 86400)
	r.want("missing", r.executesAsQuoted(feed.ActionUnbar, "").Short, money.Amount(5*money.Micro))
}

func TestStandingAgreesWithTheLogin(t *testing.T) {
	included := perGigabyte()
	included.Allowances = []tariff.Allowance{{Name: "data", Unit: tariff.Bytes, Amount: 1_000_000_000}}
	blocking := perGigabyte()
	blocking.Allowances = []tariff.Allowance{{Name: "data", Unit: tariff.Bytes, Amount: 1_000_000_000, Blocking: true}}
	for name, c := range map[string]struct {
		offering *tariff.Offering
		granted  money.Amount
		used     uint64
		want     string
	}{
		"money":              {perGigabyte(), money.Micro, 0, ""},
		"no money":           {perGigabyte(), 0, 0, feed.BlockedNoMoney},
		"allowance only":     {included, 0, 0, ""},
		"allowance and none": {included, 0, 1_000_000_000, feed.BlockedNoMoney},
		"blocking allowance": {blocking, money.Micro, 1_000_000_000, feed.BlockedAllowance},
		"unpaid":             {flat(), money.Micro, 0, feed.BlockedUnpaid},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRegion(t, c.granted, c.offering)
			if start := r.now; c.used > 0 {
				r.tick(60)
				r.acct(command.Stop, "first", start, 60, c.used)
			}
			hash := r.s.Hash()
			r.want("blocked", r.standingNow().Blocked, c.want)
			r.want("the state after the view", r.s.Hash(), hash)
			r.want("accepted", r.login("second").Code == command.OK, c.want == "")
		})
	}
}
