package ctl

import (
	"context"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/office/insight/simulation"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/cmd/meridian/client/apiclient"
)

const (
	clockLayout = "2006-01-02 15:04 MST"
	// clockProgressEvery is the time between two lines of progress.
	clockProgressEvery = 2 * time.Second
	clockStopTimeout   = 30 * time.Second
)

func (c *ctl) clock() *cobra.Command {
	show := &cobra.Command{Use: "show", Short: "Show the installation's time, and the last advance", Args: cobra.NoArgs,
		Example: cli.Examples("ctl clock show --dir .demo"), RunE: c.withClient(c.printClock)}
	stop := &cobra.Command{Use: "stop", Short: "Stop an advance; the clock runs on from where it is", Args: cobra.NoArgs,
		Example: cli.Examples("ctl clock stop --dir .demo"),
		RunE:    c.withClient(c.stopClock)}
	return cli.Group("clock", "Show the time, and move a sandbox's clock forward", show, c.advanceClock(), stop)
}

func (c *ctl) withClient(run func(*cobra.Command, *apiclient.Client) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, _ []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		return run(cmd, client)
	}
}

func (c *ctl) advanceClock() *cobra.Command {
	var to, by, key string
	var without []string
	var change simulation.SimulationChange
	cmd := &cobra.Command{Use: "advance", Short: "Move a sandbox's clock forward, and do all that falls due", Args: cobra.NoArgs,
		Long: "Goes from one due time to the next: renewals, billing runs, collections, card payments, messages and all other timed\n" +
			"work happen in order. It returns when the clock is there, and prints what happened. The clock never goes back.\n\n" +
			"Ctrl-C stops the advance. Without --to and --by, the command resumes the last one.\n\n" + simulationHelp,
		Example: cli.Examples("ctl clock advance --dir .demo --by 3days", "ctl clock advance --dir .demo --to DATE",
			"ctl clock advance --dir .demo --by 2days --simulate --seed 7 --habit acc000003=never"),
		RunE: c.withClient(func(cmd *cobra.Command, client *apiclient.Client) error {
			if err := sendSimulation(cmd, client, &change); err != nil {
				return c.explain(err)
			}
			body := map[string]any{"to": to, "by": by, "without": append([]string{}, without...)}
			if _, err := client.Send(cmd.Context(), "/v1/clock/advance", newKey(key), body); err != nil {
				return c.explain(err)
			}
			return c.followClock(cmd, client)
		})}
	c.timeFlag(cmd, &to, "to", "the `time` to go to")
	f := cmd.Flags()
	f.StringVar(&by, "by", "", "how far to go: a `number` with minutes, hours, days, weeks, months or years, such as 3months")
	f.StringSliceVar(&without, "without", nil, "`regions` not to wait for, as if they were cut off")
	f.StringVar(&key, "key", "", keyUsage)
	requestFlags(cmd, &change)
	cmd.MarkFlagsMutuallyExclusive("to", "by")
	return cmd
}

// followClock reports the progress until the advance ends, and stops it on Ctrl-C.
func (c *ctl) followClock(cmd *cobra.Command, client *apiclient.Client) error {
	zone, told := c.displayZone(cmd), time.Now()
	clock, err := client.AwaitClock(cmd.Context(), func(clock apiclient.Clock) {
		if a := clock.Advance; time.Since(told) >= clockProgressEvery {
			told = time.Now()
			percent := min(100, 100*int64(clock.Now.Sub(a.From)/time.Second)/max(1, int64(a.To.Sub(a.From)/time.Second)))
			cmd.PrintErrln(strings.TrimSpace(fmt.Sprintf("%s %3d%% %s", clock.Now.In(zone).Format(clockLayout), percent, render.Text(a.Waiting))))
		}
	})
	switch {
	case cmd.Context().Err() != nil:
		ctx, cancel := context.WithTimeout(context.WithoutCancel(cmd.Context()), clockStopTimeout)
		defer cancel()
		cmd.SetContext(ctx)
		err = c.stopClock(cmd, client)
	case err != nil:
		return c.explain(err)
	default:
		err = c.printClock(cmd, client)
	}
	if err == nil && clock.Advance.State != "done" {
		return exitcode.Check("the advance was interrupted: resume it with meridian ctl clock advance")
	}
	return err
}

func (c *ctl) stopClock(cmd *cobra.Command, client *apiclient.Client) error {
	_, err := client.Send(cmd.Context(), "/v1/clock/stop", newKey(""), struct{}{})
	if err == nil {
		_, err = client.AwaitClock(cmd.Context(), func(apiclient.Clock) {})
	}
	if err != nil {
		return c.explain(err)
	}
	return c.printClock(cmd, client)
}

func (c *ctl) printClock(cmd *cobra.Command, client *apiclient.Client) error {
	if !c.tables(cmd) {
		return c.get(cmd, "/v1/clock")
	}
	clock, err := client.Clock(cmd.Context())
	if err != nil {
		return c.explain(err)
	}
	w := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0)
	if _, err := io.WriteString(w, clockText(clock, c.displayZone(cmd))); err != nil {
		return err
	}
	return w.Flush()
}

func clockText(clock apiclient.Clock, zone *time.Location) string {
	show := func(t time.Time) string { return t.In(zone).Format(clockLayout) }
	if !clock.Sandbox {
		return "It is " + show(clock.Now) + ". This is a production installation, whose clock cannot be moved.\n"
	}
	var b strings.Builder
	fmt.Fprintf(&b, "It is %s in this sandbox.\n", show(clock.Now))
	a := clock.Advance
	if a.State != "" {
		fmt.Fprintf(&b, "Advance from %s to %s: %s\n", show(a.From), show(a.To), a.State)
	}
	if a.Waiting != "" {
		fmt.Fprintf(&b, "Waiting: %s\n", render.Text(a.Waiting))
	}
	for i, line := range a.Summary {
		if i == 0 {
			b.WriteString("\nWHAT\tCOUNT\tAMOUNT\n")
		}
		fmt.Fprintf(&b, "%s\t%d\t%s %s\n", line.Kind, line.Count, line.Amount, line.Currency)
	}
	return b.String()
}
