package care

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/customers/addons"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// OrderPreview is the preview of an order, with the add-ons that end with it.
type OrderPreview struct {
	Preview
	AddOns []addons.EndingAddOn `doc:"The add-ons that are terminated with it. They are not in the lines or the total." json:"add_ons,omitempty"`

	ChargedAgain string `doc:"Debited beside the total, for unused days that were already credited." json:"charged_again,omitempty" needs:"money:read"`
}

// chargedAgain returns the ChargedAgain of an order and of the add-ons that end with it.
func (s *service) chargedAgain(
	ctx context.Context, tx store.Tx, in orderPreviewRequest, ending []accounts.Subscription,
) (string, error) {
	if in.Action == string(feed.ActionTerminate) {
		in.Offering = ""
	} else if in.Action != string(feed.ActionChange) {
		return "", nil
	}
	targets := map[string]string{in.Subscription: in.Offering}
	for i := range ending {
		targets[ending[i].ID] = ""
	}
	var sum money.Amount
	for id, offering := range targets {
		reuse, err := timeline.ReusedByOrder(ctx, tx, s.Env, id, offering, unix(s.later(in.At)))
		if err != nil {
			return "", err
		}
		sum += reuse.Amount
	}
	return unlessZero(sum), nil
}

// endingAddOns lists the add-ons that an order will terminate.
func (s *service) endingAddOns(
	ctx context.Context, tx store.Tx, subscription string, action feed.Action, offering string,
) ([]accounts.Subscription, error) {
	if action != feed.ActionChange && action != feed.ActionTerminate {
		return nil, nil
	}
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "id", subscription)
	if err != nil {
		return nil, err
	}
	account, err := addons.Read(ctx, tx, s.Env, sub.Account)
	if err != nil {
		return nil, err
	}
	var to *tariff.Offering
	if action == feed.ActionChange {
		if to, err = s.offeringAt(ctx, tx, offering); err != nil {
			return nil, err
		}
	}
	return account.Ending(to, subscription), nil
}

// previewWithAddOns is previewOrder with a preview of each add-on's termination.
func (s *service) previewWithAddOns(ctx context.Context, c *api.Call, in orderPreviewRequest) (out OrderPreview, err error) {
	if out.Preview, err = s.previewOrder(ctx, c, in); err != nil {
		return out, err
	}
	ending, err := store.Read(ctx, s.DB, "care.ending_add_ons",
		func(ctx context.Context, tx store.Tx) ([]accounts.Subscription, error) {
			ending, err := s.endingAddOns(ctx, tx, in.Subscription, feed.Action(in.Action), in.Offering)
			if err != nil {
				return nil, err
			}
			out.ChargedAgain, err = s.chargedAgain(ctx, tx, in, ending)
			return ending, err
		})
	if err != nil {
		return out, err
	}
	var sum money.Amount
	tax, _ := money.Parse(out.Tax) // absent if there is none
	for i := range ending {
		sub := &ending[i]
		p, err := s.previewOrder(ctx, c, orderPreviewRequest{Subscription: sub.ID,
			Action: string(feed.ActionTerminate), At: in.At})
		if err != nil {
			return out, err
		}
		total, _ := money.Parse(p.Total) // previewOf has written it
		added, _ := money.Parse(p.Tax)
		sum, tax, out.Exact = sum+total, tax+added, out.Exact && p.Exact
		out.AddOns = append(out.AddOns, addons.EndingAddOn{Subscription: sub.ID, Login: sub.Login,
			Plan: p.Plan.Name, Total: p.Total, FeesUntil: p.FeesUntil})
		out.Warnings = append(out.Warnings, addOnWarning(sub, &p))
	}
	out.Tax = unlessZero(tax)
	out.countAddOns(sum)
	return out, nil
}

func addOnWarning(sub *accounts.Subscription, p *Preview) string {
	amount, outcome := p.Total, "charged"
	if refund, negative := strings.CutPrefix(p.Total, "-"); negative {
		amount, outcome = refund, "refunded"
	}
	return fmt.Sprintf("the add-on %s (subscription %s) ends with this plan: %s %s is %s", p.Plan.Name, sub.ID,
		amount, p.Currency, outcome)
}

// countAddOns corrects the money that is left or missing by the add-ons' charges less their refunds. The region
// settles those first.
func (p *Preview) countAddOns(sum money.Amount) {
	if sum == 0 || p.Left == "" && p.ToPay == "" {
		return
	}
	left, _ := money.Parse(p.Left) // one of the two is absent
	missing, _ := money.Parse(p.ToPay)
	left -= missing + sum
	due := slices.ContainsFunc(p.Lines, func(l PreviewLine) bool { return l.Kind != "refund" })
	stale := "until " + p.ToPay + " " + p.Currency + " is paid"
	p.Warnings = slices.DeleteFunc(p.Warnings, func(w string) bool { return strings.HasSuffix(w, stale) })
	if p.Short = left < 0 && due; !p.Short {
		p.Left, p.ToPay = max(left, 0).String(), ""
		return
	}
	p.Left, p.ToPay = "", (-left).String()
	p.Warnings = append(p.Warnings, fmt.Sprintf("the balance does not cover %s: logins are refused until %s %s is paid", p.Plan.Name, p.ToPay, p.Currency))
}

// warningsWithAddOns is orderWarnings with a warning for each add-on that the order will terminate.
func (s *service) warningsWithAddOns(ctx context.Context, tx store.Tx, o feed.Order) ([]string, error) {
	warnings, err := s.orderWarnings(ctx, tx, o)
	if err != nil {
		return nil, err
	}
	ending, err := s.endingAddOns(ctx, tx, o.Subscription, o.Action, o.Offering)
	for i := 0; i < len(ending) && err == nil; i++ {
		var warning string
		if warning, err = s.estimateAddOn(ctx, tx, &ending[i], unix(o.NotBefore)); err == nil {
			warnings = append(warnings, warning)
		}
	}
	if len(fault.List(err)) > 0 {
		return warnings, nil // the core has accepted the order, so one that cannot be estimated still stands
	}
	return warnings, err
}

func (s *service) estimateAddOn(ctx context.Context, tx store.Tx, sub *accounts.Subscription, at time.Time) (string, error) {
	if tooFar := s.checkAhead(at) != nil; tooFar {
		return fmt.Sprintf("the add-on %s (subscription %s) ends with this plan", sub.Offering, sub.ID), nil //nolint:nilerr // too far ahead to estimate
	}
	facts, err := s.orderFacts(ctx, tx, feed.QuoteRequest{Subscription: sub.ID, Action: feed.ActionTerminate}, s.later(at))
	if err != nil {
		return "", err
	}
	return addOnWarning(sub, new(facts.preview(facts.estimate))), nil
}

// waitsFor returns the plan with which the region has suspended an add-on, or "".
func (x *serviceFacts) waitsFor(standing *feed.Standing) string {
	if len(standing.Pauses) != 1 || x.sub.Barred {
		return ""
	}
	if plan, ok := addon.PlanOf(standing.Pauses[0]); ok {
		return plan
	}
	return ""
}

// estimateSuspensions marks the add-ons that a region which does not respond has suspended. It needs all the
// customer's services, because any of them may be a running plan.
func (f *overviewFacts) estimateSuspensions(out *status.Overview) {
	stops := []string{feed.BlockedUnpaid, feed.BlockedBarred, feed.BlockedPaused, feed.BlockedSuspended}
	byAccount, byID := map[string][]addon.Service{}, map[string]*status.Service{}
	for i := range f.services {
		if x, s := &f.services[i], &out.Services[i]; !s.Live && !x.sub.Terminated {
			byAccount[s.Account] = append(byAccount[s.Account], addon.Service{ID: s.ID, Offering: x.offering,
				Stopped: slices.Contains(stops, s.Cause) && x.known.Cause != projection.CauseInDebt,
				Unpaid:  s.Cause == feed.BlockedUnpaid})
			byID[s.ID] = s
		}
	}
	if len(f.services) != out.Total {
		return
	}
	for _, services := range byAccount {
		for _, d := range addon.Suspended(services) {
			if s := byID[d.ID]; !s.Barred && !slices.ContainsFunc(s.Pauses, func(p status.Pause) bool { return p.Running }) {
				s.State, s.Cause, s.WaitsFor = status.Blocked, byID[d.Plan].Cause, d.Plan
				s.ToPay, s.NextFee, s.NextFeeAt, s.LaterFees, s.ScheduledFees = "", "", time.Time{}, nil, nil
			}
		}
	}
}
