package ctl

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/edge"
	"meridian/internal/setting/fleet"
)

func (c *ctl) versions() *cobra.Command {
	cmd := c.show("versions", "List the servers and nodes with their versions, levels, certificates and days offline",
		"region versions --dir .demo", 0, "/v1/network/nodes")
	return withColumns(cmd,
		"region name site responds version feature_level max_level held_at certificate_ends offline_days offline_limit")
}

func (c *ctl) sites() *cobra.Command {
	cmd := c.show("sites", "Say for each region whether it survives the loss of a site",
		"region sites --dir .demo", 0, "/v1/network/sites")
	return withColumns(cmd, "region survives stops_without sites nodes_without_site nodes_down reported_at")
}

func (c *ctl) raiseLevel() *cobra.Command {
	var in struct {
		Region string `json:"region"`
		Level  uint64 `json:"level"`
	}
	cmd := &cobra.Command{
		Use: "raise-level", Short: "Raise the feature level of a region whose nodes hold it", Args: cobra.NoArgs,
		Long: "Lets a region rise above the hold_level of its nodes, without a restart. Every node must respond and support the\n" +
			"level. This cannot be undone: the nodes can no longer go back to a release that lacks the level.",
		Example: cli.Examples("ctl region raise-level --dir .demo --region north --level 10"),
	}
	cmd.Flags().StringVar(&in.Region, "region", "", "the region's `name`")
	cmd.Flags().Uint64Var(&in.Level, "level", 0, "the feature `level`")
	c.write(cmd, "/v1/regions/raise-level", &in)
	cli.MustMark(cmd, "region")
	cli.MustMark(cmd, "level")
	return cmd
}

const (
	stopRetry = 200 * time.Millisecond
	// stopRound bounds one round of questions and the handover. A round that has begun outlasts --wait.
	stopRound = 15 * time.Second
)

func (c *ctl) prepareStop() *cobra.Command {
	var wait time.Duration
	var p stopPlan
	cmd := &cobra.Command{
		Use: "prepare-stop [NODE]", Short: "Say whether a node can be stopped now, and hand over its leadership",
		Args: cobra.MaximumNArgs(1),
		Long: "Checks that a majority of the region's voters, without this node, respond, are ready and have caught up. If the node\n" +
			"leads, one of them takes over. NODE defaults to the node that is called. The command reserves nothing, so stop\n" +
			"one node of a region at a time.\n\n" +
			"Exit status: 0 the node can be stopped, 1 it cannot, 2 wrong use, 3 the called node does not respond.",
		Example: cli.Examples("ctl edge prepare-stop --dir .demo --check"),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if p.client, err = c.client(); err != nil {
				return err
			}
			p.clientOf = c.clientOf
			if len(args) == 1 {
				p.node = args[0]
			}
			members, err := p.await(cmd.Context(), wait)
			if err != nil {
				return c.explain(err)
			}
			cmd.PrintErrln("Node " + p.node + " can be stopped now.")
			return c.printValue(cmd, members)
		},
	}
	cmd.Flags().DurationVar(&wait, "wait", 5*time.Second, "how long to wait until the node can be stopped")
	cmd.Flags().BoolVar(&p.checkOnly, "check", false, "only check, and do not hand over leadership")
	return cmd
}

// stopPlan prepares the stop of a node. It uses only routes of the previous release, because it runs
// before a node is upgraded.
type stopPlan struct {
	client    *apiclient.Client
	clientOf  func(url string) (*apiclient.Client, error)
	node      string
	checkOnly bool
}

// await tries until the node can be stopped, and returns the members at that moment.
func (p *stopPlan) await(ctx context.Context, wait time.Duration) (edge.Membership, error) {
	for deadline := time.Now().Add(wait); ; {
		members, err := p.try(ctx)
		var verdict *exitcode.Error
		final := errors.As(err, &verdict) && verdict.Code == exitcode.Usage
		if err == nil || final || !passes(err) || time.Now().After(deadline) {
			return members, err
		}
		select {
		case <-ctx.Done():
			return members, err
		case <-time.After(stopRetry):
		}
	}
}

func (p *stopPlan) try(ctx context.Context) (m edge.Membership, err error) {
	ctx, cancel := context.WithTimeout(ctx, stopRound)
	defer cancel()
	if p.node == "" {
		status, err := p.client.Status(ctx)
		if err != nil {
			return m, err
		}
		p.node = status.Node
	}
	m, fit, err := p.check(ctx)
	if err != nil || p.checkOnly || m.Leader != p.node {
		return m, err
	}
	if err := p.client.Transfer(ctx, fit[0]); err != nil {
		return m, err
	}
	if m, _, err = p.check(ctx); err == nil && m.Leader == p.node {
		err = exitcode.Check("node %s still leads: try again", p.node)
	}
	return m, err
}

// check returns the other voters that could go on without the node, or an error if they are no majority.
func (p *stopPlan) check(ctx context.Context) (m edge.Membership, fit []string, err error) {
	// Under traffic a follower is always a little behind. It has caught up if it has what any member had a moment ago.
	before, err := p.client.Members(ctx)
	if err != nil {
		return m, nil, err
	}
	var applied uint64
	for _, o := range before.Members {
		applied = max(applied, o.Applied)
	}
	time.Sleep(stopRetry)
	if m, err = p.client.Members(ctx); err != nil {
		return m, nil, err
	}
	if !has(m, func(o edge.Member) bool { return o.ID == p.node }) {
		return m, nil, exitcode.Misuse("node %q is not a member: see meridian ctl edge members", p.node)
	}
	voters := slices.DeleteFunc(slices.Clone(m.Members), func(o edge.Member) bool { return !o.Voter })
	slices.SortStableFunc(voters, func(a, b edge.Member) int { return fleet.CentreLast(a.Site, b.Site) })
	var problems []string
	for _, o := range voters {
		if o.ID == p.node {
			continue
		}
		if problem := p.unfit(ctx, o, applied); problem != "" {
			problems = append(problems, o.ID+" "+problem)
		} else {
			fit = append(fit, o.ID)
		}
	}
	if needed := len(voters)/2 + 1; len(fit) < needed {
		if len(problems) == 0 {
			problems = []string{"only a region of three or more voters serves while one is down"}
		}
		return m, nil, exitcode.Check("node %s cannot be stopped: the region needs %d of its %d voters, and %d would remain: %s",
			p.node, needed, len(voters), len(fit), strings.Join(problems, "; "))
	}
	if m.Leader == "" {
		return m, nil, exitcode.Check("node %s cannot be stopped: the region has no leader; try again", p.node)
	}
	return m, fit, nil
}

// unfit says why the region cannot rely on a member, or returns "".
func (p *stopPlan) unfit(ctx context.Context, o edge.Member, applied uint64) string {
	switch {
	case !o.Answers || o.URL == "":
		return "does not respond"
	case o.Applied < applied:
		return fmt.Sprintf("is %d log entries behind", applied-o.Applied)
	}
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	node, err := p.clientOf(o.URL)
	if err == nil {
		err = node.Ready(ctx)
	}
	if err != nil {
		return fmt.Sprintf("is not ready (%v)", err)
	}
	return ""
}
