package importer

import (
	"fmt"
	"slices"
	"strings"

	"meridian/central/core/accounts/imports"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
)

// MaxErrors is how many errors a Summary keeps. Config.Refused gets all of them.
const MaxErrors = 1000

// Summary counts what became of the rows of a file. In a dry run it says what would become of them.
type Summary struct {
	DryRun    bool            `json:"dry_run"`
	Rows      int             `json:"rows"`
	Imported  int             `json:"imported"`
	Unchanged int             `json:"unchanged"` // already stored with the same data
	Refused   int             `json:"refused"`
	Totals    []imports.Total `json:"totals"` // opening balances of the imported rows
	Errors    []RowError      `json:"errors"` // the first MaxErrors

	EmptyBalances int `json:"empty_balances"` // good rows whose balance cell is empty

	Blocked     int `json:"blocked,omitempty"`      // imported rows that start barred
	AssumedPaid int `json:"assumed_paid,omitempty"` // see imports.Result

	FirstFeesBy string `json:"first_fees_by,omitempty"` // see imports.Result
}

// RowError is one reason why a row was refused.
type RowError struct {
	Line    int    `json:"line"`
	Field   string `json:"field,omitempty"`
	Message string `json:"message"`
	Remedy  string `json:"remedy"`
}

// hideRows drops a value that spans lines from an error. After a stray quotation mark, such a cell
// holds other rows and their passwords.
func hideRows(e *tabular.Error) *tabular.Error {
	if strings.ContainsAny(e.Value, "\r\n") {
		e.Value, e.What = "", "the cell, which spans several lines, "+e.What
	}
	return e
}

func (s *Summary) add(batch []entry, result *imports.Result) error {
	s.Rows, s.Imported, s.Unchanged = s.Rows+len(batch), s.Imported+len(result.Imported), s.Unchanged+result.Unchanged
	s.Blocked += result.Blocked
	s.AssumedPaid += result.AssumedPaid
	s.FirstFeesBy = max(s.FirstFeesBy, result.FirstFeesBy)
	for i := range batch {
		problems := batch[i].errors
		if len(problems) > 0 {
			s.Refused++
		} else if batch[i].noBalance {
			s.EmptyBalances++
		}
		for _, e := range problems[:min(len(problems), MaxErrors-len(s.Errors))] {
			message := tabular.Error{Value: e.Value, What: e.What}
			s.Errors = append(s.Errors, RowError{Line: e.Line, Field: e.Column, Message: message.Error(), Remedy: e.Remedy})
		}
	}
	for _, t := range result.Totals {
		i := slices.IndexFunc(s.Totals, func(known imports.Total) bool { return known.Currency == t.Currency })
		if i < 0 {
			s.Totals = append(s.Totals, t)
			continue
		}
		if err := addDecimal(&s.Totals[i].Credit, t.Credit); err != nil {
			return err
		}
		if err := addDecimal(&s.Totals[i].Debt, t.Debt); err != nil {
			return err
		}
	}
	return nil
}

func addDecimal(sum *string, more string) error {
	var total money.Amount
	for _, text := range []string{*sum, more} {
		amount, err := money.Parse(text)
		if err == nil {
			total, err = money.Add(total, amount)
		}
		if err != nil {
			return fmt.Errorf("add up the opening balances: %w", err)
		}
	}
	*sum = total.String()
	return nil
}

// Counts is the summary's first line.
func (s *Summary) Counts() string {
	verb := "imported"
	if s.DryRun {
		verb = "can be imported"
	}
	noun := "rows"
	if s.Rows == 1 {
		noun = "row"
	}
	return fmt.Sprintf("%d %s: %d %s, %d already there, %d refused", s.Rows, noun, s.Imported, verb, s.Unchanged, s.Refused)
}

// String writes the summary for a person.
func (s *Summary) String() string {
	lines := []string{s.Counts()}
	for _, t := range s.Totals {
		lines = append(lines, fmt.Sprintf("opening balances: %s %s in credit, %s %s in debt", t.Credit, t.Currency, t.Debt, t.Currency))
	}
	if s.EmptyBalances > 0 {
		lines = append(lines, fmt.Sprintf("rows with an empty balance, read as 0: %d", s.EmptyBalances))
	}
	if s.Blocked > 0 {
		lines = append(lines, fmt.Sprintf("rows that start barred: %d", s.Blocked))
	}
	if s.AssumedPaid > 0 {
		lines = append(lines, fmt.Sprintf("rows without paid_until, whose running period counts as paid: %d", s.AssumedPaid),
			"  their first fee is due when that period ends, at the latest on "+s.FirstFeesBy)
		if s.DryRun {
			lines = append(lines, "  to charge it earlier, give the last paid day in the column paid_until")
		}
	}
	if s.DryRun {
		lines = append(lines, "dry run: nothing was written")
	}
	return strings.Join(lines, "\n")
}
