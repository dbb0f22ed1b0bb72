package projection

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// A prepaid service whose usage takes the last money stops without a ledger entry, and its fees are still paid. Only its
// region knows whether the rest buys anything, so the centre asks it after usage that has left little.

// eventUsedUp says that usage has taken a prepaid account's money, so that logins to the service are refused.
const eventUsedUp events.Kind = "balance.used_up"

// usedUpNews is the age from which usage gives no such event, so that a rebuild reports nothing old.
const usedUpNews = 24 * time.Hour

// lastUse is a service's last usage in a batch.
type lastUse struct {
	account string
	spentUS int64 // when it last cost money; 0 if a session only ended
}

func (b *batch) noteUse(e *journal.Entry) {
	switch {
	case e.Subscription == "":
	case e.Kind == journal.KindCharge && e.Amount > 0 && e.Unit.IsMoney():
		b.lastUses[e.Subscription] = lastUse{e.Account, e.At}
	case e.Kind == journal.KindUsage && e.Usage.TerminateCause != 0:
		b.lastUses[e.Subscription] = lastUse{e.Account, b.lastUses[e.Subscription].spentUS}
	}
}

// findUsedUp keeps those of the batch's last uses whose region has run out of the account's money, or has asked for more.
func (p *Projector) findUsedUp(ctx context.Context, tx store.Tx, b *batch, c cursor) error {
	if len(b.lastUses) == 0 {
		return nil
	}
	var ids []string
	for _, use := range b.lastUses {
		ids = append(ids, buckets.CashID(use.account))
	}
	slices.Sort(ids)
	leases, err := p.env.DB.Buckets(tx).Leases(ctx, c.Region, uint64(c.Epoch), slices.Compact(ids))
	if err != nil {
		return fmt.Errorf("read the leases of accounts with usage: %w", err)
	}
	low := map[string]bool{}
	for i := range leases {
		l := &leases[i]
		low[l.Account] = l.Wanted > l.Totals.G || l.Totals.Out() == 0
	}
	maps.DeleteFunc(b.lastUses, func(_ string, use lastUse) bool { return !low[use.account] })
	return nil
}

// checkUsedUp has the regions asked about the services that have spent money since their last event.
func (p *Projector) checkUsedUp(ctx context.Context, tx store.Tx, uses map[string]lastUse) error {
	if len(uses) == 0 {
		return nil
	}
	ids, now := slices.Sorted(maps.Keys(uses)), p.env.CoreNow()
	_, err := db.Exec(ctx, tx, "check services without money", `UPDATE subscription_status AS s
		SET spent_us = greatest(s.spent_us, t.spent_us), check_at = $3, version = s.version + 1
		FROM unnest($1::TEXT[], $2::INT8[]) AS t (subscription, spent_us)
		WHERE s.subscription = t.subscription AND s.check_at IS NOT NULL
			AND greatest(s.spent_us, t.spent_us) > greatest(s.used_up_us, $4::INT8)`,
		ids, db.Column(ids, func(id string) int64 { return uses[id].spentUS }), now, now.Add(-usedUpNews).UnixMicro())
	return err
}

// reportUsedUp writes the events that a region's reply about some services confirms.
func (p *Projector) reportUsedUp(
	ctx context.Context, tx store.Tx, ids []string, reply *feed.FeeStatuses, rows map[string]*statusRow,
) error {
	var stopped []string
	for i, fee := range reply.Subscriptions {
		if fee != nil && fee.MoneyUsedUp && !fee.Terminated && fee.UnpaidSince == 0 && rows[ids[i]] != nil {
			stopped = append(stopped, ids[i])
		}
	}
	if len(stopped) == 0 {
		return nil
	}
	at := time.UnixMicro(reply.At)
	fresh, err := db.Values[string](ctx, tx, "note that money is used up", `UPDATE subscription_status SET used_up_us = $2
		WHERE subscription = ANY($1::TEXT[]) AND spent_us > used_up_us AND spent_us > $3 RETURNING subscription`,
		stopped, reply.At, at.Add(-usedUpNews).UnixMicro())
	if err != nil {
		return err
	}
	return p.env.Events.Emit(ctx, tx, db.Column(fresh, func(id string) events.Event {
		return events.Event{Kind: eventUsedUp, At: at, Account: rows[id].Account, Subscription: id}
	})...)
}
