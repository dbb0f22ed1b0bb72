package loginrules

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/loginrule"
)

const forgetJob = "logins.erase_identifiers"

// forgetting is the argument of forgetJob.
type forgetting struct {
	Subscriptions []string      `json:"subscriptions"`
	Waited        time.Duration `json:"waited"` // for a region, before this attempt
}

// HoldIdentifiers makes identifiers, aliases and bindings part of customers' exports and erasures.
func HoldIdentifiers(env *feature.Env, people *records.Service) {
	s := service{env}
	env.Jobs.Register(jobs.Kind{Name: forgetJob, Run: s.forget, Irrevocable: true, AnyOrder: true})
	people.Hold(records.Holder{Name: "identifiers", Export: exportIdentifiers, Own: exportIdentifiers, Erase: s.erase})
}

// identifiersOfCustomer has an entry for each of a customer's subscriptions.
func identifiersOfCustomer(ctx context.Context, tx store.Tx, customer string) (map[string][]loginrule.Identifier, error) {
	subscriptions, err := records.SubscriptionsOfUnits(ctx, tx, []string{customer})
	out := map[string][]loginrule.Identifier{}
	for i := 0; i < len(subscriptions) && err == nil; i++ {
		_, out[subscriptions[i].ID], err = identifiersOf(ctx, tx, subscriptions[i].ID)
	}
	return out, err
}

func exportIdentifiers(ctx context.Context, tx store.Tx, customer string) (any, error) {
	return identifiersOfCustomer(ctx, tx, customer)
}

// erase deletes the settings. The feeds must name them until the regions have read that, so a job removes the names.
func (s service) erase(ctx context.Context, tx store.Tx, customer string) error {
	held, err := identifiersOfCustomer(ctx, tx, customer)
	if err != nil || len(held) == 0 {
		return err
	}
	var f forgetting
	for id, list := range held {
		f.Subscriptions = append(f.Subscriptions, id)
		for _, ref := range append(db.Column(list, identifierRef), bindingRef(id)) {
			if err := regionsettings.Delete(ctx, s.Env, tx, ref); err != nil {
				return err
			}
		}
	}
	_, err = s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: forgetJob, Args: f})
	return err
}

// forget also finds the identifiers that staff removed earlier. It repeats, at least daily, while a region is away.
func (s service) forget(ctx context.Context, r *jobs.Run) error {
	var f forgetting
	if err := r.Decode(&f); err != nil {
		return err
	}
	refs, err := store.Read(ctx, s.Reports, forgetJob, func(ctx context.Context, tx store.Tx) (refs []regionsettings.Ref, _ error) {
		for _, id := range f.Subscriptions {
			found, err := regionsettings.EverWith(ctx, tx, id)
			if err != nil {
				return nil, err
			}
			found = slices.DeleteFunc(found, func(r regionsettings.Ref) bool {
				return r.Kind != loginrule.KindAlias && r.Kind != loginrule.KindIdentifier
			})
			refs = append(append(refs, found...), bindingRef(id))
		}
		return refs, nil
	})
	if err != nil {
		return err
	}
	return r.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		waits := false
		for _, ref := range refs {
			done, err := regionsettings.Forget(ctx, tx, ref)
			if waits = waits || !done; err != nil {
				return err
			}
		}
		if p.Finished = true; !waits {
			return nil
		}
		next := forgetting{f.Subscriptions, min(max(2*f.Waited, time.Second), 24*time.Hour)}
		_, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: forgetJob, Args: next, RunAt: s.Now().Add(next.Waited)})
		return err
	})
}
