package ctl

import (
	"fmt"
	"io"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/nextstep"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/branchclient"
	"meridian/internal/takeover/pack"
)

func (c *ctl) branch() *cobra.Command {
	cmd := cli.Group("branch", "Take over an acquired branch, step by step", c.branchCreate(), c.branchStatus(),
		c.branchSettings(), c.branchUpload(),
		c.branchMap(), c.branchDecide(), c.branchCheck(), c.branchWaive(), c.branchDryRun(), c.branchAccess(), c.branchAnswers(), c.branchParallel(),
		c.branchRehearse(), c.branchWave(), c.branchResume(), c.branchRollBack(), c.branchExport(), c.branchDeletePackages())
	cmd.Long = "After create, the steps are upload, map, check, dry-run, parallel, wave and, if needed, roll-back. Each waits for\n" +
		"its result and names the next one. A step continues at the centre if its command is interrupted.\n" +
		"\"meridian branch extract\" makes the package to upload. See docs/admin/migration.md."
	cmd.AddCommand(
		c.branchList("plans", "List the old plans and their offerings",
			"key id name price period way fits down_kbps subscriptions offering"),
		c.branchList("duplicates", "List the customers who may be duplicates", "key name other_name existing matched_by decision"),
		c.branchOutcomes(), c.branchMapping(), c.branchShadow(), c.branchStatement(), c.branchRegion(), c.branchDelete(),
		c.branchList("collisions", "List the logins and contract numbers that are already taken",
			"subscription login new_login number blocked"),
		c.branchList("findings", "List the findings of the check", "key severity rule amount message waiver", "severity", "rule"),
		c.branchList("differences", "List the logins that Meridian would answer otherwise",
			"key cause login old new nas reason sources waiver", "cause"),
		c.branchList("changes", "List the old system's open changes to accounts that have moved", "source kind message value until remedy", "only"),
		c.branchList("bars", "List the bars that stand for a pause or an end", "source subscription message value remedy", "only"),
		c.branchList("accounts", "Compare each account of a run with the old system",
			"source number class old new months note key", "class", "cause"),
		c.branchList("bills", "List each account's next three bills beside its last old one",
			"source number last_day last_total next cause", "cause"),
		c.branchList("problems", "List the rows that a run could not carry over", "severity row account message remedy", "severity"))
	return cmd
}

// branchAction receives the arguments after the branch's id.
type branchAction func(cmd *cobra.Command, b branchclient.Client, args []string) error

// onBranch makes a command that takes the arguments in use, of which the first is the branch.
func (c *ctl) onBranch(use, short, exampleFlags string, action branchAction) *cobra.Command {
	words := strings.Fields(use)
	cmd := &cobra.Command{Use: use, Short: short, Args: cobra.ExactArgs(len(words) - 1),
		Example: cli.Examples(strings.TrimSpace("ctl branch " + strings.TrimSuffix(use, "...") + " --dir .demo " + exampleFlags))}
	if strings.HasSuffix(use, "...") {
		cmd.Args = cobra.MinimumNArgs(len(words) - 1)
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		defer client.Close()
		shown := time.Now()
		progress := func(run branches.Run) {
			if run.Job != nil && time.Since(shown) > 5*time.Second {
				shown = time.Now()
				cmd.PrintErrf("%s %d: %s\n", run.Kind, run.Number, branchVerdict(run))
			}
		}
		return c.explain(action(cmd, branchclient.Client{API: client, Branch: args[0], Progress: progress}, args[1:]))
	}
	return cmd
}

// branchList prints one of a branch's lists. Each filter becomes a flag.
func (c *ctl) branchList(name, short, columns string, filters ...string) *cobra.Command {
	var kind string
	var wave int64
	cmd := c.onBranch(name+" BRANCH", short, "", func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
		path := "/" + name
		if wave != 0 {
			path = fmt.Sprintf("/runs/wave/%d/%s", wave, name)
		} else if kind != "" {
			var branch branches.Branch
			if err := b.Get(cmd.Context(), "", &branch); err != nil {
				return err
			}
			run := nextstep.Latest(&branch, kind)
			if run.Number == 0 {
				return exitcode.Check("the branch has had no %q: run that step first, or choose another with --step or --wave", kind)
			}
			path = fmt.Sprintf("/runs/%s/%d/%s", kind, run.Number, name)
		}
		return c.printBranchList(cmd, b, path, filters)
	})
	f := cmd.Flags()
	if name == "accounts" || name == "problems" {
		f.StringVar(&kind, "step", branches.KindDryRun, "the latest run of this `step`: dry-run, parallel or wave")
		f.Int64Var(&wave, "wave", 0, "the wave with this `number`")
		cmd.MarkFlagsMutuallyExclusive("step", "wave")
	}
	for _, filter := range filters {
		usage := "only rows with this `" + filter + "`"
		if filter == "only" {
			usage = onlyUsage
		}
		f.String(filter, "", usage)
	}
	f.String("after", "", "start after this `cursor`, the \"next\" value of the previous page")
	f.Bool("all", false, fmt.Sprintf("show every row, not just %d", maxPage))
	return withColumns(cmd, columns)
}

func (c *ctl) printBranchList(cmd *cobra.Command, b branchclient.Client, path string, filters []string) error {
	query := url.Values{"limit": {fmt.Sprint(maxPage)}}
	for _, name := range append(filters, "after") {
		if value := cmd.Flag(name).Value.String(); value != "" {
			query.Set(name, value)
		}
	}
	var whole itemPage
	err := b.Get(cmd.Context(), path+"?"+query.Encode(), &whole)
	for err == nil && whole.Next != "" && cmd.Flag("all").Value.String() == "true" {
		var page itemPage
		query.Set("after", whole.Next)
		err = b.Get(cmd.Context(), path+"?"+query.Encode(), &page)
		whole.Items, whole.Next = append(whole.Items, page.Items...), page.Next
	}
	if err != nil {
		return err
	}
	return c.printValue(cmd, whole)
}

// saveBranchFile downloads a file that only its owner may read.
func saveBranchFile(cmd *cobra.Command, b branchclient.Client, route, name string) error {
	body, err := b.API.Download(cmd.Context(), b.Path(route))
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }()
	if err := pack.WriteFile(name, func(w io.Writer) error { _, err := io.Copy(w, body); return err }); err != nil {
		return exitcode.Check("%w", err)
	}
	cmd.PrintErrf("Wrote %s.\n", name)
	return nil
}
