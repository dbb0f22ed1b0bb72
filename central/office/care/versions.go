package care

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/office/internal/naming"
	"meridian/central/store"
	"meridian/internal/contract"
	"meridian/internal/tariff"
)

// versionsPage is how many versions of offerings one statement reads.
const versionsPage = 8

// versionFinder returns a version of an offering, or nil.
type versionFinder = func(offering string, version uint32) *tariff.Offering

// versionsOf returns the version that a subscriber has, with those that will replace it. sold is the version on sale,
// and periods are the subscriber's newest fees. find knows the versions that charged the running ones.
func (s *service) versionsOf(
	ctx context.Context, tx store.Tx, sold *tariff.Offering, periods []contract.PaidPeriod,
) (plan *contract.Plan, find versionFinder, _ error) {
	var newest contract.PaidPeriod
	now, first := s.Now().Unix(), map[string]uint32{sold.ID: sold.Version}
	for _, p := range periods {
		if p.From >= newest.From {
			newest = p
		}
		needed := p.Version != 0 && (p.Until > now || p.Offering == sold.ID)
		if from, ok := first[p.Offering]; needed && (!ok || p.Version < from) {
			first[p.Offering] = p.Version
		}
	}
	versions := map[string][]*tariff.Offering{}
	for id, from := range first {
		list, err := s.keptVersions(ctx, tx, id, from)
		if err != nil {
			return nil, nil, err
		}
		versions[id] = list
	}
	find = func(id string, version uint32) *tariff.Offering {
		if i := slices.IndexFunc(versions[id], func(o *tariff.Offering) bool { return o.Version == version }); i >= 0 {
			return versions[id][i]
		}
		return nil
	}
	held := sold.Version
	if newest.Offering == sold.ID && newest.Version != 0 {
		held = newest.Version
	}
	plan, err := schedule(versions[sold.ID], held, now)
	return plan, find, err
}

type versionsKey struct {
	id   string
	from uint32
}

// keptVersions is versionsFrom, read once if the service keeps versions.
func (s *service) keptVersions(ctx context.Context, tx store.Tx, id string, from uint32) ([]*tariff.Offering, error) {
	if list := s.versions[versionsKey{id, from}]; list != nil {
		return list, nil
	}
	list, err := s.versionsFrom(ctx, tx, id, from)
	if s.versions != nil {
		s.versions[versionsKey{id, from}] = list
	}
	return list, err
}

// versionsFrom reads an offering's versions from one on, with their names in the reader's language.
func (s *service) versionsFrom(ctx context.Context, tx store.Tx, id string, from uint32) (list []*tariff.Offering, _ error) {
	for after := from - 1; ; after += versionsPage {
		page, err := s.DB.Catalog(tx).Versions(ctx, id, after, versionsPage)
		if err != nil {
			return nil, fmt.Errorf("read the versions of offering %s: %w", id, err)
		}
		for i := range page {
			if page[i].Offering.ID != id {
				return list, nil
			}
			list = append(list, naming.Show(ctx, &page[i].Offering))
		}
		if len(page) < versionsPage {
			return list, nil
		}
	}
}

// schedule returns the version that is in force now for the holder of a version, linked to those that follow.
func schedule(versions []*tariff.Offering, held uint32, now int64) (*contract.Plan, error) {
	var instants []int64
	for _, o := range versions {
		instants = append(instants, o.ValidFrom, o.ValidUntil)
	}
	slices.Sort(instants)
	plan, err := contractOf(heldAt(versions, held, now))
	last := plan
	for _, at := range instants {
		if o := heldAt(versions, held, at); err == nil && at > now && o != last.Offering {
			if last.Coming, err = contractOf(o); err == nil {
				last = last.Coming
				last.Since = at
			}
		}
	}
	return plan, err
}

// heldAt returns the newest version that is valid at an instant, unless the holder keeps a grandfathered one. If none
// is valid, it returns the first.
func heldAt(versions []*tariff.Offering, held uint32, at int64) *tariff.Offering {
	have := versions[0]
	for _, o := range versions {
		if o.ValidFrom > at || o.Ended(at) {
			continue
		}
		if have = o; o.Grandfathered && o.Version >= held {
			break
		}
	}
	return have
}
