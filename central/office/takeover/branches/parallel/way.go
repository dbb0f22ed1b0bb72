package parallel

import (
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

// Way is a way of charging a plan's fee: a set of rules.
type Way uint8

// The rules. Without any, each subscriber has their own billing day, and a fee waits until there is money for it.
const (
	Calendar Way = 1 << iota
	Daily
	Arrears
	Debt
	DebtOnce
	WholeMonths

	wayCount = int(WholeMonths) * 2
)

// Anniversary names the way without rules.
const Anniversary = "anniversary"

// ruleNames are in the order of the rules.
func ruleNames() []string {
	return []string{"calendar", "daily", "arrears", "debt", "debt-once", "whole-months"}
}

// Has reports whether the way has one of some rules.
func (w Way) Has(rules Way) bool { return w&rules != 0 }

// with adds or removes a rule.
func (w Way) with(rule Way, on bool) Way {
	if on {
		return w | rule
	}
	return w &^ rule
}

// String joins the names of the rules with plus signs.
func (w Way) String() string {
	var names []string
	for i, name := range ruleNames() {
		if w.Has(1 << i) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return Anniversary
	}
	return strings.Join(names, "+")
}

// ParseWay reads what String writes, with the rules in any order.
func ParseWay(text string) (w Way, _ error) {
	for name := range strings.SplitSeq(text, "+") {
		if i := slices.Index(ruleNames(), name); i >= 0 {
			w |= 1 << i
		} else if name != Anniversary {
			return 0, fault.Bad("way", text, "this way of charging is not known",
				"write "+Anniversary+", or join some of these with +: "+strings.Join(ruleNames(), ", "))
		}
	}
	if w.Has(Debt) && w.Has(DebtOnce) || w.Has(Arrears) && w.Has(Daily|Debt|DebtOnce|WholeMonths) {
		return 0, fault.Bad("way", text, "these rules exclude each other", "take the way from the parallel run")
	}
	return w.normal(), nil
}

// normal drops the rule that a daily share implies.
func (w Way) normal() Way {
	if w.Has(Daily) {
		return w &^ Calendar
	}
	return w
}

// WayOf returns how a package says that a plan is charged.
func WayOf(p *pack.Plan) (w Way) {
	w = w.with(Calendar, p.Calendar).with(Daily, p.Daily).with(Arrears, p.Arrears).with(WholeMonths, p.WholeMonths)
	return w.with(Debt, p.IntoDebt == pack.DebtAlways).with(DebtOnce, p.IntoDebt == pack.DebtOnce).normal()
}

// Apply returns a plan that is charged in this way.
func (w Way) Apply(p pack.Plan) pack.Plan {
	p.Calendar, p.Daily, p.Arrears, p.WholeMonths = w.Has(Calendar), w.Has(Daily), w.Has(Arrears), w.Has(WholeMonths)
	p.IntoDebt = ""
	if w.Has(Debt) {
		p.IntoDebt = pack.DebtAlways
	} else if w.Has(DebtOnce) {
		p.IntoDebt = pack.DebtOnce
	}
	return p
}

// wayOfOffering returns the way that is closest to an offering's first fee.
func wayOfOffering(o *tariff.Offering) (w Way) {
	if len(o.Recurring) == 0 {
		return 0
	}
	fee := &o.Recurring[0]
	w = w.with(Calendar, fee.Anchor == tariff.Calendar).with(Arrears, fee.Due == tariff.Arrears)
	w = w.with(Daily, fee.InShares()).with(WholeMonths, o.WholePeriods)
	w = w.with(Debt, o.IntoDebt == tariff.DebtAlways).with(DebtOnce, o.IntoDebt == tariff.DebtOnce)
	return w.normal()
}

// trials are the ways that a replay tries, the likeliest first. The old fees themselves show whether they are daily or
// in arrears: see span.adapt.
func trials() []Way {
	return []Way{
		Calendar, Calendar | WholeMonths, Calendar | Debt, Calendar | Debt | WholeMonths,
		Calendar | DebtOnce, Calendar | DebtOnce | WholeMonths, 0, Debt, DebtOnce,
	}
}
