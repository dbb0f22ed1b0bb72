package tools

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/internal/takeover/check"
)

func branchCheckCommand() *cobra.Command {
	var asJSON bool
	var workbook string
	cmd := &cobra.Command{
		Use: "check PACKAGE", Short: "Find fraud, revenue leakage and bad rows in a migration package", Args: cobra.ExactArgs(1),
		Long: "PACKAGE is a ZIP file, a folder or a workbook. Prints the largest findings of each rule; --json and --xlsx have all.\n" +
			"The exit status is 1 if a finding is critical. Findings are waived at the centre, once the package is uploaded.",
		Example: cli.Examples("branch check PACKAGE", "branch check PACKAGE --json", "branch check PACKAGE --xlsx findings.xlsx"),
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	cmd.Flags().StringVar(&workbook, "xlsx", "", "also write the findings to this `file`")
	tables := AddExportedFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		p, err := tables.Open(cmd, args[0])
		if err != nil {
			return err
		}
		defer func() { _ = p.Close() }() // it was only read
		report, err := check.Run(cmd.Context(), p)
		if err != nil {
			return exitcode.Misuse("%w", err)
		}
		if err = printBranchResult(cmd, asJSON, branchReportJSON(report), branchReportText(report)); err == nil && workbook != "" {
			err = writeBranchFile(workbook, func(w io.Writer) error { return check.WriteXLSX(w, report) })
		}
		if n := report.Count(check.Critical); err == nil && n > 0 {
			return exitcode.Check("critical findings: %d", n)
		}
		return err
	}
	return cmd
}

func branchReportJSON(r check.Report) any {
	type finding struct {
		Key      string   `json:"key"`
		Rule     string   `json:"rule"`
		Severity string   `json:"severity"`
		Message  string   `json:"message"`
		Accounts []string `json:"accounts,omitempty"`
		Rows     []string `json:"rows,omitempty"`
		Amount   string   `json:"amount"`
	}
	type total struct {
		Rule     string `json:"rule"`
		Severity string `json:"severity"`
		Count    int    `json:"count"`
		Amount   string `json:"amount"`
		Skipped  string `json:"skipped,omitempty"`
	}
	findings, rules := []finding{}, []total{}
	for _, f := range r.Findings {
		findings = append(findings, finding{f.Key, f.Rule, f.Severity, f.Message, f.Accounts, f.Rows, f.Amount.String()})
	}
	for _, t := range r.Rules {
		rules = append(rules, total{t.Rule, t.Severity, t.Count, t.Amount.String(), t.Skipped})
	}
	return map[string]any{"branch": r.Branch, "currency": r.Currency, "findings": findings, "rules": rules, "notes": append([]string{}, r.Notes...)}
}

func branchReportText(r check.Report) string {
	const shown = 5 // of each rule
	text, seen := "", map[string]int{}
	for _, f := range r.Findings {
		if seen[f.Rule]++; seen[f.Rule] == 1 {
			text += f.Rule + "\n"
		}
		if seen[f.Rule] <= shown {
			text += fmt.Sprintf("  %s (%s)\n", render.Text(f.Message), render.Text(strings.Join(f.Rows[:min(len(f.Rows), 2)], ", ")))
		} else if seen[f.Rule] == shown+1 {
			text += "  There are more: use --json or --xlsx.\n"
		}
	}
	if text == "" {
		text = "No findings.\n"
	}
	text += "\nRULE\tSEVERITY\tFINDINGS\t" + r.Currency + "\t\n"
	for i, rule := range check.Rules() {
		if t := r.Rules[i]; t.Skipped != "" {
			text += fmt.Sprintf("%s\t%s\t-\t-\tnot checked: %s\n", t.Rule, t.Severity, t.Skipped)
		} else {
			text += fmt.Sprintf("%s\t%s\t%d\t%v\t%s\n", t.Rule, t.Severity, t.Count, t.Amount, rule.Effect)
		}
	}
	for _, note := range r.Notes {
		text += render.Text(note) + "\n"
	}
	return text
}
