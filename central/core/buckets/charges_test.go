package buckets

import "testing"

// An overdue account has its whole usage limit of 50, and owes 70 of fees after a credit of 30.
func TestADebitThatCancelsACreditLeavesTheUsageLimit(t *testing.T) {
	for kind, reclaimed := range map[ClaimKind]int64{RefundReduced: 0, WriteOffReversed: 0, ManualCharge: 30} {
		s := &State{
			Bucket: Bucket{
				ID: "b", Account: "a", Unit: "EUR", Home: "north", Credited: 50, Owed: 70,
				Terms: Credit{Postpaid: true, UsageOnly: true, Limit: 50},
				Fees:  Fees{Uncounted: 100, Cleared: 30, Overdue: true},
			},
			Leases: []Lease{{Bucket: "b", Region: "north", Epoch: 1, Totals: Totals{G: 50}}},
			Claims: []Claim{{ID: "c", Bucket: "b", Account: "a", Unit: "EUR", Kind: kind, Amount: 30}},
		}
		for range 2 {
			if _, err := s.Rebalance(1, 7); err != nil {
				t.Fatal(err)
			}
			if l := s.Lease("north", 1); l.ReclaimTo != reclaimed || l.Totals.G != 50 {
				t.Errorf("%s: %d of %d is reclaimed, want %d of 50", kind, l.ReclaimTo, l.Totals.G, reclaimed)
			}
			if debt := s.Owed + s.Claims[0].Open(); debt != 100 {
				t.Errorf("%s: the debt is %d, want 100", kind, debt)
			}
		}
	}
}
