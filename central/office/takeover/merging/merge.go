package merging

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/records"
)

// AbsorbedAction is the action of the audit row that a merge leaves on the customer who stays.
const AbsorbedAction = "duplicate merged into customer"

// MergePreview says what a merge will do. Personal fields are masked.
type MergePreview struct {
	Duplicate records.Record  `doc:"The record that is closed." json:"duplicate"`
	Into      records.Record  `doc:"The customer who stays." json:"into"`
	Result    records.Record  `doc:"That customer after the merge." json:"result"`
	Accounts  []MergedAccount `doc:"The accounts of both. Each keeps its number, balance and legal entity." json:"accounts" nullable:"false"`
}

// MergedAccount is an account of one of the two customers.
type MergedAccount struct {
	ID       string `json:"id"`
	Number   string `json:"number,omitempty"`
	Region   string `json:"region,omitempty"`
	Entity   string `doc:"The legal entity that invoices it." json:"entity,omitempty"`
	Balance  string `json:"balance" needs:"money:read"`
	Currency string `json:"currency"`
	Moves    bool   `doc:"It is the duplicate's." json:"moves"`
}

type previewRequest struct {
	ID   string `json:"-" path:"id"`
	Into string `doc:"The customer who stays." json:"-" query:"into" required:"true"`
}

// MergeRequest is the request of POST /v1/customers/{id}/merge.
type MergeRequest struct {
	ID     string `json:"-" path:"id"`
	Into   string `doc:"The customer who stays." flag:",required" help:"the {id} of the customer who stays" json:"into"`
	Reason string `doc:"The audit log keeps it for good, so it should hold no personal data." help:"the {text} for the audit log and the customer's history" json:"reason" maxLength:"500" minLength:"1"`
}

// CustomerMerge is the response of a merge, and its entry in the audit log.
type CustomerMerge struct {
	Duplicate string   `json:"duplicate"`
	Into      string   `json:"into"`
	Reason    string   `json:"reason"`
	Accounts  []string `doc:"The accounts that have moved." json:"accounts" nullable:"false"`
}

func (s *service) plan(ctx context.Context, tx store.Tx, user access.Principal, duplicate, into string) (*records.Merger, []MergedAccount, error) {
	m, err := s.customers.PlanMerge(ctx, tx, user, duplicate, into)
	if err != nil {
		return nil, nil, err
	}
	all, err := records.AccountsOfUnits(ctx, tx, []string{duplicate, into})
	out := make([]MergedAccount, len(all))
	for i, a := range all {
		billed, err := s.billing.Profile(ctx, tx, a.ID)
		if err != nil {
			return nil, nil, err
		}
		// It would take the other's charges onto its invoice, perhaps from another legal entity.
		if billed.Consolidated || billed.BilledBy != "" {
			return nil, nil, fault.New(fault.Conflict, "into", into, "one of the customers has a consolidated invoice",
				"turn it off in the billing profile, merge, and turn it on again if it should cover all accounts")
		}
		out[i] = MergedAccount{a.ID, a.Number, a.Region, billed.Entity, a.Balance, a.Currency, a.Customer == duplicate}
	}
	return m, out, err
}

func (s *service) preview(ctx context.Context, tx store.Tx, c *api.Call, in previewRequest) (MergePreview, error) {
	m, accounts, err := s.plan(ctx, tx, c.User, in.ID, in.Into)
	if err != nil {
		return MergePreview{}, err
	}
	return MergePreview{m.From, m.Into, m.Result, accounts}, nil
}

func (s *service) merge(ctx context.Context, tx store.Tx, c *api.Call, in MergeRequest) (CustomerMerge, error) {
	out := CustomerMerge{Duplicate: in.ID, Into: in.Into, Reason: strings.TrimSpace(in.Reason), Accounts: []string{}}
	if out.Reason == "" {
		return out, fault.Bad("reason", "", "this field is required", "fill it in")
	}
	m, accounts, err := s.plan(ctx, tx, c.User, in.ID, in.Into)
	if err != nil {
		return out, err
	}
	for _, a := range accounts {
		if a.Moves {
			out.Accounts = append(out.Accounts, a.ID)
		}
	}
	if err := m.Do(ctx, tx); err != nil {
		return out, err
	}
	// The note keeps the duplicate's name where an erasure reaches it.
	note := care.Note{ID: s.NewID(), At: s.Now().UTC(), Actor: c.User.Login, Text: fmt.Sprintf("%s (%s): %s", m.From.Name, in.ID, out.Reason)}
	if err := care.CarryNote(ctx, tx, s.customers, s.Events, in.Into, note); err != nil {
		return out, err
	}
	after, err := json.Marshal(out)
	if err != nil {
		return out, err
	}
	c.Object = "customer/" + in.ID
	return out, s.Core.Access.Record(ctx, tx, access.Audit{
		Operator: c.User.Login, From: c.From, Action: AbsorbedAction, Object: "customer/" + in.Into, Before: []byte("null"), After: after,
	})
}
