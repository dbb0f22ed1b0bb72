package edge

import (
	"errors"
	"fmt"
	"math"

	"meridian/edge/fsm"
	"meridian/edge/store"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
	"meridian/internal/pure/why"
)

// Bounds of what is looked through for one answer.
const (
	besideCut  = 256    // entries before and after one of a cut: its others are among them
	entriesRun = 20_000 // entries of a page of a subscription's, or before a fee
)

// errNoEntry: a seq that the ledger does not have yet, or not any more.
var errNoEntry = errors.New("this node does not have the entry")

// asking is one look into the part of the ledger that this node has on disk.
type asking struct {
	n        *Node
	lang     why.Language
	epoch    uint64
	first    uint64 // that is on disk
	last     uint64
	versions map[*tariff.Offering]*replay.Version
}

// ask begins a look. The newest epoch is looked at, or the one that is given.
func (n *Node) ask(lang why.Language, epoch uint64) *asking {
	a := &asking{n: n, lang: lang, versions: map[*tariff.Offering]*replay.Version{}}
	if a.epoch, a.first, a.last = n.store.Kept(); epoch != 0 && epoch != a.epoch {
		a.epoch, a.first, a.last = epoch, 1, math.MaxInt64
	}
	return a
}

// entries reads those of an account whose seq is in [from, to].
func (a *asking) entries(from, to uint64, account string) (out []*journal.Entry, err error) {
	err = a.n.store.Between(a.epoch, from, to, func(raw verify.RawEntry) error {
		e, err := journal.DecodeEntry(raw.Raw)
		if err != nil {
			return fmt.Errorf("entry %d: %w", raw.Seq, err)
		}
		if account == "" || e.Account == account {
			out = append(out, &e)
		}
		return nil
	})
	if errors.Is(err, store.ErrTrimmed) {
		err = fmt.Errorf("%w: %w", errNoEntry, err)
	}
	return out, err
}

// entry reads one entry, and those around it that say why it is what it is.
func (a *asking) entry(seq uint64) (why.Answer, error) {
	if seq < a.first || seq > a.last {
		return why.Answer{}, errNoEntry
	}
	list, err := a.entries(seq, seq, "")
	if err == nil && len(list) == 0 {
		err = errNoEntry
	}
	if err != nil {
		return why.Answer{}, err
	}
	e, back := list[0], uint64(besideCut)
	if !ofUsage(e.Kind) {
		back = entriesRun
	}
	around := list
	if e.Account != "" {
		if around, err = a.entries(max(a.first, seq-min(seq, back)), seq+besideCut, e.Account); err != nil {
			return why.Answer{}, err
		}
	}
	return a.explain(e, around), nil
}

// ofUsage tells whether entries of a kind are of a cut.
func ofUsage(k journal.Kind) bool {
	switch k {
	case journal.KindUsage, journal.KindCharge, journal.KindOverrun, journal.KindRefund, journal.KindReversed:
		return true
	}
	return false
}

// explain says why an entry is what it is, from the account's entries around it and
// from what the replica knows.
func (a *asking) explain(e *journal.Entry, around []*journal.Entry) why.Answer {
	q := &why.Question{Entry: e}
	a.n.store.View(func(s *fsm.State) { q.Names = s.BalanceNames(e.Subscription) })
	switch {
	case ofUsage(e.Kind):
		a.usage(q, around)
	case e.Kind == journal.KindGiven || e.Kind == journal.KindExpired:
		if name := journal.ReadActed(e.Detail); name.Balance != tariff.MoneyBalance {
			q.Names[e.Bucket] = name.Balance
		}
		a.fee(q, around)
	default:
		a.fee(q, around)
	}
	return why.Explain(a.lang, q)
}

func (a *asking) usage(q *why.Question, around []*journal.Entry) {
	u := q.Entry.Usage
	for _, o := range around {
		if o.Session != q.Entry.Session || o.Cut != q.Entry.Cut {
			continue
		}
		if q.Beside = append(q.Beside, o); o.Kind == journal.KindUsage {
			u = o.Usage
		}
	}
	if u == nil {
		return
	}
	q.Unknown = fmt.Sprintf("this region has no version %d of %s", u.OfferingVersion, u.Offering)
	var o *tariff.Offering
	a.n.store.View(func(s *fsm.State) { o = s.OfferingVersion(u.Offering, u.OfferingVersion) })
	if o != nil {
		a.ready(q, o)
	}
	for i := 0; len(q.Versions) > 0 && i < len(u.Parts); i++ {
		if id, version, _, kept := journal.Seller(u.Parts[i].Component); kept {
			a.n.store.View(func(s *fsm.State) { o = s.OfferingVersion(id, version) })
			if o != nil {
				a.ready(q, o)
			}
		}
	}
}

func (a *asking) fee(q *why.Question, around []*journal.Entry) {
	for _, o := range around {
		if o.At == q.Entry.At {
			q.Beside = append(q.Beside, o)
		}
		if o.Seq < q.Entry.Seq {
			q.Before = append(q.Before, o)
		}
	}
	q.Unknown = "the subscription's offering is not known here"
	var list []*tariff.Offering
	a.n.store.View(func(s *fsm.State) { list = s.OfferingsOf(q.Entry.Subscription, q.Entry.At/1_000_000) })
	for _, o := range list {
		a.ready(q, o)
	}
}

// ready compiles a version, once for each look.
func (a *asking) ready(q *why.Question, o *tariff.Offering) {
	v := a.versions[o]
	if v == nil {
		var err error
		if v, err = replay.NewVersion(o); err != nil {
			q.Unknown = err.Error()
			return
		}
		a.versions[o] = v
	}
	q.Versions = append(q.Versions, v)
}
