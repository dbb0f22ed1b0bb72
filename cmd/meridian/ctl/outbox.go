package ctl

import (
	"net/url"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
)

func (c *ctl) outbox() *cobra.Command {
	const path = "/v1/sandbox/outbox"
	list := &cobra.Command{Use: "list", Short: "List what a sandbox would have sent, newest first", Args: cobra.NoArgs,
		Example: cli.Examples("ctl outbox list --dir .demo --kind email")}
	f := list.Flags()
	kind := f.String("kind", "", "only this `kind`: email, sms, telegram, webhook, card or partner")
	customer := f.String("customer", "", "only the items of the customer with this `id`")
	topic := f.String("topic", "", "only this `topic`, such as collection.remind")
	c.list(list, path, func() url.Values {
		q := url.Values{}
		for name, value := range map[string]string{"kind": *kind, "customer": *customer, "topic": *topic} {
			if value != "" {
				q.Set(name, value)
			}
		}
		return q
	})
	return cli.Group("outbox", "Read what a sandbox would have sent", list,
		c.show("show ID", "Show an item with its whole address and text", "outbox show ITEM_ID --dir .demo", 1, path+"/%s"))
}
