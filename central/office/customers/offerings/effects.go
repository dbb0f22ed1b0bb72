package offerings

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/care/fixedlimit"
	"meridian/central/office/customers/offerings/effects"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/tariff"
)

// namedAccounts is how many accounts with too small a limit a review names.
const namedAccounts = 10

// effectsOf returns what a draft does to the subscribers of the published versions, and their number. It returns nil
// if nobody gets the draft.
func (s *service) effectsOf(
	ctx context.Context, tx store.Tx, versions []tariff.Offering, draft tariff.Offering,
) (out *effects.VersionEffects, subscribers int64, _ error) {
	if len(versions) == 0 {
		return nil, 0, nil
	}
	since := max(draft.ValidFrom, s.env.Now().Unix())
	old, _ := current(versions, since)
	counts, err := s.subscriberCounts(ctx, tx, []string{draft.ID}, access.Principal{})
	if subscribers = total(counts[draft.ID]); err != nil || subscribers == 0 || old.Grandfathered {
		return nil, 0, err
	}
	out, draft.Version = &effects.VersionEffects{}, versions[len(versions)-1].Version+1
	if out.Fees, err = effects.OfFees(old, &draft, since, location(draft.Zone)); err != nil {
		return nil, 0, err
	}
	needed := timeline.MostOwed(draft.Recurring)
	if needed <= timeline.MostOwed(old.Recurring) {
		return out, subscribers, nil
	}
	key := fmt.Sprint(draft.ID, " ", needed)
	small, ok := s.limits.get(key, s.env.Now())
	if !ok {
		if small, err = fixedlimit.TooSmall(ctx, tx, s.env, draft.ID, draft.Recurring, namedAccounts); err != nil {
			return nil, 0, err
		}
		s.limits.put(key, s.env.Now(), subscribers, small)
	}
	if user, _ := access.PrincipalFrom(ctx); user.Limited() { // the accounts may be of other regions
		return out, subscribers, nil
	}
	out.SmallLimits, out.Partial = small.Count, small.Partial
	for _, a := range small.Accounts {
		out.SmallAccounts = append(out.SmallAccounts, a.ID)
	}
	return out, subscribers, nil
}

// effectSentences is api.API.VersionEffects.
func (s *service) effectSentences(ctx context.Context, tx store.Tx, draft tariff.Offering) ([]string, error) {
	all, err := versionsOf(ctx, tx, []string{draft.ID})
	if err != nil {
		return nil, err
	}
	earlier := slices.DeleteFunc(all[draft.ID], func(o tariff.Offering) bool {
		return draft.Version != 0 && o.Version >= draft.Version
	})
	found, subscribers, err := s.effectsOf(ctx, tx, earlier, draft)
	if found == nil {
		return nil, err
	}
	who := fmt.Sprintf("present subscribers (%d)", subscribers)
	if slices.ContainsFunc(earlier, func(o tariff.Offering) bool { return o.Grandfathered }) {
		who = fmt.Sprintf("present subscribers without a grandfathered version (up to %d)", subscribers)
	}
	return found.Sentences(who), nil
}
