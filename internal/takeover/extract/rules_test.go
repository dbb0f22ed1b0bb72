package extract_test

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/check"
	"meridian/internal/takeover/mariadbtest"
	"meridian/internal/takeover/pack"
)

// ruleCase is a file of testdata, and what the application itself does with its rows.
type ruleCase struct {
	file string
	// By login, parts of "STATUS PASSWORD paid DATE from DATE to DATE PRICE/PERIOD DOWN/UP; ANSWER DOWN/UP ends DATE".
	// A second service of a login follows the first.
	logins   map[string]string
	findings []string // parts of "RULE AMOUNT ROWS MESSAGE"
	payments money.Amount
}

// describe puts each login's subscription and the old system's answer into words.
func describe(t *testing.T, p *pack.Package) map[string]string {
	t.Helper()
	date := func(at time.Time) string {
		if at.IsZero() {
			return "-"
		}
		return strings.TrimSuffix(at.In(p.Location()).Format("2006-01-02 15:04"), " 00:00")
	}
	speed := func(down, up int64, unknown bool) string {
		if unknown {
			return "unknown"
		}
		return fmt.Sprint(down, "/", up)
	}
	out := map[string]string{}
	for _, s := range all[pack.Subscription](t, p) {
		plan := find(t, p, func(p pack.Plan) bool { return p.ID == s.Plan })
		a := find(t, p, func(a pack.Access) bool { return a.Subscription == s.ID && a.Login == s.Login })
		out[s.Login] += fmt.Sprintf("%s %s paid %s from %s to %s %v/%s %s; %s %s ends %s.", s.Status,
			cmp.Or(s.Password, s.PasswordType), date(s.PaidUntil), date(s.StartsAt), date(s.EndsAt),
			cmp.Or(s.Price, &plan.Price), plan.Period, speed(cmp.Or(s.DownKbps, plan.DownKbps), cmp.Or(s.UpKbps, plan.UpKbps), plan.SpeedUnknown),
			a.Answer, speed(a.DownKbps, a.UpKbps, a.SpeedUnknown), date(a.EndsAt))
		if s.NextPlan != "" {
			out[s.Login] += fmt.Sprintf(" Plan %s from %s.", s.NextPlan, date(s.NextPlanAt))
		}
	}
	return out
}

func (c ruleCase) run(t *testing.T, server *mariadbtest.Server) {
	data, err := os.ReadFile("testdata/" + c.file)
	if err != nil {
		t.Fatal(err)
	}
	system, _, _ := strings.Cut(c.file, ".")
	o := load(t, server, system, data)
	o.At = time.Date(2026, 12, 27, 13, 20, 0, 0, time.UTC)
	p, _ := run(t, o)
	got := describe(t, p)
	for login, want := range c.logins {
		if slices.ContainsFunc(strings.Split(want, " … "), func(part string) bool { return !strings.Contains(got[login], part) }) {
			t.Errorf("%s is %q, want %q", login, got[login], want)
		}
	}
	if len(got) != len(c.logins) {
		t.Errorf("got %d logins, want %d", len(got), len(c.logins))
	}
	var found string
	for _, f := range findings(t, p) {
		if found += fmt.Sprintln(f.Rule, f.Amount, f.Rows, f.Message); f.Severity == check.Critical {
			t.Errorf("critical: %s", f.Message)
		}
	}
	for _, want := range c.findings {
		if !strings.Contains(found, want) {
			t.Errorf("no finding has %q:\n%s", want, found)
		}
	}
	var sum money.Amount
	for _, e := range all[pack.Payment](t, p) {
		sum += e.Amount
	}
	if sum != c.payments {
		t.Errorf("the payments add up to %v, want %v", sum, c.payments)
	}
}

// lapsed is a login whose prepaid time is over, which is no bar.
const lapsed = "suspended … ; reject"

func freeRADIUSRules() ruleCase {
	const refused = "blocked … ; reject"
	return ruleCase{file: "freeradius.sql", logins: map[string]string{
		"first": "active … 2000/1000; accept 2000/1000", "through": "20000/10000; accept 20000/10000", "emptygroup": "0/0; accept 0/0",
		"unreached": "active … accept 2000/1000", "disabled": "blocked … 2000/1000; reject",
		"nogroups": "active … accept 0/0", "atnas": "active … accept 2000/1000",
		"ownwins": "4000/3000; accept 4000/3000", "groupwins": "20000/10000; accept 20000/10000", "wispr": "8000/1000; accept 8000/1000",
		"policy": "unknown; accept unknown", "garbled": "unknown; accept unknown", "profile": "active profile-pw … 20000/10000; accept",
		"groupend": lapsed, "anyorder": "to 2027-01-05 18:30 … ends 2027-01-05 18:30", "iso": refused,
		"compared": refused, "equals": refused, "old": "blocked old-pw", "oldonline": "active oldonline-pw",
		"noeffect": "active … accept", "nopassword": refused,
		"twice": "active twice-pw", "salted": "active dj2l", "header": "active dj2l", "guest": "active any … accept",
		"spent": lapsed, "hours": "active … accept", "period": "to 2026-12-30 10:00 … accept",
	}, findings: []string{"the check item Login-Time", "Max-All-Session",
		"(radgroupreply:4)] The extract reports: the attribute Cisco-AVPair", `group "off" would refuse`,
		"NAS-IP-Address ==", `The speed of plan "cisco" is unknown`, "two passwords"}}
}

func ruleCases() []ruleCase {
	const refused = "blocked … ; reject"
	return []ruleCase{freeRADIUSRules(), {
		file: "daloradius.sql", payments: 232e6,
		logins: map[string]string{
			"passover": lapsed, "noplanover": lapsed, "expired": "suspended … paid 2026-12-10 from - to - … reject",
			"off":  refused,
			"pass": "active … to 2027-01-10 0.00/ … accept 20000/5000 ends 2027-01-10", "noplan": "active … to 2027-01-20 … ends 2027-01-20",
			"prepaid": "active … paid 2027-01-01 from - to - 22.00/1 month", "postpaid": "active … paid 2027-01-01 from - to - 50.00/1 month 20000/5000",
			"PIN1234": "active any … accept", "oddmethod": "accept", "markedpaid": "paid 2027-01-01 … accept", "neverbilled": "paid 2027-01-05 … accept",
		},
		findings: []string{
			`(payment:912)] The extract reports: the payment method "99" is unknown`, "changed-row 44.00",
			"(invoice:1012)] The extract reports: the invoice is marked as paid", "no invoice covers",
		},
	}, {
		file: "abills.sql", payments: 13701e6,
		logins: map[string]string{
			"tvunpaid": "suspended … paid 2026-12-01 … reject", "tvanniv": "active … paid 2027-01-03 … accept",
			"holdup": "paused … paid 2026-12-01 … reject … Plan 3 from 2027-02-01",
			"debtor": "suspended … paid 2027-01-01 … reject", "future": "active … paid - from 2027-01-15 … reject",
			"newline": "active … paid 2027-01-01 … accept 20000/2000 ends 2027-02-01",
			"annual":  "paid 2027-10-01 from - to - 5000.00/1 year … accept 80000/8000 ends 2027-10-01", "pairs": "20000/20000; accept 20000/20000",
			"twolines": "500.00/1 month 20000/2000; accept … 800.00/1 month 30000/3000; accept",
			"credit":   "active … accept", "leaving": "to 2027-01-01 … ends 2027-01-01", "odd": refused,
		},
		findings: []string{"the status 42 is unknown", `change of status to "4:1" on 2027-01-05`, `change of tp to "3:9"`},
	}, {
		file: "phpnuxbill.sql", payments: 1400e6,
		logins: map[string]string{
			"radius": "active ppp-radius", "hotspot": "active hotspot-pw", "router@net": "active ppp-router … accept 10000/512 ends 2027-01-10",
			"saver": "accept … ends 2027-02-10", "giver": "accept", "taker": "accept", "lapsed": "paused … reject",
		},
		findings: []string{`the payment method "Paygate" is unknown`},
	}, {
		file: "mikrotik.rsc",
		logins: map[string]string{
			"shaped": "unknown; accept unknown", "isolated": "unknown; accept unknown",
			"plain": "8000/2000; accept 8000/2000", "stopped": refused,
		},
		findings: []string{`plan "shaped" is unknown`, `plan "isolated" is unknown`, "may be in parent-queue"},
	}}
}
