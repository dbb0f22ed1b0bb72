package uplink

import (
	"errors"
	"strings"
	"testing"

	"meridian/replication/link"
)

// trimmed is a Log that has deleted its entries before first.
type trimmed struct {
	*memory
	first uint64
}

func (l trimmed) Kept() (epoch, first, last uint64) { return 1, l.first, l.state.Seq }

// acknowledged returns a region whose only entry the centre has acknowledged.
func acknowledged(t *testing.T) (*memory, *Uplink) {
	t.Helper()
	m := newMemory(t)
	u := newUplink(m)
	err := u.Welcome(t.Context(), link.Welcome{Epoch: 1})
	if err = errors.Join(err, u.Acked(t.Context(), link.Ack{Epoch: 1, Seq: 1, Hash: m.state.Head[:]})); err != nil {
		t.Fatal(err)
	}
	return m, u
}

func TestRestoredCentreGetsRetainedEntriesAgain(t *testing.T) {
	m, u := acknowledged(t)
	if err := u.Welcome(t.Context(), link.Welcome{Epoch: 1}); err != nil {
		t.Fatal(err)
	}
	b, err := u.Entries(t.Context(), 0, 10, 1<<20)
	if err != nil || b.FirstSeq != 1 || hashOf(b.HeadHash) != m.state.Head {
		t.Fatalf("resent %+v: %v", b, err)
	}
}

func TestGapBeyondRetentionIsReportedWithItsSize(t *testing.T) {
	m, u := acknowledged(t)
	u.log = trimmed{m, 2}
	err := u.Welcome(t.Context(), link.Welcome{Epoch: 1})
	if !errors.Is(err, link.ErrDiverged) || !strings.Contains(err.Error(), "lacks 1 acknowledged entries (1 to 1)") {
		t.Fatal(err)
	}
	if err := u.Fence(t.Context()); err != nil || m.state.Fenced {
		t.Fatalf("the region must keep serving: fenced %t, %v", m.state.Fenced, err)
	}
}
