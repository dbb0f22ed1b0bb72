package ctl

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/edge"
)

// memberCommands look after the members of a region and its policy. Any node may be
// asked: changes are made at the one that leads.
func (c *ctl) memberCommands() []*cobra.Command {
	return []*cobra.Command{
		c.show("members", "List the region's nodes and its leader", "edge members --dir .demo", 0, "/v1/members"),
		c.addMember(), c.removeMember(), c.replaceMember(), c.transfer(), c.prepareStop(),
		c.show("policy", "Show the region's policy: its limits and time-outs", "edge policy --dir .demo", 0, "/v1/policy"),
		c.setPolicy(), c.confirmTime(),
		c.show("keys", "Show a node's data encryption keys and the oldest one still in use", "edge keys --dir .demo", 0, "/v1/keys"),
		c.reloadKeys(), c.rotateKey(), c.event(), c.entries(), c.edgeWhy(),
	}
}

// waitFlag bounds how long a command waits for a member to catch up.
func waitFlag(cmd *cobra.Command, wait *time.Duration) {
	cmd.Flags().DurationVar(wait, "wait", 10*time.Minute, "how long to wait until the node has caught up and votes")
}

func (c *ctl) addMember() *cobra.Command {
	var raft string
	var wait time.Duration
	cmd := &cobra.Command{
		Use: "add NODE", Short: "Add a waiting node to the region", Args: cobra.ExactArgs(1),
		Long: "Adds a node that is running and waiting to join. The node receives the region's state and votes once it has caught up.\n" +
			"This is for nodes with their own configuration file; meridian join adds its node automatically.",
		Example: "  meridian ctl edge add NODE --dir .demo",
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.members(cmd, wait, func(ctx context.Context, client *apiclient.Client) error { return add(ctx, client, args[0], raft) })
		},
	}
	cmd.Flags().StringVar(&raft, "raft", "", "the node's Raft `address`, if it is not discovered automatically")
	waitFlag(cmd, &wait)
	return cmd
}

func (c *ctl) removeMember() *cobra.Command {
	return &cobra.Command{
		Use: "remove NODE", Short: "Remove a node from the region", Args: cobra.ExactArgs(1),
		Long: "Removes a node. This is refused if the remaining nodes that respond would not be a majority. Stop the node afterwards;\n" +
			"its data directory cannot be used again.",
		Example: "  meridian ctl edge remove NODE --dir .demo",
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.members(cmd, time.Minute, func(ctx context.Context, client *apiclient.Client) error { return remove(ctx, client, args[0]) })
		},
	}
}

func (c *ctl) replaceMember() *cobra.Command {
	var raft string
	var wait time.Duration
	cmd := &cobra.Command{
		Use: "replace OLD NEW", Short: "Replace a lost node with a new one", Args: cobra.ExactArgs(2),
		Long: "Adds the new node, waits until it votes, and removes the old one. For a node that lost its disk, give its name twice:\n" +
			"it is removed first, and you are asked to start it with an empty directory.",
		Example: "  meridian ctl edge replace OLD NEW --dir .demo",
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.members(cmd, wait, func(ctx context.Context, client *apiclient.Client) error {
				if args[0] != args[1] {
					if err := add(ctx, client, args[1], raft); err != nil {
						return err
					}
					return remove(ctx, client, args[0])
				}
				if err := remove(ctx, client, args[0]); err != nil {
					return err
				}
				fmt.Fprintf(cmd.ErrOrStderr(), "%s is removed: start it with an empty directory; it will be added as soon as it appears\n", args[0])
				return add(ctx, client, args[1], raft)
			})
		},
	}
	cmd.Flags().StringVar(&raft, "raft", "", "the new node's Raft `address`, if it is not discovered automatically")
	waitFlag(cmd, &wait)
	return cmd
}

func (c *ctl) transfer() *cobra.Command {
	return &cobra.Command{
		Use: "transfer [NODE]", Short: "Make another node the leader", Args: cobra.MaximumNArgs(1),
		Long:    "Transfers leadership to the named node, or to the most up-to-date one. Use it before maintenance on the leader.",
		Example: "  meridian ctl edge transfer --dir .demo",
		RunE: func(cmd *cobra.Command, args []string) error {
			to := ""
			if len(args) == 1 {
				to = args[0]
			}
			return c.members(cmd, time.Minute, func(ctx context.Context, client *apiclient.Client) error { return client.Transfer(ctx, to) })
		},
	}
}

func (c *ctl) confirmTime() *cobra.Command {
	return &cobra.Command{
		Use: "confirm-time", Short: "Accept the nodes' clocks after they jumped forward", Args: cobra.NoArgs,
		Long: "Region time pauses when the clocks of most nodes jump forward (alarm clock_jump). This command resumes it at the clocks'\n" +
			"time. Check the clocks first: all fees due by then are charged at once, and region time never goes back.",
		Example: "  meridian ctl edge confirm-time --dir .demo",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.members(cmd, time.Minute, func(ctx context.Context, client *apiclient.Client) error { return client.ConfirmTime(ctx) })
		},
	}
}

func (c *ctl) setPolicy() *cobra.Command {
	var fields string
	cmd := &cobra.Command{
		Use: "set-policy --fields JSON", Short: "Change settings of the region's policy", Args: cobra.NoArgs,
		Long:    "Changes the named fields and keeps the others. \"meridian ctl edge policy\" lists the fields. Durations are in seconds.",
		Example: "  meridian ctl edge set-policy --dir .demo --fields '{\"MaxBacklogAge\":5184000}'",
		RunE: func(cmd *cobra.Command, _ []string) error {
			client, err := c.client()
			if err != nil {
				return err
			}
			answer, err := client.SetPolicy(cmd.Context(), []byte(fields))
			return c.print(cmd, answer, err)
		},
	}
	cmd.Flags().StringVar(&fields, "fields", "", "the fields to change, as a JSON `object`")
	cli.MustMark(cmd, "fields")
	return cmd
}

// members makes a change, and prints who belongs to the region then.
func (c *ctl) members(cmd *cobra.Command, wait time.Duration, change func(context.Context, *apiclient.Client) error) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), wait)
	defer cancel()
	if err := change(ctx, client); err != nil {
		if errors.Is(err, context.DeadlineExceeded) {
			return exitcode.Check("the change did not finish within %s: %w", wait, err)
		}
		return c.print(cmd, "", err)
	}
	m, err := client.Members(cmd.Context())
	if err != nil {
		return c.print(cmd, "", err)
	}
	answer, err := json.Marshal(m)
	if err != nil {
		return exitcode.Check("%w", err)
	}
	return c.print(cmd, string(answer), nil)
}

// passes tells whether a refusal ends by itself: the lead is changing, another change
// is under way, or the node is not seen yet.
func passes(err error) bool {
	var e *apiclient.APIError
	if !errors.As(err, &e) {
		return true // nobody answered
	}
	switch e.Code {
	case "not_leader", "unavailable", "busy", "not_found":
		return true
	}
	return false
}

// until repeats a change while its refusal passes by itself.
func until(ctx context.Context, try func(context.Context) error) error {
	var final error
	err := apiclient.Await(ctx, func(ctx context.Context) error {
		if final = try(ctx); final != nil && passes(final) {
			return final
		}
		return nil
	})
	return errors.Join(final, err)
}

func add(ctx context.Context, client *apiclient.Client, id, raft string) error {
	if err := until(ctx, func(ctx context.Context) error { return client.AddMember(ctx, id, raft) }); err != nil {
		return err
	}
	return apiclient.Await(ctx, func(ctx context.Context) error {
		m, err := client.Members(ctx)
		if err != nil {
			return err
		}
		if has(m, func(o edge.Member) bool { return o.ID == id && o.Voter }) {
			return nil
		}
		return fmt.Errorf("node %s is catching up", id)
	})
}

// remove succeeds also when the try before, whose answer was lost, did it.
func remove(ctx context.Context, client *apiclient.Client, id string) error {
	m, err := client.Members(ctx)
	if err == nil && !has(m, func(o edge.Member) bool { return o.ID == id }) {
		return exitcode.Check("node %s is not a member: see meridian ctl edge members", id)
	}
	return until(ctx, func(ctx context.Context) error {
		err := client.RemoveMember(ctx, id)
		if apiclient.Refused(err, 404) {
			return nil
		}
		return err
	})
}

func has(m edge.Membership, which func(edge.Member) bool) bool {
	for _, o := range m.Members {
		if which(o) {
			return true
		}
	}
	return false
}
