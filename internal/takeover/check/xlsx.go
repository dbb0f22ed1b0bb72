package check

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"meridian/internal/format/tabular"
)

// WriteXLSX writes one row for each finding, and then one for each rule that was not applied.
func WriteXLSX(w io.Writer, r Report) error {
	rules := map[string]Rule{}
	for _, rule := range Rules() {
		rules[rule.Name] = rule
	}
	t := tabular.Table{
		Header:  []string{"Severity", "Rule", "Amount", "Currency", "The amount is", "Accounts", "Rows", "Key", "Waiver", "Finding"},
		Numeric: []bool{2: true},
	}
	for _, f := range r.Findings {
		accounts := strings.Join(f.Accounts[:min(len(f.Accounts), MaxRows)], ", ")
		if len(f.Accounts) > MaxRows {
			accounts += fmt.Sprintf(" and %d more", len(f.Accounts)-MaxRows)
		}
		t.Rows = append(t.Rows, []string{f.Severity, cmp.Or(rules[f.Rule].Title, f.Rule), f.Amount.String(), r.Currency, rules[f.Rule].Effect,
			accounts, strings.Join(f.Rows, ", "), f.Key, f.Waiver, f.Message})
	}
	for _, total := range r.Rules {
		if total.Skipped != "" {
			t.Rows = append(t.Rows, []string{"not checked", rules[total.Rule].Title, 9: total.Skipped})
		}
	}
	return t.WriteXLSX(w)
}
