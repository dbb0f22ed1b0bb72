package retire

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/whatif"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// ForecastTerms has the old plans and one of three things: the plans that may replace them, a percentage, or a draft.
type ForecastTerms struct {
	Name   string   `help:"the forecast's {title}" json:"name" maxLength:"100"`
	Plans  []string `doc:"The old plans, in one currency." flag:",required" help:"the {ids} of the old plans; * matches any text, so BRANCH-* names a branch's plans" json:"plans" maxItems:"1000"`
	Months int      `default:"3" doc:"Of usage. Default: 3." help:"rate the usage of so many {months}" json:"months,omitempty" maximum:"6" minimum:"0"`
	Day    string   `doc:"Each service changes at its first renewal from this day on." help:"the first {day} of the moves (default: a week after the notice period)" json:"day,omitempty" maxLength:"20"`

	Targets     []string `doc:"The plans that may replace them." flag:",required" help:"the {ids} of the plans that may replace them; * matches any text" json:"targets,omitempty" maxItems:"50"`
	Table       []string `doc:"Pairs OLD=NEW. Such an old plan can move only to its new one." help:"{pairs} OLD=NEW of old plans and the only plans that may replace them" json:"table,omitempty" maxItems:"1000"`
	Prefer      string   `default:"closest" doc:"Default: closest in price." enum:"closest,cheapest" help:"the {choice} among the plans that fit: closest in price, or cheapest" json:"prefer,omitempty"`
	MaxRise     string   `doc:"Percent of the monthly bill. Default: no limit." form:"decimal" help:"the highest rise of a bill, in {percent}; empty for no limit" json:"max_rise,omitempty"`
	AllowSlower bool     `help:"allow a slower plan" json:"allow_slower,omitempty"`
	InTerm      bool     `doc:"Also move services within a minimum term." help:"also move services within a minimum term" json:"in_term,omitempty"`
	TaperMonths int      `doc:"A discount spreads a rise over them." help:"a discount spreads a rise over so many {months}" json:"taper_months,omitempty" maximum:"12" minimum:"0"`
	NoticeDays  int      `default:"30" doc:"Default: 30." help:"notify customers this many {days} before their plan changes" json:"notice_days,omitempty" maximum:"180" minimum:"0"`

	FeeChange string `doc:"What if: the fees change by this percentage." form:"decimal" json:"fee_change,omitempty"`
	YAML      string `doc:"What if: they get the offering in this catalog file." form:"-" json:"yaml,omitempty"`
}

const (
	daysToStart  = 7 // the default day leaves them for the approval
	forecastLife = 14 * 24 * time.Hour
	hundred      = 100 * money.Micro
)

func (t *ForecastTerms) kind() string {
	if len(t.Targets) > 0 {
		return Retirement
	}
	return WhatIf
}

// plusPercent changes an amount by a percentage that checkTerms has accepted, and rounds it to a unit.
func plusPercent(a money.Amount, percent string, unit money.Amount) money.Amount {
	p, _ := money.Parse(percent)
	n, err := money.MulDiv(int64(max(a, 0)), int64(hundred+p), int64(hundred*unit), money.HalfUp)
	if err != nil {
		return tariff.MaxPrice
	}
	return money.Amount(n) * unit
}

func (s *service) dayIn(days int) string {
	return s.Now().In(tz.Of(s.Installation)).AddDate(0, 0, days).Format(time.DateOnly)
}

// outdated reports whether a wave needs a new forecast.
func (s *service) outdated(f *PlanForecast) bool {
	return s.Now().Sub(f.ForecastAt) > forecastLife || f.Terms.Day < s.dayIn(f.Terms.NoticeDays)
}

// checkTerms fills in the defaults, and refuses what is wrong whatever the catalog has.
func (s *service) checkTerms(t *ForecastTerms) error {
	var faults fault.Collector
	t.Name, t.Months = strings.TrimSpace(t.Name), cmp.Or(t.Months, whatif.DefaultMonths)
	t.Plans = slices.Compact(slices.Sorted(slices.Values(t.Plans)))
	t.Targets = slices.Compact(slices.Sorted(slices.Values(t.Targets)))
	faults.Need(t.Name != "", "name", "", "this field is required", "fill it in")
	faults.Need(len(t.Plans) > 0, "plans", "", "this field is required", "choose at least one plan")
	ways := min(len(t.Targets), 1) + min(len(t.FeeChange), 1) + min(len(t.YAML), 1)
	faults.Need(ways == 1, "targets", "", "the question is not clear", "give one of targets, fee_change and yaml")
	percent := func(field string, text *string, least money.Amount, remedy string) {
		*text = strings.TrimPrefix(strings.TrimSuffix(*text, "%"), "+")
		p, err := money.Parse(cmp.Or(*text, "0"))
		faults.Need(err == nil && p >= least && p <= 10*hundred, field, *text, "not a valid percentage", remedy)
	}
	percent("max_rise", &t.MaxRise, 0, "write a number from 0 to 1000")
	percent("fee_change", &t.FeeChange, -hundred, "write a number from -100 to 1000")
	t.checkTable(&faults)
	if t.kind() == Retirement {
		t.Prefer, t.NoticeDays = cmp.Or(t.Prefer, "closest"), cmp.Or(t.NoticeDays, 30)
		t.Day = cmp.Or(t.Day, s.dayIn(t.NoticeDays+daysToStart))
	}
	first := s.dayIn(max(t.NoticeDays, 1))
	t.Day = cmp.Or(t.Day, first)
	_, err := time.Parse(time.DateOnly, t.Day)
	faults.Need(err == nil && t.Day >= first && t.Day <= s.dayIn(365), "day", t.Day, "not a valid first day",
		"choose a day after the notice period, within a year")
	return faults.Err()
}

// checkPlans returns the one currency of the terms' plans.
func (e *engine) checkPlans() (currency money.Currency, _ error) {
	var faults fault.Collector
	check := func(field string, o *tariff.Offering) {
		currency = cmp.Or(currency, o.Currency)
		faults.Need(o.Currency == currency, field, o.ID, "the plans have different currencies",
			"make a forecast for each currency")
	}
	for _, id := range e.Plans {
		check("plans", e.catalog[id].Offering)
	}
	for _, id := range e.Targets {
		check("targets", e.catalog[id].Offering)
		faults.Add(e.checkTarget("targets", id))
	}
	if e.draft != nil {
		check("yaml", e.draft)
	}
	return currency, faults.Err()
}

func (e *engine) checkTarget(field, id string) error {
	switch {
	case slices.Contains(e.Plans, id):
		return fault.Bad(field, id, "a plan is among both the old and the new plans", "remove it from one list")
	case e.catalog[id].State != offerings.OnSale:
		return fault.Bad(field, id, "the plan is not on sale", "choose another plan")
	}
	return nil
}
