package moneytest

import (
	"slices"
	"strings"
	"time"
)

// This file has laws 1 and 9 for the card of a preview, and for an account's next bill.

type storyCard struct {
	At       time.Time
	Total    amount
	NextBill nextBill `json:"next_bill"`
}

type nextBill struct {
	Prepaid   bool
	Date      string
	Total     amount
	PlusUsage bool `json:"plus_usage"`
	Lines     []struct{ Kind, Plan, Amount string }
}

func (c *client) nextBill(account string) nextBill {
	var coming struct{ Bill nextBill }
	c.get("/v1/accounts/"+account+"/next-bill", &coming)
	return coming.Bill
}

// expectCard wants a step that is carried out at once to cost its card's total, and to leave the card's next bill.
//
// Exception: the card assumes that each fee is paid on time. A debtor's invoice also gets late fees.
// Exception: an allowance of money counts in the balance, and expires with the service.
func (l *storyLine) expectCard(card storyCard, ends bool) {
	if !l.s.ample() || !card.At.IsZero() || l.isTwin() || l.dated {
		return
	}
	l.then = append(l.then, func() {
		if l.observe(); l.over() || l.s.account == debtor {
			return
		}
		got := l.nextBill(l.login)
		l.law(1, got.Date == card.NextBill.Date && got.Total == card.NextBill.Total,
			"the card shows the next bill as %+v, and it is %+v", card.NextBill, got)
	})
	if !ends || !strings.Contains(l.s.extra.allowance, "unit: money") {
		l.expectCost("the card", card.Total)
	}
}

// expectNextBill notes the account's next bill. A further step cancels the expectation.
func (l *storyLine) expectNextBill() {
	if l.s.account != debtor {
		l.promised = l.nextBill(l.login)
	}
}

// checkNextBill compares it with the invoice of its date, or with that day's fees of a prepaid account.
func (l *storyLine) checkNextBill() {
	bill := l.promised
	if bill.Date == "" || bill.Date >= (lastStoryDay-1).String() {
		return
	}
	if bill.Prepaid {
		day, _ := time.ParseInLocation(time.DateOnly, bill.Date, storyZone())
		var sum amount
		for _, x := range l.statement {
			kinds := []string{"recurring", "one_time", "credit", "refund_reduced", "exit_fee"}
			fee := slices.Contains(kinds, x.Kind) && !isMinimum(x)
			if fee && localDay(x.At) == localDay(day) && x.At.After(l.lastStep.Add(stepLasts)) {
				sum -= x.Amount
			}
		}
		l.law(9, sum == bill.Total, "the next debit was shown as %+v, and it was %s", bill, sum)
		return
	}
	i := slices.IndexFunc(l.invoices, func(v storyInvoice) bool {
		return v.Kind == "invoice" && v.Date == bill.Date && (v.Total == bill.Total || bill.PlusUsage && v.Total > bill.Total)
	})
	l.law(9, i >= 0, "no invoice is like the next bill that was shown, %+v", bill)
}
