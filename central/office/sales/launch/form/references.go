package form

import (
	"regexp"
	"slices"
	"strings"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// kind is a kind of part that other parts refer to by name.
type kind int

const (
	charge kind = iota
	allowance
	window
)

// lists returns where the parts of a kind are.
func (k kind) lists() []string {
	return [][]string{charge: {"recurring", "one_time", "usage"}, allowance: {"allowances"}, window: {"windows"}}[k]
}

// referring matches the paths that hold the name of a part, by its kind.
var referring = []*regexp.Regexp{
	charge:    regexp.MustCompile(`\.(applies|sold_by|rated_by|filter\.usage|on)$`),
	allowance: regexp.MustCompile(`\.(allowance|on|balance|gives)$`),
	window:    regexp.MustCompile(`\.(window|filter\.windows)$`),
}

// references returns the scalars that name a part.
func (f *Form) references(k kind, name string) (out []*node) {
	f.root.walk("", func(path string, n *node) {
		for _, x := range append([]*node{n}, n.kids...) {
			if x.token != "" && x.text("") == name && referring[k].MatchString(path) {
				out = append(out, x)
			}
		}
	})
	return out
}

func (f *Form) taken(name string, lists ...string) bool {
	return slices.ContainsFunc(lists, func(list string) bool { return f.root.find(list, having("name", name)) != nil })
}

// rename changes a part's name and the references to it. It refuses a name that would confuse those.
func (f *Form) rename(part *node, k kind, name string) {
	old, rivals := part.text("name"), k.lists()
	if k != window { // a threshold can watch either
		rivals = slices.Concat(charge.lists(), allowance.lists())
	}
	if name == "" || f.taken(name, rivals...) {
		f.refusal = web.T(f.ctx, "“{name}” keeps its name, because the new one is empty or already used.", old)
		return
	}
	for _, n := range f.references(k, old) {
		n.token = sheet.Scalar(name)
	}
	part.set("name", sheet.Scalar(name))
}

// remove takes a part out, with the thresholds that watch it. It leaves a list or a rule that names other parts too.
// If the part is still needed then, nothing changes, and remove returns false.
func (f *Form) remove(part *node, k kind) bool {
	name, before := part.text("name"), f.String()
	if k != window {
		f.root.drop("thresholds", having("on", name))
	}
	for _, s := range f.root.items("switches") {
		if k == allowance && len(s.items("when")) > 1 {
			s.drop("when", having("allowance", name))
		}
	}
	for _, p := range f.root.items("promotions") {
		if k == charge && len(p.items("applies")) > 1 {
			p.drop("applies", having("", name))
		}
	}
	if len(f.references(k, name)) > 0 {
		f.refusal = web.T(f.ctx, "“{name}” is still used by a price, an allowance, a speed rule or a discount. Change or remove that first.", f.title(part))
		if d, ok := parse(before); ok {
			*f.Document = *d
		}
		return false
	}
	for _, list := range k.lists() {
		f.root.drop(list, same(part))
	}
	return true
}

func (f *Form) removable(g *Group, p place, k kind) {
	g.button("remove "+p.path, web.T(f.ctx, "Remove"), func() { f.remove(p.node, k) })
}

var notInID = regexp.MustCompile(`[^a-z0-9]+`)

// complete adds the technical settings that a change has made necessary.
func (f *Form) complete() {
	f.dropPeriods()
	if f.root.text("id") == "" {
		f.root.set("id", plain().token(strings.Trim(notInID.ReplaceAllString(strings.ToLower(f.root.text("name")), "-"), "-")))
	}
	metered, priced := tariff.Bytes, false
	for _, u := range slices.Backward(f.root.items("usage")) {
		unit := tariff.Unit(u.text("unit"))
		if unit != tariff.Bytes && unit != tariff.Seconds || u.text("service") == tariff.TurboService {
			continue
		}
		if priced = priced || hasPrice(u); f.serviceOf(u) == f.root.text("service") {
			metered = unit
		}
	}
	quota := f.root.text("reservation.quota")
	if _, err := sheet.ParseQuantity(quota, metered); err != nil && (priced && f.root.get("reservation") == nil || quota != "") {
		f.root.set("reservation.quota", map[tariff.Unit]string{tariff.Bytes: "100MB", tariff.Seconds: "5m"}[metered])
	}
	if priced && f.root.text("reservation.ttl") == "" {
		interim, _ := sheet.ParseQuantity(f.root.text("profile.interim"), tariff.Seconds) // a wrong one has its own error
		f.root.set("reservation.ttl", sheet.Quantity(3*interim, tariff.Seconds))
	}
}

var priceField = regexp.MustCompile(`(^|\.)(price|fee|flat|min_event|min_period)$`)

func hasPrice(usage *node) (priced bool) {
	usage.walk("", func(path string, n *node) {
		amount, _, _ := strings.Cut(n.text(""), " per ")
		priced = priced || priceField.MatchString(path) && strings.Trim(amount, "0.") != ""
	})
	return priced
}

func (f *Form) serviceOf(n *node) string {
	if service := n.text("service"); service != "" {
		return service
	}
	return f.root.text("service")
}

// include adds a service to the offering. It returns the token for a part's field service.
func (f *Form) include(service string) string {
	if service == f.root.text("service") {
		return ""
	}
	if others := f.root.texts("services"); !slices.Contains(others, service) {
		f.root.setTexts("services", append(others, service)...)
	}
	return service
}

// fence keeps the allowances of a unit from paying for a component that is about to be added.
func (f *Form) fence(unit tariff.Unit) {
	var present []string
	for _, u := range f.root.items("usage") {
		if u.text("unit") == string(unit) {
			present = append(present, u.text("name"))
		}
	}
	for _, a := range f.root.items("allowances") {
		if a.text("unit") == string(unit) && a.get("filter.usage") == nil {
			a.setTexts("filter.usage", present...)
		}
	}
}
