package tools

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

func CatalogCommand(status *cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use: "catalog", Short: "Write, check, compare and simulate tariffs",
		Long: "A catalog file describes offerings (tariffs) in YAML or JSON and may have up to 8 MiB. Start from an example,\n" +
			"check it here, and publish it with `meridian ctl catalog publish`. Only `status` needs a server.\n" +
			"The manual's page docs/office/tariffs.md explains how to write one.",
		Example: "  meridian catalog example starter > starter.yaml\n  meridian catalog validate starter.yaml",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(catalogExampleCommand(), endsOnInterrupt(validateCommand()), endsOnInterrupt(diffCommand()),
		endsOnInterrupt(simulateCommand()), schemaCommand(), status)
	return cmd
}

// tableHelp is the help of --table.
const tableHelp = "a shared prefix table as `name=file`: CSV, TSV or XLSX with the columns prefix and zone"

// readSheet reads a file's offerings, with the prefix tables that lie beside it.
// Faults of the sheet come as sheet.Faults, and so do those of more checks.
func readSheet(cmd *cobra.Command, file string, tables map[string]*rating.Prefixes, more ...func(*tariff.Offering) error) ([]tariff.Offering, error) {
	data, err := ReadCatalogFile(file)
	if err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(filepath.Dir(file))
	if err != nil {
		return nil, exitcode.Misuse("catalog file: %w", err)
	}
	defer root.Close()
	return sheet.Read(file, data, sheet.Folder{FS: root.FS(), Encoding: TableEncoding(cmd)}, append(more, ratable(tables))...)
}

// toldOf finds in a sheet without faults what a check tells, at its places.
func toldOf(
	cmd *cobra.Command, file string, tables map[string]*rating.Prefixes, offerings []tariff.Offering, check func(*tariff.Offering) error,
) (told sheet.Faults) {
	if slices.ContainsFunc(offerings, func(o tariff.Offering) bool { return check(&o) != nil }) {
		_, err := readSheet(cmd, file, tables, check)
		errors.As(err, &told)
	}
	return told
}

// remark is a fault that leaves the sheet valid, as a line.
func remark(kind string, f *sheet.Fault) string {
	if f.Value == "" {
		return fmt.Sprintf("%s: %s: %s", f.Where(), kind, f.Remedy)
	}
	return fmt.Sprintf("%s: %s: %q: %s", f.Where(), kind, f.Value, f.Remedy)
}

// checkedFile is what validate says of a file.
type checkedFile struct {
	File      string            `json:"file"`
	OK        bool              `json:"ok"`
	Offerings []checkedOffering `json:"offerings,omitempty"`
	Faults    sheet.Faults      `json:"faults,omitempty"`
	NotLive   sheet.Faults      `json:"not_live,omitempty"` // what publishing refuses
	Warnings  sheet.Faults      `json:"warnings,omitempty"` // valid, and hardly meant
}

type checkedOffering struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	Live bool   `json:"live"` // the edges execute all of it
}

func validateCommand() *cobra.Command {
	var asJSON bool
	var shared []string
	cmd := &cobra.Command{
		Use: "validate FILE…", Short: "Check catalog files and list every error",
		Long: "Prints every error with its file, line, column, field and remedy, and exits with status 1 if there is one.\n" +
			"For a valid file, it lists anything that publishing would refuse, and warns of likely mistakes.",
		Example: "  meridian catalog example starter > starter.yaml\n  meridian catalog validate starter.yaml\n" +
			"  meridian catalog validate --json starter.yaml",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return exitcode.Misuse("no file was given: name the catalog files to check")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			tables, err := loadSharedTables(cmd, shared)
			if err != nil {
				return err
			}
			var files []checkedFile
			faults, broken := 0, 0
			for _, name := range args {
				f, err := checkSheet(cmd, name, tables)
				if err != nil {
					return err
				}
				if files = append(files, f); !f.OK {
					faults, broken = faults+len(f.Faults), broken+1
				}
			}
			if err := printChecked(cmd.OutOrStdout(), files, asJSON); err != nil {
				return exitcode.Check("print: %w", err)
			}
			if broken > 0 {
				return exitcode.Check("%s in %d of %s: correct them and run again", plural(faults, "error"), broken, plural(len(files), "file"))
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print a JSON array, one object for each file")
	cmd.Flags().StringSliceVar(&shared, "table", nil, tableHelp)
	AddTableEncoding(cmd)
	return cmd
}

func checkSheet(cmd *cobra.Command, name string, tables map[string]*rating.Prefixes) (checkedFile, error) {
	f := checkedFile{File: name}
	offerings, err := readSheet(cmd, name, tables)
	if errors.As(err, &f.Faults) {
		return f, nil
	}
	if err != nil {
		return f, err
	}
	f.OK = true
	for i := range offerings {
		f.Offerings = append(f.Offerings, checkedOffering{offerings[i].ID, offerings[i].Name, publishable(&offerings[i]) == nil})
	}
	f.NotLive = toldOf(cmd, name, tables, offerings, publishable)
	f.Warnings = toldOf(cmd, name, tables, offerings, (*tariff.Offering).Warnings)
	return f, nil
}

// publishable tells what publishing refuses, which itself sets the versions of shared tables.
func publishable(o *tariff.Offering) error {
	x := *o
	x.Usage = slices.Clone(o.Usage)
	for i := range x.Usage {
		if u := &x.Usage[i]; u.Table != "" {
			u.TableVersion, u.TableHash = 1, "as published"
		}
	}
	return x.Publishable()
}

func printChecked(out io.Writer, files []checkedFile, asJSON bool) error {
	if asJSON {
		return json.NewEncoder(out).Encode(files)
	}
	var b strings.Builder
	for _, f := range files {
		for _, fault := range f.Faults {
			fmt.Fprintln(&b, fault)
		}
		for _, o := range f.Offerings {
			fmt.Fprintf(&b, "%s: %s is valid", f.File, o.ID)
			if !o.Live {
				b.WriteString(", but cannot be published")
			}
			fmt.Fprintln(&b)
		}
		for _, x := range f.NotLive {
			fmt.Fprintln(&b, remark("not published", x))
		}
		for _, x := range f.Warnings {
			fmt.Fprintln(&b, remark("warning", x))
		}
	}
	_, err := io.WriteString(out, b.String())
	return err
}

func diffCommand() *cobra.Command {
	var asJSON bool
	var shared []string
	cmd := &cobra.Command{
		Use: "diff A B", Short: "Describe the changes between two catalog files",
		Long: "Matches offerings by id and their components by name. The exit status is 0 whether or not the files differ,\n" +
			"and 1 if one of them has errors.",
		Example: "  meridian catalog example starter > starter.yaml\n" +
			"  sed 's/0.01 per MB/0.02 per MB/' starter.yaml > draft.yaml\n  meridian catalog diff starter.yaml draft.yaml",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 {
				return exitcode.Misuse("%d files were given: name the old file and the new file", len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			tables, err := loadSharedTables(cmd, shared)
			if err != nil {
				return err
			}
			var sides [2][]tariff.Offering
			for i, name := range args {
				if sides[i], err = readSheet(cmd, name, tables); err != nil {
					return faulty(name, err)
				}
			}
			return printChanges(cmd.OutOrStdout(), sheet.Compare(sides[0], sides[1]), asJSON)
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print a JSON array, one object for each change")
	cmd.Flags().StringSliceVar(&shared, "table", nil, tableHelp)
	AddTableEncoding(cmd)
	return cmd
}

// faulty gives the faults of a sheet their exit status.
func faulty(name string, err error) error {
	var faults sheet.Faults
	if errors.As(err, &faults) {
		return exitcode.Check("%s has %s:\n%w", name, plural(len(faults), "error"), err)
	}
	return err
}

func printChanges(out io.Writer, changes []sheet.Change, asJSON bool) error {
	if asJSON {
		if changes == nil {
			changes = []sheet.Change{}
		}
		return json.NewEncoder(out).Encode(changes)
	}
	var b strings.Builder
	if len(changes) == 0 {
		b.WriteString("nothing changes\n")
	}
	last := ""
	for _, c := range changes {
		if c.Offering != last {
			fmt.Fprintf(&b, "%s\n", c.Offering)
			last = c.Offering
		}
		fmt.Fprintf(&b, "  - %s\n", c.Says)
	}
	_, err := io.WriteString(out, b.String())
	return err
}

func schemaCommand() *cobra.Command {
	return &cobra.Command{
		Use: "schema", Short: "Print the JSON Schema of catalog files, for editors", Example: "  meridian catalog schema > schema.json", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := cmd.OutOrStdout().Write(sheet.Schema())
			return err
		},
	}
}

// plural writes a number of things.
func plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
