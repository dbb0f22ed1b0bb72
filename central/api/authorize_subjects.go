package api

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/internal/pure/money"
)

// maxSubjects bounds the subjects, and the gifts, that a proposal keeps.
const maxSubjects = 200

// Gift is what a write gives away, as its approver must know it.
type Gift struct {
	Kind         string         `json:"kind"`
	Account      string         `json:"account"`
	Subscription string         `json:"subscription,omitempty"`
	Amount       money.Amount   `json:"amount"`
	Currency     money.Currency `json:"currency"`
}

// Gives notes a gift of the current write, in case it must wait for approval.
func Gives(ctx context.Context, g Gift) {
	if m, ok := ctx.Value(meterKey{}).(*meter); ok && len(m.gifts) < maxSubjects {
		m.gifts = append(m.gifts, g)
	}
}

// Concerns names a subject of the current write, whose page says so if the write must wait for approval. A subject is
// an object's path below /v1, such as invoices/ID. The object in the route's path, and the accounts and services that
// get money or gifts, are subjects without it.
func Concerns(ctx context.Context, subject string) {
	if m, ok := ctx.Value(meterKey{}).(*meter); ok && len(m.subjects) < maxSubjects {
		m.subjects = append(m.subjects, subject)
	}
}

// attempt is what a write has done before it was rolled back to wait.
type attempt struct {
	*meter
	asks access.Asks
}

func heldOf(route *Route, req request) HeldRequest {
	held := HeldRequest{Route: route.Pattern(), Path: map[string]string{}, Query: req.query, Body: req.body, Summary: route.Summary}
	for _, m := range pathParameter.FindAllStringSubmatch(route.Path, -1) {
		held.Path[m[1]] = req.path(m[1])
	}
	return held
}

// describe adds who may approve the request, what it is about, and the rules that it has met.
func (h *HeldRequest) describe(route *Route, d demand, tried attempt) {
	h.Permission, h.Refs, h.Gifts = d.permission, d.refs, tried.gifts
	about := func(collection, id string) {
		if subject := collection + id; id != "" && len(h.About) < maxSubjects && !slices.Contains(h.About, subject) {
			h.About = append(h.About, subject)
		}
	}
	if collection, rest, found := strings.Cut(strings.TrimPrefix(route.Path, "/v1/"), "{"); found {
		name, _, _ := strings.Cut(rest, "}")
		about(collection, h.Path[name])
	}
	for _, subject := range tried.subjects {
		about("", subject)
	}
	for _, v := range tried.values {
		about("accounts/", v.Account)
	}
	for _, g := range tried.gifts {
		about("accounts/", g.Account)
		about("subscriptions/", g.Subscription)
	}
	for _, ref := range d.refs {
		if ref.Kind == AccountRef || ref.Kind == SubscriptionRef || ref.Kind == CustomerRef {
			about(string(ref.Kind)+"s/", ref.ID)
		}
	}
	for _, ask := range tried.asks {
		if !slices.Contains(h.Rules, ask.Why) {
			h.Rules = append(h.Rules, ask.Why)
		}
	}
}

// identity is equal for requests that ask for the same, whoever sends them and however they word the reason.
func (h HeldRequest) identity() string {
	body := h.Values()
	if given, ok := body.(map[string]any); ok {
		asked := map[string]any{}
		for name, value := range given {
			name = strings.ToLower(name)
			if amount, err := money.Parse(fmt.Sprint(value)); err == nil && (name == "amount" || name == "percent") {
				value = amount
			}
			if value != "" && !slices.Contains([]string{"reason", "description", "note", "tendered"}, name) {
				asked[name] = value
			}
		}
		body = asked
	}
	return identityOf(fmt.Appendf(nil, "%s %q %q %#v", h.Route, h.Path, h.Query.Encode(), body))
}

func identityOf(request []byte) string { return fmt.Sprintf("requests/%x", sha256.Sum256(request)) }

// keep stores a proposal, unless the same one waits.
func (a *API) keep(
	ctx context.Context, tx store.Tx, by access.Principal, action string, body []byte, reason string, says []string,
) (approvals.Proposal, error) {
	identity, subjects := identityOf(append([]byte(action), body...)), []string(nil)
	if action == OverLimit || action == DualApproval {
		held, err := HeldRequestOf(approvals.Proposal{Body: body})
		if err != nil {
			return approvals.Proposal{}, err
		}
		identity, subjects = held.identity(), held.About
	}
	if err := a.refuseRepeat(ctx, tx, identity); err != nil {
		return approvals.Proposal{}, err
	}
	return a.Approvals.ProposeTx(ctx, tx, by.Operator, action, body, reason, says, append(subjects, identity)...)
}

func (a *API) refuseRepeat(ctx context.Context, tx store.Tx, identity string) error {
	same, err := a.Approvals.AboutTx(ctx, tx, 1, identity)
	if err != nil || len(same) == 0 || same[0].Outcome != "" || a.Approvals.Expired(same[0]) {
		return err
	}
	return fault.New(fault.Conflict, "", same[0].ID, "the same request already waits for approval",
		"have it decided or withdrawn under Approvals")
}
