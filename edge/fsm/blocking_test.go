package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/tariff"
)

// Octets that cost nothing, of which there are 250 MB a month: a session is told 100 MB
// ahead, then what is left, then it ends; nobody logs in before the next month.
func TestFreeUseEndsWithItsAllowance(t *testing.T) {
	const mb = 1_000_000
	o := perGigabyte()
	o.Usage[0].Rates[0].Price.Amount = 0
	o.Allowances = []tariff.Allowance{{Name: "data", Unit: tariff.Bytes, Amount: 250 * mb, Priority: -1, Every: &tariff.Period{Unit: tariff.Month, Count: 1}, Anchor: tariff.Calendar, Blocking: true}}
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 10*eur, o)
	r.want("told ahead", r.login("s").LimitUnits, 100*mb)
	r.acct(command.Start, "s", t0, 0, 0)
	sess := r.s.subscriptions.get("sub").open()[0]
	for i, limit := range []int64{200 * mb, 250 * mb, 250 * mb} {
		r.acct(command.Interim, "s", t0, int64(i+1)*60, uint64(min(i*100+100, 250))*mb)
		r.want("told", sess.Limit, limit)
		r.want("Disconnects", r.disconnects(), i/2)
	}
	r.acct(command.Stop, "s", t0, 200, 260*mb) // the last of it costs nothing either
	r.want("a login", r.login("s2").Reason, command.ReasonNoBalance)
	r.reloaded()
	r.want("money", r.available(), 10*eur)
	r.reach(february + 10)
	r.want("in February", r.login("s3").LimitUnits, 100*mb)
}
