package ctl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/core/accounts/imports/importer"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/client/importrun"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
)

// importProgressEvery is the least time between two progress lines.
const importProgressEvery = 2 * time.Second

func (c *ctl) imports() *cobra.Command {
	var cfg importer.Config
	var options tabular.Options
	cmd := &cobra.Command{
		Use: "subscribers FILE", Short: "Import subscribers and their balances from a CSV or XLSX file", Args: cobra.ExactArgs(1),
		Long: "Each row becomes a customer, an account and a subscription. FILE is - for standard input.\n\n" +
			"Required columns: name, login, password, offering, balance. A negative balance is a debt that the next payment clears.\n" +
			"Optional columns: region, currency, account_id, customer_id, subscription_id, kind, segment, channel, ip_address,\n" +
			"since, birthday, phone, email, imsi, msisdn, due_date (of a debt), paid_until (the last paid day), status (active,\n" +
			"suspended or blocked). Other columns are ignored with a warning, unless they resemble one of these.\n" +
			"No set-up charge is due, and no fee before the end of paid_until. Without it, the running period counts as paid,\n" +
			"and a fee that renews on an anniversary needs since.\n\n" +
			"Good rows are imported, and each bad row is reported on standard error with its line. The exit status is 1 if any row\n" +
			"was refused. Run the command again after an interruption or a correction: rows that are already there are skipped.",
		Example: "  printf 'name,login,password,offering,balance\\nBo Berg,bo,secret,prepaid-volume,10.00\\n' > subscribers.csv\n" +
			"  meridian ctl import subscribers subscribers.csv --dir .demo --dry-run\n" +
			"  meridian ctl import subscribers subscribers.csv --dir .demo",
		RunE: func(cmd *cobra.Command, args []string) error { return c.importSubscribers(cmd, args[0], cfg, options) },
	}
	f := cmd.Flags()
	f.BoolVar(&cfg.DryRun, "dry-run", false, "check the file against the centre and write nothing")
	f.StringVar(&cfg.Region, "region", "", "`region` of rows that name none (default: the only region)")
	f.StringVar(&cfg.Currency, "currency", "", "currency `code` of rows that name none (default: the installation's, or else the offering's)")
	f.StringVar(&cfg.Passwords, "passwords", "", "`mode` for passwords with spaces or invisible marks around them: exact or trimmed (default: refuse the row)")
	cli.AddTableFlags(cmd, &options)
	return cli.Group("import", "Import data from files", cmd)
}

func checkImportFlags(cfg *importer.Config, options tabular.Options) error {
	if cfg.Passwords != "" && cfg.Passwords != importer.PasswordsExact && cfg.Passwords != importer.PasswordsTrimmed {
		return exitcode.Misuse("--passwords is %q: use exact or trimmed", cfg.Passwords)
	}
	if cfg.Currency != "" && money.Currency(strings.ToUpper(cfg.Currency)).Validate() != nil {
		return exitcode.Misuse("--currency is %q: use an ISO 4217 code such as EUR", cfg.Currency)
	}
	return cli.CheckTableFlags(options)
}

func (c *ctl) importSubscribers(cmd *cobra.Command, file string, cfg importer.Config, options tabular.Options) error {
	ctx, stderr := cmd.Context(), cmd.ErrOrStderr()
	if err := checkImportFlags(&cfg, options); err != nil {
		return err
	}
	in := cmd.InOrStdin()
	if cfg.File = "stdin"; file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return exitcode.Misuse("%w", err)
		}
		defer func() { _ = f.Close() }()
		in, cfg.File = f, file
	}
	table, err := tabular.Open(ctx, cfg.File, in, importer.Schema(), options)
	if err != nil {
		return exitcode.Check("%w", err)
	}
	defer func() { _ = table.Close() }()
	client, err := c.client()
	if err != nil {
		return err
	}
	if err := c.importDefaults(ctx, client, &cfg, table.Has("region")); err != nil {
		return err
	}
	if err := c.setOwnFields(ctx, client, table); err != nil {
		return err
	}

	_, _ = fmt.Fprintf(stderr, "reading %s: %s\n", cfg.File, table.Format())
	early := table.Warnings() // about the columns: shown while there is time to stop
	cli.PrintTableWarnings(stderr, early)
	lastProgress := time.Now()
	cfg.Centre = client
	cfg.Refused = func(e *tabular.Error) { _, _ = fmt.Fprintln(stderr, e) }
	cfg.Progress = func(s *importer.Summary) {
		if time.Since(lastProgress) >= importProgressEvery {
			lastProgress = time.Now()
			_, _ = fmt.Fprintln(stderr, "so far", s.Counts())
		}
	}
	summary, err := importrun.Run(ctx, cfg, table)
	cli.PrintTableWarnings(stderr, table.Warnings()[len(early):])
	if printErr := c.printImportSummary(cmd, summary); printErr != nil {
		err = errors.Join(err, exitcode.Missing("print the summary: %w", printErr))
	}
	const again = "run the command again: rows that are already there are skipped"
	switch {
	case err != nil:
		return fmt.Errorf("%w\nthe import is incomplete; %s", c.explain(err), again)
	case summary.Refused > 0:
		return exitcode.Check("%d of %d rows refused, the first on line %d (%s); correct them and %s",
			summary.Refused, summary.Rows, summary.Errors[0].Line, summary.Errors[0].Message, again)
	case summary.Rows == 0:
		return exitcode.Check("%s has no rows below its header", cfg.File)
	}
	return nil
}

// importDefaults fills in the currency, zone and region that the flags leave open.
func (c *ctl) importDefaults(ctx context.Context, client *apiclient.Client, cfg *importer.Config, hasRegions bool) error {
	installation, err := client.Installation(ctx)
	if err != nil {
		return c.explain(err)
	}
	cfg.Currency = cmp.Or(cfg.Currency, installation.Currency)
	if cfg.Zone, err = zones.Load(zones.Latest, cmp.Or(installation.Zone, "UTC")); err != nil {
		return exitcode.Check("the centre's time zone: %w", err)
	}
	cfg.Region, err = c.regionOr(ctx, client, cfg.Region, "--region, or add a region column")
	if hasRegions && exitcode.Of(err) == exitcode.Usage { // several regions: only rows that name none are refused
		return nil
	}
	return err
}

// setOwnFields asks the centre which of the file's own fields are numbers and dates.
func (c *ctl) setOwnFields(ctx context.Context, client *apiclient.Client, table *tabular.Reader) error {
	if !table.HasOwnFields() {
		return nil
	}
	response, err := client.Raw(ctx, "/v1/own-fields")
	if err != nil {
		return c.explain(err)
	}
	var own struct{ Items []tabular.OwnField }
	if err := json.Unmarshal([]byte(response), &own); err != nil {
		return exitcode.Check("the response is not a list of own fields: %w", err)
	}
	if err := table.SetOwnFields(own.Items); err != nil {
		return exitcode.Check("%w", err)
	}
	return nil
}

// printImportSummary writes sentences for a person. For a program it writes JSON, and the sentences to standard error.
func (c *ctl) printImportSummary(cmd *cobra.Command, summary *importer.Summary) error {
	if c.tables(cmd) {
		_, err := fmt.Fprintln(cmd.OutOrStdout(), summary)
		return err
	}
	_, _ = fmt.Fprintln(cmd.ErrOrStderr(), summary)
	out := json.NewEncoder(cmd.OutOrStdout())
	out.SetIndent("", "  ")
	return out.Encode(summary)
}
