package cockroach_test

import (
	"math/big"
	"testing"

	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
	"meridian/internal/pure/verify"
)

// TestSumsWiderThan64BitsAreReadExactly: the parts in which they come add up to the last unit.
func TestSumsWiderThan64BitsAreReadExactly(t *testing.T) {
	url := testdb.Used(t)
	db := open(t, url, cockroach.DefaultConfig())
	if err := db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	want := map[int32]string{1: "1999999999999999999999", 2: "-1999999999999999999999", 3: "0", 4: "-7", 5: "999999999999999999"}
	for day, amount := range want {
		execSQL(t, url, `INSERT INTO revenue (region, offering, version, component, unit, day, amount) VALUES ('north', 'o', 1, 'c', 'EUR', $1, `+amount+`)`, day)
	}
	r, err := db.Reader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close(t.Context())
	got := map[int32]*big.Int{}
	if err := r.Revenue(t.Context(), func(x verify.Revenue) error {
		if got[x.Day] == nil {
			got[x.Day] = new(big.Int)
		}
		got[x.Day].Add(got[x.Day], big.NewInt(x.Amount))
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	for day, amount := range want {
		if got[day].String() != amount {
			t.Errorf("day %d sums to %s, want %s", day, got[day], amount)
		}
	}
}
