package ctl

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

type auditPage struct {
	Audit []json.RawMessage `json:"audit"`
}

func (c *ctl) audit() *cobra.Command {
	var since string
	var limit int
	var filters auditFilters
	cmd := &cobra.Command{
		Use: "audit", Short: "Show who changed what, and when", Args: cobra.NoArgs,
		Long: "Shows the newest lines of the audit log, or with --since all lines from that time on. The oldest comes first.\n" +
			"JSON output also has each object's value before and after the change. Filters narrow either list.",
		Example: cli.Examples("ctl audit --dir .demo", "ctl audit --dir .demo --since 2026-12-01 --json",
			"ctl audit --dir .demo --user admin --action deposits --text 29.90"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if filters != (auditFilters{}) {
				return c.auditSearch(cmd, filters, since, limit)
			}
			if since == "" {
				return c.get(cmd, "/v1/audit?tail=true&limit="+strconv.Itoa(limit))
			}
			return c.auditSince(cmd, since)
		},
	}
	cmd.Flags().IntVar(&limit, "limit", 50, fmt.Sprintf("how many of the newest `lines` to show, 1 to %d", maxPage))
	c.timeFlag(cmd, &since, "since", "show all lines from this `time` on")
	c.auditFilterFlags(cmd, &filters)
	cmd.MarkFlagsMutuallyExclusive("limit", "since")
	return withColumns(cmd, "at operator from action object")
}

func (c *ctl) auditSince(cmd *cobra.Command, since string) error {
	whole := auditPage{Audit: []json.RawMessage{}}
	q := url.Values{"after": {since}, "limit": {strconv.Itoa(maxPage)}}
	for {
		var page auditPage
		if err := c.fetch(cmd, "/v1/audit?"+q.Encode(), &page); err != nil {
			return err
		}
		whole.Audit = append(whole.Audit, page.Audit...)
		if len(page.Audit) < maxPage {
			return c.printValue(cmd, whole)
		}
		var last struct {
			ID string    `json:"id"`
			At time.Time `json:"at"`
		}
		if err := json.Unmarshal(page.Audit[maxPage-1], &last); err != nil {
			return exitcode.Check("the response is not an audit log: %w", err)
		}
		q.Set("after", last.At.Format(time.RFC3339Nano))
		q.Set("after_id", last.ID)
	}
}
