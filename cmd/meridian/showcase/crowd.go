package showcase

import (
	"context"
	"fmt"

	"meridian/cmd/meridian/apiclient"
	"meridian/cmd/meridian/invented"
	"meridian/cmd/meridian/plant"
)

// The crowd is the customers without a story. They give a history its growth, churn and changes of plan.
const (
	founders       = 180
	crowdPrefix    = "line"
	lakesidePrefix = "lake"
	east           = "east"
)

// crowdAfter returns how many have joined by the end of a step. The scenario's subscribers join instead of the last.
func crowdAfter(step int) int {
	if step < 0 {
		return 0
	}
	step = min(step, historySteps-2)
	return founders + 7*step + step*step/4
}

func crowdLogin(n int) string { return fmt.Sprintf("%s%04d", crowdPrefix, n+1) }

func crowdMember(n int) apiclient.Subscriber {
	const firstName = plant.NamesKept + 200 // after those of the scenario
	plan := [...]string{"fibre-100", "fibre-100", "wireless-200", "fibre-100"}[n%4]
	if n%4 == 3 && (n >= founders || n%20 == 3) {
		plan = "fibre-500"
	}
	login := crowdLogin(n)
	return apiclient.Subscriber{
		CustomerID: login, AccountID: "acc-" + login, SubscriptionID: "sub-" + login, Name: invented.Nth(firstName + n).Name,
		Home: [...]string{plant.Region, east, plant.Region, east, plant.South}[n%5], Login: login, Password: "pw-" + login,
		Offering: plan, Currency: plant.Currency, Deposit: "45.00",
	}
}

// moveCrowd lets some join, some change their plan and some leave.
func (b *builder) moveCrowd(step int) {
	if !b.plant.EastFounded {
		return
	}
	var joiners []apiclient.Subscriber
	for n := crowdAfter(step - 1); n < crowdAfter(step); n++ {
		joiners = append(joiners, crowdMember(n))
	}
	if b.err == nil && len(joiners) > 0 {
		b.err = b.plant.Ensure(b.ctx, "/v1/accounts/"+joiners[0].AccountID, func(ctx context.Context) error {
			return b.plant.Centre.Subscribe(ctx, fmt.Sprint("showcase-crowd-", step), joiners)
		})
	}
	if step == 0 {
		b.addGateways(crowdGateways(b.plant.Layout))
		b.awaitCharge(line{login: crowdLogin(1), region: east}) // an advance waits only for regions whose ledger has begun
		return
	}
	first := step * 12 // of the founders whose turn it is
	for i, plan := range []string{"fibre-500", "wireless-200", "fibre-100"} {
		login := crowdLogin(first + i)
		b.post("finance", "/v1/deposits", login, object{"account": "acc-" + login, "amount": "40.00", "method": "card"})
		b.post("agent", "/v1/orders", login, object{"subscription": "sub-" + login, "action": "change_offering",
			"offering": plan})
	}
	for i := range 3 + step%3%2 {
		b.terminate("sub-"+crowdLogin(first+4+i), step, i)
	}
	if step > takeoverStep && b.err == nil {
		var acquired struct{ Items []struct{ ID string } }
		b.err = b.plant.Read(b.ctx, "/v1/subscriptions?branch=lakeside&state=active&limit=3", &acquired)
		for i, s := range acquired.Items {
			b.terminate(s.ID, step, 10+i)
		}
	}
}

// terminate ends the n-th service of a step.
func (b *builder) terminate(subscription string, step, n int) {
	reason := [...]string{"moving", "price", "competitor", "moving", "not_needed"}[(step+n)%5]
	b.post("agent", "/v1/terminations", fmt.Sprint(step, "/", n),
		object{"subscriptions": []string{subscription}, "reason": reason})
}

// payLeavers pays out what earlier terminations have left.
func (b *builder) payLeavers() {
	var waiting struct {
		Items []struct{ ID, Account string }
	}
	if b.err == nil {
		b.err = b.plant.Read(b.ctx, "/v1/terminations?state=refund", &waiting)
	}
	for _, t := range waiting.Items {
		var payable struct{ Amount string }
		if b.err == nil {
			b.err = b.plant.Read(b.ctx, "/v1/accounts/"+t.Account+"/payable", &payable)
		}
		b.post("admin", "/v1/payouts", t.ID, object{"account": t.Account, "amount": payable.Amount,
			"reason": "Final balance"})
	}
}
