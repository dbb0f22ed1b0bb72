package ctl

import (
	"cmp"
	"encoding/json"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"meridian/central/office/insight/reports"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
)

func (c *ctl) reports() *cobra.Command {
	remove := &cobra.Command{
		Use: "delete ID", Short: "Delete a saved report", Args: cobra.ExactArgs(1),
		Example: cli.Examples("ctl report delete REPORT_ID --dir .demo"),
	}
	c.write(remove, "/v1/saved-reports/%s/delete", struct{}{})
	return cli.Group("report", "Run, export, save and schedule reports",
		withColumns(c.show("list", "List the reports", "report list --dir .demo", 0, "/v1/reports"), "name title dimensions"),
		c.runReport(), c.saveReport(),
		withColumns(c.show("saved", "List your saved reports", "report saved --dir .demo", 0, "/v1/saved-reports"),
			"id title report owner schedule next_at problem"),
		remove)
}

// reportFlags adds the flags of a reports.ReportQuery, and returns those that were given.
func reportFlags(cmd *cobra.Command) func() map[string]string {
	usage := map[string]string{
		"period": "the `name` of a period: this_month (the default), last_month, yesterday, last_week, last_30_days, " +
			"this_quarter, last_quarter, this_year or last_12_months",
		"from": "the first `day`, as YYYY-MM-DD", "through": "the last `day`, included (default: the end of the first day's month)",
		"by": "the `dimensions` to group by, such as region,month", "sort": "the `column` to sort by; a leading - reverses the order",
		"nonzero": "only the rows where this `measure` is not zero",
		"fields":  "only these `values` of own fields, such as floor=3&port=7",
	}
	for name := range strings.FieldsSeq("region branch offering old-offering service kind channel method nas " +
		"promotion partner employee approver queue category priority reason cohort customer currency source town") {
		usage[name] = "only this `" + name + "`"
	}
	for name, text := range usage {
		cmd.Flags().String(name, "", text)
	}
	compare := cmd.Flags().Bool("compare", false, "add the figures of the previous period")
	return func() map[string]string {
		query := map[string]string{}
		for name := range usage {
			if value := cmd.Flag(name).Value.String(); value != "" {
				query[strings.ReplaceAll(name, "-", "_")] = value
			}
		}
		if *compare {
			query["compare"] = "previous"
		}
		return query
	}
}

func (c *ctl) runReport() *cobra.Command {
	cmd := &cobra.Command{Use: "run NAME", Short: "Run a report, or export it to a file", Args: cobra.ExactArgs(1),
		Long: "ctl report list names the reports, and the dimensions that each can be grouped and filtered by.",
		Example: cli.Examples("ctl report run revenue --by offering --compare --dir .demo",
			"ctl report run payments --period last_month --format csv --dir .demo")}
	query := reportFlags(cmd)
	format := cmd.Flags().String("format", "", "export in this `format`: csv, xlsx or parquet (default: by the name of --out)")
	limit := cmd.Flags().String("limit", "", "at most this `number` of rows")
	path := func(args []string) string {
		values := url.Values{"format": {*format}, "limit": {*limit}}
		for name, value := range query() {
			values.Set(name, value)
		}
		return "/v1/reports/" + url.PathEscape(args[0]) + "?" + given(values).Encode()
	}
	download := c.download(cmd, false, path).RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		switch out := cmd.Flag("out").Value.String(); {
		case out != "":
			*format = cmp.Or(*format, strings.ToLower(strings.TrimPrefix(filepath.Ext(out), ".")), "csv")
		case *format == "":
			return c.showReport(cmd, path(args))
		case (*format == "xlsx" || *format == "parquet") && cli.IsTerminal(cmd.OutOrStdout()):
			return exitcode.Misuse("%s cannot be shown in a terminal: name a file with --out", *format)
		}
		return download(cmd, args)
	}
	return cmd
}

func (c *ctl) showReport(cmd *cobra.Command, path string) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	body, err := client.Download(cmd.Context(), path) // a report may outlast the usual timeout
	if err != nil {
		return c.explain(err)
	}
	defer func() { _ = body.Close() }()
	var r reports.ReportResult
	if err := json.NewDecoder(body).Decode(&r); err != nil {
		return exitcode.Check("cannot read the report: %w", err)
	}
	if !c.tables(cmd) {
		return c.printValue(cmd, r)
	}
	var columns []string
	for _, column := range r.Columns {
		if columns = append(columns, column.Name); r.PreviousFrom != "" && column.Type != "text" {
			columns = append(columns, "previous_"+column.Name)
		}
	}
	for _, total := range r.Totals {
		if _, ungrouped := total[columns[0]]; !ungrouped {
			total[columns[0]] = "total"
			r.Items = append(r.Items, total)
		}
	}
	cmd.PrintErrln(render.Text(r.Title + ", " + r.From + " to " + r.Through))
	for _, gap := range r.Incomplete {
		cmd.PrintErrln(render.Text("The data of region " + gap.Region + " is incomplete."))
	}
	if r.Next != "" {
		cmd.PrintErrln("These are the first rows. Use --out and --limit for more.")
	}
	return c.printValue(withColumns(cmd, strings.Join(columns, " ")), map[string]any{"items": r.Items})
}

func (c *ctl) saveReport() *cobra.Command {
	cmd := &cobra.Command{Use: "save NAME", Short: "Save a report, and optionally send it by e-mail", Args: cobra.ExactArgs(1),
		Long:    "It replaces your saved report of the same title.",
		Example: cli.Examples(`ctl report save revenue --by offering --title "Revenue by plan" --dir .demo`)}
	query, f := reportFlags(cmd), cmd.Flags()
	var draft reports.SavedReportDraft
	f.StringVar(&draft.Title, "title", "", "the `title` to save it under (default: NAME)")
	f.StringVar(&draft.Schedule, "schedule", "", "`when` to send it: daily, weekly or monthly")
	f.StringVar(&draft.Format, "format", "", "the attachment's `format`: xlsx (the default), csv or parquet")
	f.StringSliceVar(&draft.With, "with", nil, "the `logins` of other staff users who see it and get its e-mails")
	body := struct {
		*reports.SavedReportDraft
		Query map[string]string `json:"query"`
	}{SavedReportDraft: &draft}
	cmd.PreRun = func(_ *cobra.Command, args []string) {
		draft.Report, draft.Title, body.Query = args[0], cmp.Or(draft.Title, args[0]), query()
	}
	return c.write(cmd, "/v1/saved-reports", &body)
}
