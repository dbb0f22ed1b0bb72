package ctl

import (
	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
)

func (c *ctl) outbox() *cobra.Command {
	const path = "/v1/sandbox/outbox"
	list := &cobra.Command{Use: "list", Short: "List what a sandbox would have sent, newest first", Args: cobra.NoArgs,
		Example: cli.Examples("ctl outbox list --dir .demo --kind email")}
	c.list(list, path, queryFlags(list, map[string]string{
		"kind":     "only this `kind`: email, sms, telegram, webhook, card or partner",
		"customer": "only the items of the customer with this `id`",
		"topic":    "only this `topic`, such as collection.remind",
	}))
	return cli.Group("outbox", "Read what a sandbox would have sent", list,
		c.show("show ID", "Show an item with its whole address and text", "outbox show ITEM_ID --dir .demo", 1, path+"/%s"))
}
