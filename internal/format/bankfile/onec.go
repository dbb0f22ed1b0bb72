package bankfile

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
)

// section is a block of key=value lines of a 1C file. Its keys are in lower case.
type section struct {
	line   int
	values map[string]string
}

// get returns the first of the keys that has a value.
func (s section) get(keys ...string) string {
	for _, key := range keys {
		if value := s.values[strings.ToLower(key)]; value != "" {
			return value
		}
	}
	return ""
}

func (s section) day(keys ...string) (string, error) {
	text, _, _ := strings.Cut(s.get(keys...), " ")
	for _, layout := range []string{"2.1.2006", time.DateOnly, "2.1.06"} {
		if t, err := time.Parse(layout, text); err == nil {
			return t.Format(time.DateOnly), nil
		}
	}
	if text == "" {
		return "", nil
	}
	return "", problem(s.line, "the section's "+keys[0]+" is not a date such as 31.01.2027", downloadAgain)
}

func (s section) balance(key string) (*Balance, error) {
	amount, ok := parseAmount(s.get(key))
	switch {
	case ok:
		return &Balance{Amount: amount}, nil
	case s.get(key) == "":
		return nil, nil
	}
	return nil, problem(s.line, "the section's "+key+" is not an amount such as 1234.56", downloadAgain)
}

// oneCEncoding returns the one of the format's two encodings in which the file has the keyword Секция, or "". The line
// Кодировка is itself in that encoding, and its value is often wrong.
func oneCEncoding(data []byte) string {
	switch {
	case bytes.Contains(data, []byte("\xd1\xe5\xea\xf6\xe8\xff")):
		return "windows-1251"
	case bytes.Contains(data, []byte("\x91\xa5\xaa\xe6\xa8\xef")):
		return "ibm866"
	}
	return ""
}

// oneCFile is the sections of a file.
type oneCFile struct {
	accounts            []string // of the header
	balances, documents []section
	complete            bool
}

// oneCTooLong counts the documents without keeping them.
func oneCTooLong(text string) bool {
	count := 0
	for _, line := range lines(text) {
		if key, _, _ := strings.Cut(line, "="); strings.EqualFold(strings.TrimSpace(key), "секциядокумент") {
			count++
		}
		if count > MaxTransactions {
			return true
		}
	}
	return false
}

func oneCSections(text string) (f oneCFile, _ error) {
	if oneCTooLong(text) {
		return f, tooMany()
	}
	const maxKeys = 200
	var open section
	for n, line := range lines(text) {
		key, value, _ := strings.Cut(line, "=")
		key, value = strings.ToLower(strings.TrimSpace(key)), strings.TrimSpace(value)
		switch key {
		case "секциярасчсчет", "секциядокумент":
			if open.values != nil {
				return f, problem(open.line, "the section has no end", downloadAgain)
			}
			if open, f.complete = (section{n, map[string]string{}}), false; key == "секциядокумент" {
				f.documents = append(f.documents, open)
			} else {
				f.balances = append(f.balances, open)
			}
		case "конецрасчсчет", "конецдокумента":
			if open.values == nil {
				return f, problem(n, "the section that ends here has no beginning", downloadAgain)
			}
			open = section{}
		case "конецфайла":
			f.complete = true
		default:
			if open.values != nil && len(open.values) < maxKeys {
				open.values[key] = value
			} else if key == "расчсчет" && value != "" {
				f.accounts = append(f.accounts, Compact(value))
			}
		}
		if max(len(f.balances), len(f.accounts)) > MaxStatements {
			return f, tooMany()
		}
	}
	if open.values != nil {
		return f, problem(open.line, "the file ends in the middle of this section", downloadAgain)
	}
	return f, nil
}

// oneCReader sorts documents into statements.
type oneCReader struct {
	statements []Statement
	byAccount  map[string][]int // our accounts, with their statements
	internal   map[string]bool  // transfers between our accounts that were seen
}

func readOneC(text string) (*File, error) {
	in, err := oneCSections(text)
	if err != nil {
		return nil, err
	}
	r := oneCReader{byAccount: map[string][]int{}, internal: map[string]bool{}}
	for _, account := range in.accounts {
		r.byAccount[account] = nil
	}
	for _, b := range in.balances {
		if err := r.addBalances(b, cmp.Or(in.accounts...)); err != nil {
			return nil, err
		}
	}
	for _, d := range in.documents {
		if err := r.addDocument(d); err != nil {
			return nil, err
		}
	}
	if len(r.statements) == 0 {
		return nil, problem(0, "the file has no balances and no documents", "export a statement, not an empty exchange file")
	}
	f := &File{Format: OneC, Statements: r.statements}
	if !in.complete {
		f.Warnings = append(f.Warnings, "the file does not end with КонецФайла, so it may be incomplete")
	}
	return f, nil
}

func (r *oneCReader) addBalances(b section, account string) error {
	s := Statement{Account: cmp.Or(Compact(b.get("РасчСчет")), account)}
	var errs [4]error
	s.From, errs[0] = b.day("ДатаНачала")
	s.To, errs[1] = b.day("ДатаКонца", "ДатаНачала")
	s.Opening, errs[2] = b.balance("НачальныйОстаток")
	s.Closing, errs[3] = b.balance("КонечныйОстаток")
	r.add(s)
	return cmp.Or(errs[:]...)
}

func (r *oneCReader) add(s Statement) int {
	s.Currency = currencyOfAccount(s.Account)
	r.byAccount[s.Account] = append(r.byAccount[s.Account], len(r.statements))
	r.statements = append(r.statements, s)
	return len(r.statements) - 1
}

// currencyOfAccount reads digits 6 to 8 of a Russian account number.
func currencyOfAccount(account string) money.Currency {
	if len(account) != 20 || strings.Trim(account, "0123456789") != "" {
		return ""
	}
	return map[string]money.Currency{"810": "RUB", "643": "RUB", "840": "USD", "978": "EUR", "156": "CNY", "398": "KZT", "933": "BYN",
		"826": "GBP", "756": "CHF", "784": "AED", "949": "TRY"}[account[5:8]]
}

var taxNumberPrefix = regexp.MustCompile(`^ИНН ?\d+ `)

func (r *oneCReader) addDocument(d section) error {
	amount, ok := parseAmount(d.get("Сумма"))
	if !ok || amount < 0 {
		return problem(d.line, "the document's Сумма is not an amount such as 1234.56", downloadAgain)
	}
	accountOf := func(role string) string {
		return Compact(d.get(role+"Счет", role+"РасчСчет", role+"ИИК"))
	}
	payer, payee := accountOf("Плательщик"), accountOf("Получатель")
	_, debit := r.byAccount[payer]
	_, credit := r.byAccount[payee]
	left, arrived, internal := d.get("ДатаСписано") != "", d.get("ДатаПоступило") != "", debit && credit
	if !debit && !credit && left == arrived {
		return problem(d.line, "the document names none of the statement's accounts, and its dates do not show which way it went", downloadAgain)
	}
	if debit == credit && left != arrived {
		debit, credit = left, arrived
	}
	for _, side := range []struct {
		applies, debit         bool
		own, other, role, date string
	}{{debit, true, payer, payee, "Получатель", "ДатаСписано"}, {credit, false, payee, payer, "Плательщик", "ДатаПоступило"}} {
		if !side.applies {
			continue
		}
		day, err := d.day(side.date, "ДатаОперации", "Дата", "ДатаДокумента")
		if err != nil {
			return err
		}
		if day == "" {
			return problem(d.line, "the document has no date", downloadAgain)
		}
		e := Entry{Date: day, Debit: side.debit, Internal: internal, Transaction: Transaction{
			Amount: amount, Reference: d.get("Номер", "НомерДокумента"), PartyAccount: side.other, Text: d.purpose(),
			Party: taxNumberPrefix.ReplaceAllString(d.get(side.role+"1", side.role, side.role+"Наименование"), ""),
		}}
		if internal { // a bank may list it under both accounts
			key := strings.Join([]string{side.date, day, payer, payee, e.Reference, amount.String()}, " ")
			if r.internal[key] {
				continue
			}
			r.internal[key] = true
		}
		if err := r.place(side.own, &e); err != nil {
			return err
		}
	}
	return nil
}

func (s section) purpose() string {
	const key = "НазначениеПлатежа"
	var parts []string
	for i := 1; i <= 6; i++ {
		parts = append(parts, s.get(key+strconv.Itoa(i)))
	}
	whole, numbered := s.get(key), strings.Join(parts, " ")
	if strings.Contains(Compact(whole), Compact(numbered)) {
		return whole
	}
	if strings.Contains(Compact(numbered), Compact(whole)) {
		return numbered
	}
	return whole + " " + numbered
}

// place adds an entry to the statement of its account and day. Days without balances share a statement of their own.
func (r *oneCReader) place(account string, e *Entry) error {
	if _, ours := r.byAccount[account]; !ours && len(r.byAccount) == 1 {
		for account = range r.byAccount {
			break
		}
	}
	list := r.byAccount[account]
	at := slices.IndexFunc(list, func(i int) bool {
		s := &r.statements[i]
		return s.From == "" || s.From <= e.Date && e.Date <= s.To
	})
	if at >= 0 {
		at = list[at]
	} else if at = r.add(Statement{Account: account}); at >= MaxStatements {
		return tooMany()
	}
	r.statements[at].Entries = append(r.statements[at].Entries, *e)
	return nil
}
