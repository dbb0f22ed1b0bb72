package branches

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/tariff"
)

// A roll-back is an end that the provider causes, so it refunds the unused days of every fee. A region does that for a
// plan with a refund rule, and the centre credits those of the other plans.

// paidUntilChange is the kind of the export's rows that say which days Meridian has kept the fees for.
const paidUntilChange = "paid_until"

// endedService is a service that a roll-back has terminated.
type endedService struct {
	Subscription string
	DoneAt       int64 // in Unix microseconds
}

// keptUntil returns the end of the days of a period that were neither refunded nor credited after the service's end.
func keptUntil(p *timeline.Period, end time.Time) time.Time {
	until := p.Stop
	for _, r := range p.Reductions {
		if r.Kind == timeline.Credited && len(r.Lost) == 0 && !r.From.Before(end) && r.From.Before(until) {
			until = r.From
		}
	}
	return until
}

// awaitsRefund reports whether Meridian has charged whole days beyond the service's end, and has given none back.
func awaitsRefund(p *timeline.Period, end time.Time) bool {
	inAdvance := p.Origin == timeline.Charged && p.Fee.Due != tariff.Arrears
	return inAdvance && p.Paid > 0 && p.Until.After(end.AddDate(0, 0, 1)) && keptUntil(p, end).Equal(p.Until)
}

// readEnds returns when the wave's roll-back ended the services of a batch, and their periods.
func (s *service) readEnds(
	ctx context.Context, tx store.Tx, wave *Run, b *waveBatch,
) (ends map[string]time.Time, periods map[string][]*timeline.Period, _ error) {
	ids := db.Column(b.subscriptions, func(sub accounts.Subscription) string { return sub.ID })
	ended, err := db.Rows[endedService](ctx, tx, "read the ends of a roll-back", `SELECT subscription, done_at
		FROM published.orders WHERE subscription = ANY($1::TEXT[]) AND action = 'terminate' AND status = 'executed'
			AND body::JSONB ->> 'reason' = $2::TEXT`, ids, rollBackName(wave.Branch, wave.Number))
	if err != nil || len(ended) == 0 {
		return nil, nil, err
	}
	ends = make(map[string]time.Time, len(ended))
	for _, e := range ended {
		ends[e.Subscription] = time.UnixMicro(e.DoneAt).Truncate(time.Second)
	}
	periods, err = timeline.Past(ctx, tx, s.Env, db.Column(ended, func(e endedService) string { return e.Subscription }))
	return ends, periods, err
}

// refundWave credits the unused days of the services whose end the region has confirmed. It may be repeated. renew is
// called after each credit and each batch. It returns how many services billing has refused to credit.
func (s *service) refundWave(ctx context.Context, wave *Run, renew func(context.Context) error) (refused int, _ error) {
	for after, more := "", true; more; {
		var b waveBatch
		var ends map[string]time.Time
		var periods map[string][]*timeline.Period
		if err := s.DB.View(ctx, "branches.refunds", func(ctx context.Context, tx store.Tx) (err error) {
			if b, err = s.readWave(ctx, tx, wave.Branch, wave.Number, after); err != nil {
				return err
			}
			ends, periods, err = s.readEnds(ctx, tx, wave, &b)
			return err
		}); err != nil {
			return 0, err
		}
		for i := range b.subscriptions {
			sub := &b.subscriptions[i]
			if !slices.ContainsFunc(periods[sub.ID], func(p *timeline.Period) bool { return awaitsRefund(p, ends[sub.ID]) }) {
				continue
			}
			if err := s.refund(ctx, sub, ends[sub.ID]); fault.Is(err, fault.Conflict) {
				refused++
				s.Log.Warn("a roll-back cannot refund a fee", slog.String("account", sub.Account), slog.Any("error", err))
			} else if err != nil {
				return 0, err
			}
			if err := renew(ctx); err != nil {
				return 0, err
			}
		}
		if err := renew(ctx); err != nil {
			return 0, err
		}
		after, more = b.next, b.next != ""
	}
	return refused, nil
}

func (s *service) refund(ctx context.Context, sub *accounts.Subscription, end time.Time) error {
	if _, err := s.billing.CollectUsage(ctx, sub.Account); err != nil {
		return err
	}
	return s.DB.Do(ctx, "branches.refund", func(ctx context.Context, tx store.Tx) error {
		return s.billing.CreditPastDays(ctx, tx, sub, charged.End{At: end, Imposed: true})
	})
}

// paidUntilRows has a row of the export for each moved service that Meridian has charged a fee. Its id begins with the
// service's id in the old system.
func (s *service) paidUntilRows(ctx context.Context, tx store.Tx, wave *Run, b *waveBatch) (rows [][]string, _ error) {
	ends, periods, err := s.readEnds(ctx, tx, wave, b)
	if err != nil {
		return nil, err
	}
	for i := range b.accounts {
		a := &b.accounts[i]
		links, err := a.links()
		if err != nil {
			return nil, err
		}
		for _, k := range links {
			var until time.Time
			for _, p := range periods[k.ID] {
				if p.Origin == timeline.Charged {
					until = later(until, keptUntil(p, ends[k.ID]).In(p.Zone))
				}
			}
			if until.IsZero() {
				continue
			}
			text := until.Format(time.RFC3339)
			rows = append(rows, []string{a.SourceID, a.Number, ends[k.ID].UTC().Format(time.RFC3339), paidUntilChange,
				"0.00", string(wave.Result.Currency), text, k.Source + "/" + text, ""})
		}
	}
	return rows, nil
}
