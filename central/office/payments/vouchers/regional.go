package vouchers

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/regions"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/tz"
	"meridian/central/office/payments/intake"
	"meridian/central/office/platform/regionactions"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
)

// A batch that is bound to a region is redeemed by that region alone, so a card is spent once wherever it is tried.

// Conflicts of a voucher that a region has redeemed. Only a blocked one is paid; the customer owes the others.
const (
	conflictSpent   = "voucher_spent"
	conflictUnknown = "voucher_unknown"
	conflictBlocked = "voucher_blocked"
	conflictRefused = "voucher_refused"
)

// FollowRegions books the vouchers that regions redeem, and takes expired batches away from them.
func FollowRegions(env *feature.Env, payments *intake.Service, actions *regionactions.Service) {
	s := &service{Env: env, intake: payments, zone: tz.Of(env.Installation)}
	actions.Book(local.Voucher, s.book)
	actions.Book(local.VoucherClaim, nil)
	loop.Start(env, loop.Loop{Name: "take expired vouchers from the regions", RealTime: true, Every: time.Hour, Step: s.sweep})
}

func batchRef(kind feed.SettingKind, region string, batch int64) regionsettings.Ref {
	return regionsettings.Ref{Kind: kind, Region: region, Key: strconv.FormatInt(batch, 10)}
}

// bind sends a batch's hashes to its region.
func (s *service) bind(ctx context.Context, tx store.Tx, b *Batch, cards []Card) error {
	if b.Region == "" {
		return nil
	}
	if b.Hotspot != nil {
		return s.issueCards(ctx, tx, b, cards)
	}
	value, err1 := money.Parse(b.Amount)
	last, err2 := time.ParseInLocation(time.DateOnly, b.Expires, s.zone)
	if err := cmp.Or(err1, err2); err != nil {
		return fmt.Errorf("read batch %d: %w", b.Number, err)
	}
	held := local.Batch{Amount: int64(value), Currency: money.Currency(b.Currency), Until: last.AddDate(0, 0, 1).Unix(),
		Hashes: db.Column(cards, func(c Card) string { return local.CodeHash(b.Region, local.Digits(c.Code)) })}
	if err := regionsettings.Put(ctx, s.Env, tx, batchRef(local.GoneSetting, b.Region, b.Number), local.Gone{}); err != nil {
		return err
	}
	return regionsettings.Put(ctx, s.Env, tx, batchRef(local.BatchSetting, b.Region, b.Number), held)
}

// unbind takes a batch away from its region.
func (s *service) unbind(ctx context.Context, tx store.Tx, region string, batch int64) error {
	if region == "" {
		return nil
	}
	if err := regionsettings.Delete(ctx, s.Env, tx, batchRef(local.BatchSetting, region, batch)); err != nil {
		return err
	}
	return regionsettings.Delete(ctx, s.Env, tx, batchRef(local.GoneSetting, region, batch))
}

// markGone tells a batch's region that vouchers are redeemed or blocked. A new epoch learns it from this too.
func (s *service) markGone(ctx context.Context, tx store.Tx, region string, batch int64, positions ...int64) error {
	if region == "" {
		return nil
	}
	ref := batchRef(local.GoneSetting, region, batch)
	gone, err := regionsettings.Get[local.Gone](ctx, tx, ref)
	if err != nil {
		return err
	}
	if gone == nil {
		return s.tellCards(ctx, tx, region, batch, local.HotspotUse{Blocked: true}, positions...)
	}
	for _, position := range positions {
		gone.Add(int(position))
	}
	return regionsettings.Put(ctx, s.Env, tx, ref, gone)
}

// claim has a bound voucher's region keep it for an account. That reaches outside the transaction, which is safe because
// the region grants the same account's claim again.
func (s *service) claim(ctx context.Context, v *Voucher, account, user string) error {
	if v.Region == "" {
		return nil
	}
	subject, _ := json.Marshal(local.Action{Target: v.Serial, Account: account, Login: user}) // strings and integers always encode
	limited, cancel := context.WithTimeout(ctx, regions.AskTimeout)                           // also bounds the wait for a second connection
	defer cancel()
	answer, err := s.Core.Regions.Ask(limited, v.Region, local.ClaimQuery, string(subject))
	switch why := local.Refusal(answer); {
	case err != nil && !errors.Is(err, regions.ErrNoAnswer) && limited.Err() == nil:
		return err
	case why == local.Claimed:
		return nil
	case why == local.VoucherGone || why == local.VoucherYours:
		return errRedeemed("code")
	}
	return fault.New(fault.Conflict, "", "", "the voucher's region cannot confirm it now", "redeem it on the region's own page, or try again later")
}

// book makes a voucher that a region has redeemed a payment, whose grant repays what the region lent. The region's
// decision stands even if the voucher was blocked meanwhile: the customer was told that it counts.
func (s *service) book(ctx context.Context, tx store.Tx, a *regionactions.Action) (conflict string, _ error) {
	if len(local.Digits(a.Data)) != local.CodeDigits {
		return conflictUnknown, nil
	}
	hash, err := s.hash(a.Data)
	if err != nil {
		return "", err
	}
	found, err := s.readVouchers(ctx, tx, `v.code = $1`, hash)
	if err != nil || len(found) == 0 || found[0].Region != a.Region {
		return conflictUnknown, err
	}
	v := &found[0]
	if v.State == stateRedeemed {
		return conflictSpent, nil
	}
	owners, err := s.DB.Accounts(tx).Accounts(ctx, []string{a.Account})
	if err != nil || len(owners) == 0 || string(owners[0].Currency) != v.Currency {
		return conflictRefused, err
	}
	if v.BlockReason != "" {
		conflict = conflictBlocked
	}
	paid, err := s.intake.Find(ctx, tx, Channel, v.Serial) // staff may have entered it after a restore
	if fault.Is(err, fault.NotFound) {
		var got []intake.Receipt
		p := v.payment(a.Account)
		p.Received = a.At.In(tz.Of(s.Installation)).Format(time.DateOnly)
		if got, err = s.intake.ReceiveTx(ctx, tx, p); err == nil {
			paid = got[0].Payment
		}
	}
	if err != nil {
		return "", err
	}
	if paid.Account != a.Account {
		conflict = conflictSpent
	}
	return conflict, s.markRedeemed(ctx, tx, v, paid.ID)
}

// sweep takes away the batches that have expired, and those that a restore of the centre has lost.
func (s *service) sweep(ctx context.Context) error {
	return s.DB.Do(ctx, "vouchers.sweep", func(ctx context.Context, tx store.Tx) error {
		held, err := regionsettings.List[local.Gone](ctx, tx, local.GoneSetting)
		if err != nil {
			return err
		}
		for _, item := range held {
			number, _ := strconv.ParseInt(item.Key, 10, 64) // no batch has the number 0
			valid, err := db.Value[bool](ctx, tx, "check a bound batch", `SELECT EXISTS (SELECT 1 FROM voucher_batches
				WHERE number = $1 AND region = $2 AND expires >= $3 AND block_reason = '' AND issued_at IS NOT NULL)`, number, item.Region, s.today())
			if err == nil && !valid {
				err = s.unbind(ctx, tx, item.Region, number)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}
