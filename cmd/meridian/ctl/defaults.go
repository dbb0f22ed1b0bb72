package ctl

import (
	"context"
	"encoding/json"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
)

// prepare runs step before the command's action, once its flags have been validated. Call it after
// the action is set.
func prepare(cmd *cobra.Command, step func(ctx context.Context) error) {
	action := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := step(cmd.Context()); err != nil {
			return err
		}
		return action(cmd, args)
	}
}

// installation reads the centre's defaults, once for each run.
func (c *ctl) installation(ctx context.Context) (apiclient.Installation, error) {
	if c.defaults == nil {
		client, err := c.client()
		if err != nil {
			return apiclient.Installation{}, err
		}
		defaults, err := client.Installation(ctx)
		if err != nil {
			return defaults, c.explain(err)
		}
		c.defaults = &defaults
	}
	return *c.defaults, nil
}

// zone is the installation's time zone, or fallback if it has none.
func (c *ctl) zone(ctx context.Context, fallback *time.Location) (*time.Location, error) {
	defaults, err := c.installation(ctx)
	if err != nil || defaults.Zone == "" {
		return fallback, err
	}
	zone, err := zones.Load(zones.Latest, defaults.Zone)
	if err != nil {
		return nil, exitcode.Check("the installation's time zone: %w: use a meridian as new as the centre", err)
	}
	return zone, nil
}

// currencyFlag adds --currency, which defaults to the installation's currency and then to EUR.
func (c *ctl) currencyFlag(cmd *cobra.Command, currency *money.Currency) {
	cmd.Flags().StringVar((*string)(currency), "currency", "", "the account's currency `code` (default: the installation's currency, or EUR if it has none)")
	prepare(cmd, func(ctx context.Context) error {
		if *currency != "" {
			return nil
		}
		defaults, err := c.installation(ctx)
		if defaults.Currency == "" { // otherwise the centre fills it in
			*currency = "EUR"
		}
		return err
	})
}

// regionFlag adds a flag that names a region and defaults to the only one.
func (c *ctl) regionFlag(cmd *cobra.Command, region *string, flag, usage string) {
	cmd.Flags().StringVar(region, flag, "", usage+" (default: the only region)")
	prepare(cmd, func(ctx context.Context) error {
		client, err := c.client()
		if err == nil {
			*region, err = c.regionOr(ctx, client, *region, "--"+flag)
		}
		return err
	})
}

// timeFlag adds a flag that takes RFC 3339, or a date or a date and time in the installation's zone.
// The command's action sees RFC 3339.
func (c *ctl) timeFlag(cmd *cobra.Command, value *string, flag, usage string) {
	cmd.Flags().StringVar(value, flag, "", usage)
	prepare(cmd, func(ctx context.Context) error {
		if _, err := time.Parse(time.RFC3339, *value); err == nil || *value == "" {
			return nil
		}
		for _, layout := range []string{time.DateOnly, "2006-01-02 15:04", time.DateTime, "2006-01-02T15:04", "2006-01-02T15:04:05"} {
			t, err := time.Parse(layout, *value)
			if err != nil {
				continue
			}
			zone, err := c.zone(ctx, time.UTC)
			if err == nil {
				*value = wallTime(t, zone)
			}
			return err
		}
		return exitcode.Misuse("--%s %q is not a time: write 2026-12-01, '2026-12-01 18:30' or 2026-12-01T18:30:00Z", flag, *value)
	})
}

// instantFlag is timeFlag for a field that stays nil without the flag.
func (c *ctl) instantFlag(cmd *cobra.Command, field **time.Time, flag, usage string) {
	var text string
	prepare(cmd, func(context.Context) error {
		if text == "" {
			return nil
		}
		*field = new(time.Time)
		return (*field).UnmarshalText([]byte(text))
	})
	c.timeFlag(cmd, &text, flag, usage) // added last, so it runs first
}

// wallTime is the instant, in RFC 3339, at which clocks in zone show what t shows.
func wallTime(t time.Time, zone *time.Location) string {
	local := time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), 0, zone)
	if local.Day() != t.Day() { // summer time starts at midnight, so this day starts an hour later
		_, local = local.ZoneBounds()
	}
	return local.Format(time.RFC3339)
}

// periodFlags adds --from, --to and --month. what names the things that they select.
func (c *ctl) periodFlags(cmd *cobra.Command, from, to *string, what string) {
	c.timeFlag(cmd, from, "from", "only "+what+" at or after this `time`")
	c.timeFlag(cmd, to, "to", "only "+what+" before this `time`")
	month := cmd.Flags().String("month", "", "only "+what+" of this `month` in the installation's time zone, such as 2026-11")
	cmd.MarkFlagsMutuallyExclusive("month", "from")
	cmd.MarkFlagsMutuallyExclusive("month", "to")
	prepare(cmd, func(context.Context) (err error) { // added last, so it runs first
		if *month != "" {
			*from, *to, err = spanOf(*month, time.DateOnly)
		}
		return err
	})
}

// Owners are what a login can stand for in a command.
const (
	ownerAccount      = "account"
	ownerSubscription = "subscription"
)

// idOfLogin finds the id of the subscription with a login, or of its account.
func (c *ctl) idOfLogin(ctx context.Context, login, owner string) (string, error) {
	client, err := c.client()
	if err != nil {
		return "", err
	}
	if c.onEdge {
		return c.idOfLoginAtNode(ctx, client, login, owner)
	}
	answer, err := client.Raw(ctx, "/v1/subscriptions?"+url.Values{"login": {login}}.Encode())
	if err != nil {
		return "", c.explain(err)
	}
	var found struct {
		Items []struct {
			ID      string `json:"id"`
			Account string `json:"account"`
			Login   string `json:"login"`
		} `json:"items"`
	}
	if err := json.Unmarshal([]byte(answer), &found); err != nil {
		return "", exitcode.Check("the response is not a list of subscriptions: %w", err)
	}
	// An empty login selects no filter, so the match is checked here.
	if len(found.Items) == 0 || found.Items[0].Login != login {
		return "", exitcode.Check("no subscription has the login %q: check it with meridian ctl subscription list", login)
	}
	if owner == ownerAccount {
		return found.Items[0].Account, nil
	}
	return found.Items[0].ID, nil
}

// ownerFlags adds --account or --subscription, and --login as its alternative.
func (c *ctl) ownerFlags(cmd *cobra.Command, id *string, owner string) {
	cmd.Flags().StringVar(id, owner, "", "the "+owner+"'s `id`")
	login := cmd.Flags().String("login", "", "find the "+owner+" by a subscriber's `login`, instead of --"+owner)
	cmd.MarkFlagsOneRequired(owner, "login")
	cmd.MarkFlagsMutuallyExclusive(owner, "login")
	prepare(cmd, func(ctx context.Context) (err error) {
		if cmd.Flags().Changed("login") {
			*id, err = c.idOfLogin(ctx, *login, owner)
		}
		return err
	})
}

// orLogin lets --login replace the id that a command takes as its only argument.
func (c *ctl) orLogin(cmd *cobra.Command, owner string) *cobra.Command {
	login := cmd.Flags().String("login", "", "find the "+owner+" by a subscriber's `login`, instead of its id")
	action := cmd.RunE
	cmd.Args = func(_ *cobra.Command, args []string) error {
		if given := len(args) + min(len(*login), 1); given != 1 {
			return exitcode.Misuse("give either 1 argument, the %s's id, or --login", owner)
		}
		return nil
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if *login == "" {
			return action(cmd, args)
		}
		id, err := c.idOfLogin(cmd.Context(), *login, owner)
		if err != nil {
			return err
		}
		return action(cmd, []string{id})
	}
	return cmd
}
