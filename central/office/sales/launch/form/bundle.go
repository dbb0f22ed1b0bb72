package form

import (
	"slices"
	"strconv"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

func (f *Form) services() []web.Option {
	return options("internet", web.T(f.ctx, "Internet"), "mobile", web.T(f.ctx, "Mobile"),
		"voice", web.T(f.ctx, "Telephone"), "tv", web.T(f.ctx, "Television"), "partner", web.T(f.ctx, "A partner's service"))
}

// parts returns the parts of a bundle.
func (f *Form) parts() (out []place) {
	for _, fee := range f.top().each("recurring") {
		out = append(out, fee.each("parts")...)
	}
	return out
}

// bundle divides a fee among services. A published fee keeps its parts, because its running periods were divided by them.
func (f *Form) bundle() {
	ctx, fees := f.ctx, f.top().each("recurring")
	if len(fees) == 0 {
		return
	}
	fee := fees[max(slices.IndexFunc(fees, func(p place) bool { return len(p.each("parts")) > 0 }), 0)]
	parts, note := fee.each("parts"), web.T(ctx, "Customers see one price. Invoices, tax and revenue divide the fee among the parts.")
	published := f.options.Published != nil && isCharge(f.options.Published, fee.text("name"))
	if published && len(parts) == 0 {
		return
	}
	if published {
		note = web.T(ctx, "A published bundle keeps its parts and their shares. To change them, copy the plan.")
	}
	s := f.section("bundle", web.T(ctx, "Bundle"), note)
	rules := options("", web.T(ctx, "The whole bundle ends"))
	for _, plan := range f.options.Plans {
		rules = append(rules, web.Option{Value: plan.Value, Label: web.T(ctx, "The rest goes on as {plan}", plan.Label)})
	}
	for _, p := range parts {
		g := s.group(f.title(p.node))
		g.line(p, "percent", web.T(ctx, "Share of the price"), percent()).required().ReadOnly = published
		g.choice(p, "without", web.T(ctx, "When this part ends"), rules)
		if !published {
			g.choice(p, "service", web.T(ctx, "Service"), f.services()).then(func() { f.include(p.text("service")) })
		}
		name := g.line(p, "name", web.T(ctx, "Name on the invoice"), plain()).required()
		name.ReadOnly, name.More = published, published
		f.translations(g, p)
		g.line(p, "tax", web.T(ctx, "Tax code"), code()).hint(web.T(ctx, "Empty means that of the fee"))
		if !published {
			g.button("remove "+p.path, web.T(ctx, "Remove"), func() { f.removePart(fee.node, p.node) })
		}
	}
	switch {
	case len(parts) == 0:
		s.button("add bundle", web.T(ctx, "Make it a bundle"), func() {
			f.addPart(fee.node, "internet", "internet", "60%")
			f.addPart(fee.node, "telephone", "voice", "15%")
			f.addPart(fee.node, "television", tariff.TVService, "25%")
		})
	case !published && len(parts) < tariff.MaxBundleParts:
		s.button("add part", web.T(ctx, "Add a part"), func() {
			first := parts[0].node // it gives the new part its share, so that the shares still add up
			moved := shareOf(first) / 20_000 * 10_000
			if moved > 0 {
				first.set("percent", tariff.Percent(shareOf(first)-moved).Text())
			}
			f.addPart(fee.node, "extra", tariff.PartnerService, tariff.Percent(moved).Text())
		})
	}
}

// shareOf returns a part's percentage in millionths, or 0 if it is wrong.
func shareOf(part *node) int64 {
	n, _ := sheet.ParsePercent(part.text("percent")) // a wrong one has its own error
	return n
}

func (f *Form) addPart(fee *node, base, service, share string) {
	name := base
	for n := 2; f.taken(name, charge.lists()...) || fee.find("parts", having("name", name)) != nil; n++ {
		name = base + " " + strconv.Itoa(n)
	}
	f.include(service)
	fee.add("parts", "name", sheet.Scalar(name), "service", service, "percent", share)
}

// removePart gives a part's share to the first that is left. A single part is no bundle, so it goes too.
func (f *Form) removePart(fee, part *node) {
	fee.drop("parts", same(part))
	if left := fee.items("parts"); len(left) == 1 {
		fee.set("parts", "")
	} else if len(left) > 1 && shareOf(left[0]) > 0 {
		left[0].set("percent", tariff.Percent(shareOf(left[0])+shareOf(part)).Text())
	}
	service, used := part.text("service"), false
	f.root.walk("", func(path string, n *node) {
		used = used || path != "services" && (n.text("") == service || slices.Contains(n.texts(""), service))
	})
	if !used {
		f.root.drop("services", having("", service))
	}
}
