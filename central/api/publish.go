package api

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/core/catalog"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// proposalBody is a proposal as a person sees it.
type proposalBody struct {
	ID         string   `json:"id"`
	Action     string   `json:"action"`
	Says       []string `json:"says"`
	Reason     string   `json:"reason,omitempty"`
	ProposedBy string   `json:"proposed_by"`
	ProposedAt string   `json:"proposed_at"`
	DecidedBy  string   `json:"decided_by,omitempty"`
	DecidedAt  string   `json:"decided_at,omitempty"`
	Outcome    string   `json:"outcome,omitempty"`
	Answer     string   `doc:"The decider's reason." json:"answer,omitempty"`
	Waived     string   `json:"waived,omitempty"` // why no second admin approved it
}

func proposalOf(p approvals.Proposal) *proposalBody {
	b := &proposalBody{ID: p.ID, Action: p.Action, Says: p.Says, Reason: p.Reason, ProposedBy: p.ProposedBy, ProposedAt: instant(p.ProposedAt),
		DecidedBy: p.DecidedBy, DecidedAt: instant(p.DecidedAt), Outcome: string(p.Outcome), Answer: p.Answer}
	if p.Waived() {
		b.Waived = waiverReason
	}
	return b
}

// publishedBody answers a publication: what was published, or the proposal that
// waits for a second person.
type publishedBody struct {
	Offerings []offeringBody `json:"offerings"`
	Proposal  *proposalBody  `json:"proposal,omitempty"`
}

// publish takes a tariff sheet. A zero price, a new price for existing subscribers, and a valid-from
// nearer than the lead time (asked for by ?urgent=REASON), are kept as a proposal for another admin.
func (a *API) publish(ctx context.Context, tx store.Tx, c *Call, in catalogUpload) (publishedBody, error) {
	drafts, notes, err := a.readDrafts(ctx, tx, "request", in.File)
	if err != nil {
		return publishedBody{}, err
	}
	review, err := a.review(ctx, tx, drafts)
	if err != nil {
		return publishedBody{}, err
	}
	asked := in.CancelScheduled == "true"
	if err := a.keepScheduled(ctx, tx, drafts, func(string) bool { return asked }); err != nil {
		return publishedBody{}, err
	}
	if len(review.Early) > 0 && in.Urgent == "" {
		return publishedBody{}, a.tooEarly(ctx, tx, review)
	}
	repriced, err := a.repriced(ctx, tx, c.User, drafts)
	if err != nil {
		return publishedBody{}, err
	}
	cheap, err := a.reviewOwnPrices(ctx, tx, c.User, drafts)
	if err != nil {
		return publishedBody{}, err
	}
	if len(review.Early)+len(review.Costless)+len(repriced)+len(cheap) == 0 {
		return a.publishNow(ctx, tx, c, drafts, notes)
	}
	// What would be refused is refused now, not when another person approves it.
	if err := a.Catalog.CheckTx(ctx, tx, drafts); err != nil {
		return publishedBody{}, err
	}
	says := slices.Concat(review.Changes, cheap)
	for _, id := range repriced {
		says = append(says, "changes what existing subscribers pay: "+id)
	}
	effects, err := a.effects(ctx, tx, drafts, false)
	if err != nil {
		return publishedBody{}, err
	}
	for i := range drafts {
		for _, what := range effects[i] {
			says = append(says, drafts[i].ID+": "+what)
		}
	}
	for _, what := range review.Costless {
		says = append(says, "costs nothing: "+what)
	}
	for _, what := range review.Early {
		says = append(says, "starts within the lead time: "+what)
	}
	given, err := a.Accounts.GivenTx(ctx, tx)
	if err != nil {
		return publishedBody{}, err
	}
	overtaken, err := a.Catalog.OvertakenTx(ctx, tx, drafts)
	if err != nil {
		return publishedBody{}, err
	}
	for i := range drafts {
		_, nowhere := ratedBy(&drafts[i], given)
		for _, what := range slices.Concat(warnings(&drafts[i], overtaken), nowhere, notes[drafts[i].ID]) {
			says = append(says, proposalWarning(drafts[i].ID, what))
		}
	}
	p, did, err := a.propose(ctx, tx, c, approvals.Publish, in.File, in.Urgent, says)
	if err != nil {
		return publishedBody{}, err
	}
	if did != nil {
		published := did.after.(publishedBody)
		published.Proposal = proposalOf(p)
		c.Object, c.Before = did.object, did.before
		return published, nil
	}
	c.Object = "proposal/" + p.ID
	return publishedBody{Offerings: []offeringBody{}, Proposal: proposalOf(p)}, nil
}

// warnings is what is allowed of an offering and hardly meant, or not what it seems.
func warnings(o *tariff.Offering, overtaken map[string]string) (out []string) {
	if what := overtaken[o.ID]; what != "" {
		out = append(out, what)
	}
	for _, f := range tariff.Faults(o.Warnings()) {
		out = append(out, f.Error())
	}
	return out
}

func (a *API) publishNow(ctx context.Context, tx store.Tx, c *Call, drafts []tariff.Offering, notes map[string][]string) (publishedBody, error) {
	overtaken, err := a.Catalog.OvertakenTx(ctx, tx, drafts)
	if err != nil {
		return publishedBody{}, err
	}
	published, err := a.Catalog.PublishTx(ctx, tx, drafts)
	if err != nil {
		return publishedBody{}, err
	}
	if err := a.recordPublished(ctx, tx, published); err != nil {
		return publishedBody{}, err
	}
	effects, err := a.effects(ctx, tx, published, true)
	if err != nil {
		return publishedBody{}, err
	}
	given, err := a.Accounts.GivenTx(ctx, tx)
	if err != nil {
		return publishedBody{}, err
	}
	var before []offeringBody
	after := publishedBody{Offerings: []offeringBody{}}
	ids := make([]string, len(published))
	for i, o := range published {
		b := offeringOf(catalog.Version{Offering: o, Hash: o.Hash()})
		b.Effects = effects[i]
		b.RatedBy, b.Warnings = ratedBy(&o, given)
		b.Warnings = slices.Concat(warnings(&o, overtaken), b.Warnings, notes[o.ID])
		after.Offerings, ids[i] = append(after.Offerings, b), o.ID
		if o.Version > 1 { // a version is named by (id, version) and never changes
			before = append(before, offeringBody{ID: o.ID, Version: o.Version - 1})
		}
	}
	c.Object, c.Before = "offering/"+strings.Join(ids, ","), before
	return after, nil
}

// decide approves a proposal and carries it out, or rejects it.
func (a *API) decide(ctx context.Context, tx store.Tx, c *Call, in DecideRequest) (decidedBody, error) {
	if in.Outcome != approvals.Approved && in.Outcome != approvals.Rejected {
		return decidedBody{}, fault.Bad("outcome", string(in.Outcome), "unknown outcome", "use approved or rejected")
	}
	p, err := a.decideOn(ctx, tx, c, in)
	if err != nil {
		return decidedBody{}, err
	}
	c.Object = "proposal/" + p.ID
	after := decidedBody{Proposal: proposalOf(p)}
	if in.Outcome == approvals.Approved {
		did, err := a.carryOut(ctx, tx, c, p)
		if err != nil {
			return decidedBody{}, err
		}
		c.Object += " " + did.object
		c.Before, after.Did = did.before, did.after
	}
	return after, nil
}

// carryOut does what a proposal that was just approved asks for.
func (a *API) carryOut(ctx context.Context, tx store.Tx, c *Call, p approvals.Proposal) (outcome, error) {
	names := access.Authors{Author: p.ProposedBy, Approver: c.User.Login}
	ctx, _ = access.CollectAsks(access.WithAuthors(unmetered(ctx), names))
	switch p.Action {
	case OverLimit, DualApproval:
		return a.release(ctx, tx, c, p)
	case approvals.Publish:
		drafts, notes, err := a.readDrafts(ctx, tx, "proposal", p.Body)
		if err != nil {
			return outcome{}, err
		}
		named := func(warning string) bool { return slices.Contains(p.Says, warning) }
		if err := a.keepScheduled(ctx, tx, drafts, named); err != nil {
			return outcome{}, err
		}
		var audit Call
		published, err := a.publishNow(ctx, tx, &audit, drafts, notes)
		return outcome{object: audit.Object, before: audit.Before, after: published}, err
	case approvals.Rerate:
		return outcome{object: "run/" + p.ID, after: map[string]string{"run": p.ID}}, nil
	case approvals.CloseRegion:
		return a.closeNow(ctx, tx, p)
	case approvals.ReleaseSuspense:
		return a.allowRelease(ctx, tx, p)
	case approvals.TakeRelease:
		return a.takeReleaseNow(ctx, tx, p)
	case approvals.ReconcileLate:
		return a.approveLate(ctx, tx, p)
	case approvals.RebuildRegion:
		return a.beginRebuild(ctx, tx, p)
	case approvals.NewEpoch:
		return a.openEpochNow(ctx, tx, p)
	}
	return outcome{}, fault.New(fault.Conflict, "id", p.ID, "this server does not know the action "+p.Action, "approve it on a server that runs the version that proposed it")
}

// Where a version stands in a region.
const (
	stateApplied = "applied" // the region has said so
	stateWaiting = "waiting" // for the region to take it
	stateUnheard = "unheard" // this server has not heard the region since it started
)

type deliveryBody struct {
	Region string `json:"region"`
	State  string `json:"state"`
	Number uint64 `json:"number,omitempty"` // of its row in the region's feed
}

type statusBody struct {
	offeringBody
	InForce bool           `json:"in_force"` // valid-from has passed
	Stage   catalog.Stage  `json:"stage"`
	Applied int            `json:"applied"` // regions that have said so
	Regions []deliveryBody `json:"regions"`
}

type feedBody struct {
	Region    string `json:"region"`
	Connected bool   `json:"connected"`
	Applied   uint64 `json:"feed_applied"` // as last heard
	HeardAt   string `json:"heard_at,omitempty"`
}

// getCatalogStatus tells of each offering version which regions have it.
func (a *API) getCatalogStatus(ctx context.Context, c *Call, in catalogStatusQuery) (catalogStatusResponse, error) {
	limit, err := in.size()
	if err != nil {
		return catalogStatusResponse{}, err
	}
	after, version := in.After, uint32(1<<31-1)
	only := in.Offering
	if only != "" { // its versions lie behind its own key
		after, version = only, 0
	}
	list, err := a.Catalog.Status(ctx, func(tx store.Tx) catalog.FeedRows { return a.FeedRows(tx) }, after, version, limit)
	if err != nil {
		return catalogStatusResponse{}, err
	}
	for i := range list {
		list[i].Deliveries = inRegions(c.User, list[i].Deliveries, func(d catalog.Delivery) string { return d.Region })
	}
	links := map[string]Link{}
	if a.Links != nil {
		links = a.Links()
	}
	feeds := []feedBody{}
	now := a.Regions.Now().Unix()
	out := []statusBody{}
	for _, s := range list {
		if only != "" && s.Offering.ID != only {
			break
		}
		b := statusBody{offeringBody: offeringOf(s.Version), InForce: s.Offering.ValidFrom <= now && !s.Offering.Ended(now), Stage: s.Stage, Regions: []deliveryBody{}}
		for _, d := range s.Deliveries {
			report, heard := a.Regions.Report(d.Region)
			x := deliveryBody{Region: d.Region, State: stateWaiting, Number: d.Number}
			switch {
			case !heard:
				x.State = stateUnheard
			case d.Number != 0 && d.Number <= report.FeedVersion:
				x.State = stateApplied
				b.Applied++
			}
			b.Regions = append(b.Regions, x)
		}
		out = append(out, b)
	}
	if len(list) > 0 {
		for _, d := range list[0].Deliveries {
			f := feedBody{Region: d.Region, Connected: links[d.Region].Connected}
			if report, heard := a.Regions.Report(d.Region); heard {
				f.Applied, f.HeardAt = report.FeedVersion, instant(report.At.UnixMicro())
			}
			feeds = append(feeds, f)
		}
	}
	return catalogStatusResponse{
		TZData: zones.Latest, Zone: a.Installation.Zone, LeadTime: int64(a.Catalog.LeadTime() / time.Second),
		Regions: feeds, Versions: out,
	}, nil
}
