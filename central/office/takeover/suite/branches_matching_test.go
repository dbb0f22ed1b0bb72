package suite_test

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"meridian/central/office/payments/bank"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// townsman is a moved customer.
type townsman struct{ surname, given, patronymic, contract, login, account string }

func (p *townsman) name() string { return p.surname + " " + p.given + " " + p.patronymic }

// moveTown moves two branches, whose contract numbers both begin at 1001. Five or six people share each surname.
func moveTown(t *testing.T, dice *rand.Rand, size int) (*branch, []*townsman) {
	pick := func(words string) string {
		all := strings.Fields(words)
		return all[dice.IntN(len(all))]
	}
	w := testkit.Start(t)
	var f *branch
	var town []*townsman
	for _, id := range []string{"nik", "vol"} {
		f = newBranch(t, w.Centre, id)
		var rows [][]any
		for i := range size / 2 {
			p := &townsman{contract: fmt.Sprint(1001 + i), login: fmt.Sprintf("%s%04d", id, i+1),
				given:      pick("Іван Петро Тарас Олег Юрій Андрій Сергій Микола Василь Богдан"),
				patronymic: pick("Іванович Петрович Олегович Сергійович Васильович"),
				surname: pick("Гнат Руд Шевч Бондар Ковал Ткач Марч Сав Сидор Павл Кузьм Левч Харч Лис Мельнич") +
					pick("енко ук ів ишин ський ак")}
			if i > 0 && dice.IntN(50) == 0 { // a namesake has the next number
				before := town[len(town)-1]
				p.surname, p.given, p.patronymic = before.surname, before.given, before.patronymic
			}
			owes := money.Amount(310*dice.IntN(2)) * -eur
			rows = append(rows, []any{pack.Customer{ID: p.login, Name: p.name()}, service(p.login),
				pack.Account{ID: p.login, Customer: p.login, Number: p.contract, Balance: owes}})
			town = append(town, p)
		}
		f.take(time.Now(), rows...)
		for _, d := range list[branches.Duplicate](f, f.path+"/duplicates") {
			f.Post(f.path+"/duplicates", branches.DecideRequest{Keys: []string{d.Key}, Decision: branches.Different}, nil)
		}
		made := f.accounts(f.run("/waves", branches.WaveRequest{Count: size, Override: "test"}))
		for _, p := range town[len(town)-size/2:] {
			if p.account = made[p.login].Account; p.account == "" {
				t.Fatalf("%s has not moved: %+v", p.login, made[p.login])
			}
		}
	}
	return f, town
}

// transferOf returns a row without its day and reference. A mistyped one has a wrong last digit in its number.
func (p *townsman) transferOf(dice *rand.Rand, mistyped bool) string {
	label, number := []string{"л/с ", "договір № ", "договір №", "о/р ", "угода "}[dice.IntN(5)], p.contract
	if dice.IntN(4) == 0 {
		label, number = []string{"логін ", ""}[dice.IntN(2)], p.login
	}
	if last := len(number) - 1; mistyped {
		number = number[:last] + string(rune('0'+(int(number[last]-'0')+1+dice.IntN(9))%10))
	}
	amount := []int{310, 310, 310, 620, 1100}[dice.IntN(5)]
	noise := []string{"", " за січень 2027", " від 05.01.2027", fmt.Sprintf(" сума %d грн", amount), " тариф 100 Мбіт"}
	text := "Оплата за інтернет" + noise[dice.IntN(len(noise))] + ", " + label + number
	initials := fmt.Sprintf("%s %c.%c.", p.surname, []rune(p.given)[0], []rune(p.patronymic)[0])
	payer, from := strings.ToUpper(p.name()), "2620"+p.login[3:]+fmt.Sprint(p.login[0])
	switch dice.IntN(6) {
	case 0:
		payer, from, text = "АТ КБ ПРИВАТБАНК", "29240000000001", text+", платник "+p.name()
	case 1:
		payer, from, text = "АТ КБ ПРИВАТБАНК", "29240000000001", initials+" "+text
	case 2:
		payer = initials
	}
	if mistyped && dice.IntN(2) == 0 { // somebody who is no customer
		payer, from, text = "Чужий "+p.given+" "+p.patronymic, "", "Оплата, "+label+number
		if dice.IntN(2) == 0 {
			payer, text = "АТ ОЩАДБАНК", payer+" "+text
		}
	}
	return fmt.Sprintf(`%d.00,EUR,%s,%s,"%s"`, amount, payer, from, text)
}

//meridian:deep
//meridian:norace
func TestDeepTransfersFindTheirCustomers(t *testing.T) {
	t.Parallel()
	const transfers, mistypedOneIn = 3000, 5
	dice := rand.New(rand.NewPCG(3, 4)) //nolint:gosec // the cases must repeat
	f, town := moveTown(t, dice, 500)
	file := "Reference,Date,Amount,Currency,Payer,Payer account,Purpose\n"
	meant := map[string]*townsman{}
	for i := range transfers {
		p, reference := town[dice.IntN(len(town))], fmt.Sprintf("R%c%d", "TM"[count(i%mistypedOneIn == 0)], i)
		day := time.Now().UTC().AddDate(0, 0, -i%30).Format(time.DateOnly)
		file, meant[reference] = file+reference+","+day+","+p.transferOf(dice, reference[1] == 'M')+"\n", p
	}
	var i bank.Import
	f.Post("/v1/bank/imports", bank.Upload{Content: base64.StdEncoding.EncodeToString([]byte(file)), Start: true}, &i)
	for done := int64(-1); i.State != bank.Done; {
		f.Await("the import goes on", func() bool {
			f.Get("/v1/bank/imports/"+i.ID, &i)
			return i.State == bank.Done || i.Job.Done > done
		})
		done = i.Job.Done
	}
	lines := list[bank.Line](f, "/v1/bank/imports/"+i.ID+"/transactions")
	f.Equal("the transactions", len(lines), transfers)
	credited := 0
	for _, l := range lines {
		p := meant[l.BankReference]
		switch {
		case l.State != bank.Credited:
		case l.Bookings[0].Account != p.account:
			t.Errorf("%s: %q is for %+v, and went to %+v", l.Party, l.Text, p, l.Bookings[0].Holder)
		case l.BankReference[1] != 'M':
			credited++
		}
	}
	right := transfers - transfers/mistypedOneIn
	if t.Logf("%d of the %d transfers with a right number were credited", credited, right); credited*100 < right*95 {
		t.Error("that is less than 95 of 100")
	}
}

func count(b bool) int {
	if b {
		return 1
	}
	return 0
}
