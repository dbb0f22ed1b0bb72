package moneytest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// storyAction is something that happens in a story. Its function returns the instruction for a clerk, or nothing if
// there is nothing to do.
type storyAction struct {
	name        string
	weight      int
	do          func(*storyLine, storyStep) string
	fits        func(*story) bool // nil for every story
	changesPlan bool
	usage       bool
}

func storyActions() []*storyAction {
	sellsPacks := func(s *story) bool { return s.plans[s.sold].packs }
	// Whether an early renewal is possible depends on the volume that is left, in which a twin may differ.
	renews := func(s *story) bool {
		p := s.plans[s.sold]
		return p.data.allowance != "" && p.fee.days == p.fee.volumeDays && p.fee.days < 31 && s.twinLaw() < 0
	}
	return []*storyAction{
		{name: "use", weight: 8, do: (*storyLine).download, usage: true},
		{name: "pack", weight: 5, do: (*storyLine).buyPack, usage: true, fits: sellsPacks},
		// A story without its extra drops this step, so that omitting the extra leaves the other steps as they are.
		{name: "extra", weight: 3, do: (*storyLine).buyExtra, usage: true},
		{name: "change", weight: 5, do: (*storyLine).changePlan, changesPlan: true},
		{name: "later change", weight: 2, do: (*storyLine).changePlan, changesPlan: true},
		{name: "pause", weight: 2, do: (*storyLine).goAway},
		{name: "later pause", weight: 1, do: (*storyLine).goAway},
		{name: "end", weight: 1, do: (*storyLine).giveNotice},
		{name: "later end", weight: 1, do: (*storyLine).giveNotice},
		{name: "discount", weight: 1, do: (*storyLine).getDiscount},
		// What can be credited depends on the invoice that a fee is on, which law 6 does not fix.
		{name: "credit note", weight: 1, do: (*storyLine).creditHalf, fits: func(s *story) bool { return s.twinLaw() != 6 }},
		{name: "version", weight: 1, do: (*storyLine).raisePrices},
		// An add-on requires one plan, so for its holder no other plan is equal.
		{name: "add-on", weight: 2, do: (*storyLine).addTelevision, fits: func(s *story) bool { return s.twist != withoutMove }},
		{name: "payment", weight: 7, do: (*storyLine).payPeriod, fits: func(s *story) bool { return s.account == shortOfIt }},
		{name: "renew", weight: 4, do: (*storyLine).renewEarly, fits: renews},
		{name: "move", do: (*storyLine).beMoved},
	}
}

func (x storyStep) isLater() bool { return strings.HasPrefix(x.action.name, "later") }

// dateOf is the day from which a step counts. The link is cut in the night before 1 August.
func (l *storyLine) dateOf(x storyStep) day {
	switch {
	case !x.isLater():
		return x.day
	case x.day < august && (l.s.twist == keepsLink || x.choice/3%2 == 0):
		return august
	}
	return x.day + 2 + day(x.choice/6%4)
}

func (l *storyLine) download(x storyStep) string {
	days := max(l.s.plans[l.plan()].fee.volumeDays, 7)
	bytes := (l.plan() + 1) * days * includedPerDay * []int{3, 10, 10, 12}[x.choice%4] / 10
	text := fmt.Sprintf("Log in, and download %d MB.", bytes/megabyte)
	if !l.admitted(l.login) {
		l.refused = "Access-Reject"
		return text
	}
	var free int
	if !l.isTwin() {
		free = max(l.includedAtLeast(), l.boughtAtLeast())
	}
	l.router.session(l.login, l.world.now, uint32(bytes))
	l.downloads = append(l.downloads, volumeAt{at: l.world.now, bytes: bytes, free: min(free, bytes)})
	return text
}

func (l *storyLine) sellEvent(x storyStep, sale object) bool {
	node := l.world.node(l.region)
	sale["id"], sale["subscription"], sale["at"] = fmt.Sprint(l.login, "-", x.number), l.service, l.world.now
	if node.post("/v1/events", sale, nil); l.err == nil {
		l.err = node.err
	}
	return l.accepted()
}

func (l *storyLine) buyPack(x storyStep) string {
	if l.sellEvent(x, object{"usage": "pack"}) {
		l.packs = append(l.packs, volumeAt{at: l.world.now, bytes: packVolume})
	}
	return fmt.Sprintf("Buy a pack of %d MB.", packVolume/megabyte)
}

func (l *storyLine) renewEarly(storyStep) string {
	previewed := func() { l.get("/v1/subscriptions/"+l.service+"/order-preview?action=renew", nil) }
	l.submit(previewed, "/v1/orders", object{"subscription": l.service, "action": "renew"}, nil)
	return "Begin the next period now."
}

func (l *storyLine) buyExtra(x storyStep) string {
	n := 1 + x.choice%12
	sale := object{"usage": "extra", "quantity": n}
	if l.s.extra.unit != "events" {
		sale = object{"usage": "extra", "amount": fmt.Sprint(n)}
	}
	if l.s.extra.name == "zones" {
		sale["destination"] = "+4930123456"
	}
	l.sellEvent(x, sale)
	return fmt.Sprintf("Buy %d of the component extra.", n)
}

// storyPreview is the preview of a sale, a plan change or a termination.
type storyPreview struct {
	shownChange
	Card         storyCard
	ChargedAgain amount `json:"charged_again"`
	Termination  struct {
		Services []struct {
			Subscription string
			Change       amount `json:"balance_change"`
			FeesUntil    amount `json:"fees_until"`
		}
		Refund, Debt, Bonuses amount
	}
}

// submit previews a request, and then sends it whatever the preview has said.
func (l *storyLine) submit(previewed func(), path string, request object, made any) bool {
	if !l.isTwin() {
		previewed()
	}
	allowed, why := l.accepted(), l.refused
	l.refused = ""
	author := l.author()
	if author.post(path, request, made); l.err == nil {
		l.err = author.err
	}
	done := l.accepted()
	l.law(1, allowed == done, "the preview's refusal is %q, and the change's is %q", refusalMessage(why), refusalMessage(l.refused))
	return done
}

func (l *storyLine) submitChange(request object) (shown storyPreview, done bool) {
	previewed := func() { l.post("/v1/service-changes/preview", request, &shown) }
	if done = l.submit(previewed, "/v1/service-changes", request, nil); done {
		l.expectCard(shown.Card, request["process"] == "termination")
	}
	return shown, done
}

func (l *storyLine) changePlan(x storyStep) string {
	if x.target == l.plan() {
		return ""
	}
	to := l.s.planID(x.target, false)
	request := object{"process": "plan_change", "subscription": l.service, "offering": to}
	text := "Change to the plan " + to + ", without a date."
	if x.isLater() {
		request["date"], text = l.dateOf(x).String(), fmt.Sprintf("Change to the plan %s from %s.", to, l.dateOf(x))
	} else if x.choice/3%3 > 0 {
		request["date"], text = "now", "Change to the plan "+to+" now."
	}
	shown, done := l.submitChange(request)
	if !done {
		return text
	}
	l.interrupted, l.paidUntil = true, time.Time{}
	if shown.At.IsZero() && x.target < l.plan() && localDay(l.shown.PaidUntil) == x.day {
		l.s.hourCounts = true
	}
	if !shown.At.IsZero() {
		l.order = &storyOrder{at: shown.At, plan: to}
		until, total := shown.At.Add(time.Hour), shown.Cost.FeesUntil+shown.Cost.Total
		if shown.Cost.NextFeeAt.Before(until) { // the change is made just before the renewal
			total += shown.Cost.NextFee
		}
		l.expectFees("the change's preview", until, total)
		return text
	}
	total := shown.Cost.Total + shown.Cost.Tax + shown.ChargedAgain
	for _, addOn := range shown.AddOns {
		total += addOn.Total
	}
	l.expectCost("the change's preview", total)
	return text
}

// byMassChange enters a customer's order for a later day as a clerk does who has many of them.
func (l *storyLine) byMassChange(request object) bool {
	author := l.author()
	if request["action"] != "pause" {
		request["force"] = true
	}
	m := author.mass(request, "subscriptions", l.service)
	l.err = errors.Join(l.err, author.err)
	return l.placed(m)
}

func (l *storyLine) goAway(x storyStep) string {
	from := l.dateOf(x)
	until := from + 2 + day(x.choice/24%8)
	var shown struct {
		AtStart amount `json:"at_start"`
		AddOns  []struct {
			AtStart amount `json:"at_start"`
		} `json:"add_ons"`
	}
	path, done := "/v1/subscriptions/"+l.service, false
	if x.isLater() && l.s.twist == keepsClerk {
		done = l.byMassChange(object{"action": "pause", "when": from.String(), "until": until.String()})
	} else {
		previewed := func() { l.get(fmt.Sprint(path, "/pause-preview?from=", from, "&until=", until), &shown) }
		done = l.submit(previewed, path+"/pauses", object{"from": from.String(), "until": until.String()}, nil)
	}
	if done {
		l.pauses = append(l.pauses, [2]day{from, until})
		l.keepPaidDays()
	}
	if done && !x.isLater() {
		for _, addOn := range shown.AddOns {
			shown.AtStart += addOn.AtStart
		}
		l.expectCost("the pause's preview", shown.AtStart)
	}
	return fmt.Sprintf("Pause from %s until %s.", from, until)
}

func (l *storyLine) giveNotice(x storyStep) string {
	last := l.dateOf(x) - day(count(x.isLater()))
	text := fmt.Sprintf("Terminate, with %s as the last day.", last)
	request := l.termination(last)
	if !x.isLater() {
		delete(request, "date")
		text = "Terminate now."
	}
	if x.isLater() && l.s.twist == keepsClerk {
		if l.byMassChange(object{"action": "terminate", "when": last.String()}) {
			l.order, l.paidUntil = &storyOrder{at: (last + 1).at(0, 0)}, time.Time{}
		}
		return text
	}
	shown, done := l.submitChange(request)
	if !done {
		return text
	}
	l.order, l.paidUntil = &storyOrder{at: shown.At}, time.Time{}
	for _, s := range shown.Termination.Services {
		if s.Subscription == l.service {
			l.expectFees("the termination's preview", laterOf(shown.At, l.world.now).Add(time.Hour), s.FeesUntil-s.Change)
		}
	}
	return text
}

func laterOf(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func (l *storyLine) getDiscount(storyStep) string {
	l.post("/v1/subscriptions/"+l.service+"/discounts", object{"percent": "20", "until": "2029-12-31", "reason": "loyal"}, nil)
	l.accepted()
	return "Give a personal discount of 20% until the year's end."
}

func (l *storyLine) creditHalf(storyStep) string {
	l.invoiceNow()
	documents := l.documents(l.login)
	i := slices.IndexFunc(documents, func(d document) bool { return d.Kind == "invoice" && d.Total > whole })
	if i < 0 {
		return ""
	}
	if l == l.s.line {
		l.s.credited = documents[i].Total / 2 / whole * whole
	}
	sum := max(l.s.credited, whole)
	l.post("/v1/invoices/"+documents[i].ID+"/credit-notes", object{"amount": sum, "reason": "slow"}, nil)
	if l.accepted() {
		l.keepPaidDays()
	}
	return fmt.Sprintf("Invoice the account, and credit %s of its last invoice.", sum)
}

// raisePrices publishes the later version of all the story's plans, once. The twin has the same plans.
func (l *storyLine) raisePrices(x storyStep) string {
	first := l.s.steps[slices.IndexFunc(l.s.steps, func(y storyStep) bool { return y.action == x.action })]
	if first.number != x.number {
		return ""
	}
	if l == l.s.line {
		var files []string
		l.s.eachPlan(func(plan int, equal bool) {
			files = append(files, l.s.planFile(plan, equal, true)+fmt.Sprintf("valid_from: %s\n", x.day+2))
		})
		l.post("/v1/offerings?urgent=test", strings.Join(files, "---\n"), nil)
	}
	return fmt.Sprintf("Publish the plans again from %s, a tenth dearer and without a promotion.", x.day+2)
}

func (l *storyLine) addTelevision(x storyStep) string {
	shown, done := l.submitChange(l.connection(l.s.id+"-tv", fmt.Sprint(l.login, "-tv", x.number)))
	if done && !l.paused(x.day) { // otherwise it is first charged when the plan resumes
		l.expectCost("the add-on's preview", shown.Cost.Total+shown.Cost.Tax)
	}
	return "Add an add-on of 31.00 a month, which is refundable and requires the first plan."
}

func (l *storyLine) payPeriod(storyStep) string {
	sum := l.s.price(l.plan())
	l.pay(l.holder(), sum)
	return fmt.Sprintf("Pay %s.", sum)
}

func (l *storyLine) beMoved(x storyStep) string {
	plan, equal := l.s.planOf(l.shown.Plan.ID)
	to := l.s.planID(plan, !equal)
	l.s.unequalMove = l.s.unequalMove || l.movesOtherTerms(x)
	l.clerk = l.hire()
	l.interrupted = l.byMassChange(object{"action": "change_plan", "offering": to}) || l.interrupted
	return "By a mass change, move the service to " + to + ", a copy of its plan."
}

// movesOtherTerms reports whether the copy of a plan is not equal to what the service has paid for.
//
// Exception: a new version's price, and a discount, begin with the next fee. A move may charge that fee earlier.
// Exception: a move in a pause has no paid period that runs on, so it gives a weekly fee a new billing day.
func (l *storyLine) movesOtherTerms(move storyStep) bool {
	fee := l.s.plans[l.plan()].fee
	waits := func(x storyStep) bool {
		chargedAgain := strings.Contains(fee.terms, "cancel") || fee.name == "arrears"
		return x.number < move.number &&
			(x.action.name == "version" && x.day+2 <= move.day || x.action.name == "discount" && chargedAgain)
	}
	return slices.ContainsFunc(l.s.steps, waits) ||
		fee.name == "weekly" && l.paused(move.day) && !l.world.now.Before(l.shown.PaidUntil)
}
