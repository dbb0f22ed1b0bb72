package runs

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
	"meridian/internal/web"
)

// shortFeeDays is the longest period of a fee that shares its line with the same fee of other periods.
const shortFeeDays = 7

// offering is what lines show of an offering's newest version.
type offering struct {
	*tariff.Offering
	zone    *time.Location
	taxCode string // of its first fee, or else of its first usage component
}

// loadOfferings returns those of the offerings that exist, by id.
func (s *Service) loadOfferings(ctx context.Context, tx store.Tx, ids []string) (map[string]*offering, error) {
	newest, err := db.Rows[struct {
		ID      string
		Version uint32
	}](ctx, tx, "read offerings", `SELECT id, max(version)::INT8 AS version FROM published.offerings WHERE id = ANY($1::TEXT[]) GROUP BY id`, ids)
	if err != nil {
		return nil, err
	}
	out := make(map[string]*offering, len(newest))
	for _, n := range newest {
		cached, _ := s.offerings.Load(n.ID)
		if o, ok := cached.(*offering); ok && o.Version == n.Version {
			out[n.ID] = o
			continue
		}
		list, err := s.env.DB.Catalog(tx).Versions(ctx, n.ID, n.Version-1, 1)
		if err != nil {
			return nil, fmt.Errorf("read offering %s: %w", n.ID, err)
		}
		for i := range list {
			if out[n.ID], err = newOffering(&list[i].Offering); err != nil {
				return nil, err
			}
			s.offerings.Store(n.ID, out[n.ID])
		}
	}
	return out, nil
}

func newOffering(o *tariff.Offering) (*offering, error) {
	zone, err := zones.Load(o.TZData, o.Zone)
	if err != nil {
		return nil, fmt.Errorf("read the time zone of offering %s: %w", o.ID, err)
	}
	out := &offering{Offering: o, zone: zone}
	if len(o.Recurring) > 0 {
		out.taxCode = o.Recurring[0].Tax
	} else if len(o.Usage) > 0 {
		out.taxCode = o.Usage[0].Tax
	}
	return out, nil
}

// anchor says where the days of a fee begin. o may be nil.
func (o *offering) anchor(component string) tariff.Anchor {
	for i := 0; o != nil && i < len(o.Recurring); i++ {
		if fee := &o.Recurring[i]; fee.Name == component || len(fee.Parts) > 0 && o.Part(component) != nil {
			return fee.Anchor
		}
	}
	return tariff.Anniversary
}

// inLanguage returns a context in which web.T translates the texts of invoices.
func (s *Service) inLanguage(ctx context.Context, language string) context.Context {
	longAgo := time.Unix(0, 0) // so that dates have their year
	return web.WithLocale(ctx, web.Locale{Language: language, Zone: time.UTC, Now: longAgo,
		Context: textContext})
}

// lineKey says which charges share a line.
type lineKey struct {
	subscription, offering, component, taxCode string
	kind                                       projection.ChargeKind
	rate                                       tariff.Percent
	late                                       bool
	at                                         int64 // of a charge that has a line to itself
}

// lineMaker turns charges into the lines of one invoice.
type lineMaker struct {
	*batch
	payer *account
	zone  *time.Location
	from  time.Time // the first day of the invoice's period
}

// lines returns an account's lines: those of each subscription by kind and date, and then the manual ones.
// ctx has the invoice's language.
func (m *lineMaker) lines(ctx context.Context, a *account) (lines []invoices.Line, err error) {
	index := map[lineKey]int{}
	charges, fees := m.charges[a.ID], 0
	for i := range charges {
		if charges[i].Kind == projection.Fee {
			fees++
		}
	}
	lines = make([]invoices.Line, 0, fees) // a long list would be copied many times as it grows
	for i := range charges {
		c := charges[i]
		for _, r := range m.noted {
			if rowOf(r) == rowOf(c.Charge) {
				c.Amount = min(c.Amount-r.Amount, 0)
			}
		}
		if c.Amount == 0 && c.Discount == 0 && c.Quantity == 0 {
			continue
		}
		whole, key, err := m.chargeLine(ctx, a, &c)
		if err != nil {
			return nil, err
		}
		parts, err := m.taxed(whole, &c)
		if err != nil {
			return nil, err
		}
		for k := range parts {
			l := &parts[k]
			key.rate = l.TaxRate
			n, seen := index[key]
			if !seen {
				index[key], l.Description = len(lines), describe(ctx, key, m.offerings[c.Offering])
				m.namePromotions(ctx, l, &c)
				lines = append(lines, *l)
				continue
			}
			sum := &lines[n]
			m.namePromotions(ctx, sum, &c)
			sum.From, sum.To, sum.Quantity, sum.Discount = earlier(sum.From, l.From), later(sum.To, l.To), sum.Quantity+l.Quantity, sum.Discount+l.Discount
			if sum.Exact, err = money.Add(sum.Exact, l.Exact); err != nil {
				return nil, err
			}
		}
	}
	var manual []invoices.Line
	for _, j := range m.adjustments[a.ID] {
		l, err := m.tax.manualLine(j, m.payer, m.zone)
		if err != nil {
			return nil, err
		}
		if o := m.offerings[l.Offering]; o != nil {
			l.Service = cmp.Or(naming.Of(ctx, o.Name, o.Names), o.ID)
			o.namePastFee(ctx, &l)
			lines = append(lines, l)
		} else {
			manual = append(manual, l)
		}
	}
	slices.SortFunc(lines, compareLines)
	return append(lines, manual...), nil
}

// chargeLine returns the line of one row of charges, without its description and tax.
func (m *lineMaker) chargeLine(ctx context.Context, a *account, c *projection.Unbilled) (invoices.Line, lineKey, error) {
	l := invoices.Line{Account: a.ID, Subscription: c.Subscription, Service: c.Offering, Kind: string(c.Kind), Offering: c.Offering, Component: c.Component,
		From: c.Day, To: c.Day, Exact: c.Amount, Discount: c.Discount, TaxCode: c.TaxCode}
	if c.Currency != a.Currency {
		return l, lineKey{}, fault.New(fault.Conflict, "currency", string(c.Currency),
			"the account is in "+string(a.Currency)+" and has charges in "+string(c.Currency), "check the currency of offering "+c.Offering)
	}
	zone := m.zone
	if o := m.offerings[c.Offering]; o != nil {
		l.Service, zone = cmp.Or(naming.Of(ctx, o.Name, o.Names), o.ID), o.zone
	}
	key := lineKey{subscription: c.Subscription, offering: c.Offering, component: c.Component, taxCode: c.TaxCode, kind: c.Kind,
		late: c.Day.Before(m.from) && c.Kind.Billable(c.LastAt, a.BilledUntil)}
	switch c.Kind {
	case projection.Usage:
		if unit := tariff.Unit(c.Unit); unit.Scale() == 1 {
			l.Quantity, l.Unit = c.Quantity, c.Unit
		}
	case projection.Fee:
		l.From = invoices.Day(c.PeriodStart.In(zone))
		l.To = later(l.From, invoices.Day(c.PeriodEnd.Add(-time.Second).In(zone)))
		if length := contract.Days(c.PeriodStart.In(zone), c.PeriodEnd, m.offerings[c.Offering].anchor(c.Component)); length <= shortFeeDays {
			l.Quantity, l.Unit = length, invoices.UnitDays
		} else {
			l.Quantity, key.at = 1, c.PeriodStart.Unix()
		}
	case projection.OneTime:
		l.Quantity, key.at = 1, c.Day.Unix()
	default:
		key.at = c.Day.Unix()
		if r := m.refunds[rowOf(c.Charge)]; r != nil && c.Kind == projection.FeeRefund {
			l.To = later(earlier(l.From, invoices.Day(r.Since.In(zone))), invoices.Day(r.Until.Add(-time.Second).In(zone)))
			l.From, l.To = refundedDays(r, m.offerings[c.Offering], l.To)
		}
	}
	return l, key, nil
}

// taxed gives a line the tax of its supply. A refund takes the rate of its charge. A fee in arrears takes that of the
// days which it covers, so a change of the rate divides it by days.
func (m *lineMaker) taxed(l invoices.Line, c *projection.Unbilled) (parts []invoices.Line, _ error) {
	if c.Kind != projection.Fee || c.FirstAt.Before(c.PeriodEnd) {
		day := c.Day
		if r := m.refunds[rowOf(c.Charge)]; r != nil {
			day = r.OfDay
		}
		err := m.tax.apply(&l, m.payer, day)
		return []invoices.Line{l}, err
	}
	var weights []money.Amount
	for day := l.From; !day.After(l.To); day = day.AddDate(0, 0, 1) {
		part := l
		if err := m.tax.apply(&part, m.payer, day); err != nil {
			return nil, err
		}
		if len(parts) == 0 || parts[len(parts)-1].TaxRate != part.TaxRate {
			part.From = day
			parts, weights = append(parts, part), append(weights, 0)
		}
		parts[len(parts)-1].To = day
		weights[len(parts)-1]++
	}
	unit := c.Currency.MinorUnit()
	amounts, discounts := invoices.Spread(l.Exact, weights, unit), invoices.Spread(l.Discount, weights, unit)
	for i := 1; i < len(parts); i++ {
		parts[i].Exact, parts[i].Discount = amounts[i], discounts[i]
		parts[0].Exact, parts[0].Discount = parts[0].Exact-amounts[i], parts[0].Discount-discounts[i]
		if l.Unit == invoices.UnitDays {
			parts[i].Quantity, parts[0].Quantity = int64(weights[i]), parts[0].Quantity-int64(weights[i])
		}
	}
	return parts, nil
}

// describe words a line. o may be nil.
func describe(ctx context.Context, key lineKey, o *offering) string {
	var names tariff.Translations
	minimum := false // the ledger books what usage lacks of its minimum as a fee
	if o != nil {
		names = o.NamesOf(key.component)
		minimum = slices.ContainsFunc(o.Usage, func(u tariff.Usage) bool { return u.Name == key.component })
	}
	about := func(label string) string {
		if name := naming.Beside(label, naming.Of(ctx, key.component, names)); name != "" && name != string(key.kind) {
			return label + ": " + name
		}
		return label
	}
	var text string
	switch {
	case key.kind == projection.Usage:
		text = naming.Title(ctx, web.T(ctx, "Usage"), key.component, names)
	case key.kind == projection.Fee && minimum:
		text = about(web.T(ctx, "Minimum charge"))
	case key.kind == projection.Fee && o != nil && o.Part(key.component) != nil:
		fee := o.Bundle()
		text = about(naming.Title(ctx, web.T(ctx, "Subscription fee"), fee.Name, fee.Names))
	case key.kind == projection.Fee:
		text = naming.Title(ctx, web.T(ctx, "Subscription fee"), key.component, names)
	case key.kind == projection.OneTime:
		text = naming.Title(ctx, web.T(ctx, "One-time charge"), key.component, names)
	case key.kind == projection.FeeRefund:
		text = about(web.T(ctx, "Refund for unused days"))
	case key.kind == projection.Correction:
		text = about(web.T(ctx, "Price correction"))
	default:
		text = about(web.T(ctx, "Other charge"))
	}
	if key.late {
		text += " (" + web.T(ctx, "earlier period") + ")"
	}
	return web.Plain(text)
}

// compareLines keeps a subscription's lines together, and within them each offering's.
func compareLines(a, b invoices.Line) int {
	rank := func(kind string) int {
		return slices.Index([]projection.ChargeKind{projection.OneTime, projection.Fee, projection.FeeRefund,
			projection.Usage, projection.Correction, invoices.LineManual}, projection.ChargeKind(kind))
	}
	return cmp.Or(cmp.Compare(a.Subscription, b.Subscription), cmp.Compare(a.Offering, b.Offering), cmp.Compare(rank(a.Kind), rank(b.Kind)),
		cmp.Compare(a.Component, b.Component), a.From.Compare(b.From), cmp.Compare(a.TaxRate, b.TaxRate), cmp.Compare(a.TaxCode, b.TaxCode))
}
