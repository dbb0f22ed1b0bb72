package billing

import (
	"context"
	"slices"
	"strings"

	"meridian/central/office/internal/naming"
	"meridian/central/office/invoices"
	"meridian/central/office/projection"
	"meridian/internal/contract"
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
			addNote(l, naming.Part(ctx, nil, contract.DiscountName))
		}
		p := o.Promotion(id)
		if p == nil || len(p.Applies) > 0 && !slices.Contains(p.Applies, component) {
			continue
		}
		addNote(l, naming.Of(ctx, p.Name, p.Names))
	}
}

func addNote(l *invoices.Line, note string) {
	if note = " (" + note + ")"; !strings.Contains(l.Description, note) {
		l.Description += note
	}
}
