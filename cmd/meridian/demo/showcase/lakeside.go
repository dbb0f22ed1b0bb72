package showcase

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"meridian/cmd/meridian/local/plant"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/sample"
)

// Lakeside's first 30 subscribers are all active at the takeover. Some have a part to play.
const (
	goodwillUpTo  = 10 // from 1: they get credits
	tourCustomer  = 15 // the tour shows this one's timeline
	firstTroubled = 16
	lastTroubled  = 30

	forecasts = "/v1/plan-forecasts"
)

// lakesideManager gives away too much.
func lakesideManager() Member {
	return Member{"lakeside-manager", "Victor Conway", "finance", plant.South}
}

// lakesidePlans are a dozen, each close to one of the four fibre plans.
func lakesidePlans() (out []pack.Plan) {
	const cent = money.Micro / 100
	for i, p := range []struct {
		name             string
		price            money.Amount
		downMbps, upMbps int64
	}{
		{"Start 20", 1490, 20, 15}, {"Start 30", 1550, 30, 15}, {"Pensioner", 1650, 40, 20},
		{"Home 60", 2300, 60, 30}, {"Home 80", 2400, 80, 40}, {"Home 100", 2600, 100, 50}, {"Home Classic", 2690, 100, 40},
		{"Turbo 200", 3700, 200, 100}, {"Turbo 300", 3900, 300, 150}, {"Gamer", 4200, 400, 200},
		{"Max 600", 5200, 600, 300}, {"Max 800", 5600, 800, 400},
	} {
		out = append(out, pack.Plan{ID: strconv.Itoa(i + 1), Name: "Lakeside " + p.name, Price: p.price * cent,
			Period: "1 month", DownKbps: p.downMbps * 1000, UpKbps: p.upMbps * 1000})
	}
	return out
}

// moveLakeside adds what happens to the acquired branch in a week, and notes its customers' new habits.
func (b *builder) moveLakeside(s step, habits object) {
	switch {
	case s.week < takeoverWeek:
		return
	case s.week == takeoverWeek:
		b.addLakeside(s.at)
		b.addMember(lakesideManager())
	case s.week == forecastWeek:
		b.startFirstWave()
	case s.week > forecastWeek && s.week < firstMove:
		b.giveAwayDiscounts(s.week - forecastWeek - 1)
	case s.week%weeksPerMonth == 0:
		b.giveAwayCredits(s.week)
	}
	b.moveTourCustomer(s)
	for n := firstTroubled; n <= lastTroubled; n++ {
		switch began := takeoverWeek + 1 + n - firstTroubled; s.week {
		case began:
			b.beginFate(b.lakesideService(n), badLine, s.week, habits)
		case leavingWeek(began):
			b.endFate(b.lakesideService(n), badLine, habits)
		}
	}
}

func lakesideLogin(n int) string { return sample.Options{LoginPrefix: lakesidePrefix}.Login(n) }

func (b *builder) lakesideService(n int) service {
	return first[service](b, "/v1/subscriptions?login="+lakesideLogin(n))
}

// moveTourCustomer gives one customer a change of plan, a correction, a discount and a pause after the takeover.
func (b *builder) moveTourCustomer(s step) {
	day := func(after int) string { return s.at.AddDate(0, 0, after).Format(time.DateOnly) }
	switch s.week {
	case takeoverWeek + 1:
		b.changePlan(b.lakesideService(tourCustomer), "fibre-100")
	case takeoverWeek + 3:
		b.correctTourCustomer(s)
	case takeoverWeek + 4:
		until := weekStart(b.plant.History.End, s.week+2*weeksPerMonth)
		b.giveDiscount("finance", b.lakesideService(tourCustomer), "20", until, "A customer for many years")
	case takeoverWeek + 9:
		b.post("agent", "/v1/subscriptions/"+b.lakesideService(tourCustomer).ID+"/pauses", "holiday",
			object{"from": day(3), "until": day(13), "reason": "On holiday"})
	}
}

// correctTourCustomer upgrades the tour customer by mistake, and corrects that an hour later.
func (b *builder) correctTourCustomer(s step) {
	line := b.lakesideService(tourCustomer)
	var timeline struct{ Corrections []object }
	if b.read("/v1/subscriptions/"+line.ID+"/timeline", &timeline); len(timeline.Corrections) > 0 { // the step is repeated
		return
	}
	b.post("finance", "/v1/deposits", "wrong-line", object{"account": line.Account, "amount": "40.00", "method": "card"})
	b.post("agent", "/v1/service-changes", "wrong-line",
		object{"process": "plan_change", "subscription": line.ID, "offering": "fibre-500", "date": "now"})
	if s.at = s.at.Add(time.Hour); b.err == nil {
		b.err = b.advanceTo(s)
	}
	b.post("agent", "/v1/subscriptions/"+line.ID+"/correction", "wrong-line",
		object{"mistake": "plan_change", "undo": true, "reason": "The upgrade was meant for a neighbour"})
}

// scheduleUpgrade is the tour customer's coming change.
func (b *builder) scheduleUpgrade() {
	b.post("agent", "/v1/service-changes", "upgrade", object{"process": "plan_change", "offering": "fibre-500",
		"subscription": b.lakesideService(tourCustomer).ID, "date": "period_end"})
}

type forecast struct {
	ID    string
	Terms object
}

// startFirstWave forecasts the retirement of Lakeside's plans, and moves a part of their subscribers.
func (b *builder) startFirstWave() {
	var plans struct{ Items []struct{ Offering string } }
	b.read("/v1/branches/lakeside/plans", &plans)
	var old []string
	for _, p := range plans.Items {
		old = append(old, p.Offering)
	}
	path := forecasts + "/" + b.create("admin", forecasts, "lakeside", object{
		"name": "Retire the plans of Lakeside Net", "plans": old,
		"targets": []string{"fibre-50", "fibre-100", "fibre-500", "fibre-1000"}, "max_rise": "10", "taper_months": 3,
		"day": weekStart(b.plant.History.End, firstMove).Format(time.DateOnly),
	})
	b.awaitForecast(path)
	b.carryOut(b.create("admin", path+"/waves", "first", object{"services": 80}))
}

// forecastAgain leaves the next wave ready to start.
func (b *builder) forecastAgain() {
	const path = "/v1/mass-changes/settings"
	settings := object{}
	b.read(path, &settings)
	settings["approval_above"] = 200 // so that one visitor can start the wave
	b.post("admin", path, "wave", settings)

	f := first[forecast](b, forecasts)
	delete(f.Terms, "day")
	b.post("admin", forecasts+"/"+f.ID, "again", f.Terms)
	b.awaitForecast(forecasts + "/" + f.ID)
}

func (b *builder) awaitForecast(path string) {
	var f struct{ Ready, Stopped bool }
	b.readUntil(path, &f, func() bool { return f.Ready || f.Stopped })
	if b.err == nil && !f.Ready {
		b.err = errors.New("the forecast has failed: see the centre's log")
	}
}

// carryOut starts a mass change when its preview is ready.
func (b *builder) carryOut(id string) {
	path := "/v1/mass-changes/" + id
	var change struct{ State string }
	b.readUntil(path, &change, func() bool { return change.State != "previewing" })
	b.post("admin", path+"/start", "start", object{})
}

// giveAwayDiscounts gives the n-th batch of the manager's discounts. They go to services that wait for the next wave,
// and end before its moves, so that they hold nobody on an old plan.
func (b *builder) giveAwayDiscounts(n int) {
	const batch = 20
	var rows struct {
		Items []struct{ Subscription string }
	}
	b.read(fmt.Sprintf("%s/%s/rows?state=planned&limit=%d", forecasts, first[forecast](b, forecasts).ID, (n+1)*batch), &rows)
	until := weekStart(b.plant.History.End, fullWeeks+weeksPerMonth)
	for i := n * batch; i < len(rows.Items); i++ {
		reason := [...]string{"Threatened to leave", "Old customer", "Agreed by phone", "Friend of the branch"}[i%4]
		percent := [...]string{"50", "40", "30"}[i%3]
		b.giveDiscount(lakesideManager().Login, service{ID: rows.Items[i].Subscription}, percent, until, reason)
	}
}

func (b *builder) giveAwayCredits(week int) {
	for n := 1; n <= goodwillUpTo; n++ {
		b.post(lakesideManager().Login, "/v1/accounts/"+b.lakesideService(n).Account+"/adjustments", fmt.Sprint(week),
			object{"kind": "manual_credit", "amount": "7.00", "reason": "Goodwill"})
	}
}
