package wallet

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// Standing is an account's money, and whether its services work.
type Standing struct {
	OwnAccount
	Balance       string            `doc:"Negative for a debt. It includes no credit." json:"balance"`
	AsOf          time.Time         `doc:"The time of the figures, if the network could not be asked just now." json:"as_of,omitzero"`
	ToPay         string            `doc:"The payment that starts the listed unpaid services, or else clears the open items or a prepaid debt." json:"to_pay,omitempty"`
	DaysLeft      *int              `doc:"Until the first fee that a prepaid balance does not cover, at most 365. Usage is not counted." json:"days_left,omitempty"`
	CreditLimit   string            `json:"credit_limit,omitempty"`
	Available     string            `doc:"What can still be spent, with credit." json:"available"`
	Promised      string            `doc:"A running promised payment." json:"promised,omitempty"`
	PromisedUntil time.Time         `json:"promised_until,omitzero"`
	MayPromise    string            `doc:"The largest promised payment that can be taken now." json:"may_promise,omitempty"`
	Invoiced      string            `doc:"The sum of the open items." json:"invoiced,omitempty"`
	DueDate       string            `doc:"Of the oldest of those." format:"date" json:"due_date,omitempty"`
	Services      []ServiceStanding `doc:"Up to ten, the stopped ones first." json:"services" nullable:"false"`
	Next          string            `doc:"The value of after for more services." json:"next,omitempty"`

	OpenItems []invoices.OpenItem `doc:"What is owed, in the order in which a payment settles it." json:"open_items,omitempty"`
	NextBill  *change.NextBill    `doc:"The next invoice, or the next debit of a prepaid account." json:"next_bill,omitempty"`
}

// ServiceStanding says whether a service works, and why not.
type ServiceStanding struct {
	ID           string          `json:"id"`
	Plan         string          `json:"plan"`
	Login        string          `json:"login"`
	State        string          `enum:"online,active,starting,limited,paused,blocked" json:"state"`
	Reason       string          `enum:"unpaid,no_money,debt,over_limit,barred,allowance_used,plan_rule,password,other_device,other_session,payment_on_its_way,network" json:"reason,omitempty"`
	ResumesOn    string          `doc:"The end of a pause." format:"date" json:"resumes_on,omitempty"`
	PausesOn     string          `doc:"The first day of the next scheduled holiday pause." format:"date" json:"pauses_on,omitempty"`
	OnlineSince  time.Time       `json:"online_since,omitzero"`
	PaidUntil    time.Time       `json:"paid_until,omitzero"`
	NextFee      string          `json:"next_fee,omitempty"`
	NextFeeAt    time.Time       `json:"next_fee_at,omitzero"`
	PaysForUsage bool            `doc:"It needs money beside the fee." json:"pays_for_usage,omitempty"`
	Allowances   []AllowanceLeft `json:"allowances,omitempty"`

	Promotions []status.Promotion `doc:"The promotions that reduce the present or the next fee." json:"promotions,omitempty"`
}

// AllowanceLeft is the rest of an included volume, time or count.
type AllowanceLeft struct {
	Name  string    `json:"name,omitempty"`
	Unit  string    `json:"unit"`
	Left  int64     `json:"left"`
	Size  int64     `json:"size,omitempty"`
	Until time.Time `json:"until,omitzero"`
}

type standingRequest struct {
	Account string `json:"-" own:"account" path:"account"`
	After   string `json:"-" query:"after"`
}

func (s *service) standing(ctx context.Context, c *portal.Call, in standingRequest) (Standing, error) {
	out, err := readtx.Wrap(s.DB, "wallet.read", s.recordedStanding)(ctx, c, in.Account)
	if err != nil {
		return out, err
	}
	var o status.Overview
	if err := c.Get(ctx, web.URL(web.Path("/v1/customers", out.Customer, "overview"), "account", in.Account, "after", in.After), &o); err != nil {
		return out, err
	}
	a, active := o.Account(in.Account), o.Active()
	out.Balance, out.Available, out.CreditLimit, out.ToPay = a.Balance, a.Available, a.CreditLimit, cmp.Or(a.ToPay, out.Invoiced)
	out.Services = db.Column(active, serviceStanding)
	if len(active) == len(o.Services) { // terminated services come last
		out.Next = o.Next
	}
	if len(active) > 0 {
		out.AsOf = a.AsOf
	}
	if a.Postpaid {
		return out, nil
	}
	balance, step := amountOf(a.Balance), out.Currency.MinorUnit()
	if balance <= -step {
		out.ToPay = max(amountOf(out.ToPay), (step-1-balance)/step*step).String()
	}
	if len(active) == o.InService && balance > -step && a.ToPay == "" {
		ids := db.Column(active, func(x status.Service) string { return x.ID })
		out.DaysLeft, err = store.Read(ctx, s.DB, "wallet.days_left", func(ctx context.Context, tx store.Tx) (*int, error) {
			return timeline.DaysLeft(ctx, tx, s.Env, ids, max(balance, 0))
		})
	}
	return out, err
}

func (s *service) recordedStanding(ctx context.Context, tx store.Tx, c *portal.Call, account string) (out Standing, err error) {
	if out.OwnAccount, err = readAccount(ctx, tx, c, account); err != nil {
		return out, err
	}
	if out.NextBill, err = change.NextBillOf(ctx, tx, s.Door, account); err != nil {
		return out, err
	}
	terms, err := s.promiseTerms(ctx, tx, c, byAccount{account})
	if err != nil {
		return out, err
	}
	if out.Promised, out.PromisedUntil = terms.Running, terms.RunningUntil; c.On(portal.PromisedPayments) {
		out.MayPromise = terms.Most
	}
	open, err := s.invoices.OpenItems(ctx, tx, account)
	var owed money.Amount
	for i := range open.Items {
		// A branch does not see the invoice that its company gets for all branches.
		if item := &open.Items[i]; item.Account == account && slices.Contains(c.Units, item.Customer) {
			owed, out.DueDate = owed+amountOf(item.Open), min(cmp.Or(out.DueDate, item.DueDate), item.DueDate)
			out.OpenItems = append(out.OpenItems, *item)
		}
	}
	if out.Invoiced = unlessZero(owed); agentNeeds(c, access.InvoicesRead) != nil {
		out.OpenItems = nil
	}
	return out, err
}

func serviceStanding(x status.Service) ServiceStanding {
	out := ServiceStanding{ID: x.ID, Plan: x.Plan.Name, Login: x.Login, OnlineSince: x.OnlineSince,
		PaidUntil: x.PaidUntil, NextFee: x.NextFee, NextFeeAt: x.NextFeeAt,
		PaysForUsage: x.Plan.NeedsUsageMoney, Promotions: x.Promotions}
	out.State, out.Reason = StateOf(x)
	for _, p := range x.Pauses {
		if p.Running && out.State == "paused" {
			out.ResumesOn = p.Until
		}
		if !p.Running && p.Cause == feed.PauseHoliday {
			out.PausesOn = min(cmp.Or(out.PausesOn, p.From), p.From)
		}
	}
	for _, a := range x.Allowances {
		out.Allowances = append(out.Allowances, AllowanceLeft{Name: a.Name, Unit: a.Unit, Left: max(a.Left, 0), Size: a.Size, Until: a.Until})
	}
	return out
}

// StateOf reduces a diagnosis for staff to a ServiceStanding's state and reason. Any cause that only the provider can
// repair is "network".
func StateOf(x status.Service) (state, reason string) {
	state = cmp.Or(map[string]string{status.Online: "online", status.Pending: "starting", status.Limited: "limited",
		status.Blocked: "blocked"}[x.State], "active")
	switch {
	case x.Cause == feed.BlockedPaused:
		return "paused", ""
	case x.Cause == "" && x.ToPay != "":
		return state, "unpaid"
	case x.Cause == "":
		return state, ""
	}
	return state, cmp.Or(map[string]string{
		feed.BlockedUnpaid: "unpaid", feed.BlockedNoMoney: "no_money", "no_balance": "no_money", feed.BlockedOverdue: "debt", feed.BlockedSuspended: "debt",
		feed.BlockedOverLimit: "over_limit", feed.BlockedBarred: "barred", feed.BlockedAllowance: "allowance_used", feed.BlockedByPlan: "plan_rule",
		"password": "password", "no_nt_hash": "password", "unknown": "password", "bound": "other_device", "session_limit": "other_session",
		status.PaymentInTransit: "payment_on_its_way",
	}[x.Cause], "network")
}
