package suite_test

import (
	"encoding/base64"
	"fmt"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/payments/bank"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/takeover/pack"
)

// transfer imports a bank statement with one credit of today, and checks what becomes of it.
func (f *branch) transfer(amount, payer, text, want string) bank.Line {
	f.T.Helper()
	return f.transferFrom("XX00TEST0000000001", amount, payer, text, want)
}

func (f *branch) transferFrom(bankAccount, amount, payer, text, want string) (l bank.Line) {
	f.T.Helper()
	file := fmt.Sprintf("Date,Amount,Currency,Payer,Payer account,Purpose\n%s,%s,EUR,%s,%s,%s\n",
		time.Now().UTC().Format(time.DateOnly), amount, payer, bankAccount, text)
	var i bank.Import
	f.Post("/v1/bank/imports", bank.Upload{Name: "statement", Content: base64.StdEncoding.EncodeToString([]byte(file)), Start: true}, &i)
	f.Await("the statement is imported", func() bool {
		f.Get("/v1/bank/imports/"+i.ID, &i)
		return i.State == bank.Done
	})
	f.Get("/v1/bank/transactions/"+list[bank.Line](f, "/v1/bank/imports/"+i.ID+"/transactions")[0].ID, &l)
	f.Equal(text, fmt.Sprint(l.State, "/", l.Reason), want)
	return l
}

func withContract(id, number string) []any {
	rows := subscriber(id, 0)
	rows[1] = pack.Account{ID: id, Customer: id, Number: number}
	return rows
}

func found(c *testkit.Client, text string) (out []string) {
	var page records.Page
	c.Get("/v1/customers?q="+text, &page)
	for _, x := range page.Items {
		out = append(out, x.Name+" by "+x.MatchedBy)
	}
	return out
}

func oldContractNumbers(f *branch) {
	f.Subscriber("Native", "native", "north", "")
	number := f.query(`SELECT a.number FROM accounts AS a JOIN subscriptions AS s ON s.account = a.id WHERE s.login = 'native'`)
	f.take(time.Now(), withContract("letters", "LK-77/19"), withContract("short", "417"), withContract("clash", number))
	f.run("/dry-runs", "{}")
	f.Post(f.path+"/waivers", branches.WaiveRequest{Keys: []string{"number"}, Reason: "known"}, nil)
	made := f.accounts(f.run("/waves", everyone))
	f.Equal("search", found(f.Client, "lk-77/19"), "[Customer letters by contract]")
	f.Equal("a number with two meanings", found(f.Client, number), "[Native by account Customer clash by contract]")
	f.Equal("from another region", found(f.User("outsider", access.Agent, "south").Client, "417"), "[]")
	f.Contains(f.Do("GET", "/v1/bank/accounts?q=417", "", nil).Body, made["short"].Account)

	f.Contains(fmt.Sprint(f.transfer("1.00", "Xa", "account "+number, "unidentified/ambiguous").Suggestions), "Native", made["clash"].Account)
	l := f.transfer("2.00", "Xb", "по договору № 417", "unidentified/no_match")
	f.Contains(fmt.Sprint(l.Suggestions), made["short"].Account, "contract")
	f.Post("/v1/bank/transactions/"+l.ID+"/assign", `{"remember":true,"parts":[{"account":"`+made["short"].Account+`"}]}`, nil)
	f.transfer("3.00", "Xb", "contract 417", "credited/payer")
	f.Contains(fmt.Sprint(f.transfer("4.00", "Xb", "internet lk-77/19", "unidentified/ambiguous").Suggestions), made["letters"].Account)

	f.run("/waves/1/roll-back", `{"reason":"test"}`)
	f.Equal("search after a roll-back", found(f.Client, "LK-77/19"), "[]")
	f.Equal("suggestions after a roll-back", f.transfer("5.00", "Xb", "internet", "unidentified/no_match").Suggestions, "[]")
}

func oneStatementInBothSystems(f *branch) {
	now := time.Now()
	first := pack.Payment{ID: "1", Account: "both", Time: now.Add(-time.Hour), Amount: 10 * eur, Method: "bank"}
	f.take(now, subscriber("both", 10*eur), []any{first})
	account := f.accounts(f.run("/waves", everyone))["both"].Account
	f.transfer("10.00", "Xc", "account "+account, "unidentified/duplicate")
	f.transfer("25.00", "Xc", "account "+account, "credited/account")
	f.take(now.Add(time.Hour), subscriber("both", 60*eur), []any{first,
		pack.Payment{ID: "2", Account: "both", Time: now, Amount: 25 * eur, Method: "cash"},
		pack.Payment{ID: "3", Account: "both", Time: now, Amount: 25 * eur, Method: "bank"}})
	wave := f.run("/waves", branches.WaveRequest{Rest: true, Override: "test"})
	f.Equal("each payment once", f.balance(account), "60.00")
	f.Contains(fmt.Sprint(f.problems(wave)), "payments.csv:4", "same amount")
	f.Contains(fmt.Sprint(wave.Result.Notes), "not booked")
}

func afterARollBack(f *branch) {
	f.take(time.Now().Add(-time.Hour), subscriber("spent", 0), subscriber("saved", 0))
	made := f.accounts(f.run("/waves", everyone))
	for _, a := range made {
		f.Post("/v1/deposits", map[string]string{"account": a.Account, "amount": "20.00", "currency": "EUR", "method": "cash"}, nil)
	}
	f.Post("/v1/accounts/"+made["spent"].Account+"/adjustments", `{"kind":"manual_charge","amount":"20.00","reason":"fee"}`, nil)
	f.run("/waves/1/roll-back", `{"reason":"test"}`)
	f.Contains(f.accounts(f.run("/dry-runs", "{}"))["spent"].Note, "since this extract")
	f.take(time.Now().Add(time.Minute), subscriber("saved", 0))
	f.Contains(fmt.Sprint(f.problems(f.run("/dry-runs", "{}"))), "may be missing", "20.00")
}
