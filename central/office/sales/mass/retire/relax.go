package retire

import (
	"context"
	"strconv"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// rules is a set of the rules that staff can relax. Its values are stored.
type rules int

const (
	keepSpeed rules = 1 << iota
	limitRise
	keepTerm
)

// relaxations lists all sets, each after its subsets.
func relaxations() []rules {
	return []rules{
		0, keepSpeed, limitRise, keepTerm,
		keepSpeed | limitRise, keepSpeed | keepTerm, limitRise | keepTerm, keepSpeed | limitRise | keepTerm,
	}
}

func (r rules) includes(other rules) bool { return r&other == other }

// reasons names the rules by the reasons for which they hold a service.
func (r rules) reasons() (list []string) {
	for i, reason := range []string{Slower, Dearer, MinimumTerm} {
		if r.includes(1 << i) {
			list = append(list, reason)
		}
	}
	return list
}

// option is the move that a service would make without some rules.
type option struct {
	Without  rules        `json:"without"`
	OldBill  money.Amount `json:"old_bill"`
	NewBill  money.Amount `json:"new_bill"`
	Revenue  money.Amount `json:"revenue"` // its change
	Discount money.Amount `json:"discount"`
	ExitFee  money.Amount `json:"exit_fee"` // that the move waives
}

func (x *subject) asOption(without rules) option {
	o := option{Without: without, OldBill: x.OldBill, NewBill: x.NewBill, Revenue: x.NewRevenue - x.OldRevenue,
		Discount: x.Discount}
	if x.NewBill > x.OldBill || x.Move.Slower {
		o.ExitFee = x.exitFee
	}
	return o
}

// RelaxedRules says what would happen to the services that stay, if some rules were dropped.
type RelaxedRules struct {
	Rules    []string `doc:"Of slower, dearer and minimum_term. With several, the services need all dropped." json:"rules"`
	Services int64    `doc:"They would move. A service counts for each way to move it." json:"services"`
	PayMore  int64    `json:"pay_more"`
	MaxRise  string   `doc:"The highest rise of a bill in percent, rounded up. Absent if a bill rises from 0." json:"max_rise,omitempty"`
	Change   string   `doc:"Of the monthly revenue, without tax." json:"change"`
	Discount string   `doc:"The whole of the tapering discounts, with tax." json:"discount"`
	ExitFees string   `doc:"The fees that are waived if all leave who pay more or get a lower speed." json:"exit_fees"`
}

// held counts the services that have the same options.
type held struct {
	Options  []option
	Services int64
}

func readRelaxed(ctx context.Context, tx store.Tx, forecast string) (list []RelaxedRules, _ error) {
	groups, err := db.Rows[held](ctx, tx, "sum the options of a forecast", `SELECT list::JSONB AS options, count(*) AS services
		FROM (SELECT move::JSONB ->> 'options' AS list FROM plan_forecast_rows WHERE forecast = $1 AND target = '') AS r
		WHERE list IS NOT NULL GROUP BY list`, forecast)
	for _, without := range relaxations() {
		if sum := sumOptions(without, groups); sum.Services > 0 {
			list = append(list, sum)
		}
	}
	return list, err
}

func sumOptions(without rules, groups []held) RelaxedRules {
	sum := RelaxedRules{Rules: without.reasons()}
	var revenue, discount, fees money.Amount
	var percent int64
	fromZero := false
	for _, g := range groups {
		for _, o := range g.Options {
			if o.Without != without {
				continue
			}
			n := money.Amount(g.Services)
			sum.Services += g.Services
			revenue, discount, fees = revenue+n*o.Revenue, discount+n*o.Discount, fees+n*o.ExitFee
			rise := o.NewBill - o.OldBill
			if rise <= 0 {
				continue
			}
			sum.PayMore += g.Services
			if o.OldBill <= 0 {
				fromZero = true
			} else {
				percent = max(percent, int64((100*rise+o.OldBill-1)/o.OldBill))
			}
		}
	}
	if !fromZero {
		sum.MaxRise = strconv.FormatInt(percent, 10)
	}
	sum.Change, sum.Discount, sum.ExitFees = revenue.String(), discount.String(), fees.String()
	return sum
}
