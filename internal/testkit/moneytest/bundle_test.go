package moneytest

import (
	"fmt"
	"strings"
)

// part is a service of a bundle, with its share of the fee.
type part struct {
	name, service, code string
	share               int64 // in millionths
	without             *plan // on which the others go on; nil if they end too
}

// bundles returns plans with parts, each after those that it names. The others are those of plans.
func bundles(others []*plan) []*plan {
	like := func(base *plan, name string, coins amount, parts ...part) *plan {
		p := *base
		terms := *p.versions[0].fees[0]
		terms.price = coins * p.currency.coin
		p.name, p.versions, p.parts = name, []version{{fees: []*recurring{&terms}}}, parts
		return &p
	}
	basic, net := others[0], others[1]
	duo := like(basic, "duo", 3333, part{"line", "internet", "STD", 666_667, nil}, part{"television", "tv", "LOW", 333_333, basic})
	return []*plan{
		duo,
		like(net, "duo-net", 4199, part{"line", "internet", "STD", 700_000, nil}, part{"television", "tv", "LOW", 300_000, net}),
		like(basic, "trio", 4990, part{"television", "tv", "LOW", 250_000, nil},
			part{"line", "internet", "STD", 600_000, nil}, part{"phone", "voice", "STD", 150_000, duo}),
	}
}

// withParts adds a plan's parts to its file.
func (p *plan) withParts(file string) string {
	if p.parts == nil {
		return file
	}
	var parts, services []string
	for _, x := range p.parts {
		text := fmt.Sprintf("{name: %s, service: %s, tax: %s, percent: %d.%04d%%", x.name, x.service, x.code, x.share/10_000, x.share%10_000)
		if x.without != nil {
			text += ", without: " + x.without.id()
		}
		if parts = append(parts, text+"}"); x.service != "internet" {
			services = append(services, x.service)
		}
	}
	return strings.Replace(file, "recurring: [{", fmt.Sprintf("services: [%s]\nrecurring: [{parts: [%s], ",
		strings.Join(services, ", "), strings.Join(parts, ", ")), 1)
}

// divide gives a fee or a refund its parts. Each coin goes to the part whose share is highest for twice its coins plus
// one, or to the first of equals.
func (c *charge) divide() {
	if c.plan.parts == nil {
		return
	}
	parts, coin := c.plan.parts, c.plan.currency.coin
	coins := make([]int64, len(parts))
	for range max(c.exact, -c.exact) / coin {
		best := 0
		for i, x := range parts {
			if x.share*(2*coins[best]+1) > parts[best].share*(2*coins[i]+1) {
				best = i
			}
		}
		coins[best]++
	}
	if c.exact < 0 {
		coin = -coin
	}
	undivided := *c
	for i, x := range parts {
		line := undivided
		line.part, line.code, line.exact = x.name, x.code, amount(coins[i])*coin
		c.parts = append(c.parts, &line)
	}
}

// bookParts books each part of a bundle's fee or refund. Those of an invoiced fee are refunded on one note.
func (a *account) bookParts(c *charge) {
	var invoice *debt
	back := map[*charge]amount{}
	for i, line := range c.parts {
		if a.earned == nil {
			a.earned = map[string]amount{}
		}
		if a.earned[c.plan.parts[i].service] += line.exact; c.kind == refund {
			line.reduces = c.reduces.parts[i]
		}
		switch {
		case line.exact == 0 && c.exact != 0:
		case c.kind == fee || line.reduces.debt == nil:
			a.book(line)
		default:
			a.noteExcess(line)
			if sum := a.refundable(line); sum > 0 {
				invoice, back[line.reduces] = line.reduces.debt, sum
			}
		}
	}
	if invoice != nil {
		a.creditNote(invoice, back)
	}
}

// buyBundle connects a bundle, or changes the plan to one.
func buyBundle(t *turn) string {
	if t.service == nil {
		return t.subscribeTo(t.world.bundles[t.code])
	}
	if !t.changeable() {
		return ""
	}
	p := pick(t, t.world.bundles[t.code], t.service.canTake)
	if p == nil {
		return ""
	}
	t.post("/v1/service-changes", t.atOnce(object{"process": "plan_change", "offering": p.id()}), nil)
	t.service.change(p, nil)
	return "buy the bundle " + p.name
}

// endPart ends a part of a bundle. The others go on as the plan that the part names, or end with it.
func endPart(t *turn) string {
	if !t.changeable() || t.service.plan.parts == nil {
		return ""
	}
	x := t.service.plan.parts[t.dice.IntN(len(t.service.plan.parts))]
	if x.without == nil && t.deposit != nil {
		return ""
	}
	var made struct{ Termination string }
	t.post("/v1/service-changes", t.atOnce(object{"process": "end_part", "part": x.name, "reason": "moving"}), &made)
	if x.without == nil {
		t.then = func() { t.closeTermination(made.Termination) }
		return t.ended("ending the part " + x.name)
	}
	t.service.change(x.without, nil)
	return "end the part " + x.name + ", and go on as " + x.without.name
}
