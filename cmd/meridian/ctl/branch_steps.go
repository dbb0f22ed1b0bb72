package ctl

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/nextstep"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/branchclient"
)

func (c *ctl) branchCreate() *cobra.Command {
	var in branches.NewBranch
	cmd := c.onBranch("create BRANCH", "Register an acquired branch under a short id",
		"--name 'Lakeside Net' --region north", func(cmd *cobra.Command, b branchclient.Client, _ []string) (err error) {
			in.ID, in.Name = b.Branch, cmp.Or(in.Name, b.Branch)
			if in.Region, err = c.regionOr(cmd.Context(), b.API, in.Region, "--region"); err != nil {
				return err
			}
			if _, err := b.API.Send(cmd.Context(), "/v1/branches", newKey(""), in); err != nil {
				return err
			}
			return c.printBranch(cmd, b, nil)
		})
	cmd.Flags().StringVar(&in.Name, "name", "", "the `name` that staff see (default: the id)")
	cmd.Flags().StringVar(&in.Region, "region", "", "the `region` that will serve its subscribers (default: the only one)")
	return cmd
}

func (c *ctl) branchStatus() *cobra.Command {
	return c.onBranch("status BRANCH", "Show how far a migration is, and what to do next", "", c.printBranch)
}

func (c *ctl) branchSettings() *cobra.Command {
	var in branches.Settings
	cmd := c.onBranch("settings BRANCH", "Set the go/no-go thresholds and the roll-back window",
		"--max-accounts 2 --roll-back-hours 48", func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
			var now branches.Branch
			if err := b.Get(cmd.Context(), "", &now); err != nil {
				return err
			}
			if !cmd.Flags().Changed("roll-back-hours") {
				in.RollBackHours = now.Settings.RollBackHours
			}
			in.MaxUnexplainedAccounts = cmp.Or(in.MaxUnexplainedAccounts, now.Settings.MaxUnexplainedAccounts)
			in.MaxUnexplainedMoney = cmp.Or(in.MaxUnexplainedMoney, now.Settings.MaxUnexplainedMoney)
			if in != now.Settings {
				if err := b.Post(cmd.Context(), "/settings", in, &now); err != nil {
					return err
				}
			}
			return c.printValue(cmd, now.Settings)
		})
	f := cmd.Flags()
	f.IntVar(&in.RollBackHours, "roll-back-hours", 0, "for how many `hours` a wave can be rolled back")
	f.StringVar(&in.MaxUnexplainedAccounts, "max-accounts", "", "the `percent` of accounts that may have an unexplained difference")
	f.StringVar(&in.MaxUnexplainedMoney, "max-money", "", "the `percent` of the old charges that unexplained differences may add up to")
	return cmd
}

func (c *ctl) branchMap() *cobra.Command {
	var pairs, ways []string
	var grandfather bool
	cmd := c.onBranch("map BRANCH", "Step 2: find the old plans, duplicates and login collisions, and map the plans",
		"--plan 3=fibre-100 --grandfather", func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
			for _, pair := range slices.Concat(pairs, ways) {
				if !strings.Contains(pair, "=") {
					return exitcode.Misuse("%q lacks =: write KEY=OFFERING after --plan and KEY=WAY after --way, "+
						"with a key from meridian ctl branch plans", pair)
				}
			}
			var branch branches.Branch
			err := b.Get(cmd.Context(), "", &branch)
			run := nextstep.Latest(&branch, branches.KindMap)
			current := run.State == branches.Done && branch.Package != nil && run.Package == branch.Package.Number
			if err == nil && (!current || len(pairs)+len(ways) == 0 && !grandfather) {
				run, err = b.Run(cmd.Context(), "/maps", nil)
			}
			if err == nil {
				err = mapBranchPlans(cmd, b, pairs, ways, grandfather)
			}
			return c.printBranchRun(cmd, b, run, err)
		})
	cmd.Flags().StringArrayVar(&pairs, "plan", nil,
		"move an old plan's subscribers to an offering, as `KEY=OFFERING`; the plan's id also serves as KEY; may be repeated")
	cmd.Flags().StringArrayVar(&ways, "way", nil,
		"keep an old plan's price with another way of charging, as `KEY=WAY`; may be repeated")
	cmd.Flags().BoolVar(&grandfather, "grandfather", false, "publish an offering with the old price for each plan that is not mapped")
	return cmd
}

func mapBranchPlans(cmd *cobra.Command, b branchclient.Client, pairs, ways []string, grandfather bool) error {
	var known struct{ Items []branches.Plan }
	if err := b.Get(cmd.Context(), "/plans?limit=1000", &known); err != nil {
		return err
	}
	split := func(pair string) (key, value string) {
		at := strings.LastIndex(pair, "=")
		if i := slices.IndexFunc(known.Items, func(p branches.Plan) bool { return p.ID == pair[:at] && !p.Variant }); i >= 0 {
			return known.Items[i].Key, pair[at+1:]
		}
		return pair[:at], pair[at+1:]
	}
	for _, pair := range pairs {
		key, offering := split(pair)
		if err := b.Post(cmd.Context(), "/plans", branches.MapRequest{Plan: key, Offering: offering}, nil); err != nil {
			return err
		}
	}
	for _, pair := range ways {
		key, way := split(pair)
		if err := grandfatherPlans(cmd, b, branches.GrandfatherRequest{Plans: []string{key}, Way: way}); err != nil {
			return err
		}
	}
	if !grandfather {
		return nil
	}
	return grandfatherPlans(cmd, b, branches.GrandfatherRequest{})
}

func grandfatherPlans(cmd *cobra.Command, b branchclient.Client, in branches.GrandfatherRequest) error {
	var out branches.Decided
	err := b.Post(cmd.Context(), "/plans/grandfather", in, &out)
	for _, id := range out.Proposals {
		cmd.PrintErrln("Some offerings wait for approval. Before the dry run, another admin must run: meridian ctl proposal approve " + id)
	}
	return err
}

func (c *ctl) branchDecide() *cobra.Command {
	var decision string
	cmd := c.onBranch("decide BRANCH KEY...", "Say whether possible duplicates are one customer", "--as same",
		func(cmd *cobra.Command, b branchclient.Client, keys []string) error {
			return c.postBranchDecision(cmd, b, "/duplicates", branches.DecideRequest{Keys: keys, Decision: decision})
		})
	cmd.Flags().StringVar(&decision, "as", "", "the `decision`: same or different")
	cli.MustMark(cmd, "as")
	return cmd
}

func (c *ctl) postBranchDecision(cmd *cobra.Command, b branchclient.Client, route string, body any) error {
	response, err := b.API.Send(cmd.Context(), b.Path(route), newKey(""), body)
	if err := c.print(cmd, response, err); err != nil {
		return err
	}
	return c.adviseBranch(cmd, b)
}

func (c *ctl) branchCheck() *cobra.Command {
	var xlsx string
	cmd := c.onBranch("check BRANCH", "Step 3: look for fraud and bad data; exit 1 on a critical finding without a waiver",
		"--xlsx findings.xlsx", func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
			run, err := b.Run(cmd.Context(), "/checks", nil)
			if err == nil && xlsx != "" {
				err = saveBranchFile(cmd, b, "/findings.xlsx", xlsx)
			}
			return c.printBranchRun(cmd, b, run, err)
		})
	cmd.Flags().StringVar(&xlsx, "xlsx", "", "also write the findings and their waivers to this `file`")
	return cmd
}

func (c *ctl) branchWaive() *cobra.Command {
	var in branches.WaiveRequest
	cmd := c.onBranch("waive BRANCH KEY...", "Accept findings, or differences by key or cause, with a reason",
		"--reason 'Staff line, approved by the director'",
		func(cmd *cobra.Command, b branchclient.Client, keys []string) error {
			in.Keys = keys
			return c.postBranchDecision(cmd, b, "/waivers", in)
		})
	cmd.Flags().StringVar(&in.Reason, "reason", "", "the `text` that says why they are accepted")
	cmd.Flags().BoolVar(&in.Withdraw, "withdraw", false, "remove their waivers")
	cmd.MarkFlagsOneRequired("reason", "withdraw")
	return cmd
}

// branchStep starts a run with the body that the flags have filled.
func (c *ctl) branchStep(route string, body any) branchAction {
	return func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
		run, err := b.Run(cmd.Context(), route, body)
		return c.printBranchRun(cmd, b, run, err)
	}
}

func (c *ctl) branchDryRun() *cobra.Command {
	return c.onBranch("dry-run BRANCH",
		"Step 4: try the load and reconcile it, changing nothing; exit 1 unless it is clean",
		"", c.branchStep("/dry-runs", nil))
}

func (c *ctl) branchParallel() *cobra.Command {
	var in branches.ParallelRequest
	cmd := c.onBranch("parallel BRANCH",
		"Step 5: replay the past year and compare it with the old system's; exit 1 on a no-go",
		"--from 2026-11-01 --to 2026-11-30", c.branchStep("/parallel-runs", &in))
	cmd.Flags().StringVar(&in.From, "from", "", "the first `day`, in the branch's time zone (default: the last twelve whole months)")
	cmd.Flags().StringVar(&in.To, "to", "", "the last `day`")
	cmd.MarkFlagsRequiredTogether("from", "to")
	return cmd
}

func (c *ctl) branchWave() *cobra.Command {
	var in branches.WaveRequest
	cmd := c.onBranch("wave BRANCH", "Step 6: move a group of accounts to Meridian; exit 1 unless they reconcile",
		"--name Pilot --count 50", c.branchStep("/waves", &in))
	f := cmd.Flags()
	f.StringVar(&in.Name, "name", "", "the wave's `name`")
	f.StringArrayVar(&in.Groups, "group", nil, "only accounts of this `group`; may be repeated")
	f.StringArrayVar(&in.Plans, "plan", nil, "only accounts on the old plan with this `id`; may be repeated")
	f.StringSliceVar(&in.Accounts, "accounts", nil, "only these old account `ids` or contract numbers")
	f.IntVar(&in.Count, "count", 0, "at most this `number` of accounts")
	f.BoolVar(&in.Rest, "rest", false, "all accounts that have not moved; not for the first wave")
	f.BoolVar(&in.HoldBack, "hold-back", false, "leave out accounts that have an error, a critical finding or an access difference, instead of failing")
	f.BoolVar(&in.Letters, "letters", false, "send each customer the new account number, how to pay, and the next bill")
	f.StringVar(&in.Override, "override", "", "the `reason` to cut over without a go from a parallel run, or into an offline region")
	cmd.MarkFlagsOneRequired("group", "plan", "accounts", "count", "rest")
	return cmd
}

func waveRoute(number, action string) string {
	return "/waves/" + url.PathEscape(number) + "/" + action
}

func (c *ctl) branchResume() *cobra.Command {
	return c.onBranch("resume BRANCH WAVE", "Continue a wave that has failed", "", func(cmd *cobra.Command, b branchclient.Client, args []string) error {
		return c.branchStep(waveRoute(args[0], "resume"), nil)(cmd, b, nil)
	})
}

const waveFileUsage = "the CSV `file` for the old system (default: BRANCH-wave-WAVE.csv)"

func saveWaveExport(cmd *cobra.Command, b branchclient.Client, wave, name string) error {
	return saveBranchFile(cmd, b, waveRoute(wave, "export"), cmp.Or(name, b.Branch+"-wave-"+wave+".csv"))
}

func (c *ctl) branchRollBack() *cobra.Command {
	var in branches.RollBackRequest
	var out string
	cmd := c.onBranch("roll-back BRANCH WAVE",
		"Step 7: undo a wave, and export its payments, charges and changes since the cut-over",
		"--reason 'Wrong speeds'", func(cmd *cobra.Command, b branchclient.Client, args []string) error {
			run, err := b.Run(cmd.Context(), waveRoute(args[0], "roll-back"), in)
			if err == nil {
				if err = saveWaveExport(cmd, b, args[0], out); err != nil {
					err = exitcode.Check("the wave is rolled back, but its file was not saved (%w): run meridian ctl branch export %s %s",
						err, b.Branch, args[0])
				}
			}
			return c.printBranchRun(cmd, b, run, err)
		})
	cmd.Flags().StringVar(&in.Reason, "reason", "", "the `text` for the books and the audit log")
	cmd.Flags().StringVar(&out, "out", "", waveFileUsage)
	cli.MustMark(cmd, "reason")
	return cmd
}

func (c *ctl) branchExport() *cobra.Command {
	var out string
	cmd := c.onBranch("export BRANCH WAVE", "Write the file of a rolled-back wave again", "",
		func(cmd *cobra.Command, b branchclient.Client, args []string) error {
			return saveWaveExport(cmd, b, args[0], out)
		})
	cmd.Flags().StringVar(&out, "out", "", waveFileUsage)
	return cmd
}

func (c *ctl) branchDeletePackages() *cobra.Command {
	return c.onBranch("delete-packages BRANCH", "Delete the uploaded packages and their findings, which hold personal data",
		"", func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
			if err := b.Post(cmd.Context(), "/packages/delete", nil, nil); err != nil {
				return err
			}
			return c.printBranch(cmd, b, nil)
		})
}
