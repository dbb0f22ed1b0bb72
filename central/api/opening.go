package api

import (
	"context"
	"strconv"

	"meridian/central/base/store"
	"meridian/central/core/access/approvals"
	"meridian/central/core/regions"
)

// openingBody answers what became of a new epoch.
type openingBody struct {
	Region        string `json:"region"`
	Epoch         uint64 `json:"epoch"`
	Heir          string `json:"heir"`
	OpenedAt      string `json:"opened_at"`
	Subscriptions uint64 `json:"subscriptions"`   // that were looked at
	After         string `json:"after,omitempty"` // the last of them
	More          bool   `json:"more"`
	ReadyAt       string `json:"ready_at,omitempty"`
}

func openingOf(o regions.Opening) openingBody {
	return openingBody{Region: o.Region, Epoch: o.Epoch, Heir: o.Heir.String(), OpenedAt: instant(o.At), Subscriptions: o.Services, After: o.After,
		More: o.ReadyAt == 0, ReadyAt: instant(o.ReadyAt)}
}

// newEpochResponse is first a proposal, and after its approval one page of the preparation for each request.
type newEpochResponse struct {
	Region string `json:"region"`
	*openingBody
	Proposal *proposalBody `json:"proposal,omitempty"`
	Did      any           `json:"did,omitempty"`
	More     bool          `json:"more"`
}

func epochPage(o regions.Opening) newEpochResponse {
	page := openingOf(o)
	return newEpochResponse{Region: page.Region, openingBody: &page, More: page.More}
}

// newEpoch asks for a region's next epoch; once another admin has approved that, it
// prepares one page of it.
func (a *API) newEpoch(ctx context.Context, tx store.Tx, c *Call, in RegionReason) (newEpochResponse, error) {
	if err := in.check("a new epoch"); err != nil {
		return newEpochResponse{}, err
	}
	o, ok, err := a.Regions.OpeningTx(ctx, tx, in.Region)
	if err != nil {
		return newEpochResponse{}, err
	}
	if ok && o.ReadyAt == 0 {
		if o, err = a.Regions.PrepareTx(ctx, tx, o); err != nil {
			return newEpochResponse{}, err
		}
		c.Object = "region/" + in.Region
		return epochPage(o), nil
	}
	heir, err := regions.ParseHeir(in.Heir)
	if err != nil {
		return newEpochResponse{}, err
	}
	if ok && o.Heir == heir {
		// A repeated request must not end the epoch that still waits for this ledger.
		region, err := a.Registry.GetTx(ctx, tx, "region", in.Region)
		if err != nil || region.Untaken() {
			c.Object = "region/" + in.Region
			return epochPage(o), err
		}
	}
	if in.Epoch, err = a.Regions.MayOpenTx(ctx, tx, in.Region, heir); err != nil {
		return newEpochResponse{}, err
	}
	asked, err := a.proposeFor(ctx, tx, c, approvals.NewEpoch, in,
		"epoch "+strconv.FormatUint(in.Epoch, 10)+" of region "+in.Region+" ends, the balances of its leases go to suspense, and the next epoch is assigned to the successor ledger "+heir.String())
	return newEpochResponse{Region: in.Region, More: asked.More, Proposal: asked.Proposal, Did: asked.Did}, err
}

func (a *API) openEpochNow(ctx context.Context, tx store.Tx, p approvals.Proposal) (outcome, error) {
	in, err := proposedFor(p)
	if err != nil {
		return outcome{}, err
	}
	heir, err := regions.ParseHeir(in.Heir)
	if err != nil {
		return outcome{}, err
	}
	before, err := a.Registry.GetTx(ctx, tx, "region", in.Region)
	if err != nil {
		return outcome{}, err
	}
	o, err := a.Regions.OpenEpochTx(ctx, tx, in.Region, in.Epoch, heir, in.Reason)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "region/" + in.Region, before: regionOf(before), after: openingOf(o)}, nil
}
