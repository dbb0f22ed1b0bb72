package storetest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/internal/pure/feed"
	"meridian/replication/seal"
)

// testReseal: what an older key has sealed is sealed anew page by page, the region hears of it, and
// the old key is not needed any more, but for what moves meanwhile.
func testReseal(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Subscriber("u2", "north")
	w.takeOver("many", accounts.ResealPage-1)
	w.Region("south")
	w.Subscriber("far", "south")
	_, err := w.Accounts.RegisterNAS(w.Ctx, accounts.NewNAS{ID: "bng", Region: "north", Address: "127.0.2.1", Vendor: "generic", Secret: "shared-secret"})
	w.must(err)
	sub := func(id string) (s accounts.Subscription) {
		w.must(w.Backend.View(w.Ctx, "read", func(ctx context.Context, tx store.Tx) error {
			found, err := w.Backend.Accounts(tx).Subscriptions(ctx, []string{id})
			s = found[0]
			return err
		}))
		return s
	}
	old := w.Rings["north"]
	newest := seal.Key{ID: 2, Bytes: [32]byte{2}}
	added, err := seal.NewRing([]seal.Key{newest})
	w.must(err)
	w.must(old.Learn(added))
	w.must(old.SealWith(2))
	moving := sub("s-u2")
	save := func(to string) {
		moving.MovingTo = to
		w.must(w.Backend.Do(w.Ctx, "move", func(ctx context.Context, tx store.Tx) error {
			return w.Backend.Accounts(tx).SaveHomes(ctx, []accounts.Subscription{moving})
		}))
	}
	reseal := func() accounts.Resealed {
		out, err := store.Run(w.Ctx, w.Backend, "reseal", func(ctx context.Context, tx store.Tx) (accounts.Resealed, error) {
			return w.Accounts.ResealTx(ctx, tx, "north")
		})
		w.must(err)
		return out
	}
	save("south")
	w.Drain()
	if err := w.Accounts.CheckKeys(w.Ctx, "north", "the file", []uint32{2}); !errors.Is(err, accounts.ErrKeyNeeded) || !strings.Contains(err.Error(), "lacks key [1]") {
		t.Errorf("the old key is taken out too early: %v", err)
	}
	for i, want := range []string{"{north 2 500 true []}", "{north 2 1 false [1 2]}", "{north 2 1 false [2]}", "{north 2 0 false [2]}"} {
		if i == 2 {
			save("")
		}
		if got := fmt.Sprint(reseal()); got != want {
			t.Errorf("page %d: %s, want %s", i, got, want)
		}
	}
	w.must(w.Accounts.CheckKeys(w.Ctx, "north", "the file", []uint32{2}))
	w.must(w.Accounts.CheckKeys(w.Ctx, "south", "the file", []uint32{1}))
	w.Drain()
	last := map[string]any{}
	for after, more := uint64(0), true; more; {
		rows, err := w.Sequencer.Rows(w.Ctx, "north", after, 1000)
		w.must(err)
		for _, r := range rows {
			after = r.Number
			last[r.ID], err = r.Decode()
			w.must(err)
		}
		more = len(rows) > 0
	}
	for _, id := range []string{"s-u1", "s-u2"} {
		s := last[id].(*feed.Subscription)
		password, err := added.Open(nil, s.Password, []byte(feed.PasswordAAD(id)))
		w.must(err)
		_, err = added.Open(nil, s.NTHash, []byte(feed.NTHashAAD(id)))
		if w.must(err); len(password) == 0 {
			t.Errorf("the password of %s is empty", id)
		}
	}
	if secret, err := added.Open(nil, last["bng"].(*feed.NAS).Secret, []byte("nas/bng")); err != nil || string(secret) != "shared-secret" {
		t.Errorf("the NAS's secret is %q, %v", secret, err)
	}
}
