package ctl

import (
	"net/url"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
)

func (c *ctl) ipLookup() *cobra.Command {
	var at, port, reason string
	cmd := &cobra.Command{
		Use: "ip-lookup ADDRESS", Short: "Find who had an IP address at a time", Args: cobra.ExactArgs(1),
		Long: "Searches recorded sessions, open sessions and fixed addresses in all regions that you may see. An IPv6 address\n" +
			"also matches the prefixes around it. If \"complete\" is false, a region may know more than the centre does.\n" +
			"The public address of a NAT needs --port to single out a subscriber. The lookup is written to the audit log.",
		Example: cli.Examples(`ctl ip-lookup 10.0.0.17 --dir .demo --at "2026-12-01 21:40" --reason "abuse report 4711"`,
			`ctl ip-lookup 203.0.113.5 --dir .demo --port 2559 --at "2026-12-01 21:40:05"`),
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.get(cmd, "/v1/ip-lookup?"+given(url.Values{"ip": args, "port": {port}, "at": {at}, "reason": {reason}}).Encode())
		},
	}
	c.timeFlag(cmd, &at, "at", "the `time` at which the address was used (default: now)")
	cmd.Flags().StringVar(&port, "port", "", "the source `port`, if the address is a NAT's")
	cmd.Flags().StringVar(&reason, "reason", "", "`text` for the audit log, such as a case number")
	return withoutFields(cmd, "account subscription nas_port online doubts")
}

// given removes the parameters that are empty.
func given(q url.Values) url.Values {
	for name := range q {
		if q.Get(name) == "" {
			q.Del(name)
		}
	}
	return q
}

func (c *ctl) jobs() *cobra.Command {
	var state, kind string
	list := &cobra.Command{Use: "list", Short: "List jobs, newest first", Args: cobra.NoArgs, Example: cli.Examples("ctl job list --dir .demo --state failed")}
	list.Flags().StringVar(&state, "state", "", "only jobs in this `state`: queued, running, done, failed or cancelled")
	list.Flags().StringVar(&kind, "kind", "", "only jobs of this `kind`")
	c.list(list, "/v1/jobs", func() url.Values { return given(url.Values{"state": {state}, "kind": {kind}}) })

	rebuild := &cobra.Command{Use: "rebuild-projections", Short: "Rebuild sessions, traffic and charges from the ledgers", Args: cobra.NoArgs,
		Long:    "Starts a job that cannot be cancelled. Sessions, traffic, charges and IP lookups are incomplete until it is done.",
		Example: cli.Examples("ctl job rebuild-projections --dir .demo")}
	c.write(rebuild, "/v1/projections/rebuild", struct{}{})

	return cli.Group("job", "Watch and manage the centre's background jobs",
		withColumns(list, "id kind state done total created_at error"),
		rebuild)
}
