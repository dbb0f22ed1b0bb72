package suite_test

import (
	"context"
	"maps"
	"net/http"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/payments/vouchers"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
)

// lostVouchers is a restored centre that knows none of its cards as redeemed.
type lostVouchers struct {
	vouchersWorld
	usedAt time.Time
}

// resend has the region north report a redemption from before the restore, and returns its conflict.
func (w lostVouchers) resend(card vouchers.Card, to testkit.Subscriber) string {
	a := local.Action{Kind: local.Voucher, By: local.Customer, Data: local.Digits(card.Code), Amount: 10 * money.Micro}
	return w.lendAt(w.usedAt, a, to)
}

func (w lostVouchers) refusesPayment(to testkit.Subscriber, amount string, more body) {
	w.T.Helper()
	in := body{"account": to.Account, "amount": amount, "method": "desk"}
	maps.Copy(in, more)
	w.Equal("the field", w.Refused(http.StatusConflict, http.MethodPost, "/v1/deposits", in).Field, "not_duplicate")
}

func bySerial(to testkit.Subscriber, card vouchers.Card) vouchers.Redemption {
	return vouchers.Redemption{Account: to.Account, Code: card.Serial, Lost: true}
}

// The steps build on each other, to share one centre.
func TestALostVoucherIsCreditedOnce(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	w := lostVouchers{vouchersWorld: vouchersWorld{
		c, c.User("carla", access.Cashier), c.User("farid", access.Finance), c.Subscriber("Anna", "anna", "north", ""),
		c.Subscriber("Boris", "boris", "north", ""),
	}}
	bound := w.issue(vouchers.NewBatch{Name: "Ten", Amount: "10", Size: 3, Expires: w.day(60), Region: "north"})
	unbound := w.issue(vouchers.NewBatch{Name: "Five", Amount: "5", Size: 2, Expires: w.day(60)})
	w.Contains(w.Refused(http.StatusConflict, http.MethodPost, redeem, bySerial(w.anna, unbound[0])).Message, "no restore")
	w.usedAt = w.Env.Now()
	w.Restored()

	w.clerkComesFirst(t.Context(), bound[0])
	w.ledgerComesFirst(bound[1], bound[2])
	w.onlyTheClerkKnows(unbound)
	w.otherPaymentsPass()

	w.Pass(31 * 24 * time.Hour)
	w.Post("/v1/deposits", body{"account": w.anna.Account, "amount": "10", "method": "desk"}, nil)
	w.refusesPayment(w.anna, "10", body{"reference": bound[1].Serial})
	w.Contains(w.Refused(http.StatusConflict, http.MethodPost, redeem, bySerial(w.anna, bound[2])).Message, "no restore")
}

func (w lostVouchers) clerkComesFirst(ctx context.Context, card vouchers.Card) {
	w.refusesPayment(w.anna, "10", nil)
	cash := body{"account": w.anna.Account, "amount": "10", "open_shift": true}
	w.cashier.Refused(http.StatusConflict, http.MethodPost, "/v1/cash/receipts", cash)
	go w.answerClaim(ctx, string(local.VoucherYours))
	w.Contains(w.Refused(http.StatusConflict, http.MethodPost, redeem, bySerial(w.anna, card)).Message, "already been redeemed")
	w.Equal("the conflict", w.resend(card, w.anna), "")
	w.Equal("Anna's balance", w.balanceOf(w.anna), "10.00")
}

func (w lostVouchers) ledgerComesFirst(card, listed vouchers.Card) {
	w.Post("/v1/vouchers/block", vouchers.VoucherBlocks{Serials: []string{listed.Serial}, Reason: "used"}, nil)
	w.Equal("the conflict", w.resend(card, w.anna), "")
	w.Equal("the conflict of the listed card", w.resend(listed, w.anna), "voucher_blocked")
	w.Settle("north", testkit.Watermark(w.Env.Now().Add(time.Hour).Truncate(time.Hour)))
	for _, used := range []vouchers.Card{card, listed} {
		w.Refused(http.StatusConflict, http.MethodPost, redeem, bySerial(w.anna, used))
		w.refusesPayment(w.boris, "10", body{"reference": "card " + used.Serial})
	}
	w.refusesPayment(w.anna, "10", nil)
	w.refusesPayment(w.boris, "10", body{"method": "Voucher"})
	w.Equal("Anna's balance", w.balanceOf(w.anna), "30.00")
}

func (w lostVouchers) onlyTheClerkKnows(cards []vouchers.Card) {
	w.refusesPayment(w.boris, "5", body{"reference": cards[0].Serial})
	w.cashier.Refused(http.StatusForbidden, http.MethodPost, redeem, bySerial(w.boris, cards[0]))
	w.Post("/v1/vouchers/block", vouchers.VoucherBlocks{Serials: []string{cards[1].Serial}, Reason: "used"}, nil)
	for _, card := range cards {
		w.SubmitPage(w.finance, "/console/customers/"+w.boris.Customer+"/voucher", "_key", card.Serial,
			"account", w.boris.Account, "code", card.Serial)
		w.Refused(http.StatusConflict, http.MethodPost, redeem, bySerial(w.boris, card))
	}
	w.Release("vouchers", false)
	w.Refused(http.StatusConflict, http.MethodPost, redeem, use(w.anna, cards[0].Code))
	w.Equal("Boris's balance", w.balanceOf(w.boris), "10.00")
}

func (w lostVouchers) otherPaymentsPass() {
	for _, in := range []body{
		{"account": w.boris.Account, "amount": "10", "method": "bank", "reference": "INV-1-0001"},
		{"account": w.anna.Account, "amount": "11", "method": "bank"},
		{"account": w.anna.Account, "amount": "10", "method": "card", "channel": "acquirer", "channel_payment_id": "1"},
		{"account": w.anna.Account, "amount": "10", "method": "bank", "not_duplicate": true},
	} {
		w.Post("/v1/deposits", in, nil)
	}
	w.cashier.Post("/v1/cash/receipts", body{"account": w.boris.Account, "amount": "10", "open_shift": true}, nil)
	desk := "/console/customers/" + w.anna.Customer + "/cash?account=" + w.anna.Account
	w.Contains(w.SubmitPage(w.cashier, desk, "_key", "cash", "amount", "10").Body, `name="not_duplicate"`, "credited twice")
	w.SubmitPage(w.cashier, desk, "_key", "cash", "amount", "10", "not_duplicate", "true")
	w.Equal("Anna's balance", w.balanceOf(w.anna), "71.00")
	w.Equal("Boris's balance", w.balanceOf(w.boris), "30.00")
}
