package form

import (
	"cmp"

	"meridian/internal/web"
)

// A fee that is taken in daily shares has its price under another key, and no period. The form shows it as one more period.
const (
	monthlyPrice = "monthly_price"
	takenDaily   = "daily shares"
	noPrice      = `""` // keeps the key while its input is empty
)

func inShares(fee *node) bool { return fee.get(monthlyPrice) != nil }

// feePrice adds the inputs for how much a fee costs, and how often.
func (f *Form) feePrice(g *Group, p place) {
	if !inShares(p.node) {
		g.line(p, "price", web.T(f.ctx, "Fee"), f.money()).required()
		f.period(g, p, f.feePeriods()).then(func() {
			if p.text("every") == takenDaily {
				p.set(monthlyPrice, cmp.Or(f.money().token(p.text("price")), noPrice))
			}
		})
		return
	}
	hint := web.T(f.ctx, "A share is charged at each midnight. A day without service costs nothing.")
	g.line(p, monthlyPrice, web.T(f.ctx, "Fee"), f.money()).required().hint(hint).then(func() {
		if !inShares(p.node) {
			p.set(monthlyPrice, noPrice)
		}
	})
	g.input(p.name("every"), web.T(f.ctx, "Period"), Select, []string{takenDaily}, func(v []string) {
		p.set("price", f.money().token(p.text(monthlyPrice)))
		p.set("every", plain().token(v[0]))
		p.set(monthlyPrice, "")
	}).offer(f.feePeriods())
}

func (f *Form) feePeriods() []web.Option {
	return append(f.periods(), web.Option{Value: takenDaily, Label: web.T(f.ctx, "a month, taken daily")})
}

// dropPeriods removes the settings of a period from the fees that are taken in daily shares.
func (f *Form) dropPeriods() {
	for _, fee := range f.root.items("recurring") {
		if fee.text("every") != takenDaily {
			continue
		}
		for _, key := range []string{"price", "every", "anchor", "day", "month", "proration", "cancel"} {
			fee.set(key, "")
		}
	}
}

// debt adds the choice of what happens to a fee that the balance lacks.
func (f *Form) debt(s *Section) {
	ctx := f.ctx
	s.group("").choice(f.top(), "into_debt", web.T(ctx, "If a prepaid balance lacks a fee"), options(
		"", web.T(ctx, "The fee waits for a payment"),
		"always", web.T(ctx, "Every fee is charged into debt"),
		"once", web.T(ctx, "One fee is charged into debt"),
	)).hint(web.T(ctx, "The service stops until the fee or the debt is paid."))
}
