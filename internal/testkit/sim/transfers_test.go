package sim

import "testing"

// Accounts send each other money, payments and newcomers bring bonuses, and shops sell packs,
// while everything breaks and subscriptions move and end: what one sends another has once, and
// what is due is given once.
func TestTransfers(t *testing.T) {
	if total, enough := many(t, Transfers, 12, "TestTransfer"); enough && (total.Sent == 0 || total.Brought == 0 || total.Sold == 0) {
		t.Errorf("%d transfers were carried out, %d bonuses given, %d packs sold", total.Sent, total.Brought, total.Sold)
	}
}

// TestTransfer runs one seed.
func TestTransfer(t *testing.T) {
	s, err := Run(Transfers(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}

// A bonus was ordered while its account was on the way to a region that was closed by then: the
// home refused it in between, had the account again, and was not told it any more.
func TestBonusOfAnAccountThatCameBack(t *testing.T) {
	if _, err := Run(Transfers(15)); err != nil {
		t.Fatal(err)
	}
}

// A region had a new epoch while its time stood still, since one of its two clocks was a day
// behind: it took everybody who logged in for a session of the ended epoch, and charged nothing.
func TestNewEpochWhileTimeStands(t *testing.T) {
	if _, err := Run(Transfers(684)); err != nil {
		t.Fatal(err)
	}
}
