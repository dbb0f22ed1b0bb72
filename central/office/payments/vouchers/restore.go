package vouchers

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/revocation"
)

const (
	batchCounter = "voucher_batches"
	// usedNumbers has the counter as its subject, and the last number as its state.
	usedNumbers revocation.Kind = "voucher-numbers"
)

// nextBatchNumber takes a number that a restore does not free, because it is printed on the vouchers.
func (s *service) nextBatchNumber(ctx context.Context, tx store.Tx) (int64, error) {
	number, err := corerows.NextNumber(ctx, tx, batchCounter)
	if err != nil {
		return 0, err
	}
	return number, s.Revocations.Record(ctx, tx, usedNumbers, batchCounter, number)
}

// countHeld counts the vouchers that could be redeemed but for a restore.
func (s *service) countHeld(ctx context.Context, tx store.Tx, restoredAt time.Time) (int64, error) {
	return db.Value[int64](ctx, tx, "count held vouchers", `SELECT count(*) FROM voucher_batches AS b JOIN vouchers AS v ON v.batch = b.number
		WHERE b.issued_at <= $1 AND b.expires >= $2 AND b.block_reason = '' AND v.block_reason = '' AND v.payment = ''
			AND NOT EXISTS (SELECT 1 FROM hotspot_batches AS h WHERE h.batch = b.number)`, restoredAt, s.today())
}

func issuedAt(ctx context.Context, tx store.Tx, batch int64) (time.Time, error) {
	return db.Value[time.Time](ctx, tx, "read when a batch was issued", `SELECT issued_at FROM voucher_batches WHERE number = $1`, batch)
}

// refuseHeld refuses a voucher from before a restore, which may have been used or blocked since the backup.
func (s *service) refuseHeld(ctx context.Context, tx store.Tx, v Voucher) error {
	issued, err := issuedAt(ctx, tx, v.Batch)
	if err != nil {
		return err
	}
	return s.Holds.RefuseOld(ctx, tx, hold.Vouchers, issued)
}

// VoucherBlocks is the request of POST /v1/vouchers/block.
type VoucherBlocks struct {
	Serials []string `flag:",required" help:"their serial {numbers}, separated by commas" json:"serials" maxItems:"5000" minItems:"1"`
	Reason  string   `help:"{text} that the voucher's page shows" json:"reason" maxLength:"200" minLength:"1"`
}

// BlockedVouchers is its result.
type BlockedVouchers struct {
	Blocked []string `doc:"Without those that were redeemed or blocked already." json:"blocked" nullable:"false"`
}

// blockMany blocks nothing if a serial number is unknown.
func (s *service) blockMany(ctx context.Context, tx store.Tx, c *api.Call, in VoucherBlocks) (BlockedVouchers, error) {
	type key struct{ Batch, Seq int64 }
	out := BlockedVouchers{Blocked: []string{}}
	batches, positions := make([]int64, len(in.Serials)), make([]int64, len(in.Serials))
	for i, serial := range in.Serials {
		batches[i], positions[i] = parseSerial(serial)
	}
	unknown, err := db.Values[string](ctx, tx, "find unknown vouchers", `SELECT t.serial
		FROM unnest($1::INT8[], $2::INT8[], $3::TEXT[]) AS t (batch, seq, serial)
		WHERE NOT EXISTS (SELECT 1 FROM vouchers AS v WHERE v.batch = t.batch AND v.seq = t.seq) LIMIT 1`, batches, positions, in.Serials)
	if err != nil {
		return out, err
	}
	if len(unknown) > 0 {
		return out, fault.Bad("serials", unknown[0], "no voucher has the serial number "+unknown[0], "correct it, or leave it out")
	}
	blocked, err := db.Rows[key](ctx, tx, "block vouchers", `UPDATE vouchers AS v SET block_reason = $3
		FROM unnest($1::INT8[], $2::INT8[]) AS t (batch, seq)
		WHERE v.batch = t.batch AND v.seq = t.seq AND v.payment = '' AND v.block_reason = '' RETURNING v.batch, v.seq`, batches, positions, in.Reason)
	if err != nil {
		return out, err
	}
	byBatch := map[int64][]int64{}
	for _, k := range blocked {
		out.Blocked, byBatch[k.Batch] = append(out.Blocked, serialNumber(k.Batch, k.Seq)), append(byBatch[k.Batch], k.Seq)
	}
	for _, number := range slices.Sorted(maps.Keys(byBatch)) {
		b, err := s.getBatch(ctx, tx, nil, byNumber{number})
		if err == nil {
			err = s.markGone(ctx, tx, b.Region, number, byBatch[number]...)
		}
		if err != nil {
			return out, err
		}
	}
	c.Object = "vouchers"
	return out, nil
}
