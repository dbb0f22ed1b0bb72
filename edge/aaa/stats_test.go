package aaa

import "testing"

// Programs written against the first release depend on these sizes.
var (
	_ [20]uint64 = Stats{}.Rejects
	_ [10]uint64 = Stats{}.AuthDropped
	_            = map[Stats]bool{}
)

func TestEveryRejectIsCountedOnce(t *testing.T) {
	h := &Handler{registry: new(registry)}
	h.credentials = newCredentials(64, nil, &h.counters)
	var total uint64
	for why := range numReasons {
		h.counters.rejects[why].Store(uint64(why) + 1)
		total += uint64(why) + 1
	}
	s := h.Stats()
	names := map[string]bool{}
	for why, n := range s.RejectsByReason() {
		names[why.String()] = true
		if c := rejectCauses[why]; n != uint64(why)+1 || c.reason == "" || c.reason != why.String() || c.message == "" {
			t.Errorf("reason %d: count %d, login log %+v", why, n, c)
		}
	}
	if len(names) != int(numReasons) {
		t.Errorf("%d reasons have the names %v", numReasons, names)
	}
	var sum uint64
	for _, n := range s.Rejects {
		sum += n
	}
	if sum != total {
		t.Errorf("Rejects sum to %d, want %d", sum, total)
	}
}
