package render

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// decimal is an amount that the API sends as text.
type decimal money.Amount

func (d *decimal) UnmarshalText(text []byte) error {
	a, err := money.Parse(string(text))
	*d = decimal(a)
	return err
}

func (d decimal) in(currency string) string { return money.Currency(currency).Show(money.Amount(d)) }

// statement is the response of GET /v1/accounts/{id}/statement.
type statement struct {
	Account, Currency, From, To string
	Opening, Closing            decimal
	DebtOpening                 decimal `json:"debt_opening"`
	DebtClosing                 decimal `json:"debt_closing"`
	Suspense                    decimal `json:"in_suspense"`
	Taxes                       []struct {
		Code, Percent string
		Tax           decimal
	}
	Lines []statementLine
}

type statementLine struct {
	At                                        time.Time
	Kind, Text, Subscription, Session, Source string
	Cut                                       uint32
	In                                        uint64 `json:"in_octets"`
	Out                                       uint64 `json:"out_octets"`
	Seconds                                   int64
	Amount, Owed                              decimal
}

// statementRow is a printed line. Its amount counts a debt like any other charge.
type statementRow struct {
	date, text, source string
	amount             decimal
}

// Statement writes an account's statement for its customer: date, description and amount, then the totals. With
// sources, each line also has the name that meridian ctl why takes.
func Statement(w io.Writer, response string, zone *time.Location, sources bool) error {
	var s statement
	if err := json.Unmarshal([]byte(response), &s); err != nil {
		return err
	}
	rows := s.rows(zone)
	var credits, charges decimal
	c, balance := money.Currency(s.Currency), money.Amount(s.Opening-s.DebtOpening)
	for i := range rows {
		r, exact := &rows[i], money.Amount(rows[i].amount)
		if c.Round(exact) != exact { // fractions add up from row to row, as on the console's statement
			r.amount = decimal(c.Round(balance+exact) - c.Round(balance))
		}
		balance, credits, charges = balance+exact, credits+max(r.amount, 0), charges+min(r.amount, 0)
	}
	totals := []statementRow{
		{text: "Opening balance", amount: s.Opening - s.DebtOpening}, {text: "Payments and credits", amount: credits},
		{text: "Charges", amount: charges}, {text: "Closing balance", amount: s.Closing - s.DebtClosing},
	}
	p := &printer{Options: Options{Zone: zone}}
	period := "until " + p.scalar("", s.To, false)
	if s.From != "" {
		period = "from " + p.scalar("", s.From, false) + " " + period
	}
	p.line(Text("Statement of account " + s.Account + " " + period))
	p.line("")
	p.statementTable(append(rows, totals...), len(rows), Text(s.Currency), sources)
	for _, note := range s.notes() {
		p.line("\n" + Text(note))
	}
	_, err := io.WriteString(w, p.out.String())
	return err
}

// statementTable prints rows in whole minor units. The totals begin at firstTotal.
func (p *printer) statementTable(rows []statementRow, firstTotal int, currency string, sources bool) {
	heads := map[string]string{"date": "DATE", "text": "DESCRIPTION", "amount": "AMOUNT, " + currency, "source": "SOURCE"}
	columns := []column{{key: "date", width: len(dateLayout)}, {key: "text"}, {key: "amount", width: width(heads["amount"]), numeric: true}}
	cells := make([]map[string]string, len(rows))
	for i, r := range rows {
		amount := r.amount.in(currency)
		cells[i] = map[string]string{"date": cmp.Or(r.date, " "), "text": Text(r.text), "amount": amount, "source": cmp.Or(Text(r.source), " ")}
		columns[1].width, columns[2].width = max(columns[1].width, width(cells[i]["text"])), max(columns[2].width, len(amount))
	}
	if sources {
		columns = append(columns, column{key: "source"})
	}
	p.cells("", columns, func(key string) string { return heads[key] })
	for i := range cells {
		if i == firstTotal {
			p.line("")
		}
		p.cells("", columns, func(key string) string { return cells[i][key] })
	}
}

func (s *statement) notes() (out []string) {
	for _, t := range s.Taxes {
		if t.Percent != "" {
			out = append(out, fmt.Sprintf("The charges include %s %s of tax (%s, %s).", t.Tax.in(s.Currency), s.Currency, t.Code, t.Percent))
		}
	}
	if s.DebtClosing != 0 {
		out = append(out, fmt.Sprintf("The closing balance is %s %s on the account, less %s %[2]s of debt.",
			s.Closing.in(s.Currency), s.Currency, s.DebtClosing.in(s.Currency)))
	}
	if s.Suspense > 0 {
		out = append(out, fmt.Sprintf("%s %s of the balance is now frozen (in suspense) after the loss or recovery of a region. "+
			"It cannot be spent until the provider releases it.", s.Suspense.in(s.Currency), s.Currency))
	}
	return out
}

const dateLayout = "2006-01-02 15:04"

// rows joins each usage record with its charges, and leaves out the other lines that do not change the balance.
func (s *statement) rows(zone *time.Location) (rows []statementRow) {
	type record struct {
		session string
		cut     uint32
	}
	usage := map[record]int{}
	for i := range s.Lines {
		l := &s.Lines[i]
		row := statementRow{date: l.At.In(zone).Format(dateLayout), text: l.describe(), source: l.Source, amount: l.Amount - l.Owed}
		key := record{l.Session, l.Cut}
		at, known := usage[key]
		switch {
		case l.Kind == "usage":
			usage[key] = len(rows)
			rows = append(rows, row)
		case known && l.Session != "" && (l.Kind == "charge" || l.Kind == "overrun"):
			rows[at].amount += row.amount
		case row.amount != 0:
			rows = append(rows, row)
		}
	}
	return rows
}

func (l *statementLine) describe() string {
	with := func(name, detail string) string {
		if detail = strings.TrimSpace(detail); detail == "" {
			return name
		}
		return name + ": " + detail
	}
	switch l.Kind {
	case "usage":
		return with("Usage", l.Text+l.measures())
	case "recurring", "one_time", "owed":
		return with("Fee", l.fee())
	case "credit":
		return with("Fee refunded", l.fee())
	case "order_debit":
		if to, ok := strings.CutPrefix(l.Text, "transfer "); ok {
			return "Transfer to account " + to
		}
		return "Debit"
	case "payment":
		return with("Payment", l.Text)
	case "chargeback":
		return with("Payment reversed", l.Text)
	case "bonus":
		return with("Bonus", l.Text)
	case "manual_charge", "manual_credit", "late_fee", "invoice_tax", "debit_note", "credit_note", "write_off",
		"payout", "paid_for_account", "paid_by_account", "migration_credit", "migration_debit",
		"deposit_held", "deposit_released", "exit_fee":
		return with(strings.ToUpper(l.Kind[:1])+label(l.Kind)[1:], l.Text)
	case "refund_reduced":
		return with("Refund already credited", l.Text)
	case "write_off_reversed":
		return with("Write-off reversed", l.Text)
	case "bonus_back", "cashback_reversed":
		return with("Bonus withdrawn", l.Text)
	case "given":
		return with("Allowance", l.Text)
	case "expired":
		return with("Expired", l.Text)
	}
	return cmp.Or(map[string]string{
		"charge": "Usage", "overrun": "Usage beyond the balance", "refund": "Usage refunded", "taken": "Top-up",
		"correction":      "Price correction",
		"opening_balance": "Balance brought forward", "opening_debt": "Debt brought forward",
	}[l.Kind], with(label(l.Kind), l.Text))
}

// measures writes the volume and the duration of a usage record, each after a comma.
func (l *statementLine) measures() (text string) {
	if n := l.In + l.Out; n > 0 {
		factor, units := uint64(1), []string{"B", "kB", "MB", "GB", "TB"}
		for len(units) > 1 && n/factor >= 1000 {
			factor, units = factor*1000, units[1:]
		}
		hundredths := strings.TrimRight(fmt.Sprintf(".%02d", n%factor*100/factor), ".0")
		text = fmt.Sprintf(", %d%s %s", n/factor, hundredths, units[0])
	}
	if l.Seconds > 0 {
		text += fmt.Sprintf(", %d:%02d:%02d", l.Seconds/3600, l.Seconds/60%60, l.Seconds%60)
	}
	return text
}

// A fee's text is subscription/component/start, and then its detail.
var (
	feeText = regexp.MustCompile(`(?s)^(.*?)/\d+(?:: (.*?))?(?:, late)?$`)
	feeDays = regexp.MustCompile(`^\d+ of \d+ days`)
)

// fee names a fee, the part of the period that it is for, and its discounts.
func (l *statementLine) fee() string {
	m := feeText.FindStringSubmatch(strings.TrimPrefix(l.Text, l.Subscription+"/"))
	if m == nil {
		return l.Text
	}
	parts := []string{m[1]}
	if days := feeDays.FindString(m[2]); days != "" {
		parts = append(parts, days)
	}
	for _, off := range journal.ReadOff(m[2]) {
		if rule := contract.DiscountRule(off); rule != nil && rule.Percent == 0 {
			off.Name = rule.Name // its name would repeat the amount
		}
		parts = append(parts, "less "+off.Name+" "+off.Amount.String())
	}
	if least, ok := journal.ReadLeast(m[2]); ok {
		parts = append(parts, "up to the minimum of "+least.Minimum.String())
	}
	return strings.Join(parts, ", ")
}
