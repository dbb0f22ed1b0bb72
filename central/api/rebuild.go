package api

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access/approvals"
	"meridian/central/core/regions"
	"meridian/central/core/regions/enrolment"
)

// RebuildRequest asks for the rebuild of a region.
type RebuildRequest struct {
	Region string `flag:",required" help:"the region's {name}" json:"region"`
	Reason string `flag:",required" help:"{text} that says what happened" json:"reason"`
	After  string `doc:"From the previous response." json:"after,omitempty"`
}

// rebuildResponse is first a proposal, and after its approval one page of the work for each request.
type rebuildResponse struct {
	Region        string        `json:"region"`
	Proposal      *proposalBody `json:"proposal,omitempty"`
	Epoch         uint64        `doc:"The new epoch, once the rebuild is approved." json:"epoch,omitempty"`
	Subscriptions uint64        `doc:"How many are prepared so far." json:"subscriptions"`
	Nodes         int           `doc:"With the last page: how many of the lost nodes had joined by invitation." json:"nodes"`
	After         string        `doc:"Send it with the next request." json:"after,omitempty"`
	More          bool          `doc:"Repeat the request." json:"more"`
}

func (a *API) rebuild(ctx context.Context, tx store.Tx, c *Call, in RebuildRequest) (rebuildResponse, error) {
	asked := RegionReason{Region: in.Region, Reason: in.Reason}
	if err := asked.check("a rebuild"); err != nil {
		return rebuildResponse{}, err
	}
	b, err := a.Regions.RebuildOfTx(ctx, tx, in.Region)
	if err != nil {
		return rebuildResponse{}, err
	}
	c.Object = "region/" + in.Region
	if !b.Approved() {
		asked.Epoch = b.Ended.Epoch
		p, err := a.proposeRebuild(ctx, tx, c, asked, b)
		return rebuildResponse{Region: in.Region, Proposal: p, More: p != nil && p.Outcome != ""}, err
	}
	released, o, err := a.Regions.ContinueRebuildTx(ctx, tx, b, in.After)
	if err != nil {
		return rebuildResponse{}, err
	}
	out := rebuildResponse{
		Region: in.Region, Epoch: o.Epoch, Subscriptions: o.Services, After: released.Last, More: released.More || o.ReadyAt == 0,
	}
	if out.More || a.Enrolment == nil {
		return out, nil
	}
	nodes, err := a.Enrolment.Stores(tx).Nodes(ctx, in.Region)
	out.Nodes = len(slices.DeleteFunc(nodes, func(n enrolment.Node) bool { return n.ReplacedAt != nil }))
	return out, err
}

// proposeRebuild returns the proposal that waits already, so that an interrupted command can wait for it again.
func (a *API) proposeRebuild(
	ctx context.Context, tx store.Tx, c *Call, in RegionReason, b regions.Rebuild,
) (*proposalBody, error) {
	if p, waits, err := a.waitingFor(ctx, tx, approvals.RebuildRegion, in.Region); err != nil || waits {
		return proposalOf(p), err
	}
	if err := a.refuseConnected(ctx, tx, b.Region); err != nil {
		return nil, err
	}
	says := fmt.Sprintf("region %s is rebuilt on new nodes: epoch %d ends at the last accepted entry, its old nodes can never "+
		"connect again, and the balances that it held are returned to their accounts; anything it spent of them and did "+
		"not report is written off", in.Region, in.Epoch)
	asked, err := a.proposeFor(ctx, tx, c, approvals.RebuildRegion, in, says)
	return asked.Proposal, err
}

func (a *API) beginRebuild(ctx context.Context, tx store.Tx, p approvals.Proposal) (outcome, error) {
	in, err := proposedFor(p)
	if err != nil {
		return outcome{}, err
	}
	before, err := a.Registry.GetTx(ctx, tx, "region", in.Region)
	if err != nil {
		return outcome{}, err
	}
	if err := a.refuseConnected(ctx, tx, before); err != nil {
		return outcome{}, err
	}
	o, err := a.Regions.BeginRebuildTx(ctx, tx, in.Region, in.Epoch, in.Reason)
	return outcome{object: "region/" + in.Region, before: regionOf(before), after: openingOf(o)}, err
}

// refuseConnected keeps a mistyped name, or a site that has come back, from ending a region that works.
func (a *API) refuseConnected(ctx context.Context, tx store.Tx, r regions.Region) error {
	if r.Revoked {
		return nil
	}
	heard, connected, err := a.Regions.HeardElsewhereTx(ctx, tx, r.Name)
	if err != nil {
		return err
	}
	if !connected && a.Links != nil {
		link := a.Links()[r.Name]
		heard.Node, connected = link.Node, link.Connected
	}
	if !connected {
		return nil
	}
	return fault.New(fault.Conflict, "region", r.Name, "the region is not lost: node "+heard.Node+" is connected",
		"if its nodes have only just failed, try again in a minute; "+
			"to give up running nodes, first run meridian ctl region close")
}
