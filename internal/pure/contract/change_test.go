package contract_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// offering reads fees such as "fee 31.00 month calendar days unused; tv 5.00 year", and "half" for a promotion of
// three periods.
func offering(t rapid.TB, id string, version uint32, fees string) *contract.Plan {
	o := &tariff.Offering{ID: id, Version: version, Name: id, Currency: "EUR", Service: "internet", Zone: "Europe/Berlin"}
	o.Overrun, o.Profile = tariff.Owed, tariff.Profile{SessionLimit: 1, InterimSeconds: 60}
	for fee := range strings.SplitSeq(fees, "; ") {
		words := strings.Fields(fee)
		if words[0] == "half" {
			o.Promotions = []tariff.Promotion{{ID: "half", Name: "Half", Kind: tariff.Discount,
				Percent: tariff.Hundred / 2, Periods: 3}}
			continue
		}
		price, err := money.Parse(words[1])
		if err != nil {
			t.Fatal(err)
		}
		if words[2] == "once" {
			o.OneTime = append(o.OneTime, tariff.OneTime{Name: words[0], Price: price})
			continue
		}
		r := tariff.Recurring{Name: words[0], Price: price, Every: tariff.Period{Unit: tariff.PeriodUnit(words[2]), Count: 1}}
		for _, word := range words[3:] {
			switch word {
			case "calendar":
				r.Anchor = tariff.Calendar
			case "days":
				r.Proration = tariff.ActualDays
			case "arrears":
				r.Due = tariff.Arrears
			default:
				r.Cancel = tariff.CancelCredit(word)
			}
		}
		o.Recurring = append(o.Recurring, r)
	}
	prices, err := rating.Compile(o, rating.Env{})
	if err != nil {
		t.Fatal(err)
	}
	return &contract.Plan{Offering: o, Rating: prices}
}

// subscriber drives a contract as a region does, and writes its ledger.
type subscriber struct {
	t       rapid.TB
	plan    *contract.Plan
	state   contract.State
	known   []*contract.Plan
	entries []journal.Entry
	total   money.Amount
	paused  int64
	now     int64
}

func (s *subscriber) book(charges []contract.Charge, err error) {
	if err != nil {
		s.t.Fatal(err)
	}
	for _, c := range charges {
		e := journal.Entry{Kind: journal.KindRecurring, Subscription: "s", Ref: fmt.Sprintf("s/%s/%d", c.Component, c.From)}
		if e.Offering, e.Version = c.Offering, c.Version; c.Offering == "" {
			e.Offering, e.Version = s.plan.ID, s.plan.Version
		}
		e.Quantity = feed.PausedSeconds(&c)
		switch note, isNote := feed.NoteOf(&c); {
		case isNote:
			e.Kind, e.Detail = journal.KindBegun, note
			e.Offering, e.Version = "", 0
		case c.Kind == contract.Credit:
			e.Kind, e.Amount, s.total = journal.KindCredit, int64(c.Amount), s.total-c.Amount
		default:
			e.Amount, e.Quantity, s.total = int64(c.Amount), c.To-c.From, s.total+c.Amount
			if c.Resumed {
				e.Detail = contract.AfterPause + "; "
			}
			for _, r := range c.Off {
				e.Detail += fmt.Sprintf("%s (%s) -%s; ", r.Name, r.Promotion, r.Amount)
			}
			e.Detail += journal.CountedDetail(c.Counted)
		}
		s.entries = append(s.entries, e)
	}
}

func (s *subscriber) renew(now int64) {
	s.now = now
	if due, ok := s.state.PausedDaysDue(); ok && due <= now {
		s.book(s.plan.RefundPaused(&s.state, nil, max(due, s.paused), false))
	}
	for range 1000 {
		c, due, err := s.plan.Next(&s.state, nil, now)
		if !due {
			break
		}
		s.plan.Take(&s.state, &c)
		s.book([]contract.Charge{c}, err)
	}
	if s.paused == 0 {
		s.plan.Begun(&s.state, func(component string, at int64) {
			s.entries = append(s.entries, journal.Entry{Kind: journal.KindBegun, Subscription: "s",
				Ref: fmt.Sprintf("s/%s/%d", component, at)})
		})
	}
	var w canon.Writer
	s.state.Append(&w)
	r := canon.NewReader(w.B)
	again := contract.Read(r, func(s string) string { return s })
	if err := r.Close(); err != nil || fmt.Sprintf("%+v", again) != fmt.Sprintf("%+v", s.state) {
		s.t.Fatalf("read back %+v, %v; want %+v", again, err, s.state)
	}
}

// do carries out an action at an instant, before the fees of that instant.
func (s *subscriber) do(at int64, action, fees string) {
	if s.plan != nil {
		s.renew(at - 1)
	}
	switch action {
	case "join":
		s.plan = offering(s.t, "plan", 1, fees)
		s.plan.Activate(&s.state, at)
	case "change":
		to := offering(s.t, fmt.Sprint("plan", len(s.known)), 1, fees)
		s.book(contract.Change(s.plan, to, &s.state, nil, at))
		s.plan = to
	case "version":
		s.plan = offering(s.t, s.plan.ID, s.plan.Version+1, fees).Follow(s.plan, at)
		s.plan.Sync(&s.state, at)
	case "pause":
		s.book(s.plan.Suspend(&s.state, nil, at))
		s.paused = at
	case "resume":
		s.book(s.plan.RefundPaused(&s.state, nil, at, true))
		s.plan.Resume(&s.state, at)
		s.paused = 0
	case "leave":
		s.book(s.plan.Cancel(&s.state, nil, at))
	case "restore":
		s.restore(at)
	}
	s.known = append(s.known, s.plan)
	s.renew(at)
}

// restore replaces the state by what the ledger says of it.
func (s *subscriber) restore(now int64) {
	from := contract.Recovery{History: feed.HistoryOf(s.entries), Paused: s.paused, Now: now - 1}
	for _, c := range feed.FeesOf(s.entries) {
		from.Charged = append(from.Charged, contract.Charged(c))
	}
	from.Find = func(id string, version uint32) *tariff.Offering {
		for _, p := range s.known {
			if p.ID == id && p.Version == version {
				return p.Offering
			}
		}
		return nil
	}
	if s.state = s.plan.Recover(&from); s.paused != 0 {
		s.state.Interrupt(s.paused)
	}
	s.plan.Sync(&s.state, now)
}

// berlin reads a day of 2027 such as "03-01", for midnight, or a time such as "03-01T10" or "03-01T10:30".
func berlin(t rapid.TB, day string) int64 {
	zone, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	at, err := time.ParseInLocation("2006-01-02T15:04", "2027-"+day+"T00:00"[len(day)-len("01-01"):], zone)
	if err != nil {
		t.Fatal(err)
	}
	return at.Unix()
}

func TestPlanChanges(t *testing.T) {
	const (
		monthly = " month calendar days unused"
		arrears = " month calendar days arrears"
		whole   = " month calendar"
	)
	for _, c := range []struct {
		name, want string
		steps      []string
	}{
		{"a rise in arrears leaves February alone", "62.00",
			[]string{"01-01 join fee 31.00" + arrears, "03-01 version fee 62.00" + arrears}},
		{"also by anniversary", "62.00",
			[]string{"01-01T10 join fee 31.00 month arrears", "03-01 version fee 62.00 month arrears", "03-02 wait"}},
		{"a rise within the period: 10 days at 1.00, 21 at 2.00", "52.00",
			[]string{"01-01 join fee 31.00" + arrears, "01-11 version fee 62.00" + arrears, "02-01 wait"}},
		{"the same without proration", "52.00",
			[]string{"01-01 join fee 31.00" + whole + " arrears", "01-11 version fee 62.00" + whole + " arrears",
				"02-01 wait"}},
		{"a removed fee in arrears costs its days", "41.00",
			[]string{"01-01 join fee 31.00" + arrears + "; tv 31.00" + arrears, "01-11 version fee 31.00" + arrears,
				"02-01 wait"}},
		{"from arrears to advance: 10 days, 21 days and February", "62.00",
			[]string{"01-01 join fee 31.00" + arrears, "01-11 version fee 31.00" + monthly, "02-01 wait"}},
		{"from advance to arrears: January, and February at its end", "62.00",
			[]string{"01-01 join fee 31.00" + monthly, "01-11 version fee 31.00" + arrears, "03-01 wait"}},
		{"a renamed year is paid", "365.00",
			[]string{"01-01T10 join fee 365.00 year", "03-01 version rental 365.00 year", "12-31 wait"}},
		{"a renamed month beside a renamed year", "458.00",
			[]string{"01-01 join a 365.00 year; b 31.00" + whole,
				"01-11 version d 31.00" + whole + "; c 365.00 year", "03-01 wait"}},
		{"an added fee waits for the paid month, and a set-up charge is not due", "67.00",
			[]string{"01-01 join fee 31.00" + monthly,
				"01-11 version fee 31.00" + monthly + "; tv 5.00" + monthly + "; setup 9.00 once", "02-01 wait"}},
		{"a paid period keeps its refund rule", "20.00",
			[]string{"01-01 join fee 31.00" + monthly, "01-11 version rental 31.00" + whole, "01-20T10 leave"}},
		{"and gains none", "31.00",
			[]string{"01-01 join fee 31.00" + whole, "01-11 version fee 31.00" + monthly, "01-20T10 leave"}},
		{"a cheap year buys no dear plan: 0.33 for a day, 87.10 for 30, and three months", "357.43",
			[]string{"01-01T10 join fee 120.00 year", "01-02T11 change fee 90.00" + whole, "04-02 wait"}},
		{"a year that is not refundable is not escaped", "365.00",
			[]string{"01-01 join fee 365.00 year", "01-11 change fee 62.00" + monthly, "01-11T10 leave"}},
		{"nor is one with proration", "365.00",
			[]string{"01-01 join fee 365.00 year calendar days", "01-11 change fee 31.00" + monthly, "02-11 leave"}},
		{"nor by a pause, of which only the two paused days are free", "363.00",
			[]string{"01-01 join fee 365.00 year", "01-11 pause", "01-12 change fee 10.00" + monthly, "01-13 leave"}},
		{"the carried amount pays until July: 10.00, 42.00 and six months", "424.00",
			[]string{"01-01 join fee 365.00 year", "01-11 change fee 62.00" + monthly, "07-01 wait"}},
		{"a refund is what money paid: 10 days at 1.00, 15 at 2.00", "40.00",
			[]string{"01-01 join fee 31.00" + whole, "01-11 change fee 62.00" + monthly, "01-25T10 leave"}},
		{"a cheaper plan begins when the paid month ends", "82.00",
			[]string{"01-01 join fee 62.00" + whole, "01-11 change fee 20.00" + monthly, "02-01 wait"}},
		{"and refunds nothing of it", "62.00",
			[]string{"01-01 join fee 62.00" + whole, "01-11 change fee 20.00" + monthly, "01-20 leave"}},
		{"a pause refunds the period that runs on at its own price", "42.00",
			[]string{"01-01 join fee 62.00" + whole, "01-11 change fee 20.00" + monthly, "01-15 pause", "01-25 resume"}},
		{"a later upgrade counts the fee that was paid: 20 days at 2.00, 11 at 3.00", "73.00",
			[]string{"01-01 join fee 62.00" + whole, "01-11 change fee 20.00" + monthly, "01-21 change fee 93.00" + monthly}},
		{"a price rise does not let the paid month buy a dearer plan: 10 days at 1.00, 21 at 2.00", "52.00",
			[]string{"01-01 join fee 31.00" + whole, "01-05 version fee 93.00" + whole, "01-11 change fee 62.00" + monthly}},
		{"nor after a pause and another version: 5 days at 1.00, 21 at 2.00", "47.00",
			[]string{"01-01 join fee 31.00" + whole, "01-02 version fee 93.00" + whole, "01-03 pause", "01-08 resume",
				"01-09 version fee 99.00" + whole, "01-11 change fee 62.00" + monthly}},
		{"a month at the new price runs on under a plan that costs less: 31.00, 93.00 and 62.00", "186.00",
			[]string{"01-01 join fee 31.00" + whole, "01-05 version fee 93.00" + whole, "02-11 change fee 62.00" + monthly,
				"03-01 wait"}},
		{"a small yearly fee does not pay for a year of another plan", "43.00",
			[]string{"01-01 join fee 31.00" + monthly + "; domain 12.00 year", "01-01T10 change fee 43.00" + monthly}},
		{"a year that is carried over does not also let a month run on: 20.00, 31.50 and eight months", "423.50",
			[]string{"01-01 join fee 31.00" + whole + "; rent 365.00 year", "01-11 change fee 46.50" + monthly,
				"09-01 wait"}},
		{"a refundable month without proration: 10 days at 1.00, 21 at 2.00", "52.00",
			[]string{"01-01 join fee 31.00" + whole + " unused", "01-11 change fee 62.00" + whole}},
		{"a whole period in arrears is not escaped", "31.00",
			[]string{"01-01 join fee 31.00" + whole + " arrears", "01-11 change fee 31.00" + monthly, "01-12 leave"}},
		{"nor is the rest of one that began with a change: 10 days at 2.00, 21 at 1.00", "41.00",
			[]string{"01-01 join fee 62.00" + monthly, "01-11 change fee 31.00" + whole + " arrears", "01-15 leave"}},
		{"also by a second change", "41.00",
			[]string{"01-01 join fee 62.00" + monthly, "01-11 change fee 31.00" + whole + " arrears",
				"01-15 change fee 31.00" + monthly, "01-16 leave"}},
		{"nor the rest of one whose price has changed: 10 days at 1.00, 21 at 2.00", "52.00",
			[]string{"01-01 join fee 31.00" + whole + " arrears", "01-11 version fee 62.00" + whole + " arrears",
				"01-15 leave"}},
		{"a change just before the period ends leaves its last day alone", "93.00",
			[]string{"01-01 join fee 31.00" + whole, "01-31T23:45 change fee 62.00" + whole, "02-02 wait"}},
		{"also in arrears", "93.00",
			[]string{"01-01 join fee 31.00" + whole + " arrears", "01-31T23:45 change fee 62.00" + whole, "02-02 wait"}},
		{"a fee by anniversary then begins at its own hour: 14 days, and 17 from 1 February", "31.00",
			[]string{"01-18T13 join fee 31.00" + whole + " days", "01-31T23:45 change fee 31.00 month days",
				"02-01T05 wait", "02-02 wait"}},
		{"also under another name, and the set-up is charged once", "40.00",
			[]string{"01-18T13 join fee 31.00" + whole + " days",
				"01-31T23:45 change rental 31.00 month days; setup 9.00 once", "02-01T05 wait", "02-02 wait"}},
		{"and if a version has added it: 14 days, February, and 17 days", "62.00",
			[]string{"01-18T13 join fee 31.00" + monthly, "01-25 version fee 31.00" + monthly + "; tv 31.00 month days",
				"02-01T05 wait", "02-02 wait"}},
		{"days that were carried over are not refunded by a pause", "365.00",
			[]string{"01-01 join rent 365.00 year", "01-11 change fee 62.00" + monthly, "01-15 pause", "01-25 resume"}},
		{"a carried amount does not pay the old plan's fee in arrears", "375.00",
			[]string{"01-01 join fee 365.00 year; rent 31.00" + arrears, "01-11 change fee 93.00" + monthly}},
		{"a pause leaves its period paid", "31.00", []string{"01-01 join fee 31.00" + monthly, "01-11 pause", "01-30 wait"}},
		{"its days come back with the period's end", "10.00",
			[]string{"01-01 join fee 31.00" + whole, "01-11 pause", "01-20 wait", "02-01 wait"}},
		{"two pauses of 5 and 3 days, and the last 6 days unused", "17.00",
			[]string{"01-01 join fee 31.00" + monthly, "01-05 pause", "01-10 resume", "01-15 pause", "01-18 resume",
				"01-25T10 leave"}},
		{"an end in a pause returns all days from the pause", "10.00",
			[]string{"01-01 join fee 31.00" + monthly, "01-11 pause", "01-20T10 leave"}},
		{"a period that runs on stays paused: 10 and 11 days at 2.00", "42.00",
			[]string{"01-01 join fee 62.00" + whole, "01-11 pause", "01-15 change fee 20.00" + monthly, "01-21 resume",
				"01-31 wait"}},
		{"an upgrade in a pause: 10 days at 1.00, 11 at 2.00, and February", "94.00",
			[]string{"01-01 join fee 31.00" + whole, "01-11 pause", "01-15 change fee 62.00" + monthly, "01-21 resume",
				"02-01 wait"}},
		{"a full refund ends with the period", "31.00",
			[]string{"01-01 join fee 31.00 month calendar full", "01-31T10 leave"}},
		{"a split period is one of a promotion's three: 14.00, 3.50 + 3.50 + 7.00, 14.00 and 28.00", "70.00",
			[]string{"01-01 join half; fee 28.00" + arrears, "02-08 pause", "02-15 resume",
				"02-22 version half; fee 56.00" + arrears,
				"03-01 version half; rental 28.00" + arrears, "05-01 wait"}},
		{"and across a change to a plan with the same promotion", "77.50",
			[]string{"01-01 join half; fee 31.00" + monthly, "03-01 change half; rental 31.00" + monthly, "04-01 wait"}},
		{"a later plan does not start it again: 15.50, and four whole months", "139.50",
			[]string{"01-01 join half; fee 31.00" + monthly, "02-01 change fee 31.00" + monthly,
				"05-01 change half; rental 31.00" + monthly}},
		{"the first plan's periods end it: 3.50 for a week, 10.50 for 21 days, and February", "45.00",
			[]string{"01-04 join half; fee 7.00 week days unused", "01-11 change half; fee 31.00" + monthly, "02-01 wait"}},
		{"three months at half price, across a new name", "77.50",
			[]string{"01-01 join half; fee 31.00" + monthly, "02-10 version half; rental 31.00" + monthly, "04-01 wait"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			// The result is the same if the contract is rebuilt from its ledger after any step.
			for restored := -1; restored < len(c.steps)-1; restored++ {
				s := &subscriber{t: t}
				for i, step := range c.steps {
					words := append(strings.SplitN(step, " ", 3), "")
					if s.do(berlin(t, words[0]), words[1], words[2]); i == restored {
						s.do(s.now+1800, "restore", "")
					}
				}
				if s.total.String() != c.want {
					t.Errorf("restored after step %d: charged %s, want %s", restored, s.total, c.want)
				}
			}
		})
	}
}

func TestNoFeeDependsOnTheHour(t *testing.T) {
	for _, c := range []struct{ fee, steps, want string }{
		{"month", "01-11 change fee 62.00 month", "72.00"},      // 10 days at 1.00, and a new month
		{"month", "01-11 change fee 62.00 month days", "52.00"}, // and 21 days at 2.00
		{"month days arrears", "01-11 change fee 62.00 month days", "52.00"},
		{"month days unused", "01-11 leave", "11.00"},
		{"month days arrears", "01-11 leave", "11.00"},
		{"month", "01-11 pause, 01-21 resume", "21.00"},
		{"month", "01-11 pause, 02-01 resume, 02-02 wait", "41.00"},
		{"month", "01-11 pause, 02-15 resume", "25.50"},
		{"month arrears", "01-11 pause, 01-21 resume, 02-02 wait", "21.00"},
	} {
		for hours := range 27 { // each of the sale and the first two steps is at 08:00, 12:00 or 14:00
			hour := func() string {
				defer func() { hours /= 3 }()
				return []string{"T08", "T12", "T14"}[hours%3]
			}
			s := &subscriber{t: t}
			s.do(berlin(t, "01-01"+hour()), "join", "fee 31.00 "+c.fee)
			for step := range strings.SplitSeq(c.steps, ", ") {
				words := append(strings.SplitN(step, " ", 3), "")
				s.do(berlin(t, words[0]+hour()), words[1], words[2])
			}
			if s.total.String() != c.want {
				t.Errorf("%s; %s: charged %s, want %s; ledger %v", c.fee, c.steps, s.total, c.want, s.entries)
			}
		}
	}
}

func drawFees(t *rapid.T, name string) string {
	return name + rapid.SampledFrom([]string{" 10.00 month", " 31.00 month", " 62.00 month", " 120.00 year",
		" 730.00 year"}).Draw(t, "price") +
		rapid.SampledFrom([]string{"", " calendar"}).Draw(t, "anchor") +
		rapid.SampledFrom([]string{"", " days"}).Draw(t, "proration") +
		rapid.SampledFrom([]string{"", " unused", " full", " arrears"}).Draw(t, "terms")
}

func TestRenamingAFeeChangesNoAmount(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		plain, renamed := &subscriber{t: t}, &subscriber{t: t}
		at, fees := berlin(t, "01-05T10"), "half; "+drawFees(t, "fee")
		both := func(action, fees string) {
			plain.do(at, action, fees)
			renamed.do(at, action, fees)
		}
		both("join", fees)
		for i := range 8 {
			at += rapid.Int64Range(1, 60*24).Draw(t, "hours") * 3600
			switch rapid.IntRange(0, 3).Draw(t, "action") {
			case 0:
				fees = "half; " + drawFees(t, fmt.Sprint("other", i))
				both("change", fees)
			case 1:
				both(map[bool]string{true: "pause", false: "resume"}[plain.paused == 0], "")
			default:
				fees = strings.Replace(fees, "; ", "; new", 1)
				renamed.do(at, "version", fees)
			}
		}
		at += 3600
		if both("leave", ""); plain.total != renamed.total {
			t.Fatalf("charged %s, and %s with the new names", plain.total, renamed.total)
		}
	})
}

func TestEffectsOfAVersion(t *testing.T) {
	for _, c := range []struct{ old, next, want string }{
		{"fee 31.00 month calendar", "fee 31.00 month calendar; setup 9.00 once", ""},
		{"fee 31.00 month calendar", "fee 62.00 month calendar", "fee>fee 04-01 04-01"},
		{"fee 31.00 month calendar arrears", "fee 62.00 month calendar arrears", "fee>fee 03-10 03-10"},
		{"fee 31.00 month", "rental 62.00 month", "fee>rental 03-10 04-09"},
		{"fee 365.00 year calendar; tv 5.00 month calendar", "fee 365.00 year calendar", "tv> 04-01 04-01"},
		{"fee 365.00 year calendar", "fee 365.00 year calendar; tv 5.00 month calendar", ">tv 01-01 01-01"},
	} {
		old, next := offering(t, "plan", 1, c.old), offering(t, "plan", 2, c.next)
		effects, err := contract.Effects(old, next, berlin(t, "03-10"))
		name := func(r *tariff.Recurring) string { return cmp.Or(r, &tariff.Recurring{}).Name }
		day := func(at int64) string {
			n, _ := old.Rating.Local(at)
			_, month, date := tariff.Civil(n)
			return fmt.Sprintf("%02d-%02d", month, date)
		}
		got := ""
		for _, e := range effects {
			got += fmt.Sprintf("%s>%s %s %s", name(e.Old), name(e.New), day(e.From), day(e.By))
		}
		if got != c.want || err != nil {
			t.Errorf("%s, then %s: got %q, %v; want %q", c.old, c.next, got, err, c.want)
		}
	}
}

// The other system has charged 31.00 for January.
func TestAChangeOfImportedDays(t *testing.T) {
	for _, c := range []struct{ name, price, want string }{
		{"a dearer plan costs the difference for 21 days, and February", "62.00", "83.00"},
		{"a cheaper plan begins in February", "20.00", "20.00"},
	} {
		s := &subscriber{t: t, plan: offering(t, "old", 1, "fee 31.00 month calendar days unused")}
		s.plan.Activate(&s.state, berlin(t, "01-05"))
		s.plan.TakeOver(&s.state, berlin(t, "02-01"))
		s.do(berlin(t, "01-11"), "change", "fee "+c.price+" month calendar days unused")
		if s.renew(berlin(t, "02-01")); s.total.String() != c.want {
			t.Errorf("%s: charged %s, want %s", c.name, s.total, c.want)
		}
	}
}
