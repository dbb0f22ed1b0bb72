package serve

import (
	"fmt"
	"net/url"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/install"
)

func InitCommand() *cobra.Command {
	var i installFlags
	var storeURL, storeURLFile string
	cmd := &cobra.Command{
		Use: "init --dir DIR --store-url URL --host IP", Short: "Set up a centre on your own database", Args: cobra.NoArgs,
		Long: "Creates the schema in an empty PostgreSQL or CockroachDB database, and writes the centre's configuration, keys,\n" +
			"certificates and first admin token to DIR. Start the centre with meridian up, then add nodes with\n" +
			"meridian ctl region invite and meridian join.",
		Example: "  meridian init --dir centre --host 192.0.2.1 --store-url postgresql://meridian@127.0.0.1:5432/meridian",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if storeURLFile != "" {
				data, err := os.ReadFile(storeURLFile)
				if err != nil {
					return exitcode.Misuse("--store-url-file: %w", err)
				}
				storeURL = strings.TrimSpace(string(data))
			}
			if u, err := url.Parse(storeURL); err != nil || (u.Scheme != "postgresql" && u.Scheme != "postgres") {
				return exitcode.Misuse("the database's URL is not valid: write postgresql://user:password@host:port/database")
			}
			return i.within(func(d *install.Dir) error {
				if err := d.Init(cmd.Context(), i.options, storeURL); err != nil {
					return err
				}
				_, err := fmt.Fprintf(cmd.OutOrStdout(), "The centre is set up. Back up %s/keys: "+
					"the database is useless without it. Start the centre, which prints the console's address and "+
					"how to sign in:\n  %s up --dir %s\n",
					i.dir, cli.Program(), cli.ShellWord(i.dir))
				return err
			})
		},
	}
	f := i.common(cmd, "")
	i.centre(f)
	f.StringVar(&storeURL, "store-url", "", "`URL` of the database; use --store-url-file if it has a password")
	f.StringVar(&storeURLFile, "store-url-file", "", "`file` that holds the database's URL")
	cli.MustMark(cmd, "host")
	cmd.MarkFlagsOneRequired("store-url", "store-url-file")
	cmd.MarkFlagsMutuallyExclusive("store-url", "store-url-file")
	return cmd
}
