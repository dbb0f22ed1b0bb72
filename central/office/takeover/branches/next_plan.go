package branches

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/accounts/imports"
	"meridian/central/core/orders"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/timeline"
	door "meridian/central/office/kit/change"
	sales "meridian/central/office/sales/changes"
	"meridian/central/office/takeover/branches/internal/parity"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/oldreply"
	"meridian/internal/takeover/pack"
)

// nextPlan is the plan that a customer has ordered in the old system.
type nextPlan struct {
	Key   string // empty if the package lacks the plan
	Terms pack.Plan
	From  time.Time
}

// changeStep is the step that continues a nextPlan.
type changeStep struct {
	Offering string
	At       int64 // Unix seconds; 0 = at once
}

// day returns an instant of the new plan's first day.
func (c changeStep) day() time.Time { return time.Unix(c.At+contract.EndMargin, 0) }

// next returns the terms of the plan that a subscription has ordered, or nil. An own price and speed end with the old plan.
func (o *oldPlans) next(sub *pack.Subscription) *Plan {
	if !ordersPlan(sub) {
		return nil
	}
	return o.of(&pack.Subscription{Plan: sub.NextPlan, Address: sub.Address, Sessions: sub.Sessions, Arrears: sub.Arrears})
}

func ordersPlan(sub *pack.Subscription) bool { return sub.NextPlan != "" && sub.NextPlan != sub.Plan }

// orderedPlans has the reply attributes of those who have ordered each plan. A plan that nobody has yet takes them over.
type orderedPlans map[*Plan]*parity.Common

func (o orderedPlans) add(next, present *Plan, sub *pack.Subscription, postpaid bool) {
	next.Subscriptions++
	next.Prepaid = next.Prepaid || next.NetPrice && !postpaid
	if o[next] == nil {
		o[next] = &parity.Common{}
	}
	o[next].Add(oldreply.Templates(sub.Reply, present.DownKbps, present.UpKbps), statusOf(sub) == "blocked")
}

// nextPlanOf returns nil for a subscription that has ordered no plan.
func (s *source) nextPlanOf(sub *pack.Subscription, plans *oldPlans) *nextPlan {
	if !ordersPlan(sub) {
		return nil
	}
	extracted := s.midnight(s.pack.Branch.ExtractedAt)
	next := &nextPlan{From: s.midnight(cmp.Or(sub.NextPlanAt, extracted.AddDate(0, 1, 1-extracted.Day())))}
	if p := plans.next(sub); p != nil {
		next.Key, next.Terms = p.Key, p.terms
	}
	return next
}

// beginNextPlan moves a service on its next plan if that has begun, and the old system has charged no time ahead. The
// fee that is due at the cut-over is then the new plan's.
func (l *loader) beginNextPlan(u *unit, sub *oldSubscription) {
	next, paidUntil := sub.Next, l.paidUntil(u, sub)
	if next == nil || next.Key == "" || next.From.After(l.Now()) || paidUntil > l.Now().Unix() {
		return
	}
	if sub.Terms.Arrears && paidUntil < next.From.Unix() {
		u.note(Error, sub.Origin, "the next plan has begun, and earlier days in arrears are not charged yet",
			"charge those days in the old system, and extract again")
		return
	}
	if paidUntil != 0 {
		sub.PaidUntil = time.Unix(paidUntil, 0)
	}
	sub.Key, sub.Terms, sub.Period = next.Key, next.Terms, cmp.Or(next.Terms.Period, "1 month")
	sub.SpeedUnknown, sub.Free = next.Terms.SpeedUnknown, next.Terms.Price == 0
	sub.Price = nil
	sub.Pays = sub.OldFee(next.Terms, time.Time{}, l.pack.Branch.Currency)
}

// scheduleNextPlans decides on the plan changes of an account whose services are converted.
func (l *loader) scheduleNextPlans(u *unit) {
	for i := range u.subscriptions {
		sub, out := &u.subscriptions[i], &u.target.Subscriptions[i]
		next := sub.Next
		if next == nil || out.Offering == "" {
			continue
		}
		if endsFirst := sub.Steps.EndAt != 0 && !sub.EndsAt.After(next.From); endsFirst {
			continue
		}
		switch to := l.offeringOf[next.Key]; {
		case next.Key == "":
			u.note(Error, sub.Origin, "the subscription's next plan is not in the package", "add the plan")
		case to == nil || to.Version == 1 && to.ValidFrom > l.Core.Imports.Now().Unix():
			u.note(Error, sub.Origin, "the next plan "+next.Key+" has no offering in force",
				"map it to an offering, or grandfather it")
		case to.ID == out.Offering:
		case next.From.After(l.Now().AddDate(1, 0, 0)):
			u.note(Error, sub.Origin, "next_plan_at is more than a year ahead", "correct it, or leave next_plan empty")
		case sub.Steps.EndAt != 0:
			u.note(Error, sub.Origin, "the service has a next plan and a later end, and can have only one scheduled order",
				"leave ends_at empty, and enter the notice after the plan change")
		default:
			l.checkNextPlan(u, i, to)
			l.timeNextPlan(u, sub, out, to)
			keepPercentage(&sub.Steps, to)
		}
	}
}

// checkNextPlan applies the rules of a plan change to a service that is not stored yet.
func (l *loader) checkNextPlan(u *unit, changed int, to *tariff.Offering) {
	sub, id := &u.subscriptions[changed], u.target.Subscriptions[changed].ID
	buyer := accounts.Buyer{
		Account: u.target.ID, Kind: u.target.Customer.Kind, Segment: u.target.Customer.Segment, Home: l.branch.Region,
		Channel: channelOf(sub), Replaces: l.offeringOf[sub.Key], TakenOver: true,
	}
	var services []addon.Service
	for _, i := range u.sampleWith(changed) {
		o := l.offeringOf[u.subscriptions[i].Key]
		if o == nil {
			return // an error holds the account back
		}
		services = append(services, addon.Service{ID: u.target.Subscriptions[i].ID, Offering: o})
		if i != changed {
			buyer.Holds = append(buyer.Holds, *o)
		}
	}
	var faults fault.Collector
	accounts.Eligible(&faults, "next_plan", to, &buyer, l.Now().Unix())
	faults.Need(!l.taxes.net(to) || isPostpaid(&u.Account), "", "",
		"the offering has net prices, and the account is prepaid", "")
	faults.Need(sub.Address == "" || to.Profile.SessionLimit == 1, "", "",
		"the offering allows several sessions at once, which cannot share an address", "")
	faults.Need(len(addon.Ending(services, addon.Replace(services, id, to))) == 0, "", "",
		"an add-on of the account does not go with the offering, and would end", "")
	for _, f := range fault.List(faults.Err()) {
		u.note(Error, sub.Origin, "next_plan: "+f.Message, "map the next plan to another offering, or grandfather it")
	}
}

func channelOf(sub *oldSubscription) string { return cmp.Or(sub.Channel, care.Channel) }

// timeNextPlan puts a change just before the renewal of its day, so that the old plan is not charged first. It does so
// for a stopped service too, which may run again by then. A change that would move the billing day waits for a renewal.
func (l *loader) timeNextPlan(u *unit, sub *oldSubscription, out *imports.MigratedSubscription, to *tariff.Offering) {
	at := later(sub.Next.From, l.Now())
	renewal, err := l.renewalFrom(l.offeringOf[sub.Key], out.PaidUntil, at)
	hasBillingDay := out.PaidUntil > l.Now().Unix() || out.FirstDay != 0
	beginsPeriod := len(to.Recurring) > 0 && to.Recurring[0].Anchor != tariff.Calendar
	switch {
	case err != nil:
		u.note(Error, sub.Origin, "the fees before the next plan cannot be worked out: "+err.Error(),
			"map the plan to another offering")
	case renewal.IsZero():
	case l.midnight(renewal).Equal(l.midnight(at)):
		at = sales.BeforeRenewal(renewal)
	case hasBillingDay && beginsPeriod:
		at = sales.BeforeRenewal(renewal)
		u.note(Warning, sub.Origin, "next_plan_at lies within a period, so the change waits for that period's end", "")
	}
	sub.Steps.Change = changeStep{Offering: to.ID}
	if at.After(l.Now()) {
		sub.Steps.Change.At = at.Unix()
	}
}

// renewalFrom returns when the first fee at or after an instant is due, if every fee is paid on time. It is zero for
// a plan without fees.
func (l *loader) renewalFrom(o *tariff.Offering, paidUntil int64, from time.Time) (time.Time, error) {
	plan, err := l.compiled.Compile(o)
	if err != nil {
		return time.Time{}, err
	}
	x := timeline.Sale{Plan: plan, At: l.Now().Unix()}.TakenOver(paidUntil)
	for {
		var bill timeline.Bill
		x, bill, err = timeline.NextBill(x)
		switch {
		case err != nil || bill.At == 0:
			return time.Time{}, err
		case bill.At >= from.Unix():
			return time.Unix(bill.At, 0), nil
		}
	}
}

// keepPercentage lets a percentage apply to the whole price of a more expensive next plan, as in the old system.
func keepPercentage(s *steps, to *tariff.Offering) {
	s.Discounts = slices.Clone(s.Discounts)
	for i, d := range s.Discounts {
		if onNext := d.Following(to); d.Percent > 0 && onNext.Yearly > d.Yearly {
			s.Discounts[i] = onNext
		}
	}
}

// placeNextPlans orders the plan changes of an account that has just been stored. It lists one that is refused by a
// rule that needs the stored customer, such as the blocklist.
func (l *loader) placeNextPlans(ctx context.Context, tx store.Tx, u *unit) error {
	for i := range u.subscriptions {
		sub := &u.subscriptions[i]
		if sub.Steps.Change.Offering == "" {
			continue
		}
		request := door.Request{
			Order: feed.Order{
				Subscription: u.target.Subscriptions[i].ID, Action: feed.ActionChange,
				Offering: sub.Steps.Change.Offering, Reason: asBefore(l.branch.ID),
			},
			Cause: orders.ByTakeover, Channel: channelOf(sub), Sale: &door.Sale{Date: sales.Now},
		}
		if at := time.Unix(sub.Steps.Change.At, 0).UTC(); at.After(l.Now()) {
			request.Sale = &door.Sale{Date: l.midnight(sub.Steps.Change.day()).Format(time.DateOnly), At: at}
		}
		_, err := door.Check(ctx, tx, l.Door, request)
		if refused := fault.List(err); len(refused) > 0 {
			u.note(Warning, sub.Origin, "the next plan is not ordered: "+refused[0].Message,
				"order the plan change on the customer's page")
			continue
		}
		if err != nil {
			return err
		}
		if _, err := l.Door.Submit(ctx, tx, request); err != nil {
			return err
		}
	}
	return nil
}
