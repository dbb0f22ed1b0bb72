package feed

import (
	"fmt"
	"reflect"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

func feeEntry(offering string, version uint32, from, until, amount int64, detail string) journal.Entry {
	return journal.Entry{Kind: journal.KindRecurring, Offering: offering, Version: version,
		Ref: fmt.Sprint("s/fee/", from), Quantity: until - from, Amount: amount, Detail: detail}
}

func carriedEntry(at int64, amount money.Amount) journal.Entry {
	return journal.Entry{Kind: journal.KindBegun, Ref: fmt.Sprint("s/fee/", at), Detail: journal.CarriedDetail(amount)}
}

func TestAFeeAfterAPauseContinuesItsPeriod(t *testing.T) {
	got, _ := PeriodsOf([]journal.Entry{
		{Kind: journal.KindOneTime, Offering: "home", Ref: "s/setup/1", Amount: 49},
		feeEntry("home", 1, 1, 32, 20, ""),
		feeEntry("home", 1, 1, 32, 11, ""), // from a second balance
		{Kind: journal.KindCredit, Offering: "home", Ref: "s/fee/6", Amount: 26, Detail: "26 of 31 days", At: 7e6},
		feeEntry("home", 2, 8, 32, 24, "24 of 31 days; after a pause"),
		feeEntry("home", 2, 32, 60, 40, ""),
	})
	want := []Period{
		{Offering: "home", Version: 1, Component: "fee", From: 1, Until: 32, Paid: 31, Continues: NoPeriod,
			Cut: Cut{At: 6, BookedAt: 7, Days: 26, Refunded: 26}},
		{Offering: "home", Version: 1, Component: "fee", From: 8, Until: 32, Paid: 24, Days: 24, Of: 31, Resumed: true},
		{Offering: "home", Version: 2, Component: "fee", From: 32, Until: 60, Paid: 40, Continues: NoPeriod},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestCarriedValueRemembersWhoPaidIt(t *testing.T) {
	got, elsewhere := PeriodsOf([]journal.Entry{
		carriedEntry(1, 30), // imported days
		feeEntry("home", 1, 1, 31, 30, journal.CountedDetail(30)),
		carriedEntry(6, 50),
		feeEntry("big", 1, 6, 16, 0, journal.CountedDetail(40)),
		feeEntry("big", 1, 16, 26, 30, journal.CountedDetail(10)),
	})
	if want := (Cut{At: 1, Carried: 30}); elsewhere != want {
		t.Errorf("the imported days: %+v, want %+v", elsewhere, want)
	}
	for i, want := range [][]Source{{{NoPeriod, 10}}, {{NoPeriod, 20}, {0, 20}}, {{0, 10}}} {
		if !reflect.DeepEqual(got[i].Sources, want) {
			t.Errorf("period %d is paid by %v, want %v", i, got[i].Sources, want)
		}
	}
}

func TestAPeriodThatRanOnIsRefundedUnderAnotherName(t *testing.T) {
	got, _ := PeriodsOf([]journal.Entry{
		feeEntry("flat", 1, 1, 31, 30, ""),
		{Kind: journal.KindCredit, Offering: "next", Ref: "s/fee/16", Amount: 15},
	})
	if want := (Cut{At: 16, Refunded: 15}); len(got) != 1 || got[0].Cut != want {
		t.Errorf("%+v, want one period with %+v", got, want)
	}
}

func TestTheNoteOfAUsageLimitHidesNoDays(t *testing.T) {
	got, _ := PeriodsOf([]journal.Entry{feeEntry("home", 1, 16, 32, 16, journal.WithUncounted("16 of 31 days", 16))})
	if len(got) != 1 || got[0].Days != 16 || got[0].Of != 31 {
		t.Errorf("%+v, want one period with 16 of 31 days", got)
	}
}
