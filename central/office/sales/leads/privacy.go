package leads

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/revocation"
)

// ofCustomerSQL selects the leads that the customer $1 was won from, and those of their orders that no other
// customer has taken over.
const ofCustomerSQL = `id IN (SELECT id FROM leads WHERE customer = $1 UNION ALL
	SELECT x.id FROM sales_orders AS o JOIN leads AS x ON x.id = o.lead WHERE o.customer = $1 AND x.customer = '' AND x.sales_order IN ('', o.id))`

func (s *Service) ofCustomer(ctx context.Context, tx store.Tx, customer string) ([]Details, error) {
	found, err := s.read(ctx, tx, ofCustomerSQL+` ORDER BY created_at`, customer)
	out := make([]Details, len(found))
	for i := 0; i < len(found) && err == nil; i++ {
		out[i].Lead = found[i]
		out[i].History, err = s.history(ctx, tx, found[i].ID)
	}
	return out, err
}

func (s *Service) export(ctx context.Context, tx store.Tx, customer string) (any, error) {
	return s.ofCustomer(ctx, tx, customer)
}

// exportOwn leaves out what staff wrote.
func (s *Service) exportOwn(ctx context.Context, tx store.Tx, customer string) (any, error) {
	found, err := s.ofCustomer(ctx, tx, customer)
	return db.Column(found, func(d Details) map[string]any {
		own := map[string]any{"contact": d.Contact, "created_at": d.CreatedAt, "consent_at": d.ConsentAt}
		if d.Source == sourceForm && len(d.History) > 0 {
			own["comment"] = d.History[0].Text
		}
		return own
	}), err
}

// erase records each lead, because a backup may have it without its customer.
func (s *Service) erase(ctx context.Context, tx store.Tx, customer string) error {
	ids, err := db.Values[string](ctx, tx, "find a customer's leads", `SELECT id FROM leads WHERE `+ofCustomerSQL,
		customer)
	for i := 0; i < len(ids) && err == nil; i++ {
		err = s.eraseLead(ctx, tx, ids[i])
	}
	return err
}

// unlinked reads all leads that have neither a customer nor an order, because e-mail addresses have no index.
func (s *Service) unlinked(ctx context.Context, tx store.Tx, user access.Principal, r *records.Record) (out []records.Duplicate, _ error) {
	for after := ""; ; {
		found, err := s.read(ctx, tx, `customer = '' AND state <> 'ordered' AND id > $1 ORDER BY id LIMIT 1000`, after)
		if len(found) == 0 {
			return out, err
		}
		for _, l := range found {
			if by := r.Matches(l.Phone, l.Email, l.Name); by != nil {
				out = append(out, records.Duplicate{
					Kind: "lead", ID: l.ID, Name: l.Name, MatchedBy: by, Elsewhere: !user.InRegion(l.Region),
				})
			}
			after = l.ID
		}
	}
}

const revokedLead revocation.Kind = "lead"

func (s *Service) eraseLead(ctx context.Context, tx store.Tx, id string) error {
	if _, err := remove(ctx, tx, `id = $1`, id); err != nil {
		return err
	}
	return s.env.Revocations.Record(ctx, tx, revokedLead, id, revocation.Ended{})
}

type deleted struct {
	ID string `json:"id"`
}

func (s *Service) delete(ctx context.Context, tx store.Tx, c *api.Call, in byID) (deleted, error) {
	_, err := s.load(ctx, tx, c.User, in.ID)
	if c.Object = "lead/" + in.ID; err == nil {
		err = s.eraseLead(ctx, tx, in.ID)
	}
	return deleted(in), err
}

// purge deletes the leads that are neither won nor ordered, once their last change and planned call are old enough.
func (s *Service) purge(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	const batch = 200
	settings, err := loadSettings(ctx, tx)
	if err != nil {
		return err
	}
	n, err := remove(ctx, tx, `state IN ('new', 'contacted', 'lost') AND created_at < $1 AND updated_at < $1
		AND (next_call IS NULL OR next_call < $1) LIMIT $2`,
		s.env.Now().AddDate(0, 0, -settings.KeepDays), batch)
	p.Done, p.Finished = p.Done+n, n < batch
	return err
}
