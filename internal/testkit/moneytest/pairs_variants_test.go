package moneytest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// The pairs play in July and August 2029. Both have 31 days, so a day costs the same in every kind of plan.
const (
	soldOn    day = 21731 // 1 July 2029
	enteredOn     = soldOn + 23
	august        = soldOn + 31
	closedOn      = august + 6 // all services that are left are terminated

	stopDays      = 3 // of a late payment, a pause or a bar
	backdatedDays = 4
	soldPrice     = 3 * whole // per day
)

// at is a time of the day in the sandbox's zone.
func (d day) at(hour, minute int) time.Time {
	year, month, date := d.time().Date()
	return time.Date(year, month, date, hour, minute, 0, 0, berlin())
}

// planKind is a way to charge a price per day.
type planKind struct {
	name          string
	fees          func(perDay amount) string
	importedUntil day // the old system has charged the days before it
	keptUntil     day // no period without a refund rule ends later; zero if there is none
}

func planKinds() []planKind {
	const monthly = "every: month, anchor: calendar, proration: actual-days"
	fee := func(days amount, terms string) func(amount) string {
		return func(perDay amount) string {
			return fmt.Sprintf("{name: fee, tax: STD, price: %s, %s}", days*perDay, terms)
		}
	}
	refundable := fee(31, monthly+", cancel: unused")
	twoFees := func(perDay amount) string {
		return refundable(perDay-whole/2) + ", {name: rent, tax: STD, price: 15.50, " + monthly + "}"
	}
	return []planKind{
		{"monthly", refundable, august, 0},
		{"yearly", fee(365, "every: year, anchor: calendar, month: 7"), soldOn + 365, soldOn + 365},
		{"30days", fee(30, "every: 30 days"), soldOn + 30, closedOn + 30},
		{"daily", fee(1, "every: day, anchor: calendar"), enteredOn + 1, 0},
		{"arrears", fee(31, monthly+", due: arrears"), enteredOn + 1, 0},
		{"twofees", twoFees, august, august + 31},
	}
}

// pair is two actions on one line, and the circumstances in which they happen.
type pair struct {
	actions [2]*lineAction
	days    [2]day
	kind    planKind
	origin  string          // sold, backdated or imported
	payment string          // prepaid or postpaid
	offer   string          // list, promoted or grandfathered
	status  *importedStatus // if the import brings the first action

	id         string
	line, twin *pairLine // there is no twin if it would do the same
}

func (p *pair) String() string {
	first := p.actions[0].name
	if p.status != nil {
		first = "imported-" + first
	}
	return fmt.Sprintf("%s,%s/%s/%s/%s/%s/%d,%d", first, p.actions[1].name, p.kind.name, p.origin, p.payment,
		p.offer, p.days[0].time().Day(), p.days[1].time().Day())
}

func (p *pair) has(names ...string) bool {
	return slices.Contains(names, p.actions[0].name) || slices.Contains(names, p.actions[1].name)
}

// pairVariants is the number of combinations of plan, origin and payment.
const pairVariants = 6 * 3 * 2

// variantsOf returns the variants of two actions. Their order, days and offers depend only on the actions' names, so a
// new action leaves the other pairs as they are.
func variantsOf(first, second *lineAction) (all []*pair) {
	var seed [32]byte
	copy(seed[:16], first.name)
	copy(seed[16:], second.name)
	dice := rand.New(rand.NewChaCha8(seed))
	for _, n := range dice.Perm(pairVariants) {
		p := &pair{
			actions: [2]*lineAction{first, second},
			kind:    planKinds()[n/6],
			origin:  []string{"sold", "backdated", "imported"}[n%3],
			payment: []string{"prepaid", "postpaid"}[n%2],
			offer:   oneOf(dice, "list", "list", "list", "promoted", "grandfathered"),
			days: oneOf(dice, [2]day{august - 2, august - 2}, [2]day{august - 3, august - 1},
				[2]day{august - 1, august + 1}, [2]day{august - 3, august + 2}),
		}
		if p.origin == "imported" && p.offer == "promoted" { // a package cannot describe a promotion
			p.offer = "list"
		}
		hasInvoice := p.origin != "imported" && p.kind.name != "arrears"
		if hasInvoice || !p.has("credit-note") {
			all = append(all, p)
		}
	}
	return all
}

// tier is one of a pair's plans. An equal plan has the same fees, but is sold with a set-up charge and a minimum term.
type tier struct {
	perDay amount
	equal  bool
}

// tiers returns the plans that the pair can reach.
func (p *pair) tiers() (all []tier) {
	first, second := p.actions[0].rise, p.actions[1].rise
	for _, rise := range slices.Compact(slices.Sorted(slices.Values([]amount{0, first, second, first + second}))) {
		all = append(all, tier{perDay: soldPrice + rise})
		if p.has("move") {
			all = append(all, tier{perDay: soldPrice + rise, equal: true})
		}
	}
	return all
}

// planID names a plan. Pairs share their plans, unless they publish versions.
func (p *pair) planID(t tier) string {
	id := fmt.Sprintf("%s-%s-%d", p.kind.name, p.offer, t.perDay/whole)
	if t.equal {
		id += "-equal"
	}
	if p.has("version") {
		id += "-" + p.id
	}
	return id
}

func feePlan(id, fees string) string {
	return fmt.Sprintf("id: %s\nname: %[1]s\ncurrency: EUR\nzone: %s\nservice: internet\noverrun: owed\n"+
		"profile: {session_limit: 1, interim: 60s}\nrecurring: [%s]\n", id, zone, fees)
}

// planFile is a version of a plan, whose price per day has risen by some amount.
func (p *pair) planFile(t tier, rise amount) string {
	file := feePlan(p.planID(t), p.kind.fees(t.perDay+rise))
	if t.equal {
		file += "one_time: [{name: set-up, price: 49.00, tax: STD}]\nterm: {months: 12, exit_fee: 120.00}\n"
	}
	if p.offer == "promoted" && t == (tier{perDay: soldPrice}) {
		file += "promotions: [{id: intro, name: Intro, kind: discount, percent: 20%, periods: 1}]\n"
	}
	return file
}

func (p *pair) versionFile(t tier, rise amount, from day) string {
	return p.planFile(t, rise) + fmt.Sprintf("valid_from: %s\n", from)
}

// catalogOf returns the plans and add-ons of some pairs. An add-on costs 1.00 a day.
func catalogOf(pairs []*pair) []string {
	var files []string
	for _, p := range pairs {
		for _, t := range p.tiers() {
			file := p.planFile(t, 0)
			if p.offer == "grandfathered" && t == (tier{perDay: soldPrice}) {
				file += "grandfathered: true\n---\n" + p.versionFile(t, whole, enteredOn+2)
			}
			files = append(files, file)
			if id := p.planID(t); p.has("add-on") {
				files = append(files, feePlan(id+"-tv", planKinds()[0].fees(whole))+"requires: ["+id+"]\n")
			}
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// publishAll publishes plan files, a hundred in a request: a file may have two versions, and a request takes 200.
func (w *world) publishAll(files []string) {
	for some := range slices.Chunk(files, 100) {
		w.post("/v1/offerings", strings.Join(some, "---\n"))
	}
}
