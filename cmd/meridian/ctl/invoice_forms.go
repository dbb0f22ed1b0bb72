package ctl

import (
	"errors"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/format/taxdoc"
)

var formUsage = "the `form`: " + strings.Join(taxdoc.FormIDs(), ", ") + " (default: by the legal entity's country)"

// invoiceForms are the commands of "ctl invoice" that fetch a file.
func (c *ctl) invoiceForms() []*cobra.Command {
	form := func(name, short, extension string) *cobra.Command {
		var lang, by, layout string
		cmd := &cobra.Command{Use: name + " ID|NUMBER", Short: short, Args: cobra.ExactArgs(1),
			Example: cli.Examples("ctl invoice " + name + " INVOICE_ID --dir .demo --out invoice." + extension)}
		cmd.Flags().StringVar(&lang, "lang", "", "the `language` of the labels, such as en (default: the invoice's)")
		if name == "usage" {
			cmd.Flags().StringVar(&by, "by", "", "one row for each `item`: day or session (default: day)")
		}
		if name == "pdf" {
			cmd.Flags().StringVar(&layout, "form", "", formUsage)
		}
		return c.download(cmd, extension == "pdf", func(args []string) string {
			return "/v1/invoices/" + url.PathEscape(args[0]) + "/" + name + "?" + given(url.Values{"lang": {lang}, "by": {by}, "form": {layout}}).Encode()
		})
	}
	return []*cobra.Command{
		form("pdf", "Get an invoice or note as PDF", "pdf"),
		form("ubl", "Get an invoice or note as UBL 2.1", "xml"),
		form("usage", "Get an invoice's itemised usage as CSV", "csv"),
		c.printBatch(),
	}
}

func (c *ctl) printBatch() *cobra.Command {
	var run, from, to, entity, form string
	var unpaid, duplex bool
	cmd := &cobra.Command{Use: "print", Short: "Get many invoices as one PDF in postal order", Args: cobra.NoArgs,
		Long:    "Give --run, or --from and --to. Each document counts against the setting exports_per_day.",
		Example: cli.Examples("ctl invoice print --run RUN_ID --dir .demo --out batch.pdf")}
	f := cmd.Flags()
	f.StringVar(&run, "run", "", "the `id` of a billing run")
	f.StringVar(&from, "from", "", "the first `date` of issue, as 2026-12-01")
	f.StringVar(&to, "to", "", "the last `date` of issue")
	f.StringVar(&entity, "entity", "", "only the documents of the legal entity with this `id`")
	f.StringVar(&form, "form", "", formUsage)
	f.BoolVar(&unpaid, "unpaid", false, "only documents with an open amount")
	f.BoolVar(&duplex, "duplex", false, "begin each document on a new sheet when both sides are printed")
	return c.download(cmd, true, func([]string) string {
		return "/v1/print-batch/pdf?" + given(url.Values{"run": {run}, "from": {from}, "to": {to}, "entity": {entity}, "form": {form},
			"unpaid": {strconv.FormatBool(unpaid)}, "duplex": {strconv.FormatBool(duplex)}}).Encode()
	})
}

// download makes cmd copy a file route's response to --out or to standard output.
func (c *ctl) download(cmd *cobra.Command, binary bool, path func(args []string) string) *cobra.Command {
	var out string
	cmd.Flags().StringVar(&out, "out", "", "write to this `file` (default: standard output)")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if out == "" && binary && cli.IsTerminal(cmd.OutOrStdout()) {
			return exitcode.Misuse("a PDF cannot be shown in a terminal: name a file with --out")
		}
		client, err := c.client()
		if err != nil {
			return err
		}
		body, err := client.Download(cmd.Context(), path(args))
		if err != nil {
			return c.explain(err)
		}
		defer func() { _ = body.Close() }()
		if out == "" {
			_, err = io.Copy(cmd.OutOrStdout(), body)
		} else {
			err = saveWhole(out, body)
		}
		if err != nil {
			return exitcode.Check("the file was not saved whole: %w", err)
		}
		return nil
	}
	return cmd
}

// saveWhole gives a file its name only once it is complete.
func saveWhole(name string, content io.Reader) error {
	if info, err := os.Lstat(name); err == nil && !info.Mode().IsRegular() {
		return errors.New(name + " is not a regular file: leave out --out and redirect the output")
	}
	part, err := os.CreateTemp(filepath.Dir(name), filepath.Base(name)+".*.part")
	if err != nil {
		return err
	}
	_, err = io.Copy(part, content)
	if err = errors.Join(err, part.Close()); err != nil {
		return errors.Join(err, os.Remove(part.Name()))
	}
	return os.Rename(part.Name(), name)
}
