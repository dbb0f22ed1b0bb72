package tools

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"meridian/central/office/insight/churn/logit"
	"meridian/central/office/insight/churn/logit/dataset"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/internal/format/tabular"
)

const (
	maxFolds      = 20
	suspiciousAUC = 0.93 // of one column alone
)

type churnEvaluation struct {
	logit.Validation
	Skipped []dataset.Skipped `json:"skipped_columns,omitempty"`
}

func ChurnCommand() *cobra.Command {
	var o dataset.Options
	cmd := &cobra.Command{
		Use: "evaluate FILE --label COLUMN", Short: "Cross-validate the churn trainer on a table", Args: cobra.ExactArgs(1),
		Long: "Reads CSV or XLSX with a row for each customer, and stores nothing. FILE may be - for standard input.\n" +
			"Every column but the label, identifiers and constants is an input. Cells may be numbers, text or blank.\n" +
			"Each row is predicted by a model that has not seen it. The same file always gives the same result.",
		Example: cli.Examples("churn evaluate FILE --label Churn", "churn evaluate FILE --label Status --positive Left --ignore 'Reason for leaving' --json"),
	}
	f := cmd.Flags()
	f.StringVar(&o.Label, "label", "", "the `column` that says who left: yes or no, true or false, 1 or 0")
	f.StringVar(&o.Positive, "positive", "", "the label's `value` for those who left, if it is another word")
	f.StringVar(&o.Group, "group", "", "keep rows with the same value of this `column` in one fold (default: the customer's id)")
	f.StringSliceVar(&o.Ignore, "ignore", nil, "`columns` to leave out")
	folds := f.Int("folds", 5, fmt.Sprintf("the `number` of folds, 2 to %d", maxFolds))
	asJSON := f.Bool("json", false, "print JSON")
	cli.AddTableFlags(cmd, &o.Options)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if *folds < 2 || *folds > maxFolds {
			return exitcode.Misuse("--folds is %d: use 2 to %d", *folds, maxFolds)
		}
		set, err := readChurnTable(cmd, args[0], o)
		if err != nil {
			return err
		}
		v, err := logit.CrossValidate(cmd.Context(), &set.Data, set.Groups, *folds)
		if err != nil {
			return exitcode.Check("%s: %w", args[0], err)
		}
		for _, c := range v.Columns {
			if c.AUC > suspiciousAUC {
				set.Warnings = append(set.Warnings, &tabular.Error{File: args[0], Value: c.Name, What: fmt.Sprintf("alone gives an AUC of %.2f", c.AUC),
					Remedy: "if it is known only after a customer has left, pass it to --ignore"})
			}
		}
		cli.PrintTableWarnings(cmd.ErrOrStderr(), set.Warnings)
		return churnEvaluation{v, set.Skipped}.print(cmd.OutOrStdout(), *asJSON)
	}
	return cli.Group("churn", "Try the churn model's trainer offline", cmd)
}

func readChurnTable(cmd *cobra.Command, path string, o dataset.Options) (*dataset.Set, error) {
	if strings.TrimSpace(o.Label) == "" {
		return nil, exitcode.Misuse("--label is missing: name the column that says who left")
	}
	if err := cli.CheckTableFlags(o.Options); err != nil {
		return nil, err
	}
	in := cmd.InOrStdin()
	if path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return nil, exitcode.Misuse("%w", err)
		}
		defer func() { _ = file.Close() }()
		in = file
	}
	set, err := dataset.Read(cmd.Context(), path, in, o)
	if err != nil {
		return nil, exitcode.Check("%w", err)
	}
	return set, nil
}

func (e churnEvaluation) print(w io.Writer, asJSON bool) error {
	if asJSON {
		encoder := json.NewEncoder(w)
		encoder.SetIndent("", "  ")
		return encoder.Encode(e)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "AUC %.4f (cross-validated; %d folds, from %.4f to %.4f)\n", e.AUC, len(e.FoldAUC), slices.Min(e.FoldAUC), slices.Max(e.FoldAUC))
	fmt.Fprintf(&b, "Lift %.2f in the riskiest tenth\nRows %d, of which %d left; inputs %d\n", e.Lift, e.Rows, e.Positives, len(e.Columns))
	for _, s := range e.Skipped {
		fmt.Fprintf(&b, "Not used: %s (%s)\n", s.Name, s.Reason)
	}
	b.WriteString("\nTENTH  PREDICTED  OBSERVED\n")
	for i, bin := range e.Calibration {
		fmt.Fprintf(&b, "%5d  %8.1f%%  %7.1f%%\n", i+1, 100*bin.Predicted, 100*bin.Observed)
	}
	b.WriteString("\nALONE  STRONGEST INPUTS\n")
	for _, c := range e.Columns[:min(len(e.Columns), 5)] {
		fmt.Fprintf(&b, "%.3f  %s\n", c.AUC, c.Name)
	}
	_, err := io.WriteString(w, render.Lines(b.String()))
	return err
}
