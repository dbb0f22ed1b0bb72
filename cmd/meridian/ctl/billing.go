package ctl

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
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
	var until, key string
	var cycles, preview, wait bool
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
			body := map[string]any{"preview": preview}
			if cmd.Flags().Changed("until") {
				body["until"] = cmp.Or(until, "now")
			}
			if cmd.Flags().Changed("cycles") {
				body["cycles"] = cycles
			}
			answer, err := client.Send(cmd.Context(), billingRuns, newKey(key), body)
			if err != nil || !wait {
				return c.print(cmd, answer, err)
			}
			return c.awaitRun(cmd, client, answer)
		}}
	c.untilFlag(cmd, &until)
	f := cmd.Flags()
	f.BoolVar(&cycles, "cycles", false, "bill each account only up to the end of its last cycle (default: on, unless --until is given)")
	f.BoolVar(&preview, "preview", false, "issue nothing; meridian ctl billing accounts then lists the amounts")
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

// billingPost makes cmd post a body to a path, which its argument fills.
func (c *ctl) billingPost(cmd *cobra.Command, path string, body func(client *apiclient.Client, id string) (any, error)) *cobra.Command {
	var key string
	cmd.Flags().StringVar(&key, "key", "", keyUsage)
	cmd.Args, cmd.RunE = cobra.ExactArgs(1), func(cmd *cobra.Command, args []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		id := url.PathEscape(args[0])
		in, err := body(client, id)
		if err != nil {
			return c.explain(err)
		}
		answer, err := client.Send(cmd.Context(), fmt.Sprintf(path, id), newKey(key), in)
		return c.print(cmd, answer, err)
	}
	return cmd
}

func (c *ctl) billingAction(use, short, placeholder, path string) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short}
	cmd.Example = cli.Examples("ctl billing " + cmd.Name() + " " + placeholder + " --dir .demo")
	return c.billingPost(cmd, path, func(*apiclient.Client, string) (any, error) { return struct{}{}, nil })
}

func (c *ctl) billingInvoice() *cobra.Command {
	var until string
	cmd := &cobra.Command{
		Use: "invoice ACCOUNT", Short: "Issue an off-cycle or final invoice to one account",
		Example: cli.Examples("ctl billing invoice ACCOUNT --dir .demo"),
	}
	c.untilFlag(cmd, &until)
	return c.billingPost(cmd, "/v1/accounts/%s/invoices", func(client *apiclient.Client, id string) (any, error) {
		in := map[string]string{"until": until}
		_, err := client.Send(cmd.Context(), "/v1/accounts/"+id+"/invoice-preview", newKey(""), in) // it collects the open usage
		return in, err
	})
}

func (c *ctl) billingProForma() *cobra.Command {
	cmd := &cobra.Command{
		Use: "pro-forma ACCOUNT", Short: "Issue a pro-forma invoice for a prepayment",
		Example: cli.Examples("ctl billing pro-forma ACCOUNT --dir .demo --amount 120.00"),
	}
	f := cmd.Flags()
	f.String("amount", "", "the `amount` to pay, with tax")
	f.String("description", "", "the `text` of the line (default: Prepayment)")
	f.String("tax-code", "", "the tax `code`, or none (default: that of the account's offering, or else the default tax)")
	return c.billingPost(cmd, "/v1/accounts/%s/pro-formas", func(*apiclient.Client, string) (any, error) { return changedFlags(cmd), nil })
}

// changedFlags returns the command's own flags that were given, as JSON fields.
func changedFlags(cmd *cobra.Command) map[string]any {
	fields := map[string]any{}
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		name := strings.ReplaceAll(f.Name, "-", "_")
		switch {
		case !f.Changed || name == "key":
		case f.Value.Type() == "string":
			fields[name] = f.Value.String()
		default:
			fields[name] = json.RawMessage(f.Value.String())
		}
	})
	return fields
}

// showOrChange makes cmd post the flags that were given, and without any read the same path.
func (c *ctl) showOrChange(cmd *cobra.Command, path func(args []string) string) *cobra.Command {
	var key string
	cmd.Flags().StringVar(&key, "key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		fields := changedFlags(cmd)
		if len(fields) == 0 {
			return c.get(cmd, path(args))
		}
		client, err := c.client()
		if err != nil {
			return err
		}
		answer, err := client.Send(cmd.Context(), path(args), newKey(key), fields)
		return c.print(cmd, answer, err)
	}
	return cmd
}

func (c *ctl) billingProfile() *cobra.Command {
	cmd := &cobra.Command{Use: "profile ACCOUNT", Short: "Show or change how an account is billed", Args: cobra.ExactArgs(1),
		Long:    "Changes only what the flags name. An empty value restores the default.",
		Example: cli.Examples("ctl billing profile ACCOUNT --dir .demo --cycle quarterly --term-days 30")}
	f := cmd.Flags()
	f.String("cycle", "", "the cycle's `length`: half_monthly, monthly, quarterly or yearly")
	f.String("anchor", "", "`when` cycles begin: calendar or anniversary")
	f.String("anniversary", "", "a `date` on which a cycle begins")
	f.String("zone", "", "the time `zone` of the cycle")
	f.String("entity", "", "the `id` of the legal entity that issues the invoices")
	f.String("language", "", "the `language` of invoices, such as en")
	f.Int("term-days", -1, "the payment term in `days`; -1 for the installation's")
	f.String("tax-exemption", "", "the `reason` why the account pays no tax")
	f.Bool("reverse-charge", false, "the customer accounts for the VAT; --reverse-charge=false ends that")
	f.Bool("consolidated", false, "take one invoice for the company and its branches")
	return c.showOrChange(cmd, func(args []string) string { return "/v1/accounts/" + url.PathEscape(args[0]) + "/billing-profile" })
}

func (c *ctl) billingSettings() *cobra.Command {
	cmd := &cobra.Command{Use: "settings", Short: "Show or change the settings of billing runs", Args: cobra.NoArgs,
		Example: cli.Examples("ctl billing settings --dir .demo", "ctl billing settings --dir .demo --scheduled --wait-days 2")}
	f := cmd.Flags()
	f.Bool("scheduled", false, "bill each account when its cycle ends; --scheduled=false turns that off")
	f.Int("wait-days", 0, "`days` that a scheduled run waits for an offline region")
	f.Int("term-days", 0, "the default payment term in `days`")
	f.Int("isolation-days", 0, "`days` for which an offline region leaves all fees out of usage limits")
	f.Int("outlier-factor", 0, "hold an invoice that is this many `times` more or less than the previous cycle's; 0 holds none")
	f.String("outlier-minimum", "", "hold no invoice that differs by less than this `amount`")
	return c.showOrChange(cmd, func([]string) string { return "/v1/billing/settings" })
}
