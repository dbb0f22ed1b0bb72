package ctl

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/office/takeover/branches"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/cmd/meridian/client/branchclient"
	"meridian/cmd/meridian/ctl/oldserver"
	"meridian/cmd/meridian/tools"
	"meridian/internal/format/charset"
	"meridian/internal/pure/zones"
	"meridian/radius/proxy"
)

func (c *ctl) branchAccess() *cobra.Command {
	return c.onBranch("access BRANCH", "Group the dry run's access differences by cause; exit 1 if any is unexplained",
		"", func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
			var found branches.Access
			if err := b.Get(cmd.Context(), "/access", &found); err != nil {
				return err
			}
			var out strings.Builder
			fmt.Fprintf(&out, "%d logins compared, %d without an old answer\n", found.Compared, found.Uncompared)
			if len(found.Answers) > 0 {
				fmt.Fprintf(&out, "answers of the old server: %s; %d new since the dry run\n", branchCounts(found.Answers), found.NewAnswers)
			}
			for _, g := range found.Causes {
				state := fmt.Sprint(g.Unexplained, " unexplained")
				if g.Expected {
					state = "expected"
				}
				fmt.Fprintf(&out, "\n%s: %d, %s\n  %s.\n  %s\n", render.Text(g.Cause), g.Logins, state, render.Text(g.Title), render.Text(g.Fix))
			}
			return cmp.Or(c.printBranchResult(cmd, b, found, out.String()), unexplainedAccess(&found))
		})
}

func unexplainedAccess(found *branches.Access) error {
	if found.Unexplained == 0 {
		return nil
	}
	return exitcode.Check("unexplained access differences: %d", found.Unexplained)
}

// answerSender sends old answers to the centre in batches.
type answerSender struct {
	cmd     *cobra.Command
	client  branchclient.Client
	request branches.AnswersRequest
	sent    int
	tables  *tools.ExportedFlags
}

func (s *answerSender) add(a branches.Answer) error {
	if s.request.Answers = append(s.request.Answers, a); len(s.request.Answers) < branches.MaxAnswers/4 { // with whole replies they fit one request
		return nil
	}
	return s.flush()
}

func (s *answerSender) flush() error {
	batch := s.request
	if s.request.Answers = nil; len(batch.Answers) == 0 {
		return nil
	}
	s.sent += len(batch.Answers)
	return s.client.Post(s.cmd.Context(), "/answers", batch, nil)
}

func (s *answerSender) readLog(name, encodingName, zoneName string) error {
	encoding, err := charset.Named(encodingName)
	if err != nil {
		return exitcode.Misuse("--encoding is %q: %w", encodingName, err)
	}
	zone, err := zones.Load(zones.Latest, zoneName)
	if err != nil {
		return exitcode.Misuse("--zone is %q: use a name such as Europe/Berlin", zoneName)
	}
	file, err := os.Open(name)
	if err != nil {
		return exitcode.Misuse("%w", err)
	}
	defer func() { _ = file.Close() }()
	answers, err := oldserver.ReadLog(s.cmd.Context(), name, file, encoding, zone)
	if err != nil {
		return exitcode.Check("%w", err)
	}
	for i := 0; i < len(answers) && err == nil; i++ {
		err = s.add(answers[i])
	}
	return err
}

func (s *answerSender) ask(server, nas, file string, rate int) (skipped int, err error) {
	var asker oldserver.Asker
	if ip, err := netip.ParseAddr(server); err == nil {
		asker.Server = netip.AddrPortFrom(ip, 1812)
	} else if asker.Server, err = netip.ParseAddrPort(server); err != nil {
		return 0, exitcode.Misuse("--ask is %q: write an IP address, with a port unless it is 1812", server)
	}
	if asker.NAS, err = netip.ParseAddr(nas); err != nil && nas != "" {
		return 0, exitcode.Misuse("--nas is %q: write an IP address", nas)
	}
	if rate < 1 || rate > 1000 {
		return 0, exitcode.Misuse("--rate is %d: use 1 to 1000", rate)
	}
	asker.Pause = time.Second / time.Duration(rate)
	p, err := s.tables.Open(s.cmd, file)
	if err != nil {
		return 0, exitcode.Misuse("--package: %w", err)
	}
	defer func() { _ = p.Close() }()
	if err := secretTo(&asker.Secret, "old server's shared secret")(s.cmd, nil); err != nil {
		return 0, err
	}
	if skipped, err = asker.Ask(s.cmd.Context(), p, s.add); errors.Is(err, proxy.ErrNoReply) {
		err = exitcode.Missing("%w", err)
	}
	return skipped, err
}

func (c *ctl) branchAnswers() *cobra.Command {
	var log, encoding, zone, server, nas, file string
	var rate int
	var tables *tools.ExportedFlags
	cmd := c.onBranch("answers BRANCH", "Add the old RADIUS server's answers, for the dry run to compare",
		"--log radius.log --zone Europe/Berlin", func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
			var branch branches.Branch
			err := b.Get(cmd.Context(), "", &branch)
			if err != nil {
				return err
			}
			s, skipped := &answerSender{cmd: cmd, client: b, tables: tables, request: branches.AnswersRequest{Source: "log"}}, 0
			switch {
			case branch.Package == nil || branch.Package.State != branches.Ready:
				err = exitcode.Check("the branch has no package: upload one first")
			case log != "":
				err = s.readLog(log, encoding, zone)
			default:
				s.request.Source = "asked"
				skipped, err = s.ask(server, nas, file, rate)
			}
			if err = cmp.Or(err, s.flush()); err != nil { // the answers before a failure are kept
				return err
			}
			if c.tables(cmd) {
				cmd.PrintErrf("To compare them, run: meridian ctl branch dry-run %s\n", b.Branch)
			}
			return c.printValue(cmd, map[string]int{"answers": s.sent, "skipped": skipped})
		})
	cmd.Long = "Reads the old server's log, or asks the server about each login of a package that has a clear password. Asking reads\n" +
		"the shared secret from standard input. It sends real logins, which may start a voucher's time or take an address\n" +
		"from a pool in the old system. No password is sent to the centre."
	tables = tools.AddExportedFlags(cmd)
	f := cmd.Flags()
	f.StringVar(&log, "log", "", "the `file` with FreeRADIUS's radius.log, or with an export of radpostauth")
	f.StringVar(&encoding, "encoding", "", "the `name` of the log's encoding, such as windows-1251 (default: UTF-8)")
	f.StringVar(&zone, "zone", "", "the time `zone` of the log, such as Europe/Berlin")
	f.StringVar(&server, "ask", "", "the old server's IP `address`, with a port unless it is 1812")
	f.StringVar(&file, "package", "", "the package `file` with the logins to ask about")
	f.StringVar(&nas, "nas", "", "the `address` to send as NAS-IP-Address (default: the package's first NAS)")
	f.IntVar(&rate, "rate", 5, "at most this `number` of logins a second")
	cmd.MarkFlagsOneRequired("log", "ask")
	cmd.MarkFlagsMutuallyExclusive("log", "ask")
	cmd.MarkFlagsRequiredTogether("log", "zone")
	cmd.MarkFlagsRequiredTogether("ask", "package")
	return cmd
}
