package feed

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"meridian/internal/pure/feed"
)

// Class says what passes a change on its way to a region with a slow line: all that is of a
// class before, but for changes of the same account.
type Class int16

// Classes of changes.
const (
	Urgent Class = iota // somebody waits for it, or there are few
	Spare               // money for who has enough, and what promotions give for it
	Bulk                // comes in masses, and nobody waits for it
)

// bulkRank is how much lower changes of the bulk are than others of their kind.
const bulkRank = 100

// As gives changes a class.
func As(class Class, changes []Change) []Change {
	for i := range changes {
		changes[i].Class = class
	}
	return changes
}

// Ref names an entity that a change needs to be there: itself in its versions of before, or
// another. Of an offering it is any version, and with no ID any offering.
type Ref struct {
	Kind feed.Kind
	ID   string
}

// Place is where changes of what is named wait among the bulk: by their rank, and their ids
// from one up to below another.
func (r Ref) Place() (rank int16, from, below string) {
	rank = Rank(&Change{Kind: r.Kind, ID: r.ID, Class: Bulk})
	switch {
	case r.Kind != feed.KindOffering:
		return rank, r.ID, r.ID + "\x01"
	case r.ID == "":
		return rank, "", "\U0010ffff"
	}
	return rank, r.ID + "@", r.ID + "A"
}

// need is what a change has to find.
type need struct {
	refs    []Ref  // what it is of comes first
	account string // that it is of, of an order ""
	joins   bool   // it does not pass other changes of the account: a region that is told that an account moves has all of it
}

// needsOf reads what a change has to find. A home and a service have a contract with any
// offering.
func needsOf(c *Change) (need, error) {
	var body struct {
		Account      string              `json:"account"`
		Offering     string              `json:"offering"`
		Bucket       string              `json:"bucket"`
		Subscription json.RawMessage     `json:"subscription"` // of an order its name
		With         []feed.Subscription `json:"with"`
	}
	switch c.Kind {
	case feed.KindLease, feed.KindHome, feed.KindService, feed.KindSubscription, feed.KindOrder:
	default:
		return need{}, nil
	}
	err := json.Unmarshal(c.Body, &body)
	n := need{refs: []Ref{{feed.KindSubscription, c.ID}}, account: body.Account, joins: true}
	switch c.Kind {
	case feed.KindLease:
		n.refs, n.joins = []Ref{{c.Kind, c.ID}}, false
	case feed.KindHome, feed.KindService:
		var first feed.Subscription
		if err == nil {
			err = json.Unmarshal(body.Subscription, &first)
		}
		for i := range body.With {
			n.refs = append(n.refs, Ref{feed.KindSubscription, body.With[i].ID})
		}
		n.refs, n.account = append(n.refs, Ref{feed.KindOffering, ""}), first.Account
	case feed.KindSubscription:
		if c.Version == 1 {
			n.refs = append(n.refs, Ref{feed.KindOffering, body.Offering})
		}
	case feed.KindOrder:
		if err == nil {
			err = json.Unmarshal(body.Subscription, &n.refs[0].ID)
		}
		if n.joins = false; body.Offering != "" {
			n.refs = append(n.refs, Ref{feed.KindOffering, body.Offering})
		}
		if body.Bucket != "" {
			n.refs = append(n.refs, Ref{feed.KindLease, body.Bucket})
		}
	}
	if err != nil {
		return n, fmt.Errorf("read the waiting %s %s: %w", c.Kind, c.ID, err)
	}
	return n, nil
}

// hold parts changes into those that may pass the bulk and those that go in their place
// among it, since something waits there that they need.
func hold(ctx context.Context, st Store, region string, changes []Change) (free, held []Change, err error) {
	needs := make([]need, len(changes))
	var refs []Ref
	behind, accounts := map[Ref]bool{}, map[string]bool{} // what is held, and of whom
	for i := range changes {
		if needs[i], err = needsOf(&changes[i]); err != nil {
			return nil, nil, err
		}
		for _, r := range needs[i].refs {
			if _, asked := behind[r]; !asked {
				behind[r], refs = false, append(refs, r)
			}
		}
	}
	if len(refs) == 0 {
		return changes, nil, nil
	}
	waits, err := st.Waits(ctx, region, refs)
	if err != nil {
		return nil, nil, err
	}
	for i, r := range refs {
		behind[r] = waits[i]
	}
	stays := make([]bool, len(changes))
	for more := true; more; { // what is held holds others
		more = false
		for i, n := range needs {
			if stays[i] || !(n.joins && accounts[n.account]) && !slices.ContainsFunc(n.refs, func(r Ref) bool { return behind[r] }) {
				continue
			}
			stays[i], more = true, true
			if n.account != "" {
				accounts[n.account] = true
			}
			for _, r := range n.refs {
				behind[r] = behind[r] || r.Kind == n.refs[0].Kind // what it is of, not what else it needs
			}
		}
	}
	for i := range changes {
		if stays[i] {
			held = append(held, changes[i])
		} else {
			free = append(free, changes[i])
		}
	}
	return free, held, nil
}

// inOrder compares changes by where they are numbered if none passes the others.
func inOrder(a, b Change) int {
	return cmp.Or(cmp.Compare(rank(&a), rank(&b)), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Version, b.Version), cmp.Compare(a.ID, b.ID))
}

// read reads what is to be numbered next: all that is urgent, and of the rest, in the order of
// the classes, as much as there is room for ahead of the region.
func (s *Sequencer) read(ctx context.Context, st Store, region string) (w waiting, err error) {
	w.region = region
	if w.last, err = st.Last(ctx, region); err != nil {
		return w, err
	}
	most := readAhead * s.cfg.Batch
	urgent, more, err := st.Pending(ctx, region, Urgent, most)
	if err != nil {
		return w, err
	}
	room, fit := s.room(region)
	var spare []Change
	moreSpare := more
	if !more { // else it could pass an older change of its account
		if spare, moreSpare, err = st.Pending(ctx, region, Spare, min(1+room/leastSize, most)); err != nil {
			return w, err
		}
	}
	bulk, moreBulk, err := st.Pending(ctx, region, Bulk, min(fit, most))
	if err != nil {
		return w, err
	}
	w.first = len(urgent)
	rest, last := spare, []Change(nil)
	if len(bulk) > 0 {
		free, held, err := hold(ctx, st, region, slices.Concat(urgent, spare))
		if err != nil {
			return w, err
		}
		last = slices.Concat(held, bulk)
		slices.SortFunc(last, inOrder)
		if more { // what was not read may come before
			last = upTo(last, urgent[len(urgent)-1])
		}
		if moreBulk {
			last = upTo(last, bulk[len(bulk)-1])
		}
		for w.first = 0; w.first < len(free) && free[w.first].Class == Urgent; {
			w.first++
		}
		urgent, rest = free[:w.first], free[w.first:]
	}
	turn := s.turn(region, last)
	rest = slices.Concat(last[:turn], rest, last[turn:])
	n := 0
	for ; n < len(rest) && room > 0; n++ {
		room -= len(rest[n].Body)
	}
	s.behind(region, bulk, moreSpare || moreBulk || n < len(rest))
	w.changes = slices.Concat(urgent, rest[:n])
	return w, nil
}

// upTo cuts sorted changes behind one.
func upTo(changes []Change, last Change) []Change {
	n, found := slices.BinarySearchFunc(changes, last, inOrder)
	if found {
		n++
	}
	return changes[:n]
}
