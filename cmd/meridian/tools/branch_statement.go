package tools

import (
	"archive/zip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/internal/takeover/acquisition"
)

// StatementFlags are those of both commands that make an acquisition statement.
type StatementFlags struct {
	Rule      acquisition.QualifyingRule
	pdf, xlsx string
}

func (s *StatementFlags) AddTo(cmd *cobra.Command) {
	f, usual := cmd.Flags(), s.Rule.WithDefaults()
	f.Int64Var(&s.Rule.Claimed, "claimed", 0,
		"the seller's `number` of subscribers (default: all services that are not closed)")
	f.IntVar(&s.Rule.PaidDays, "paid-days", usual.PaidDays, "a subscriber has paid within so many `days`")
	f.IntVar(&s.Rule.OnlineDays, "online-days", usual.OnlineDays, "a subscriber was online within so many `days`")
	f.IntVar(&s.Rule.OverdueDays, "overdue-days", usual.OverdueDays, "a subscriber has no debt older than so many `days`")
	f.IntVar(&s.Rule.Months, "months", usual.Months, "average revenue and churn over so many whole `months`")
	f.StringVar(&s.Rule.TaxPercent, "tax", usual.TaxPercent,
		"the `percent` of tax in the prices of plans without a tax rate, which is taken out of revenue")
	f.StringVar(&s.pdf, "pdf", "", "also write the statement to this PDF `file`")
	f.StringVar(&s.xlsx, "xlsx", "", "also write the statement to this XLSX `file`")
}

// Write saves the files, and returns the statement as text.
func (s *StatementFlags) Write(all ...acquisition.Figures) (text string, err error) {
	d := acquisition.NewDocument(all, "en", nil)
	if s.pdf != "" {
		err = writeBranchFile(s.pdf, d.WritePDF)
	}
	if s.xlsx != "" && err == nil {
		err = writeBranchFile(s.xlsx, d.WriteXLSX)
	}
	return d.Text(render.Text), err
}

func branchStatementCommand() *cobra.Command {
	var flags StatementFlags
	var asJSON bool
	cmd := &cobra.Command{
		Use: "statement PACKAGE", Short: "Count the subscribers, revenue and liabilities of a branch that is for sale",
		Args: cobra.ExactArgs(1),
		Long: "The statement holds no personal data, and names the package's hash. Keep the output of --json, to compare the\n" +
			"live branch with it later. See docs/admin/acquisition.md.",
		Example: cli.Examples("branch statement PACKAGE --claimed 5200 --tax 23 --pdf statement.pdf --xlsx statement.xlsx"),
	}
	flags.AddTo(cmd)
	tables := AddExportedFlags(cmd)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := flags.Rule.Validate(); err != nil {
			return exitcode.Misuse("%w", err)
		}
		p, err := tables.Open(cmd, args[0])
		if err != nil {
			return err
		}
		defer func() { _ = p.Close() }() // it was only read
		hash := sha256.New()
		if err := CopyPackage(hash, args[0]); err != nil {
			return exitcode.Misuse("%w", err)
		}
		figures, err := acquisition.OfPackage(cmd.Context(), p, hex.EncodeToString(hash.Sum(nil)), flags.Rule)
		if err != nil {
			return exitcode.Misuse("%w", err)
		}
		text, err := flags.Write(figures)
		if err != nil {
			return err
		}
		return printBranchResult(cmd, asJSON, figures, text)
	}
	return cmd
}

// CopyPackage writes a file as it is, and a folder as a ZIP whose bytes depend only on its files' names and contents.
func CopyPackage(w io.Writer, name string) error {
	files, notFolder := os.ReadDir(name)
	if notFolder != nil {
		file, err := os.Open(name)
		if err != nil {
			return err
		}
		_, err = io.Copy(w, file)
		return errors.Join(err, file.Close())
	}
	archive := zip.NewWriter(w)
	for _, f := range files {
		path := filepath.Join(name, f.Name())
		if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
			continue
		}
		entry, err := archive.CreateHeader(&zip.FileHeader{Name: f.Name(), Method: zip.Store})
		if err != nil {
			return err
		}
		if err := CopyPackage(entry, path); err != nil {
			return err
		}
	}
	return archive.Close()
}
