package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

const month = 30 * 86400 // of flat, which costs 10.00

func TestPostpaidFeeIsBookedBeyondTheLimit(t *testing.T) {
	lease := feed.Lease{Granted: 14 * eur, CreditLimit: 14 * eur, Postpaid: true}
	r := regionAt(t, t0, lease, flat())
	r.want("the balance after the first fee", r.s.Account("a")[0].Net(), -10*eur)
	r.passTo(t0 + month - 10)
	r.login("s")
	r.acct(command.Start, "s", r.now, 0, 0)
	r.tick(10)
	r.want("paid", r.sum(journal.KindRecurring), 14*eur)
	r.want("owed", r.sum(journal.KindOwed), 6*eur)
	r.want("disconnects", r.disconnects(), 1)
	r.want("login", r.login("t").Reason, command.ReasonOverLimit)
	r.reloaded()

	r.passTo(t0 + 2*month)
	r.want("owed after the next fee", r.sum(journal.KindOwed), 16*eur)
	lease.ReclaimTo = 16 * eur // the centre claims it
	r.lease(lease)
	r.want("the balance", r.s.Account("a")[0].Net(), -30*eur)
	lease.ReclaimTo = eur // after a payment of 15.00
	r.lease(lease)
	r.want("after too small a payment", r.blocked(), feed.BlockedOverLimit)
	lease.ReclaimTo = 0
	r.lease(lease)
	r.want("back at the limit", r.blocked(), "")
	r.passTo(t0 + 3*month - 1)
	r.want("no fee is booked twice", r.net(), 30*eur)
}

// The centre took payments while the region was offline, and has not heard of the excess yet.
func TestPaymentThatCrossesTheExcess(t *testing.T) {
	r := regionAt(t, t0, feed.Lease{Granted: 4 * eur, CreditLimit: 4 * eur, Postpaid: true}, flat())
	r.lease(feed.Lease{Granted: 9 * eur, CreditLimit: 4 * eur, Postpaid: true})
	r.want("5.00 of 6.00", r.blocked(), feed.BlockedOverLimit)
	r.lease(feed.Lease{Granted: 10 * eur, CreditLimit: 4 * eur, Postpaid: true})
	r.want("6.00 of 6.00", r.blocked(), "")
}

func TestPromisedPaymentBooksNoDebt(t *testing.T) {
	r := regionAt(t, t0, feed.Lease{Granted: 4 * eur, CreditLimit: 4 * eur}, flat())
	r.want("booked", r.net(), 0)
	r.want("service", r.blocked(), feed.BlockedUnpaid)
}

func TestCreditIsNotTransferred(t *testing.T) {
	r := regionAt(t, t0, feed.Lease{Granted: 53 * eur, CreditLimit: 50 * eur, Postpaid: true}, perGigabyte())
	r.order("much", feed.Order{Action: feed.ActionTransfer, Bucket: "a/cash", Amount: 3*eur + 1, To: "b"})
	r.want("more than its own", r.resultOf("much"), "refused: credit cannot be transferred: the account's own money is 3.00")
	r.order("own", feed.Order{Action: feed.ActionTransfer, Bucket: "a/cash", Amount: 3 * eur, To: "b"})
	r.want("its own", r.resultOf("own"), "executed")
	r.order("sale", feed.Order{Action: feed.ActionDebit, Bucket: "a/cash", Amount: 20 * eur})
	r.want("a debit on credit", r.resultOf("sale"), "executed")
}

func TestLimitHoldsWhileOffline(t *testing.T) {
	o := perGigabyte() // 5.00 a gigabyte
	o.OfflineAllowance = 2 * eur
	r := regionAt(t, t0, feed.Lease{Granted: 8 * eur, CreditLimit: 8 * eur, Postpaid: true, Allowance: 2 * eur}, o)
	r.ok(&command.SetMode{Mode: command.Isolated})
	sub := r.s.subscriptions.get("sub")
	holds := func(kind tariff.ConditionKind) bool {
		return r.s.holds(sub, r.s.inForce(sub, r.now), tariff.Condition{Kind: kind})
	}
	r.use("u", "s", 1_500_000_000)
	r.want("balance-zero within the limit", holds(tariff.BalanceZero), false)
	r.want("balance-negative within the limit", holds(tariff.BalanceNegative), false)
	r.use("u", "t", 500_000_000)
	r.want("balance-negative beyond the limit", holds(tariff.BalanceNegative), true)
	r.want("login", r.login("v").Reason, command.ReasonNoBalance)
	r.want("the balance", r.s.Account("a")[0].Net(), -10*eur)
}
