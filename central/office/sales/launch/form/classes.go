package form

import (
	"slices"
	"strconv"
	"strings"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// isClass reports whether a usage component prices the bytes of another service than the main one.
func (f *Form) isClass(u *node) bool {
	return u.text("unit") == string(tariff.Bytes) && f.serviceOf(u) != f.root.text("service")
}

// takesClasses reports whether the plan is for a fixed line. Flows cannot charge one that is priced by time.
func (f *Form) takesClasses() bool {
	main := f.root.text("service")
	return f.carriesData() && main != "mobile" && f.root.find("usage", func(u *node) bool {
		return u.text("unit") == string(tariff.Seconds) && f.serviceOf(u) == main
	}) == nil
}

// class adds the input for the service of such a component, and the button that removes it.
func (f *Form) class(g *Group, u place) {
	old := u.text("service")
	in := g.line(u, "service", web.T(f.ctx, "Traffic class"), plain()).required().
		hint(web.T(f.ctx, "As in the table of traffic classes, or the service of a Diameter rating group.")).
		then(func() {
			f.include(f.serviceOf(u.node))
			f.exclude(old)
		})
	in.Code = true
	g.Inputs = slices.Insert(g.Inputs[:len(g.Inputs)-1], 0, in)
	g.button("remove "+u.path, web.T(f.ctx, "Remove"), func() {
		if f.remove(u.node, charge) {
			f.exclude(u.text("service"))
		}
	})
}

// exclude removes a service from the offering unless a part still names it.
func (f *Form) exclude(service string) {
	used := false
	f.root.walk("", func(path string, n *node) {
		used = used || strings.HasSuffix(path, ".service") && n.text("") == service
	})
	if !used {
		f.root.drop("services", having("", service))
	}
}

// addClass adds a price for the first usual class that the plan lacks. Its allowances do not pay for the class.
func (f *Form) addClass() {
	f.need(data())
	f.fence(tariff.Bytes)
	class := "local"
	for n := 1; class == f.root.text("service") || slices.Contains(f.root.texts("services"), class); n++ {
		if class = "peering"; n > 1 {
			class = "class" + strconv.Itoa(n+1)
		}
	}
	u := f.root.add("usage", "name", f.fresh(class+" traffic"), "service", sheet.Scalar(f.include(class)), "unit", string(tariff.Bytes), "tax", f.taxCode())
	u.add("rates", "price", data().price)
}
