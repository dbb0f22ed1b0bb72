package central_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/core/accounts"
	"meridian/central/database/testdb"
	"meridian/replication/identity"
	"meridian/replication/seal"
)

// A key that passwords are sealed with cannot be taken out before they were sealed anew: the centre
// does not start, and names it.
func TestKeyIsTakenOutAfterItsTime(t *testing.T) {
	ca, err := identity.NewCA("test", time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	cfg := config(t, testdb.Used(t), ca)
	file := cfg.RegionKeys["north"]
	s := start(t, cfg)
	post(t, s, "/v1/regions", `{"name":"north"}`)
	post(t, s, "/v1/nas", `{"id":"n1","region":"north","address":"127.0.2.1","vendor":"generic","secret":"nas-secret-word"}`)
	s.Close()
	if _, err := seal.Rotate(file); err != nil {
		t.Fatal(err)
	}
	both, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := seal.Drop(file, []uint32{1}); err != nil {
		t.Fatal(err)
	}
	early, err := central.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := early.Start(t.Context()); !errors.Is(err, accounts.ErrKeyNeeded) || !strings.Contains(err.Error(), file+" lacks key [1]") {
		t.Fatalf("started without the key: %v", err)
	}
	if err := os.WriteFile(file, both, 0o600); err != nil {
		t.Fatal(err)
	}
	s = start(t, cfg)
	if a := post(t, s, "/v1/regions/reseal", `{"region":"north"}`); a["sealed"] != 1. || a["more"] != false || fmt.Sprint(a["keys_needed"]) != "[2]" {
		t.Errorf("sealed anew: %v", a)
	}
	s.Close()
	if err := seal.Drop(file, []uint32{1}); err != nil {
		t.Fatal(err)
	}
	start(t, cfg)
}
