package parallel

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/sample"
)

const cent = money.Micro / 100

// day is midnight in Moscow, in 2026.
func day(month time.Month, d int) time.Time { return time.Date(2026, month, d, -3, 0, 0, 0, time.UTC) }

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func TestAccountsAreClassed(t *testing.T) {
	type sub = pack.Subscription
	cases := []struct {
		name       string
		sub        sub
		megabytes  map[time.Time]int64
		fee, other money.Amount // in cents, charged in March
		want       string
	}{
		{"a fee", sub{}, nil, 2000, 0, "equal 20.00"},
		{"a cent less", sub{}, nil, 1999, 0, "rounding 20.00"},
		{"two cents less", sub{}, nil, 1998, 0, "unexplained 20.00"},
		{"charged twice", sub{}, nil, 4000, 0, "unexplained 20.00"},
		{"billed on the 31st", sub{PaidUntil: day(5, 31)}, nil, 2000, 0, "equal 20.00"},
		{"due on the 1st and 31st", sub{Plan: "thirty", PaidUntil: day(4, 30)}, nil, 2000, 0, "equal 20.00"},
		{"a repair", sub{}, nil, 2000, 500, "explained 20.00 " + causeOther},
		{"a repair hides nothing", sub{}, nil, 0, 500, "unexplained 20.00"},
		{"a new price", sub{Plan: "cheap"}, nil, 1500, 0, "explained 20.00 " + causePrice},
		{"a new price hides nothing", sub{Plan: "cheap"}, nil, 1700, 0, "unexplained 20.00"},
		{"free", sub{FreeUntil: day(6, 1)}, nil, 0, 0, "explained 20.00 " + causeFree},
		{"joined", sub{Since: day(3, 16)}, nil, 1032, 0, "explained 20.00 " + causeJoined},
		{"joined later", sub{Since: day(4, 2)}, nil, 0, 0, "equal 0.00"},
		{"blocked", sub{Status: "blocked"}, nil, 700, 0, "explained 20.00 " + causeStopped},
		{"expired", sub{PaidUntil: day(2, 1)}, nil, 0, 0, "equal 0.00"},
		{"expired but online", sub{PaidUntil: day(2, 1)}, map[time.Time]int64{day(3, 5): 1}, 0, 0, "unexplained 20.00"},
		{"over the allowance", sub{Plan: "metered"}, map[time.Time]int64{day(2, 20): 900, day(3, 5): 80, day(3, 9): 70, day(4, 2): 900}, 600, 0, "equal 6.00"},
		{"allowance used in February", sub{Plan: "metered", PaidUntil: day(4, 15)},
			map[time.Time]int64{day(2, 20): 100, day(3, 5): 80, day(3, 20): 90}, 660, 0, "equal 6.60"},
		{"not mapped", sub{Plan: "lost"}, nil, 0, 0, "unexplained 0.00 " + causeUnmapped},
	}
	var file bytes.Buffer
	w := pack.NewWriter(&file, pack.Branch{Name: "North", Currency: "EUR", Zone: "Europe/Moscow", ExtractedAt: day(4, 10)})
	offerings := map[string]*tariff.Offering{}
	for _, plan := range []pack.Plan{{ID: "flat", Price: 2000 * cent}, {ID: "cheap", Price: 1500 * cent}, {ID: "free"},
		{ID: "thirty", Price: 1000 * cent, Period: "720 hours"}, {ID: "metered", Price: 500 * cent, IncludedMB: 100, PricePerMB: 2 * cent}} {
		o, err := Draft(plan.ID, plan, "EUR", "Europe/Moscow")
		must(t, err, pack.Add(w, plan))
		offerings[plan.ID] = &o
	}
	offerings["cheap"] = offerings["flat"]
	for _, c := range cases {
		s := c.sub
		s.ID, s.Account, s.Login, s.Plan, s.PaidUntil = c.name, c.name, c.name, cmp.Or(s.Plan, "flat"), cmp.Or(s.PaidUntil, day(5, 1))
		must(t, pack.Add(w, s), pack.Add(w, pack.Account{ID: c.name, Customer: "1"}),
			pack.Add(w, pack.Charge{ID: "march", Account: c.name, Time: day(3, 1), Amount: c.fee * cent}),
			pack.Add(w, pack.Charge{ID: "april", Account: c.name, Time: day(4, 1), Amount: 99 * cent}))
		if c.other != 0 {
			must(t, pack.Add(w, pack.Charge{ID: "repair", Account: c.name, Time: day(3, 7), Amount: c.other * cent, Kind: "other"}))
		}
		for at, n := range c.megabytes {
			must(t, pack.Add(w, pack.Session{Login: c.name, Start: at, Stop: at.Add(time.Hour), UpBytes: megabyte, DownBytes: (n - 1) * megabyte}))
		}
	}
	must(t, w.Close())
	p, err := pack.Read(bytes.NewReader(file.Bytes()), int64(file.Len()))
	must(t, err)
	from, until, err := Period(p.Branch, p.Location(), "", "")
	must(t, err)
	got := map[string]string{}
	sum, err := Run(t.Context(), p, from, until, func(s sub) *tariff.Offering { return offerings[s.Plan] }, func(l Line) error {
		got[l.Account] = strings.TrimSpace(fmt.Sprint(l.Class, " ", l.New, " ", l.Note))
		return nil
	})
	must(t, err)
	for _, c := range cases {
		if got[c.name] != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got[c.name], c.want)
		}
	}
	if sum.Gap != (2+2000+1500+300+2000)*cent || sum.Classes[3].Accounts != 6 {
		t.Errorf("summary %+v", sum)
	}
}

func TestCleanSampleIsEqualInEveryMonth(t *testing.T) {
	for month := time.January; month <= time.December; month++ {
		var file bytes.Buffer
		_, err := sample.Write(&file, "package", sample.Options{
			Subscribers: 100, Months: 6, Clean: true, Zone: "Europe/Berlin", At: day(month, 2), Seed: uint64(month),
		})
		must(t, err)
		p, err := pack.Read(bytes.NewReader(file.Bytes()), int64(file.Len()))
		must(t, err)
		offerings := map[string]*tariff.Offering{}
		for plan, bad := range pack.Rows[pack.Plan](t.Context(), p) {
			o, err := Draft(plan.ID, plan, "EUR", p.Branch.Zone)
			must(t, bad, err)
			offerings[plan.ID] = &o
		}
		from, until, err := Period(p.Branch, p.Location(), "", "")
		must(t, err)
		sum, err := Run(t.Context(), p, from, until, func(s pack.Subscription) *tariff.Offering { return offerings[s.Plan] }, func(Line) error { return nil })
		if err != nil || sum.Classes[0].Accounts != 100 || sum.Classes[0].New == 0 {
			t.Errorf("%s: %+v, %v", month, sum, err)
		}
	}
}

func TestThresholds(t *testing.T) {
	s := Summary{Classes: []Total{{Class: Equal, Accounts: 99, Old: 990}, {Class: Unexplained, Accounts: 1, Old: 10}}, Gap: 5}
	for limits, want := range map[[2]string]int{{"1", "0.5"}: 0, {"0.99", "0.5"}: 1, {"1", "0.49"}: 1, {"0", "0"}: 2} {
		if reasons, err := s.NoGo(limits[0], limits[1]); err != nil || len(reasons) != want {
			t.Errorf("%v: %q, %v", limits, reasons, err)
		}
	}
	if reasons, _ := (Summary{}).NoGo("100", "100"); len(reasons) != 1 {
		t.Error("a period without charges is a go")
	}
}

func TestRefusals(t *testing.T) {
	b := pack.Branch{HistoryFrom: day(2, 1), ExtractedAt: day(4, 10)}
	for _, days := range [][2]string{
		{"2026-03-01", ""}, {"", "2026-03-01"}, {"2026-03-02", "2026-03-01"}, {"2026-01-01", "2026-03-01"},
		{"2026-03-01", "2026-04-10"},
	} {
		if _, _, err := Period(b, time.UTC, days[0], days[1]); err == nil {
			t.Errorf("the period %v was accepted", days)
		}
	}
	for _, plan := range []pack.Plan{{Period: "12 hours"}, {Period: "0 days"}, {Period: " "}, {Price: -1}, {DownKbps: 1 << 62}} {
		if _, err := Draft("x", plan, "EUR", "UTC"); err == nil {
			t.Errorf("%+v was drafted", plan)
		}
	}
}
