package api

import (
	"meridian/central/core/payments"
)

// creditBody is an account's credit, beside its balance.
type creditBody struct {
	Postpaid    bool   `json:"postpaid,omitempty"`
	CreditLimit string `doc:"Of a postpaid account." json:"credit_limit,omitempty" needs:"money:read"`
	Promised    string `doc:"A running promised payment." json:"promised,omitempty" needs:"money:read"`
	Available   string `doc:"The balance plus the limit, the promised payment and uncounted fees, or zero." json:"available,omitempty" needs:"money:read"`
}

func creditOf(b payments.Balance) creditBody {
	out := creditBody{Postpaid: b.Postpaid, Available: b.Available.String()}
	if b.Postpaid {
		out.CreditLimit = b.Limit.String()
	}
	if b.Promised > 0 {
		out.Promised = b.Promised.String()
	}
	return out
}
