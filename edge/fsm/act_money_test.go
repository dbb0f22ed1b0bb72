package fsm

import (
	"encoding/json"
	"fmt"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/tariff"
)

const notRefused = local.Refusal("")

const cardOne, cardTwo = "11112222333344445555", "99998888777766665555"

func (r *region) setJSON(kind feed.SettingKind, key string, value any) {
	text, err := json.Marshal(value)
	if err != nil {
		r.t.Fatal(err)
	}
	ref := feed.SettingRef{Kind: kind, Region: "north", Key: key}
	r.feed(feed.KindOperator, ref.ID(), ref.Row(string(text)))
}

// helpingRegion is cut off. It has two vouchers of 25.00, and may lend 12.00 to an account, 15.00 by a user and 20.00 in all.
func helpingRegion(t *testing.T, o *tariff.Offering) *region {
	r := newRegion(t, 0, o)
	r.feed(feed.KindSubscription, "other", &feed.Subscription{ID: "other", Account: "b", Login: "v", Offering: o.ID})
	r.feed(feed.KindLease, "b/cash", &feed.Lease{Bucket: "b/cash", Account: "b", Unit: "EUR", Epoch: 1})
	r.setJSON(local.BatchSetting, "7", local.Batch{Amount: int64(25 * eur), Currency: "EUR", Until: t0 + 40*86400,
		Hashes: []string{local.CodeHash("north", cardOne), local.CodeHash("north", cardTwo)}})
	r.setJSON(local.CreditSetting, local.CreditKey, local.CreditLimits{
		Currency: "EUR", Account: int64(12 * eur), Staff: int64(15 * eur), Region: int64(20 * eur), Seconds: 86400,
		Customers: true,
	})
	r.ok(&command.SetMode{Mode: command.Isolated})
	return r
}

// helped applies an action twice, as after a change of leader, and returns the refusal.
func (r *region) helped(a local.Action) local.Refusal {
	r.t.Helper()
	a.ID = fmt.Sprint("id-", r.s.Seq)
	res := r.apply(&command.Act{Action: a})
	if seq := r.s.Seq; res.Code == command.OK {
		r.want("the repetition", r.apply(&command.Act{Action: a}).Code, command.Repeated)
		r.want("entries of the repetition", r.s.Seq, seq)
	}
	r.reloaded()
	return res.Refusal
}

func voucherFor(sub, code string) local.Action {
	return local.Action{Kind: local.Voucher, By: local.Customer, Subscription: sub, Data: code}
}

func creditBy(user, sub string, amount money.Amount) local.Action {
	a := local.Action{Kind: local.EmergencyCredit, By: local.Customer, Subscription: sub, Amount: amount}
	if user != "" {
		a.By, a.User, a.Reason = local.Staff, user, "a call"
	}
	return a
}

func (r *region) debt() money.Amount { return money.Amount(r.s.buckets.get("a/cash").Debt()) }

func TestVoucherIsSpentOnceAndRepaidByItsPayment(t *testing.T) {
	r := helpingRegion(t, flat())
	claim := local.Action{Kind: local.VoucherClaim, By: local.Centre, Account: "b", Target: "7-0001"}
	r.want("a wrong code", r.helped(voucherFor("sub", "0")), local.VoucherUnknown)
	r.want("the voucher", r.helped(voucherFor("sub", cardOne)), notRefused)
	r.want("again", r.helped(voucherFor("sub", cardOne)), local.VoucherYours)
	r.want("for another account", r.helped(voucherFor("other", cardOne)), local.VoucherGone)
	r.want("at the centre", r.helped(claim), local.VoucherGone)
	r.want("the login", r.login("s").Code, command.OK)
	r.tick(5 * 86400)
	seen, _ := r.s.SelfCare("u")
	r.want("the balance after the fee", seen.Balance, 15*eur)

	r.ok(&command.SetMode{Mode: command.Connected})
	r.acked()
	r.grant(25*eur, 0, 0)
	r.want("after the payment", []money.Amount{r.available(), r.debt()}, []money.Amount{15 * eur, 0})

	claim.Target = "7-0002"
	r.want("the centre's claim", r.helped(claim), notRefused)
	r.want("the node after the centre", r.helped(voucherFor("other", cardTwo)), local.VoucherGone)
	r.tick(40 * 86400)
	r.acked()
	r.want("an expired one", r.helped(voucherFor("other", cardTwo)), local.VoucherExpired)
	r.want("records that are left", len(r.s.records), 0)
}

// The payment may settle a debt at the centre, and then nothing is notRefused.
func TestVoucherLoanEndsWithoutAGrant(t *testing.T) {
	r := helpingRegion(t, perGigabyte())
	r.setJSON(local.GoneSetting, "7", local.Gone{Bits: []byte{4}})
	r.want("one that the centre knows as gone", r.helped(voucherFor("sub", cardTwo)), local.VoucherGone)
	r.helped(voucherFor("sub", cardOne))
	r.ok(&command.SetMode{Mode: command.Connected})
	r.tick(voucherGrace)
	r.acked()
	r.tick(voucherGrace)
	r.want("just after the centre has it", r.available(), 25*eur)
	r.tick(voucherGrace)
	r.want("later", []money.Amount{r.available(), r.debt()}, []money.Amount{0, 0})
}

func TestEmergencyCreditKeepsItsLimits(t *testing.T) {
	r := helpingRegion(t, perGigabyte())
	for i, step := range []struct {
		action local.Action
		want   local.Refusal
	}{
		{creditBy("ann", "sub", 13*eur), local.AccountLimit},
		{creditBy("ann", "sub", 1), local.Invalid},
		{creditBy("ann", "nobody", eur), local.NotServed},
		{creditBy("ann", "sub", 10*eur), ""},
		{creditBy("", "sub", 0), local.CreditNoUse},
		{creditBy("bob", "sub", 3*eur), local.AccountLimit},
		{creditBy("ann", "other", 6*eur), local.StaffLimit},
		{creditBy("bob", "other", 11*eur), local.RegionLimit},
		{creditBy("", "other", 0), ""},
		{creditBy("bob", "sub", 0), local.RegionLimit},
	} {
		r.want(fmt.Sprint("step ", i), r.helped(step.action), step.want)
	}
	r.want("lent", r.sum(journal.KindBorrowed), 20*eur)
	r.grant(0, 4*eur, 0)
	r.want("after the centre asked for money back", r.available(), 10*eur)
	r.tick(86400)
	r.want("after its time", []money.Amount{r.available(), r.debt()}, []money.Amount{0, 0})
	r.want("what was repaid still counts", r.helped(creditBy("bob", "sub", eur)), local.RegionLimit)

	r.tick(29 * 86400)
	r.acked()
	r.setJSON(local.GivenSetting, "0", local.Given{ID: "of an earlier epoch", Account: "a", Amount: int64(11 * eur), At: r.now - 5})
	r.want("beyond what an earlier epoch left", r.helped(creditBy("bob", "sub", 2*eur)), local.AccountLimit)
	r.want("30 days later", r.helped(creditBy("bob", "sub", eur)), notRefused)
	r.setJSON(local.DeniedSetting, local.CreditKey, []string{"b"})
	r.want("a restricted account", r.helped(creditBy("bob", "other", eur)), local.CreditDenied)
	r.ok(&command.SetMode{Mode: command.Connected})
	r.want("while connected", r.helped(creditBy("bob", "sub", eur)), local.CreditConnected)
}

func TestEmergencyCreditPaysAFeeAndAVoucherRepaysIt(t *testing.T) {
	r := helpingRegion(t, flat())
	r.want("less than the fee", r.helped(creditBy("ann", "sub", 9*eur)), local.CreditTooSmall)
	r.want("the customer's request", r.helped(creditBy("", "sub", 0)), notRefused)
	r.want("the login", r.login("s").Code, command.OK)
	r.feed(feed.KindOrder, "o", &feed.Order{ID: "o", Subscription: "sub", Action: feed.ActionTransfer, Bucket: "a/cash", Amount: eur, To: "b"})
	r.want("transferred", r.sum(journal.KindOrderDebit), money.Amount(0))
	r.helped(voucherFor("sub", cardOne))
	seen, _ := r.s.SelfCare("u")
	r.want("after the voucher", []money.Amount{r.available(), seen.Balance, seen.Credit}, []money.Amount{15 * eur, 15 * eur, 0})
}

func TestVoucherEndsAPostpaidExcess(t *testing.T) {
	r := helpingRegion(t, flat())
	r.feed(feed.KindLease, "a/cash", &feed.Lease{
		Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 1, Granted: int64(eur), CreditLimit: int64(eur), Postpaid: true,
	})
	r.want("over the limit", r.login("s").Reason, command.ReasonOverLimit)
	r.helped(voucherFor("sub", cardOne))
	r.want("the login", r.login("s").Code, command.OK)
}

func TestAnAddressNamesOnlyItsOneSubscriberInTheGarden(t *testing.T) {
	r := helpingRegion(t, flat())
	start := func(id, login, address string, garden bool) {
		r.ok(&command.Accounting{NAS: "nas", SessionID: id, Login: login, Status: command.Start, Event: r.now, FramedIP: address,
			Details: command.Details{Present: true, InGarden: garden, NotInGarden: !garden}})
	}
	at := func(address string) string { login, _ := r.s.StoppedAt(address); return login }
	start("1", "u", "10.0.0.1", true)
	start("2", "v", "10.0.0.2", false)
	r.want("logins", []string{at("10.0.0.1"), at("10.0.0.2"), at("10.0.0.3")}, []string{"u", "", ""})
	start("3", "v", "10.0.0.1", true)
	r.want("a shared address", at("10.0.0.1"), "")
}
