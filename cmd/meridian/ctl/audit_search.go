package ctl

import (
	"encoding/json"
	"net/url"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
)

type auditFilters struct{ user, action, object, text, until string }

func (c *ctl) auditFilterFlags(cmd *cobra.Command, to *auditFilters) {
	f := cmd.Flags()
	f.StringVar(&to.user, "user", "", "only what the user with this `login` did")
	f.StringVar(&to.action, "action", "", "only this `action`, such as 'sign-in failed' or 'POST /v1/orders', or actions that contain the text")
	f.StringVar(&to.object, "object", "", "only this `object`, such as customer/ID or user/LOGIN")
	f.StringVar(&to.text, "text", "", "only lines with this `text` in any field or value")
	c.timeFlag(cmd, &to.until, "until", "only lines before this `time`")
}

// auditSearch prints the newest limit matches, or all since a time, in the form of the whole log.
func (c *ctl) auditSearch(cmd *cobra.Command, f auditFilters, since string, limit int) error {
	if limit < 1 || limit > maxPage {
		return exitcode.Misuse("--limit is %d: use 1 to %d, or --since for more", limit, maxPage)
	}
	q := url.Values{"user": {f.user}, "action": {f.action}, "object": {f.object}, "q": {f.text}, "since": {since}, "until": {f.until}}
	found := auditPage{Audit: []json.RawMessage{}}
	for since != "" || len(found.Audit) < limit {
		size := maxPage
		if since == "" {
			size = limit - len(found.Audit)
		}
		q.Set("limit", strconv.Itoa(size))
		var page itemPage
		if err := c.fetch(cmd, "/v1/audit/search?"+q.Encode(), &page); err != nil {
			return err
		}
		if found.Audit = append(found.Audit, page.Items...); page.Next == "" {
			break
		}
		q.Set("after", page.Next)
	}
	slices.Reverse(found.Audit)
	return c.printValue(cmd, found)
}
