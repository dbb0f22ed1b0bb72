package projection

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// MovementKind says why a region changed a balance without charging anything.
type MovementKind string

// Kinds of movements.
const (
	Bonus       MovementKind = "bonus"        // bonuses and allowances in money, less clawbacks
	TransferOut MovementKind = "transfer_out" // sent to another account; negative
	Expiry      MovementKind = "expiry"       // negative
	RegionCash  MovementKind = "region_cash"  // taken in a region
)

// Movement is a row of daily_movements. Amount is its effect on the balance.
type Movement struct {
	Account  string
	Day      time.Time // the date in UTC
	Kind     MovementKind
	Currency money.Currency
	Amount   money.Amount
}

const movementKey = `account, day, kind, currency`

// addMovement books an entry that moves money and is not a charge, and reports whether e is one.
func (b *batch) addMovement(e *journal.Entry, amount money.Amount) bool {
	key := Movement{Account: e.Account, Day: Instant(time.UnixMicro(e.At).Unix()).Truncate(24 * time.Hour), Currency: money.Currency(e.Unit)}
	switch {
	case e.Kind == journal.KindGiven || e.Kind == journal.KindBonus:
		key.Kind = Bonus
	case e.Kind == journal.KindBonusBack:
		key.Kind, amount = Bonus, -amount
	case e.Kind == journal.KindOrderDebit && e.Detail != "":
		key.Kind, amount = TransferOut, -amount
	case e.Kind == journal.KindExpired:
		key.Kind, amount = Expiry, -amount
	case e.Kind == journal.KindTaken:
		key.Kind = RegionCash
	default:
		return false
	}
	if amount != 0 {
		b.movements[key] += amount
	}
	return true
}

func (b *batch) writeMovements(ctx context.Context, tx store.Tx) error {
	if len(b.movements) == 0 {
		return nil
	}
	keys := sortedKeys(b.movements, func(k *Movement) string { return k.Account })
	text := func(get func(Movement) string) []string { return db.Column(keys, get) }
	_, err := db.Exec(ctx, tx, "project movements", `INSERT INTO daily_movements AS m (`+movementKey+`, amount) SELECT `+movementKey+`, amount
		FROM unnest($1::TEXT[], $2::DATE[], $3::TEXT[], $4::TEXT[], $5::INT8[]) AS t (`+movementKey+`, amount)
		ON CONFLICT (`+movementKey+`) DO UPDATE SET amount = m.amount + excluded.amount`,
		text(func(m Movement) string { return m.Account }), db.Column(keys, func(m Movement) time.Time { return m.Day }),
		text(func(m Movement) string { return string(m.Kind) }), text(func(m Movement) string { return string(m.Currency) }),
		db.Column(keys, func(m Movement) int64 { return int64(b.movements[m]) }))
	return err
}

func (d *digest) addMovement(m *Movement, amount money.Amount) {
	d.movements[m.Account] += weighted(d.hash(m.Day, string(m.Kind), string(m.Currency)), int64(amount))
}

func (d *digest) compareMovements(ctx context.Context, tx store.Tx) error {
	err := scan(ctx, tx, `SELECT `+movementKey+`, amount FROM daily_movements WHERE (`+movementKey+`) > ($1, $2, $3, $4) ORDER BY `+movementKey,
		func(m *Movement) []any { return []any{m.Account, m.Day, m.Kind, m.Currency} },
		func(page []Movement) error {
			for i := range page {
				d.addMovement(&page[i], -page[i].Amount)
			}
			return nil
		})
	if err != nil {
		return err
	}
	return leftOver("bonuses, transfers or expiries of account", d.movements)
}

// MovementObserver runs in the projection's transaction, with the accounts whose movements it has changed.
type MovementObserver func(ctx context.Context, tx store.Tx, accounts []string) error

// OnMovements adds an observer. Call it while the server starts.
func (p *Projector) OnMovements(o MovementObserver) { p.observers = append(p.observers, o) }

// OnRefunds adds an observer of the accounts that got a refund of a fee or by re-rating. Call it while the server starts.
func (p *Projector) OnRefunds(o MovementObserver) { p.refundObservers = append(p.refundObservers, o) }

// write stores a batch and notifies the observers.
func (p *Projector) write(ctx context.Context, tx store.Tx, b *batch) error {
	if err := b.write(ctx, tx); err != nil {
		return err
	}
	if len(b.actions) > 0 && p.actionObserver != nil {
		if err := p.actionObserver(ctx, tx, b.actions); err != nil {
			return err
		}
	}
	if err := p.writeSamples(ctx, tx, b); err != nil {
		return err
	}
	var moved, refunded []string
	for m := range b.movements {
		moved = append(moved, m.Account)
	}
	for c, amount := range b.charges {
		if amount < 0 && (c.Kind == FeeRefund || c.Kind == Correction) {
			refunded = append(refunded, c.Account)
		}
	}
	if err := notify(ctx, tx, p.observers, moved); err != nil {
		return err
	}
	return notify(ctx, tx, p.refundObservers, refunded)
}

func notify(ctx context.Context, tx store.Tx, observers []MovementObserver, accounts []string) error {
	if len(accounts) == 0 {
		return nil
	}
	slices.Sort(accounts)
	accounts = slices.Compact(accounts)
	for _, o := range observers {
		if err := o(ctx, tx, accounts); err != nil {
			return err
		}
	}
	return nil
}
