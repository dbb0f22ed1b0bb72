package projection

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/journal"
)

// due returns the Unix second at which a fee fell due, or at which any other entry was made. A minimum belongs to
// the last second of its period, like the usage that it makes up for.
func (t *terms) due(e *journal.Entry) int64 {
	start, err := journal.PeriodOf(e.Ref)
	if least, ok := journal.ReadLeast(e.Detail); ok && least.Of > 0 && err == nil {
		return start + e.Quantity - 1
	}
	advance, recurring := t.advance[e.Component()]
	isFee := e.Kind == journal.KindRecurring || e.Kind == journal.KindOwed && !e.OwedOnce()
	switch {
	case err != nil || !isFee || !recurring:
		return time.UnixMicro(e.At).Unix()
	case advance:
		return start
	}
	return start + e.Quantity
}

// Dater gives the books the days under which the reports show a ledger's entries.
type Dater struct{ tariffs tariffs }

// NewDater returns a Dater with an empty cache.
func NewDater(env *feature.Env) *Dater { return &Dater{tariffs{catalog: env.DB.Catalog}} }

// Days returns the days of an epoch's charges, debits and expiries in (after, upTo], by sequence number. It leaves out
// a charge whose offering is unknown. With late, it reads the entries that came after the epoch had ended.
func (d *Dater) Days(
	ctx context.Context, tx store.Tx, region string, epoch, after, upTo int64, late bool,
) (map[int64]string, error) {
	read := readLedger
	if late {
		read = readLate
	}
	rows, err := read(ctx, tx, region, epoch, after, upTo)
	if err != nil {
		return nil, err
	}
	days := make(map[int64]string, len(rows))
	var record *journal.Entry
	for i := range rows {
		e, err := journal.DecodeEntry(rows[i].Raw)
		if err != nil || rows[i].Skip {
			continue
		}
		if e.Usage != nil {
			record = &e
			continue
		}
		if chargesUsage(&e) && !sameRecord(record, &e) {
			if record, err = recordOf(ctx, tx, &rows[i], &e); err != nil {
				return nil, err
			}
		}
		if days[rows[i].Seq], err = d.dayOf(ctx, tx, &e, record); err != nil {
			return nil, err
		}
	}
	return days, nil
}

func readLate(ctx context.Context, tx store.Tx, region string, epoch, after, upTo int64) ([]ledgerRow, error) {
	return db.Rows[ledgerRow](ctx, tx, "late entries",
		selectLate+`WHERE region = $1 AND epoch = $2 AND seq > $3 AND seq <= $4 ORDER BY seq`, region, epoch, after, upTo)
}

func (d *Dater) dayOf(ctx context.Context, tx store.Tx, e, record *journal.Entry) (string, error) {
	id := versionID{e.Offering, e.Version}
	fees := []journal.Kind{journal.KindRecurring, journal.KindOwed, journal.KindOneTime, journal.KindCredit}
	switch {
	case e.Kind == journal.KindExpired || e.Kind == journal.KindOrderDebit:
		return time.UnixMicro(e.At).UTC().Format(time.DateOnly), nil
	case chargesUsage(e):
		id = versionID{record.Usage.Offering, record.Usage.OfferingVersion}
	case !slices.Contains(fees, e.Kind):
		return "", nil
	}
	t, err := d.tariffs.of(ctx, tx, id)
	if err != nil || t.currency == "" {
		return "", err
	}
	if chargesUsage(e) {
		return t.day(record.Usage.From).Format(time.DateOnly), nil
	}
	return t.day(t.due(e)).Format(time.DateOnly), nil
}

// Await returns once the projections have the entries that the centre has now, or with the error of ctx.
func Await(ctx context.Context, runner store.Runner) error {
	type lag struct {
		Epoch      string
		Done, Head int64
	}
	var wanted map[string]int64
	for {
		lags, err := store.Read(ctx, runner, "projection.await", func(ctx context.Context, tx store.Tx) ([]lag, error) {
			return db.Rows[lag](ctx, tx, "read the projections' lag", `SELECT e.region || '/' || e.epoch::TEXT AS epoch,
					coalesce(c.seq, 0) AS done, e.seq AS head
				FROM epochs AS e LEFT JOIN projection_cursors AS c ON c.region = e.region AND c.epoch = e.epoch
				WHERE e.region > '' AND e.seq > coalesce(c.seq, 0)
				UNION ALL SELECT '', 0, 1 FROM projection_state WHERE id = 1 AND rebuilding`)
		})
		if err != nil {
			return err
		}
		if wanted == nil {
			wanted = map[string]int64{}
			for _, l := range lags {
				wanted[l.Epoch] = l.Head
			}
		}
		if !slices.ContainsFunc(lags, func(l lag) bool { return l.Done < wanted[l.Epoch] }) {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(50 * time.Millisecond): //meridian:wallclock it waits for a loop
		}
	}
}
