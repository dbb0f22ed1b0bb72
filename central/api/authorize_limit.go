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

	"meridian/central/access"
	"meridian/central/approvals"
	"meridian/central/fault"
	"meridian/central/store"
	"meridian/internal/money"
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
}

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

// acceptedBody is the response, with status 202, to a request that waits for approval.
type acceptedBody struct {
	Proposal *proposalBody `json:"proposal"`
}

// overLimitError rolls back a request that would have succeeded but is above its sender's limit.
type overLimitError struct {
	demand demand
	amount money.Amount
}

func (*overLimitError) Error() string { return "the amount is above the limit" }

// change runs a write once for its key. A request above the user's limit runs too, so that its
// mistakes are reported at once. It is then rolled back and stored as a proposal.
func (a *API) change(r *http.Request, route *Route, req request, record access.Answer) (access.Answer, error) {
	if route.DualApproval {
		return a.changeByTwo(r, route, req, record)
	}
	d := route.demandOf(req)
	answer, err := a.once(r, req, record, func(ctx context.Context, tx store.Tx, req request) (outcome, error) {
		if err := a.admit(ctx, tx, route, req.user, d); err != nil {
			return outcome{}, err
		}
		did, err := route.write(ctx, tx, req)
		if _, limited := req.user.Limits[d.permission]; err != nil || !limited || route.Amount == "" {
			return did, err
		}
		sum, err := a.amountOfDemand(ctx, tx, route, d)
		held := d
		if did.moved != nil {
			sum, held.refs = did.moved.Amount, append(slices.Clone(d.refs), Ref{Field: "account", Kind: AccountRef, ID: did.moved.Account})
		}
		if err == nil && !req.user.Within(d.permission, sum) {
			err = &overLimitError{held, sum}
		}
		return did, err
	})
	over, is := errors.AsType[*overLimitError](err)
	if !is {
		return answer, err
	}
	return a.once(r, req, record, func(ctx context.Context, tx store.Tx, req request) (outcome, error) {
		return a.hold(ctx, tx, route, req, over)
	})
}

// amountOfDemand is the money that a request moves. Without an amount, that is the whole of the
// payment that it names.
func (a *API) amountOfDemand(ctx context.Context, tx store.Tx, route *Route, d demand) (sum money.Amount, err error) {
	for _, text := range d.amounts {
		one, err := amount(route.Amount, text)
		if err != nil {
			return 0, err
		}
		if sum, err = money.Add(sum, max(one, -one)); err != nil {
			return 0, fault.Bad(route.Amount, text, "the amount is too large", "give a smaller amount")
		}
	}
	if i := slices.IndexFunc(d.refs, func(r Ref) bool { return r.Kind == PaymentRef }); i >= 0 && len(d.amounts) == 0 {
		found, err := a.Explain.Payments(tx).Get(ctx, d.refs[i].ID)
		if len(found) == 0 {
			return 0, err
		}
		return found[0].Amount, err
	}
	return sum, nil
}

// hold stores a request as a proposal.
func (a *API) hold(ctx context.Context, tx store.Tx, route *Route, req request, over *overLimitError) (outcome, error) {
	held := HeldRequest{
		Route: route.Pattern(), Path: map[string]string{}, Query: req.query, Body: req.body, Summary: route.Summary,
		Permission: over.demand.permission, Refs: over.demand.refs, Amount: over.amount, Limit: req.user.Limits[over.demand.permission],
	}
	if hasSecret(fieldsOf(req).body) {
		return outcome{}, fault.New(fault.Forbidden, route.Amount, over.amount.String(), "the amount is above your limit of "+held.Limit.String()+
			", and a request with a password cannot wait for approval", "send the request without the amount, and then the amount by itself")
	}
	for _, m := range pathParameter.FindAllStringSubmatch(route.Path, -1) {
		held.Path[m[1]] = req.path(m[1])
	}
	if err := a.findPayer(ctx, tx, &held); err != nil {
		return outcome{}, err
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
		return outcome{}, fault.New(fault.Conflict, "", "", fmt.Sprintf("%d of your requests already wait for approval", maxHeld), "ask for a decision on them, or withdraw some")
	}
	body, err := json.Marshal(held)
	if err != nil {
		return outcome{}, fmt.Errorf("encode the request: %w", err)
	}
	whose := "account " + held.Account
	if partner := held.Field("partner"); partner != "" {
		whose = "partner " + partner
	}
	says := []string{
		fmt.Sprintf("%s: %s %s, %s", strings.TrimSpace(held.Summary+" "+held.Field("action")), held.Amount, held.Currency, whose),
		fmt.Sprintf("the limit of %s is %s", req.user.Login, held.Limit),
	}
	p, err := a.Approvals.ProposeTx(ctx, tx, req.operator, OverLimit, body, "", says)
	return outcome{object: "proposal/" + p.ID, after: acceptedBody{proposalOf(p)}, accepted: true}, err
}

// findPayer fills in the account that a held request is about, and its currency.
func (a *API) findPayer(ctx context.Context, tx store.Tx, held *HeldRequest) (err error) {
	held.Currency = cmp.Or(money.Currency(held.Field("currency")), a.Installation.Currency)
	for _, ref := range held.Refs {
		if held.Account, err = a.accountOfRef(ctx, tx, ref.Kind, ref.ID); err != nil {
			return err
		}
		if held.Account != "" {
			account, err := a.Accounts.Account(ctx, tx, ref.Field, held.Account)
			held.Currency = account.Currency
			return err
		}
	}
	return nil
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
func (a *API) release(ctx context.Context, tx store.Tx, approver request, p approvals.Proposal) (outcome, error) {
	held, err := HeldRequestOf(p)
	if err != nil {
		return outcome{}, err
	}
	i := slices.IndexFunc(a.table, func(r *Route) bool { return r.Pattern() == held.Route && r.Changes })
	if i < 0 {
		return outcome{}, fault.New(fault.Conflict, "id", p.ID, "this server does not know the route "+held.Route, "approve it on a server that runs the version that proposed it")
	}
	route := a.table[i]
	sender, err := a.Access.PrincipalByIDTx(ctx, tx, p.Proposer)
	if err != nil {
		return outcome{}, fmt.Errorf("read the sender of proposal %s: %w", p.ID, err)
	}
	// No client's key has a space, so this one is used once.
	req := request{
		user: sender, operator: sender.Operator, from: approver.from, key: "proposal " + p.ID,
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
	did, err := route.write(access.WithPrincipal(ctx, sender), tx, req)
	if err != nil {
		return outcome{}, err
	}
	return a.recordRelease(ctx, tx, route, req, approver.user, did)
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

// limitOpenings refuses an import whose opening balances the user could not book one by one. An
// import holds passwords, so it cannot wait for approval.
func limitOpenings(path string, fn writer) writer {
	return func(ctx context.Context, tx store.Tx, r request) (outcome, error) {
		if r.user.Role.Fixed() {
			return fn(ctx, tx, r)
		}
		for _, text := range fieldsOf(r).inBody(path) {
			sum, err := money.Parse(text)
			need := access.PaymentsTake
			if sum < 0 {
				need = access.BalancesAdjust
			}
			switch {
			case err != nil || sum == 0: // the import reports a malformed amount with its row
			case !r.user.Can(need):
				return outcome{}, lacks(r.user, need)
			case !r.user.Within(need, sum):
				return outcome{}, fault.New(fault.Forbidden, path, text, "an opening balance is above your limit of "+r.user.Limits[need].String(), "ask a colleague with a higher limit to import it")
			}
		}
		return fn(ctx, tx, r)
	}
}
