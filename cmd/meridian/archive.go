package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/base/datakey"
	"meridian/central/office/kit/jobs"
	"meridian/cmd/meridian/backup"
	"meridian/cmd/meridian/exitcode"
	"meridian/cmd/meridian/install"
	"meridian/cmd/meridian/settings"
)

func archiveCommand() *cobra.Command {
	c := &ctl{}
	cmd := group("archive", "Move old usage from the database to files, and back", c.archiveList(), c.archiveRun(), c.archiveRestore())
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
	cmd := &cobra.Command{Use: "list", Short: "List the archived days", Args: cobra.NoArgs, Example: examples("archive list --dir billing --month 2026-03")}
	p.flags(cmd)
	c.list(cmd, "/v1/archive", func() url.Values { return given(url.Values{"from": {p.from}, "to": {p.to}, "region": {p.region}}) })
	return withColumns(cmd, "day region state entries files bytes kept_until")
}

func (c *ctl) archiveRun() *cobra.Command {
	var before string
	cmd := &cobra.Command{Use: "run", Short: "Archive old usage now", Args: cobra.NoArgs,
		Long:    "Starts a job and waits for it. \"done\" is the number of ledger entries that it moved.",
		Example: examples("archive run --dir billing --before 2026-04-01")}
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
		Example: examples("archive restore --dir billing --month 2026-03")}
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

// archiveDirOf returns the archive directory that an installation configures, or "".
func archiveDirOf(d *install.Dir) string {
	cfg, err := settings.PeekCentral(d.Resolve(install.CentreConfig), os.Environ())
	if err != nil || cfg.Archive.Dir == "" {
		return ""
	}
	return d.Resolve(cfg.Archive.Dir)
}

// archiveNote says what a backup holds of the archive.
func archiveNote(m backup.Manifest) string {
	switch {
	case m.ArchiveFiles == 0:
		return ""
	case !m.ArchiveIncluded:
		return fmt.Sprintf("The backup does not include the archive, %d files in %s. They are the only record of old usage, and verify\n"+
			"needs them: keep a copy of that directory too.\n", m.ArchiveFiles, m.ArchiveDir)
	case m.ArchiveMissing > 0:
		return fmt.Sprintf("The backup lacks %d of the archive's %d files, which were not found. meridian verify names them: copy them\n"+
			"back from an older backup.\n", m.ArchiveMissing, m.ArchiveFiles)
	}
	return fmt.Sprintf("The backup includes the archive, %d files.\n", m.ArchiveFiles)
}

// dataKeyOf returns the file of the data key of an installation or a demo, or "".
func dataKeyOf(dir string) string {
	if dir == "" {
		return ""
	}
	if d, err := install.Load(dir); err == nil && d.Kind != "" {
		cfg, err := settings.PeekCentral(d.Resolve(install.CentreConfig), os.Environ())
		if err != nil || cfg.DataKeyFile == "" {
			return ""
		}
		return d.Resolve(cfg.DataKeyFile)
	}
	s, err := loadState(dir)
	if err != nil {
		return "" // verify reports a directory that it cannot read
	}
	return s.DataKeyFile()
}

// loadDataKey reads the key that opens the archive. Only a file that the user names must be readable, because
// nothing else needs the key, and the archive says when it does.
func (v *verifyFlags) loadDataKey(dir string) (err error) {
	if v.dataKey, err = datakey.Load(cmp.Or(v.dataKeyFile, dataKeyOf(dir))); err != nil && v.dataKeyFile != "" {
		return exitcode.Misuse("--data-key: %w", err)
	}
	return nil
}
