package frame

import (
	"cmp"
	"context"
	"strings"
	"time"

	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/offerings/naming"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

// StateTag is a service's state in a word or two.
func StateTag(ctx context.Context, s *status.Service) web.Cell {
	switch s.State {
	case status.Online:
		return web.Tag(web.OK, web.T(ctx, "Online"))
	case status.Ready:
		return web.Tag(web.OK, web.T(ctx, "Active"))
	case status.Limited:
		return web.Tag(web.Warn, web.T(ctx, "Limited"))
	case status.Failing:
		return web.Tag(web.Warn, web.T(ctx, "Logins refused"))
	case status.Pending:
		return web.Tag(web.Info, web.T(ctx, "Starting"))
	case status.Terminated:
		return web.Tag(web.Neutral, web.T(ctx, "Terminated"))
	case status.Unchecked:
		return web.Tag(web.Neutral, web.T(ctx, "Active, unconfirmed"))
	}
	if s.Cause == feed.BlockedPaused {
		return web.Tag(web.Info, web.T(ctx, "Paused"))
	}
	return web.Tag(web.Bad, web.T(ctx, cmp.Or(map[string]string{
		feed.BlockedBarred: web.Mark("Barred"), feed.BlockedUnpaid: web.Mark("Unpaid"), feed.BlockedNoMoney: web.Mark("No money"),
		feed.BlockedAllowance: web.Mark("Allowance used up"), feed.BlockedMoving: web.Mark("Moving"),
		feed.BlockedSuspended: web.Mark("Suspended for debt"), feed.BlockedOverLimit: web.Mark("Over the credit limit"),
	}[s.Cause], web.Mark("Stopped"))))
}

func overallTag(ctx context.Context, o *status.Overview) web.Cell {
	active, troubled := o.Active(), 0
	for i := range active {
		if active[i].Troubled() {
			troubled++
		}
	}
	switch troubled = max(troubled, o.Stopped); {
	case len(o.Services) == 0 && o.Kind == "company": // its branches may have some
		return web.Cell{}
	case len(o.Services) == 0:
		return web.Tag(web.Neutral, web.T(ctx, "No services"))
	case len(active) <= 1:
		return StateTag(ctx, &o.Services[0])
	case troubled > 0:
		return web.Tag(web.Bad, web.N(ctx, troubled, "{n} service needs attention", "{n} services need attention"))
	}
	for i := range active {
		if active[i].State == status.Unchecked {
			return StateTag(ctx, &active[i])
		}
	}
	return web.Tag(web.OK, web.T(ctx, "Active"))
}

// ServiceName tells a customer's services apart.
func ServiceName(ctx context.Context, s *status.Service) string {
	return web.Join(ctx, s.Plan.Name, s.Login)
}

// OrderName names the action of an order.
func OrderName(ctx context.Context, action string) string {
	return web.T(ctx, cmp.Or(map[feed.Action]string{
		feed.ActionChange: web.Mark("Plan change"), feed.ActionBar: web.Mark("Barring"), feed.ActionUnbar: web.Mark("Unbarring"),
		feed.ActionTerminate: web.Mark("Termination"), feed.ActionMove: web.Mark("Move to another region"),
		feed.ActionDebit: web.Mark("One-time charge"), feed.ActionTransfer: web.Mark("Transfer to another account"),
		feed.ActionPause: web.Mark("Pause"), feed.ActionResume: web.Mark("End of a pause"), feed.ActionBuy: web.Mark("Pack or turbo"),
		feed.ActionRenew:    web.Mark("Early renewal"),
		feed.ActionTakeBack: web.Mark("Bonus withdrawn"), feed.ActionForgo: web.Mark("Bonus withdrawn"),
	}[feed.Action(action)], web.Mark("Bonus")))
}

// RefusalText says why a login was refused. Causes that only the NOC can fix keep the region's own words.
func RefusalText(ctx context.Context, r status.Refusal) string {
	text := map[string]string{
		"password": web.Mark("wrong password"), "no_nt_hash": web.Mark("the password must be set again"),
		"session_limit": web.Mark("another session is still open"), "barred": web.Mark("the service is barred"),
		"unpaid": web.Mark("the fee is not paid"), "no_balance": web.Mark("no money for usage"),
		"paused": web.Mark("the service is paused"), "suspended": web.Mark("the service is suspended for debt"),
		"over_limit": web.Mark("the credit limit is exceeded"), "bound": web.Mark("another device or line"),
		"terminated": web.Mark("the service is terminated"), "unknown": web.Mark("the login was typed differently"),
	}[r.Reason]
	if text == "" {
		return strings.TrimSuffix(r.Message, ".")
	}
	return web.T(ctx, text)
}

// AllowanceName says what an allowance counts.
func AllowanceName(ctx context.Context, a status.Allowance) string {
	switch a.Unit {
	case "bytes":
		return web.Join(ctx, web.T(ctx, "Data left"), a.Name)
	case "seconds":
		return web.Join(ctx, web.T(ctx, "Time left"), a.Name)
	}
	return web.Join(ctx, web.T(ctx, "Allowance left"), a.Name)
}

// AllowanceLeft is "58 GB of 200 GB".
func AllowanceLeft(ctx context.Context, a status.Allowance) string {
	format := func(n int64) string {
		switch a.Unit {
		case "bytes":
			return web.Bytes(ctx, n)
		case "seconds":
			return web.T(ctx, "{count} min", web.Number(ctx, n/int64(time.Minute/time.Second)))
		}
		return web.Number(ctx, n)
	}
	if a.Size == 0 {
		return format(a.Left)
	}
	return web.T(ctx, "{left} of {size}", format(a.Left), format(a.Size))
}

// Promotions names running promotions, each with its end, its price and the price after it.
func Promotions(ctx context.Context, list []status.Promotion) string {
	parts := make([]string, len(list))
	for i, p := range list {
		if p.Name == contract.DiscountName {
			p.Name = naming.Part(ctx, nil, p.Name)
		}
		if parts[i] = p.Name; p.LastDay != "" {
			parts[i] = web.T(ctx, "{promotion} until {date}", p.Name, web.Day(ctx, p.LastDay))
		}
		switch price, after := web.Money(ctx, p.Price, p.Currency), web.Money(ctx, p.After, p.Currency); {
		case p.Price != "" && p.After != "":
			parts[i] = web.T(ctx, "{promotion}: {price}, then {after}", parts[i], price, after)
		case p.Price != "":
			parts[i] += ": " + price
		case p.After != "":
			parts[i] = web.T(ctx, "{promotion}, then {after}", parts[i], after)
		}
	}
	return web.Join(ctx, parts...)
}

// PromoCodeField is the input for a promotion's code.
func PromoCodeField(ctx context.Context) web.Field {
	return web.Field{Name: "promo_code", Label: web.T(ctx, "Promo code"), Code: true}
}
