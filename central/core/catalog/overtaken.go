package catalog

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/internal/pure/tariff"
)

// term is when a version of an offering is valid, Unix seconds; until 0 = without end.
type term struct {
	version     uint32
	from, until int64
}

func (t *term) valid(at int64) bool { return t.from <= at && (t.until == 0 || at < t.until) }

// OvertakenTx tells, by offering, which versions that are still to come will not: usage is rated
// by the newest valid one, and a draft is valid whenever they are.
func (s *Service) OvertakenTx(ctx context.Context, tx store.Tx, drafts []tariff.Offering) (map[string]string, error) {
	now := s.now().Unix()
	out, fresh := map[string]string{}, map[string][]term{}
	for i := range drafts {
		o := &drafts[i]
		fresh[o.ID] = append(fresh[o.ID], term{from: max(o.ValidFrom, now), until: o.ValidUntil})
	}
	for id, list := range fresh {
		var old []term
		if err := s.eachVersion(ctx, tx, id, func(o *tariff.Offering) bool {
			old = append(old, term{o.Version, o.ValidFrom, o.ValidUntil})
			return true
		}); err != nil {
			return nil, err
		}
		var says []string
		for _, t := range overtaken(old, list, now) {
			says = append(says, fmt.Sprintf("version %d, which was to start on %s, will not take effect", t.version, time.Unix(t.from, 0).UTC().Format(time.RFC3339)))
		}
		if len(says) > 0 {
			out[id] = "valid_from: " + strings.Join(says, "; ") + ": if you still want it, publish it again after this version"
		}
	}
	return out, nil
}

// overtaken are those of the old versions, the newest last, that were to hold at some time
// after now, and do not once there are newer ones. One that begins at the same instant takes
// the place of the old one, as it should.
func overtaken(old, fresh []term, now int64) (out []term) {
	all := slices.Concat(old, fresh)
	for i, t := range old {
		begins := func(x term) bool { return x.from == t.from }
		if t.from > now && !slices.ContainsFunc(fresh, begins) && holds(old, i) && !holds(all, i) {
			out = append(out, t)
		}
	}
	return out
}

// holds tells whether the i-th version is the newest valid one at some instant: at its begin, or
// where a newer one ends.
func holds(list []term, i int) bool {
	newest := func(at int64) bool {
		return list[i].valid(at) && !slices.ContainsFunc(list[i+1:], func(t term) bool { return t.valid(at) })
	}
	return newest(list[i].from) || slices.ContainsFunc(list[i+1:], func(t term) bool { return t.until != 0 && newest(t.until) })
}

// eachVersion calls fn with an offering's versions, the oldest first, until it says false.
func (s *Service) eachVersion(ctx context.Context, tx store.Tx, offering string, fn func(*tariff.Offering) bool) error {
	for version := uint32(0); ; {
		page, err := s.stores(tx).Versions(ctx, offering, version, offeringPage)
		if err != nil {
			return fmt.Errorf("list the versions of offering %s: %w", offering, err)
		}
		for i := range page {
			o := &page[i].Offering
			if o.ID != offering || !fn(o) {
				return nil
			}
			version = o.Version
		}
		if len(page) < offeringPage {
			return nil
		}
	}
}
