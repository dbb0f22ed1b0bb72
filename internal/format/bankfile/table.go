package bankfile

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
)

// Mapping says how to read a bank's CSV or XLSX export. Its Encoding applies to the other formats too.
type Mapping struct {
	Columns Columns `json:"columns,omitzero" required:"false"`
	tabular.Options
}

// Columns holds the headers of a table. An empty one is looked for under its usual names.
type Columns struct {
	Date      string `json:"date,omitempty" maxLength:"200"`
	Amount    string `doc:"Negative for a debit, unless there is a direction column." json:"amount,omitempty" maxLength:"200"`
	Credit    string `doc:"Money received, if the table has no single amount column." json:"credit,omitempty" maxLength:"200"`
	Debit     string `json:"debit,omitempty" maxLength:"200"`
	Direction string `doc:"Says credit or debit, such as C and D." json:"direction,omitempty" maxLength:"200"`
	Currency  string `json:"currency,omitempty" maxLength:"200"`
	Name      string `doc:"The payer's name." json:"name,omitempty" maxLength:"200"`
	Account   string `doc:"The payer's bank account." json:"account,omitempty" maxLength:"200"`
	Text      string `doc:"The purpose of the payment." json:"text,omitempty" maxLength:"200"`
	Reference string `doc:"The bank's id of the transaction." json:"reference,omitempty" maxLength:"200"`
	Balance   string `doc:"The balance after the entry." json:"balance,omitempty" maxLength:"200"`
	Status    string `doc:"Rows that are pending or failed are left out." json:"status,omitempty" maxLength:"200"`
}

// Column is one field of Columns.
type Column struct {
	Role   string // its name in JSON
	Header *string

	usual string // headers, the best first
}

// eitherAccount lists the headers under which some banks give the payer's account, and others the statement's own.
const eitherAccount = "iban|account|account number"

// laterHeaders lists by role the headers that release c652989c did not know. They rank below all that it knew.
var laterHeaders = map[string]string{
	"date":     "data księgowania|data operacji|data transakcji|datum zaúčtování|datum splatnosti|dátum|könyvelés dátuma|buchung",
	"amount":   "kwota|kwota operacji|kwota transakcji|částka|objem|čiastka|suma|összeg",
	"currency": "waluta|měna|mena|devizanem",
	"name": "name zahlungsbeteiligter|auftraggeber/empfänger|auftraggeber/begünstigter|begünstigter/auftraggeber|" +
		"zahlungspflichtige*r|nadawca/odbiorca|nadawca|kontrahent|dane kontrahenta|" +
		"název protiúčtu|názov protiúčtu|partner neve",
	"account": "payer bank account|iban zahlungsbeteiligter|rachunek nadawcy|rachunek kontrahenta|numer konta|" +
		"protiúčet|číslo protiúčtu|partner számlaszáma|" + eitherAccount,
	"text": "vorgang/verwendungszweck|tytuł|tytułem|tytuł operacji|opis transakcji|opis operacji|opis|zpráva " +
		"pro příjemce|zpráva|správa pre prijímateľa|popis|közlemény|buchungstext",
	"reference": "id transakce|id pohybu|nr transakcji",
	"balance":   "saldo nach buchung|saldo po operacji|saldo po transakcji|zůstatek|zostatok|egyenleg",
	"status":    "info",
}

// List returns the columns in a fixed order.
func (c *Columns) List() []Column { return c.list(false) }

// list leaves out laterHeaders if former is set.
func (c *Columns) list(former bool) []Column {
	columns := c.released()
	for i := 0; i < len(columns) && !former; i++ {
		if later := laterHeaders[columns[i].Role]; later != "" {
			columns[i].usual += "|" + later
		}
	}
	return columns
}

// released must not change: a table that is read otherwise is not recognised when it is imported again.
func (c *Columns) released() []Column {
	return []Column{
		{"date", &c.Date, "booking date|posting date|date|transaction date|completed date|buchungstag|buchungsdatum|" +
			"datum|дата проводки|дата операции|дата|التاريخ|تاريخ العملية|value date"},
		{"amount", &c.Amount, "amount|transaction amount|betrag|umsatz|bedrag|сумма|сумма операции|المبلغ"},
		{"credit", &c.Credit, "credit|credit amount|credits|money in|paid in|deposit|deposits|haben|кредит|сумма по кредиту|приход|поступление|دائن"},
		{"debit", &c.Debit, "debit|debit amount|debits|money out|paid out|withdrawal|withdrawals|soll|дебет|сумма по дебету|расход|списание|مدين"},
		{"direction", &c.Direction, "direction|credit/debit|debit/credit|dr/cr|cr/dr|d/c|c/d|debit/credit indicator|" +
			"credit/debit indicator|soll/haben|s/h|af bij|дебет/кредит|приход/расход"},
		{"currency", &c.Currency, "currency|ccy|währung|waehrung|валюта|العملة"},
		{"name", &c.Name, "payer|payer name|counterparty|counterparty name|name|auftraggeber|" +
			"beguenstigter/zahlungspflichtiger|плательщик|контрагент|الاسم|اسم المحول"},
		{"account", &c.Account, "payer account|payer iban|counterparty account|counterparty iban|kontonummer/iban|" +
			"tegenrekening|счет плательщика|счёт плательщика|счет контрагента|حساب المحول"},
		{"text", &c.Text, "text|purpose|remittance information|description|details|narrative|memo|verwendungszweck|" +
			"mededelingen|omschrijving|назначение платежа|назначение|البيان|الوصف|payment reference"},
		{"reference", &c.Reference, "transaction id|bank reference|reference|referenz|номер документа|№ документа|المرجع|رقم المرجع"},
		{"balance", &c.Balance, "balance|running balance|saldo|остаток|الرصيد"},
		{"status", &c.Status, "status|state|статус|الحالة"},
	}
}

// table is an open CSV or XLSX file. Its schema has a column for every header that a role may have.
type table struct {
	*tabular.Reader
	column map[string]string // the schema's column by role; empty if the file has none
	header map[string]string // by the schema's column

	skipped []int // lines without an amount, or with a total or a balance

	lines  []string           // of a CSV file, for the cells of columns that have no role
	stated map[int][]*Balance // the figures of the rows of balances, by their kind
}

// openTable opens the file with the headers of the columns, and picks the best one of each role.
func openTable(ctx context.Context, data []byte, o tabular.Options, columns []Column) (*table, error) {
	t := &table{column: map[string]string{}, header: map[string]string{}, stated: map[int][]*Balance{}}
	var schema tabular.Schema
	taken := map[string]bool{}
	for _, c := range columns {
		taken[Compact(*c.Header)] = true
	}
	for _, c := range columns {
		headers := []string{*c.Header}
		if *c.Header == "" {
			headers = slices.DeleteFunc(strings.Split(c.usual, "|"), func(h string) bool { return taken[Compact(h)] })
		}
		for i, header := range headers {
			name := fmt.Sprintf("%s (mapped %d)", c.Role, i) // no header resembles it
			if *c.Header != "" {
				name = header
			}
			t.header[name] = header
			schema.Columns = append(schema.Columns, tabular.Column{Name: name, Aliases: []string{header}, Required: *c.Header != "",
				Money: slices.Contains([]string{"amount", "credit", "debit", "balance"}, c.Role)})
		}
	}
	var err error
	if t.Reader, err = tabular.Open(ctx, "", bytes.NewReader(data), schema, o); err != nil {
		return nil, t.explain(err)
	}
	for _, c := range columns {
		for i := range strings.Count(c.usual, "|") + 1 {
			if name := cmp.Or(*c.Header, fmt.Sprintf("%s (mapped %d)", c.Role, i)); t.Has(name) {
				t.column[c.Role] = cmp.Or(t.column[c.Role], name)
			}
		}
	}
	return t, nil
}

const mapColumns = "use camt.053, MT940 or 1C, or name the table's date and amount columns in a column mapping"

// explain rewrites an error about the schema as one about the file.
func (t *table) explain(err error) error {
	e, ok := errors.AsType[*Error](err)
	if !ok {
		return problem(0, tidy(err.Error(), maxText), "")
	}
	e.Column = t.header[e.Column]
	switch {
	case e.What == "no header row was found":
		e.Line, e.What, e.Remedy = 0, "the file is not a bank statement in a known format", mapColumns
	case strings.Contains(e.Remedy, "(mapped "):
		e.Remedy = "correct the column mapping"
	}
	return e
}

// findKeyColumns fills in the date and amount columns. Requiring them keeps a title row from passing as the header.
func findKeyColumns(ctx context.Context, data []byte, m *Options) error {
	key := m.Columns.list(m.former)[:4]
	if m.Columns.Amount != "" {
		key = key[:2]
	} else if m.Columns.Credit != "" {
		key = slices.Delete(key, 1, 2)
	}
	t, err := openTable(ctx, data, m.Options, key)
	if err != nil {
		return err
	}
	if t.column["credit"] != "" && (t.column["debit"] != "" || t.column["amount"] == "") {
		delete(t.column, "amount")
	} else {
		delete(t.column, "credit")
	}
	for _, c := range key {
		*c.Header = t.header[t.column[c.Role]]
	}
	if m.Columns.Date == "" || m.Columns.Amount+m.Columns.Credit == "" {
		err = problem(t.HeaderLine(), "the table's date or amount column was not recognised", mapColumns)
	}
	return cmp.Or(err, t.Close())
}

func readTable(ctx context.Context, data []byte, o Options) (_ *File, err error) {
	if err := findKeyColumns(ctx, data, &o); err != nil {
		return nil, err
	}
	if err := checkRowCount(ctx, data, o); err != nil {
		return nil, err
	}
	t, err := openTable(ctx, data, o.Options, o.Columns.list(o.former))
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, t.Close()) }()
	if o.Columns.Amount != "" {
		t.column["credit"] = ""
	} else {
		t.column["amount"], t.column["direction"] = "", ""
	}
	f := &File{Format: Table}
	for role, column := range t.column {
		f.novel = f.novel || column != "" && slices.Contains(strings.Split(laterHeaders[role], "|"), t.header[column])
	}
	t.keepLines(data, o.Encoding)
	if f.Statements, err = t.statements(o.Currency); err != nil {
		return nil, t.explain(err)
	}
	if header := t.header[t.column["account"]]; o.Columns.Account == "" &&
		slices.Contains(strings.Split(eitherAccount, "|"), header) && dropOwnAccount(f.Statements) {
		f.Warnings = append(f.Warnings,
			fmt.Sprintf("the column %q has one account for all parties, so it is not read as the payer's: if it is, name it in a column mapping", header))
	}
	if n := len(t.skipped); n > 0 {
		f.Warnings = append(f.Warnings,
			fmt.Sprintf("rows that have no amount, or a total or a balance, were skipped: %d, the first in line %d", n,
				t.skipped[0]))
	}
	for _, w := range t.Warnings() {
		if w.Column = t.header[w.Column]; strings.HasPrefix(w.What, "ignored columns") {
			w.Remedy = "if one has the payer or the purpose, name it in a column mapping"
		}
		f.Warnings = append(f.Warnings, "line "+strings.TrimPrefix(w.Error(), ":"))
	}
	if t.column["amount"] != "" && t.column["direction"] == "" && !slices.ContainsFunc(f.Statements, func(s Statement) bool {
		return slices.ContainsFunc(s.Entries, func(e Entry) bool { return e.Debit })
	}) {
		f.Warnings = append(f.Warnings, "no amount is negative, so every row is read as money received: if some are debits, map the direction column")
	}
	return f, nil
}

// dropOwnAccount removes the parties' account if several parties all have the same one, and reports whether it did.
func dropOwnAccount(statements []Statement) (dropped bool) {
	for _, s := range statements {
		if len(s.Entries) < 2 || s.Entries[0].PartyAccount == "" {
			continue
		}
		first := s.Entries[0]
		if slices.ContainsFunc(s.Entries, func(e Entry) bool { return e.PartyAccount != first.PartyAccount }) ||
			!slices.ContainsFunc(s.Entries, func(e Entry) bool { return e.Party == "" || e.Party != first.Party }) {
			continue
		}
		for i := range s.Entries {
			s.Entries[i].PartyAccount, dropped = "", true
		}
	}
	return dropped
}

// statements makes one statement of each currency.
func (t *table) statements(fallback money.Currency) ([]Statement, error) {
	var out []Statement
	balances, count, size := map[money.Currency][]*Balance{}, 0, 0
	for row, err := range t.Rows() {
		if err != nil {
			return nil, err
		}
		if count++; count > MaxTransactions {
			return nil, tooMany()
		}
		if t.balanceRow(row, fallback, len(out) > 0) {
			continue
		}
		e, balance, err := t.entry(row, fallback)
		if err != nil {
			return nil, err
		}
		if e == nil {
			t.skipped = append(t.skipped, row.Line)
			continue
		}
		if size += len(e.Party) + len(e.PartyAccount) + len(e.BankReference) + len(e.Text); size > 3*MaxBytes { // a workbook can repeat a text
			return nil, problem(row.Line, fmt.Sprintf("the table has more than %d MiB of text", 3*MaxBytes>>20), "export a shorter period")
		}
		at := slices.IndexFunc(out, func(s Statement) bool { return s.Currency == e.Currency })
		if at < 0 {
			at, out = len(out), append(out, Statement{Currency: e.Currency})
		}
		if t.pending(row) {
			out[at].Pending++
			continue
		}
		out[at].Entries, balances[e.Currency] = append(out[at].Entries, *e), append(balances[e.Currency], balance)
	}
	if len(out) == 0 {
		return nil, problem(0, emptyTable, "check the period of the export")
	}
	for i := range out {
		out[i].setRunningBalances(balances[out[i].Currency])
	}
	if len(out) == 1 {
		out[0].setStatedBalances(t.stated)
	}
	return out, nil
}
