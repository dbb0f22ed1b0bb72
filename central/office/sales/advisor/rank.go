package advisor

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/core/accounts"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/offerings/naming"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// listed leaves out what is not worth an explanation, and other companies' own prices.
func (q *comparison) listed(o *offerings.Versioned) bool {
	return o.State == offerings.OnSale && string(o.Currency) == q.Currency && (o.Company == "" || o.Company == q.Account) &&
		(len(o.Eligibility.Regions) == 0 || slices.ContainsFunc(o.Eligibility.Regions, q.user.InRegion))
}

func (q *comparison) rank(ctx context.Context) (Advice, error) {
	out := Advice{Currency: q.Currency, Months: q.Months, TrafficBytes: q.monthlyBytes(), Options: []Option{}, Unfit: []Unfit{}}
	if len(q.sample) > 0 {
		out.UsageDays = q.days
	}
	for i := range q.catalog {
		o := &q.catalog[i]
		if o != q.current && !q.listed(o) {
			continue
		}
		if o.Service != q.Service {
			out.Extras, out.Services = append(out.Extras, o.Service), append(out.Services, o.Service)
			continue
		}
		out.Extras = append(out.Extras, o.Services...)
		option, reasons := q.consider(ctx, o)
		switch {
		case ctx.Err() != nil:
			return out, ctx.Err()
		case q.rated > maxEvents:
			return out, fault.Bad("months", "", "there is too much usage to rate", "shorten the term, or enter fewer users or the monthly traffic")
		case len(reasons) > 0:
			out.Unfit = append(out.Unfit, Unfit{Offering: o.ID, Name: naming.Of(ctx, o.Name, o.Names), Reasons: reasons})
		case o == q.current:
			out.Current = &option
		default:
			out.Options = append(out.Options, option)
		}
	}
	slices.Sort(out.Services)
	out.Services = append([]string{q.Service}, slices.Compact(out.Services)...)
	slices.Sort(out.Extras)
	out.Extras = slices.DeleteFunc(slices.Compact(out.Extras), func(s string) bool { return s == q.Service })
	slices.SortStableFunc(out.Options, func(a, b Option) int { return cmp.Compare(a.total, b.total) })
	for i := 0; out.Current != nil && i < len(out.Options); i++ {
		out.Options[i].Saving = q.text(out.Current.total - out.Options[i].total)
	}
	return out, nil
}

func (q *comparison) text(a money.Amount) string {
	return invoices.AmountText(a, money.Currency(q.Currency))
}

// refusals applies the rules of sale to a buyer who holds some offerings.
func (q *comparison) refusals(o *offerings.Versioned, holds []tariff.Offering) (reasons []Reason) {
	if o == q.current {
		return nil
	}
	buyer := q.buyer
	buyer.Holds, buyer.Home = holds, cmp.Or(buyer.Home, cmp.Or(o.Eligibility.Regions...))
	var faults fault.Collector
	accounts.Eligible(&faults, "offering", o.Offering, &buyer, q.now.Unix())
	for _, f := range fault.List(faults.Err()) {
		reasons = append(reasons, Reason{"not_sold", f.Message})
	}
	if q.prepaid && q.tax.Net(o.ID) {
		reasons = append(reasons, Reason{Code: "postpaid_only"})
	}
	return reasons
}

// consider prices an offering with the add-ons that the extras need, or says why it does not fit.
func (q *comparison) consider(ctx context.Context, o *offerings.Versioned) (Option, []Reason) {
	sessions := max(o.Profile.SessionLimit, 1)
	x := Option{
		Offering: o.ID, Name: naming.Of(ctx, o.Name, o.Names), DownBps: o.Profile.DownBps,
		Lines: (q.Users + sessions - 1) / sessions, PostpaidOnly: q.tax.Net(o.ID),
	}
	reasons := q.refusals(o, q.buyer.Holds)
	if x.DownBps != 0 && x.DownBps < int64(q.SpeedMbps)*1e6 {
		reasons = append(reasons, Reason{Code: "speed"})
	}
	if x.Lines > 1 && q.current != nil {
		reasons = append(reasons, Reason{Code: "users"})
	}
	var sum cost
	holds := append([]tariff.Offering{*o.Offering}, q.buyer.Holds...)
	for _, extra := range q.Extras {
		if slices.ContainsFunc(holds, func(h tariff.Offering) bool { return h.Service == extra || slices.Contains(h.Services, extra) }) {
			continue
		}
		addOn, c := q.cheapestAddOn(ctx, extra, holds)
		if addOn == nil {
			reasons = append(reasons, Reason{"extra", extra})
			continue
		}
		sum.add(c)
		holds, x.AddOns, x.PostpaidOnly = append(holds, *addOn.Offering),
			append(x.AddOns, naming.Of(ctx, addOn.Name, addOn.Names)), x.PostpaidOnly || q.tax.Net(addOn.ID)
	}
	if len(reasons) > 0 {
		return x, reasons
	}
	own, reasons := q.simulate(ctx, purchase{Versioned: o, lines: x.Lines, holds: holds[1:], replaces: q.current, used: true})
	sum.add(own)
	sum = cost{
		oneTime: q.round(sum.oneTime), recurring: q.round(sum.recurring), usage: q.round(sum.usage),
		discount: q.round(sum.discount), tax: q.round(sum.tax),
	}
	x.total, x.Slowed = sum.total(), own.slowed
	x.OneTime, x.Recurring, x.Usage, x.Discount, x.Tax = q.text(sum.oneTime), q.text(sum.recurring), q.text(sum.usage), q.text(sum.discount), q.text(sum.tax)
	x.Total, x.Monthly = q.text(x.total), q.text(q.round(x.total/money.Amount(q.Months)))
	return x, reasons
}

// round goes to the currency's minor unit, half away from zero.
func (q *comparison) round(a money.Amount) money.Amount {
	unit := invoices.MinorUnit(money.Currency(q.Currency))
	return (a + unit/2*money.Amount(cmp.Compare(a, 0))) / unit * unit
}

func (q *comparison) cheapestAddOn(ctx context.Context, service string, holds []tariff.Offering) (best *offerings.Versioned, lowest cost) {
	for i := range q.catalog {
		o := &q.catalog[i]
		if o.Service != service || !q.listed(o) || len(q.refusals(o, holds)) > 0 {
			continue
		}
		if c, reasons := q.simulate(ctx, purchase{Versioned: o, lines: 1, holds: holds}); len(reasons) == 0 && (best == nil || c.total() < lowest.total()) {
			best, lowest = o, c
		}
	}
	return best, lowest
}
