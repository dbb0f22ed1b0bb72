package moneytest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// action is something that staff or a customer can do. Its function sends the request, makes the same change in the
// model, and says what it did. It returns "" without doing anything if the account's state does not allow the action.
type action struct {
	weight int
	do     func(*turn) string
}

// actions lacks subscribe, which every sequence begins with and falls back on.
func actions() []action {
	return []action{
		{4, use}, {10, changePlan}, {3, addService}, {4, buyAddOn}, {2, setLimit}, {10, changeLater}, {3, cancelChange},
		{3, signContract}, {4, pauseService}, {6, resumeService}, {3, terminate}, {1, move},
		{2, printHotspotCards}, {2, sellOrReturnHotspotCard}, {4, useHotspotCard},
		{10, pay}, {2, redeemVoucher}, {4, chargeBack}, {5, payOut}, {4, transfer},
		{6, invoiceNow}, {5, creditInvoice}, {3, dispute}, {2, breachSLA}, {1, debitInvoice}, {4, writeOffInvoice}, {1, writeOffAccount},
		{3, goodwill}, {1, manualCharge}, {1, changeExemption}, {3, rentOrReturn},
		{6, useLeasedLine},
		{5, massDiscount}, {3, massChangePlan}, {2, massAdjust},
		{90, retirePlan}, // few services suit it
		{5, buyBundle}, {6, endPart}, {7, redeemCode},
		{3, useMobileData}, {3, sendMessages}, {2, useFlows},
		{4, startInThePast}, {20, endInThePast}, {12, handOver}, {25, payOnTime}, {1, repair},
		{3, buyVoucher}, {8, redeemInRegion}, {6, emergencyCredit},
	}
}

// turn is one step of a sequence.
type turn struct {
	*account
	*client
	world   *world
	service *service // one of the account's, or nil if it has none
	other   *account // the sequence's second account
	dice    *rand.Rand
	then    func() // runs once the sandbox has settled
}

// pick returns a random one of the items that fit, or nil.
func pick[T any](t *turn, items []*T, fits func(*T) bool) *T {
	items = slices.DeleteFunc(slices.Clone(items), func(x *T) bool { return !fits(x) })
	if len(items) == 0 {
		return nil
	}
	return items[t.dice.IntN(len(items))]
}

// upTo returns the whole amount or, half of the time, a part of it.
func (t *turn) upTo(most amount) amount {
	if t.dice.IntN(2) == 0 {
		return most
	}
	return (1 + amount(t.dice.Int64N(int64(most/t.coin)))) * t.coin
}

// served reports whether the account has a service that orders can reach.
func (t *turn) served() bool { return t.service != nil && !t.offline }

// changeable reports whether staff can change the service's plan. An add-on stays one.
func (t *turn) changeable() bool {
	return t.served() && !t.service.paused && t.service.plan.requires == nil && t.service.waiting == nil &&
		!t.service.creditedInFull()
}

// atOnce completes a request for a change of the service today.
func (t *turn) atOnce(request object) object {
	if request["subscription"] = t.service.id; len(t.service.kept()) > 0 {
		request["date"] = "now"
	}
	return request
}

func (t *turn) path(rest string) string { return "/v1/accounts/" + t.id + "/" + rest }

func (t *turn) order(request object) {
	var order struct{ ID, Status, Detail string }
	request["subscription"] = t.service.id
	t.post("/v1/orders", request, &order)
	t.then = func() {
		if t.get("/v1/orders/"+order.ID, &order); t.err == nil && order.Status != "executed" {
			t.err = fmt.Errorf("the order is %s: %s", order.Status, order.Detail)
		}
	}
}

func subscribe(t *turn) string { return t.subscribeTo(t.plans()) }

func (t *turn) subscribeTo(plans []*plan) string {
	if t.service != nil || t.offline {
		return ""
	}
	p := pick(t, plans, func(*plan) bool { return true })
	t.connect(p)
	return "subscribe to " + p.name
}

// saleOf returns the request for the account's next service. The last termination has withdrawn the credit limit.
func (t *turn) saleOf(p *plan) object {
	if len(t.services) == 0 && !t.prepaid {
		t.grantLimit()
	}
	id := t.nextServiceID()
	return object{"id": id, "account": t.id, "home": t.home, "login": id, "password": "secret", "offering": p.id()}
}

func (t *turn) connect(p *plan) {
	t.post("/v1/subscriptions", t.saleOf(p), nil)
	t.service = t.sell(p, nil)
}

// mostServices is how many services an account may have before it buys another.
const mostServices = 3

func addService(t *turn) string {
	if len(t.services) > mostServices {
		return ""
	}
	t.service = nil
	return subscribe(t)
}

// buyAddOn sells an add-on for the service.
func buyAddOn(t *turn) string {
	if !t.served() || t.service.paused || len(t.services) > mostServices {
		return ""
	}
	if slices.ContainsFunc(t.services, func(s *service) bool { return s.waiting != nil && s.waiting.imposed }) {
		return "" // the move would be dropped on its day, as in TestARetirementKeepsToEachContract
	}
	p := pick(t, t.world.addOns[t.code], func(p *plan) bool { return p.requires == t.service.plan })
	if p == nil {
		return ""
	}
	t.connect(p)
	return "add " + p.name
}

// use sells messages at the node, which refuses them beyond the credit limit.
func use(t *turn) string {
	if t.service == nil || t.service.paused || t.service.lapsed {
		return ""
	}
	n, node := 1+t.dice.Int64N(300), t.world.node(t.home)
	price := amount(n) * t.service.plan.message
	sale := object{"id": fmt.Sprint(t.id, t.world.now.Unix()), "subscription": t.service.id, "usage": "messages",
		"quantity": n, "at": t.world.now.Format(time.RFC3339)}
	if price > t.available() {
		if t.offline || len(t.lent) > 0 {
			return ""
		}
		t.same("a sale beyond the credit limit is accepted", node.try("/v1/events", sale, nil), false)
		t.same("the node's error", node.err, nil)
		return fmt.Sprintf("try to use messages for %s in vain", price)
	}
	// The clock does not wait for a region that is cut off, so the sale may still lie in its future.
	for tries := 0; t.offline && tries < 300 && !node.try("/v1/events", sale, nil); tries++ {
		time.Sleep(100 * time.Millisecond)
	}
	node.post("/v1/events", sale, nil)
	t.err = node.err
	return fmt.Sprintf("use messages for %s", t.service.writeOnce(usage, "messages", price))
}

func changePlan(t *turn) string {
	if !t.served() || t.service.plan.requires != nil || t.service.waiting != nil {
		return ""
	}
	p := pick(t, t.plans(), t.service.canTake)
	if p == nil {
		return ""
	}
	if t.prepaid && p.setUp > t.money() && len(t.service.kept()) > 0 {
		return "" // it is refused if nothing else is due, as in TestAPreviewAndItsChangeGiveOneAnswer
	}
	t.order(object{"action": "change_offering", "offering": p.id()})
	t.service.change(p, nil)
	return "change to " + p.name
}

// changeLater asks for a plan that is not dearer than a fee without a refund rule, so the change waits. It keeps to
// periods that end with a month, when no region is cut off.
func changeLater(t *turn) string {
	s := t.service
	if !t.changeable() || s.pause != nil || !s.renewsOnAFirst() || len(s.kept()) == 0 {
		return ""
	}
	p := pick(t, t.plans(), func(p *plan) bool { return s.canTakeLater(p) && len(p.versions) == 1 && s.runsOnUntil(p) > t.now })
	if p == nil || len(s.plan.versions) > 1 {
		return ""
	}
	var made struct{ Order string }
	t.post("/v1/service-changes", object{"process": "plan_change", "subscription": s.id, "offering": p.id()}, &made)
	s.waiting = &waitingChange{order: made.Order, plan: p, at: s.runsOnUntil(p) - 15}
	return "ask for " + p.name + ", which waits"
}

func (s *service) renewsOnAFirst() bool {
	return len(s.fees) == 1 && s.fees[0].firstDay == 1 && !s.fees[0].over && !s.fees[0].daily()
}

func cancelChange(t *turn) string {
	if !t.served() || t.service.waiting == nil {
		return ""
	}
	t.post("/v1/service-changes/"+t.service.waiting.order+"/cancel", object{}, nil)
	t.service.withdraw()
	return "cancel the change"
}

// signContract changes the plan with a minimum term. An earlier term stays.
func signContract(t *turn) string {
	if !t.changeable() {
		return ""
	}
	var made struct{ Order string }
	p := pick(t, t.plans(), t.service.canTake)
	if p == nil {
		return ""
	}
	months, sum := 1+t.dice.IntN(6), t.upTo(9000*t.coin)
	t.post("/v1/service-changes", t.atOnce(object{"process": "plan_change", "offering": p.id(), "all_steps": true}), &made)
	t.sign(made.Order, months, sum.String())
	t.service.change(p, nil)
	t.service.terms = append(t.service.terms, term{fee: sum, lastDay: t.today.plusMonths(months) - 1})
	return fmt.Sprintf("change to %s for %d months, with a fee of %s for leaving early", p.name, months, sum)
}

// sign takes an order from its contract to its end.
func (c *client) sign(order string, months int, fee string) {
	order = "/v1/sales-orders/" + order
	c.post(order+"/contract", object{"term_months": months, "exit_fee": fee}, nil)
	c.post(order+"/contract", object{"signed": true}, nil)
	c.post(order+"/activation", object{"date": "now"}, nil)
}

// pauseService places a holiday, which may begin later, or a suspension for debt.
func pauseService(t *turn) string {
	if !t.served() || t.service.pause != nil || t.service.waiting != nil {
		return ""
	}
	p, request := &pause{from: t.today}, object{"cause": "debt", "reason": "unpaid"}
	if t.dice.IntN(3) > 0 {
		p.from += day(t.dice.IntN(2) * t.dice.IntN(20))
		p.until = p.from + 1 + day(t.dice.IntN(40))
		request = object{"cause": "holiday", "until": p.until.String()}
	}
	var placed struct{ ID string }
	request["from"] = p.from.String()
	t.post("/v1/subscriptions/"+t.service.id+"/pauses", request, &placed)
	p.id, t.service.pause = placed.ID, p
	t.serve()
	if p.until == 0 {
		return "suspend for debt"
	}
	return fmt.Sprintf("pause from %s until %s", p.from, p.until)
}

func resumeService(t *turn) string {
	if !t.served() || !t.service.onHold() {
		return ""
	}
	t.post("/v1/pauses/"+t.service.pause.id+"/end", object{}, nil)
	t.service.pause = nil
	t.serve()
	return "end the pause"
}

// terminate ends the service by an order, or by a termination whose remainder stays on the account.
func terminate(t *turn) string {
	if !t.served() {
		return ""
	}
	if t.deposit != nil || t.dice.IntN(2) == 0 {
		t.order(object{"action": "terminate"})
		return t.ended("an order")
	}
	var ending struct{ ID string }
	t.post("/v1/terminations", object{"subscriptions": []string{t.service.id}, "reason": "moving"}, &ending)
	t.then = func() { t.closeTermination(ending.ID) }
	return t.ended("a termination")
}

func (t *turn) closeTermination(id string) {
	var ending struct{ State string }
	if t.get("/v1/terminations/"+id, &ending); ending.State != "closed" {
		t.post("/v1/terminations/"+id+"/close", object{}, nil)
	}
}

// ended ends the service in the model.
func (t *turn) ended(how string) string { return t.endedOn(t.today, how) }

func (t *turn) endedOn(lastDay day, how string) string {
	t.service.end()
	t.serve()
	t.collect()
	if sum := t.service.exitFee(lastDay); sum > 0 {
		how += " within the term"
		t.book(&charge{kind: manual, exact: sum, code: t.service.plan.code, from: t.today})
	}
	if len(t.services) == 0 {
		t.invoice()
	}
	return "terminate by " + how
}

func move(t *turn) string {
	if !t.served() || slices.ContainsFunc(t.services, func(s *service) bool { return s.paused || s.waiting != nil }) || t.world.cut || t.borrowing() {
		return ""
	}
	t.home = map[string]string{mainRegion: otherRegion, otherRegion: mainRegion}[t.home]
	t.order(object{"action": "move", "to": t.home})
	return "move to " + t.home
}

func changeExemption(t *turn) string {
	t.exempt = !t.exempt
	t.post(t.path("billing-profile"), object{"tax_exemption": map[bool]string{true: "diplomatic mission"}[t.exempt]}, nil)
	return fmt.Sprint("set exempt from tax: ", t.exempt)
}

func rentOrReturn(t *turn) string {
	if d := t.deposit; d != nil {
		t.post("/v1/equipment-rentals/"+t.rental+"/return", object{"condition": "returned"}, nil)
		t.deposit = nil
		paid := d.total - d.open
		t.cancel(d, d.total)
		t.recover(paid, d.returned)
		return "return the equipment"
	}
	if !t.served() || t.code != "EUR" { // the stock is priced in the installation's currency
		return ""
	}
	var rental struct{ ID string }
	serial, sum := fmt.Sprint(t.id, "-", len(t.debts)), 150*whole
	t.post("/v1/equipment", object{"serials": []string{serial}, "model": "router", "deposit": sum}, nil)
	t.post("/v1/equipment-rentals", object{"subscription": t.service.id, "serial": serial}, &rental)
	t.leaveCharge(sum)
	t.deposit, t.account.balance = t.owe("deposit", sum, t.today), t.account.balance-sum
	t.rental = rental.ID
	t.settle()
	return "rent equipment with a deposit of " + sum.String()
}
