package fsm

import (
	"slices"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/tariff"
)

// What was held for a session does not pay for its quota any more, as other prices hold now or another
// component costs too. It is cut off by the first report that money does not pay, and not when half of that
// quota is used: overrun has its bound whatever the quota is.
func TestDearerUsageIsCutOffWhenMoneyEnds(t *testing.T) {
	cheap := func() *tariff.Offering {
		o := perGigabyte()
		o.Usage, o.Reservation.Quota = tariff.PerUnit(tariff.Bytes, eur/100, 1e9), 10e9
		return o
	}
	then := func(o *tariff.Offering) []*tariff.Offering {
		o.ID, o.Version, o.ValidFrom = "volume", 2, t0+120
		return []*tariff.Offering{cheap(), o}
	}
	daytime := cheap()
	daytime.Windows = []tariff.Window{{Name: "day", From: (t0 + 120) % 86400, To: (t0 + 7200) % 86400}}
	daytime.Usage[0].Rates = append(daytime.Usage[0].Rates, tariff.Rate{Window: "day", Price: tariff.Price{Amount: 5 * eur, Per: 1e9}})
	timed, bundled := cheap(), cheap()
	timed.Usage = append(timed.Usage, tariff.Usage{Name: "time", Unit: tariff.Seconds, Rates: []tariff.Rate{{Price: tariff.Price{Amount: eur / 3, Per: 60}}}})
	bundled.Usage, bundled.Allowances = timed.Usage, []tariff.Allowance{{Name: "bundle", Unit: tariff.Bytes, Amount: 100e9}}
	for name, offerings := range map[string][]*tariff.Offering{
		"a higher price": then(perGigabyte()), "another unit": then(perMinute()), "a window": {daytime},
		"time beside volume": {timed}, "time beside a bundle of volume": {bundled},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRegion(t, eur, offerings...)
			r.want("login", r.login("s").Code, command.OK)
			r.acct(command.Start, "s", t0, 0, 0)
			cutOff := func() bool {
				return slices.ContainsFunc(r.s.Effects(99), func(e Effect) bool { return e.Kind == EffectDisconnect })
			}
			for minutes := int64(1); minutes < 30 && r.s.OverrunSum == 0 && !cutOff(); minutes++ {
				r.tick(60)
				r.acct(command.Interim, "s", t0, minutes*60, uint64(minutes)*50e6)
			}
			r.want("the centre was asked", len(r.wanted()), 1)
			r.want("cut off", cutOff(), true)
			r.want("money for less than a second is left", r.available() < eur/60, true)
			r.acct(command.Stop, "s", t0, r.now-t0, 0)
			r.want("the next login", r.login("next").Reason, command.ReasonNoBalance)
			r.grant(2*eur, 0, 0)
			r.want("after a payment", r.login("next").Code, command.OK)
		})
	}
}
