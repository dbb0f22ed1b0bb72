package ctl

import (
	"context"
	"encoding/json"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/install"
)

// edgeFlags makes the subcommands of cmd call a node, and adds --region to choose it.
func (c *ctl) edgeFlags(cmd *cobra.Command) {
	region := cmd.PersistentFlags().String("region", "", "call a node of the region with this `name`, found through the centre; --url then names the centre")
	cmd.PersistentPreRunE = func(cmd *cobra.Command, _ []string) (err error) {
		if cmd.Flags().Changed("region") {
			c.url, err = c.nodeOf(cmd.Context(), *region)
		}
		c.onEdge = true
		return err
	}
}

// nodeOf returns the URL of a responding node of a region. The directory's own node comes first, since it needs no centre.
func (c *ctl) nodeOf(ctx context.Context, region string) (string, error) {
	if region == "" {
		return "", exitcode.Misuse("--region is empty: give a region's name or leave the flag out")
	}
	local := *c
	local.onEdge = true
	if node, err := local.client(); err == nil && c.url == "" && regionOfNode(ctx, node) == region {
		return local.resolved.url, nil
	}
	centre, err := c.client()
	if err != nil {
		return "", err
	}
	nodes, err := install.EnrolledNodes(ctx, centre, url.PathEscape(region))
	if err != nil {
		return "", c.explain(err)
	}
	for i := range nodes {
		if nodes[i].ReplacedAt != nil || nodes[i].Removed {
			continue
		}
		node, err := c.clientOf(nodes[i].URL())
		if err != nil {
			return "", err
		}
		if regionOfNode(ctx, node) == region {
			return nodes[i].URL(), nil
		}
	}
	return "", exitcode.Missing("no node of region %q responds: check the name with meridian ctl region list and its nodes with "+
		"meridian ctl region nodes, or name a node with --url instead of --region", region)
}

// regionOfNode asks a node for its region. It returns "" if the node does not respond soon.
func regionOfNode(ctx context.Context, node *apiclient.Client) string {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	var status struct{ Region string }
	if answer, err := node.Raw(ctx, "/status"); err != nil || json.Unmarshal([]byte(answer), &status) != nil {
		return ""
	}
	return status.Region
}

// sayRegion tells a person which region a list comes from.
func (c *ctl) sayRegion(cmd *cobra.Command, node *apiclient.Client) {
	if !c.tables(cmd) || cmd.Flags().Changed("region") {
		return
	}
	if region := regionOfNode(cmd.Context(), node); region != "" {
		cmd.PrintErrln("\nOnly region " + render.Text(region) + " was asked. For another one, add --region NAME.")
	}
}
