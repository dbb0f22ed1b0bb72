package assurance

import (
	"context"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// Causes of wrong fees.
const (
	causeLaterPrice = "later-price"
	causeDropped    = "dropped-fee"
	causeTwice      = "charged-twice"
	causeSetUp      = "later-set-up"
	causeRefund     = "refund"
	causeRanOn      = "period-ran-on"
	causeAddOn      = "add-on-without-plan"
	causeAllowance  = "missing-allowance"
)

func causeText(ctx context.Context, cause string) string {
	switch cause {
	case causeLaterPrice:
		return web.T(ctx, "Days were charged at a later version's price")
	case causeDropped:
		return web.T(ctx, "A new version dropped days that were owed")
	case causeTwice:
		return web.T(ctx, "Paid days were charged again")
	case causeSetUp:
		return web.T(ctx, "A set-up charge was added after the sale")
	case causeRefund:
		return web.T(ctx, "More was refunded than the fee's terms allow")
	case causeRanOn:
		return web.T(ctx, "A paid period ran on at the old plan's price")
	case causeAddOn:
		return web.T(ctx, "An add-on was charged while its plan was stopped or had ended")
	case causeAllowance:
		return web.T(ctx, "Usage was charged although the fee included it")
	}
	return cause
}

// feeCheck compares an account's fees with the rules of docs/office/plan-changes.md. It finds what regions below
// feature level 10 did otherwise, from the entries alone.
type feeCheck struct {
	versions
	services []*history
	now      int64
	listed   money.Amount // of the account's refunds, what the rule RefundedTooMuch reports

	found []finding
	waits bool // a later run can find more in the same entries
}

// passed reports whether an instant has come.
func (c *feeCheck) passed(at int64) bool {
	c.waits = c.waits || at > c.now
	return at <= c.now
}

// findings has one finding for each subscription, cause and direction. An undercharge is negative.
func (c *feeCheck) findings() (out []finding) {
	for _, h := range c.services {
		c.laterPrices(h)
		c.laterSetUps(h)
		c.oldAllowances(h)
		if h.late {
			c.chargedTwice(h, nil)
			continue
		}
		c.chargedTwice(h, c.ranOn(h))
		c.droppedFees(h)
		c.refunds(h)
		c.addOn(h)
	}
	for _, f := range c.found {
		if f.Amount = f.Currency.Round(f.Amount); f.Amount != 0 {
			out = append(out, f)
		}
	}
	return out
}

// add notes that a subscription was charged too much, or too little if the amount is negative.
func (c *feeCheck) add(h *history, cause string, since int64, amount money.Amount) {
	if amount == 0 {
		return
	}
	at, key := time.Unix(since, 0).UTC(), h.ID+"\n"+cause
	for i := range c.found {
		if f := &c.found[i]; f.Key == key && (f.Amount > 0) == (amount > 0) {
			f.Amount, f.Count = f.Amount+amount, f.Count+1
			if at.Before(*f.Since) {
				f.Since = &at
			}
			return
		}
	}
	evidence := CaseEvidence{Subject: h.Account, Region: h.Home, Customer: h.Customer, Subscription: h.ID, Cause: cause,
		Since: &at, Count: 1}
	c.found = append(c.found, finding{CaseEvidence: evidence, Key: key, Amount: amount, Currency: h.Currency})
}
