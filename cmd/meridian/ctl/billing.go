package ctl

import (
	"cmp"
	"context"
	"encoding/json"
	"net/url"
	"reflect"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"meridian/central/office/billing/runs"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
)

const (
	billingRuns = "/v1/billing/runs"
	runPoll     = 200 * time.Millisecond
	// runPatience is how long --wait goes on without a response, as while the centre restarts.
	runPatience = time.Minute
)

func (c *ctl) billing() *cobra.Command {
	return cli.Group("billing", "Run billing, and set how accounts are billed",
		c.billingRun(),
		c.billingAccounts(),
		withColumns(c.show("exceptions RUN", "List the accounts that a run has held or could not bill",
			"billing exceptions RUN_ID --dir .demo", 1, billingRuns+"/%s/exceptions?limit=1000"),
			"account customer_name state invoice total previous problem"),
		c.billingAction("stop RUN", "Stop a billing run; its issued invoices stay", "RUN_ID", billingRuns+"/%s/stop"),
		c.billingAction("release DRAFT", "Issue a held invoice", "DRAFT_ID", "/v1/billing/drafts/%s/release"),
		c.billingAction("discard DRAFT", "Delete a held invoice; its charges go on the next one", "DRAFT_ID", "/v1/billing/drafts/%s/discard"),
		c.billingInvoice(), c.billingProForma(), c.billingProfile(), c.billingSettings())
}

func (c *ctl) billingAccounts() *cobra.Command {
	cmd := &cobra.Command{Use: "accounts PREVIEW", Short: "List the accounts of a preview, with their amounts", Args: cobra.ExactArgs(1),
		Example: cli.Examples("ctl billing accounts RUN_ID --dir .demo --all")}
	state := cmd.Flags().String("state", "", "only accounts in this `state`: ready, held or failed")
	sort := cmd.Flags().String("sort", "", "the `order`: total, or -total for the largest first")
	c.list(cmd, billingRuns+"/%s/accounts", func() url.Values { return url.Values{"state": {*state}, "sort": {*sort}} })
	return withColumns(cmd, "account customer_name state period_from period_to tax total currency previous problem")
}

// untilFlag adds --until, which also takes the word now. The centre's clock then decides.
func (c *ctl) untilFlag(cmd *cobra.Command, until *string) {
	c.timeFlag(cmd, until, "until", "bill up to this `time`, or now (default: now)")
	flag := cmd.Flags().Lookup("until")
	flag.Value = timeOrNow{flag.Value}
}

type timeOrNow struct{ pflag.Value }

func (v timeOrNow) Set(text string) error {
	if text == "now" {
		text = ""
	}
	return v.Value.Set(text)
}

func (c *ctl) billingRun() *cobra.Command {
	var in runs.BillingRunRequest
	var key string
	var wait bool
	cmd := &cobra.Command{Use: "run", Short: "Bill the cycles that have ended, or every account up to an instant", Args: cobra.NoArgs,
		Long: "Asks the regions to close their open usage records, and issues an invoice to every account whose cycle has ended.\n" +
			"With --until, it also bills accounts in the middle of their cycle. No charge is billed twice, so it is safe to\n" +
			"repeat. An invoice that differs much from the previous cycle is held as a draft. With --wait, the exit status is 1\n" +
			"if the run stopped early or could not bill an account.",
		Example: cli.Examples("ctl billing run --dir .demo --preview --wait", "ctl billing run --dir .demo --until now --wait"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			client, err := c.client()
			if err != nil {
				return err
			}
			if cmd.Flags().Changed("until") {
				in.Until = cmp.Or(in.Until, "now")
			}
			answer, err := client.Send(cmd.Context(), billingRuns, newKey(key), in)
			if err != nil || !wait {
				return c.print(cmd, answer, err)
			}
			return c.awaitRun(cmd, client, answer)
		}}
	c.untilFlag(cmd, &in.Until)
	requestFlags(cmd, &in)
	f := cmd.Flags()
	f.BoolVar(&wait, "wait", false, "wait until the run has ended")
	f.StringVar(&key, "key", "", keyUsage)
	return cmd
}

// awaitRun follows a run from the response that started it, and prints its result.
func (c *ctl) awaitRun(cmd *cobra.Command, client *apiclient.Client, answer string) error {
	var run runs.Run
	for heard, told := time.Now(), time.Now(); ; {
		run = runs.Run{}
		if err := json.Unmarshal([]byte(answer), &run); err != nil {
			return exitcode.Check("the response is not a billing run: %w", err)
		}
		if run.Finished() {
			break
		}
		if time.Since(told) > 5*time.Second {
			told = time.Now()
			cmd.PrintErrf("run %s is %s: %d of %d accounts\n", run.ID, run.State, run.Done, run.Accounts)
		}
		select {
		case <-cmd.Context().Done():
			return exitcode.Check("no longer waiting; the run continues: see meridian ctl billing show %s", run.ID)
		case <-time.After(runPoll):
		}
		if next, err := client.Raw(cmd.Context(), billingRuns+"/"+url.PathEscape(run.ID)); err == nil {
			answer, heard = next, time.Now()
		} else if time.Since(heard) > runPatience {
			return c.explain(err)
		}
	}
	if err := c.print(cmd, answer, nil); err != nil {
		return err
	}
	if run.Preview && c.tables(cmd) {
		cmd.PrintErrf("list the accounts and amounts with: meridian ctl billing accounts %s\n", run.ID)
	}
	switch {
	case run.State == runs.Stopped:
		return exitcode.Check("the run has stopped early: %q", run.Problem)
	case run.Failed > 0:
		return exitcode.Check("%d accounts could not be billed: see meridian ctl billing exceptions %s", run.Failed, run.ID)
	case run.Held > 0:
		cmd.PrintErrf("%d invoices are held for review: see meridian ctl billing exceptions %s\n", run.Held, run.ID)
	}
	return nil
}

func (c *ctl) billingAction(use, short, placeholder, path string) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short, Args: cobra.ExactArgs(1)}
	cmd.Example = cli.Examples("ctl billing " + cmd.Name() + " " + placeholder + " --dir .demo")
	return c.write(cmd, path, struct{}{})
}

func (c *ctl) billingInvoice() *cobra.Command {
	var until string
	cmd := &cobra.Command{
		Use: "invoice ACCOUNT", Short: "Issue an off-cycle or final invoice to one account", Args: cobra.ExactArgs(1),
		Example: cli.Examples("ctl billing invoice ACCOUNT --dir .demo"),
	}
	in := map[string]*string{"until": &until}
	c.write(cmd, "/v1/accounts/%s/invoices", in)
	prepare(cmd, func(ctx context.Context) error { // a preview collects the open usage
		client, err := c.client()
		if err != nil {
			return err
		}
		if _, err := client.Send(ctx, fillPath("/v1/accounts/%s/invoice-preview", cmd.Flags().Args()), newKey(""), in); err != nil {
			return c.explain(err)
		}
		return nil
	})
	c.untilFlag(cmd, &until)
	return cmd
}

func (c *ctl) billingProForma() *cobra.Command {
	cmd := &cobra.Command{
		Use: "pro-forma ACCOUNT", Short: "Issue a pro-forma invoice for a prepayment", Args: cobra.ExactArgs(1),
		Example: cli.Examples("ctl billing pro-forma ACCOUNT --dir .demo --amount 120.00"),
	}
	return c.write(cmd, "/v1/accounts/%s/pro-formas", requestFlags(cmd, new(runs.ProFormaRequest)))
}

// showOrChange makes cmd post the flags that were given, and without any read the same path.
func (c *ctl) showOrChange(cmd *cobra.Command, path string, change any) *cobra.Command {
	post := c.write(cmd, path, requestFlags(cmd, change)).RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if reflect.ValueOf(change).Elem().IsZero() {
			return c.get(cmd, fillPath(path, args))
		}
		return post(cmd, args)
	}
	return cmd
}

func (c *ctl) billingProfile() *cobra.Command {
	cmd := &cobra.Command{Use: "profile ACCOUNT", Short: "Show or change how an account is billed", Args: cobra.ExactArgs(1),
		Long:    "Changes only what the flags name. An empty value restores the default.",
		Example: cli.Examples("ctl billing profile ACCOUNT --dir .demo --cycle quarterly --term-days 30")}
	c.showOrChange(cmd, "/v1/accounts/%s/billing-profile", new(runs.BillingProfileChange))
	cmd.Flag("term-days").DefValue = "-1" // that of a new account
	return cmd
}

func (c *ctl) billingSettings() *cobra.Command {
	cmd := &cobra.Command{Use: "settings", Short: "Show or change the settings of billing runs", Args: cobra.NoArgs,
		Example: cli.Examples("ctl billing settings --dir .demo", "ctl billing settings --dir .demo --scheduled --wait-days 2")}
	return c.showOrChange(cmd, "/v1/billing/settings", new(runs.BillingSettingsChange))
}
