package storetest

import (
	"fmt"
	"strings"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/internal/pure/feed"
)

// testNAS: what a NAS gives reaches its region with the whole row, as the next version.
func testNAS(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	_, err := w.Accounts.RegisterNAS(w.Ctx, accounts.NewNAS{ID: "bng", Region: "north", Address: "127.0.2.1", Vendor: "generic", Secret: "shared-secret", CoA: "127.0.2.1:3799", Calls: "voice"})
	w.must(err)
	after, err := w.Accounts.SetNASServices(w.Ctx, accounts.NASServices{NAS: "bng", Service: "internet", Calls: "telephony"})
	w.must(err)
	if after.Version != 2 || after.Region != "north" || after.CoA != "127.0.2.1:3799" {
		t.Errorf("after the change: %+v", after)
	}
	for field, in := range map[string]accounts.NASServices{
		"nas": {NAS: "nobody"}, "service": {NAS: "bng", Service: "a\x00"}, "calls": {NAS: "bng", Calls: strings.Repeat("x", 65)},
	} {
		_, err := w.Accounts.SetNASServices(w.Ctx, in)
		if list := fault.List(err); len(list) != 1 || list[0].Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
	_, err = w.Accounts.RegisterNAS(w.Ctx, accounts.NewNAS{ID: "plain", Region: "north", Address: "127.0.2.2", Vendor: "generic", Secret: "shared-secret"})
	w.must(err)
	for field, in := range map[string]accounts.NewNAS{"id": {ID: "plain", Address: "127.0.2.3"}, "address": {Address: "127.0.2.2"}} {
		in.Region, in.Vendor, in.Secret = "north", "generic", "shared-secret"
		_, err := w.Accounts.RegisterNAS(w.Ctx, in)
		if list := fault.List(err); len(list) != 1 || list[0].Code != fault.Exists || list[0].Field != field {
			t.Errorf("another NAS with the same %s: %v", field, err)
		}
	}
	given, err := store.Run(w.Ctx, w.Accounts.Runner, "given", w.Accounts.GivenTx)
	w.must(err)
	if got := fmt.Sprint(given); got != "[{north } {north internet} {north telephony}]" {
		t.Errorf("the NAS give %s", got)
	}
	for field, in := range map[string]accounts.NASChange{
		"nas": {NAS: "nobody", Address: "127.0.2.3"}, "address": {NAS: "bng", Address: "::ffff:127.0.2.2"}, "coa": {NAS: "bng", CoA: "127.0.2.3:0"}, "secret": {NAS: "bng", Secret: "short"},
	} {
		_, err := w.Accounts.ChangeNAS(w.Ctx, in)
		if list := fault.List(err); len(list) != 1 || list[0].Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
	if _, err := w.Accounts.ChangeNAS(w.Ctx, accounts.NASChange{NAS: "bng"}); len(fault.List(err)) != 1 {
		t.Errorf("nothing changes: %v", err)
	}
	changed, err := w.Accounts.ChangeNAS(w.Ctx, accounts.NASChange{NAS: "bng", Address: "127.0.2.4", Secret: "another-secret"})
	w.must(err)
	if changed.Address != "127.0.2.4" || changed.CoA != "127.0.2.4:3799" || changed.Calls != "telephony" || changed.Version != 3 {
		t.Errorf("after the second change: %+v", changed)
	}
	secret, err := w.Rings["north"].Open(nil, changed.Secret, []byte("nas/bng"))
	if w.must(err); string(secret) != "another-secret" {
		t.Errorf("the secret is %q", secret)
	}
	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 100)
	w.must(err)
	var said []string
	for _, r := range rows {
		entity, err := r.Decode()
		w.must(err)
		if n, ok := entity.(*feed.NAS); ok && n.ID == "bng" {
			said = append(said, n.Service+"/"+n.Calls)
			if n.Address != map[uint64]string{1: "127.0.2.1", 2: "127.0.2.1", 3: "127.0.2.4"}[r.Version] || n.Vendor != "generic" || len(n.Secret) == 0 {
				t.Errorf("row %d: %+v", r.Number, n)
			}
		}
	}
	if got := strings.Join(said, " "); got != "/voice internet/telephony internet/telephony" {
		t.Errorf("the region was told %q", got)
	}
}

// testRemovedNAS: a NAS that is taken out leaves its address and its id to others; its region hears
// of it once, and of a new one with its id as a newer version.
func testRemovedNAS(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	register := func(id, region, address string) error {
		_, err := w.Accounts.RegisterNAS(w.Ctx, accounts.NewNAS{ID: id, Region: region, Address: address, Vendor: "generic", Secret: "shared-secret", Service: "voice"})
		return err
	}
	w.must(register("old", "north", "127.0.2.1"))
	if _, err := w.Accounts.RemoveNAS(w.Ctx, "nobody"); len(fault.List(err)) != 1 || fault.List(err)[0].Field != "nas" {
		t.Errorf("a NAS that never was: %v", err)
	}
	for range 2 {
		n, err := w.Accounts.RemoveNAS(w.Ctx, "old")
		if w.must(err); !n.Removed || n.ID != "old" || n.Region != "north" || n.Version != 2 || len(n.Secret) != 0 {
			t.Errorf("removed: %+v", n)
		}
	}
	if _, err := w.Accounts.ChangeNAS(w.Ctx, accounts.NASChange{NAS: "old", Address: "127.0.2.2"}); len(fault.List(err)) != 1 {
		t.Errorf("a removed NAS changes: %v", err)
	}
	given, err := store.Run(w.Ctx, w.Accounts.Runner, "given", w.Accounts.GivenTx)
	if w.must(err); len(given) != 0 {
		t.Errorf("a removed NAS gives %v", given)
	}
	w.must(register("new", "north", "127.0.2.1"))
	w.must(register("old", "north", "127.0.2.3"))
	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 100)
	w.must(err)
	said := ""
	for _, r := range rows {
		entity, err := r.Decode()
		w.must(err)
		if n, ok := entity.(*feed.NAS); ok {
			said += fmt.Sprintf("%s@%d=%s ", n.ID, r.Version, n.Address)
		}
	}
	if said != "new@1=127.0.2.1 old@1=127.0.2.1 old@2= old@3=127.0.2.3 " {
		t.Errorf("the region was told %s", said)
	}
}
