package projection

import (
	"context"
	"fmt"
	"math"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// ledgerRow is a stored entry of a ledger, or a settled late entry.
type ledgerRow struct {
	Region     string
	Epoch, Seq int64
	Raw        []byte
	Skip       bool // in suspense, or faulty

	Late    bool
	Counted int64 // of a late entry: the part of its amount that is the customer's
	Voided  bool  // of a late usage record: another ledger has charged the session
}

// Usage records, samples, port blocks and the kinds that move money or change a contract; see journal.Kind.
const projectedKinds = `2, 3, 4, 5, 6, 10, 11, 12, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 27, 28, 29, 31, 32`

// readLedger reads the entries of an epoch in (after, upTo].
func readLedger(ctx context.Context, tx store.Tx, region string, epoch, after, upTo int64) ([]ledgerRow, error) {
	return db.Rows[ledgerRow](ctx, tx, "ledger entries", `SELECT region, epoch, seq, raw, suspense AS skip FROM ledger_entries
		WHERE region = $1 AND epoch = $2 AND seq > $3 AND seq <= $4 AND kind IN (`+projectedKinds+`) ORDER BY seq`, region, epoch, after, upTo)
}

const selectLate = `SELECT region, epoch, seq, raw, fault <> '' AS skip, TRUE AS late, counted, why <> '' AS voided FROM late_entries `

// foldEntries adds entries to a batch. The result does not depend on how a ledger is cut into batches.
func (c *tariffs) foldEntries(ctx context.Context, tx store.Tx, b *batch, rows []ledgerRow) error {
	_, err := c.foldUpTo(ctx, tx, b, rows, math.MaxInt)
	return err
}

// foldUpTo is foldEntries until the batch writes a number of rows, and returns the entries that are left. It does not
// part a usage record from its charges, because it could not find an archived record again.
func (c *tariffs) foldUpTo(ctx context.Context, tx store.Tx, b *batch, rows []ledgerRow, most int) ([]ledgerRow, error) {
	var record *journal.Entry // the last usage record
	for i := range rows {
		r := &rows[i]
		if r.Skip {
			continue
		}
		e, err := journal.DecodeEntry(r.Raw)
		if err != nil {
			return nil, fmt.Errorf("entry %s/%d/%d: %w", r.Region, r.Epoch, r.Seq, err)
		}
		// A charge also notes its account for the roll-ups.
		if b.rows()+len(b.details) >= most && (e.Cut == 0 || e.Usage != nil) {
			return rows[i:], nil
		}
		if e.Kind == journal.KindAction {
			b.actions = append(b.actions, ActionEntry{e, r.Late})
			continue
		}
		if e.Kind == journal.KindSamples {
			if err := c.foldSamples(ctx, tx, b, r, &e); err != nil {
				return nil, err
			}
			continue
		}
		if e.Kind == journal.KindPortBlocks {
			b.addPortBlocks(r, &e)
			continue
		}
		id := versionID{e.Offering, e.Version}
		if e.Usage != nil {
			record = &e
		} else if chargesUsage(&e) && !sameRecord(record, &e) {
			if record, err = recordOf(ctx, tx, r, &e); err != nil {
				return nil, err
			}
		}
		if e.Usage != nil || chargesUsage(&e) {
			id = versionID{record.Usage.Offering, record.Usage.OfferingVersion}
		}
		t, err := c.of(ctx, tx, id)
		if err != nil {
			return nil, err
		}
		if err := c.addSellers(ctx, tx, b, e.Usage); err != nil {
			return nil, err
		}
		b.add(r, &e, record, t)
	}
	return nil, nil
}

func chargesUsage(e *journal.Entry) bool {
	return e.Unit.IsMoney() && (e.Kind == journal.KindCharge || e.Kind == journal.KindRefund || e.Kind == journal.KindOverrun || e.Kind == journal.KindReversed)
}

func sameRecord(record, e *journal.Entry) bool {
	return record != nil && record.Session == e.Session && record.Cut == e.Cut
}

// recordOf finds the usage record of a charge that a batch begins with. Charges follow their record
// closely. If it cannot be read, the charge gets an empty record of its own time.
func recordOf(ctx context.Context, tx store.Tx, r *ledgerRow, e *journal.Entry) (*journal.Entry, error) {
	const lookBack = 1000
	found, err := db.Values[[]byte](ctx, tx, "a charge's usage record", `SELECT raw FROM (
			(SELECT seq, raw FROM ledger_entries WHERE region = $1 AND epoch = $2 AND seq > $3 AND seq < $4
			AND kind = 2 AND NOT suspense ORDER BY seq DESC LIMIT 1)
			UNION ALL (SELECT seq, raw FROM late_entries WHERE region = $1 AND epoch = $2 AND seq > $3 AND seq < $4
			AND kind = 2 AND fault = '' ORDER BY seq DESC LIMIT 1)
		) AS u ORDER BY seq DESC LIMIT 1`, r.Region, r.Epoch, r.Seq-lookBack, r.Seq)
	if err != nil {
		return nil, err
	}
	for _, raw := range found {
		if record, err := journal.DecodeEntry(raw); err == nil && sameRecord(&record, e) {
			return &record, nil
		}
	}
	return &journal.Entry{Session: e.Session, Cut: e.Cut, Usage: &journal.UsageRecord{From: time.UnixMicro(e.At).Unix()}}, nil
}

// correctionRow is what re-rating changed of one usage record.
type correctionRow struct {
	Account, Region        string
	Epoch, Seq, Version    int64
	Offering, Subscription string
	AtUS                   int64
	Unit                   money.Currency
	Amount                 money.Amount // what the customer owes more; negative for a refund
	Refunds                []struct {
		Charged *struct {
			Component string       `json:"Component"`
			Billed    money.Amount `json:"Billed"`
		} `json:"charged"`
	}
}

const selectCorrections = `SELECT account, region, epoch, seq, version, offering, subscription, at_us, unit, owed - refunded AS amount,
	refunds::JSONB AS refunds FROM corrections `

// component is the one price component that the correction changes, or "" if it changes several.
func (r *correctionRow) component() (name string) {
	for _, x := range r.Refunds {
		if x.Charged == nil {
			continue
		}
		if name != "" && name != x.Charged.Component {
			return ""
		}
		name = x.Charged.Component
	}
	return name
}

// parts divides the correction's amount among its invoice lines, by component.
func (r *correctionRow) parts() map[string]money.Amount {
	parts, rest := map[string]money.Amount{}, r.Amount
	for _, x := range r.Refunds {
		if x.Charged != nil {
			parts[x.Charged.Component] += x.Charged.Billed
			rest -= x.Charged.Billed
		}
	}
	parts[r.component()] += rest
	return parts
}

// foldCorrections adds corrections to a batch, each on the day on which it was made.
func (c *tariffs) foldCorrections(ctx context.Context, tx store.Tx, b *batch, rows []correctionRow) error {
	for i := range rows {
		r := &rows[i]
		t, err := c.of(ctx, tx, versionID{r.Offering, uint32(r.Version)}) //nolint:gosec // stored from a uint32
		if err != nil {
			return err
		}
		at := time.UnixMicro(r.AtUS).Unix()
		for component, amount := range r.parts() {
			b.charge(Charge{Account: r.Account, Day: t.day(at), Subscription: r.Subscription, Kind: Correction,
				Offering: r.Offering, Component: component, Currency: r.Unit}, t, piece{at: at, amount: amount}, at, at)
		}
	}
	return nil
}
