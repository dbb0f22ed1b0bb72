package ctl

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/nextstep"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/cmd/meridian/client/branchclient"
)

const branchTime = "2006-01-02 15:04 MST"

// branchVerdicts returns the words for a run that has passed, and for one that has not. Some kinds have none.
func branchVerdicts(kind string) []string {
	return map[string][]string{
		branches.KindCheck: {"passed", "critical findings"}, branches.KindDryRun: {"clean", "not clean"},
		branches.KindParallel: {"go", "no-go"}, branches.KindWave: {"reconciled", "not reconciled"},
	}[kind]
}

func branchVerdict(run branches.Run) string {
	switch words := branchVerdicts(run.Kind); {
	case run.State == branches.Running && run.Job != nil && run.Job.Total > 0:
		return fmt.Sprintf("running, %d of %d", run.Job.Done, run.Job.Total)
	case run.State != branches.Done || words == nil:
		return strings.ReplaceAll(run.State, "_", " ")
	case run.Result.Passed && run.Result.Counts[branches.AccessCount] > 0:
		return "reconciled, with access differences"
	case run.Result.Passed && run.Result.OtherBills > 0:
		return "reconciled, with different bills"
	case run.Result.Passed:
		return words[0]
	default:
		return words[1]
	}
}

func branchCounts(counts map[string]int64) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprint(render.Text(name), " ", counts[name]))
	}
	return strings.Join(parts, ", ")
}

func (c *ctl) printBranch(cmd *cobra.Command, b branchclient.Client, _ []string) error {
	var branch branches.Branch
	if err := b.Get(cmd.Context(), "", &branch); err != nil {
		return err
	}
	var out strings.Builder
	fmt.Fprintf(&out, "%s, region %s: %d accounts have moved\n", render.Text(branch.Name), branch.Region, branch.Moved)
	zone := c.displayZone(cmd)
	if p := branch.Package; p != nil && p.ExtractedAt != nil {
		fmt.Fprintf(&out, "package %d\t%s\t%s, extracted %s\n", p.Number, p.State, render.Text(p.Name), p.ExtractedAt.In(zone).Format(branchTime))
	}
	for _, run := range slices.Concat(branch.Runs, branch.Waves) {
		fmt.Fprintf(&out, "%s %d\t%s\t%s", run.Kind, run.Number, branchVerdict(run), branchCounts(run.Result.Counts))
		switch {
		case run.Error != "":
			out.WriteString(" " + render.Text(run.Error))
		case run.RollBackUntil != nil:
			out.WriteString("; can be rolled back until " + run.RollBackUntil.In(zone).Format(branchTime))
		case run.Stale:
			out.WriteString(" (out of date)")
		}
		out.WriteString("\n")
	}
	return c.printBranchResult(cmd, b, branch, out.String())
}

// printBranchRun fails if the run has not passed.
func (c *ctl) printBranchRun(cmd *cobra.Command, b branchclient.Client, run branches.Run, err error) error {
	if err != nil {
		return err
	}
	var out strings.Builder
	result := run.Result
	fmt.Fprintf(&out, "%s %d: %s\n%s\n", run.Kind, run.Number, branchVerdict(run), branchCounts(result.Counts))
	if len(result.Groups) > 0 {
		fmt.Fprintf(&out, "groups: %s\n", branchCounts(result.Groups))
	}
	if len(result.Bills) > 0 {
		fmt.Fprintf(&out, "next bills: %s\n", branchCounts(result.Bills))
	}
	head, row := "\n\tOLD\tNEW\tOLD %[1]s\tNEW %[1]s\n", "%[1]s\t%[2]d\t%[3]d\t%[4]s\t%[5]s\n"
	switch run.Kind {
	case branches.KindCheck:
		head, row = "\nRULE\tFINDINGS\t%s\n", "%[1]s\t%[2]d\t%[4]s\n"
	case branches.KindParallel:
		head, row = "\n\tACCOUNTS\tOLD %[1]s\tNEW %[1]s\n", "%[1]s\t%[2]d\t%[4]s\t%[5]s\n"
	}
	for i, t := range result.Totals {
		if i == 0 {
			fmt.Fprintf(&out, head, result.Currency)
		}
		fmt.Fprintf(&out, row, t.Name, t.Old, t.New, t.OldAmount, t.NewAmount)
	}
	if result.Replay != nil {
		writeReplay(&out, run.Branch, result.Replay)
	}
	for _, note := range result.Notes {
		fmt.Fprintf(&out, "Note: %s\n", render.Text(note))
	}
	if err := c.printBranchResult(cmd, b, run, out.String()); err != nil {
		return err
	}
	if run.Kind == branches.KindCheck {
		if open, err := nextstep.Unwaived(b.Getter(cmd.Context())); !open {
			return err
		}
	}
	if !result.Passed && branchVerdicts(run.Kind) != nil {
		return exitcode.Check("%s %d: %s", run.Kind, run.Number, branchVerdict(run))
	}
	var found branches.Access
	if result.Counts[branches.AccessCount] > 0 {
		err = b.Get(cmd.Context(), "/access", &found)
	}
	return cmp.Or(err, unexplainedAccess(&found))
}

func writeReplay(out *strings.Builder, branch string, found *branches.Replay) {
	fmt.Fprintf(out, "\nMonths compared since %s, over all accounts: %d\n", found.From, found.Months)
	for i, c := range found.Causes {
		if i == 0 {
			out.WriteString("\nCAUSE\tACCOUNTS\tWAIVED\tDIFFERENCE\n")
		}
		fmt.Fprintf(out, "%s\t%d\t%d\t%s. %s\n", c.Cause, c.Accounts, c.Accepted, c.Title, c.Fix)
	}
	for _, p := range found.Ways {
		fmt.Fprintf(out, "\nPlan %s is charged as %s, but %s fits better. More accounts agree then: %d\n",
			render.Text(p.Name), p.Present, p.Way, p.Accounts)
		fmt.Fprintf(out, "  meridian ctl branch map %s --way %s=%s\n", branch, p.Plan, p.Way)
	}
}

// printBranchResult prints value for a program, or text with aligned tabs for a person.
func (c *ctl) printBranchResult(cmd *cobra.Command, b branchclient.Client, value any, text string) error {
	if !c.tables(cmd) {
		return c.printValue(cmd, value)
	}
	w := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0)
	if _, err := io.WriteString(w, text); err != nil {
		return err
	}
	if err := w.Flush(); err != nil {
		return err
	}
	return c.adviseBranch(cmd, b)
}

// adviseBranch tells a person the next commands.
func (c *ctl) adviseBranch(cmd *cobra.Command, b branchclient.Client) error {
	if !c.tables(cmd) {
		return nil
	}
	branch, step, err := b.Next(cmd.Context())
	if err != nil {
		return err
	}
	advice := map[nextstep.Step][]string{
		nextstep.Wait: {"wait for the running step", "status BRANCH"},
		nextstep.Resume: {"remove the cause of the wave's failure and continue it, or start a new one with --hold-back",
			"problems BRANCH --step wave",
			fmt.Sprint("resume BRANCH ", nextstep.Latest(&branch, branches.KindWave).Number)},
		nextstep.RollBack: {"start the roll-back again",
			fmt.Sprintf("roll-back BRANCH %d --reason TEXT", nextstep.Latest(&branch, branches.KindRollBack).Number)},
		nextstep.HandBack: {"book the roll-back's file in the old system, then upload a fresh extract", "upload BRANCH FILE"},
		nextstep.Upload: {"make a package with meridian branch extract, or export the tables and map them",
			"upload BRANCH FILE"},
		nextstep.Map: {"find the plans and duplicates", "map BRANCH"},
		nextstep.Plans: {"map each old plan to an offering, or keep the old prices", "plans BRANCH",
			"map BRANCH --plan KEY=OFFERING", "map BRANCH --grandfather"},
		nextstep.Duplicates: {"review the possible duplicates", "duplicates BRANCH", "decide BRANCH KEY --as same"},
		nextstep.Check:      {"look for fraud and bad data", "check BRANCH --xlsx findings.xlsx"},
		nextstep.Findings: {"correct the critical findings and upload a new extract, or waive them",
			"findings BRANCH --severity critical", "waive BRANCH KEY --reason TEXT"},
		nextstep.DryRun:   {"try the load", "dry-run BRANCH"},
		nextstep.Problems: {"correct the errors, and repeat the dry run", "problems BRANCH --severity error", "accounts BRANCH --class differs"},
		nextstep.Access: {"fix or waive each group of access differences", "access BRANCH",
			"differences BRANCH --cause CAUSE", "waive BRANCH CAUSE --reason TEXT"},
		nextstep.Parallel: {"agree on the thresholds, and compare the charges", "settings BRANCH", "parallel BRANCH"},
		nextstep.Differences: {"correct the causes of the no-go and repeat the parallel run, or waive them",
			"accounts BRANCH --step parallel --cause CAUSE", "waive BRANCH CAUSE --reason TEXT"},
		nextstep.Pilot: {"move a pilot group", "wave BRANCH --name Pilot --count 50"},
		nextstep.Wave:  {"upload a new extract if this one is old, and move more accounts", "wave BRANCH --group GROUP", "wave BRANCH --rest"},
		nextstep.Finished: {"all accounts have moved; when the old system is switched off, upload a last extract to book its late payments",
			"upload BRANCH FILE", "map BRANCH", "check BRANCH", "wave BRANCH --rest", "delete-packages BRANCH"},
	}[step]
	if step != nextstep.Finished || branch.Package != nil && branch.Package.State == branches.Ready {
		cmd.PrintErrln("\nNext: " + strings.ReplaceAll(strings.Join(advice, "\n  meridian ctl branch "), "BRANCH", branch.ID))
	}
	return nil
}
