package admin

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/install/support"
)

func SupportBundleCommand() *cobra.Command {
	var dir, to string
	var s support.Sources
	cmd := &cobra.Command{
		Use: "support-bundle (--dir DIR | --config FILE)", Short: "Collect versions, configuration, alarms, metrics and logs in one file",
		Long: "Writes a ZIP file for whoever helps you with a fault. It covers the parts on this machine, running or not. It has no\n" +
			"keys, tokens or database rows. In logs, every word that is not part of Meridian's own messages or configuration is\n" +
			"replaced by a pseudonym, so logins, names and subscribers' addresses are left out.",
		Example: "  meridian support-bundle --dir .demo\n" +
			"  meridian support-bundle --config .demo/centre.yaml --log .demo/logs/centre.log --to bundle.zip",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if dir != "" {
				configs, logs := filesIn(dir, ".yaml"), filesIn(filepath.Join(dir, "logs"), ".log")
				if len(configs) == 0 {
					return exitcode.Misuse("%s has no configuration files: set --dir to the directory of meridian up, init, join or demo", dir)
				}
				s.Configs, s.Logs = append(s.Configs, configs...), append(s.Logs, logs...)
			}
			if s.Program, err = os.Executable(); err != nil {
				return exitcode.Missing("find this program: %w", err)
			}
			s.Version, s.Environ = cli.Version(), os.Environ()
			if to == "" {
				to = "meridian-support-" + time.Now().UTC().Format("20060102-150405") + ".zip"
			}
			return writeSupportBundle(cmd, to, s)
		},
	}
	f := cmd.Flags()
	f.StringVar(&dir, "dir", "", "`directory` of an installation or a demo")
	f.StringArrayVar(&s.Configs, "config", nil, "configuration `file` of a centre server or a node; repeat it for several")
	f.StringArrayVar(&s.Logs, "log", nil, "log `file`, of which the last 2 MiB are taken; repeat it for several")
	f.StringVar(&to, "to", "", "`file` to create (default: meridian-support-TIME.zip)")
	cmd.MarkFlagsOneRequired("dir", "config")
	return cmd
}

func filesIn(dir, extension string) (paths []string) {
	entries, _ := os.ReadDir(dir) // a missing directory has no files
	for _, e := range entries {
		if filepath.Ext(e.Name()) == extension {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths
}

func writeSupportBundle(cmd *cobra.Command, to string, s support.Sources) error {
	file, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) //nolint:gosec // the user names their own file
	if err != nil {
		return exitcode.Misuse("%w: choose another --to", err)
	}
	missing, err := support.Write(cmd.Context(), file, s)
	if err := errors.Join(err, file.Close()); err != nil {
		return exitcode.Missing("write %s: %w", to, errors.Join(err, os.Remove(to)))
	}
	for _, what := range missing {
		cmd.PrintErrln("not collected:", what)
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "Wrote %s. It names your hosts and regions; look through it before you send it.\n", to)
	return err
}
