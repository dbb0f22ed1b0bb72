package api

import (
	"context"
	"encoding/json"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
)

// waiverAction is the action of the audit line that records a waiver.
const waiverAction = "dual approval waived"

const waiverReason = "single_admin is set and there has never been a second admin"

// waived reports whether the request's user is the one admin, who may approve their own proposal.
func (a *API) waived(ctx context.Context, tx store.Tx) (bool, error) {
	if !a.Installation.SingleAdmin || !userOf(ctx).FullAdmin() {
		return false, nil
	}
	return a.Access.OnlyOneAdminEverTx(ctx, tx)
}

// propose stores a proposal. While dual approval is waived it also approves the proposal and carries
// it out: did is then the result, and otherwise nil.
func (a *API) propose(
	ctx context.Context, tx store.Tx, c *Call, action string, body []byte, reason string, says []string,
) (p approvals.Proposal, did *outcome, err error) {
	if p, err = a.keep(ctx, tx, c.User, action, body, reason, says); err != nil {
		return p, nil, err
	}
	waived, err := a.waived(ctx, tx)
	if err != nil || !waived {
		return p, nil, err
	}
	if p, err = a.approveAlone(ctx, tx, c, p.ID); err != nil {
		return p, nil, err
	}
	done, err := a.carryOut(ctx, tx, c, p)
	done.object = "proposal/" + p.ID + " " + done.object
	return p, &done, err
}

// decideOn records a decision. The only admin may approve a proposal made before the waiver was set.
func (a *API) decideOn(ctx context.Context, tx store.Tx, c *Call, in DecideRequest) (approvals.Proposal, error) {
	p, err := a.mayDecide(ctx, tx, c.User, in.ID, in.Outcome)
	switch {
	case err != nil:
		return approvals.Proposal{}, err
	case p.Proposer == c.User.ID && p.Outcome == "" && in.Outcome == approvals.Approved:
		return a.approveAlone(ctx, tx, c, in.ID)
	}
	return a.Approvals.DecideTx(ctx, tx, c.User.Operator, in.ID, in.Outcome, in.Reason)
}

// approveAlone approves the caller's own proposal and writes the waiver to the audit log.
func (a *API) approveAlone(ctx context.Context, tx store.Tx, c *Call, id string) (approvals.Proposal, error) {
	p, err := a.Approvals.ApproveAloneTx(ctx, tx, c.User.Operator, id)
	if err != nil {
		return p, err
	}
	after, err := json.Marshal(proposalOf(p))
	if err != nil {
		return p, err
	}
	return p, a.Access.Record(ctx, tx, access.Audit{
		Operator: c.User.Login, From: c.From, Action: waiverAction, Object: "proposal/" + p.ID, Before: []byte("null"), After: after,
	})
}
