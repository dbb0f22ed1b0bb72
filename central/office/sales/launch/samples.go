package launch

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/office/customers/whatif"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// Limits of a sample customer.
const (
	maxSampleEvents   = 50_000 // in the year
	maxSampleQuantity = 1 << 50
)

// sampleNames are those of the usual customers.
func sampleNames() []string {
	return []string{web.Mark("Light"), web.Mark("Typical"), web.Mark("Heavy")}
}

// usualCustomers returns a light, a typical and a heavy user of an offering.
func usualCustomers(o *tariff.Offering) (out []SampleCustomer) {
	for level, name := range sampleNames() {
		c := SampleCustomer{Name: name}
		for i := range o.Usage {
			if u := &o.Usage[i]; !o.Aside(u.Name) {
				c.Usage = append(c.Usage, SampleUsage{u.Name, usualQuantities(o, u)[level]})
			}
		}
		out = append(out, c)
	}
	return out
}

func usualQuantities(o *tariff.Offering, u *tariff.Usage) [3]string {
	switch service := u.Of(o); {
	case u.Boosts():
		return [3]string{"0m", "0m", "120m"}
	case u.Unit == tariff.Bytes && service == "internet":
		return [3]string{"20GB", "100GB", "400GB"}
	case u.Unit == tariff.Bytes && service == o.Service:
		return [3]string{"2GB", "8GB", "25GB"}
	case u.Unit == tariff.Bytes:
		return [3]string{"0GB", "0GB", "1GB"}
	case u.Unit == tariff.Seconds && service == "internet":
		return [3]string{"600m", "3600m", "9000m"}
	case u.Unit == tariff.Seconds:
		return [3]string{"60m", "300m", "900m"}
	case u.Unit != tariff.Events || u.WeightScale > 0:
		return [3]string{"0", "0", "0"}
	case service == "sms":
		return [3]string{"10", "50", "200"}
	case slices.ContainsFunc(o.Allowances, func(a tariff.Allowance) bool { return a.SoldBy == u.Name }):
		return [3]string{"0", "0", "1"}
	}
	return [3]string{"0", "1", "4"}
}

// usage returns a customer's usage up to an instant, in order of time.
func (f *forecaster) usage(c SampleCustomer, field string, end time.Time) (used []whatif.Use, _ error) {
	for i, x := range c.Usage {
		at := fmt.Sprintf("%s.usage[%d]", field, i)
		k := slices.IndexFunc(f.plan.Usage, func(u tariff.Usage) bool { return u.Name == x.Component })
		if k < 0 || f.plan.Aside(x.Component) {
			return nil, fault.Bad(at+".component", x.Component, "the draft has no such usage component", "name one of its usage components")
		}
		u := &f.plan.Usage[k]
		monthly, err := sheet.ParseQuantity(x.Quantity, u.Unit)
		if err != nil || monthly < 0 || monthly > maxSampleQuantity {
			return nil, fault.Bad(at+".quantity", x.Quantity, "this is not a quantity that a customer could use", sheet.QuantityRemedy(u.Unit))
		}
		for day := f.start; day.Before(end); day = day.AddDate(0, 0, 1) {
			quantity := dailyShare(monthly, u.Unit, day, c.Day)
			if u.Unit == tariff.Events && quantity > maxSampleEvents || len(used) > maxSampleEvents {
				return nil, fault.Bad(at+".quantity", x.Quantity, "this is more usage than the preview can rate", "enter less")
			}
			used = append(used, f.uses(u, day, quantity)...)
		}
	}
	slices.SortStableFunc(used, func(a, b whatif.Use) int { return a.Start.Compare(b.Start) })
	return used, nil
}

// dailyShare returns a day's part of a month's quantity. With only, that day of the month gets all of it. The parts
// are whole minutes, or fifths that are whole megabytes, so that their prices add up without a fraction of a cent.
func dailyShare(monthly int64, unit tariff.Unit, day time.Time, only int) int64 {
	n, days := int64(day.Day()), int64(time.Date(day.Year(), day.Month()+1, 0, 0, 0, 0, 0, time.UTC).Day())
	grain := cmp.Or(map[tariff.Unit]int64{tariff.Bytes: 5e6, tariff.Seconds: 60}[unit], 1)
	through := func(n int64) int64 {
		if n == days {
			return monthly
		}
		return (monthly/grain*n + days/2) / days * grain
	}
	switch only {
	case 0:
		return through(n) - through(n-1)
	case day.Day():
		return monthly
	}
	return 0
}

// uses returns the events of one day. A fifth of the data is used at 03:00, and the rest at 20:00. Time is one call or
// session from 14:00, and events are single sales at that time. Calls go to the zone of the first rate.
func (f *forecaster) uses(u *tariff.Usage, day time.Time, quantity int64) (out []whatif.Use) {
	add := func(hour int, n int64) {
		at := time.Date(day.Year(), day.Month(), day.Day(), hour, 0, 0, 0, day.Location())
		e := whatif.Use{Component: u.Name, Start: at, Quantity: sheet.Quantity(n, u.Unit), Zone: u.Rates[0].Zone}
		if u.Unit == tariff.Seconds {
			e.End = at.Add(time.Duration(min(n, 31*86400)) * time.Second)
		}
		if n > 0 {
			out = append(out, e)
		}
	}
	switch u.Unit {
	case tariff.Bytes:
		night := quantity / 5
		if day.Equal(f.start) { // the customer has joined at noon
			night = 0
		}
		add(3, night)
		add(20, quantity-night)
	case tariff.Events:
		for range quantity {
			add(14, 1)
		}
	default:
		add(14, quantity)
	}
	return out
}
