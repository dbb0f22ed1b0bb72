package acceptance

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"meridian/central/office/billing/collections"
	"meridian/central/office/testkit"
	"meridian/internal/pure/zones"
)

const sandboxPlans = `
id: home
name: Home 100
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 31.00, every: month, anchor: calendar, proration: actual-days, cancel: unused}]
profile: {session_limit: 1, interim: 60s, up: 20Mbit, down: 100Mbit}
overrun: owed
---
id: anniversary
name: By the month
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 20.00, every: month, proration: actual-days, cancel: unused}]
promotions: [{id: welcome, name: Welcome, kind: discount, applies: [monthly fee], percent: 50%, periods: 3, order: 1}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: daily
name: By the day
currency: EUR
service: internet
recurring: [{name: daily fee, price: 1.00, every: day, anchor: calendar, proration: none}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: metered
name: By the gigabyte
currency: EUR
service: internet
usage: [{name: usage, unit: bytes, rates: [{price: 0.10 per GB}]}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 500MB, ttl: 180s}
overrun: owed
`

// sandboxSite is a running sandbox in Berlin.
type sandboxSite struct {
	*host
	up   *process
	api  *testkit.Client
	zone *time.Location
}

// openSandbox runs the directory billing of a host.
func openSandbox(h *host, flags string) *sandboxSite {
	h.t.Helper()
	zone, err := zones.Load(zones.Latest, "Europe/Berlin")
	if err != nil {
		h.t.Fatal(err)
	}
	h.env = "export MERIDIAN_DIR=billing"
	s := &sandboxSite{host: h, up: h.serve("meridian up --dir billing " + flags), zone: zone}
	s.api = testkit.NewClient(h.t, h.expose("8080"), readFile(h.t, h.dir, "billing", "keys", "admin.token"))
	return s
}

// newRehearsal creates a sandbox with sandboxPlans, scheduled billing and a collections policy.
func newRehearsal(t *testing.T, start string) *sandboxSite {
	h := newHost(t)
	emptyDatabase.CopyTo(t, filepath.Join(h.dir, "billing"))
	s := openSandbox(h, "--sandbox --zone Europe/Berlin --start '"+start+"'")
	s.write("plans.yaml", sandboxPlans)
	s.run("meridian ctl catalog publish plans.yaml && meridian ctl billing settings --scheduled")
	s.api.Post("/v1/collections/policies", `{"class":"standard","active":true,"steps":[{"days":1,"action":"remind"},
		{"days":7,"action":"late_fee","fee":"5.00"},{"days":10,"action":"slow_down","speed_kbps":512},{"days":18,"action":"suspend"}]}`, nil)
	return s
}

// subscribe adds a customer whose ids are the login. It is postpaid without a deposit.
func (s *sandboxSite) subscribe(login, offering, deposit string) {
	s.api.Post("/v1/customers", map[string]any{"id": login, "kind": "individual", "name": login, "emails": []string{login + "@example.org"}}, nil)
	s.api.Post("/v1/accounts", map[string]any{"id": login, "customer": login, "currency": "EUR"}, nil)
	if deposit == "" {
		s.api.Post("/v1/accounts/"+login+"/credit-limit", `{"amount":"200.00","kind":"fixed"}`, nil)
	} else {
		s.api.Post("/v1/deposits", map[string]any{"account": login, "amount": deposit, "method": "cash"}, nil)
	}
	s.api.Post("/v1/subscriptions", map[string]any{
		"id": login, "account": login, "home": "main", "login": login, "password": "first", "offering": offering,
	}, nil)
}

// advance returns the command's table. A year takes longer than other commands may.
func (s *sandboxSite) advance(flags string) string {
	s.t.Helper()
	p := s.start("meridian ctl clock advance --output table " + flags)
	if status := p.wait(s.t, longPatience); status != 0 {
		s.t.Fatalf("clock advance %s: status %d\n%s", flags, status, p.output())
	}
	return p.output()
}

type sandboxClock struct {
	Now     time.Time
	Advance struct{ State, Waiting string }
}

func (s *sandboxSite) clock() (c sandboxClock) {
	s.api.Get("/v1/clock", &c)
	return c
}

// radius requires Anna's first login attempt to get a reply with the texts.
func (s *sandboxSite) radius(texts ...string) {
	s.t.Helper()
	out, _ := s.try("echo 'User-Name=anna, User-Password=first, NAS-Port=1' | radclient -x -r 10 -t 2 127.0.0.1:1812 auth '" + secret + "'")
	if slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(out, text) }) {
		s.t.Fatalf("at %s, want %q in:\n%s", s.clock().Now, texts, out)
	}
}

type statementLine struct {
	At           time.Time
	Kind, Amount string
}

func (s *sandboxSite) statement(account string) []statementLine {
	var out struct{ Lines []statementLine }
	s.api.Get("/v1/accounts/"+account+"/statement", &out)
	return out.Lines
}

func (s *sandboxSite) invoices(account string) (out []string) {
	var list struct {
		Items []struct{ Number, Date, Total, Open string }
	}
	s.api.Get("/v1/invoices?limit=100&account="+account, &list)
	for _, v := range slices.Backward(list.Items) {
		out = append(out, strings.Join([]string{v.Date, v.Total, v.Open, v.Number}, " "))
	}
	return out
}

func TestDeepADebtorIsCollectedOnThePolicysDates(t *testing.T) {
	t.Parallel()
	s := newRehearsal(t, "2028-01-10 10:00")
	s.run("echo '" + secret + "' | meridian ctl nas create --id bng-1 --address 127.0.0.1 --vendor mikrotik")
	s.api.Post("/v1/collections/calendar", `{"weekend":["saturday","sunday"],"holidays":[],"from_hour":9,"until_hour":17}`, nil)
	s.subscribe("anna", "home", "")

	summary := s.advance("--to '2028-02-25 08:30'")
	for _, want := range []string{"It is 2028-02-25 08:30 CET", "done", "fee.charged", "invoice.issued", "collection.step"} {
		if !strings.Contains(summary, want) {
			t.Errorf("%q is missing from the summary:\n%s", want, summary)
		}
	}
	s.radius("Access-Accept", "20M/100M")
	s.advance("--by 1hour")
	s.radius("Access-Accept", "512k/512k")
	s.advance("--to '2028-03-06 08:30'") // the suspension was due on Saturday
	s.radius("Access-Accept", "512k/512k")
	s.advance("--by 1hour")
	s.radius("Access-Reject")

	var debt collections.AccountCollections
	s.api.Get("/v1/accounts/anna/collections", &debt)
	var steps []string
	for _, step := range slices.Backward(debt.Steps) {
		steps = append(steps, fmt.Sprint(step.At.In(s.zone).Format("01-02 15:04 "), step.Action, " ", step.Amount))
	}
	// The first invoice has 22 days of January and all of February, and is due on 15 February.
	want := "[02-16 00:00 remind 53.00 02-22 00:00 late_fee 5.00 02-25 09:00 slow_down 53.00 03-06 09:00 suspend 53.00]"
	if invoices := s.invoices("anna"); fmt.Sprint(steps) != want || !strings.HasPrefix(invoices[0], "2028-02-01 53.00 53.00") {
		t.Errorf("steps %q, invoices %q", steps, invoices)
	}

	s.advance("--by 2days")
	s.run("meridian ctl deposit --login anna --amount 100.00")
	s.advance("--by 1minute") // returns when the region has the payment
	s.radius("Access-Accept", "20M/100M")

	// A real NAS dates its requests by the real calendar.
	s.run(fmt.Sprintf("echo 'User-Name=anna, NAS-Port=1, Acct-Session-Id=s1, Acct-Status-Type=Start, Event-Timestamp=%d' | "+
		"radclient -r 10 -t 2 127.0.0.1:1813 acct '%s'", time.Now().Unix(), secret))
	if sessions := s.run("meridian ctl edge sessions"); !strings.Contains(sessions, `"since": "2028-03-08T`) {
		t.Errorf("the session is not at the sandbox's date:\n%s", sessions)
	}
	s.refuses("meridian ctl clock advance --to 2028-03-01", "only moves forward")
	s.run("meridian verify --dir billing")
}

// TestDeepAWinterIsTheSameHoweverItIsAdvanced runs two copies of a sandbox through the winter of a leap year.
func TestDeepAWinterIsTheSameHoweverItIsAdvanced(t *testing.T) {
	t.Parallel()
	const end = "--to 2028-04-01"
	first := newRehearsal(t, "2027-10-31 00:15")
	accounts := [][3]string{{"monthly", "anniversary", "400.00"}, {"daily", "daily", "400.00"}, {"short", "home", "100.00"}, {"never", "home", ""}}
	for _, a := range accounts {
		first.subscribe(a[0], a[1], a[2])
	}
	// The rest behave as the seed has it, and use the network.
	habits := "monthly=never,daily=never,short=never,never=never"
	for i := range 6 { // each plan, with and without money
		a := [3]string{fmt.Sprint("other", i), []string{"home", "anniversary", "metered"}[i%3], []string{"", "25.00"}[i%2]}
		first.subscribe(a[0], a[1], a[2])
		accounts = append(accounts, a)
	}
	first.advance("--by 1hour --seed 7 --pay-late 40 --habit " + habits)
	first.up.stop(t, patience)

	ways := map[string]func(*sandboxSite){
		"at once": func(s *sandboxSite) { s.advance(end) },
		"by weeks, then interrupted": func(s *sandboxSite) {
			for range 4 {
				s.advance("--by 1week")
			}
			s.advanceThroughFailures(end)
		},
	}
	books := make(chan [2]string, len(ways))
	t.Run("ways", func(t *testing.T) {
		for name, advance := range ways {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				h := newHost(t)
				h.run("cp -a '" + first.dir + "/billing' .")
				s := openSandbox(h, "")
				advance(s)
				s.run("meridian verify --dir billing")
				s.checkCalendar()
				var all []string
				for _, a := range accounts {
					for _, line := range s.statement(a[0]) {
						all = append(all, fmt.Sprint(a[0], line.At.In(s.zone).Format(" 2006-01-02 "), line.Kind, " ", line.Amount))
					}
					all = append(all, s.invoices(a[0])...)
				}
				slices.Sort(all) // payments of one instant are listed by their random ids
				books <- [2]string{name, strings.Join(all, "\n")}
			})
		}
	})
	close(books)
	reference := <-books
	for other := range books {
		a, b := strings.Split(reference[1]+"\nend", "\n"), strings.Split(other[1]+"\nend", "\n")
		for i := range min(len(a), len(b)) {
			if a[i] != b[i] {
				t.Fatalf("line %d is %q %s, and %q %s", i, a[i], reference[0], b[i], other[0])
			}
		}
	}
}

// advanceThroughFailures stops the command with Ctrl-C, resumes, and kills each process once on the way.
func (s *sandboxSite) advanceThroughFailures(flags string) {
	passes := func(month time.Month) {
		eventually(s.t, longPatience, func() error {
			var c sandboxClock
			reply := s.api.Do(http.MethodGet, "/v1/clock", "", nil)
			if err := json.Unmarshal([]byte(reply.Body), &c); err != nil {
				return fmt.Errorf("status %d: %w", reply.Status, err)
			}
			if c.Now.Before(time.Date(2028, month, 1, 0, 0, 0, 0, s.zone)) {
				return fmt.Errorf("the clock is at %+v", c)
			}
			return nil
		})
	}
	p := s.start("meridian ctl clock advance " + flags)
	passes(0) // December of the year before
	p.signal(syscall.SIGINT)
	if status := p.wait(s.t, patience); status != 1 || s.clock().Advance.State != "stopped" {
		s.t.Fatalf("after Ctrl-C: status %d, %+v\n%s", status, s.clock(), p.output())
	}
	s.run("meridian ctl clock show")
	p = s.start("meridian ctl clock advance")
	for i, part := range []string{"centre", "node", "database"} {
		passes(time.January + time.Month(i))
		if err := syscall.Kill(children(s.t, s.up)[part], syscall.SIGKILL); err != nil {
			s.t.Fatal(err)
		}
	}
	if status := p.wait(s.t, longPatience); status != 0 {
		s.t.Fatalf("status %d\n%s", status, p.output())
	}
}

// checkCalendar checks month ends, 29 February and both changes of daylight-saving time.
func (s *sandboxSite) checkCalendar() {
	fees := func(account, layout string) (out []string) {
		for _, line := range s.statement(account) {
			if strings.HasPrefix(line.Amount, "-") {
				out = append(out, line.At.In(s.zone).Format(layout)+" "+line.Amount)
			}
		}
		return out
	}
	want := "[10-31 00h -10.00 11-30 00h -10.00 12-31 00h -10.00 01-31 00h -20.00 02-29 00h -20.00 03-31 00h -20.00]"
	if got := fees("monthly", "01-02 15h"); fmt.Sprint(got) != want {
		s.t.Errorf("the monthly fees are %s", got)
	}
	var days []string // the clock stops at midnight, and renewals are spread over the minutes after it
	for day := time.Date(2027, 10, 31, 0, 0, 0, 0, time.UTC); day.Month() != time.April; day = day.AddDate(0, 0, 1) {
		days = append(days, day.Format(time.DateOnly)+" 00h -1.00")
	}
	if got := fees("daily", "2006-01-02 15h"); !slices.Equal(got, days) {
		s.t.Errorf("the daily fees are %s", got)
	}
	var invoices []string
	for _, v := range s.invoices("daily") {
		invoices = append(invoices, strings.Join(strings.Fields(v)[:2], " "))
	}
	// An invoice has the fees up to and including that of its own day.
	want = "[2027-11-01 2.00 2027-12-01 30.00 2028-01-01 31.00 2028-02-01 31.00 2028-03-01 29.00]"
	if fmt.Sprint(invoices) != want {
		s.t.Errorf("the invoices are %s", invoices)
	}
}
