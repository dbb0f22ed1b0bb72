package sim

import (
	"testing"
	"time"

	"meridian/central/core/rerating"
	"meridian/edge/command"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Wild counters arrive while everything breaks: each session is still charged for what it used.
func TestGarbledSeeds(t *testing.T) {
	if total, enough := many(t, Garbled, 15, "TestGarbledSeed"); enough && total.Quarantine == 0 {
		t.Errorf("no counter was refused: %+v", total)
	}
}

// TestGarbledSeed runs one seed.
func TestGarbledSeed(t *testing.T) {
	if _, err := Run(Garbled(max(*seed, 1))); err != nil {
		t.Fatal(err)
	}
}

// Four reports a minute apart have these gigabytes, and the last is the Stop. One costs 1.00, and then 0.50.
func TestRerateLeavesWildCountersOut(t *testing.T) {
	for _, c := range []struct {
		name      string
		gigabytes [4]uint64
		used      money.Amount
	}{
		{"one wild report", [...]uint64{1, 900_000, 3, 4}, 4},
		{"a counter that jumps for good", [...]uint64{1, 900_000, 900_001, 900_002}, 3},
		{"a wild Stop", [...]uint64{1, 2, 3, 900_000}, 3},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newBuyer(t, with(perDay(money.Micro), bySession), 0)
			start := b.unix()
			report := func(status command.Status, gigabytes uint64) {
				b.does(&command.Accounting{
					NAS: b.regions[0].nas, SessionID: "s", Login: "d", Status: status, Event: b.unix(),
					Seconds: b.unix() - start, Out: gigabytes * perGB, Giga: true,
					Details: command.Details{Present: true, Dated: true},
				})
				b.runUntil(b.now + 55*time.Second)
			}
			report(command.Start, 0)
			for _, gigabytes := range c.gigabytes[:3] {
				report(command.Interim, gigabytes)
			}
			report(command.Stop, c.gigabytes[3])
			b.paid(c.used * money.Micro)

			right := with(perDay(money.Micro/2), bySession)
			right.ValidFrom = b.unix() + 900
			b.must(b.office.services.Catalog.Publish(t.Context(), []tariff.Offering{right}))
			b.runUntil(b.now + 20*time.Minute)
			if got := b.rerate(t, rerating.Request{Version: 1, Corrected: 2, Late: true}); len(got.Skipped) > 0 {
				t.Errorf("skipped: %v", got.Skipped)
			}
			b.paid(c.used * money.Micro / 2)
		})
	}
}
