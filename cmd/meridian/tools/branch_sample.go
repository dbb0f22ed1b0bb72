package tools

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/pure/zones"
	"meridian/internal/takeover/sample"
)

func branchSampleCommand() *cobra.Command {
	var o sample.Options
	var system, out, at string
	var asJSON bool
	cmd := &cobra.Command{
		Use: "sample", Short: "Invent a branch with planted defects, to rehearse a migration", Args: cobra.NoArgs,
		Long: "Writes a migration package, an SQL script for an empty database, or a MikroTik export, and lists the defects.\n" +
			"The password of a login is pw- and the login.",
		Example: cli.Examples("branch sample --subscribers 200", "branch sample --system abills --subscribers 200 --months 12 --clean"),
	}
	f := cmd.Flags()
	f.StringVar(&system, "system", "package", "the `name` of the form to write: "+strings.Join(sample.Systems(), ", "))
	f.IntVar(&o.Subscribers, "subscribers", 1000, "the `number` of subscribers")
	f.IntVar(&o.Months, "months", 3, "the `number` of whole months of history, at most 12")
	f.BoolVar(&o.Clean, "clean", false, "plant no defects")
	f.Uint64Var(&o.Seed, "seed", 0, "another `number` gives other people")
	f.StringVar(&o.Name, "name", "North", "the branch's `name`")
	f.StringVar(&o.Currency, "currency", "EUR", "the currency `code`")
	f.StringVar(&o.Zone, "zone", "UTC", "the time `zone`")
	f.StringVar(&o.LoginPrefix, "login-prefix", "u", "the `text` before each login's number")
	f.StringVar(&o.NAS, "nas", "192.0.2.1", "the `address` of the branch's NAS")
	f.StringVar(&at, "at", "", "the `time` of the extract, such as '2027-01-28 09:00'; give a sandbox's time (default: now)")
	f.StringVar(&out, "out", "", "the `file` to write (default: sample-SYSTEM with .zip, .sql or .rsc)")
	f.BoolVar(&asJSON, "json", false, "print JSON")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		o.At, o.Currency = time.Now(), strings.ToUpper(o.Currency)
		if err := o.Validate(system); err != nil {
			return exitcode.Misuse("--%w", err)
		}
		if at != "" {
			var err error
			if o.At, err = sampleTime(at, o.Zone); err != nil {
				return err
			}
		}
		out = cmp.Or(out, "sample-"+system+cmp.Or(map[string]string{"package": ".zip", "mikrotik": ".rsc"}[system], ".sql"))
		var defects []sample.Defect
		err := writeBranchFile(out, func(w io.Writer) (err error) {
			defects, err = sample.Write(w, system, o)
			return err
		})
		if err != nil {
			return err
		}
		text := fmt.Sprintf("Wrote %s, with %d planted defects.\n", out, len(defects)) + map[string]string{
			"abills":   "Extract it with --encoding windows-1251 and the key " + sample.ABillSKey + ".\n",
			"mikrotik": "Extract it with --encoding windows-1251.\n",
		}[system]
		if len(defects) > 0 {
			text += "\nRULE\tACCOUNT\tLOGIN\n"
		}
		for _, d := range defects {
			text += d.Rule + "\t" + d.Account + "\t" + d.Login + "\n"
		}
		return printBranchResult(cmd, asJSON, map[string]any{"file": out, "defects": defects}, text)
	}
	return cmd
}

// sampleTime reads --at in the branch's time zone.
func sampleTime(text, zoneName string) (time.Time, error) {
	zone, err := zones.Load(zones.Latest, cmp.Or(zoneName, "UTC"))
	if err != nil {
		return time.Time{}, exitcode.Misuse("--zone: %w", err)
	}
	for _, layout := range []string{time.DateOnly, "2006-01-02 15:04", time.RFC3339} {
		if at, err := time.ParseInLocation(layout, text, zone); err == nil {
			return at, nil
		}
	}
	return time.Time{}, exitcode.Misuse("--at is %q: write a time such as 2027-01-28 or '2027-01-28 09:00'", text)
}
