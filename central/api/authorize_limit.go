package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/internal/pure/money"
)

// OverLimit is the action of a proposal that holds a request above its sender's amount limit.
const OverLimit = "over_limit"

// maxHeld bounds the waiting requests of one user, so that nobody fills the inbox.
const maxHeld = 100

// HeldRequest is the body of an OverLimit proposal.
type HeldRequest struct {
	Route string            `json:"route"` // method and path pattern
	Path  map[string]string `json:"path,omitempty"`
	Query url.Values        `json:"query,omitempty"`
	Body  json.RawMessage   `json:"body"`

	Summary    string            `json:"summary"`
	Permission access.Permission `json:"permission"`
	Refs       []Ref             `json:"refs"`
	Account    string            `json:"account,omitempty"`
	Amount     money.Amount      `json:"amount"`
	Limit      money.Amount      `json:"limit"`
	Currency   money.Currency    `json:"currency"`

	LimitOf     access.Permission `json:"limit_of,omitempty"`     // whose limit was exceeded; empty for that of Permission
	Object      string            `json:"object,omitempty"`       // what the amount is for, if not for an account
	Used        money.Amount      `json:"used,omitempty"`         // of Limit, earlier that day
	AllAccounts bool              `json:"all_accounts,omitempty"` // Limit is the sender's total over all accounts

	About []string `json:"about,omitempty"` // its subjects; see Concerns
	Gifts []Gift   `json:"gifts,omitempty"`
	Rules []string `json:"rules,omitempty"` // of approval, which it has met
}

func (h HeldRequest) limit() access.Permission { return cmp.Or(h.LimitOf, h.Permission) }

// HeldRequestOf decodes an OverLimit proposal.
func HeldRequestOf(p approvals.Proposal) (held HeldRequest, err error) {
	if err := json.Unmarshal(p.Body, &held); err != nil {
		return held, fmt.Errorf("read proposal %s: %w", p.ID, err)
	}
	return held, nil
}

// Field returns a text field of the request's body, or "".
func (h HeldRequest) Field(name string) string {
	return cmp.Or(fieldsOf(request{body: h.Body}).inBody(name)...)
}

// Values returns the request's body as maps, lists, texts and json.Number. It is nil for an upload.
func (h HeldRequest) Values() any { return fieldsOf(request{body: h.Body}).body }

// acceptedBody is the response, with status 202, to a request that waits for approval.
type acceptedBody struct {
	Proposal *proposalBody `json:"proposal"`
}

// overLimitError rolls back a request that would have succeeded but is above its sender's limit.
type overLimitError struct {
	Excess
	demand demand
	amount money.Amount // of the whole request
	held   any
	tried  attempt
}

func (*overLimitError) Error() string { return "the amount is above the limit" }

// change runs a write once for its key. A request above the user's limit runs too, so that its
// mistakes are reported at once. It is then rolled back and stored as a proposal.
func (a *API) change(r *http.Request, route *Route, req request, record access.Answer) (access.Answer, error) {
	if route.DualApproval {
		return a.changeByTwo(r, route, req, record)
	}
	d := route.demandOf(req)
	var second demand
	var tried attempt
	answer, err := a.once(r, req, record, func(ctx context.Context, tx store.Tx, req request) (outcome, error) {
		if err := a.admit(ctx, tx, route, req.user, d); err != nil {
			return outcome{}, err
		}
		collecting, asks := access.CollectAsks(ctx)
		did, m, err := metered(collecting, tx, route, req, d.permission)
		if err != nil {
			return did, err
		}
		values := m.values
		second, tried = d.of(did.approver).asking(route, *asks), attempt{m, *asks}
		if did.second {
			return did, errTried
		}
		allowance := a.AllowanceOf(req.user)
		excess, within, err := allowance.Take(ctx, tx, values)
		switch {
		case err != nil:
			return did, err
		case !within:
			return did, &overLimitError{excess, second, sumUnder(excess.Limit, values), did.held, tried}
		case len(*asks) > 0:
			second.permission = access.BalancesAdjust
			return did, errTried
		case len(m.gifts) > 0: // otherwise it would be given again when the one that waits is approved
			if err := a.refuseRepeat(ctx, tx, heldOf(route, req).identity()); err != nil {
				return did, err
			}
		}
		return did, allowance.Save(ctx, tx)
	})
	if errors.Is(err, errTried) {
		return a.proposeRequest(r, route, req, record, second, tried)
	}
	over, is := errors.AsType[*overLimitError](err)
	if !is {
		return answer, err
	}
	return a.once(r, req, record, func(ctx context.Context, tx store.Tx, req request) (outcome, error) {
		return a.hold(ctx, tx, route, req, over)
	})
}

// hold stores a request as a proposal.
func (a *API) hold(ctx context.Context, tx store.Tx, route *Route, req request, over *overLimitError) (outcome, error) {
	held := heldOf(route, req)
	held.describe(route, over.demand, over.tried)
	held.Account, held.Amount, held.Limit, held.Currency = over.Account, over.amount, over.Most, over.Currency
	held.LimitOf, held.Object, held.Used, held.AllAccounts = over.Limit, over.Object, over.Used, over.AllAccounts
	held.Summary = cmp.Or(over.demand.summary, route.Summary)
	if route.MaxBody > MaxBody || hasSecret(fieldsOf(req).body) {
		return outcome{}, fault.New(fault.Forbidden, route.Amount, over.Amount.String(), "the amount is above your limit of "+held.Limit.String()+
			", and an import or a request with a password cannot wait for approval", "ask a colleague with a higher limit, or send the amount by itself")
	}
	if over.held != nil {
		var err error
		if held.Body, err = json.Marshal(over.held); err != nil {
			return outcome{}, fmt.Errorf("encode the request: %w", err)
		}
	}
	if held.Account != "" {
		account, err := a.Accounts.Account(ctx, tx, "account", held.Account)
		if err != nil {
			return outcome{}, err
		}
		if held.Currency = account.Currency; route.Scope != National {
			held.Refs = append(slices.Clone(held.Refs), Ref{Field: "account", Kind: AccountRef, ID: held.Account})
		}
	}
	waiting := 0
	if _, full, err := a.Approvals.WaitingTx(ctx, tx, func(p approvals.Proposal) bool {
		if p.Proposer == req.user.ID {
			waiting++
		}
		return waiting >= maxHeld
	}); err != nil {
		return outcome{}, err
	} else if full {
		return outcome{},
			fault.New(fault.Conflict, "", "", fmt.Sprintf("%d of your requests already wait for approval", maxHeld),
				"ask for a decision on them, or withdraw some")
	}
	body, err := json.Marshal(held)
	if err != nil {
		return outcome{}, fmt.Errorf("encode the request: %w", err)
	}
	p, err := a.keep(ctx, tx, req.user, OverLimit, body, "", held.says(req.user.Login))
	return outcome{object: "proposal/" + p.ID, after: acceptedBody{proposalOf(p)}, accepted: true}, err
}

// says puts the request and the reason for holding it into words.
func (h HeldRequest) says(sender string) []string {
	why := fmt.Sprintf("the limit of %s is %s", sender, h.Limit)
	if h.AllAccounts {
		why += " over all accounts"
	}
	if h.Used > 0 {
		why += fmt.Sprintf(", of which %s is used today", h.Used)
	}
	what := strings.TrimSpace(h.Summary + " " + h.Field("action"))
	return []string{fmt.Sprintf("%s: %s %s, %s", what, h.Amount, h.Currency, cmp.Or(h.Object, "account "+h.Account)), why}
}

// hasSecret reports whether a JSON value holds a credential. Proposals are kept for ever, in clear.
func hasSecret(value any) bool {
	switch value := value.(type) {
	case []any:
		return slices.ContainsFunc(value, hasSecret)
	case map[string]any:
		for key, item := range value {
			key = strings.ToLower(strings.ToUpper(key))
			named := strings.Contains(key, "password") || strings.Contains(key, "secret") || strings.Contains(key, "token")
			if text, _ := item.(string); named && text != "" || hasSecret(item) {
				return true
			}
		}
	}
	return false
}

// release carries out an approved request in the name of its sender, who must still be allowed to make it.
func (a *API) release(ctx context.Context, tx store.Tx, approver *Call, p approvals.Proposal) (outcome, error) {
	held, err := HeldRequestOf(p)
	if err != nil {
		return outcome{}, err
	}
	i := slices.IndexFunc(a.table, func(r *Route) bool { return r.Pattern() == held.Route && r.Changes })
	if i < 0 {
		return outcome{}, fault.New(fault.Conflict, "id", p.ID, "this server does not know the route "+held.Route,
			"approve it on a server that runs the version that proposed it")
	}
	route := a.table[i]
	sender, err := a.Access.PrincipalByIDTx(ctx, tx, p.Proposer)
	if err != nil {
		return outcome{}, fmt.Errorf("read the sender of proposal %s: %w", p.ID, err)
	}
	// No client's key has a space, so this one is used once.
	req := request{
		user: sender, from: approver.From, key: "proposal " + p.ID, approved: true,
		query: held.Query, body: held.Body, path: func(name string) string { return held.Path[name] },
	}
	if err = route.permit(sender); err == nil {
		err = a.admit(ctx, tx, route, sender, route.demandOf(req))
	}
	if sender.Revoked || fault.Is(err, fault.Forbidden) {
		return outcome{}, fault.New(fault.Conflict, "id", p.ID, p.ProposedBy+" may no longer make this request", "reject it")
	} else if err != nil {
		return outcome{}, err
	}
	did, m, err := metered(access.WithPrincipal(ctx, sender), tx, route, req, held.Permission)
	if err != nil {
		return outcome{}, err
	}
	// A request may leave its amount to a default or to the account's state, which can change while it waits.
	if now := sumUnder(held.limit(), m.values); p.Action == OverLimit && now > held.Amount {
		return outcome{},
			fault.New(fault.Conflict, "id", p.ID, "the request would now move "+now.String()+
				", more than was asked for", "reject it, and have it sent again")
	}
	return a.recordRelease(ctx, tx, route, req, approver.User, did)
}

// recordRelease audits a released request under its own route and sender, and returns the result
// as the approver may see it.
func (a *API) recordRelease(ctx context.Context, tx store.Tx, route *Route, req request, approver access.Principal, did outcome) (outcome, error) {
	if did.stored == nil {
		did.stored = did.after
	}
	if did.audited == nil {
		did.audited = did.stored
	}
	stored, err1 := json.Marshal(did.stored)
	before, err2 := json.Marshal(did.before)
	after, err3 := json.Marshal(did.audited)
	if err := errors.Join(err1, err2, err3); err != nil {
		return outcome{}, fmt.Errorf("encode the result: %w", err)
	}
	shown, err := route.hide(stored, approver)
	if err != nil {
		return outcome{}, err
	}
	action := route.Pattern()
	for _, m := range pathParameter.FindAllStringSubmatch(route.Path, -1) {
		action = strings.Replace(action, m[0], req.path(m[1]), 1)
	}
	line := access.Audit{Operator: req.user.Login, From: "approved by " + approver.Login, Action: action, Object: did.object, Before: before, After: after}
	return outcome{object: did.object, after: json.RawMessage(shown)}, a.Access.Record(ctx, tx, line)
}
