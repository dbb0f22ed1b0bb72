package timeline

import (
	"fmt"
	"testing"
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// ledgerPlayer drives a contract as a region does, and keeps its fee entries.
type ledgerPlayer struct {
	t       *testing.T
	plans   pastPlans
	plan    *contract.Plan
	state   contract.State
	entries []journal.Entry
	total   money.Amount
}

func (l *ledgerPlayer) book(charges []contract.Charge, err error) {
	if err != nil {
		l.t.Fatal(err)
	}
	for _, c := range charges {
		e := expectedEntry("s", l.plan, &c)
		e.At = time.Unix(c.Due, 0).UnixMicro()
		l.entries = append(l.entries, e)
		switch c.Kind {
		case contract.Credit:
			l.total -= c.Amount
		case contract.Fee:
			l.total += c.Amount
		default:
		}
	}
}

func (l *ledgerPlayer) renew(now int64) {
	for {
		c, due, err := l.plan.Next(&l.state, nil, now)
		if !due {
			l.book(nil, err)
			return
		}
		l.plan.Take(&l.state, &c)
		l.book([]contract.Charge{c}, nil)
	}
}

func (l *ledgerPlayer) find(id string) *contract.Plan {
	p, err := l.plans.find(id, 1, 0)
	if err != nil {
		l.t.Fatal(err)
	}
	return &p.Plan
}

// january returns a time on a day of January 2027, or of a later month beyond the 31st.
func january(day, hour int) int64 { return time.Date(2027, 1, day, hour, 0, 0, 0, time.UTC).Unix() }

// playLedger starts a service on 3 January, takes a step every six days, and ends it at an instant.
func playLedger(t *testing.T, plans pastPlans, steps []string, end int64) *ledgerPlayer {
	l := &ledgerPlayer{t: t, plans: plans}
	l.plan = l.find("first")
	l.plan.Activate(&l.state, january(3, 10))
	for i, step := range steps {
		at := january(9+6*i, 8+7*(i%2))
		if at > end {
			break
		}
		switch l.renew(at); step {
		case "pause":
			l.book(l.plan.Suspend(&l.state, nil, at))
		case "resume":
			l.book(l.plan.RefundPaused(&l.state, nil, at, true))
			l.plan.Resume(&l.state, at)
		default:
			l.book(contract.Change(l.plan, l.find(step), &l.state, nil, at))
			l.plan = l.find(step)
		}
	}
	l.renew(end)
	l.book(l.plan.Cancel(&l.state, nil, end))
	return l
}

func monthlyFees() (fees []tariff.Recurring) {
	for _, anchor := range []tariff.Anchor{tariff.Calendar, tariff.Anniversary} {
		for _, fee := range []tariff.Recurring{
			{}, {Cancel: tariff.FullCredit}, {Due: tariff.Arrears},
			{Proration: tariff.ActualDays}, {Proration: tariff.ActualDays, Cancel: tariff.PartCredit},
			{Proration: tariff.Fixed30, Cancel: tariff.PartCredit}, {Proration: tariff.ActualDays, Due: tariff.Arrears},
		} {
			fee.Name, fee.Anchor, fee.Every = "fee", anchor, tariff.Period{Unit: tariff.Month, Count: 1}
			fees = append(fees, fee)
		}
	}
	return fees
}

func TestABackdatedEndCostsWhatATimelyOneDoes(t *testing.T) {
	for _, first := range monthlyFees() {
		for _, next := range monthlyFees() {
			plans := newPastPlans(&Catalog{versions: map[string][]*tariff.Offering{}})
			add := func(id string, fee tariff.Recurring, price money.Amount) {
				fee.Price = price * money.Micro
				o := &tariff.Offering{ID: id, Version: 1, Currency: "EUR", Zone: "UTC", Recurring: []tariff.Recurring{fee}}
				o.Name, o.Service, o.Overrun = id, "internet", tariff.Owed
				o.Profile = tariff.Profile{SessionLimit: 1, InterimSeconds: 60}
				plans.catalog.versions[id] = []*tariff.Offering{o}
			}
			add("first", first, 40)
			add("cheaper", next, 17)
			add("dearer", next, 70)
			for _, steps := range [][]string{
				{"pause", "resume", "dearer"}, {"pause", "dearer", "resume"}, {"dearer", "pause", "resume"},
				{"cheaper", "pause", "resume"}, {"dearer", "cheaper", "first"}, {"cheaper", "dearer", "pause"},
			} {
				if err := compareEnds(t, plans, steps); err != nil {
					t.Errorf("%s, then %s, %v: %v", feeText(&first), feeText(&next), steps, err)
				}
			}
		}
	}
}

func feeText(fee *tariff.Recurring) string {
	return fmt.Sprint([]any{fee.Anchor, fee.Proration, fee.Due, fee.Cancel})
}

// compareEnds ends a service in March, as of several earlier days. It is never charged more.
func compareEnds(t *testing.T, plans pastPlans, steps []string) error {
	late := playLedger(t, plans, steps, january(70, 12))
	s := pastService{entries: late.entries}
	s.charged, s.elsewhere = feed.PeriodsOf(late.entries)
	periods, err := s.periods(plans)
	if err != nil {
		return err
	}
	for _, day := range []int{3, 8, 9, 12, 15, 18, 25, 31, 40, 65} {
		at := january(day+1, 0) - 1
		found, _, err := Overcharges(periods, time.Unix(at, 0))
		if err != nil {
			return err
		}
		got := late.total
		for _, o := range found {
			got -= o.Amount
		}
		if want := min(playLedger(t, plans, steps, at).total, late.total); got != want {
			return fmt.Errorf("as of day %d it costs %s, want %s", day, got, want)
		}
	}
	return nil
}

// The month of 31.00 is refundable. The service ends on the 25th, as of the 15th: ten days are to be credited.
func TestABackdatedEndGivesNoDayBackTwice(t *testing.T) {
	fee := tariff.Recurring{
		Name: "fee", Price: 31 * money.Micro, Every: tariff.Period{Unit: tariff.Month, Count: 1},
		Anchor: tariff.Calendar, Proration: tariff.ActualDays, Cancel: tariff.PartCredit,
	}
	o := &tariff.Offering{ID: "first", Version: 1, Currency: "EUR", Zone: "UTC", Recurring: []tariff.Recurring{fee}}
	o.Name, o.Service, o.Overrun = o.ID, "internet", tariff.Owed
	o.Profile = tariff.Profile{SessionLimit: 1, InterimSeconds: 60}
	plans := newPastPlans(&Catalog{versions: map[string][]*tariff.Offering{"first": {o}}})
	date := func(day int) time.Time { return time.Unix(january(day, 0), 0) }
	for _, c := range []struct {
		name        string
		first, last int
		want        money.Amount
	}{
		{"a late pause before the end", 10, 13, 10},
		{"a late pause around the end", 14, 17, 8},
		{"a late pause after the end", 20, 23, 6},
		{"goodwill on the whole line", 3, 31, 10},
	} {
		var s pastService
		s.charged, s.elsewhere = feed.PeriodsOf(playLedger(t, plans, nil, january(25, 12)).entries)
		periods, err := s.periods(plans)
		if err != nil {
			t.Fatal(err)
		}
		p := periods[0]
		credit := Reduction{Amount: 4 * money.Micro, line: &PeriodLine{First: p.Date(date(3)), Last: p.Date(date(31))}}
		p.addCredit(credit, p.spanOf(p.Date(date(c.first)), p.Date(date(c.last))))
		found, _, err := Overcharges(periods, date(16).Add(-time.Second))
		if err != nil || len(found) != 1 || found[0].Amount != c.want*money.Micro {
			t.Errorf("%s: %v, %v, want %d.00", c.name, found, err, c.want)
		}
	}
}
