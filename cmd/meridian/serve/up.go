package serve

import (
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"meridian/cmd/meridian/admin"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/install"
	"meridian/cmd/meridian/install/backup"
	"meridian/ops/logging"
)

// installFlags are what up, init and join share.
type installFlags struct {
	dir     string
	options install.Options
	noStart bool
}

func (i *installFlags) common(cmd *cobra.Command, hostDefault string) *pflag.FlagSet {
	f := cmd.Flags()
	f.StringVar(&i.dir, "dir", "", "`directory` for configuration, keys, data and logs")
	f.StringVar(&i.options.Host, "host", "", "this machine's `IP` address, by which other Meridian machines reach it"+hostDefault)
	cli.MustMark(cmd, "dir")
	return f
}

func (i *installFlags) centre(f *pflag.FlagSet) {
	f.StringVar(&i.options.Currency, "currency", "", "default `currency` of accounts and offerings (default EUR)")
	f.StringVar(&i.options.Zone, "zone", "", "default time `zone` of offerings (default UTC)")
	f.StringVar(&i.options.API, "api", "", "`IP[:port]` of the centre's API; any address but loopback is served over TLS (default 127.0.0.1:8080)")
	f.StringVar(&i.options.Advertise, "advertise", "", "`name` or address by which nodes reach the centre, for DNS or NAT (default: --host)")
}

func (i *installFlags) node(f *pflag.FlagSet) {
	f.StringVar(&i.options.RADIUS, "radius", "", "`IP[:port]` for RADIUS authentication; accounting uses the next port (default: --host, port 1812)")
	f.StringVar(&i.options.Site, "site", "", "`name` of the node's site, such as a building; centre marks a node beside the centre")
	f.StringVar(&i.options.SiteAddress, "site-address", "", "`IP` address for RADIUS that the site's nodes share; needs --radius 0.0.0.0")
	f.BoolVar(&i.noStart, "no-start", false, "prepare the directory and exit, for example to start it with systemd")
}

// within checks the options and calls do with the locked directory.
func (i *installFlags) within(do func(*install.Dir) error) (err error) {
	if i.options, err = i.options.Normalise(); err != nil {
		return err
	}
	d, err := install.Open(i.dir)
	if err != nil {
		return err
	}
	defer d.Close()
	return do(d)
}

func UpCommand() *cobra.Command {
	var i installFlags
	var sandbox bool
	var start string
	cmd := &cobra.Command{
		Use: "up --dir DIR", Short: "Run an installation, and create it on the first run", Args: cobra.NoArgs,
		Long: "In an empty directory, up creates a complete installation on this machine: an embedded database, the centre, and a\n" +
			"region \"main\" with one node. It generates keys, certificates and the first admin, whose token is in\n" +
			"DIR/keys/admin.token. Later runs continue with the same data and remember the flags.\n" +
			"It makes an encrypted backup each day: keep a copy of DIR/keys/backup.passphrase elsewhere.\n\n" +
			"In a directory from meridian init or meridian join, up runs that centre or node.\n\n" +
			"It restarts a part that dies, renews certificates, and stops cleanly on Ctrl-C or SIGTERM. Everything listens on\n" +
			"loopback unless you give --radius (for a NAS), --api (for remote ctl) or --host (for more nodes and regions).\n\n" +
			"With --sandbox, the new installation has a clock that meridian ctl clock advance moves forward, and it sends\n" +
			"nothing out. A directory is a sandbox for life, and no other directory can become one.",
		Example: "  meridian up --dir billing --currency EUR --zone Europe/Berlin\n  meridian up --dir billing --radius 0.0.0.0\n" +
			"  meridian up --dir rehearsal --sandbox --start 2027-01-15",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return i.within(func(d *install.Dir) error {
				if sandbox {
					if err := d.AsSandbox(start, i.options.Zone); err != nil {
						return err
					}
				} else if start != "" {
					return exitcode.Misuse("--start sets the clock of a sandbox: add --sandbox")
				}
				if err := d.Configure(cmd.Context(), i.options); err != nil {
					return err
				}
				return i.run(cmd, d)
			})
		},
	}
	f := i.common(cmd, " (default 127.0.0.1)")
	i.centre(f)
	i.node(f)
	f.BoolVar(&sandbox, "sandbox", false, "create a sandbox, whose clock can be moved forward and which sends nothing out")
	f.StringVar(&start, "start", "", "`time` at which a new sandbox begins, such as 2027-01-15 or '2027-01-15 09:30' (default: now)")
	return cmd
}

// run supervises a prepared directory until a signal arrives.
func (i *installFlags) run(cmd *cobra.Command, d *install.Dir) error {
	out := cmd.OutOrStdout()
	if i.noStart {
		_, err := fmt.Fprintf(out, "%s is prepared. Start it with:\n  %s up --dir %s\n", i.dir, cli.Program(), cli.ShellWord(i.dir))
		return err
	}
	log, err := logging.New(cmd.ErrOrStderr(), logging.Config{Level: "warn", Format: logging.Text})
	if err != nil {
		return exitcode.Misuse("%w", err)
	}
	scheduler := backup.NewScheduler(d, log)
	var backups sync.WaitGroup
	defer backups.Wait() // once it is ready, Run returns only when the context ends
	return d.Run(cmd.Context(), log, func(s install.Serving) {
		s.Backups, s.PassphraseFile = scheduler.Begin()
		backups.Go(func() { scheduler.Run(cmd.Context(), admin.VerifyRestored(log)) })
		if s.Backups != "" && cli.IsTerminal(out) { // a log must not keep it
			s.Passphrase = backup.PassphraseToShow(d)
		}
		if s.API != "" && cli.IsTerminal(out) { // other output goes to a log, where a link must not stay
			s.SignInLink = d.FirstSignInLink(cmd.Context())
		}
		_, _ = io.WriteString(out, readyText(s))
	})
}

func readyText(s install.Serving) string {
	var b strings.Builder
	b.WriteString("Meridian is ready. Ctrl-C stops it.\n")
	if s.API != "" {
		fmt.Fprintf(&b, "  Console %s/console/\n", s.Site)
		fmt.Fprintf(&b, "  Portal  %s/my/ (self-care for customers)\n", s.Portal)
		fmt.Fprintf(&b, "  API     %s (token in %s)\n", s.API, s.TokenFile)
	}
	if s.Node != "" {
		fmt.Fprintf(&b, "  RADIUS  %s, accounting %s\n  Node    %s of region %s, status at %s/status\n", s.Auth, s.Acct, s.Node, s.Region, s.NodeAPI)
		fmt.Fprintf(&b, "  NOC     %s/console/ (credential from the centre: ctl regional-credential create --region %s)\n", s.NodeAPI, s.Region)
	}
	for o := s.Next; o != nil; o = o.Next {
		fmt.Fprintf(&b, "  Region  %s: RADIUS %s, accounting %s, node at %s\n", o.Region, o.Auth, o.Acct, o.NodeAPI)
	}
	fmt.Fprintf(&b, "  Logs    %s/logs\n", s.Dir)
	if s.Backups != "" {
		fmt.Fprintf(&b, "  Backups %s (passphrase in %s; keep a copy away from this machine)\n", s.Backups,
			s.PassphraseFile)
	}
	self, dir := cli.Program(), " --dir "+cli.ShellWord(s.Dir)
	if s.Sandbox {
		fmt.Fprintf(&b, "  Sandbox it sends nothing out; move its clock with %s ctl clock advance --by 1month%s\n", self, dir)
	}
	if s.Passphrase != "" {
		fmt.Fprintf(&b, "\nNo backup can be restored without this passphrase. "+
			"It is shown only once, so store it safely now:\n  %s\n", s.Passphrase)
	}
	b.WriteString(signInText(s))
	switch {
	case s.Restored: // it has its tariffs and subscribers
	case s.Kind == install.Single:
		currency := ""
		if s.Currency != "" {
			currency = " --currency " + cli.ShellWord(s.Currency)
		}
		fmt.Fprintf(&b, "\nNext, follow the checklist on the console's home page.\n"+
			"Or, in another terminal: publish a tariff, import subscribers (columns name, login, password, offering, balance), add a NAS.\n"+
			"  %[1]s catalog example starter%[3]s > starter.yaml && %[1]s ctl catalog publish starter.yaml%[2]s\n"+
			"  %[1]s ctl import subscribers subscribers.csv%[2]s\n"+
			"  echo YOUR-RADIUS-SECRET | %[1]s ctl nas create --id nas1 --address 127.0.0.1 --vendor generic%[2]s\n", self, dir, currency)
	case s.Kind == install.Centre:
		fmt.Fprintf(&b, "\nNext: invite a node, give the invitation to join on the node's machine, and list the region's nodes.\n"+
			"  %[1]s ctl region invite north%[2]s\n  meridian join --dir /var/lib/meridian\n  %[1]s ctl region nodes north%[2]s\n", self, dir)
	}
	return b.String()
}

// signInText tells the first admin how to get into the console.
func signInText(s install.Serving) string {
	switch {
	case s.API == "":
		return ""
	case s.SignInLink != "":
		return fmt.Sprintf("\nTo sign in to the console as %s, open this link and choose a password. It works once:\n  %s\n", s.Admin, s.SignInLink)
	}
	return fmt.Sprintf("\nSign in to the console as %s. To choose the password, or if it is lost, run this and open the link that it prints:\n"+
		"  %s ctl operator sign-in-link --login %s --dir %s\n", s.Admin, cli.Program(), cli.ShellWord(s.Admin), cli.ShellWord(s.Dir))
}
