package parallel

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"
)

const (
	// sampled is how many of a plan's accounts are replayed in every way. Later ones are only if they differ.
	sampled = 300
	// leastLead is how many more accounts must fit another way best, so that one odd account changes no plan.
	leastLead = 2
)

// tally counts, for one old plan, how its accounts fit each way of charging.
type tally struct {
	name    string
	present Way
	mapped  bool
	voters  int
	votes   [wayCount]int   // accounts that no other way fits better
	fixes   [wayCount]int64 // accounts that differ now, and would not
}

// Proposal is another way of charging that fits a plan better.
type Proposal struct {
	Plan, Name   string // the key and the name of the old plan
	Present, Way Way
	Mapped       bool  // a plan of the past may not be
	Accounts     int64 // that differ now, and would not
}

func (r *Replay) tallyOf(s *span) *tally {
	t := r.tallies[s.terms.Key]
	if t == nil {
		t = &tally{name: cmp.Or(s.terms.Plan.Name, s.terms.Plan.ID), present: s.way(), mapped: s.terms.Offering != nil}
		r.tallies[s.terms.Key] = t
	}
	return t
}

func (r *Replay) needsVotes(spans []*span) bool {
	return slices.ContainsFunc(spans, func(s *span) bool { return s.price != 0 && r.tallyOf(s).voters < sampled })
}

// vote counts an account for each of its plans. misfits are by trial, and present is that of the present ways.
func (r *Replay) vote(spans []*span, present int, misfits []int) {
	least, voted := min(present, slices.Min(misfits)), map[*tally]bool{}
	for _, s := range spans {
		t := r.tallyOf(s)
		if voted[t] || s.price == 0 {
			continue
		}
		voted[t] = true
		best, fitting := map[Way]bool{t.present: present == least && s.adapt(t.present) == t.present}, map[Way]bool{}
		for i, trial := range trials() {
			if w := s.adapt(trial); misfits[i] == least {
				best[w], fitting[w] = true, least == 0 && present != 0
			}
		}
		for w := range best {
			if fitting[w] {
				t.fixes[w]++
			}
			if best[w] && t.voters < sampled {
				t.votes[w]++
				r.votes[w]++
			}
		}
		t.voters = min(t.voters+1, sampled)
	}
}

// best returns the way that fits a plan best. Where its own accounts cannot tell, those of the whole branch decide.
func (r *Replay) best(t *tally) Way {
	ways := []Way{t.present}
	for _, shown := range []Way{0, Daily, Arrears} {
		for _, trial := range trials() {
			ways = append(ways, (trial | shown).normal())
		}
	}
	most := slices.Max(t.votes[:])
	if lead := most - t.votes[t.present]; most == 0 || lead > 0 && lead < leastLead && t.votes[t.present] > 0 {
		return t.present
	}
	ways = slices.DeleteFunc(ways, func(w Way) bool { return t.votes[w] < most })
	inBranch := r.votes[slices.MaxFunc(ways, func(a, b Way) int { return cmp.Compare(r.votes[a], r.votes[b]) })]
	ways = slices.DeleteFunc(ways, func(w Way) bool { return r.votes[w] <= inBranch-leastLead })
	changes := func(w Way) int { return bits.OnesCount8(uint8((w ^ t.present) &^ Calendar)) }
	return slices.MinFunc(ways, func(a, b Way) int { return cmp.Compare(changes(a), changes(b)) })
}

// Proposals returns the plans that another way of charging fits better, by the accounts that have been replayed.
func (r *Replay) Proposals() (list []Proposal) {
	for _, key := range slices.Sorted(maps.Keys(r.tallies)) {
		t := r.tallies[key]
		if w := r.best(t); w != t.present {
			list = append(list, Proposal{key, t.name, t.present, w, t.mapped, t.fixes[w]})
		}
	}
	return list
}

// Replayed reports whether an account has been replayed with the plan that has a key.
func (r *Replay) Replayed(key string) bool { return r.tallies[key] != nil && r.tallies[key].voters > 0 }
