package bankfile

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"meridian/internal/format/charset"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
)

// Kinds of rows that state a balance.
const (
	openingRow = iota
	closingRow
	plainRow // its label does not say which, and could be a payment's text too
)

// afterLabel is a day, a currency or a figure.
const afterLabel = `(?:[\s:,(]+(?:as of|as at|at|on|am|vom|per|zum|na dzień|k|на|в|(?-i:[A-Z]{3})))*[\s\d.,:/()+-]*(?:(?-i:[A-Z]{3})|€)?$`

// ofPeriod follows "balance at start" or "balance at end".
const ofPeriod = `(?: of (?:the )?(?:statement )?(?:period|day|month|statement))?|`

var balanceLabels = [...]*regexp.Regexp{
	openingRow: regexp.MustCompile(
		`(?i)^#?(?:(?:opening|beginning|starting|start|previous) balance|balance brought forward|anfangs(?:saldo|` +
			`bestand)|alter (?:kontostand|saldo)|` +
			`balance at (?:the )?(?:period )?(?:start|beginning)` + ofPeriod +
			`beginsaldo|solde initial|saldo (?:początkowe|inicial|anterior)|počáteční zůstatek|počiatočný zostatok|` +
			`nyitó ?egyenleg|входящий остаток|(?:остаток|сальдо) на начало(?: \pL+)?|الرصيد الافتتاحي)` + afterLabel),
	closingRow: regexp.MustCompile(
		`(?i)^#?(?:(?:closing|ending|end|final) balance|balance carried forward|(?:end|schluss)(?:saldo|bestand)|neuer (?:kontostand|saldo)|` +
			`balance at (?:the )?(?:period )?(?:end|close)` + ofPeriod +
			`eindsaldo|solde final|saldo (?:końcowe|final)|konečný (?:zůstatek|zostatok)|záró ?egyenleg|исходящий ` +
			`остаток|(?:остаток|сальдо) на конец(?: \pL+)?|الرصيد الختامي)` + afterLabel),
	plainRow: regexp.MustCompile(
		`(?i)^#?(?:(?:account |current |new |ledger |available )?balance|kontostand|saldo|solde|zůstatek|zostatok|egyenleg|остаток|сальдо|الرصيد)` +
			afterLabel),
}

// keepLines keeps the lines of a CSV file.
func (t *table) keepLines(data []byte, encoding string) {
	if bytes.HasPrefix(data, []byte(zipStart)) {
		return
	}
	size, count := 0, 0
	for line := range bytes.Lines(data) { // no more is decoded than is kept
		size += len(line)
		if count++; count > 4*MaxTransactions { // in UTF-16, some letters have the byte of a line feed
			break
		}
	}
	named, _ := charset.Named(encoding) // opening the table has validated it
	text := named.Convert(data[:size])
	for n, line := range lines(strings.ReplaceAll(text, "\r\r\n", "\n")) {
		if t.lines = append(t.lines, line); n > 2*MaxTransactions {
			return
		}
	}
}

// labelKind returns the kind of balance that a row states, or -1. A row with a day is a payment unless it has no party,
// and its text is a label that says "opening" or "closing".
func (t *table) labelKind(row *tabular.Row) int {
	text := func(role string) string { return row.Text(t.column[role]) }
	day, err := row.Date(t.column["date"])
	dated := err == nil && !day.IsZero()
	cells, labels := []string{text("date"), text("text"), text("name")}, balanceLabels[:]
	switch {
	case dated && (text("account") != "" && text("name") != "" || text("name") != "" && text("text") != ""):
		return -1
	case dated:
		cells, labels = cells[1:], labels[:plainRow]
	case err != nil: // a day that cannot be read must not hide a payment
		cells = cells[:1]
	default:
		cells = append(cells, text("amount"), text("credit"), text("debit"), text("reference"), text("account"), text("balance"))
	}
	if text("name")+text("text") == "" && err == nil && row.Line <= len(t.lines) {
		for cell := range strings.FieldsFuncSeq(t.lines[row.Line-1], func(r rune) bool { return strings.ContainsRune(",;\t|\"", r) }) {
			cells = append(cells, strings.TrimSpace(cell))
		}
	}
	return slices.IndexFunc(labels, func(label *regexp.Regexp) bool {
		return slices.ContainsFunc(cells, func(cell string) bool { return cell != "" && len(cell) < maxField && label.MatchString(cell) })
	})
}

// balanceRow reports whether a row states a balance, and keeps its figure if that stands in a column of amounts.
func (t *table) balanceRow(row *tabular.Row, fallback money.Currency, afterEntries bool) bool {
	kind := t.labelKind(row)
	if kind < 0 {
		return false
	}
	text := func(role string) string { return row.Text(t.column[role]) }
	var e Entry
	var err error
	if e.Currency, err = t.currency(row, fallback); err != nil || row.Err != nil || kind == plainRow && !afterEntries {
		t.skipped = append(t.skipped, row.Line)
		return true
	}
	switch {
	case text("balance") != "":
		e.Amount, err = t.money(row, "balance", e.Currency)
	case text("amount") != "" && text("direction") == "":
		e.Amount, err = t.money(row, "amount", e.Currency)
	default:
		if err = t.amount(row, &e); e.Debit {
			e.Amount = -e.Amount
		}
	}
	if err != nil || text("balance")+text("amount")+text("credit")+text("debit") == "" {
		t.skipped = append(t.skipped, row.Line)
	} else {
		t.stated[kind] = append(t.stated[kind], &Balance{Amount: e.Amount})
	}
	return true
}

// setStatedBalances prefers a row that states a balance to the running balances, because it shows that rows are missing.
// Several rows of one kind are the balances of days, and are not used.
func (s *Statement) setStatedBalances(stated map[int][]*Balance) {
	if rows := stated[closingRow]; len(rows) == 1 {
		s.Closing = rows[0]
	} else if rows := stated[plainRow]; len(rows) == 1 && s.Closing == nil {
		s.Closing = rows[0]
	}
	if rows := stated[openingRow]; len(rows) == 1 && s.Closing != nil {
		s.Opening = rows[0]
	}
}
