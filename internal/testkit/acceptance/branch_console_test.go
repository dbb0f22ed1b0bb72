package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/office/customers/records"
	"meridian/central/office/takeover/branches"
	"meridian/internal/web/webtest"
	"meridian/radius/radtest"
)

// consoleTakeover takes a branch over in a browser, beside a real FreeRADIUS.
type consoleTakeover struct {
	*realmSite
	b                 *webtest.Browser
	old, page, secret string
	nas               *radtest.Exchanger
}

func (x *consoleTakeover) step(button string) {
	x.b.Click(button)
	x.b.Wait(`!location.pathname.endsWith("/progress") && document.readyState === "complete"`)
}

func (x *consoleTakeover) add(id string) {
	x.page = "/console/branches/" + id
	x.b.Open("/console/new-branch")
	x.b.Fill("Name", id)
	x.b.Fill("Short id", id)
	x.b.Click("Add branch")
}

func (x *consoleTakeover) gets(login, password, want string) {
	x.t.Helper()
	eventually(x.t, patience, func() error {
		if got := oldLogin(x.t, x.nas, x.ip, x.secret, login, password); got != want {
			return fmt.Errorf("%s gets %s, want %s", login, got, want)
		}
		return nil
	})
}

func (x *consoleTakeover) shadow(server, secret, want string) {
	x.b.Fill("Address of the old server", server)
	x.b.Fill("Shared secret", secret)
	x.b.Tick("Allow unsigned replies", true)
	x.b.Click("Save and test")
	for range 5 { // a busy machine may miss the test's time limit
		if !strings.Contains(x.b.Text(), want) {
			x.b.Open(x.page + "/shadow")
		}
	}
	x.b.See(want)
}

func (x *consoleTakeover) prepare() {
	x.b.Open(x.page + "/map")
	x.b.Click("Keep the old prices")
	x.b.Click("Publish plans")
	x.b.Open(x.page + "/check")
	x.step("Run the check")
	x.b.Open(x.page + "/dry-run")
	x.step("Start a dry run")
	x.b.Open(x.page + "/dry-run/access")
}

func (x *consoleTakeover) wave() {
	x.b.Fill("At most this many accounts", "1000")
	x.b.Click("Continue")
	x.step("Move the accounts")
	x.b.See("Reconciled")
}

func (x *consoleTakeover) rollBack() (file string) {
	x.b.Open(x.page + "/roll-back")
	x.b.Click("Roll back this wave")
	x.b.Fill("Reason", "A rehearsal")
	x.step("Roll back this wave")
	return x.b.Download("Download as CSV")
}

// service waits for a subscription that matches the filters of the list.
func (x *consoleTakeover) service(query string, closed bool) records.Subscription {
	x.t.Helper()
	var found api.List[records.Subscription]
	eventually(x.t, patience, func() error {
		if x.Get("/v1/subscriptions?"+query, &found); len(found.Items) == 0 || closed && found.Items[0].ClosedAt == nil {
			return fmt.Errorf("%s gives %+v", query, found.Items)
		}
		return nil
	})
	return found.Items[0]
}

const oldRows = `CREATE TABLE nas (id serial, nasname text, secret text, type text);
INSERT INTO nas VALUES (1, '@NAS@', 'north-nas-secret', 'other');
INSERT INTO radcheck (username, attribute, op, value)
	SELECT unnest(ARRAY['burst', 'leaves', 'lapsed']), 'Cleartext-Password', ':=', 'old-pw' UNION SELECT 'lapsed', 'Expiration', ':=', '01 Dec 2026';
INSERT INTO radusergroup (username, groupname, priority) VALUES ('burst', 'fast', 1), ('leaves', 'fast', 1), ('lapsed', 'slow', 1);
DELETE FROM radcheck WHERE username = 'zz-last';`

func TestDeepBranchesAreTakenOverFromTheConsole(t *testing.T) {
	t.Parallel()
	ip := network(153) + ".0."
	script, _ := oldDatabase(t, 0)
	database, _ := startFreeRADIUS(t, ip+"2", script+strings.ReplaceAll(oldRows, "@NAS@", ip+"3"))
	x := &consoleTakeover{realmSite: &realmSite{t: t, ip: ip + "1", dir: filepath.Join(t.TempDir(), "billing")}, old: ip + "2"}
	x.connect()
	x.b = webtest.New(t, "http://"+x.ip+":8080")
	x.Post("/v1/users/admin/sign-in/password", map[string]string{"password": "a long enough password"}, nil)
	x.b.Open("/console/sign-in")
	x.b.Fill("Login", "admin")
	x.b.Fill("Password", "a long enough password")
	x.b.Click("Sign in")

	x.nas, x.secret = startOldNAS(t, ip+"3"), "north-nas-secret"
	x.fromFreeRADIUS(database)
	mustRun(t, patience, "psql", database, "-c",
		`INSERT INTO radcheck VALUES (DEFAULT, 'f.plain', 'Cleartext-Password', ':=', 'haslo-1');
		INSERT INTO radreply VALUES (DEFAULT, 'f.plain', 'Mikrotik-Rate-Limit', ':=', '50M/300M'), (DEFAULT, 'f.plain', 'Filter-Id', ':=', 'old')`)
	x.nas, x.secret = startOldNAS(t, ip+"41"), "south-nas-secret"
	x.fromTables(ip)
	x.meridian("verify", "--dir", x.dir)
}

func (x *consoleTakeover) fromFreeRADIUS(database string) {
	const fast = "accept [Mikrotik-Rate-Limit=20M/100M 40M/200M 15M/80M 8/8 Service-Type=Framed-User]"
	zip := filepath.Join(x.t.TempDir(), "north.zip")
	x.meridian("branch", "extract", "--system", "freeradius", "--from", database, "--name", "North", "--currency",
		"EUR", "--zone", "UTC", "--out", zip)
	x.add("north")
	x.b.Attach("north.zip", []byte(readFile(x.t, zip)))
	x.step("Upload the package")
	x.b.Click("Shadow mode")
	x.shadow(x.old+":1999", oldSecret, "Nothing listens on this port")
	x.shadow(x.old, "another-secret", "with the same secret")
	x.shadow(x.old, oldSecret, "The old server answers.")
	x.b.Check("branch-shadow")
	x.gets("burst", "old-pw", fast)

	x.meridian("ctl", "catalog", "publish", x.file("paid.yaml",
		"id: paid\nname: Paid\ncurrency: EUR\nrecurring: [{name: fee, price: 10.00, every: month}]\n"))
	x.branchCommand(0, "map", "north", "--plan", "slow=paid")
	x.prepare()
	x.b.See("Fewer sessions at once")
	x.branchCommand(0, "waive", "north", "sessions", "--reason", "Its new plan has one")
	x.b.Open(x.page + "/new-wave")
	x.wave()

	burst := x.service("login=burst", false)
	x.Post("/v1/subscriptions/password", map[string]string{"subscription": burst.ID, "password": "new-pw"}, nil)
	x.gets("burst", "new-pw", fast)
	x.gets("lapsed", "old-pw", "reject")
	x.meridian("ctl", "deposit", "--login", "lapsed", "--amount", "25")
	x.gets("lapsed", "old-pw", "accept [Framed-Pool=homes]")
	x.Post("/v1/subscriptions/address",
		map[string]string{"subscription": x.service("login=lapsed", false).ID, "address": "10.9.9.9"}, nil)
	x.meridian("ctl", "deposit", "--login", "burst", "--amount", "10")
	x.meridian("ctl", "order", "--login", "burst", "--action", "change_offering", "--offering", "paid")
	x.meridian("ctl", "order", "--login", "leaves", "--action", "terminate")
	x.service("login=leaves", true)
	x.gets("leaves", "old-pw", "reject")

	file := x.rollBack()
	for _, row := range []string{"password,0.00,EUR,new-pw", "ip_address,0.00,EUR,10.9.9.9", "plan,0.00,EUR,paid", "status,0.00,EUR,closed"} {
		if strings.Count(file, row) != 1 {
			x.t.Errorf("the roll-back's file should have %s once:\n%s", row, file)
		}
	}
	for _, login := range []string{"burst", "leaves"} { // at once
		if got := oldLogin(x.t, x.nas, x.ip, x.secret, login, "old-pw"); got != fast {
			x.t.Errorf("after the roll-back, %s gets %s", login, got)
		}
	}
}

func (x *consoleTakeover) fromTables(ip string) {
	const tables, old = "../../takeover/survey/testdata/unknown-system", "accept [Filter-Id=old Mikrotik-Rate-Limit=50M/300M]"
	now := time.Now().UTC()
	recent := func(text string) string { // the tables' December becomes last month
		return regexp.MustCompile(`2026-\d\d-\d\d`).ReplaceAllStringFunc(text, func(date string) string {
			d, _ := time.Parse(time.DateOnly, date)
			return time.Date(now.Year(), now.Month()+d.Month()-13, min(d.Day(), 28), 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
		})
	}
	upload := func() {
		files, _ := os.ReadDir(tables)
		for _, f := range files {
			x.b.Attach(f.Name(), []byte(recent(strings.ReplaceAll(readFile(x.t, tables, f.Name()), "127.0.0.", ip))))
		}
		x.b.Fill("Exported at, if not just now", recent("2026-12-28T02:00"))
		x.step("Upload the package")
	}
	x.add("south")
	upload()
	x.b.See("69.00 zł", "0000-00-00", "This needs your answer.")
	x.b.NotSee("try again")
	x.b.Check("branch-tables")
	for label, answer := range map[string]string{"Currency": "PLN", "Time zone": "Europe/Warsaw", "VAT": "ignore", "Type: Debit": "keep",
		"Status: Blocked": "suspended", "Status: Inactive": "closed", "Status: Disabled": "closed",
		"Portal login": "ignore", "Router": "ignore", "NAS IP": "ignore",
		"Billing type: Recurring": "yes", "Payment type: PayU": "card", "The date in Billing end date is": "first_uncovered_day"} {
		x.b.Fill(label, answer)
	}
	x.step("Save the mapping")
	x.b.Open(x.page + "/extract")
	x.b.Check("branch-extract")
	upload() // the next extract needs no questions
	x.b.See("Światłowód 300", "Not mapped")
	x.b.Click("Shadow mode")
	x.shadow(x.old, oldSecret, "The old server answers.")
	x.gets("f.plain", "haslo-1", old)

	x.prepare()
	x.b.NotSee("a login that would not move") // those of north
	x.b.Click("The NAS would get other attributes")
	x.b.See(`Filter-Id = "old"`)
	x.b.Screenshot("branch-reply")
	x.b.Click("Waive")
	x.b.Fill("Reason", "The filter is not used")
	x.b.Click("Waive")
	x.b.Open(x.page + "/new-wave")
	x.b.Tick("Hold back accounts with an error, a critical finding or an access difference", true)
	x.b.Fill("Reason to move without a go from the parallel run, or into an offline region", "Three services were never billed")
	x.wave()
	x.gets("f.plain", "haslo-1", "accept [Mikrotik-Rate-Limit=50M/300M]")
	debtor := x.service("state=suspended&status=active&branch=south", false)
	x.statement()
	x.meridian("ctl", "deposit", "--login", debtor.Login, "--amount", "500", "--currency", "PLN")
	x.service("state=active&login="+debtor.Login, false)
	x.rollBack()
	x.gets("f.plain", "haslo-1", old)
}

func (x *consoleTakeover) statement() {
	x.b.Click("Acquisition statement")
	x.b.Fill("Tax in the prices, %", "23")
	x.step("Make the statement")
	x.b.See("Qualifying subscribers", "In Meridian", "SHA-256 of the package")
	x.b.Check("branch-statement")
	var run branches.Run
	x.Get("/v1/branches/south/runs/statement/1", &run)
	sold, live := run.Result.Statements[0].Values, run.Result.Statements[1].Values
	if sold["services"] != "132" || live["services"] != "129" || !strings.HasPrefix(x.b.Download("Download as PDF"), "%PDF") {
		x.t.Errorf("three of 132 services were held back, but the statement has %v and %v", sold, live)
	}
}
