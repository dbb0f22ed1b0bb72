package ctl

import (
	"net/url"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
)

// invoiceCommands are the commands of "ctl invoice" that list, show and correct documents.
func (c *ctl) invoiceCommands() []*cobra.Command {
	var lines []int
	credit := c.correctInvoice("credit", "credit-notes", "Issue a credit note for an invoice, or for a part of it",
		"all that is left", func(body map[string]any) {
			var named []map[string]int
			for _, n := range lines {
				named = append(named, map[string]int{"line": n})
			}
			if named != nil {
				body["lines"] = named
			}
		})
	credit.Flags().IntSliceVar(&lines, "line", nil, "credit only the lines with these `numbers`, counted from 1")
	credit.MarkFlagsMutuallyExclusive("amount", "line")

	var taxLike int
	debit := c.correctInvoice("debit", "debit-notes", "Issue a debit note for an invoice", "", func(body map[string]any) { body["tax_like_line"] = taxLike })
	debit.Flags().IntVar(&taxLike, "tax-like-line", 1, "the `number` of the invoice's line whose tax applies, or 0 for no tax")

	return []*cobra.Command{
		c.listInvoices(),
		c.show("show INVOICE", "Show an invoice or note, by its id or number", "invoice show INVOICE_ID --dir .demo", 1, "/v1/invoices/%s"),
		credit, debit, c.addInvoiceDetails(),
		c.correctInvoice("write-off", "write-off", "Write off what is open on an invoice as bad debt", "all that is open", func(map[string]any) {}),
	}
}

func (c *ctl) listInvoices() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list", Short: "List invoices and notes, newest first", Args: cobra.NoArgs,
		Example: cli.Examples("ctl invoice list --dir .demo --state overdue"),
	}
	filters := map[string]*string{}
	for name, usage := range map[string]string{
		"account": "only documents of the account with this `id`", "customer": "only documents of the customer with this `id`",
		"entity": "only documents of the legal entity with this `id`", "run": "only documents of the billing run with this `id`",
		"state": "only this `state`: open (anything to pay), draft, issued, partly_paid, paid, overdue, credited or written_off",
		"kind":  "only this `kind`: invoice, credit_note, debit_note or pro_forma", "number": "only numbers that begin with this `text`",
		"from": "the first `date`, such as 2027-01-01", "to": "the last `date`",
	} {
		filters[name] = cmd.Flags().String(name, "", usage)
	}
	c.list(cmd, "/v1/invoices", func() url.Values {
		q := url.Values{}
		for name, value := range filters {
			q.Set(name, *value)
		}
		return given(q)
	})
	return withColumns(cmd, "number date customer_name state total open currency due_date")
}

func (c *ctl) addInvoiceDetails() *cobra.Command {
	var key string
	cmd := &cobra.Command{Use: "add-details INVOICE", Short: "Add the details that a document's tax forms lack", Args: cobra.ExactArgs(1),
		Example: cli.Examples("ctl invoice add-details INVOICE_ID --dir .demo"),
		RunE: func(cmd *cobra.Command, args []string) error {
			client, err := c.client()
			if err != nil {
				return err
			}
			answer, err := client.Send(cmd.Context(), "/v1/invoices/"+url.PathEscape(args[0])+"/details", newKey(key), map[string]any{})
			return c.print(cmd, answer, err)
		}}
	cmd.Flags().StringVar(&key, "key", "", keyUsage)
	return cmd
}

// correctInvoice posts a reason and an amount to one of an invoice's routes. Without a default, the amount is required.
func (c *ctl) correctInvoice(verb, route, short, defaultAmount string, more func(body map[string]any)) *cobra.Command {
	var key, reason, amount string
	cmd := &cobra.Command{Use: verb + " INVOICE", Short: short, Args: cobra.ExactArgs(1),
		Long:    short + ".\nINVOICE is its id or number. An amount above your role's limit waits for a second person.",
		Example: cli.Examples("ctl invoice " + verb + ` INVOICE_ID --dir .demo --amount 5.00 --reason "ticket 4711"`),
		RunE: func(cmd *cobra.Command, args []string) error {
			client, err := c.client()
			if err != nil {
				return err
			}
			body := map[string]any{"reason": reason}
			if cmd.Flags().Changed("amount") {
				body["amount"] = amount
			}
			more(body)
			answer, err := client.Send(cmd.Context(), "/v1/invoices/"+url.PathEscape(args[0])+"/"+route, newKey(key), body)
			return c.print(cmd, answer, err)
		}}
	f := cmd.Flags()
	f.StringVar(&key, "key", "", keyUsage)
	f.StringVar(&reason, "reason", "", "`text` that says why")
	if defaultAmount == "" {
		f.StringVar(&amount, "amount", "", "a `decimal`, with tax")
		cli.MustMark(cmd, "amount")
	} else {
		f.StringVar(&amount, "amount", "", "a `decimal`, with tax (default: "+defaultAmount+")")
	}
	checkAmount(cmd, &amount)
	cli.MustMark(cmd, "reason")
	return cmd
}
