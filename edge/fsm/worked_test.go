package fsm

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// worked plays a case that was worked out by hand. Its script is of steps: "@01-31 23:00" lets time
// go by to then, in 2027; "s 10" reports that session s has used 10 MB, or, of offerings by time,
// seconds; "s! 12" is its Stop; "s? 12 -500" is a Stop that was sent 500 s ago; "to b" changes the
// offering, "+5" adds 5.00, "bar" and "unbar" are orders.
type worked struct {
	*region
	start map[string]int64
	used  map[string]int64
	given money.Amount
	timed bool
	n     int
}

func (w *worked) step(step string) {
	w.t.Helper()
	name, arg, _ := strings.Cut(step, " ")
	order := func(o feed.Order) {
		w.n++
		o.ID, o.Subscription = fmt.Sprint("o", w.n), "sub"
		w.feed(feed.KindOrder, o.ID, &o)
		w.want(step, strings.Contains(w.last().Detail, "refused"), false)
		w.tick(1)
	}
	switch {
	case name[0] == '@':
		at, err := time.Parse("2006-01-02 15:04", "2027-"+name[1:]+" "+arg)
		if err != nil {
			w.t.Fatal(err)
		}
		for w.now < at.Unix() {
			w.apply(&command.Acked{Epoch: 1, Seq: w.s.Seq, Hash: w.s.Head})
			w.tick(min(at.Unix()-w.now, 1800))
		}
	case name == "to":
		order(feed.Order{Action: feed.ActionChange, Offering: arg})
	case name == "bar":
		order(feed.Order{Action: feed.ActionBar})
	case name == "unbar":
		order(feed.Order{Action: feed.ActionUnbar})
	case name[0] == '+':
		more, err := money.Parse(name[1:])
		if err != nil {
			w.t.Fatal(err)
		}
		w.given += more
		w.grant(w.given, 0, 0)
	default:
		w.report(name, arg)
	}
}

func (w *worked) report(name, arg string) {
	id, status := strings.TrimRight(name, "!?"), command.Interim
	if id != name {
		status = command.Stop
	}
	var n, ago int64
	fmt.Sscan(arg, &n, &ago)
	seconds := n
	if !w.timed {
		seconds = 0
	}
	if _, begun := w.start[id]; !begun {
		w.start[id] = w.now + ago - seconds
	}
	if !w.timed {
		seconds = w.now + ago - w.start[id]
	}
	octets := uint64(n) * 1_000_000
	if w.timed {
		octets = 0
	}
	w.acct(status, id, w.start[id], seconds, octets)
}

// balances are what is left of each, and what is owed.
func (w *worked) balances() string {
	w.t.Helper()
	w.apply(&command.CutAll{Limit: 100})
	var out []string
	for _, x := range w.s.Account("a") {
		if x.Allowance != "" {
			out = append(out, fmt.Sprintf("%s %d", x.Allowance, x.Available+x.Held))
		} else {
			out = append(out, money.Amount(x.Available+x.Held).String())
		}
	}
	if owed := w.sum(journal.KindOverrun) - w.sum(journal.KindReversed) + w.sum(journal.KindOwed); owed != 0 {
		out = append(out, "owed "+owed.String())
	}
	return strings.Join(out, ", ")
}

func workOut(t *testing.T, cash money.Amount, script string, offerings ...*tariff.Offering) string {
	t.Helper()
	w := &worked{region: newRegion(t, cash, offerings...), start: map[string]int64{}, used: map[string]int64{}, given: cash}
	w.timed = len(offerings[0].Usage) > 0 && offerings[0].Usage[0].Unit == tariff.Seconds
	for _, step := range strings.Split(script, ", ") {
		w.step(step)
	}
	w.reloaded()
	return w.balances()
}

// sheetOf is an offering of its id and what it has of its own.
func sheetOf(t *testing.T, id, own string) *tariff.Offering {
	t.Helper()
	quota := "1MB"
	if strings.Contains(own, "unit: seconds, ") {
		quota = "60s"
	}
	return read(t, "id: "+id+"\nname: "+id+"\ncurrency: EUR\nservice: internet\noverrun: owed\nprofile: {session_limit: 3, interim: 60s}\nreservation: {quota: "+quota+", ttl: 180s}\n"+own)
}

func TestWorkedAtTheEdge(t *testing.T) {
	const (
		plain = `usage: [{name: u, unit: bytes, rates: [{price: 1.00 per MB}]}]`
		dear  = `usage: [{name: u, unit: bytes, rates: [{price: 2.00 per MB}]}]`
		grad  = `rates: [{mode: graduated, tiers: [{up_to: 10MB, price: 1.00 per MB}, {price: 0.50 per MB, flat: "2.00"}]}]`
		vol   = `rates: [{mode: volume, tiers: [{up_to: 10MB, price: 1.00 per MB}, {price: 0.50 per MB}]}]`
		flat  = `rates: [{mode: volume, tiers: [{up_to: 10MB, price: 1.00 per MB, flat: "3.00"}, {price: 0.50 per MB, flat: "5.00"}]}]`
		each  = `usage: [{name: u, unit: bytes, `
		month = each + `counted: period, `
		timed = `usage: [{name: u, unit: seconds, `
		data  = plain + "\nallowances: [{name: data, unit: bytes, "
	)
	for _, c := range []struct {
		why, offering, other string
		cash                 money.Amount
		script, want         string
	}{
		{"10 + 2 + 5 x 0.50", each + grad + `}]`, "", 100, "s 8, s 15", "85.50"},
		{"each session has its own tiers: 13.00 twice", each + grad + `}]`, "", 100, "s 12, t 12", "74.00"},
		{"16 of the month: 10 + 2 + 3", month + grad + `}]`, "", 100, "s 8, t 8", "85.00"},
		{"what began in January is January's, 15.00; 10 of February", month + grad + `}]`, "", 100, "@01-31 23:50, s 8, @02-01 00:30, s 16, s 26", "75.00"},
		{"16 of the month at 0.50", month + vol + `}]`, "", 100, "s 8, t 8", "92.00"},
		{"3 + 8, then 5 + 16 x 0.50", month + flat + `}]`, "", 100, "s 8, t 8", "87.00"},
		{"money has its 5.00 back, and pays 3.00", each + vol + "}]\nallowances: [{name: bonus, unit: money, amount: 5, priority: -1}]", "", 100, "s 8, s 16", "97.00, bonus 0"},
		{"at least 2.00, then 3 x 1.00", each + `min_event: 2, rates: [{price: 1.00 per MB}]}]`, "", 100, "s 1, s 3", "97.00"},
		{"at most 5.00 a session", each + `max_event: 5, rates: [{price: 1.00 per MB}]}]`, "", 100, "s 9, t 3", "92.00"},
		{"at most 5.00 a month", month + `max_period: 5, rates: [{price: 1.00 per MB}]}]`, "", 100, "s 4, t 4", "95.00"},
		{"at most 5.00 a day", month + `every: day, max_period: 5, rates: [{price: 1.00 per MB}]}]`, "", 100, "s 9, @01-16 09:00, t 9", "90.00"},
		{"at least 5.00 a month, for 17 of 31 days", month + `min_period: 5, rates: [{price: 1.00 per MB}]}]`, "", 100, "s 2, @02-01 02:00", "97.26"},
		{"at least 5.00 a month, and not of one in which it is changed", month + `min_period: 5, rates: [{price: 1.00 per MB}]}]`, plain, 100, "s 2, to b, @02-01 02:00", "98.00"},
		{"at least 9.00, whatever the tier", each + `min_event: 9, ` + vol + `}]`, "", 100, "s 8, s 16", "91.00"},
		{"2 are free: 6 x 1.00, then 14 x 0.50", each + `free: {units: 2MB}, ` + vol + `}]`, "", 100, "s 8, s 16", "93.00"},
		{"16 x 0.50, at most 6.00", month + `max_period: 6, ` + vol + `}]`, "", 100, "s 8, t 8", "94.00"},
		{"5 are paid; of 8.00 in all 3.00 are owed", each + vol + `}]`, "", 5, "s 8, s 16", "0.00, owed 3.00"},
		{"blocks of 5, each session its own", each + `rates: [{price: 1.00 per 5MB, next: 5MB}]}]`, "", 100, "s 1, s 5, s 6, t 1", "97.00"},
		{"packages of 5 go on", month + `rates: [{mode: graduated, tiers: [{price: 1.00 per 5MB, step: 5MB}]}]}]`, "", 100, "s 1, t 4, t 5", "98.00"},
		{"5 by the allowance", data + `amount: 5MB}]`, "", 100, "s 8", "97.00, data 0"},
		{"10 at a factor of 2 are 5", data + `amount: 10MB, factor: 2}]`, "", 100, "s 8", "97.00, data 0"},
		{"10 at 3/2 are 6.666667", data + `amount: 10MB, factor: 3/2}]`, "", 100, "s 3, s 8", "98.666667, data 0"},
		{"half of 8 is used before ten", "windows: [{name: night, from: \"22:00\", to: \"06:00\"}]\n" + data + `amount: 5MB, filter: {windows: [night]}}]`, "", 100, "@01-15 21:00, s 0, @01-15 23:00, s 8", "96.00, data 1000000"},
		{"5 a month, 3 of February's", data + `amount: 5MB, every: month, anchor: calendar}]`, "", 100, "s 5, s! 5, @02-01 09:00, t 3", "100.00, data 2000000"},
		{"2 of 4 that are left go on", data + `amount: 5MB, every: month, anchor: calendar, rollover: {max: 2MB, add: true}}]`, "", 100, "s! 1, @02-01 09:00", "100.00, data 7000000"},
		{"tiers go on behind the allowance: 5, then 5 x 1.00, 2.00 and 2 x 0.50", month + grad + "}]\nallowances: [{name: data, unit: bytes, amount: 5MB}]", "", 100, "s 12", "92.00, data 0"},
		{"a fee of 0.05 and two minutes", timed + `rates: [{fee: "0.05", price: 0.10 per minute, first: 60s, next: 60s}]}]`, "", 100, "s! 61", "99.75"},
		{"30 s of the day, 90 s of the evening", "windows: [{name: evening, from: \"18:00\", to: \"20:00\"}]\n" + timed + `rates: [{price: 0.10 per minute}, {price: 0.06 per minute, window: evening}]}]`, "", 100, "@01-15 17:59, s 0, @01-15 18:00, s 60, @01-15 18:01, s 120", "99.84"},
		{"the stretch in which it is changed is the old one's: 3 + 2, then 1 x 2.00", plain, dear, 100, "s 3, @01-15 10:00, to b, @01-15 11:00, s 5, s 6", "93.00"},
		{"there and back: 16 at 0.50, and 4 at 1.00", month + vol + `}]`, plain, 100, "s! 8, @01-15 10:00, to b, @01-15 11:00, t! 4, @01-15 12:00, to a, @01-15 13:00, u! 8", "88.00"},
		{"17 of 31 days, then a month", "recurring: [{name: f, price: \"31.00\", every: month, anchor: calendar, proration: actual-days}]", "", 100, "@02-01 09:00", "52.00"},
		{"17 of 31 days, afterwards", "recurring: [{name: f, price: \"31.00\", every: month, due: arrears, anchor: calendar, proration: actual-days}]", "", 100, "@01-31 23:00, @02-01 09:00", "83.00"},
		{"17.00, 12.00 back, 12 x 2.00", "recurring: [{name: f, price: \"31.00\", every: month, anchor: calendar, proration: actual-days}]",
			"recurring: [{name: g, price: \"62.00\", every: month, anchor: calendar, proration: actual-days}]", 100, "@01-20 10:00, to b", "71.00"},
		{"barred from the 20th to the 25th: 6 days afterwards, then 7", "recurring: [{name: f, price: \"31.00\", every: month, due: arrears, anchor: calendar, proration: actual-days}]", "", 100, "@01-20 10:00, bar, @01-25 10:00, unbar, @02-01 09:00", "87.00"},
		{"5 by the allowance, and of 1 at least 2.00", each + "min_event: 2, rates: [{price: 1.00 per MB}]}]\nallowances: [{name: data, unit: bytes, amount: 5MB}]", "", 100, "s 5, s 6", "98.00, data 0"},
		{"fee and seconds up to 1.00", timed + `rates: [{fee: "0.40", price: 0.10 per 1s, max_cost: 1, after_max: free after}]}]`, "", 100, "s! 10, t! 2", "98.40"},
		{"a step runs over its tier: 1 + 1 + 0.50", each + `rates: [{mode: graduated, tiers: [{up_to: 7MB, price: 1.00 per 5MB, step: 5MB}, {price: 0.50 per 5MB, step: 5MB}]}]}]`, "", 100, "s 12", "97.50"},
		{"at least 2.00 each, one beside the other", month + `min_event: 2, rates: [{price: 1.00 per MB}]}]`, "", 100, "s 1, t 1, s 2, t 3, s 3", "94.00"},
		{"at most 5.00 each: 5 + 3", month + `max_event: 5, rates: [{price: 1.00 per MB}]}]`, "", 100, "s 4, t 3, s 9", "92.00"},
		{"a fee each", month + `rates: [{fee: "0.50", price: 1.00 per MB}]}]`, "", 100, "s 1, t 1, s 2", "96.00"},
		{"5 are free, and then the fee", month + `free: {units: 5MB}, rates: [{fee: "0.50", price: 1.00 per MB}]}]`, "", 100, "s 3, s 6", "98.50"},
		{"a bonus ends at ten: 2 of 8", each + "rates: [{price: 1.00 per MB}]}]\nallowances: [{name: bonus, unit: money, amount: 50, priority: -1, valid_for: 1 day}]", "", 100, "@01-16 07:30, s 0, @01-16 08:00, s 4, @01-16 08:30, s 8", "96.00, bonus 46000000"},
		{"days of Berlin end at 23:00: 5 and 5", "zone: Europe/Berlin\n" + month + `every: day, max_period: 5, rates: [{price: 1.00 per MB}]}]`, "", 100, "s 9, @01-15 22:30, s 10, @01-15 23:30, s 11, @01-16 00:00, s 17, s 18", "90.00"},
		{"it lapses, and goes on when there is money", "recurring: [{name: f, price: \"30.00\", every: 30 days}]", "", 20, "@01-20 08:00, +20, @02-18 08:00, @02-19 09:00, +30, @02-20 09:00", "10.00"},
		{"an allowance without a term ends with its offering", data + `amount: 5MB}]`, plain + "\nallowances: [{name: more, unit: bytes, amount: 3MB}]", 100, "s! 2, @01-15 10:00, to b, @01-15 11:00, t! 4", "99.00, data 0, more 0"},
		{"15 of a week at 0.50, some of them late, and one of the next", month + `every: week, ` + vol + `}]`, "", 100, "s 8, @01-17 23:50, t 1, @01-18 00:20, s! 12 -2400, @01-18 01:00, t! 3, u 1", "91.50"},
	} {
		list := []*tariff.Offering{sheetOf(t, "a", c.offering)}
		if c.other != "" {
			list = append(list, sheetOf(t, "b", c.other))
		}
		for _, o := range list {
			if err := o.Publishable(); err != nil {
				t.Errorf("%s: %v", c.why, err)
			}
		}
		if got := workOut(t, c.cash*eur, c.script, list...); got != c.want {
			t.Errorf("%s (%s): %s, want %s", c.why, c.script, got, c.want)
		}
	}
}
