package simulation

import (
	"cmp"
	"context"
	"time"

	"meridian/central/core/accounts"
	"meridian/central/office/platform/sandbox"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
	"meridian/internal/setting/simtraffic"
)

// runSamples has a region record the samples of its burstable lines for a day.
func (s *Service) runSamples(ctx context.Context, set *Simulation, people *population, region string, d day) (err error) {
	var result simtraffic.Result
	for _, a := range people.accounts {
		for i := range a.live {
			if sub, o := &a.live[i], people.offerings[a.live[i].Offering]; sub.Home == region && o.Burst() != nil {
				if result, err = s.ask(ctx, region, simtraffic.SamplesQuery, set.samples(sub, o, d, s.zone)); err != nil {
					return err
				}
			}
		}
	}
	if result.Seq == 0 {
		return nil
	}
	return sandbox.AwaitLedger(ctx, s.env, region, result.Epoch, result.Seq)
}

// samples invents a line's day. It is quiet at night, and its afternoon is near the committed rate or up to twice that.
func (s *Simulation) samples(sub *accounts.Subscription, o *tariff.Offering, d day, zone *time.Location) simtraffic.LineDay {
	const slot, peakHour = journal.SlotSeconds, 15
	midnight := func(d day) int64 { return time.Date(1970, time.January, 1+int(d), 0, 0, 0, 0, zone).Unix() }
	out := simtraffic.LineDay{Subscription: sub.ID, Day: uint64(d), From: max(midnight(d), time.UnixMicro(sub.CreatedAt).Unix()/slot*slot)}
	peak := cmp.Or(o.Burst().Free.Units, 10_000_000) / 100 * s.between(90, 160, "peak", sub.Login, 0) / 100 * s.between(
		60, 125, "peak of the day", sub.Login, d)
	for at := out.From; at < midnight(d+1); at += slot {
		hour := int64(time.Unix(at, 0).In(zone).Hour())
		bps := peak / 100 * max(100-12*max(hour-peakHour, peakHour-hour), 15) / 100 * s.between(70, 100, "sample", sub.Login, day(at))
		bps = min(bps, cmp.Or(o.Profile.DownBps, bps))
		out.Bytes = append(out.Bytes, [2]int64{bps / 8 * slot, bps / 8 * slot / 4})
	}
	return out
}
