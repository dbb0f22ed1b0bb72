package ctl

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/edge"
)

func (c *ctl) reloadKeys() *cobra.Command {
	return &cobra.Command{
		Use: "reload-keys", Short: "Make every node of the region reload its key file", Args: cobra.NoArgs,
		Long: "Each node can then decrypt with new keys, and still encrypts with its current one. Keys that are no longer in the file\n" +
			"are dropped. If stored data still needs one of them, the node names it and keeps its present keys.",
		Example: "  meridian ctl edge reload-keys --dir .demo",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.onAllNodes(cmd, func(ctx context.Context, n apiclient.Node) (edge.KeysView, error) { return n.ReloadKeys(ctx) })
		},
	}
}

func (c *ctl) rotateKey() *cobra.Command {
	return &cobra.Command{
		Use: "rotate-key", Short: "Make every node encrypt with the newest key in its key file", Args: cobra.NoArgs,
		Long: "First add a key (meridian keys add) and copy the file to every node. Each node then switches to the new key and\n" +
			"re-encrypts its data while it serves. \"meridian ctl edge keys\" shows the oldest key still in use; remove older ones\n" +
			"with meridian keys drop and reload-keys. If a node fails, run the command again.",
		Example: "  meridian ctl edge rotate-key --dir .demo",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.onAllNodes(cmd,
				func(ctx context.Context, n apiclient.Node) (edge.KeysView, error) { return n.ReloadKeys(ctx) },
				func(ctx context.Context, n apiclient.Node) (edge.KeysView, error) {
					k, err := n.Keys(ctx)
					if err != nil || len(k.Held) > 0 && k.Held[len(k.Held)-1] == k.Sealing {
						return k, err // it was rotated before
					}
					return n.RotateKey(ctx)
				})
		},
	}
}

// onAllNodes does each step at all nodes before the next one, and prints what the
// last answered.
func (c *ctl) onAllNodes(cmd *cobra.Command, steps ...func(context.Context, apiclient.Node) (edge.KeysView, error)) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	nodes, err := client.Nodes(cmd.Context())
	if err != nil {
		return exitcode.Missing("%w", err)
	}
	var views []edge.KeysView
	for _, step := range steps {
		views = nil
		for _, n := range nodes {
			k, err := step(cmd.Context(), n)
			if err != nil {
				return c.print(cmd, "", fmt.Errorf("node %s: %w", n.ID, err))
			}
			views = append(views, k)
		}
	}
	answer, err := json.Marshal(views)
	if err != nil {
		return exitcode.Check("%w", err)
	}
	return c.print(cmd, string(answer), nil)
}
