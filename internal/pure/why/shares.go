package why

import (
	"fmt"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
)

// shares tells the tax in what the entry's cut, or its fee, charged, and what partners get
// of it.
func (x *explain) shares() (text string) {
	e := x.q.Entry
	v := x.version()
	if v == nil {
		return ""
	}
	tell := func(v *replay.Version, component string, sum money.Amount) {
		tax, shares := v.Earning(component)
		if tax == "" {
			tax = x.q.DefaultTax
		}
		if percent, ok := x.q.Taxes[tax]; ok && tax != "" {
			part := money.Amount(percent.Included(int64(sum)))
			x.a.Taxes = append(x.a.Taxes, Tax{Code: tax, Component: component, Percent: percent.Text(), Charged: sum.String(), Amount: part.String()})
			if e.Kind.Fee() { // as its invoice shows it
				part = v.Currency.Round(part)
			}
			text += fmt.Sprintf(x.w.tax, tax, percent.Text(), x.sum(int64(part), journal.Unit(v.Currency)))
		}
		for _, s := range shares {
			part := money.Amount(s.Percent.Of(int64(sum)))
			x.a.Shares = append(x.a.Shares, Share{Partner: s.Partner, Component: component, Percent: s.Percent.Text(), Charged: sum.String(), Amount: part.String()})
			text += fmt.Sprintf(x.w.share, s.Partner, s.Percent.Text(), x.sum(int64(part), journal.Unit(v.Currency)))
		}
	}
	switch u := x.record(); {
	case u != nil:
		for _, p := range u.Components() {
			sum := money.Amount(0)
			for _, s := range p.Slices {
				sum += s.Amount
			}
			if m := v.Metering(); p.Component == "" && m != nil {
				p.Component = m.Name
			}
			id, version, component := u.PricedBy(&p)
			if by := x.versionNamed(id, version); sum != 0 && by != nil {
				tell(by, component, sum)
			}
		}
	case e.Kind.Fee():
		sum := money.Amount(0)
		for _, o := range x.q.Beside {
			if o.Ref == e.Ref && o.Subscription == e.Subscription && o.Kind.Fee() && (o.Kind == journal.KindCredit) == (e.Kind == journal.KindCredit) {
				sum += money.Amount(o.Amount)
			}
		}
		if e.Kind == journal.KindCredit {
			sum = -sum
		}
		for _, p := range v.Split(e.Component(), 0, sum) {
			if p.Amount != 0 {
				tell(v, p.Name, p.Amount)
			}
		}
	}
	return text
}

// version is the one by which the entry was charged, nil when it is not known.
func (x *explain) version() *replay.Version {
	id, version := x.q.Entry.Offering, x.q.Entry.Version
	if id == "" {
		id, version = x.a.Offering, x.a.Version
	}
	return x.versionNamed(id, version)
}

func (x *explain) versionNamed(id string, version uint32) *replay.Version {
	for _, v := range x.q.Versions {
		if v.ID == id && v.Version == version {
			return v
		}
	}
	return nil
}
