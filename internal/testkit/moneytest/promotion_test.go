package moneytest

import (
	"fmt"
	"maps"
	"slices"
)

// promotion takes a percentage off the first fees of every plan, for customers who give its code.
type promotion struct {
	code             string
	percent, periods int
	extra            bool // a first part of a period comes on top of the periods
	setUp            bool // it reduces the one-time charge too
	onlyNew          bool
	months, steps    int // of its minimum term
}

// offerExitFee is in coins.
const offerExitFee = 7001

func promotions() []*promotion {
	return []*promotion{
		{code: "HALF", percent: 50, periods: 3, extra: true, months: 9, steps: 9},
		{code: "THIRD", percent: 33, periods: 2, setUp: true, months: 3},
		{code: "WELCOME", percent: 75, periods: 1, extra: true, onlyNew: true},
	}
}

// promotable leaves out a plan with later versions, which would hold a promotion back, or with a discount of its own.
func (p *plan) promotable() bool { return len(p.versions) == 1 && p.discount == nil }

func (w *world) launchPromotions(money currency) {
	var plans []string
	for _, p := range slices.Concat(w.plans[money.code], w.bundles[money.code]) {
		if p.promotable() {
			plans = append(plans, p.id())
		}
	}
	for _, x := range promotions() {
		request := object{"name": x.code, "code": x.code, "plans": plans, "percent": fmt.Sprint(x.percent),
			"periods":     x.periods,
			"part_period": map[bool]string{true: "extra", false: "counts"}[x.extra], "applies": map[bool]string{true: "both", false: "fees"}[x.setUp],
			"to": map[bool]string{true: "new-customers", false: "anyone"}[x.onlyNew]}
		if x.months > 0 {
			request["term_months"], request["exit_fee"], request["declining"] = x.months, offerExitFee*money.coin, x.steps > 0
		}
		w.post("/v1/promotions", request)
	}
}

func (s *service) less(price amount) amount {
	return price - s.plan.currency.share(price, int64(s.deal.percent), 100, true)
}

// promotedFee names a promotion and a fee. The plans' own discounts are one promotion, whose code is empty.
type promotedFee struct{ code, fee string }

// inherit lets promotions end for a fee when they end for the last of some other fees.
func (s *service) inherit(fee string, from func(name string) bool) {
	for other, until := range maps.Clone(s.promoted) {
		if key := (promotedFee{other.code, fee}); from(other.fee) {
			s.promoted[key] = max(s.promoted[key], until)
		}
	}
}

// discounted returns the price of a fee's next days after its discount. A promotion counts the calendar's periods from
// the first fee that it reduces.
func (s *service) discounted(f *runningFee, price amount) amount {
	if s.deal == nil || price == 0 {
		return price
	}
	key := promotedFee{s.deal.code, f.name}
	if s.promoted[key] == 0 {
		first, _ := f.period(f.next)
		s.promoted[key] = first
		for range s.deal.periods + count(s.deal.extra && f.dayStart(f.next) != first) {
			_, s.promoted[key] = f.period(s.promoted[key])
		}
		if f.shares {
			s.promoted[key] = first.plusMonths(s.deal.periods)
		}
	}
	if f.next >= s.promoted[key] {
		return price
	}
	if f.shares {
		return price - f.ofDay(f.price-s.less(f.price), f.next)
	}
	return s.less(price)
}

func (s *service) promotedSetUp() amount {
	if s.deal == nil || !s.deal.setUp {
		return s.plan.setUp
	}
	return s.less(s.plan.setUp)
}

// redeemCode connects a service, or changes its plan, with a promo code. A service gets each promotion once.
func redeemCode(t *turn) string {
	s := t.service
	if t.offline || s != nil && !t.changeable() {
		return ""
	}
	x := pick(t, promotions(), func(x *promotion) bool { return !x.onlyNew || s == nil })
	p := pick(t, slices.Concat(t.plans(), t.world.bundles[t.code]), func(p *plan) bool {
		return p.promotable() && (s == nil || s.canTake(p))
	})
	var request object
	path, refused := "/v1/subscriptions", x.onlyNew && t.sales > 0
	if s == nil {
		request = t.saleOf(p)
	} else {
		path, refused = "/v1/service-changes", slices.Contains(s.codes, x.code)
		request = t.atOnce(object{"process": "plan_change", "offering": p.id()})
	}
	if request["promo_code"] = x.code; refused {
		t.same("the code is accepted", t.try(path, request, nil), false)
		return "try the code " + x.code + " in vain"
	}
	if t.post(path, request, nil); s == nil {
		t.service = t.sell(p, x)
	} else {
		s.change(p, x)
	}
	if x.months > 0 {
		bound := term{fee: offerExitFee * t.coin, signed: t.today, lastDay: t.today.plusMonths(x.months) - 1, steps: x.steps}
		t.service.terms = append(t.service.terms, bound)
	}
	t.service.codes = append(t.service.codes, x.code)
	return fmt.Sprintf("take %s with the code %s", p.name, x.code)
}
