package fsm

import (
	"fmt"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// acting is a line of 1 GB a month, then 5.00 a GB. Half of it used brings 1.00 of money; all
// of it makes the line slow until the next month, and takes 0.30; when 2.00 of money are left
// half a GB of grace is given, once.
func acting() *tariff.Offering {
	o := perGigabyte()
	o.ID = "acting"
	o.Allowances = []tariff.Allowance{
		{Name: "bundle", Unit: tariff.Bytes, Amount: 1_000_000_000, Every: &tariff.Period{Unit: tariff.Month, Count: 1}, Anchor: tariff.Calendar, Priority: -1},
		{Name: "grace", Unit: tariff.Bytes, Amount: 1, Priority: -1},
	}
	o.Profiles = []tariff.NamedProfile{{Name: "slow", Profile: tariff.Profile{UpBps: 1_000_000, DownBps: 1_000_000}}}
	o.Thresholds = []tariff.Threshold{
		{Name: "half", On: "bundle", Metric: tariff.UsedPercent, Value: int64(tariff.Hundred / 2), Actions: []tariff.Action{{Do: tariff.Credit, Balance: "money", Amount: 1_000_000}}},
		{Name: "all", On: "bundle", Metric: tariff.Left, Recurring: true, Actions: []tariff.Action{{Do: tariff.UseProfile, Profile: "slow"}, {Do: tariff.Debit, Balance: "money", Amount: 300_000}}},
		{Name: "low", On: "money", Metric: tariff.Left, Value: 2_000_000, Actions: []tariff.Action{{Do: tariff.Credit, Balance: "grace", Amount: 500_000_000}}},
	}
	return o
}

// acts lists what thresholds did.
func (r *region) acts() string {
	var out []string
	for _, e := range r.entries {
		if a := journal.ReadActed(e.Detail); a.Threshold != "" && (e.Kind == journal.KindGiven || e.Kind == journal.KindExpired) {
			out = append(out, fmt.Sprintf("%s %s %d by %s", e.Kind, a.Balance, e.Amount, a.Threshold))
		}
	}
	r.entries = nil
	return strings.Join(out, ", ")
}

// By hand, of 3.00: see acting. After 0.6 GB there are 4.00. After 1.2 GB the bundle and 1
// octet of grace are gone, 0.2 GB cost 1.00, and 0.30 are taken: 2.70 are left. 0.2 GB more
// cost 1.00: 1.70. Then half a GB is paid by grace; 0.1 GB more cost 0.50. (The octet is worth a
// micro-unit.)
func TestThresholdsAct(t *testing.T) {
	if err := acting().Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 3*eur, acting())
	r.entries = nil
	left := func() money.Amount { b := r.s.buckets.get("a/cash"); return money.Amount(b.Available() + b.H) }
	r.octets(command.Start, "s", t0, 0, 0)
	for i, c := range []struct {
		mb      uint64
		acts    string
		left    money.Amount
		profile string
	}{
		{600, "given money 1000000 by half", 4_000_000, ""},
		{700, "", 4_000_000, ""},
		{1200, "expired money 300000 by all", 2_700_001, "slow"},
		{1400, "given grace 500000000 by low", 1_700_001, "slow"},
		{1900, "", 1_700_001, "slow"},
		{2000, "", 1_200_001, "slow"},
	} {
		r.tick(600)
		r.octets(command.Interim, "s", t0, int64(i+1)*600, c.mb*1_000_000)
		r.reloaded()
		name, _ := r.s.profile(r.s.subscriptions.get("sub"), r.s.offeringAt("acting", r.now))
		r.want(fmt.Sprintf("after %d MB", c.mb), fmt.Sprint(r.acts(), "; ", left(), "; ", name), fmt.Sprint(c.acts, "; ", c.left, "; ", c.profile))
	}
	var told []string
	for _, e := range r.s.Effects(100) {
		if e.Kind == EffectProfile {
			told = append(told, fmt.Sprint(e.Profile, " ", e.UpBps))
		}
	}
	r.want("the NAS is told once", told, "[slow 1000000]")
	r.octets(command.Stop, "s", t0, 4000, 2_000_000_000)
	r.reach(february + 10)
	name, _ := r.s.profile(r.s.subscriptions.get("sub"), r.s.offeringAt("acting", r.now))
	r.want("fast again in February", name, "")
	r.octets(command.Start, "f", r.now, 0, 0)
	r.octets(command.Interim, "f", r.now, 60, 1_000_000_000)
	r.want("used again: what recurs does", r.acts(), "expired money 300000 by all")
}

// Everything that the subscriber has is set to nothing, and nothing more: what a session
// holds stays held.
func TestAThresholdSetsBalancesToNothing(t *testing.T) {
	o := acting()
	o.Thresholds = []tariff.Threshold{{Name: "over", On: "bundle", Metric: tariff.Left, Value: 600_000_000, Actions: []tariff.Action{{Do: tariff.ResetAll}}}}
	r := newRegion(t, 3*eur, o)
	r.login("s")
	r.octets(command.Start, "s", t0, 0, 0)
	r.octets(command.Interim, "s", t0, 60, 400_000_000)
	held := r.s.allowanceBucket(r.s.subscriptions.get("sub"), &o.Allowances[0]).H
	r.want("taken", r.acts(), fmt.Sprintf("expired bundle %d by over, expired grace 1 by over, expired money 3000000 by over", 600_000_000-held))
	r.want("held is", held, 100_000_000)
	r.reloaded()
}
