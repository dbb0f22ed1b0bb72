package feed

import (
	"bytes"
	"fmt"
	"reflect"
	"testing"

	"meridian/internal/pure/journal"
)

// subscribers are the rows of n of them, and their entities. Every kinds-th has the same
// offering and currency.
func subscribers(t testing.TB, first, n, kinds int) (rows []Row, entities []any) {
	t.Helper()
	add := func(kind Kind, id string, entity any) {
		body, err := Encode(entity)
		if err != nil {
			t.Fatal(err)
		}
		rows, entities = append(rows, Row{Kind: kind, ID: id, Body: body}), append(entities, entity)
	}
	for i := first; i < first+n; i++ {
		id, account := fmt.Sprintf("subscription-%09d", i), fmt.Sprintf("account-%09d", i)
		sub := &Subscription{ID: id, Account: account, Login: fmt.Sprint("user", i), Offering: fmt.Sprint("home-", i%kinds), Password: bytes.Repeat([]byte{byte(i)}, 40+i%7)}
		if i%kinds == 0 {
			sub.NTHash, sub.Terminated = bytes.Repeat([]byte{^byte(i)}, 60), true
		}
		add(KindSubscription, id, sub)
		add(KindLease, account+"/cash", &Lease{Bucket: account + "/cash", Account: account, Unit: journal.Unit(fmt.Sprint("EU", i%kinds)), Epoch: 1, Granted: int64(i % kinds)})
	}
	return rows, entities
}

// All that was read since a Reset stays good while the reader's memory grows, and has nothing of
// what was read before.
func TestReaderKeepsEntitiesUntilReset(t *testing.T) {
	var d Reader
	for first, n := range []int{100, 7, 300} {
		d.Reset()
		rows, want := subscribers(t, first, n, 3)
		for i := range rows {
			d.ReadAhead(&rows[i])
		}
		for i := range rows {
			got := rows[i].Ahead()
			if !reflect.DeepEqual(got, want[i]) {
				t.Fatalf("row %d of %d: %+v, want %+v", i, len(rows), got, want[i])
			}
			if sub, ok := got.(*Subscription); ok {
				sub.Password = append(sub.Password, 0xee) // reaches no other's
				sub.NTHash = append(sub.NTHash, 0xee)
			}
		}
	}
}

func readAll(t testing.TB, d *Reader, rows []Row) {
	d.Reset()
	for i := range rows {
		if _, err := d.Decode(&rows[i]); err != nil {
			t.Fatal(err)
		}
	}
}

func TestReaderLeavesOnlyAccountsAndLogins(t *testing.T) {
	var d Reader
	rows, _ := subscribers(t, 0, 100, 1)
	if got := testing.AllocsPerRun(5, func() { readAll(t, &d, rows) }); got > 300 {
		t.Errorf("%.0f allocations for 100 subscribers, want the account of each row and a login", got)
	}
}

// BenchmarkReader reads what a log entry of a new region has.
func BenchmarkReader(b *testing.B) {
	var d Reader
	rows, _ := subscribers(b, 0, 1000, 1)
	b.ReportAllocs()
	for b.Loop() {
		readAll(b, &d, rows)
	}
}
