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

// regionReason is a request about a region that needs a reason.
type regionReason struct {
	Region string `json:"region"`
	Reason string `json:"reason"`
	After  string `json:"after,omitempty"` // bucket to go on after
	Epoch  uint64 `json:"epoch,omitempty"` // that has ended, 0 = the newest; in a proposal of a new one, that would end
	Heir   string `json:"heir,omitempty"`  // ledger that a new epoch is given to

	Through uint64 `json:"through,omitempty"` // last late entry to be settled
	Hash    string `json:"hash,omitempty"`    // of it, in hex

	Contradicted int `json:"contradicted,omitempty"` // signed heads that contradict what is settled

	Seq uint64 `json:"seq,omitempty"` // entry that released an account
	To  string `json:"to,omitempty"`  // region that becomes its home, "" = where it was to move
}

func readRegionReason(body []byte, what string) (in regionReason, err error) {
	if err := decode(body, &in); err != nil {
		return in, err
	}
	if in.Reason == "" || len(in.Reason) > 500 {
		return in, fault.Bad("reason", in.Reason, what+" needs a reason", "say what happened and what was decided, in 1 to 500 bytes")
	}
	return in, nil
}

// proposeFor keeps a request about a region until another admin approves it. One of its
// kind waits at a time: a second one would be carried out on what the first has made.
func (a *API) proposeFor(ctx context.Context, tx store.Tx, r request, action string, in regionReason, says string) (outcome, error) {
	body, err := json.Marshal(in)
	if err != nil {
		return outcome{}, fmt.Errorf("encode the proposal: %w", err)
	}
	same := func(p approvals.Proposal) bool {
		var other regionReason
		return p.Action == action && json.Unmarshal(p.Body, &other) == nil && other.Region == in.Region
	}
	if p, waits, err := a.Approvals.WaitingTx(ctx, tx, same); err != nil {
		return outcome{}, err
	} else if waits {
		return outcome{}, fault.New(fault.Conflict, "region", in.Region, "proposal "+p.ID+" of "+p.ProposedBy+" already asks for this", "approve or reject that proposal")
	}
	p, did, err := a.propose(ctx, tx, r, action, body, in.Reason, []string{says})
	if err != nil {
		return outcome{}, err
	}
	if did != nil {
		more := action == approvals.ReleaseSuspense || action == approvals.NewEpoch
		return outcome{object: did.object, before: did.before, after: closingBody{Region: in.Region, Proposal: proposalOf(p), Did: did.after, More: more}}, nil
	}
	return outcome{object: "proposal/" + p.ID, after: closingBody{Region: in.Region, Proposal: proposalOf(p)}}, nil
}

// closeRegion asks for the end of a region that is lost for good; another admin
// approves it.
func (a *API) closeRegion(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	in, err := readRegionReason(r.body, "closing a region")
	if err != nil {
		return outcome{}, err
	}
	if _, err := a.Registry.Epoch(ctx, tx, "region", in.Region); err != nil {
		return outcome{}, err
	}
	return a.proposeFor(ctx, tx, r, approvals.CloseRegion, in,
		"region "+in.Region+" is closed permanently: the centre accepts no more entries from it, and the balances of its leases go to suspense")
}

func (a *API) closeNow(ctx context.Context, tx store.Tx, p approvals.Proposal) (outcome, error) {
	in, err := readRegionReason(p.Body, "closing a region")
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

// suspendedBody answers a page of a release.
type suspendedBody struct {
	Region  string `json:"region"`
	Buckets int    `json:"buckets"`
	After   string `json:"after,omitempty"` // to be sent with the next request
	More    bool   `json:"more"`
}

// reseal seals anew a page of what older keys of a region have sealed.
func (a *API) reseal(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in resealRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	if _, err := a.Registry.GetTx(ctx, tx, "region", in.Region); err != nil {
		return outcome{}, err
	}
	page, err := a.Accounts.ResealTx(ctx, tx, in.Region)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "region/" + in.Region, after: resealedBody{Region: page.Region, Key: page.Key, Sealed: page.Sealed, More: page.More, Needed: page.Needed}}, nil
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
func (a *API) releaseSuspense(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	in, err := readRegionReason(r.body, "a release")
	if err != nil {
		return outcome{}, err
	}
	c, err := a.Regions.ClosingTx(ctx, tx, in.Region, in.Epoch)
	if err != nil {
		return outcome{}, err
	}
	if in.Epoch = c.Epoch; c.ReleasedAt == 0 {
		return a.proposeFor(ctx, tx, r, approvals.ReleaseSuspense, in,
			fmt.Sprintf("the balances that region %s held at the end of epoch %d are returned to their accounts; anything it spent after its last accepted entry, %d, is written off", in.Region, c.Epoch, c.Seq))
	}
	page, err := a.Regions.ReleaseSuspenseTx(ctx, tx, in.Region, in.Epoch, in.After)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "region/" + in.Region, after: suspendedBody{Region: page.Region, Buckets: page.Buckets, After: page.Last, More: page.More}}, nil
}

func (a *API) allowRelease(ctx context.Context, tx store.Tx, p approvals.Proposal) (outcome, error) {
	in, err := readRegionReason(p.Body, "a release")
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
func (a *API) takeRelease(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	in, err := readRegionReason(r.body, "a release")
	if err != nil {
		return outcome{}, err
	}
	e, err := a.Regions.RefusedReleaseTx(ctx, tx, ledger.Place{Region: in.Region, Epoch: in.Epoch, Seq: in.Seq})
	if err != nil {
		return outcome{}, err
	}
	return a.proposeFor(ctx, tx, r, approvals.TakeRelease, in,
		fmt.Sprintf("account %s, which region %s released, moves with its money to region %s; fees and allowances are not applied again, except for subscriptions that the release does not list", e.Account, in.Region, cmp.Or(in.To, e.Detail)))
}

func (a *API) takeReleaseNow(ctx context.Context, tx store.Tx, p approvals.Proposal) (outcome, error) {
	in, err := readRegionReason(p.Body, "a release")
	if err != nil {
		return outcome{}, err
	}
	got, err := a.Regions.TakeReleaseTx(ctx, tx, ledger.Place{Region: in.Region, Epoch: in.Epoch, Seq: in.Seq}, in.To)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "account/" + got.Account, before: map[string]any{"account": got.Account, "home": in.Region}, after: map[string]any{"account": got.Account, "home": got.Home, "subscriptions": got.Subscriptions, "closed": got.Closed}}, nil
}
