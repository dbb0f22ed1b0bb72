// Package collections pursues overdue invoices by the policy of the account's credit class: reminders, late fees,
// slowing down, suspension, termination, hand-over to an agency and write-off. See docs/office/collections.md.
//
// Each invoice takes the policy's steps by itself, and a row in collection_steps lets each run once. The restrictions
// of services are derived from those rows and from what is still owed, so a payment or a hold lifts them, and a
// chargeback or the end of a hold brings them back. plan.go decides without I/O, and apply.go carries the plan out.
package collections

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/office/kit/events"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Action is what a step does.
type Action string

// Actions of steps.
const (
	Remind    Action = "remind"
	LateFee   Action = "late_fee"
	SlowDown  Action = "slow_down"
	Suspend   Action = "suspend"
	Terminate Action = "terminate"
	Agency    Action = "agency"
	WriteOff  Action = "write_off"
)

// Restore is no step: a run or a payment lifts a restriction.
const Restore Action = "restore"

// Actions lists the actions of steps, from the mildest.
func Actions() []Action {
	return []Action{Remind, LateFee, SlowDown, Suspend, Terminate, Agency, WriteOff}
}

// cutsOff reports whether the action waits for working time.
func (a Action) cutsOff() bool { return a == SlowDown || a == Suspend || a == Terminate }

// final reports whether a payment cannot undo the action. It waits while any part of the invoice is disputed.
func (a Action) final() bool { return a == Terminate || a == Agency || a == WriteOff }

// Kinds of events. Their amount is what the account has overdue and undisputed afterwards.
const (
	// EventStep has the data action, invoices (numbers), due and days. Where they apply, it also has next_action,
	// next_date, fee, speed_kbps, agency and subscriptions.
	EventStep events.Kind = "collection.step"
	// EventRestored has the data undone (slow_down or suspend), cause and subscriptions.
	EventRestored events.Kind = "collection.restored"
)

// Limits of a policy.
const (
	MaxSteps = 20
	MaxDays  = 3650
	minKbps  = 8
	maxKbps  = 1_000_000
)

// CollectionStep is one step of a policy.
type CollectionStep struct {
	Days      int    `doc:"Days after the invoice's due date. 0 is the due date itself." json:"days" maximum:"3650" minimum:"0"`
	Action    Action `enum:"remind,late_fee,slow_down,suspend,terminate,agency,write_off" json:"action"`
	Fee       string `doc:"A late fee's fixed part, for each invoice." json:"fee,omitempty" maxLength:"30"`
	Percent   string `doc:"A late fee's percentage of the invoice's overdue amount, such as 2.5." json:"percent,omitempty" maxLength:"30"`
	SpeedKbps int64  `doc:"The speed of slow_down in both directions, in kbit/s." json:"speed_kbps,omitempty"`
}

// CollectionPolicy is what happens to the overdue invoices of one credit class.
type CollectionPolicy struct {
	Class    string           `doc:"The id of the credit class." json:"class" maxLength:"40"`
	Active   bool             `json:"active"`
	Minimum  string           `doc:"An account with less than this overdue is left alone." json:"minimum,omitempty" maxLength:"30"`
	Agency   string           `doc:"The name of the collection agency." json:"agency,omitempty" maxLength:"100"`
	Steps    []CollectionStep `doc:"In the order of their days." json:"steps" maxItems:"20" nullable:"false"`
	Currency string           `doc:"Of the amounts: that of the credit class. It is ignored in a request." json:"currency,omitempty"`
	Name     string           `doc:"Of the credit class. It is ignored in a request." json:"name,omitempty"`
	Template bool             `doc:"No policy is stored, and these steps are a suggestion. It is ignored in a request." json:"template,omitempty"`
}

// template suggests steps that a payment can undo and that charge nothing, since fees and termination depend on the contract.
func template() []CollectionStep {
	return []CollectionStep{
		{Days: 1, Action: Remind}, {Days: 7, Action: Remind}, {Days: 10, Action: SlowDown, SpeedKbps: 1000},
		{Days: 20, Action: Suspend}, {Days: 45, Action: Remind},
	}
}

// amountOf reads a checked decimal. An empty one is zero.
func amountOf(text string) money.Amount {
	a, _ := money.Parse(text)
	return a
}

// checkAmount reads an optional amount that can be paid in a currency.
func checkAmount(c *fault.Collector, field, text string, currency money.Currency) money.Amount {
	a, err := money.Parse(cmp.Or(text, "0"))
	switch {
	case err != nil || a < 0 || a > tariff.MaxPrice:
		c.Add(fault.Bad(field, text, "not a valid amount", "write a decimal such as 25.00"))
	case a%currency.MinorUnit() != 0:
		c.Add(fault.Bad(field, text, "the amount has too many decimals", fmt.Sprintf("%s has %d", currency, currency.Places())))
	}
	return a
}

func (p *CollectionPolicy) check() error {
	var c fault.Collector
	p.Agency = strings.TrimSpace(p.Agency)
	checkAmount(&c, "minimum", p.Minimum, money.Currency(p.Currency))
	c.Need(len(p.Steps) > 0 || !p.Active, "steps", "", "the policy has no step", "add a step, or turn the policy off")
	seen := map[Action]bool{}
	for i, s := range p.Steps {
		field := fmt.Sprintf("steps[%d].", i)
		s.check(&c, field, money.Currency(p.Currency))
		c.Need(i == 0 || s.Days >= p.Steps[i-1].Days, field+"days", strconv.Itoa(s.Days),
			"the step comes earlier than the one before it", "sort the steps by their days")
		c.Need(!seen[s.Action] || !s.Action.final() && s.Action != Suspend, field+"action", string(s.Action),
			"the policy has this step already", "remove one of them")
		c.Need(!seen[WriteOff], field+"action", string(s.Action), "no step can follow a write-off", "make the write-off the last step")
		c.Need(s.Action != WriteOff || seen[Terminate] || !seen[Suspend] && !seen[SlowDown], field+"action", string(s.Action),
			"a write-off would restore the service", "terminate the service first")
		seen[s.Action] = true
	}
	c.Need(p.Agency != "" || !seen[Agency], "agency", "", "a hand-over needs the agency's name", "fill it in")
	return c.Err()
}

func (s CollectionStep) check(c *fault.Collector, field string, currency money.Currency) {
	if s.Action == LateFee {
		fee := checkAmount(c, field+"fee", s.Fee, currency)
		percent, err := money.Parse(cmp.Or(s.Percent, "0"))
		c.Need(err == nil && percent >= 0 && percent <= 100*money.Micro, field+"percent", s.Percent, "not a valid percentage", "give a number from 0 to 100")
		c.Need(fee != 0 || percent != 0 || err != nil, field+"fee", s.Fee, "a late fee needs an amount or a percentage", "fill in one or both")
	} else {
		c.Need(s.Fee == "" && s.Percent == "", field+"fee", s.Fee, "only a late fee has an amount or a percentage", "leave them out")
	}
	if speed := strconv.FormatInt(s.SpeedKbps, 10); s.Action == SlowDown {
		c.Need(s.SpeedKbps >= minKbps && s.SpeedKbps <= maxKbps, field+"speed_kbps", speed, "the speed is out of range", "give 8 to 1000000 kbit/s")
	} else {
		c.Need(s.SpeedKbps == 0, field+"speed_kbps", speed, "only a slow-down has a speed", "leave it out")
	}
}

// key names step i in collection_steps by its action and its rank among the steps of that action. Changing a step's
// days or amounts, or the account's class, therefore does not run it again.
func (p *CollectionPolicy) key(i int) string {
	others := slices.DeleteFunc(slices.Clone(p.Steps[:i]), func(s CollectionStep) bool { return s.Action != p.Steps[i].Action })
	return string(p.Steps[i].Action) + "/" + strconv.Itoa(len(others)+1)
}

// fixed returns one of the policy's amounts, which apply only to accounts in its currency.
func (p *CollectionPolicy) fixed(text string, currency money.Currency) money.Amount {
	if string(currency) != p.Currency {
		return 0
	}
	return amountOf(text)
}

// fee is a step's late fee on an overdue amount. Halves round up.
func (p *CollectionPolicy) fee(s CollectionStep, overdue money.Amount, currency money.Currency) money.Amount {
	unit := currency.MinorUnit()
	units, _ := money.MulDiv(int64(overdue/unit), int64(amountOf(s.Percent)), 100*money.Micro, money.HalfUp) // cannot overflow: it is at most overdue
	return money.Amount(units)*unit + p.fixed(s.Fee, currency)
}
