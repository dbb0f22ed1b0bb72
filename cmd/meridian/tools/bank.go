package tools

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/internal/format/bankfile"
	"meridian/internal/pure/money"
)

func BankCommand() *cobra.Command {
	return cli.Group("bank", "Read bank statements offline", bankReadCommand())
}

func bankReadCommand() *cobra.Command {
	var asJSON bool
	var currency string
	cmd := &cobra.Command{
		Use: "read FILE", Short: "Show the entries of a bank statement, and whether it balances", Args: cobra.ExactArgs(1),
		Long: "Reads camt.052, camt.053, camt.054, MT940, MT942, OFX, 1C ClientBankExchange, CSV, XLSX, or a ZIP archive of them.\n" +
			"It stores nothing. FILE may be - for standard input.\n" +
			"The gap is closing − (opening + credits − debits). A gap is reported, and does not change the exit status.",
		Example: cli.Examples("bank read FILE", "bank read FILE --json", "bank read FILE --column 'date=Booked on' --column amount=Sum"),
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	cmd.Flags().StringVar(&currency, "currency", "", "the currency `code` of a file that names none")
	mapping := MappingFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		m, err := mapping()
		if err != nil {
			return err
		}
		o := bankfile.Options{Mapping: m, Currency: money.Currency(strings.ToUpper(currency))}
		if currency != "" && o.Currency.Validate() != nil {
			return exitcode.Misuse("--currency is %q: use a code such as EUR", currency)
		}
		data, err := ReadStatementFile(cmd, args[0])
		if err != nil {
			return err
		}
		f, err := bankfile.Read(cmd.Context(), data, o)
		if err != nil {
			return statementError(args[0], err)
		}
		if asJSON {
			return printStatementsJSON(cmd.OutOrStdout(), f)
		}
		return printStatements(cmd.OutOrStdout(), f)
	}
	return cmd
}

// MappingFlags adds the flags that describe a table. The result reads them.
func MappingFlags(cmd *cobra.Command) func() (bankfile.Mapping, error) {
	var m bankfile.Mapping
	var pairs, roles []string
	columns := m.Columns.List()
	for _, c := range columns {
		roles = append(roles, c.Role)
	}
	f := cmd.Flags()
	f.StringArrayVar(&pairs, "column", nil, "a table's column as `role=header`; the roles are "+strings.Join(roles, ", "))
	f.StringVar(&m.Encoding, "encoding", "", "the `name` of the file's encoding, such as windows-1251 (default: what the file declares, or UTF-8)")
	f.StringVar(&m.Separator, "separator", "", "the `character` between cells (default: detected)")
	f.StringVar(&m.Decimal, "decimal", "", "the decimal `mark`: point or comma (default: detected)")
	f.StringVar(&m.DateOrder, "date-order", "", "the `order` of a date's parts: dmy, mdy or ymd (default: detected)")
	f.StringVar(&m.Sheet, "sheet", "", "the worksheet's `name` or number (default: detected)")
	return func() (bankfile.Mapping, error) {
		for _, pair := range pairs {
			role, header, _ := strings.Cut(pair, "=")
			at := slices.Index(roles, role)
			if at < 0 || header == "" {
				return m, exitcode.Misuse("--column is %q: write role=header, with one of the roles %s", pair, strings.Join(roles, ", "))
			}
			*columns[at].Header = header
		}
		if err := m.Validate(); err != nil {
			return m, exitcode.Misuse("%w", err)
		}
		return m, nil
	}
}

// ReadStatementFile reads no further than the size limit.
func ReadStatementFile(cmd *cobra.Command, path string) ([]byte, error) {
	in := cmd.InOrStdin()
	if path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return nil, exitcode.Misuse("%w", err)
		}
		defer func() { _ = file.Close() }()
		in = file
	}
	data, err := io.ReadAll(io.LimitReader(in, bankfile.MaxBytes+1))
	if err != nil {
		return nil, exitcode.Misuse("%w", err)
	}
	if len(data) > bankfile.MaxBytes {
		return nil, statementError(path, bankfile.TooLarge())
	}
	return data, nil
}

func statementError(path string, err error) error {
	if e, ok := errors.AsType[*bankfile.Error](err); ok {
		e.File = path
	}
	return exitcode.Check("%w", err)
}

type transactionJSON struct {
	Amount        string `json:"amount"`
	BankReference string `json:"bank_reference,omitempty"`
	Reference     string `json:"reference,omitempty"`
	Party         string `json:"party,omitempty"`
	PartyAccount  string `json:"party_account,omitempty"`
	Text          string `json:"text,omitempty"`
}

type entryJSON struct {
	Date      string `json:"date"`
	Direction string `json:"direction"`
	Currency  string `json:"currency"`
	transactionJSON
	Reversal bool              `json:"reversal,omitempty"`
	Batch    bool              `json:"batch,omitempty"`
	Parts    []transactionJSON `json:"parts,omitempty"`
}

func printStatementsJSON(w io.Writer, f *bankfile.File) error {
	type statement struct {
		bankfile.Summary
		Entries []entryJSON `json:"entries"`
	}
	out := struct {
		Format     string      `json:"format"`
		Statements []statement `json:"statements"`
		Warnings   []string    `json:"warnings,omitempty"`
	}{Format: f.Format, Warnings: f.Warnings}
	for i := range f.Statements {
		s := statement{f.Statements[i].Summary(), []entryJSON{}}
		for _, e := range f.Statements[i].Entries {
			convert := func(t bankfile.Transaction) transactionJSON {
				return transactionJSON{e.Currency.Exact(t.Amount), t.BankReference, t.Reference, t.Party, t.PartyAccount, t.Text}
			}
			entry := entryJSON{
				Date: e.Date, Direction: "credit", Currency: string(e.Currency),
				transactionJSON: convert(e.Transaction), Reversal: e.Reversal, Batch: e.Batch,
			}
			if e.Debit {
				entry.Direction = "debit"
			}
			for _, part := range e.Parts {
				entry.Parts = append(entry.Parts, convert(part))
			}
			s.Entries = append(s.Entries, entry)
		}
		out.Statements = append(out.Statements, s)
	}
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(out)
}

func printStatements(out io.Writer, f *bankfile.File) error {
	var b strings.Builder
	for i := range f.Statements {
		s := &f.Statements[i]
		b.WriteString(StatementHead(s.Summary()) + "\n")
		if len(s.Entries) > 0 {
			b.WriteString("DATE\tAMOUNT\tNOTE\tPARTY\tTEXT\n")
		}
		for _, e := range s.Entries {
			row := func(date, note string, t bankfile.Transaction) {
				if e.Debit {
					t.Amount = -t.Amount
				}
				fmt.Fprintf(&b, "%s\t%14s %s\t%s\t%s\t%s\n", date, e.Currency.Exact(t.Amount), e.Currency, note, render.Lines(t.Party), render.Lines(t.Text))
			}
			switch {
			case e.Reversal:
				row(e.Date, "reversal", e.Transaction)
			case e.Batch:
				row(e.Date, "batch", e.Transaction)
			default:
				row(e.Date, "", e.Transaction)
			}
			for _, part := range e.Parts {
				row("", "part", part)
			}
		}
		b.WriteString("\n")
	}
	for _, warning := range f.Warnings {
		b.WriteString("Warning: " + render.Lines(warning) + "\n")
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	_, err := io.WriteString(w, b.String())
	return errors.Join(err, w.Flush())
}

// StatementHead gives a statement's figures and problems in a few lines.
func StatementHead(s bankfile.Summary) string {
	known := func(amount *string) string {
		if amount == nil {
			return "unknown"
		}
		return *amount
	}
	text := fmt.Sprintf("%s, %s to %s\nOpening %s, credits %s, debits %s, closing %s, gap %s\n",
		strings.Join(strings.Fields("Statement "+s.Account+" "+s.Currency), " "), s.From, s.To, known(s.Opening),
		s.Credits, s.Debits, known(s.Closing), known(s.Gap))
	if s.Pending > 0 {
		text += fmt.Sprintf("Left out because the bank has not booked them: %d\n", s.Pending)
	}
	for _, p := range s.Problems {
		text += "Warning: " + p + "\n"
	}
	return render.Lines(text)
}
