package fsm

import (
	"slices"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
)

// carriedRating is where a session that moves with its NAS stands in its prices: its fee, free units, steps and tiers.
type carriedRating struct {
	Origin   journal.Origin `json:"origin"`
	Offering string         `json:"offering"`
	Version  uint32         `json:"version"`
	State    rating.State   `json:"state,omitzero"`
	Parts    []byte         `json:"parts"` // as appendRated writes them
}

func (sess *Session) origin() journal.Origin {
	if sess.remarks == nil {
		return journal.Origin{}
	}
	return sess.remarks.Origin
}

// packRating returns a session's rating as it will be after its last record here, or nil if it has none.
func (s *State) packRating(sess *Session) *carriedRating {
	o := s.offeringVersion(sess.Offering, sess.Version).of(sess.Service)
	if o == nil || len(o.meters) == 0 {
		return nil
	}
	origin := sess.origin()
	if origin.Records == 0 {
		origin.Start = sess.Key.Start
	}
	origin.Records += sess.Cuts
	if sess.Uncut != 0 {
		origin.Records++
	}
	var w canon.Writer
	appendRated(&w, s.partsAfterCut(sess, o))
	return &carriedRating{Origin: origin, Offering: o.ID, Version: o.Version, State: sess.Rating, Parts: w.B}
}

// partsAfterCut copies the parts of a session, if it has any. The session gets another key in its next home, so it
// leaves each period's count as it would to another session: see alternate.
func (s *State) partsAfterCut(sess *Session, o *version) *rated {
	if sess.rated == nil {
		return nil
	}
	x := &rated{parts: slices.Clone(sess.rated.parts)}
	for i := range x.parts {
		p := &x.parts[i]
		p.before, p.drawn, p.uses, p.slices = p.tally, p.draws, nil, nil
		count := s.subscriptionOf(sess).countedOf(o, p.component)
		if !p.begun || count == nil || count.by != sess.Key || count.from != p.period {
			continue
		}
		if by := s.offeringVersion(count.offering, count.version); by != nil {
			_, p.left = by.plan.Leave(by.plan.Component(p.component), count.tally)
			p.terms = count.version
		}
	}
	return x
}

// unpackRating has a new session go on in its prices where its former region has left it.
func (s *State) unpackRating(sess *Session) {
	if s.routerMove(sess.Key.NAS) == nil {
		return
	}
	b, _ := s.baselineOf(sess.Subscription, sess.Key.NAS, sess.Key.ID)
	x := b.Rating
	if x == nil {
		return
	}
	b.Rating = nil
	s.saveBaseline(&b)
	o, r := s.offeringVersion(x.Offering, x.Version), canon.NewReader(x.Parts)
	parts := readRated(r, &s.words)
	if o == nil || r.Close() != nil {
		return
	}
	sess.Offering, sess.Version, sess.Rating, sess.CutBefore, sess.rated = o.ID, o.Version, x.State, x.State, parts
	sess.remark().Origin = x.Origin
	s.resolveZones(sess)
}
