package api

import (
	"context"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/internal/pure/money"
)

// Standing is what a user may do with a proposal.
type Standing struct {
	See bool
	// Approve and Reject are nil if the user may, and otherwise say why not.
	Approve, Reject error
}

// StandingOf applies the rules of approval. The second person needs approvals:decide, and must be
// able to make the request themselves: its permission, its regions and its amount.
func (a *API) StandingOf(ctx context.Context, tx store.Tx, user access.Principal, p approvals.Proposal) (s Standing, err error) {
	need, scope, limit, err := a.measure(ctx, tx, user, p)
	if err != nil {
		return s, err
	}
	switch {
	case !user.Can(access.ApprovalsDecide):
		s.Reject = lacks(user, access.ApprovalsDecide)
	case !user.Can(need):
		s.Reject = lacks(user, need)
	case p.Action == OverLimit && !user.Can(access.MoneyRead):
		s.Reject = lacks(user, access.MoneyRead)
	default:
		s.Reject = scope
	}
	if s.Approve = s.Reject; s.Approve == nil {
		s.Approve = limit
	}
	concerned := user.Can(access.ApprovalsRead) && user.Can(access.MoneyRead) && (user.Can(need) || user.Can(access.AuditRead))
	s.See = s.Reject == nil || scope == nil && concerned
	if p.Proposer != user.ID {
		return s, nil
	}
	s.See, s.Reject = true, nil
	if waived, err := a.waived(access.WithPrincipal(ctx, user), tx); err != nil {
		return s, err
	} else if !waived || p.Action == OverLimit {
		s.Approve = fault.New(fault.Forbidden, "id", p.ID, "you cannot approve your own proposal", "ask another admin, or a colleague who may approve it")
	}
	return s, nil
}

// measure returns a proposal's permission, and a refusal each if it exceeds the user's regions or limit.
func (a *API) measure(ctx context.Context, tx store.Tx, user access.Principal, p approvals.Proposal) (need access.Permission, scope, limit, err error) {
	if user.Limited() {
		scope = errNational(user)
	}
	switch p.Action {
	case approvals.Publish:
		worth, err := a.proposedWorth(ctx, tx, user, p)
		return access.CatalogWrite, scope, aboveLimit(user, access.BalancesAdjust, worth, p.ID), err
	case approvals.Rerate:
		return access.BooksCorrect, scope, nil, nil
	case OverLimit, DualApproval:
	default:
		return access.RegionsManage, scope, nil, nil
	}
	held, err := HeldRequestOf(p)
	if err != nil {
		return "", nil, nil, err
	}
	if len(held.Refs) > 0 {
		if scope = a.CheckScope(ctx, tx, user, held.Refs...); scope != nil && !fault.Is(scope, fault.Forbidden) {
			return "", nil, nil, scope
		}
		if scope != nil { // without the object's id
			scope = fault.New(fault.Forbidden, "id", p.ID, "the proposal is outside your regions", "ask a colleague of that region")
		}
	}
	return held.Permission, scope, aboveLimit(user, held.limit(), held.Amount, p.ID), nil
}

// aboveLimit refuses an approver whose limit does not cover the amount of a proposal.
func aboveLimit(user access.Principal, limit access.Permission, amount money.Amount, proposal string) error {
	if user.Within(limit, amount) {
		return nil
	}
	return fault.New(fault.Forbidden, "id", proposal, "the amount is above your limit too", "ask a colleague with a higher limit")
}

// mayDecide refuses a decision that is not the user's to make.
func (a *API) mayDecide(ctx context.Context, tx store.Tx, user access.Principal, id string, decision approvals.Outcome) (approvals.Proposal, error) {
	p, err := a.Approvals.GetTx(ctx, tx, id)
	if err != nil {
		return p, err
	}
	s, err := a.StandingOf(ctx, tx, user, p)
	switch {
	case err != nil:
		return p, err
	case p.Outcome != "" && s.See: // the approvals service says who decided it
		return p, nil
	case decision == approvals.Approved:
		return p, s.Approve
	}
	return p, s.Reject
}
