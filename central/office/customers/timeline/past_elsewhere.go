package timeline

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/internal/pure/money"
)

// PaidElsewhere stands for the invoice of days that another billing system or holder has paid.
const PaidElsewhere = "paid-elsewhere"

// readFirstPlans finds the plan with which a service was imported or handed over, if it has changed its plan since. The
// ledger does not name a plan that has never charged a fee.
func readFirstPlans(ctx context.Context, tx store.Tx, services map[string]*pastService) error {
	var customers []string
	for _, s := range services {
		if s.ChangedBy != "" {
			customers = append(customers, s.ChangedBy)
		}
	}
	if len(customers) == 0 {
		return nil
	}
	created, err := events.Since(ctx, tx, customers, time.Unix(0, 0), observe.SubscriptionCreated)
	for i := range created {
		if s := services[created[i].Subscription]; s != nil {
			s.firstPlan = created[i].Data["offering"]
		}
	}
	return err
}

// HandedOverFrom returns the previous holder's service, or "". A handover adds "~" and six characters to that service's
// login, and creates the next one together with the order to terminate it.
func HandedOverFrom(ctx context.Context, tx store.Tx, subscription string) (string, error) {
	return db.Value[string](ctx, tx, "find the previous holder", `SELECT coalesce((SELECT f.id
		FROM published.subscriptions AS n
			JOIN published.orders AS o ON o.placed_at BETWEEN n.created_at - 30000000 AND n.created_at + 30000000
			JOIN published.subscriptions AS f ON f.id = o.subscription
		WHERE n.id = $1 AND o.action = 'terminate' AND f.created_at < n.created_at AND f.login LIKE '%~______'
			AND regexp_replace(f.login, '~.{6}$', '') IN (n.login, regexp_replace(n.login, '~.{6}$', ''))
		ORDER BY f.created_at DESC LIMIT 1), '')`, subscription)
}

// attachGoodwill divides the part of a compensation that no credit note has among the days that were paid elsewhere.
func attachGoodwill(periods []*Period, o pastOutage) {
	if !slices.Contains(o.Invoices, PaidElsewhere) {
		return
	}
	goodwill := o.Given
	weights := make([]money.Amount, len(periods))
	for i, p := range periods {
		for k := range p.Reductions {
			if r := &p.Reductions[k]; len(r.Lost) > 0 && len(r.Lost.Without(o.Lost...)) == 0 {
				goodwill -= r.gross
			}
		}
		var all, elsewhere money.Amount
		for _, payer := range p.Payers() {
			all += payer.Amount
			if payer.Period.Origin != Charged {
				elsewhere += payer.Amount
			}
		}
		weights[i] = fractionOf(p.Worth(o.Lost), int64(elsewhere), int64(all))
	}
	for i, amount := range Apportion(goodwill, weights) {
		if p := periods[i]; amount > 0 {
			p.Goodwill = append(p.Goodwill, Reduction{Kind: Credited, Amount: amount, Lost: p.Covered(o.Lost)})
		}
	}
}
