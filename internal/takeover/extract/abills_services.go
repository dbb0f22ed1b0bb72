package extract

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// This file follows ABillS's Auth2.pm for access, and Internet/Periodic.pm for the dates of fees.

// Statuses of an internet service.
const (
	abillsEnabled      = 0
	abillsNotActive    = 2 // the first login enables it
	abillsHeldUp       = 3
	abillsSmallDeposit = 5
)

type abillsPlan struct {
	pack.Plan
	credit, dayFee, threshold               money.Amount
	pairs                                   []*pair
	daily, postpaid, discountable, fixedDay bool
	term                                    bool // its activation fee pays for its whole age
	pairSpeed                               bool // rad_pairs set the speed, whatever the subscriber's own
}

// abillsService is a row of internet_main.
type abillsService struct {
	pack.Subscription
	user      *abillsUser
	plan      *abillsPlan
	status    int64
	activated time.Time
	fee       money.Amount // after today's discount, and not rounded
	answer    pack.Access
}

// readTraffic returns the speeds and traffic prices of each plan, from its first interval and traffic class.
func (a *abills) readTraffic() map[string]pack.Plan {
	plans, traffic := a.names("intervals", "id", "tp_id"), map[string]pack.Plan{}
	for r := range a.optional("trafic_tarifs", "id interval_id | in_speed out_speed prepaid in_price out_price") {
		id := plans[r.raw("interval_id")]
		at := pack.Origin{Source: "tarif_plans:" + id}
		p := pack.Plan{DownKbps: r.number("in_speed"), UpKbps: r.number("out_speed"), IncludedMB: r.number("prepaid"), PricePerMB: r.amount("in_price")}
		if a.SwapSpeeds {
			p.DownKbps, p.UpKbps = p.UpKbps, p.DownKbps
		}
		if out := r.amount("out_price"); out != p.PricePerMB {
			a.changed(at, "", "traffic costs %v in and %v out, and the package has the first for both", p.PricePerMB, out)
		}
		if first, has := traffic[id]; !has {
			traffic[id] = p
		} else if first != p {
			a.changed(at, "", "the speeds and prices of interval %s, traffic class %s are not carried over", r.raw("interval_id"), r.key())
		}
	}
	return traffic
}

var pairSeparator = regexp.MustCompile(`,\s+|\s*\n\s*`)

// radPairs reads a list such as `A=1, B+="2"`. A filter is such a list after RAD:, and otherwise a Filter-Id.
func radPairs(at pack.Origin, account, list, filter string) (pairs []*pair) {
	if filter != "" && !strings.Contains(filter, "RAD:") {
		filter = "Filter-Id=" + filter
	}
	for _, item := range pairSeparator.Split(strings.ReplaceAll(filter+"\n"+list, "RAD:", ""), -1) {
		name, value, _ := strings.Cut(item, "=")
		if name = strings.Trim(name, " +:,"); name != "" {
			pairs = append(pairs, &pair{Origin: at, account: account, name: name, key: strings.ToLower(name), value: strings.Trim(value, " \t\r\",")})
		}
	}
	return pairs
}

// abillsLimits are the columns of a plan that decide about access or money, and that a package cannot express.
const abillsLimits = "day_time_limit week_time_limit month_time_limit total_time_limit day_traf_limit week_traf_limit month_traf_limit total_traf_limit " +
	"neg_deposit_filter_id min_use next_tp_id active_day_fee active_month_fee ext_bill_account"

func (a *abills) readPlans() {
	traffic := a.readTraffic()
	for r := range a.rows("tarif_plans",
		"tp_id id name month_fee | module day_fee abon_distribution payment_type reduction_fee credit credit_tresshold logins "+
			"fixed_fees_day activate_price age rad_pairs filter_id "+abillsLimits) {
		if module := r.raw("module"); module != "" && module != "Internet" && module != "Dv" {
			a.otherPlans[r.key()] = true
			r.reject("plan %q is of the module %s, which is not read", r.text("name"), module)
		}
		p := &abillsPlan{Plan: traffic[r.key()], credit: r.amount("credit"), dayFee: r.amount("day_fee"),
			threshold: r.amount("credit_tresshold"),
			daily:     r.set("abon_distribution"), postpaid: r.set("payment_type"), discountable: r.set("reduction_fee"), fixedDay: r.set("fixed_fees_day")}
		p.Origin, p.ID, p.Name, p.Price, p.Period = r.origin(), r.key(), r.text("name"), r.amount("month_fee"), "1 month"
		age, activation := r.number("age"), r.amount("activate_price")
		if !r.ok("", 0) {
			continue
		}
		switch {
		case p.dayFee != 0 && p.Price == 0:
			p.Price, p.Period, p.daily = p.dayFee, "1 day", true
		case p.dayFee != 0:
			p.Price += 30 * p.dayFee
			a.changed(p.Origin, "", "30 daily fees were added to the monthly fee")
		case p.Price == 0 && age > 0 && activation > 0:
			p.Price, p.Period, p.term, p.daily, p.discountable, a.termPrices[activation] = activation, period(age, "day"), true, false, false, true
			if age == 365 || age == 366 {
				p.Period = "1 year"
			}
		case p.daily:
			a.changed(p.Origin, "", "the monthly fee was charged day by day: map the plan to an offering that does so")
		}
		p.Sessions = cmp.Or(r.number("logins"), pack.NoSessionLimit)
		p.pairs = radPairs(p.Origin, "", r.text("rad_pairs"), r.text("filter_id"))
		switch s := a.speedOf(p.pairs); {
		case s.down+s.up > 0:
			p.DownKbps, p.UpKbps, p.pairSpeed = s.down, s.up, true
		case s.unknown && p.DownKbps+p.UpKbps == 0:
			p.SpeedUnknown = true
		}
		if p.threshold != 0 {
			a.changed(p.Origin, "", "the balance threshold of %v is not carried over", p.threshold)
		}
		for column := range strings.FieldsSeq(abillsLimits) {
			if strings.Trim(r.raw(column), "0.") != "" {
				a.changed(p.Origin, "", "the plan's %s is not carried over", column)
			}
		}
		if write(a.extraction, p.Plan); a.old {
			a.plans[r.raw("id")] = p // dv_main names the number that is shown
		} else {
			a.plans[p.ID] = p
		}
	}
}

func (a *abills) readServices() {
	table, key := "internet_main", "id uid"
	if a.old {
		table, key = "dv_main", "uid"
	}
	services := map[string][]*abillsService{} // by account
	for r := range a.rows(table, key+" tp_id | login password disable ip netmask cid speed logins personal_tp activate expire filter_id") {
		v := a.readService(r)
		account := a.accounts[v.Account]
		if account == nil {
			a.leaveOut(v.Origin, "", 0, "user %s is missing or has no balance", r.raw("uid"))
			a.answer(pack.Access{Origin: v.Origin, Login: v.Login, Reason: "the user has no balance"})
			continue
		}
		if !r.ok(account.ID, 0) {
			continue
		}
		if mask := r.address("netmask"); v.Address != "" && mask != "" && mask != "255.255.255.255" {
			a.changed(v.Origin, v.Account, maskDropped, mask)
		}
		if !v.user.deleted {
			account.CreditLimit = cmp.Or(account.CreditLimit, v.plan.credit)
			account.Postpaid = account.Postpaid || v.plan.postpaid
			account.Unlimited = account.Postpaid && account.CreditLimit == 0
		}
		v.user.sessionLogin, services[v.Account] = cmp.Or(v.user.sessionLogin, v.Login), append(services[v.Account], v)
		v.user.services++
	}
	for _, account := range a.order {
		a.writeServices(account, services[account.ID])
	}
}

const maskDropped = "the fixed address is carried over without its mask %s"

func (a *abills) readService(r *row) *abillsService {
	u, p := a.user(r), cmp.Or(a.plans[r.raw("tp_id")], &abillsPlan{Plan: pack.Plan{ID: "missing:" + r.raw("tp_id")}})
	v := &abillsService{user: u, plan: p, status: r.number("disable"), activated: r.time("activate")}
	v.Subscription = pack.Subscription{Origin: r.origin(), ID: r.key(), Account: u.account, Plan: p.ID, Login: cmp.Or(r.login("login"), u.login),
		Password: cmp.Or(a.secret(r, "password"), u.password), Since: u.since, Address: r.address("ip"),
		Sessions: cmp.Or(r.number("logins"), p.Sessions)}
	if !strings.EqualFold(r.raw("cid"), "any") {
		v.MAC = strings.Trim(r.text("cid"), ";")
	}
	own := radPairs(v.Origin, v.Account, "", r.text("filter_id"))
	ofPlan := slices.DeleteFunc(slices.Clone(p.pairs), func(q *pair) bool { return first(own, q.key) != nil })
	v.Reply = replyOf(append(ofPlan, own...))
	a.vote("", v.Reply)
	if s := a.speedOf(own); s.down+s.up > 0 {
		v.DownKbps, v.UpKbps = s.down, s.up
	} else if !p.pairSpeed {
		v.DownKbps, v.UpKbps = r.number("speed"), r.number("speed")
	}
	if u.activated.After(a.At) {
		v.StartsAt = u.activated
	} else if a.old {
		v.activated = cmp.Or(v.activated, u.activated)
	}
	if v.EndsAt = r.time("expire"); v.EndsAt.IsZero() || !u.expires.IsZero() && u.expires.Before(v.EndsAt) {
		v.EndsAt = u.expires
	}
	a.setPrice(v, r.amount("personal_tp"))
	a.setNextPlan(v)
	return v
}

// writeServices writes an account's services. Of those that share a login, one without a MAC address comes first.
func (a *abills) writeServices(account *pack.Account, services []*abillsService) {
	slices.SortStableFunc(services, func(v, w *abillsService) int { return min(len(v.MAC), 1) - min(len(w.MAC), 1) })
	var renewals []renewal
	for _, v := range services {
		v.Status, v.answer.Reason = a.judge(v, account)
		v.answer.DownKbps, v.answer.UpKbps = cmp.Or(v.DownKbps, v.plan.DownKbps), cmp.Or(v.UpKbps, v.plan.UpKbps)
		v.answer.SpeedUnknown, v.answer.EndsAt, v.PaidUntil = v.plan.SpeedUnknown, v.EndsAt, a.paidUntil(v)
		switch {
		case v.plan.term && v.PaidUntil.After(a.At):
			if v.answer.EndsAt = v.PaidUntil; !v.EndsAt.Equal(v.user.expires) {
				v.EndsAt = v.user.expires // the next term is a renewal like any other
			}
		case v.answer.Reason == termOver:
			v.EndsAt = v.user.expires
		case v.answer.Reason == "" && !v.plan.postpaid:
			next := v.PaidUntil
			if v.FreeUntil.After(next) {
				next = v.FreeUntil
			}
			fee := renewal{next: next, period: v.plan.Period, price: v.fee, ends: &v.answer.EndsAt,
				fullPrice: *cmp.Or(v.Price, &v.plan.Price), fullFrom: v.DiscountUntil}
			a.priceNextPlan(v, &fee)
			if v.plan.daily && fee.period != "1 day" { // the month's fee is taken day by day
				fee.period, fee.price = "1 day", a.times(fee.price, 12, 365)
				fee.fullPrice = a.times(fee.fullPrice, 12, 365)
			}
			renewals = append(renewals, fee)
		}
	}
	funds := account.Balance
	if account.CreditUntil.IsZero() {
		funds += account.CreditLimit
	}
	a.runOut(funds, renewals...)
	for _, v := range services {
		if slices.ContainsFunc(services, func(w *abillsService) bool {
			return w.Login == v.Login &&
				w.answer.Reason == ""
		}) &&
			v.Status == "blocked" && v.MAC == "" {
			v.Status = "closed" // or it would take the login from the service that runs
			a.changed(v.Origin, v.Account, "the stopped service is closed, since its login has another that runs")
		}
		a.subscription(v.Subscription, v.answer)
	}
}

const termOver = "the paid term is over"

// judge returns a service's status, and why ABillS refuses its login.
func (a *abills) judge(v *abillsService, account *pack.Account) (status, refusal string) {
	u, expired := v.user, !v.EndsAt.IsZero() && !v.EndsAt.After(a.At)
	if !slices.Contains([]int64{0, 1, 2, 3, 4, 5, 6, 7, 10}, v.status) {
		a.changed(v.Origin, v.Account, "the status %d is unknown, and was read as blocked", v.status)
	}
	switch {
	case u.deleted:
		return "closed", "the user is deleted"
	case u.disabled:
		return "blocked", "the user is disabled"
	case expired && v.plan.term && !v.plan.postpaid && v.status == abillsEnabled && !v.EndsAt.Equal(u.expires):
		return "suspended", termOver
	case expired:
		return "blocked", "the service has expired"
	case v.status == abillsHeldUp:
		return "paused", "the service is held up"
	case v.status == abillsSmallDeposit:
		return "suspended", "the deposit was too small for the fee"
	case v.status != abillsEnabled && v.status != abillsNotActive:
		return "blocked", fmt.Sprint("the service has the status ", v.status)
	case v.plan.Source == "":
		return "blocked", "the service has no plan"
	case !v.StartsAt.IsZero():
		return "active", "the activation date is ahead"
	case !v.plan.postpaid && account.Balance+account.CreditLimit-v.plan.threshold <= 0:
		return "suspended", "the deposit and the credit are used up"
	}
	return "active", ""
}

// nextFee is when ABillS takes the fee after that of a day. From an activation date it waits for more than 30 days.
func (a *abills) nextFee(v *abillsService, last time.Time) time.Time {
	switch day := a.midnight(last); {
	case v.plan.daily:
		return day.AddDate(0, 0, 1)
	case v.plan.term:
		return a.after(day, v.plan.Period)
	case v.activated.IsZero():
		return day.AddDate(0, 1, 1-day.Day())
	case v.plan.fixedDay:
		return a.after(day, "1 month")
	default:
		return day.AddDate(0, 0, 31)
	}
}

// paidUntil follows from the service's last fee. A running monthly service is not charged before ABillS would charge it.
func (a *abills) paidUntil(v *abillsService) (until time.Time) {
	if last := v.user.lastFee(v); !last.IsZero() {
		until = a.nextFee(v, last)
	}
	today := a.midnight(a.At)
	switch {
	case v.plan.term && !v.EndsAt.IsZero():
		return v.EndsAt
	case v.plan.term && v.answer.Reason == "" && !until.After(a.At): // the term begins with the first login
		return a.nextFee(v, today)
	case v.answer.Reason != "" || v.plan.daily || v.plan.term || v.fee == 0:
		return until
	case !v.activated.IsZero():
		if next := a.nextFee(v, v.activated); next.After(until) {
			return next
		}
		return until
	case until.Equal(today): // today's fee is yet to be taken
		return until
	}
	return a.nextFee(v, today)
}

// setPrice follows reduction_operation in libexec/periodic. That clears a reduction on its reduction_date, before the
// day's fees, and never clears a negative one.
func (a *abills) setPrice(s *abillsService, personal money.Amount) {
	u, p := s.user, s.plan
	price := p.Price
	if personal > 0 && p.Period != "1 month" {
		a.changed(s.Origin, s.Account, "the personal monthly fee of %v is not carried over, since the plan is not monthly", personal)
	} else if personal > 0 {
		price = personal + 30*p.dayFee
	}
	s.fee = price
	switch ends := u.discount > 0 && !u.discountUntil.IsZero(); {
	case !p.discountable || u.discount == 0 || ends && u.discountUntil.Before(a.At):
	case ends && u.discount >= 100*unit:
		s.FreeUntil = u.discountUntil
	case u.discount > 0:
		percent := min(u.discount, 100*unit)
		s.DiscountPercent, s.DiscountUntil = percent.String(), u.discountUntil
		s.fee = a.times(price, 100*unit-percent, 100*unit)
	default:
		price = a.times(price, 100*unit-u.discount, 100*unit)
		s.fee = price
	}
	if price != p.Price {
		s.Price = &price
	}
}
