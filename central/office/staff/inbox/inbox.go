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
	"meridian/internal/pure/money"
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
	Kind       string    `doc:"payment, reversal, debit, transfer, promised_payment, credit_limit, vouchers, an adjustment's kind or other for an amount above a limit; otherwise the proposal's action, such as publish." json:"kind"`
	MassChange string    `doc:"The id of the mass change that it would start." json:"mass_change,omitempty"`
	Says       []string  `doc:"What it would do, in English." json:"says" needs:"money:read"`
	Reason     string    `json:"reason,omitempty"`
	Request    *Request  `doc:"Present for an amount above a limit, and for the reversal of a cash receipt." json:"request,omitempty"`
	Month      string    `doc:"The accounting period that it would reopen." json:"month,omitempty"`
	ProposedBy string    `json:"proposed_by"`
	ProposedAt time.Time `json:"proposed_at"`
	ExpiresAt  time.Time `json:"expires_at"`
	Status     string    `enum:"waiting,approved,rejected,withdrawn,expired" json:"status"`
	DecidedBy  string    `json:"decided_by,omitempty"`
	DecidedAt  time.Time `json:"decided_at,omitzero"`

	Own        bool   `doc:"You proposed it, and may withdraw it." json:"own"`
	CanApprove bool   `json:"can_approve"`
	CanReject  bool   `json:"can_reject"`
	WhyNot     string `doc:"Why you cannot approve it." json:"why_not,omitempty"`
}

// Request is what a user asked for above their limit.
type Request struct {
	Amount   string `json:"amount" needs:"money:read"`
	Limit    string `doc:"The sender's limit." json:"limit" needs:"money:read"`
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
	View string `default:"waiting" doc:"waiting lists open proposals, oldest first. mine lists your own, newest first." enum:"waiting,mine" json:"-" query:"view"`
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
	api.Post(env.API, op("/v1/approvals/{id}/withdraw", "withdraw-approval", "Withdraw your own proposal"), s.withdraw)
	registerPages(env)
}

func (s service) list(ctx context.Context, tx store.Tx, c *api.Call, in query) (out api.List[Approval], err error) {
	var at int64
	var id string
	if in.View == "mine" {
		at = math.MaxInt64
	}
	if err := db.ParseCursor(in.After, &at, &id); err != nil {
		return out, err
	}
	var found []Approval
	candidates, err := s.candidates(ctx, tx, c.User, in, at, id)
	for i := 0; err == nil && i < len(candidates) && len(found) <= in.Limit; i++ {
		var a *Approval
		if a, err = s.view(ctx, tx, c.User, candidates[i]); a != nil {
			found = append(found, *a)
		}
	}
	return api.ListOf(found, in.Limit, func(a Approval) string { return db.Cursor(a.ProposedAt.UnixMicro(), a.ID) }), err
}

// candidates returns the proposals of a view after a position.
func (s service) candidates(ctx context.Context, tx store.Tx, user access.Principal, in query, at int64, id string) (out []approvals.Proposal, err error) {
	if in.View != "mine" {
		open, err := s.env.Core.Approvals.OpenTx(ctx, tx)
		for _, p := range open {
			if p.ProposedAt > at || p.ProposedAt == at && p.ID > id {
				out = append(out, p)
			}
		}
		return out, err
	}
	ids, err := db.Values[string](ctx, tx, "own proposals", `SELECT id FROM proposals WHERE proposer = $1 AND (proposed_at, id) < ($2, $3)
		ORDER BY proposed_at DESC, id DESC LIMIT $4`, user.ID, at, id, in.Limit+1)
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
	return s.find(ctx, tx, c.User, in.ID)
}

func (s service) find(ctx context.Context, tx store.Tx, user access.Principal, id string) (Approval, error) {
	p, err := s.env.Core.Approvals.GetTx(ctx, tx, id)
	if err != nil {
		return Approval{}, err
	}
	a, err := s.view(ctx, tx, user, p)
	if a == nil {
		return Approval{}, cmp.Or(err, fault.Missing("id", id, "the proposal", "check the id in the list of pending proposals"))
	}
	return *a, err
}

func (s service) withdraw(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Approval, error) {
	a, err := s.find(ctx, tx, c.User, in.ID)
	if err != nil {
		return a, err
	}
	if !a.Own {
		return a, fault.New(fault.Forbidden, "id", in.ID, "this is not your proposal", "reject it instead")
	}
	if _, err := s.env.Core.Approvals.DecideTx(ctx, tx, c.User.Operator, in.ID, approvals.Rejected); err != nil {
		return a, err
	}
	a, err = s.find(ctx, tx, c.User, in.ID)
	stored := a
	stored.Request = nil // it names the customer
	c.Object, c.Stored = "proposal/"+in.ID, stored
	return a, err
}

// view returns nil for a proposal that the user may not see.
func (s service) view(ctx context.Context, tx store.Tx, user access.Principal, p approvals.Proposal) (*Approval, error) {
	standing, err := s.env.API.StandingOf(ctx, tx, user, p)
	if err != nil || !standing.See {
		return nil, err
	}
	proposed := time.UnixMicro(p.ProposedAt).UTC()
	a := &Approval{
		ID: p.ID, Kind: p.Action, Says: p.Says, Reason: p.Reason, ProposedBy: p.ProposedBy, ProposedAt: proposed, ExpiresAt: proposed.Add(approvals.Life),
		Status: string(p.Outcome), DecidedBy: p.DecidedBy, Own: p.Proposer == user.ID,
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
	if p.Action == api.OverLimit {
		err = s.addRequest(ctx, tx, a, p)
	}
	if p.Action == api.DualApproval {
		var held api.HeldRequest
		held, err = api.HeldRequestOf(p)
		a.Month, a.MassChange = held.Path["month"], massChangeOf(held)
		if held.Route == "POST /v1/cash/receipts/{id}/reverse" {
			err = addReceipt(ctx, tx, a, held.Path["id"])
		}
	}
	return a, err
}

func massChangeOf(held api.HeldRequest) string {
	if held.Route != "POST /v1/mass-changes/{id}/start" {
		return ""
	}
	return held.Path["id"]
}

// addReceipt shows whose cash a reversal would hand back, and how much.
func addReceipt(ctx context.Context, tx store.Tx, a *Approval, payment string) error {
	p, err := db.Row[struct {
		Amount                       money.Amount
		Currency, Account, Reference string
	}](ctx, tx, "read a receipt's payment", `SELECT amount, currency, account, reference FROM published.payments WHERE id = $1`, payment)
	if err != nil {
		return err
	}
	a.Kind, a.Request = "reversal", &Request{Amount: p.Amount.String(), Currency: p.Currency, Account: p.Account, Method: "cash", Note: p.Reference}
	a.Request.Payer, err = owner(ctx, tx, p.Account)
	return err
}

func (s service) addRequest(ctx context.Context, tx store.Tx, a *Approval, p approvals.Proposal) error {
	held, err := api.HeldRequestOf(p)
	if err != nil {
		return err
	}
	a.MassChange = massChangeOf(held)
	a.Request = &Request{
		Amount: held.Amount.String(), Limit: held.Limit.String(), Currency: string(held.Currency), Account: held.Account,
		Partner: held.Field("partner"), Method: held.Field("method"), Note: cmp.Or(held.Field("reference"), held.Field("reason")),
	}
	if held.Used > 0 {
		a.Request.Used = held.Used.String()
	}
	switch action := held.Field("action"); {
	case held.Route == "POST /v1/voucher-batches":
		a.Kind = "vouchers"
	case held.Route == "POST /v1/accounts/{id}/credit-limit":
		a.Kind = "credit_limit"
	case held.Route == "POST /v1/vouchers/redeem":
		a.Kind, a.Request.Method, a.Request.Note = "payment", "voucher", held.Field("code") // the serial number
	case held.Route == "POST /v1/bank/transactions/{id}/assign", held.Route == "POST /v1/bank/suggestions/accept":
		a.Kind, a.Request.Method = "payment", "bank"
	case held.Route == "POST /v1/accounts/{id}/promised-payment":
		a.Kind = "promised_payment"
	case held.Route == "POST /v1/payouts" || held.Route == "POST /v1/cash/payouts":
		a.Kind = "payout"
	case held.Route == "POST /v1/accounts/{id}/adjustments":
		a.Kind = held.Field("kind")
	case held.Permission == access.PaymentsTake:
		a.Kind = "payment"
	case held.Permission == access.PaymentsReverse || held.LimitOf == access.PaymentsReverse:
		a.Kind = "reversal"
	case action == "debit" || action == "transfer":
		a.Kind = action
	default:
		a.Kind = "other"
	}
	if a.Request.Payer, err = owner(ctx, tx, held.Account); err != nil || a.Kind != "transfer" {
		return err
	}
	a.Request.To, err = owner(ctx, tx, held.Field("to"))
	return err
}

// owner returns an account's customer, or nil.
func owner(ctx context.Context, tx store.Tx, account string) (*Party, error) {
	found, err := db.Rows[Party](ctx, tx, "owner of an account", `SELECT c.id, c.name FROM published.accounts a
		JOIN published.customers c ON c.id = a.customer WHERE a.id = $1`, account)
	if len(found) == 0 {
		return nil, err
	}
	return &found[0], err
}
