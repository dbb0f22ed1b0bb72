package admin

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/core/access"
	"meridian/cmd/meridian/audit"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
	"meridian/cmd/meridian/install/backup"
	"meridian/cmd/meridian/install/backup/anonymise"
	"meridian/internal/pure/verify"
	"meridian/ops/logging"
)

// backupFlags are the flags of backup and restore.
type backupFlags struct {
	dir, config, passphraseFile string
	keys                        string
	file                        backup.File
	centreOnly, trial, record   bool
	sandbox, anonymise          bool
	clearText                   bool
	options                     install.Options
	log                         *slog.Logger
}

// runE reads the passphrase, calls do and prints its text.
func (b *backupFlags) runE(do func(context.Context) (string, error)) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, _ []string) (err error) {
		if b.log, err = logging.New(cmd.ErrOrStderr(), logging.Config{Level: "warn", Format: logging.Text}); err != nil {
			return exitcode.Misuse("%w", err)
		}
		if b.passphraseFile != "" {
			if b.file.Passphrase, err = config.ReadSecret(b.passphraseFile); err != nil {
				return exitcode.Misuse("--passphrase-file: %w", err)
			}
		}
		text, err := do(cmd.Context())
		if known := new(*exitcode.Error); err != nil && !errors.As(err, known) {
			return exitcode.Missing("%w", err)
		}
		if err == nil {
			_, err = fmt.Fprint(cmd.OutOrStdout(), text)
		}
		return err
	}
}

func BackupCommand() *cobra.Command {
	var b backupFlags
	cmd := &cobra.Command{
		Use: "backup --dir DIR --to FILE", Short: "Back up an installation of meridian up, running or stopped", Args: cobra.NoArgs,
		Long: "Writes the database, the usage archive, the keys, the configuration and the node's data to one file, as they were at\n" +
			"one instant. A running node pauses while its newest files are copied. The file is encrypted, by\n" +
			"default with the passphrase in DIR/keys/backup.passphrase: keep a copy of that away from the machine.\n" +
			"docs/admin/backup.md covers schedules and external databases.",
		Example: "  meridian backup --dir billing --to billing.backup --passphrase-file passphrase",
		RunE:    b.runE(b.create),
	}
	f := cmd.Flags()
	f.StringVar(&b.dir, "dir", "", "`directory` of the installation")
	f.StringVar(&b.file.Path, "to", "", "`file` to create")
	f.StringVar(&b.passphraseFile, "passphrase-file", "",
		"`file` with the passphrase that encrypts the backup (default: that of the scheduled backups)")
	f.BoolVar(&b.clearText, "clear-text", false,
		"do not encrypt the file, which then gives all keys to whoever reads it")
	cli.MustMark(cmd, "dir")
	cli.MustMark(cmd, "to")
	return cmd
}

func (b *backupFlags) create(ctx context.Context) (string, error) {
	if b.file.Path == "" {
		return "", exitcode.Misuse("--to is empty: name the file to create")
	}
	if b.clearText && b.passphraseFile != "" {
		return "", exitcode.Misuse("--clear-text contradicts --passphrase-file: give only one of them")
	}
	m, err := backup.Create(ctx, b.dir, b.file, b.clearText, b.log)
	text := fmt.Sprintf("Wrote %s, with the state of %s.\n", b.file.Path, m.TakenAt.Format(time.RFC3339))
	if !m.NodeData {
		text += "It holds the centre only, because the node has no data or is not its region's only one.\n"
	}
	if b.clearText {
		text += "It is not encrypted, and holds all keys and customers' data. Keep it safe.\n"
	}
	if m.PassphraseFile != "" {
		text += fmt.Sprintf("A restore needs the passphrase in %s. Keep a copy of it away from this machine.\n",
			m.PassphraseFile)
	}
	return text + archiveNote(m.Manifest), err
}

func RestoreCommand() *cobra.Command {
	var b backupFlags
	cmd := &cobra.Command{
		Use:   "restore (--dir DIR --from FILE | --trial --from FILE | --record --dir DIR)",
		Short: "Restore an installation from a backup, or try a backup out", Args: cobra.NoArgs,
		Long: "Restores a backup into an empty directory or over a stopped installation. It checks the whole file first, and moves\n" +
			"what it replaces to DIR/replaced-TIME. The restore is recorded in the audit log, and all console sessions end.\n\n" +
			"After you have restored the database with its own tools, run restore --record on each centre server.\n\n" +
			"With --sandbox, the backup becomes a sandbox in an empty directory: its clock starts at the backup's time, it has\n" +
			"a local node for each region, and it reaches nothing of production. Beside production, give it --host and --api.\n" +
			"For a centre on an external database, give a dump as --from and the centre's directory as --keys.",
		Example: "  meridian restore --dir billing --from billing.backup --passphrase-file passphrase\n" +
			"  meridian restore --trial --from billing.backup --passphrase-file passphrase\n" +
			"  meridian restore --sandbox --dir rehearsal --from billing.backup --passphrase-file passphrase\n" +
			"  meridian restore --sandbox --dir rehearsal --from meridian.dump --keys centre\n" +
			"  meridian restore --record --dir billing",
		RunE: b.runE(b.restore),
	}
	f := cmd.Flags()
	f.StringVar(&b.dir, "dir", "", "`directory` of the installation")
	f.StringVar(&b.file.Path, "from", "", "backup `file`")
	f.StringVar(&b.passphraseFile, "passphrase-file", "",
		"`file` with the passphrase of an encrypted backup (default: that of the installation in --dir)")
	f.BoolVar(&b.centreOnly, "centre-only", false, "replace only the database, and leave the node, keys and configuration as they are")
	f.BoolVar(&b.trial, "trial", false, "restore into a scratch directory under TMPDIR, verify the result and delete it")
	f.BoolVar(&b.record, "record", false, "only record a restore that was made with the database's own tools")
	f.StringVar(&b.config, "config", "", "with --record: configuration `file` of a manually configured centre server")
	f.BoolVar(&b.sandbox, "sandbox", false, "make a sandbox of the backup, to rehearse on its data")
	f.StringVar(&b.keys, "keys", "", "with --sandbox: `directory` with the centre.yaml and keys of the centre whose pg_dump is --from")
	f.BoolVar(&b.anonymise, "anonymise", false,
		"with --sandbox: replace customers' personal data, network passwords and called numbers")
	f.StringVar(&b.options.Host, "host", "", "with --sandbox: `IP` address of the sandbox's centre and nodes (default 127.0.0.1)")
	f.StringVar(&b.options.API, "api", "", "with --sandbox: `IP[:port]` of its API and console (default 127.0.0.1:8080)")
	f.StringVar(&b.options.RADIUS, "radius", "", "with --sandbox: `IP[:port]` for RADIUS authentication (default: --host, port 1812)")
	cmd.MarkFlagsMutuallyExclusive("sandbox", "centre-only", "trial", "record")
	cmd.MarkFlagsOneRequired("from", "record")
	cmd.MarkFlagsOneRequired("dir", "trial", "config")
	cmd.MarkFlagsMutuallyExclusive("dir", "trial", "config")
	cmd.MarkFlagsMutuallyExclusive("centre-only", "trial", "record")
	cmd.MarkFlagsMutuallyExclusive("from", "record")
	cmd.MarkFlagsMutuallyExclusive("from", "config")
	return cmd
}

const (
	recordedText = "The restore is in the audit log, and all console sessions have ended.\n" +
		"No invoice is issued until you confirm the last number of each series: run meridian ctl series list.\n" +
		"Vouchers, card charges, payouts, messages and other outgoing work are on hold until you release them: open\n" +
		"/console/recovery, or run meridian ctl recovery holds.\n"
	staffWaitText = "Meridian cannot tell whose access ended after the backup, " +
		"so only the token in bootstrap_token_file works.\n" +
		"Disable those users again, then let the others in with meridian ctl recovery release --kind staff.\n"
	centreBehindText = "A region that has exchanged anything with the centre since the backup is now ahead of it. Start the centre,\n" +
		"wait for the regions, and run meridian ctl recovery list: see docs/admin/recovery.md.\n"
)

func (b *backupFlags) restore(ctx context.Context) (string, error) {
	switch {
	case b.sandbox:
		return b.restoreSandbox(ctx)
	case b.anonymise || b.keys != "" || b.options != install.Options{}:
		return "", exitcode.Misuse("--anonymise, --keys, --host, --api and --radius describe a sandbox: add --sandbox")
	case b.record && b.config != "":
		return recordedText + staffWaitText, backup.RecordByConfig(ctx, b.config, b.log)
	case b.record:
		return recordedText + staffWaitText, backup.RecordInDir(ctx, b.dir, b.log)
	case b.trial:
		scratch, err := os.MkdirTemp("", "meridian-trial-")
		if err != nil {
			return "", err
		}
		defer func() { _ = os.Remove(scratch) }() // Trial reports what it cannot delete
		return "The backup can be restored, and passes meridian verify.\n", backup.Trial(ctx, b.file, scratch+"/copy", VerifyRestored(b.log), b.log)
	}
	r, err := backup.Restore(ctx, b.dir, b.file, b.centreOnly, b.log)
	var text strings.Builder
	if at := r.TakenAt.Format(time.RFC3339); r.CentreOnly {
		fmt.Fprintf(&text, "Restored the centre to its state of %s. The node's data was not changed.\n%s", at, centreBehindText)
	} else {
		fmt.Fprintf(&text, "Restored the centre and its node to their state of %s. Later payments, usage and changes are not in it.\n"+
			"If the installation has nodes on other machines, read docs/admin/backup.md before you start it.\n", at)
	}
	text.WriteString(archiveNote(r.Manifest))
	if r.Archive != "" {
		fmt.Fprintf(&text, "The archive's files are in %s.\n", r.Archive)
	}
	if r.Replaced != "" {
		fmt.Fprintf(&text, "What was replaced is in %s. Delete that when you no longer need it.\n", r.Replaced)
	}
	if r.SandboxTime.IsZero() {
		text.WriteString(recordedText)
	} else if !r.CentreOnly {
		fmt.Fprintf(&text, "It is a sandbox, and its clock continues at %s.\n", r.SandboxTime.Format(time.RFC3339))
	}
	if r.Admin != "" {
		text.WriteString(staffWaitText)
		fmt.Fprintf(&text, "That token is new, in keys/admin.token. Its user, %s, must choose a new password.\n",
			r.Admin)
	}
	fmt.Fprintf(&text, "Start the installation with:\n  %s up --dir %s\n", cli.Program(), cli.ShellWord(b.dir))
	return text.String(), err
}

func (b *backupFlags) restoreSandbox(ctx context.Context) (string, error) {
	options, err := b.options.Normalise()
	if err != nil {
		return "", err
	}
	var s backup.Sandbox
	if o := (backup.SandboxOptions{Options: options, Anonymise: b.anonymise}); b.keys != "" {
		s, err = backup.SandboxOfDump(ctx, b.dir, b.file.Path, b.keys, o, b.log)
	} else {
		s, err = backup.RestoreSandbox(ctx, b.dir, b.file, o, b.log)
	}
	if err != nil {
		return "", err
	}
	var text strings.Builder
	fmt.Fprintf(&text, "Made a sandbox whose clock starts at %s. It sends nothing out, and its NAS get no CoA.\n"+
		"These regions get a local node and a new epoch, so sessions and allowances start again: %s.\n"+
		"Staff sign in with their passwords. %s has a new API token, in keys/admin.token.\n",
		s.Start.Format(time.RFC3339), strings.Join(s.Regions, ", "), s.Admin)
	if b.anonymise {
		fmt.Fprintf(&text, "Customers' personal data and called numbers are replaced or removed.\n"+
			"Every network password is %q. Logins, IP addresses and the times of sessions are real:\n"+
			"docs/admin/backup.md lists what stays.\n", anonymise.Password)
	} else {
		text.WriteString("It holds customers' real personal data. To replace that with invented data, restore with --anonymise.\n")
	}
	if s.ArchiveFiles > 0 && !s.ArchiveIncluded {
		fmt.Fprintf(&text, "Archived usage is not in the sandbox. meridian verify reads it from %s, or from --archive-dir.\n", s.ArchiveDir)
	}
	fmt.Fprintf(&text, "Start the sandbox with:\n  %s up --dir %s\n", cli.Program(), cli.ShellWord(b.dir))
	return text.String(), nil
}

// VerifyRestored runs the checks of meridian verify on the copy that a trial restore has made.
func VerifyRestored(log *slog.Logger) backup.Verifier {
	return func(ctx context.Context, d *install.Dir, storeURL, nodeData string) error {
		var v verifyFlags
		centre, err := config.PeekCentral(d.Resolve(install.CentreConfig), os.Environ())
		if err == nil && centre.AuditKeyFile != "" {
			v.auditLog.key, err = access.LoadKey(d.Resolve(centre.AuditKeyFile))
		}
		if err != nil {
			return err
		}
		if err := v.loadDataKey(d.Resolve("")); err != nil {
			return err
		}
		if _, err := os.Stat(d.Resolve(install.ArchiveDir)); err == nil { // an older backup has none
			v.archiveDir = d.Resolve(install.ArchiveDir)
		}
		var reports []verify.EdgeReport
		if nodeData != "" {
			node, err := config.PeekEdge(d.Resolve(install.NodeConfig), os.Environ())
			if err != nil {
				return err
			}
			if reports, err = readStoppedRegion([]string{nodeData}, d.Resolve(node.DataRingFile)); err != nil {
				return err
			}
		}
		result, err := v.compare(ctx, storeURL, d.CheckpointCAFile(), audit.Fixed(reports), nil, log)
		if err != nil {
			return err
		}
		for _, f := range result.Findings {
			// I10 and I11 find what customers were charged wrongly, which says nothing about the backup.
			if !f.OK && f.ID != "I10" && f.ID != "I11" {
				return exitcode.Check("the restored copy fails check %s: %s", f.ID, f.Detail)
			}
		}
		return nil
	}
}
