package suite_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/shadow"
)

func withService(id string, change func(*pack.Subscription)) []any {
	sub := service(id)
	change(&sub)
	return append(subscriber(id, 0)[:2], sub)
}

// spreadsheets makes a package of tables that a person has written, each as its name and its text.
func spreadsheets(flags string, tables ...string) []byte {
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	head := "name,currency,time_zone,extracted_at,logins_ignore_case,whole_replies\nx,EUR,UTC," + time.Now().UTC().Format(time.RFC3339) + "," + flags
	customers := fmt.Sprintf("id,name,since\n1,A,%[1]s\n2,B,%[1]s\n3,C,%[1]s", time.Now().UTC().AddDate(-4, 0, 0).Format(time.DateOnly))
	for table := range slices.Chunk(append(tables, "branch", head, "customers", customers), 2) {
		w, _ := archive.Create(table[0] + ".csv")
		w.Write([]byte(table[1]))
	}
	archive.Close()
	return file.Bytes()
}

func TestEachDifferenceOfAReplyIsKeptOrListed(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "reply")
	const rate = "Mikrotik-Rate-Limit = 3M/7M 6M/10M 2M/5M 8/8"
	f.upload(spreadsheets(",yes", "accounts", "id,customer,balance\n1,1,50\n2,2,50\n3,3,50", "plans",
		"id,price,down_kbps,up_kbps\n1,10,7000,3000",
		"nas", "name,address,secret,vendor\nccr,192.0.2.41,a-long-nas-secret,mikrotik",
		"subscriptions", "id,account,plan,login,password,reply\n"+
			"1,1,1,plain,pw,"+rate+"\n"+
			"2,2,1,routed,pw,\""+rate+"\nFramed-Route = 10.1.0.0/29\"\n"+
			"3,3,1,odd,pw,\""+rate+"\nAcme-Colour = red\nTunnel-Password = hidden\""))
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	f.Post("/v1/nas", body{"id": "ap", "region": "north", "address": "192.0.2.42", "vendor": "generic",
		"secret": "a-long-nas-secret"}, nil)
	f.proxyLogins(shadow.Answer{Node: "north-1", At: time.Now().UnixNano(), Login: "plain", Accepted: true, NAS: "ap",
		Method: shadow.MSCHAP1, Address: "100.64.0.1", Reply: rate + "\nSession-Timeout = 600"})
	f.run("/dry-runs", "{}")
	var got []string
	for _, d := range list[branches.Difference](f, f.path+"/differences") {
		got = append(got, fmt.Sprintf("%s %s %.3s: %s > %s", d.Login, d.Cause, d.NAS, d.Old, d.New))
	}
	f.Equal("differences", strings.Join(got, "\n"), `plain method []: MS-CHAPv1 > reject
plain reply [ap]: Framed-IP-Address = "from a pool" > WISPr-Bandwidth-Max-Down = "7000000", WISPr-Bandwidth-Max-Up = "3000000"
plain timers [ap]: Session-Timeout = "600" > Acct-Interim-Interval = "300"
odd reply [rep]: Acme-Colour = "red", Tunnel-Password = "•••" > `)

	f.Want("failed", f.try("/waves", everyone).State)
	f.Post(f.path+"/waivers", branches.WaiveRequest{Keys: []string{"method", "reply"}, Reason: "known"}, nil)
	f.run("/waves", everyone)
	f.Contains(f.Text(`SELECT value FROM region_settings WHERE kind = 'reply-offering'`),
		"{up_rate}/{down_rate} {up_rate 200%}/{down_rate 10/7}")
	f.Equal("own attributes", f.query(`SELECT value FROM region_settings WHERE kind = 'reply-subscription'`),
		`{"attributes":["Framed-Route = \"10.1.0.0/29\""]}`)
}

func TestFixedAddressMovesOnAPlanWithoutALimitOfSessions(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "fixed")
	f.upload(spreadsheets(",", "accounts", "id,customer,balance\n1,1,50\n2,2,50", "plans",
		"id,price,max_sessions\n1,10,1000000",
		"subscriptions", "id,account,plan,login,password,ip_address\n1,1,1,fixed,pw,10.1.0.1\n2,2,1,pooled,pw,"))
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	f.run("/dry-runs", "{}")
	found := list[branches.Difference](f, f.path+"/differences")
	f.Want("1 fixed one_session", len(found), found[0].Login, found[0].Cause)
	f.Want("2", f.run("/waves", everyone).Result.Counts["equal"])
	f.Want("10.1.0.1", f.query(`SELECT address FROM subscriptions WHERE login = 'fixed'`))
}

func TestStatementOfTheLiveBranchAgreesWithItsPackage(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "sold")
	ago := func(days int) string { return time.Now().UTC().AddDate(0, 0, -days).Format(time.RFC3339) }
	f.upload(spreadsheets(",", "accounts", "id,customer,balance\n1,1,40\n2,2,-20\n3,3,0", "plans", "id,price\n1,10",
		"subscriptions", "id,account,plan,login,password,status,ends_at\n1,1,1,pays,pw,,\n2,2,1,owes,pw,suspended,\n3,3,1,left,pw,closed,"+ago(45),
		"payments", "id,account,amount,time\n1,1,50,"+ago(10),
		"charges", "id,account,amount,time\n1,1,10,"+ago(10)+"\n2,2,10,"+ago(30)+"\n3,2,10,"+ago(91),
		"sessions", "login,start,stop\npays,"+ago(3)+","+ago(2)))
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	f.run("/waves", everyone)
	both := f.run("/statements", "{}").Result.Statements
	for _, v := range []map[string]string{both[0].Values, both[1].Values} {
		f.Want("20.00", v["agreed"])
		f.Want("2 1 1 1", v["services"], v["overdue"], v["qualifying"], v["left"])
		f.Want("20.00 10.00 10.00 40.00", v["listed"], v["debt_30"], v["debt_older"], v["prepaid"])
	}
}

func TestTwoBranchesInOneRegion(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t).Centre
	a, b := newBranch(t, c, "a"), newBranch(t, c, "b")
	seen := func(n int64, login, route string) shadow.Answer {
		return shadow.Answer{Node: "north-1", At: time.Now().UnixNano() + n, Login: login, Accepted: true,
			NAS: "shared", Route: route}
	}
	a.proxyLogins(seen(1, "of-a", "branch-a"), seen(2, "of-b", "branch-b"), seen(3, "of-either", "old"))
	a.upload(spreadsheets("yes,", "accounts", "id,customer,number\n1,1,700001", "plans", "id,price\n1,10",
		"subscriptions", "id,account,plan,login,password\n1,1,1,Żaneta,pw"))
	a.Post(a.path+"/plans/grandfather", "{}", nil)
	a.run("/waves", branches.WaveRequest{Count: 9, HoldBack: true, Override: "test"})
	a.Await("the account has its number", func() bool { return a.Number(`SELECT count(number) FROM accounts`) == 1 })

	numbered := func(id, number string) []any {
		return []any{pack.Customer{ID: id, Name: id}, pack.Account{ID: id, Customer: id, Number: number}, service(id)}
	}
	b.take(time.Now(), subscriber("żaneta", 0), numbered("contract", "700001"), numbered("free", "700002"),
		numbered("account", "00"+a.query(`SELECT number FROM accounts`)),
		withService("many", func(s *pack.Subscription) { s.Sessions = pack.NoSessionLimit }))
	b.Post(b.path+"/plans", branches.MapRequest{Plan: list[branches.Plan](b, b.path+"/plans")[1].Key, Offering: "home"}, nil)
	b.Equal("collisions", len(list[branches.Collision](b, b.path+"/collisions")), 3)
	b.Contains(b.accounts(b.run("/dry-runs", "{}"))["żaneta"].Note, "the login is in use")
	b.Equal("differences", b.differences(), `account number [rules]
contract shared_number [rules]
many sessions [rules]
of-b missing [shadow]
of-either other_branch [shadow]`)

	owner := a.Text(`SELECT customer FROM accounts`)
	a.Exec(`INSERT INTO assurance_cases (id, rule, key, evidence, amount, currency, opened_at)
		VALUES ('1', 'test-account', '1', $1::TEXT::JSONB, 0, 'EUR', $2)`, `{"customer":"`+owner+`"}`, time.Now())
	for _, path := range []string{"customers", "accounts", "subscriptions", "assurance/cases"} {
		var ofA, ofB struct{ Items []any }
		a.Get("/v1/"+path+"?branch=a", &ofA)
		a.Get("/v1/"+path+"?branch=b", &ofB)
		a.Want(path+" 1 0", path, len(ofA.Items), len(ofB.Items))
	}
}

func TestANewAccountGetsNoContractNumberOfABranch(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	var numbers []string
	for n := range int64(200) {
		numbers = append(numbers, fmt.Sprint(normal.WithCheckDigit(10_000_000+n)))
	}
	c.Exec(`INSERT INTO branch_accounts (account, branch, wave, source_id, source_customer, number, label, opening, subscriptions, loaded_at)
		SELECT n, 'a', 1, n, n, n, '', 0, '[]', $2::TIMESTAMPTZ FROM unnest($1::TEXT[]) AS t (n)`, numbers, time.Now())
	c.Subscriber("Anna", "anna", "north", "")
	c.Await("the account has its number", func() bool { return c.Number(`SELECT count(number) FROM accounts`) == 1 })
	c.Equal("the number is a contract's", slices.Contains(numbers, c.Text(`SELECT number::TEXT FROM accounts`)), false)
}

func TestUnreadColumnsAndDamagedPasswordsStopAWave(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "west")
	f.upload(spreadsheets(",", "accounts", "id,customer,Saldo,Comment\n1,1,120.00,x\n2,2,-45.00,y\n3,3,0,z",
		"plans", "id,price,Download speed (kbps)\n1,15.00,20000",
		"subscriptions", "id,account,plan,login,password\n1,1,1,wanda,1.23457E+11\n2,2,1,willi,#NAME?\n3,3,1,wim,pw"))
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	f.Equal("errors", f.run("/dry-runs", "{}").Result.Counts["errors"], 4)
	careful := branches.WaveRequest{Count: 9, HoldBack: true, Override: "test"}
	f.Contains(f.try("/waves", careful).Error, "a column is not read: Saldo")
	f.waiveAll()
	counts := f.run("/waves", careful).Result.Counts
	f.Want("1 2", counts["equal"], counts["blocked"])
	f.Refused(409, "POST", f.path+"/delete", "{}")
	f.Refused(409, "POST", f.path+"/region", body{"region": "south"})
}

func TestALargeBranchIsDeletedInSteps(t *testing.T) {
	t.Parallel()
	var refuseJobs atomic.Bool
	c := testkit.Start(t, func(cfg *central.Config) {
		cfg.Database.BeforeCommit = func(name string, _ int) error {
			if refuseJobs.Load() && name == "jobs.claim" {
				return errors.New("the test holds the jobs")
			}
			return nil
		}
	}).Centre
	const lines = `SELECT count(*) FROM branch_lines WHERE run LIKE $1`
	prepare := func(id string) *branch {
		f := newBranch(t, c, id)
		f.upload(spreadsheets(",", "accounts", "id,customer\n1,1", "plans", "id,price\n1,15",
			"subscriptions", "id,account,plan,login,password\n1,1,1,edda,pw"))
		return f
	}
	east, _ := prepare("east"), prepare("west")
	kept := east.Number(lines, "west/%")
	east.Exec(`INSERT INTO branch_lines (run, n, class, topic, key, subjects, sealed)
		SELECT 'east/map/1/problems', n, '', '', '', '', ''::BYTEA FROM generate_series(1001, 7000) AS n`)
	before := east.Number(lines, "east/%")

	refuseJobs.Store(true)
	east.Post(east.path+"/delete", "{}", nil)
	east.Refused(404, "GET", east.path, nil)
	east.Equal("the lines that the request deleted", before-east.Number(lines, "east/%"), 2000)
	again := body{"id": "east", "name": "East", "region": "north"}
	east.Contains(fmt.Sprint(east.Refused(409, "POST", branches.Path, again)), "still being removed")

	refuseJobs.Store(false)
	east.Await("the job has removed the rest", func() bool {
		return east.Number(`SELECT count(*) FROM branch_runs WHERE branch = 'east'`) == 0
	})
	east.Want("0 0", east.Number(lines, "east/%"), east.Number(`SELECT count(*) FROM branch_chunks WHERE branch = 'east'`))
	east.Want("true true", kept > 0, east.Number(lines, "west/%") == kept)
	east.Post(branches.Path, again, nil)
}

func TestABranchWithoutWavesIsMovedAndDeleted(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t).Centre
	prepare := func() (f *branch, offering string) {
		f = newBranch(t, c, "east")
		f.upload(spreadsheets(",", "accounts", "id,customer\n1,1", "plans", "id,price\n1,15",
			"subscriptions", "id,account,plan,login,password\n1,1,1,edda,pw"))
		f.Post(f.path+"/plans/grandfather", "{}", nil)
		return f, list[branches.Plan](f, f.path+"/plans")[0].Offering
	}
	f, first := prepare()
	var moved branches.Branch
	f.Post(f.path+"/region", body{"region": "south"}, &moved)
	f.Equal("the region", moved.Region, "south")
	f.Refused(409, "POST", f.path+"/dry-runs", "{}") // the map is of the other region

	f.Post(f.path+"/delete", "{}", nil)
	f.Refused(404, "GET", f.path, nil)
	f.Lacks(f.Do("GET", "/v1/catalog/offerings", "", nil).Body, first)
	f.Want("0 0", f.Number(`SELECT count(*) FROM branch_chunks`), f.Number(`SELECT count(*) FROM branch_lines`))

	f, second := prepare()
	f.Equal("the id is used again", second == first, false)
	f.run("/waves", everyone)
	f.verify()
}
