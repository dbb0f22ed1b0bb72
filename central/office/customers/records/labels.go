package records

import (
	"context"
	"maps"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/basesettings"
	"meridian/central/office/kit/jobs"
)

// labels is a row of customer_labels.
type labels struct{ Customer, Town, Tags string }

// town is that of the address where the customer is most likely served.
func (p *Personal) town() string {
	for _, kind := range []string{"service", "home", "", "legal", "billing"} {
		for _, a := range p.Addresses {
			if a.Kind == kind && a.City != "" {
				return strings.Join(strings.Fields(a.City), " ")
			}
		}
	}
	return ""
}

func (r *Record) mayHaveLabels() bool { return r.Locked || len(r.Addresses)+len(r.Tags) > 0 }

func (r *Record) labelsUnder(set basesettings.BaseSettings, stored labels) labels {
	l := labels{Customer: r.ID}
	if set.Town {
		l.Town = r.town()
	}
	if set.Town && r.Locked && r.ErasedAt == nil {
		l.Town = stored.Town
	}
	if set.Tags {
		l.Tags = strings.Join(slices.Sorted(slices.Values(r.Tags)), ",")
	}
	return l
}

// saveLabels makes the labels of customers follow their profiles and the settings.
func saveLabels(ctx context.Context, tx store.Tx, profiles []*profile) error {
	if len(profiles) == 0 {
		return nil
	}
	set, err := basesettings.Load(ctx, tx)
	if err != nil {
		return err
	}
	rows, err := db.Rows[labels](ctx, tx, "read labels", `SELECT customer, coalesce(town, '') AS town,
		coalesce(tags, '') AS tags FROM customer_labels WHERE customer = ANY($1::TEXT[])`,
		db.Column(profiles, func(p *profile) string { return p.ID }))
	if err != nil {
		return err
	}
	stored := map[string]labels{}
	for _, l := range rows {
		stored[l.Customer] = l
	}
	var changed []labels
	for _, p := range profiles {
		old := stored[p.ID]
		if l := p.labelsUnder(set, old); l.Town != old.Town || l.Tags != old.Tags {
			changed = append(changed, l)
		}
	}
	return replaceLabels(ctx, tx, changed)
}

func replaceLabels(ctx context.Context, tx store.Tx, list []labels) error {
	if len(list) == 0 {
		return nil
	}
	ids := db.Column(list, func(l labels) string { return l.Customer })
	_, err := db.Exec(ctx, tx, "clear labels", `DELETE FROM customer_labels WHERE customer = ANY($1::TEXT[])`, ids)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "store labels", `INSERT INTO customer_labels (customer, town, tags)
		SELECT customer, nullif(town, ''), nullif(tags, '')
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[]) AS t (customer, town, tags) WHERE town <> '' OR tags <> ''`, ids,
		db.Column(list, func(l labels) string { return l.Town }), db.Column(list, func(l labels) string { return l.Tags }))
	if err != nil {
		return err
	}
	accounts, err := db.Values[string](ctx, tx, "list labelled accounts",
		`SELECT id FROM published.accounts WHERE customer = ANY($1::TEXT[])`, ids)
	if err != nil {
		return err
	}
	return corerows.NoteChanges(ctx, tx, accounts, corerows.ServicesChanged)
}

// relabel is the step of basesettings.LabelsJob.
func (s *Service) relabel(ctx context.Context, tx store.Tx, _ *jobs.Job, at *jobs.Progress) error {
	set, err := basesettings.Load(ctx, tx)
	if err != nil {
		return err
	}
	if set.Town && s.env.DataKey.Err() != nil {
		return s.env.DataKey.Err()
	}
	ids, err := db.Values[string](ctx, tx, "list profiles",
		`SELECT customer FROM customer_profiles WHERE customer > $1 ORDER BY customer LIMIT 500`, at.Checkpoint)
	if err != nil {
		return err
	}
	if at.Finished = len(ids) == 0; at.Finished {
		return nil
	}
	at.Checkpoint, at.Done = ids[len(ids)-1], at.Done+int64(len(ids))
	found, err := s.profiles(ctx, tx, ids)
	if err != nil {
		return err
	}
	return saveLabels(ctx, tx, slices.Collect(maps.Values(found)))
}
