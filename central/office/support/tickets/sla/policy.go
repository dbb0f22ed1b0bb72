// Package sla holds service level policies and the arithmetic of their clocks. Time is an argument.
package sla

import (
	"fmt"
	"slices"
	"strconv"

	"meridian/central/base/fault"
	"meridian/central/office/kit/calendar"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// DefaultID is the policy of accounts that have no other.
const DefaultID = "standard"

// MaxMinutes is the longest target: 1000 hours.
const MaxMinutes = 60_000

// Priorities lists the priorities, the highest first.
func Priorities() []string { return []string{"urgent", "high", "normal", "low"} }

// Policy is what a contract promises.
type Policy struct {
	ID         string            `doc:"Leave it out to create a policy." json:"id,omitempty"`
	Name       string            `json:"name" maxLength:"100"`
	Zone       string            `doc:"The time zone of the calendar. The default is the installation's." json:"zone,omitempty" maxLength:"64"`
	Calendar   calendar.Calendar `json:"calendar"`
	Targets    []Target          `doc:"One for each priority." json:"targets" maxItems:"4" nullable:"false"`
	Currency   string            `doc:"Of the penalties. The default is the installation's." json:"currency,omitempty" maxLength:"3"`
	TaxCode    string            `doc:"Of the credits for penalties; none for no tax. The default is the default tax." json:"tax_code,omitempty" maxLength:"32"`
	EscalateTo string            `doc:"The login of the staff user who is assigned a ticket at a breach." json:"escalate_to,omitempty"`
}

// Target is the promise for one priority.
type Target struct {
	Priority          string `enum:"low,normal,high,urgent" json:"priority"`
	ResponseMinutes   int    `json:"response_minutes"`
	ResolutionMinutes int    `json:"resolution_minutes"`
	AroundTheClock    bool   `doc:"The clocks ignore the calendar." json:"around_the_clock,omitempty"`
	ResponsePenalty   string `doc:"With tax." json:"response_penalty,omitempty" maxLength:"30" needs:"money:read"`
	ResolutionPenalty string `doc:"With tax." json:"resolution_penalty,omitempty" maxLength:"30" needs:"money:read"`
}

// Default is the policy of a new installation. It has no penalties.
func Default(zone, currency string) Policy {
	const hour, day = 60, 9 * 60
	week := calendar.Default()
	week.FromHour, week.UntilHour = 9, 18
	return Policy{ID: DefaultID, Name: "Standard", Zone: zone, Currency: currency, Calendar: week, Targets: []Target{
		{Priority: "urgent", ResponseMinutes: hour, ResolutionMinutes: 8 * hour, AroundTheClock: true},
		{Priority: "high", ResponseMinutes: 2 * hour, ResolutionMinutes: day},
		{Priority: "normal", ResponseMinutes: 4 * hour, ResolutionMinutes: 3 * day},
		{Priority: "low", ResponseMinutes: day, ResolutionMinutes: 5 * day},
	}}
}

// Target returns the target of a priority, or the zero Target.
func (p Policy) Target(priority string) Target {
	if i := slices.IndexFunc(p.Targets, func(t Target) bool { return t.Priority == priority }); i >= 0 {
		return p.Targets[i]
	}
	return Target{}
}

// Checked returns the policy in its stored form, or all its errors. unit is the currency's smallest amount.
func (p Policy) Checked(unit money.Amount) (Policy, error) {
	var faults fault.Collector
	faults.Need(p.Name != "", "name", "", "this field is required", "fill it in")
	_, err := zones.Load(zones.Latest, p.Zone)
	faults.Need(err == nil, "zone", p.Zone, "this is not a time zone", "write it as Europe/Berlin")
	faults.Need(p.TaxCode == "" || tariff.TaxCode(p.TaxCode), "tax_code", p.TaxCode, "not a valid tax code", "use a code from the list of tax rates")
	p.Calendar, err = p.Calendar.Checked()
	faults.Add(err)
	for _, priority := range Priorities() {
		faults.Need(p.Target(priority).Priority != "", "targets", priority, "a priority has no target", "give one target for each priority")
	}
	for i, t := range p.Targets {
		field := fmt.Sprintf("targets[%d].", i)
		faults.Need(t.ResponseMinutes >= 1 && t.ResponseMinutes <= MaxMinutes, field+"response_minutes", strconv.Itoa(t.ResponseMinutes),
			"the time is out of range", "give from one minute to 1000 hours")
		faults.Need(t.ResolutionMinutes >= t.ResponseMinutes && t.ResolutionMinutes <= MaxMinutes,
			field+"resolution_minutes", strconv.Itoa(t.ResolutionMinutes),
			"the time is out of range", "give from the response time to 1000 hours")
		penalty := func(name, text string) {
			a, err := money.Parse(text)
			faults.Need(text == "" || err == nil && a >= 0 && a%unit == 0, field+name, text, "this is not an amount in the currency", "write it as 25.00")
		}
		penalty("response_penalty", t.ResponsePenalty)
		penalty("resolution_penalty", t.ResolutionPenalty)
	}
	return p, faults.Err()
}
