package tools

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/survey"
)

// ExportedFlags let a command read another system's tables in place of a package.
type ExportedFlags struct {
	Mapping string
	AsOf    time.Time
}

func AddExportedFlags(cmd *cobra.Command) *ExportedFlags {
	t := &ExportedFlags{}
	cmd.Flags().StringVar(&t.Mapping, "mapping", "",
		"for exported tables: the `file` that says which table and column is which")
	cmd.Flags().TimeVar(&t.AsOf, "as-of", time.Time{}, []string{time.RFC3339},
		"for exported tables: the `time` of the export, in RFC 3339 (default: now)")
	return t
}

func ReadMappingFile(name string) (m pack.Mapping, _ error) {
	if name == "" {
		return m, nil
	}
	file, err := os.Open(name)
	if err != nil {
		return m, exitcode.Misuse("--mapping: %w", err)
	}
	data, err := io.ReadAll(io.LimitReader(file, pack.MaxMapping+1))
	if err = errors.Join(err, file.Close()); err == nil {
		m, err = pack.ParseMapping(data)
	}
	if err != nil {
		return m, exitcode.Misuse("--mapping: %w", err)
	}
	return m, nil
}

// surveyTables returns tables that the caller closes.
func surveyTables(cmd *cobra.Command, name string, m pack.Mapping) (*pack.Package, survey.TableSurvey, error) {
	tables, err := pack.OpenTables(name)
	if err != nil {
		return nil, survey.TableSurvey{}, exitcode.Misuse("%w", err)
	}
	found, err := survey.Run(cmd.Context(), tables, m)
	if err != nil {
		return nil, found, exitcode.Misuse("%w", errors.Join(err, tables.Close()))
	}
	return tables, found, nil
}

func (t *ExportedFlags) Open(cmd *cobra.Command, name string) (*pack.Package, error) {
	if t.Mapping == "" {
		p, err := pack.Open(name)
		if err != nil {
			return nil, exitcode.Misuse("%w", err)
		}
		return p, nil
	}
	m, err := ReadMappingFile(t.Mapping)
	if err != nil {
		return nil, err
	}
	p, found, err := surveyTables(cmd, name, m)
	if err != nil {
		return nil, err
	}
	if found.Settled() {
		err = p.Apply(&found.Mapping, strings.TrimSuffix(filepath.Base(name), filepath.Ext(name)), cmp.Or(t.AsOf, time.Now()))
	} else {
		err = fmt.Errorf("the mapping does not cover these tables: complete it, or extend it with meridian branch mapping%s", QuestionsOf(&found))
	}
	if err != nil {
		return nil, exitcode.Misuse("%w", errors.Join(err, p.Close()))
	}
	return p, nil
}

func QuestionsOf(found *survey.TableSurvey) string {
	var text strings.Builder
	for _, q := range found.Questions {
		text.WriteString("\n  " + render.Text(q.Error()))
	}
	return text.String()
}

func branchMappingCommand() *cobra.Command {
	var earlier, currency, zone, encoding, out string
	cmd := &cobra.Command{
		Use: "mapping TABLES", Short: "Propose which exported table and column is which", Args: cobra.ExactArgs(1),
		Long: "TABLES is a folder, a ZIP file or a workbook from a system that has no reader. Check the file that this writes, and\n" +
			"fill in its empty answers. Other commands take it as --mapping. See docs/admin/migration-tables.md.",
		Example: cli.Examples("branch mapping TABLES --currency PLN --zone Europe/Warsaw --out mapping.json"),
	}
	f := cmd.Flags()
	f.StringVar(&earlier, "mapping", "", "an earlier mapping `file`, whose answers are kept")
	f.StringVar(&currency, "currency", "", "the currency `code` of the amounts")
	f.StringVar(&zone, "zone", "", "the time `zone` of the tables' times")
	f.StringVar(&encoding, "encoding", "", "the `name` of the tables' encoding, such as windows-1251 (default: UTF-8)")
	f.StringVar(&out, "out", "", "the `file` to write")
	cli.MustMark(cmd, "out")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		m, err := ReadMappingFile(earlier)
		if err != nil {
			return err
		}
		m.Currency, m.Zone = cmp.Or(currency, m.Currency), cmp.Or(zone, m.Zone)
		m.Encoding = cmp.Or(encoding, m.Encoding)
		tables, found, err := surveyTables(cmd, args[0], m)
		if err != nil {
			return err
		}
		defer func() { _ = tables.Close() }() // they were only read
		if err := writeBranchFile(out, func(w io.Writer) error { _, err := w.Write(found.Mapping.File()); return err }); err != nil {
			return err
		}
		text := fmt.Sprintf("Wrote %s. Check its proposals. Open questions: %d%s\n", out,
			len(found.Questions), QuestionsOf(&found))
		for _, name := range found.Mapping.LeftOut() {
			text += "Left out: " + render.Text(name) + "\n"
		}
		_, err = io.WriteString(cmd.OutOrStdout(), text)
		return err
	}
	return cmd
}
