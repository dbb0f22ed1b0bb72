package showcase

import (
	"context"
	"fmt"
	"time"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/invented"
	"meridian/cmd/meridian/local/plant"
)

// The crowd is the customers without a story. They give a history its growth, churn and changes of plan.
const (
	joinersPerWeek = 6
	crowdPrefix    = "line"
	lakesidePrefix = "lake"
	east           = "east"

	// A customer's trouble begins so many weeks after they have joined, and they bear it for so many.
	troubleAfter = 4
	patience     = 12
)

func crowdLogin(n int) string { return fmt.Sprintf("%s%04d", crowdPrefix, n+1) }

func crowdMember(n int) apiclient.Subscriber {
	const firstName = plant.NamesKept + 200 // after those of the scenario
	login := crowdLogin(n)
	return apiclient.Subscriber{
		CustomerID: login, AccountID: "acc-" + login, SubscriptionID: "sub-" + login, Name: invented.Nth(firstName + n).Name,
		Home: [...]string{plant.Region, east, plant.Region, east, plant.South}[n%5], Login: login, Password: "pw-" + login,
		Offering: [...]string{"fibre-100", "fibre-50", "wireless-200", "fibre-100", "fibre-500", "fibre-100", "wireless-200"}[n%7],
		Currency: plant.Currency, Deposit: "45.00",
	}
}

// fate is what becomes of a customer.
type fate int

const (
	content      fate = iota
	badLine           // complains, uses little, and leaves
	repairedLine      // the same, but stays
	shortOfMoney      // pays late, and leaves
	movesAway         // leaves without a sign
	upgrades
	bargains
)

// fateOf returns the fate of the crowd's n-th member. Most leavers show a cause first, from which churn risk can learn.
func fateOf(n int) fate {
	switch week, place := n/joinersPerWeek, n%joinersPerWeek; {
	case place == 0 && week%5 == 4:
		return repairedLine
	case place == 0:
		return badLine
	case place == 1 && week%2 == 0:
		return shortOfMoney
	case place == 2 && week%4 == 1:
		return movesAway
	case place == 3 && crowdMember(n).Offering != "fibre-500":
		return upgrades
	case place == 4 && week%4 == 2:
		return bargains
	}
	return content
}

// moveCrowd lets some join, some get into trouble and some leave. It notes their new habits.
func (b *builder) moveCrowd(week int, habits object) {
	if !b.plant.EastFounded {
		return
	}
	b.addJoiners(joinersOf(week))
	for n := range week * joinersPerWeek {
		m, joined := crowdMember(n), n/joinersPerWeek
		s := service{ID: m.SubscriptionID, Account: m.AccountID, Customer: m.CustomerID}
		if week == joined+troubleAfter {
			b.beginFate(s, fateOf(n), week, habits)
		}
		if week == leavingWeek(joined+troubleAfter) {
			b.endFate(s, fateOf(n), habits)
		}
	}
}

func joinersOf(week int) (joiners []apiclient.Subscriber) {
	for i := range joinersPerWeek {
		joiners = append(joiners, crowdMember(week*joinersPerWeek+i))
	}
	return joiners
}

// addLastJoiners adds ordinary customers to the scenario's region, once. They follow the scenario's own accounts,
// because the customer list begins with the newest.
func (b *builder) addLastJoiners() {
	const week = fullWeeks + weeksPerMonth + 1 // after those of any history
	joiners := joinersOf(week)
	for i := range joiners {
		joiners[i].Home = plant.Region
	}
	if b.addJoiners(joiners) {
		b.awaitCharge(line{login: joiners[len(joiners)-1].Login, region: plant.Region})
	}
}

// addJoiners reports whether they are new.
func (b *builder) addJoiners(joiners []apiclient.Subscriber) (added bool) {
	if b.err != nil {
		return false
	}
	b.err = b.plant.Ensure(b.ctx, "/v1/subscriptions/"+joiners[len(joiners)-1].SubscriptionID, func(ctx context.Context) error {
		added = true
		return b.plant.Subscribe(ctx, joiners...)
	})
	return added
}

// scenarioSubscribers is how many the scenario has at least. They join in the history's last weeks, one in each.
const scenarioSubscribers = 20

func (b *builder) addScenarioSubscriber(week int, habits object) {
	n := plant.Person(week - fullWeeks + scenarioSubscribers + 1)
	if n < 1 || n > scenarioSubscribers || b.err != nil {
		return
	}
	b.err = b.plant.Provision(b.ctx, int(n), func(int64) {})
	if n.Poor() {
		habits[n.Account()] = "never"
	}
}

// refillScenario gives a little money again to those who are to run out of it during the scenario.
func (b *builder) refillScenario() {
	for n := plant.Person(1); n <= scenarioSubscribers; n++ {
		if n.Poor() {
			b.post("finance", "/v1/deposits", n.Account(), object{"account": n.Account(), "amount": n.Deposit(), "method": "card"})
		}
	}
}

// service is a subscription with its owners.
type service struct{ ID, Account, Customer string }

// leavingWeek is the first odd week in which a customer's patience has run out. Each week with terminations costs the
// clock more stops.
func leavingWeek(troubleBegan int) int { return (troubleBegan + patience) | 1 }

func (b *builder) beginFate(s service, f fate, week int, habits object) {
	switch f {
	case badLine, repairedLine:
		habits[s.Account] = "bad_line"
		b.addPastTicket(s.Customer, pastTicket{"connection", "The line drops every evening",
			"It has been like this for weeks.", "We found no fault. Please restart the router."}, 1+week%2)
	case shortOfMoney:
		habits[s.Account] = "late"
	case upgrades:
		b.changePlan(s, "fibre-500")
	case bargains:
		b.giveDiscount("finance", s, "10", weekStart(b.plant.History.End, week+3*weeksPerMonth), "Recommended a neighbour")
	case content, movesAway:
	}
}

func (b *builder) endFate(s service, f fate, habits object) {
	switch f {
	case badLine:
		b.terminate(s.ID, "quality")
	case repairedLine:
		habits[s.Account] = "on_time"
	case shortOfMoney:
		b.terminate(s.ID, "price")
	case movesAway:
		b.terminate(s.ID, "moving")
	case content, upgrades, bargains:
	}
}

func (b *builder) changePlan(s service, plan string) {
	b.post("finance", "/v1/deposits", s.ID, object{"account": s.Account, "amount": "40.00", "method": "card"})
	b.post("agent", "/v1/orders", s.ID, object{"subscription": s.ID, "action": "change_offering", "offering": plan})
}

func (b *builder) giveDiscount(user string, s service, percent string, until time.Time, reason string) {
	b.post(user, "/v1/subscriptions/"+s.ID+"/discounts", "first",
		object{"percent": percent, "until": until.Format(time.DateOnly), "reason": reason})
}

func (b *builder) terminate(subscription, reason string) {
	b.post("agent", "/v1/terminations", subscription, object{"subscriptions": []string{subscription}, "reason": reason})
}

// payLeavers pays out what earlier terminations have left.
func (b *builder) payLeavers() {
	var waiting struct {
		Items []struct{ ID, Account string }
	}
	b.read("/v1/terminations?state=refund", &waiting)
	for _, t := range waiting.Items {
		var payable struct{ Amount string }
		b.read("/v1/accounts/"+t.Account+"/payable", &payable)
		b.post("admin", "/v1/payouts", t.ID, object{"account": t.Account, "amount": payable.Amount,
			"reason": "Final balance"})
	}
}
