package serve

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/install"
)

func CertifyCommand() *cobra.Command {
	var dir, region, node, out string
	cmd := &cobra.Command{
		Use: "certify --dir DIR --region NAME --node NAME --out DIR", Short: "Issue a new key and certificate for a node", Args: cobra.NoArgs,
		Long: "Run it on the centre's machine for a node whose certificate was revoked or has expired. It writes node.key and\n" +
			"node.crt. Stop the node, move both files into its keys directory, and start it. The node keeps its name and data.",
		Example: "  meridian certify --dir centre --region north --node north-2 --out north-2-keys",
		RunE: func(cmd *cobra.Command, _ []string) error {
			d, err := install.Load(dir)
			if err != nil {
				return err
			}
			ends, err := d.CertifyNode(region, node, out)
			if err != nil {
				return exitcode.Misuse("%w", err)
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "Wrote node.key and node.crt to %s, valid until %s.\n"+
				"Put them into the keys directory of node %s, and restart it.\n", out, ends.Format(time.DateOnly), node)
			return err
		},
	}
	f := cmd.Flags()
	f.StringVar(&dir, "dir", "", "the centre's `directory`")
	f.StringVar(&region, "region", "", "the region's `name`")
	f.StringVar(&node, "node", "", "the node's `name`")
	f.StringVar(&out, "out", "", "`directory` for the two files, which replace any that are there")
	for _, name := range []string{"dir", "region", "node", "out"} {
		cli.MustMark(cmd, name)
	}
	return cmd
}
