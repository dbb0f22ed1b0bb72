package ctl

import (
	"fmt"
	"net/url"
	"strconv"

	"github.com/spf13/cobra"
)

// entries lists what a node has of a subscription's ledger entries.
func (c *ctl) entries() *cobra.Command {
	var limit int
	var before uint64
	var lang string
	cmd := &cobra.Command{
		Use: "entries [SUBSCRIPTION]", Short: "List a subscription's recent ledger entries, newest first",
		Long: "Lists the entries that a node still has on disk, also while the centre is unreachable. Entries before first_kept are\n" +
			"only at the centre: see meridian ctl account statement. For the next page, pass the response's \"before\" to --before.",
		Example: "  meridian ctl edge entries sub000001 --dir .demo --lang en",
		RunE: func(cmd *cobra.Command, args []string) error {
			q := url.Values{}
			if limit != 0 {
				q.Set("limit", strconv.Itoa(limit))
			}
			if before != 0 {
				q.Set("before", strconv.FormatUint(before, 10))
			}
			if lang != "" {
				q.Set("lang", lang)
			}
			return c.get(cmd, fmt.Sprintf("/v1/subscriptions/%s/entries?%s", url.PathEscape(args[0]), q.Encode()))
		},
	}
	f := cmd.Flags()
	f.IntVar(&limit, "limit", 0, "number of entries, 1 to 200 (default 50)")
	f.Uint64Var(&before, "before", 0, "only entries before this sequence `number`")
	f.StringVar(&lang, "lang", "", "explain each entry in this `language`: en, ru or ar")
	return c.orLogin(cmd, ownerSubscription)
}

// edgeWhy asks a node, which knows what the centre does not have yet.
func (c *ctl) edgeWhy() *cobra.Command {
	cmd := c.why()
	cmd.Short = "Explain a recent ledger entry, also while the centre is unreachable"
	cmd.Long = "Explains an entry as meridian ctl why does, from the data on a node. ENTRY is a name that meridian ctl edge entries\n" +
		"lists, such as entry/north/1/17. For an entry that the node no longer has, use meridian ctl why."
	cmd.Example = "  meridian ctl edge why ENTRY --dir .demo"
	return cmd
}
