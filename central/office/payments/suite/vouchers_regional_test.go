package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/payments/vouchers"
	"meridian/central/office/platform/regionsettings"
	"meridian/central/office/testkit"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
	"meridian/replication/link"
)

// lend ingests an action of the region north and its loan, and returns the conflict with which it was booked.
func (w vouchersWorld) lend(a local.Action, to testkit.Subscriber) string {
	w.T.Helper()
	return w.lendAt(w.Env.Now(), a, to)
}

func (w vouchersWorld) lendAt(at time.Time, a local.Action, to testkit.Subscriber) string {
	w.T.Helper()
	a.ID, a.Account, a.Currency = w.Env.NewID(), to.Account, "EUR"
	action := a.Entry()
	action.At = at.UnixMicro()
	w.Settle("north", action, journal.Entry{
		Kind: journal.KindBorrowed, Account: a.Account, Bucket: a.Account + "/cash", Unit: "EUR",
		Amount: int64(a.Amount), Ref: a.ID,
	})
	w.Await("the action is booked", func() bool {
		return w.Number(`SELECT count(*) FROM region_actions WHERE id = $1 AND booked`, a.ID) == 1
	})
	return w.Text(`SELECT conflict FROM region_actions WHERE id = $1`, a.ID)
}

func (w vouchersWorld) balanceOf(s testkit.Subscriber) string {
	var out struct{ Balance string }
	w.finance.Get("/v1/accounts/"+s.Account+"/credit", &out)
	return out.Balance
}

// answerClaim answers the next claim to the region north.
func (w vouchersWorld) answerClaim(ctx context.Context, answer string) {
	for regions := w.Env.Core.Regions; ctx.Err() == nil; {
		queries, _ := regions.Next(ctx, "north") // it ends with the test
		for _, q := range queries {
			if q.Kind == local.ClaimQuery {
				_ = regions.Answer(ctx, "north", link.Answer{ID: q.ID, Body: []byte(answer)}) // else the request fails
				return
			}
		}
	}
}

func sentToNorth[T any](w vouchersWorld, kind feed.SettingKind, key string) (value *T) {
	w.Tx(func(ctx context.Context, tx store.Tx) (err error) {
		value, err = regionsettings.Get[T](ctx, tx, regionsettings.Ref{Kind: kind, Region: "north", Key: key})
		return err
	})
	return value
}

// The steps build on each other, to share one centre.
func TestWhatARegionLendsIsBookedOnce(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	w := vouchersWorld{
		c, c.User("carla", access.Cashier), c.User("farid", access.Finance), c.Subscriber("Anna", "anna", "north", ""),
		c.Subscriber("Boris", "boris", "north", ""),
	}
	w.finance.Refused(http.StatusNotFound, "POST", batches, vouchers.NewBatch{Name: "Ten", Amount: "10", Size: 1, Expires: w.day(1), Region: "nowhere"})
	cards := w.issue(vouchers.NewBatch{Name: "Ten", Amount: "10", Size: 5, Expires: w.day(1), Region: "north"})
	held := sentToNorth[local.Batch](w, local.BatchSetting, "1")
	w.Equal("the hash", held.Hashes[1], local.CodeHash("north", local.Digits(cards[1].Code)))
	w.Equal("the end", time.Unix(held.Until, 0).UTC().Format(time.DateTime), w.day(2)+" 00:00:00")

	atNode := func(code string, s testkit.Subscriber) string {
		return w.lend(local.Action{Kind: local.Voucher, By: local.Customer, Data: local.Digits(code), Amount: 10 * money.Micro}, s)
	}
	w.finance.Post("/v1/vouchers/"+cards[1].Serial+"/block", map[string]string{"reason": "lost"}, nil)
	w.Equal("a voucher", atNode(cards[0].Code, w.anna), "")
	w.Equal("the same in another epoch", atNode(cards[0].Code, w.boris), "voucher_spent")
	w.Equal("one that was blocked meanwhile", atNode(cards[1].Code, w.anna), "voucher_blocked")
	w.Equal("an invented one", atNode(strings.Repeat("1", 20), w.boris), "voucher_unknown")
	w.Want("20.00 0.00", w.balanceOf(w.anna), w.balanceOf(w.boris))
	w.cashier.Refused(http.StatusConflict, "POST", redeem, use(w.boris, cards[0].Code))

	for i, answer := range []string{"", string(local.VoucherGone), local.Claimed} {
		go w.answerClaim(t.Context(), answer)
		got := w.cashier.Do("POST", redeem, fmt.Sprint("claim-", i), use(w.boris, cards[2].Code))
		w.Equal("redeemed after the answer "+answer, got.Status != http.StatusConflict, answer == local.Claimed)
	}
	w.Want("10.00", w.balanceOf(w.boris))
	w.finance.Post("/v1/vouchers/block", vouchers.VoucherBlocks{Serials: []string{cards[4].Serial}, Reason: "lost"}, nil)
	gone := sentToNorth[local.Gone](w, local.GoneSetting, "1")
	w.Want("true true true false true", gone.Has(1), gone.Has(2), gone.Has(3), gone.Has(4), gone.Has(5))
	w.finance.Post(batches+"/1/block", map[string]string{"reason": "stolen"}, nil)
	w.Equal("the region has a blocked batch", sentToNorth[local.Batch](w, local.BatchSetting, "1") != nil, false)

	w.emergencyCredit()
}

func (w vouchersWorld) emergencyCredit() {
	const page = "/console/emergency-credit"
	admin := w.User("adam", access.Admin)
	w.Contains(w.Page(admin, page).Text(), "Emergency credit is off")
	w.Exec(`INSERT INTO account_credit (account, class, promise, promised_at, promised_until)
		VALUES ($1, 'restricted', '', $2, $2)`, w.boris.Account, w.Env.Now())
	form := []string{"per_account", "12", "per_staff", "50", "currency", "eur", "days", "3", "per_region"}
	w.Contains(w.SubmitPage(admin, page, append(form, "5", "_key", "low")...).Text(), "below that of one account")
	w.SubmitPage(admin, page, append(form, "100", "_key", "set")...)
	w.Contains(w.Page(admin, page).Text(), "All regions", "12.00", "100.00")
	w.Await("the regions are told of the restricted account", func() bool {
		return w.Number(`SELECT count(*) FROM region_settings WHERE kind = $1 AND value = $2`, string(local.DeniedSetting), `["`+w.boris.Account+`"]`) == 1
	})

	credit := local.Action{Kind: local.EmergencyCredit, By: local.Staff, User: "u1", Reason: "a call", Amount: 7 * money.Micro}
	w.Equal("a credit", w.lend(credit, w.anna), "")
	w.Equal("one beyond the limit", w.lend(credit, w.anna), "over_limit")
	w.Equal("what a new epoch counts", sentToNorth[local.Given](w, local.GivenSetting, "1").Amount, int64(credit.Amount))
	w.Want("20.00", w.balanceOf(w.anna))
}
