package offerings

import (
	"testing"
	"time"

	"meridian/central/office/customers/whatif"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

const byVolume = `{id: plan, name: Plan, currency: EUR, service: internet, profile: {session_limit: 1, interim: 60s}, overrun: owed,
  reservation: {quota: 10MB, ttl: 600s}, usage: [{name: data, unit: bytes, rates: [{price: 1 per GB}]}]`

// alwaysOn returns March 2026 of a subscriber who used 100 MB every hour since February, charged at perHour.
func alwaysOn(t testing.TB, draft string, perHour money.Amount) (*replayer, []*journal.Entry) {
	t.Helper()
	plan, problems := parse(byVolume + "}")
	drafted, more := parse(draft)
	if len(problems)+len(more) > 0 {
		t.Fatal(problems, more)
	}
	plan.Version = 1
	r := &replayer{
		plan: []tariff.Offering{plan}, draft: drafted, from: time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC),
		until: time.Date(2026, 4, 1, 0, 0, 0, 0, time.UTC),
	}
	var records []*journal.Entry
	for at := r.warmUp(); at.Before(r.until); at = at.Add(time.Hour) {
		end := at.Add(time.Hour - time.Second)
		records = append(records,
			&journal.Entry{At: end.UnixMicro(), Kind: journal.KindUsage, Subscription: "s",
				Usage: &journal.UsageRecord{
					From: at.Unix(), To: end.Unix(), Seconds: 3599, OutOctets: 100e6, Offering: "plan", OfferingVersion: 1,
					Slices: []rating.Slice{{Quantity: 100e6, Amount: perHour}},
				}})
	}
	return r, records
}

func priced(t testing.TB, r *replayer, records []*journal.Entry) *member {
	t.Helper()
	members := []*member{{subscriber: subscriber{Subscriber: whatif.Subscriber{ID: "s", Account: "a"},
		Joined: time.Date(2025, 6, 20, 0, 0, 0, 0, time.UTC).UnixMicro()}}}
	h, err := r.read(members, records)
	if err == nil {
		err = r.price(members, &h)
	}
	if err != nil {
		t.Fatal(err)
	}
	return members[0]
}

// March has 744 hours, so the subscriber used 74.4 GB.
func TestWhatADraftWouldHaveCharged(t *testing.T) {
	for name, x := range map[string]struct{ draft, want string }{
		"the same":                     {byVolume + "}", "74.40"},
		"a fee":                        {byVolume + ", recurring: [{name: fee, price: 10, every: month}]}", "84.40"},
		"a setup fee is long paid":     {byVolume + ", one_time: [{name: setup, price: 10}]}", "74.40"},
		"a calendar allowance":         {byVolume + ", allowances: [{name: a, unit: bytes, amount: 50GB, every: month, anchor: calendar}]}", "24.40"},
		"a discount that starts later": {byVolume + `, promotions: [{id: p, name: P, kind: discount, percent: 50%, from: "2030-01-01T00:00:00Z"}]}`, "37.20"},
		"included money": {
			byVolume + `, allowances: [{name: a, unit: money, amount: "30.00", every: month, anchor: calendar, priority: -1}]}`, "44.40",
		},
		// Periods start on the 20th. 21.6 GB were used in February, so 28.4 of the next 45.6 are free, and the last 28.8.
		"an allowance by anniversary": {byVolume + ", allowances: [{name: a, unit: bytes, amount: 50GB, every: month}]}", "17.20"},
	} {
		r, records := alwaysOn(t, x.draft, 100_000)
		if m := priced(t, r, records); !m.reproduced || m.charged.String() != "74.40" || m.drafted.String() != x.want {
			t.Errorf("%s: want %s: %+v", name, x.want, m)
		}
	}
}

func TestChargesThatThePlanDoesNotExplainAreLeftOut(t *testing.T) {
	r, records := alwaysOn(t, byVolume+"}", 102_000)
	if m := priced(t, r, records); m.reproduced {
		t.Errorf("charges 2%% above the plan's were compared: %+v", m)
	}
	r, records = alwaysOn(t, "{id: tv, name: TV, currency: EUR, service: tv, profile: {session_limit: 1, interim: "+
		"60s}, overrun: owed, recurring: [{name: fee, price: 1, every: month}]}", 100_000)
	if m := priced(t, r, records); !m.unrated {
		t.Errorf("internet usage was free under a television plan: %+v", m)
	}
}

func BenchmarkReplayOfAnAlwaysOnSubscriber(b *testing.B) {
	r, records := alwaysOn(b, byVolume+"}", 100_000)
	for b.Loop() {
		priced(b, r, records)
	}
}
