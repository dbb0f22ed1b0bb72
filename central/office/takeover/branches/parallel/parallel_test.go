//meridian:norace

package parallel

import (
	"slices"
	"testing"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

const eur = money.Micro

// on is midnight in Moscow, in 2026.
func on(month time.Month, d int) time.Time { return time.Date(2026, month, d, 0, 0, 0, 0, moscow) }

var moscow, _ = time.LoadLocation("Europe/Moscow")

// firsts are fees on the 1st of each month from January on. An amount of 0 leaves the month out.
func firsts(amounts ...money.Amount) (fees []Entry) {
	for i, amount := range amounts {
		if amount != 0 {
			fees = append(fees, charge(Fee, on(time.Month(i+1), 1), amount*eur))
		}
	}
	return fees
}

func charge(kind EntryKind, at time.Time, amount money.Amount) Entry {
	return Entry{At: at.Unix(), Amount: amount, Kind: kind, Service: NoService}
}

func online(from, until time.Time, megabytes int64) []Session {
	return []Session{{Start: from.Unix(), Stop: until.Unix(), Bytes: megabytes * megabyte}}
}

// replay compares January to June, by an extract of 10 July. The plan cheap is mapped to the offering of flat.
func replay(t *testing.T, accounts ...Account) ([]Line, []Proposal) {
	t.Helper()
	plans := map[string]pack.Plan{
		"flat": {Price: 20 * eur}, "cheap": {Price: 15 * eur}, "thirty": {Price: 10 * eur, Period: "720 hours"},
		"metered": {Price: 5 * eur, IncludedMB: 100, PricePerMB: eur / 50}, "arrears": {Price: 750 * eur, Arrears: true},
		"lost": {Price: 20 * eur}, "tv": {Price: 6 * eur, AddOn: true},
		"debt": {Price: 20 * eur, Calendar: true, IntoDebt: pack.DebtAlways},
	}
	termsOf := func(sub *pack.Subscription, at time.Time) *Terms {
		terms := &Terms{Key: sub.Plan, Plan: plans[sub.Plan]}
		terms.Plan.Price = sub.OldPrice(terms.Plan, at, "EUR")
		mapped := terms.Plan
		if sub.Plan == "cheap" {
			mapped = plans["flat"]
		}
		o, err := Draft(sub.Plan+mapped.Price.String(), mapped, "EUR", "Europe/Moscow")
		if err != nil {
			t.Fatal(err)
		}
		if sub.Plan != "lost" {
			terms.Offering = &o
		}
		return terms
	}
	r := New(&pack.Branch{Currency: "EUR", ExtractedAt: on(7, 10)}, plans, on(1, 1), on(7, 1), termsOf)
	return r.Compare(accounts), r.Proposals()
}

func TestAccountsAreClassed(t *testing.T) {
	type sub = pack.Subscription
	steady := firsts(20, 20, 20, 20, 20, 20, 20)
	and := func(fees []Entry, more ...Entry) []Entry { return slices.Concat(fees, more) }
	var twentieths, thirties []Entry
	for n := range 6 {
		twentieths = append(twentieths, charge(Fee, on(time.Month(n+1), 20), 750*eur))
	}
	for n := range 7 {
		thirties = append(thirties, charge(Fee, on(1, 5+30*n), 10*eur))
	}
	type result struct {
		class, cause string
		charged      money.Amount
		months       int
	}
	cases := []struct {
		name     string
		sub      sub
		history  []pack.PastState
		entries  []Entry
		sessions []Session
		broke    bool // its balance at the extract is 0, and not 1000.00
		want     result
	}{
		{name: "fees", entries: steady, want: result{Equal, "", 120 * eur, 6}},
		{name: "a cent less", entries: and(firsts(20, 20, 0, 20, 20, 20, 20), charge(Fee, on(3, 1), 20*eur-eur/100)),
			want: result{Rounding, "", 120 * eur, 6}},
		{name: "one fee too low", entries: firsts(20, 20, 17, 20, 20, 20, 20), want: result{Unexplained, CauseMore, 120 * eur, 6}},
		{name: "charged twice", entries: and(steady, charge(Fee, on(3, 1), 20*eur)), want: result{Unexplained, CauseLess, 120 * eur, 6}},
		{name: "another price all along", entries: firsts(17, 17, 17, 17, 17, 17, 17), want: result{Unexplained, CauseMore, 120 * eur, 6}},
		{name: "a repair", entries: and(steady, charge(OtherCharge, on(3, 7), 5*eur)), want: result{Equal, "", 125 * eur, 6}},
		{name: "a change that only the fees show", entries: firsts(15, 15, 15, 20, 20, 20, 20), want: result{Equal, "", 105 * eur, 3}},
		{name: "a change in the history", entries: firsts(10, 10, 10, 20, 20, 20, 20),
			history: []pack.PastState{{Time: on(1, 1), Price: new(money.Amount(10 * eur))}, {Time: on(4, 1), Plan: "flat"}},
			want:    result{Equal, "", 90 * eur, 6}},
		{name: "a discount that has ended", sub: sub{DiscountPercent: "50", DiscountUntil: on(3, 1)},
			entries: firsts(10, 10, 20, 20, 20, 20, 20), want: result{Equal, "", 100 * eur, 6}},
		{name: "a change after the period", entries: firsts(15, 15, 15, 15, 15, 15, 20), want: result{Explained, CauseNoMonths, 90 * eur, 0}},
		{name: "a new price", sub: sub{Plan: "cheap"}, entries: firsts(15, 15, 15, 15, 15, 15, 15), want: result{Explained, CausePrice, 120 * eur, 6}},
		{name: "a new price hides nothing", sub: sub{Plan: "cheap"}, entries: firsts(15, 15, 17, 15, 15, 15, 15),
			want: result{Unexplained, CauseMore, 120 * eur, 6}},
		{name: "a late invoice", entries: and(firsts(20, 20, 0, 20, 20, 20, 20), charge(Fee, on(3, 4), 20*eur)),
			want: result{Explained, CauseDays, 120 * eur, 6}},
		{name: "a month without fee or session", entries: firsts(20, 20, 0, 20, 20, 20, 20), want: result{Explained, CauseAssumed, 100 * eur, 6}},
		{name: "a month online without a fee", entries: firsts(20, 20, 0, 20, 20, 20, 20), sessions: online(on(2, 20), on(4, 5), 1),
			want: result{Unexplained, CauseMore, 120 * eur, 6}},
		{name: "blocked", sub: sub{Status: "blocked", PaidUntil: on(4, 1)}, entries: firsts(20, 20, 20), want: result{Equal, "", 60 * eur, 6}},
		{name: "a pause that refunded nothing", entries: steady,
			history: []pack.PastState{{Time: on(3, 10), Status: "paused"}, {Time: on(3, 20), Status: "active"}},
			want:    result{Unexplained, CauseWay, 120*eur - 6_450_000, 6}},
		{name: "out of money", sub: sub{PaidUntil: on(4, 1)}, entries: firsts(20, 20, 20), broke: true, want: result{Equal, "", 60 * eur, 6}},
		{name: "online without money", sub: sub{PaidUntil: on(4, 1)}, entries: firsts(20, 20, 20), broke: true,
			sessions: online(on(4, 5), on(4, 9), 1), want: result{Unexplained, CauseCutOff, 60 * eur, 6}},
		{name: "off with money", entries: steady, want: result{Unexplained, CauseServed, 120 * eur, 6},
			history: []pack.PastState{{Time: on(3, 10), Status: "suspended"}, {Time: on(3, 20), Status: "active"}}},
		{name: "thirty days", sub: sub{Plan: "thirty", PaidUntil: on(8, 3)}, entries: thirties, want: result{Equal, "", 60 * eur, 6}},
		{name: "in arrears on the 20th", sub: sub{Plan: "arrears", PaidUntil: on(6, 20)}, entries: twentieths,
			want: result{Equal, "", 4500 * eur, 6}},
		{name: "over the allowance", sub: sub{Plan: "metered"}, entries: and(firsts(5, 5, 5, 5, 5, 5, 5), charge(Usage, on(3, 9), eur)),
			sessions: online(on(3, 5), on(3, 9), 150), want: result{Equal, "", 31 * eur, 6}},
		{name: "usage that was not charged", sub: sub{Plan: "metered"}, entries: firsts(5, 5, 5, 5, 5, 5, 5),
			sessions: online(on(3, 5), on(3, 9), 150), want: result{Unexplained, CauseUsage, 31 * eur, 6}},
		{name: "not mapped", sub: sub{Plan: "lost"}, entries: steady, want: result{Unexplained, CauseUnmapped, 120 * eur, 6}},
	}
	for _, c := range cases {
		if c.sub.Plan == "" {
			c.sub.Plan = "flat"
		}
		if c.sub.PaidUntil.IsZero() {
			c.sub.PaidUntil = on(8, 1)
		}
		a := Account{Prepaid: true, Services: []Service{{c.sub, c.history}}, Entries: slices.Clone(c.entries), Sessions: c.sessions}
		if !c.broke {
			a.Balance = 1000 * eur
		}
		lines, _ := replay(t, a)
		if got := (result{lines[0].Class, lines[0].Cause, lines[0].New, len(lines[0].Months)}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

// The account starts at 0.00 and never pays, so the fee of 1 March takes it below a credit of 50.00.
func TestLastingCreditStopsAPlanThatChargesIntoDebt(t *testing.T) {
	for name, c := range map[string]struct {
		month  time.Month
		cutOff int
	}{"within the credit": {2, 0}, "beyond it": {3, 5}} {
		lines, _ := replay(t, Account{
			Account:  pack.Account{Balance: -140 * eur, CreditLimit: 50 * eur},
			Services: []Service{{Subscription: pack.Subscription{Plan: "debt", PaidUntil: on(8, 1)}}},
			Entries:  firsts(20, 20, 20, 20, 20, 20, 20),
			Sessions: online(on(c.month, 5), on(c.month, 9), 1),
		})
		if l := lines[0]; l.CutOff != c.cutOff || (l.Class == Unexplained) != (c.cutOff > 0) {
			t.Errorf("online %s: %s with %d days cut off, want %d", name, l.Class, l.CutOff, c.cutOff)
		}
	}
}

func TestOneInvoiceForSeveralServicesIsReplayedFromItsLastChange(t *testing.T) {
	services := []Service{
		{Subscription: pack.Subscription{Plan: "flat", PaidUntil: on(8, 1)}},
		{Subscription: pack.Subscription{Plan: "tv", PaidUntil: on(8, 1), Since: on(5, 1)}},
	}
	lines, _ := replay(t, Account{Services: services, Entries: firsts(15, 15, 20, 20, 26, 26, 26)})
	if l := lines[0]; l.Class != Equal || len(l.Months) != 4 || l.New != 122*eur {
		t.Errorf("got %+v", l)
	}
}

func TestTheLastFeeInArrearsIsReplayedWithItsInvoice(t *testing.T) {
	ended := pack.Subscription{Plan: "arrears", Status: "closed", PaidUntil: on(4, 1), EndsAt: on(4, 1)}
	services := []Service{{Subscription: ended}, {Subscription: pack.Subscription{Plan: "flat", PaidUntil: on(8, 1)}}}
	lines, _ := replay(t, Account{Services: services, Entries: firsts(770, 770, 770, 770, 20, 20, 20)},
		Account{Services: []Service{services[0], services[0]}, Entries: firsts(1500, 1500, 1500, 1500)})
	for _, l := range lines {
		if l.Class != Equal || len(l.Months) < 3 {
			t.Errorf("got %+v", l)
		}
	}
}

func TestFeesInArrearsAreNamed(t *testing.T) {
	service := Service{Subscription: pack.Subscription{Plan: "flat", PaidUntil: on(7, 1)}}
	lines, proposals := replay(t, Account{Services: []Service{service}, Entries: firsts(20, 20, 20, 20, 20, 20, 20)})
	if lines[0].Cause != CauseWay || len(proposals) != 1 || !proposals[0].Way.Has(Arrears) || proposals[0].Accounts != 1 {
		t.Errorf("the cause is %q, and the proposals are %+v", lines[0].Cause, proposals)
	}
}

func TestOneOddAccountChangesNoPlan(t *testing.T) {
	service := []Service{{Subscription: pack.Subscription{Plan: "flat", PaidUntil: on(8, 1)}}}
	accounts := make([]Account, 10)
	for i := range accounts {
		accounts[i] = Account{Prepaid: true, Services: service, Entries: firsts(20, 20, 20, 20, 20, 20, 20)}
	}
	accounts[0].Balance = -50 * eur
	lines, proposals := replay(t, accounts...)
	if lines[0].Cause != CauseLess || len(proposals) != 0 {
		t.Errorf("the cause is %q, and the proposals are %+v", lines[0].Cause, proposals)
	}
}

func FuzzParseWay(f *testing.F) {
	for _, seed := range []string{"anniversary", "debt+calendar", "daily+arrears", "+", ""} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		way, err := ParseWay(text)
		if again, _ := ParseWay(way.String()); err == nil && again != way {
			t.Errorf("%q is read as %s, and that as %s", text, way, again)
		}
	})
}

func TestRefusals(t *testing.T) {
	b := pack.Branch{HistoryFrom: on(2, 1), ExtractedAt: on(4, 10)}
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
