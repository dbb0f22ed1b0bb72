// Package bankfile reads bank statements: ISO 20022 camt.052, camt.053 and camt.054, SWIFT MT940 and MT942, OFX,
// 1C ClientBankExchange, CSV or XLSX with a column mapping, and a ZIP archive of them.
//
// It reports what the bank booked and whether that adds up. It knows no customers. A file is read whole or refused:
// a booked entry is never skipped.
package bankfile

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"meridian/internal/format/charset"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
)

// Limits of a file. One past them is refused.
const (
	MaxBytes        = 32 << 20 // also of an archive's unpacked files together
	MaxFiles        = 1000     // in an archive
	MaxTransactions = 100_000  // entries and the parts of batches
	MaxStatements   = 5000

	maxLines  = 3_000_000 // of MT940, MT942 and 1C
	maxLine   = 64 << 10  // bytes that are looked at of one field
	maxAmount = money.Amount(1e12 * money.Micro)
	maxField  = 200  // bytes kept of a name, account or reference
	maxText   = 2000 // bytes kept of a payment's text
)

// Formats.
const (
	Camt052 = "camt.052"
	Camt053 = "camt.053"
	Camt054 = "camt.054"
	MT940   = "MT940"
	MT942   = "MT942"
	OFX     = "OFX"
	OneC    = "1C"
	Table   = "table"
)

// Intraday reports whether a format announces entries that the day's statement lists again.
func Intraday(format string) bool { return format == Camt052 || format == Camt054 || format == MT942 }

// File is the content of a statement file.
type File struct {
	Format     string // of its statements; several are separated by commas
	Statements []Statement
	Warnings   []string // what the reader assumed or skipped
	// Former holds the statements as release c652989c read them, where it knew fewer headers. A caller needs
	// them to recognise a file that it imported then.
	Former []Statement

	novel      bool // that release may have read the file otherwise
	notUnicode bool // see Misreadings
}

// Statement is the movement on one bank account in one period.
type Statement struct {
	Format string
	// Source is shared by statements that continue each other. Those of different sources may overlap: the files of
	// an archive, and each intraday report.
	Source int

	ID       string
	Account  string // our own bank account; empty if the file does not name it
	Currency money.Currency
	From, To string // days as 2027-01-31; empty if unknown

	Opening, Closing *Balance // nil if the file has none
	Entries          []Entry  // the booked ones
	Pending          int      // entries that are not booked yet, and are left out

	// Credits and Debits are the sums of the entries in Currency. Both are positive.
	Credits, Debits money.Amount
	// Gap is closing − (opening + credits − debits). It is nil if that cannot be computed.
	Gap *money.Amount
	// Problems says why the statement cannot be trusted as it is. It quotes no personal data.
	Problems []string

	excerpt bool // it may list only some of the entries between its balances
}

// Balance is a bank account's balance. It is negative when the account is overdrawn.
type Balance struct {
	Amount   money.Amount
	Currency money.Currency
}

// Entry is one booking on the account.
type Entry struct {
	Transaction
	Date      string // the booking day, as 2027-01-31
	ValueDate string // empty if the format has none
	Debit     bool   // money left the account
	Currency  money.Currency
	// Reversal means that the entry undoes an earlier one. Debit already is the way the money moved.
	Reversal bool
	// Internal marks a transfer between two accounts of the file.
	Internal bool
	// Batch means that the entry sums several transactions. Parts lists them only if they add up to it.
	Batch bool
	Parts []Transaction
}

// Transaction is one transfer. Party is the other side: the payer of a credit, the payee of a debit.
type Transaction struct {
	Amount        money.Amount // not negative
	BankReference string       // the bank's id
	Reference     string       // the payer's id: the end-to-end id or the number of the payment order
	Party         string
	PartyAccount  string
	Text          string // the remittance information
}

// Options settle what a file leaves open.
type Options struct {
	Mapping
	// Currency is that of a file that names none.
	Currency money.Currency

	former  bool   // read as File.Former describes
	misread string // see File.Misreadings
}

// Error is a problem that stops a file from being read.
type Error = tabular.Error

func problem(line int, what, remedy string) error {
	return &Error{Line: line, What: what, Remedy: remedy}
}

const (
	downloadAgain = "download the statement from the bank again"
	emptyFile     = "the file is empty"
	emptyTable    = "the table has no entries"
)

// TooLarge is the error for a file of more than MaxBytes.
func TooLarge() error {
	return problem(0, fmt.Sprintf("the file is larger than %d MiB", MaxBytes>>20), "export a shorter period")
}

func tooMany() error {
	return problem(0, fmt.Sprintf("the file has more than %d transactions or %d statements", MaxTransactions, MaxStatements), "export a shorter period")
}

var mt940Start = regexp.MustCompile(`(?m)(^|\r|@@|\{4:)[ \t\x01]*:(60[FM]|62[FM]|61|34F):`)

// Read parses a file. Its content decides the format. Problems with the file are of type *Error.
func Read(ctx context.Context, data []byte, o Options) (*File, error) {
	if len(data) > MaxBytes {
		return nil, TooLarge()
	}
	if isArchive(data) {
		return readArchive(ctx, data, o)
	}
	return readFile(ctx, data, o)
}

// readFile reads anything but an archive.
func readFile(ctx context.Context, data []byte, o Options) (*File, error) {
	if f := misreading(ctx, data, o); f != nil {
		return f, nil
	}
	f, err := parse(ctx, data, o)
	if err != nil {
		return nil, err
	}
	f.notUnicode = f.Format != OneC && !isUnicode(data)
	if err := f.describe(); err != nil {
		return nil, err
	}
	source := 0
	for i := range f.Statements {
		s := &f.Statements[i]
		if Intraday(s.Format) || s.Format == OFX {
			source++
			s.Source = source
		}
		if err := s.finish(o.Currency); err != nil {
			return nil, err
		}
	}
	f.checkSequence()
	if f.novel && !o.former {
		o.former = true
		if old, err := readFile(ctx, data, o); err == nil { // a file that was refused then was not imported
			f.Former = old.Statements
		}
	}
	return f, ctx.Err()
}

// describe names the formats of the file and its statements, and checks their size.
func (f *File) describe() error {
	var formats []string
	count := 0
	for i := range f.Statements {
		s := &f.Statements[i]
		if s.Format = cmp.Or(s.Format, f.Format); !slices.Contains(formats, s.Format) {
			formats = append(formats, s.Format)
		}
		for j := range s.Entries {
			count += max(1, len(s.Entries[j].Parts))
		}
		if count > MaxTransactions || i >= MaxStatements {
			return tooMany()
		}
	}
	f.Format = strings.Join(formats, ", ")
	return nil
}

func parse(ctx context.Context, data []byte, o Options) (*File, error) {
	if bytes.HasPrefix(data, []byte(zipStart)) {
		return readTable(ctx, data, o)
	}
	named, err := charset.Named(o.Encoding)
	if err != nil {
		return nil, o.Validate()
	}
	head := named.Convert(data[:min(len(data), 16<<10)])
	var read func(text string) (*File, error)
	encoding := o.Encoding
	switch head = strings.TrimLeft(head, " \t\r\n\ufeff"); {
	case head == "":
		return nil, problem(0, emptyFile, downloadAgain)
	case ofxStart.MatchString(head):
		read, encoding = readOFX, cmp.Or(encoding, ofxEncoding(head))
	case strings.HasPrefix(head, "<"):
		read, encoding = readCamt, cmp.Or(encoding, xmlEncoding(head))
	case strings.HasPrefix(strings.ToLower(head), "1cclientbankexchange"):
		read, encoding = readOneC, cmp.Or(oneCEncoding(data), encoding)
	case mt940Start.MatchString(head):
		read = readMT940
	default:
		return readTable(ctx, data, o)
	}
	text, err := decode(data, encoding)
	if err != nil {
		return nil, err
	}
	if !strings.HasPrefix(head, "<") && max(strings.Count(text, "\n"), strings.Count(text, "\r"), strings.Count(text, "@@")) > maxLines {
		return nil, problem(0, fmt.Sprintf("the file has more than %d lines", maxLines), "export a shorter period")
	}
	return read(text)
}

// lines splits a text at any kind of line end.
func lines(text string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for n := 1; text != ""; n++ {
			end := strings.IndexAny(text, "\r\n")
			if end < 0 {
				yield(n, text)
				return
			}
			line := text[:end]
			if text = text[end:]; strings.HasPrefix(text, "\r\n") {
				text = text[1:]
			}
			if text = text[1:]; !yield(n, line) {
				return
			}
		}
	}
}

// tidy makes one line of at most limit bytes, without control characters.
func tidy(text string, limit int) string {
	text = strings.Join(strings.FieldsFunc(text[:min(len(text), maxLine)], func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }), " ")
	return strings.ToValidUTF8(text[:min(len(text), limit)], "")
}

// identifier drops the words that banks write where there is no reference.
func identifier(text string) string {
	switch text = tidy(text, maxField); Compact(text) {
	case "NOTPROVIDED", "NONREF", "NOREF", "NICHTANGEGEBEN", "NA", "NONE", "EREF", "KREF", "MARF", "PREF":
		return ""
	}
	if strings.Trim(text, "0-") == "" {
		return ""
	}
	return text
}

// Compact keeps the letters and digits of an account number or reference, in upper case.
func Compact(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToUpper(r)
		}
		return -1
	}, text)
}

func (t *Transaction) tidy() {
	t.BankReference, t.Reference = identifier(t.BankReference), identifier(t.Reference)
	t.Party, t.PartyAccount, t.Text = tidy(t.Party, maxField), identifier(t.PartyAccount), tidy(t.Text, maxText)
}

// parseAmount reads a decimal with a point or a comma, and with or without digits on either side of it.
func parseAmount(text string) (money.Amount, bool) {
	if len(text) > maxLine {
		return 0, false
	}
	text = strings.TrimPrefix(strings.Join(strings.Fields(text), ""), "+")
	text, negative := strings.CutPrefix(text, "-")
	whole, fraction, _ := strings.Cut(strings.Replace(text, ",", ".", 1), ".")
	if whole+fraction == "" {
		return 0, false
	}
	amount, err := money.Parse("0" + whole + "." + cmp.Or(strings.TrimRight(fraction, "0"), "0"))
	if err != nil || amount > maxAmount {
		return 0, false
	}
	if negative {
		return -amount, true
	}
	return amount, true
}
