// Package inbox shows staff the proposals that wait for a second person, and what became of their
// own. Decisions go through POST /v1/proposals/decide, whose rules are in central/api.
package inbox

import (
	"cmp"
	"context"
	"math"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
)

// Statuses of an approval, beside the outcomes approved and rejected.
const (
	waiting   = "waiting"
	withdrawn = "withdrawn"
	expired   = "expired"
)

// Approval is a proposal as one user sees it.
type Approval struct {
	ID         string    `json:"id"`
	Kind       string    `doc:"What a held request does, such as payment, credit_note or discount, or other. Otherwise the proposal's action, such as publish." json:"kind"`
	MassChange string    `doc:"The id of the mass change that it would start." json:"mass_change,omitempty"`
	Says       []string  `doc:"What it would do, in English." json:"says" needs:"money:read"`
	Reason     string    `json:"reason,omitempty"`
	Request    *Request  `doc:"Present if it moves money or gives something away." json:"request,omitempty"`
	About      []Subject `doc:"The services, documents and other records that it concerns." json:"about,omitempty"`
	Fields     []Field   `doc:"What the request has, beside ids, the amount and the reason." json:"fields,omitempty" needs:"money:read"`
	Rules      []string  `doc:"The rules for approval that it has met." json:"rules,omitempty"`
	Given      []Given   `doc:"What the proposer gave away in the month of the proposal. Absent in lists." json:"given,omitempty" needs:"money:read"`
	Month      string    `doc:"The accounting period that it would reopen." json:"month,omitempty"`
	ProposedBy string    `json:"proposed_by"`
	ProposedAt time.Time `json:"proposed_at"`
	ExpiresAt  time.Time `json:"expires_at"`
	Status     string    `enum:"waiting,approved,rejected,withdrawn,expired" json:"status"`
	DecidedBy  string    `json:"decided_by,omitempty"`
	DecidedAt  time.Time `json:"decided_at,omitzero"`
	Answer     string    `doc:"The decider's reason." json:"answer,omitempty"`

	CanOpen    bool   `doc:"You may get it by its id." json:"can_open"`
	Own        bool   `doc:"You proposed it, and may withdraw it." json:"own"`
	CanApprove bool   `json:"can_approve"`
	CanReject  bool   `json:"can_reject"`
	WhyNot     string `doc:"Why you cannot approve it." json:"why_not,omitempty"`
}

// Request is the money that a held request would move or give.
type Request struct {
	Amount   string `json:"amount" needs:"money:read"`
	Limit    string `doc:"The sender's limit, if the amount is above it." json:"limit" needs:"money:read"`
	Used     string `doc:"How much of the limit the sender had used that day." json:"used,omitempty" needs:"money:read"`
	Currency string `json:"currency"`
	Account  string `json:"account,omitempty"`
	Payer    *Party `json:"customer,omitempty"`
	To       *Party `doc:"The receiver of a transfer." json:"to,omitempty"`
	Partner  string `doc:"The receiver of a partner payout." json:"partner,omitempty"`
	Method   string `json:"method,omitempty"`
	Note     string `doc:"The payment's reference, or the reason." json:"note,omitempty" needs:"personal:read"`
}

// Party is a customer.
type Party struct {
	ID   string `json:"id"`
	Name string `json:"name" needs:"personal:read"`
}

// Count is the number of proposals that wait for the caller.
type Count struct {
	Waiting int `json:"waiting"`
}

type query struct {
	api.Page
	View string `default:"waiting" doc:"waiting lists open proposals, oldest first. mine lists your own, newest first, and rejected those of them that a colleague has rejected in the last week." enum:"waiting,mine,rejected" json:"-" query:"view"`
}

type byID struct {
	ID string `json:"-" path:"id"`
}

type service struct{ env *feature.Env }

// Register adds the routes and pages.
func Register(env *feature.Env) {
	s := service{env}
	op := func(path, id, summary string) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Approvals", Permission: access.ApprovalsRead, Scope: api.Filtered}
	}
	readtx.Get(env, op("/v1/approvals", "list-approvals", "List the proposals that concern you"), s.list)
	readtx.Get(env, op("/v1/approvals/count", "count-approvals", "Count the proposals that you can approve"), s.count)
	readtx.Get(env, op("/v1/approvals/{id}", "get-approval", "Get a proposal and its outcome"), s.get)
	preview := op("/v1/approvals/{id}/preview", "preview-approval", "Preview what a waiting request would do now")
	preview.And = []access.Permission{access.MoneyRead}
	api.Get(env.API, preview, s.preview)
	about := op("/v1/customers/{id}/approvals", "list-customer-approvals", "List the latest proposals that concern a customer")
	about.Permission, about.Scope, about.Refs = access.MoneyRead, api.ByRef, api.Refs{"id": api.CustomerRef}
	readtx.Get(env, about, s.ofCustomer)
	api.Post(env.API, op("/v1/approvals/{id}/withdraw", "withdraw-approval", "Withdraw your own proposal"), s.withdraw)
	registerPages(env)
}

func (s service) list(ctx context.Context, tx store.Tx, c *api.Call, in query) (out api.List[Approval], err error) {
	var at int64
	var id string
	if in.View != waiting {
		at = math.MaxInt64
	}
	if err := db.ParseCursor(in.After, &at, &id); err != nil {
		return out, err
	}
	var found []Approval
	candidates, err := s.candidates(ctx, tx, c.User, in, at, id)
	for i := 0; err == nil && i < len(candidates) && len(found) <= in.Limit; i++ {
		var a Approval
		if a, err = s.view(ctx, tx, c.User, candidates[i], false); a.CanOpen {
			found = append(found, a)
		}
	}
	return api.ListOf(found, in.Limit, func(a Approval) string { return db.Cursor(a.ProposedAt.UnixMicro(), a.ID) }), err
}

// candidates returns the proposals of a view after a position.
func (s service) candidates(ctx context.Context, tx store.Tx, user access.Principal, in query, at int64, id string) (out []approvals.Proposal, err error) {
	if in.View == waiting {
		open, err := s.env.Core.Approvals.OpenTx(ctx, tx)
		for _, p := range open {
			if p.ProposedAt > at || p.ProposedAt == at && p.ID > id {
				out = append(out, p)
			}
		}
		return out, err
	}
	only, args := "", []any{user.ID, at, id, in.Limit + 1}
	if in.View != "mine" {
		only = ` AND outcome = 'rejected' AND decider <> proposer AND decided_at > $5`
		args = append(args, s.env.Now().Add(-approvals.Life).UnixMicro())
	}
	ids, err := db.Values[string](ctx, tx, "own proposals", `SELECT id FROM proposals
		WHERE proposer = $1 AND (proposed_at, id) < ($2, $3)`+only+` ORDER BY proposed_at DESC, id DESC LIMIT $4`, args...)
	for i := 0; err == nil && i < len(ids); i++ {
		var p approvals.Proposal
		p, err = s.env.Core.Approvals.GetTx(ctx, tx, ids[i])
		out = append(out, p)
	}
	return out, err
}

func (s service) count(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (n Count, err error) {
	if !c.User.Can(access.ApprovalsDecide) {
		return Count{}, nil
	}
	open, err := s.env.Core.Approvals.OpenTx(ctx, tx)
	for i := 0; err == nil && i < len(open); i++ {
		var standing api.Standing
		if standing, err = s.env.API.StandingOf(ctx, tx, c.User, open[i]); standing.Approve == nil {
			n.Waiting++
		}
	}
	return n, err
}

func (s service) get(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Approval, error) {
	a, err := s.find(ctx, tx, c.User, in.ID)
	if err != nil {
		return a, err
	}
	a.Given, err = s.givenBy(ctx, tx, a.ProposedBy, a.ProposedAt)
	return a, err
}

func (s service) find(ctx context.Context, tx store.Tx, user access.Principal, id string) (Approval, error) {
	p, err := s.env.Core.Approvals.GetTx(ctx, tx, id)
	if err != nil {
		return Approval{}, err
	}
	a, err := s.view(ctx, tx, user, p, false)
	if !a.CanOpen {
		return Approval{}, cmp.Or(err, fault.Missing("id", id, "the proposal", "check the id in the list of pending proposals"))
	}
	return a, err
}

func (s service) withdraw(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Approval, error) {
	a, err := s.find(ctx, tx, c.User, in.ID)
	if err != nil {
		return a, err
	}
	if !a.Own {
		return a, fault.New(fault.Forbidden, "id", in.ID, "this is not your proposal", "reject it instead")
	}
	if _, err := s.env.Core.Approvals.DecideTx(ctx, tx, c.User.Operator, in.ID, approvals.Rejected, ""); err != nil {
		return a, err
	}
	a, err = s.find(ctx, tx, c.User, in.ID)
	stored := a
	stored.Request, stored.About, stored.Fields = nil, nil, nil // they name the customer
	c.Object, c.Stored = "proposal/"+in.ID, stored
	return a, err
}

// view returns a proposal as the user sees it. One that they may not open is empty, unless it is for a customer's page.
func (s service) view(ctx context.Context, tx store.Tx, user access.Principal, p approvals.Proposal, ofCustomer bool) (Approval, error) {
	standing, err := s.env.API.StandingOf(ctx, tx, user, p)
	if err != nil || !standing.See && !ofCustomer {
		return Approval{}, err
	}
	proposed := time.UnixMicro(p.ProposedAt).UTC()
	a := Approval{
		ID: p.ID, Kind: p.Action, Says: p.Says, Reason: p.Reason, ProposedBy: p.ProposedBy, ProposedAt: proposed, ExpiresAt: proposed.Add(approvals.Life),
		Status: string(p.Outcome), DecidedBy: p.DecidedBy, Answer: p.Answer, Own: p.Proposer == user.ID, CanOpen: standing.See,
	}
	switch {
	case p.Outcome != "":
		a.DecidedAt = time.UnixMicro(p.DecidedAt).UTC()
		if p.Outcome == approvals.Rejected && p.Decider == p.Proposer {
			a.Status = withdrawn
		}
	case s.env.Core.Approvals.Expired(p):
		a.Status = expired
	default:
		a.Status, a.CanApprove, a.CanReject = waiting, standing.Approve == nil, standing.Reject == nil && !a.Own
		if refusals := fault.List(standing.Approve); len(refusals) > 0 {
			a.WhyNot = refusals[0].Message
		}
	}
	if p.Action == api.OverLimit || p.Action == api.DualApproval {
		err = describe(ctx, tx, &a, p)
	}
	return a, err
}
