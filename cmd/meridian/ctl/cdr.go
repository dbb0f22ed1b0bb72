package ctl

import (
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"meridian/central/office/network/cdrsources"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/format/cdr"
)

func (c *ctl) cdrSources() *cobra.Command {
	var in cdrsources.CDRSource
	set := &cobra.Command{
		Use: "set", Short: "Create or replace the CDR source of a NAS", Args: cobra.NoArgs,
		Long: "Says how a switch's CDR files are read. Each node of the NAS's region then watches a folder for them.",
		Example: cli.Examples("ctl cdr-source set --dir .demo --nas NAS_ID --format asterisk --zone Europe/Berlin --only from-internal",
			"ctl cdr-source set --dir .demo --nas NAS_ID --format csv --zone UTC --columns id=1,subscriber=2,called=3,start=4,seconds=5"),
	}
	f := set.Flags()
	f.StringVar(&in.Format, "format", "", "the files' `format`: asterisk, freeswitch or csv")
	f.StringVar(&in.Zone, "zone", "", "time `zone` of the files' times")
	f.StringToStringVar(&in.Columns, "columns", nil, "`field=column` pairs, by header or by number; the fields are "+strings.Join(cdr.Fields(), ", "))
	f.StringSliceVar(&in.Only, "only", nil, "charge only rows whose context or filter column has one of these `values`")
	f.StringVar(&in.Separator, "separator", "", "the `separator`: comma, semicolon, tab or pipe")
	f.StringVar(&in.Encoding, "encoding", "", "`name` of the files' encoding, such as windows-1251 (default: UTF-8)")
	f.StringVar(&in.DateOrder, "date-order", "", "`order` of dates such as 01/02/2027: dmy, mdy or ymd")
	f.StringVar(&in.From, "from", "", "skip records that began before this `day`")
	f.IntVar(&in.MaxAgeDays, "max-age-days", cdr.DefaultMaxAgeDays, "records that are more `days` old are not charged")
	cli.MustMark(set, "format")
	cli.MustMark(set, "zone")
	c.write(set, cdrsources.Path, &in)

	remove := &cobra.Command{
		Use: "remove", Short: "Stop reading the CDR files of a NAS", Args: cobra.NoArgs,
		Example: cli.Examples("ctl cdr-source remove --dir .demo --nas NAS_ID"),
	}
	c.write(remove, cdrsources.Path+"/remove", &in.CDRSourceName)
	for _, cmd := range []*cobra.Command{set, remove} {
		cmd.Flags().StringVar(&in.NAS, "nas", "", "`id` of the NAS whose usage the files hold")
		cli.MustMark(cmd, "nas")
	}
	list := c.show("list", "List the sources of CDR files", "cdr-source list --dir .demo", 0, cdrsources.Path)
	return cli.Group("cdr-source", "Say how switches' CDR files are read", withColumns(list, "nas region format zone"), set, remove)
}

func (c *ctl) edgeCDR() *cobra.Command {
	var rows cdr.Selection
	list := &cobra.Command{Use: "errors", Short: "List a node's error queue", Args: cobra.NoArgs, Example: cli.Examples("ctl edge cdr errors --dir .demo")}
	limit := list.Flags().Int("limit", 200, "most `rows` to show")
	list.RunE = func(cmd *cobra.Command, _ []string) error {
		return c.get(cmd, "/v1/cdr/errors?"+url.Values{"id": {rows.ID}, "nas": {rows.NAS}, "code": {rows.Code}, "limit": {strconv.Itoa(*limit)}}.Encode())
	}
	replay := &cobra.Command{Use: "replay", Short: "Try the rows of the error queue again, or correct one", Args: cobra.NoArgs,
		Example: cli.Examples("ctl edge cdr replay --dir .demo --code unknown", "ctl edge cdr replay --dir .demo --id ROW_ID --set subscriber=user000001")}
	values := replay.Flags().StringToString("set", nil, "`field=value` corrections of the row that --id names")
	replay.RunE = func(cmd *cobra.Command, _ []string) error {
		return c.postCDR(cmd, "errors/replay", cdr.Replay{Selection: rows, Values: *values})
	}
	discard := &cobra.Command{Use: "discard", Short: "Remove rows from the error queue without a charge", Args: cobra.NoArgs,
		Example: cli.Examples("ctl edge cdr discard --dir .demo --all --code destination")}
	all := discard.Flags().Bool("all", false, "discard every row that --nas and --code match")
	discard.RunE = func(cmd *cobra.Command, _ []string) error {
		return c.postCDR(cmd, "errors/discard", cdr.Discard{Selection: rows, All: *all})
	}
	for _, cmd := range []*cobra.Command{list, replay, discard} {
		cmd.Flags().StringVar(&rows.ID, "id", "", "only the row with this `id`")
		cmd.Flags().StringVar(&rows.NAS, "nas", "", "only rows of the NAS with this `id`")
		cmd.Flags().StringVar(&rows.Code, "code", "", "only rows whose problem has this `code`, such as unknown")
	}
	return cli.Group("cdr", "Charge CDR files at a node, and correct their bad rows",
		c.show("files", "List a node's watched folders and latest files", "edge cdr files --dir .demo", 0, "/v1/cdr"), c.uploadCDR(),
		withColumns(list, "id nas file line problem_code problem_field problem_message"), replay, discard)
}

func (c *ctl) uploadCDR() *cobra.Command {
	cmd := &cobra.Command{Use: "upload FILE", Short: "Charge a CDR file", Args: cobra.ExactArgs(1),
		Long:    "Prints how many records were charged, and how many went to the node's error queue. A file that is sent again charges nothing twice.",
		Example: cli.Examples("ctl edge cdr upload FILE --dir .demo --nas NAS_ID")}
	nas := cmd.Flags().String("nas", "", "`id` of the NAS whose usage the file holds")
	encoding := cmd.Flags().String("encoding", "", "`name` of the file's encoding (default: the source's)")
	cli.MustMark(cmd, "nas")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		file, err := os.Open(args[0])
		if err != nil {
			return exitcode.Misuse("%w", err)
		}
		defer func() { _ = file.Close() }()
		content, err := io.ReadAll(io.LimitReader(file, cdr.MaxUpload+1))
		if err != nil {
			return exitcode.Misuse("%w", err)
		}
		if len(content) > cdr.MaxUpload {
			return exitcode.Misuse("%s is larger than %d MiB: put it into the watched folder", args[0], cdr.MaxUpload>>20)
		}
		return c.postCDR(cmd, "files", cdr.Upload{NAS: *nas, Name: filepath.Base(args[0]), Content: content, Encoding: *encoding})
	}
	return cmd
}

func (c *ctl) postCDR(cmd *cobra.Command, path string, body any) error {
	return c.send(cmd, "/v1/cdr/"+path, "", body)
}
