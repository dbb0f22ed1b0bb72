// Package discounts has the requests and responses of personal discounts, which package care serves.
package discounts

import (
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/events"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// Events. The amount of the first is the most that the discount can take off.
const (
	Given events.Kind = "service.discounted"
	Ended events.Kind = "service.discount_ended"
)

const maxYears = 3

// NoEnd is the end of a discount that a takeover has brought without one: 1 January 9999, in Unix seconds.
const NoEnd = 253370764800

// DiscountRequest asks for a discount on one service.
type DiscountRequest struct {
	Subscription string `json:"-" path:"id"`

	Percent string `doc:"Off each recurring fee, as 12.5." form:"decimal" help:"{number} of percent off each fee" json:"percent,omitempty" maxLength:"20"`
	Amount  string `doc:"Off each period of the plan's highest fee, or each month if that is taken daily." form:"decimal" help:"{amount} off each period of the plan's highest fee" json:"amount,omitempty" maxLength:"30"`
	From    string `doc:"The first day on which a reduced fee may begin. The default is now." help:"first {day} on which a reduced fee may begin; the default is now" json:"from,omitempty"`
	Until   string `doc:"The last such day, as 2027-06-30." help:"last {day} on which a reduced fee may begin" json:"until"`
	Reason  string `doc:"Leave personal data out." help:"{text} for colleagues and the audit log" json:"reason" maxLength:"200"`
}

// ServiceDiscount is a discount on one service.
type ServiceDiscount struct {
	Offering string    `doc:"The plan on which it was given." json:"offering"`
	Percent  string    `json:"percent,omitempty"`
	Amount   string    `json:"amount,omitempty" needs:"money:read"`
	Currency string    `json:"currency"`
	From     time.Time `json:"from"`
	Until    time.Time `doc:"Fees that begin at or after this time are not reduced." json:"until"`
	Endless  bool      `doc:"It has no end, and until is in the year 9999." json:"endless,omitempty"`
	Live     bool      `doc:"It is running, or still to begin." json:"live"`
	Reason   string    `json:"reason" needs:"personal:read"`
	By       string    `json:"by"`
	Fees     int       `doc:"Of a new one: how many fees it will reduce." json:"fees,omitempty"`
	Worth    string    `doc:"Of a new one: what it will take off in all." json:"worth,omitempty" needs:"money:read"`

	LastDay string `doc:"Of a new or live one: the last day of the last period that it reduces." json:"last_day,omitempty"`

	MonthlyLimit string `doc:"The most that it takes off in a month on another plan." json:"monthly_limit,omitempty" needs:"money:read"`

	// Of a new discount that meets something scheduled.
	AtMost  string    `doc:"Its worth without the scheduled changes. Limits count this." json:"at_most,omitempty" needs:"money:read"`
	EndsAt  time.Time `doc:"When a scheduled plan change or termination ends it early." json:"ends_at,omitzero"`
	Cancels time.Time `doc:"It cancels the move of a retirement that is due then." json:"cancels_move_at,omitzero"`

	Held *HeldDiscount `doc:"Set if its author is disabled, and it has not begun. Give it again to adopt it." json:"held,omitempty"`

	Card *change.CostCard `doc:"Of a preview: the next bill with the discount and without." json:"card,omitempty" needs:"money:read"`
}

// HeldDiscount has the days with which a held discount is given again.
type HeldDiscount struct {
	From  string `json:"from"`
	Until string `json:"until"`
}

// Terms validates the request. Days are counted in the time zone of now.
func (in *DiscountRequest) Terms(currency money.Currency, now time.Time) (d contract.Discount, _ error) {
	var faults fault.Collector
	faults.Need(strings.TrimSpace(in.Reason) != "", "reason", "", "this field is required", "fill it in")
	switch {
	case (in.Percent == "") == (in.Amount == ""):
		faults.Add(fault.Bad("percent", in.Percent, "a discount is a percentage or an amount", "fill in one of the two"))
	case in.Percent != "":
		ppm, err := sheet.ParsePercent(strings.TrimSuffix(in.Percent, "%") + "%")
		d.Percent = tariff.Percent(ppm)
		faults.Need(err == nil && ppm > 0 && d.Percent <= tariff.Hundred, "percent", in.Percent,
			"not a valid percentage", "write a number above 0 and up to 100")
	default:
		var err error
		d.Amount, err = ParseAmount(in.Amount, currency)
		faults.Add(err)
	}
	from := now
	if today := now.Format(time.DateOnly); in.From != "" && in.From != today {
		var err error
		from, err = time.ParseInLocation(time.DateOnly, in.From, now.Location())
		faults.Need(err == nil && in.From > today, "from", in.From, "not a valid first day", "choose today or a later day")
	}
	last, err := time.ParseInLocation(time.DateOnly, in.Until, now.Location())
	d.From, d.Until = from.Unix(), last.AddDate(0, 0, 1).Unix()
	faults.Need(err == nil && d.Until > d.From && last.Before(now.AddDate(maxYears, 0, 0)), "until", in.Until,
		"not a valid last day", "choose a day after the start, within three years")
	return d, faults.Err()
}

// ParseAmount reads the field amount, which must be above zero and in whole minor units.
func ParseAmount(text string, currency money.Currency) (money.Amount, error) {
	amount, err := money.Parse(text)
	if err != nil || amount <= 0 || amount > tariff.MaxPrice || amount%currency.MinorUnit() != 0 {
		return 0, fault.Bad("amount", text, "not a valid amount", "write a decimal such as 25.00")
	}
	return amount, nil
}

// LastDay returns the day that is shown as the end of a discount whose last reduced period ends at until, in Unix seconds.
// It is "" for 0.
func LastDay(plan *tariff.Offering, until int64) string {
	if until == 0 {
		return ""
	}
	zone, _ := zones.Load(zones.Latest, plan.Zone) // the catalog has checked it
	return time.Unix(until-1, 0).In(zone).Format(time.DateOnly)
}
