package suite_test

import (
	"encoding/base64"
	"encoding/xml"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/payments/bank"
	"meridian/central/office/payments/terminals/osmp"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/takeover/pack"
)

// contractOf is a subscriber with a name and a contract number.
func contractOf(login, name, number string) []any {
	return []any{pack.Customer{ID: login, Name: name}, pack.Account{ID: login, Customer: login, Number: number}, service(login)}
}

func (f *branch) addAgent(id, branch string) {
	f.Post("/v1/terminals/agents", body{"id": id, "name": id, "branch": branch, "addresses": []string{"127.0.0.0/8"},
		"identify_by": []string{"number", "login", "phone"}}, nil)
}

// payAt pays 1.00 at an agent, and returns the account that has got it, or "".
func (f *branch) payAt(agent, typed string) string {
	f.T.Helper()
	txn := f.Number(`SELECT count(*) + 1 FROM agent_payments`)
	path := fmt.Sprintf("/public/osmp/%s?command=pay&txn_id=%d&txn_date=%s&account=%s&sum=1.00",
		agent, txn, time.Now().UTC().Format("20060102150405"), typed)
	var answer osmp.Response
	testkit.Must(f.T, xml.Unmarshal([]byte(f.Do(http.MethodGet, path, "", nil).Body), &answer))
	if answer.Result != osmp.OK {
		return ""
	}
	return f.Text(`SELECT p.account FROM agent_payments AS a JOIN payments AS p ON p.id = a.payment WHERE a.txn_id = $1`, fmt.Sprint(txn))
}

// transferInto imports a transfer into one of our bank accounts, and returns the account that has got it, or "".
func (f *branch) transferInto(own, branch, payer, text string) string {
	f.T.Helper()
	n, today := f.Number(`SELECT count(*) + 1 FROM bank_lines`), time.Now().UTC()
	file := fmt.Sprintf(":20:S%d\n:25:%s\n:28C:1\n:60F:C%sEUR0,00\n:61:%[3]sC%[1]d,00NTRFNONREF\n:86:051?20%[4]s?32%[5]s\n:62F:C%[3]sEUR%[1]d,00\n",
		n, own, today.Format("060102"), text, payer)
	var i bank.Import
	f.Post("/v1/bank/imports", bank.Upload{Content: base64.StdEncoding.EncodeToString([]byte(file)), Branch: branch, Start: true}, &i)
	f.Await("the statement is imported", func() bool {
		f.Get("/v1/bank/imports/"+i.ID, &i)
		return i.State == bank.Done
	})
	return f.Text(`SELECT coalesce(bookings::JSONB -> 0 ->> 'account', '') FROM bank_lines WHERE import_id = $1`, i.ID)
}

func TestSharedNumbersReachTheCustomerOfTheAgentsBranch(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t).Centre
	nik := newBranch(t, c, "nik")
	kar := &branch{nik.World, "kar", branches.Path + "/kar"}
	kar.Post(branches.Path, branches.NewBranch{ID: "kar", Name: "kar", Region: "south"}, nil)
	native := nik.Subscriber("Nina Native", "nina", "north", "").Account
	nik.Await("the account has its number", func() bool { return nik.Number(`SELECT count(number) FROM accounts`) == 1 })
	own := nik.Text(`SELECT number::TEXT FROM accounts`)
	nik.take(time.Now(), contractOf("user1", "Ivan Moroz", "1001"), contractOf("nik2", "Olga Sowa", "1002"))
	kar.take(time.Now(), contractOf("user1", "Ivan Moroz", "1001"), contractOf("kar2", "Ewa Kot", "1002"), contractOf("kar3", "Jan Bor", own))
	for _, agent := range [][2]string{{"all", ""}, {"nik", "nik"}, {"kar", "kar"}} {
		nik.addAgent(agent[0], agent[1])
	}
	const nikBank, karBank, ourBank = "XX11NIK0000000001", "XX22KAR0000000002", "XX33OUR0000000003"
	user := nik.User("cfo", access.Admin)
	nik.Equal("saved", nik.SubmitPage(user, "/console/bank/branch-accounts", "bank_account", "xx11 nik 0000000001", "branch", "nik").Status,
		http.StatusSeeOther)
	nik.Post("/v1/bank/branch-accounts", bank.BranchAccount{BankAccount: karBank[2:], Branch: "kar"}, nil)
	nik.Contains(nik.Page(user, "/console/bank/branch-accounts").Text(), nikBank)
	nik.Contains(nik.Page(user, "/console/terminals/agents/kar/settings").Body, `<option value="kar" selected`)
	nik.Refused(http.StatusBadRequest, http.MethodPost, "/v1/bank/branch-accounts", bank.BranchAccount{BankAccount: ourBank, Branch: "typo"})
	nik.Refused(http.StatusBadRequest, http.MethodPost, "/v1/terminals/agents/kar", body{"name": "kar", "branch": "typo", "addresses": []string{"127.0.0.1"}})

	ofNik := nik.accounts(nik.run("/waves", everyone)) // no waiver
	ivanOfNik := ofNik["user1"].Account
	type payment struct{ name, got, want string }
	check := func(stage string, list ...payment) {
		t.Helper()
		for _, p := range list {
			if p.got != p.want {
				t.Errorf("%s: %s has reached %q, want %q", stage, p.name, p.got, p.want)
			}
		}
	}
	check("before the second branch moves",
		payment{"the number at the first branch's agent", nik.payAt("nik", "1001"), ivanOfNik},
		payment{"the number at the company's agent", nik.payAt("all", "1001"), ivanOfNik},
		payment{"the number at the second branch's agent", nik.payAt("kar", "1001"), ""},
		payment{"the login there", nik.payAt("kar", "user1"), ""},
		payment{"a contract number that is an account's own", nik.payAt("kar", own), ""},
		payment{"a transfer to the second branch", nik.transferInto(karBank, "", "Ivan Moroz", "contract 1001"), ""})

	kar.run("/dry-runs", "{}")
	kar.Equal("differences", kar.differences(), "kar2 shared_number [rules]\nkar3 number [rules]\nuser1 shared_number [rules]")
	ivanOfKar := kar.accounts(kar.run("/waves", branches.WaveRequest{Accounts: []string{"user1"}, Override: "test"}))["user1"].Account
	check("after its pilot",
		payment{"the number at the first branch's agent", nik.payAt("nik", "1001"), ivanOfNik},
		payment{"the number at the second branch's agent", nik.payAt("kar", "001001"), ivanOfKar},
		payment{"the login at the first", nik.payAt("nik", "user1"), ivanOfNik},
		payment{"the login at the second", nik.payAt("kar", "user1"), ivanOfKar},
		payment{"the number at the company's agent", nik.payAt("all", "1001"), ""},
		payment{"the login there", nik.payAt("all", "user1"), ""},
		payment{"a number whose second owner has yet to move", nik.payAt("all", "1002"), ""},
		payment{"an account's own number at a branch's agent", nik.payAt("nik", own), native},
		payment{"a transfer to the first branch", nik.transferInto(nikBank, "", "Ivan Moroz", "contract 1001"), ivanOfNik},
		payment{"a transfer to the second branch", nik.transferInto(karBank, "", "Ivan Moroz", "contract 1001"), ivanOfKar},
		payment{"an upload that names it", nik.transferInto(ourBank, "kar", "Ivan Moroz", "contract 1001"), ivanOfKar},
		payment{"a transfer to the company", nik.transferInto(ourBank, "", "Ivan Moroz", "contract 1001"), ""})

	kar.Post(kar.path+"/waivers", branches.WaiveRequest{Keys: []string{"number"}, Reason: "known"}, nil)
	jan := kar.accounts(kar.run("/waves", branches.WaveRequest{Rest: true, Override: "test"}))["kar3"].Account
	kar.run("/waves/1/roll-back", `{"reason":"test"}`)
	check("after the rest, and a roll-back of the pilot",
		payment{"a contract number that is an account's own", nik.payAt("kar", own), jan},
		payment{"the same in a transfer", nik.transferInto(karBank, "", "Jan Bor", "account "+own), jan},
		payment{"the same at the company's agent", nik.payAt("all", own), ""},
		payment{"the returned number at its agent", nik.payAt("kar", "1001"), ""},
		payment{"the returned number at the company's agent", nik.payAt("all", "1001"), ""})
}

func TestASecondMoveLeavesOneAccountWithItsNumber(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "twice")
	f.addAgent("all", "")
	move := func(login string, at time.Time) string {
		line := service(login)
		line.ID, line.Account = "ann", "ann"
		f.take(at, []any{pack.Customer{ID: "ann", Name: "Ann Lee", Phone: "+79123456789"}, pack.Account{ID: "ann", Customer: "ann", Number: "1001"}, line})
		return f.accounts(f.run("/waves", everyone))["ann"].Account
	}
	first := move("ann", time.Now())
	number, customer := f.Text(`SELECT number::TEXT FROM accounts`), f.Text(`SELECT customer FROM accounts`)
	f.transfer("1.00", "Ann Lee", "account "+number, "credited/account")
	f.run("/waves/1/roll-back", `{"reason":"test"}`)
	f.Equal("a terminal after the roll-back", f.payAt("all", number), "")
	second := move("ann2", time.Now().Add(time.Minute)) // no region has freed the login

	for _, typed := range []string{number, "1001", "79123456789"} {
		f.Equal("a terminal with "+typed, f.payAt("all", typed), second)
	}
	f.transfer("2.00", "A Friend", "account "+number, "credited/account")
	f.transfer("4.00", "Ann Lee", "internet", "credited/payer")
	f.Want("0.00 9.00", f.balance(first), f.balance(second))
	refusal := f.Refused(http.StatusConflict, http.MethodPost, "/v1/deposits", body{"account": first, "amount": "1", "method": "cash"})
	f.Contains(refusal.Remedy, second)

	type account struct{ ID, Number string }
	var listed struct{ Items, Accounts []account }
	f.Get("/v1/accounts?customer="+customer, &listed)
	f.Get("/v1/customers/"+customer+"/overview", &listed)
	for name, got := range map[string][]account{"list": listed.Items, "customer's page": listed.Accounts} {
		if want := []account{{second, number}}; !slices.Equal(got, want) {
			t.Errorf("the %s has %v, want %v", name, got, want)
		}
	}
	f.Equal("the accounts with a wave", f.query(`SELECT account || ' ' || wave::TEXT FROM analytics.balances WHERE wave > 0`), second+" 2")
	f.Equal("the services' waves", f.query(`SELECT wave FROM analytics.subscriptions`), "2")
	f.verify()
}
