package bench

import (
	"context"
	"fmt"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/edge/store"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// regionTiered is regionSpeed's throughput for an offering that the short path for linear prices cannot charge.
func regionTiered(ctx context.Context, cfg Config, dir string) ([]Result, error) {
	var perS []float64
	dim := loadDimensions{Subscribers: throughputSubscribers, Sessions: throughputSubscribers, Tiered: true}
	err := underLoadOf(ctx, cfg, dir, dim, func(_ *memberRegion, lead *memberProcess) error {
		closed, err := lead.ask(request{Do: "closed", InFlight: throughputFlight, Seconds: float64(cfg.RunSeconds)})
		perS = append(perS, closed.PerS)
		return err
	})
	if err != nil {
		return nil, err
	}
	note := fmt.Sprintf("three tiers and two monthly allowances; closed loop, %d in flight; ", throughputFlight) + speedNote()
	return []Result{newResult("region/tiered_commands_per_s", "1/s", note, perS)}, nil
}

// addTiers gives an offering graduated prices by the month, and two allowances. The first runs out during the warm-up.
// The second pays during the measurement.
func addTiers(o *tariff.Offering) {
	const gigabyte = 1_000_000_000
	month := &tariff.Period{Count: 1, Unit: tariff.Month}
	price := func(units money.Amount) tariff.Price { return tariff.Price{Amount: units * money.Micro, Per: gigabyte} }
	o.Zone, o.TZData = "Europe/Berlin", zones.Latest
	o.Usage = []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Counted: tariff.ByPeriod, Rates: []tariff.Rate{{Mode: tariff.Graduated,
		Tiers: []tariff.Tier{{UpTo: 10 * gigabyte, Price: price(3)}, {UpTo: 50 * gigabyte, Price: price(2)}, {Price: price(1)}}}}}}
	o.Allowances = []tariff.Allowance{
		{Name: "bonus data", Unit: tariff.Bytes, Amount: 100_000, Priority: -2, Every: month, Anchor: tariff.Calendar},
		{Name: "included data", Unit: tariff.Bytes, Amount: 20 * gigabyte, Priority: -1, Every: month, Anchor: tariff.Calendar},
	}
}

// giveAllowances ticks until every subscription is activated.
func (c *commands) giveAllowances(ctx context.Context, s *store.Store) error {
	for range int64(c.dim.Subscribers)/command.DefaultPolicy().DuePerTick + 2 {
		if err := commit(ctx, s, &command.Tick{Meta: c.meta(), Clocks: []int64{benchStart * 1_000_000}}); err != nil {
			return err
		}
	}
	var buckets []fsm.AccountView
	s.View(func(state *fsm.State) { buckets = state.Account(accountID(c.dim.Subscribers)) })
	if len(buckets) != 4 {
		return fmt.Errorf("the last subscriber has %d buckets, not two of money and two allowances", len(buckets))
	}
	return nil
}
