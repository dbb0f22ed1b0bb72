package ctl

import (
	"maps"
	"net/url"
	"slices"

	"github.com/spf13/cobra"

	"meridian/central/office/billing/entities"
	"meridian/central/office/payments/books"
	"meridian/cmd/meridian/cli"
)

func (c *ctl) books() *cobra.Command {
	report := func(name, short, columns string, filters ...string) *cobra.Command {
		cmd := &cobra.Command{Use: name, Short: short, Args: cobra.NoArgs, Example: cli.Examples("ctl books " + name + " --dir .demo")}
		query := bookFilters(cmd, filters)
		if name == "journal" || name == "receivables" {
			c.list(cmd, "/v1/books/"+name, query)
		} else {
			cmd.RunE = func(cmd *cobra.Command, _ []string) error { return c.get(cmd, "/v1/books/"+name+"?"+query().Encode()) }
		}
		return withColumns(cmd, columns)
	}
	return cli.Group("books", "Read the books, close periods and pay partners",
		report("trial-balance", "Show the trial balance of a period",
			"name currency opening_debit opening_credit debit credit closing_debit closing_credit", "from",
			"through", "entity"),
		report("journal", "List the journal's lines", "day kind account region currency debit credit", "from", "through", "account", "kind", "region"),
		report("receivables", "List open invoices by account and age",
			"account customer_name currency not_due days_1_30 days_31_60 days_61_90 days_over_90 total", "through",
			"entity", "region"),
		report("tax", "Show the invoiced tax by legal entity and rate", "entity category rate documents currency net tax gross", "from", "through", "entity"),
		report("branches", "Show revenue and cash by legal entity and region",
			"entity region currency charged other_income tax partner_shares revenue received paid_out", "from", "through", "entity"),
		report("summary", "Show the summary journal for an accounting program",
			"date entity code name branch currency debit credit", "from", "through", "entity"),
		report("partners", "List the partners' statements of a month", "partner month currency opening earned paid closing payable", "month"),
		report("periods", "List the accounting periods", "month state closed_at closed_by awaits drafts"),
		c.closeBooks(), c.reopenBooks(), c.payPartner())
}

// bookFilters adds the flags of a report, and returns its query.
func bookFilters(cmd *cobra.Command, names []string) func() url.Values {
	usage := map[string]string{
		"from": "the first `day`, as YYYY-MM-DD (default: the first of the month)", "through": "the last `day`, included",
		"entity": "only the legal entity with this `id`", "region": "only this `region`", "month": "the `month`, as YYYY-MM (default: this one)",
		"account": "only this `account` and its sub-accounts, such as asset/cash", "kind": "only journals of this `kind`, such as deposit",
	}
	maps.DeleteFunc(usage, func(name, _ string) bool { return !slices.Contains(names, name) })
	return queryFlags(cmd, usage)
}

func (c *ctl) closeBooks() *cobra.Command {
	cmd := &cobra.Command{Use: "close MONTH", Short: "Close a month and all before it", Args: cobra.ExactArgs(1),
		Long:    "MONTH is YYYY-MM. Its figures become final. Usage that arrives later is reported in the first open month.",
		Example: cli.Examples("ctl books close MONTH --dir .demo")}
	return c.write(cmd, "/v1/books/periods/%s/close", requestFlags(cmd, new(books.CloseRequest)))
}

func (c *ctl) reopenBooks() *cobra.Command {
	cmd := &cobra.Command{Use: "reopen MONTH", Short: "Propose to reopen the last closed month", Args: cobra.ExactArgs(1),
		Example: cli.Examples(`ctl books reopen MONTH --dir .demo --reason "an invoice is missing"`)}
	return c.write(cmd, "/v1/books/periods/%s/reopen", requestFlags(cmd, new(books.ReopenRequest)))
}

func (c *ctl) payPartner() *cobra.Command {
	cmd := &cobra.Command{Use: "pay-partner", Short: "Book the payout of a partner's statement", Args: cobra.NoArgs,
		Long:    "Books a transfer that was made at the bank. A statement is paid once.",
		Example: cli.Examples(`ctl books pay-partner --dir .demo --partner NAME --month MONTH --currency EUR --amount 120.00 --reference "transfer 17"`)}
	return c.write(cmd, "/v1/books/partner-payouts", requestFlags(cmd, new(books.PayoutRequest)))
}

func (c *ctl) series() *cobra.Command {
	list := &cobra.Command{
		Use: "list", Short: "List the number series of the legal entities", Args: cobra.NoArgs,
		Example: cli.Examples("ctl series list --dir .demo"),
	}
	c.list(list, "/v1/number-series", bookFilters(list, []string{"entity"}))

	confirm := &cobra.Command{Use: "confirm", Short: "Confirm a series' last number after a restore", Args: cobra.NoArgs,
		Long: "After a restore of the centre, a series gives no number until a person confirms the last one that was used.\n" +
			"For INV-2027-000101, give --last 101.",
		Example: cli.Examples("ctl series confirm --dir .demo --entity ENTITY --kind invoice --last 101")}
	c.write(confirm, "/v1/number-series/confirm", requestFlags(confirm, &entities.ConfirmRequest{Entity: "default"}))
	confirm.MarkFlagsOneRequired("last")

	return cli.Group("series", "List and confirm the number series of invoices", withColumns(list, "entity kind active last next_number unconfirmed"), confirm)
}
