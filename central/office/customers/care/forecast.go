package care

import (
	"slices"

	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/discounts"
	"meridian/central/office/customers/offerings/minterm"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

// promotionsOf lists the promotions of a quote, and then those of the running periods that it lacks. o has their names
// in the reader's language.
func promotionsOf(o *tariff.Offering, q *contract.Quote, running ...contract.Running) (out []status.Promotion) {
	list := slices.Concat(q.Promotions, running)
	for i, x := range list {
		if slices.ContainsFunc(list[:i], func(o contract.Running) bool { return o.ID == x.ID }) {
			continue
		}
		p := status.Promotion{Name: x.Name, Until: unix(x.Until), LastDay: discounts.LastDay(o, x.Until), Currency: string(o.Currency)}
		if rule := o.Promotion(x.ID); rule != nil {
			p.Name, p.Term = rule.Name, minterm.Of(rule.Term)
		}
		if x.Price != nil {
			p.Price = x.Price.String()
		}
		if x.After != nil {
			p.After = x.After.String()
		} else if i >= len(q.Promotions) && len(q.Next) > 0 && q.Next[0].From >= x.Until { // this is its last period
			p.After = contract.Total(q.Next).String()
		}
		out = append(out, p)
	}
	return out
}

func laterFees(q *contract.Quote) (out []status.FeeRun) {
	for _, run := range q.Later {
		out = append(out, status.FeeRun{From: unix(run.From), Count: run.Count, Amount: run.Amount.String()})
	}
	return out
}
