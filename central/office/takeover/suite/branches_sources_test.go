package suite_test

import (
	"fmt"
	"time"

	"meridian/central/office/takeover/branches"
	"meridian/internal/takeover/pack"
)

func columnsOfTheImport(f *branch) {
	due := time.Now().UTC().AddDate(0, 0, 9)
	foreign := subscriber("yen", 0)
	foreign[1] = pack.Account{ID: "yen", Customer: "yen", Currency: "JPY"}
	f.take(time.Now(), foreign, []any{service("pupil"),
		pack.Customer{ID: "pupil", Name: "A Pupil", Segment: "student", Birthday: "02-29"},
		pack.Account{ID: "pupil", Customer: "pupil", Balance: -5 * eur, Currency: "eur", DueDate: due}})
	wave := f.run("/waves", branches.WaveRequest{Count: 9, HoldBack: true, Override: "test"})
	f.Contains(fmt.Sprint(f.problems(wave)), "currency")
	f.Want("1 student 02-29", wave.Result.Counts["blocked"], f.query(`SELECT segment FROM customers WHERE name = 'A Pupil'`),
		f.query(`SELECT birthday FROM subscriptions WHERE login = 'pupil'`))
	f.Equal("due", f.query(`SELECT due_date::TEXT FROM invoices WHERE account = $1`, f.accounts(wave)["pupil"].Account),
		due.Format(time.DateOnly))
}

func lostFees(f *branch) {
	f.upload(spreadsheets(",", "accounts", "id,customer\n1,1\n2,2", "plans", "id,price\n1,15",
		"subscriptions", "id,account,plan,login,password\n1,1,1,viewer,pw\n2,2,1,reader,pw",
		"problems", "problem,account,amount,changes_bill\nTV is not read,1,4,yes"))
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	wave := f.run("/waves", branches.WaveRequest{Count: 9, HoldBack: true, Override: "test"})
	f.Contains(fmt.Sprint(f.problems(wave)), "fee-not-kept")
	f.Equal("moved", f.query(`SELECT login FROM subscriptions WHERE login IN ('viewer', 'reader')`), "reader")
}
