package multiply

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"fmt"

	"github.com/jackc/pgx/v5"

	"meridian/internal/pure/journal"
)

// This file has all that renaming alone gets wrong.

const (
	ledger = "ledger_entries"
	// sharedTables are not copied: their rows are signed, are about requests and processes, or are computed again.
	sharedTables = `^(audit_|heads|rollup|sandbox|jobs$|idempotency$|customer_responses$|region_nodes$)`

	numberDigits = 9              // of a document
	accountStep  = 10_000_000_000 // between the account numbers of two copies

	// The purposes for which the office seals.
	buyerPurpose       = "invoice buyer"
	customerKeyPurpose = "customer key"

	endEpochs = `UPDATE epochs AS e SET hash = l.hash FROM ledger_entries AS l
		WHERE l.region = e.region AND l.epoch = e.epoch AND l.seq = e.seq`
)

// prepare gives the installation's own sums the size that they will have, and makes room in keys and numbers.
func (j *Job) prepare(ctx context.Context, conn *pgx.Conn) error {
	region, copies := j.Regions[0], len(j.Regions)
	var b pgx.Batch
	b.Queue(`UPDATE ledger_balances SET amount = amount * $2::INT8 WHERE strpos(account, $1) = 0`, region, copies)
	b.Queue(`UPDATE payments SET key = key || '/' || $1::TEXT WHERE strpos(key, $1::TEXT) = 0`, region)
	b.Queue(`UPDATE number_series SET last_number = last_number * $1::INT8, digits = $2`, copies, numberDigits)
	b.Queue(`UPDATE invoices SET number = regexp_replace(number, '\d+$', lpad(seq::TEXT, $1, '0')) WHERE seq <> 0`,
		numberDigits)
	b.Queue(`UPDATE invoices SET number = number || '-' || $1::TEXT WHERE seq = 0 AND number <> ''`, region)
	b.Queue(`DELETE FROM rollups`)
	for _, path := range []string{"{month_end,figures}", "{month_end,sellers}", "{opening,figures}", "{opening,sellers}"} {
		b.Queue(`UPDATE accounting_periods SET frozen = jsonb_set(frozen, $1::TEXT[],
				(SELECT jsonb_agg(replace(f::TEXT, $2, r)::JSONB)
				FROM jsonb_array_elements(frozen #> $1::TEXT[]) AS f, unnest($3::TEXT[]) AS r))
			WHERE frozen #> $1::TEXT[] -> 0 IS NOT NULL`, path, region, j.Regions)
	}
	j.sharedIDs = map[string]bool{}
	b.Queue(`SELECT id FROM operators UNION ALL SELECT id FROM billing_runs`).Query(func(rows pgx.Rows) error {
		ids, err := pgx.CollectRows(rows, pgx.RowTo[string])
		for _, id := range ids {
			j.sharedIDs[id] = true
		}
		return err
	})
	return conn.SendBatch(ctx, &b).Close()
}

// repair changes copy n of a row in place.
type repair func(n int, original, copied row) error

func (j *Job) repairOf(table string) repair {
	switch table {
	case ledger:
		heads := make([]journal.Hash, len(j.Regions))
		return func(n int, _, r row) error {
			heads[n] = journal.Chain(heads[n], r.field("raw"))
			copy(r.field("hash"), heads[n][:])
			return nil
		}
	case "accounts":
		return func(n int, _, r row) error {
			number := r.field("number")
			binary.BigEndian.PutUint64(number, binary.BigEndian.Uint64(number)+uint64(n)*accountStep) //nolint:gosec // n >= 0
			return nil
		}
	case "invoices":
		return j.repairInvoice
	case "customer_profiles":
		return j.repairProfile
	}
	return nil
}

// repairInvoice numbers the copies of a document one after another, so that a series stays in the order of time.
func (j *Job) repairInvoice(n int, original, r row) error {
	if seq := binary.BigEndian.Uint64(r.field("seq")); seq != 0 {
		seq = (seq-1)*uint64(len(j.Regions)) + uint64(n) + 1 //nolint:gosec // n >= 0
		binary.BigEndian.PutUint64(r.field("seq"), seq)
		number := r.field("number")
		copy(number[len(number)-numberDigits:], fmt.Sprintf("%0*d", numberDigits, seq))
	}
	_, err := j.reseal(buyerPurpose, "id", "buyer", original, r)
	return err
}

func (j *Job) repairProfile(_ int, original, r row) error {
	key, err := j.reseal(customerKeyPurpose, "customer", "wrapped_key", original, r)
	if err != nil || len(r.field("personal")) == 0 {
		return err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return err
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		return err
	}
	plain, err := aead.Open(nil, nil, original.field("personal"), original.field("customer"))
	copy(r.field("personal"), aead.Seal(nil, nil, plain, r.field("customer")))
	return err
}

// reseal binds a column to its new owner, and returns its plain value.
func (j *Job) reseal(purpose, owner, column string, original, r row) ([]byte, error) {
	if len(r.field(column)) == 0 {
		return nil, nil
	}
	plain, err := j.Key.Open(purpose, string(original.field(owner)), original.field(column))
	if err != nil {
		return nil, err
	}
	sealed, err := j.Key.Seal(purpose, string(r.field(owner)), plain)
	copy(r.field(column), sealed)
	return plain, err
}
