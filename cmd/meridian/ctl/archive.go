package ctl

import (
	"encoding/json"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/office/kit/jobs"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

func ArchiveCommand() *cobra.Command {
	c := &ctl{}
	cmd := cli.Group("archive", "Move old usage from the database to files, and back", c.archiveList(), c.archiveRun(), c.archiveRestore())
	cmd.Long = "Works on a running centre whose configuration sets archive.dir. Balances stay as they are, and statements show one\n" +
		"sum a day for archived usage. See docs/admin/archive.md."
	c.flags(cmd.PersistentFlags())
	c.outputFlags(cmd)
	cmd.MarkFlagsMutuallyExclusive("token", "token-file")
	cmd.MarkFlagsMutuallyExclusive("output", "json")
	return cmd
}

// archivePeriod is the flags that select archived days.
type archivePeriod struct{ from, to, month, region string }

func (p *archivePeriod) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&p.from, "from", "", "the first `day`, such as 2026-03-01")
	f.StringVar(&p.to, "to", "", "the `day` after the last")
	f.StringVar(&p.month, "month", "", "a whole `month`, such as 2026-03")
	f.StringVar(&p.region, "region", "", "only this `region` (default: all)")
	cmd.MarkFlagsMutuallyExclusive("month", "from")
	cmd.MarkFlagsMutuallyExclusive("month", "to")
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		if p.month != "" {
			p.from, p.to, err = spanOf(p.month, time.DateOnly)
		}
		return err
	}
}

func (c *ctl) archiveList() *cobra.Command {
	var p archivePeriod
	cmd := &cobra.Command{Use: "list", Short: "List the archived days", Args: cobra.NoArgs, Example: cli.Examples("archive list --dir billing --month 2026-03")}
	p.flags(cmd)
	c.list(cmd, "/v1/archive", func() url.Values { return given(url.Values{"from": {p.from}, "to": {p.to}, "region": {p.region}}) })
	return withColumns(cmd, "day region state entries files bytes kept_until")
}

func (c *ctl) archiveRun() *cobra.Command {
	var before string
	cmd := &cobra.Command{Use: "run", Short: "Archive old usage now", Args: cobra.NoArgs,
		Long:    "Starts a job and waits for it. \"done\" is the number of ledger entries that it moved.",
		Example: cli.Examples("archive run --dir billing --before 2026-04-01")}
	c.awaitJob(cmd, "/v1/archive/run", func() any {
		if before == "" {
			return struct{}{}
		}
		return map[string]string{"before": before}
	})
	c.timeFlag(cmd, &before, "before", "archive what was written before this `time` (default: what is older than archive.after)")
	return cmd
}

func (c *ctl) archiveRestore() *cobra.Command {
	var p archivePeriod
	cmd := &cobra.Command{Use: "restore (--month MONTH | --from DAY --to DAY)", Short: "Bring archived days back into the database", Args: cobra.NoArgs,
		Long:    "Starts a job and waits for it. The files stay where they are. Restoring a day again only changes how long it is kept.",
		Example: cli.Examples("archive restore --dir billing --month 2026-03")}
	p.flags(cmd)
	cmd.MarkFlagsOneRequired("month", "from")
	cmd.MarkFlagsRequiredTogether("from", "to")
	keep := cmd.Flags().Int("keep-days", 30, "`days` for which the entries are not archived again")
	c.awaitJob(cmd, "/v1/archive/restore", func() any {
		return map[string]any{"from": p.from, "to": p.to, "region": p.region, "keep_days": *keep}
	})
	return cmd
}

// awaitJob makes cmd start a job and print it when it has ended.
func (c *ctl) awaitJob(cmd *cobra.Command, path string, body func() any) {
	key := cmd.Flags().String("key", "", keyUsage)
	detach := cmd.Flags().Bool("no-wait", false, "print the job at once; meridian ctl job show follows it")
	withoutFields(cmd, "total attempt failures run_at can_cancel can_retry")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		answer, err := client.Send(cmd.Context(), path, newKey(*key), body())
		if err != nil || *detach {
			return c.print(cmd, answer, err)
		}
		var job jobs.Job
		if err := json.Unmarshal([]byte(answer), &job); err != nil {
			return exitcode.Check("cannot read the response: %w", err)
		}
		for job.State != jobs.Done {
			if job.Error != "" || job.FinishedAt != nil {
				return exitcode.Check("job %s is %s after %d entries: %s (see meridian ctl job)", job.ID, job.State, job.Done, job.Error)
			}
			select {
			case <-cmd.Context().Done():
				return exitcode.Check("job %s continues at the centre: see meridian ctl job", job.ID)
			case <-time.After(200 * time.Millisecond):
			}
			if err := c.fetch(cmd, "/v1/jobs/"+url.PathEscape(job.ID), &job); err != nil {
				return err
			}
		}
		return c.printValue(cmd, job)
	}
}
