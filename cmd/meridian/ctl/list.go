package ctl

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
)

// maxPage is the most rows that the API returns at once.
const maxPage = 500

// list makes cmd print a route that returns {"items", "next"}. filters gives the query's other
// parameters. A %s in the path stands for the command's argument.
func (c *ctl) list(cmd *cobra.Command, path string, filters func() url.Values) {
	f := cmd.Flags()
	limit := f.Int("limit", 100, fmt.Sprintf("most `rows` to show, 1 to %d", maxPage))
	after := f.String("after", "", "start after this `cursor`, the \"next\" value of the previous page")
	all := f.Bool("all", false, "show every row, not just one page")
	cmd.MarkFlagsMutuallyExclusive("all", "limit")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		q, path := filters(), fillPath(path, args)
		if *all {
			*limit = maxPage
		}
		q.Set("limit", strconv.Itoa(*limit))
		q.Set("after", *after)
		whole := itemPage{Items: []json.RawMessage{}}
		for {
			var page itemPage
			if err := c.fetch(cmd, path+"?"+q.Encode(), &page); err != nil {
				return err
			}
			whole.Items, whole.Next = append(whole.Items, page.Items...), page.Next
			if !*all || page.Next == "" {
				return c.printValue(cmd, whole)
			}
			q.Set("after", page.Next)
		}
	}
}

type itemPage struct {
	Items []json.RawMessage `json:"items"`
	Next  string            `json:"next"`
}

// fetch decodes the response of a GET into out.
func (c *ctl) fetch(cmd *cobra.Command, path string, out any) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	defer client.Close()
	answer, err := client.Raw(cmd.Context(), path)
	if err != nil {
		return c.explain(err)
	}
	if err := json.Unmarshal([]byte(answer), out); err != nil {
		return exitcode.Check("cannot read the response: %w", err)
	}
	return nil
}

// get prints the response of a GET.
func (c *ctl) get(cmd *cobra.Command, path string) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	answer, err := client.Raw(cmd.Context(), path)
	return c.print(cmd, answer, err)
}

func (c *ctl) printValue(cmd *cobra.Command, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return exitcode.Check("cannot print the response: %w", err)
	}
	return c.print(cmd, string(data), nil)
}
