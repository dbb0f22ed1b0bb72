package ctl

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/api"
	"meridian/central/core/regions/enrolment"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/install"
)

func (c *ctl) rebuild() *cobra.Command {
	var in api.RebuildRequest
	cmd := &cobra.Command{
		Use: "rebuild", Short: "Rebuild a region that has lost all its nodes", Args: cobra.NoArgs,
		Long: "Proposes the rebuild, and waits until another admin approves it. The region then gets a new epoch, and its\n" +
			"subscribers get back the balances that the centre last knew. Whatever the lost nodes spent of them without\n" +
			"reporting it is the provider's loss.\n\n" +
			"Prints one invitation for each lost node, to give to meridian join. Run it again to resume after an interruption.",
		Example: "  meridian ctl region rebuild --dir .demo --region north --reason 'the site burnt down'",
		RunE: func(cmd *cobra.Command, _ []string) error {
			client, err := c.client()
			if err != nil {
				return err
			}
			done, err := rebuildRegion(cmd, client, in)
			if err == nil {
				err = c.inviteReplacements(cmd, client, done)
			}
			if err != nil {
				return c.explain(err)
			}
			return nil
		},
	}
	requestFlags(cmd, &in, "region", "reason")
	return cmd
}

// rebuilt is the last response of a rebuild, and what the command prints of it.
type rebuilt struct {
	Region        string   `json:"region"`
	Epoch         uint64   `json:"epoch"`
	Subscriptions uint64   `json:"subscriptions"`
	Nodes         int      `json:"nodes"`
	Invitations   []string `json:"invitations"`
}

// rebuildRegion repeats the request until the new epoch is ready.
func rebuildRegion(cmd *cobra.Command, client *apiclient.Client, in api.RebuildRequest) (rebuilt, error) {
	for {
		var step struct {
			rebuilt
			page
			Proposal *struct {
				ID, Outcome string
				Says        []string
			}
		}
		response, err := client.Send(cmd.Context(), "/v1/regions/rebuild", rand.Text(), in)
		if err == nil {
			err = json.Unmarshal([]byte(response), &step)
		}
		if err != nil {
			return rebuilt{}, err
		}
		switch p := step.Proposal; {
		case p != nil && p.Outcome == "":
			for _, line := range p.Says {
				cmd.PrintErrf("Proposed: %s.\n", line)
			}
			cmd.PrintErrf("Waiting for another admin to run: meridian ctl proposal approve %s\n", p.ID)
			if err := awaitApproval(cmd.Context(), client, p.ID); err != nil {
				return rebuilt{}, err
			}
			cmd.PrintErrln("Approved. Returning the balances and preparing the subscriptions.")
		case !step.More:
			return step.rebuilt, nil
		}
		in.After = step.After
	}
}

// awaitApproval returns an error if the proposal ends in any other way.
func awaitApproval(ctx context.Context, client *apiclient.Client, id string) error {
	for {
		var p struct{ Status, Answer string }
		response, err := client.Raw(ctx, "/v1/approvals/"+id)
		if err == nil {
			err = json.Unmarshal([]byte(response), &p)
		}
		switch {
		case err != nil || p.Status == "approved":
			return err
		case p.Answer != "":
			return exitcode.Check("proposal %s is %s, and nothing has changed: %q", id, p.Status, p.Answer)
		case p.Status != "waiting":
			return exitcode.Check("proposal %s is %s, and nothing has changed", id, p.Status)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second):
		}
	}
}

func (c *ctl) inviteReplacements(cmd *cobra.Command, client *apiclient.Client, done rebuilt) error {
	cmd.PrintErrf("Epoch %d of region %s is ready, with %d subscriptions.\n", done.Epoch, done.Region, done.Subscriptions)
	clock, err := client.Clock(cmd.Context())
	if err != nil {
		return err
	}
	if clock.Sandbox { // it invites no nodes
		done.Nodes = 0
	}
	done.Invitations = []string{}
	for range done.Nodes {
		token, _, err := install.Invite(cmd.Context(), client, done.Region, enrolment.ReplaceAll)
		if err != nil {
			return err
		}
		done.Invitations = append(done.Invitations, token.String())
	}
	switch {
	case clock.Sandbox:
		cmd.PrintErrf("Stop meridian up, move the node's folder data/ or regions/%s/ away, and start it again.\n", done.Region)
	case done.Nodes == 0:
		cmd.PrintErrln("Start its nodes with empty data directories, and with --found.")
	default:
		cmd.PrintErrln("Give each new node one of these invitations within an hour: meridian join --dir DIR")
	}
	if !c.tables(cmd) {
		out, err := json.Marshal(done)
		return c.print(cmd, string(out), err)
	}
	for _, token := range done.Invitations {
		if _, err := fmt.Fprintln(cmd.OutOrStdout(), token); err != nil {
			return err
		}
	}
	return nil
}
