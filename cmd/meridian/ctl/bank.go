package ctl

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/office/kit/jobs"
	"meridian/central/office/payments/bank"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/cmd/meridian/tools"
	"meridian/internal/format/bankfile"
)

func (c *ctl) bank() *cobra.Command {
	addAgent := &cobra.Command{Use: "add-agent", Short: "Add a bank account whose transfers are never credited to customers", Args: cobra.NoArgs,
		Example: cli.Examples("ctl bank add-agent --dir .demo --name 'Kiosk Pay' --bank-account XX00KIOSK0000000001")}
	c.write(addAgent, "/v1/bank/agents", requestFlags(addAgent, new(bank.NewAgent)))
	setBranch := &cobra.Command{Use: "set-branch", Short: "Say to which acquired branch a bank account of yours belongs",
		Args: cobra.NoArgs, Example: cli.Examples("ctl bank set-branch --dir .demo --bank-account XX00LAKE0000000001 --branch BRANCH")}
	c.write(setBranch, "/v1/bank/branch-accounts", requestFlags(setBranch, new(bank.BranchAccount)))
	return cli.Group("bank", "Import bank statements", c.bankImport(), c.bankAccept(), addAgent, setBranch)
}

func (c *ctl) bankImport() *cobra.Command {
	var in bank.Upload
	var dryRun bool
	cmd := &cobra.Command{
		Use: "import FILE", Short: "Import a bank statement and wait for the result", Args: cobra.ExactArgs(1),
		Long: "Credits the payments that name an invoice or an account, or come from a known payer, and books reversals. The rest\n" +
			"wait as unidentified. Running it again, or with an overlapping file, adds nothing twice. The import continues\n" +
			"if this command is interrupted.",
		Example: cli.Examples("ctl bank import --dir .demo FILE --dry-run", "ctl bank import --dir .demo FILE --mapping 'City Bank'"),
	}
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show what would be booked, and book nothing")
	cmd.Flags().StringVar(&in.Mapping, "mapping", "", "the `name` of a saved column mapping")
	cmd.Flags().StringVar(&in.Branch, "branch", "", "the `id` of the branch whose bank account it is, if the file names no account")
	mapping := tools.MappingFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		table, err := mapping()
		if err != nil {
			return err
		}
		if in.Mapping != "" { // the flag overrides the saved mapping's encoding
			in.Encoding, table.Encoding = table.Encoding, ""
		}
		if table != (bankfile.Mapping{}) {
			in.Table = &table
		}
		data, err := tools.ReadStatementFile(cmd, args[0])
		if err != nil {
			return err
		}
		in.Name, in.Content, in.Start = filepath.Base(args[0]), base64.StdEncoding.EncodeToString(data), !dryRun
		i, err := c.sendBankImport(cmd, "/v1/bank/imports", in)
		if err != nil {
			return err
		}
		if dryRun {
			err = c.previewBankImport(cmd, &i)
		} else {
			i, err = c.awaitBankImport(cmd, i)
		}
		if err != nil {
			return err
		}
		if !c.tables(cmd) {
			return c.printValue(cmd, i)
		}
		return printBankImport(cmd.OutOrStdout(), &i)
	}
	return cmd
}

func (c *ctl) sendBankImport(cmd *cobra.Command, path string, body any) (i bank.Import, _ error) {
	client, err := c.client()
	if err != nil {
		return i, err
	}
	defer client.Close()
	answer, err := client.Send(cmd.Context(), path, newKey(""), body)
	if err != nil {
		return i, c.explain(err)
	}
	if err := json.Unmarshal([]byte(answer), &i); err != nil {
		return i, exitcode.Check("cannot read the response: %w", err)
	}
	return i, nil
}

// previewBankImport gives a draft the totals of its preview, and discards it.
func (c *ctl) previewBankImport(cmd *cobra.Command, i *bank.Import) error {
	var p bank.Preview
	if err := c.fetch(cmd, "/v1/bank/imports/"+i.ID+"/preview?limit=1", &p); err != nil {
		return err
	}
	if i.Totals = p.Totals; p.Examined < i.File.Transactions {
		i.File.Warnings = append(i.File.Warnings, fmt.Sprintf("the totals cover the first %d transactions", p.Examined))
	}
	_, err := c.sendBankImport(cmd, "/v1/bank/imports/"+i.ID+"/discard", struct{}{})
	return err
}

func (c *ctl) awaitBankImport(cmd *cobra.Command, i bank.Import) (bank.Import, error) {
	for i.State != bank.Done {
		if i.Job != nil && i.Job.State == jobs.Failed {
			return i, exitcode.Check("the import has stopped: %s: run this command again to continue", i.Job.Error)
		}
		time.Sleep(200 * time.Millisecond)
		var now bank.Import
		if err := c.fetch(cmd, "/v1/bank/imports/"+i.ID, &now); err != nil {
			return i, err
		}
		i = now
	}
	return i, nil
}

func printBankImport(w io.Writer, i *bank.Import) error {
	var b strings.Builder
	for _, s := range i.File.Statements {
		b.WriteString(tools.StatementHead(s) + "\n")
	}
	for _, warning := range i.File.Warnings {
		b.WriteString("Warning: " + render.Text(warning) + "\n")
	}
	for _, t := range i.Totals {
		fmt.Fprintf(&b, "%-13s %6d   in %s, out %s %s\n", t.State, t.Count, t.Credits, t.Debits, t.Currency)
	}
	if i.State == bank.Draft {
		b.WriteString("\nNothing was booked.\n")
	} else if i.Waiting > 0 {
		b.WriteString("\nSome transactions wait for a person: see Bank statements in the console, or run meridian ctl bank unidentified\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}
