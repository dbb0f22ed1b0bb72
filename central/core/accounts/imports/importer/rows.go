package importer

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"

	"meridian/central/core/accounts/imports"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/tariff"
)

// Values of Config.Passwords.
const (
	PasswordsExact   = "exact"
	PasswordsTrimmed = "trimmed"
)

// maxCell is above the centre's limit for any field. It keeps one bad row from making its batch too large to send.
const maxCell = 1000

// Schema lists the columns of a subscriber file.
func Schema() tabular.Schema {
	return tabular.Schema{OwnFields: true, Columns: tabular.SubscriberColumns()}
}

// textFields returns the fields of a row by column, except for the password.
func textFields(r *imports.Row) map[string]string {
	return map[string]string{
		"name": r.Name, "login": r.Login, "offering": r.Offering, "balance": r.Balance, "region": r.Region, "currency": r.Currency,
		"account_id": r.AccountID, "customer_id": r.CustomerID, "subscription_id": r.SubscriptionID, "kind": r.Kind,
		"segment": r.Segment, "channel": r.Channel, "ip_address": r.IPAddress, "since": r.Since, "birthday": r.Birthday,
		"due_date": r.DueDate, "phone": r.Phone, "email": r.Email, "imsi": r.IMSI, "msisdn": r.MSISDN,
		"paid_until": r.PaidUntil, "status": r.Status,
	}
}

// entry is a row of the file on its way to the centre. One that has errors is not sent.
type entry struct {
	line   int
	row    imports.Row
	size   int // of its cells, in bytes
	errors []*tabular.Error

	noBalance bool // the cell is empty
}

func (e *entry) refuse(err error) {
	if problem, ok := errors.AsType[*tabular.Error](err); ok {
		e.errors = append(e.errors, problem)
	} else if err != nil {
		e.errors = append(e.errors, &tabular.Error{Line: e.line, What: err.Error()})
	}
}

// parser turns the rows of one file into entries.
type parser struct {
	*Config
	columns []tabular.Column
	seen    *seen
}

// parse reads a row and checks it against earlier rows. An error ends the import.
func (p *parser) parse(row *tabular.Row) (entry, error) {
	e := entry{line: row.Line}
	e.refuse(row.Err)
	for _, c := range p.columns {
		n := len(row.Raw(c.Name))
		if e.size += n; n > maxCell && row.Err == nil {
			// Not quoted: a stray quotation mark may have pulled other rows, with their passwords, into the cell.
			e.refuse(&tabular.Error{File: p.File, Line: row.Line, Column: c.Name,
				What: fmt.Sprintf("the cell is longer than %d bytes", maxCell), Remedy: "shorten it, or correct its quotes"})
		}
	}
	if len(e.errors) > 0 {
		return e, nil
	}
	code := func(column string) string {
		text, err := row.Code(column)
		e.refuse(err)
		return text
	}
	e.row = imports.Row{
		Name: oneLine(code("name")), Login: code("login"), Password: p.password(&e, row), Offering: code("offering"),
		Region: cmp.Or(row.Text("region"), p.Region), Currency: strings.ToUpper(cmp.Or(row.Text("currency"), p.Currency)),
		AccountID: code("account_id"), CustomerID: code("customer_id"), SubscriptionID: code("subscription_id"),
		Kind: strings.ToLower(row.Text("kind")), Segment: row.Text("segment"), Channel: row.Text("channel"), IPAddress: row.Text("ip_address"),
		Phone: code("phone"), Email: row.Text("email"),
		IMSI: code("imsi"), MSISDN: code("msisdn"), Status: row.Text("status"),
	}
	fields, refused := row.OwnValues()
	e.row.Fields, e.errors = fields, append(e.errors, refused...)
	if e.row.Fields != nil {
		for key, cell := range *e.row.Fields {
			cell = cell[:min(len(cell), maxCell)] // still too long for the centre, which refuses the row
			(*e.row.Fields)[key], e.size = cell, e.size+len(key)+len(cell)
		}
	}
	if e.row.Region == "" {
		e.refuse(row.Problem("region", "the cell is empty, and there is no default region", "fill it in, or pass --region"))
	}
	if e.row.Kind == "person" { // the word that offerings use
		e.row.Kind = "individual"
	}
	readBalance(&e, row)
	p.readDates(&e, row)
	return e, p.checkRepeats(&e, row)
}

// password returns the cell as it is, unless it looks as if saving the file has changed it. A wrong
// guess locks the subscriber out, and a second import does not change a password, so it asks.
func (p *parser) password(e *entry, row *tabular.Row) string {
	raw := row.Raw("password")
	if strings.ContainsAny(strings.TrimSpace(raw), "\r\n") {
		e.refuse(row.Problem("password", "the cell spans several lines", "correct its quotes"))
	}
	if p.Passwords == PasswordsExact {
		return raw
	}
	if _, err := row.Code("password"); err != nil {
		e.refuse(row.Problem("password", "the cell looks like a spreadsheet's error value or shortened number",
			"format the column as text and export it again, or pass --passwords exact"))
		return ""
	}
	trimmed := trimCell(raw)
	padded := func(column string) bool { return trimCell(row.Raw(column)) != row.Raw(column) }
	if trimmed != raw && trimmed != "" && p.Passwords != PasswordsTrimmed && (!padded("login") || !padded("offering")) {
		e.refuse(row.Problem("password", "it begins or ends with a space, an invisible mark or a spreadsheet's text marker",
			"pass --passwords trimmed to remove these, or --passwords exact to keep them"))
	}
	return trimmed
}

// trimCell removes what surrounds a cell's text: spaces, invisible marks, and Excel's '0123 and ="0123".
func trimCell(cell string) string {
	cell = strings.TrimFunc(cell, func(c rune) bool { return unicode.IsSpace(c) || unicode.Is(unicode.Cf, c) })
	if strings.HasPrefix(cell, "'") || strings.HasPrefix(cell, `="`) {
		return tabular.Clean(cell)
	}
	return cell
}

// oneLine replaces the tabs and line breaks in a name with spaces. A name with as many separators as
// a row is left for the centre to refuse: after a stray quotation mark it holds other rows.
func oneLine(name string) string {
	const rowSeparators = 4 // between the required columns
	if !strings.ContainsAny(name, "\t\r\n") {
		return name
	}
	for _, separator := range []string{",", ";", "\t", "|"} {
		if strings.Count(name, separator) >= rowSeparators {
			return name
		}
	}
	return strings.Join(strings.Fields(name), " ")
}

func readBalance(e *entry, row *tabular.Row) {
	e.noBalance = row.Text("balance") == ""
	if e.row.Currency == "" {
		if _, unit, err := row.Quantity("balance"); err == nil && unit != "" {
			e.refuse(row.Problem("balance", "is not a plain number", "write it like 1234.50; to read a currency sign, pass --currency"))
			return
		}
	}
	balance, err := row.Money("balance", e.row.Currency)
	if e.refuse(err); balance != 0 {
		e.row.Balance = balance.String()
	}
}

func (p *parser) readDates(e *entry, row *tabular.Row) {
	since, err := row.Time("since", cmp.Or(p.Zone, time.UTC))
	if e.refuse(err); !since.IsZero() {
		e.row.Since = since.UTC().Format(time.RFC3339)
	}
	due, err := row.Date("due_date")
	if e.refuse(err); !due.IsZero() {
		e.row.DueDate = due.Format(time.DateOnly)
	}
	paid, err := row.Date("paid_until")
	e.refuse(err)
	if !paid.IsZero() {
		e.row.PaidUntil = paid.Format(time.DateOnly)
	}
	if _, _, ok := tariff.MonthDay(row.Text("birthday")); ok {
		e.row.Birthday = row.Text("birthday")
		return
	}
	born, err := row.Date("birthday")
	if e.refuse(err); !born.IsZero() {
		e.row.Birthday = born.Format("01-02")
	}
}

// checkRepeats compares a row with the earlier rows of the file. The centre cannot do that: it
// takes a repeated login for a repeated import, and in a dry run it forgets each batch.
func (p *parser) checkRepeats(e *entry, row *tabular.Row) error {
	r := &e.row
	for _, unique := range [...]struct{ column, scope, value string }{
		{"login", "", r.Login}, {"subscription_id", "", r.SubscriptionID}, {"ip_address", r.Region, r.IPAddress},
		{"imsi", "", r.IMSI}, {"msisdn", "", r.MSISDN},
	} {
		if unique.value == "" {
			continue
		}
		first, err := p.seen.add(unique.column+"\x00"+unique.scope+"\x00"+unique.value, e.line)
		if err != nil {
			return err
		}
		if first != 0 {
			e.refuse(row.Problem(unique.column, fmt.Sprintf("is already on line %d", first), "it must be unique: remove or change one of the rows"))
			return nil
		}
	}
	for _, shared := range [...]struct{ owner, id, column, value string }{
		{"customer_id", r.CustomerID, "name", r.Name}, {"account_id", r.AccountID, "name", r.Name}, {"account_id", r.AccountID, "balance", r.Balance},
	} {
		if shared.id == "" || shared.value == "" || len(e.errors) > 0 {
			continue
		}
		key := shared.owner + "\x00" + shared.id + "\x00" + shared.column
		first, err := p.seen.add(key, e.line)
		if err != nil {
			return err
		}
		same, err := p.seen.add(key+"\x00"+shared.value, e.line)
		if err != nil {
			return err
		}
		if same != first {
			e.refuse(row.Problem(shared.column, fmt.Sprintf("differs from line %d, which has the same %s", first, shared.owner),
				"make the rows agree, or use another "+shared.owner))
		} else if first != 0 && shared.column == "balance" && p.DryRun {
			r.Balance = "" // or the totals would count it again in another batch
		}
	}
	return nil
}
