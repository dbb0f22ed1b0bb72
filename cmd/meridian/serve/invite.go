package serve

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/install"
)

func InviteCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use: "invite --dir DIR", Short: "Print an invitation for another server of the centre", Args: cobra.NoArgs,
		Long: "Run it on a running centre server, as the owner of its directory, and give the line to meridian join on the new\n" +
			"machine. The invitation works once, for one hour. Whoever holds it can obtain all of the centre's keys and the\n" +
			"database's password. Nodes are invited with meridian ctl region invite.",
		Example: "  meridian invite --dir centre",
		RunE: func(cmd *cobra.Command, _ []string) error {
			d, err := install.Load(dir)
			if err != nil {
				return err
			}
			token, err := d.InviteServer()
			if _, known := errors.AsType[*exitcode.Error](err); err != nil && !known {
				err = exitcode.Missing("%w", err)
			}
			if err != nil {
				return err
			}
			cmd.PrintErrln("Give this line to `meridian join --dir DIR` on the new server. It works once, for one hour.")
			_, err = fmt.Fprintln(cmd.OutOrStdout(), token)
			return err
		},
	}
	cmd.Flags().StringVar(&dir, "dir", "", "`directory` of the centre")
	cli.MustMark(cmd, "dir")
	return cmd
}
