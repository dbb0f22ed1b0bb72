package api

import (
	"meridian/central/core/buckets"
	"meridian/internal/pure/journal"
)

// Buckets, leases and claims give money as integers in millionths. These types give the same
// figures as decimal strings beside them.

type bucketAmounts struct {
	Credited string `json:"credited"`
	Debited  string `json:"debited"`
}

type claimAmounts struct {
	Unit   string `json:"unit"`
	Amount string `json:"amount"`
	Served string `json:"served"`
}

func claimAmountsOf(c buckets.Claim) claimAmounts {
	return claimAmounts{Unit: string(c.Unit), Amount: inUnit(c.Unit, c.Amount), Served: inUnit(c.Unit, c.Served)}
}

type leaseAmounts struct {
	Granted  string `json:"granted"`
	Taken    string `json:"taken"`
	Spent    string `json:"spent"`
	Returned string `json:"returned"`
	Borrowed string `json:"borrowed"`
	Repaid   string `json:"repaid"`
	Reclaim  string `json:"reclaim_to,omitempty"`
}

func leaseAmountsOf(u journal.Unit, l buckets.Lease) leaseAmounts {
	t := l.Totals
	out := leaseAmounts{
		Granted: inUnit(u, t.G), Taken: inUnit(u, t.T), Spent: inUnit(u, t.S), Returned: inUnit(u, t.X),
		Borrowed: inUnit(u, t.B), Repaid: inUnit(u, t.P),
	}
	if l.ReclaimTo != 0 {
		out.Reclaim = inUnit(u, l.ReclaimTo)
	}
	return out
}
