package suite_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"meridian/central/office/payments/intake"
	"meridian/central/office/testkit"
)

// eventOrders returns every order of the numbers below n.
func eventOrders(n int) (all [][]int) {
	if n == 0 {
		return [][]int{nil}
	}
	for _, shorter := range eventOrders(n - 1) {
		for at := range n {
			all = append(all, slices.Insert(slices.Clone(shorter), at, n-1))
		}
	}
	return all
}

// inEveryOrder delivers the events of a new payment in each order, and then the first two again. Each round must add the
// same amount to the balance.
func (f cardsWorld) inEveryOrder(account, gain string, n int, deliver func(round, event int)) {
	f.T.Helper()
	for round, order := range eventOrders(n) {
		before := testkit.Micro(f.balance(account))
		for _, event := range slices.Concat(order, order[:2]) {
			deliver(round, event)
		}
		f.Equal(fmt.Sprintf("the gain of %s after the events %v", account, order), testkit.Micro(f.balance(account))-before, testkit.Micro(gain))
	}
}

//meridian:deep
func TestTheOrderOfCardEventsChangesNoAmount(t *testing.T) {
	t.Parallel()
	f := startCards(t)
	type event struct {
		kind, id, status string
		amount           int
	}
	const withdrawn = "charge.dispute.funds_withdrawn"
	refund, failed := event{"refund.created", "re", "succeeded", 3000}, event{"refund.failed", "re", "failed", 3000}
	dispute, won := event{withdrawn, "dp", "needs_response", 10000}, event{"charge.dispute.funds_reinstated", "dp", "won", 10000}
	for _, c := range []struct {
		account, gain string
		events        []event // besides the payment of 100.00
		excesses      int
	}{
		{"failed-refund", "100", []event{refund, failed}, 0},
		{"failed-and-disputed", "20", []event{refund, failed, {withdrawn, "dp", "lost", 8000}}, 0},
		{"won-dispute", "70", []event{refund, dispute, won}, 0},
		{"canceled-refund", "100", []event{refund, {"refund.updated", "re", "canceled", 3000}}, 0},
		{"lost-after-refund", "0", []event{refund, dispute, {won.kind, "dp", "lost", 10000}}, 0},
		{"partly-won", "30", []event{dispute, {won.kind, "dp", "lost", 10000}}, 0},
		{"refunded-and-disputed", "0", []event{refund, dispute}, 6},
	} {
		f.account(c.account, "EUR")
		_, hosted := f.checkout(c.account, body{"gateway": "stripe", "amount": "100"})
		f.inEveryOrder(c.account, c.gain, len(c.events)+1, func(round, i int) {
			payment := fmt.Sprint(c.account, round)
			if i == len(c.events) {
				f.stripe(succeeded, intent(payment, hosted, 10000, "eur"))
				return
			}
			object := reversal(c.events[i].id+payment, payment, c.events[i].amount)
			object["status"] = c.events[i].status
			if c.events[i].kind == won.kind && c.events[i].status == "lost" { // 30 %, in another currency
				object["balance_transactions"] = []body{{"amount": -11000}, {"amount": 3300}}
			}
			f.stripe(c.events[i].kind, object)
		})
		f.Equal("not booked of "+c.account, f.Number(`SELECT count(*) FROM card_notices WHERE problem <> ''`), c.excesses)
	}
	f.Want("6", f.Number(`SELECT count(*) FROM card_notices WHERE problem = 'excess' AND amount = 30000000`))

	// Paymob reports the same refunds singly and as running totals.
	f.account("mob", "EGP")
	order := f.paymobOrder("mob")
	f.inEveryOrder("mob", "170", 4, func(round, i int) {
		id := 1000 + 10*round
		f.callback(http.StatusOK, []body{paymobTransaction(order, id, id, 25000, 0), paymobTransaction(order, id, id+1, 5000, 0),
			paymobTransaction(order, id, id+2, 3000, 0), paymobTransaction(order, id, id, 25000, 8000)}[i])
	})

	// A reversal that a person has booked is also given back by a person.
	f.account("manual", "EUR")
	_, hosted := f.checkout("manual", body{"gateway": "stripe", "amount": "100"})
	f.stripe(succeeded, intent("pi_manual", hosted, 10000, "eur"))
	_, err := f.Server.Office().Intake.Reverse(t.Context(), intake.Reversal{Channel: "card.stripe", PaymentID: "pi_manual", Reason: "By hand"})
	testkit.Must(t, err)
	f.stripe(dispute.kind, reversal("dp_manual", "pi_manual", 10000))
	f.stripe(won.kind, reversal("dp_manual", "pi_manual", 10000))
	f.Equal("not booked", f.Texts(`SELECT problem FROM card_notices WHERE id = 'dp_manual' ORDER BY kind`), "[refused reinstated]")
	f.want("manual", "0.00")
}
