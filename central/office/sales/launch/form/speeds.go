package form

import (
	"slices"
	"strings"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

func (f *Form) speeds() {
	ctx, unlimited := f.ctx, web.T(f.ctx, "Empty means unlimited")
	s := f.section("speeds", web.T(ctx, "Speeds"), "")
	g := s.group("")
	g.line(f.top(), "profile.down", web.T(ctx, "Download speed"), f.speed()).hint(unlimited)
	g.line(f.top(), "profile.up", web.T(ctx, "Upload speed"), f.speed()).hint(unlimited)
	profiles, shown := f.top().each("profiles"), map[string]bool{}
	for n, rule := range f.top().each("switches") {
		g, boost := s.group(web.T(ctx, "Speed rule {n}", n+1)), false
		for i, c := range rule.each("when") {
			label := web.T(ctx, "When")
			if i > 0 {
				label = web.T(ctx, "And when")
			}
			f.condition(g, c, label)
			boost = boost || c.text("kind") == string(tariff.Turbo)
		}
		switch i := slices.IndexFunc(profiles, func(p place) bool { return p.text("name") == rule.text("profile") }); {
		case i < 0:
		case profiles[i].text("bar_service") == "true":
			g.Note = web.T(ctx, "The service stops.")
		case shown[profiles[i].path]:
			g.Note = web.T(ctx, "It has the speeds of an earlier rule.")
		default:
			shown[profiles[i].path] = true
			g.line(profiles[i], "down", web.T(ctx, "Download speed then"), f.speed()).hint(unlimited)
			g.line(profiles[i], "up", web.T(ctx, "Upload speed then"), f.speed()).hint(unlimited)
		}
		if !boost { // it goes with its add-on
			g.button("remove "+rule.path, web.T(ctx, "Remove"), func() { f.removeRule(rule.node) })
		}
	}
	if f.carriesData() {
		s.button("add slowdown", web.T(ctx, "Slow down after an allowance"), f.addSlowdown)
	}
	s.button("add timed speed", web.T(ctx, "Add a speed for a time window"), func() {
		if len(f.root.items("windows")) == 0 {
			f.addWindow()
		}
		f.addRule("timed", "kind", string(tariff.InWindow), "window", sheet.Scalar(f.root.items("windows")[0].text("name")))
	})
}

// addSlowdown adds a rule for when the first data allowance and all data packs are used up.
func (f *Form) addSlowdown() {
	a := f.root.find("allowances", func(a *node) bool { return a.text("unit") == string(tariff.Bytes) && a.text("sold_by") == "" })
	if a == nil {
		a = f.addAllowance(data(), "included data")
	}
	rule := f.addRule("slow", "kind", string(tariff.AllowanceUsed), "allowance", sheet.Scalar(a.text("name")))
	for _, pack := range f.root.items("allowances") {
		if pack.text("unit") == string(tariff.Bytes) && pack.text("sold_by") != "" {
			rule.add("when", "kind", string(tariff.AllowanceUsed), "allowance", sheet.Scalar(pack.text("name")))
		}
	}
	slow := f.root.find("profiles", having("name", rule.text("profile")))
	slow.set("down", "1Mbit")
	slow.set("up", "1Mbit")
}

// condition adds a drop-down list whose values are a condition's kind and the name of its part.
func (f *Form) condition(g *Group, c place, label string) {
	ctx := f.ctx
	var choices []web.Option
	for _, o := range f.namesOf("allowances") {
		choices = append(choices, web.Option{Value: string(tariff.AllowanceUsed) + ":" + o.Value, Label: web.T(ctx, "“{name}” is used up", o.Label)})
	}
	for _, o := range f.namesOf("windows") {
		choices = append(choices, web.Option{Value: string(tariff.InWindow) + ":" + o.Value, Label: web.T(ctx, "During “{name}”", o.Label)})
	}
	choices = append(choices, options(string(tariff.BalanceZero)+":", web.T(ctx, "No money is left"))...)
	if c.text("kind") == string(tariff.Turbo) {
		choices = options(string(tariff.Turbo)+":", web.T(ctx, "A speed boost is running"))
	}
	g.input(c.path, label, Select, []string{c.text("kind") + ":" + c.text("allowance") + c.text("window")}, func(v []string) {
		kind, name, _ := strings.Cut(v[0], ":")
		c.kids = nil
		c.set("kind", sheet.Scalar(kind))
		if kind == string(tariff.InWindow) {
			c.set("window", plain().token(name))
		} else {
			c.set("allowance", plain().token(name))
		}
	}).offer(choices)
}

// addRule adds a switch with one condition, and its profile with the usual speeds.
func (f *Form) addRule(name string, condition ...string) *node {
	name = f.fresh(name)
	f.root.add("profiles", "name", name, "down", plain().token(f.root.text("profile.down")), "up", plain().token(f.root.text("profile.up")))
	rule := f.root.add("switches", "profile", name)
	rule.add("when", condition...)
	return rule
}

// removeRule removes a switch, and its profile unless something else selects that.
func (f *Form) removeRule(rule *node) {
	name, used := rule.text("profile"), false
	f.root.drop("switches", same(rule))
	f.root.walk("", func(path string, n *node) { used = used || strings.HasSuffix(path, "].profile") && n.text("") == name })
	if !used {
		f.root.drop("profiles", having("name", name))
	}
}

func (f *Form) addWindow() *node {
	return f.root.add("windows", "name", f.fresh(web.T(f.ctx, "night")), "from", `"00:00"`, "to", `"06:00"`)
}

func (f *Form) windows() {
	ctx := f.ctx
	s := f.section("windows", web.T(ctx, "Time windows"), web.T(ctx, "A usage price, a speed or an allowance can apply in a window only."))
	days := options("mon", web.T(ctx, "Monday"), "tue", web.T(ctx, "Tuesday"), "wed", web.T(ctx, "Wednesday"), "thu", web.T(ctx, "Thursday"),
		"fri", web.T(ctx, "Friday"), "sat", web.T(ctx, "Saturday"), "sun", web.T(ctx, "Sunday"))
	for _, p := range f.top().each("windows") {
		g := s.group(p.text("name"))
		f.named(g, p, web.T(ctx, "Name of the window"), window)
		g.line(p, "from", web.T(ctx, "Window starts"), clock()).Placeholder = "00:00"
		g.line(p, "to", web.T(ctx, "Window ends"), clock()).Placeholder = "24:00"
		g.boxes(p, "days", web.T(ctx, "Only on these days"), days).moreIfEmpty()
		g.flag(p, "holidays", web.T(ctx, "Only on holidays")).moreIfEmpty()
		g.line(p, "weight", web.T(ctx, "Priority"), decimal("")).hint(web.T(ctx, "Where windows overlap, the higher one wins")).more()
		f.removable(g, p, window)
	}
	if len(s.Groups) > 0 || f.root.get("holidays") != nil {
		s.group("").list(f.top(), "holidays", web.T(ctx, "Holidays")).
			hint(web.T(ctx, "Dates such as 2027-12-25, separated by commas")).moreIfEmpty().Code = true
	}
	s.button("add window", web.T(ctx, "Add a time window"), func() { f.addWindow() })
}

// clock is for a time of day. It accepts Arabic digits, and an hour alone.
func clock() format {
	return format{code: true, write: func(typed string) string {
		text := web.NewForm("time", typed).Decimal("time")
		if text = strings.ReplaceAll(text, ".", ":"); !strings.Contains(text, ":") && number.MatchString(text) {
			text += ":00"
		}
		return sheet.Scalar(text)
	}}
}
