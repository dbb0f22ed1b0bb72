package showcase

import (
	"context"
	"fmt"
	"time"

	"meridian/cmd/meridian/apiclient"
	"meridian/cmd/meridian/plant"
)

// The history has a step on the first of each month. The clock advances between them, with invented traffic and payments.
const (
	historySteps = 13
	upgradeStep  = 9
	takeoverStep = 10
)

// HistoryStart is when a history begins that ends at an instant: twelve months before its last step.
func HistoryStart(end time.Time) time.Time { return stepTime(end, 0) }

func stepTime(end time.Time, step int) time.Time {
	last := end.UTC().Add(-12 * time.Hour) // the last step lies before the end
	return time.Date(last.Year(), last.Month()+time.Month(step+1-historySteps), 1, 10, 0, 0, 0, time.UTC)
}

// MakeHistory takes a new sandbox from HistoryStart to the present. The regions must be running. It continues where
// an interrupted run has stopped.
func MakeHistory(ctx context.Context, p *plant.Plant, progress func(time.Time)) error {
	b := newBuilder(ctx, p)
	for p.History.Steps < historySteps {
		at := stepTime(p.History.End, p.History.Steps)
		progress(at)
		b.err = p.AdvanceTo(ctx, at)
		if b.takeStep(p.History.Steps); b.err != nil {
			return fmt.Errorf("%s: %w", at.Format(time.DateOnly), b.err)
		}
		p.History.Steps++
		if err := p.Save(); err != nil {
			return err
		}
	}
	if err := p.ReachPresent(ctx); err != nil {
		return err
	}
	b.post("admin", "/v1/clock/simulation", "off", object{"enabled": false, "habits": openInvoiceHabits("on_time")})
	if b.err != nil {
		return b.err
	}
	p.History.Done = true
	return p.Save()
}

func (b *builder) takeStep(step int) {
	if step == 0 {
		b.addFoundations()
		b.post("admin", "/v1/billing/settings", "scheduled", object{"scheduled": true})
		b.post("admin", "/v1/clock/simulation", "on",
			object{"enabled": true, "late_percent": 0, "never_percent": 0, "sessions_per_month": 1})
	}
	habits := object{}
	b.payLeavers()
	b.moveCrowd(step)
	if step == takeoverStep {
		b.addLakeside(stepTime(b.plant.History.End, step))
	}
	if step == historySteps-2 { // pages and checks look at the last weeks
		b.post("admin", "/v1/clock/simulation", "detail", object{"sessions_per_month": 6})
	}
	for _, l := range historicLines() {
		switch {
		case l.joins == step:
			b.addLine(l)
			if l.habit != "" {
				habits[l.account()] = l.habit
			}
		case l.story == upgraded && step == max(upgradeStep, l.joins+1), l.story == barred && step == historySteps-1:
			b.addStory(l, "")
		case l.story == leaver && step == l.joins+leavesAfter:
			b.post("agent", "/v1/terminations", l.id, object{"subscriptions": []string{l.subscription()}, "reason": "moving"})
		}
	}
	// Two companies stop paying before the last month's invoices, so that the bank statement has something to settle.
	if end := b.plant.History.End; step == lastStepBefore(end, lastMonthEnd(end)) {
		for account, habit := range openInvoiceHabits("never") {
			habits[account] = habit
		}
	}
	b.post("admin", "/v1/clock/simulation", fmt.Sprint(step), object{"habits": habits})
	b.addPastTickets(step)
	for _, l := range lines() {
		if step == 0 && l.payer != "" { // an advance waits only for regions whose ledger has begun
			b.awaitCharge(l)
		}
	}
}

// lastMonthEnd is the end of the last month that has been billed by an instant. A run waits for the regions' watermarks.
func lastMonthEnd(now time.Time) time.Time {
	now = now.UTC().Add(-3 * time.Hour)
	return time.Date(now.Year(), now.Month(), 1, 0, 0, 0, 0, time.UTC)
}

func lastStepBefore(end, at time.Time) int {
	step := historySteps - 1
	for !stepTime(end, step).Before(at) {
		step--
	}
	return step
}

// openInvoiceHabits gives one habit to the branches of the companies that the bank statement is for.
func openInvoiceHabits(habit string) object {
	out := object{}
	for _, l := range lines() {
		if l.payer != "" && l.payer != companies()[0].id {
			out[l.account()] = habit
		}
	}
	return out
}

// addPastTickets adds the tickets of a step, which are solved on the same day.
func (b *builder) addPastTickets(step int) {
	cases := []struct{ category, subject, text, reply string }{
		{"connection", "No internet since this morning", "The light on the terminal is red.", "A connector was loose. The line works again."},
		{"question", "A faster plan", "What would twice the speed cost?", "Fibre 500 costs 39.90 a month."},
		{"connection", "Weak Wi-Fi upstairs", "It drops in the bedroom.", "We have moved the router to another channel."},
		{"question", "Paying by card", "Can I pay by card?", "Yes, on the self-care page."},
	}
	for n, l := range historicLines() {
		if l.joins != step-1 || n%3 != 0 {
			continue
		}
		c := cases[n%len(cases)]
		ticket := "/v1/tickets/" + b.create("agent", "/v1/tickets", "past/"+l.id, object{
			"customer": l.id, "channel": "agent", "category": c.category, "subject": c.subject, "text": c.text,
		})
		b.post("agent", ticket+"/messages", "reply", object{"text": c.reply, "state": "closed"})
		b.post("admin", ticket+"/rating", "rating", object{"score": [...]int{5, 4, 5, 3, 5}[n%5]})
	}
}

// leavesAfter is how many steps a leaver stays.
const leavesAfter = 6

// historicLines are the lines with their past. Those who have not paid yet join after the last step.
func historicLines() []line {
	all := lines()
	for n := range all {
		l := &all[n]
		if l.payer != "" {
			continue
		}
		l.joins = max(n*7%(historySteps+4)-4, 0)
		switch {
		case l.story == unpaid:
			l.joins = historySteps
		case l.story == debtor: // each is at another step of collections
			l.joins, l.habit, l.deposit, l.creditLimit = 10-n/21*2, "never", "", "300.00"
		case l.story == barred, l.story == upgraded:
			l.joins = min(l.joins, historySteps-2)
		case l.story != ordinary:
		case n%21 == 20:
			l.story, l.joins = leaver, n/21*2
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
	for _, m := range Staff() {
		out[m.Login] = apiclient.New(p.CentreHTTP(), tokenOf(p, m.Login))
	}
	return out
}
