package care

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
)

// PausePreview is what a pause will refund and charge, by the centre's records.
type PausePreview struct {
	Currency string `json:"currency"`
	AtStart  string `doc:"Charges less refunds when the pause starts." json:"at_start" needs:"money:read"`
	AtEnd    string `doc:"Charges less refunds after that, up to the end of the pause." json:"at_end,omitempty" needs:"money:read"`
	Tax      string `doc:"What comes on top of all these amounts, if prices are net." json:"tax,omitempty" needs:"money:read"`
}

// Total adds up both amounts.
func (p PausePreview) Total() (money.Amount, error) {
	start, err := money.Parse(p.AtStart)
	if err != nil || p.AtEnd == "" {
		return start, err
	}
	end, err := money.Parse(p.AtEnd)
	return start + end, err
}

// AddTaxOf adds the tax of an add-on's preview.
func (p *PausePreview) AddTaxOf(addOn PausePreview) {
	own, _ := money.Parse(p.Tax) // absent if there is none
	more, _ := money.Parse(addOn.Tax)
	p.Tax = unlessZero(own + more)
}

// PreviewPause estimates a pause. from and until are Unix seconds; 0 is now, and no end.
func PreviewPause(
	ctx context.Context, tx store.Tx, env *feature.Env, sub *accounts.Subscription, from, until int64,
) (out PausePreview, _ error) {
	line, err := timeline.LoadOne(ctx, tx, env, sub)
	if err != nil {
		return out, err
	}
	atStart, later, err := line.EstimatePause(ctx, tx, env, contract.Pause{From: from, Until: until})
	if err != nil {
		return out, err
	}
	out = PausePreview{Currency: string(line.Held().Currency), AtStart: totalOf(atStart).String()}
	if until != 0 {
		out.AtEnd = totalOf(later).String()
	}
	tax, _, err := env.AddedTax(ctx, tx, sub.Account, sub.Home, sub.Offering, sub.Offering)
	if err != nil || tax == nil {
		return out, err
	}
	var sum money.Amount
	for _, l := range slices.Concat(atStart, later) {
		added, err := tax(l)
		if err != nil {
			return out, err
		}
		sum += added
	}
	out.Tax = unlessZero(sum)
	return out, nil
}

// EstimateResume returns the charges less refunds of ending a running pause now.
func EstimateResume(ctx context.Context, tx store.Tx, env *feature.Env, p *orders.Pause) (money.Amount, error) {
	sub, err := env.Core.Accounts.Subscription(ctx, tx, "id", p.Subscription)
	if err != nil {
		return 0, err
	}
	line, err := timeline.LoadOne(ctx, tx, env, &sub)
	if err != nil {
		return 0, err
	}
	lines, err := line.Resumed(p.ID).Charges(env.Now().Unix() + 1)
	return totalOf(lines), err
}

func totalOf(lines []change.Line) (sum money.Amount) {
	for i := range lines {
		sum += lines[i].Amount
	}
	return sum
}
