package bankfile

import (
	"cmp"
	"encoding/xml"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"meridian/internal/format/bounded"
	"meridian/internal/pure/money"
)

// These types cover versions .02 to .13 of camt.052, camt.053 and camt.054, and .01 of the intraday ones.
// Names match in any namespace.

type camtAmount struct {
	Value    string `xml:",chardata"`
	Currency string `xml:"Ccy,attr"`
}

func (a camtAmount) currency() money.Currency { return currencyCode(a.Currency) }

type camtDate struct {
	Text string `xml:",chardata"`
	Date string `xml:"Dt"`
	Time string `xml:"DtTm"`
}

func (d camtDate) day() string {
	text := strings.TrimSpace(cmp.Or(d.Date, d.Time, d.Text))
	day := text[:min(len(text), len(time.DateOnly))]
	if _, err := time.Parse(time.DateOnly, day); err != nil {
		return ""
	}
	return day
}

type camtAccount struct {
	IBAN     string `xml:"Id>IBAN"`
	Other    string `xml:"Id>Othr>Id"`
	Old      string `xml:"Id>PrtryAcct>Id"` // version .01
	Currency string `xml:"Ccy"`
}

func (a camtAccount) id() string { return cmp.Or(a.IBAN, a.Other) }

type camtParty struct {
	Name  string `xml:"Nm"`
	Party string `xml:"Pty>Nm"` // from version .07
}

type camtBalance struct {
	Code        string     `xml:"Tp>CdOrPrtry>Cd"`
	Proprietary string     `xml:"Tp>CdOrPrtry>Prtry"`
	Amount      camtAmount `xml:"Amt"`
	Direction   string     `xml:"CdtDbtInd"`
	Date        camtDate   `xml:"Dt"`
}

type camtEntry struct {
	Amount    camtAmount `xml:"Amt"`
	Direction string     `xml:"CdtDbtInd"`
	Reversal  string     `xml:"RvslInd"`
	Status    struct {
		Text        string `xml:",chardata"`
		Code        string `xml:"Cd"`
		Proprietary string `xml:"Prtry"`
	} `xml:"Sts"`
	Booked    camtDate          `xml:"BookgDt"`
	Value     camtDate          `xml:"ValDt"`
	Reference string            `xml:"AcctSvcrRef"`
	Kind      string            `xml:"BkTxCd>Domn>Fmly>SubFmlyCd"`
	Counts    []string          `xml:"NtryDtls>Btch>NbOfTxs"`
	Details   []camtTransaction `xml:"NtryDtls>TxDtls"`
	Info      string            `xml:"AddtlNtryInf"`

	OldCounts  []string          `xml:"Btch>NbOfTxs"` // version .01
	OldDetails []camtTransaction `xml:"TxDtls"`
}

type camtTransaction struct {
	BankReference   string      `xml:"Refs>AcctSvcrRef"`
	EndToEnd        string      `xml:"Refs>EndToEndId"`
	Amount          camtAmount  `xml:"Amt"`
	Booked          camtAmount  `xml:"AmtDtls>TxAmt>Amt"`
	Instructed      camtAmount  `xml:"AmtDtls>InstdAmt>Amt"`
	Direction       string      `xml:"CdtDbtInd"`
	Debtor          camtParty   `xml:"RltdPties>Dbtr"`
	DebtorAccount   camtAccount `xml:"RltdPties>DbtrAcct"`
	Creditor        camtParty   `xml:"RltdPties>Cdtr"`
	CreditorAccount camtAccount `xml:"RltdPties>CdtrAcct"`
	Texts           []string    `xml:"RmtInf>Ustrd"`
	References      []string    `xml:"RmtInf>Strd>CdtrRefInf>Ref"`
	Documents       []string    `xml:"RmtInf>Strd>RfrdDocInf>Nb"`
	Remarks         []string    `xml:"RmtInf>Strd>AddtlRmtInf"`
	Return          *struct{}   `xml:"RtrInf"`
	Info            string      `xml:"AddtlTxInf"`
}

var declaredEncoding = regexp.MustCompile(`^<\?xml[^>]*encoding\s*=\s*["']([\w.:-]+)`)

// xmlEncoding returns the declared encoding, or "". A declaration that can be read without a mark is not in UTF-16.
func xmlEncoding(head string) string {
	m := declaredEncoding.FindStringSubmatch(head)
	if m == nil || strings.HasPrefix(strings.ToLower(m[1]), "utf") {
		return ""
	}
	return m[1]
}

func currencyCode(text string) money.Currency {
	code := money.Currency(strings.ToUpper(strings.TrimSpace(text)))
	if code == "RUR" {
		return "RUB"
	}
	if code.Validate() != nil && code != "" {
		return "XXX" // ISO 4217: no currency. No account has it, so such an entry is never credited.
	}
	return code
}

// maxElements is more than a real statement of MaxBytes has.
const maxElements = 2_000_000

// camtFormats has the element that holds one account's entries in each format.
var camtFormats = map[string]string{"Rpt": Camt052, "Stmt": Camt053, "Ntfctn": Camt054}

// camtTokens also counts the elements that become large structs.
type camtTokens struct {
	*bounded.XML
	repeated int
}

func (c *camtTokens) Token() (xml.Token, error) {
	token, err := c.XML.Token()
	if limit, ok := errors.AsType[*bounded.LimitError](err); ok {
		return nil, problem(c.Line(), limit.What, "export a shorter period, or "+downloadAgain)
	}
	if t, ok := token.(xml.StartElement); ok {
		if name := t.Name.Local; name == "Ntry" || name == "TxDtls" || name == "Bal" || camtFormats[name] != "" {
			c.repeated++
		}
		if c.repeated > 2*MaxTransactions+10*MaxStatements {
			return nil, tooMany()
		}
	}
	return token, err
}

func newCamtTokens(text string) *camtTokens {
	decoded := func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	return &camtTokens{XML: bounded.NewXML(strings.NewReader(text), maxElements, decoded)}
}

// checkCamtSize counts a file's elements without keeping any, so that one past a limit is refused in little memory.
func checkCamtSize(text string) error {
	source := newCamtTokens(text)
	for {
		_, err := source.Token()
		if _, ours := errors.AsType[*Error](err); ours {
			return err
		}
		if err != nil {
			return nil //nolint:nilerr // the end, or damage that readCamt reports
		}
	}
}

func readCamt(text string) (*File, error) {
	if err := checkCamtSize(text); err != nil {
		return nil, err
	}
	source := newCamtTokens(text)
	d, f := xml.NewTokenDecoder(source), &File{}
	inMessage := false // other messages have a Rpt or a Ntfctn too
	for {
		token, err := d.Token()
		if start, ok := token.(xml.StartElement); ok {
			inMessage = inMessage || strings.HasPrefix(start.Name.Local, "BkToCstmr")
			if format := camtFormats[start.Name.Local]; format == Camt053 || format != "" && inMessage {
				var s Statement
				s, err = camtStatement(d, source, format)
				f.Statements = append(f.Statements, s)
			}
		}
		if errors.Is(err, io.EOF) {
			break
		}
		if _, ours := errors.AsType[*Error](err); ours {
			return nil, err
		} else if err != nil {
			return nil, problem(source.Line(), "the XML is damaged or incomplete ("+tidy(err.Error(), maxField)+")", downloadAgain)
		}
	}
	if len(f.Statements) == 0 {
		return nil, problem(0, "the XML has no statement (Stmt, Rpt or Ntfctn)", "export the statement as camt.053, camt.052 or camt.054")
	}
	return f, nil
}

// camtStatement reads the children of a Stmt, Rpt or Ntfctn element.
func camtStatement(d *xml.Decoder, source *camtTokens, format string) (Statement, error) {
	s := Statement{Format: format}
	var balances []camtBalance
	var created camtDate
	for {
		token, err := d.Token()
		if err != nil {
			return s, err
		}
		if _, end := token.(xml.EndElement); end {
			err = s.setCamtBalances(balances, created.day(), source.Line())
			return s, err
		}
		start, ok := token.(xml.StartElement)
		if !ok {
			continue
		}
		switch line := source.Line(); start.Name.Local {
		case "Id":
			err = d.DecodeElement(&s.ID, &start)
		case "CreDtTm":
			err = d.DecodeElement(&created, &start)
		case "Acct":
			var a camtAccount
			err = d.DecodeElement(&a, &start)
			if s.Account, s.Currency = a.id(), currencyCode(a.Currency); Intraday(format) {
				s.Account = cmp.Or(s.Account, a.Old)
			}
		case "Bal":
			balances = append(balances, camtBalance{})
			err = d.DecodeElement(&balances[len(balances)-1], &start)
		case "Ntry":
			var e camtEntry
			if err = d.DecodeElement(&e, &start); err == nil {
				err = s.addCamtEntry(&e, line)
			}
		default:
			err = d.Skip()
		}
		if err != nil {
			return s, err
		}
	}
}

// setCamtBalances picks the booked balances. The pages of a long statement have interim ones (ITBD).
// An intraday report may have no day but the one on which it was created.
func (s *Statement) setCamtBalances(all []camtBalance, created string, line int) error {
	byCode := map[string][]camtBalance{}
	for _, b := range all {
		code := strings.TrimSpace(cmp.Or(b.Code, b.Proprietary))
		byCode[code] = append(byCode[code], b)
	}
	opening, closing, interim := slices.Concat(byCode["OPBD"], byCode["PRCD"]), byCode["CLBD"], byCode["ITBD"]
	intraday := Intraday(s.Format)
	if len(opening) == 0 && (len(interim) > 1 || len(interim) == 1 && !intraday) {
		opening, interim = interim[:1], interim[1:]
	}
	if len(closing) == 0 {
		closing, s.excerpt = interim, intraday
	}
	var err1, err2 error
	if len(opening) > 0 {
		s.Opening, err1 = opening[0].balance(line)
		s.From = opening[0].Date.day()
	}
	if len(closing) > 0 {
		s.Closing, err2 = closing[len(closing)-1].balance(line)
		s.To = closing[len(closing)-1].Date.day()
	}
	day := cmp.Or(s.To, s.From)
	if intraday {
		if day = cmp.Or(s.To, created, s.From); len(s.Entries) == 0 {
			s.From, s.To = cmp.Or(s.From, day), day
		}
	}
	for i := range s.Entries {
		e := &s.Entries[i]
		if e.Date = cmp.Or(e.Date, day); e.Date == "" {
			return problem(line, "an entry of the statement that ends here has no date", downloadAgain)
		}
	}
	return cmp.Or(err1, err2)
}

func (b camtBalance) balance(line int) (*Balance, error) {
	amount, ok := parseAmount(b.Amount.Value)
	if !ok {
		return nil, problem(line, "a balance of the statement that ends here has no valid amount", downloadAgain)
	}
	if strings.TrimSpace(b.Direction) == "DBIT" && amount > 0 {
		amount = -amount
	}
	return &Balance{Amount: amount, Currency: b.Amount.currency()}, nil
}

func (s *Statement) addCamtEntry(in *camtEntry, line int) error {
	if Intraday(s.Format) { // in a statement, this would change entries that a release has imported
		in.Counts, in.Details = append(in.Counts, in.OldCounts...), append(in.Details, in.OldDetails...)
		in.Status.Code = cmp.Or(in.Status.Code, in.Status.Proprietary)
	}
	if status := strings.ToUpper(strings.TrimSpace(cmp.Or(in.Status.Code, in.Status.Text))); status != "" && status != "BOOK" && status != "BOOKED" {
		s.Pending++
		return nil
	}
	amount, ok := parseAmount(in.Amount.Value)
	direction := strings.TrimSpace(in.Direction)
	if !ok || direction != "CRDT" && direction != "DBIT" || amount < 0 && direction == "CRDT" {
		return problem(line, "the entry has no valid amount (Amt) or direction (CdtDbtInd)", downloadAgain)
	}
	flag := strings.TrimSpace(in.Reversal)
	e := Entry{Date: cmp.Or(in.Booked.day(), in.Value.day()), ValueDate: in.Value.day(), Debit: direction == "DBIT", Currency: in.Amount.currency(),
		Reversal: flag == "true" || flag == "1" || slices.Contains([]string{"RRTN", "UPDD", "PRDD"}, in.Kind) ||
			len(in.Details) > 0 && !slices.ContainsFunc(in.Details, func(t camtTransaction) bool { return t.Return == nil }),
		Batch: len(in.Details) > 1 || len(in.Counts) > 1 || len(in.Counts) == 1 && !slices.Contains([]string{"", "1"}, strings.TrimLeft(in.Counts[0], "0 ")),
	}
	if len(in.Details) == 1 { // the entry's amount counts, because that of the details may be before charges or conversion
		e.Transaction = in.Details[0].transaction(&e, s.Account)
	}
	e.Amount, e.BankReference, e.Text = max(amount, -amount), cmp.Or(identifier(in.Reference), e.BankReference), cmp.Or(e.Text, in.Info)
	if len(in.Details) > 1 {
		if e.Parts = camtParts(in.Details, &e, s.Account); e.Parts == nil {
			s.Problems = append(s.Problems, "the parts of a batch of "+e.Currency.Exact(e.Amount)+" do not add up to it")
			for i := 0; i < len(in.Details) && len(e.Text) < maxText; i++ {
				t := in.Details[i].transaction(&e, s.Account)
				e.Text += " | " + cmp.Or(in.Details[i].Amount.Value, in.Details[i].Booked.Value) + " " + t.Party + " " + t.Text
			}
			e.Text = strings.TrimPrefix(e.Text, " | ")
		}
	}
	s.Entries = append(s.Entries, e)
	return nil
}

// camtParts splits a batch. It returns nil unless all parts go the entry's way and add up to it.
func camtParts(details []camtTransaction, e *Entry, own string) []Transaction {
	parts, left := make([]Transaction, len(details)), e.Amount
	for i := range details {
		t := &details[i]
		amounts := []camtAmount{t.Amount, t.Booked, t.Instructed}
		at := slices.IndexFunc(amounts, func(a camtAmount) bool { return a.Value != "" && cmp.Or(a.currency(), e.Currency) == e.Currency })
		if direction := strings.TrimSpace(t.Direction); at < 0 || direction != "" && (direction == "DBIT") != e.Debit {
			return nil
		}
		amount, ok := parseAmount(amounts[at].Value)
		if left -= amount; !ok || amount < 0 || left < 0 {
			return nil
		}
		parts[i] = t.transaction(e, own)
		parts[i].Amount = amount
	}
	if left != 0 {
		return nil
	}
	return parts
}

func (t *camtTransaction) transaction(e *Entry, own string) Transaction {
	debtor := Transaction{Party: cmp.Or(t.Debtor.Name, t.Debtor.Party), PartyAccount: t.DebtorAccount.id()}
	creditor := Transaction{Party: cmp.Or(t.Creditor.Name, t.Creditor.Party), PartyAccount: t.CreditorAccount.id()}
	out, other := debtor, creditor
	if e.Debit != e.Reversal { // a reversal keeps the roles of the original
		out, other = creditor, debtor
	}
	if e.Reversal && (out == Transaction{} || own != "" && Compact(out.PartyAccount) == Compact(own)) { // though not at every bank
		out = other
	}
	out.BankReference, out.Reference = t.BankReference, t.EndToEnd
	out.Text = cmp.Or(strings.Join(slices.Concat(t.References, t.Documents, t.Texts, t.Remarks), " "), t.Info)
	return out
}
