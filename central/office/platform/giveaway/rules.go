package giveaway

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/settings"
)

// Rule describes gifts that need a second person whatever their amount. Its value is the text for the approver.
type Rule string

// Rules.
const (
	LargeDiscount Rule = "more than half off for over three months"
	OverTraffic   Rule = "backdating over days with traffic"
	LateOutage    Rule = "a credit for an outage that the same person declared after the fact"
)

// GiveawayRules says which rules apply. In a request, an absent field keeps its value.
type GiveawayRules struct {
	LargeDiscounts *bool `doc:"More than half off for over three months needs a second person." json:"approve_large_discounts,omitempty"`
	Backdating     *bool `doc:"So does an end that is backdated over days with traffic." json:"approve_backdating,omitempty"`
	LateOutages    *bool `doc:"So does a credit for an outage that its author declared late." json:"approve_late_outages,omitempty"`
}

func rulesRow() settings.Row {
	return settings.Row{Table: "giveaway_rules", Column: "settings", Key: settings.Key{"id": "all"}}
}

// LoadRules returns all fields. A rule is on until staff turn it off.
func LoadRules(ctx context.Context, tx store.Tx) (GiveawayRules, error) {
	return settings.Load(ctx, tx, rulesRow(), GiveawayRules{new(true), new(true), new(true)})
}

// SaveRules sets the fields that a request has, and returns all.
func SaveRules(ctx context.Context, tx store.Tx, in GiveawayRules) (GiveawayRules, error) {
	rules, err := LoadRules(ctx, tx)
	if err != nil {
		return rules, err
	}
	settings.Change(rules.LargeDiscounts, in.LargeDiscounts)
	settings.Change(rules.Backdating, in.Backdating)
	settings.Change(rules.LateOutages, in.LateOutages)
	return rules, settings.Save(ctx, tx, rulesRow(), rules)
}

// NeedsSecond reports whether a gift that meets a rule must wait: the rule is on, nobody has approved the gift yet, and
// another user with a permission could. So an admin who works alone is never locked out.
func NeedsSecond(
	ctx context.Context, tx store.Tx, env *feature.Env, rule Rule, approver access.Permission,
) (bool, error) {
	user, byStaff := access.PrincipalFrom(ctx)
	if rule == "" || !byStaff || access.AuthorsOf(ctx).Approver != "" {
		return false, nil
	}
	rules, err := LoadRules(ctx, tx)
	if err != nil {
		return false, err
	}
	on := map[Rule]*bool{LargeDiscount: rules.LargeDiscounts, OverTraffic: rules.Backdating, LateOutage: rules.LateOutages}
	if !*on[rule] {
		return false, nil
	}
	return env.Core.Access.HasApproverTx(ctx, tx, user.ID, approver)
}
