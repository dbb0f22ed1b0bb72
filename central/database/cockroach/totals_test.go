package cockroach_test

import (
	"fmt"
	"testing"

	"meridian/central/database/cockroach"
	"meridian/central/database/storetest"
)

// In a currency with small units, a national operator's payments pass 2^63 micro-units within years.
//
//meridian:deep
//meridian:norace
func TestVerifyPassesWithTotalsBeyond64Bits(t *testing.T) {
	t.Parallel()
	w := storetest.NewWorld(t, opener(cockroach.DefaultConfig()))
	for i := range 10 {
		name := fmt.Sprint("u", i)
		w.Subscriber(name, "north")
		for n := range 210 {
			w.Deposit(name, fmt.Sprint(name, "/", n), 1<<52)
		}
	}
	w.CheckBooks()
}
