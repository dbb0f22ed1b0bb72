package form

import (
	"cmp"
	"slices"
	"strings"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// Limits of what one usage component shows. The rest is kept.
const (
	maxRates    = 40
	maxPrefixes = 100
)

// traffic is a usual kind of usage, which the form can add.
type traffic struct {
	name, service string
	unit          tariff.Unit
	price         string // the token of a price that has no amount yet
}

func data() traffic { return traffic{"data", "", tariff.Bytes, `" per 1GB"`} }

func calls() traffic { return traffic{"calls", "voice", tariff.Seconds, `" per 1m"`} }

func messages() traffic { return traffic{"messages", "sms", tariff.Events, ""} }

// component returns the usage component of a kind, or nil.
func (f *Form) component(t traffic) *node {
	return f.root.find("usage", func(u *node) bool {
		return u.text("unit") == string(t.unit) && (t.unit == tariff.Bytes || f.serviceOf(u) == t.service)
	})
}

// carriesData reports whether the form can add data. The language meters bytes only if the main service does.
func (f *Form) carriesData() bool {
	return f.component(data()) != nil || slices.Contains([]string{"internet", "mobile"}, f.root.text("service"))
}

// need returns the usage component of a kind, and adds it if there is none.
func (f *Form) need(t traffic) *node {
	if u := f.component(t); u != nil {
		return u
	}
	if t.unit == tariff.Bytes {
		t.service = f.root.text("service")
	}
	f.fence(t.unit)
	u := f.root.add("usage", "name", f.fresh(t.name), "service", f.include(t.service), "unit", string(t.unit), "tax", f.taxCode())
	if t.unit == tariff.Events {
		translate(u, "сообщения", "الرسائل")
	}
	u.add("rates", "price", t.price)
	return u
}

// translate gives a new part the translations of its default name.
func translate(part *node, ru, ar string) {
	part.set("names.ru", sheet.Scalar(ru))
	part.set("names.ar", sheet.Scalar(ar))
}

// price adds the inputs of a price: its amount and, for bytes and seconds, the quantity that it is for.
func (f *Form) price(g *Group, p place, unit, label string) {
	amount, per, has := strings.Cut(p.text("price"), " per ")
	choices := map[string][]string{"bytes": {"1GB", "100MB", "1MB"}, "seconds": {"1m", "30m", "1h"}}[unit]
	switch {
	case unit == string(tariff.Money) && !has:
		g.line(p, "price", label, percent()).required()
		return
	case choices == nil && !has:
		g.line(p, "price", label, f.money()).required()
		return
	case !has:
		per = choices[0]
	}
	store := func() { p.set("price", sheet.Scalar(amount+" per "+per)) }
	in := g.input(p.name("price"), label, Line, []string{amount}, func(v []string) { amount = v[0]; store() }).required()
	in.Type, in.Unit = "decimal", f.root.text("currency")
	if !slices.Contains(choices, per) {
		choices = append(choices, per)
	}
	var pers []web.Option
	for _, value := range choices {
		x := f.step(unit)
		if n, err := sheet.ParseQuantity(value, tariff.Unit(unit)); err == nil && (n%1e9 == 0 || unit == string(tariff.Seconds) && n%60 == 0) {
			x = f.quantity(unit)
		}
		pers = append(pers, web.Option{Value: value, Label: x.show(value) + " " + x.unit})
	}
	g.input(p.name("per"), web.T(f.ctx, "Price is for"), Select, []string{per}, func(v []string) { per = v[0]; store() }).offer(pers)
}

// isAddOn reports whether a usage component sells a pack or a speed boost.
func (f *Form) isAddOn(u *node) bool {
	return u.text("service") == tariff.TurboService || f.root.find("allowances", having("sold_by", u.text("name"))) != nil
}

func (f *Form) usage() {
	ctx := f.ctx
	s := f.section("usage", web.T(ctx, "Usage prices"), web.T(ctx, "They apply beyond the allowances. Enter 0 for usage that is free."))
	for _, p := range f.top().each("usage") {
		if f.isAddOn(p.node) || bursts(p.node) {
			continue
		}
		g := f.rates(s, p, web.T(ctx, "Usage price"))
		if usual := p.find("rates", having("window", "")); usual != nil && usual.text("mode") != "volume" {
			g.button("add rate "+p.path, web.T(ctx, "Add a price for a time window"), func() { f.addRate(p.node, usual) })
		}
		if f.isClass(p.node) {
			f.class(g, p)
		} else {
			f.removable(g, p, charge)
		}
	}
	for _, x := range []struct {
		traffic
		label string
	}{{data(), web.T(ctx, "Add a price for data")}, {calls(), web.T(ctx, "Add a price for calls")}, {messages(), web.T(ctx, "Add a price for messages")}} {
		if f.component(x.traffic) == nil && (x.unit != tariff.Bytes || f.carriesData()) {
			s.button("add usage "+x.name, x.label, func() { f.need(x.traffic) })
		}
	}
	if f.takesClasses() {
		s.button("add class", web.T(ctx, "Add a price for a traffic class"), f.addClass)
	}
	f.burst(s)
}

// addRate adds a rate like usual for a window that has none.
func (f *Form) addRate(usage, usual *node) {
	w := f.root.find("windows", func(w *node) bool {
		return usage.find("rates", func(r *node) bool { return r.text("window") == w.text("name") && r.text("zone") == usual.text("zone") }) == nil
	})
	if w == nil {
		w = f.addWindow()
	}
	r := usage.add("rates", "window", sheet.Scalar(w.text("name")))
	for _, key := range []string{"zone", "fee", "first", "next"} {
		if n := usual.get(key); n != nil {
			r.set(key, n.token)
		}
	}
	if _, per, ok := strings.Cut(usual.text("price"), " per "); ok {
		r.set("price", sheet.Scalar(" per "+per))
	}
}

// rates adds the groups of a usage component, and returns the first. A plain first rate shares that one.
func (f *Form) rates(s *Section, u place, label string) *Group {
	ctx, unit, first := f.ctx, u.text("unit"), s.group(f.title(u.node))
	all := u.each("rates")
	for i, p := range all[:min(len(all), maxRates)] {
		g := first
		if i > 0 || p.text("zone")+p.text("window") != "" {
			g = s.group(web.Join(ctx, first.Title, p.text("zone"), p.text("window")))
			if len(all) > 1 {
				g.button("remove "+p.path, web.T(ctx, "Remove"), func() { u.drop("rates", same(p.node)) })
			}
		}
		tiers := p.each("tiers")
		if len(tiers) == 0 {
			f.price(g, p, unit, label)
		}
		for n, t := range tiers {
			if n < len(tiers)-1 {
				g.line(t, "up_to", web.T(ctx, "Step {n}: up to", n+1), f.quantity(unit)).required()
			}
			f.price(g, t, unit, web.T(ctx, "Step {n}: price", n+1))
			g.line(t, "flat", web.T(ctx, "Step {n}: amount", n+1), f.money()).moreIfEmpty()
		}
		if p.text("window") != "" {
			g.choice(p, "window", web.T(ctx, "Time window"), append(options("", web.T(ctx, "At other times")), f.namesOf("windows")...))
		}
		g.line(p, "fee", web.T(ctx, "Connection fee"), f.money()).hint(web.T(ctx, "For each session, call or sale")).moreIfEmpty()
		if unit == string(tariff.Bytes) || unit == string(tariff.Seconds) {
			g.line(p, "first", web.T(ctx, "First billing step"), f.step(unit)).more()
			g.line(p, "next", web.T(ctx, "Billing step"), f.step(unit)).more()
		}
	}
	f.named(first, u, web.T(ctx, "Name on the invoice"), charge)
	first.line(u, "min_event", web.T(ctx, "Minimum for a session or sale"), f.money()).moreIfEmpty()
	if u.text("counted") == string(tariff.ByPeriod) {
		label := web.T(ctx, "Maximum for a period")
		if u.text("every") == "day" {
			label = web.T(ctx, "Maximum for a day")
		}
		first.line(u, "max_period", label, f.money()).moreIfEmpty()
		first.line(u, "free.events", web.T(ctx, "Free in each period"), decimal("")).moreIfEmpty()
	}
	for _, d := range u.each("destinations") {
		if len(d.items("prefixes")) <= maxPrefixes && len(u.items("destinations")) <= maxRates {
			first.list(d, "prefixes", web.T(ctx, "Prefixes of {zone}", d.text("zone"))).more().Code = true
		}
	}
	f.tax(first, u)
	return first
}

func (f *Form) allowances() {
	ctx := f.ctx
	s := f.section("allowances", web.T(ctx, "Allowances"), "")
	for _, p := range f.top().each("allowances") {
		if p.text("sold_by") != "" {
			continue
		}
		g, quantity := s.group(f.title(p.node)), f.quantity(p.text("unit"))
		g.line(p, "amount", web.T(ctx, "Allowance"), quantity).required()
		f.period(g, p, append(options("", web.T(ctx, "once")), f.periods()...))
		f.named(g, p, web.T(ctx, "Name of the allowance"), allowance)
		f.validity(g, p).moreIfEmpty()
		rolled := p.get("rollover") != nil
		g.line(p, "rollover.max", web.T(ctx, "Carry over at most"), quantity).
			hint(web.T(ctx, "Empty means that the unused part is lost")).moreIfEmpty().then(func() {
			if p.text("rollover.max") == "" {
				p.set("rollover", "")
			} else if !rolled {
				p.set("rollover.add", "true")
			}
		})
		if windows := f.namesOf("windows"); len(windows) > 0 {
			g.boxes(p, "filter.windows", web.T(ctx, "Only in these time windows"), windows).moreIfEmpty()
		}
		f.removable(g, p, allowance)
	}
	if f.carriesData() {
		s.button("add data", web.T(ctx, "Add data"), func() { f.addAllowance(data(), "included data") })
	}
	s.button("add minutes", web.T(ctx, "Add minutes"), func() { translate(f.addAllowance(calls(), "minutes"), "минуты", "الدقائق") })
	s.button("add messages", web.T(ctx, "Add messages"), func() {
		translate(f.addAllowance(messages(), "included messages"), "включённые сообщения", "الرسائل المشمولة")
	})
}

// addAllowance adds an allowance that renews with the first fee.
func (f *Form) addAllowance(t traffic, name string) *node {
	u, every, anchor := f.need(t), "month", "calendar"
	if fees := f.root.items("recurring"); len(fees) > 0 && !inShares(fees[0]) {
		every, anchor = cmp.Or(fees[0].text("every"), every), fees[0].text("anchor")
	}
	a := f.root.add("allowances", "name", f.fresh(name), "unit", string(t.unit), "every", sheet.Scalar(every), "anchor", plain().token(anchor))
	a.setTexts("filter.usage", u.text("name"))
	return a
}

func (f *Form) validity(g *Group, p place) *Input {
	days := func(n int) string { return web.N(f.ctx, n, "{n} day", "{n} days") }
	return g.choice(p, "valid_for", web.T(f.ctx, "Valid for"),
		options("", web.T(f.ctx, "As long as the plan"), "day", days(1), "7 days", days(7), "30 days", days(30), "90 days", days(90), "365 days", days(365)))
}

func (f *Form) sharing() {
	ctx := f.ctx
	s := f.section("sharing", web.T(ctx, "Family sharing"), web.T(ctx, "The services of one account can use an allowance together. Add the allowance first."))
	for _, p := range f.top().each("allowances") {
		if p.text("sold_by") != "" {
			continue
		}
		g, shared := s.group(f.title(p.node)), p.get("shared") != nil
		share := func() {
			if p.text("shared.pool") == "" {
				p.set("shared.pool", sheet.Scalar("family "+p.text("name"))) // each allowance needs a pool of its own
			}
		}
		limit := g.line(p, "shared.per_child", web.T(ctx, "Limit for each member"), f.quantity(p.text("unit"))).
			hint(web.T(ctx, "Empty means unlimited")).then(share)
		box := g.box(p.name("shared.pool"), web.T(ctx, "Shared by the family"), shared, func(on bool) {
			if share(); !on {
				p.set("shared", "")
			}
		})
		set := limit.set
		limit.set = func(v []string) {
			if !shared || p.get("shared") != nil { // otherwise the box was just cleared
				set(v)
			}
		}
		g.Inputs = []*Input{box, limit}
	}
}

func (f *Form) addOns() {
	ctx := f.ctx
	s := f.section("add-ons", web.T(ctx, "Add-ons"), web.T(ctx, "Subscribers buy them when they need more."))
	for _, u := range f.top().each("usage") {
		if !f.isAddOn(u.node) {
			continue
		}
		g := f.rates(s, u, web.T(ctx, "Price of the add-on"))
		for _, p := range f.top().each("allowances") {
			if p.text("sold_by") == u.text("name") {
				g.line(p, "amount", web.T(ctx, "The add-on gives"), f.quantity(p.text("unit"))).required()
				f.validity(g, p)
			}
		}
		g.button("remove "+u.path, web.T(ctx, "Remove"), func() { f.removeAddOn(u.node) })
	}
	if f.carriesData() {
		s.button("add data pack", web.T(ctx, "Add a data pack"), func() {
			f.addPack(data(), "data pack", "extra data", "пакет трафика", "حزمة بيانات")
		})
	}
	s.button("add minutes pack", web.T(ctx, "Add a pack of minutes"), func() {
		f.addPack(calls(), "minutes pack", "extra minutes", "пакет минут", "حزمة دقائق")
	})
	if f.root.find("usage", having("service", tariff.TurboService)) == nil {
		s.button("add boost", web.T(ctx, "Add a speed boost"), f.addBoost)
	}
	if len(f.options.Plans) > 0 {
		f.requirements(s.group(""))
	}
}

// requirements adds the inputs that make the plan an add-on.
func (f *Form) requirements(g *Group) {
	p, ctx := f.top(), f.ctx
	if len(p.items("requires")) <= 1 {
		g.input("requires", web.T(ctx, "This plan is itself an add-on to"), Select,
			[]string{strings.Join(p.texts("requires"), "")}, func(v []string) {
				p.setTexts("requires", slices.DeleteFunc(v, func(id string) bool { return id == "" })...)
			}).offer(append(options("", web.T(ctx, "No other plan")), f.options.Plans...)).moreIfEmpty()
	}
	kinds := append(options("", web.None), f.services()...)
	g.choice(p, "requires_service", web.T(ctx, "It is an add-on to any plan of this kind"), kinds).moreIfEmpty()
	g.boxes(p, "requires_one_of", web.T(ctx, "It is an add-on to any of these plans"), f.options.Plans).moreIfEmpty()
}

// addPack adds a pack. It lifts the slowdowns that follow an allowance of its unit.
func (f *Form) addPack(t traffic, name, balance, ru, ar string) {
	of := f.need(t)
	f.fence(tariff.Events)
	u := f.root.add("usage", "name", f.fresh(name), "unit", string(tariff.Events), "tax", f.taxCode())
	u.add("rates")
	a := f.root.add("allowances", "name", f.fresh(balance), "unit", string(t.unit), "sold_by", sheet.Scalar(u.text("name")), "valid_for", "30 days")
	a.setTexts("filter.usage", of.text("name"))
	translate(u, ru, ar)
	translate(a, ru, ar)
	for _, s := range f.root.items("switches") {
		if s.find("when", func(c *node) bool {
			return f.root.find("allowances", having("name", c.text("allowance"))).text("unit") == string(t.unit)
		}) != nil {
			s.add("when", "kind", string(tariff.AllowanceUsed), "allowance", sheet.Scalar(a.text("name")))
		}
	}
}

func (f *Form) addBoost() {
	f.fence(tariff.Seconds)
	u := f.root.add("usage", "name", f.fresh("speed boost"), "service", f.include(tariff.TurboService), "unit", string(tariff.Seconds), "tax", f.taxCode())
	translate(u, "ускорение", "زيادة السرعة")
	u.add("rates", "price", `" per 1h"`, "next", "1h")
	boost := f.addRule("boost", "kind", string(tariff.Turbo))
	others := f.root.items("switches")
	f.root.put("switches", &node{list: true, kids: append([]*node{boost}, others[:len(others)-1]...)}) // the first match wins
}

// removeAddOn removes a component with the packs or the speed that it sells.
func (f *Form) removeAddOn(u *node) {
	before, removed := f.String(), true
	for _, a := range slices.Clone(f.root.items("allowances")) {
		removed = removed && (a.text("sold_by") != u.text("name") || f.remove(a, allowance))
	}
	if !removed || !f.remove(u, charge) {
		if d, ok := parse(before); ok {
			*f.Document = *d
		}
		return
	}
	if u.text("service") == tariff.TurboService {
		f.root.drop("services", having("", tariff.TurboService))
		for _, s := range slices.Clone(f.root.items("switches")) {
			if s.find("when", having("kind", string(tariff.Turbo))) != nil {
				f.removeRule(s)
			}
		}
	}
}
