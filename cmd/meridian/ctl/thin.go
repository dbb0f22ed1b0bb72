package ctl

import (
	"strings"

	"github.com/spf13/cobra"

	"meridian/internal/pure/invariant"
)

// thinCommand calls one route and has no flags of its own. Exactly one of get, list and post is set; %s in it stands
// for the argument.
type thinCommand struct {
	use, short string // use is the group, the name and at most one argument
	get        string
	list       string // a paged list
	post       string // a change without a body; it needs the argument
	columns    string // of the table; empty for all
}

var thinCommands = []thinCommand{
	{use: "assurance reopen CASE_ID", short: "Withdraw a case's outcome",
		post: "/v1/assurance/cases/%s/reopen"},
	{use: "assurance show CASE_ID", short: "Show a case",
		get: "/v1/assurance/cases/%s"},
	{use: "bank branch-accounts", short: "List your bank accounts that belong to an acquired branch",
		list: "/v1/bank/branch-accounts", columns: "bank_account branch"},
	{use: "bank suggestions", short: "List the waiting transfers that have one clear suggestion",
		list: "/v1/bank/suggestions", columns: "id amount party text name number invoice agrees"},
	{use: "bank unidentified", short: "List the transactions that wait for a person",
		list: "/v1/bank/unidentified", columns: "id date amount currency party text reason"},
	{use: "billing list", short: "List billing runs, newest first",
		list: "/v1/billing/runs", columns: "id state until preview invoices held failed created_at"},
	{use: "billing show RUN_ID", short: "Show a billing run and its progress",
		get: "/v1/billing/runs/%s"},
	{use: "branch list", short: "List the acquired branches",
		list: "/v1/branches", columns: "id name region moved_accounts"},
	{use: "cards unbooked", short: "List the gateways' notices that are not booked",
		list: "/v1/card-notices", columns: "gateway payment kind amount currency problem account"},
	{use: "catalog forecasts", short: "List the forecasts of retirements and prices, newest first",
		list: "/v1/plan-forecasts", columns: "id number kind ready created_by forecast_at"},
	{use: "catalog forecast FORECAST_ID", short: "Show who moves, who stays, and what relaxing a rule would do",
		get: "/v1/plan-forecasts/%s"},
	{use: "churn model", short: "Show the model's quality and risk groups",
		get: "/v1/churn"},
	{use: "customer events CUSTOMER", short: "List a customer's last 100 events, newest first",
		get: "/v1/customers/%s/events", columns: "at kind subscription amount currency actor"},
	{use: "job cancel JOB_ID", short: "Stop a job, or dismiss a failed one",
		post: "/v1/jobs/%s/cancel"},
	{use: "job retry JOB_ID", short: "Resume a failed or cancelled job from its checkpoint",
		post: "/v1/jobs/%s/retry"},
	{use: "job show JOB_ID", short: "Show a job and its progress",
		get: "/v1/jobs/%s"},
	{use: "mass-change list", short: "List mass changes, newest first",
		list: "/v1/mass-changes", columns: "id number state customers created_by created_at"},
	{use: "mass-change show CHANGE_ID", short: "Show the counts and totals",
		get: "/v1/mass-changes/%s"},
	{use: "mass-change start CHANGE_ID", short: "Start a mass change as it was previewed",
		post: "/v1/mass-changes/%s/start"},
	{use: "mass-change pause CHANGE_ID", short: "Put a mass change on hold",
		post: "/v1/mass-changes/%s/pause"},
	{use: "mass-change resume CHANGE_ID", short: "Continue a mass change",
		post: "/v1/mass-changes/%s/resume"},
	{use: "mass-change cancel CHANGE_ID", short: "Withdraw what has not taken effect",
		post: "/v1/mass-changes/%s/cancel"},
	{use: "nat-rule list", short: "List the fixed NAT rules",
		get: "/v1/nat-rules"},
	{use: "pause end PAUSE_ID", short: "End a pause now, or cancel it before it starts",
		post: "/v1/pauses/%s/end"},
	{use: "terminals list", short: "List the agents with their open differences",
		list: "/v1/terminals/agents", columns: "id name currency branch open_differences url"},
}

// addThinCommands puts each of them into its group below root.
func (c *ctl) addThinCommands(root *cobra.Command) {
	for _, t := range thinCommands {
		name, use, _ := strings.Cut(t.use, " ")
		cmd := c.show(use, t.short, t.use+" --dir .demo", strings.Count(use, " "), t.get)
		switch {
		case t.list != "":
			c.list(cmd, t.list, queryFlags(cmd, nil))
		case t.post != "":
			c.write(cmd, t.post, struct{}{})
		}
		parent, _, err := root.Find([]string{name})
		invariant.Check(err == nil && parent != root, "ctl has no group %s", name)
		parent.AddCommand(withColumns(cmd, t.columns))
		parent.Example += "\n" + cmd.Example
	}
}
