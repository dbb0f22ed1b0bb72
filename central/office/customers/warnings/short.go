package warnings

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
)

const (
	shortJob        = "warnings.short"
	accountsPerStep = 200
)

// candidate is a service that may be charged soon.
type candidate struct {
	ID, Account, Offering string
	Ordered               bool // an order waits for it
}

// charge is a coming bill of a service.
type charge struct {
	timeline.Bill
	line *timeline.Line
}

// scanShort looks at all accounts. It reads outside the writing transaction, and keeps no checkpoint: the marks make a
// second pass harmless.
func (s *service) scanShort(ctx context.Context, r *jobs.Run) error {
	for after, more := "", true; more; {
		var ids []string
		found, err := store.Read(ctx, s.DB, "warnings.short", func(ctx context.Context, tx store.Tx) ([]occurrence, error) {
			ids = nil
			set, err := loadSettings(ctx, tx)
			if err != nil || set.DaysAhead == 0 {
				return nil, err
			}
			if ids, err = db.Values[string](ctx, tx, "list accounts", `SELECT id FROM published.accounts WHERE id > $1
				ORDER BY id LIMIT $2`, after, accountsPerStep); err != nil {
				return nil, err
			}
			return s.findShort(ctx, tx, ids, set.DaysAhead)
		})
		if err != nil {
			return err
		}
		if more = len(ids) == accountsPerStep; more {
			after = ids[len(ids)-1]
		}
		if err := r.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
			p.Done, p.Finished = p.Done+int64(len(ids)), !more
			return s.report(ctx, tx, markShort, found)
		}); err != nil {
			return err
		}
	}
	return nil
}

// findShort finds the prepaid accounts that cannot pay their fees of the next days. One that was warned of a fee which
// is still ahead is left out.
func (s *service) findShort(ctx context.Context, tx store.Tx, accounts []string, days int) (out []occurrence, err error) {
	now := s.Now()
	until := now.AddDate(0, 0, days)
	rows, err := db.Rows[candidate](ctx, tx, "find renewals", `SELECT id, account, offering, ordered FROM (
			SELECT s.id, s.account, s.offering, NOT s.barred AND t.paid_until > $2 AND t.paid_until <= $3 AS renews,
				EXISTS (SELECT 1 FROM published.scheduled_changes AS c WHERE c.subscription = s.id AND c.scheduled_at <= $3)
				OR EXISTS (SELECT 1 FROM published.orders AS o WHERE o.subscription = s.id AND o.status = 'open') AS ordered
			FROM published.subscriptions AS s JOIN published.subscription_status AS t ON t.subscription = s.id
			WHERE s.account = ANY($1::TEXT[]) AND NOT s.terminated AND NOT t.unpaid
				AND NOT EXISTS (SELECT 1 FROM warning_marks AS m WHERE m.kind = $4 AND m.object = s.account AND m.mark > $5)
		) AS running WHERE renews OR ordered`, accounts, now, until, markShort, now.Unix())
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	doubtful, err := s.doubtful(ctx, tx, rows, days)
	if err != nil || len(doubtful) == 0 {
		return nil, err
	}
	ids := slices.Sorted(maps.Keys(doubtful))
	charges, err := s.chargesOf(ctx, tx, ids, until)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		if o, short := shortfall(new(doubtful[id]), charges[id]); short {
			o.event.Data["since"] = time.Unix(o.mark, 0).UTC().AddDate(0, 0, -days).Format(time.RFC3339)
			out = append(out, o)
		}
	}
	return out, nil
}

// doubtful returns the balances of the candidates' prepaid accounts, except those that plainly cover the next days.
func (s *service) doubtful(ctx context.Context, tx store.Tx, list []candidate, days int) (map[string]payments.Balance, error) {
	var catalog timeline.Catalog
	if err := catalog.Read(ctx, tx, db.Column(list, func(c candidate) string { return c.Offering })...); err != nil {
		return nil, err
	}
	most, ordered := map[string]money.Amount{}, map[string]bool{}
	for _, c := range list {
		most[c.Account] += catalog.Ceiling(c.Offering, days)
		ordered[c.Account] = ordered[c.Account] || c.Ordered
	}
	balances, err := s.Core.Payments.BalancesTx(ctx, tx, slices.Sorted(maps.Keys(most)))
	maps.DeleteFunc(balances, func(id string, b payments.Balance) bool {
		return b.Postpaid || !ordered[id] && most[id] <= b.Available
	})
	return balances, err
}

// chargesOf returns the bills of some accounts up to an instant, by account.
func (s *service) chargesOf(ctx context.Context, tx store.Tx, accounts []string, until time.Time) (map[string][]charge, error) {
	subs, err := s.DB.Accounts(tx).SubscriptionsOfAll(ctx, accounts)
	if err != nil {
		return nil, fmt.Errorf("read subscriptions: %w", err)
	}
	lines, err := timeline.Load(ctx, tx, s.Env, subs)
	if err != nil {
		return nil, err
	}
	out := map[string][]charge{}
	for _, line := range lines {
		bills, err := line.Walk(until.Unix())
		if err != nil {
			return nil, err
		}
		for _, b := range bills {
			out[line.Account] = append(out[line.Account], charge{b, line})
		}
	}
	return out, nil
}

// shortfall asks for what all the bills lack, by the date of the first one that cannot be paid.
func shortfall(b *payments.Balance, list []charge) (occurrence, bool) {
	slices.SortFunc(list, func(x, y charge) int { // refunds come first
		return cmp.Or(cmp.Compare(x.At, y.At), cmp.Compare(min(x.Total, 0), min(y.Total, 0)), cmp.Compare(x.line.ID, y.line.ID))
	})
	var sum, needed money.Amount
	var first *charge
	for i := range list {
		sum += list[i].Total
		needed = max(needed, sum)
		if first == nil && sum > b.Available {
			first = &list[i]
		}
	}
	if first == nil {
		return occurrence{}, false
	}
	step := b.Currency.MinorUnit()
	return occurrence{first.At, events.Event{Kind: BalanceShort, Account: b.Account, Subscription: first.line.ID, Currency: b.Currency,
		Amount: (needed - b.Balance - b.Promised + step - 1) / step * step,
		Data:   map[string]string{"due": dateIn(first.line.Held(), first.At), "fee": needed.String(), "balance": b.Balance.String()}}}, true
}
