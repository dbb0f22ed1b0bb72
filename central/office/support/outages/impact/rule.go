package impact

import (
	"cmp"
	"context"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/settings"
	"meridian/internal/pure/money"
)

// CompensationRule says what a line gets for the time that it has lost.
type CompensationRule struct {
	PerDay   string `doc:"With tax, for each begun 24 hours. If empty, the fee for the lost time." form:"decimal" json:"per_day,omitempty" maxLength:"30"`
	Currency string `doc:"Of per_day. Accounts in another currency get the fee." json:"currency,omitempty" maxLength:"3"`

	MinimumMinutes int64 `doc:"A line that lost less gets nothing." json:"minimum_minutes" maximum:"44640" minimum:"0"`
	PlannedExempt  bool  `doc:"Planned work is credited only beyond its announced end." json:"planned_exempt"`
}

func ruleRow() settings.Row {
	return settings.Row{Table: "outage_settings", Column: "settings", Key: settings.Key{"id": "compensation"}}
}

// LoadRule reads the installation's rule.
func LoadRule(ctx context.Context, tx store.Tx) (CompensationRule, error) {
	return settings.Load(ctx, tx, ruleRow(), CompensationRule{MinimumMinutes: 60, PlannedExempt: true})
}

// Save checks and stores the rule. home is the default currency.
func (r *CompensationRule) Save(ctx context.Context, tx store.Tx, home money.Currency) error {
	if r.PerDay == "" {
		r.Currency = ""
		return settings.Save(ctx, tx, ruleRow(), r)
	}
	currency := cmp.Or(money.Currency(strings.ToUpper(r.Currency)), home)
	if currency.Validate() != nil {
		return fault.Bad("currency", r.Currency, "the currency is not valid", "give a code such as EUR")
	}
	amount, err := money.Parse(r.PerDay)
	if err != nil || amount <= 0 || amount > invoices.MaxAmount/mostDays || amount%currency.MinorUnit() != 0 {
		return fault.Bad("per_day", r.PerDay, "this is not an amount above zero in the currency", "write it as 25.00")
	}
	r.Currency = string(currency)
	return settings.Save(ctx, tx, ruleRow(), r)
}

// mostDays keeps a fixed amount from overflowing.
const mostDays = 1000

// perDay is 0 where the fee is credited.
func (r *CompensationRule) perDay(currency money.Currency) money.Amount {
	if r.Currency != string(currency) {
		return 0
	}
	amount, _ := money.Parse(r.PerDay) // Save has checked it
	return amount
}

func begunDays(seconds int64) money.Amount { return money.Amount(min((seconds+86399)/86400, mostDays)) }
