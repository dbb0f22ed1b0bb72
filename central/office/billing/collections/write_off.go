package collections

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// keepStopped suspends the services that an account's credit limit has stopped, if a write-off of the amount frees
// the limit. They would resume and run up new fees. The order must reach the region before that money does.
func (s *Service) keepStopped(ctx context.Context, tx store.Tx, payer, account string, amount money.Amount) error {
	if ctx.Value(collecting{}) != nil { // a policy writes off only after it has terminated
		return nil
	}
	b, err := s.env.Core.Payments.BalanceTx(ctx, tx, account)
	if err != nil || !b.Postpaid || b.Available > 0 { // a region's report of a stop may be older than a payment
		return err
	}
	if amount < b.Shortfall {
		return nil
	}
	ids, err := db.Values[string](ctx, tx, "find stopped services", `SELECT s.id FROM published.subscriptions AS s
		JOIN published.subscription_status AS u ON u.subscription = s.id
		WHERE s.account = $1 AND u.unpaid AND NOT s.terminated AND s.closed_at = 0 ORDER BY s.id`, account)
	if err != nil || len(ids) == 0 {
		return err
	}
	pauses, err := orders.Pauses(ctx, s.env.DB.Orders(tx), ids)
	if err != nil {
		return err
	}
	r, err := s.rules(ctx, tx)
	if err != nil {
		return err
	}
	found, err := s.load(ctx, tx, r, []string{payer})
	if err != nil {
		return err
	}
	w, a := s.begin(tx, r.moment, found[0]), act{action: Suspend, silent: true}
	for _, id := range ids {
		suspends := func(p orders.Pause) bool { return p.Subscription == id && p.Live() && p.Cause == feed.PauseDebt }
		if !slices.ContainsFunc(pauses, suspends) {
			kept := w.d.restrictions[id]
			kept.Account, kept.Subscription, kept.AwaitsPayment = payer, id, true
			w.d.restrictions[id], a.services = kept, append(a.services, kept)
		}
	}
	return w.apply(ctx, []act{a})
}
