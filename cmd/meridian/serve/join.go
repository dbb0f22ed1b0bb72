package serve

import (
	"bufio"
	"context"
	"io"
	"os"

	"github.com/spf13/cobra"

	"meridian/central/core/regions/enrolment"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/install"
)

func JoinCommand() *cobra.Command {
	var i installFlags
	cmd := &cobra.Command{
		Use: "join --dir DIR", Short: "Make this machine a node of a region or a server of the centre, and run it", Args: cobra.NoArgs,
		Long: "Reads an invitation from standard input (get one with meridian ctl region invite), fetches the node's certificate,\n" +
			"keys and configuration from the centre, and runs the node. The first node of a region founds it. Later nodes copy\n" +
			"its data and become voters. Run 1, 3 or 5 nodes in a region.\n\n" +
			"With an invitation from meridian invite, the machine becomes another server of the centre.\n\n" +
			"To start it again later, use meridian up with the same --dir.",
		Example: "  meridian join --dir node\n  meridian join --dir node --host 192.0.2.11 --no-start",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return i.within(func(d *install.Dir) (err error) {
				switch {
				case d.Kind == install.Single || d.Kind == install.Centre && d.Prepared:
					err = exitcode.Misuse("%s holds a centre: give the node its own --dir", i.dir)
				case d.Prepared:
					cmd.PrintErrf("%s already holds node %s, so no invitation is used. A new node needs an empty --dir.\n", i.dir, d.Node.Name)
					err = d.Configure(cmd.Context(), i.options)
				default:
					var token enrolment.Token
					if token, err = readInvitation(cmd); err == nil {
						err = d.Join(cmd.Context(), i.options, token)
					}
				}
				if err != nil {
					return err
				}
				return i.run(cmd, d)
			})
		},
	}
	f := i.common(cmd, " (default: the address that reaches the centre)")
	i.node(f)
	f.StringVar(&i.options.API, "api", "", "for a centre server: `IP[:port]` of its API (default: as on the server that invited it)")
	f.StringVar(&i.options.Advertise, "advertise", "", "for a centre server: `name` or address by which nodes reach it (default: --host)")
	return cmd
}

// readInvitation reads the first line of standard input. Ctrl-C ends the wait.
func readInvitation(cmd *cobra.Command) (enrolment.Token, error) {
	if info, err := os.Stdin.Stat(); err == nil && info.Mode()&os.ModeCharDevice != 0 {
		cmd.PrintErr("Paste the invitation: ")
	}
	line := make(chan string, 1)
	go func() {
		text, _ := bufio.NewReader(io.LimitReader(cmd.InOrStdin(), 2*enrolment.MaxToken)).ReadString('\n') // ParseToken judges what was read
		line <- text
	}()
	select {
	case <-cmd.Context().Done():
		return enrolment.Token{}, exitcode.Check("%w", context.Cause(cmd.Context()))
	case text := <-line:
		token, err := enrolment.ParseToken(text)
		if err != nil {
			return token, exitcode.Misuse("standard input: %w", err)
		}
		return token, nil
	}
}
