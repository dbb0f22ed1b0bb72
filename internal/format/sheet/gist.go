package sheet

import (
	"cmp"
	"fmt"
	"reflect"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// gist is what a part comes to in a few words, after a comma: what it costs, how much it
// gives, what it takes off; "" when its name says enough.
func gist(t *table, v reflect.Value, unit tariff.Unit, o *tariff.Offering) string {
	unit = unitWithin(t.name, v, o, unit)
	text := ""
	switch x := v.Interface().(type) {
	case tariff.Recurring:
		text = fmt.Sprintf("%s %s %s", x.ListPrice(), o.Currency, each(x.Listed().Every))
		if x.InShares() {
			text += ", taken daily"
		}
	case tariff.Allowance:
		text = amountOf(x.Amount, unit, o.Currency)
		if x.Every != nil {
			text += " " + each(*x.Every)
		}
	case tariff.Threshold:
		text = "at " + amountOf(x.Value, unit, o.Currency) + " " + map[tariff.Metric]string{tariff.Left: "left", tariff.Used: "used"}[x.Metric] + " of " + x.On
		if x.Metric == tariff.UsedPercent {
			text = "at " + percentText(x.Value) + " used of " + x.On
		}
	case tariff.Promotion:
		text = offered(&x, o.Currency) + bounded(&x, o)
	default:
		index := jsonFields(v.Type())
		for _, name := range []string{"price", "amount"} {
			if f := t.find(name); f != nil && text == "" {
				if text = valueText(f, v.FieldByIndex(index[name]), unit, false, o.Currency); text == "none" {
					text = ""
				}
			}
		}
	}
	if text == "" {
		return ""
	}
	return ", " + text
}

func amountOf(n int64, unit tariff.Unit, c money.Currency) string {
	if unit == tariff.Money {
		return Quantity(n, unit) + " " + string(c)
	}
	return Quantity(n, unit)
}

// each is a period in words: each month, each 30 days.
func each(p tariff.Period) string { return "each " + periodText(p) }

// offered is what a promotion takes off or gives.
func offered(p *tariff.Promotion, c money.Currency) string {
	text := ""
	switch {
	case p.Percent > 0:
		text = percentText(int64(p.Percent)) + " off"
	case p.Amount > 0:
		text = fmt.Sprintf("%s %s off", p.Amount, c)
	case len(p.Tenure) > 0:
		text = fmt.Sprintf("%s off from month %d on", percentText(int64(p.Tenure[0].Percent)), p.Tenure[0].Months)
	case len(p.Bonus) > 0:
		b := &p.Bonus[0]
		gives := fmt.Sprintf("%s %s", b.Amount, c)
		if b.Percent > 0 {
			gives = percentText(int64(b.Percent))
		}
		return fmt.Sprintf("gives %s to %s for %s %s and more", gives, cmp.Or(p.Gives, tariff.MoneyBalance), b.From, c)
	case p.Kind == tariff.Trial:
		text = "free"
	default:
		return ""
	}
	if len(p.Applies) > 0 {
		text += " " + few(p.Applies)
	}
	switch {
	case p.Periods == 1:
		text += " for one period"
	case p.Periods > 1:
		text += fmt.Sprintf(" for %d periods", p.Periods)
	}
	if p.PartPeriod == tariff.PartExtra {
		text += " and a first part-period"
	}
	return text
}

// bounded is for when a promotion holds and how much it gives in all, each after a comma.
func bounded(p *tariff.Promotion, o *tariff.Offering) (text string) {
	if p.From != 0 {
		text += ", from " + local(p.From, o)
	}
	if p.Until != 0 {
		text += ", until " + local(p.Until, o)
	}
	if p.Budget > 0 {
		text += fmt.Sprintf(", up to %s %s in all", p.Budget, o.Currency)
	}
	if p.Count > 0 {
		text += fmt.Sprintf(", up to %d times in all", p.Count)
	}
	if p.Offer != nil {
		text += audience(p.Offer, o)
	}
	return text
}

// audience is to whom and when a promotion is offered, after a comma.
func audience(x *tariff.Offer, o *tariff.Offering) string {
	text := ", offered to anyone"
	if x.To == tariff.NewCustomers {
		text = ", offered to new customers"
	}
	if len(x.Segments) > 0 {
		text += " of " + few(x.Segments)
	}
	if len(x.Regions) > 0 {
		text += " in " + few(x.Regions)
	}
	if x.Code != "" {
		text += " with the code " + x.Code
	}
	return text + bounded(&tariff.Promotion{From: x.From, Until: x.Until, Budget: x.Budget}, o)
}

// alike writes two times in one unit, so that they compare at a glance: 300m and 400m,
// not 5h and 400m. Other quantities stand as they are.
func alike(x, y int64, u tariff.Unit) (string, string) {
	a, b := Quantity(x, u), Quantity(y, u)
	if x == 0 || y == 0 || u != tariff.Seconds {
		return a, b
	}
	for _, s := range []suffix{{"d", 86400}, {"h", 3600}, {"m", 60}, {"s", 1}} {
		if x%s.factor == 0 && y%s.factor == 0 {
			return fmt.Sprint(x/s.factor) + s.text, fmt.Sprint(y/s.factor) + s.text
		}
	}
	return a, b
}

// local is an instant by the clock of an offering's zone, "" when there is none.
func local(at int64, o *tariff.Offering) string {
	if at == 0 {
		return ""
	}
	zone, err := zones.Load(o.TZData, o.Zone)
	if err != nil {
		zone = time.UTC
	}
	return time.Unix(at, 0).In(zone).Format("2006-01-02 15:04") + " " + zone.String()
}

// bracketed is the gist of what is gone.
func bracketed(gist string) string {
	if gist == "" {
		return ""
	}
	return " (" + gist[len(", "):] + ")"
}
