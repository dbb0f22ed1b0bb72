package ctl

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/edge"
)

// nocCommands show and end logins and sessions. They need one node of the region, and no centre.
func (c *ctl) nocCommands() []*cobra.Command {
	return []*cobra.Command{c.edgeLogins(), c.edgeSessions(), c.edgeDisconnect(), c.edgeClear(), c.edgeUncharged()}
}

// edgeFilter holds the filter flags of a command by the name of their query parameter.
type edgeFilter map[string]*string

// filterFlags adds --login, --nas and the other named filters to a command.
func filterFlags(cmd *cobra.Command, ipUsage string, more ...string) edgeFilter {
	usage := map[string]string{
		"login": "only this `login`; the same as the argument",
		"nas":   "only the NAS with this `id`",
		"ip":    ipUsage,
		"mac":   "only this MAC `address`, in any notation",
		"id":    "only this Acct-Session-Id `value`",
	}
	f := edgeFilter{}
	for _, name := range append([]string{"login", "nas", "ip"}, more...) {
		f[name] = cmd.Flags().String(name, "", usage[name])
	}
	return f
}

const subscriberIPUsage = "only this subscriber `address` or prefix, IPv4 or IPv6"

// query returns the filters that were given. An empty one is refused: a script's unset variable must not select everybody.
func (f edgeFilter) query(cmd *cobra.Command, args []string) (url.Values, error) {
	q := url.Values{}
	for name, value := range f {
		if cmd.Flags().Changed(name) {
			q.Set(name, *value)
		}
	}
	if len(args) == 1 {
		if q.Has("login") {
			return nil, exitcode.Misuse("the login is given twice: use the argument or --login")
		}
		q.Set("login", args[0])
	}
	for name := range q {
		if q.Get(name) == "" {
			return nil, exitcode.Misuse("the filter %s is empty: give it a value or leave it out", name)
		}
	}
	return q, nil
}

// listing makes cmd print a filtered list of a node.
func (c *ctl) listing(cmd *cobra.Command, path string, filter edgeFilter) *cobra.Command {
	limit := cmd.Flags().Int("limit", 100, "show at most this `number` of rows, up to 1000")
	cmd.Args = cobra.MaximumNArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		q, err := filter.query(cmd, args)
		if err != nil {
			return err
		}
		q.Set("limit", strconv.Itoa(*limit))
		if refused := cmd.Flags().Lookup("refused"); refused != nil {
			q.Set("refused", refused.Value.String())
		}
		client, err := c.client()
		if err != nil {
			return err
		}
		answer, err := client.Raw(cmd.Context(), path+"?"+q.Encode())
		if err := c.print(cmd, answer, err); err != nil {
			return err
		}
		c.sayRegion(cmd, client)
		return nil
	}
	return cmd
}

func (c *ctl) edgeLogins() *cobra.Command {
	cmd := &cobra.Command{
		Use: "logins [LOGIN]", Short: "List recent logins and the reason for each refusal",
		Long: "Lists the logins that any node of the region accepted, rejected or dropped, newest first. Packets from an\n" +
			"unregistered address or with a wrong shared secret are listed too. Repetitions share one row with a count.\n" +
			"After a restart, a node reads its part of the log again from its packet record.",
		Example: "  meridian ctl edge logins --dir .demo --refused\n" +
			"  meridian ctl edge logins --dir .demo user000001\n  meridian ctl edge logins --dir .demo --ip 192.0.2.1",
	}
	cmd.Flags().Bool("refused", false, "leave out accepted logins")
	withColumns(cmd, "at login result count nas source calling_station accounting reason message")
	return c.listing(cmd, "/v1/logins", filterFlags(cmd, "only packets from this NAS `address` or prefix", "mac"))
}

func (c *ctl) edgeSessions() *cobra.Command {
	cmd := &cobra.Command{
		Use: "sessions [LOGIN]", Short: "List and search the open sessions",
		Long: "Lists the region's open sessions, newest first. A session must match every filter. An IPv6 address also finds\n" +
			"the session whose prefix contains it. The counters are those of the last accounting request.",
		Example: "  meridian ctl edge sessions --dir .demo user000001\n  meridian ctl edge sessions --dir .demo --ip 2001:db8:100::1\n" +
			"  meridian ctl edge sessions --dir .demo --mac 0200.5e00.5301\n  meridian ctl edge sessions --dir .demo --nas nas-1",
	}
	withColumns(cmd, "login nas id address ipv6_prefixes calling_station since seen in out")
	return c.listing(cmd, "/v1/sessions", filterFlags(cmd, subscriberIPUsage, "mac", "id"))
}

func (c *ctl) edgeUncharged() *cobra.Command {
	cmd := &cobra.Command{
		Use: "uncharged [LOGIN]", Short: "List usage that was acknowledged but not charged",
		Long: "Lists recent usage that the region could not charge, newest first, with the reason. The usual cause is accounting\n" +
			"for a login that no subscription has. Sessions that are still open are included.",
		Example: "  meridian ctl edge uncharged --dir .demo\n  meridian ctl edge uncharged --dir .demo --nas nas-1",
	}
	withColumns(cmd, "at login nas id in out seconds reason message")
	return c.listing(cmd, "/v1/uncharged", filterFlags(cmd, subscriberIPUsage))
}

func (c *ctl) edgeDisconnect() *cobra.Command {
	return c.ending(&cobra.Command{
		Use: "disconnect [LOGIN]", Short: "Ask the NAS to end a session",
		Long: "Sends a Disconnect-Request to the CoA address of the NAS and waits up to five seconds for the reply. The subscriber\n" +
			"can log in again; bar the subscription to prevent that. The filters must select one session, unless --all is given.",
		Example: "  meridian ctl edge disconnect --dir .demo LOGIN\n  meridian ctl edge disconnect --dir .demo --nas NAS --id SESSION",
	}, "/v1/sessions/disconnect")
}

func (c *ctl) edgeClear() *cobra.Command {
	return c.ending(&cobra.Command{
		Use: "clear [LOGIN]", Short: "Close a dead session without contacting the NAS",
		Long: "Charges the usage reported so far, and frees the session's slot and reserved money. If the NAS reports the session\n" +
			"again, it is reopened and charged. The filters must select one session, unless --all is given.",
		Example: "  meridian ctl edge clear --dir .demo LOGIN\n  meridian ctl edge clear --dir .demo --nas NAS --all",
	}, "/v1/sessions/clear")
}

// ending makes cmd end the sessions that its filters select.
func (c *ctl) ending(cmd *cobra.Command, path string) *cobra.Command {
	filter := filterFlags(cmd, subscriberIPUsage, "mac", "id")
	all := cmd.Flags().Bool("all", false, "end every matching session, up to 1000 in one call")
	cmd.Args = cobra.MaximumNArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		q, err := filter.query(cmd, args)
		if err != nil {
			return err
		}
		if len(q) == 0 {
			return exitcode.Misuse("no session is selected: give a login, --ip, --mac, --nas or --id")
		}
		client, err := c.client()
		if err != nil {
			return err
		}
		sessions, more, err := selectSessions(cmd.Context(), client, q, *all)
		if err != nil {
			return c.explain(err)
		}
		results, err := endSessions(cmd.Context(), client, path, sessions)
		if len(results) > 0 {
			if err := c.printEnded(cmd, results); err != nil {
				return err
			}
		}
		if err == nil && more > 0 {
			return exitcode.Check("%d more sessions match: run the command again when these have ended", more)
		}
		return c.explain(err)
	}
	return cmd
}

func (c *ctl) printEnded(cmd *cobra.Command, results []edge.EndResult) error {
	answer, err := json.Marshal(map[string]any{"sessions": results})
	return c.print(cmd, string(answer), err)
}

// selectSessions returns the sessions to end, and how many more match. Unlike a search, it takes a login exactly.
func selectSessions(ctx context.Context, client *apiclient.Client, q url.Values, all bool) (sessions []edge.SessionView, more int, err error) {
	q.Set("limit", "1000")
	answer, err := client.Raw(ctx, "/v1/sessions?"+q.Encode())
	if err != nil {
		return nil, 0, err
	}
	var list edge.SessionList
	if err := json.Unmarshal([]byte(answer), &list); err != nil {
		return nil, 0, exitcode.Check("the response is not a list of sessions: %w", err)
	}
	sessions = slices.DeleteFunc(slices.Clone(list.Sessions), func(s edge.SessionView) bool { return q.Has("login") && s.Login != q.Get("login") })
	more = list.Total - len(list.Sessions)
	switch {
	case len(list.Sessions) == 0:
		return nil, 0, exitcode.Check("no open session of this region matches: list them with meridian ctl edge sessions, or add --region")
	case len(sessions) == 0:
		return nil, 0, exitcode.Check("no open session has exactly the login %q; similar ones are:%s", q.Get("login"), describeSessions(list.Sessions))
	case len(sessions) > 1 && !all:
		return nil, 0, exitcode.Check("%d sessions match: select one with --nas and --id, or add --all%s", len(sessions)+more, describeSessions(sessions))
	}
	return sessions, more, nil
}

// describeSessions lists the first few sessions for an error message. Text from a NAS is quoted.
func describeSessions(sessions []edge.SessionView) string {
	const shown = 10
	var b strings.Builder
	for i := range sessions[:min(shown, len(sessions))] {
		s := &sessions[i]
		fmt.Fprintf(&b, "\n  login %q, NAS %q, id %q %s", s.Login, s.NAS, s.ID, s.Address)
	}
	return b.String()
}

// endSessions ends each session and returns the first problem. It waits for the NAS only if there is one session.
func endSessions(ctx context.Context, client *apiclient.Client, path string, sessions []edge.SessionView) (results []edge.EndResult, problem error) {
	for i := range sessions {
		s := &sessions[i]
		result := edge.EndResult{Login: s.Login, NAS: s.NAS, ID: s.ID, Status: edge.EndClosed}
		answer, err := client.Send(ctx, path, "", edge.EndRequest{NAS: s.NAS, ID: s.ID, Since: s.Since, NoWait: len(sessions) > 1})
		if err == nil {
			err = json.Unmarshal([]byte(answer), &result)
		}
		switch {
		case apiclient.Refused(err, http.StatusConflict): // this NAS cannot; another may
			problem = cmp.Or(problem, err)
			continue
		case err != nil && !apiclient.Refused(err, http.StatusNotFound): // not found: it has just ended by itself
			return results, err
		case result.Status == edge.EndUnconfirmed:
			problem = exitcode.Check("NAS %s has not accepted the Disconnect yet, and it is being retried: check the CoA address and the firewall; "+
				"if the session is dead, use meridian ctl edge clear", s.NAS)
		}
		results = append(results, result)
	}
	return results, problem
}
