package runs

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// namePromotions adds the promotions that have reduced a charge to the description of its line, each once. A promotion
// that the offering no longer has goes unnamed.
func (m *lineMaker) namePromotions(ctx context.Context, l *invoices.Line, c *projection.Unbilled) {
	o := m.offerings[c.Offering]
	if c.Discount == 0 || o == nil {
		return
	}
	key := projection.DiscountedOf(&c.Charge)
	if m.unusedDays[key] > 0 && c.Kind == projection.Fee {
		addNote(l, web.Plain(web.T(ctx, "less the unused days of the previous plan")))
	}
	component := c.Component
	if o.Part(component) != nil {
		component = o.Bundle().Name
	}
	for _, id := range m.promotions[key] {
		if id == contract.DiscountID && c.Kind == projection.Fee {
			addNote(l, m.withEnd(ctx, naming.Part(ctx, nil, contract.DiscountName), id, c))
		}
		p := o.Promotion(id)
		if p == nil || len(p.Applies) > 0 && !slices.Contains(p.Applies, component) {
			continue
		}
		addNote(l, m.withEnd(ctx, naming.Of(ctx, p.Name, p.Names), id, c))
	}
}

// runsOut reports whether a discount on fees has a last period. o may be nil.
func (o *offering) runsOut(promotion string) bool {
	if o == nil || promotion == contract.DiscountID {
		return o != nil
	}
	p := o.Promotion(promotion)
	return p != nil && (p.Kind == tariff.Discount || p.Kind == tariff.Trial) && (p.Periods > 0 || p.Until != 0)
}

// loadDiscountEnds finds until when the discounts on a batch's fees last. One that no longer runs has ended with its
// last fee in the batch.
func (s *Service) loadDiscountEnds(ctx context.Context, tx store.Tx, b *batch) error {
	personal := map[string]bool{}
	b.discountEnds = map[[2]string]time.Time{}
	for _, list := range b.charges {
		for i := range list {
			c := &list[i]
			for _, id := range b.promotions[projection.DiscountedOf(&c.Charge)] {
				if key := [2]string{c.Subscription, id}; c.Kind == projection.Fee && c.Discount != 0 &&
					b.offerings[c.Offering].runsOut(id) {
					b.discountEnds[key] = later(b.discountEnds[key], c.PeriodEnd)
					personal[c.Subscription] = personal[c.Subscription] || id == contract.DiscountID
				}
			}
		}
	}
	if len(personal) == 0 {
		return nil
	}
	ahead, err := care.DiscountEnds(ctx, tx, s.env, personal)
	maps.Copy(b.discountEnds, ahead)
	return err
}

// withEnd adds a discount's last day to its name.
func (m *lineMaker) withEnd(ctx context.Context, name, promotion string, c *projection.Unbilled) string {
	o, end := m.offerings[c.Offering], m.discountEnds[[2]string{c.Subscription, promotion}]
	if end.IsZero() || c.Kind != projection.Fee || !o.runsOut(promotion) {
		return name
	}
	lastDay := invoices.Day(end.Add(-time.Second).In(o.zone))
	return web.Plain(web.T(ctx, "{promotion} until {date}", name, web.Date(ctx, lastDay)))
}

func addNote(l *invoices.Line, note string) {
	if note = " (" + note + ")"; !strings.Contains(l.Description, note) {
		l.Description += note
	}
}
