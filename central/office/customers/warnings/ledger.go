package warnings

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/events"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// entriesPerBatch is how many ledger entries one transaction covers.
const entriesPerBatch = 2000

// cursor is how far an epoch's ledger is read, and how far it is settled.
type cursor struct {
	Region, Object   string
	Epoch, Seq, Head int64
}

// findings are what a batch of entries gives.
type findings struct {
	notices   []events.Event
	low       []occurrence
	recovered []string // accounts that were low and are not now
}

// skipLedgers moves the cursors to the ends of the ledgers.
func skipLedgers(ctx context.Context, tx store.Tx) error {
	_, err := db.Exec(ctx, tx, "start the warnings' cursors", `INSERT INTO warning_marks (kind, object, mark)
		SELECT $1::TEXT, region || '/' || epoch::TEXT, seq FROM epochs WHERE region > ''
		ON CONFLICT (kind, object) DO UPDATE SET mark = excluded.mark`, markCursor)
	return err
}

// readLedgers takes one batch of each ledger that has new entries.
func (s *service) readLedgers(ctx context.Context, set *WarningSettings) error {
	cursors, err := store.Read(ctx, s.DB, "warnings.cursors", func(ctx context.Context, tx store.Tx) ([]cursor, error) {
		return db.Rows[cursor](ctx, tx, "read the warnings' cursors", `SELECT e.region, e.epoch,
			e.region || '/' || e.epoch::TEXT AS object, coalesce(m.mark, 0) AS seq, e.seq AS head
			FROM epochs AS e LEFT JOIN warning_marks AS m ON m.kind = $1 AND m.object = e.region || '/' || e.epoch::TEXT
			WHERE e.region > '' AND e.seq > coalesce(m.mark, 0)`, markCursor)
	})
	failures := []error{err}
	for _, c := range cursors {
		upTo := min(c.Head, c.Seq+entriesPerBatch)
		err := s.readBatch(ctx, set, c, upTo)
		if failures = append(failures, err); err == nil && upTo < c.Head {
			s.wake.Poke()
		}
	}
	return errors.Join(failures...)
}

// readBatch reads outside the writing transaction, which then cannot conflict with settlement. Moving the cursor from
// the value that was read makes the batch count once.
func (s *service) readBatch(ctx context.Context, set *WarningSettings, c cursor, upTo int64) error {
	found, err := store.Read(ctx, s.DB, "warnings.read", func(ctx context.Context, tx store.Tx) (f findings, err error) {
		if set.UsageThresholds {
			if f.notices, err = s.findNotices(ctx, tx, set, c, upTo); err != nil {
				return f, err
			}
		}
		if len(set.LowBalance) > 0 {
			f.low, f.recovered, err = s.findLow(ctx, tx, set, c, upTo)
		}
		return f, err
	})
	if err != nil {
		return err
	}
	return s.DB.Do(ctx, "warnings.write", func(ctx context.Context, tx store.Tx) error {
		moved, err := db.Exec(ctx, tx, "move a warnings' cursor", `INSERT INTO warning_marks AS m (kind, object, mark) VALUES ($1, $2, $3)
			ON CONFLICT (kind, object) DO UPDATE SET mark = excluded.mark WHERE m.mark = $4`, markCursor, c.Object, upTo, c.Seq)
		if err != nil || moved == 0 {
			return err
		}
		if len(found.recovered) > 0 {
			if _, err := db.Exec(ctx, tx, "rearm warnings", `DELETE FROM warning_marks
				WHERE kind = $1 AND object = ANY($2::TEXT[])`, markLow, found.recovered); err != nil {
				return err
			}
		}
		if err := s.report(ctx, tx, markLow, found.low); err != nil {
			return err
		}
		return s.Events.Emit(ctx, tx, found.notices...)
	})
}

// freshEntries selects the entries of a batch that are recent enough for a warning. Its arguments are batchArgs.
const freshEntries = ` FROM ledger_entries AS l JOIN published.accounts AS a ON a.id = l.account
	WHERE l.region = $1 AND l.epoch = $2 AND l.seq > $3 AND l.seq <= $4 AND l.at_us > $5 AND l.kind = ANY($6::INT2[]) AND NOT l.suspense`

func (s *service) batchArgs(c cursor, upTo int64, kinds ...journal.Kind) []any {
	return []any{c.Region, c.Epoch, c.Seq, upTo, s.Now().Add(-staleAfter).UnixMicro(), db.Column(kinds, func(k journal.Kind) int16 { return int16(k) })}
}

// findLow looks at the balances of the accounts that a batch has charged.
func (s *service) findLow(ctx context.Context, tx store.Tx, set *WarningSettings, c cursor, upTo int64) (low []occurrence, recovered []string, err error) {
	type charged struct {
		Account           string
		Spent             money.Amount
		AtUS, LastPayment int64
		Mark              *int64
	}
	rows, err := db.Rows[charged](ctx, tx, "find charged accounts", `SELECT t.account, t.spent, t.at_us,
			(SELECT coalesce(max(p.at_us), 0) FROM published.payments AS p WHERE p.account = t.account) AS last_payment,
			(SELECT m.mark FROM warning_marks AS m WHERE m.kind = '`+markLow+`' AND m.object = t.account) AS mark
		FROM (SELECT l.account, sum(l.amount)::INT8 AS spent, max(l.at_us) AS at_us`+freshEntries+
		` AND l.unit = a.currency AND l.amount > 0 GROUP BY l.account) AS t`,
		s.batchArgs(c, upTo, journal.KindCharge, journal.KindRecurring, journal.KindOneTime, journal.KindOwed, journal.KindOrderDebit)...)
	if err != nil || len(rows) == 0 {
		return nil, nil, err
	}
	balances, err := s.Core.Payments.BalancesTx(ctx, tx, db.Column(rows, func(r charged) string { return r.Account }))
	if err != nil {
		return nil, nil, err
	}
	for _, r := range rows {
		b := balances[r.Account]
		switch below := set.threshold(b.Currency); {
		case b.Postpaid || below == 0:
		case b.Balance >= below:
			if r.Mark != nil {
				recovered = append(recovered, r.Account)
			}
		case r.Mark == nil || b.Balance+r.Spent >= below: // report drops it unless a payment came in between
			low = append(low, occurrence{r.LastPayment, events.Event{Kind: BalanceLow, At: time.UnixMicro(r.AtUS), Account: r.Account,
				Amount: b.Balance, Currency: b.Currency, Data: map[string]string{"threshold": below.String()}}})
		}
	}
	return low, recovered, nil
}

// findNotices turns the plans' thresholds that a batch has crossed into events.
func (s *service) findNotices(ctx context.Context, tx store.Tx, set *WarningSettings, c cursor, upTo int64) (out []events.Event, err error) {
	rows, err := db.Rows[struct {
		Raw          []byte
		Subscription string
	}](ctx, tx, "find threshold notices", `SELECT n.raw, n.subscription
		FROM (SELECT l.seq, l.raw, l.subscription`+freshEntries+`) AS n
		JOIN published.subscriptions AS s ON s.id = n.subscription WHERE NOT s.terminated ORDER BY n.seq`, s.batchArgs(c, upTo, journal.KindNotice)...)
	if err != nil {
		return nil, err
	}
	var plans timeline.Catalog
	for _, r := range rows {
		e, err := journal.DecodeEntry(r.Raw)
		if err != nil {
			return nil, fmt.Errorf("read a notice of region %s: %w", c.Region, err)
		}
		held, err := timeline.HeldPlan(ctx, tx, r.Subscription)
		if err != nil {
			return nil, err
		}
		if err := plans.Read(ctx, tx, held.Offering); err != nil {
			return nil, err
		}
		bought := plans.Bought(held.Offering, time.UnixMicro(held.Since))
		o := tariff.Held(plans.Versions(held.Offering), bought, time.UnixMicro(e.At).Unix())
		if event, ok := noticeEvent(&e, o); ok && (event.Kind != BalanceLow || set.threshold(o.Currency) == 0) {
			out = append(out, event)
		}
	}
	return out, nil
}

// noticeEvent describes a notice. It fails if the plan lacks the threshold, as after a change of plan.
func noticeEvent(e *journal.Entry, o *tariff.Offering) (events.Event, bool) {
	i := slices.IndexFunc(o.Thresholds, func(t tariff.Threshold) bool { return t.Name == e.Ref && t.On == e.Detail })
	if i < 0 {
		return events.Event{}, false
	}
	t := &o.Thresholds[i]
	out := events.Event{Kind: UsageThreshold, At: time.UnixMicro(e.At), Account: e.Account, Subscription: e.Subscription}
	if t.On == tariff.MoneyBalance {
		out.Kind, out.Amount, out.Currency = BalanceLow, money.Amount(e.Quantity), o.Currency
		out.Data = map[string]string{"threshold": money.Amount(t.Value).String()}
		return out, true
	}
	out.Data = map[string]string{"threshold": t.Name, "on": t.On, "offering": o.ID, "metric": "remaining", "quantity": strconv.FormatInt(e.Quantity, 10)}
	if t.Metric == tariff.Used {
		out.Data["metric"] = "used"
		if k := slices.IndexFunc(o.Usage, func(u tariff.Usage) bool { return u.Name == t.On }); k >= 0 {
			out.Data["unit"] = string(o.Usage[k].Unit)
		}
	} else if a := o.Allowance(t.On); a != nil {
		out.Data["unit"] = string(a.Unit)
		if a.Unit == tariff.Money {
			out.Amount, out.Currency = money.Amount(e.Quantity), o.Currency
			delete(out.Data, "quantity")
		}
	}
	if t.Metric == tariff.UsedPercent {
		out.Data["percent"] = strconv.FormatInt(t.Value*100/int64(tariff.Hundred), 10)
	}
	return out, true
}
