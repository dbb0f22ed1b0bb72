package api

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access/approvals"
	"meridian/central/core/ledger"
	"meridian/central/core/regions"
)

type closingBody struct {
	Region     string        `json:"region"`
	Epoch      uint64        `json:"epoch,omitempty"`
	Seq        uint64        `json:"seq,omitempty"` // last entry accepted
	ClosedAt   string        `json:"closed_at,omitempty"`
	Reason     string        `json:"reason,omitempty"`
	ReleasedAt string        `json:"release_allowed_at,omitempty"`
	Released   string        `json:"release_reason,omitempty"`
	Proposal   *proposalBody `json:"proposal,omitempty"`

	// Set when dual approval is waived: the result, and whether to repeat the request for the next page.
	Did  any  `json:"did,omitempty"`
	More bool `json:"more,omitempty"`
}

func closingOf(c regions.Closing) closingBody {
	return closingBody{Region: c.Region, Epoch: c.Epoch, Seq: c.Seq, ClosedAt: instant(c.At), Reason: c.Reason,
		ReleasedAt: instant(c.ReleasedAt), Released: c.ReleaseReason}
}

// RegionReason is a request about a region that needs a reason.
type RegionReason struct {
	Region string `flag:",required" help:"the region's {name}" json:"region"`
	Reason string `flag:",required" help:"{text} that says what happened and what was decided" json:"reason"`
	After  string `help:"resume after this {bucket}" json:"after,omitempty"`                        // bucket to go on after
	Epoch  uint64 `help:"{number} of the ended epoch (default: the latest)" json:"epoch,omitempty"` // that has ended, 0 = the newest; in a proposal of a new one, that would end
	Heir   string `help:"the successor {ledger}: EPOCH/SEQ/HASH, or new" json:"heir,omitempty"`     // ledger that a new epoch is given to

	Through uint64 `flag:",required" help:"sequence {number} of the last entry to settle" json:"through,omitempty"` // last late entry to be settled
	Hash    string `flag:",required" help:"that entry's {hash}" json:"hash,omitempty"`                              // of it, in hex

	Contradicted int `help:"{number} of contradicting signed checkpoints that you have examined and accept" json:"contradicted,omitempty"` // signed heads that contradict what is settled

	Seq uint64 `flag:",required" help:"sequence {number} of the entry that released the account" json:"seq,omitempty"` // entry that released an account
	To  string `help:"the new home {region} (default: the one it was moving to)" json:"to,omitempty"`                  // region that becomes its home, "" = where it was to move
}

// check refuses a request without a usable reason. what names the action.
func (in *RegionReason) check(what string) error {
	if in.Reason == "" || len(in.Reason) > 500 {
		return fault.Bad("reason", in.Reason, what+" needs a reason", "say what happened and what was decided, in 1 to 500 bytes")
	}
	return nil
}

// proposedFor returns the request that proposeFor has stored.
func proposedFor(p approvals.Proposal) (in RegionReason, err error) {
	err = decode(p.Body, &in)
	return in, err
}

// waitingFor finds the open proposal of an action for a region, if there is one.
func (a *API) waitingFor(ctx context.Context, tx store.Tx, action, region string) (approvals.Proposal, bool, error) {
	return a.Approvals.WaitingTx(ctx, tx, func(p approvals.Proposal) bool {
		var other RegionReason
		return p.Action == action && json.Unmarshal(p.Body, &other) == nil && other.Region == region
	})
}

// proposeFor keeps a request about a region until another admin approves it. One of its
// kind waits at a time: a second one would be carried out on what the first has made.
func (a *API) proposeFor(
	ctx context.Context, tx store.Tx, c *Call, action string, in RegionReason, says string,
) (closingBody, error) {
	body, err := json.Marshal(in)
	if err != nil {
		return closingBody{}, fmt.Errorf("encode the proposal: %w", err)
	}
	if p, waits, err := a.waitingFor(ctx, tx, action, in.Region); err != nil {
		return closingBody{}, err
	} else if waits {
		return closingBody{}, fault.New(fault.Conflict, "region", in.Region, "proposal "+p.ID+" of "+p.ProposedBy+" already asks for this", "approve or reject that proposal")
	}
	p, did, err := a.propose(ctx, tx, c, action, body, in.Reason, []string{says})
	if err != nil {
		return closingBody{}, err
	}
	if did != nil {
		more := action == approvals.ReleaseSuspense || action == approvals.NewEpoch
		c.Object, c.Before = did.object, did.before
		return closingBody{Region: in.Region, Proposal: proposalOf(p), Did: did.after, More: more}, nil
	}
	c.Object = "proposal/" + p.ID
	return closingBody{Region: in.Region, Proposal: proposalOf(p)}, nil
}

// closeRegion asks for the end of a region that is lost for good; another admin
// approves it.
func (a *API) closeRegion(ctx context.Context, tx store.Tx, c *Call, in RegionReason) (closingBody, error) {
	if err := in.check("closing a region"); err != nil {
		return closingBody{}, err
	}
	if _, err := a.Registry.Epoch(ctx, tx, "region", in.Region); err != nil {
		return closingBody{}, err
	}
	return a.proposeFor(ctx, tx, c, approvals.CloseRegion, in,
		"region "+in.Region+" is closed permanently: the centre accepts no more entries from it, and the balances of its leases go to suspense")
}

func (a *API) closeNow(ctx context.Context, tx store.Tx, p approvals.Proposal) (outcome, error) {
	in, err := proposedFor(p)
	if err != nil {
		return outcome{}, err
	}
	before, err := a.Registry.GetTx(ctx, tx, "region", in.Region)
	if err != nil {
		return outcome{}, err
	}
	c, err := a.Regions.CloseTx(ctx, tx, in.Region, in.Reason)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "region/" + in.Region, before: regionOf(before), after: closingOf(c)}, nil
}

// releaseSuspenseResponse is first a proposal, and after its approval one page of the release for each request.
type releaseSuspenseResponse struct {
	Region   string        `json:"region"`
	Buckets  *int          `json:"buckets,omitempty"`
	After    string        `json:"after,omitempty"` // to be sent with the next request
	Proposal *proposalBody `json:"proposal,omitempty"`
	Did      any           `json:"did,omitempty"`
	More     bool          `json:"more"`
}

// reseal seals anew a page of what older keys of a region have sealed.
func (a *API) reseal(ctx context.Context, tx store.Tx, c *Call, in ResealRequest) (resealedBody, error) {
	if _, err := a.Registry.GetTx(ctx, tx, "region", in.Region); err != nil {
		return resealedBody{}, err
	}
	page, err := a.Accounts.ResealTx(ctx, tx, in.Region)
	if err != nil {
		return resealedBody{}, err
	}
	c.Object = "region/" + in.Region
	return resealedBody{Region: page.Region, Key: page.Key, Sealed: page.Sealed, More: page.More, Needed: page.Needed}, nil
}

// resealedBody answers a page of it.
type resealedBody struct {
	Region string   `json:"region"`
	Key    uint32   `json:"key"` // that seals
	Sealed int      `json:"sealed"`
	More   bool     `json:"more"`
	Needed []uint32 `json:"keys_needed,omitempty"` // after the last page
}

// releaseSuspense asks to give back what a closed region had, as a named loss; once
// another admin has approved that, it gives back one page.
func (a *API) releaseSuspense(
	ctx context.Context, tx store.Tx, c *Call, in RegionReason,
) (releaseSuspenseResponse, error) {
	if err := in.check("a release"); err != nil {
		return releaseSuspenseResponse{}, err
	}
	closed, err := a.Regions.ClosingTx(ctx, tx, in.Region, in.Epoch)
	if err != nil {
		return releaseSuspenseResponse{}, err
	}
	in.Epoch = closed.Epoch
	if closed.ReleasedAt == 0 {
		asked, err := a.proposeFor(ctx, tx, c, approvals.ReleaseSuspense, in,
			fmt.Sprintf("the balances that region %s held at the end of epoch %d are returned to their accounts; anything it spent after its last accepted entry, %d, is written off", in.Region, closed.Epoch, closed.Seq))
		return releaseSuspenseResponse{Region: in.Region, More: asked.More, Proposal: asked.Proposal, Did: asked.Did}, err
	}
	page, err := a.Regions.ReleaseSuspenseTx(ctx, tx, in.Region, in.Epoch, in.After)
	if err != nil {
		return releaseSuspenseResponse{}, err
	}
	c.Object = "region/" + in.Region
	return releaseSuspenseResponse{Region: page.Region, Buckets: &page.Buckets, After: page.Last, More: page.More}, nil
}

func (a *API) allowRelease(ctx context.Context, tx store.Tx, p approvals.Proposal) (outcome, error) {
	in, err := proposedFor(p)
	if err != nil {
		return outcome{}, err
	}
	before, err := a.Regions.ClosingTx(ctx, tx, in.Region, in.Epoch)
	if err != nil {
		return outcome{}, err
	}
	c, err := a.Regions.AllowReleaseTx(ctx, tx, in.Region, in.Epoch, in.Reason)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "region/" + in.Region, before: closingOf(before), after: closingOf(c)}, nil
}

// takeRelease asks to take in the release of an account that was refused; another admin
// approves it.
func (a *API) takeRelease(ctx context.Context, tx store.Tx, c *Call, in RegionReason) (closingBody, error) {
	if err := in.check("a release"); err != nil {
		return closingBody{}, err
	}
	e, err := a.Regions.RefusedReleaseTx(ctx, tx, ledger.Place{Region: in.Region, Epoch: in.Epoch, Seq: in.Seq})
	if err != nil {
		return closingBody{}, err
	}
	return a.proposeFor(ctx, tx, c, approvals.TakeRelease, in,
		fmt.Sprintf("account %s, which region %s released, moves with its money to region %s; fees and allowances are not applied again, except for subscriptions that the release does not list", e.Account, in.Region, cmp.Or(in.To, e.Detail)))
}

func (a *API) takeReleaseNow(ctx context.Context, tx store.Tx, p approvals.Proposal) (outcome, error) {
	in, err := proposedFor(p)
	if err != nil {
		return outcome{}, err
	}
	got, err := a.Regions.TakeReleaseTx(ctx, tx, ledger.Place{Region: in.Region, Epoch: in.Epoch, Seq: in.Seq}, in.To)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "account/" + got.Account, before: map[string]any{"account": got.Account, "home": in.Region}, after: map[string]any{"account": got.Account, "home": got.Home, "subscriptions": got.Subscriptions, "closed": got.Closed}}, nil
}
