package suite_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/insight/assurance"
	"meridian/central/office/payments/bank"
)

func (f bankWorld) person(id, name string) {
	f.Post("/v1/customers", body{"id": "c-" + id, "kind": "individual", "name": name}, nil)
	f.Post("/v1/accounts", body{"id": id, "customer": "c-" + id, "currency": "EUR"}, nil)
}

func daysAgo(n int) string { return time.Now().UTC().AddDate(0, 0, -n).Format(time.DateOnly) }

// transfer is a statement with one credit. Each payer has a bank account of its own.
func transfer(day, amount, payer, purpose string) string {
	return csv(fmt.Sprintf(`%s,%s,%s,XX00TEST%010d,"%s"`, day, amount, payer, len(payer), purpose))
}

func (f bankWorld) assign(l bank.Line, account string, remember bool) {
	f.Post("/v1/bank/transactions/"+l.ID+"/assign", body{"parts": []body{{"account": account}}, "remember": remember}, nil)
}

func (f bankWorld) knownPayers(account string) (names []string) {
	var list api.List[bank.Payer]
	f.Get("/v1/bank/payers?account="+account, &list)
	for _, p := range list.Items {
		names = append(names, p.Name)
	}
	slices.Sort(names)
	return names
}

func (f bankWorld) casesOf(rule string) []assurance.AssuranceCase {
	f.Post("/v1/assurance/runs", body{}, nil)
	f.Await("the rules have run", func() bool {
		var o assurance.AssuranceOverview
		f.Get("/v1/assurance", &o)
		return !o.Running
	})
	var list api.List[assurance.AssuranceCase]
	f.Get("/v1/assurance/cases?state=open", &list)
	return slices.DeleteFunc(list.Items, func(c assurance.AssuranceCase) bool { return c.Rule != rule })
}

func TestTransitAccountIsNoKnownPayer(t *testing.T) {
	t.Parallel()
	f := startBank(t)
	f.person("100231", "Anna Quill")
	const forwarded = "2026-02-01,%s,Quickpay,XX00TEST0000000008,%s"
	f.run(csv(fmt.Sprintf(forwarded, "1.00", "account 100231"), fmt.Sprintf(forwarded, "2.00", "internet")),
		"1.00 credited/account, 2.00 unidentified/no_match")
	waiting := f.run(transfer("2026-02-02", "5.00", "Quickpay", "internet"), "5.00 unidentified/no_match")[0]
	f.Equal("the known payers", f.knownPayers("100231"), "[]")

	f.invoice("100231", "EUR", "6.00") // the credit leaves 5.00 open
	var likely api.List[bank.LikelyMatch]
	f.Get("/v1/bank/suggestions", &likely)
	f.Equal("suggestions by the payer and the amount", len(likely.Items), "0")

	f.assign(waiting, "100231", true)
	f.run(transfer("2026-02-03", "5.00", "Quickpay", "internet"), "5.00 credited/payer")
	f.Equal("the known payers after a confirmation", f.knownPayers("100231"), "[Quickpay]")
}

func TestKnownPayerWaitsIfThePurposeNamesSomebodyElse(t *testing.T) {
	t.Parallel()
	f := startBank(t)
	f.person("100231", "Мороз Іван Петрович")
	f.person("100249", "Гнатюк Петро Юрійович")
	f.person("100256", "Сидоренко Іван Петрович")
	f.person("100264", "Jörg Müller")
	f.account("100272", "Home Internet Works GmbH", "EUR")
	subscriber := f.Subscriber("Nina Native", "nina77", "north", "")
	const payer, credited, waits = "МОРОЗ ІВАН", "credited/payer", "unidentified/ambiguous"
	f.run(transfer("2026-02-01", "0.50", payer, "account 100231"), "0.50 credited/account")
	for i, c := range []struct{ name, purpose, want string }{
		{"nobody", "home internet for May 2027", credited},
		{"the customer, whose given names another has too", "Internet, платник Мороз Іван Петрович", credited},
		{"the customer's initials", "платник Мороз І.П.", credited},
		{"a whole name", "Internet Гнатюк Петро Юрійович", waits},
		{"two words in another order", "за інтернет ПЕТРО ГНАТЮК", waits},
		{"initials", "інтернет Гнатюк П.Ю.", waits},
		{"another surname", "Сидоренко Іван Петрович", waits},
		{"a bank's spelling", "INTERNET JOERG MUELLER", waits},
		{"a company", "for Home Internet Works", waits},
		{"somebody who is no customer", "Internet, payer John Doe", waits},
		{"a login", "internet NINA77", waits},
		{"an account number under another label", "ref 100249", waits},
	} {
		t.Log(c.name)
		amount := fmt.Sprint(i+1, ".00")
		f.run(transfer("2026-02-02", amount, payer, c.purpose), amount+" "+c.want)
	}
	f.wantBalance("100231", "6.50", "100249", "0.00", subscriber.Account, "0.00")
}

func TestTransferThatStaffEnterIsCreditedOnce(t *testing.T) {
	t.Parallel()
	f := startBank(t)
	f.person("100231", "Anna Quill")
	statement := func(ago int, amount string) string {
		return transfer(daysAgo(ago), amount, "Anna Quill", "account 100231")
	}
	for i, c := range []struct {
		name     string
		payment  body
		isRepeat bool
	}{
		{"entered a month late", body{"method": "bank", "received_on": daysAgo(30)}, true},
		{"dated a week later", body{"method": "bank", "received_on": daysAgo(23)}, true},
		{"the default method of ctl", body{"method": "desk", "received_on": daysAgo(30)}, true},
		{"with the bank's id", body{"method": "wire", "received_on": daysAgo(30), "channel": "bank"}, true},
		{"the next month's", body{"method": "bank"}, false},
		{"by card", body{"method": "card", "received_on": daysAgo(30)}, false},
	} {
		t.Log(c.name)
		of := func(amount string) body {
			c.payment["account"], c.payment["amount"] = "100231", amount
			if c.payment["channel"] != nil {
				c.payment["channel_payment_id"] = amount
			}
			return c.payment
		}
		staffFirst, statementFirst := fmt.Sprint(i+1, ".10"), fmt.Sprint(i+1, ".20")
		f.Post("/v1/deposits", of(staffFirst), nil)
		f.run(statement(30, statementFirst), statementFirst+" credited/account")
		if c.isRepeat {
			f.run(statement(30, staffFirst), staffFirst+" tied/account")
			f.Equal(c.name, f.Refused(http.StatusConflict, http.MethodPost, "/v1/deposits", of(statementFirst)).Field, "not_duplicate")
		} else {
			f.run(statement(30, staffFirst), staffFirst+" credited/account")
			f.Post("/v1/deposits", of(statementFirst), nil)
		}
	}
	f.wantBalance("100231", "66.40")

	// A transfer that paid two invoices is compared as a whole. The console asks whether it is a second one.
	f.person("100249", "Bob Stone")
	numbers := f.invoice("100249", "EUR", "10.00") + " " + f.invoice("100249", "EUR", "20.00")
	f.run(transfer(daysAgo(10), "30.00", "Bob Stone", numbers), "30.00 credited/invoice")
	user, page := f.User("fay", access.Finance), "/console/customers/c-100249/pay"
	form := []string{"account", "100249", "amount", "30.00", "method", "bank", "received_on", daysAgo(10), "_step", "confirm"}
	f.Contains(f.SubmitPage(user, page, form...).Body, `name="not_duplicate"`, "has already credited")
	f.wantBalance("100249", "0.00")
	f.SubmitPage(user, page, append(form, "not_duplicate", "true")...)
	f.wantBalance("100249", "30.00")
	f.Equal("cases", len(f.casesOf("doubled-transfer")), "0")

	// 0.5.0 took the payment without asking.
	f.Exec(`DELETE FROM second_payments`)
	cases := f.casesOf("doubled-transfer")
	if len(cases) != 1 || cases[0].Customer != "c-100249" || cases[0].Amount != "30.00" {
		t.Errorf("the doubled transfers: %+v", cases)
	}
}

// The test changes the rows to those that 0.5.0 wrote.
func TestPayersAndTransfersOfEarlierReleases(t *testing.T) {
	t.Parallel()
	f := startBank(t)
	f.person("100231", "Anna Quill")
	f.person("100249", "Bob Stone")
	const day = "2026-02-01"
	f.run(transfer(day, "1.00", "QUILL ANNA", "account 100231"), "1.00 credited/account")
	f.run(transfer(day, "2.00", "A Friend", "account 100231"), "2.00 credited/account")
	f.assign(f.run(transfer(day, "3.00", "Her Partner", "internet"), "3.00 unidentified/no_match")[0], "100231", true)
	f.assign(f.run(transfer(day, "4.00", "АТ КБ ПРИВАТБАНК", "internet"), "4.00 unidentified/no_match")[0], "100231", true)
	f.run(transfer(day, "5.00", "АТ КБ ПРИВАТБАНК", "internet Anna Quill"), "5.00 credited/payer")
	wrong := f.run(transfer(day, "6.00", "АТ КБ ПРИВАТБАНК", "internet Bob Stone"), "6.00 unidentified/ambiguous")[0]
	f.assign(wrong, "100231", false)
	f.Exec(`UPDATE bank_lines SET reason = 'payer' WHERE id = $1`, wrong.ID)
	f.Exec(`UPDATE bank_lines SET purpose_checked = false`)
	f.Exec(`UPDATE bank_payers SET confirmed = false`)

	f.Upgrade("bank.payers")
	f.Equal("the known payers", strings.Join(f.knownPayers("100231"), ", "), "Her Partner, QUILL ANNA")
	f.Equal("the stored payers, without the bank", f.Number(`SELECT count(*) FROM bank_payers`), "3")

	cases := f.casesOf("misdirected-transfer")
	if len(cases) != 1 || cases[0].Subject != wrong.ID || cases[0].Other != "c-100249" || cases[0].Amount != "6.00" {
		t.Errorf("the misdirected transfers: %+v", cases)
	}
}

func TestARepeatedReviewKeepsThatAConfirmedPayerPaysForOthers(t *testing.T) {
	t.Parallel()
	f := startBank(t)
	f.person("100231", "Anna Quill")
	f.person("100249", "Bob Stone")
	const day = "2026-02-01"
	f.assign(f.run(transfer(day, "4.00", "Post Bank", "internet"), "4.00 unidentified/no_match")[0], "100231", true)
	f.run(transfer(day, "5.00", "Post Bank", "account 100249"), "5.00 credited/account")
	f.Upgrade("bank.payers")
	f.Equal("the payer's rows", f.Number(`SELECT count(*) FROM bank_payers`), "2")
}
