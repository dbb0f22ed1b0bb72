package bankfile

import (
	"cmp"
	"html"
	"iter"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"meridian/internal/format/tabular"
)

// OFX 1 is SGML, in which a value has no end tag. OFX 2 is XML. Banks mix the two, so one scanner reads both.

var (
	ofxStart   = regexp.MustCompile(`(?is)^(OFXHEADER\s*:|(<[?!][^>]*>\s*)*<(\?OFX|OFX)[\s>])`)
	ofxCharset = regexp.MustCompile(`(?i)\bCHARSET\s*:\s*(?:windows-|cp)?(125[0-8])`)
	ofxUnicode = regexp.MustCompile(`(?i)\bENCODING\s*:\s*(UTF|UNICODE)`)
	ofxTag     = regexp.MustCompile(`^<(/?)([A-Za-z][\w.]*)(?:\s+[\w:]+\s*=[^<>]*)?\s*/?>`)
	ofxDay     = regexp.MustCompile(`^(\d{4})-?(\d\d)-?(\d\d)`)
	entity     = regexp.MustCompile(`&#?\w{2,8};`)
	// An amount with grouped digits, which the format forbids and some banks write.
	groupedAmount = regexp.MustCompile(`^[+-]?\d{1,3}(?:(,)\d{3}(?:,\d{3})*\.|(\.)\d{3}(?:\.\d{3})*,)\d+$`)
	threeDecimals = regexp.MustCompile(`^[+-]?[1-9]\d{0,2},\d{3}$`)
)

// ofxEncoding returns the declared encoding, or "".
func ofxEncoding(head string) string {
	if m := ofxCharset.FindStringSubmatch(head); m != nil && !ofxUnicode.MatchString(head) {
		return "windows-" + m[1]
	}
	return xmlEncoding(head)
}

// element is a tag with the text that follows it. The name of an end tag begins with a slash.
type element struct {
	name, value string
	line        int
}

func ofxElements(text string) iter.Seq[element] {
	const longestTag = 300
	return func(yield func(element) bool) {
		e, line := element{}, 1
		var value []byte
		take := func(n int) string {
			taken := text[:n]
			text, line = text[n:], line+cmp.Or(strings.Count(taken, "\n"), strings.Count(taken, "\r"))
			return taken
		}
		enclosed := func(start, end string) string {
			take(len(start))
			inside, _, _ := strings.Cut(text, end)
			take(min(len(inside)+len(end), len(text)))
			return inside
		}
		for text != "" {
			switch plain, _, _ := strings.Cut(text, "<"); {
			case plain != "":
				if plain = take(len(plain)); strings.Contains(plain, "&") {
					plain = entity.ReplaceAllStringFunc(plain, html.UnescapeString)
				}
				value = append(value, plain...)
			case strings.HasPrefix(text, "<![CDATA["):
				value = append(value, enclosed("<![CDATA[", "]]>")...)
			case strings.HasPrefix(text, "<!--"):
				enclosed("<!--", "-->")
			default:
				m := ofxTag.FindStringSubmatch(text[:min(len(text), longestTag)])
				if m == nil { // a sign that the bank did not escape
					value = append(value, take(1)...)
					continue
				}
				if e.value = strings.TrimSpace(string(value)); !yield(e) {
					return
				}
				e, value = element{name: m[1] + strings.ToUpper(m[2]), line: line}, value[:0]
				take(len(m[0]))
			}
		}
		yield(e)
	}
}

// ofxReader collects the statements of bank and credit card accounts.
type ofxReader struct {
	file       *File
	statement  *Statement        // the open one
	entry      map[string]string // the values of the open transaction
	entryLine  int
	within     string // the last aggregate that gives a value its meaning
	bank       string
	investment bool
	outgoing   []int // the statement's entries whose type says that money left
	unsigned   bool  // one of them is a DEBIT with a positive amount
}

// ofxTooLong counts the transactions without keeping them.
func ofxTooLong(text string) bool {
	count := 0
	for e := range ofxElements(text) {
		if e.name == "STMTTRN" {
			count++
		}
		if count > MaxTransactions {
			return true
		}
	}
	return false
}

func readOFX(text string) (*File, error) {
	if ofxTooLong(text) {
		return nil, tooMany()
	}
	r := ofxReader{file: &File{Format: OFX}}
	complete := false
	for e := range ofxElements(text) {
		if err := r.read(e); err != nil {
			return nil, err
		}
		complete = e.name == "/OFX" || complete && e.name != "OFX"
	}
	switch {
	case r.statement != nil || !complete:
		return nil, problem(0, "the OFX file is incomplete", downloadAgain)
	case len(r.file.Statements) == 0:
		return nil, problem(0, "the OFX file has no statement of a bank or card account (STMTRS)", "export the transactions of a bank account")
	case r.investment:
		r.file.Warnings = append(r.file.Warnings, "the statements of investment accounts were skipped")
	}
	return r.file, nil
}

func (r *ofxReader) read(e element) error {
	switch e.name {
	case "INVSTMTRS":
		r.investment = true
	case "STMTRS", "CCSTMTRS":
		if r.statement != nil {
			return problem(e.line, "the statement before this one has no end", downloadAgain)
		}
		r.statement, r.within, r.bank, r.outgoing, r.unsigned = &Statement{}, "", "", nil, false
	case "STMTTRN", "/STMTTRN", "STMTTRNP", "/BANKTRANLIST", "/STMTRS", "/CCSTMTRS":
		return r.boundary(e)
	case "BANKACCTFROM", "CCACCTFROM", "BANKACCTTO", "CCACCTTO", "CURRENCY", "ORIGCURRENCY", "LEDGERBAL", "AVAILBAL":
		r.within = e.name
	case "CURSYM":
		if r.entry != nil && r.within == "CURRENCY" { // after ORIGCURRENCY the amount is converted already
			r.entry[e.name] = e.value
		}
	case "TRNTYPE", "DTPOSTED", "TRNAMT", "FITID", "CORRECTFITID", "CHECKNUM", "REFNUM", "NAME", "EXTDNAME", "MEMO":
		if _, twice := r.entry[e.name]; e.name == "TRNAMT" && (twice || r.entry == nil && r.statement != nil && r.within != "STMTTRNP") {
			return problem(e.line, "the amount has no transaction (STMTTRN) of its own", downloadAgain)
		}
		if r.entry != nil {
			r.entry[e.name] = cmp.Or(r.entry[e.name], e.value)
		}
	default:
		if r.entry != nil && e.name == "ACCTID" {
			r.entry[e.name] = e.value
		} else if r.entry == nil && r.statement != nil && e.value != "" {
			return r.header(e)
		}
	}
	return nil
}

// boundary ends the open transaction, whose end tag some banks leave out, and begins what follows.
func (r *ofxReader) boundary(e element) error {
	if r.statement == nil {
		if e.name == "STMTTRN" && !r.investment {
			return problem(e.line, "the transaction is outside any statement (STMTRS)", downloadAgain)
		}
		return nil
	}
	if r.entry != nil {
		if err := r.addEntry(); err != nil {
			return err
		}
	}
	switch r.entry, r.within = nil, e.name; e.name {
	case "STMTTRN":
		r.entry, r.entryLine = map[string]string{}, e.line
	case "STMTTRNP":
		r.statement.Pending++
	case "/STMTRS", "/CCSTMTRS":
		r.endStatement()
	}
	if len(r.file.Statements) > MaxStatements {
		return tooMany()
	}
	return nil
}

func (r *ofxReader) endStatement() {
	const warning = "no amount is negative, so the types of the transactions were taken to say which are debits"
	s := r.statement
	if r.unsigned && !slices.ContainsFunc(s.Entries, func(e Entry) bool { return e.Debit }) {
		for _, i := range r.outgoing {
			s.Entries[i].Debit = true
		}
		if !slices.Contains(r.file.Warnings, warning) {
			r.file.Warnings = append(r.file.Warnings, warning)
		}
	}
	if r.bank != "" && s.Account != "" {
		s.Account = r.bank + "/" + s.Account
	}
	r.file.Statements, r.statement = append(r.file.Statements, *s), nil
}

// header reads a value of the statement itself.
func (r *ofxReader) header(e element) error {
	switch s := r.statement; {
	case e.name == "CURDEF":
		s.Currency = currencyCode(e.value)
	case e.name == "BANKID" && r.within == "BANKACCTFROM":
		r.bank = e.value
	case e.name == "ACCTID" && strings.HasSuffix(r.within, "ACCTFROM"):
		s.Account = e.value
	case e.name == "DTSTART":
		s.From = ofxDate(e.value)
	case e.name == "DTEND":
		s.To = ofxDate(e.value)
	case e.name == "BALAMT" && r.within == "LEDGERBAL":
		amount, ok := parseAmount(ungrouped(e.value))
		if !ok {
			return problem(e.line, "the balance (BALAMT) is not an amount such as 1234.56", downloadAgain)
		}
		s.Closing = &Balance{Amount: amount}
	}
	return nil
}

// ofxDate returns the day as the bank wrote it, whatever its time zone.
func ofxDate(text string) string {
	m := ofxDay.FindStringSubmatch(text)
	if m == nil {
		return ""
	}
	day, _ := time.Parse(time.DateOnly, strings.Join(m[1:], "-")) // a wrong one is zero
	return isoDay(day)
}

func ungrouped(text string) string {
	text = strings.Replace(tabular.Clean(text), "−", "-", 1)
	if m := groupedAmount.FindStringSubmatch(text); m != nil {
		return strings.ReplaceAll(text, m[1]+m[2], "")
	}
	return text
}

func (r *ofxReader) addEntry() error {
	v, s := r.entry, r.statement
	kind := strings.ToUpper(v["TRNTYPE"])
	if kind == "HOLD" {
		s.Pending++
		return nil
	}
	e := Entry{Date: ofxDate(v["DTPOSTED"]), Currency: currencyCode(v["CURSYM"])}
	amount, ok := parseAmount(ungrouped(v["TRNAMT"]))
	switch {
	case !ok || threeDecimals.MatchString(v["TRNAMT"]) && cmp.Or(e.Currency, s.Currency).Places() < 3:
		return problem(r.entryLine, "the transaction's amount (TRNAMT) is not of the form -1234.56", downloadAgain)
	case e.Date == "":
		return problem(r.entryLine, "the transaction's date (DTPOSTED) is not of the form 20270131", downloadAgain)
	case identifier(v["CORRECTFITID"]) != "" && v["CORRECTFITID"] != v["FITID"]:
		return problem(r.entryLine, "the transaction replaces or deletes an earlier one (CORRECTFITID)", "export this period in another format")
	}
	e.Debit = amount < 0
	e.Transaction = Transaction{Amount: max(amount, -amount), BankReference: v["FITID"], Reference: cmp.Or(v["REFNUM"], v["CHECKNUM"]),
		Party: cmp.Or(v["EXTDNAME"], v["NAME"]), PartyAccount: v["ACCTID"], Text: v["MEMO"]}
	if strings.ContainsFunc(e.Party, unicode.IsDigit) && !strings.Contains(e.Text, tidy(e.Party, maxField)) { // many banks put the purpose there
		e.Text = e.Party + " " + e.Text
	}
	if slices.Contains([]string{"DEBIT", "FEE", "SRVCHG", "CHECK", "PAYMENT", "CASH", "ATM", "POS", "DIRECTDEBIT", "REPEATPMT"}, kind) {
		r.outgoing, r.unsigned = append(r.outgoing, len(s.Entries)), r.unsigned || kind == "DEBIT" && amount > 0
	}
	s.Entries = append(s.Entries, e)
	return nil
}
