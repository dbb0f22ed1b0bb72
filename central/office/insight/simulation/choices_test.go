//meridian:norace

package simulation

import (
	"fmt"
	"testing"

	"meridian/central/core/accounts"
	"meridian/internal/pure/tariff"
)

func TestHabitsFollowTheSharesTheSeedAndTheLogin(t *testing.T) {
	set := Simulation{Seed: 1, LatePercent: 20, NeverPercent: 10, Habits: map[string]string{"named": never}}
	other := set
	other.Seed = 2
	counts, changed := map[string]int{}, 0
	for n := range 2000 {
		a := &account{id: fmt.Sprint("a", n), key: fmt.Sprint("user", n)}
		habit, due := set.habit(a), day(21000+n)
		counts[habit]++
		if habit != other.habit(a) {
			changed++
		}
		if habit != set.habit(&account{id: "another id", key: a.key}) || set.habit(&account{id: "named", key: a.key}) != never {
			t.Fatalf("the habit of %s does not follow its login, or its account's own habit", a.key)
		}
		if (set.payDay(a, due) > due) != (habit == late) || (set.topUpDay(a, due) >= due) != (habit == late) {
			t.Fatalf("%s pays what is due on %s on %s and %s", habit, due, set.payDay(a, due), set.topUpDay(a, due))
		}
	}
	if counts[late] < 340 || counts[late] > 460 || counts[never] < 150 || counts[never] > 250 || changed < 700 {
		t.Errorf("habits are %v, and another seed changes %d", counts, changed)
	}
}

func TestSessionsCarryTheMonthlyVolumeInTheDaysLastHour(t *testing.T) {
	const subscribers, first = 200, day(21000)
	for _, perMonth := range []int64{1, 4, 7, 30} {
		set := Simulation{Seed: 1, SessionsPerMonth: perMonth, GigabytesPerMonth: 80}
		ids, bytes := map[string]bool{}, int64(0)
		for n := range subscribers {
			for login, d := fmt.Sprint("user", n), first; d < first+daysPerMonth; d++ {
				if !set.online(login, d) {
					continue
				}
				midnight := int64(d+1) * secondsPerDay
				s := set.session(login, d, midnight, false)
				if s.End >= midnight || s.End-s.Seconds < midnight-window || s != set.session(login, d, midnight, false) {
					t.Fatalf("before %d: %+v", midnight, s)
				}
				ids[s.ID], bytes = true, bytes+s.Bytes
			}
		}
		if average := bytes / subscribers / gigabyte; int64(len(ids)) != subscribers*perMonth || average < 70 || average > 90 {
			t.Errorf("%d a month: %d sessions, and %d GB for each subscriber", perMonth, len(ids), average)
		}
	}
}

func TestAStrideGivesOneSessionWithTheVolumeOfItsDays(t *testing.T) {
	const last, midnight = day(21000), 21001 * secondsPerDay
	set := Simulation{Seed: 1, SessionsPerMonth: 30, GigabytesPerMonth: 80, Routers: map[string]string{"north": "bng"}}
	people := &population{offerings: map[string]*tariff.Offering{"flat": {}}, accounts: []*account{
		{id: "ann", live: []accounts.Subscription{{Login: "ann", Home: "north", Offering: "flat"}}},
	}}
	daily := set.rounds(people, "north", last, 1, midnight)[0][0]
	weekly := set.rounds(people, "north", last, 7, midnight)
	if len(weekly) != 1 || weekly[0][0].Bytes != 7*daily.Bytes || daily.Router != "bng" || daily.Dropped {
		t.Errorf("a day has %+v, and a week %+v", daily, weekly)
	}
	set.Habits = map[string]string{"ann": badLine}
	if bad := set.rounds(people, "north", last, 1, midnight)[0][0]; !bad.Dropped || bad.Bytes != daily.Bytes/5 {
		t.Errorf("a bad line has %+v, and a good one %+v", bad, daily)
	}
}
