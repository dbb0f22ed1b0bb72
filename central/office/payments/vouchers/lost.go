package vouchers

import (
	"cmp"
	"context"
	"regexp"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/hold"
	"meridian/central/office/payments/intake"
	"meridian/central/office/platform/regionactions"
	"meridian/internal/pure/region/local"
)

// A restore loses redemptions. A region resends its own, and staff enter the others by serial number. Both become the
// payment whose key is that number, so the second adds nothing. An ordinary payment has no such key, and is therefore
// refused if it may be a voucher.

// lostWithin is how long before a restore redemptions may be lost, and how long after it staff may enter them.
const lostWithin = 30 * 24 * time.Hour

// serialPattern finds a serial number in a text. It matches no part of a code, a date or an invoice number.
var serialPattern = regexp.MustCompile(`(?:^|[^\w-])([1-9]\d{0,7}-\d{4})(?:$|[^\w-])`)

// serialIn returns the first serial number in a text, or "".
func serialIn(text string) string {
	if found := serialPattern.FindStringSubmatch(text); found != nil {
		return found[1]
	}
	return ""
}

func isSerial(text string) bool { return text != "" && serialIn(text) == text }

// findLost returns the voucher whose redemption staff enter again. A serial number is not secret, so that needs a
// recent restore, and the permission to issue vouchers.
func (s *service) findLost(ctx context.Context, tx store.Tx, c *api.Call, serial string) (Voucher, error) {
	if !c.User.Can(access.VouchersManage) {
		return Voucher{}, fault.New(fault.Forbidden, "code", "", "redeeming by serial number needs the permission vouchers:manage",
			"enter the voucher's code")
	}
	v, err := s.getVoucher(ctx, tx, c, bySerial{serial})
	if err != nil {
		return v, err
	}
	restored, err := hold.RestoredAt(ctx, tx)
	if err != nil {
		return v, err
	}
	issued, err := issuedAt(ctx, tx, v.Batch)
	if err == nil && (issued.After(restored) || s.Now().Sub(restored) > lostWithin) {
		err = fault.New(fault.Conflict, "code", "", "no restore of the last 30 days can have lost this voucher's redemption",
			"enter the voucher's code")
	}
	return v, err
}

// refuseEnteredAgain fails if one of the payments may be a voucher from before the last restore.
func (s *service) refuseEnteredAgain(ctx context.Context, tx store.Tx, entered ...intake.Payment) error {
	if len(entered) == 0 {
		return nil
	}
	restored, err := hold.RestoredAt(ctx, tx)
	if err != nil || restored.IsZero() {
		return err
	}
	for i := range entered {
		suspect, err := s.mayBeVoucher(ctx, tx, &entered[i], restored)
		if err != nil {
			return err
		}
		if suspect {
			return fault.New(fault.Conflict, "not_duplicate", "",
				"this may be a voucher that was redeemed before the restore, which would then be credited twice",
				"redeem the voucher by its serial number, or confirm that this is a second payment")
		}
	}
	return nil
}

// mayBeVoucher reports whether a payment has a batch's face value, and one of these holds:
//   - Its reference names a voucher of the batch, or its method is voucher.
//   - The account's region redeems the batch, and may not have resent all its entries yet.
//   - The account has redeemed such a voucher at a node.
func (s *service) mayBeVoucher(ctx context.Context, tx store.Tx, p *intake.Payment, restored time.Time) (bool, error) {
	named, _ := parseSerial(serialIn(p.Reference))
	recent := s.Now().Sub(restored) <= lostWithin
	if named == 0 && !recent {
		return false, nil
	}
	type batch struct {
		Number  int64
		Awaited bool
	}
	// A region's watermark follows all its earlier entries, so one past the restore shows that none is missing.
	batches, err := db.Rows[batch](ctx, tx, "find batches of a face value", `SELECT b.number,
			b.region IN (SELECT home FROM published.subscriptions WHERE account = $1)
			AND NOT EXISTS (SELECT 1 FROM published.projection_cursors AS c WHERE c.region = b.region AND c.watermark > $2) AS awaited
		FROM voucher_batches AS b WHERE b.amount = $3 AND b.currency = $4 AND b.issued_at <= $5 AND b.expires >= $6
			AND NOT EXISTS (SELECT 1 FROM hotspot_batches AS h WHERE h.batch = b.number)`,
		p.Account, restored.Unix(), int64(p.Amount), string(cmp.Or(p.Currency, s.Installation.Currency)),
		restored, restored.Add(-lostWithin).Format(time.DateOnly))
	if err != nil || len(batches) == 0 {
		return false, err
	}
	byMethod := strings.EqualFold(strings.TrimSpace(p.Method), Channel)
	for _, b := range batches {
		if b.Number == named || recent && (byMethod || b.Awaited) {
			return true, nil
		}
	}
	if !recent {
		return false, nil
	}
	atNode, err := regionactions.List(ctx, tx, `at BETWEEN $1 AND $2 AND kind = $3 AND account = $4 AND amount = $5 LIMIT 1`,
		restored.Add(-lostWithin), restored, string(local.Voucher), p.Account, int64(p.Amount))
	return len(atNode) > 0, err
}
