package care

import (
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// cardOfSale draws a new service. x is its contract, and q has the charges of its start.
func (s *service) cardOfSale(
	ctx context.Context, tx store.Tx, account string, plans *timeline.Catalog, x contract.Position,
	promotion string, q *contract.Quote, past earlierDays, how opening,
) (*change.CostCard, error) {
	start, offering := unix(x.Now), x.Plan.Offering
	plan := &change.Plan{Account: account, At: unix(how.at)}
	if !how.continues {
		plan.Term = offering.TermWith(promotion)
	}
	for _, l := range past.lines {
		amount, _ := money.Parse(l.Amount) // pastLines has written it
		plan.Lines = append(plan.Lines, change.Line{
			Kind: change.Fee, Plan: offering, Component: l.Component, From: l.From, To: l.To, Due: start, Supplied: start,
			Amount: amount,
		})
	}
	if how.deposit != 0 {
		plan.Lines = append(plan.Lines, change.Line{Kind: change.Deposit, Plan: offering, Due: start, Amount: how.deposit})
	}
	if how.barred {
		return s.Door.Card(ctx, tx, plan)
	}
	if past.firstDay != 0 {
		x.Now = past.firstDay
	}
	until := start.AddDate(0, int(contract.LongestMonths(offering))+yearMonths, 0)
	later, waits, err := plans.ChargesOfSale(ctx, tx, s.Env, account, x, until.Unix())
	if err != nil {
		return nil, err
	}
	if !waits || q.Short > 0 { // the payment that is asked for starts an unpaid plan too
		plan.Lines = append(plan.Lines, plans.Quoted("", offering, q.Opening, start)...)
	}
	later = slices.DeleteFunc(later, func(l change.Line) bool { return !l.Due.After(start) })
	plan.Lines = append(plan.Lines, later...)
	return s.Door.Card(ctx, tx, plan)
}

// yearMonths is the longest billing cycle.
const yearMonths = 12

// ComingBill is the response of GET /v1/accounts/{id}/next-bill.
type ComingBill struct {
	Bill *change.NextBill `doc:"Absent if none is in sight, or the account has over 200 services." json:"bill,omitempty"`
}

type nextBillRequest struct {
	Account string `json:"-" path:"id"`
}

func (s *service) nextBill(ctx context.Context, tx store.Tx, _ *api.Call, in nextBillRequest) (out ComingBill, err error) {
	out.Bill, err = change.NextBillOf(ctx, tx, s.Door, in.Account)
	return out, err
}

// cardOfDiscount draws one more personal discount.
func (s *service) cardOfDiscount(ctx context.Context, tx store.Tx, x *newDiscount) (*change.CostCard, error) {
	request := change.Request{Order: feed.Order{Subscription: x.sub.ID}, Discount: &x.list[len(x.list)-1].Discount}
	plan := &change.Plan{Request: request}
	if x.shown.From.After(s.Now()) {
		plan.At = x.shown.From.Add(-time.Second)
	}
	return s.Door.Card(ctx, tx, plan)
}
