package ctl

import (
	"encoding/base64"
	"net/url"

	"github.com/spf13/cobra"

	"meridian/central/office/payments/terminals"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/tools"
)

const terminalAgents = "/v1/terminals/agents"

func (c *ctl) terminals() *cobra.Command {
	return cli.Group("terminals", "Reconcile the payments of terminals and agents", c.reconcileRegistry(), c.setAgentBranch())
}

func (c *ctl) setAgentBranch() *cobra.Command {
	cmd := &cobra.Command{
		Use: "set-branch AGENT", Short: "Say to which acquired branch an agent belongs", Args: cobra.ExactArgs(1),
		Example: cli.Examples("ctl terminals set-branch --dir .demo AGENT --branch BRANCH"),
	}
	branch := cmd.Flags().String("branch", "", "the branch's `id`; without it, the agent belongs to no branch")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		path := terminalAgents + "/" + url.PathEscape(args[0])
		var agent terminals.Agent
		if err := c.fetch(cmd, path, &agent); err != nil {
			return err
		}
		agent.Branch = *branch
		return c.send(cmd, path, newKey(""), terminals.AgentChange{Settings: agent.Settings})
	}
	return cmd
}

func (c *ctl) reconcileRegistry() *cobra.Command {
	var in terminals.Upload
	cmd := &cobra.Command{
		Use: "reconcile AGENT FILE", Short: "Compare an agent's daily registry with its payments", Args: cobra.ExactArgs(2),
		Long:    "Prints the day's totals and the number of open differences. It moves no money, and replaces the day's earlier registry.",
		Example: cli.Examples("ctl terminals reconcile --dir .demo AGENT FILE"),
	}
	cmd.Flags().StringVar(&in.Day, "day", "", "the `day` of a registry that lists no payment, as 2027-02-01")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		data, err := tools.ReadStatementFile(cmd, args[1])
		if err != nil {
			return err
		}
		in.Content = base64.StdEncoding.EncodeToString(data)
		return c.send(cmd, terminalAgents+"/"+url.PathEscape(args[0])+"/registries", newKey(""), in)
	}
	return cmd
}
