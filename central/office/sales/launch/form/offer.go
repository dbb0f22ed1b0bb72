package form

import (
	"cmp"
	"crypto/rand"
	"strings"

	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// subscribers is the audience of a promotion without an offer.
const subscribers = "subscribers"

// launched leaves the group of a published promotion without inputs, because other plans may have it too.
func (f *Form) launched(g *Group, p place) bool {
	if f.options.Published == nil || p.get("offer") == nil || f.options.Published.Promotion(p.text("id")) == nil {
		return false
	}
	g.Note, f.settled = web.T(f.ctx, "This promotion is launched. Change or end it under Catalog, Promotions."), append(f.settled, p.path+".")
	return true
}

// startOffer gives a promotion an offer. It also gets an id that no other plan's promotion has.
func startOffer(p *node, to string) {
	if p.get("offer") == nil {
		p.set("id", "p-"+strings.ToLower(rand.Text()[:10]))
		budget := decimal("").token(p.text("budget"))
		p.set("budget", "")
		p.set("offer.budget", budget)
	}
	p.set("offer.to", plain().token(to))
}

func (f *Form) applies(g *Group, p place) {
	label := web.T(f.ctx, "Applies to")
	if p.get("offer") != nil {
		g.boxes(p, "applies", label, f.namesOf("recurring", "one_time"))
		return
	}
	g.boxes(p, "applies", label, f.namesOf(charge.lists()...)).hint(web.T(f.ctx, "None ticked means every charge"))
}

// offer adds the inputs for who gets a promotion and when. It reports whether the promotion has an offer.
func (f *Form) offer(g *Group, p place) bool {
	if kind := tariff.PromotionKind(p.text("kind")); kind != tariff.Discount && kind != tariff.Trial {
		return false
	}
	ctx, all := f.ctx, web.T(f.ctx, "Separate them with commas. Empty means all.")
	g.input(p.name("offer.to"), web.T(ctx, "Who gets it"), Select, []string{cmp.Or(p.text("offer.to"), subscribers)}, func(v []string) {
		f.renames = append(f.renames, func() { // after the other inputs of the offer
			if v[0] != subscribers {
				startOffer(p.node, v[0])
				return
			}
			p.set("budget", decimal("").token(p.text("offer.budget")))
			p.set("offer", "")
			p.set("term", "")
		})
	}).offer(options(string(tariff.Anyone), web.T(ctx, "Anyone who takes the plan"), string(tariff.NewCustomers), web.T(ctx, "New customers only"),
		subscribers, web.T(ctx, "All subscribers, as part of the plan's prices")))
	if p.get("offer") == nil {
		return false
	}
	g.line(p, "offer.code", web.T(ctx, "Promo code"), code()).hint(web.T(ctx, "Empty means that no code is needed"))
	g.line(p, "offer.budget", web.T(ctx, "Total budget"), f.money()).hint(web.T(ctx, "Empty means unlimited"))
	g.line(p, "offer.from", web.T(ctx, "Offered from"), f.date()).moreIfEmpty()
	g.line(p, "offer.until", web.T(ctx, "No longer offered from"), f.date()).moreIfEmpty()
	g.list(p, "offer.segments", web.T(ctx, "Segments")).hint(all).moreIfEmpty()
	g.list(p, "offer.regions", web.T(ctx, "Regions")).hint(all).moreIfEmpty()
	f.term(g, p)
	return true
}

// term adds the inputs for the minimum term of a plan or of an offer.
func (f *Form) term(g *Group, p place) {
	g.line(p, "term.months", web.T(f.ctx, "Minimum term in months"), decimal("")).moreIfEmpty()
	g.line(p, "term.exit_fee", web.T(f.ctx, "Fee for leaving early"), f.money()).moreIfEmpty()
	g.flag(p, "term.declining", web.T(f.ctx, "The fee falls with each completed month")).moreIfEmpty()
}
