package feed

import (
	"bytes"
	"context"

	"meridian/central/base/store"
	"meridian/internal/pure/feed"
)

const (
	// newestPage is the most rows that are looked at together.
	newestPage = 4000
	// newestRows bounds the rows of which nothing is left that one call goes through.
	newestRows = 100 * newestPage
)

// Newest is Rows without what newer rows have overtaken: a new region, or one that was
// away for long, gets each entity once, of what has numbers. What is left out is counted in Skipped of the
// row that follows, so that numbers stay dense. An order keeps what lies before it: a
// row is left out only for one that comes before the next order. Rows that are numbered
// already never change, so who asks again from a number that it has gets what follows,
// at any server.
func (s *Sequencer) Newest(ctx context.Context, region string, after uint64, limit int) ([]feed.Row, error) {
	done := after // last number that is given out or counted as skipped
	// Who asks for few rows may lack many: pages get longer until something is left.
	for at, size := after, limit; ; size = max(limit, min(2*size, newestPage)) {
		page, upto, err := s.newestOf(ctx, region, at, size)
		if err != nil || len(page) == 0 {
			s.taken(region, after, nil)
			return nil, err
		}
		last := page[len(page)-1].Number
		kept := page[:0]
		for _, r := range page {
			if r.Skipped == 0 {
				r.Skipped = r.Number - done - 1
				done = r.Number
				kept = append(kept, r)
			}
		}
		if kept = kept[:min(len(kept), limit)]; len(kept) > 0 {
			s.taken(region, after, kept)
			return kept, nil
		}
		if at = last; at >= upto || at > after+newestRows {
			return s.Rows(ctx, region, after, limit) // all the same
		}
	}
}

// newestOf reads rows after a number, up to the next order. Skipped is not zero for
// those that a row up to upto has overtaken.
func (s *Sequencer) newestOf(ctx context.Context, region string, after uint64, limit int) (page []feed.Row, upto uint64, err error) {
	page, err = store.Read(ctx, s.runner, "feed.newest", func(ctx context.Context, tx store.Tx) (page []feed.Row, err error) {
		st := s.stores(tx)
		if upto, err = st.NextOrder(ctx, region, after); err == nil && upto == 0 {
			upto, err = st.Last(ctx, region)
		}
		if err != nil {
			return nil, err
		}
		if page, err = st.Rows(ctx, region, after, limit); err != nil {
			return nil, err
		}
		for i := range page {
			if page[i].Skipped = 0; page[i].Number > upto { // Newest counts pruned rows with the others
				page = page[:i]
				break
			}
		}
		old, err := st.Overtaken(ctx, region, upto, page)
		for i := range old {
			if old[i] && idle(&page[i]) {
				page[i].Skipped = 1
			}
		}
		return page, err
	})
	return page, upto, err
}

// Supersedable reports whether a row may be left out once a newer row of its entity follows.
func Supersedable(r *feed.Row) bool { return idle(r) }

// idle tells whether a newer row of an entity makes an older one idle. The other
// kinds are few, and rows in between may need the version that they were made with. A
// subscription that left and came back is gone in between: its home is not taken else.
func idle(r *feed.Row) bool {
	return r.Kind == feed.KindLease || r.Kind == feed.KindSubscription && !bytes.Contains(r.Body, []byte(`"gone":true`))
}
