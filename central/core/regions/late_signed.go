package regions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/journal"
)

// LateHead is a head that a node signed beyond the end of an epoch, with what the late
// entries have there.
type LateHead struct {
	SignedHead
	Here  bool // a late entry is at its place
	Found journal.Hash
}

// Contradicts tells whether the late entries are not those of which it was signed.
func (h *LateHead) Contradicts() bool { return h.Here && h.Hash != h.Found }

func (h *LateHead) String() string {
	return fmt.Sprintf("%s signed hash %.12x…, but the late entries have %.12x…", h.Place(), h.Hash, h.Found)
}

// MaxLateHeads bounds what is kept of what was signed beyond the end of an epoch; what
// comes beyond is dropped, and counted.
const MaxLateHeads = 2 * MaxPendingHeads

// LateHeads tells which nodes' signed heads vouch for late entries, and which contradict
// them.
type LateHeads struct {
	Nodes        []Signed   // of each node that vouches, the furthest head that matches
	UpTo         uint64     // the furthest of all: no entry up to it was changed, 0 = nobody vouches
	Contradicted []LateHead // by seq
	Missing      uint64     // the furthest entry that was signed and is not here, 0 = none
}

// vouch sums up what was signed of late entries; heads are in order of seq.
func vouch(heads []LateHead) (out LateHeads) {
	nodes := map[string]Signed{}
	for i := range heads {
		switch h := &heads[i]; {
		case !h.Here:
			out.Missing = h.Seq
		case h.Contradicts():
			out.Contradicted = append(out.Contradicted, *h)
		default:
			out.UpTo = h.Seq
			nodes[h.Node] = Signed{Region: h.Region, Node: h.Node, Seq: h.Seq, At: h.At}
		}
	}
	out.Nodes = slices.SortedFunc(maps.Values(nodes), func(a, b Signed) int { return cmp.Compare(a.Node, b.Node) })
	return out
}

// against are the heads that contradict entries up to one. What a head contradicts was
// changed at or before its place, and after the newest place before it that is vouched for.
func against(heads []LateHead, through uint64) (out []LateHead) {
	vouched := uint64(0)
	for _, h := range heads {
		switch {
		case !h.Here:
		case !h.Contradicts():
			vouched = h.Seq
		case vouched < through:
			out = append(out, h)
		}
	}
	return out
}

// lateHeads reads what was signed beyond the end of an epoch, by seq; of one place what
// contradicts comes first.
func (s *Service) lateHeads(ctx context.Context, tx store.Tx, c Closing) ([]LateHead, error) {
	heads, err := s.Stores(tx).LateHeads(ctx, c.Region, c.Epoch, c.Seq, MaxLateHeads)
	if err != nil {
		return nil, fmt.Errorf("read what was signed of epoch %d of region %s: %w", c.Epoch, c.Region, err)
	}
	rank := func(h LateHead) int {
		if h.Contradicts() {
			return 0
		}
		return 1
	}
	slices.SortFunc(heads, func(a, b LateHead) int {
		return cmp.Or(cmp.Compare(a.Seq, b.Seq), cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Index, b.Index))
	})
	return heads, nil
}

// agreed refuses late entries that signed heads contradict, unless who proposes to settle
// them says how many do.
func (s *Service) agreed(ctx context.Context, tx store.Tx, c Closing, through uint64, contradicted int) error {
	heads, err := s.lateHeads(ctx, tx, c)
	if err != nil {
		return err
	}
	wrong := against(heads, through)
	if len(wrong) == contradicted {
		return nil
	}
	why, remedy := "no signed checkpoint contradicts these entries", "check the report again (meridian ctl region late show)"
	if len(wrong) > 0 {
		why = fmt.Sprintf("%d signed checkpoints contradict these entries: %s: this entry or an earlier one was changed", len(wrong), &wrong[0])
		remedy = fmt.Sprintf("try another disk, or settle only up to entry %d, which signed checkpoints confirm; if you have verified that the entries are right, set contradicted to %d", vouch(heads).UpTo, len(wrong))
	}
	return fault.New(fault.Conflict, "contradicted", strconv.Itoa(contradicted), why, remedy)
}

// keepEnded keeps what was signed of ended epochs beyond their ends. Nobody is held for
// it: it is compared with late entries, when there are any.
func (s *Service) keepEnded(ctx context.Context, tx store.Tx, region string, heads []SignedHead) (dropped int, err error) {
	epochs := map[uint64][]SignedHead{}
	for _, h := range heads {
		epochs[h.Epoch] = append(epochs[h.Epoch], h)
	}
	for _, epoch := range slices.Sorted(maps.Keys(epochs)) {
		c, err := s.Stores(tx).Closing(ctx, region, epoch)
		if errors.Is(err, store.ErrNotFound) {
			dropped += len(epochs[epoch])
			continue
		}
		if err != nil {
			return 0, fmt.Errorf("read the end of epoch %d of region %s: %w", epoch, region, err)
		}
		known, err := s.lateHeads(ctx, tx, c)
		if err != nil {
			return 0, err
		}
		type place struct {
			node  string
			index uint64
			hash  journal.Hash
		}
		there := map[place]bool{}
		for _, h := range known {
			there[place{h.Node, h.Index, h.Hash}] = true
		}
		var fresh []SignedHead
		for _, h := range epochs[epoch] {
			switch k := (place{h.Node, h.Index, h.Hash}); {
			case h.Seq <= c.Seq || there[k]:
			case len(there) >= MaxLateHeads:
				dropped++
			default:
				there[k] = true
				fresh = append(fresh, h)
			}
		}
		if len(fresh) == 0 {
			continue
		}
		if err := s.Stores(tx).PutLateHeads(ctx, fresh); err != nil {
			return 0, fmt.Errorf("keep %d heads of epoch %d: %w", len(fresh), epoch, err)
		}
	}
	return dropped, nil
}
