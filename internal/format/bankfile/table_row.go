package bankfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
)

var (
	unbooked   = regexp.MustCompile(`(?i)pending|pdng|failed|declined|rejected|reverted|cancel|vorgemerkt|в обработке|отклон|отмен|не исполнен|معلق|مرفوض`)
	balanceRow = regexp.MustCompile(`(?i)^((opening|closing) balance|balance (brought|carried) forward|(anfangs|` +
		`end)saldo|(входящий|исходящий) остаток|الرصيد (الافتتاحي|الختامي))`)
	totalRow    = regexp.MustCompile(`(?i)^(totals?|summe|итого|всего|обороты|المجموع|الإجمالي)([ :]|$)`)
	creditWords = strings.Fields("c cr crdt credit in + h haben bij к кт кредит приход поступление دائن")
	debitWords  = strings.Fields("d dr db dbit debit out - s soll af д дт дебет расход списание مدين")
)

// entry reads a row. It returns nil for one that moves no money, such as an opening balance.
func (t *table) entry(row *tabular.Row, fallback money.Currency) (*Entry, *Balance, error) {
	if row.Err != nil {
		return nil, nil, row.Err
	}
	text := func(role string) string { return row.Text(t.column[role]) }
	if text("amount")+text("credit")+text("debit") == "" || totalRow.MatchString(cmp.Or(text("date"), text("text"), text("name"))) ||
		balanceRow.MatchString(text("date")) || text("name") == "" && balanceRow.MatchString(text("text")) {
		return nil, nil, nil
	}
	day, err := row.Date(t.column["date"])
	if err != nil && !t.pending(row) {
		return nil, nil, err
	}
	if day.IsZero() && !t.pending(row) {
		return nil, nil, row.Problem(t.column["date"], "the row has an amount but no date", "fill in the date, or delete the row if it is a total")
	}
	e := &Entry{Date: isoDay(day), Transaction: Transaction{Party: text("name"), Text: text("text")}}
	var errs [5]error
	e.PartyAccount, errs[0] = row.Code(t.column["account"])
	e.BankReference, errs[1] = row.Code(t.column["reference"])
	e.Currency, errs[2] = t.currency(row, fallback)
	errs[3] = t.amount(row, e)
	var balance *Balance
	if text("balance") != "" && !t.pending(row) {
		balance = &Balance{}
		balance.Amount, errs[4] = t.money(row, "balance", e.Currency)
	}
	return e, balance, cmp.Or(errs[:]...)
}

// pending reports whether the bank has not booked a row. Some banks say so in place of the date.
func (t *table) pending(row *tabular.Row) bool {
	status, day := row.Text(t.column["status"]), row.Text(t.column["date"])
	if t.header[t.column["status"]] == "info" && status != "Umsatz vorgemerkt" { // only the savings banks' column has a status
		status = ""
	}
	return unbooked.MatchString(status) || unbooked.MatchString(day) || day == "offen"
}

// currency takes the currency from its column, or from a code or sign beside the amount or in its header.
func (t *table) currency(row *tabular.Row, fallback money.Currency) (money.Currency, error) {
	unit := row.Text(t.column["currency"])
	for _, role := range []string{"amount", "credit", "debit"} {
		_, beside, _ := row.Quantity(t.column[role]) // reading the amount reports the error
		unit = cmp.Or(unit, beside, t.HeaderCurrency(t.column[role]))
	}
	if unit == "" {
		return fallback, nil
	}
	for _, code := range []money.Currency{fallback, "EUR", "USD", "GBP", "RUB", "UAH", "KZT", "INR", "TRY", "SAR", "AED", "EGP", currencyCode(unit)} {
		if code != "" && (tabular.IsCurrency(unit, string(code)) || unit == "RUR" && code == "RUB") {
			return code, nil
		}
	}
	return "", row.Problem(cmp.Or(t.column["currency"], t.column["amount"], t.column["credit"]), "has no known currency", "use a code such as EUR")
}

func (t *table) money(row *tabular.Row, role string, currency money.Currency) (money.Amount, error) {
	if row.Text(t.column[role]) == "-" {
		return 0, nil
	}
	amount, err := row.Money(t.column[role], string(currency))
	if amount > maxAmount || amount < -maxAmount {
		return 0, row.Problem(t.column[role], "is too large", "correct the cell")
	}
	return amount, err
}

func (t *table) amount(row *tabular.Row, e *Entry) error {
	amount, err := t.money(row, "amount", e.Currency)
	if t.column["amount"] == "" {
		credit, err1 := t.money(row, "credit", e.Currency)
		debit, err2 := t.money(row, "debit", e.Currency)
		if amount, err = credit-max(debit, -debit), cmp.Or(err1, err2); credit != 0 && debit != 0 {
			return row.Problem(t.column["credit"], "stands beside a debit in the same row", "check the column mapping, or delete the row if it is a total")
		}
	}
	e.Amount, e.Debit = max(amount, -amount), amount < 0
	if column := t.column["direction"]; column != "" && err == nil {
		word := strings.ToLower(strings.TrimSuffix(row.Text(column), "."))
		if slices.Contains(debitWords, word) {
			e.Debit = true
		} else if e.Debit || !slices.Contains(creditWords, word) {
			return row.Problem(column, "does not say which way this amount went", "write credit or debit")
		}
	}
	return err
}

// setRunningBalances derives the opening and closing balance from the balance after each entry. Banks list
// entries from the oldest or from the newest.
func (s *Statement) setRunningBalances(after []*Balance) {
	n := len(after)
	if n == 0 || after[0] == nil || after[n-1] == nil {
		return
	}
	before := func(i int) money.Amount {
		if s.Entries[i].Debit {
			return after[i].Amount + s.Entries[i].Amount
		}
		return after[i].Amount - s.Entries[i].Amount
	}
	votes := 0 // for oldest first
	for i := 1; i < n; i++ {
		if after[i] != nil && after[i-1] != nil {
			if before(i) == after[i-1].Amount {
				votes++
			}
			if before(i-1) == after[i].Amount {
				votes--
			}
		}
	}
	first, last := 0, n-1
	if cmp.Or(strings.Compare(s.Entries[last].Date, s.Entries[first].Date), votes) < 0 {
		first, last = last, first
	}
	s.Opening, s.Closing = &Balance{Amount: before(first)}, after[last]
}
