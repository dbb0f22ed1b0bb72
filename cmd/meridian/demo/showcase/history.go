package showcase

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"time"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/plant"
)

const simulation = "/v1/clock/simulation"

// MakeHistory takes a new sandbox from HistoryStart to the present. The regions must be running. It continues where
// an interrupted run has stopped.
func MakeHistory(ctx context.Context, p *plant.Plant, progress func(time.Time)) error {
	b, steps := newBuilder(ctx, p), calendar(p.History.End)
	if err := b.checkCalendar(); err != nil {
		return err
	}
	for p.History.Steps < len(steps) {
		s := steps[p.History.Steps]
		progress(s.at)
		b.err = b.advanceTo(s)
		if b.takeStep(s); b.err != nil {
			return fmt.Errorf("%s: %w", s.at.Format(time.DateOnly), b.err)
		}
		p.History.Steps++
		if err := p.Save(); err != nil {
			return err
		}
	}
	if err := p.ReachPresent(ctx); err != nil {
		return err
	}
	b.post("admin", simulation, "off", object{"enabled": false, "habits": companyHabits("on_time")})
	b.refillScenario()
	b.scheduleUpgrade()
	b.forecastAgain()
	if b.err != nil {
		return b.err
	}
	p.History.Done = true
	return p.Save()
}

// checkCalendar refuses a history that release 0.4.0 or an earlier one has begun. They counted months as steps.
func (b *builder) checkCalendar() error {
	if b.plant.History.Steps == 0 {
		return nil
	}
	var plan struct{}
	err := b.plant.Read(b.ctx, "/v1/offerings/fibre-50", &plan)
	if apiclient.Refused(err, http.StatusNotFound) {
		return errors.New("an earlier version has begun this history: finish it with that version, or use a new --dir")
	}
	return err
}

// advanceTo is Plant.AdvanceTo at the step's pace. The chores are done once, when the history reaches the present.
func (b *builder) advanceTo(s step) error {
	centre, ignore := b.plant.Centre, func(apiclient.Clock) {}
	clock, err := centre.AwaitClock(b.ctx, ignore)
	if err != nil || s.at.Sub(clock.Now) < time.Minute {
		return err
	}
	request := object{"to": s.at, "stride_days": s.strideDays, "postpone_chores": true}
	if _, err := centre.Send(b.ctx, "/v1/clock/advance", rand.Text(), request); err != nil {
		return err
	}
	clock, err = centre.AwaitClock(b.ctx, ignore)
	if err == nil && clock.Advance.State != "done" {
		return fmt.Errorf("the advance was stopped at %s", clock.Now.Format(time.RFC3339))
	}
	return err
}

func (b *builder) takeStep(s step) {
	if s.repairs {
		b.resolvePastOutage()
		return
	}
	if s.week == 0 {
		b.beginHistory()
	}
	b.keepBooks(s)
	b.payLeavers()
	habits := object{}
	b.moveLines(s.week, habits)
	b.moveCrowd(s.week, habits)
	b.addScenarioSubscriber(s.week, habits)
	b.moveLakeside(s, habits)
	if len(habits) > 0 {
		b.post("admin", simulation, fmt.Sprint(s.week), object{"habits": habits})
	}
	b.addPastTickets(s.week)
	b.addDatedEvents(s.week)
}

func (b *builder) beginHistory() {
	b.addFoundations()
	b.post("admin", "/v1/billing/settings", "scheduled", object{"scheduled": true})
	var routers []string
	if b.plant.EastFounded {
		b.addGateways(crowdGateways(b.plant.Layout))
		routers = []string{crowdRouter(plant.Region), crowdRouter(plant.South), crowdRouter(east)}
	}
	b.post("admin", simulation, "on",
		object{"enabled": true, "late_percent": 0, "never_percent": 0, "sessions_per_month": 2, "routers": routers})
}

// addDatedEvents adds what happens once.
func (b *builder) addDatedEvents(week int) {
	switch week {
	case 0: // an advance waits only for regions whose ledger has begun
		for _, l := range lines() {
			if l.payer != "" {
				b.awaitCharge(l)
			}
		}
		if b.plant.EastFounded {
			b.awaitCharge(line{login: crowdLogin(1), region: east})
		}
	case detailWeek:
		b.post("admin", simulation, "detail", object{"sessions_per_month": 6})
	case outageWeek:
		b.announcePastOutage()
	case outageWeek + 2: // every line has had a session since
		b.compensatePastOutage()
	}
}

// moveLines adds what happens to the lines with a story in a week, and notes their habits.
func (b *builder) moveLines(week int, habits object) {
	const upgradeWeek, stays = 9 * weeksPerMonth, 6*weeksPerMonth + 1
	for _, l := range historicLines() {
		switch {
		case l.joins == week:
			b.addLine(l)
			if l.habit != "" {
				habits[l.account()] = l.habit
			}
		case l.story == upgraded && week == max(upgradeWeek, l.joins+weeksPerMonth), l.story == barred && week == fullWeeks-1:
			b.addStory(l, "")
		case l.story == leaver && week == l.joins+stays:
			b.terminate(l.subscription(), "moving")
		}
	}
}

// companyHabits gives one habit to the branches of all companies.
func companyHabits(habit string) object {
	out := object{}
	for _, l := range lines() {
		if l.payer != "" {
			out[l.account()] = habit
		}
	}
	return out
}

// addPastTickets adds the tickets of a week, which are solved on the same day.
func (b *builder) addPastTickets(week int) {
	cases := []pastTicket{
		{"connection", "No internet since this morning", "The light on the terminal is red.", "A connector was loose. The line works again."},
		{"question", "A faster plan", "What would twice the speed cost?", "Fibre 500 costs 39.90 a month."},
		{"connection", "Weak Wi-Fi upstairs", "It drops in the bedroom.", "We have moved the router to another channel."},
		{"question", "Paying by card", "Can I pay by card?", "Yes, on the self-care page."},
	}
	for n, l := range historicLines() {
		if l.joins != today && l.joins == week-2 && n%3 == 0 {
			b.addPastTicket(l.id, cases[n%len(cases)], [...]int{5, 4, 5, 3, 5}[n%5])
		}
	}
}

type pastTicket struct{ category, subject, text, reply string }

func (b *builder) addPastTicket(customer string, t pastTicket, score int) {
	ticket := "/v1/tickets/" + b.create("agent", "/v1/tickets", "past/"+customer, object{
		"customer": customer, "channel": "agent", "category": t.category, "subject": t.subject, "text": t.text,
	})
	b.post("agent", ticket+"/messages", "reply", object{"text": t.reply, "state": "closed"})
	b.post("admin", ticket+"/rating", "rating", object{"score": score})
}

// historicLines are the lines with their past. Those who have not paid yet join after the last step.
func historicLines() []line {
	all := lines()
	for n := range all {
		l := &all[n]
		if l.payer != "" {
			l.habit = "never" // the bank statements pay its invoices
			continue
		}
		l.joins = n * 7 % (fullWeeks - weeksPerMonth - 1)
		if l.method == "bank" { // the month's close would look for the transfer on a statement
			l.method = "card"
		}
		switch {
		case l.story == unpaid:
			l.joins = today
		case l.story == debtor: // each is at another step of collections
			l.joins, l.habit, l.deposit, l.creditLimit = (10-n/21*2)*weeksPerMonth, "never", "", "300.00"
		case l.story != ordinary:
		case n%21 == 20:
			l.story, l.joins = leaver, n/21*weeksPerMonth
		case n%21 == 7:
			l.habit = "never"
		case n%6 == 4:
			l.habit = "late"
		}
		if l.story == ordinary && n%4 == 2 && n > 10 {
			l.deposit, l.creditLimit = "", "200.00"
		}
	}
	return all
}

// clients returns the API clients of the staff, by login.
func clients(p *plant.Plant) map[string]*apiclient.Client {
	out := map[string]*apiclient.Client{"admin": p.Centre}
	for _, m := range append(Staff(), lakesideManager()) {
		out[m.Login] = apiclient.New(p.CentreHTTP(), tokenOf(p, m.Login))
	}
	return out
}
