package ctl

import (
	"github.com/spf13/cobra"

	"meridian/central/office/billing/invoices"
	"meridian/cmd/meridian/cli"
)

// invoiceCommands are the commands of "ctl invoice" that list, show and correct documents.
func (c *ctl) invoiceCommands() []*cobra.Command {
	var note invoices.CreditNoteRequest
	var lines []int
	credit := c.correctInvoice("credit", "credit-notes", "Issue a credit note for an invoice, or for a part of it", &note, &note.Amount)
	credit.PreRun = func(*cobra.Command, []string) {
		for _, n := range lines {
			note.Lines = append(note.Lines, invoices.CreditNoteLine{Line: n})
		}
	}
	credit.Flags().IntSliceVar(&lines, "line", nil, "credit only the lines with these `numbers`, counted from 1")
	credit.MarkFlagsMutuallyExclusive("amount", "line")

	var debit invoices.DebitNoteRequest
	var writeOff invoices.InvoiceWriteOff

	return []*cobra.Command{
		c.listInvoices(),
		c.show("show INVOICE", "Show an invoice or note, by its id or number", "invoice show INVOICE_ID --dir .demo", 1, "/v1/invoices/%s"),
		credit,
		c.correctInvoice("debit", "debit-notes", "Issue a debit note for an invoice", &debit, &debit.Amount),
		c.addInvoiceDetails(),
		c.correctInvoice("write-off", "write-off", "Write off what is open on an invoice as bad debt", &writeOff, &writeOff.Amount),
	}
}

func (c *ctl) listInvoices() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list", Short: "List invoices and notes, newest first", Args: cobra.NoArgs,
		Example: cli.Examples("ctl invoice list --dir .demo --state overdue"),
	}
	c.list(cmd, "/v1/invoices", queryFlags(cmd, map[string]string{
		"account": "only documents of the account with this `id`", "customer": "only documents of the customer with this `id`",
		"entity": "only documents of the legal entity with this `id`", "run": "only documents of the billing run with this `id`",
		"state": "only this `state`: open (anything to pay), draft, issued, partly_paid, paid, overdue, credited or written_off",
		"kind":  "only this `kind`: invoice, credit_note, debit_note or pro_forma", "number": "only numbers that begin with this `text`",
		"from": "the first `date`, such as 2027-01-01", "to": "the last `date`",
	}))
	return withColumns(cmd, "number date customer_name state total open currency due_date")
}

func (c *ctl) addInvoiceDetails() *cobra.Command {
	cmd := &cobra.Command{Use: "add-details INVOICE", Short: "Add the details that a document's tax forms lack", Args: cobra.ExactArgs(1),
		Example: cli.Examples("ctl invoice add-details INVOICE_ID --dir .demo")}
	return c.write(cmd, "/v1/invoices/%s/details", struct{}{})
}

// correctInvoice posts a reason and an amount to one of an invoice's routes.
func (c *ctl) correctInvoice(verb, route, short string, request any, amount *string) *cobra.Command {
	cmd := &cobra.Command{Use: verb + " INVOICE", Short: short, Args: cobra.ExactArgs(1),
		Long:    short + ".\nINVOICE is its id or number. An amount above your role's limit waits for a second person.",
		Example: cli.Examples("ctl invoice " + verb + ` INVOICE_ID --dir .demo --amount 5.00 --reason "ticket 4711"`)}
	c.write(cmd, "/v1/invoices/%s/"+route, requestFlags(cmd, request))
	checkAmount(cmd, amount)
	return cmd
}
