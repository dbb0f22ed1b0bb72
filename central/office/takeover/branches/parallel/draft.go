package parallel

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

const (
	megabyte  = 1 << 20
	endOfSale = 946_684_800 // 2000-01-01; any past date closes an offering to new customers
)

// Draft returns a grandfathered offering that charges what an old plan charged. Each subscriber keeps their own
// billing day, unless the plan follows the calendar. It is not on sale. Net prices get their tax.
func Draft(id string, plan pack.Plan, currency money.Currency, zone string) (tariff.Offering, error) {
	o := tariff.Offering{ID: id, Name: cmp.Or(plan.Name, plan.ID, id), Currency: currency, Zone: zone, Grandfathered: true,
		Service: cmp.Or(plan.Service, "internet"), Overrun: tariff.Absorbed, Eligibility: tariff.Eligibility{Until: endOfSale},
		Profile: tariff.Profile{DownBps: plan.DownKbps * 1000, UpBps: plan.UpKbps * 1000, SessionLimit: 1, InterimSeconds: 300}}
	if min(plan.DownKbps, plan.UpKbps, plan.IncludedMB) < 0 || max(plan.DownKbps, plan.UpKbps, plan.IncludedMB) > 1<<40 {
		return o, fmt.Errorf("plan %q has a speed or a volume that is out of range: correct it in the old system", o.Name)
	}
	every, ok := period(plan.Period)
	if !ok {
		return o, fmt.Errorf("plan %q has the period %q, but a fee needs whole days, weeks, months or years: map the plan to an offering", o.Name, plan.Period)
	}
	var anchor tariff.Anchor
	if plan.Calendar || plan.Daily {
		anchor = tariff.Calendar
	}
	daily := plan.Calendar && !plan.Daily && every == tariff.Period{Unit: tariff.Day, Count: 1}
	if anchor == tariff.Calendar && !daily && every != (tariff.Period{Unit: tariff.Month, Count: 1}) {
		return o, fmt.Errorf("plan %q follows the calendar, but its period is not one month: map it to an offering", o.Name)
	}
	o.IntoDebt, o.WholePeriods = debtRule(plan.IntoDebt), plan.WholeMonths
	plan = withTax(plan, currency)
	if plan.Price != 0 || plan.PricePerMB == 0 {
		o.Recurring = []tariff.Recurring{{Name: "fee", Price: plan.Price, Every: every, Anchor: anchor}}
		if plan.Daily {
			o.Recurring[0] = tariff.DailyShares("fee", plan.Price)
		}
		if plan.Arrears {
			o.Recurring[0].Due = tariff.Arrears
		}
	}
	if plan.PricePerMB != 0 {
		o.Usage = tariff.PerUnit(tariff.Bytes, plan.PricePerMB, megabyte)
		o.Reservation, o.Overrun = tariff.Reservation{Quota: 100 * megabyte, TTLSeconds: 900}, tariff.Owed
		if plan.IncludedMB > 0 {
			o.Allowances = []tariff.Allowance{
				{Name: "included", Unit: tariff.Bytes, Amount: plan.IncludedMB * megabyte, Every: &every, Anchor: anchor},
			}
		}
	}
	numbered := o
	numbered.Version = 1
	if err := numbered.Validate(); err != nil {
		return o, fmt.Errorf("plan %q cannot be drafted (%w): map it to an offering", o.Name, err)
	}
	return o, nil
}

func debtRule(cell string) tariff.DebtRule {
	return map[string]tariff.DebtRule{pack.DebtAlways: tariff.DebtAlways, pack.DebtOnce: tariff.DebtOnce}[cell]
}

// withTax rounds only the fee, because a megabyte can cost less than a cent.
func withTax(plan pack.Plan, currency money.Currency) pack.Plan {
	if !plan.NetPrice {
		return plan
	}
	rate, _ := money.Parse(cmp.Or(plan.TaxRate, "0"))                                                  // the package's reader has checked it
	tax, _ := money.MulDiv(int64(max(plan.PricePerMB, 0)), int64(rate), 100*money.Micro, money.HalfUp) // at most the price
	plan.Price = plan.WithTax(plan.Price, string(currency))
	plan.PricePerMB += money.Amount(tax)
	return plan
}

// period reads a plan's period, such as "30 days".
func period(text string) (tariff.Period, bool) {
	words := strings.Fields(strings.ToLower(cmp.Or(text, "month")))
	if len(words) == 1 {
		words = []string{"1", words[0]}
	}
	if len(words) != 2 {
		return tariff.Period{}, false
	}
	count, err := strconv.Atoi(words[0])
	unit := strings.TrimSuffix(words[1], "s")
	if unit == "hour" && count%24 == 0 {
		unit, count = "day", count/24
	}
	p, known := map[string]tariff.Period{
		"day": {Unit: tariff.Day}, "week": {Unit: tariff.Week}, "month": {Unit: tariff.Month}, "year": {Unit: tariff.Year},
	}[unit]
	p.Count = count
	return p, known && err == nil && count > 0
}
