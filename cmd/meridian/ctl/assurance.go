package ctl

import (
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/office/insight/assurance"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

func (c *ctl) assurance() *cobra.Command {
	const route, cases = "/v1/assurance", "/v1/assurance/cases"
	command := func(use, short, example string, args int) *cobra.Command {
		return &cobra.Command{Use: use, Short: short, Args: cobra.ExactArgs(args), Example: cli.Examples("ctl assurance " + example + " --dir .demo")}
	}
	run := command("run", "Run the rules now", "run --wait", 0)
	c.startAnalysis(run, route)

	list := withColumns(command("cases", "List cases, the largest first", "cases --state open", 0), "id rule subject region amount currency owner outcome")
	c.list(list, cases, queryFlags(list, map[string]string{
		"state": "only this `state`: open, closed, fixed, accepted or false_alarm", "rule": "only the rule with this `name`",
		"owner": "only those of this staff `login`", "region": "only this `region`", "customer": "only the customer with this `id`",
	}))

	assign := command("assign CASE_ID", "Give a case an owner", "assign CASE_ID --owner security", 1)
	c.write(assign, cases+"/%s/assign", requestFlags(assign, new(assurance.CaseAssignment)))

	closeCase := command("close CASE_ID", "Record a case's outcome", "close CASE_ID --outcome fixed --recovered 20.00 --note 'payment reversed'", 1)
	c.write(closeCase, cases+"/%s/close", requestFlags(closeCase, new(assurance.CaseOutcome)))

	rule := command("rule NAME", "Give a rule an owner, or turn it off", "rule cash-difference --owner admin", 1)
	c.write(rule, route+"/rules/%s", requestFlags(rule, new(assurance.AssuranceRuleChange)))

	const hidden = "owners title effect totals"
	return cli.Group("assurance", "Find lost revenue and fraud", withoutFields(run, hidden), list, assign, closeCase, rule,
		withoutFields(c.show("status", "Show each rule's last run and open cases", "assurance status --dir .demo", 0,
			route), hidden))
}

func (c *ctl) churn() *cobra.Command {
	const route = "/v1/churn"
	train := &cobra.Command{
		Use: "train", Short: "Train the model and score the customers now", Args: cobra.NoArgs,
		Example: cli.Examples("ctl churn train --wait --dir .demo"),
	}
	c.startAnalysis(train, route)
	scores := &cobra.Command{
		Use: "scores", Short: "List customers, the highest risk first", Args: cobra.NoArgs,
		Example: cli.Examples("ctl churn scores --group high --dir .demo"),
	}
	c.list(scores, route+"/scores", queryFlags(scores, map[string]string{
		"group": "only this risk `group`: high, medium or low", "region": "only this `region`", "customer": "only the customer with this `id`",
	}))
	return cli.Group("churn", "See which customers may leave", train, withoutFields(scores, "input value typical"))
}

// queryFlags adds a flag for each parameter of a list.
func queryFlags(cmd *cobra.Command, usages map[string]string) func() url.Values {
	for name, usage := range usages {
		cmd.Flags().String(name, "", usage)
	}
	return func() url.Values {
		q := url.Values{}
		for name := range usages {
			if value := cmd.Flag(name).Value.String(); value != "" {
				q.Set(name, value)
			}
		}
		return q
	}
}

// startAnalysis makes cmd start a run of route, and print route's state.
func (c *ctl) startAnalysis(cmd *cobra.Command, route string) {
	wait := cmd.Flags().Bool("wait", false, "wait until it has ended, and show the result")
	key := cmd.Flags().String("key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		if answer, err := client.Send(cmd.Context(), route+"/runs", newKey(*key), struct{}{}); err != nil || !*wait {
			return c.print(cmd, answer, err)
		}
		for state := (struct{ Running bool }{true}); state.Running; {
			select {
			case <-cmd.Context().Done():
				return exitcode.Check("no longer waiting; the run continues")
			case <-time.After(time.Second):
			}
			if err := c.fetch(cmd, route, &state); err != nil {
				return err
			}
		}
		return c.get(cmd, route)
	}
}
