package records

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
)

// responsesJob scrubs stored responses. They have no index by subscription, so the erasure does not wait for the scan.
const responsesJob = "customers.erase_responses"

// owned is what the core keeps of an erased customer.
type owned struct {
	Customer      string   `json:"customer"`
	Subscriptions []string `json:"subscriptions"`
}

// forgetCopies removes a customer's logins, fixed addresses and birthdays from their subscriptions, and these and
// their name from the copies in the feeds, the audit log and stored responses.
func (s *Service) forgetCopies(ctx context.Context, tx store.Tx, customer string) error {
	core := s.env.DB.Accounts(tx)
	list, err := core.AccountsOf(ctx, []string{customer})
	if err != nil {
		return err
	}
	accountIDs := db.Column(list, func(a accounts.Account) string { return a.ID })
	subscriptions, err := core.SubscriptionsOfAll(ctx, accountIDs)
	if err != nil {
		return err
	}
	o := owned{customer, db.Column(subscriptions, func(s accounts.Subscription) string { return s.ID })}
	if err := corerows.ForgetSubscriptions(ctx, tx, o.Subscriptions, o.scrub); err != nil {
		return err
	}
	objects := slices.Concat([]string{"customer/" + customer},
		db.Column(accountIDs, func(id string) string { return "account/" + id }),
		db.Column(o.Subscriptions, func(id string) string { return "subscription/" + id }))
	if err := corerows.RedactAudit(ctx, tx, s.env.API.AuditKey, objects, o.scrub); err != nil {
		return err
	}
	_, err = s.env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: responsesJob, Args: o})
	return err
}

func (s *Service) forgetResponses(ctx context.Context, r *jobs.Run) error {
	var o owned
	if err := r.Decode(&o); err != nil {
		return err
	}
	found, err := store.Read(ctx, s.env.Reports, responsesJob, func(ctx context.Context, tx store.Tx) ([]corerows.Response, error) {
		return corerows.ScrubbedResponses(ctx, tx, append(o.Subscriptions, o.Customer), o.scrub)
	})
	if err != nil {
		return err
	}
	return r.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		for _, x := range found {
			if err := corerows.ReplaceResponse(ctx, tx, x.Operator, x.Key, append(x.Body, '\n')); err != nil {
				return err
			}
		}
		p.Done, p.Finished = int64(len(found)), true
		return nil
	})
}

// scrub is a corerows.Scrub. It changes each object, at any depth, that describes the customer or a subscription.
func (o owned) scrub(document []byte) []byte {
	var value any
	decoder := json.NewDecoder(bytes.NewReader(document))
	if decoder.UseNumber(); decoder.Decode(&value) != nil || !o.scrubValue(value) {
		return nil
	}
	out, _ := json.Marshal(value) // a decoded value can be encoded
	return out
}

func (o owned) scrubValue(value any) (changed bool) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			changed = o.scrubValue(item) || changed
		}
	case map[string]any:
		changed = o.scrubObject(v)
		for _, field := range v {
			changed = o.scrubValue(field) || changed
		}
	}
	return changed
}

func (o owned) scrubObject(object map[string]any) (changed bool) {
	set := func(field, text string) {
		if old, _ := object[field].(string); old != "" && old != text {
			object[field], changed = text, true
		}
	}
	if object["id"] == o.Customer && (object["kind"] == "individual" || object["kind"] == "company") {
		set("name", ErasedName)
	}
	id, _ := object["subscription"].(string)
	if _, ofAccount := object["account"]; id == "" && ofAccount {
		id, _ = object["id"].(string)
	}
	if slices.Contains(o.Subscriptions, id) {
		set("login", corerows.ErasedLogin+id)
		set("birthday", "")
		set("address", "")
		set("mac", "")
	}
	return changed
}
