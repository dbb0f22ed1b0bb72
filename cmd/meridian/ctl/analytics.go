package ctl

import (
	"cmp"
	"fmt"
	"net/url"
	"os"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/database/cockroach"
	"meridian/central/office/insight/analytics"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
	"meridian/cmd/meridian/local/plant"
)

func AnalyticsCommand() *cobra.Command {
	return cli.Group("analytics", "Connect a BI tool or a data warehouse", analyticsLoginCommand(), analyticsExportCommand())
}

func analyticsLoginCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "login NAME", Short: "Create a read-only database login for a BI tool", Args: cobra.ExactArgs(1),
		Long: "Creates the database user bi_NAME, who can read the views of the schema analytics and nothing else, and prints its\n" +
			"URL with the password. Repeating the command replaces the password. See docs/analysis/sql.md.",
		Example: cli.Examples("analytics login metabase --dir .demo", "analytics login metabase --dir .demo --remove")}
	f := cmd.Flags()
	dir := f.String("dir", "", "the running installation's `directory` (default: MERIDIAN_DIR)")
	storeURL := f.String("store-url", "", "`URL` of the centre's database, as a user who may create roles")
	timeout := f.Duration("timeout", 5*time.Minute, "the longest that one of its queries may run")
	remove := f.Bool("remove", false, "delete the login")
	cmd.MarkFlagsMutuallyExclusive("dir", "store-url")
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if *storeURL == "" {
			if *storeURL, err = storeURLOf(cmp.Or(*dir, os.Getenv(config.EnvDir))); err != nil {
				return err
			}
		}
		u, err := url.Parse(*storeURL)
		if err != nil || u.Host == "" {
			return exitcode.Misuse("the database's URL names no host: give --store-url postgresql://user@host:port/database")
		}
		db, err := cockroach.Open(cmd.Context(), *storeURL, cockroach.DefaultConfig())
		if err != nil {
			return exitcode.Missing("%w: check that the installation is running", err)
		}
		defer db.Close()
		if *remove {
			if err := analytics.RemoveLogin(cmd.Context(), db, args[0]); err != nil {
				return exitcode.Check("%w", err)
			}
			return nil
		}
		login, err := analytics.CreateLogin(cmd.Context(), db, args[0], *timeout)
		if err != nil {
			return exitcode.Check("%w", err)
		}
		// Other parameters may hold the centre's own credentials.
		u.User, u.RawQuery = url.UserPassword(login.User, login.Password), given(url.Values{"sslmode": {u.Query().Get("sslmode")}}).Encode()
		_, err = fmt.Fprintln(cmd.OutOrStdout(), u)
		return err
	}
	return cmd
}

// storeURLOf reads the database's URL from the directory of an installation or of the demo.
func storeURLOf(dir string) (string, error) {
	if dir == "" {
		return "", exitcode.Misuse("no database is named: give --dir or --store-url")
	}
	switch d, err := install.Load(dir); {
	case err != nil:
		return "", err
	case d.Kind == install.Node:
		return "", exitcode.Misuse("%s holds only a node: give the centre's directory", dir)
	case d.Kind != "":
		return d.StoreURL()
	}
	demo, err := plant.StateOf(dir)
	if err != nil {
		return "", err
	}
	return plant.ReadStoreURL(demo)
}

func analyticsExportCommand() *cobra.Command {
	c := &ctl{}
	cmd := &cobra.Command{Use: "export [--from DAY --to DAY]", Short: "Write changed days to the data warehouse's directory now", Args: cobra.NoArgs,
		Long:    "Starts a job and waits for it. The centre writes Parquet files to its analytics.export_dir. \"done\" counts the rows.",
		Example: cli.Examples("analytics export --dir billing --from 2026-01-01 --to 2026-04-01")}
	c.flags(cmd.PersistentFlags())
	c.outputFlags(cmd)
	from := cmd.Flags().String("from", "", "the first `day` to write even if it is unchanged, such as 2026-03-01")
	to := cmd.Flags().String("to", "", "the `day` after the last")
	c.awaitJob(cmd, "/v1/analytics/exports", func() any { return map[string]string{"from": *from, "to": *to} })
	return cmd
}
