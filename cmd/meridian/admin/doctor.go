package admin

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/database/cockroach"
	"meridian/cmd/meridian/admin/doctor"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
)

type doctorFlags struct {
	dir, config, url, urlFile string
	json, trial               bool
}

func DoctorCommand() *cobra.Command {
	var d doctorFlags
	cmd := &cobra.Command{
		Use: "doctor (--dir DIR | --config FILE | --store-url-file FILE)", Short: "Examine the centre's database, and say what to change",
		Long: "Checks the version, replication and settings of PostgreSQL, or the version, licence and replication of\n" +
			"CockroachDB. It also checks each region's last reported feature level, so run the new release's doctor before\n" +
			"an upgrade. It says whether each region survives the loss of a site. It changes nothing, and works before\n" +
			"meridian init too. " +
			"The exit status is 1 if money or service is at risk.\n\n" +
			"With --trial, it instead runs a short month in a scratch database on the same cluster: migrations, an import, a\n" +
			"sale, usage, a payment with a forced retry, billing, a mass change, the close, every report, a BI login and\n" +
			"verify. It continues after a failure, and lists each refused statement with the server's error. The exit status\n" +
			"is 1 if a step failed or a statement was refused. At the end, also after Ctrl-C, it removes the scratch database,\n" +
			"its BI login and its temporary files. The URL's user needs CREATEDB and CREATEROLE, and on CockroachDB also\n" +
			"CREATELOGIN. The trial is tested on PostgreSQL, and has not been run on CockroachDB.",
		Example: "  meridian doctor --store-url-file database.url\n  meridian doctor --dir centre\n" +
			"  meridian doctor --store-url-file database.url --trial",
		Args: cobra.NoArgs,
		RunE: d.run,
	}
	f := cmd.Flags()
	f.StringVar(&d.dir, "dir", "", "`directory` of the centre")
	f.StringVar(&d.config, "config", "", "configuration `file` of a centre server")
	f.StringVar(&d.url, "store-url", "", "`URL` of the database; use --store-url-file if it has a password")
	f.StringVar(&d.urlFile, "store-url-file", "", "`file` that holds the database's URL")
	f.BoolVar(&d.json, "json", false, "print JSON")
	f.BoolVar(&d.trial, "trial", false, "run a short month in a scratch database on the same cluster, and remove it")
	cmd.MarkFlagsMutuallyExclusive("trial", "json")
	cmd.MarkFlagsOneRequired("dir", "config", "store-url", "store-url-file")
	cmd.MarkFlagsMutuallyExclusive("dir", "config", "store-url", "store-url-file")
	return cmd
}

func (d doctorFlags) storeURL() (string, error) {
	if d.dir != "" {
		d.config = filepath.Join(d.dir, install.CentreConfig)
	}
	if d.config != "" {
		s, err := config.PeekCentral(d.config, os.Environ())
		if err != nil {
			return "", err
		}
		if d.url, d.urlFile = s.StoreURL, s.StoreURLFile; d.urlFile != "" && !filepath.IsAbs(d.urlFile) {
			d.urlFile = filepath.Join(filepath.Dir(d.config), d.urlFile)
		}
	}
	if d.urlFile == "" {
		return d.url, nil
	}
	text, err := os.ReadFile(d.urlFile)
	return strings.TrimSpace(string(text)), err
}

func (d *doctorFlags) run(cmd *cobra.Command, _ []string) error {
	var own []doctor.Finding
	if versions := install.StoreVersions(d.dir); d.dir != "" && versions.Data != 0 {
		if own = append(own, doctor.Embedded(versions, time.Now())); !versions.Installed {
			return d.print(cmd, own) // that database cannot be running
		}
	}
	url, err := d.storeURL()
	if err != nil {
		return exitcode.Misuse("%w", err)
	}
	if url == "" {
		return exitcode.Misuse("no database is named: give --store-url-file")
	}
	if d.trial {
		return runTrial(cmd, url)
	}
	db, err := cockroach.Open(cmd.Context(), url, cockroach.DefaultConfig())
	if err != nil {
		return exitcode.Missing("%w: check that the database is running and that the URL is right", err)
	}
	defer db.Close()
	findings, err := doctor.Examine(cmd.Context(), db)
	if err != nil {
		return exitcode.Missing("%w", err)
	}
	return d.print(cmd, append(own, findings...))
}

func (d *doctorFlags) print(cmd *cobra.Command, findings []doctor.Finding) (err error) {
	var text strings.Builder
	var problems []string
	for _, f := range findings {
		fmt.Fprintf(&text, "%-8s %s: %s\n", f.Level, f.Check, f.Found)
		if f.Change != "" {
			fmt.Fprintf(&text, "%-8s %s\n", "", f.Change)
		}
		if f.Level == doctor.Problem {
			problems = append(problems, f.Check)
		}
	}
	if d.json {
		err = json.NewEncoder(cmd.OutOrStdout()).Encode(map[string]any{"items": findings})
	} else {
		_, err = io.WriteString(cmd.OutOrStdout(), text.String())
	}
	if err == nil && len(problems) > 0 {
		return exitcode.Check("these checks found a problem: %s", strings.Join(problems, ", "))
	}
	return err
}
