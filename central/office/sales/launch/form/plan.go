package form

import (
	"cmp"
	"slices"
	"strconv"

	"meridian/central/office/customers/offerings"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

func (f *Form) plan() {
	ctx, p, published := f.ctx, f.top(), f.options.Published != nil
	g := f.section("plan", web.T(ctx, "Plan"), "").group("")
	g.line(p, "name", web.T(ctx, "Name"), plain()).required()
	f.translations(g, p)
	g.line(p, "id", web.T(ctx, "ID"), code()).hint(web.T(ctx, "Permanent, such as home-100")).ReadOnly = published
	g.line(p, "valid_from", web.T(ctx, "Starts"), f.date()).hint(web.T(ctx, "Empty means at once. A start within the lead time needs approval."))
	g.line(p, "currency", web.T(ctx, "Currency"), code()).required().more().ReadOnly = published
	g.line(p, "zone", web.T(ctx, "Time zone"), code()).more()
	g.choice(p, "service", web.T(ctx, "Main service"), f.services()).more()
	g.flag(p, "grandfathered", web.T(ctx, "Subscribers keep this version when a newer one starts")).moreIfEmpty()
	f.term(g, p)
}

// Uses reports whether a section has the name, the price, the speed, or something else that the plan offers or demands.
func (f *Form) Uses(s *Section) bool {
	switch s.ID {
	case "plan", "fees", "speeds":
		return true
	case "network":
		return false
	}
	return slices.ContainsFunc(s.Groups, func(g *Group) bool {
		return g.Title != "" || slices.ContainsFunc(g.Inputs, func(in *Input) bool { return cmp.Or(in.Values...) != "" })
	})
}

// DropBorrowedNames clears the id and the translations that a new plan has from its model, if the submitted values give it
// another name. Call it before Apply, which sets those that were typed, and makes an id from the name.
func (f *Form) DropBorrowedNames(submitted *web.Form, borrowed func(id string) bool) {
	name := submitted.Get("name")
	if f.options.Published != nil || name == "" || name == f.root.text("name") || !borrowed(f.root.text("id")) {
		return
	}
	for _, key := range []string{"id", "names.ru", "names.ar", "names.en"} {
		f.root.set(key, "")
	}
}

// Blank gives a document without charges its first fee.
func (f *Form) Blank() { f.addFee() }

func (f *Form) addFee() {
	fee := f.root.add("recurring", "name", f.fresh("monthly fee"), "every", "month", "anchor", "calendar", "proration",
		"actual-days", "cancel", "unused", "tax", f.taxCode())
	if first := f.root.items("recurring")[0]; first != fee && first.text("every") == "month" { // both fall due together
		for _, key := range []string{"anchor", "day", "proration", "due", "cancel"} {
			fee.set(key, decimal("").token(first.text(key)))
		}
	}
}

// taxCode returns the token of the tax code for a new charge: that of the first charge.
func (f *Form) taxCode() string {
	for _, list := range charge.lists() {
		if items := f.root.items(list); len(items) > 0 {
			return plain().token(items[0].text("tax"))
		}
	}
	return ""
}

func (f *Form) tax(g *Group, p place) {
	g.line(p, "tax", web.T(f.ctx, "Tax code"), code()).hint(web.T(f.ctx, "Empty means the default tax")).more()
}

func (f *Form) periods() (out []web.Option) {
	for _, e := range []offerings.Every{
		{Count: 1, Unit: "month"}, {Count: 30, Unit: "day"}, {Count: 1, Unit: "day"}, {Count: 1, Unit: "week"},
		{Count: 3, Unit: "month"}, {Count: 6, Unit: "month"}, {Count: 1, Unit: "year"},
	} {
		value := e.Unit
		if e.Count > 1 {
			value = strconv.Itoa(e.Count) + " " + e.Unit + "s"
		}
		out = append(out, web.Option{Value: value, Label: e.Text(f.ctx)})
	}
	return out
}

// period adds the inputs for how often a fee or an allowance recurs. It returns that of the period.
func (f *Form) period(g *Group, p place, choices []web.Option) *Input {
	in := g.choice(p, "every", web.T(f.ctx, "Period"), choices).then(func() {
		if every := p.text("every"); every == "" || every == "30 days" { // neither can follow the calendar
			p.set("anchor", "")
			p.set("day", "")
		}
	})
	g.choice(p, "anchor", web.T(f.ctx, "Periods start"),
		options("anniversary", web.T(f.ctx, "On the day of activation"), "calendar", web.T(f.ctx, "With the calendar"))).more()
	return in
}

func (f *Form) fees() {
	ctx := f.ctx
	s := f.section("fees", web.T(ctx, "Fees"), "")
	for _, p := range f.top().each("recurring") {
		g := s.group(f.title(p.node))
		f.feePrice(g, p)
		f.named(g, p, web.T(ctx, "Name on the invoice"), charge)
		if !inShares(p.node) {
			f.partPeriods(g, p)
		}
		g.choice(p, "due", web.T(ctx, "Charged"), options("advance", web.T(ctx, "In advance"), "arrears",
			web.T(ctx, "At the end of the period"))).more().then(func() {
			if p.text("due") == "arrears" {
				p.set("cancel", "")
			}
		})
		f.tax(g, p)
		f.removable(g, p, charge)
	}
	for _, p := range f.top().each("one_time") {
		g := s.group(f.title(p.node))
		g.line(p, "price", web.T(ctx, "Setup fee"), f.money()).required()
		f.named(g, p, web.T(ctx, "Name on the invoice"), charge)
		f.tax(g, p)
		f.removable(g, p, charge)
	}
	if len(f.root.items("recurring")) > 0 || f.root.get("into_debt") != nil {
		f.debt(s)
	}
	s.button("add fee", web.T(ctx, "Add a fee"), f.addFee)
	s.button("add setup", web.T(ctx, "Add a setup fee"), func() { f.root.add("one_time", "name", f.fresh("setup fee"), "tax", f.taxCode()) })
}

// partPeriods adds the inputs for what a part of a fee's period costs.
func (f *Form) partPeriods(g *Group, p place) {
	ctx := f.ctx
	g.line(p, "day", web.T(ctx, "First day of a calendar month"), decimal("")).moreIfEmpty()
	g.choice(p, "proration", web.T(ctx, "A partial period costs"), options("none", web.T(ctx, "The whole fee"),
		"actual-days", web.T(ctx, "By the day"), "fixed-30", web.T(ctx, "By the day, with 30 days in a month"))).more()
	g.choice(p, "cancel", web.T(ctx, "Refund on cancellation"), options("none", web.T(ctx, "Nothing"),
		"unused", web.T(ctx, "The unused part"), "full", web.T(ctx, "The whole fee"))).more()
}

// partners lists the shares of all charges. Choosing another charge moves a share.
func (f *Form) partners() {
	ctx := f.ctx
	s := f.section("partners", web.T(ctx, "Partner shares"), web.T(ctx, "A partner gets a percentage of what customers pay for a charge."))
	var charges []place
	for _, list := range charge.lists() {
		charges = append(charges, f.top().each(list)...)
	}
	names := f.namesOf(charge.lists()...)
	for _, p := range f.parts() {
		charges, names = append(charges, p), append(names, web.Option{Value: p.text("name"), Label: f.title(p.node)})
	}
	for _, c := range charges {
		for _, p := range c.each("shares") {
			g, owner := s.group(web.Join(ctx, f.title(c.node), p.text("partner"))), c.node
			g.line(p, "partner", web.T(ctx, "Partner"), plain()).required()
			g.line(p, "percent", web.T(ctx, "Partner's share"), percent()).required()
			g.input(p.name("of"), web.T(ctx, "Share of"), Select, []string{c.text("name")}, func(v []string) {
				if i := slices.IndexFunc(charges, func(to place) bool { return to.text("name") == v[0] }); i >= 0 {
					owner.drop("shares", same(p.node))
					owner = charges[i].node
					owner.put("shares", &node{list: true, kids: append(owner.items("shares"), p.node)})
				}
			}).offer(names)
			g.button("remove "+p.path, web.T(ctx, "Remove"), func() { owner.drop("shares", same(p.node)) })
		}
	}
	if len(charges) > 0 {
		s.button("add share", web.T(ctx, "Add a partner's share"), func() { charges[0].add("shares") })
	}
}

func (f *Form) sale() {
	ctx, p, anyone := f.ctx, f.top(), web.T(f.ctx, "Separate them with commas. Empty means all.")
	g := f.section("sale", web.T(ctx, "Who can buy it"), "").group("")
	g.line(p, "eligibility.until", web.T(ctx, "Sale ends"), f.date()).hint(web.T(ctx, "Subscribers keep it after that."))
	g.boxes(p, "eligibility.customer_types", web.T(ctx, "Only for"), options("person", web.T(ctx, "Individuals"), "company", web.T(ctx, "Companies")))
	g.list(p, "eligibility.regions", web.T(ctx, "Regions")).hint(anyone).moreIfEmpty()
	g.list(p, "eligibility.segments", web.T(ctx, "Segments")).hint(anyone).moreIfEmpty()
	g.list(p, "eligibility.channels", web.T(ctx, "Sales channels")).
		hint(web.T(ctx, "To offer a new plan in self-care too, enter: office, self-care. Empty means all other channels."))
	g.line(p, "eligibility.from", web.T(ctx, "Sale starts"), f.date()).moreIfEmpty()
}

func (f *Form) network() {
	ctx, p := f.ctx, f.top()
	g := f.section("network", web.T(ctx, "Network and credit"), "").group("")
	g.line(p, "profile.session_limit", web.T(ctx, "Sessions at once"), decimal("")).required()
	g.choice(p, "overrun", web.T(ctx, "Usage beyond the balance"), options("owed", web.T(ctx, "Becomes a debt"), "absorbed", web.T(ctx, "Is written off")))
	g.line(p, "offline_allowance", web.T(ctx, "Offline credit"), f.money()).hint(web.T(ctx, "Usable while the region is offline")).more()
	g.line(p, "profile.interim", web.T(ctx, "Accounting interval"), f.step("seconds")).required().more()
	g.line(p, "profile.pool", web.T(ctx, "Address pool"), code()).moreIfEmpty()
	g.line(p, "reservation.quota", web.T(ctx, "Volume reserved at a time"), code()).more()
	g.line(p, "reservation.ttl", web.T(ctx, "Reservation lasts"), f.step("seconds")).more()
}

func (f *Form) discounts() {
	ctx, unlimited := f.ctx, web.T(f.ctx, "Empty means unlimited")
	s := f.section("discounts", web.T(ctx, "Discounts"), "")
	for _, p := range f.top().each("promotions") {
		g, kind := s.group(f.title(p.node)), p.text("kind")
		if f.launched(g, p) {
			continue
		}
		g.line(p, "name", web.T(ctx, "Promotion name"), plain()).required()
		f.translations(g, p)
		for i, t := range p.each("tenure") {
			g.line(t, "months", web.T(ctx, "Step {n}: months as a customer", i+1), decimal(""))
			g.line(t, "percent", web.T(ctx, "Step {n}: percentage", i+1), percent())
		}
		for i, t := range p.each("bonus") {
			g.line(t, "from", web.T(ctx, "Step {n}: payment from", i+1), f.money())
			g.line(t, "percent", web.T(ctx, "Step {n}: percentage", i+1), percent()).moreIfEmpty()
			g.line(t, "amount", web.T(ctx, "Step {n}: amount", i+1), f.money()).moreIfEmpty()
		}
		if p.get("bonus") == nil {
			if kind != "trial" && kind != "loyalty" {
				g.line(p, "percent", web.T(ctx, "Percentage off"), percent())
				g.line(p, "amount", web.T(ctx, "Amount off"), f.money())
			}
			f.duration(g, p, kind == "trial")
			f.applies(g, p)
		}
		if !f.offer(g, p) {
			g.line(p, "budget", web.T(ctx, "Total budget"), f.money()).hint(unlimited).moreIfEmpty()
			g.line(p, "until", web.T(ctx, "Promotion ends"), f.date()).moreIfEmpty()
		}
		g.line(p, "budget_per_person", web.T(ctx, "Budget for each customer"), f.money()).hint(unlimited).moreIfEmpty()
		g.button("remove "+p.path, web.T(ctx, "Remove"), func() { f.root.drop("promotions", same(p.node)) })
	}
	s.button("add discount", web.T(ctx, "Add a discount"), func() {
		id := "discount"
		for n := 2; f.root.find("promotions", having("id", id)) != nil; n++ {
			id = "discount-" + strconv.Itoa(n)
		}
		p := f.root.add("promotions", "id", id, "kind", "discount")
		if fees := f.root.items("recurring"); len(fees) > 0 {
			p.set("periods", "3")
			p.set("part_period", "extra")
			p.setTexts("applies", fees[0].text("name"))
			startOffer(p, string(tariff.Anyone))
		}
	})
}

// duration adds the inputs for how long a discount lasts.
func (f *Form) duration(g *Group, p place, free bool) {
	label, hint := web.T(f.ctx, "Number of periods"), web.T(f.ctx, "Empty means unlimited")
	if free {
		label, hint = web.T(f.ctx, "Free periods"), ""
	}
	g.line(p, "periods", label, decimal("")).hint(hint).then(func() {
		if p.text("periods") == "" {
			p.set("part_period", "")
		}
	})
	g.choice(p, "part_period", web.T(f.ctx, "A first partial period"),
		options("counts", web.T(f.ctx, "Counts as one of the periods"), "extra", web.T(f.ctx, "Comes on top of the full periods"))).more()
}
